/* What the figures may lack. */

#include "monitor/health/figures.h"

#include "monitor/health/problem.h"

const struct watch_report *figures_watch_report(const struct figures *f, int i)
{
    const struct figures *tracker = figures_tracker(f, i);

    if (!tracker || !tracker->flow->log.has_watch_report)
        return NULL;
    return &tracker->flow->log.watch;
}

bool figures_may_lack_refusals(const struct figures *f)
{
    for (int i = 0; figures_tracker(f, i); i++) {
        const struct watch_report *report = figures_watch_report(f, i);

        if (report && *report->refusals_unknown)
            return true;
    }
    return false;
}

bool figures_only_takes(const struct figures *f)
{
    const struct flow_summary *d = f->flow;

    if (d->taken_ms > 0 && d->processed_ms - d->taken_ms < PERIOD_GAP_MS)
        return true;
    return figures_may_lack_refusals(f);
}

/* Orders still arrive while the tracker has ended or cannot write its log. */
bool figures_may_lack_waiting(const struct figures *f)
{
    return f->lag.is_outdated || (f->state >= FLOW_STOPPED && !f->is_part);
}

bool figures_lack_history(const struct figures *f)
{
    const struct completeness *c = &f->completeness;

    return !completeness_can_judge(c) || !completeness_is_read(c) ||
           c->level == COMPLETENESS_MISSING;
}

bool figures_lack_recent_orders(const struct figures *f)
{
    const struct completeness *c = &f->completeness;

    if (figures_lack_history(f) || f->health.stale_since_ms)
        return true;
    return c->hole_until_ms > f->now_ms - PROBLEM_RECENT_MS;
}

bool figures_lack_outcomes(const struct figures *f)
{
    if (f->minute.received > 0)
        return false;
    return figures_holder(f) || f->state == FLOW_STUCK || f->kafka_down_ms >= 0;
}
