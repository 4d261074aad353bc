#pragma once

#include "tracker/consume/lane.h"

/* A lane takes over the deferred records of its partition. Their offsets come from the journal and
 * the commit (inheritance.h), and their bytes from Kafka: the lane reads from the oldest one on,
 * and passes over the finished records up to its start. Each gets a line on the way, before any new
 * record does. So a journal never has a line that lies beyond a deferred record which it lacks. */

/* True if the lane has to care about deferred records at this start. */
bool takeover_is_needed(const struct lane *lane, const struct lane_env *env,
                        const struct placement_facts *f);

/* Call it when the placement is decided. If Kafka has replaced deferred records, those in memory
 * get a last attempt, and the others are recorded as lost. Returns true while the start has to wait
 * for that, since their offsets will then mean other records. */
bool takeover_ends_lost(struct lane *lane, struct lane_env *env, const struct placement_facts *f);

/* The lane starts: call it before the line about the start, and before the placement is reset.
 * Returns the offset from which the lane has to read. */
int64_t takeover_begin(struct lane *lane, struct lane_env *env, const struct placement_facts *f);

/* The source has no record before this offset any more. Deferred records there are lost. */
void takeover_reach(struct lane *lane, struct lane_env *env, int64_t offset);

/* The same for the records up to the end of a damaged range. */
void takeover_pass_damage(struct lane *lane, struct lane_env *env, const struct damaged_range *d);

/* True if the record at this offset, which the lane has reached, is finished already. */
bool takeover_is_finished(const struct lane *lane, int64_t offset);

/* The slot has the deferred record that the lane has reached. */
void takeover_accept(struct lane *lane, struct slot *slot);
