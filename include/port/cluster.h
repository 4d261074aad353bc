#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/err.h"
#include "record/message.h"

/* A Kafka cluster, as somebody sees it who only reads: no group is joined, nothing is committed and
 * no topic is created. A port, which kafka/onlooker/kafka_observer.c implements, and
 * tests/support/fake_cluster.c in memory. Discovery and the trace use it.
 *
 * It has two halves. The questions wait for their answers, up to `timeout_ms` each, and put them
 * into the caller's arena. One thread at a time may ask, and it need not be the thread that reads.
 * Reading belongs to the thread that opened the cluster. */

enum cluster_answer {
    CLUSTER_NO_ANSWER, /* in time; it may come when you ask again */
    CLUSTER_OK,
    CLUSTER_MISSING, /* there is no such topic, or no such consumer group */
    CLUSTER_DENIED,  /* this user lacks the permission */
};

struct cluster_topic {
    const char *name;
    enum cluster_answer answer;
    int32_t partition_count; /* they are numbered from 0 */
};

/* The offsets of a partition. The caller sets `topic` and `partition`. */
struct cluster_range {
    const char *topic;
    int32_t partition;
    enum cluster_answer answer; /* the offsets are -1 unless it is CLUSTER_OK */
    int64_t low;                /* the first offset that Kafka still has */
    int64_t high;               /* the offset that the next record gets, also in a transaction */
};

enum cluster_group_state {
    CLUSTER_GROUP_UNKNOWN, /* Kafka does not list the group, or does not tell its state */
    CLUSTER_GROUP_EMPTY,   /* it has no members */
    CLUSTER_GROUP_ACTIVE,  /* it has members */
};

/* A partition that a group has committed, or that is assigned to one of its members. */
struct cluster_place {
    const char *topic;
    int32_t partition;
    int64_t offset; /* the commit; -1 in an assignment */
    /* A tracker's commit stays at its oldest deferred record. See record/commits/commit_text.h. */
    const char *deferred; /* the word of its deferred offsets; NULL: there are none */
    int64_t next;         /* with `deferred`: the position */
    bool is_simulated;    /* by a tracker whose group has never had a handler */
};

/* Returns the offset below which the group has finished or deferred each record. */
static inline int64_t cluster_place_position(const struct cluster_place *p)
{
    return p->deferred ? p->next : p->offset;
}

#define CLUSTER_NAMED_MAX 1000

struct cluster_group {
    /* From list_groups. For a group that is not listed, the caller sets the name. */
    const char *name;
    enum cluster_group_state state;
    /* From read_commits. */
    enum cluster_answer commits_answer;
    const struct cluster_place *commits;
    size_t commit_count;
    /* The broker is too old to list the commits. They were asked for by name: those on the topics
     * of the settings, and on others as far as CLUSTER_NAMED_MAX partitions go. */
    bool are_commits_named;
    /* From read_members. Kafka describes a group of the protocol `consumer` (KIP-848) to older
     * clients as having no members, so only `state` tells that a group is empty. */
    enum cluster_answer members_answer;
    int32_t member_count;
    const struct cluster_place *assigned;
    const uint64_t *assigned_to; /* for each of them, a hash of its member's id */
    size_t assigned_count;
};

enum cluster_read {
    CLUSTER_READ_NOTHING, /* nothing came in time */
    CLUSTER_READ_RECORD,  /* `m` is a committed record, with its headers */
    /* The others set only topic, partition and offset of `m`. */
    /* All committed records before m->offset were read. It stays before an open transaction. */
    CLUSTER_READ_END,
    /* Kafka may have replaced the partition's log since `start`. It is stopped: read the last
     * record again to find out. This comes after a new connection and about every ten seconds. */
    CLUSTER_READ_DOUBT,
    CLUSTER_READ_OUT_OF_RANGE, /* Kafka does not have the offset; the partition is stopped */
    CLUSTER_READ_MISSING,      /* the topic or partition is gone; the partition is stopped */
    CLUSTER_READ_DENIED,       /* this user may not READ the topic; the partition is stopped */
    CLUSTER_READ_FAILED,       /* `e` has the reason; the partition is stopped */
    /* The next records, up to m->offset, are in a damaged batch, which `e` names. The
     * partition is stopped, and can be started there. */
    CLUSTER_READ_DAMAGED,
};

struct cluster {
    void *self;

    /* ---- Questions. Those with `e` return 0, or -1 if there is no answer at all. ---- */

    /* Lists the topics that this user may DESCRIBE, Kafka's own too, sorted by name. */
    int (*list_topics)(void *self, struct arena *arena, struct cluster_topic **topics,
                       size_t *count, int timeout_ms, struct err *e);
    /* Asks for one topic, whose name the caller sets. It tells a missing from a denied one. */
    void (*find_topic)(void *self, struct cluster_topic *topic, int timeout_ms);
    /* Fills the ranges, with a few requests to each broker however many there are. */
    void (*read_ranges)(void *self, struct cluster_range *ranges, size_t count, int timeout_ms);
    /* Lists the consumer groups, sorted by name. Kafka leaves out in silence those that this user
     * may not DESCRIBE. Returns 1 instead of 0 if a broker did not answer, so some may lack. */
    int (*list_groups)(void *self, struct arena *arena, struct cluster_group **groups,
                       size_t *count, int timeout_ms, struct err *e);
    /* These two ask for all the groups at once. Each group costs a request or two. */
    void (*read_commits)(void *self, struct arena *arena, struct cluster_group *groups,
                         size_t count, int timeout_ms);
    void (*read_members)(void *self, struct arena *arena, struct cluster_group *groups,
                         size_t count, int timeout_ms);

    /* ---- Reading ---- */

    /* Reads a partition from `offset` on, which is 0 or more. If the partition is being read, what
     * was fetched of it is dropped. Any number of partitions may be read at once. */
    void (*start)(void *self, const char *topic, int32_t partition, int64_t offset);
    /* After this, nothing of the partition comes any more. Accepts one that is not being read. */
    void (*stop)(void *self, const char *topic, int32_t partition);
    /* Waits up to `timeout_ms` for the next record of any partition. `m` is borrowed until the next
     * call of `read`. It has no schemas: see kafka/schemas/schema_registry.h. Call it at least once
     * a second, also while nothing is read, because it logs when Kafka is unavailable. */
    enum cluster_read (*read)(void *self, struct message *m, int timeout_ms, struct err *e);
};
