#include "options.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/strbuf.h"
#include "base/wake.h"
#include "kafka/kafka_dead_letters.h"
#include "kafka/kafka_sink.h"
#include "produce/redrive.h"

#define DEFAULT_MAX_REPLAYS 3
#define PROGRESS_MS         200

struct run {
    const struct config *cfg;
    const struct options *options;
    struct redrive redrive;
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
    if (kafka_dead_letters_close(reader, timeout_ms, &close_error) < 0 && rc == 0) {
        *e = close_error;
        rc = -1;
    }
    return rc < 0 && run->redrive.counts.sent > 0
               ? err_wrap(e, "what was sent last may be sent again")
               : rc;
}

static int print_table(struct redrive *r, struct err *e)
{
    int64_t sendable = r->totals[REDRIVE_SEND];
    LOCAL_STRBUF text = {0};

    redrive_write_table(r, &text);
    for (size_t i = 0; i < r->topic_count; i++)
        if (r->topics[i].failed.count > 0)
            strbuf_addf(&text, "topic %s: %s\n", r->topics[i].name, r->topics[i].why);
    if (r->policy.max > 0 && r->policy.max < sendable)
        sendable = r->policy.max;
    strbuf_addf(&text, "%" PRId64 " would be sent\n", sendable);
    return standard_print(&text, e) < 0 ? -1 : 0;
}

/* Prints, for each topic, how many dead letters were not acknowledged, and the first of them. */
static void print_failures(const struct redrive *r)
{
    for (size_t i = 0; i < r->topic_count; i++) {
        const struct redrive_topic *t = &r->topics[i];

        if (t->failed.count > 0)
            fprintf(stderr,
                    "producer: %" PRId64 " dead letter%s not acknowledged: %s partition %" PRId32
                    " offset %" PRId64 ": topic %s: %s\n",
                    t->failed.count, t->failed.count == 1 ? " was" : "s were",
                    r->policy.record.dlq_topic, t->failed.partition, t->failed.offset, t->name,
                    t->why);
    }
    if (redrive_in_flight(r) > 0)
        fprintf(stderr,
                "producer: %" PRId64
                " more dead letter%s had no answer in time and may be sent again by the next run\n",
                redrive_in_flight(r), redrive_in_flight(r) == 1 ? "" : "s");
}

/* Prints which dead letters this run leaves out, and why. */
static void print_left_out(const struct redrive *r, bool quiet)
{
    const char *dlq = r->policy.record.dlq_topic;

    if (r->policy.order && r->topic_count == 0 && r->other_groups.count == 0 &&
        !r->policy.is_one_reason && stop_count() == 0)
        fprintf(stderr, "producer: order %s has no dead letter, or it was sent again already\n",
                r->policy.order);
    /* With `quiet` only if nothing was sent: it may be for the wrong group. */
    if (r->other_groups.count > 0 && (!quiet || r->counts.sent == 0))
        fprintf(stderr,
                "producer: %" PRId64
                " dead letter%s of other consumer groups than %s; --all-groups sends them too\n",
                r->other_groups.count, r->other_groups.count == 1 ? " is" : "s are",
                r->policy.record.group);
    if (r->incomplete.count > 0)
        fprintf(
            stderr,
            "producer: cannot be sent, since value, headers or key were too large for %s: %" PRId64
            ", the first is partition %" PRId32 " offset %" PRId64 "\n",
            dlq, r->incomplete.count, r->incomplete.partition, r->incomplete.offset);
    if (r->full.count > 0)
        fprintf(
            stderr,
            "producer: %s partition %" PRId32
            " has too many left-out dead letters to record; it was read only up to offset %" PRId64
            "; run again once they can be sent\n",
            dlq, r->full.partition, r->full.offset);
}

static int report(struct run *run, struct err *e)
{
    struct redrive *r = &run->redrive;
    const int64_t *totals = r->totals;
    int rc = 0;

    if (run->shows_progress)
        fputs("\r\033[K", stderr);
    if (run->options->dry_run)
        rc = print_table(r, e);
    else if (!run->options->quiet)
        printf("sent %" PRId64 ", acknowledged %" PRId64 ", over --max-replays %" PRId64
               ", cannot be sent %" PRId64 ", failed %" PRId64 "%s\n",
               r->counts.sent, r->counts.acknowledged, totals[REDRIVE_OVER_LIMIT],
               totals[REDRIVE_NO_VALUE] + totals[REDRIVE_FOREIGN], r->counts.failed,
               stop_count() > 0 ? ", stopped before the end" : "");
    print_left_out(r, run->options->quiet);
    if (run->options->dry_run)
        return rc;
    print_failures(r);
    return r->counts.failed > 0 || redrive_in_flight(r) > 0 || r->full.count > 0 ? 1 : 0;
}

static int make_policy(struct redrive_policy *policy, const struct config *cfg,
                       const struct options *o, struct err *e)
{
    *policy = (struct redrive_policy){
        .record = {.dlq_topic = cfg->dlq.topic,
                   .group = cfg->kafka.consumer_group,
                   .max_replays = o->max_replays > 0 ? o->max_replays : DEFAULT_MAX_REPLAYS},
        .takes_all_groups = o->all_groups,
        .is_one_reason = o->reason != NULL,
        .order = o->order,
        .format = order_format_make(cfg->order.format, cfg->order.paths),
        .max = o->max,
        .rate = o->rate,
        .is_dry = o->dry_run,
    };
    if (o->reason && redrive_reason_read(o->reason, &policy->reason, e) < 0)
        return err_wrap(e, "--reason %s", o->reason);
    return 0;
}

int redrive_run(const struct config *cfg, const struct options *o, const struct log *log,
                struct err *e)
{
    const struct kafka_sink_options sink_options = {
        .linger_ms = "5", .topic_wait_ms = "30000", .leaves_topics = true};
    struct redrive_policy policy;
    struct run run = {.cfg = cfg,
                      .options = o,
                      .wake_fd = wake_open(),
                      .shows_progress = !o->quiet && !o->dry_run && isatty(STDERR_FILENO)};
    LOCAL_STRBUF group = {0};
    struct kafka_sink *kafka = NULL;
    struct kafka_dead_letters *reader;
    struct dead_letters letters;
    struct sink sink;
    int status = 0;
    int rc = -1;

    strbuf_addf(&group, "%s-redrive", cfg->kafka.consumer_group);
    if (make_policy(&policy, cfg, o, e) < 0)
        goto out;
    if (!o->dry_run && !(kafka = kafka_sink_open(cfg, &sink_options, run.wake_fd, log, e)))
        goto out;
    if (kafka)
        sink = kafka_sink_port(kafka);
    reader = kafka_dead_letters_open(cfg, cfg->dlq.topic, strbuf_text(&group), (int)o->timeout_ms,
                                     run.wake_fd, log, e);
    if (!reader)
        goto out;
    letters = kafka_dead_letters_port(reader);
    redrive_init(&run.redrive, &policy, &letters, kafka ? &sink : NULL, log, clock_now_ms());
    rc = run_all(&run, reader, e);
    if (rc == 0 || run.redrive.counts.sent > 0)
        status = report(&run, e);
out:
    redrive_release(&run.redrive);
    kafka_sink_close(kafka);
    close(run.wake_fd);
    return rc < 0 ? -1 : status;
}
