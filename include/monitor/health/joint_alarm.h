#pragma once

#include "monitor/health/figures.h"

/* Makes one alarm of a rule for several trackers. The worst tracker decides the level, and
 * trackers with the same trouble are one alarm, with the sum. Pure. */

/* `found` is what the rule finds in the figures of all trackers together. The health of each
 * tracker must be known. */
void joint_alarm_take(struct alarm *found, const struct figures *all, int rule);

/* True if the alarm of all trackers says what the rule has found at this one. */
bool joint_alarm_covers(const struct figures *all, int rule, const struct figures *tracker);

/* Returns the alarm of one tracker, with its name before the texts. */
struct alarm joint_alarm_of_one(const struct figures *tracker, int rule);
