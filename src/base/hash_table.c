#include "base/hash_table.h"

#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"

#define BUCKETS_MIN 16

struct hash_entry {
    struct hash_entry *next;
    uint64_t hash;
    void *value;
    size_t len;
    char key[];
};

static bool has_key(const struct hash_entry *e, uint64_t hash, const void *key, size_t len)
{
    return e->hash == hash && e->len == len && memcmp(e->key, key, len) == 0;
}

static void *find(const struct hash_table *t, uint64_t hash, const void *key, size_t len)
{
    if (t->count == 0)
        return NULL;
    for (const struct hash_entry *e = t->buckets[hash & (t->bucket_count - 1)]; e; e = e->next)
        if (has_key(e, hash, key, len))
            return e->value;
    return NULL;
}

static void link_entry(struct hash_table *t, struct hash_entry *e)
{
    struct hash_entry **bucket = &t->buckets[e->hash & (t->bucket_count - 1)];

    e->next = *bucket;
    *bucket = e;
}

static void grow(struct hash_table *t)
{
    struct hash_entry **old = t->buckets;
    size_t old_count = t->bucket_count;

    t->bucket_count = old_count ? 2 * old_count : BUCKETS_MIN;
    t->buckets = mem_alloc_array(t->bucket_count, sizeof(struct hash_entry *));
    for (size_t i = 0; i < old_count; i++) {
        for (struct hash_entry *e = old[i], *next; e; e = next) {
            next = e->next;
            link_entry(t, e);
        }
    }
    free(old);
}

void *hash_table_find(const struct hash_table *t, const void *key, size_t len)
{
    return find(t, stable_hash(0, key, len), key, len);
}

static struct hash_entry *take_entry(struct hash_table *t, size_t len, size_t size)
{
    struct hash_entry *e = t->spare;

    if (e) {
        assert(e->len == len);
        t->spare = e->next;
        return e;
    }
    e = arena_alloc(&t->arena, sizeof(*e) + len);
    e->value = arena_alloc(&t->arena, size);
    e->len = len;
    return e;
}

void *hash_table_get(struct hash_table *t, const void *key, size_t len, size_t size)
{
    uint64_t hash = stable_hash(0, key, len);
    void *value = find(t, hash, key, len);
    struct hash_entry *e;

    if (value)
        return value;
    if (t->count++ == t->bucket_count / 2) /* each step along a chain misses the cache */
        grow(t);
    e = take_entry(t, len, size);
    e->hash = hash;
    memset(e->value, 0, size);
    memcpy(e->key, key, len);
    link_entry(t, e);
    return e->value;
}

void hash_table_remove(struct hash_table *t, const void *key, size_t len)
{
    uint64_t hash = stable_hash(0, key, len);
    struct hash_entry **link = &t->buckets[hash & (t->bucket_count - 1)];
    struct hash_entry *e;

    while (!has_key(*link, hash, key, len))
        link = &(*link)->next;
    e = *link;
    *link = e->next;
    e->next = t->spare;
    t->spare = e;
    t->count--;
}

void hash_table_release(struct hash_table *t)
{
    free(t->buckets);
    arena_release(&t->arena);
    *t = (struct hash_table){0};
}
