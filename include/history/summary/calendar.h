#pragma once

#include <stdint.h>

/* How the days of a shop go. Pure. */
struct calendar {
    const char *holidays;         /* see date_list.h; may be NULL */
    int (*offset_at)(int64_t ms); /* seconds from UTC to the local time then; NULL: UTC */
};

/* Returns how long it takes before `now_ms` until so much time has passed on working days. The
 * clock stands on Saturdays, Sundays and holidays. The result is ten years at most. */
int64_t calendar_span_ms(const struct calendar *c, int64_t now_ms, int64_t working_ms);
