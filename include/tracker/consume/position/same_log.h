#pragma once

#include <stdbool.h>

#include "port/journal.h"
#include "port/source.h"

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

struct lane;
struct lane_env;

/* What is known of a lane's log. */
struct same_log {
    struct record_mark last; /* the newest record at the last check; offset -1: none */
    bool is_last_there;      /* this check has found it; the newest one follows */
    bool is_replaced;        /* the lane begins again when it is idle */
    struct record_mark lost; /* the record by which that was found */
    bool is_asking;          /* the source has no answer yet: it needs turns */
    int unanswered;          /* probes without an answer since the last answer */
    /* Compaction may have removed the last record that was taken. Then the partition has begun
     * again once, and is the same log as long as this record is the next one there. */
    struct record_mark compacted;
    struct record_mark after_compacted;
};

/* The check of a lane that begins. `before` is that of the partition's last lane, or zeroed. */
struct same_log same_log_begin(const struct same_log *before);

/* Returns false if the lane must not be read now: see above. Call it before each reading. */
bool same_log_check(struct lane *lane, struct lane_env *env, const struct journal_port *j);
