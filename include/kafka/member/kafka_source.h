#pragma once

#include <stddef.h>

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "port/source.h"
#include "record/commits/commit_text.h"

/* The flow's source of records (port/source.h), on Kafka. */

/* All pointers are borrowed. `cfg` and `log` must outlive the source. */
struct kafka_source_options {
    const struct config *cfg;
    size_t fetch_bytes; /* approximate limit for records fetched ahead of all partitions together */
    size_t partitions;  /* expected number; when more are assigned, a new client with smaller queues
                           replaces this one */
    const char *instance_id; /* group.instance.id unless the user sets it; NULL: none */
    const char *tracker;     /* its name in the texts of its commits, see struct commit_text */
    const char *processor;   /* likewise: read at each commit, so its text may change */
    int wake_fd;             /* an eventfd that is written to when an event arrives */
    /* Returns false while a record, and its partition, has to wait. NULL: none waits. */
    bool (*is_ready)(void *ctx, struct message *m);
    void *ready_ctx;
    const struct log *log;
};

/* A member of the consumer group that reads each partition from a separate queue
 * and commits stored offsets in the background. When librdkafka gives the client up, for instance
 * because another program uses the same group.instance.id, a new client joins: the partitions count
 * as lost, and their uncommitted records are processed again. */
struct kafka_source;

/* Checks the librdkafka properties in `cfg`: librdkafka must know them and the delivery guarantee
 * must allow them. Returns 0, or -1 with ERR_USAGE. */
int kafka_source_check(const struct config *cfg, struct err *e);

/* Joins the consumer group and subscribes to the topic of the settings. Never waits for the broker.
 * Returns NULL with `e` (ERR_USAGE for a bad librdkafka property). */
struct kafka_source *kafka_source_open(const struct kafka_source_options *o, struct err *e);

struct source kafka_source_port(struct kafka_source *s);

/* Returns true with a new error in `e` that keeps the source from its partitions although a broker
 * answers, for instance a missing permission. The source keeps trying. */
bool kafka_source_take_error(struct kafka_source *s, struct err *e);

/* Returns true with the cluster's id in `id` when it is another one. librdkafka knows it as soon as
 * it is connected, before it joins the group. */
bool kafka_source_take_cluster(const struct kafka_source *s, char *id, size_t size);

/* Returns true, once, when another program has joined the group with the `instance_id` of this
 * source. Change that text then, before the next turn: or the two replace each other for ever. */
bool kafka_source_take_fenced(struct kafka_source *s);

/* Copies the id that the group has given to this tracker, or "" while it has none. */
void kafka_source_member_id(const struct kafka_source *s, char *id, size_t size);

/* Commits the stored offsets and leaves the group; waits up to about `timeout_ms`. Returns 0, or -1
 * when the broker did not answer in time: the last offsets may not be committed, and their records
 * would be processed again. Then the client's memory may stay in use until the process ends, which
 * should be soon. The port still returns the last SOURCE_COMMITTED events. Accepts NULL. */
int kafka_source_leave(struct kafka_source *s, int timeout_ms);

/* Call it after kafka_source_leave. Accepts NULL. */
void kafka_source_free(struct kafka_source *s);
