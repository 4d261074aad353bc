#pragma once

#include "kafka/client/kafka_internal.h"
#include "port/cluster.h"

/* Questions to the brokers about topics, offsets and groups. Most of them block. */

/* Milliseconds until `deadline` on the monotonic clock, at least 1. */
int kafka_left_ms(int64_t deadline);

/* Makes a consumer for a few questions, of any thread. It logs nothing: only the flow thread may
 * write to the log. Takes `conf`, which may be NULL with `e`. Returns NULL with `e` on an error. */
rd_kafka_t *kafka_helper_new(rd_kafka_conf_t *conf, struct err *e);
rd_kafka_t *kafka_helper_new_producer(rd_kafka_conf_t *conf, struct err *e);

/* Makes such a consumer that asks for the commits of `group`, or reads partitions that it assigns
 * to itself, and never joins. Returns NULL with `e`. */
rd_kafka_t *kafka_guest_new(const struct config *cfg, const char *group, struct err *e);

/* The same, with this isolation.level instead of the user's. */
rd_kafka_t *kafka_guest_new_isolated(const struct config *cfg, const char *group,
                                     const char *isolation, struct err *e);

/* The same, but it fetches only 8 MB ahead. Wake it when it runs dry: see kafka_wake_brokers. */
rd_kafka_t *kafka_guest_new_small(const struct config *cfg, const char *group, struct err *e);

/* The same, but it begins with kafka.broker, and not with the brokers of known_brokers.h. */
rd_kafka_t *kafka_guest_new_unguided(const struct config *cfg, const char *group, struct err *e);

/* Whether this user lacks a permission for the topic, the group or the cluster. */
bool kafka_is_denied(rd_kafka_resp_err_t err);

/* Returns a list of the partitions 0 to `count` - 1. */
rd_kafka_topic_partition_list_t *kafka_all_partitions(const char *topic, int count);

/* Returns the partitions of a topic that have a leader, with its id in `opaque`. */
rd_kafka_topic_partition_list_t *kafka_led_partitions(const struct rd_kafka_metadata_topic *topic);

/* Asks the brokers how many partitions a topic has, and waits up to `timeout_ms`. Returns 0, with
 * kafka_led_partitions in `*led` unless `led` is NULL, or the error. */
rd_kafka_resp_err_t kafka_ask_topic(rd_kafka_t *rk, const char *name, int timeout_ms,
                                    int *partitions, rd_kafka_topic_partition_list_t **led);

/* Sets each offset in `list` to that of the first record since `ms`, -1 if there is none. Instead
 * of a time, RD_KAFKA_OFFSET_BEGINNING or RD_KAFKA_OFFSET_END gives the first or the last offset;
 * the protocol accepts them. Waits up to `timeout_ms`. Returns 0, or the first error.
 * rd_kafka_query_watermark_offsets is no alternative: in 2.0.2 it exceeds its timeout. */
rd_kafka_resp_err_t kafka_find_offsets(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int64_t ms, int timeout_ms);

/* True for the errors with which a broker ends a search by time in a batch that it cannot parse. */
bool kafka_is_unsearchable(rd_kafka_resp_err_t err);

/* As kafka_find_offsets, but each element of `list` has its own time as its offset. Such an error
 * does not fail the call: it is set only in the elements that cannot be searched. */
rd_kafka_resp_err_t kafka_search_times(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int timeout_ms);

/* As kafka_search_times and kafka_find_offsets, for a caller to which too early an offset does no
 * harm. A partition that cannot be searched gets its first offset. */
rd_kafka_resp_err_t kafka_search_times_or_first(rd_kafka_t *rk,
                                                rd_kafka_topic_partition_list_t *list,
                                                int timeout_ms);
rd_kafka_resp_err_t kafka_find_offsets_or_first(rd_kafka_t *rk,
                                                rd_kafka_topic_partition_list_t *list, int64_t ms,
                                                int timeout_ms);

/* Fills `list` with the offsets and texts that the client's group has committed, offset -1 where
 * there is none. Waits up to `timeout_ms`. Returns 0, or the first error. */
rd_kafka_resp_err_t kafka_read_commits(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int timeout_ms);

/* There are two calls for groups, and neither can replace the other. Only kafka_ask_group finds a
 * group with group.protocol=streams. But it calls a group with group.protocol=consumer (KIP-848)
 * "Dead", and only kafka_list_groups has the state of that one. */

/* Compares two of struct cluster_group by their names, for qsort and bsearch. */
int kafka_compare_groups(const void *a, const void *b);

/* Does what `list_groups` in port/cluster.h describes, but lacks the groups with
 * group.protocol=streams. `options` may be NULL. */
int kafka_list_groups(rd_kafka_t *rk, const rd_kafka_AdminOptions_t *options, int timeout_ms,
                      struct arena *arena, struct cluster_group **groups, size_t *count,
                      struct err *e);

/* Returns what the brokers that answer in time say about a group, or NULL. Free it with
 * rd_kafka_group_list_destroy. */
const struct rd_kafka_group_list *kafka_ask_group(rd_kafka_t *rk, const char *group,
                                                  int timeout_ms);

/* Writes the members of the group, such as "order-tracker on 10.0.0.5", without the one with the id
 * `us`. Returns false if that is not among them. */
#define KAFKA_MEMBERS_SIZE 120
bool kafka_name_members(const struct rd_kafka_group_list *list, const char *us,
                        char out[KAFKA_MEMBERS_SIZE]);

/* Copies the cluster's id, or "" while it is not known. */
void kafka_cluster_id(rd_kafka_t *rk, char *id, size_t size);

/* When Kafka deletes the records of a topic. */
struct kafka_cleanup {
    int64_t retention_ms; /* INT64_MAX: never because of their age */
    bool compacts;
    bool is_known; /* Kafka has told the retention */
};

/* Blocks for some seconds at most. If Kafka does not tell, as without DESCRIBE_CONFIGS, the topic
 * seems to keep all its records. */
struct kafka_cleanup kafka_read_cleanup(rd_kafka_t *rk, const char *name);

/* The same for the retention that a new topic would get. `rk` must have had metadata. */
struct kafka_cleanup kafka_read_default_cleanup(rd_kafka_t *rk);

/* The same for kafka.topic, with a client of its own. */
struct kafka_cleanup kafka_read_own_cleanup(const struct config *cfg);

/* The type of a local list that is destroyed when its block ends: LOCAL_LIST *list = ...; */
#define LOCAL_LIST [[gnu::cleanup(kafka_drop_list)]] rd_kafka_topic_partition_list_t

/* Destroys `*list`, which may be NULL, and sets it to NULL. */
void kafka_drop_list(rd_kafka_topic_partition_list_t **list);
