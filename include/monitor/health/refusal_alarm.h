#pragma once

#include <stdint.h>

#include "monitor/health/figures.h"

/* What the rule `dlq` says about open refusals, for a tracker and for a trace. Pure. */

/* Returns the cause of the newest refusal that is open, or NULL if that is older than `since_ms`.
 * Of one tracker among several, only its own refusals count. */
const struct inbox_cause *refusal_alarm_cause(const struct figures *f, int64_t since_ms);

/* Names the cause with its own count, and says what to do. `is_over`: no more refusals come. */
struct health_finding refusal_alarm(const struct figures *f, const struct inbox_cause *c,
                                    enum level level, bool is_over);

/* The same without a word about other causes. `c` may also be an entry of similar causes. */
struct health_finding refusal_alarm_of_cause(const struct figures *f, const struct inbox_cause *c,
                                             enum level level);

/* For the time when no refusal is new: returns `quiet`, unless one is open for too long. */
struct health_finding refusal_alarm_overdue(const struct figures *f, struct health_finding quiet);

/* Returns "; 28 more refusals are open with other causes", or "" if there are none. `named` is the
 * cause of the alarm; NULL if the alarm is about refusals that are closed. */
struct text_buffer refusal_alarm_open(const struct figures *f, const struct inbox_cause *named);

/* Returns the number of the tracker that has all refusals of the newest cause, or -1. */
int refusal_alarm_tracker(const struct figures *f);
