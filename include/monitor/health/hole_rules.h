#pragma once

#include "monitor/health/figures.h"

/* What a hole in the history means for the rules. A rule that finds nothing has not passed if its
 * alarm may lie in the hole, and the verdict is UNKNOWN then. An old hole that no rule depends on
 * changes no verdict. Pure. */

/* Returns what the rule has found, unless that is OK and the hole may hide an alarm. */
struct health_finding hole_rules_revise(const struct figures *f, int rule,
                                        struct health_finding found);

/* True if records that wait for the service may have their lines in a hole. */
bool hole_rules_may_hide_waiting(const struct figures *f, const struct service *v);

/* The finding of the rule `reader` while there is a hole. */
struct health_finding hole_rules_reader(const struct figures *f);
