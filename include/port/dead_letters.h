#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "order/outcome.h"
#include "port/source.h"
#include "record/damaged_range.h"
#include "record/message.h"

/* The dead letter topic, as a redrive reads it. A port, which kafka/onlooker/kafka_dead_letters.c
 * implements. One thread calls its functions, and none of them waits. */

/* One partition of the dead letter topic, as it was at the start of the run. */
struct dead_letter_partition {
    int32_t partition;
    int64_t low; /* the partition holds the offsets [low, high) */
    int64_t high;
    int64_t committed;       /* the group's committed offset, -1 if none */
    const char *description; /* the metadata of that commit, not NUL-terminated */
    size_t description_len;
    /* Unless there is such a commit: the offset up to which a redrive STORED BY 0.1.0 is done
     * with the dead letters of each reason, -1 if there was none. */
    int64_t by_reason[RECORD_REASON_COUNT];
    int64_t start; /* where to start reading; set by the redrive */
};

struct dead_letters {
    void *self;
    /* Call it at least once a second. Returns 0, or -1 with `e` if it can do no more. */
    int (*serve)(void *self, struct err *e);
    /* Returns the number of partitions, or 0 until they are known. The port owns the array. */
    size_t (*partitions)(void *self, struct dead_letter_partition **list);
    /* Starts to read each partition at its `start`. */
    void (*begin)(void *self);
    /* The next three are as in `struct source`. */
    enum fetch_result (*fetch)(void *self, int32_t partition, struct message *m);
    void (*release)(void *self, struct message *m);
    void (*read_headers)(void *self, struct message *m, struct arena *arena);
    /* Returns the damaged range up to which the partition was fetched, or NULL. */
    const struct damaged_range *(*find_damage)(void *self, int32_t partition);
    /* Reads on after that range, whose end must be known. */
    void (*pass_damage)(void *self, int32_t partition);
    /* Commits an offset with its description in the background. */
    void (*store)(void *self, int32_t partition, int64_t offset, const char *description);
    /* Tells whether records can be sent to a topic. Returns 1 if so, -1 with `e` if not, or 0 while
     * that is not known: call it again. */
    int (*find_topic)(void *self, const char *name, struct err *e);
};

enum dead_letters_access {
    LETTERS_ALLOWED, /* as far as is known */
    LETTERS_DENIED,  /* the topic cannot be read, or its progress cannot be stored */
    LETTERS_MISSING, /* the topic does not exist */
};

/* Opens and closes the dead letter topics of one redrive. Each returns 0, or -1 with `e`. */
struct dead_letter_topics {
    void *self;
    int (*open)(void *self, const char *name, struct dead_letters *out, struct err *e);
    /* Waits until what was stored is committed, and fails if it is not. */
    int (*close)(void *self, const struct dead_letters *letters, enum dead_letters_access *access,
                 struct err *e);
};
