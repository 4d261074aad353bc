#pragma once

#include "tracker/consume/lane.h"

/* How a record leaves the window without an outcome, so that the records behind it get their lines.
 * It gets a deferred line, and a copy of it joins the lane's waitlist. late.h says how it goes on
 * from there. Only the oldest record of a window can leave.
 *
 * A pending record (state.h) leaves only so that a kill or a stop does not repeat the records
 * behind it, or forget its open request. */

/* Holds the newest slot if it has to wait for deferred records of its chains, or is itself one that
 * the lane takes over. */
void eviction_hold(struct lane *lane, struct slot *newest);

/* True if the oldest slot, which is not settled, has to leave now. */
bool eviction_is_due(const struct lane *lane, const struct slot *oldest,
                     const struct lane_env *env);

/* The oldest slot leaves the window. */
void eviction_run(struct lane *lane, struct lane_env *env);
