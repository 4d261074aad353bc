/* Joins the reader of a dead letter topic and the sink. A trace may have several dead letter
 * topics, and each gets a redrive of its own. */

#include "redrive_job.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/stop.h"
#include "base/strbuf.h"
#include "kafka/kafka_dead_letters.h"
#include "kafka/kafka_preflight.h"
#include "kafka/kafka_sink.h"
#include "produce/redrive.h"

#define PROGRESS_MS 200

/* The redrive of one topic. */
struct run {
    struct redrive_job *job;
    struct redrive redrive;
    bool is_denied; /* the topic cannot be read, or its progress cannot be stored */
    bool shows_progress;
    int64_t shown_ms;
};

static void show_progress(struct run *run, int64_t now_ms)
{
    const struct redrive_counts *c = &run->redrive.counts;

    if (!run->shows_progress || now_ms - run->shown_ms < PROGRESS_MS)
        return;
    run->shown_ms = now_ms;
    fprintf(stderr, "\rsent %" PRId64 "  acknowledged %" PRId64 "  failed %" PRId64 "\033[K",
            c->sent, c->acknowledged, c->failed);
}

/* Runs until the redrive is done. At the end, or after a signal, it waits for the records in flight
 * until no report has come for producer.flush_timeout_ms. A second signal ends it at once. */
static int turn_until_done(struct run *run, struct err *e)
{
    const struct clock *clock = clock_system();
    struct redrive *r = &run->redrive;
    int64_t in_flight = 0;
    int64_t changed_ms = clock_mono_ms(clock);

    for (;;) {
        int64_t now = clock_mono_ms(clock);
        int sleep_ms;

        if (stop_count() > 0)
            redrive_stop(r);
        sleep_ms = redrive_turn(r, now, e);
        if (sleep_ms < 0)
            return -1;
        show_progress(run, now);
        if (!r->is_ended || redrive_in_flight(r) != in_flight)
            changed_ms = now;
        in_flight = redrive_in_flight(r);
        if (redrive_is_done(r) || stop_count() > 1 ||
            (r->is_ended && now - changed_ms >= run->job->cfg->producer.flush_timeout_ms))
            return 0;
        if (sleep_ms > 0)
            stop_wait(run->job->wake_fd, -1, sleep_ms);
    }
}

static int run_all(struct run *run, struct kafka_dead_letters *reader, struct err *e)
{
    int rc = turn_until_done(run, e);
    int timeout_ms = stop_count() > 1 ? 0 : (int)run->job->cfg->producer.flush_timeout_ms;
    struct err close_error = {0};

    redrive_end(&run->redrive);
    run->is_denied = kafka_dead_letters_is_denied(reader);
    if (kafka_dead_letters_close(reader, timeout_ms, &close_error) < 0 && rc == 0) {
        *e = close_error;
        rc = -1;
    }
    return rc < 0 && run->redrive.counts.sent > 0
               ? err_wrap(e, "what was sent last may be sent again")
               : rc;
}

/* ---- what it says ---- */

/* Names the permissions that sending needs and the user lacks. Returns true if there are any. */
static bool report_permissions(const struct run *run, const char *group)
{
    const struct redrive *r = &run->redrive;
    struct trace_names topics = {0};
    LOCAL_STRBUF missing = {0};

    for (const struct redrive_topic *t = r->topics; t < r->topics + r->topic_count; t++)
        if (redrive_topic_count(t, REDRIVE_SEND) + t->failed.count > 0)
            trace_names_add(&topics, t->name, strlen(t->name));
    kafka_preflight_redrive(run->job->cfg, run->job->log, group, r->policy.record.dlq_topic,
                            &topics, &missing);
    trace_names_release(&topics);
    if (missing.len > 0)
        fprintf(stderr, "producer: this user lacks permissions that %s needs:\n%s",
                r->policy.is_dry ? "a run without --dry-run" : "a redrive", missing.data);
    return missing.len > 0;
}

