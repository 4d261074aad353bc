#pragma once

#include <stddef.h>
#include <stdint.h>

/* Counts the deferred records by their last error, so that the metrics can name the most frequent
 * one. Errors that differ only in their digits are one cause. Pure. */

#define ERROR_TALLY_CAUSES 32

/* Begins zeroed. */
struct error_tally {
    size_t records; /* of all causes */
    struct error_tally_cause {
        uint64_t hash;
        size_t count;
        char error[360]; /* the latest one */
    } all[ERROR_TALLY_CAUSES];
};

/* Returns a number that is the same for all errors of one cause. */
uint64_t error_tally_hash(const char *error);

/* Counts one more record. Returns the number of its cause, or 0 if there are too many causes. */
int error_tally_add(struct error_tally *c, const char *error);

/* Counts one less. Accepts 0. */
void error_tally_remove(struct error_tally *c, int cause);

/* Returns the most frequent error, or NULL. */
const char *error_tally_top(const struct error_tally *c);
