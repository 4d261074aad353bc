/* The success rate of the screen and the web UI:
 *
 *   processed in the period / (processed in the period + refused in the period + failing now)
 *
 * An event is failing from its first failed attempt until it has an outcome, so none counts twice.
 * The period is the last minute. Failing events pile up while the successes leave that minute, so
 * the period reaches back to the oldest failing event, by at most WINDOW_LONGEST. It begins at the
 * event's arrival if that is known, since the successes that came with it are over before it fails.
 *
 * The store knows the deferred events. One that fails in its window has no line yet, and neither
 * have the finished events behind it. Those are in the tracker's latest metrics. */

#include "monitor/health/figures.h"

#include <math.h>
#include <sys/param.h>

#include "monitor/health/deferred_orders.h"
#include "monitor/health/retried.h"

struct survey {
    struct figure_success rate;
    int64_t since_ms; /* of the oldest failing event; 0: there is none */
};

/* The events of which nobody knows whether they have failed count as if they had. */
static void add_failing(struct survey *t, struct failing_events e)
{
    if (e.count + e.unsure == 0)
        return;
    t->rate.failing += e.count + e.unsure;
    t->rate.is_minimum |= e.unsure > 0;
    t->since_ms = liveness_earlier(t->since_ms, e.since_ms);
}

static struct failing_events deferred_by_metrics(const struct figures *tracker)
{
    const struct deferred_metrics *m = &tracker->flow->log.deferred;

    if (!deferred_orders_are_known(tracker) || tracker->flow->is_watched)
        return (struct failing_events){0};
    if (m->failing < 0)
        return (struct failing_events){.unsure = m->orders, .since_ms = m->since_ms};
    return (struct failing_events){.count = m->failing, .since_ms = m->since_ms};
}

static struct record_counts lines_since(const struct figures *f, int64_t since_ms)
{
    int64_t seconds = MIN(f->now_ms / 1000 - since_ms / 1000, WINDOW_LONGEST);

    return window_sum(&f->flow->window, f->now_ms, (int)MAX(seconds, 0)).records;
}

/* Any line that is newer than the metrics may be that of a record which they count. */
static void add_unjournaled(struct survey *t, const struct figures *tracker)
{
    const struct retry_report *r = tracker->retries;
    int64_t count = retried_count_unjournaled(tracker);
    struct record_counts newer;

    if (count == 0)
        return;
    add_failing(t, (struct failing_events){count, .since_ms = retried_oldest(tracker)->since_ms});
    newer = lines_since(tracker, tracker->flow->log.metrics_ms);
    t->rate.processed += MAX(r->processed - (int64_t)(newer.received - newer.failed), 0);
    t->rate.refused += MAX(r->refused - (int64_t)newer.failed, 0);
    t->rate.is_minimum |= r->processed < 0 && r->finished > 0;
}

static void add_unfinished(struct survey *t, const struct figures *f)
{
    bool has_store = f->flow->answers && !f->is_part && !f->inbox->is_at_watcher;
    const struct figures *tracker;

    if (has_store)
        add_failing(t, f->flow->answers->failing);
    for (int i = 0; (tracker = figures_tracker(f, i)); i++) {
        if (!has_store)
            add_failing(t, deferred_by_metrics(tracker));
        add_unjournaled(t, tracker);
    }
}

static void add_period(struct survey *t, const struct figures *f)
{
    int64_t seconds = t->since_ms > 0 ? f->now_ms / 1000 - t->since_ms / 1000 : 0;
    struct record_counts lines;

    t->rate.seconds = MIN(MAX(seconds, FIGURES_MINUTE), WINDOW_LONGEST);
    lines = window_sum(&f->flow->window, f->now_ms, (int)t->rate.seconds).records;
    t->rate.processed += (int64_t)(lines.received - lines.failed);
    t->rate.refused += (int64_t)lines.failed;
}

static int64_t count_all(const struct figure_success *s)
{
    return s->processed + s->refused + s->failing;
}

/* One failure is never rounded away. */
static double percent_of(const struct figure_success *s)
{
    return floor(10000.0 * (double)s->processed / (double)count_all(s)) / 100;
}

/* For a shop that had no event in the last minute. */
static struct figure_success of_last_records(const struct figures *f)
{
    int64_t processed = f->last_count > 0 ? llround(f->success_last * f->last_count) : 0;

    return (struct figure_success){
        .seconds = -1, .processed = processed, .refused = f->last_count - processed};
}

/* An event that cannot be sent has not failed, and earlier successes say nothing about it. */
static bool is_handler_unreachable(const struct figures *f)
{
    const struct figures *tracker;
    bool is_unreachable = false;

    for (int i = 0; (tracker = figures_tracker(f, i)); i++) {
        if (tracker->state >= FLOW_STOPPED || figures_lack_reasons(tracker))
            continue;
        if (tracker->liveness.hold.reason != HOLD_UNREACHABLE || !tracker->liveness.hold.is_down)
            return false;
        is_unreachable = true;
    }
    return is_unreachable;
}

static bool has_rate(const struct figures *f, const struct figure_success *s)
{
    if (count_all(s) == 0 || is_handler_unreachable(f))
        return false;
    return f->state < FLOW_STOPPED || s->failing < count_all(s); /* nobody tries those now */
}

void figures_take_success(struct figures *f)
{
    struct figure_success *s = &f->success_rate;
    struct survey t = {0};

    *s = (struct figure_success){.percent = NAN, .seconds = -1};
    if (f->flow->is_trace) /* it sees no outcomes */
        return;
    add_unfinished(&t, f);
    add_period(&t, f);
    *s = t.rate;
    if (count_all(s) == 0 && !figures_lack_outcomes(f))
        *s = of_last_records(f);
    s->percent = has_rate(f, s) ? percent_of(s) : NAN;
}
