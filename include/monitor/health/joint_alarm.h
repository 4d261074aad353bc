#pragma once

#include "monitor/health/figures.h"

/* Makes one finding of a rule for several trackers. The worst tracker decides the level, and
 * trackers with the same trouble are one alarm, with the sum. Pure. */

/* `found` is what the rule finds in the figures of all trackers together. The health of each
 * tracker must be known. */
void joint_alarm_take(struct health_finding *found, const struct figures *all, int rule);

/* True if the finding of all trackers says what the rule has found at this one. */
bool joint_alarm_covers(const struct figures *all, int rule, const struct figures *tracker);

/* Returns the finding of one tracker, with its name before the texts. */
struct health_finding joint_alarm_of_one(const struct figures *tracker, int rule);
