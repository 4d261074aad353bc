#pragma once

#include "monitor/health/rule.h"

/* The part of the rule `progress` about partitions that are not served. The tracker has found them:
 * see record/log/served_report.h. Pure. */

/* Returns a problem whose kind is `first_kind` plus the cause, or one with LEVEL_OK. */
struct problem unserved_alarm_judge(const struct figures *f, int first_kind);

void unserved_alarm_word(const struct figures *f, struct problem_words *w);
