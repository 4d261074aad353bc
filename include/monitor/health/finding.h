#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/health/figures.h"

/* How the rules word what they have found. Pure. */

struct health_finding finding_make(enum level level, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* A rule that has nothing to judge by raises no alarm, but it has not passed either. */
struct health_finding finding_unjudged(struct health_finding found);

/* A finding for people who do not know the program: what is wrong, since when, how many orders wait
 * if `waits` is true, and then the formatted text, which says why and what to do. */
struct health_finding finding_alarm(const struct figures *f, enum level level, const char *what,
                                    int64_t age_ms, bool waits, const char *fmt, ...)
    __attribute__((format(printf, 6, 7)));

/* Returns "at least " if more orders may wait than the lag says, and otherwise "". */
const char *finding_at_least(const struct figures *f);
