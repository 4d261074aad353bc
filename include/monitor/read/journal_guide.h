#pragma once

#include <stdint.h>

#include "monitor/orders/search_keys.h"
#include "monitor/read/line_file.h"

/* All that a search knows of an index: a guide that leads it past the parts of a file in which no
 * line has one of its keys. The lines themselves always come from the file, and a file without a
 * guide is read whole. So an index changes how long an answer takes, and never the answer. */

struct journal_file;
struct journal_tour; /* the way through one file */

/* Whole lines of a file. */
struct journal_part {
    const struct line_point *from; /* valid until the next call */
    int64_t to;                    /* offset after the last line; INT64_MAX: the end of the file */
};

struct journal_guide {
    /* Returns NULL if the guide does not know the file. */
    struct journal_tour *(*begin)(const void *self, const struct journal_file *file);

    /* Finds the next part in which a line may have one of the keys, which may change from call to
     * call. Returns 1 with the part, 0 if there is none, or -1 if the guide cannot tell. */
    int (*next)(struct journal_tour *tour, const struct search_keys *keys,
                struct journal_part *part);

    void (*end)(struct journal_tour *tour);
    const void *self;
};
