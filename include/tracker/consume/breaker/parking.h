#pragma once

#include "tracker/consume/lane.h"

/* The orders that wait for evidence that the handler works. */

void parking_add(struct lane *lane, struct slot *slot, struct lane_env *env);

/* The first contact parks a record that does not fit the settings, with either failure policy. The
 * record waits a moment, and is then compared with the settings again. */
void parking_add_unfit(struct lane *lane, struct slot *slot, struct lane_env *env);

/* True if the window has used up its memory, so that the lane can read no further, and this order
 * cannot wait for better evidence. */
bool parking_is_stuck(const struct lane *lane, const struct slot *slot, const struct lane_env *env);

/* Makes those parked orders of all lanes ready whose turn it is, as the circuit breaker decides.
 * Call it in each turn, after the answers and before window_run. */
void parking_release(struct lane *const *lanes, size_t count, struct lane_env *env);

struct parked {
    struct lane *lane;
    struct slot *slot; /* NULL: none */
};

/* Returns the parked order that would be released last: it most likely harms the handler. */
struct parked parking_worst(struct lane *const *lanes, size_t count);

/* True if the lane has an order that is parked, or was and has no end yet. */
bool parking_is_used(const struct lane *lane);
