#pragma once

#include "kafka/client/kafka_internal.h"
#include "record/commits/commit_text.h"

/* How far somebody else's consumer group has come in a partition. That is its commit, unless a
 * tracker has deferred records: its commit then stays at the oldest of them. */

/* Returns true and fills `text` if the metadata of the commit has deferred offsets that fit this
 * commit and the cluster of `rk`. `text` borrows from `commit`. */
bool commit_position_read(rd_kafka_t *rk, const rd_kafka_topic_partition_t *commit,
                          struct commit_text *text);
