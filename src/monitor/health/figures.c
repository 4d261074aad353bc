#include "monitor/health/figures.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define AHEAD_MS   2000  /* clocks that differ by less are taken as equal */
#define REWOUND_MS 60000 /* without a line, another tracker goes on with the partition */

const char *const flow_state_names[] = {"WAITING", "LIVE",    "IDLE", "QUIET",
                                        "STUCK",   "STOPPED", "GONE", "STALE"};
const char *const trend_texts[] = {"n/a", "steady", "shrinking", "growing"};

static double rate_of(const struct window_sum *sum)
{
    return sum->seconds ? (double)sum->records.received / sum->seconds : NAN;
}

static double share(uint64_t part, uint64_t whole)
{
    return whole ? (double)part / (double)whole : NAN;
}

static struct figure_window window_of(const struct flow_summary *d, const struct record_counts *sum)
{
    return (struct figure_window){
        .received = d->has_event ? (int64_t)sum->received : -1,
        .failed = d->has_event && !d->is_trace ? (int64_t)sum->failed : -1,
        .given_up = (int64_t)sum->given_up,
        .retried = d->knows_outcome ? (int64_t)sum->retries : -1,
        .dlq = d->knows_outcome ? (int64_t)sum->dead_lettered : -1,
        .success = d->is_trace ? NAN : share(sum->received - sum->failed, sum->received),
    };
}

static void take_rates(struct figures *f, const struct flow_summary *d)
{
    struct window_sum ten = window_sum(&d->window, f->now_ms, 10);
    struct window_sum minute = window_sum(&d->window, f->now_ms, FIGURES_MINUTE);
    struct window_sum quarter = window_sum(&d->window, f->now_ms, WINDOW_LONGEST);

    f->rate_10s = rate_of(&ten);
    f->rate_60s = rate_of(&minute);
    f->minute_seconds = minute.seconds;
    f->rate_15m = rate_of(&quarter);
    f->peak = quarter.seconds ? (int64_t)quarter.peak : -1;
    f->bytes_per_second = ten.seconds ? (double)ten.records.bytes / ten.seconds : NAN;
    f->mean_bytes = share(minute.records.bytes, minute.records.received);
    f->last_10s = window_of(d, &ten.records);
    f->minute = window_of(d, &minute.records);
    f->quarter = window_of(d, &quarter.records);
    f->skewed = share(minute.records.skewed, minute.records.received);
}

#define COMPARED_MINUTES 5

/* Known only if the journal is read whole and goes back further than the compared minutes. */
static void take_hour(struct figures *f, const struct flow_summary *d)
{
    int64_t hour_ago_ms = f->now_ms - 60 * INT64_C(60000);
    struct window_sum recent = window_sum(&d->minutes, f->now_ms / 60, COMPARED_MINUTES);
    struct window_sum before = window_sum(&d->minutes, hour_ago_ms / 60, COMPARED_MINUTES);
    bool is_whole = d->first_ms / 60000 < hour_ago_ms / 60000 - COMPARED_MINUTES;

    f->vs_hour_ago = f->totals_complete && is_whole
                         ? share(recent.records.received, before.records.received) - 1
                         : NAN;
}

#define LAST_MS      (INT64_C(24) * 60 * 60000) /* older records say nothing about today */
#define LAST_LATENCY 20                         /* so many are needed for a percentile */

/* The histogram's values are up to 1 % too large, but no percentile is above `max`. */
static int64_t percentile(const struct histogram *h, double share, uint64_t min_count, int64_t max)
{
    int64_t value = h->count >= min_count ? histogram_quantile(h, share) : -1;

    return MIN(value, max);
}

/* The log of the tracker that was started last. */
static const struct tracker_log *last_started(const struct flow_summary *d)
{
    const struct tracker_log *last = &d->log;

    for (int i = 0; i < d->part_count; i++)
        if (d->parts[i]->log.started_ms > last->started_ms)
            last = &d->parts[i]->log;
    return last;
}

static double late_share(const struct figures *f, const struct histogram *h)
{
    return share(h->count - histogram_count_to(h, f->settings->latency_warn_ms), h->count);
}

static void take_failure(struct figures *f, int64_t at_ms, bool is_dead_letter)
{
    if (f->first_failed_ms == 0 || at_ms < f->first_failed_ms)
        f->first_failed_ms = at_ms;
    f->last_failed_ms = MAX(f->last_failed_ms, at_ms);
    f->has_dropped |= !is_dead_letter;
}

