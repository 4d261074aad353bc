#pragma once

#include <stddef.h>

#include "base/arena.h"

/* A table from keys of any bytes to values. It copies the keys and owns the values, which keep
 * their addresses. A zeroed struct is empty. Single entries cannot be removed. */

struct hash_table {
    struct hash_entry **buckets;
    size_t bucket_count; /* 0, or a power of two */
    size_t count;
    struct arena arena;
};

/* Returns the value of the key, or NULL. */
void *hash_table_find(const struct hash_table *t, const void *key, size_t len);

/* Returns the value of the key. A new key gets `size` zeroed bytes. */
void *hash_table_get(struct hash_table *t, const void *key, size_t len, size_t size);

/* Frees all entries; the table is empty and usable again. */
void hash_table_release(struct hash_table *t);
