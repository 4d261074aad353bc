#pragma once

#include <stdint.h>

/* A date with a time of day, as a spreadsheet saves it. Pure.
 *
 *     2026-11-02 14:05:07    02.11.2026 14:05    11/2/26 2:05 PM    2-Nov-26 14:05    46328.58689
 *
 * Such a text may lack the seconds, and may not show which number is the day. So it stands for
 * several periods, and nothing here guesses which one is meant. */

#define SHEET_TIME_READINGS 6 /* three sequences of a date, in two zones */

/* Such as "+01:00". The second is "" unless the clocks were changed during the table. */
struct sheet_zones {
    char first[sizeof("+01:00")], second[sizeof("+01:00")];
};

struct sheet_time {
    int64_t starts_ms[SHEET_TIME_READINGS];
    int count;
    int64_t span_ms; /* of each; 1000 if the text has the seconds */
};

/* The zones count unless the text has its own. Returns false if the text is no
 * date, or has no time of day. */
bool sheet_time_read(const char *text, const struct sheet_zones *zones, struct sheet_time *out);

/* True if a part of the time from `first_ms` to `last_ms` is in one of the periods. */
bool sheet_time_meets(const struct sheet_time *t, int64_t first_ms, int64_t last_ms);
