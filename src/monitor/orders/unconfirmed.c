#include "monitor/orders/unconfirmed.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int by_place(const void *left, const void *right)
{
    const struct assumption *a = left;
    const struct assumption *b = right;

    if (a->offset != b->offset)
        return compare_numbers(a->offset, b->offset);
    if (a->partition != b->partition)
        return compare_numbers(a->partition, b->partition);
    if (a->record_ms != b->record_ms)
        return compare_numbers(a->record_ms, b->record_ms);
    return strcmp(a->topic, b->topic);
}

/* The confirmed ones come last. */
static int by_time(const void *left, const void *right)
{
    const struct assumption *a = *(const struct assumption *const *)left;
    const struct assumption *b = *(const struct assumption *const *)right;

    if (a->is_confirmed != b->is_confirmed)
        return a->is_confirmed - b->is_confirmed;
    if (a->assumed_ms != b->assumed_ms)
        return compare_numbers(b->assumed_ms, a->assumed_ms);
    return by_place(b, a);
}

static void set_place(struct assumption *a, const struct journal_line *line)
{
    scan_text(&line->topic, a->topic, sizeof(a->topic));
    a->partition = line->partition;
    a->offset = line->offset;
    a->record_ms = line->kafka_timestamp_ms;
}

static struct assumption *find(const struct unconfirmed *u, const struct journal_line *line)
{
    struct assumption key;
    struct assumption **found;

    if (u->count == 0)
        return NULL;
    set_place(&key, line);
    found = tfind(&key, &u->tree, by_place);
    return found ? *found : NULL;
}

static struct assumption *add(struct unconfirmed *u, const struct journal_line *line)
{
    struct assumption *a = mem_alloc(sizeof(*a));
    struct journal_order order;

    set_place(a, line);
    journal_line_id(line, a->id);
    journal_line_order(line, &order);
    memcpy(a->status, order.status, sizeof(a->status));
    u->items = mem_realloc_array(u->items, u->count + 1, sizeof(struct assumption *));
    u->items[u->count++] = a;
    u->open++;
    if (!tsearch(a, &u->tree, by_place))
        mem_die();
    return a;
}

/* A simulation confirms nothing, and neither does a group that only commits. */
static bool confirms(const struct journal_line *line)
{
    return line->has_outcome && !line->is_failed && !line->is_assumed && !line->is_taken &&
           line->processor.kind == JSON_STRING;
}

void unconfirmed_add(struct unconfirmed *u, const struct journal_line *line)
{
    struct assumption *a = line->kind == JOURNAL_MESSAGE ? find(u, line) : NULL;

    if (a && !a->is_confirmed && confirms(line)) {
        a->is_confirmed = true;
        u->open--;
    }
    if (!line->is_assumed || line->timestamp_ms < u->since_ms)
        return;
    if (!a)
        a = add(u, line);
    if (line->timestamp_ms > a->assumed_ms) {
        a->assumed_ms = line->timestamp_ms;
        scan_text(&line->assumed, a->why, sizeof(a->why));
    }
}

bool unconfirmed_has(const struct unconfirmed *u, const struct journal_line *line)
{
    const struct assumption *a = line->is_assumed ? find(u, line) : NULL;

    return a && !a->is_confirmed;
}

const struct assumption *const *unconfirmed_latest_first(struct unconfirmed *u, size_t *count)
{
    if (u->count)
        qsort(u->items, u->count, sizeof(struct assumption *), by_time);
    *count = u->open;
    return (const struct assumption *const *)u->items;
}

void unconfirmed_release(struct unconfirmed *u)
{
    tdestroy(u->tree, free);
    free(u->items);
    *u = (struct unconfirmed){0};
}
