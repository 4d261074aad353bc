#pragma once

#include "kafka/client/kafka_internal.h"
#include "record/commits/commit_text.h"

/* How far somebody else's consumer group has come in a partition. That is its commit, unless a
 * tracker has deferred records: its commit then stays at the oldest of them. */

/* Fills `text`, which borrows from `commit`. It is zeroed unless the metadata fits this commit and
 * the cluster of `rk`. Returns true if it has deferred offsets. */
bool commit_position_read(rd_kafka_t *rk, const rd_kafka_topic_partition_t *commit,
                          struct commit_text *text);
