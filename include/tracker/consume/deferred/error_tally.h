#pragma once

#include <stddef.h>
#include <stdint.h>

#include "record/letters/lead.h"

/* Counts the deferred records by their last error, so that the metrics can name the most frequent
 * one. Errors with the same fault are one cause: see record/letters/fault.h. Pure. */

#define ERROR_TALLY_CAUSES 32

/* Begins zeroed. */
struct error_tally {
    size_t records; /* of all causes */
    struct error_tally_cause {
        uint64_t hash;
        size_t count;
        char error[360]; /* the latest one */
        enum lead lead;  /* as error_tally_note_lead has set it */
    } all[ERROR_TALLY_CAUSES];
};

/* Counts one more record. Returns the number of its cause, or 0 if there are too many causes. */
int error_tally_add(struct error_tally *c, const char *error);

/* Notes where to look for the reason of a cause. Accepts 0. */
void error_tally_note_lead(struct error_tally *c, int cause, enum lead lead);

/* Counts one less. Accepts 0. */
void error_tally_remove(struct error_tally *c, int cause);

/* Returns the most frequent error, or NULL. The second returns its lead. */
const char *error_tally_top(const struct error_tally *c);
enum lead error_tally_top_lead(const struct error_tally *c);
