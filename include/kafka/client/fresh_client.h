#pragma once

#include "config/config.h"

/* librdkafka reads a client certificate once, and before version 2.10 it keeps the old address of a
 * coordinator. So a running client may be stuck where a new process would not be. */

/* True if a client that needs Kafka lacks a broker, by its last check: kafka_client.c. */
bool kafka_client_is_any_stuck(void);

/* The caller sets the first two members, and zeroes the rest. It is never released, since a client
 * that could not be closed may still read it. */
struct fresh_client {
    const struct config *cfg;
    char cluster_id[64]; /* "": the program has not reached any cluster yet */

    bool has_reached;
    int64_t backoff_ms;   /* the longest pause of a client between two attempts to connect */
    struct config unread; /* `cfg`, without the secrets that it has read */
};

/* Connects as a new process would: through kafka.broker, and with the present certificates and
 * secrets. `has_reached` then says whether it has reached that cluster, the coordinator of the
 * group if there is one, and the leaders of the topics. It blocks, so use an async call. */
void fresh_client_try(void *fresh_client);
