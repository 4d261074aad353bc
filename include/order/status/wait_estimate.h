#pragma once

#include <stdint.h>
#include <sys/param.h>

#include "base/time_units.h"

/* How long an order may wait in a status, judged by the orders that have left it. The monitor and
 * the discovery both ask here. Pure. */

#define WAIT_ESTIMATE_ORDERS 20 /* so many must have left the status */
#define WAIT_ESTIMATE_FACTOR 3
#define WAIT_FULL_HISTORY_MS (28 * DAY_MS) /* logrotate may let it grow no further */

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

/* Returns 0 if the orders are too few, or the history is too short. An order must become overdue
 * before its lines are deleted, so the result is at most three quarters of a full history. */
static inline int64_t wait_estimate_ms(struct wait_sample s)
{
    int64_t wanted_ms = MAX(WAIT_ESTIMATE_FACTOR * s.p95_ms, 1);
    int64_t fitting_ms = s.history_ms / 4 * 3;

    if (s.orders < WAIT_ESTIMATE_ORDERS)
        return 0;
    if (s.history_ms >= WAIT_FULL_HISTORY_MS && fitting_ms > s.p95_ms)
        return MIN(wanted_ms, fitting_ms);
    return wait_history_is_short(s) ? 0 : wanted_ms;
}
