#pragma once

#include "kafka/client/kafka_ask.h"
#include "kafka/client/topic_creation.h"

/* What tracker.actions_topic has to be like. These functions block for some seconds at most. */

#define ACTION_TOPIC_COMPACTED \
    "is compacted, so a new tracker would miss actions; set its cleanup.policy to delete"

/* Returns for how long it must keep its records: as long as the dead letter topic, and at least for
 * the longest pause. `is_known` is false if that topic gives no such time. */
struct kafka_cleanup action_topic_needed_cleanup(rd_kafka_t *rk, const struct config *cfg);

struct new_topic action_topic_describe(rd_kafka_t *rk, const struct config *cfg);
