#pragma once

#include <stddef.h>
#include <stdint.h>

/* Counts the deferred records by their last error, so that the metrics can name the most frequent
 * one. Errors that differ only in their digits are one cause. Pure. */

#define DEFERRED_CAUSES 32

/* Begins zeroed. */
struct deferred_causes {
    struct deferred_cause {
        uint64_t hash;
        size_t count;
        char error[360]; /* the latest one */
    } all[DEFERRED_CAUSES];
};

/* Counts one more record. Returns the number of its cause, or 0 if there are too many causes. */
int deferred_causes_add(struct deferred_causes *c, const char *error);

/* Counts one less. Accepts 0. */
void deferred_causes_remove(struct deferred_causes *c, int cause);

/* Returns the most frequent error, or NULL. */
const char *deferred_causes_top(const struct deferred_causes *c);
