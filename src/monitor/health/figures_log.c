#include "monitor/health/figures.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "monitor/health/retried.h"

#define EVENT_FRESH_MS 60000
#define RESUMING_MS    60000 /* for the next try of a parked order, and for the metrics after it */
#define MOVED_MS       2000
#define STEADY_SECONDS 3    /* seconds with events, of 10 */
#define MISSING_EVENTS 20   /* expected since the newest one, at the rate before it */
#define QUEUE_MS       1000 /* so long a queue is no chance */
#define BACKLOG_MS     INT64_C(30000)

/* True if the lag has grown twice in a row while orders waited for the handler, which needs more
 * than half a minute for them. A burst may do the first, but is soon done. */
static bool is_overloaded(const struct lag_reading r[3], int64_t waiting)
{
    return waiting > 0 && r[0].lag > 0 && r[1].lag > r[0].lag && r[2].lag > r[1].lag &&
           r[2].offsets > r[0].offsets &&
           (r[2].at_ms - r[0].at_ms) * r[2].lag > BACKLOG_MS * (r[2].offsets - r[0].offsets);
}

/* The lag also drops when a stop defers records. */
static bool grows_again(const struct tracker_log *log)
{
    const struct lag_reading *r = log->readings;
    int last = log->reading_count - 1;

    if (!log->keeps_trying || last < 2 || r[last].lag > r[0].lag)
        return false;
    return r[last].lag > r[last - 1].lag && r[last - 1].lag > r[last - 2].lag;
}

/* A backlog that has grown until a moment ago is measured from its peak. */
static const struct lag_reading *begin_of_trend(const struct tracker_log *log)
{
    const struct lag_reading *r = log->readings;
    int last = log->reading_count - 1;
    int peak = last;

    if (grows_again(log))
        return &r[last - 2];
    while (log->retry_report.is_known && peak > 0 && r[peak - 1].lag > r[peak].lag)
        peak--;
    return peak < last ? &r[peak] : &r[0];
}

/* In a busy shop, a few orders are always in progress or between their quick attempts. Their
 * number does not grow, but it may never fall for some readings by chance. */
static bool is_only_chance(const struct tracker_log *log)
{
    const struct lag_reading *first = &log->readings[0];
    const struct lag_reading *last = &log->readings[log->reading_count - 1];

    return last->lag * (last->at_ms - first->at_ms) < QUEUE_MS * (last->offsets - first->offsets);
}

/* Compares the last readings of lag and offsets, as Burrow does, instead of setting a limit. */
static void take_trend(struct figure_lag *lag, const struct tracker_log *log)
{
    const struct lag_reading *r = log->readings;
    const struct lag_reading *from;
    int last = log->reading_count - 1;
    bool shrank = false;
    double per_second;

    if (last < 1)
        return;
    for (int i = 1; i <= last; i++)
        shrank |= r[i].lag < r[i - 1].lag;
    from = begin_of_trend(log);
    lag->trend = r[last].lag < from->lag   ? TREND_DRAINING
                 : r[last].lag > from->lag ? TREND_GROWING
                                           : TREND_STEADY;
    per_second = (double)(from->lag - r[last].lag) * 1000.0 / (double)(r[last].at_ms - from->at_ms);
    if (lag->trend == TREND_DRAINING && isfinite(per_second) && per_second > 0)
        lag->clear_seconds = (double)r[last].lag / per_second;
    lag->is_outpaced = last >= 2 && is_overloaded(&r[last - 2], log->metrics.processor.waiting);
    if (last < TRACKER_LOG_READINGS - 1)
        return;
    lag->is_outpaced |= !shrank && r[0].lag > 0 && r[last].lag > r[0].lag &&
                        r[last].offsets > r[0].offsets; /* a rise from 0 is no trend yet */
    lag->is_outpaced &= !is_only_chance(log);
    lag->is_frozen = tracker_log_is_frozen(log);
}

