#pragma once

#include "monitor/health/figures.h"

/* What the rule `incidents` gives the notes and the metrics. Pure. */

bool incident_alarm_note(const struct figures *f, struct alarm *note);

/* Returns how many incidents of this kind raise an alarm, or -1 if that is not known. */
int incident_alarm_count(const struct figures *f, enum incident_kind kind);

/* As incident_alarm_count, for the severe ones, whatever explains them. */
int incident_alarm_count_severe(const struct figures *f, enum incident_kind kind);
