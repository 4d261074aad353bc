#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "produce/redrive_progress.h"
#include "record/message.h"

/* One dead letter in a redrive: what its headers say, and the record it was made of. Pure. */

/* What a redrive does with a dead letter. It sends only those that are REDRIVE_SEND. */
enum redrive_fate {
    REDRIVE_SEND,       /* goes back to its original topic */
    REDRIVE_NO_TOPIC,   /* the original topic is not available */
    REDRIVE_OVER_LIMIT, /* was already redriven --max-replays times */
    REDRIVE_NO_VALUE,   /* incomplete: it lacks the value, key or headers of the record */
    REDRIVE_FOREIGN,    /* not a dead letter of the tracker */
};
#define REDRIVE_FATES (REDRIVE_FOREIGN + 1)

struct redrive_record_policy {
    const char *dlq_topic;
    const char *group;   /* the consumer group whose dead letters are redriven */
    int64_t max_replays; /* a record that was sent back so often is not sent again */
};

struct redrive_record {
    struct redrive_traits traits; /* the topic lives in the arena; NULL for REDRIVE_FOREIGN */
    enum redrive_fate fate;
    int32_t partition; /* in the original topic, -1 if unknown */
};

/* Judges a record of the dead letter topic by its headers. It is a dead letter of ours if it has an
 * id and names an original topic other than the dead letter topic itself. */
void redrive_record_judge(const struct redrive_record_policy *policy, const struct header *headers,
                          size_t count, struct arena *arena, struct redrive_record *out);

/* Fills `out` with the original record: its key, value and headers, byte for byte, and its
 * partition. Of the dead letter's own headers it keeps `dlq.id`, `dlq.first-id` and
 * `dlq.first-failure-ms`, and adds 1 to `dlq.replay-count`. Headers: `arena`; the rest: `m`. */
void redrive_record_build(const struct redrive_record *r, const struct message *m,
                          struct arena *arena, struct message *out);

/* Reads the name of a reason. Returns 0, or -1 with `e`, which lists all names. */
int redrive_reason_read(const char *text, enum record_reason *reason, struct err *e);