static void take_lag(struct figures *f, const struct tracker_log *log)
{
    const struct log_metrics *m = &log->metrics;
    struct figure_lag *lag = &f->lag;

    *lag = (struct figure_lag){.messages = -1,
                               .max_partition = -1,
                               .age_ms = figures_age_or_unknown(f->now_ms, log->metrics_ms),
                               .clear_seconds = NAN};
    if (!log->metrics_ms || m->lag < 0)
        return;
    lag->messages = m->lag;
    lag->hidden = m->lag - log_metrics_readable_lag(m);
    for (int i = 0; i < m->partition_count; i++) {
        if (m->partitions[i].lag > lag->max_messages) {
            lag->max_messages = m->partitions[i].lag;
            lag->max_partition = m->partitions[i].partition;
        }
    }
    take_trend(lag, log);
    if (log->has_watch_report) { /* the lag of a group that commits rarely rises and falls */
        lag->is_frozen &= log->watch.state == GROUP_STUCK;
        lag->is_outpaced &= m->lag > m->offsets - log->readings[0].offsets;
    }
    if (m->lag == 0)
        lag->clear_seconds = 0;
}

/* True if a newer metrics line of another tracker has the partition. Of two lines of the same
 * moment, nobody knows which one is right; the next ones tell. */
static bool has_moved(const struct flow_summary *d, int32_t partition)
{
    for (int i = 0; i < d->whole->part_count; i++) {
        const struct flow_summary *other = d->whole->parts[i];
        const struct log_metrics *m = &other->log.metrics;

        if (other->log.metrics_ms < d->log.metrics_ms + MOVED_MS ||
            strcmp(other->topic, d->topic) != 0)
            continue;
        for (int k = 0; k < m->partition_count; k++)
            if (m->partitions[k].partition == partition)
                return true;
    }
    return false;
}

/* Takes partitions that moved to another tracker out of the lag. The rest has no trend yet. */
static void leave_out_moved(struct figure_lag *lag, const struct flow_summary *d)
{
    const struct log_metrics *m = &d->log.metrics;
    int64_t moved = 0;

    for (int i = 0; i < m->partition_count; i++) {
        if (m->partitions[i].lag <= 0 || !has_moved(d, m->partitions[i].partition))
            continue;
        moved += m->partitions[i].lag;
        if (m->partitions[i].partition == lag->max_partition) {
            lag->max_partition = -1;
            lag->max_messages = 0;
        }
    }
    if (moved == 0 || lag->messages < 0)
        return;
    lag->messages = moved < lag->messages ? lag->messages - moved : 0;
    lag->trend = TREND_UNKNOWN;
    lag->is_outpaced = lag->is_frozen = false;
    lag->clear_seconds = NAN;
}

static void take_log(struct figures *f, const struct tracker_log *log)
{
    static const struct processor_metrics unknown = {-1, -1, -1, -1,    -1, (double)NAN, -1, -1, -1,
                                                     -1, -1, "", false, 0,  (double)NAN};
    int64_t now = f->now_ms / 1000;
    const struct log_metrics *m = log->metrics_ms && !log->stopped_ms ? &log->metrics : NULL;

    f->log_age_ms = figures_age_or_unknown(f->now_ms, log->newest_ms);
    f->kafka_down_ms = figures_age_or_unknown(f->now_ms, log->kafka.first_ms);
    f->has_failed = log->has_failed;
    f->start_age_ms = figures_age_or_unknown(f->now_ms, log->started_ms);
    f->stop_age_ms = figures_age_or_unknown(f->now_ms, log->stopped_ms);
    f->gone_age_ms = -1;
    f->errors_60s =
        log->newest_ms ? tally_sum(&log->errors, now - FIGURES_MINUTE + 1, now + 1).count : -1;
    f->log_interval_ms = tracker_log_interval_ms(log);
    f->log_metrics = m;
    f->processor = m ? m->processor : unknown;
    f->needs_workers = f->processor.workers > 0 &&
                       f->processor.workers_busy == f->processor.workers &&
                       f->processor.handler_ms * (double)f->processor.waiting >
                           QUEUE_MS * (double)f->processor.workers;
    f->arriving = m ? log->arriving : NAN;
    take_lag(f, log);
    f->lag.is_outdated = tracker_log_is_outdated(log, f->settings->stale_ms, f->now_ms);
    if (log->retry_report.is_known && tracker_log_is_current(log, f->settings->stale_ms, f->now_ms))
        f->retries = &log->retry_report;
    if (f->needs_workers && f->lag.messages > f->processor.waiting) /* some are not read yet */
        f->processor.waiting = f->lag.messages;
}

