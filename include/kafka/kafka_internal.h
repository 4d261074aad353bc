#pragma once

/* What the Kafka files of this room share. Only this header includes librdkafka. */

#include <librdkafka/rdkafka.h>
#include <stdatomic.h>
#include <stdbool.h>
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

/* Creates a configuration from the properties of all our clients, then those of `role`, then the
 * user's. Returns NULL with ERR_USAGE when one of the user's is unknown, invalid or fixed. The
 * caller owns it until rd_kafka_new takes it. */
rd_kafka_conf_t *kafka_conf_new(const struct config *cfg, const struct kafka_property *role,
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

/* Returns the value of the property `name` as a number, 0 when it is none. */
int64_t kafka_conf_number(const rd_kafka_conf_t *conf, const char *name);

/* ---- clients and their login: kafka_login.c ---- */

/* Checks the settings of OAuth tokens, and prepares for them. Returns 0, or -1 with ERR_USAGE. */
int kafka_login_prepare(rd_kafka_conf_t *conf, const struct config *cfg, struct err *e);

/* Creates a client, and takes `conf`. Returns NULL with ERR_USAGE when librdkafka refuses it. */
rd_kafka_t *kafka_new(rd_kafka_type_t type, rd_kafka_conf_t *conf, struct err *e);

/* Destroys a client in an async call, without closing a consumer first. This can take long; before
 * librdkafka 2.1.0 it never ends if a topic was recreated (#4187). Returns the call, which writes
 * to `wake_fd` when it is done, or NULL when no thread can be created. */
struct async_call *kafka_destroy(rd_kafka_t *rk, int wake_fd);

/* Gives the client the user name and password as they were last read (config/config.h). New
 * connections use them; open ones stay. */
void kafka_renew_login(rd_kafka_t *rk, const struct config *cfg);

/* Wakes the client's broker threads, which may sleep for a second although there is work. */
rd_kafka_error_t *kafka_wake_brokers(rd_kafka_t *rk);

/* Makes `queue` write to the eventfd `wake_fd` when an event arrives; -1: does nothing. */
void kafka_wake_on(rd_kafka_queue_t *queue, int wake_fd);

/* ---- questions: kafka_ask.c ---- */

/* Milliseconds until `deadline` on the monotonic clock, at least 1. */
int kafka_left_ms(int64_t deadline);

/* Makes a consumer for a few questions, of any thread. It logs nothing: only the flow thread may
 * write to the log. Takes `conf`, which may be NULL with `e`. Returns NULL with `e` on an error. */
rd_kafka_t *kafka_helper_new(rd_kafka_conf_t *conf, struct err *e);

/* Makes such a consumer that asks for the commits of `group`, or reads partitions that it assigns
 * to itself, and never joins. Returns NULL with `e`. */
rd_kafka_t *kafka_guest_new(const struct config *cfg, const char *group, struct err *e);

/* Whether this user lacks a permission for the topic, the group or the cluster. */
bool kafka_is_denied(rd_kafka_resp_err_t err);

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

/* Fills `list` with the offsets and texts that the client's group has committed, offset -1 where
 * there is none. Waits up to `timeout_ms`. Returns 0, or the first error. */
rd_kafka_resp_err_t kafka_read_commits(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int timeout_ms);

/* What brokers say about a group in time, or NULL. Free it with rd_kafka_group_list_destroy. */
const struct rd_kafka_group_list *kafka_ask_group(rd_kafka_t *rk, const char *group,
                                                  int timeout_ms);

/* Writes the members of the group, such as "order-tracker on 10.0.0.5", without the one with the id
 * `us`. Returns false if that is not among them. */
#define KAFKA_MEMBERS_SIZE 120
bool kafka_name_members(const struct rd_kafka_group_list *list, const char *us,
                        char out[KAFKA_MEMBERS_SIZE]);

/* Copies the cluster's id, or "" while it is not known. */
void kafka_cluster_id(rd_kafka_t *rk, char *id, size_t size);

/* Returns how long Kafka keeps the records of the topic. INT64_MAX: for ever, or this user may not
 * know it (DESCRIBE_CONFIGS). Blocks for some seconds at most. */
int64_t kafka_read_retention(const struct config *cfg);

/* The type of a local list that is destroyed when its block ends: LOCAL_LIST *list = ...; */
#define LOCAL_LIST __attribute__((cleanup(kafka_drop_list))) rd_kafka_topic_partition_list_t

/* Destroys `*list`, which may be NULL, and sets it to NULL. */
void kafka_drop_list(rd_kafka_topic_partition_list_t **list);

/* ---- all records of a topic: kafka_scan.c ---- */

/* Reads a topic up to its end. The caller sets the first part. */
struct kafka_scan {
    rd_kafka_t *rk; /* of kafka_guest_new */
    const char *topic;
    int64_t since_ms; /* it begins with the first record since then, */
    int64_t newest;   /* or, if this is not 0, with so many before the end of the topic */
    void (*take)(void *ctx, struct message *m);
    void *ctx;
    rd_kafka_topic_partition_list_t *position; /* after what was read; NULL: it begins */
    struct arena arena;                        /* for the headers of one record */
};

/* Passes each record to `take`, from where the last call came to, up to the end that the topic has
 * when the call begins. Blocks while records come, but not for `timeout_ms` without one. */
rd_kafka_resp_err_t kafka_scan(struct kafka_scan *s, int timeout_ms);

/* Frees all, also `rk`. */
void kafka_scan_release(struct kafka_scan *s);

/* ---- partitions and records: kafka_consumer.c ---- */

/* For bsearch in an array of structs that begin with the number of a partition, an int32_t. */
int kafka_compare_partition(const void *partition, const void *p);

/* Makes the client add one to `*changes`, from any thread, whenever Kafka may have replaced the log
 * of a partition: when it connects, or asks for metadata. */
void kafka_count_changes(rd_kafka_conf_t *conf, atomic_uint *changes);

/* Returns the record in `m`, which is its handle and owns its bytes. */
struct message kafka_message(const char *topic, rd_kafka_message_t *m);

/* Gives such a record its `headers`, with the array in the arena. */
void kafka_read_headers(struct message *m, struct arena *arena);
