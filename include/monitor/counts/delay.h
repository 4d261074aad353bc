#pragma once

#include <stdint.h>

/* When were orders delayed? In every flow an order is late now and then, so the first late order
 * does not tell when a slowdown began. A minute is slow if more than 1 % of the orders that were
 * done in it were late, as the rule `latency` judges by the 99th percentile. A delay is a run of
 * slow minutes without a good one between them. Orders may be counted in any order. A zeroed struct
 * is empty. Pure. */

#define DELAY_MINUTES 1440

struct delay_minute {
    int64_t minute; /* since 1970 */
    uint32_t orders, late;
    int64_t first_ms, last_ms; /* when the late orders were made */
};

struct delays {
    struct delay_minute minutes[DELAY_MINUTES];
};

/* The times at which its first and its last late order were made; both 0: there is no delay. */
struct delay {
    int64_t first_ms, last_ms;
};

/* Counts an order that was made at `made_ms` and done at `done_ms`. */
void delays_count(struct delays *d, int64_t made_ms, int64_t done_ms, bool is_late);

/* Returns the latest delay of the last day that has lasted for at least `min_ms`. */
struct delay delays_latest(const struct delays *d, int64_t now_ms, int64_t min_ms);
