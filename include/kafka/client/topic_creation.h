/* Creates a topic, or asks Kafka whether it would. Each of our topics is created here. */
#pragma once

#include "base/time_units.h"
#include "kafka/client/kafka_client.h"

/* Long enough to repair an order after a holiday. Without a limit, personal data would stay for
 * ever. */
#define TOPIC_RETENTION_MS (30 * DAY_MS)

#define TOPIC_KEEPS_DEFAULT                                                                     \
    "Kafka has refused a retention of 30 days or more, so the topic has Kafka's default; deal " \
    "with refusals within that time, or raise its retention.ms"

struct new_topic {
    const char *name;
    int partitions;
    int replicas;         /* 0: three, or one for each broker of a smaller cluster */
    int64_t retention_ms; /* 0: Kafka's defaults; else also cleanup.policy=delete */
    bool is_dry;          /* Kafka only checks the request */

    /* Set by topic_create, which also sets `replicas` to what it has asked for last. */
    bool lacks_retention; /* Kafka has refused `retention_ms` */
    char why[1024];       /* Kafka's text; "" if no answer came */
};

/* Describes kafka.topic or dlq.topic. For the latter, it asks Kafka, for some seconds at most. */
struct new_topic topic_describe(rd_kafka_t *rk, const struct config *cfg, const char *name);

/* Waits up to ten seconds for each answer. If `rk` belongs to a `client`, that wait is
 * kafka_client_await; otherwise pass NULL. After a creation, the call also waits about ten seconds
 * at most until one broker lists the topic. Returns the error, or 0 if the controller has confirmed
 * the request, even if no broker lists the topic yet. */
rd_kafka_resp_err_t topic_create(rd_kafka_t *rk, struct kafka_client *client, struct new_topic *t);
