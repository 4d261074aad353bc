/* --redrive: joins the journal, the reader of a dead letter topic and the sink. A trace may have
 * several dead letter topics, and each gets a redrive of its own. */

#include "options.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/strbuf.h"
#include "base/wake.h"
#include "config/value.h"
#include "history.h"
#include "kafka/kafka_dead_letters.h"
#include "kafka/kafka_observer.h"
#include "kafka/kafka_preflight.h"
#include "kafka/kafka_sink.h"
#include "produce/redrive.h"
#include "record/cause.h"
#include "redrive_report.h"

#define DEFAULT_MAX_REPLAYS 3
#define PROGRESS_MS         200

struct run {
    const struct config *cfg;
    const struct options *options;
    const struct log *log;
    struct history *history;
    struct redrive redrive;     /* of the current topic */
    struct redrive_total total; /* of the topics before it */
    bool has_total;             /* one of them has got far enough to count something */
    struct strbuf searched;     /* the names of all topics so far */
    bool has_matches;
    bool is_denied;  /* the current topic cannot be read, or its progress cannot be stored */
    bool was_denied; /* one of them */
    int wake_fd;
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
            (r->is_ended && now - changed_ms >= run->cfg->producer.flush_timeout_ms))
            return 0;
        if (sleep_ms > 0)
            stop_wait(run->wake_fd, -1, sleep_ms);
    }
}

