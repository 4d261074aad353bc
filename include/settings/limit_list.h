#pragma once

#include <stddef.h>
#include <stdint.h>

/* The limits of the setting order.overdue_after. Each has a duration or a number of working days.
 * A status may come before it, and a kind of order after it. Pure.
 *
 *     1d, payment received 2h, shipped 3wd, created 5d for bank transfer */

#define LIMIT_WORKING_DAYS_MAX 999

/* Its texts lie in the list, and have no NUL. */
struct limit {
    const char *text; /* begins with the status */
    size_t len, status_len;
    const char *kind;
    size_t kind_len; /* 0, like status_len: it is for all */
    int64_t ms;
    bool is_working_time;
};

/* Reads one element of the list. Returns false if it is no limit. */
bool limit_read(const char *text, size_t len, struct limit *out);

/* Reads the next limit, and moves `*rest` past it. Returns false after the last one. */
bool limit_list_next(const char **rest, struct limit *out);
