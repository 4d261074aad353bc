#pragma once

#include "tracker/consume/lane.h"

/* Makes those parked orders of all lanes ready whose turn it is, as the circuit breaker decides.
 * Call it in each turn, after the answers and before lane_run. */
void parking_release(struct lane *const *lanes, size_t count, struct lane_env *env);

struct parked {
    struct lane *lane;
    struct slot *slot; /* NULL: none */
};

/* Returns the parked order that would be released last: it most likely harms the handler. */
struct parked parking_worst(struct lane *const *lanes, size_t count);

/* Returns the parked order that was the probe most recently. */
struct parked parking_last_probe(struct lane *const *lanes, size_t count);

/* True if the lane has an order that is parked, or was and has no end yet. */
bool parking_is_used(const struct lane *lane);
