#include "consume/consume_internal.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "base/json_writer.h"
#include "record/log_event.h"

#define DELAYED_MS    10000  /* a healthy broker acknowledges in milliseconds */
#define LOOK_MS       1000   /* no line about records that wait if it is over sooner */
#define FIRST_RECORDS 100    /* so many show whether the settings fit the topic */
#define RETENTION_MS  300000 /* between two comparisons with the age of what waits */

#define UNREAD_REMEDY                                                                           \
    "tracker --detect proposes the order.* settings that fit the newest records; to make dead " \
    "letters of them after all, set dlq.breaker_consecutive to 1000000000"

/* ---- the processor ---- */

static bool is_unavailable_for(const struct consume *c, const struct lane *lane)
{
    return c->env.pace.down_ms > 0 && !lane_is_idle(lane);
}

/* Logs an outage once for each reason, and once when it is over. Only the beginning of a reason
 * counts, up to a colon: the rest may differ each time, like a body. */
static void report_outage(struct consume *c)
{
    int64_t down_ms = c->env.pace.down_ms;
    const char *why = c->env.unavailable_why;
    char reason[sizeof(c->down_why)];
    int64_t count = 0;

    if (down_ms == 0 && c->down_ms > 0 && c->env.pace.is_silent)
        return; /* it is tried again, and nothing was answered yet */
    if (down_ms == 0 && c->down_ms > 0)
        log_with(c->ports.log, EVENT_PROCESSOR_AVAILABLE, NULL,
                 LOG_INT("lasted_ms", c->env.now_ms - c->down_ms));
    snprintf(reason, sizeof(reason), "%.*s", (int)strcspn(why, ":"), why);
    if (down_ms > 0 && (c->down_ms == 0 || strcmp(c->down_why, reason) != 0)) {
        for (size_t i = 0; i < c->lane_count; i++)
            count += is_unavailable_for(c, c->lanes[i]);
        log_with(
            c->ports.log, EVENT_PROCESSOR_UNAVAILABLE, why, LOG_INT("partitions", count),
            LOG_TEXT("remedy", c->policy.lane.watches
                                   ? "see whether its consumers run and commit, and whether "
                                     "kafka.consumer_group and kafka.topic are right"
                                   : "correct the processor.* settings, or repair the command or "
                                     "endpoint that they name; the orders wait until then"));
        memcpy(c->down_why, reason, sizeof(reason));
    }
    c->down_ms = down_ms;
}

/* ---- orders that wait ---- */

/* Says what happens to the orders that wait, and when. */
static void log_parked(const struct consume *c, const struct lane *lane, const struct slot *slot)
{
    const struct breaker_policy *p = &c->policy.lane.breaker;
    int64_t max_s = (p->max_ms + 999) / 1000;
    bool is_hours = max_s % 3600 == 0;
    LOCAL_STRBUF remedy = {0};

    strbuf_addf(&remedy,
                "repair what processes the orders, or let it reject bad ones; the others wait, and "
                "are tried again every %" PRId64 " s and after each order that is processed",
                (p->pause_ms + 999) / 1000);
    if (!slot->evidence.was_shut_out)
        strbuf_addf(&remedy, "; they become dead letters if none is for %" PRId64 " %s",
                    is_hours ? max_s / 3600 : max_s, is_hours ? "h" : "s");
    log_with(c->ports.log, EVENT_CIRCUIT_BREAKER_OPENED, slot->error,
             LOG_INT("partition", lane->partition), LOG_INT("offset", slot->message.offset),
             LOG_INT("pause_ms", p->pause_ms),
             LOG_INT("waiting", (int64_t)lane->slots.counts[SLOT_PARKED]),
             LOG_TEXT("remedy", slot->line.reason < RECORD_PROCESS ? UNREAD_REMEDY : remedy.data));
}

/* Logs for each partition once that records wait, and once that none does any more. */
static void report_parked(struct consume *c)
{
    c->has_parked = false;
    for (size_t i = 0; i < c->lane_count; i++) {
        struct lane *lane = c->lanes[i];
        const struct slot *slot = slots_first(&lane->slots, SLOT_PARKED);
        bool was_logged = lane->is_parking_logged;

        if (!slot)
            lane->is_parking_logged = false;
        else if (pace_clock(&c->env.pace, c->env.now_ms) - slot->evidence.failing_since_up_ms >=
                 LOOK_MS)
            lane->is_parking_logged = true;
        if (lane->is_parking_logged && !was_logged)
            log_parked(c, lane, slot);
        if (!lane->is_parking_logged && was_logged)
            log_with(c->ports.log, EVENT_CIRCUIT_BREAKER_CLOSED, NULL,
                     LOG_INT("partition", lane->partition));
        c->has_parked |= lane->is_parking_logged;
    }
}

/* ---- the first contact with a topic ---- */

