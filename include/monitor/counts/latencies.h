#pragma once

#include <stdint.h>

#include "base/histogram.h"
#include "record/lines/journal_line.h"

/* The latencies of the last two minutes, by the second in which their lines were written. Pure. */

#define LATENCIES_SECONDS 128

/* A latency begins at the order's timestamp, and has one of two ends. */
enum latency_end {
    LATENCY_TO_LINE,   /* for the released fields, metrics and figures of the check */
    LATENCY_TO_ANSWER, /* for people and for the alarm: without timeouts and the line's wait */
};

struct latency_sum {
    int64_t max; /* -1 if the histogram is empty */
    struct histogram histogram;
};

struct latency_second {
    int64_t second; /* since 1970 */
    struct latency_sum sum;
};

/* Begins zeroed. */
struct latencies {
    struct latency_second to_line[LATENCIES_SECONDS];
    struct latency_second to_answer[LATENCIES_SECONDS];
};

/* The line must have a latency. */
void latencies_count(struct latencies *l, const struct journal_line *line);

/* Sums up the last `seconds` complete seconds before `now_ms`. */
void latencies_sum(const struct latencies *l, enum latency_end end, int64_t now_ms, int seconds,
                   struct latency_sum *out);