bool figures_have_open_refusal(const struct figures *f, int64_t since_ms)
{
    if (f->inbox->is_at_watcher) /* nothing here says that they are closed */
        return f->last_failed_ms >= since_ms;
    ARRAY_EACH (r, &f->inbox->refusals) {
        if ((*r)->refused_ms < since_ms)
            break;
        if (refusal_is_given_up(*r))
            continue;
        if (refusal_is_open(*r) && (!f->is_part || (*r)->journal == f->flow->number))
            return true;
    }
    return false;
}

int64_t figures_resumed_ms(const struct figures *f)
{
    const struct figures *tracker;
    int64_t resumed_ms = 0;

    for (int i = 0; (tracker = figures_tracker(f, i)); i++)
        resumed_ms = MAX(resumed_ms, tracker->flow->log.resumed_ms);
    return resumed_ms;
}

/* The last records, for a flow that is too slow to be judged by its last minute. The latency is
 * that of records which did not wait for the start of the tracker, or for the end of an outage. */
static void take_last(struct figures *f, const struct flow_summary *d)
{
    int kept = d->live < FLOW_SUMMARY_LAST ? (int)d->live : FLOW_SUMMARY_LAST;
    int64_t start_ms = last_started(d)->started_ms;
    int64_t from_ms = MAX(start_ms, figures_resumed_ms(f));
    struct histogram latency = {0};
    int failed = 0;

    f->last_count = 0;
    f->is_backlog = d->made_ms < start_ms;
    for (int i = 0; i < kept; i++) {
        if (f->now_ms - d->last[i].at_ms > LAST_MS)
            continue;
        f->last_count++;
        failed += d->last[i].is_failed;
        f->last_given_up += d->last[i].is_given_up;
        if (d->last[i].is_failed && !d->last[i].is_given_up)
            take_failure(f, d->last[i].at_ms, d->last[i].is_dead_letter);
        if (d->last[i].latency_ms >= 0 && d->last[i].made_ms >= from_ms)
            histogram_add(&latency, d->last[i].latency_ms);
    }
    f->success_last = share((uint64_t)(f->last_count - failed), (uint64_t)f->last_count);
    f->latency_last = percentile(&latency, 0.95, LAST_LATENCY, INT64_MAX);
    f->late_share = late_share(f, &latency);
    f->are_late_apart = f->late_share - share((uint64_t)d->late_run, latency.count) > 0.05;
}

static void take_totals(struct figures *f, const struct flow_summary *d)
{
    const char *kind = last_started(d)->kind;

    f->total = window_of(d, &d->total);
    f->ok = d->has_event && !d->is_trace ? f->total.received - f->total.failed : -1;
    f->span_ms = d->has_event ? d->newest_ms - d->first_ms : -1;
    f->is_simulated = *kind ? strcmp(kind, "simulate") == 0 : d->is_simulated;
    take_last(f, d);
}

static struct figure_latency latency_of(const struct latency_sum *sum)
{
    return (struct figure_latency){.count = sum->histogram.count,
                                   .p50 = percentile(&sum->histogram, 0.50, 1, sum->max),
                                   .p95 = percentile(&sum->histogram, 0.95, 20, sum->max),
                                   .p99 = percentile(&sum->histogram, 0.99, 100, sum->max),
                                   .max = sum->max};
}

static void take_latency(struct figures *f, const struct flow_summary *d)
{
    uint64_t count = d->latency_total.count;
    struct latency_sum sum;

    latencies_sum(d->latencies, f->now_ms, FIGURES_MINUTE, &sum);
    f->latency = latency_of(&sum);
    if (f->latency.p99 >= 0)
        f->late_share = late_share(f, &sum.histogram);
    f->latency_resolution_ms = count >= 20 && d->with_whole_second == count ? 1000 : 1;
}

static void take_orders(struct figures *f, const struct flow_summary *d)
{
    const struct order_report *o = &f->orders;

    order_sums_report(&d->orders, f->now_ms, &f->orders);
    f->order_count = d->has_event ? o->orders : -1;
    f->mean_items = share(o->quantity, (uint64_t)o->sampled);
    f->top_share = share(o->top_quantity, o->quantity);
}

