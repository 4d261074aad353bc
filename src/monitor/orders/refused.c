#include "monitor/orders/refused.h"

#include <inttypes.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"

struct refused {
    int64_t since_ms;
    bool keeps_orders;
    void *tree; /* of tsearch, by id, status and group */
    struct refusal **items;
    size_t count;
    int64_t orders;
    uint64_t marks[1024]; /* a bit for each id, by its hash: most orders are not in the tree */
};

static int compare_ids(const void *a, const void *b)
{
    return strcmp(((const struct refusal *)a)->id, ((const struct refusal *)b)->id);
}

static int compare(const void *a, const void *b)
{
    const struct refusal *x = a;
    const struct refusal *y = b;
    int order = compare_ids(x, y);

    if (order == 0)
        order = strcmp(x->status, y->status);
    return order ? order : strcmp(x->group, y->group);
}

static int by_time(const void *a, const void *b)
{
    const struct refusal *x = *(const struct refusal *const *)a;
    const struct refusal *y = *(const struct refusal *const *)b;

    return (y->refused_ms > x->refused_ms) - (y->refused_ms < x->refused_ms);
}

struct refused *refused_new(int64_t since_ms)
{
    struct refused *r = mem_alloc(sizeof(*r));

    r->since_ms = since_ms;
    return r;
}

void refused_keep_orders(struct refused *r)
{
    r->keeps_orders = true;
}

void refused_free(struct refused *r)
{
    for (size_t i = 0; r && i < r->count; i++) {
        tdelete(r->items[i], &r->tree, compare);
        free(r->items[i]->id);
        free(r->items[i]->group);
        free(r->items[i]->order);
        free(r->items[i]);
    }
    if (r)
        free(r->items);
    free(r);
}

static struct refusal *add(struct refused *r, const struct refusal *key)
{
    struct refusal *fresh = mem_alloc(sizeof(*fresh));

    r->orders += !tfind(key, &r->tree, compare_ids);
    *fresh = *key;
    fresh->id = mem_strdup(key->id);
    fresh->group = mem_strdup(key->group);
    r->items = mem_realloc_array(r->items, r->count + 1, sizeof(struct refusal *));
    r->items[r->count++] = fresh;
    tsearch(fresh, &r->tree, compare);
    return fresh;
}

/* The lines that a watching tracker wrote before 0.4.0 name no group. */
static void end_unnamed(const struct refused *r, struct refusal key, int64_t at_ms)
{
    struct refusal **found;

    key.group = (char[]){""};
    found = tfind(&key, &r->tree, compare);
    if (found && (*found)->is_watched && at_ms > (*found)->processed_ms)
        (*found)->processed_ms = at_ms;
}

void refused_add(struct refused *r, const struct journal_line *line)
{
    char id[ORDER_ID_SIZE + 40];
    char group[256] = "";
    struct refusal key = {.id = id, .group = group, .is_watched = line->is_watched};
    struct journal_order order;
    struct refusal **found;
    struct refusal *item;
    uint64_t hash;
    uint64_t *marks;
    size_t len;

    if (line->kind != JOURNAL_MESSAGE || line->timestamp_ms < r->since_ms)
        return;
    key.has_id = journal_line_id(line, id);
    if (!key.has_id) {
        len = scan_text(&line->topic, id, ORDER_ID_SIZE);
        snprintf(id + len, sizeof(id) - len, "/%" PRId32 " @%" PRId64, line->partition,
                 line->offset);
    }
    hash = stable_hash(0, id, strlen(id));
    marks = &r->marks[hash / 64 % 1024];
    if (!line->is_failed && !(*marks >> hash % 64 & 1))
        return;
    *marks |= UINT64_C(1) << hash % 64;
    journal_line_order(line, &order);
    memcpy(key.status, order.status, sizeof(key.status));
    if (scan_text(&line->watched_group, group, sizeof(group)) > 0 && !line->is_failed)
        end_unnamed(r, key, line->timestamp_ms);
    found = tfind(&key, &r->tree, compare);
    item = found ? *found : line->is_failed ? add(r, &key) : NULL;
    if (item && !line->is_failed && line->timestamp_ms > item->processed_ms)
        item->processed_ms = line->timestamp_ms;
    if (item && line->is_failed && line->timestamp_ms > item->refused_ms) {
        item->refused_ms = line->timestamp_ms;
        if (scan_text(&line->error, item->why, sizeof(item->why)) == 0)
            scan_text(&line->reason, item->why, sizeof(item->why));
        free(item->order);
        item->order = r->keeps_orders && line->order.kind == JSON_OBJECT
                          ? mem_strndup(line->order.text, line->order.len)
                          : NULL;
    }
}

bool refusal_is_processed(const struct refusal *item)
{
    return item->processed_ms > item->refused_ms;
}

struct open_count {
    const char *last_id;
    int64_t orders;
};

/* The tree has the events of an order one after the other. */
static void count_open(const void *node, VISIT visit, void *ctx)
{
    const struct refusal *item = *(const struct refusal *const *)node;
    struct open_count *open = ctx;

    if ((visit != postorder && visit != leaf) || refusal_is_processed(item) ||
        (open->last_id && strcmp(open->last_id, item->id) == 0))
        return;
    open->last_id = item->id;
    open->orders++;
}

int64_t refused_orders(const struct refused *r, int64_t *still)
{
    struct open_count open = {0};

    twalk_r(r->tree, count_open, &open);
    *still = open.orders;
    return r->orders;
}

const struct refusal *const *refused_latest_first(const struct refused *r, size_t *count)
{
    if (r->count)
        qsort(r->items, r->count, sizeof(struct refusal *), by_time);
    *count = r->count;
    return (const struct refusal *const *)r->items;
}
