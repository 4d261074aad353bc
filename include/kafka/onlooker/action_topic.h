#pragma once

#include "config/config.h"
#include "port/action_topic.h"

/* tracker.actions_topic in Kafka. It connects when it is first used, and logs nothing. */
struct kafka_action_topic;

/* Borrows `cfg`. With kafka.create_topics, it creates the topic if that is missing at first. */
struct kafka_action_topic *action_topic_new(const struct config *cfg);
struct action_topic action_topic_port(struct kafka_action_topic *t);
void action_topic_free(struct kafka_action_topic *t);

/* Only does that, for producer --init. Returns 1 if it has created the topic, 0 if that exists, or
 * -1 with `e`. */
int action_topic_prepare(const struct config *cfg, struct err *e);
