#include "monitor/health/hole_rules.h"

#include "monitor/health/finding.h"
#include "monitor/health/trace_rules.h"

/* True if the records right after a commit may have their lines in the hole. One offset may be the
 * marker of a transaction. */
static bool may_wait_in_hole(const struct service_partition *p, int64_t until_ms)
{
    if (p->commit.offset < 0 || p->is_replaced || p->passed_ms > until_ms)
        return false;
    if (p->waiting > 0)
        return p->oldest[0].offset > p->commit.offset + 1;
    return p->commit.since_ms < until_ms || p->commit.end > p->commit.offset + 1;
}

bool hole_rules_may_hide_waiting(const struct figures *f, const struct service *v)
{
    ARRAY_EACH (p, &v->partitions) {
        if (f->completeness.has_hole && may_wait_in_hole(p, f->completeness.hole_until_ms))
            return true;
    }
    return false;
}

static bool hides_waiting(const struct figures *f)
{
    ARRAY_EACH (v, &f->services->all) {
        if (hole_rules_may_hide_waiting(f, v))
            return true;
    }
    return false;
}

/* A tracker's recent refusals are counted without the store. */
static bool hides_refusals(const struct figures *f)
{
    return f->settings->refused_warn_ms ||
           (f->services && f->completeness.hole_until_ms > f->now_ms - TRACE_RULES_RECENT_MS);
}

/* True if a hole may hide an alarm of this rule. */
static bool hides_alarm(const struct figures *f, int rule)
{
    if (!f->completeness.has_hole || f->is_part)
        return false;
    if (rule == HEALTH_SERVICES)
        return f->services && hides_waiting(f);
    if (rule == HEALTH_OVERDUE)
        return f->order_summary && *f->order_summary->rules.overdue_after;
    return rule == HEALTH_DLQ && hides_refusals(f);
}

struct health_finding hole_rules_revise(const struct figures *f, int rule,
                                        struct health_finding found)
{
    struct health_finding unknown;

    if (found.level >= LEVEL_WARN || !hides_alarm(f, rule))
        return found;
    unknown = finding_make(LEVEL_UNKNOWN, "unknown, as a journal file cannot be read");
    unknown.is_unjudged = found.is_unjudged;
    return unknown;
}

struct health_finding hole_rules_reader(const struct figures *f)
{
    struct health_finding found = finding_make(LEVEL_UNKNOWN, "the history has a hole");

    if (f->completeness.level == COMPLETENESS_MISSING) {
        found = finding_make(LEVEL_UNKNOWN, "cannot read %s", f->completeness.why);
        found.is_blind = true;
    }
    for (int rule = 0; rule < HEALTH_RULES; rule++)
        found.is_blind |= hides_alarm(f, rule);
    return found;
}