static int run_all(struct run *run, struct kafka_dead_letters *reader, struct err *e)
{
    int rc = turn_until_done(run, e);
    int timeout_ms = stop_count() > 1 ? 0 : (int)run->cfg->producer.flush_timeout_ms;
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

/* Names the groups that get the records, too. That Kafka does not tell is no reason to fail. */
static void add_readers(const struct run *run, struct strbuf *out)
{
    int timeout_ms = (int)run->options->timeout_ms;
    struct err e = {0};
    struct kafka_observer *observer = kafka_observer_open(run->cfg, run->log, &e);
    struct cluster cluster = observer ? kafka_observer_port(observer) : (struct cluster){0};
    struct arena arena = {0};
    struct cluster_group *groups;
    size_t count;

    if (observer && kafka_observer_reach(observer, timeout_ms, &e) == 0 &&
        cluster.list_groups(cluster.self, &arena, &groups, &count, timeout_ms, &e) >= 0) {
        cluster.read_commits(cluster.self, &arena, groups, count, timeout_ms);
        redrive_report_readers(&run->redrive, groups, count, out);
    } else {
        strbuf_addf(out, "cannot tell which other groups get the records: %s\n", e.text);
    }
    kafka_observer_close(observer);
    arena_release(&arena);
}

/* Names the permissions that sending needs and the user lacks. Returns true if there are any. */
static bool report_permissions(const struct run *run, const char *group)
{
    const struct redrive *r = &run->redrive;
    struct trace_names topics = {0};
    LOCAL_STRBUF missing = {0};

    for (const struct redrive_topic *t = r->topics; t < r->topics + r->topic_count; t++)
        if (redrive_topic_count(t, REDRIVE_SEND) + t->failed.count > 0)
            trace_names_add(&topics, t->name, strlen(t->name));
    kafka_preflight_redrive(run->cfg, run->log, group, r->policy.record.dlq_topic, &topics,
                            &missing);
    trace_names_release(&topics);
    if (missing.len > 0)
        fprintf(stderr, "producer: this user lacks permissions that %s needs:\n%s",
                r->policy.is_dry ? "a run without --dry-run" : "a redrive", missing.data);
    return missing.len > 0;
}

static bool has_failed(const struct redrive *r)
{
    return r->counts.failed > 0 || redrive_in_flight(r) > 0 || r->full.count > 0 ||
           r->altered.count > 0 || r->totals[REDRIVE_UNJUDGED] > 0 ||
           (r->policy.takes_all_groups && r->totals[REDRIVE_OTHER_PROGRAM] > 0);
}

/* The text is the result of a dry run. A real run has done its work even if it cannot print. */
static int print(const struct run *run, const struct strbuf *text, struct err *e)
{
    if (run->options->dry_run)
        return text->len > 0 && standard_print(text, e) < 0 ? -1 : 0;
    fputs(strbuf_text(text), stdout);
    fflush(stdout);
    return 0;
}

/* Returns the exit status, or -1 with `e`. */
static int report(struct run *run, struct err *e)
{
    const struct options *o = run->options;
    struct redrive *r = &run->redrive;
    LOCAL_STRBUF text = {0};
    LOCAL_STRBUF errors = {0};
    bool speaks = o->dry_run || !o->quiet;
    int64_t sent = o->dry_run ? r->totals[REDRIVE_SEND] : r->counts.acknowledged;
    int rc;

    if (run->shows_progress)
        fputs("\r\033[K", stderr);
    /* A trace may have many dead letter topics, of which most have nothing to do with this run. */
    if (o->dry_run && (r->topic_count > 0 || !r->policy.record.trace))
        redrive_report_table(r, &text);
    if (r->policy.record.trace && !o->dry_run && speaks && sent > 0)
        strbuf_addf(&text, "%" PRId64 " sent again\n", sent);
    if (speaks && r->policy.record.takes_foreign && sent > 0 && stop_count() == 0)
        add_readers(run, &text);
    if (speaks)
        redrive_report_remarks(r, &text);
    if (speaks || o->skip_outdated)
        redrive_report_unjudged(r, history_problem(run->history), &errors);
    redrive_report_left_out(r, o->quiet, &errors);
    if (!o->dry_run)
        redrive_report_failures(r, &errors);
    if (r->policy.record.trace && text.len > 0)
        printf("%s:\n", r->policy.record.dlq_topic);
    rc = print(run, &text, e);
    fputs(strbuf_text(&errors), stderr);
    run->has_total = true;
    return o->dry_run ? rc : has_failed(r);
}

/* Scripts read the last line of standard output. */
static int report_total(const struct run *run, struct err *e)
{
    const struct options *o = run->options;
    const struct redrive_counts *c = &run->total.counts;
    LOCAL_STRBUF text = {0};

    if (!o->dry_run && (c->failed > 0 || run->was_denied) && c->acknowledged == 0 &&
        c->sent <= c->failed)
        fputs("producer: nothing was sent; the dead letters stay open\n", stderr);
    if (run->has_total && (o->dry_run || !o->quiet))
        redrive_report_total(&run->total, o->dry_run, stop_count() > 0, &text);
    return print(run, &text, e);
}

/* Also says where it has searched, since the settings may be the wrong ones. */
static void report_nothing(const struct run *run, const struct redrive_policy *policy)
{
    const struct options *o = run->options;

    if (o->order && !o->reason && !o->cause && !o->exact_cause)
        fprintf(stderr, "producer: order %s has no dead letter, or it was sent again already\n",
                o->order);
    else if (o->cause || o->exact_cause || o->service)
        fputs("producer: no dead letter matches, or all were sent again already; monitor --refused "
              "--by-cause lists the causes\n",
              stderr);
    else
        return;
    fprintf(stderr, "producer: searched %s%s%s; -c FILE selects other settings\n",
            strbuf_text(&run->searched), policy->takes_all_groups ? "" : " for consumer group ",
            policy->takes_all_groups ? "" : policy->record.group);
}

/* ---- one dead letter topic after the other ---- */

static int make_policy(struct redrive_policy *policy, const struct config *cfg,
                       const struct options *o, struct err *e)
{
    bool is_trace = config_is_trace(cfg);

    *policy = (struct redrive_policy){
        .record = {.dlq_topic = cfg->dlq.topic,
                   .group = cfg->kafka.consumer_group,
                   .max_replays = o->max_replays > 0 ? o->max_replays : DEFAULT_MAX_REPLAYS,
                   .format = order_format_make(cfg->order.format, cfg->order.paths),
                   .trace = is_trace ? &cfg->trace : NULL,
                   .takes_foreign = is_trace || o->service,
                   .source = config_is_set(cfg, "kafka.topic") ? cfg->kafka.topic : NULL,
                   .service = o->service,
                   .to = o->to},
        .takes_all_groups = o->all_groups || is_trace || o->service,
        .is_one_reason = o->reason != NULL,
        .order = o->order,
        .cause = o->cause,
        .exact_cause = o->exact_cause,
        .service = o->service,
        .skips_outdated = o->skip_outdated,
        .max = o->max,
        .rate = o->rate,
        .is_dry = o->dry_run,
    };
    if (o->reason && redrive_reason_read(o->reason, &policy->reason, e) < 0)
        return err_wrap(e, "--reason %s", o->reason);
    if (o->cause && (!*o->cause || strlen(o->cause) > REDRIVE_CAUSE_MAX_BYTES))
        return err_set(e, ERR_USAGE, "--cause: TEXT must have 1 to %d bytes",
                       REDRIVE_CAUSE_MAX_BYTES);
    if (o->exact_cause && (!*o->exact_cause || strlen(o->exact_cause) >= CAUSE_SIZE))
        return err_set(e, ERR_USAGE, "--exact-cause: TEXT must have 1 to %d bytes", CAUSE_SIZE - 1);
    if (o->service && !*o->service && !is_trace)
        return err_set(e, ERR_USAGE, "--service: NAME must not be empty");
    if (o->to && value_check_topic(o->to, e) < 0)
        return err_wrap(e, "--to");
    return 0;
}

/* Returns the exit status, or -1 with `e`. */
static int redrive_topic(struct run *run, const struct redrive_policy *policy, struct err *e)
{
    const struct kafka_sink_options sink_options = {
        .linger_ms = "5", .topic_wait_ms = "30000", .leaves_topics = true};
    const struct config *cfg = run->cfg;
    struct redrive *r = &run->redrive;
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
        !(kafka = kafka_sink_open(cfg, &sink_options, run->wake_fd, run->log, e)))
        goto out;
    if (kafka)
        sink = kafka_sink_port(kafka);
    reader = kafka_dead_letters_open(cfg, policy->record.dlq_topic, strbuf_text(&group),
                                     (int)run->options->timeout_ms, run->wake_fd, run->log, e);
    if (!reader)
        goto out;
    letters = kafka_dead_letters_port(reader);
    redrive_init(r, policy, &letters, kafka ? &sink : NULL, run->log, clock_now_ms());
    rc = run_all(run, reader, e);
    if (rc == 0 || r->counts.sent > 0 || r->counts.failed > 0)
        status = report(run, e);
    if (stop_count() == 0 && (run->is_denied || (policy->is_dry && r->totals[REDRIVE_SEND] > 0)) &&
        report_permissions(run, group.data) && run->is_denied) {
        status = 1; /* the report says more than the error would */
        rc = 0;
    }
    run->was_denied |= run->is_denied;
    redrive_total_add(&run->total, r);
    strbuf_addf(&run->searched, "%s%s", run->searched.len > 0 ? ", " : "topic ",
                policy->record.dlq_topic);
    run->has_matches |= r->topic_count > 0 || r->other_groups.count > 0;
out:
    redrive_release(r);
    kafka_sink_close(kafka);
    return rc < 0 ? -1 : status;
}

