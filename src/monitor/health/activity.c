#include "monitor/health/activity.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"

struct activity *activity_new(size_t events_kept, size_t logs_kept)
{
    struct activity *d = mem_alloc(sizeof(*d));

    d->events.kept = events_kept;
    d->logs.kept = logs_kept;
    d->latency = mem_alloc_array(ACTIVITY_LATENCY_SECONDS, sizeof(*d->latency));
    d->events_reader.behind_ms = d->log_reader.behind_ms = -1;
    return d;
}

void activity_free(struct activity *d)
{
    if (!d)
        return;
    partition_table_release(&d->partitions);
    ring_release(&d->events);
    ring_release(&d->logs);
    refused_free(d->refused_orders);
    free(d->latency);
    free(d);
}

/* Adds `count` cases that belong to the time `at_ms`. */
static void spell_add(struct spell *s, int64_t at_ms, int64_t count)
{
    if (at_ms > s->last_ms + ACTIVITY_SPELL_MS)
        *s = (struct spell){.first_ms = at_ms};
    if (at_ms <= s->first_ms - ACTIVITY_SPELL_MS)
        return;
    s->first_ms = MIN(s->first_ms, at_ms);
    s->last_ms = MAX(s->last_ms, at_ms);
    s->count += count;
}

/* ---- several trackers ---- */

void activity_join(struct activity *whole, struct activity *part)
{
    part->whole = whole;
    part->number = whole->part_count;
    whole->parts[whole->part_count++] = part;
}

static void add_reader(struct reader *sum, const struct reader *r)
{
    if (sum->writer != WRITER_THERE && r->writer != WRITER_UNKNOWN)
        sum->writer = r->writer; /* THERE if any is, else GONE if any is */
    if (r->state == READER_FAILED || sum->state == READER_NONE ||
        (sum->state == READER_WAITING && r->state != READER_NONE)) {
        sum->path = r->path;
        sum->state = r->state;
        sum->error = r->error;
    }
    sum->was_at_end &= r->was_at_end || r->state != READER_OPEN; /* a missing file may never come */
    sum->size += r->size;
    sum->behind += r->behind;
    sum->unfinished += r->unfinished;
    sum->behind_ms = MAX(sum->behind_ms, r->behind_ms);
    sum->rotations += r->rotations;
    sum->truncations += r->truncations;
    sum->oversized += r->oversized;
    sum->malformed += r->malformed;
    sum->torn += r->torn;
}

void activity_sum_readers(struct activity *whole)
{
    struct activity_history *h = &whole->history;

    whole->events_reader = whole->log_reader =
        (struct reader){.state = READER_NONE, .was_at_end = true, .behind_ms = -1};
    *h = (struct activity_history){0};
    for (int i = 0; i < whole->part_count; i++) {
        const struct activity *part = whole->parts[i];

        add_reader(&whole->events_reader, &part->events_reader);
        add_reader(&whole->log_reader, &part->log_reader);
        h->is_reading |= part->history.is_reading;
        h->is_skipped |= part->history.is_skipped;
        h->position += part->history.position;
        h->size += part->history.size;
    }
}

/* ---- the rows of recent events ---- */

static void add_gap_row(struct activity *d, const struct journal_line *line, int64_t from,
                        int64_t to, const struct place *place)
{
    struct row *row = activity_add_row(d, false, line->timestamp_ms, place);

    row->kind = line->kind == JOURNAL_REPLAY ? ROW_REPLAY : ROW_GAP;
    row->partition = line->partition;
    row->offset = from;
    if (line->is_recreated)
        snprintf(row->text, sizeof(row->text), "another log: its records are new");
    else
        snprintf(row->text, sizeof(row->text), "%" PRId64 " offsets %s, up to @%" PRId64, to - from,
                 row->kind == ROW_GAP ? "missing" : "reprocessed on purpose", to - 1);
}