/* ---- a pause ---- */

static void take_pause(struct figures *f, const struct tracker_log *log)
{
    f->pause = log->pause.until_ms > 0 ? &log->pause : NULL;
    f->is_excused =
        f->pause || (log->pause_ended_ms > 0 && f->now_ms - log->pause_ended_ms < RESUMING_MS);
    if (f->is_excused)
        f->lag.is_frozen = f->lag.is_outpaced = false;
}

/* ---- of several trackers ---- */

/* For figures that are -1 while they are unknown. */
static void add_known(int64_t *sum, int64_t value)
{
    if (value >= 0)
        *sum = value + (*sum < 0 ? 0 : *sum);
}

/* Sums the lag up, with the worst trend. The partitions of a tracker that ended have moved to the
 * others: its lag counts only if all have ended. */
static void take_lag_of_all(struct figures *f)
{
    bool counts_ended = f->liveness.run != TRACKER_RUNS;
    struct figure_lag *sum = &f->lag;

    for (int i = 0; i < f->tracker_count; i++) {
        const struct figure_lag *lag = &f->trackers[i].lag;

        if (lag->messages < 0 || (f->trackers[i].state >= FLOW_STOPPED && !counts_ended))
            continue;
        add_known(&sum->messages, lag->messages);
        sum->hidden += lag->hidden;
        if (lag->max_messages > sum->max_messages) {
            sum->max_messages = lag->max_messages;
            sum->max_partition = lag->max_partition;
        }
        sum->age_ms = MAX(sum->age_ms, lag->age_ms);
        sum->trend = MAX(sum->trend, lag->trend);
        sum->is_frozen |= lag->is_frozen;
        sum->is_outdated |= lag->is_outdated;
        if (isfinite(lag->clear_seconds) && !(sum->clear_seconds > lag->clear_seconds))
            sum->clear_seconds = lag->clear_seconds;
    }
    if (sum->trend == TREND_GROWING)
        sum->clear_seconds = NAN;
}

/* Adds what only the files of one tracker say to the figures of all. */
static void add_tracker(struct figures *f, const struct figures *t)
{
    if (t->state != FLOW_WAITING)
        liveness_add(&f->liveness, &t->liveness);
    add_known(&f->dups, t->dups);
    add_known(&f->rewinds, t->rewinds);
    f->is_rewound |= t->is_rewound;
    f->log_age_ms = figures_min_known(f->log_age_ms, t->log_age_ms);
    f->log_interval_ms = MAX(f->log_interval_ms, t->log_interval_ms);
    f->start_age_ms = figures_min_known(f->start_age_ms, t->start_age_ms);
    f->stop_age_ms = figures_min_known(f->stop_age_ms, t->stop_age_ms);
    f->gone_age_ms = figures_min_known(f->gone_age_ms, t->gone_age_ms);
    f->has_failed |= t->has_failed;
    add_known(&f->errors_60s, t->errors_60s);
    add_known(&f->processor.in_flight, t->processor.in_flight);
    add_known(&f->processor.answers_ignored, t->processor.answers_ignored);
    if (t->processor.p99 > f->processor.p99) {
        f->processor.p50 = t->processor.p50;
        f->processor.p99 = t->processor.p99;
    }
    f->processor.others_ms =
        fmax(f->processor.others_ms, processor_metrics_answer_ms(&t->processor));
    f->processor.unanswered += t->processor.unanswered;
    f->processor.handler_ms = fmax(f->processor.handler_ms, t->processor.handler_ms);
    add_known(&f->processor.waiting, t->processor.waiting);
    add_known(&f->processor.workers, t->processor.workers);
    add_known(&f->processor.workers_busy, t->processor.workers_busy);
    f->needs_workers |= t->needs_workers;
    if (isfinite(t->arriving))
        f->arriving = t->arriving + (isfinite(f->arriving) ? f->arriving : 0);
    if (t->processor.head_ms > f->processor.head_ms) {
        f->processor.head_ms = t->processor.head_ms;
        f->processor.head_partition = t->processor.head_partition;
        f->processor.head_offset = t->processor.head_offset;
        memcpy(f->processor.head_order, t->processor.head_order, sizeof(f->processor.head_order));
    }
    if (t->state >= FLOW_STOPPED) /* its log ends in the middle of an outage that may be over */
        return;
    f->liveness.down_ms = liveness_earlier(f->liveness.down_ms, t->liveness.down_ms);
    f->liveness.is_wait_explained |= t->liveness.is_wait_explained;
    f->liveness.are_metrics_past |= t->liveness.are_metrics_past;
    f->liveness.is_stuck |= t->liveness.is_stuck;
    f->is_excused |= t->is_excused;
}

