#pragma once

#include "kafka/kafka_internal.h"
#include "port/action_topic.h"

/* Asks who is in a consumer group. It blocks for some seconds at most. Returns 0, or -1 with `e`
 * unless the list is certainly complete. */
int group_members_list(rd_kafka_t *rk, const char *group, struct group_members *out, struct err *e);