static void take_readers(struct figures *f, const struct flow_summary *d)
{
    const struct reader *e = &d->events_reader;
    const struct reader *l = &d->log_reader;

    f->events_reader = *e;
    f->log_reader = *l;
    f->read_lag_ms = MAX(e->behind_ms, l->behind_ms);
    f->is_catching_up = e->state == READER_OPEN && !e->was_at_end;
    f->read_share =
        f->is_catching_up && e->size > 0 ? 1.0 - (double)e->behind / (double)e->size : 1.0;
    f->read_size = f->is_catching_up ? e->size : d->history.size;
    f->read_bytes = f->is_catching_up ? e->size - e->behind : d->history.position;
    f->totals_complete = !f->is_catching_up && !d->history.is_reading && !d->history.is_skipped;
    f->journal_bytes = e->state == READER_OPEN ? e->size : -1;
    f->disk_free = e->disk_size && !d->part_count ? e->disk_free : -1;
}

/* Takes lag and high watermark from the last metrics line. False: it lacks the partition. */
static bool take_reported(struct figure_partition *out, const struct flow_summary *d)
{
    const struct log_metrics *m = &d->log.metrics;

    if (*d->topic && strcmp(d->topic, out->topic) != 0) /* the tracker reads another topic now */
        return false;
    for (int i = 0; i < m->partition_count && d->log.metrics_ms; i++) {
        if (m->partitions[i].partition != out->partition->number)
            continue;
        out->lag = m->partitions[i].lag;
        out->group = d->log.group;
        /* The journal may be ahead of the last metrics. */
        out->high_watermark = m->partitions[i].high_watermark;
        if (out->high_watermark >= 0 && out->high_watermark <= out->offset)
            out->high_watermark = out->offset + 1;
        return true;
    }
    return false;
}

static void take_partition(struct figure_partition *out, const struct figures *f,
                           const struct flow_summary *d, const struct partition *p)
{
    int64_t now = f->now_ms / 1000;
    struct tally_slot sum = tally_sum(&p->seconds, now - FIGURES_MINUTE, now - 1);
    int64_t newest_ms = 0;

    *out = (struct figure_partition){
        .partition = p,
        .tracker = (f->tracker_count ? &f->trackers[p->newest_journal] : f)->name,
        .topic = p->topic,
        .number = p->number,
        .offset = p->offsets.has_any ? p->offsets.highest : -1,
        .received_total = (int64_t)p->received,
        .failed_total = (int64_t)p->failed,
        .gaps = (int64_t)offset_gaps_missing(&p->offsets),
        .dups = (int64_t)p->dups,
        .lag = -1,
        .high_watermark = -1};
    out->per_second = (double)sum.count / (double)f->minute_seconds;
    out->success =
        d->is_trace ? NAN : share((uint64_t)(sum.count - sum.amount), (uint64_t)sum.count);
    out->failed = sum.amount;
    out->age_ms = figures_age_or_unknown(f->now_ms, p->newest_ms);
    take_reported(out, d);
    for (int i = 0; i < d->part_count; i++) {
        if (d->parts[i]->log.metrics_ms > newest_ms && !d->parts[i]->log.stopped_ms &&
            take_reported(out, d->parts[i]))
            newest_ms = d->parts[i]->log.metrics_ms;
    }
    out->behind_ms = out->lag > 0 ? figures_age_or_unknown(f->now_ms, p->made_ms) : out->lag;
}

/* Gaps show only in all journals together, duplicates and rewinds in each: see figures_take_log. */
static void take_partitions(struct figures *f, const struct flow_summary *d)
{
    int64_t since_ms = f->now_ms - INT64_C(1000) * WINDOW_LONGEST;
    uint64_t largest_gap = 0;

    f->partition_count = (int)d->partitions.count;
    f->partitions =
        mem_realloc_array(f->partitions, d->partitions.count + 1, sizeof(*f->partitions));
    f->gaps = f->gaps_15m = f->dups = f->rewinds = d->has_event ? 0 : -1;
    for (int i = 0; i < f->partition_count; i++) {
        const struct partition *p = d->partitions.items[i];

        take_partition(&f->partitions[i], f, d, p);
        f->gaps += f->partitions[i].gaps;
        f->dups += (int64_t)p->dups;
        f->rewinds += (int64_t)p->rewinds;
        f->is_rewound |= p->is_rewound && f->partitions[i].age_ms < REWOUND_MS;
        f->gaps_15m += (int64_t)offset_gaps_missing_since(&p->offsets, since_ms, &largest_gap);
        f->has_large_gap |= largest_gap > FLOW_SUMMARY_LARGE_GAP;
    }
    if (d->part_count)
        f->dups = f->rewinds = -1;
    if (d->history.is_reading) /* the rest of it may fill them */
        f->gaps = -1;
    if (d->history.is_reading && d->part_count)
        f->gaps_15m = -1;
}

