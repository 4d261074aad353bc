#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "record/message.h"

/* How far a partition is journaled: written, handed over in a batch, and durable. Pure. */

/* Everything before `next` is durable when the batch is. */
struct watermark_batch {
    uint64_t batch;
    int64_t next;
    struct record_mark last; /* the last record before it; hash 0: unknown */
};

struct watermark {
    struct journal_mark mark; /* of the lines not handed over; `next` is -1 if there are none */
    int64_t durable; /* offsets before it need no line or have a durable one; -1: not started */
    struct record_mark last;         /* the last record before `durable`; hash 0: unknown */
    struct watermark_batch *batches; /* not durable yet, oldest first */
    size_t batch_count;
};

/* Storage is the caller's, who sets `durable` to the start when it is known. */
void watermark_init(struct watermark *w);
void watermark_release(struct watermark *w);

/* The lines of `mark`, which has some, were handed over in `batch`. */
void watermark_hand_over(struct watermark *w, uint64_t batch);

/* `next` may be stored once `batch` is durable. */
void watermark_add(struct watermark *w, uint64_t batch, int64_t next);

/* All batches up to `batch` are durable. Returns the offset to store now, or -1. */
int64_t watermark_take_durable(struct watermark *w, uint64_t batch);

/* True if all lines are durable. */
bool watermark_is_durable(const struct watermark *w);

/* Returns how many offsets are journaled but not durable. */
int64_t watermark_remaining(const struct watermark *w);