static bool has_failed(const struct redrive *r)
{
    return r->counts.failed > 0 || redrive_in_flight(r) > 0 || r->full.count > 0 ||
           r->altered.count > 0 || r->is_unsaved || r->totals[REDRIVE_UNJUDGED] > 0 ||
           (r->policy.takes_all_groups && r->totals[REDRIVE_OTHER_PROGRAM] > 0);
}

static void report(struct run *run)
{
    struct redrive_job *job = run->job;
    const struct options *o = job->options;
    struct redrive *r = &run->redrive;
    bool is_trace = r->policy.record.trace != NULL;
    LOCAL_STRBUF errors = {0};

    if (run->shows_progress)
        fputs("\r\033[K", stderr);
    /* A trace may have many dead letter topics, of which most have nothing to do with this run. */
    if (is_trace && (r->policy.is_dry ? r->topic_count > 0 : r->counts.acknowledged > 0))
        strbuf_addf(&job->tables, "%s:\n", r->policy.record.dlq_topic);
    if (is_trace && r->counts.acknowledged > 0)
        strbuf_addf(&job->tables, "%" PRId64 " sent again\n", r->counts.acknowledged);
    if (r->policy.is_dry && (r->topic_count > 0 || !is_trace))
        redrive_write_table(r, &job->tables);
    if (o->dry_run || !o->quiet || o->skip_outdated)
        redrive_report_unjudged(r, history_problem(job->history), &errors);
    redrive_report_left_out(r, o->quiet, &errors);
    if (r->policy.is_dry)
        redrive_report_topics(r, &job->remarks);
    else
        redrive_report_failures(r, &errors);
    if (r->is_unsaved)
        strbuf_adds(&errors, "producer: stopped, because this redrive must record its sends; what "
                             "was sent last may be sent again\n");
    fputs(strbuf_text(&errors), stderr);
    job->has_total = true;
}

/* ---- the witness ---- */

static void on_judged(void *self, const struct redrive_record *record, enum redrive_fate fate)
{
    struct redrive_job *job = self;

    outlook_add_letter(&job->outlook, &job->policy, record, fate);
    if (job->edit && fate == REDRIVE_SEND)
        edit_offer_letter(job->edit, record);
}

static void on_taken(void *self, const struct redrive_record *record, uint64_t tag)
{
    struct redrive_job *job = self;
    struct arena arena = {0};
    struct refusal r = outlook_refusal_of(&job->policy.record, record, &arena);

    /* The clock of the dead letter's writer may be ahead, and the send must cover it. */
    r.refused_ms = MAX(r.refused_ms, record->traits.timestamp_ms);
    send_log_begin(job->sends, tag, &r);
    arena_release(&arena);
}

static void on_reported(void *self, const struct sink_report *report)
{
    send_log_end(((struct redrive_job *)self)->sends, report);
}

static bool save(void *self)
{
    return send_log_save(((struct redrive_job *)self)->sends);
}

/* ---- one dead letter topic after the other ---- */

/* Returns the exit status, or -1 with `e`. */
static int redrive_topic(struct redrive_job *job, const struct redrive_policy *policy,
                         struct err *e)
{
    const struct kafka_sink_options sink_options = {
        .linger_ms = "5", .topic_wait_ms = "30000", .leaves_topics = true, .waits = true};
    const struct config *cfg = job->cfg;
    struct run run = {.job = job,
                      .shows_progress =
                          !job->options->quiet && !policy->is_dry && isatty(STDERR_FILENO)};
    struct redrive *r = &run.redrive;
    LOCAL_STRBUF group = {0};
    struct kafka_sink *kafka = NULL;
    struct kafka_dead_letters *reader;
    struct dead_letters letters;
    struct sink sink;
    int status = 0;
    int rc = -1;

