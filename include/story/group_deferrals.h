#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "record/commits/deferred_set.h"

/* The records that a group of trackers has deferred, in all logs. They lie below the group's
 * position, and are not finished. Pure. */

/* The store saves these bytes as they are. */
struct group_deferral {
    int64_t log; /* its number */
    int64_t offset;
    int64_t since_ms;
};

/* Begins zeroed, and is sorted by log and offset. free(items) releases it. */
struct group_deferrals {
    struct group_deferral *items;
    size_t count, capacity;
};

/* Replaces the records of a log. Returns the lowest offset that has come or gone, or -1. */
int64_t group_deferrals_replace(struct group_deferrals *all, int log,
                                const struct deferred_set *now);

/* Returns the records of a log. The caller releases the set. */
struct deferred_set group_deferrals_of(const struct group_deferrals *all, int log);

/* Returns NULL if the record is not deferred. */
const struct group_deferral *group_deferrals_find(const struct group_deferrals *all, int log,
                                                  int64_t offset);

/* Counts the records of a log below an offset. */
int64_t group_deferrals_count(const struct group_deferrals *all, int log, int64_t below);