static void add_message_row(struct activity *d, const struct journal_line *line,
                            const struct journal_order *order,
                            const struct partition_change *change, const struct place *place)
{
    struct row *row = activity_add_row(d, false, line->timestamp_ms, place);
    char id[ORDER_ID_SIZE];

    row->kind = line->is_failed   ? ROW_FAILED
                : line->is_replay ? ROW_REPLAY
                : change->is_dup  ? ROW_DUP
                                  : ROW_OK;
    row->partition = line->partition;
    row->offset = line->offset;
    row->attempts = (int)line->attempts;
    row->has_latency = line->has_latency;
    row->latency_ms = line->latency_ms;
    journal_line_id(line, id);
    utf8_copy(row->order_id, sizeof(row->order_id), id);
    row->has_order = !line->is_failed;
    if (row->has_order)
        row->order = *order;
    else if (scan_text(&line->error, row->text, sizeof(row->text)) == 0)
        scan_text(&line->reason, row->text, sizeof(row->text));
}

/* ---- counters ---- */

#define SENT_LATE_MS 10000

/* True if the latency tells how long the order waited here. One that was sent again, or whose
 * events all have the time of the order, is older than its record. */
static bool has_own_latency(const struct journal_line *line)
{
    int64_t made_ms = line->timestamp_ms - line->latency_ms;
    bool is_old = line->kafka_timestamp_ms > made_ms + SENT_LATE_MS;

    return line->has_latency && line->is_deserialized && line->first_timestamp_ms <= 0 && !is_old;
}

static void count_latency(struct activity *d, const struct journal_line *line, bool is_in_window)
{
    int64_t second = line->timestamp_ms / 1000;
    struct latency_second *l = &d->latency[(uint64_t)second % ACTIVITY_LATENCY_SECONDS];

    histogram_add(&d->latency_total, line->latency_ms);
    d->latency_total_ms += MAX(line->latency_ms, 0);
    d->with_whole_second += (line->timestamp_ms - line->latency_ms) % 1000 == 0;
    d->largest_skew_ms = MAX(d->largest_skew_ms, -line->latency_ms);
    if (!is_in_window)
        return;
    if (l->second < second) {
        memset(l, 0, sizeof(*l));
        l->second = second;
    }
    if (l->second != second)
        return;
    histogram_add(&l->histogram, line->latency_ms);
    l->max = MAX(l->max, line->latency_ms);
}

#define ORDERS_MS 62000 /* order_sums reports the last 60 complete seconds */

/* Counts a dead letter, and notes what was processed in the end. */
static void count_refused(struct activity *d, const struct journal_line *line)
{
    bool is_refused = line->has_outcome && line->outcome == RECORD_DEAD_LETTERED;

    if (is_refused) {
        if (line->timestamp_ms > d->refused.last_ms + ACTIVITY_SPELL_MS) {
            refused_free(d->refused_orders);
            d->refused_orders = refused_new(line->timestamp_ms - ACTIVITY_SPELL_MS);
        }
        spell_add(&d->refused, line->timestamp_ms, 1);
    }
    if (d->refused_orders && d->refused.count <= ACTIVITY_REFUSED && is_refused == line->is_failed)
        refused_add(d->refused_orders, line);
}

static void count_message(struct activity *d, const struct journal_line *line,
                          struct window_second *second, const struct place *place, int64_t now_ms)
{
    struct window_second *minute = window_slot(&d->minutes, line->timestamp_ms / 60, now_ms / 60);
    const bool has_latency = has_own_latency(line);
    const bool is_late = d->late_ms && has_latency && line->latency_ms > d->late_ms;

    record_counts_add(&d->total, line);
    if (minute)
        record_counts_add(&minute->records, line);
    if (second)
        record_counts_add(&second->records, line);
    d->knows_outcome |= line->has_outcome;
    if (line->is_failed) {
        d->failed_by[record_reason_find(line->reason.text, line->reason.len)]++;
        error_groups_count(&d->errors, line, place);
    } else if (line->timestamp_ms > d->processed_ms) {
        d->processed_ms = line->timestamp_ms;
    }
    count_refused(d, line);
    if (is_late && line->timestamp_ms - line->latency_ms >= d->log.begin_ms)
        spell_add(&d->late, line->timestamp_ms - line->latency_ms, 1);
    if (place) {
        d->last[d->live % ACTIVITY_LAST].at_ms = line->timestamp_ms;
        d->last[d->live % ACTIVITY_LAST].latency_ms = has_latency ? line->latency_ms : -1;
        d->last[d->live++ % ACTIVITY_LAST].is_failed = line->is_failed;
        if (d->late_ms && has_latency)
            d->in_time = is_late ? 0 : d->in_time + 1;
        if (line->has_outcome && !line->is_failed)
            d->is_simulated = line->processor.kind == JSON_NONE;
        d->is_watched = line->is_watched;
    }
    if (has_latency)
        count_latency(d, line, second != NULL);
}

