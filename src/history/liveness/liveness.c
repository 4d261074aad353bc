#include "history/liveness/liveness.h"

#include <sys/param.h>

#include "base/time_units.h"
#include "history/liveness/guessed_hold.h"

int64_t liveness_earlier(int64_t a_ms, int64_t b_ms)
{
    return a_ms == 0 || (b_ms > 0 && b_ms < a_ms) ? b_ms : a_ms;
}

int64_t liveness_backlog(int64_t line_ms, int64_t record_ms)
{
    return record_ms > 0 && line_ms - MINUTE_MS > record_ms ? record_ms : 0;
}

/* ---- does it run? ---- */

static int64_t last_sign_ms(const struct tracker_signs *s)
{
    return MAX(s->log->newest_ms, s->event_ms);
}

/* tracker.metrics_interval_seconds may be longer than the limit for a silence. */
static enum log_pulse find_pulse(const struct tracker_signs *s)
{
    int64_t age_ms = s->now_ms - s->log->newest_ms;
    int64_t interval_ms = tracker_log_interval_ms(s->log);

    if (s->log->newest_ms == 0)
        return PULSE_NO_LOG;
    if (age_ms <= 2 * interval_ms)
        return PULSE_IN_TIME;
    if (age_ms >= s->stale_ms)
        return PULSE_SILENT;
    return interval_ms > 0 ? PULSE_LATE : PULSE_IN_TIME;
}

static bool is_silent(const struct tracker_signs *s)
{
    if (last_sign_ms(s) == 0 || s->now_ms - last_sign_ms(s) < s->stale_ms)
        return false;
    return !s->is_locked || find_pulse(s) == PULSE_SILENT;
}

static enum tracker_run find_run(const struct tracker_signs *s)
{
    if (s->log->stopped_ms && s->event_ms <= s->log->stopped_ms + LIVENESS_SAME_TIME_MS)
        return TRACKER_STOPPED;
    if (s->gone_ms)
        return TRACKER_GONE;
    return is_silent(s) ? TRACKER_SILENT : TRACKER_RUNS;
}

/* ---- why does it hold orders? ---- */

/* With these reasons, orders may succeed and still wait for their lines behind older ones. If none
 * succeeds for long, the tracker itself changes the reason. A hold explains no wait that is much
 * longer than its own, such as that for a dead letter. */
static bool explains_wait(const struct hold *h, int64_t head_ms)
{
    if (h->is_unanswered || h->waited_ms == 0 || head_ms - h->waited_ms >= MINUTE_MS)
        return false;
    return h->reason == HOLD_QUOTA || h->reason == HOLD_RATE || h->reason == HOLD_RETRY;
}

/* A run with app.log_level above info logs no start, so only its missing metrics show that the last
 * report is not its own. */
static bool has_report(const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    bool awaits_first = log->started_ms > log->metrics_ms;

    if (!log->reports_holds)
        return false;
    return awaits_first || !tracker_log_is_outdated(log, s->stale_ms, s->now_ms);
}

/* A tracker or watcher that hangs writes no metrics, which is no sign that the handler works. */
static bool is_outage_open(const struct liveness *l, const struct tracker_signs *s)
{
    const struct carryover *c = &s->log->carryover;

    if (l->run != TRACKER_RUNS || !s->log->reports_holds)
        return false;
    return c->outage.reason && s->succeeded_ms <= c->report_ms;
}

/* The end of a pause has its own metrics, before any order has gone on. */
static bool has_just_resumed(const struct tracker_log *log)
{
    const struct hold *ended = &log->holds.ended;

    if (hold_stops_all(ended->reason))
        return ended->until_ms + LIVENESS_SAME_TIME_MS > log->metrics_ms;
    return ended->until_ms > log->metrics_ms;
}

/* A watcher's line has the time of the commit, which may be long after the success. */
static int64_t proven_success_ms(const struct tracker_signs *s)
{
    return s->log->has_watch_report ? 0 : s->succeeded_ms;
}

static void take_reported(struct liveness *l, const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;

    l->hold = log->holds.present;
    l->is_hold_inherited = carryover_apply(&log->carryover, proven_success_ms(s), &l->hold);
    l->is_hold_guessed = l->is_hold_inherited;
    if (hold_stops_all(l->hold.reason))
        return;
    l->is_wait_explained =
        explains_wait(&l->hold, log->metrics.processor.head_ms) || has_just_resumed(log);
}

