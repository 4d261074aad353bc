#pragma once

#include <stdint.h>

#include "base/histogram.h"

/* The latencies of the last two minutes, by the second in which their lines were written. A latency
 * runs from an order's timestamp to its outcome. Pure. */

#define LATENCIES_SECONDS 128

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
    struct latency_second seconds[LATENCIES_SECONDS];
};

void latencies_count(struct latencies *l, int64_t at_ms, int64_t latency_ms);

/* Sums up the last `seconds` complete seconds before `now_ms`. */
void latencies_sum(const struct latencies *l, int64_t now_ms, int seconds, struct latency_sum *out);
