#pragma once

#include <stdbool.h>

#include "monitor/health/figures.h"

/* How the verdict differs for a tracker that watches another consumer group. Records always wait
 * for such a group, so their waiting is no alarm here: the tracker compares the group with its
 * habits, and reports the result in its log (record/watch_report.h). Pure. */

/* Returns the report of the i-th tracker as figures_tracker counts them, or NULL. */
const struct watch_report *watch_rules_report(const struct figures *f, int i);

/* True if some orders that count as successes are only known to be taken. */
bool watch_rules_only_takes(const struct figures *f);

/* Returns the finding of a rule. `usual` is what the rule finds for any other tracker. */
struct health_finding watch_rules_revise(const struct figures *f, int rule,
                                         struct health_finding usual);
