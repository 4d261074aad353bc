#include "monitor/orders/refused.h"

#include <inttypes.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "base/rng.h"
#include "base/utf8.h"
#include "monitor/report/report.h"
#include "monitor/text/format.h"

/* An event of an order: that it was shipped may be refused though it was paid. */
struct refusal {
    char *id; /* or, without one, the place of the record: "orders/0 @17" */
    bool has_id;
    char status[sizeof(((struct journal_order *)0)->status)];
    char why[200];
    char *order; /* order_full of the line; NULL: not kept, or none */
    int64_t refused_ms;
    int64_t processed_ms; /* 0: never */
};

struct refused {
    int64_t since_ms;
    bool keeps_orders;
    void *tree; /* of tsearch, by id and status */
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
    int order = compare_ids(a, b);

    return order ? order
                 : strcmp(((const struct refusal *)a)->status, ((const struct refusal *)b)->status);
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
    r->items = mem_realloc_array(r->items, r->count + 1, sizeof(struct refusal *));
    r->items[r->count++] = fresh;
    tsearch(fresh, &r->tree, compare);
    return fresh;
}

void refused_add(struct refused *r, const struct journal_line *line)
{
    char id[ORDER_ID_SIZE + 40];
    struct refusal key = {.id = id};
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
    hash = rng_hash(0, id, strlen(id));
    marks = &r->marks[hash / 64 % 1024];
    if (!line->is_failed && !(*marks >> hash % 64 & 1))
        return;
    *marks |= UINT64_C(1) << hash % 64;
    journal_line_order(line, &order);
    memcpy(key.status, order.status, sizeof(key.status));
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

/* By the time of the lines, not of the events as in life.h: was it processed after its refusal? */
static bool is_processed(const struct refusal *item)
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

    if ((visit != postorder && visit != leaf) || is_processed(item) ||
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

static void add_json(const struct refusal *item, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_text(&w, "id", item->has_id ? item->id : NULL);
    json_text(&w, "record", item->has_id ? NULL : item->id);
    json_string(&w, "status", item->status);
    json_time(&w, "refused", item->refused_ms);
    json_string(&w, "error", item->why);
    json_known_time(&w, "processed", is_processed(item) ? item->processed_ms : 0);
    if (item->order)
        json_raw(&w, "order_full", item->order, strlen(item->order));
    json_end_object(&w);
}

void refused_list(const struct refused *r, int (*offset_at)(int64_t ms), bool as_json,
                  struct strbuf *out)
{
    int64_t still;
    int64_t orders = refused_orders(r, &still);

    if (r->count)
        qsort(r->items, r->count, sizeof(*r->items), by_time);
    for (size_t i = 0; i < r->count; i++) {
        const struct refusal *item = r->items[i];
        LOCAL_STRBUF line = {0};

        if (as_json) {
            add_json(item, &line);
            report_add_line(out, &line);
        } else {
            strbuf_addf(&line, "%s  %s  refused %s: %s  %s", item->id, item->status,
                        format_minute(item->refused_ms, offset_at(item->refused_ms)).text,
                        item->why, is_processed(item) ? "processed in the end " : "STILL REFUSED");
            if (is_processed(item))
                strbuf_adds(&line,
                            format_minute(item->processed_ms, offset_at(item->processed_ms)).text);
            printable_add(out, line.data, line.len, SIZE_MAX);
            strbuf_addc(out, '\n');
        }
    }
    if (!as_json)
        strbuf_addf(out, "%" PRId64 " order%s refused, %" PRId64 " of them processed in the end\n",
                    orders, orders == 1 ? "" : "s", orders - still);
}
