#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "base/strbuf.h"

/* The deferred offsets of a partition: the records that the tracker has read past, and that have no
 * outcome yet. The offset `next` and this set make the partition's position. Every record below
 * `next` is finished, unless the set has it. Pure. */

/* What the next tracker has to know about a record. An offset without marks is retrying. */
enum deferred_mark {
    DEFERRED_PENDING = 1 << 0,
    DEFERRED_IN_DOUBT = 1 << 1, /* it may be booked, or has an open request */
};

struct deferred_offset {
    int64_t offset;
    int64_t since_ms; /* when its time began to run: wall clock, in whole seconds */
    unsigned marks;
};

/* As `since_ms` of a change: the record is no longer deferred. */
#define DEFERRED_FINISHED (-1)

/* Begins zeroed. */
struct deferred_set {
    /* By offset. Finished ones stay for a while, so that removing one moves no memory. */
    ARRAY(struct deferred_offset) all;
    size_t count; /* without them */
};

/* Adds an offset, or removes it. An offset that the set already has gets the new marks. It keeps
 * the earlier time, unless it was pending: that time begins again at its first failure. */
void deferred_set_change(struct deferred_set *s, struct deferred_offset change);

/* Removes all offsets from `from` on. */
void deferred_set_cut(struct deferred_set *s, int64_t from);

bool deferred_set_has(const struct deferred_set *s, int64_t offset);

/* Returns the time of an offset, or 0 if the set does not have it. */
int64_t deferred_set_since_ms(const struct deferred_set *s, int64_t offset);

/* Returns the marks of an offset, or 0. */
unsigned deferred_set_marks(const struct deferred_set *s, int64_t offset);

/* True if the lowest offset is `commit`, and all are below `next`, as in a tracker's commit. */
bool deferred_set_fits(const struct deferred_set *s, int64_t commit, int64_t next);

/* Returns the entry after `d`, the first one for NULL, or NULL after the last one. */
const struct deferred_offset *deferred_set_next(const struct deferred_set *s,
                                                const struct deferred_offset *d);

/* A loop over the offsets, from the lowest. The set must not change meanwhile. */
// NOLINTBEGIN(bugprone-macro-parentheses): `d` is the name of a declaration
#define DEFERRED_EACH(d, s)                                               \
    for (const struct deferred_offset *d = deferred_set_next(s, NULL); d; \
         d = deferred_set_next(s, d))
// NOLINTEND(bugprone-macro-parentheses)

/* Returns a copy of the `max` lowest offsets. */
struct deferred_set deferred_set_copy(const struct deferred_set *s, size_t max);

void deferred_set_release(struct deferred_set *s);

/* Appends the set as one word of at most `room` characters. Times are rounded up to multiples of
 * `step_s` seconds, which makes the word shorter. Returns the first offset that does not fit, or -1
 * if all do. docs/reference/internals.md describes the word. */
int64_t deferred_set_write(const struct deferred_set *s, int64_t step_s, size_t room,
                           struct strbuf *out);

/* Reads such a word into an empty set. Returns 0, or -1 with an empty set if it is no such word. */
int deferred_set_read(struct deferred_set *s, const char *word, size_t len);
