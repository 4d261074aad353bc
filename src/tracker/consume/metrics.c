/* The tracker's line of metrics, which the log gets once per interval and at the end. The lanes
 * do the counting (struct metrics in lane.h); docs/log.schema.json describes each member.
 *
 * To add a metric:
 * 1. Write it in this file. A counter needs a member of struct metrics.
 * 2. Add a member to record/log_line.h, and read it in src/record/log_line.c. Then follow the
 *    steps above the tables of src/monitor/health/figures.c.
 * 3. Add a property with a description to docs/log.schema.json, also to `dependentRequired`, and
 *    run `make reference`.
 * 4. Add its name to the lists in tests/unit/tracker/consume/test_metrics.c and
 *    tests/e2e/consume/tracker.bats. */

#include "tracker/consume/consume_internal.h"

#include <math.h>

#include "base/json_writer.h"
#include "record/log_event.h"
#include "record/open_transaction.h"

#define ENDS_MS 1000

/* A rate is null if nothing is counted. The success rate is rounded down: at 100.00 none failed. */
static void write_counters(struct json_writer *w, const struct metrics *m, int64_t now_ms)
{
    int64_t processed = m->outcomes[RECORD_PROCESSED];
    double success = 10000.0 * (double)processed / (double)m->received;
    double interval_ms = (double)(now_ms - m->interval_started_ms);

    json_int(w, "uptime_seconds", (now_ms - m->started_ms) / 1000);
    json_int(w, "messages_received", m->received);
    json_int(w, "messages_processed", processed);
    json_int(w, "messages_failed", m->received - processed);
    json_int(w, "messages_retried", m->retried);
    json_int(w, "messages_dead_lettered", m->outcomes[RECORD_DEAD_LETTERED]);
    json_int(w, "messages_dropped", m->outcomes[RECORD_DROPPED]);
    json_number(w, "success_rate_percent", floor(success) / 100, 2);
    json_number(w, "messages_per_second", 1000.0 * (double)m->latency.count / interval_ms, 2);
}

static bool is_blocked(const struct consume *c, const struct lane *lane)
{
    const size_t *counts = lane->slots.counts;

    return counts[SLOT_BLOCKED] + counts[SLOT_PARKED] > 0 || lane->placement.is_doubtful ||
           lane_waits_for_processor(lane, &c->env) || c->is_journal_blocked;
}

/* All partitions together. */
struct sums {
    int64_t lag; /* -1 if that of one is unknown */
    int64_t waiting;
    int64_t blocked;
    int64_t open; /* orders that the processor has or could have */
    const struct slot *oldest;
};

static struct sums write_partitions(struct json_writer *w, const struct consume *c)
{
    const struct source *s = c->ports.source;
    const struct processor *p = c->ports.processor;
    struct sums sum = {.lag = c->lane_count > 0 ? 0 : -1};

    json_begin_array(w, NULL);
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];
        const size_t *counts = lane->slots.counts;
        const struct slot *first = lane->slots.count > 0 ? slots_at(&lane->slots, 0) : NULL;
        /* Of the oldest record without a journal line, or else of the next one to read. */
        int64_t offset = first ? first->message.offset : lane->position;
        int64_t high = s->high_watermark(s->self, lane->partition);
        int64_t lag;

        if (p->watch)
            p->watch->group_lag(p->self, lane->partition, &offset, &high);
        lag = high > offset ? high - offset : 0;
        if (offset < 0 || high < 0)
            lag = -1;
        sum.lag = sum.lag < 0 || lag < 0 ? -1 : sum.lag + lag;
        sum.waiting += counts[SLOT_WAITING] > 0;
        sum.blocked += is_blocked(c, lane);
        sum.open += (int64_t)(counts[SLOT_READY] + counts[SLOT_HELD] + counts[SLOT_ATTEMPTING]);
        if (first && (!sum.oldest || first->taken_ms < sum.oldest->taken_ms))
            sum.oldest = first;
        json_begin_object(w, NULL);
        json_int(w, "partition", lane->partition);
        json_known(w, "offset", offset);
        json_known(w, "high_watermark", high);
        json_known(w, "lag", lag);
        json_end_object(w);
    }
    json_end_array(w);
    return sum;
}

static void write_times(struct json_writer *w, const char *key, const struct histogram *t)
{
    json_begin_object(w, key);
    json_known(w, "p50", histogram_quantile(t, 0.50));
    json_known(w, "p95", histogram_quantile(t, 0.95));
    json_known(w, "p99", histogram_quantile(t, 0.99));
    json_end_object(w);
}

