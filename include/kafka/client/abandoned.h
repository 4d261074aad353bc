#pragma once

#include <stdint.h>

#include "base/array.h"
#include "kafka/client/kafka_internal.h"

/* Kafka clients that nobody uses any more, but that cannot be destroyed: a thread still waits for
 * one of their answers, or librdkafka might abort. Such a client goes on queueing its statistics,
 * which would take hundreds of megabytes a day. Begins zeroed. */
struct abandoned {
    ARRAY(rd_kafka_queue_t *) queues; /* the main queue of each client */
    int64_t due_ms;                   /* monotonic: when they are emptied again */
};

/* The client stays until the process ends. None of its callbacks is called from here. */
void abandoned_add(struct abandoned *a, rd_kafka_t *rk);

/* Empties the queues, at most once a second. Call it in each turn. */
void abandoned_serve(struct abandoned *a, int64_t now_ms);

/* Frees the list, and leaves the clients alone. */
void abandoned_release(struct abandoned *a);
