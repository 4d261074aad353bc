#pragma once

#include <stddef.h>

#include "base/err.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/abandoned.h"
#include "kafka/client/kafka_consumer.h"
#include "port/source.h"

/* A consumer as a member of its group: rebalances and commits. */

/* SOURCE_COMMITTED events, one for each acknowledged commit. Begin with a zeroed struct. */
struct kafka_acks {
    struct source_event *list;
    size_t count;
    size_t next; /* index of the next to be returned */
};

/* Commits to the group, one request at a time. librdkafka repeats a request whose answer was lost,
 * after those that it has sent meanwhile: the group's offset would go back. For the same reason
 * enable.auto.commit is false. */
struct kafka_commits {
    rd_kafka_queue_t *answers;
    bool is_asked; /* a request has no answer yet */
    int64_t asked_ms;
    int64_t interval_ms; /* auto.commit.interval.ms */
    bool is_urgent;      /* a partition waits for the next one, see source.replace_commit */
    size_t room;       /* for the text of a commit; halved whenever the broker finds it too long */
    size_t lists_room; /* for a text with confirmed or pending offsets, which give way first */
};

/* The step that the current rebalance has reached. The last three release partitions. */
enum rebalance_step {
    REBALANCE_NONE,
    REBALANCE_ASSIGN,          /* the broker is asked for the offsets of the new partitions */
    REBALANCE_ASSIGN_REPORTED, /* the flow chooses their start before it asks for the next event */
    REBALANCE_REVOKE,
    REBALANCE_REVOKE_REPORTED, /* the flow finishes what is in progress, then releases them */
    REBALANCE_RELEASE,         /* their last offsets are being committed */
};

struct kafka_rebalance {
    enum rebalance_step step;
    rd_kafka_topic_partition_list_t *list; /* its partitions */
    int32_t *revoked;                      /* the partitions in the last SOURCE_REVOKED */
    int64_t released_ms;                   /* when REBALANCE_RELEASE began */
};

/* From joining the group to leaving it. A kafka_source has one. */
struct kafka_member {
    struct kafka_consumer consumer; /* first: the callbacks take its address for the member's */
    /* Where a partition starts when neither journal nor group has an offset (auto.offset.reset):
     * RD_KAFKA_OFFSET_BEGINNING, RD_KAFKA_OFFSET_END, or RD_KAFKA_OFFSET_INVALID for an error. */
    int64_t reset;
    struct kafka_rebalance rebalance;
    bool was_assigned;     /* at least once */
    bool has_lost_session; /* at least once, while its client still worked */
    uint64_t id;           /* hash of the member id with which it got its partitions */
    const char *outdated;  /* why a new member is needed, or NULL; then all partitions are lost */
    int32_t revoked_in;    /* the generation of the last SOURCE_REVOKED; 0 after an assignment */
    int64_t failing_since_ms;                  /* since when offset queries fail, 0: they do not */
    const struct assigned_partition *answered; /* the rest of the last answer, to be reported */
    size_t answered_count;
    struct offset_query *census_query; /* for group_census.h; it goes on during a rebalance */
    bool is_in_census;
    char client_id[256];
    /* Members of the group, as logged since our partitions changed. */
    char others[KAFKA_MEMBERS_SIZE];
    struct kafka_commits commits;
    const struct kafka_source_options *options; /* borrowed */
    struct abandoned *abandoned;
    struct kafka_acks *acks; /* borrowed */
    int64_t leave_until_ms;
    bool must_leave; /* the group when it closes, even if the user has set group.instance.id */
};

struct kafka_source_options;

/* Joins the group; see kafka_source_open. Takes `conf`. Adds to `acks` until its close, and
 * then adds its client to `abandoned` if that cannot be destroyed. */
struct kafka_member *kafka_member_open(const struct kafka_source_options *o,
                                       struct offset_probe *probe, struct kafka_acks *acks,
                                       struct abandoned *abandoned, rd_kafka_conf_t *conf,
                                       struct err *e);

/* As in `struct source`, but without SOURCE_COMMITTED, see kafka_acks. After -1 with
 * consumer.is_fatal a new member can continue. */
int kafka_member_next_event(struct kafka_member *m, struct source_event *ev, struct err *e);
void kafka_member_release_partitions(struct kafka_member *m);

/* Returns the answer about one partition, with the text and the position of its commit. */
struct assigned_partition *kafka_member_read_commit(const struct kafka_member *m,
                                                    const struct offset_answer *answer, size_t i);

/* Takes the answer of a census during which the member's partitions have not changed. Returns how
 * many partitions no member of the group has. */
int kafka_member_take_census(struct kafka_member *m, const struct offset_answer *answer);

/* Leaves the group as kafka_source_leave does, and frees. Accepts NULL. */
int kafka_member_close(struct kafka_member *m, int timeout_ms);
