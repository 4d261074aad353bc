#include "monitor/notify/missed_end.h"

#include "base/time_units.h"
#include "monitor/health/rule.h"

#define RECENT_MS (5 * MINUTE_MS)

static const int rules[OUTAGE_SUBJECTS] = {[OUTAGE_OF_HANDLER] = HEALTH_PROCESSOR,
                                           [OUTAGE_OF_KAFKA] = HEALTH_PROGRESS,
                                           [OUTAGE_OF_JOURNAL] = HEALTH_DISK};

/* The outages of a tracker that does not run have only ended with its log. */
static const struct past_outage *find_latest(const struct figures *f, int64_t hold_ms)
{
    const struct past_outage *latest = NULL;
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        const struct past_outage *o = past_outages_find(&t->flow->log.past_outages, hold_ms);

        if (o && t->state < FLOW_STOPPED && (!latest || o->until_ms > latest->until_ms))
            latest = o;
    }
    return latest;
}

static bool is_back(const struct figures *f, int rule)
{
    if (rule == HEALTH_PROCESSOR && f->liveness.down_ms)
        return true;
    return f->health.alarms[rule].problem.level == LEVEL_CRIT;
}

bool missed_end_find(const struct figures *f, int64_t start_ms, int64_t hold_ms, struct alarm *out)
{
    const struct past_outage *o = find_latest(f, hold_ms);
    int rule;

    if (!o || o->since_ms >= start_ms || o->until_ms < start_ms - RECENT_MS)
        return false;
    rule = rules[o->subject];
    if (f->now_ms - o->until_ms < hold_ms || is_back(f, rule))
        return false;
    *out = (struct alarm){.source = rule,
                          .key = "missed end",
                          .name = health_rules[rule]->subject,
                          .end = health_rules[rule]->end,
                          .problem.since_ms = o->since_ms};
    return true;
}