/* Is it the handler or Kafka? Its time for an order, and how many orders wait until it is free. */
static void write_handler(struct json_writer *w, const struct consume *c, int64_t open)
{
    const struct processor *p = c->ports.processor;
    const struct metrics *m = &c->env.metrics;
    struct processor_load load = {.workers = -1, .busy = (int64_t)c->env.in_flight};

    if (p->load)
        load = p->load(p->self);
    json_int(w, "processor_answers_ignored", load.answers_ignored);
    json_number(w, "handler_ms", (double)m->handler_ms / (double)m->handled, 1);
    json_int(w, "processor_waiting", open > load.busy ? open - load.busy : 0);
    json_known(w, "processor_workers", load.workers);
    json_known(w, "processor_workers_busy", load.workers < 0 ? -1 : load.busy);
}

/* A lane that has no room does not ask for records, so what waits there proves nothing. */
static void watch_end(struct lane *lane, const struct source *s, int64_t now_ms)
{
    bool is_at_end = lane->was_idle && lane->is_caught_up;

    lane->was_idle = false;
    if (!is_at_end || s->high_watermark(s->self, lane->partition) <= lane->position) {
        lane->held_ms = 0;
    } else if (lane->held_ms == 0 || lane->held_at != lane->position) {
        lane->held_ms = now_ms;
        lane->held_at = lane->position;
    }
}

void metrics_watch_ends(struct consume *c)
{
    if (c->env.now_ms < c->ends_due_ms)
        return;
    c->ends_due_ms = c->env.now_ms + ENDS_MS;
    for (size_t i = 0; i < c->lane_count; i++)
        watch_end(c->lanes[i], c->ports.source, c->env.now_ms);
}

static void write_open_transaction(struct json_writer *w, const struct consume *c)
{
    const struct source *s = c->ports.source;
    struct open_transaction all = {0};

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];
        int64_t age_ms = c->env.now_ms - lane->held_ms;

        if (lane->held_ms && lane->held_at == lane->position && age_ms >= OPEN_TRANSACTION_MIN_MS)
            open_transaction_add(&all, c->policy.topic, lane->partition, age_ms,
                                 s->high_watermark(s->self, lane->partition) - lane->position);
    }
    open_transaction_write(&all, w);
}

void consume_write_metrics(const struct consume *c, struct strbuf *out)
{
    const struct journal_port *j = c->ports.journal;
    const struct sink *sink = c->ports.sink;
    LOCAL_STRBUF partitions = {0};
    struct json_writer list = json_writer_on(&partitions);
    struct json_writer w = json_writer_on(out);
    struct sums sum = write_partitions(&list, c);

    json_begin_object(&w, NULL);
    write_counters(&w, &c->env.metrics, c->env.now_ms);
    json_known(&w, "lag", sum.lag);
    json_raw(&w, "partitions", partitions.data, partitions.len);
    json_int(&w, "topic_partitions", c->policy.topic_partitions);
    write_times(&w, "latency_ms", &c->env.metrics.latency);
    json_int(&w, "fsync_ms_max", j->take_fsync_ms_max(j->self));
    json_int(&w, "lanes_waiting", sum.waiting);
    json_int(&w, "lanes_blocked", sum.blocked);
    json_int(&w, "dlq_pending", sink ? (int64_t)sink->in_flight(sink->self) : 0);
    json_int(&w, "processor_in_flight", (int64_t)c->env.in_flight);
    write_times(&w, "processor_ms", &c->env.metrics.processor);
    json_bool(&w, "processor_unavailable", c->env.pace.down_ms > 0 || c->has_parked);
    write_handler(&w, c, sum.open);
    json_known(&w, "head_of_line_ms", sum.oldest ? c->env.now_ms - sum.oldest->taken_ms : -1);
    json_known(&w, "head_of_line_partition", sum.oldest ? sum.oldest->message.partition : -1);
    json_known(&w, "head_of_line_offset", sum.oldest ? sum.oldest->message.offset : -1);
    json_text(&w, "head_of_line_order",
              sum.oldest && !sum.oldest->is_forgotten ? sum.oldest->order.id : NULL);
    write_open_transaction(&w, c);
    if (c->ports.processor->watch)
        watch_report_write(c->ports.processor->watch->report(c->ports.processor->self), &w);
    json_end_object(&w);
}

void metrics_log(struct consume *c)
{
    struct metrics *m = &c->env.metrics;
    LOCAL_STRBUF text = {0};

    if (c->env.now_ms - m->interval_started_ms < c->policy.metrics_interval_ms)
        return;
    consume_write_metrics(c, &text);
    m->interval_started_ms = c->env.now_ms;
    m->latency = m->processor = (struct histogram){0};
    m->handled = m->handler_ms = 0;
    log_with(c->ports.log, EVENT_TRACKER_METRICS, NULL, LOG_JSON(NULL, strbuf_text(&text)));
}
