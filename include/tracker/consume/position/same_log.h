#pragma once

#include "port/journal.h"
#include "tracker/consume/lane.h"

/* Is it still the same log? Kafka may replace the log of a partition while it is read: the topic is
 * recreated, or a broker comes back with another disk. librdkafka then continues at the old offset,
 * in silence. So the last record that was taken is read once more from time to time:
 *
 * 1. The source knows when: source->must_check_log is true after a connection, new metadata or a
 *    pause. Until the check is done, nothing is fetched from the partition.
 * 2. same_log_check asks source->probe for the record that Kafka holds at that offset, in each
 *    turn until the answer is there, and gives the result to source->set_same_log.
 * 3. If the log was replaced, all records in progress get their lines. Then the source reports the
 *    partition with DOUBT_REPLACED, and placement.h decides where it starts again. */

/* The check of a lane that begins. `before` is that of the partition's last lane, or zeroed. */
struct same_log same_log_begin(const struct same_log *before);

/* Returns false if the lane must not be read now: see above. Call it before each reading. */
bool same_log_check(struct lane *lane, struct lane_env *env, const struct journal_port *j);
