#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/arena.h"
#include "base/strbuf.h"
#include "order/order_detect.h"
#include "port/cluster.h"
#include "record/trace_line.h"
#include "trace/order_ids.h"
#include "trace/sample.h"

/* What discovery has found out about a cluster, and the rules by which it decides. discover.c reads
 * the cluster and applies them in turn. All functions here are pure. */

/* Why a topic is taken for a retry or dead letter topic. */
enum copy_evidence {
    COPY_BY_NAME,
    COPY_BY_VALUES,  /* its records repeat or wrap those of the source */
    COPY_BY_HEADERS, /* its records name their origin */
};

struct found_topic {
    const char *name;
    struct cluster_range *ranges; /* one for each partition */
    size_t partition_count;
    const char *problem; /* why it was not read, or not all of it; else NULL */
    struct sample sample;

    bool is_traced;
    enum topic_role role;
    struct id_match match; /* of a topic with orders, or of one that is left out */

    /* Of a topic with orders. The guess borrows from the detector. */
    struct order_detect *detect;
    struct order_guess guess;

    /* Of a retry or dead letter topic. */
    enum copy_evidence evidence;
    const struct found_topic *source; /* NULL if there are several, or if it is not known */
    const char *service;              /* the group in its name, or NULL */
};

struct found_group {
    const struct cluster_group *group;
    int64_t behind_ms; /* set if it has no members and is far behind; else 0 */
};

/* Begins zeroed. */
struct discovery {
    struct arena arena;
    struct found_topic *topics; /* sorted by name, without those of Kafka itself */
    size_t topic_count;
    struct found_group *groups;
    size_t group_count;
    bool lacks_groups;         /* a broker did not list its groups */
    struct found_topic *start; /* whose ids are the orders; NULL: no orders were found */
    struct order_ids ids;
};

void discovery_release(struct discovery *d);

struct found_topic *discovery_find_topic(const struct discovery *d, const char *name);

/* True if the group has commits on the topic, or is assigned to it. */
bool discovery_group_reads(const struct cluster_group *g, const char *topic);

/* True if the group reads a topic with orders and is not to be ignored. */
bool discovery_is_service(const struct discovery *d, const struct found_group *g);

/* Patterns for the groups that are never services; the list ends with NULL. */
extern const char *const discovery_ignored_groups[];

/* Returns how much the names in a topic speak for orders: 0 if they do not. A weak start counts
 * only if another topic has its ids. */
#define DISCOVERY_WEAK_START 1
int discovery_start_score(const struct found_topic *t);

/* Returns the field that identifies the orders of a topic, or NULL. `by_name` is the field whose
 * name says so, or NULL; `status` is the path of the status, or NULL. The values may overrule the
 * name: "id" is often the id of an event. */
const struct sample_field *discovery_choose_id(const struct discovery *d,
                                               const struct found_topic *t,
                                               const struct sample_field *by_name,
                                               const char *status);

/* Returns how many other topics have the values of this field as ids. */
size_t discovery_count_joins(const struct discovery *d, const struct found_topic *t,
                             const struct sample_field *id);

/* Decides about all other topics, once `start` and `ids` are set: which have the same orders, and
 * which have copies of their records. */
void discovery_follow_orders(struct discovery *d);

/* Finds the services in the names of retry and dead letter topics, and tells the two kinds apart.
 * The groups must be known. */
void discovery_explain_copies(struct discovery *d);

bool discovery_has_schemas(const struct discovery *d);

/* Appends the settings of a trace as YAML, with a comment on each guess. `connection` is the YAML
 * of the other sections. */
void discovery_print(const struct discovery *d, const char *connection, struct strbuf *yaml);

/* Appends a line such as "3 topics with orders, 3 services, 2 dead letter topics". */
void discovery_summarize(const struct discovery *d, struct strbuf *out);

/* Appends lines that say what the cluster has, for a discovery that found no orders. */
void discovery_explain_failure(const struct discovery *d, struct strbuf *out);
