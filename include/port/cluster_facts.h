#pragma once

#include <stddef.h>

#include "base/err.h"

/* What a redrive must know about the Kafka to which it writes. A port, which
 * kafka/onlooker/kafka_cluster_facts.c implements. Both functions wait for the answer. */
struct cluster_facts {
    void *self;
    /* Copies the id of the cluster, or "" if it has none. Returns 0, or -1 with `e` if Kafka does
     * not answer. */
    int (*read_id)(void *self, char *id, size_t size, struct err *e);
    /* True if cleanup.policy of the topic has `compact`. False if Kafka does not tell. */
    bool (*is_compacted)(void *self, const char *topic);
};
