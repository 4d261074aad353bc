#include "tracker/consume/deferred/due_heap.h"

static bool is_before(const struct deferral *a, const struct deferral *b)
{
    return a->due_ms != b->due_ms ? a->due_ms < b->due_ms : a->offset < b->offset;
}

static void put(struct due_heap *h, size_t i, struct deferral *d)
{
    h->records.items[i] = d;
    d->heap_index = i;
}

/* Finds the place of `d`, beginning at the free place `i`. */
static void place(struct due_heap *h, size_t i, struct deferral *d)
{
    struct deferral **items = h->records.items;

    for (; i > 0 && is_before(d, items[(i - 1) / 2]); i = (i - 1) / 2)
        put(h, i, items[(i - 1) / 2]);
    for (size_t child = 2 * i + 1; child < h->records.count; child = 2 * i + 1) {
        if (child + 1 < h->records.count && is_before(items[child + 1], items[child]))
            child++;
        if (!is_before(items[child], d))
            break;
        put(h, i, items[child]);
        i = child;
    }
    put(h, i, d);
}

void due_heap_add(struct due_heap *h, struct deferral *d)
{
    *array_add(&h->records) = d;
    d->heap = h;
    place(h, h->records.count - 1, d);
}

void due_heap_remove(struct deferral *d)
{
    struct due_heap *h = d->heap;
    struct deferral *last;

    if (!h)
        return;
    d->heap = NULL;
    last = h->records.items[--h->records.count];
    if (last != d)
        place(h, d->heap_index, last);
}

struct deferral *due_heap_first(const struct due_heap *h)
{
    return h->records.count > 0 ? h->records.items[0] : NULL;
}
