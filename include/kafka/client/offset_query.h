#pragma once

#include <stddef.h>

#include "kafka/client/kafka_internal.h"
#include "kafka/client/offset_probe.h"
#include "port/source.h"
#include "record/commits/commit_text.h"

/* Asks for the offsets of a topic's partitions: what the group has committed, and what the broker
 * holds. In librdkafka 2.0.2 all calls for this block, and a consumer must be polled meanwhile: so
 * they are made in an async call, one query at a time. */
struct offset_query;

struct offset_answer {
    rd_kafka_resp_err_t err;                          /* why not everything is known, or 0 */
    struct assigned_partition *partitions;            /* sorted by number; `initial` is -1 */
    const rd_kafka_topic_partition_list_t *committed; /* the same, with the texts of the commits */
    size_t count;                                     /* 0 when nothing is known */
    size_t unknown_count; /* how many have to wait, as for a leader; `low` and `high` are -1 */
    int topic_partitions; /* how many the topic has; 0: not known */
    /* Of a query for all partitions. Each is NULL if it is not known. */
    const struct rd_kafka_group_info *group;
    const char *member_id; /* of this client */
    const char *others;    /* the other members, such as "order-tracker on 10.0.0.5" */
};

/* `rk`, `probe` and `group` are borrowed; with NULL for `probe` nothing is checked, and with NULL
 * for `group` its members are not asked for. `group` has to stay until the process ends, as a query
 * may outlive its caller. The eventfd `wake_fd` is written to when an answer arrives. */
struct offset_query *offset_query_new(rd_kafka_t *rk, struct offset_probe *probe, const char *topic,
                                      const char *group, int wake_fd);

/* Starts a query for `partitions` (NULL: all partitions of the topic), or returns the answer of the
 * one in progress; NULL while there is none. Never waits. The answer is valid until the next call.
 * That call starts a new query, but not within half a second of one that failed or had a check.
 *
 * A partition is checked (see `check` in struct source) if its `offset` in the list is 0 or more.
 * Its `opaque` then points to the record's timestamp_ms, or is NULL. */
struct offset_answer *offset_query_turn(struct offset_query *q,
                                        const rd_kafka_topic_partition_list_t *partitions);

/* Reads the text of a commit, see commit_text_read. `text` borrows from `commit`. */
enum commit_author offset_query_read(const rd_kafka_topic_partition_t *commit,
                                     const struct commit_text *here, struct commit_text *text);

/* Discards the answer of the query in progress. */
void offset_query_drop(struct offset_query *q);

/* Frees. Returns false when a query is in progress, see async_call.h. Accepts NULL. */
bool offset_query_free(struct offset_query *q);
