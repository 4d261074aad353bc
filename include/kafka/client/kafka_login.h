#pragma once

#include "kafka/client/kafka_internal.h"

/* Creates clients, and gives them their login: a password or an OAuth token. */

/* The advice for each property with which a Java client logs in to Amazon MSK. */
#define KAFKA_LOGIN_JAVA_IAM                                                       \
    "this login with IAM is for Java only, set sasl.mechanism to OAUTHBEARER and " \
    "kafka.oauth_token_command instead "                                           \
    "(docs/reference/security.md#oauthbearer-over-tls-amazon-msk-with-iam)"

/* Checks the settings of OAuth tokens, and prepares for them. Returns 0, or -1 with ERR_USAGE. */
int kafka_login_prepare(rd_kafka_conf_t *conf, const struct config *cfg, struct err *e);

/* Creates a client, and takes `conf`. `changes` is for kafka_count_changes, or NULL. Returns NULL
 * with ERR_USAGE when librdkafka refuses it. */
rd_kafka_t *kafka_new(rd_kafka_type_t type, rd_kafka_conf_t *conf, atomic_uint *changes,
                      struct err *e);

/* Gives the client the user name and password as they were last read (config/config.h). New
 * connections use them; open ones stay. */
void kafka_renew_login(rd_kafka_t *rk, const struct config *cfg);

/* Wakes the client's broker threads, which may sleep for a second although there is work. */
rd_kafka_error_t *kafka_wake_brokers(rd_kafka_t *rk);

/* Makes `queue` write to the eventfd `wake_fd` when an event arrives; -1: does nothing. */
void kafka_wake_on(rd_kafka_queue_t *queue, int wake_fd);
