#include "monitor/health/joint_alarm.h"

#include <sys/param.h>

#include "record/letters/fault.h"
#include "monitor/health/rule.h"

#define NAMED_MAX 3 /* more trackers are only counted */

static const struct alarm *finding_at(const struct figures *tracker, int rule)
{
    return &tracker->health.alarms[rule];
}

struct alarm joint_alarm_of_one(const struct figures *tracker, int rule)
{
    struct alarm found = *finding_at(tracker, rule);

    found.tracker = tracker;
    alarm_name_trackers(&found, tracker->name);
    return found;
}

/* ---- the worst tracker ---- */

/* Returns the tracker that has all refusals of the newest cause, or -1. */
static int tracker_of_newest_cause(const struct inbox *box)
{
    const struct inbox_cause *c = box->causes;

    if (box->cause_count == 0)
        return -1;
    for (size_t i = 1; i < c->open; i++)
        if (c->refusals[i]->journal != c->refusals[0]->journal)
            return -1;
    return c->refusals[0]->journal;
}

/* Returns NULL if no tracker has an alarm of this level or a higher one. */
static const struct figures *find_worst(const struct figures *all, int rule, enum level level)
{
    const struct figures *worst = NULL;

    for (int i = 0; i < all->tracker_count; i++) {
        const struct alarm *own = finding_at(&all->trackers[i], rule);

        if (!own->problem.counts || own->problem.level < level)
            continue;
        if (rule == HEALTH_DLQ && own->problem.level == level &&
            tracker_of_newest_cause(all->inbox) != i)
            continue; /* the alarm names the newest cause of all trackers */
        if (!worst || own->problem.level > finding_at(worst, rule)->problem.level)
            worst = &all->trackers[i];
    }
    return worst;
}

/* ---- the trackers that share its trouble ---- */

/* The levels may differ, because one tracker meets an outage a moment before the other. */
static bool is_same_trouble(const struct figures *a, const struct figures *b, int rule)
{
    const struct alarm *x = finding_at(a, rule);
    const struct alarm *y = finding_at(b, rule);

    if (x->problem.level < LEVEL_WARN || y->problem.level < LEVEL_WARN)
        return a == b;
    return x->problem.kind == y->problem.kind &&
           fault_of_error(x->cause) == fault_of_error(y->cause);
}

static void add_problem(struct problem *sum, const struct problem *p)
{
    sum->count = p->is_of_group ? MAX(sum->count, p->count) : sum->count + p->count;
    sum->records += p->records;
    sum->waits |= p->waits;
    sum->is_minimum |= p->is_minimum;
    if (p->since_ms && p->since_ms < sum->since_ms)
        sum->since_ms = p->since_ms;
}

/* The words of the worst tracker, with the counts and the names of all that share its trouble. */
static struct alarm sum_up(const struct figures *all, int rule, const struct figures *worst)
{
    struct problem sum = health_rules[rule]->judge(worst);
    struct alarm found;
    LOCAL_STRBUF names = {0};
    int count = 0;

    for (const struct figures *t = all->trackers; t < all->trackers + all->tracker_count; t++) {
        struct problem own;

        if (!is_same_trouble(t, worst, rule))
            continue;
        strbuf_addf(&names, "%s%s", count++ > 0 ? ", " : "", t->name);
        own = health_rules[rule]->judge(t);
        if (t != worst)
            add_problem(&sum, &own);
    }
    found = alarm_of(worst, rule, &sum);
    alarm_name_trackers(&found,
                        count > NAMED_MAX ? format_text("%d trackers", count).text : names.data);
    return found;
}

static int count_sharing(const struct figures *all, int rule, const struct figures *worst)
{
    int count = 0;

    for (int i = 0; i < all->tracker_count; i++)
        count += is_same_trouble(&all->trackers[i], worst, rule);
    return count;
}

static int count_alarms(const struct figures *all, int rule)
{
    int count = 0;

    for (int i = 0; i < all->tracker_count; i++)
        count += finding_at(&all->trackers[i], rule)->problem.level >= LEVEL_WARN;
    return count;
}

/* Shares and percentiles cannot be added, so only the figures of all trackers have them. */
static bool is_about_shares(int rule)
{
    return rule == HEALTH_SUCCESS || rule == HEALTH_LATENCY;
}

/* The number of retrying orders includes the trackers that have too few for an alarm. */
static bool has_own_sum(const struct figures *all, int rule)
{
    if (is_about_shares(rule))
        return count_alarms(all, rule) > 1;
    return rule == HEALTH_PROCESSOR && all->tracker_count > 1;
}

static bool can_sum_up(const struct figures *all, int rule, const struct figures *worst)
{
    if (is_about_shares(rule) || rule == HEALTH_DLQ)
        return false;
    return count_sharing(all, rule, worst) > 1;
}

void joint_alarm_take(struct alarm *found, const struct figures *all, int rule)
{
    const struct figures *worst = find_worst(all, rule, found->problem.level);
    bool is_as_bad;

    if (!worst)
        return;
    is_as_bad =
        found->problem.counts && found->problem.level == finding_at(worst, rule)->problem.level;
    if (is_as_bad && has_own_sum(all, rule)) {
        found->problem.at_once = finding_at(worst, rule)->problem.at_once;
    } else if (can_sum_up(all, rule, worst)) {
        *found = sum_up(all, rule, worst);
    } else {
        *found = joint_alarm_of_one(worst, rule);
        return;
    }
    found->tracker = worst;
    found->is_joint = true;
}

bool joint_alarm_covers(const struct figures *all, int rule, const struct figures *tracker)
{
    const struct alarm *found = &all->health.alarms[rule];
    bool is_about_all = !*found->trackers;

    if (is_about_all) /* the sum of the retrying orders says nothing about other troubles */
        return rule != HEALTH_PROCESSOR ||
               finding_at(tracker, rule)->problem.kind == found->problem.kind;
    return found->is_joint && is_same_trouble(tracker, found->tracker, rule);
}