static void take_trackers(struct figures *f, const struct flow_summary *d)
{
    if (d->part_count > f->tracker_count)
        f->trackers = mem_realloc_array(f->trackers, (size_t)d->part_count, sizeof(*f->trackers));
    while (f->tracker_count < d->part_count)
        f->trackers[f->tracker_count++] = (struct figures){0};
    for (int i = 0; i < d->part_count; i++)
        figures_take(&f->trackers[i], d->parts[i], f->settings, f->now_ms);
}

static const struct inbox no_inbox = {.is_complete = true};
static const struct completeness nothing_lacks = {.percent = 100};

void figures_take(struct figures *f, const struct flow_summary *d,
                  const struct figures_settings *settings, int64_t now_ms)
{
    const bool is_part = d->whole && d->whole->part_count > 1;

    *f = (struct figures){.flow = d,
                          .now_ms = now_ms,
                          .settings = settings,
                          .name = d->name,
                          .since_ms = d->since_ms,
                          .largest_skew_ms = d->largest_skew_ms,
                          .is_part = is_part,
                          .completeness = d->answers ? d->answers->completeness : nothing_lacks,
                          .inbox = d->answers ? &d->answers->inbox : &no_inbox,
                          .order_summary = d->answers && !is_part ? &d->answers->orders : NULL,
                          .incidents = d->answers && !is_part ? &d->answers->incidents : NULL,
                          .partitions = f->partitions,
                          .trackers = f->trackers,
                          .tracker_count = f->tracker_count};
    take_trackers(f, d);
    f->event_age_ms = d->has_event ? figures_age(now_ms, d->newest_ms) : -1;
    f->ahead_ms = d->has_event && d->newest_ms > now_ms + AHEAD_MS ? d->newest_ms - now_ms : 0;
    take_rates(f, d);
    take_totals(f, d);
    take_latency(f, d);
    take_orders(f, d);
    take_readers(f, d);
    take_hour(f, d);
    take_partitions(f, d);
    figures_take_log(f, d);
    figures_take_success(f);
}

#define GROUPS_LATE_MS 15000 /* a trace asks for the commits every few seconds */

/* A trace that has ended, or cannot reach Kafka, would take every service for stuck. */
static int64_t known_until(const struct figures *f, int64_t groups_ms)
{
    int64_t sign_ms = figures_min_known(f->log_age_ms, f->event_age_ms);

    if (groups_ms > 0 && groups_ms < last_started(f->flow)->started_ms)
        return groups_ms; /* this run has not looked at them yet */
    if (f->kafka_down_ms >= 0)
        return f->now_ms - f->kafka_down_ms;
    if (f->log_metrics && f->log_metrics->groups_age_ms > GROUPS_LATE_MS)
        return f->flow->log.metrics_ms - f->log_metrics->groups_age_ms;
    if (f->state < FLOW_STOPPED && (f->writer == WRITER_THERE || f->log_age_ms >= 0))
        return f->now_ms;
    return MIN(MAX(sign_ms < 0 ? 0 : f->now_ms - sign_ms, groups_ms), f->now_ms);
}

void figures_take_services(struct figures *f, struct answers *answers)
{
    if (!answers->is_traced && !(!completeness_can_judge(&f->completeness) && f->flow->is_trace))
        return;
    f->groups_seen_ms =
        known_until(f, !completeness_can_judge(&f->completeness) ? 0 : answers->services.groups_ms);
    service_summary_judge(&answers->services, MIN(f->groups_seen_ms, f->completeness.as_of_ms));
    if (!completeness_can_judge(&f->completeness)) /* then no service was found to be stuck */
        answers->services.known_until_ms = f->groups_seen_ms;
    f->services = &answers->services;
    for (int i = 0; i < f->tracker_count; i++) {
        f->trackers[i].services = f->trackers[i].flow->is_trace ? f->services : NULL;
        f->trackers[i].groups_seen_ms = f->groups_seen_ms;
    }
}

