#pragma once

#include <stddef.h>
#include <stdint.h>

/* Durations as people write them. Pure. */

/* Reads 90s, 15m or 1d12h. Returns 0, or -1 if it is not a duration, is 0 or is over 100 years;
 * then `*ms` is unchanged. */
int duration_read(const char *text, size_t len, int64_t *ms);

struct duration_text {
    char text[40];
};

/* Returns the duration as duration_read takes it, such as 1d12h, rounded up to seconds. */
struct duration_text duration_text(int64_t ms);

#define DURATION_LONGEST "36525d" /* for messages */
