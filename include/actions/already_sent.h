#pragma once

#include "story/refusal.h"

/* A record that a redrive has handed to Kafka cannot be called back. Whoever dismisses its refusal
 * or closes its order must learn that. journal/redrive_lock.h says why no record is overlooked. */

/* Each names an order once, or the place of a record that has no id. They are not safe to print. */
struct late_names {
    const char **items;
    size_t count, capacity;
    struct hash_table seen;
};

/* A zeroed struct has none. */
struct too_late {
    struct late_names sent;
    struct late_names on_the_way; /* Kafka has not acknowledged these yet */
};

/* Adds those of the refusals of a journal that are too late. Call it after their dismissals have
 * been written. */
void too_late_find(struct too_late *late, const char *journal,
                   const struct refusal *const *refusals, size_t count);

/* Appends up to two lines for people, each after `prefix`. They are safe to print. */
void too_late_write(const struct too_late *late, const char *prefix, struct strbuf *out);

void too_late_release(struct too_late *late);
#define LOCAL_TOO_LATE __attribute__((cleanup(too_late_release))) struct too_late
