#pragma once

#include "story/refusal.h"

/* A record that a redrive has handed to Kafka cannot be called back. Whoever dismisses its refusal
 * or closes its order must learn that. journal/redrive_lock.h says why no record is overlooked. */

/* Each names an order once, or the place of a record that has no id. They are not safe to print. */
struct sent_names {
    const char **items;
    size_t count, capacity;
    struct hash_table seen;
};

/* A zeroed struct has none. */
struct already_sent {
    bool is_refund; /* the caller sets it before already_sent_find */
    struct sent_names sent;
    struct sent_names refunded;   /* sent to a tracker, which the refund may still stop */
    struct sent_names on_the_way; /* Kafka has not acknowledged these yet */
};

/* Adds those of the refusals of a journal that are too late. Call it after their dismissals have
 * been written. */
void already_sent_find(struct already_sent *late, const char *journal,
                       const struct refusal *const *refusals, size_t count);

/* Appends a line for each kind of names, each after `prefix`. They are safe to print. */
void already_sent_write(const struct already_sent *late, const char *prefix, struct strbuf *out);

void already_sent_release(struct already_sent *late);
#define LOCAL_ALREADY_SENT [[gnu::cleanup(already_sent_release)]] struct already_sent
