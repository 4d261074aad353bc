#pragma once

#include "tracker/consume/lane.h"

/* How a record leaves the window without an outcome, so that the records behind it get their lines.
 * It gets a deferred line, and a copy of it joins the lane's waitlist. late.h says how it goes on
 * from there. Only the oldest record of a window can leave.
 *
 * A record that leaves is *pending* if nothing is being retried: it waits for its first answer, for
 * its turn, or for Kafka's answer to its dead letter. It has left only so that a kill or a stop
 * does not repeat the records behind it, and it still counts as lag and in the latency. It begins
 * to be *retrying* when it fails, or when an earlier record of its key does. */

/* Makes the newest slot SLOT_HELD, and returns true, if it has to wait for a deferred record of its
 * key, or is itself one that the lane takes over. */
bool eviction_holds(struct lane *lane, struct slot *newest, const struct lane_env *env);

/* Call it when the newest slot is held, for whatever reason. */
void eviction_note_held(struct lane *lane, const struct slot *newest);

/* True if the oldest slot, which is not settled, has to leave now. */
bool eviction_is_due(const struct lane *lane, const struct slot *oldest,
                     const struct lane_env *env);

/* The oldest slot leaves the window. */
void eviction_run(struct lane *lane, struct lane_env *env);

/* Notes the error of a record that has left, if it has one. Its deferred line is repeated with
 * its first error, with another cause, with a long wait, and after a retry by hand. */
void eviction_note_error(struct lane *lane, struct slot *slot, struct deferral *d,
                         struct lane_env *env);