/* A pause outlasts a restart, and the flow does not know of the schema registry. So the log has
 * other lines about these two, in each version. */
static void take_hold(struct liveness *l, const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    bool awaits_start = l->is_starting && log->down_ms > 0;

    if (has_report(s) || awaits_start || is_outage_open(l, s))
        take_reported(l, s);
    else
        guessed_hold_take(l, s);
    if (log->pause.until_ms > 0 && l->run == TRACKER_RUNS) {
        l->hold = (struct hold){.reason = HOLD_PAUSED,
                                .since_ms = log->pause.since_ms,
                                .until_ms = log->pause.until_ms,
                                .records = l->hold.records};
        l->is_hold_guessed = l->is_hold_inherited = false;
    } else if (log->is_registry_down && log->processor.first_ms) {
        l->hold = (struct hold){
            .reason = HOLD_UNREACHABLE, .since_ms = log->processor.first_ms, .is_down = true};
        l->is_hold_guessed = l->is_hold_inherited = false;
    }
}

/* ---- is the handler down? ---- */

/* An outage that is no hold at the moment, because of a pause or a restart. */
static int64_t find_carried_outage(const struct liveness *l, const struct tracker_signs *s)
{
    const struct carryover *c = &s->log->carryover;

    if (l->run != TRACKER_RUNS && s->now_ms - last_sign_ms(s) > CARRYOVER_STOP_MAX_MS)
        return 0;
    return carryover_has_outage(c, proven_success_ms(s)) ? c->outage.since_ms : 0;
}

static void take_down(struct liveness *l, const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    int64_t logged_ms = log->processor.first_ms;

    if (log->carryover.is_overruled && !hold_is_outage(l->hold.reason))
        return;
    if (logged_ms && !log->is_registry_down) {
        l->is_deserted = log->has_watch_report;
        l->has_parked = !log->has_watch_report;
    }
    l->down_ms = liveness_earlier(logged_ms, find_carried_outage(l, s));
    if (hold_is_outage(l->hold.reason) && l->run == TRACKER_RUNS)
        l->down_ms = liveness_earlier(l->down_ms, l->hold.since_ms);
}

static int64_t find_recovery(const struct tracker_signs *s)
{
    int64_t success_ms = MAX(s->succeeded_ms, s->log->retry_report.success_ms);

    return success_ms + LIVENESS_SAME_TIME_MS >= s->log->carryover.outage_ms ? success_ms : 0;
}

const char *liveness_why_down(const struct liveness *l, const struct tracker_log *log)
{
    const struct hold *hold = &l->hold;
    bool is_relayed = log->has_watch_report && *hold->error;

    if (hold->is_down && *log->processor.why && !is_relayed)
        return log->processor.why;
    return *hold->error ? hold->error : log->retries.why;
}

bool liveness_is_error_of_outage(const struct tracker_log *log)
{
    return log->error_outage == &log->processor;
}

bool liveness_is_error_over(const struct liveness *l, const struct tracker_log *log)
{
    bool has_lasted_until_stop = log->stopped_ms && log->resumed_ms >= log->stopped_ms;

    if (!log->error_outage || has_lasted_until_stop)
        return false;
    if (!liveness_is_error_of_outage(log))
        return log->error_outage->first_ms == 0;
    if (l->hold.is_down)
        return false;
    /* Parked orders may be left when the handler works again. */
    return log->processor.first_ms == 0 || log->holds.ended.until_ms > log->processor_said_ms ||
           log->retry_report.success_ms > log->processor_said_ms;
}

/* ---- since when is it behind? ---- */

/* Only metrics that are newer than the last journal line show that records wait. */
static bool is_stuck(const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    int64_t hidden = log->metrics.lag - log_metrics_readable_lag(&log->metrics);
    int64_t head_ms = log->metrics.processor.head_ms;
    bool has_waited = head_ms >= 0 && head_ms + MAX(s->now_ms - log->metrics_ms, 0) >= MINUTE_MS;

    if (s->lag <= hidden || s->now_ms - s->event_ms < MINUTE_MS)
        return false;
    if (log->has_watch_report)
        return log->watch.state != GROUP_KEEPS_UP;
    if (s->event_ms == 0) /* as after a rotation */
        return has_waited || tracker_log_is_frozen(log);
    return log->metrics_ms >= s->event_ms && (head_ms < 0 || has_waited);
}

