#pragma once

#include "monitor/health/figures.h"
#include "monitor/health/rule.h"

/* Is the pipeline healthy, and if not, why? Each rule finds a level; the worst counts. Pure. */

/* Fills `h` from the figures, which must be complete except for `f->health`. With several trackers
 * the health of each must be known. */
void health_judge(struct health *h, const struct figures *f);

/* The same for the health of the figures themselves and of each tracker in them. */
void health_take(struct figures *f);

/* True if the verdict is not OK, and this rule is its reason or an alarm that repeats no other. */
bool health_is_cause(const struct health *h, int rule);

/* False if a trace reads no dead letter topic, or a watcher misses dead letters. An empty inbox
 * proves nothing then. */
static inline bool health_knows_refusals(const struct health *h)
{
    return !h->alarms[HEALTH_DLQ].problem.is_unjudged;
}

/* Returns the address of the rule's entry in the manual: "docs/reference/alarms.md#dlq". */
struct alarm_part health_guide(const struct figures *f, int rule);

/* Returns "9 of 11 rules passed". */
struct text_buffer health_passed(const struct health *h);

/* By enum level. */
extern const char *const level_names[];   /* "WARN" */
extern const char *const level_symbols[]; /* "!" */
extern const int level_statuses[];        /* exit status for Nagios */

/* The level that the header shows. It follows the health with a delay, so that it does not flap: it
 * rises to a level when the health has been at that level or worse for 3 seconds, and falls to a
 * level when the health has been no worse for 3 seconds. There is no delay for the first level and
 * after UNKNOWN. A zeroed struct has shown nothing yet. */
struct verdict {
    enum level shown;
    int64_t shown_ms;           /* since when; 0: nothing was shown yet */
    enum level found;           /* the latest level of the health */
    int64_t crossed_ms[LEVELS]; /* when `found` last rose to this level, or fell below it */
};

/* Call it with the latest health. Up to the level `at_once` the verdict rises without delay. */
void verdict_update(struct verdict *v, enum level found, enum level at_once, int64_t now_ms);
