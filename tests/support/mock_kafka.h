#pragma once

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include "base/clock.h"
#include "config/config.h"
#include "record/message.h"

/* Kafka in this process: librdkafka's mock cluster with one broker, and settings that point to it.
 * Each rebalance of a group takes session.timeout.ms - 1000. A partition keeps 5 MiB. */
struct mock_kafka {
    rd_kafka_t *rk; /* owns the cluster */
    rd_kafka_mock_cluster_t *cluster;
    rd_kafka_t *writer; /* for mock_kafka_write; NULL until its first call */
    struct config cfg;
};

#define MOCK_PRODUCE          0
#define MOCK_FETCH            1
#define MOCK_LIST_OFFSETS     2
#define MOCK_METADATA         3
#define MOCK_OFFSET_COMMIT    8
#define MOCK_OFFSET_FETCH     9
#define MOCK_FIND_COORDINATOR 10
#define MOCK_JOIN_GROUP       11
#define MOCK_HEARTBEAT        12
#define MOCK_CREATE_TOPICS    19
#define MOCK_INIT_PRODUCER    22

#define MOCK_TURN_MS     1000   /* limit for one turn of a loop; ten times the expected time */
#define MOCK_PATIENCE_MS 120000 /* limit for what happens soon, even on the slowest machine */

/* Repeats `step` until `condition` is true. Fails the test after MOCK_PATIENCE_MS. */
#define MOCK_WAIT(condition, step)                               \
    do {                                                         \
        int64_t give_up_ms_ = clock_now_ms() + MOCK_PATIENCE_MS; \
        while (!(condition)) {                                   \
            if (clock_now_ms() > give_up_ms_)                    \
                fail_msg("timed out: %s", #condition);           \
            step;                                                \
            usleep(2000);                                        \
        }                                                        \
    } while (0)

void mock_kafka_open(struct mock_kafka *m);
void mock_kafka_close(struct mock_kafka *m);

void mock_kafka_set(struct mock_kafka *m, const char *key, const char *value);
void mock_kafka_create(struct mock_kafka *m, const char *topic, int partitions);

/* Sets short times for the members of a group. */
void mock_kafka_set_group_times(struct mock_kafka *m);

/* Answers one future request of this kind with `err`, `delay_ms` late. Several calls apply to one
 * request each, in order. */
void mock_kafka_delay(struct mock_kafka *m, int16_t api_key, int delay_ms, rd_kafka_resp_err_t err);

/* Leaves the next `count` requests of this kind without an answer. */
void mock_kafka_ignore(struct mock_kafka *m, int16_t api_key, int count);

/* With false, leaves all requests without an answer; with true, answers those on new
 * connections. */
void mock_kafka_answer(struct mock_kafka *m, bool does);

/* Writes one record and waits until the broker has acknowledged it. */
void mock_kafka_write(struct mock_kafka *m, const char *topic, int32_t partition, const char *key,
                      const char *value, size_t value_len, const struct header *headers,
                      size_t header_count);

/* All records of a topic, in order within each partition. Release the list with
 * mock_kafka_release. */
struct mock_records {
    rd_kafka_message_t **list;
    size_t count;
};

struct mock_records mock_kafka_read(struct mock_kafka *m, const char *topic, int partitions);
void mock_kafka_release(struct mock_records *records);

/* Like kafka_consumer_close, which waits only for a second. Some versions of librdkafka need
 * longer. */
struct kafka_consumer;
void mock_kafka_close_consumer(struct kafka_consumer *c);

/* Returns the offset that the group has committed, or -1. */
int64_t mock_kafka_committed(struct mock_kafka *m, const char *topic, int32_t partition);
