#pragma once

#include <stddef.h>

#include "base/array.h"
#include "base/strbuf.h"
#include "settings/settings.h"

/* The section `trace` of the settings: the topics that a trace reads, and the groups that it leaves
 * out or adds. config/trace_section.h reads it. */

enum topic_role {
    TOPIC_ORDERS,      /* its records are the events of orders */
    TOPIC_RETRY,       /* its records are copies that a service will try again */
    TOPIC_DEAD_LETTER, /* its records are copies that a service has refused */
};
#define TOPIC_ROLE_COUNT (TOPIC_DEAD_LETTER + 1)

struct trace_names {
    char **items;
    size_t count;
};

#define TRACE_LIST_SIZE 2000 /* of the statuses of one list as a text, with ", " between them */

/* A text is "" if it is not set. */
struct trace_topic {
    char *name;
    enum topic_role role;
    char *origin; /* where the settings name it: "FILE:LINE" */

    /* Of a topic with orders. */
    enum order_kind format;
    const char *paths[ORDER_PATH_COUNT];
    bool total_in_cents;
    enum minor_units minor_units;
    char *message_type; /* for Protobuf with a descriptor file */
    char *status;       /* of the records that have none at the path */
    char *follows;      /* the topic on which an order always is before it comes to this one */
    bool ignore_leading_zeros;          /* of an id that has only digits */
    bool ignore_key;                    /* it does not stand in for an id that a record lacks */
    bool sets_status;                   /* false: its records are no steps of an order */
    bool has_final;                     /* `final` replaces the known words, even if it is empty */
    struct trace_names final;           /* the statuses that finish an order on this topic */
    struct trace_names done, failed;    /* these finish it, too, and say how */
    struct trace_names failed_attempts; /* these fail it only until it gets further */

    /* Of the other topics. */
    char *source;  /* the topic with orders whose records are copied to this one */
    char *service; /* the group that writes the copies */
};

/* A correction of the endings on one topic. Only `name`, `sets_status` and the lists count. Without
 * a name, the lists are order.done, order.failed and order.final_statuses. */
struct lists_change {
    struct trace_topic before, after;
};

#define CONFIRMED_MAX 100 /* statuses of one topic */
#define CONFIRMED_ANY "*" /* in place of them: no status of the topic is new */

/* One entry of `confirmed_statuses`. Its topic may have left the settings since. */
struct confirmed_statuses {
    char *topic;
    struct trace_names names;
};

/* What a confirmation makes of one entry. */
struct confirmed_change {
    const char *topic;
    struct trace_names before, after;
};

struct trace_settings {
    struct trace_topic *topics; /* of all roles, in the order of the file */
    size_t topic_count;
    struct trace_names ignore_topics; /* patterns with * and ?: never taken up, and never new */
    struct trace_names empty_topics;  /* at discovery; they count as new once they have records */
    struct trace_names ignore_groups; /* patterns */
    struct trace_names groups;        /* asked for by name, even if a pattern ignores them */
    bool has_guessed_endings;         /* `endings: guessed` */
    bool tolerates_skew;              /* see story/story_sort.c */
    ARRAY(struct confirmed_statuses) confirmed;
};

/* Adds a topic of JSON whose texts are all "", and returns it. The next call may move it. */
struct trace_topic *trace_settings_add(struct trace_settings *s, const char *name,
                                       enum topic_role role, const char *origin);

/* Returns the topic of that name, whatever its role, or NULL. */
const struct trace_topic *trace_settings_find(const struct trace_settings *s, const char *name);

/* Returns the entry of a topic in `confirmed_statuses`, or NULL. */
const struct trace_names *trace_settings_find_confirmed(const struct trace_settings *s,
                                                        const char *topic);

/* Adds the statuses that are not new on a topic to `out`. A topic without an entry often replaces
 * another one, so it gets the statuses of all entries. Returns false without that setting. */
bool trace_settings_add_confirmed(const struct trace_settings *s, const char *topic,
                                  struct trace_names *out);

/* True if `ignore_groups` matches the group and `groups` does not name it. */
bool trace_settings_ignores(const struct trace_settings *s, const char *group);

/* Frees what the struct owns and zeroes it. Accepts a zeroed struct. */
void trace_settings_release(struct trace_settings *s);

/* Adds a copy of the `len` bytes at `name`. */
void trace_names_add(struct trace_names *names, const char *name, size_t len);
void trace_names_add_once(struct trace_names *names, const char *name);

/* Adds the names of a list as base/list.h reads it, which may be NULL; and appends such a list. */
void trace_names_split(struct trace_names *names, const char *list);
void trace_names_join(const struct trace_names *names, struct strbuf *out);

bool trace_names_has(const struct trace_names *names, const char *name);

/* Returns the place of the first name that `known` lacks, or the number of names. */
size_t trace_names_find_new(const struct trace_names *names, const struct trace_names *known);

/* Their order does not matter. */
bool trace_names_are_same(const struct trace_names *a, const struct trace_names *b);

/* True if one of the names, taken as a pattern, matches. */
bool trace_names_match(const struct trace_names *patterns, const char *name);

void trace_names_release(struct trace_names *names);

/* Discovery ends the settings with comments about the topics that it has left out. This mark begins
 * them, and is part of the file's format: ending_settings_left_out looks for it. */
#define TRACE_LEFT_OUT "Left out"
