#pragma once

#include "record/log/hold_report.h"
#include "tracker/consume/lane.h"

/* What keeps the records of the windows from their next attempts at this moment? This file asks
 * the gates that attempt.c and window.c ask, and changes nothing. */

/* The records that still need the handler. */
struct gate_queue {
    const struct slot *oldest; /* of those that are the first of their windows; or NULL */
    size_t untried, repeats;   /* those that are ready */
    size_t sleeping;           /* in a backoff, or parked */
    bool has_due_deferred;     /* a deferred record waits only for its turn */
    bool is_blocked;           /* a window is full behind an order that has failed */
};

struct gate_queue gate_survey(struct lane *const *lanes, size_t count, const struct lane_env *env);

/* Returns HOLD_QUOTA, HOLD_RATE, HOLD_BUSY, HOLD_RETRY or HOLD_NONE. */
enum hold_reason gate_find(const struct gate_queue *q, const struct lane_env *env);
