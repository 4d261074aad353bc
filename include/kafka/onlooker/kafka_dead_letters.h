#pragma once

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "port/dead_letters.h"

/* Reads all partitions of the dead letter topic for a redrive. It does not join the group, so it
 * waits for no rebalance; it only commits to the group's offsets. When two readers use the same
 * group at the same time, the one that finds a commit of the other fails. */
struct kafka_dead_letters;

/* Never waits for the broker: dead_letters.serve gets partitions and offsets. It fails when the
 * topic does not exist, or when these are not known after `timeout_ms`, or the first commit takes
 * so long. Stored offsets are committed within about a second. For partitions without a commit in
 * `group`, the groups of an earlier version are asked. The eventfd `wake_fd` is written to when an
 * event arrives. All other arguments must outlive the reader. Returns NULL with `e` (ERR_USAGE for
 * a bad librdkafka property). */
struct kafka_dead_letters *kafka_dead_letters_open(const struct config *cfg, const char *topic,
                                                   const char *group, int timeout_ms, int wake_fd,
                                                   const struct log *log, struct err *e);

struct dead_letters kafka_dead_letters_port(struct kafka_dead_letters *r);

/* True if Kafka has refused to let the reader read or commit, perhaps for lack of a permission. */
bool kafka_dead_letters_is_denied(const struct kafka_dead_letters *r);

/* True if Kafka has said that the topic does not exist. */
bool kafka_dead_letters_is_missing(const struct kafka_dead_letters *r);

/* Commits the stored offsets and frees; waits up to about `timeout_ms`. Returns 0, or -1 with `e`
 * when not everything was committed: the next redrive reads those records again. When the broker
 * does not answer, the client's memory stays in use until the process ends. Accepts NULL. */
int kafka_dead_letters_close(struct kafka_dead_letters *r, int timeout_ms, struct err *e);
