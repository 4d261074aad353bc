#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"

/* Connects to the cluster at start and creates missing topics. */

struct kafka_topic_state {
    const char *name;   /* borrowed from the settings */
    int partitions;     /* 0: the topic does not exist */
    bool is_hidden;     /* it cannot be created because it exists, but this user may not see it */
    bool was_created;   /* by this call, */
    int replicas;       /* and with so many */
    struct err refusal; /* why it could not be created, or ERR_NONE */
};

struct kafka_cluster {
    char id[64];                        /* "" when the broker sends none */
    struct kafka_topic_state topics[2]; /* orders, then dead letters if dlq.enabled */
    size_t topic_count;
};

enum kafka_admin_result {
    KAFKA_ADMIN_GOOD,
    KAFKA_ADMIN_WAITING,     /* no answer yet; `e` has the reason, if it is known */
    KAFKA_ADMIN_UNAVAILABLE, /* the same, and Kafka has been unavailable for a second or more */
};

/* One client. Keep it until the cluster has answered: a new one would have to connect again. */
struct kafka_admin;

/* Borrows `cfg` and `log`. Logs when Kafka is unavailable, with the reason, and when it is back.
 * Returns NULL with ERR_USAGE when librdkafka refuses the settings. */
struct kafka_admin *kafka_admin_open(const struct config *cfg, const struct log *log,
                                     struct err *e);

/* Waits up to `wait_ms` for the cluster's answer. As far as kafka.create_topics allows, it then
 * creates the missing topics, and waits up to ten seconds for each answer, or until a stop is
 * requested (base/stop.h). If no answer comes about the orders topic, it returns
 * KAFKA_ADMIN_WAITING, and the next call tries again. After KAFKA_ADMIN_GOOD `cluster` is filled;
 * kafka_admin_check returns for each topic whether it can be used. */
enum kafka_admin_result kafka_admin_turn(struct kafka_admin *a, int wait_ms,
                                         struct kafka_cluster *cluster, struct err *e);

/* Repeats kafka_admin_turn until it returns KAFKA_ADMIN_GOOD, then waits for the leaders of the
 * orders topic to answer too: the broker in kafka.broker may answer and still advertise addresses
 * that cannot be reached. Returns 0, or -1 with the reason in `e` after `timeout_ms`, when a stop
 * is requested, or, with `fails_early`, as soon as Kafka is unavailable and not merely slow. */
int kafka_admin_reach(struct kafka_admin *a, int64_t timeout_ms, bool fails_early,
                      struct kafka_cluster *cluster, struct err *e);

/* Returns 0 when the topic exists, or -1 with the reason in `e`. */
int kafka_admin_check(const struct kafka_topic_state *t, struct err *e);

/* Frees; accepts NULL. While a request is open nothing is freed: it still uses the memory. */
void kafka_admin_close(struct kafka_admin *a);
