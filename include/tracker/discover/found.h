#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "base/strbuf.h"
#include "order/detect/order_detect.h"
#include "order/status/wait_estimate.h"
#include "port/cluster.h"
#include "record/lines/trace_line.h"
#include "tracker/discover/found_flow.h"
#include "tracker/discover/order_ids.h"
#include "tracker/discover/sample.h"

/* What discovery has found out about a cluster. Its stages (stages.h) fill it in. Pure. */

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
    const char *problem;      /* why it was not read, or not all of it; else NULL */
    bool has_damage;          /* a batch was left out, and the person has been told */
    const char *message_type; /* borrowed from the descriptor file, or NULL */
    struct sample sample;
    size_t with_action; /* records of the first glance that our trackers have sent to each other */
    bool is_of_actions; /* it is a tracker.actions_topic, and its sample is left empty */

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
    const struct found_topic *model;     /* if it is empty: the topic whose settings it gets */
    bool ignores_zeros, ignores_key;
    size_t with_several; /* records that have several orders */
    int64_t delay_ms;    /* after the start; see found_flow_delay_ms */
    size_t rank;         /* its place in the flow, from 1 */
    enum silence silence;
    const struct found_topic *follows; /* the setting of that name, or NULL */
    const struct found_topic *untimed; /* an earlier topic for whose sake it has no time_path */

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
/* A field that may give an order's kind. */
#define KIND_FIELDS_MAX 16
struct kind_field {
    const char *spelling;
    struct json_path path;
};

/* How long the orders of one kind have waited in one step. */
struct kind_wait {
    const struct found_step *step;
    const char *kind;
    int64_t median_ms;
    struct wait_sample sample;
};
struct kind_waits {
    struct kind_wait *items;
    size_t count, capacity;
};

struct discovery {
    struct arena arena;
    struct found_topic *topics; /* sorted by name, without those of Kafka itself */
    size_t topic_count;
    struct found_group *groups;
    size_t group_count;
    bool has_registry, has_descriptor; /* the user has given them; set by the caller */
    bool has_fields;                   /* likewise monitor.fields */
    bool keeps_no_values;              /* the journal will not; set by the caller */
    bool lacks_groups;                 /* a broker did not list its groups */
    struct found_topic *start;         /* whose ids are the orders; NULL: no orders were found */
    ARRAY(struct found_topic *) twins; /* the possible starts, one of each family */
    struct order_ids ids;
    struct found_flow flow;
    struct field_proposal fields;
    struct kind_field *kind_fields;
    size_t kind_field_count;
    const char *kind_name;              /* of the one among them that is chosen; may be NULL */
    struct kind_waits kind_waits;       /* by that one */
    ARRAY(struct found_topic *) ranked; /* the topics with orders, in the order of the flow */
    bool is_cut;         /* orders take longer than the time of which the events were read */
    bool shows_examples; /* for discovery_print; only a terminal gets values of orders */
};

void discovery_release(struct discovery *d);

/* Returns zeroed memory that lasts as long as `d`. */
void *discovery_make_array(struct discovery *d, size_t count, size_t size);

struct found_topic *discovery_find_topic(const struct discovery *d, const char *name);

/* True for a traced topic with orders. Accepts NULL. */
bool discovery_has_orders(const struct found_topic *t);

/* True if the group has commits on the topic, or is assigned to it. */
bool discovery_group_reads(const struct cluster_group *g, const char *topic);

/* True if the group reads a topic with orders and is not to be ignored. */
bool discovery_is_service(const struct discovery *d, const struct found_group *g);

/* Patterns for the groups that are never services; the list ends with NULL. */
extern const char *const discovery_ignored_groups[];