#define STOPPING_MS 10000

const struct figures *figures_take_at_stop(struct figures *at_stop, const struct figures *now)
{
    const struct flow_summary *d = now->flow;
    int64_t age_ms = now->state == FLOW_STOPPED ? now->stop_age_ms : now->gone_age_ms;
    int64_t at_ms = now->now_ms - age_ms;

    if ((now->state != FLOW_STOPPED && now->state != FLOW_GONE) || !d->has_event ||
        !window_at(&d->window, d->newest_ms / 1000))
        return now;
    /* A tracker that stops takes no new records, so its last second is that of its newest event. */
    if (at_ms - d->newest_ms < STOPPING_MS)
        at_ms = d->newest_ms;
    figures_take(at_stop, d, now->settings, (at_ms / 1000 + 1) * 1000);
    at_stop->services = now->services;
    return at_stop;
}

const struct figures *figures_tracker(const struct figures *f, int i)
{
    return i < f->tracker_count ? &f->trackers[i] : i == 0 ? f : NULL;
}

const char *figures_state_word(const struct figures *f)
{
    const struct figures *holder = figures_holder(f);
    bool has_lag = f->lag.messages > 0 && (f->event_age_ms < 0 || f->lag.age_ms <= f->event_age_ms);

    if ((f->state != FLOW_IDLE && f->state != FLOW_QUIET) || f->services)
        return flow_state_names[f->state];
    if (has_lag || (holder && holder->liveness.hold.records > 0))
        return "HELD";
    return flow_state_names[f->state];
}

static bool are_all_stopped(const struct figures *f)
{
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++)
        if (!t->flow->log.stopped_ms)
            return false;
    return true;
}

const struct pause_report *figures_any_pause(const struct figures *f)
{
    bool counts_stopped = are_all_stopped(f); /* their logs miss the end of a pause */
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        const struct tracker_log *log = &t->flow->log;

        if (log->pause.until_ms > f->now_ms && (counts_stopped || !log->stopped_ms))
            return &log->pause;
    }
    return NULL;
}

bool figures_lack_reasons(const struct figures *tracker)
{
    return tracker->flow->is_watched && !tracker->flow->log.reports_holds;
}

const struct figures *figures_holder(const struct figures *f)
{
    const struct figures *alarmed = f->health.alarms[HEALTH_PROCESSOR].tracker;
    const struct figures *holder = NULL;
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        enum hold_reason reason = t->liveness.hold.reason;

        if (reason == HOLD_NONE || t->state >= FLOW_STOPPED || t->services ||
            figures_lack_reasons(t))
            continue;
        if (t == alarmed)
            return t;
        if (!holder || reason < holder->liveness.hold.reason)
            holder = t;
    }
    return holder;
}

void figures_release(struct figures *f)
{
    for (int i = 0; i < f->tracker_count; i++)
        figures_release(&f->trackers[i]);
    free(f->trackers);
    free(f->partitions);
    *f = (struct figures){0};
}

/* ---- their names and formats ---- */

/* The type of a struct member. A type that is not listed does not compile. */
#define TYPE(member) \
    _Generic((member),                   \
        int64_t: FIGURE_INT64,           \
        uint64_t: FIGURE_INT64,          \
        double: FIGURE_DOUBLE,           \
        bool: FIGURE_BOOL,               \
        const char *: FIGURE_TEXT,       \
        enum flow_state: FIGURE_STATE,   \
        enum level: FIGURE_LEVEL,        \
        enum trend: FIGURE_TREND,        \
        enum writer_state: FIGURE_LOCK)

#define IN(of, member) .type = TYPE(((struct of *)0)->member), .at = offsetof(struct of, member)

/* To add a metric that the monitor can compute from the journal:
 * 1. Add a member to struct figures, and fill it in this file. A count for each time window is a
 *    member of struct record_counts instead, with a line in record_counts_add and in window_sum
 *    (time_counts.c).
 * 2. Add a row to these tables, so that --json has the metric. Add a property to
 *    docs/monitor.schema.json, also to its list `required`.
 * 3. To show the metric to people, add it to src/monitor/report/report.c, to
 *    src/monitor/screen/describe.c, or to a panel.
 * 4. For Prometheus, add it to src/monitor/report/openmetrics.c, and give it a place in
 *    deploy/grafana/order-tracker.json. Then run `make reference`.
 *
 * For a metric that only the tracker knows, begin in src/tracker/consume/report/metrics.c. */
