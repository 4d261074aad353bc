#pragma once

#include "base/array.h"
#include "tracker/consume/deferred/deferral.h"

/* Deferred records by `due_ms`, and then by offset: a binary heap. A record is in one heap at most,
 * and its `due_ms` must not change meanwhile. Begins zeroed; free(records.items) releases it. */
struct due_heap {
    ARRAY(struct deferral *) records;
};

void due_heap_add(struct due_heap *h, struct deferral *d);

/* Takes the record out of its heap, if it is in one. */
void due_heap_remove(struct deferral *d);

/* Returns the record that is due first, or NULL. */
struct deferral *due_heap_first(const struct due_heap *h);