static bool stands_by(const struct tracker_signs *s)
{
    return s->is_alone && s->log->metrics.has_no_partition && s->now_ms - s->event_ms >= MINUTE_MS;
}

static int64_t find_waiting(const struct liveness *l, const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    int64_t head_ms = log->metrics.processor.head_ms;
    int64_t since_ms = liveness_earlier(tracker_log_held_since(log), log->kafka.first_ms);

    if (s->lag == 0 && !log->kafka.first_ms)
        return since_ms;
    since_ms = liveness_earlier(since_ms, log->journal.first_ms);
    if (log->metrics.partition_count > 0) /* a trace does not say which partitions have lag */
        since_ms = liveness_earlier(since_ms, s->backlog_ms);
    if (stands_by(s))
        since_ms = liveness_earlier(since_ms, log->revoked_ms);
    if (hold_keeps_new_orders(&l->hold))
        since_ms = liveness_earlier(since_ms, l->hold.since_ms);
    if (log->has_watch_report)
        return liveness_earlier(since_ms, log->watch.since_ms);
    if (head_ms >= MINUTE_MS)
        since_ms = liveness_earlier(since_ms, s->now_ms - head_ms);
    return l->is_stuck ? liveness_earlier(since_ms, s->event_ms) : since_ms;
}

static int64_t find_behind(const struct liveness *l, const struct tracker_signs *s)
{
    switch (l->run) {
    case TRACKER_STOPPED:
        return liveness_earlier(s->log->stopped_ms, s->backlog_ms);
    case TRACKER_GONE:
        return liveness_earlier(s->gone_ms, s->backlog_ms);
    case TRACKER_SILENT:
        return liveness_earlier(last_sign_ms(s), find_waiting(l, s));
    case TRACKER_RUNS:
        break;
    }
    return find_waiting(l, s);
}

/* Only the log can say that nothing waited in Kafka at a time without records. */
static void take_complete(struct liveness *l, const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    const struct lag_reading *last = &log->readings[MAX(log->reading_count - 1, 0)];
    bool has_ended = l->run != TRACKER_RUNS;
    int64_t until_ms = last->at_ms;

    if (log->reading_count == 0 || (has_ended && s->event_ms > last->at_ms + MINUTE_MS)) {
        until_ms = s->record_ms;
        l->reads_backlog = !has_ended && log->newest_ms > 0;
    } else if (last->lag > 0) {
        until_ms = liveness_earlier(s->record_ms, s->backlog_ms);
        l->reads_backlog = log->metrics.is_catching_up || s->backlog_ms > 0;
    } else if (has_ended) {
        until_ms = MAX(until_ms, s->record_ms);
    }
    if (log->metrics.open_transaction.partitions > 0)
        until_ms = MIN(until_ms, log->metrics_ms - log->metrics.open_transaction.age_ms);
    if (log->kafka.first_ms)
        until_ms = MIN(until_ms, log->kafka.first_ms);
    l->complete_ms = MIN(until_ms, s->now_ms);
}

struct liveness liveness_judge(const struct tracker_signs *s)
{
    struct liveness l = {.run = find_run(s), .pulse = find_pulse(s), .is_stuck = is_stuck(s)};

    l.are_metrics_past = s->log->started_ms > s->log->metrics_ms || has_just_resumed(s->log);
    l.is_starting = l.run == TRACKER_RUNS && carryover_is_starting(&s->log->carryover, s->now_ms);
    take_hold(&l, s);
    take_down(&l, s);
    l.recovered_ms = find_recovery(s);
    l.behind_ms = MIN(find_behind(&l, s), s->now_ms);
    take_complete(&l, s);
    return l;
}

void liveness_add(struct liveness *all, const struct liveness *one)
{
    all->recovered_ms = MAX(all->recovered_ms, one->recovered_ms);
    all->pulse = MAX(all->pulse, one->pulse);
    if ((all->run == TRACKER_RUNS) == (one->run == TRACKER_RUNS)) {
        all->run = MAX(all->run, one->run);
        all->behind_ms = liveness_earlier(all->behind_ms, one->behind_ms);
    } else if (one->run == TRACKER_RUNS) {
        all->run = TRACKER_RUNS;
        all->behind_ms = one->behind_ms;
    }
}
