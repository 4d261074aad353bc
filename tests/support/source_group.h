#pragma once

#include "kafka/member/kafka_source.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"

/* Up to two sources as members of one consumer group of a mock cluster. The value of each record is
 * its offset, as text. */

#define GROUP_TOPIC           "orders"
#define GROUP_PARTITIONS      4
#define GROUP_START_COMMITTED (-2)

/* A member of the group, and the events that it got. */
struct member {
    struct kafka_source *source;
    struct source port;
    struct fake_log log;
    struct log log_port;
    int wake_fd;
    bool is_ours[GROUP_PARTITIONS];
    struct assigned_partition assigned[GROUP_PARTITIONS]; /* the last report for each partition */
    enum source_event_kind reported_by[GROUP_PARTITIONS]; /* and its kind */
    int64_t start
        [GROUP_PARTITIONS]; /* start offset to request; GROUP_START_COMMITTED: the committed one */
    int64_t position[GROUP_PARTITIONS]; /* next offset to fetch */
    int64_t end[GROUP_PARTITIONS];      /* from FETCH_END; -1: not yet */
    int64_t acknowledged[GROUP_PARTITIONS];
    bool went_back; /* a commit was acknowledged after one with a higher offset */
    size_t revocations;
    bool replaces_commit; /* starts at `start` when a higher committed offset is replaced by it */
    bool keeps_revoked;   /* does not release revoked partitions */
    bool is_waiting;      /* revoked partitions are not released yet */
    int64_t longest_ms;   /* longest duration of next_event */
};

struct group {
    struct mock_kafka kafka;
    struct member a;
    struct member b;
};

/* For cmocka: creates a mock cluster with the topic, and no member yet. */
int group_set_up(void **state);
int group_tear_down(void **state);

/* Writes the values `from` to `to` - 1. */
void group_write(struct group *f, int32_t partition, int from, int to);

/* Opens the source with default behaviour; set the fields of `m` afterwards to change it. */
void member_open(struct group *f, struct member *m);
void member_close(struct member *m);
void member_release(struct member *m);

/* Handles the events of the source. member_serve also releases revoked partitions, and fails the
 * test on an error. */
int member_serve_once(struct member *m, struct err *e);
void member_serve(struct member *m);

/* member_count returns the number of assigned partitions; member_join waits until all are
 * assigned. */
int member_count(const struct member *m);
void member_join(struct member *m);

/* Fetches all waiting records of one partition and checks their values. Returns their number. */
int member_take(struct member *m, int32_t partition);
