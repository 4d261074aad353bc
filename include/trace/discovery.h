#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/arena.h"
#include "base/strbuf.h"
#include "order/order_detect.h"
#include "port/cluster.h"
#include "record/trace_line.h"
#include "trace/found_flow.h"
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

/* Why the records of a topic are no steps of an order. */
enum silence {
    SILENCE_NONE,
    SILENCE_ECHO,     /* it repeats one status after the steps of other topics */
    SILENCE_MESSAGES, /* its name or its fields speak of mails or the like */
    SILENCE_DETAILS,  /* it has no status, and its name speaks of items or the like */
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
    const char *paths[ORDER_PATH_COUNT]; /* as the settings have them; "" if unset */
    const struct sample_field *part;     /* the id of a payment, a parcel or the like; or NULL */
    size_t part_count, part_orders;      /* in the sample; 0 if replies have led to the part */
    const struct found_topic *request;   /* if it has no order ids: the topic whose parts it has */
    bool ignores_zeros;
    size_t with_several; /* records that have several orders */
    int64_t delay_ms;    /* after the start; see found_flow_delay_ms */
    size_t rank;         /* its place in the flow, from 1 */
    enum silence silence;

    /* Of a topic with other orders. */
    const struct found_topic *family; /* what the start is to ours, as dev.orders; or NULL */
    const char *objection;            /* why its equal ids are not ours, or NULL */
    const struct found_topic *rival;  /* if set, its name completes the objection */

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
    bool has_registry, has_descriptor; /* the user has given them; set by the caller */
    bool lacks_groups;                 /* a broker did not list its groups */
    struct found_topic *start;         /* whose ids are the orders; NULL: no orders were found */
    ARRAY(struct found_topic *) twins; /* the possible starts, one of each family */
    struct order_ids ids;
    struct found_flow flow;
    ARRAY(struct found_topic *) ranked; /* the topics with orders, in the order of the flow */
    bool is_cut; /* orders take longer than the time of which the events were read */
};

void discovery_release(struct discovery *d);

struct found_topic *discovery_find_topic(const struct discovery *d, const char *name);

/* True for a traced topic with orders. Accepts NULL. */
bool discovery_has_orders(const struct found_topic *t);

/* True if its name or its records suggest a retry or dead letter topic. */
bool discovery_may_have_copies(const struct found_topic *t);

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

/* ---- discovery_rivals.c ---- */

/* If the topics come in families, such as prod.orders and dev.orders, moves the start to the family
 * that is meant, and marks the others. If it cannot tell, there is no start, and `twins` has the
 * choices. */
void discovery_choose_family(struct discovery *d, bool is_start_given);

/* Gives an objection to the topics whose records contradict those of the start with the same
 * ids. */
void discovery_find_look_alikes(struct discovery *d);

/* The same for one topic that has its `match`. It also objects if the topic belongs to a topic with
 * an objection. Returns true if there is one. */
bool discovery_is_look_alike(const struct discovery *d, struct found_topic *t);

/* ---- discovery_parts.c ---- */

/* Traces the topics that have no order ids, but the ids of the parts on a traced topic. */
void discovery_join_replies(struct discovery *d);

/* Finds parts, numbers and spellings, and sets the `paths` of each topic with orders. It needs
 * their guesses. */
void discovery_choose_paths(struct discovery *d);

/* ---- discovery_flow.c ---- */

/* Ranks the topics, and decides which set no status and which steps are final. It needs the events
 * in `flow`, and the groups. */
void discovery_judge_flow(struct discovery *d, int64_t now_ms);

/* True if neither the records of the topic nor its name, such as order-shipped, give a status. */
bool discovery_lacks_status(const struct found_topic *t);

/* ---- discovery_print.c ---- */

/* Appends a name that comes from Kafka, printable and shortened. */
void discovery_add_name(struct strbuf *out, const char *name);

bool discovery_has_schemas(const struct discovery *d);

/* Appends the settings of a trace as YAML, with a comment on each guess. `connection` is the YAML
 * of the other sections. */
void discovery_print(const struct discovery *d, const char *connection, struct strbuf *yaml);

/* Appends a line such as "3 topics with orders, 3 services, 2 dead letter topics". */
void discovery_summarize(const struct discovery *d, struct strbuf *out);

/* Returns what to do about a topic whose records lack their schema, or NULL if they do not. */
const char *discovery_schema_advice(const struct discovery *d, const struct found_topic *t);

/* Appends lines that say what the cluster has, for a discovery that found no orders. */
void discovery_explain_failure(const struct discovery *d, struct strbuf *out);

/* ---- discovery_summary.c ---- */

/* Appends the usual steps of an order, and the final ones. */
void discovery_tell_flow(const struct discovery *d, struct strbuf *out);

/* Returns an order that has taken the usual steps, or NULL if no order was read. */
const struct found_order *discovery_example(const struct discovery *d);

/* Appends a line for each thing that a person should check. */
void discovery_tell_doubts(const struct discovery *d, struct strbuf *out);