static void take_trackers(struct figures *f)
{
    f->liveness.run = TRACKER_STOPPED;
    for (int i = 0; i < f->tracker_count; i++)
        add_tracker(f, &f->trackers[i]);
    take_lag_of_all(f);
}

/* ---- does the tracker live? ---- */

/* The tracker released its lock. If events or metrics lines came after that, another tracker writes
 * the files, and its lock cannot be seen from here: then nothing is gone. */
static int64_t gone_age(const struct figures *f, const struct flow_summary *d)
{
    int64_t end_ms = f->now_ms - d->events_reader.writer_gone_ms + LIVENESS_SAME_TIME_MS;
    bool is_log_read = d->log_reader.behind == 0;

    if (d->events_reader.writer != WRITER_GONE || !is_log_read || d->log.metrics_ms > end_ms)
        return -1;
    return d->has_event && d->newest_ms > end_ms ? -1 : d->events_reader.writer_gone_ms;
}

/* A trace has only one lag, which is taken for that of the partitions that it has just read. */
static bool has_lag(const struct figures *f, const struct figure_partition *p)
{
    if (p->lag >= 0)
        return p->lag > 0;
    return f->lag.messages > 0 && p->partition->newest_ms > f->flow->newest_ms - MINUTE_MS;
}

static void take_liveness(struct figures *f, const struct flow_summary *d)
{
    struct tracker_signs s = {.log = &d->log,
                              .now_ms = f->now_ms,
                              .stale_ms = f->settings->stale_ms,
                              .lag = f->lag.messages,
                              .event_ms = d->has_event ? d->newest_ms : 0,
                              .processed_ms = d->processed_ms,
                              .succeeded_ms = d->succeeded_ms,
                              .is_locked = f->writer == WRITER_THERE,
                              .is_alone = !f->is_part,
                              .have_retries_ended =
                                  f->retries && f->retries->listed > 0 && !retried_oldest(f)};

    if (f->last_failed_ms > d->processed_ms &&
        (f->has_dropped || figures_have_open_refusal(f, d->processed_ms + 1)))
        s.refused_ms = f->last_failed_ms;
    f->gone_age_ms = gone_age(f, d);
    if (f->gone_age_ms >= 0)
        s.gone_ms = MIN(f->now_ms - f->gone_age_ms, MAX(d->log.newest_ms, s.event_ms));
    for (int i = 0; i < f->partition_count; i++) {
        const struct partition *p = f->partitions[i].partition;

        s.record_ms = MAX(s.record_ms, liveness_earlier(p->newest_ms, p->record_ms));
        if (has_lag(f, &f->partitions[i]))
            s.backlog_ms =
                liveness_earlier(s.backlog_ms, liveness_backlog(p->newest_ms, p->record_ms));
    }
    f->liveness = liveness_judge(&s);
    /* The rule `processor` then says why no offset advances, and how bad that is. */
    if (f->liveness.is_wait_explained || hold_is_in_grace(&f->liveness.hold, f->now_ms))
        f->lag.is_frozen = false;
    if (f->liveness.are_metrics_past && d->log.reports_holds)
        f->lag.is_outpaced = false;
}