const struct figure figures_of_flow[] = {
    {"rate_10s", IN(figures, rate_10s), AS_RATE},
    {"rate_60s", IN(figures, rate_60s), AS_RATE},
    {"rate_15m", IN(figures, rate_15m), AS_RATE},
    {"rate_arriving", IN(figures, arriving), AS_RATE},
    {"peak_1s", IN(figures, peak)},
    {"rate_vs_hour_ago", IN(figures, vs_hour_ago), AS_CHANGE},
    {"since", IN(figures, since_ms), AS_TIME},
    {"bytes_per_second_10s", IN(figures, bytes_per_second)},
    {"message_bytes_mean_60s", IN(figures, mean_bytes)},
    {"received_total", IN(figures, total.received)},
    {"ok_total", IN(figures, ok)},
    {"failed_total", IN(figures, total.failed)},
    {"totals_complete", IN(figures, totals_complete)},
    {"journal_span_ms", IN(figures, span_ms)},
    {"success_60s", IN(figures, minute.success), AS_SHARE},
    {"success_total", IN(figures, total.success), AS_SHARE},
    {"simulated", IN(figures, is_simulated)},
    {"received_60s", IN(figures, minute.received)},
    {"failed_60s", IN(figures, minute.failed)},
    {"retried_60s", IN(figures, minute.retried)},
    {"retried_total", IN(figures, total.retried)},
    {"dlq_60s", IN(figures, minute.dlq)},
    {"dlq_total", IN(figures, total.dlq)},
    {"gaps_total", IN(figures, gaps)},
    {"gaps_15m", IN(figures, gaps_15m)},
    {"dups_total", IN(figures, dups)},
    {"rewinds_total", IN(figures, rewinds)},
    {"event_age_ms", IN(figures, event_age_ms)},
    {"event_ahead_ms", IN(figures, ahead_ms)},
    {"log_age_ms", IN(figures, log_age_ms)},
    {"tracker_lock", IN(figures, writer)},
    {"gone_age_ms", IN(figures, gone_age_ms)},
    {"silence_ms", IN(figures, silence_ms)},
    {"silence_rate_before", IN(figures, rate_before_silence), AS_RATE},
    {"log_errors_60s", IN(figures, errors_60s)},
    {"stale_since", IN(figures, health.stale_since_ms), AS_TIME},
    {0},
};

const struct figure figures_of_window[] = {
    {"received", IN(figure_window, received)},         {"failed", IN(figure_window, failed)},
    {"retried", IN(figure_window, retried)},           {"dlq", IN(figure_window, dlq)},
    {"success", IN(figure_window, success), AS_SHARE}, {0},
};

const struct figure figures_of_success[] = {
    {"percent", IN(figure_success, percent), AS_MEAN},
    {"is_minimum", IN(figure_success, is_minimum)},
    {"seconds", IN(figure_success, seconds)},
    {"processed", IN(figure_success, processed)},
    {"refused", IN(figure_success, refused)},
    {"failing", IN(figure_success, failing)},
    {0},
};

const struct figure figures_of_latency[] = {
    {"n", IN(figures, latency.count)},
    {"p50", IN(figures, latency.p50)},
    {"p95", IN(figures, latency.p95)},
    {"p99", IN(figures, latency.p99)},
    {"max", IN(figures, latency.max)},
    {"resolution_ms", IN(figures, latency_resolution_ms)},
    {"skewed_share", IN(figures, skewed), AS_SHARE},
    {"skew_max_ms", IN(figures, largest_skew_ms)},
    {0},
};

const struct figure figures_of_lag[] = {
    {"messages", IN(figures, lag.messages)},
    {"max_partition", IN(figures, lag.max_partition)},
    {"age_s", IN(figures, lag.age_ms), AS_SECONDS},
    {"trend", IN(figures, lag.trend)},
    {"clear_s", IN(figures, lag.clear_seconds)},
    {0},
};

