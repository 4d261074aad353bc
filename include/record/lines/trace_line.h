#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/strbuf.h"
#include "order/order_format.h"
#include "record/commits/deferred_set.h"
#include "record/letters/explanation.h"
#include "record/lines/journal_line.h"
#include "settings/field_list.h"
#include "settings/trace_settings.h"

/* The lines that a trace writes into its journal, with their writer and their reader. They state
 * facts and decide nothing, so none of them has an outcome. docs/journal.schema.json describes
 * them.
 *
 *   trace.record   a record on a topic with orders
 *   trace.copy     a record on a retry or dead letter topic
 *   trace.group    where a consumer group is
 *   trace.topics   which topics the trace reads, and what they are for
 *
 * The last two describe a whole state, and each rotated file begins with them.
 *
 * The epoch of a partition counts how often its offsets have begun to mean other records, because
 * the topic was recreated or truncated. With it, a line can be understood without those before it.
 *
 * All functions are pure. */

/* Returns "orders", "retry" or "dead_letter". */
const char *topic_role_name(enum topic_role role);

/* ---- Records and copies ---- */

struct trace_record {
    int64_t timestamp_ms; /* of the line */
    struct message message;
    struct explanation explanation; /* of a dead letter */
    int32_t epoch;
    const struct order_facts *order; /* never NULL; zeroed if nothing could be read */
    const char *step;                /* the status of an order that has none; may be NULL */
    const char *error;               /* why the value cannot be read, or NULL; not for a copy */
    int64_t skipped;                 /* how many offsets right before this one hold no record */
    bool with_raw;                   /* write raw_message */
    bool with_order;                 /* write order_full, if the value is a JSON object */
    bool with_fields;                /* these two as in struct record_line */
    const struct field_list *fields;
};

/* What a copy is, and what it says about itself. A text that is not known is NULL. */
struct trace_copy {
    enum topic_role role; /* of the copy's own topic */
    const char *source;   /* the topic with orders that the settings give for the copy's topic */
    const char *service;  /* the group that the settings or the name of the copy's topic give */
    const char *topic;    /* the original topic, as the copy names it */
    int32_t partition;    /* likewise; -1 if it names none */
    int64_t offset;       /* likewise; -1 if it names none */
    const char *group;    /* likewise; for Kafka Connect, "connect-" and the connector's name */
    const char *error;
    const char *error_class; /* the class of the exception's cause */
    bool is_foreign;         /* it certainly belongs to a topic that is not traced */
    bool is_by_tracker;      /* one of our trackers has written it */
    /* The trace saw that the copy did not exist yet at this time, although its timestamp is older:
     * Kafka Connect and Streams give it that of the original. Otherwise 0. */
    int64_t written_after_ms;
    /* For the writer: the original value inside a wrapper, which is hashed instead of the copy's
     * own value; or NULL. */
    const char *wrapped;
    size_t wrapped_len;
};

/* Each writer appends one line and its newline. */
void trace_line_write_record(const struct trace_record *r, struct strbuf *out);
void trace_line_write_copy(const struct trace_record *r, const struct trace_copy *copy,
                           struct strbuf *out);

/* Reads a line of the kind TRACE_COPY. The texts are in `arena`. */
void trace_line_read_copy(const struct journal_line *line, struct arena *arena,
                          struct trace_copy *copy);

/* ---- Groups ---- */

/* An offset that is not known is -1. Ask Kafka for `first` before the commits, and for `end` after
 * them. Otherwise a busy group seems to have missed records, or to be beyond the end. */
struct trace_position {
    int64_t commit;
    int64_t first;
    int64_t end;
    int32_t epoch;
    /* Of a tracker whose commit stays at its oldest deferred record. */
    const char *deferred; /* the word of deferred_set_write; NULL: there are none */
    int64_t next;         /* with `deferred`: the position */
};

/* Returns the offset below which the group has finished or deferred each record, and fills the
 * empty set `deferred`. If the word cannot be read or does not fit, that offset is the commit. */
