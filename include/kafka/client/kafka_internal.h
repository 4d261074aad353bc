#pragma once

/* What the Kafka files of this room share. Only this header includes librdkafka. */

#include <librdkafka/rdkafka.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/async_call.h"
#include "base/clock.h"
#include "base/err.h"
#include "config/config.h"
#include "record/message.h"

/* Errors that newer versions of librdkafka report, and the header of 2.0.2 does not have. The
 * program may run with a newer library than it was built with. */
enum {
    /* Another record of the batch is invalid. */
    KAFKA_ERR_INVALID_DIFFERENT_RECORD = -138,
    /* With group.protocol=consumer, for a member that lost its partitions. */
    KAFKA_ERR_FENCED_MEMBER_EPOCH = 110,
    KAFKA_ERR_STALE_MEMBER_EPOCH = 113,
};

/* ---- configuration: kafka_conf.c ---- */

/* A librdkafka property that one of our clients sets: a row of a table that ends with {0}. */
struct kafka_property {
    const char *name;
    const char *value;
    bool is_fixed;    /* the delivery guarantee needs this value: the user may set no other */
    bool is_own;      /* ours replaces the user's value, which is for another client or for none */
    bool is_optional; /* ignored by a librdkafka that does not know it */
};

/* A row for each consumer that joins no group, and so has librdkafka's long session. The user's
 * value may be right for the tracker's session, and still be refused as too short for that one. */
#define KAFKA_WITHOUT_POLL_LIMIT                                            \
    {                                                                       \
        .name = "max.poll.interval.ms", .value = "86400000", .is_own = true \
    }

/* Creates a configuration from the properties of all our clients, then those of `role`, then the
 * user's. Returns NULL with ERR_USAGE when one of the user's is unknown, invalid or fixed. The
 * caller owns it until rd_kafka_new takes it.
 *
 * It leaves out the user's tuning of fetches, such as fetch.wait.max.ms. That is meant for a stream
 * of orders, and would stall a client that needs a few records within seconds. */
rd_kafka_conf_t *kafka_conf_new(const struct config *cfg, const struct kafka_property *role,
                                struct err *e);

/* The same with that tuning, for the one client that reads the orders of a tracker or a trace. */
rd_kafka_conf_t *kafka_conf_new_tuned(const struct config *cfg, const struct kafka_property *role,
                                      struct err *e);

/* Whether the user has set the property `name`. */
bool kafka_has_property(const struct config *cfg, const char *name);

/* Whether the user has set group.protocol=consumer (KIP-848). librdkafka then refuses
 * session.timeout.ms and heartbeat.interval.ms: the broker decides about them. */
bool kafka_has_new_protocol(const struct config *cfg);

/* Sets the property `name`. Returns 0, or -1 with an error of `kind` that does not show `value`. */
int kafka_conf_set(rd_kafka_conf_t *conf, const char *name, const char *value, enum err_kind kind,
                   struct err *e);

/* Copies the value of the property `name`, "" when it is unknown. What does not fit is cut off. */
void kafka_conf_get(const rd_kafka_conf_t *conf, const char *name, char *value, size_t size);

/* Returns the whole value, which the caller frees. A token or a key may have many kilobytes. */
char *kafka_conf_whole(const rd_kafka_conf_t *conf, const char *name);

/* Returns the value of the property `name` as a number, 0 when it is none. */
int64_t kafka_conf_number(const rd_kafka_conf_t *conf, const char *name);

/* ---- partitions and records: kafka_consumer.c ---- */

/* For bsearch in an array of structs that begin with the number of a partition, an int32_t. */
int kafka_compare_partition(const void *partition, const void *p);

/* Makes the client add one to `*changes`, from any thread, whenever Kafka may have replaced the log
 * of a partition: when it connects, or asks for metadata. Only kafka_new may call it. */
void kafka_count_changes(rd_kafka_conf_t *conf, atomic_uint *changes);

/* Returns the record in `m`, which is its handle and owns its bytes. */
struct message kafka_message(const char *topic, rd_kafka_message_t *m);

/* Gives such a record its `headers`, with the array in the arena. */
void kafka_read_headers(struct message *m, struct arena *arena);

/* True if `m` reports a damaged batch, which begins at m->offset. See damage_search.h. */
bool kafka_is_damage(const rd_kafka_message_t *m);

/* After a damaged batch, librdkafka may fetch a made-up offset, and the broker's refusal outlives a
 * stop of the partition. True if `m`, the first answer after a start at `start`, is such a refusal.
 * It may have ended the fetching, so start the partition once more. */
bool kafka_is_stale_refusal(const rd_kafka_message_t *m, int64_t start);

#define KAFKA_CLOSE_MS 1000

/* Destroys a client in an async call, without closing a consumer first. This can take long; before
 * librdkafka 2.1.0 it never ends if a topic was recreated (#4187). Returns the call, which writes
 * to `wake_fd` when it is done, or NULL when no thread can be created. */
struct async_call *kafka_destroy(rd_kafka_t *rk, int wake_fd);

/* The same, and waits for KAFKA_CLOSE_MS. `rk` may be NULL. Returns false if the client is still
 * there, so that what its callbacks use must stay. */
bool kafka_close(rd_kafka_t *rk);
