/* The tracker's line of metrics, which the log gets once per interval and at the end. The lanes
 * do the counting (struct metrics in lane.h); docs/log.schema.json describes each member.
 *
 * To add a metric:
 * 1. Write it in this file. A counter needs a member of struct metrics.
 * 2. Add a member to record/log/log_line.h, and read it in src/record/log/log_line.c. Then follow
 *    the steps above the tables of src/monitor/health/figures.c.
 * 3. Add a property with a description to docs/log.schema.json, also to `dependentRequired`, and
 *    run `make reference`.
 * 4. Add its name to the lists in tests/unit/tracker/consume/test_metrics.c and
 *    tests/e2e/consume/tracker.bats. */

#include "tracker/consume/consume_internal.h"

#include <math.h>
#include <sys/param.h>

#include "base/json_writer.h"
#include "base/utf8.h"
#include "record/commits/open_transaction.h"
#include "record/log/log_event.h"
#include "record/log/retry_report.h"
#include "tracker/consume/failure.h"

#define ENDS_MS      1000
#define STALL_MIN_MS 5000 /* a healthy start or check is over by then */

static void write_counters(struct json_writer *w, const struct metrics *m, int64_t now_ms)
{
    int64_t processed = m->outcomes[RECORD_PROCESSED];

    json_int(w, "uptime_seconds", (now_ms - m->started_ms) / 1000);
    json_int(w, "messages_received", m->received);
    json_int(w, "messages_processed", processed);
    json_int(w, "messages_failed", m->received - processed);
    json_int(w, "messages_retried", m->retried);
    json_int(w, "messages_dead_lettered", m->outcomes[RECORD_DEAD_LETTERED]);
    json_int(w, "messages_dropped", m->outcomes[RECORD_DROPPED]);
}

/* A rate is null if nothing is counted. The success rate is rounded down: at 100.00 none failed. */
static void write_rates(struct json_writer *w, const struct metrics *m, int64_t now_ms)
{
    double success = 10000.0 * (double)m->outcomes[RECORD_PROCESSED] / (double)m->received;
    double interval_ms = (double)(now_ms - m->interval_started_ms);
    double lines = (double)m->latency.count + (double)m->late;

    json_number(w, "messages_per_second", 1000.0 * lines / interval_ms, 2);
    json_number(w, "success_rate_percent", floor(success) / 100, 2);
}

static bool is_blocked(const struct consume *c, const struct lane *lane)
{
    const struct slots *s = &lane->slots;

    if (s->counts[SLOT_BLOCKED] + s->counts[SLOT_PARKED] > 0)
        return true;
    if (slots_first(s, SLOT_BLOCKED)) /* a late slot is in no count */
        return true;
    return lane->placement.is_doubtful || lane_waits_for_processor(lane, &c->env) ||
           c->is_journal_blocked;
}

/* A held record there waits for deferred ones, and those have figures of their own. */
static bool is_head_of_line(const struct slot *first)
{
    return first && first->state != SLOT_HELD;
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
    bool lacks_end = false;

    json_begin_array(w, NULL);
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];
        const size_t *counts = lane->slots.counts;
        const struct slot *first = lane->slots.count > 0 ? slots_at(&lane->slots, 0) : NULL;
        int64_t offset = lane_next_new(lane);
        int64_t high = s->high_watermark(s->self, lane->partition);
        int64_t lag;

        if (p->watch)
            p->watch->group_lag(p->self, lane->partition, &offset, &high);
        if (p->watch && c->ports.directives) /* people act on this journal, so its own lag counts */
            offset = MIN(offset, lane_next_new(lane));
        lag = MAX(high - offset, 0) + (int64_t)lane->deferred.waitlist->pending;
        if (offset < 0 || high < 0)
            lag = -1;
        sum.lag = sum.lag < 0 || lag < 0 ? -1 : sum.lag + lag;
        if (lag == 0 && serving_lacks_end(c, lane->partition)) {
            lag = -1;
            lacks_end = true;
        }
        sum.waiting += counts[SLOT_WAITING] > 0;
        sum.blocked += is_blocked(c, lane);
        sum.open += (int64_t)(counts[SLOT_READY] + counts[SLOT_HELD] + counts[SLOT_ATTEMPTING]);
        if (is_head_of_line(first) && (!sum.oldest || first->taken_ms < sum.oldest->taken_ms))
            sum.oldest = first;
        json_begin_object(w, NULL);
        json_int(w, "partition", lane->partition);
        json_known(w, "offset", offset);
        json_known(w, "high_watermark", high);
        json_known(w, "lag", lag);
        json_end_object(w);
    }
    json_end_array(w);
    if (sum.lag == 0 && lacks_end) /* any other lag is still a minimum, and alarms need it */
        sum.lag = -1;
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

