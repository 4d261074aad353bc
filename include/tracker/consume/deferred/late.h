#pragma once

#include "tracker/consume/lane.h"

/* The attempts of deferred records. A record that is due gets a late slot: one that is in no
 * window. There it is decoded, attempted and given up like any other record. When it has to wait
 * again, only its deferral stays. When it is settled, it gets its late line at once.
 *
 *   window ---eviction_run----> deferral --due--> late slot --settled--> late line
 *                                  ^                  |
 *                                  +---- it fails ----+                                     */

/* Writes the lines of the late slots that are settled, and frees those that wait. */
void late_collect(struct lane *lane, struct lane_env *env);

/* Begins the attempts that are due in all lanes, starting with the lane `first`. Call it in each
 * turn, after the answers and before window_run. */
void late_run(struct lane *const *lanes, size_t count, size_t first, struct lane_env *env);

/* Makes the records due whose next rejection would be final. Returns false if there is none. */
bool late_call_rejected(struct lane *const *lanes, size_t count, const struct lane_env *env);

/* Returns the next deadline that is still to come, or INT64_MAX. */
int64_t late_due_ms(const struct lane *lane, const struct lane_env *env);

/* Kafka no longer has the records from this offset on. Each that is deferred, or is in the window,
 * becomes a dead letter at its next failure. If the new topic has fewer partitions, a deferred
 * record of a missing one can stay without an outcome until that partition has a record again. */
void late_mark_gone(struct lane *lane, struct lane_env *env, int64_t from);

/* Call it before the lane loses its copies, at a stop or a revocation. If Kafka may no longer have
 * the records, they get their last attempt now. */
void late_end_if_in_doubt(struct lane *lane, struct lane_env *env);

/* Forgets the deferred records whose offsets are not in `kept`, and abandons their attempts. */
void late_keep_only(struct lane *lane, struct lane_env *env, const struct deferred_set *kept);

/* Abandons all attempts in progress. The records stay deferred. */
void late_abandon(struct lane *lane, struct lane_env *env);
