#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/topic_table.h"
#include "record/group_commit.h"
#include "record/group_pace.h"

/* The consumer groups of a trace, and how far each has come in each log. The newest line about a
 * group counts, in whatever order the lines are added. Only its habits are learned from lines that
 * come in the order of their times. Groups keep their addresses. Pure. */

/* The state of a record at a service. The first that applies counts. */
enum service_state {
    SERVICE_RESENT,   /* it was refused, and later the same value came again */
    SERVICE_REFUSED,  /* the newest copy is a dead letter */
    SERVICE_RETRYING, /* the newest copy waits on a retry topic */
    SERVICE_UNKNOWN,  /* several services may have refused it, or no commit tells */
    SERVICE_MISSED,   /* Kafka deleted it before the group had committed it */
    SERVICE_WAITING,
    SERVICE_TAKEN, /* the commit is beyond it, which does not say that it succeeded */
};

/* Returns "resent", "refused", and so on. */
const char *service_state_name(enum service_state state);

struct offset_range {
    int64_t from, to;
};

/* Where a group is in one log. */
struct group_position {
    struct group_commit commit;
    struct offset_range *missed; /* sorted; they do not touch each other */
    size_t missed_count;
    int64_t missed_ms; /* when the trace saw the latest of these records go; 0: before it began */
    int64_t arrived_offset, arrived_ms; /* the last record that was next for it when it came */
};

struct group_topic {
    struct known_topic *topic;
    int64_t first_seen_ms;
    int64_t last_seen_ms;
    bool has_commit;
};

struct known_group {
    char *name;
    int64_t line_ms;        /* of the newest line; 0: only a dead letter names the group */
    bool is_ignored;        /* by the settings: its lines are left out */
    bool is_denied;         /* the trace may not ask for its commits any more */
    struct group_pace pace; /* has its members, too */
    struct group_topic *topics;
    size_t topic_count;
    struct group_position *positions; /* by the number of the log */
    size_t position_count;
};

struct group_table {
    struct known_group **items;
    size_t count;
    bool (*is_ignored)(const void *self, const char *group); /* may be NULL */
    const void *self;
};

void group_table_release(struct group_table *g);

/* Returns the group, which is added if it is new. */
struct known_group *group_table_get(struct group_table *g, const char *name);

/* Takes what a line says. */
void group_table_add(struct group_table *g, struct topic_table *topics,
                     const struct trace_group *line);

/* Notes when a record has come, for the groups that will read it next. */
void group_table_note_arrival(struct group_table *g, const struct known_log *log,
                              const struct journal_line *line);

/* Returns since when the oldest waiting record has been there. That may be long after the record's
 * own time: Kafka Streams and mirrors pass on the time of their input. */
int64_t group_position_waits_since(const struct group_position *p,
                                   const struct listed_record *oldest);

/* Returns NULL unless the group reads the topic: it has had a commit there, or is assigned now. */
const struct group_topic *known_group_reads(const struct known_group *g,
                                            const struct known_topic *topic);

/* Never NULL. */
const struct group_position *known_group_position(const struct known_group *g,
                                                  const struct known_log *log);

/* The state of a record as far as the commits tell: unknown, missed, waiting or taken. */
enum service_state known_group_state(const struct known_group *g, const struct known_log *log,
                                     const struct listed_record *r);

/* The records of the log from this offset on are waiting for the group. */
int64_t known_group_waits_from(const struct known_group *g, const struct known_log *log);

/* How many records of the log the group has missed. */
int64_t known_group_missed(const struct known_group *g, const struct known_log *log);
