#pragma once

#include <stdbool.h>

#include "monitor/health/figures.h"
#include "monitor/health/problems.h"

/* What the verdict says about the incidents that have not ended. With monitor.incidents, that is a
 * note or the finding of a rule. Refusals have the rule `dlq`. Pure. */

struct health_finding incident_alarm_judge(const struct figures *f);
bool incident_alarm_note(const struct figures *f, struct note *note);
void incident_alarm_list(struct problems *list, const struct figures *f, int rule);

/* Returns how many incidents of this kind raise an alarm, or -1 if that is not known. */
int incident_alarm_count(const struct figures *f, enum incident_kind kind);
