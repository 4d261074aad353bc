#pragma once

#include <stddef.h>
#include <stdint.h>

#include "port/cluster.h"

/* A cluster in memory, for one thread. Begins zeroed. Topics and groups must be added in the order
 * of their names. Texts are borrowed. */

#define FAKE_CLUSTER_TOPICS     8
#define FAKE_CLUSTER_PARTITIONS 3
#define FAKE_CLUSTER_OFFSETS    32
#define FAKE_CLUSTER_GROUPS     300

struct fake_records {
    struct message records[FAKE_CLUSTER_OFFSETS]; /* by offset; one without `topic` is none */
    int64_t low, high;
    int64_t open_from; /* where a transaction is open; 0: none is */
    bool is_in_doubt;  /* the next record comes as CLUSTER_READ_DOUBT */

    bool is_started;
    int64_t position;
    bool is_end_reported;
};

struct fake_topic {
    const char *name;
    int32_t partition_count; /* 0: it does not exist */
    bool is_hidden;          /* no DESCRIBE permission */
    bool is_denied;          /* no READ permission */
    struct fake_records partitions[FAKE_CLUSTER_PARTITIONS];
};

struct fake_group {
    const char *name;
    bool is_unlisted;
    bool is_denied;
    bool is_silent;     /* its coordinator does not answer */
    bool hides_members; /* as with KIP-848 */
    int32_t member_count;
    struct cluster_place commit, assigned;             /* none without `topic` */
    struct cluster_place other_commit, other_assigned; /* likewise */
    uint64_t other_member; /* who has `other_assigned`; member 1 has `assigned` */
    int questions;         /* about its commits */
};

struct fake_cluster {
    struct fake_topic topics[FAKE_CLUSTER_TOPICS];
    size_t topic_count;
    struct fake_group groups[FAKE_CLUSTER_GROUPS];
    size_t group_count;
    bool is_down;
    int64_t timestamp_ms;              /* of the last record; each has a later one */
    void (*after_commits)(void *self); /* called when commits were read; may be NULL */
};

struct cluster fake_cluster_port(struct fake_cluster *c);

struct fake_topic *fake_cluster_topic(struct fake_cluster *c, const char *name, int32_t partitions);
struct fake_group *fake_cluster_group(struct fake_cluster *c, const char *name);

/* Appends a record and returns it, so that the test can give it a key and headers. */
struct message *fake_cluster_send(struct fake_cluster *c, struct fake_topic *t, int32_t partition,
                                  const char *value);

/* Empties partition 0 as a new topic has it. A reader keeps its position, and gets a doubt. */
void fake_cluster_recreate(struct fake_topic *t);
