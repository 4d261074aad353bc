#pragma once

#include <stddef.h>
#include <stdint.h>

#include "record/commits/deferred_set.h"

/* A list of offsets as one short word of a commit's text. For each range, the word has the offsets
 * since the previous range and its own length, as in word_number.h. Pure. */

#define RANGE_WORD_SIZE 512

struct range_word {
    char text[RANGE_WORD_SIZE]; /* "" names no offset */
};

struct offset_range {
    int64_t from, to; /* `to` is the offset after it */
};

/* The ranges are ascending. Those that do not fit are left out. */
struct range_word range_word_of(const struct offset_range *ranges, size_t count);

/* Lists the offsets that have this mark. The second gives the mark to those that are listed. */
struct range_word range_word_of_marked(const struct deferred_set *set, enum deferred_mark mark);
void range_word_mark(const struct range_word *word, struct deferred_set *set,
                     enum deferred_mark mark);

struct range_reader {
    const char *at, *end;
    struct offset_range range; /* the one that was read last */
};

/* The reader borrows the word. */
struct range_reader range_reader_of(const struct range_word *word);

/* Returns false at the end of the word, and where it cannot be read. */
bool range_reader_next(struct range_reader *r);

bool range_word_has(const struct range_word *word, int64_t offset);