static enum flow_state state_of(const struct figures *f, const struct flow_summary *d)
{
    static const enum flow_state ends[] = {[TRACKER_STOPPED] = FLOW_STOPPED,
                                           [TRACKER_GONE] = FLOW_GONE,
                                           [TRACKER_SILENT] = FLOW_STALE};
    int64_t fresh_ms = f->liveness.pulse > PULSE_SILENT ? EVENT_FRESH_MS : f->settings->stale_ms;

    if (f->event_age_ms < 0 && f->log_age_ms < 0)
        return FLOW_WAITING;
    if (f->liveness.run != TRACKER_RUNS)
        return ends[f->liveness.run];
    if (f->event_age_ms >= 0 && f->event_age_ms < fresh_ms)
        return FLOW_LIVE;
    if (f->liveness.is_wait_explained)
        return FLOW_LIVE;
    if (f->lag.messages < 0)
        return f->is_part && d->log.metrics.has_no_partition ? FLOW_IDLE : FLOW_QUIET;
    return f->liveness.is_stuck && !f->is_excused ? FLOW_STUCK : FLOW_IDLE;
}

/* A steady flow that breaks off, with no new log line either, means that the tracker hangs or is
 * gone, long before the files are stale, but means nothing after a burst or a trickle. If the log
 * has newer lines, or is in time and the tracker holds its lock, there are just no orders. */
static void take_silence(struct figures *f, const struct flow_summary *d)
{
    struct window_sum before = window_sum(&d->window, d->newest_ms, 10);
    bool is_steady = before.busy >= STEADY_SECONDS;
    double rate = before.seconds ? (double)before.records.received / before.seconds : NAN;
    bool lacks_metrics = f->log_interval_ms > 0 && f->liveness.pulse != PULSE_IN_TIME;
    bool has_later_log =
        f->log_age_ms >= 0 && f->log_age_ms + LIVENESS_SAME_TIME_MS < f->event_age_ms;

    f->silence_ms = -1;
    f->rate_before_silence = NAN;
    if (f->is_excused)
        return;
    if (!d->has_event || f->event_age_ms < f->settings->silence_ms || !is_steady || has_later_log ||
        f->is_catching_up || f->events_reader.behind + f->log_reader.behind > 0 ||
        (f->writer == WRITER_THERE && !lacks_metrics))
        return;
    if (rate * (double)f->event_age_ms >= MISSING_EVENTS * 1000.0) {
        f->silence_ms = f->event_age_ms;
        f->rate_before_silence = rate;
    }
}

void figures_take_log(struct figures *f, const struct flow_summary *d)
{
    take_log(f, &d->log); /* of several trackers, this one is empty */
    take_pause(f, &d->log);
    if (d->whole)
        leave_out_moved(&f->lag, d);
    f->writer = d->events_reader.writer;
    if (f->tracker_count)
        take_trackers(f);
    else
        take_liveness(f, d);
    if (f->liveness.run != TRACKER_GONE)
        f->gone_age_ms = -1;
    f->processor_down_ms = figures_age_or_unknown(f->now_ms, f->liveness.down_ms);
    if (hold_is_only_bad_start(&f->liveness.hold))
        f->processor_down_ms = -1;
    f->state = state_of(f, d);
    if (f->state >= FLOW_GONE && f->lag.messages == 0) /* others may have come since */
        f->lag.messages = -1;
    if (f->state >= FLOW_STOPPED) {
        f->pause = NULL;
        f->is_excused = false;
    }
    take_silence(f, d);
}