/* Ends the flow if the settings fit no record. The next run has to know if one did. */
static void end_if_none_fits(struct consume *c)
{
    const struct slot *slot = NULL;
    bool can_read = false;
    size_t waiting = 0;

    if (!c->policy.is_first_contact)
        return;
    if (!c->env.is_first_contact) {
        c->ports.journal->note_order(c->ports.journal->self);
        c->policy.is_first_contact = false;
    }
    if (!c->env.is_first_contact || c->phase != CONSUME_RUNNING)
        return;
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];

        waiting += lane->slots.counts[SLOT_PARKED];
        can_read |= !drain_is_at_end(c, lane) && lane_has_room(lane, &c->env);
        if (!slot)
            slot = slots_first(&lane->slots, SLOT_PARKED);
    }
    if (!slot || (waiting < FIRST_RECORDS && can_read))
        return;
    err_set(&c->failure, ERR_USAGE, "none of %zu records fits the settings: %s; %s", waiting,
            slot->error, UNREAD_REMEDY);
    consume_abort(c);
}

/* ---- retention ---- */

/* Kafka also deletes orders that wait. Says so while there is time to keep them longer. */
static void report_retention(struct consume *c)
{
    const struct source *s = c->ports.source;
    const struct message *oldest = NULL;
    int64_t age_ms, kept_ms;
    LOCAL_STRBUF remedy = {0};

    if (c->env.now_ms < c->retention_due_ms)
        return;
    c->retention_due_ms = c->env.now_ms + RETENTION_MS;
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct slots *window = &c->lanes[i]->slots;
        const struct slot *first = window->count > 0 ? slots_at(window, 0) : NULL;

        if (first && c->env.now_ms - first->taken_ms >= RETENTION_MS &&
            first->message.timestamp_ms >= 0 &&
            (!oldest || first->message.timestamp_ms < oldest->timestamp_ms))
            oldest = &first->message;
    }
    kept_ms = oldest ? s->retention_ms(s->self) : 0;
    age_ms = oldest ? c->env.wall_ms - oldest->timestamp_ms : 0;
    if (oldest && kept_ms == 0) /* Kafka is asked */
        c->retention_due_ms = c->env.now_ms + LOOK_MS;
    if (kept_ms == 0 || age_ms < kept_ms / 10 * 8)
        return;
    strbuf_addf(&remedy,
                "keep them longer: kafka-configs --bootstrap-server %s --topic %s --alter "
                "--add-config retention.ms=%" PRId64,
                c->policy.broker, c->policy.topic, 3 * kept_ms);
    log_with(c->ports.log, EVENT_OFFSETS_EXPIRING, NULL, LOG_INT("partition", oldest->partition),
             LOG_INT("offset", oldest->offset), LOG_INT("age_ms", age_ms),
             LOG_INT("retention_ms", kept_ms), LOG_TEXT("remedy", remedy.data));
}

/* ---- dead letters ---- */

/* Logs once when dead letters wait too long for their acknowledgement, and once when none does any
 * more. The sink may report nothing in between: librdkafka repeats what brokers refuse for the
 * moment, for instance with too few in-sync replicas. */
static void report_delayed(struct consume *c)
{
    const struct slot *oldest = NULL;
    int64_t count = 0;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct slots *s = &c->lanes[i]->slots;
        size_t sent = s->counts[SLOT_SENDING] + s->counts[SLOT_BLOCKED];

        for (size_t k = 0; sent > 0 && k < s->count; k++) {
            const struct slot *slot = slots_at(s, k);

            if (slot->sends == 0 || slot->state == SLOT_SETTLED ||
                c->env.now_ms - slot->sending_since_ms < DELAYED_MS)
                continue;
            count++;
            if (!oldest || slot->sending_since_ms < oldest->sending_since_ms)
                oldest = slot;
        }
    }
    if (oldest && !c->is_dlq_delayed)
        log_with(c->ports.log, EVENT_DEAD_LETTER_DELAYED, NULL, LOG_INT("count", count),
                 LOG_INT("partition", oldest->message.partition),
                 LOG_INT("offset", oldest->message.offset),
                 LOG_INT("waiting_ms", c->env.now_ms - oldest->sending_since_ms));
    else if (!oldest && c->is_dlq_delayed)
        log_plain(c->ports.log, EVENT_DEAD_LETTER_NOT_DELAYED, NULL);
    c->is_dlq_delayed = oldest != NULL;
}

/* ---- metrics ---- */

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
           is_unavailable_for(c, lane) || c->is_journal_blocked;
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
    struct sums sum = {.lag = c->lane_count > 0 ? 0 : -1};

    json_begin_array(w, NULL);
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];
        const size_t *counts = lane->slots.counts;
        const struct slot *first = lane->slots.count > 0 ? slots_at(&lane->slots, 0) : NULL;
        /* Of the oldest record without a journal line, or else of the next one to read. */
        int64_t offset = first ? first->message.offset : lane->position;
        int64_t high = s->high_watermark(s->self, lane->partition);
        int64_t lag = high > offset ? high - offset : 0;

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
    json_end_object(&w);
}

static void report_metrics(struct consume *c)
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

void report_turn(struct consume *c)
{
    report_delayed(c);
    report_outage(c);
    report_parked(c);
    end_if_none_fits(c);
    report_retention(c);
    report_metrics(c);
}