/* A few timeouts make up most of `handler_ms`, and hide how fast the other orders were. */
static void write_unanswered(struct json_writer *w, const struct metrics *m)
{
    double others = (double)(m->handled - m->unanswered);

    if (m->unanswered == 0)
        return;
    json_begin_object(w, "unanswered");
    json_int(w, "attempts", m->unanswered);
    json_number(w, "others_ms", (double)(m->handler_ms - m->unanswered_ms) / others, 1);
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
    write_unanswered(w, m);
    json_int(w, "processor_waiting", open > load.busy ? open - load.busy : 0);
    json_known(w, "processor_workers", load.workers);
    json_known(w, "processor_workers_busy", load.workers < 0 ? -1 : load.busy);
}

static void write_rate(struct json_writer *w, const struct lane_env *env)
{
    const struct rate *rate = &env->pace.rate;
    int64_t interval_ms = env->now_ms - env->metrics.interval_started_ms;

    if (rate->gap_us == 0)
        return;
    json_begin_object(w, "max_rate");
    json_number(w, "per_second", 1e6 / (double)rate->gap_us, 6);
    json_bool(w, "used", rate_is_used(rate, interval_ms, env->now_ms));
    json_end_object(w);
}

static void note_failing(struct retry_report *r, int64_t wall_ms)
{
    if (r->failing_ms == 0 || wall_ms < r->failing_ms)
        r->failing_ms = wall_ms;
}

/* The entry has nothing of the order that the journal lacks with `tracker.events_payload: none`. */
static void add_retried(struct retry_report *r, const struct slot *slot, const struct lane_env *env)
{
    struct retried_order *o = retry_report_add(r, slot->letter.first_failure_ms);

    if (failure_is_since_success(slot, env))
        note_failing(r, MAX(slot->letter.first_failure_ms, env->success_wall_ms));
    if (!o)
        return;
    utf8_copy(o->id, sizeof(o->id), slot->order.id ? slot->order.id : "");
    o->partition = slot->message.partition;
    o->offset = slot->message.offset;
    o->attempts = slot->line.attempts - (slot->state == SLOT_ATTEMPTING);
    utf8_copy(o->error, sizeof(o->error), slot->error);
}

static void add_finished(struct retry_report *r, const struct record_line *line)
{
    r->finished++;
    if (line->outcome != RECORD_PROCESSED)
        r->refused++;
    else if (!line->is_skipped)
        r->processed++;
}

void metrics_find_retries(const struct consume *c, struct retry_report *r)
{
    const struct lane_env *env = &c->env;

    *r = (struct retry_report){.success_ms = env->success_wall_ms};
    if (lane_outage_ms(env) > 0)
        note_failing(r, env->wall_ms - (env->now_ms - lane_outage_ms(env)));
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct slots *s = &c->lanes[i]->slots;

        for (size_t k = 0; k < s->count; k++) {
            const struct slot *slot = slots_at(s, k);

            if (slot->state == SLOT_SETTLED)
                add_finished(r, &slot->line);
            else if (slot_has_failed(slot))
                add_retried(r, slot, env);
        }
    }
}

static void write_retries(struct json_writer *w, const struct consume *c)
{
    struct retry_report r;

    metrics_find_retries(c, &r);
    retry_report_write(&r, w);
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

static void note_stall(int64_t *since_ms, bool is_stalled, int64_t now_ms)
{
    if (!is_stalled)
        *since_ms = 0;
    else if (*since_ms == 0)
        *since_ms = now_ms;
}

/* A lane that has records in its window waits for the handler, which holding.c reports. */
static void watch_stall(struct lane *lane, const struct source *s, int64_t now_ms)
{
    bool has_no_work = lane->slots.count == 0 && lane->position == lane->stalled_at;

    lane->stalled_at = lane->position;
    note_stall(&lane->stalled_ms, has_no_work && s->waits_for_kafka(s->self, lane->partition),
               now_ms);
}

void metrics_watch_ends(struct consume *c)
{
    const struct source *s = c->ports.source;

    if (c->env.now_ms < c->ends_due_ms)
        return;
    c->ends_due_ms = c->env.now_ms + ENDS_MS;
    for (size_t i = 0; i < c->lane_count; i++) {
        watch_end(c->lanes[i], s, c->env.now_ms);
        watch_stall(c->lanes[i], s, c->env.now_ms);
    }
    note_stall(&c->stalled_ms, s->waits_for_kafka(s->self, SOURCE_NEW_PARTITIONS), c->env.now_ms);
}

static void write_stall(struct json_writer *w, const struct consume *c)
{
    int64_t since_ms = c->stalled_ms > 0 ? c->stalled_ms : c->env.now_ms;
    int32_t partition = SOURCE_NEW_PARTITIONS;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];

        if (lane->stalled_ms > 0 && lane->stalled_ms < since_ms) {
            since_ms = lane->stalled_ms;
            partition = lane->partition;
        }
    }
    if (c->env.now_ms - since_ms < STALL_MIN_MS)
        return;
    json_int(w, "stalled_ms", c->env.now_ms - since_ms);
    json_known(w, "stalled_partition", partition);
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

