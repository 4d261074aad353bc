#include "monitor/orders/setbacks.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

void setbacks_release(struct setbacks *s)
{
    free(s->items);
    *s = (struct setbacks){0};
}

/* ---- whose copy is it? ---- */

static bool reads_source(const struct known_group *g, const struct known_copy *copy)
{
    return copy->topic && known_group_reads(g, copy->topic);
}

static bool has_passed(const struct known_group *g, const struct known_copy *copy)
{
    return copy->original_log && reads_source(g, copy) &&
           known_group_state(g, copy->original_log, &copy->original) == SERVICE_TAKEN;
}

/* A service may write the copy before it commits. So while none has committed, all are suspects. */
static bool is_suspect(const struct known_group *group, const struct known_copy *copy,
                       const struct group_table *all)
{
    if (!reads_source(group, copy) || has_passed(group, copy))
        return reads_source(group, copy);
    for (size_t i = 0; i < all->count; i++)
        if (has_passed(all->items[i], copy))
            return false;
    return true;
}

bool setback_suspects(const struct setback *s, const struct known_group *group,
                      const struct group_table *all)
{
    return !s->owner && is_suspect(group, s->copy, all);
}

static const struct known_group *only_suspect(const struct known_copy *copy,
                                              const struct group_table *all)
{
    const struct known_group *found = NULL;

    for (size_t i = 0; i < all->count; i++) {
        if (!is_suspect(all->items[i], copy, all))
            continue;
        if (found)
            return NULL;
        found = all->items[i];
    }
    return found;
}

static bool reads_only_copies(const struct known_group *g)
{
    for (size_t i = 0; i < g->topic_count; i++)
        if (g->topics[i].topic->has_orders)
            return false;
    return g->topic_count > 0;
}

/* Spring reads each retry topic in a group of its own, such as stock-retry-2000 for stock. Returns
 * NULL for such a group if its name does not tell the service. */
static const struct known_group *service_behind(const struct known_group *named,
                                                const struct known_copy *copy,
                                                const struct group_table *all)
{
    const struct known_group *longest = NULL;

    if (!reads_only_copies(named) && (named->line_ms > 0 || !strstr(named->name, "retry")))
        return named;
    for (size_t i = 0; i < all->count; i++) {
        const struct known_group *g = all->items[i];

        if (reads_source(g, copy) && strncmp(named->name, g->name, strlen(g->name)) == 0 &&
            (!longest || strlen(g->name) > strlen(longest->name)))
            longest = g;
    }
    return longest || reads_only_copies(named) ? longest : named;
}

static const struct known_group *owner_of(const struct known_copy *copy, struct group_table *all)
{
    const struct known_group *owner =
        *copy->group ? service_behind(group_table_get(all, copy->group), copy, all) : NULL;

    if (!owner && *copy->service)
        owner = group_table_get(all, copy->service);
    return owner ? owner : only_suspect(copy, all);
}

/* ---- what became of a copy? ---- */

static enum service_state state_of(const struct known_copy *copy, const struct group_table *all)
{
    const struct known_log *log = copy->log;

    if (copy->is_dead_letter)
        return copy->resent_ms ? SERVICE_RESENT : SERVICE_REFUSED;
    for (size_t i = 0; i < all->count; i++)
        if (known_group_state(all->items[i], log, &copy->self) == SERVICE_TAKEN)
            return SERVICE_TAKEN;
    return log->is_replaced || copy->self.offset < log->first ? SERVICE_MISSED : SERVICE_RETRYING;
}

/* ---- the list ---- */

static int compare_places(const struct known_log *x, int64_t a, const struct known_log *y,
                          int64_t b)
{
    return x != y ? COMPARE(x->number, y->number) : COMPARE(a, b);
}

/* Copies without an original come last. Those that name the same place are about one record. */
static int compare_originals(const struct known_copy *x, const struct known_copy *y)
{
    bool x_names = x->topic && x->named_partition >= 0;
    bool y_names = y->topic && y->named_partition >= 0;

    if (x->original_log && y->original_log)
        return compare_places(x->original_log, x->original.offset, y->original_log,
                              y->original.offset);
    if (x->original_log || y->original_log)
        return x->original_log ? -1 : 1;
    if (x_names != y_names)
        return x_names ? -1 : 1;
    if (!x_names)
        return compare_places(x->log, x->self.offset, y->log, y->self.offset);
    if (x->topic != y->topic)
        return strcmp(x->topic->name, y->topic->name);
    return x->named_partition != y->named_partition
               ? COMPARE(x->named_partition, y->named_partition)
               : COMPARE(x->named_offset, y->named_offset);
}

static int compare_setbacks(const struct setback *x, const struct setback *y)
{
    int order = compare_originals(x->copy, y->copy);

    return order ? order : strcmp(x->owner ? x->owner->name : "", y->owner ? y->owner->name : "");
}

/* The newest copy of a setback comes last. Some programs give all copies the time of the original:
 * then a dead letter is newer than a retry, and a retry that waits is newer than one that is
 * over. */
static int by_setback_and_age(const void *a, const void *b)
{
    const struct setback *x = a;
    const struct setback *y = b;
    int order = compare_setbacks(x, y);

    if (!order)
        order = COMPARE(x->copy->self.time_ms, y->copy->self.time_ms);
    if (!order)
        order = COMPARE(y->state, x->state);
    if (!order)
        order = strcmp(x->copy->log->topic->name, y->copy->log->topic->name);
    if (!order)
        order = COMPARE(x->copy->log->partition, y->copy->log->partition);
    return order ? order : COMPARE(x->copy->self.offset, y->copy->self.offset);
}

/* Turns a sorted list with one item for each copy into one with an item for each setback. */
static void join_copies(struct setbacks *s)
{
    size_t kept = 0;

    for (size_t i = 0; i < s->count; i++) {
        struct setback newer = s->items[i];

        if (kept > 0 && compare_setbacks(&s->items[kept - 1], &newer) == 0) {
            newer.retries += s->items[--kept].retries;
            if (!newer.dead_letter)
                newer.dead_letter = s->items[kept].dead_letter;
        }
        s->items[kept++] = newer;
    }
    s->count = kept;
}

void setbacks_take(struct setbacks *s, const struct copy_table *copies, struct group_table *groups)
{
    s->items = mem_realloc_array(s->items, copies->count + 1, sizeof(*s->items));
    s->count = 0;
    for (size_t i = 0; i < copies->count; i++) {
        const struct known_copy *copy = copies->items[i];

        if (copy->is_foreign)
            continue;
        s->items[s->count++] = (struct setback){.copy = copy,
                                                .dead_letter = copy->is_dead_letter ? copy : NULL,
                                                .owner = owner_of(copy, groups),
                                                .retries = !copy->is_dead_letter,
                                                .state = state_of(copy, groups)};
    }
    qsort(s->items, s->count, sizeof(*s->items), by_setback_and_age);
    join_copies(s);
}

const struct setback *setbacks_of(const struct setbacks *s, const struct known_log *log,
                                  int64_t offset, size_t *count)
{
    const struct known_copy wanted = {.original_log = log, .original.offset = offset};
    size_t low = 0;
    size_t high = s->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (compare_originals(s->items[middle].copy, &wanted) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    while (high < s->count && compare_originals(s->items[high].copy, &wanted) == 0)
        high++;
    *count = high - low;
    return *count ? &s->items[low] : NULL;
}
