#pragma once

#include <stdatomic.h>

#include "kafka/client/kafka_client.h"
#include "port/cluster.h"

/* The reading half of the port `cluster`: partitions of any topics, fetched into one queue by a
 * consumer without a group. port/cluster.h describes the functions. */

struct reader_topic;

struct cluster_reader {
    struct kafka_client client;
    rd_kafka_queue_t *queue;
    struct reader_topic **topics; /* all that were ever started */
    size_t topic_count;
    bool may_search;          /* for the end of a damaged batch, in any partition */
    rd_kafka_message_t *held; /* the record that the caller has borrowed */
    struct arena headers;     /* of that record */
    atomic_uint changes;      /* see kafka_count_changes */
    int64_t served_ms;        /* when the callbacks were last served */
    size_t taken_bytes;       /* since the broker threads were last woken */
};

/* `r` is zeroed, and must not move. Returns 0, or -1 with ERR_USAGE. */
int cluster_reader_open(struct cluster_reader *r, const struct config *cfg, bool is_tuned,
                        const struct log *log, struct err *e);

void cluster_reader_start(struct cluster_reader *r, const char *topic, int32_t partition,
                          int64_t offset);
void cluster_reader_stop(struct cluster_reader *r, const char *topic, int32_t partition);
enum cluster_read cluster_reader_read(struct cluster_reader *r, struct message *m, int timeout_ms,
                                      struct err *e);

/* Stops all partitions and frees everything but client.rk, which the caller destroys. */
void cluster_reader_release(struct cluster_reader *r);
