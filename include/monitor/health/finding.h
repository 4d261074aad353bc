#pragma once

#include "monitor/health/rule.h"

/* A finding is a problem in words. Pure. */

struct health_finding finding_of(const struct figures *f, int rule, const struct problem *p);

/* A finding that is one phrase, and that no rule has found. */
struct health_finding finding_make(enum level level, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* Puts the names of some trackers among several before the texts of their finding. */
void finding_name_trackers(struct health_finding *found, const char *names);

/* Takes the shell commands out of `cause` and `remedy`, for the banner of the web UI. */
void finding_drop_commands(struct health_finding *found);

/* Appends " since 14:05, 12 orders wait", as far as that is known, or a planned end as in " until
 * 14:30". `moment` writes a time. */
void finding_add_extent(const struct figures *f, const struct health_finding *found,
                        struct text_buffer (*moment)(const struct figures *f, int64_t ms),
                        struct strbuf *out);

/* Like printf, for a part of a finding. */
struct alarm_part {
    char text[FINDING_PART_SIZE];
};
struct alarm_part finding_part(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