int64_t trace_position_read(const struct trace_position *p, struct deferred_set *deferred);

/* A member of a group that read only other topics while another member read this one. */
struct trace_neighbour {
    int64_t member;   /* a hash of its id; 0: there is none */
    int64_t since_ms; /* 0 once that has lasted longer than a deployment */
};

struct trace_group_topic {
    const char *name;
    int64_t first_seen_ms;                   /* when the trace first saw the group at this topic */
    const struct trace_position *partitions; /* all of the topic, by their numbers */
    size_t partition_count;
    bool is_left; /* the group has members, or had them, and none of them reads the topic */
    struct trace_neighbour neighbour;
};

/* A partition of one of a group's own internal topics in which records wait. */
struct trace_internal_place {
    const char *topic;
    int32_t partition;
    int64_t commit;
    int64_t since_ms; /* since when the trace has seen records wait behind this commit */
};

/* Why a group is no service any more. A line that is read has one of these pointers. */
extern const char trace_group_deleted[], trace_group_replaced[], trace_group_abandoned[],
    trace_group_ignored[];

struct trace_group {
    int64_t timestamp_ms;
    const char *name;
    int members; /* -1 if that is not known */
    /* The topics of the trace, of any role, at which the group has a commit or an assignment. */
    const struct trace_group_topic *topics;
    size_t topic_count;
    bool is_denied; /* Kafka refuses to describe the group: the offsets are the last known ones */
    int64_t idle_since_ms;   /* it has had no members and has committed nothing since; or 0 */
    const char *retired;     /* NULL for a service */
    const char *replaced_by; /* with trace_group_replaced: the group that runs instead */
    /* The offsets that wait on its internal topics, such as repartition topics of Kafka Streams. */
    int64_t internal_waiting;
    struct trace_internal_place internal_oldest; /* zeroed if nothing waits */
};

void trace_line_write_group(const struct trace_group *group, struct strbuf *out);

/* Reads a line of the kind TRACE_GROUP into `arena`. Returns 0, or -1 if it names no group. */
int trace_line_read_group(const struct journal_line *line, struct arena *arena,
                          struct trace_group *group);

/* ---- Topics ---- */

/* A topic that the trace does not read, and that is new: see tracker/trace/new_topics.h. */
struct trace_new_topic {
    const char *name;
    const char *service; /* that reads it; NULL: it is only named like a traced topic */
};

struct trace_line_topic {
    const char *name;
    enum topic_role role;
    const char *source;  /* as in struct trace_copy; may be NULL */
    const char *service; /* likewise */
    const char *problem; /* why the topic cannot be read, such as "it does not exist"; or NULL */
    const char *redrive_group; /* of a dead letter topic: kafka.consumer_group; may be NULL */
    bool lacks_oldest; /* this run began on a dead letter topic whose oldest records were gone */
    /* Those that are named like this topic, or that one of its services reads. */
    const struct trace_new_topic *new_topics;
    size_t new_topic_count;
    bool has_final; /* from here on as in the settings */
    const char *status;
    const char *const *final, *const *done, *const *failed, *const *failed_attempts;
    size_t final_count, done_count, failed_count, failed_attempt_count;
    bool sets_no_status;
    const char *follows; /* may be NULL */
    bool tolerates_skew;
    bool has_guessed_endings;
    bool has_confirmed; /* as trace_settings_add_confirmed gives them */
    const char *const *confirmed;
    size_t confirmed_count;
};

struct trace_line_topics {
    int64_t timestamp_ms;
    const struct trace_line_topic *topics;
    size_t count;
};

void trace_line_write_topics(const struct trace_line_topics *topics, struct strbuf *out);

/* Reads a line of the kind TRACE_TOPICS into `arena`. */
void trace_line_read_topics(const struct journal_line *line, struct arena *arena,
                            struct trace_line_topics *topics);