static void write_delayed_letter(struct json_writer *w, const struct consume *c)
{
    const struct slot *slot = warnings_find_delayed_letter(c);

    if (!slot)
        return;
    json_begin_object(w, "delayed_dead_letter");
    json_int(w, "partition", slot->message.partition);
    json_int(w, "offset", slot->message.offset);
    json_text(w, "order", slot->order.id);
    json_text(w, "topic", c->policy.lane.dlq_topic);
    json_end_object(w);
}

void consume_write_metrics(const struct consume *c, struct strbuf *out)
{
    const struct journal_port *j = c->ports.journal;
    const struct sink *sink = c->ports.sink;
    LOCAL_STRBUF partitions = {0};
    struct json_writer list = json_writer_on(&partitions);
    struct json_writer w = json_writer_on(out);
    struct sums sum = write_partitions(&list, c);
    const struct deferred_metrics deferred =
        deferred_report_count(&c->deferred_report, c->lanes, c->lane_count, &c->env);

    json_begin_object(&w, NULL);
    write_counters(&w, &c->env.metrics, c->env.now_ms);
    json_raw(&w, "partitions", partitions.data, partitions.len);
    json_text(&w, "topic", c->policy.topic);
    json_int(&w, "topic_partitions", c->policy.topic_partitions);
    write_times(&w, "latency_ms", &c->env.metrics.latency);
    json_int(&w, "fsync_ms_max", j->take_fsync_ms_max(j->self));
    json_int(&w, "lanes_waiting", sum.waiting);
    json_int(&w, "lanes_blocked", sum.blocked);
    json_int(&w, "dlq_pending", sink ? (int64_t)sink->in_flight(sink->self) : 0);
    json_int(&w, "processor_in_flight", (int64_t)c->env.in_flight);
    write_times(&w, "processor_ms", &c->env.metrics.processor);
    json_bool(&w, "processor_unavailable",
              lane_outage_ms(&c->env) > 0 || c->has_logged_unfit || c->deferred_report.is_down);
    write_handler(&w, c, sum.open);
    json_known(&w, "head_of_line_ms", sum.oldest ? c->env.now_ms - sum.oldest->taken_ms : -1);
    json_known(&w, "head_of_line_partition", sum.oldest ? sum.oldest->message.partition : -1);
    json_known(&w, "head_of_line_offset", sum.oldest ? sum.oldest->message.offset : -1);
    json_text(&w, "head_of_line_order", sum.oldest ? sum.oldest->order.id : NULL);
    write_delayed_letter(&w, c);
    write_open_transaction(&w, c);
    write_stall(&w, c);
    served_report_write(&c->serving.report, &w);
    if (c->ports.processor->watch)
        watch_report_write(c->ports.processor->watch->report(c->ports.processor->self), &w);
    else
        write_retries(&w, c);
    if (deferred.is_known)
        deferred_metrics_write(&deferred, &w);
    if (c->phase != CONSUME_DONE) {
        hold_report_write(&c->holding.report, &w);
        holding_write_evidence(c, &w);
    }
    pause_report_write(&c->pause, &w);
    if (c->ports.directives)
        json_bool(&w, "gives_up_orders", true);
    if (c->ports.add_metrics)
        c->ports.add_metrics(c->ports.observe_ctx, &w);
    write_rate(&w, &c->env);
    /* With `tail -f tracker.log | jq`, only the end of the line stays on the screen. */
    write_rates(&w, &c->env.metrics, c->env.now_ms);
    json_known(&w, "lag", sum.lag);
    json_end_object(&w);
}

void metrics_log(struct consume *c)
{
    if (c->env.now_ms - c->env.metrics.interval_started_ms >= c->policy.metrics_interval_ms)
        metrics_log_now(c);
}

void metrics_log_now(struct consume *c)
{
    struct metrics *m = &c->env.metrics;
    LOCAL_STRBUF text = {0};

    holding_end_interval(c);
    consume_write_metrics(c, &text);
    m->interval_started_ms = c->env.now_ms;
    m->latency = m->processor = (struct histogram){0};
    m->handled = m->handler_ms = m->late = 0;
    m->unanswered = m->unanswered_ms = 0;
    rate_begin_period(&c->env.pace.rate);
    log_with(c->ports.log, EVENT_TRACKER_METRICS, NULL, LOG_JSON(NULL, strbuf_text(&text)));
}
