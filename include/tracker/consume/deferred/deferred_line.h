#pragma once

/* When a deferred record gets a line. One for each attempt would fill the disk, so the line is only
 * repeated with news: the first error, another cause, a long wait, a retry by hand, a doubt, or
 * another reason for being pending. */

#include "tracker/consume/lane.h"

/* True if the end of the lane leaves the slot's request without its response. */
bool deferred_line_is_cut_off(const struct lane *lane, const struct slot *slot,
                              const struct lane_env *env);

/* Writes the line of a record that leaves its window, and returns its copy for the waitlist. */
struct deferral *deferred_line_write_first(struct lane *lane, struct slot *slot,
                                           struct lane_env *env);

/* Call it in each turn for a late slot that is not settled. */
void deferred_line_update(struct lane *lane, struct slot *slot, struct lane_env *env);
