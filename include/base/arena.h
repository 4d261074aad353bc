#pragma once

#include <stddef.h>

/* Memory that is allocated in pieces and freed together. A zeroed struct is an empty arena. */
struct arena {
    struct arena_block *newest;
    size_t block_bytes; /* 0: the usual size; less suits many arenas that hold little */
};

/* Returns `size` bytes aligned for any type, not zeroed, not NULL. Valid until reset or release. */
void *arena_alloc(struct arena *a, size_t size);

/* Returns a copy of `len` bytes with a NUL after them, in the arena. */
char *arena_strndup(struct arena *a, const char *bytes, size_t len);
char *arena_strdup(struct arena *a, const char *text); /* NULL for NULL */

/* Returns how many bytes the arena takes, used or not. */
size_t arena_size(const struct arena *a);

/* Empties the arena and keeps its first block for the next use, unless that is a large one. */
void arena_reset(struct arena *a);

/* Frees all memory; the arena is empty and usable again. */
void arena_release(struct arena *a);
