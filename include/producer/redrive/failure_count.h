#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "record/message.h"

/* A service may count its failures in the dead letter, as in `x-retry-count: 2`, and give up at
 * some number. A redrive that sends the original loses that count, and would go on for ever. No
 * name tells a counter, so each small whole number in a header or a member may be one. Pure. */

struct failure_counts {
    const uint64_t *items; /* a hash of the name and the value of each such number */
    size_t count;
};

/* Finds the numbers of a dead letter. The result is in the arena. */
struct failure_counts failure_counts_find(const struct message *letter, struct arena *arena);

/* True if the record that would be sent lacks one of the numbers. */
bool failure_counts_are_lost(struct failure_counts counts, const struct message *record);
