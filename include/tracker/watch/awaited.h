#pragma once

#include <stdint.h>

#include "base/array.h"
#include "record/commits/deferred_set.h"
#include "tracker/watch/watched_refusal.h"

/* The records of a partition that a watcher has deferred, and the dead letters that have come for
 * them. Such a record may end hours later, far outside the window of watched_letters.h. Pure. */

struct awaited_letter {
    int64_t offset; /* of the record */
    struct watched_refusal *refusal;
};

/* Begins zeroed. */
struct awaited {
    struct deferred_set records; /* no dead letter of a record is older than its `since_ms` */
    ARRAY(struct awaited_letter) letters;
};

void awaited_release(struct awaited *a);

void awaited_add(struct awaited *a, int64_t offset, int64_t since_ms);

/* Marks a record that was added as pending at its last answer, or as not pending. */
void awaited_set_pending(struct awaited *a, int64_t offset, bool is_pending);

bool awaited_has(const struct awaited *a, int64_t offset);

/* Copies the refusal of an awaited record, or adds it to the one that the record has. */
void awaited_refuse(struct awaited *a, int64_t offset, const struct watched_refusal *r);

/* Removes a record. Returns true and fills `r` if it was refused. */
bool awaited_take(struct awaited *a, int64_t offset, struct watched_refusal *r);

/* Returns the earliest `since_ms`, or INT64_MAX if no record is awaited. */
int64_t awaited_since_ms(const struct awaited *a);
