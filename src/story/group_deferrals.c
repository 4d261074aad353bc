#include "story/group_deferrals.h"

#include <stdlib.h>

/* Returns the index of the first record that is not before this place. */
static size_t index_of(const struct group_deferrals *all, int log, int64_t offset)
{
    size_t from = 0;
    size_t to = all->count;

    while (from < to) {
        size_t middle = (from + to) / 2;
        const struct group_deferral *d = &all->items[middle];

        if (d->log < log || (d->log == log && d->offset < offset))
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

/* Compares the records from the index `from` to `to` with a set. Returns -1 if they are the
 * same. */
static int64_t first_difference(const struct group_deferrals *all, size_t from, size_t to,
                                const struct deferred_set *now)
{
    DEFERRED_EACH (d, now) {
        if (from == to || d->offset < all->items[from].offset)
            return d->offset;
        if (d->offset > all->items[from].offset)
            break;
        from++;
    }
    return from < to ? all->items[from].offset : -1;
}

int64_t group_deferrals_replace(struct group_deferrals *all, int log,
                                const struct deferred_set *now)
{
    size_t from = index_of(all, log, 0);
    size_t to = index_of(all, log, INT64_MAX);
    int64_t changed = first_difference(all, from, to, now);
    struct group_deferrals fresh = {0};

    if (from == to && now->count == 0)
        return -1;
    for (size_t i = 0; i < from; i++)
        *array_add(&fresh) = all->items[i];
    DEFERRED_EACH (d, now)
        *array_add(&fresh) = (struct group_deferral){log, d->offset, d->since_ms};
    for (size_t i = to; i < all->count; i++)
        *array_add(&fresh) = all->items[i];
    free(all->items);
    *all = fresh;
    return changed;
}

struct deferred_set group_deferrals_of(const struct group_deferrals *all, int log)
{
    struct deferred_set set = {0};

    for (size_t i = index_of(all, log, 0); i < all->count && all->items[i].log == log; i++)
        deferred_set_change(
            &set, (struct deferred_offset){all->items[i].offset, all->items[i].since_ms, 0});
    return set;
}

const struct group_deferral *group_deferrals_find(const struct group_deferrals *all, int log,
                                                  int64_t offset)
{
    size_t i = index_of(all, log, offset);

    if (i == all->count || all->items[i].log != log || all->items[i].offset != offset)
        return NULL;
    return &all->items[i];
}

int64_t group_deferrals_count(const struct group_deferrals *all, int log, int64_t below)
{
    return below <= 0 ? 0 : (int64_t)(index_of(all, log, below) - index_of(all, log, 0));
}
