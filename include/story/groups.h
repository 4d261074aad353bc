#pragma once

#include <stddef.h>
#include <stdint.h>

#include "record/commits/group_commit.h"
#include "record/commits/group_pace.h"
#include "story/group_deferrals.h"
#include "story/topics.h"

/* The consumer groups of a trace, and how far each has come in each partition. The newest line
 * about a group counts, in whatever order the lines are added. Only its habits are learned from
 * lines that come in the order of their times. Groups keep their addresses. Pure. */

/* The state of a record at a service. The first that applies counts. */
enum service_state {
    SERVICE_RESENT,   /* it was refused, and later it came again */
    SERVICE_REFUSED,  /* the newest copy is a dead letter */
    SERVICE_RETRYING, /* the newest copy waits on a retry topic, or a tracker has deferred it */
    SERVICE_UNKNOWN,  /* several services may have refused it, or no commit tells */
    SERVICE_MISSED,   /* Kafka deleted it before the group had committed it */
    SERVICE_WAITING,
    SERVICE_TAKEN, /* the commit is beyond it, which does not say that it succeeded */
};

/* Returns "resent", "refused", and so on. */
const char *service_state_name(enum service_state state);

/* Why a group is no service any more: see tracker/trace/followed_groups.h. */
enum group_end {
    GROUP_END_NONE,
    GROUP_END_DELETED,
    GROUP_END_REPLACED,
    GROUP_END_IGNORED,
    GROUP_END_ABANDONED,
};

#define GROUP_TEXT_SIZE 256

/* The store saves the bytes of the next seven structs as they are, so they have no pointers. */

/* What waits on a group's own internal topics, as in struct trace_group. */
struct group_internal {
    int64_t waiting;
    char topic[GROUP_TEXT_SIZE];
    int32_t partition;
    int64_t commit, since_ms;
};

struct group_facts {
    int64_t line_ms;        /* of the newest line; 0: only a dead letter names the group */
    bool is_denied;         /* the trace may not ask for its commits any more */
    struct group_pace pace; /* has its members, too */
    bool has_run;           /* it had members, or has committed while they could not be counted */
    enum group_end end;
    char replaced_by[GROUP_TEXT_SIZE];
    struct group_internal internal;
};

struct group_topic {
    int topic; /* its number */
    bool has_commit;
    bool is_left; /* also if the group has ended */
    int64_t first_seen_ms, last_seen_ms;
};

/* Where a group is in one log. */
struct group_position {
    struct group_commit commit; /* with deferred records, the position in its metadata */
    int64_t missed_ms;          /* when the trace last saw unread records go; 0: before it began */
    int64_t first;              /* of the log, as the lines about this group say */
};

/* Offsets that Kafka deleted before the group had committed them. They are kept, because the commit
 * jumps over them when the group continues. The ranges of one log do not touch each other. */
struct group_gap {
    int log;
    int64_t from, to;
};

/* Offsets that a group's commit has passed between two lines that both show no members. */
struct group_jump {
    int log;
    int64_t from, to;
    int64_t commits; /* how many have followed each other directly */
};

/* A group's commit has advanced in one log. */
struct group_move {
    int log;
    int64_t commit;          /* the old one */
    int64_t from, to;        /* the offsets that the group has taken, without `to` */
    int64_t since_ms, at_ms; /* when the old commit and the new one were first seen */
    bool begins_line;        /* the first move that its journal line shows */
};

struct group {
    struct group_facts facts;
    ARRAY(struct group_topic) topics;
    ARRAY(struct group_position) positions; /* by the number of the log */
    ARRAY(struct group_gap) gaps;
    ARRAY(struct group_jump) jumps; /* the oldest first */
    ARRAY(struct group_move) moves; /* since the last group_learn_waits */
    struct group_deferrals deferred;
    bool is_changed; /* since the store has saved it */
    char name[];
};

struct groups {
    ARRAY(struct group *) all;
    struct hash_table by_name;
};

void groups_release(struct groups *g);

/* groups_get adds a group that is new. groups_find returns NULL for that, and for NULL. */
struct group *groups_get(struct groups *g, const char *name);
const struct group *groups_find(const struct groups *g, const char *name);

/* Takes what a line says about a group. */
void groups_add(struct groups *g, struct topics *topics, const struct trace_group *line);

/* Takes what was learned of a group from later lines alone, as if these lines were added one by
 * one. Add the first of them with groups_add before. */
void groups_join(struct groups *g, struct topics *topics, const struct group *later);

/* Returns since when the first record of a move had been waiting, or -1 if none was known then. */
typedef int64_t group_waiting_since(void *self, const struct group_move *move);

/* Adds one wait for each line to the group's habits: the longest among the moves of that line. Only
 * the latest waits count, so call this function once after many lines. */
void group_learn_waits(struct group *g, group_waiting_since *find, void *self);

/* Once there are many moves, drops those from which group_learn_waits would learn nothing. */
void group_thin_moves(struct group *g, group_waiting_since *find, void *self);

/* Returns NULL unless the group reads the topic or did so: it has had a commit there, or is
 * assigned now. An ignored group reads nothing. */
const struct group_topic *group_reads(const struct group *g, const struct topic *topic);

/* True if it reads the topic and has not left it, so that records may wait for it. */
bool group_still_reads(const struct group *g, const struct topic *topic);

/* False if no line has shown a commit of the group, as with a dashboard that keeps no offsets. Then
 * nothing tells which records it has had. */
bool group_has_committed(const struct group *g);

/* True if the journal or the settings, which may be NULL, say so. */
bool groups_is_ignored(const struct groups *g, const struct trace_settings *settings,
                       const char *name);

/* Never NULL. */
const struct group_position *group_position(const struct group *g, const struct partition_log *log);

/* The records of a log that a group has yet to commit: those from `offset` on that are not older
 * than `since_ms`. Kafka has deleted the ones before `waits_from`. */
struct group_debt {
    int64_t offset, since_ms, waits_from;
};
struct group_debt group_debt(const struct group *g, const struct partition_log *log);

/* The state of a record as far as the commits tell: unknown, missed, waiting, retrying or taken. */
enum service_state group_state_of(const struct group *g, const struct partition_log *log,
                                  int64_t offset, int64_t record_ms);

/* Counts the deferred records of a log. They are retrying, or missed if the log is replaced. */
int64_t group_count_deferred(const struct group *g, const struct partition_log *log);

/* True if the group usually has members, but had none when its commit passed the record. That is
 * how a reset of its offsets looks, but also a run that was too short for the trace to see. */
bool group_may_have_skipped(const struct group *g, const struct partition_log *log, int64_t offset);