/* A topic that cannot be read holds up no other one. */
static int redrive_topics(struct run *run, struct redrive_policy policy,
                          const struct trace_settings *topics)
{
    int64_t max = policy.max;
    int status = 0;

    for (size_t i = 0; i < topics->topic_count && stop_count() == 0; i++) {
        const struct trace_topic *t = &topics->topics[i];
        struct err e = {0};
        int rc;

        if (t->role != TOPIC_DEAD_LETTER || (max > 0 && run->total.counts.sent >= max))
            continue;
        policy.max = max > 0 ? max - run->total.counts.sent : 0;
        policy.record.dlq_topic = t->name;
        policy.record.source = *t->source ? t->source : NULL;
        policy.record.service = *t->service ? t->service : NULL;
        rc = redrive_topic(run, &policy, &e);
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

static int redrive_trace(struct run *run, const struct redrive_policy *policy, struct err *e)
{
    struct trace_settings added = {0};
    int status, later;

    history_add_topics(run->history, &run->cfg->trace, &added);
    if (!has_dead_letter_topic(&run->cfg->trace) && added.topic_count == 0)
        return err_set(e, ERR_USAGE, "trace.dead_letter_topics: the trace has none");
    status = redrive_topics(run, *policy, &run->cfg->trace);
    later = redrive_topics(run, *policy, &added);
    trace_settings_release(&added);
    return MAX(status, later);
}

int redrive_run(const struct config *cfg, const struct options *o, const struct log *log,
                struct err *e)
{
    struct redrive_policy policy;
    struct run run = {.cfg = cfg,
                      .options = o,
                      .log = log,
                      .shows_progress = !o->quiet && !o->dry_run && isatty(STDERR_FILENO)};
    int status;

    if (make_policy(&policy, cfg, o, e) < 0 || !(run.history = history_read(cfg, o, e)))
        return -1;
    policy.record.journal = history_journal(run.history);
    run.wake_fd = wake_open();
    status =
        policy.record.trace ? redrive_trace(&run, &policy, e) : redrive_topic(&run, &policy, e);
    if (report_total(&run, status < 0 ? NULL : e) < 0)
        status = -1;
    if (status == 0 && !run.has_matches && stop_count() == 0)
        report_nothing(&run, &policy);
    strbuf_release(&run.searched);
    history_free(run.history);
    close(run.wake_fd);
    return status;
}