const struct figure figures_of_processor[] = {
    {"in_flight", IN(figures, processor.in_flight)},
    {"handler_ms", IN(figures, processor.handler_ms), AS_RATE},
    {"waiting", IN(figures, processor.waiting)},
    {"workers", IN(figures, processor.workers)},
    {"workers_busy", IN(figures, processor.workers_busy)},
    {"needs_workers", IN(figures, needs_workers)},
    {"p50_ms", IN(figures, processor.p50)},
    {"p99_ms", IN(figures, processor.p99)},
    {"unavailable_ms", IN(figures, processor_down_ms)},
    {"answers_ignored", IN(figures, processor.answers_ignored)},
    {"head_of_line_ms", IN(figures, processor.head_ms)},
    {"head_of_line_partition", IN(figures, processor.head_partition)},
    {"head_of_line_offset", IN(figures, processor.head_offset)},
    {0},
};

const struct figure figures_of_orders[] = {
    {"n", IN(figures, order_count)},
    {"items_mean", IN(figures, mean_items), AS_MEAN},
    {"top_item", IN(figures, orders.top_item)},
    {"top_item_share", IN(figures, top_share), AS_SHARE},
    {0},
};

const struct figure figures_of_tracker[] = {
    {"name", IN(figures, name)},
    {"events_file", IN(figures, events_reader.path)},
    {"log_file", IN(figures, log_reader.path)},
    {"state", IN(figures, state)},
    {"health", IN(figures, health.level)},
    {"rate_10s", IN(figures, rate_10s), AS_RATE},
    {"received_total", IN(figures, total.received)},
    {"failed_total", IN(figures, total.failed)},
    {"success_60s", IN(figures, minute.success), AS_SHARE},
    {"dlq_60s", IN(figures, minute.dlq)},
    {"latency_p99_ms", IN(figures, latency.p99)},
    {"lag", IN(figures, lag.messages)},
    {"dups_total", IN(figures, dups)},
    {"rewinds_total", IN(figures, rewinds)},
    {"event_age_ms", IN(figures, event_age_ms)},
    {"log_age_ms", IN(figures, log_age_ms)},
    {"tracker_lock", IN(figures, writer)},
    {"gone_age_ms", IN(figures, gone_age_ms)},
    {"malformed", IN(figures, events_reader.malformed)},
    {"disk_free_bytes", IN(figures, disk_free)},
    {0},
};

const struct figure figures_of_partition[] = {
    {"topic", IN(figure_partition, topic)},
    {"p", IN(figure_partition, number)},
    {"tracker", IN(figure_partition, tracker)},
    {"offset", IN(figure_partition, offset)},
    {"high", IN(figure_partition, high_watermark)},
    {"lag", IN(figure_partition, lag)},
    {"rate_60s", IN(figure_partition, per_second), AS_RATE},
    {"success_60s", IN(figure_partition, success), AS_SHARE},
    {"failed_60s", IN(figure_partition, failed)},
    {"received_total", IN(figure_partition, received_total)},
    {"failed_total", IN(figure_partition, failed_total)},
    {"gaps", IN(figure_partition, gaps)},
    {"dups", IN(figure_partition, dups)},
    {"age_s", IN(figure_partition, age_ms), AS_SECONDS},
    {"behind_s", IN(figure_partition, behind_ms), AS_SECONDS},
    {0},
};

const struct figure figures_of_reader[] = {
    {"events_bytes_behind", IN(figures, events_reader.behind)},
    {"log_bytes_behind", IN(figures, log_reader.behind)},
    {"events_bytes", IN(figures, journal_bytes)},
    {"rotations", IN(figures, events_reader.rotations)},
    {"truncations", IN(figures, events_reader.truncations)},
    {"malformed", IN(figures, events_reader.malformed)},
    {"torn", IN(figures, events_reader.torn)},
    {"oversized", IN(figures, events_reader.oversized)},
    {"unfinished_bytes", IN(figures, events_reader.unfinished)},
    {"log_malformed", IN(figures, log_reader.malformed)},
    {0},
};

const char *figures_topic_of(const struct figures *tracker)
{
    const char *topic = tracker->flow->log.topic;

    return *topic && tracker->state < FLOW_STOPPED ? topic : NULL;
}

const struct partition *figures_newest_partition(const struct figures *f, const char *topic)
{
    const struct partition *newest = NULL;

    for (int i = 0; i < f->partition_count; i++) {
        const struct partition *p = f->partitions[i].partition;

        if (p->newest_ms > (newest ? newest->newest_ms : 0) && *p->topic &&
            (!topic || strcmp(p->topic, topic) == 0))
            newest = p;
    }
    return newest;
}
