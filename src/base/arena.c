#include "base/arena.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define ARENA_BLOCK_BYTES (size_t)16384

struct arena_block {
    struct arena_block *older;
    size_t used;
    size_t size;
    alignas(max_align_t) unsigned char bytes[];
};

static void free_newest(struct arena *a)
{
    struct arena_block *b = a->newest;

    a->newest = b->older;
    free(b);
}

void *arena_alloc(struct arena *a, size_t size)
{
    const size_t align = alignof(max_align_t);
    size_t need = (size + align - 1) / align * align;
    struct arena_block *b = a->newest;
    void *p;

    if (!b || b->size - b->used < need) {
        size_t usual = a->block_bytes ? a->block_bytes : ARENA_BLOCK_BYTES;
        size_t block = need > usual ? need : usual;

        b = mem_alloc(sizeof(*b) + block);
        b->size = block;
        b->older = a->newest;
        a->newest = b;
    }
    p = b->bytes + b->used;
    b->used += need;
    return p;
}

char *arena_strndup(struct arena *a, const char *bytes, size_t len)
{
    char *p = arena_alloc(a, len + 1);

    if (len)
        memcpy(p, bytes, len);
    p[len] = '\0';
    return p;
}

char *arena_strdup(struct arena *a, const char *text)
{
    return text ? arena_strndup(a, text, strlen(text)) : NULL;
}

size_t arena_size(const struct arena *a)
{
    size_t size = 0;

    for (const struct arena_block *b = a->newest; b; b = b->older)
        size += b->size;
    return size;
}

void arena_reset(struct arena *a)
{
    while (a->newest && (a->newest->older || a->newest->size > ARENA_BLOCK_BYTES))
        free_newest(a);
    if (a->newest)
        a->newest->used = 0;
}

void arena_release(struct arena *a)
{
    while (a->newest)
        free_newest(a);
}
