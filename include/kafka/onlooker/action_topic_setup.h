#pragma once

#include "kafka/client/kafka_ask.h"

/* What tracker.actions_topic has to be like. These functions block for some seconds at most. */

#define ACTION_TOPIC_COMPACTED \
    "is compacted, so a new tracker would miss actions; set its cleanup.policy to delete"

/* Returns for how long it must keep its records: as long as the dead letter topic, and at least for
 * the longest pause. `is_known` is false if that topic gives no such time. */
struct kafka_cleanup action_topic_needed_cleanup(rd_kafka_t *rk, const struct config *cfg);

/* Creates it with one partition. If the broker refuses our retention, it gets the broker's default.
 * With `is_dry`, the broker only checks the request. Returns 0, or the error, with a text in
 * `why`. */
rd_kafka_resp_err_t action_topic_create(rd_kafka_t *rk, const struct config *cfg, bool is_dry,
                                        char *why, size_t size);
