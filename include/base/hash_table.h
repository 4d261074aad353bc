#pragma once

#include <stddef.h>

#include "base/arena.h"

/* A table from keys of any bytes to values. It copies the keys and owns the values, which keep
 * their addresses. A zeroed struct is empty. */

struct hash_table {
    struct hash_entry **buckets;
    size_t bucket_count; /* 0, or a power of two */
    size_t count;
    struct hash_entry *spare; /* the removed ones */
    struct arena arena;
};

/* Returns the value of the key, or NULL. */
void *hash_table_find(const struct hash_table *t, const void *key, size_t len);

/* Returns the value of the key. A new key gets `size` zeroed bytes. */
void *hash_table_get(struct hash_table *t, const void *key, size_t len, size_t size);

/* Removes the key, which must be there. Its memory serves the next new key, so all keys of such a
 * table must have one length, and all values one size. */
void hash_table_remove(struct hash_table *t, const void *key, size_t len);

/* Frees all entries; the table is empty and usable again. */
void hash_table_release(struct hash_table *t);
