#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

/* What the producer's flow needs of a source of orders. */

/* One order to be sent. Its bytes are borrowed until the next call of `next`. */
struct produce_item {
    const char *key; /* NULL for a null key */
    size_t key_len;
    const char *value; /* NULL for a null value */
    size_t value_len;
    const char *correlation_id; /* UUID text, NULL if unknown */
    const char *event_type;     /* NULL if unknown */
    int64_t timestamp_ms;
    uint64_t position; /* the line in the input file, growing; 0 if there is no file */
    bool is_broken;    /* it is made up, and broken on purpose */
};

enum produce_next {
    PRODUCE_ITEM,
    PRODUCE_NOTHING_YET, /* ask again later */
    PRODUCE_END,
    PRODUCE_FAILED, /* `e` has the reason */
};

/* Where orders come from: the generator or a file. `wall_ms` is the wall clock. */
struct produce_input {
    void *self;
    enum produce_next (*next)(void *self, int64_t wall_ms, struct produce_item *item,
                              struct err *e);
};