/* A time in the future, of a clock that was wrong, counts until the next line only. */
static void note_time(struct activity *d, int64_t at_ms, int64_t now_ms)
{
    if (!d->has_event || at_ms < d->first_ms)
        d->first_ms = at_ms;
    if (!d->has_event || at_ms > d->newest_ms || d->newest_ms > now_ms)
        d->newest_ms = at_ms;
    d->has_event = true;
}

static struct partition *partition_of(struct partition_table *t, const struct journal_line *line)
{
    size_t topic_len = line->topic.kind == JSON_STRING ? line->topic.len : 0;

    return partition_get(t, line->topic.text, topic_len, line->partition);
}

/* Counts all but the offsets of a line. */
static void count_line(struct activity *d, const struct journal_line *line,
                       const struct journal_order *order, const char *topic,
                       const struct place *place, int64_t now_ms)
{
    struct window_second *slot = window_slot(&d->window, line->timestamp_ms, now_ms);

    if (place)
        memcpy(d->topic, topic, sizeof(d->topic));
    if (place || !d->has_event || line->timestamp_ms < d->newest_ms)
        note_time(d, line->timestamp_ms, !place ? INT64_MAX : now_ms);
    if (line->kind != JOURNAL_MESSAGE)
        return;
    count_message(d, line, slot, place, now_ms);
    if (line->is_failed || line->timestamp_ms < now_ms - ORDERS_MS)
        return;
    if (order->has_total)
        order_sums_value(&d->orders, line->timestamp_ms, order->currency, order->total);
    order_sums_items(&d->orders, line->timestamp_ms, &line->order);
}

static void add_rows(struct activity *d, const struct journal_line *line,
                     const struct journal_order *order, const struct partition_change *change,
                     const struct place *place)
{
    if (line->kind == JOURNAL_GAP || line->kind == JOURNAL_REPLAY)
        add_gap_row(d, line, line->gap_from, line->gap_to, place);
    else if (change->gap_to > change->gap_from)
        add_gap_row(d, line, change->gap_from, change->gap_to, place);
    if (line->kind == JOURNAL_MESSAGE)
        add_message_row(d, line, order, change, place);
}

/* What was not read may hold what seems to be missing, here and in the other journals. */
static void skip_unread(struct activity *d, struct partition *p)
{
    partition_skip_unread(p, p->old_end, p->begin);
    if (d->whole) {
        struct partition *q =
            partition_get(&d->whole->partitions, p->topic, strlen(p->topic), p->number);

        partition_skip_unread(q, p->old_end, p->begin < 0 ? q->offsets.highest + 1 : p->begin);
    }
}

void activity_event(struct activity *d, const struct journal_line *line, const struct place *place,
                    int64_t now_ms)
{
    struct partition *p = partition_of(&d->partitions, line);
    uint64_t dups = p->dups;
    int64_t begin = p->begin;
    struct partition_change change = partition_count(p, line, d->number, !place, false);
    struct journal_order order = {.has_total = false};

    if (line->kind == JOURNAL_MESSAGE && (d->order_table || (place && !line->is_failed)))
        journal_line_order(line, &order);
    if (d->order_table)
        order_table_add(d->order_table, line, &order);
    count_line(d, line, &order, p->topic, place, now_ms);
    if (line->kind == JOURNAL_MESSAGE && p->is_rewound)
        spell_add(&d->repeated, line->timestamp_ms, 1);
    if (d->whole) {
        struct partition *q = partition_of(&d->whole->partitions, line);

        partition_count(q, line, d->number, !place, true);
        q->dups += p->dups - dups;
        count_line(d->whole, line, &order, p->topic, place, now_ms);
    }
    if (d->history.is_skipped && begin < 0)
        skip_unread(d, p);
    if (place)
        add_rows(d, line, &order, &change, place);
}

