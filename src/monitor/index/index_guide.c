#include "monitor/index/index_guide.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

struct journal_tour {
    struct index_file *index;
    struct index_state state;
    bool *wanted; /* for each block: it has one of the keys */
    int64_t next; /* the first block that was neither passed nor read */
    struct line_point from, to;

    /* Which keys `wanted` knows. */
    int resets; /* as struct search_keys counts them; -1: none */
    size_t keys_len;
};

static void end(struct journal_tour *t)
{
    index_file_close(t->index);
    strbuf_release(&t->from.window);
    strbuf_release(&t->to.window);
    free(t->wanted);
    free(t);
}

/* A search must report a compressed file whose checksum is wrong, and cannot check that after a
 * jump. So it only jumps in one that the indexer has read to its end without an error. */
static struct journal_tour *begin(const void *self, const struct journal_file *file)
{
    const struct index_folder *folder = self;
    struct journal_tour *t = mem_alloc(sizeof(*t));

    t->index = folder->path ? index_folder_open(folder, file, &t->state) : NULL;
    if (!t->index || t->state.has_failed || (t->state.mark.is_packed && !t->state.is_finished)) {
        end(t);
        return NULL;
    }
    t->wanted = mem_alloc_array((size_t)t->state.blocks, sizeof(*t->wanted));
    t->resets = -1;
    return t;
}

/* Looks up the keys that the search has added since the last call. */
static int look_up(struct journal_tour *t, const struct search_keys *k)
{
    size_t known = t->keys_len;

    if (k->resets != t->resets) {
        memset(t->wanted, 0, (size_t)t->state.blocks * sizeof(*t->wanted));
        t->wanted[t->state.blocks - 1] = !t->state.mark.is_packed; /* the lines that came later */
        t->resets = k->resets;
        known = 0;
        if (k->wants_refusals &&
            index_file_find_refusals(t->index, k->refusals_since_ms, t->wanted) < 0)
            return -1;
        if (k->wants_series && index_file_find_series(t->index, t->wanted) < 0)
            return -1;
    }
    t->keys_len = k->keys.len;
    return known < k->keys.len ? index_file_find(t->index, k->keys.data + known, t->wanted) : 0;
}

static int next(struct journal_tour *t, const struct search_keys *keys, struct journal_part *part)
{
    if (keys->wants_all || look_up(t, keys) < 0)
        return -1;
    while (t->next < t->state.blocks && !t->wanted[t->next])
        t->next++;
    if (t->next == t->state.blocks)
        return 0;
    if (index_file_point(t->index, t->next++, &t->from) < 0)
        return -1;
    t->to.offset = INT64_MAX;
    if (t->next < t->state.blocks && index_file_point(t->index, t->next, &t->to) < 0)
        return -1;
    *part = (struct journal_part){.from = &t->from, .to = t->to.offset};
    return 1;
}

struct journal_guide index_guide_of(const struct index_folder *folder)
{
    return (struct journal_guide){.begin = begin, .next = next, .end = end, .self = folder};
}
