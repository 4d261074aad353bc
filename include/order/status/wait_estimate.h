#pragma once

#include <stdbool.h>
#include <stdint.h>

/* How long an order may wait in a status, judged by the orders that have left it. The monitor and
 * the discovery both ask here. Pure. */

#define WAIT_ESTIMATE_ORDERS 20 /* so many must have left the status */
#define WAIT_ESTIMATE_FACTOR 3

struct wait_sample {
    int64_t orders;     /* that have left the status, */
    int64_t p95_ms;     /* 95% of them within this time */
    int64_t history_ms; /* since the first order that is known to have reached it */
};

/* A short history shows only the fast orders leave, so all times look shorter than they are. */
static inline bool wait_history_is_short(struct wait_sample s)
{
    return s.orders > 0 && s.history_ms < WAIT_ESTIMATE_FACTOR * s.p95_ms;
}

/* Returns 0 if the orders are too few, or the history is too short. */
static inline int64_t wait_estimate_ms(struct wait_sample s)
{
    if (s.orders < WAIT_ESTIMATE_ORDERS || wait_history_is_short(s))
        return 0;
    return s.p95_ms > 0 ? WAIT_ESTIMATE_FACTOR * s.p95_ms : 1;
}