    if (policy->record.to && strcmp(policy->record.to, policy->record.dlq_topic) == 0)
        return err_set(e, ERR_USAGE, "--to %s: that is the dead letter topic", policy->record.to);
    strbuf_addf(&group, "%s-redrive", cfg->kafka.consumer_group);
    if (!policy->is_dry &&
        !(kafka = kafka_sink_open(cfg, &sink_options, job->wake_fd, job->log, e)))
        goto out;
    /* Now it connects with its first record. A producer that is connected already would ask for
     * that record's topic only up to a second later. */
    if (kafka) {
        kafka_sink_start(kafka);
        sink = kafka_sink_port(kafka);
    }
    reader = kafka_dead_letters_open(cfg, policy->record.dlq_topic, strbuf_text(&group),
                                     (int)job->options->timeout_ms, job->wake_fd, job->log, e);
    if (!reader)
        goto out;
    letters = kafka_dead_letters_port(reader);
    redrive_init(r, policy, &letters, kafka ? &sink : NULL, job->log, clock_now_ms());
    rc = run_all(&run, reader, e);
    if (rc == 0 || r->counts.sent > 0 || r->counts.failed > 0)
        report(&run);
    status = !policy->is_dry && has_failed(r);
    for (size_t i = 0; i < r->partition_count; i++)
        outlook_add_start(&job->outlook,
                          (struct record_place){policy->record.dlq_topic,
                                                r->partitions[i].partition, r->partitions[i].low});
    if (stop_count() == 0 &&
        (run.is_denied || (job->options->dry_run && r->totals[REDRIVE_SEND] > 0)) &&
        report_permissions(&run, group.data) && run.is_denied) {
        status = 1; /* the report says more than the error would */
        rc = 0;
    }
    job->was_denied |= run.is_denied;
    redrive_total_add(&job->total, r);
    strbuf_addf(&job->searched, "%s%s", job->searched.len > 0 ? ", " : "topic ",
                policy->record.dlq_topic);
    job->has_matches |= r->topic_count > 0;
    job->has_other_groups |= r->other_groups.count > 0;
out:
    redrive_release(r);
    kafka_sink_close(kafka);
    return rc < 0 ? -1 : status;
}

/* A topic that cannot be read holds up no other one. */
static int redrive_topics(struct redrive_job *job, struct redrive_policy policy,
                          const struct trace_settings *topics)
{
    int64_t max = policy.max;
    int status = 0;

    for (size_t i = 0; i < topics->topic_count && stop_count() == 0; i++) {
        const struct trace_topic *t = &topics->topics[i];
        struct err e = {0};
        int rc;

        if (t->role != TOPIC_DEAD_LETTER || (max > 0 && job->total.counts.sent >= max))
            continue;
        policy.max = max > 0 ? max - job->total.counts.sent : 0;
        policy.record.dlq_topic = t->name;
        policy.record.source = *t->source ? t->source : NULL;
        policy.record.service = *t->service ? t->service : NULL;
        rc = redrive_topic(job, &policy, &e);
        if (rc < 0)
            fprintf(stderr, "producer: %s\n", e.text);
        status = MAX(status, rc < 0 ? err_exit_status(&e) : rc);
    }
    return status;
}

static bool has_dead_letter_topic(const struct trace_settings *s)
{
    for (size_t i = 0; i < s->topic_count; i++)
        if (s->topics[i].role == TOPIC_DEAD_LETTER)
            return true;
    return false;
}

static int redrive_trace(struct redrive_job *job, const struct redrive_policy *policy,
                         struct err *e)
{
    struct trace_settings added = {0};
    int status, later;

    history_add_topics(job->history, &job->cfg->trace, &added);
    if (!has_dead_letter_topic(&job->cfg->trace) && added.topic_count == 0)
        return err_set(e, ERR_USAGE, "trace.dead_letter_topics: the trace has none");
    status = redrive_topics(job, *policy, &job->cfg->trace);
    later = redrive_topics(job, *policy, &added);
    trace_settings_release(&added);
    return MAX(status, later);
}

int redrive_job_send_letters(struct redrive_job *job, struct err *e)
{
    struct redrive_policy policy = job->policy;
    struct hash_table sent_records = {0};
    int status;

    policy.sent_records = &sent_records;
    policy.witness = (struct redrive_witness){.self = job,
                                              .judged = on_judged,
                                              .taken = on_taken,
                                              .reported = on_reported,
                                              .save = send_log_is_open(job->sends) ? save : NULL};
    status = policy.record.trace ? redrive_trace(job, &policy, e) : redrive_topic(job, &policy, e);
    hash_table_release(&sent_records);
    return status;
}