void activity_end_history(struct activity *d)
{
    d->history.is_reading = false;
    for (size_t i = 0; d->history.is_skipped && i < d->partitions.count; i++)
        skip_unread(d, d->partitions.items[i]);
}

void activity_bad_event(struct activity *d, const char *text, size_t len, const struct place *place,
                        bool is_torn, int64_t now_ms)
{
    struct row *row = activity_add_row(d, false, now_ms, place);
    int shown = len < 100 ? (int)len : 100;

    d->events_reader.malformed += !is_torn;
    d->events_reader.torn += is_torn;
    row->kind = ROW_BAD;
    row->partition = -1;
    row->offset = place->offset;
    snprintf(row->text, sizeof(row->text), "%s at byte %" PRId64 ": %.*s",
             is_torn ? "unfinished line," : "not a journal line,", place->offset, shown, text);
}

/* ---- the log ---- */

static void add_reading(struct activity_log *log, int64_t at_ms)
{
    if (log->metrics.lag < 0)
        return;
    if (log->reading_count == ACTIVITY_READINGS)
        memmove(&log->readings[0], &log->readings[1],
                (ACTIVITY_READINGS - 1) * sizeof(log->readings[0]));
    else
        log->reading_count++;
    log->readings[log->reading_count - 1] = (struct lag_reading){
        .at_ms = at_ms, .lag = log->metrics.lag, .offsets = log->metrics.offsets};
}

/* By how much the ends of the partitions grew. Unknown if the partitions are others. */
static double arriving(const struct log_metrics *before, const struct log_metrics *now, int64_t ms)
{
    int64_t sum = 0;

    for (int i = 0; i < now->partition_count; i++) {
        int64_t grown = now->partitions[i].high_watermark - before->partitions[i].high_watermark;

        if (now->partitions[i].partition != before->partitions[i].partition || grown < 0)
            return NAN;
        sum += grown;
    }
    return ms > 0 && now->partition_count > 0 && now->partition_count == before->partition_count
               ? (double)sum * 1000 / (double)ms
               : NAN;
}

/* The line of a stop has the last metrics, unless the tracker never knew its lag. */
static void take_metrics(struct activity_log *log, const struct log_line *line)
{
    struct log_metrics metrics = {0};

    log_line_metrics(line, &metrics);
    if (line->event == EVENT_TRACKER_STOPPED && metrics.lag < 0)
        return;
    log->arriving = arriving(&log->metrics, &metrics, line->timestamp_ms - log->metrics_ms);
    log->metrics = metrics;
    log->metrics_ms = line->timestamp_ms;
    add_reading(log, line->timestamp_ms);
}

static void remember(struct activity_log *log, const char *what, int64_t first_ms, int64_t last_ms)
{
    struct spell *o = &log->outage;

    if (strcmp(o->why, what) == 0 && first_ms - o->last_ms < ACTIVITY_SPELL_MS / 15)
        first_ms = o->first_ms;
    if (last_ms - first_ms < ACTIVITY_OUTAGE_MS)
        return;
    *o = (struct spell){.first_ms = first_ms, .last_ms = last_ms};
    utf8_copy(o->why, sizeof(o->why), what);
}

/* Several Kafka clients report the same outage, and only some know why: the last reason counts. */
static void take_why(struct spell *o, const struct log_line *line)
{
    size_t size = sizeof(o->why);
    size_t len = 0;

    if (*line->error)
        len = utf8_copy(o->why, size, line->error);
    if (len > 0 && len + 3 < size && *line->remedy) {
        memcpy(o->why + len, "; ", 3);
        utf8_copy(o->why + len + 2, size - len - 2, line->remedy);
    }
}

/* `what` is for the time after it. An outage also ends with the tracker. */
static void take_outage(struct activity_log *log, struct spell *o, const char *what,
                        const struct log_line *line, bool is_over, bool is_out)
{
    is_over |= line->event == EVENT_TRACKER_STARTED || line->event == EVENT_TRACKER_STOPPED;
    if (is_over && o->first_ms)
        remember(log, what, o->first_ms, line->timestamp_ms);
    if (is_over)
        *o = (struct spell){0};
    if (is_out && o->first_ms == 0)
        o->first_ms = line->timestamp_ms;
    if (is_out)
        take_why(o, line);
    if (is_out && line->level == LOG_ERROR)
        log->error_outage = o;
}

