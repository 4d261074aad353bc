#include "history/liveness/guessed_hold.h"

#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "base/utf8.h"
#include "record/stored_words.h"

#define STALLED_MS 120000

/* What the last metrics suggest. */
struct clues {
    const struct retry_report *retries; /* NULL unless the metrics are current and have it */
    const char *error;                  /* of the oldest retried order, or of the deferred ones */
    bool is_failing, is_down, is_rate, is_quota;
};

static struct hold hold_of(enum hold_reason reason, int64_t since_ms, const char *error)
{
    struct hold h = {.reason = reason, .since_ms = since_ms};

    utf8_copy(h.error, sizeof(h.error), error);
    return h;
}

static bool waits_for_quota(const struct tracker_log *log, const char *error)
{
    const struct processor_metrics *m = &log->metrics.processor;

    if (!log->keeps_trying || m->in_flight > 0)
        return false;
    return m->head_ms >= HOLD_QUOTA_WAIT_MS && strstr(error, BEFORE_HTTP_STATUS "429");
}

static struct clues find_clues(const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    const struct retry_report *r = &log->retry_report;
    struct clues c = {.error = log->deferred.error, .is_down = log->processor.first_ms != 0};

    if (!tracker_log_is_current(log, s->stale_ms, s->now_ms))
        return c;
    if (r->is_known) {
        c.retries = r;
        c.is_failing = retry_report_is_failing(r, log->metrics_ms);
        c.is_down &= c.is_failing || r->success_ms <= log->processor_said_ms;
    }
    if (r->listed > 0)
        c.error = r->orders[0].error;
    c.is_rate = log->metrics.is_max_rate_used && (double)log->metrics.lag > log->metrics.max_rate;
    c.is_quota = !c.is_rate && waits_for_quota(log, c.error);
    return c;
}

/* Returns since when all attempts have failed, or 0. */
static int64_t find_failing(const struct tracker_signs *s, const struct clues *c)
{
    const struct tracker_log *log = s->log;
    const struct retry_report *r = c->retries;

    if (log->keeps_trying)
        return 0;
    if (!r)
        return tracker_log_failing_since(log, s->processed_ms, s->now_ms);
    if (!c->is_failing || MAX(s->processed_ms, log->resumed_ms) > log->metrics_ms)
        return 0;
    return s->have_retries_ended && r->count == r->listed ? 0 : r->failing_ms;
}

/* Returns since when no order has succeeded behind a quota or a rate, if for long, or else 0. */
static int64_t find_stall(const struct tracker_signs *s, const struct clues *c)
{
    const struct tracker_log *log = s->log;
    int64_t success_ms = MAX(MAX(log->retry_report.success_ms, s->processed_ms), log->started_ms);
    double attempts_allowed = log->metrics.max_rate * STALLED_MS / 1000;
    bool fails_at_rate = log->keeps_trying && attempts_allowed >= 4 && *c->error;
    int64_t stalled_ms = MIN(log->metrics.processor.head_ms, log->metrics_ms - success_ms);

    if ((!c->is_quota && !fails_at_rate) || stalled_ms < STALLED_MS)
        return 0;
    return success_ms ? success_ms : log->metrics_ms - stalled_ms;
}

static struct hold guess_delay(const struct tracker_signs *s, const struct clues *c, bool runs)
{
    const struct tracker_log *log = s->log;
    const struct processor_metrics *m = &log->metrics.processor;
    const struct retry_report *r = s->have_retries_ended ? NULL : c->retries;
    int64_t backlog_ms = MAX(log->caught_up_ms, log->started_ms);
    bool knows_deferred = runs && !tracker_log_is_outdated(log, s->stale_ms, s->now_ms);
    bool has_parked = r && r->listed > 0 && log->processor.first_ms;

    if (knows_deferred && log->deferred.is_full)
        return hold_of(HOLD_MEMORY, 0, log->deferred.error);
    if (find_stall(s, c))
        return hold_of(HOLD_FAILING, find_stall(s, c), log->retries.why);
    if (c->is_quota)
        return hold_of(HOLD_QUOTA, MAX(backlog_ms, log->retries.first_ms), c->error);
    if (knows_deferred && deferred_metrics_need_person(&log->deferred, log->metrics_ms))
        return hold_of(HOLD_RETRY, log->deferred.since_ms, log->deferred.error);
    if (r && (has_parked || retry_report_is_lasting(r, log->metrics_ms)))
        return hold_of(HOLD_RETRY, r->orders[0].since_ms, c->error);
    if (c->is_rate)
        return hold_of(HOLD_RATE, backlog_ms, "");
    if (m->head_ms >= MINUTE_MS && (m->waiting > 0 || m->in_flight > 0))
        return hold_of(HOLD_BUSY, log->metrics_ms - m->head_ms, "");
    return (struct hold){0};
}

/* A retry keeps new orders waiting only when the window behind it is full. */
static bool serves_other_orders(const struct tracker_log *log, const struct clues *c)
{
    const struct retry_report *r = c->retries;
    int64_t unread = log_metrics_readable_lag(&log->metrics) - log->metrics.processor.waiting;

    if (!r || r->count == 0 || c->is_failing || c->is_down)
        return false;
    return unread <= r->finished + r->count || log->metrics_ms - r->success_ms < MINUTE_MS;
}

/* Without retry.keep_trying, the first orders of an outage are refused. Returns since when that has
 * been all that happened, or 0. */
static int64_t find_refusing(const struct tracker_signs *s)
{
    int64_t success_ms = MAX(s->log->retry_report.success_ms, s->processed_ms);

    if (s->log->keeps_trying || s->refused_ms <= success_ms)
        return 0;
    return tracker_log_failing_since(s->log, success_ms, s->now_ms);
}

void guessed_hold_take(struct liveness *l, const struct tracker_signs *s)
{
    const struct tracker_log *log = s->log;
    const struct clues c = find_clues(s);

    if (c.is_down)
        l->hold = hold_of(HOLD_FAILING, log->processor.first_ms, log->processor.why);
    else if (find_failing(s, &c))
        l->hold = hold_of(HOLD_FAILING, find_failing(s, &c), log->retries.why);
    else if (find_refusing(s))
        l->hold = hold_of(HOLD_FAILING, find_refusing(s), log->retries.why);
    else if (!log->stopped_ms)
        l->hold = guess_delay(s, &c, l->run == TRACKER_RUNS);
    if (l->hold.reason != HOLD_NONE)
        l->hold.waited_ms = MAX(log->metrics.processor.head_ms, 0);
    l->is_hold_guessed = true;
    l->hold.is_down = c.is_down;
    l->hold.may_be_deployment = c.is_down && log->may_be_deployment;
    l->hold.is_unanswered = l->hold.reason == HOLD_BUSY && log->metrics.processor.waiting <= 0;
    l->is_wait_explained = c.is_rate || c.is_quota || serves_other_orders(log, &c);
}
