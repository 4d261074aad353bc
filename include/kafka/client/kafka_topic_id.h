#pragma once

struct rd_kafka_conf_s;

/* librdkafka 2.5 to 2.9 (Debian 13 has 2.8) damages its memory when a topic is deleted and created
 * again between two answers about it: the entry of the old topic is freed and stays in an index
 * (fixed in 2.10, confluentinc/librdkafka#4970). After the next answer the process crashes, or the
 * consumer loses its partitions for good. No call repairs that: the program has to start again
 * before the next answer comes, which takes up to topic.metadata.refresh.interval.ms. */

/* Makes such a client log its topics' ids. */
void kafka_topic_id_watch(struct rd_kafka_conf_s *conf);

/* Reads a message of librdkafka's log. From any thread. Returns true if it is only for this. */
bool kafka_topic_id_read(int level, const char *text);

/* True from the moment on when a topic of any client in this process was replaced. */
bool kafka_topic_id_has_changed(void);

/* The same, but not for the topic that was set apart. Name that one before any client exists. */
bool kafka_topic_id_may_concern_orders(void);
void kafka_topic_id_set_apart(const char *topic);
