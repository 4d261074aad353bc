#pragma once

#include "kafka/client/kafka_internal.h"

/* How many replicas a topic has, and how many our own topics need. */

/* Returns those of the partition with the fewest, since one that is being moved has additional
 * ones. Returns 0 for a topic without partitions. */
int replicas_count(const struct rd_kafka_metadata_topic *topic);

/* Asks for that number, and waits up to `timeout_ms`. It is 0 for a topic that does not exist, or
 * that this user may not see. Returns 0, or the error. */
rd_kafka_resp_err_t replicas_ask(rd_kafka_t *rk, const char *name, int timeout_ms, int *count);

/* Returns the replicas for each topic that we create. Orders wait while their dead letters or the
 * actions are unavailable, so those topics must survive what the orders survive. `of_orders` is 0
 * while kafka.topic does not exist. */
int replicas_needed(const struct config *cfg, int of_orders);