static void take_kafka(struct activity_log *log, const struct log_line *line)
{
    bool is_late = log->is_assigned && log_line_is_count(line); /* see take_processor */
    bool is_denied = line->event == EVENT_KAFKA_READ_DENIED && !is_late;
    bool is_out = is_denied || line->event == EVENT_KAFKA_UNAVAILABLE;

    take_outage(log, &log->kafka, "Kafka was unavailable", line,
                line->event == EVENT_KAFKA_AVAILABLE || line->event == EVENT_PARTITION_ASSIGNED,
                is_out);
    log->is_assigned = line->event == EVENT_PARTITION_ASSIGNED || (log->is_assigned && !is_denied);
    if (is_out)
        log->is_unassigned = is_denied;
}

/* The log counts repeated lines and writes their number later, when the outage may be over: such a
 * line is ignored. A metrics line has the current state. */
static void take_processor(struct activity_log *log, const struct log_line *line)
{
    bool is_metrics = line->event == EVENT_TRACKER_METRICS;
    bool is_registry = line->event == EVENT_REGISTRY_UNAVAILABLE;
    bool is_end = line->event == EVENT_TRACKER_STARTED || line->event == EVENT_TRACKER_STOPPED;
    bool is_out;

    if (is_registry || is_end || line->event == EVENT_REGISTRY_AVAILABLE)
        log->is_registry_down = is_registry;
    is_out = is_metrics ? log->metrics.processor.is_unavailable || log->is_registry_down
                        : is_registry || ((line->event == EVENT_PROCESSOR_UNAVAILABLE ||
                                           line->event == EVENT_CIRCUIT_BREAKER_OPENED) &&
                                          !log_line_is_count(line));
    take_outage(log, &log->processor, "The handler was unavailable", line,
                line->event == EVENT_PROCESSOR_AVAILABLE ||
                    line->event == EVENT_CIRCUIT_BREAKER_CLOSED ||
                    line->event == EVENT_REGISTRY_AVAILABLE || (is_metrics && !is_out),
                is_out);
    if (is_out && !is_registry && !is_metrics) { /* it is not over before an order succeeds */
        spell_add(&log->retries, line->timestamp_ms, 1);
        utf8_copy(log->retries.why, sizeof(log->retries.why), log->processor.why);
    }
}

static void take_journal(struct activity_log *log, const struct log_line *line)
{
    bool is_out = (line->event == EVENT_JOURNAL_BLOCKED || line->event == EVENT_JOURNAL_NO_SPACE) &&
                  !log_line_is_count(line);

    take_outage(log, &log->journal, "The journal could not be written", line,
                line->event == EVENT_JOURNAL_UNBLOCKED ||
                    line->event == EVENT_JOURNAL_SPACE_AVAILABLE,
                is_out);
}

/* A tracker that watches may log the same loss twice: as that of the group, then as its own. */
static int64_t count_skipped(struct activity_log *log, const struct log_line *line)
{
    int64_t *known = &log->expired_to[(uint64_t)line->partition % LOG_METRICS_PARTITIONS];
    int64_t from = line->from;

    if (line->event == EVENT_OFFSETS_EXPIRED) {
        from = *known > from && *known <= line->to ? *known : from;
        *known = line->to;
    }
    return line->to < 0 ? 0 : line->to - from;
}

