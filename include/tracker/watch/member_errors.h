#pragma once

#include "base/queue.h"
#include "record/actions/relay_record.h"

/* The latest error of each record that the watched trackers have deferred. It mostly arrives before
 * the commit that defers the record, so it has to wait here. Pure. */

struct member_error {
    struct queue_link link;
    struct deferred_error error;
    struct strbuf texts; /* to which that points */
    bool is_new;         /* the watcher's journal lacks it */
};

/* A zeroed struct is empty. */
struct member_errors {
    struct hash_table by_place;
    struct queue all; /* the oldest first */
    size_t bytes;
};

/* Copies the error, in place of the record's last one. If the memory is full, the oldest goes. */
void member_errors_add(struct member_errors *all, const struct deferred_error *error);

/* Returns NULL if the offset has none. */
struct member_error *member_errors_find(const struct member_errors *all, int64_t partition,
                                        int64_t offset);

void member_errors_remove(struct member_errors *all, struct member_error *m);
void member_errors_release(struct member_errors *all);
