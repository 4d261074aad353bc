#pragma once

#include <stdint.h>

#include "base/array.h"
#include "base/err.h"
#include "base/strbuf.h"
#include "record/actions/relay_record.h"
#include "record/message.h"

/* Partition 0 of tracker.actions_topic. A port, which kafka/onlooker/action_topic.c implements, and
 * tests/support/fake_action_topic.c in memory. One thread at a time calls its functions, and each
 * may block for some seconds. An error is ERR_USAGE if waiting will not help. */

struct action_topic_offsets {
    int64_t first, end;
    int64_t first_newer; /* of the first record after the given time; -1: none is known */
};

enum action_topic_read {
    ACTION_TOPIC_RECORD,
    ACTION_TOPIC_END,     /* it has just come to the end, which is the message's offset */
    ACTION_TOPIC_DAMAGED, /* the records before the message's offset are in a damaged batch */
    ACTION_TOPIC_NOTHING,
    ACTION_TOPIC_ERROR,
};

struct group_member {
    char id[MEMBER_ID_SIZE];
    char name[100]; /* for people: "order-tracker on 10.0.0.5" */
};

struct group_members {
    struct group_member *items;
    size_t count, capacity;
    bool is_rebalancing; /* Kafka waits for them to join again, so some may be dead */
};

struct action_topic {
    void *self;
    /* Returns 0, or -1 with `e`. */
    int (*find_offsets)(void *self, int64_t wall_ms, struct action_topic_offsets *out,
                        struct err *e);
    /* Reads the first record from `offset` on, which is borrowed until the next call. If the topic
     * has no such offset, it reads from the beginning. */
    enum action_topic_read (*read)(void *self, int64_t offset, int wait_ms, struct message *m,
                                   struct err *e);
    /* Writes each line as a record, and waits until Kafka has all. Returns the offset after the
     * last one, or -1 with `e`. Kafka may then have some of them. */
    int64_t (*write)(void *self, const char *key, const struct strbuf *lines, struct err *e);
    /* Adds the members of the trackers' consumer group. Returns 0, or -1 with `e`. */
    int (*list_members)(void *self, struct group_members *out, struct err *e);
};