/* What matters for longer than it lasts. */
static void take_memory(struct activity_log *log, const struct log_line *line)
{
    bool is_skip =
        line->event == EVENT_OFFSETS_EXPIRED || line->event == EVENT_OFFSETS_SKIPPED ||
        line->event == EVENT_TOPIC_RECORDS_LOST || line->event == EVENT_PARTITION_ABANDONED ||
        line->event == EVENT_JOURNAL_SET_BACK || line->event == EVENT_DEAD_LETTER_TOPIC_RECREATED;
    bool is_revoked = line->event == EVENT_PARTITION_REVOKED ||
                      line->event == EVENT_PARTITION_LOST || line->event == EVENT_TRACKER_STARTED;

    if (line->event == EVENT_RECORD_RETRIED && !log_line_is_count(line)) {
        spell_add(&log->retries, line->timestamp_ms, 1);
        utf8_copy(log->retries.why, sizeof(log->retries.why), line->error);
    }
    if (line->event == EVENT_DEAD_LETTER_TOPIC_RECREATED)
        log->dlq_lost_ms = line->timestamp_ms;
    if (line->event == EVENT_OFFSETS_EXPIRING)
        log->expiring_ms = line->timestamp_ms;
    if (is_revoked)
        log->revoked_ms = line->timestamp_ms;
    /* Then the tracker may no longer be the one that asks for the members. */
    if ((is_revoked || line->event == EVENT_PARTITION_ASSIGNED ||
         line->event == EVENT_GROUP_MEMBERS) &&
        !log_line_is_count(line))
        utf8_copy(log->others, sizeof(log->others), line->others);
    if (line->event == EVENT_TRACKER_STARTED && log->down_ms)
        remember(log, "The tracker did not run", log->down_ms, line->timestamp_ms);
    log->down_ms = line->event == EVENT_TRACKER_STARTED ? 0 : log->down_ms;
    if (is_skip && !log_line_is_count(line)) {
        spell_add(&log->skips, line->timestamp_ms, count_skipped(log, line));
        snprintf(log->skips.why, sizeof(log->skips.why), "%s%s%s", log_events[line->event].message,
                 *line->remedy ? "; " : "", line->remedy);
    }
}

/* A partition of which no record is done has no journal line. It may be the one to look at. */
static void add_waiting(struct activity *d)
{
    const struct log_metrics *m = &d->log.metrics;
    struct partition *p;

    for (int i = 0; i < m->partition_count && *d->topic; i++) {
        if (m->partitions[i].lag <= 0)
            continue;
        partition_get(&d->partitions, d->topic, strlen(d->topic), m->partitions[i].partition);
        if (!d->whole)
            continue;
        p = partition_get(&d->whole->partitions, d->topic, strlen(d->topic),
                          m->partitions[i].partition);
        if (!p->newest_ms)
            p->newest_journal = d->number;
    }
}

void activity_log_line(struct activity *d, const struct log_line *line, const struct place *place)
{
    struct row *row = activity_add_row(d, true, line->timestamp_ms, place);
    struct activity_log *log = &d->log;
    bool is_stop = line->event == EVENT_TRACKER_STOPPED;

    row->level = line->level;
    log_line_summary(line, row->text, sizeof(row->text));

    log->errors_in_a_row = line->level == LOG_ERROR ? log->errors_in_a_row + 1 : 0;
    if (line->level == LOG_ERROR) {
        tally_add(&log->errors, line->timestamp_ms / 1000, 1, 0);
        if (!*log->error || !log_line_is_count(line)) { /* a count says less */
            utf8_copy(log->error, sizeof(log->error), row->text);
            log->error_outage = NULL;
        }
    }
    if (line->is_fatal)
        log->fatal_ms = line->timestamp_ms;
    if (line->event == EVENT_JOURNAL_OPENED && !log->down_ms) /* a tracker begins with it */
        log->down_ms = log->newest_ms;
    log->newest_ms = line->timestamp_ms;
    if (line->event == EVENT_TRACKER_STARTED) {
        log->started_ms = line->timestamp_ms;
        log->begin_ms = log->begin_ms ? log->begin_ms : line->timestamp_ms;
        utf8_copy(log->kind, sizeof(log->kind), line->processor);
        d->is_watched = strcmp(log->kind, "watch") == 0;
        utf8_copy(d->topic, sizeof(d->topic), line->topic);
    }
    if (*line->group)
        utf8_copy(log->group, sizeof(log->group), line->group);
    log->stopped_ms = is_stop ? line->timestamp_ms : 0;
    log->has_failed = is_stop && line->level == LOG_ERROR;
    utf8_copy(log->failure, sizeof(log->failure), log->has_failed ? line->error : "");
    if (is_stop || line->event == EVENT_TRACKER_METRICS) {
        take_metrics(log, line);
        add_waiting(d);
    }
    take_kafka(log, line);
    take_processor(log, line);
    take_journal(log, line);
    take_memory(log, line);
}

void activity_bad_log_line(struct activity *d, bool is_torn)
{
    d->log_reader.malformed += !is_torn;
    d->log_reader.torn += is_torn;
}
