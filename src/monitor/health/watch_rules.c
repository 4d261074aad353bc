#include "monitor/health/watch_rules.h"

#include "monitor/health/finding.h"
#include "text/plural.h"

const struct watch_report *watch_rules_report(const struct figures *f, int i)
{
    const struct figures *tracker = figures_tracker(f, i);

    return tracker && tracker->flow->log.has_watch_report ? &tracker->flow->log.watch : NULL;
}

static bool has_unknown_refusals(const struct figures *f)
{
    for (int i = 0; figures_tracker(f, i); i++)
        if (watch_rules_report(f, i) && *watch_rules_report(f, i)->refusals_unknown)
            return true;
    return false;
}

bool watch_rules_only_takes(const struct figures *f)
{
    const struct flow_summary *d = f->flow;

    return (d->taken_ms > 0 && d->processed_ms - d->taken_ms < PERIOD_GAP_MS) ||
           has_unknown_refusals(f);
}

static struct health_finding judge_group(const struct figures *f, const struct watch_report *r)
{
    bool is_stuck = r->state == GROUP_STUCK;
    const char *members = f->flow->log.others;
    struct alarm_part cause;
    struct health_finding found;

    if (r->state == GROUP_KEEPS_UP)
        return finding_make(LEVEL_OK, "the watched group is not stuck");
    cause = finding_part("%s%s%s", r->why, *members ? "; in the group: " : "", members);
    found = finding_alarm(
        f, (struct alarm){is_stuck ? LEVEL_CRIT : LEVEL_WARN,
                          is_stuck ? "Orders cannot be processed" : "Orders have been waiting",
                          r->since_ms, .waits = true, .cause = cause.text});
    found.at_once = found.level; /* it has lasted long enough */
    return found;
}

/* The rule processor says whether orders wait for too long. */
static struct health_finding judge_waiting(const struct figures *f)
{
    const char *members = f->flow->log.others;

    return finding_make(LEVEL_OK, "the lag of the group is %s%s%s",
                        format_count(f->lag.messages).text, *members ? "; in the group: " : "",
                        members);
}

static struct health_finding judge_late(const struct figures *f, const struct watch_report *r)
{
    struct text_buffer what =
        format_text("%s dead letter%s come after the commit", format_count(r->late_count).text,
                    ONE_OR_MANY(r->late_count, " has", "s have"));

    return finding_alarm(f, (struct alarm){LEVEL_WARN, what.text, r->late_first_ms,
                                           .count = r->late_count,
                                           .cause = "refused orders count as taken",
                                           .remedy = "a trace shows them: start.sh --trace"});
}

struct health_finding watch_rules_revise(const struct figures *f, int rule,
                                         struct health_finding usual)
{
    const struct watch_report *r = f->tracker_count ? NULL : watch_rules_report(f, 0);

    if (f->tracker_count && rule == HEALTH_PROCESSOR && watch_rules_report(f, 0))
        return finding_make(LEVEL_OK, "each tracker is judged by itself");
    if (r && rule == HEALTH_PROCESSOR && f->state < FLOW_STOPPED && !f->flow->log.is_registry_down)
        return judge_group(f, r);
    if (r && rule == HEALTH_FRESHNESS && f->lag.messages > 0 &&
        (f->state == FLOW_IDLE || f->state == FLOW_STUCK) && usual.level != LEVEL_UNKNOWN)
        return judge_waiting(f);
    if (r && rule == HEALTH_DLQ && usual.level < LEVEL_CRIT && r->late_count > 0 &&
        f->now_ms - r->late_last_ms < WATCH_LATE_MS)
        return judge_late(f, r);
    if ((rule == HEALTH_SUCCESS || rule == HEALTH_DLQ) && usual.level == LEVEL_OK &&
        has_unknown_refusals(f))
        return finding_unjudged(finding_make(LEVEL_OK, "refusals may be unknown"));
    return usual;
}
