#include "monitor/health/urgency.h"

#include "monitor/health/health.h"
#include "monitor/health/real_failures.h"

/* Trackers may have enough records for a share only together. */
static bool shares_in_failures(const struct figures *all, const struct figures *tracker)
{
    const struct alarm *joint = &all->health.alarms[HEALTH_SUCCESS];

    if (joint->problem.level != LEVEL_CRIT || joint->tracker)
        return false;
    return real_failures_of_last(tracker).failed > 0;
}

/* Orders go on without a trace or a watcher, but a watcher's rule `processor` is about its group.
 * A frozen lag is only a symptom, yet its cause may be unknown. */
static bool stops_orders(const struct figures *tracker, int rule)
{
    struct problem p;

    if (tracker->services)
        return false;
    if (tracker->flow->is_watched && rule != HEALTH_PROCESSOR)
        return false;
    p = health_rules[rule]->judge(tracker);
    return p.is_halt || p.is_symptom;
}

bool urgency_applies(int rule)
{
    return rule == HEALTH_DISK || rule == HEALTH_FRESHNESS || rule == HEALTH_PROCESSOR ||
           rule == HEALTH_PROGRESS || rule == HEALTH_SUCCESS;
}

bool urgency_is_urgent(const struct figures *all, const struct figures *tracker, int rule)
{
    bool is_critical = tracker->health.alarms[rule].problem.level == LEVEL_CRIT;

    if (rule == HEALTH_SUCCESS)
        return is_critical || shares_in_failures(all, tracker);
    if (!is_critical || !urgency_applies(rule))
        return false;
    return rule == HEALTH_DISK || stops_orders(tracker, rule);
}
