#pragma once

#include "config/config.h"
#include "port/cluster_facts.h"

/* Implements port/cluster_facts.h with a client that joins no group. It needs no permission, but
 * without DESCRIBE_CONFIGS no topic counts as compacted. */
struct kafka_cluster_facts;

/* Connects in the background. `group` is one that this user may read. All arguments are borrowed.
 * Never NULL: an error is reported by the first question. */
struct kafka_cluster_facts *kafka_cluster_facts_open(const struct config *cfg, const char *group,
                                                     int timeout_ms);
struct cluster_facts kafka_cluster_facts_port(struct kafka_cluster_facts *k);

/* Accepts NULL. */
void kafka_cluster_facts_close(struct kafka_cluster_facts *k);
