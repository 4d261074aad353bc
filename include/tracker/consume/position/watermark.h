#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "record/commits/confirmed.h"
#include "record/commits/deferred_set.h"
#include "record/message.h"

/* How far a partition is journaled: written, handed over in a batch, and durable. Pure. */

/* What lines change in the deferred offsets, in the order of the lines. */
struct deferred_changes {
    ARRAY(struct deferred_offset) list;
};

/* Everything before `next` has a durable line when the batch is durable. */
struct watermark_batch {
    uint64_t batch;
    int64_t next;
    struct record_mark last; /* the last record before it; hash 0: unknown */
    struct deferred_changes changes;
};

struct watermark {
    struct journal_mark mark; /* of the lines not handed over; `next` is -1 if there are none */
    struct deferred_changes changes; /* likewise, also of late lines */
    struct deferred_set deferred;    /* the records before `durable` that have no durable outcome */
    int64_t durable; /* offsets before it need no line or have a durable one; -1: not started */
    struct record_mark last;         /* the last record before `durable`; hash 0: unknown */
    struct watermark_batch *batches; /* not durable yet, oldest first */
    size_t batch_count;
    /* It is also about lines that are not durable yet. */
    struct confirmed confirmed;
};

/* Storage is the caller's. */
void watermark_init(struct watermark *w);
void watermark_release(struct watermark *w);

/* The partition starts at this offset. Nothing may be stored because of earlier batches any
 * more. */
void watermark_begin(struct watermark *w, int64_t start);

/* A line defers a record, or gives a deferred record its outcome. */
void watermark_defer(struct watermark *w, struct deferred_offset d);
void watermark_finish(struct watermark *w, int64_t offset);

/* True if there is something to hand over. */
bool watermark_has_news(const struct watermark *w);

/* Returns the mark for the journal, which borrows the changes until their batch is durable. */
struct journal_mark watermark_mark(const struct watermark *w);

/* The news were handed over in `batch`. */
void watermark_hand_over(struct watermark *w, uint64_t batch);

/* `next` may be stored once `batch` is durable. */
void watermark_add(struct watermark *w, uint64_t batch, int64_t next);

/* All batches up to `batch` are durable. Returns the offset to store now, or -1. */
int64_t watermark_take_durable(struct watermark *w, uint64_t batch);

/* True if all lines are durable. */
bool watermark_is_durable(const struct watermark *w);

/* Returns how many offsets are journaled but not durable. */
int64_t watermark_remaining(const struct watermark *w);
