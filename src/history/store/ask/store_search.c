/* Finds the orders for an id that somebody has typed. */

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "history/store/ask/store_candidates.h"
#include "story/story_actions.h"

#define STORY_BLOCK_BYTES 2048 /* a search may hold thousands of stories */

/* An order that has exactly the typed text as one of its other names. */
struct bearer {
    int64_t order, since_ms;
    int kind;
};

struct bearers {
    struct bearer *items;
    size_t count, capacity;
};

/* Returns the story, or NULL if the order has no facts. */
static struct story *add_story(struct store *s, struct search *out, struct stories *to,
                               int64_t order)
{
    struct story *story = array_add(to);

    story->arena.block_bytes = STORY_BLOCK_BYTES;
    if (store_facts_story(s, order, out->since_ms, story) && story->facts.count > 0)
        return story;
    out->is_older |= out->since_ms > 0;
    story_release(story);
    to->count--;
    return NULL;
}

/* A number or a part stands for the id if it belongs to one order. */
static int64_t find_by_other_id(struct store *s, const char *id, int kind)
{
    LOCAL_CANDIDATES c = {.store = s};
    int64_t order = 0;

    store_candidates_ask(&c, search_word_of_id(WORD_OF_ID, id), WORD_IS);
    while (store_candidates_next(&c)) {
        for (struct order_name name; order_names_next(&c.names, &name);) {
            if (name.kind != kind || !order_name_is(&name, id))
                continue;
            if (order && order != c.order)
                return 0;
            order = c.order;
        }
    }
    return order;
}

/* A refused or deferred record without an order id is known by its position: "orders/0 @17". */
static int64_t find_by_position(struct store *s, const char *position)
{
    int64_t order;

    if (!strstr(position, " @"))
        return 0;
    order = db_number(&s->db,
                      "SELECT order_n FROM refusal_rows WHERE place = ? ORDER BY refused_ms DESC",
                      DB_TEXT(position));
    if (order)
        return order;
    return db_number(&s->db, "SELECT order_n FROM retrying_rows WHERE place = ?",
                     DB_TEXT(position));
}

static void find_orders(struct store *s, struct search *out)
{
    char key[ORDER_ID_SIZE];
    struct db_rows rows;
    int64_t order;

    fact_key_of(key, out->id);
    rows =
        db_select(&s->db, ORDERS_OF_ID " ORDER BY since_ms DESC", DB_INT(store_ids_find(s, key)));
    while (db_next(&rows))
        add_story(s, out, &out->orders, db_int(&rows));
    if (out->orders.count == 0 &&
        ((order = find_by_other_id(s, key, NAME_NUMBER)) ||
         (order = find_by_other_id(s, key, NAME_PART)) || (order = find_by_position(s, out->id))))
        out->is_other_id = add_story(s, out, &out->orders, order) != NULL;
}

/* ---- the orders of a customer or of a value ---- */

/* Unlike the values of fields, the ids of customers may differ only in their case. */
static bool is_searched(const struct search *s, const char *value, const struct order_name *name)
{
    if (order_name_is_field(name))
        return order_name_is(name, value);
    if (name->kind == NAME_ID || !order_name_is(name, s->id))
        return false;
    return name->kind == NAME_CUSTOMER ? memcmp(name->text, s->id, name->len) == 0
                                       : s->orders.count == 0;
}

static int latest_first(const void *left, const void *right)
{
    const struct bearer *a = left;
    const struct bearer *b = right;

    return a->since_ms != b->since_ms ? COMPARE(b->since_ms, a->since_ms)
                                      : COMPARE(a->order, b->order);
}

/* Half of all orders may have the same country, so this stops at more than can be shown. */
static void find_bearers(struct store *s, const struct search *search, const char *typed,
                         struct bearers *out)
{
    LOCAL_CANDIDATES c = {.store = s};
    char value[ORDER_ID_SIZE];

    line_fields_cut(value, typed);
    store_candidates_ask(&c, search_word_of_id(WORD_OF_ID, search->id), WORD_IS);
    if (search->fields->count > 0)
        store_candidates_ask(&c, search_word_of_value(value), WORD_IS);
    while (out->count <= SEARCH_EVENTS_MAX && store_candidates_next(&c)) {
        int kind = 0;

        for (struct order_name name; order_names_next(&c.names, &name);)
            if (is_searched(search, value, &name) && (!kind || name.kind < kind))
                kind = name.kind;
        if (kind)
            *array_add(out) = (struct bearer){c.order, c.since_ms, kind};
    }
    array_sort(out, latest_first);
}

static int64_t time_of(const struct story *s)
{
    return s->exists ? s->now.since_ms : s->facts.items[s->facts.count - 1]->at_ms;
}

static int by_time(const void *a, const void *b)
{
    int order = COMPARE(time_of(a), time_of(b));

    return order ? order : strcmp(((const struct story *)a)->key, ((const struct story *)b)->key);
}

/* A tracking number may be both a part and the value of a field. It has found its order already. */
static bool repeats_the_order(const struct search *s)
{
    return s->field && s->orders.count == 1 && s->related.count == 1 &&
           strcmp(s->orders.items[0].key, s->related.items[0].key) == 0;
}

static void find_related(struct store *s, const char *typed, struct search *out)
{
    struct bearers bearers = {0};
    size_t events = 0;

    find_bearers(s, out, typed, &bearers);
    for (size_t i = 0; i < bearers.count && !(out->is_cut = events >= SEARCH_EVENTS_MAX); i++) {
        const struct story *story = add_story(s, out, &out->related, bearers.items[i].order);

        events += story ? story->facts.count : 0;
        if (story && !out->field && bearers.items[i].kind != NAME_CUSTOMER)
            out->field = search_kind_name(out, bearers.items[i].kind);
    }
    if (repeats_the_order(out)) {
        story_release(&out->related.items[--out->related.count]);
        out->field = NULL;
    }
    array_sort(&out->related, by_time);
    free(bearers.items);
}

/* ---- their lines ---- */

static int by_line(const void *a, const void *b)
{
    return COMPARE((*(struct fact *const *)a)->line, (*(struct fact *const *)b)->line);
}

/* The facts whose lines a search needs, the most important first. */
struct wanted {
    struct fact **items;
    size_t count, capacity;
};

static void want_events(struct search *search, const struct story *story, struct wanted *out)
{
    size_t count = MIN(story->facts.count, SEARCH_EVENTS_MAX);

    search->is_cut |= count < story->facts.count;
    for (size_t i = 1; i <= count; i++)
        *array_add(out) = story->facts.items[story->facts.count - i];
}

static void want_row(const struct search *search, const struct story *story, struct wanted *out)
{
    bool needs_all = search_fields_need_lines(search, story);
    struct fact *latest = story->facts.items[search_latest(story)];
    const struct fact *row = search_row(story);

    ARRAY_EACH (f, &story->facts) {
        if (*f != latest && (needs_all || *f == row))
            *array_add(out) = *f;
    }
    *array_add(out) = latest; /* last, since the JSON has a row if it has this */
}

/* The line of a lost record gets the value that its deferred line has. */
static const struct fact_line *read_text(struct store *s, const struct fact *f, struct arena *arena)
{
    const struct fact_line *own = store_read_line(s, f->line, arena);
    const struct fact_line *deferred =
        own && f->deferred_line ? store_read_line(s, f->deferred_line, arena) : NULL;
    struct fact_line *both;

    if (!deferred)
        return own;
    both = arena_alloc(arena, sizeof(*both));
    *both = *own;
    both->parsed.order = deferred->parsed.order;
    both->parsed.raw = deferred->parsed.raw;
    both->parsed.order_fields = deferred->parsed.order_fields;
    return both;
}

/* Reads the lines in the order of the files, so that a compressed one is unpacked once. Returns
 * false, and gives no fact its line, if they do not fit. A line that has gone since the last update
 * is left out; the next update removes its fact. */
static bool read_batch(struct store *s, struct fact **facts, size_t count, size_t *bytes,
                       struct arena *arena)
{
    qsort(facts, count, sizeof(struct fact *), by_line);
    for (size_t i = 0; i < count; i++) {
        if (*bytes >= SEARCH_BYTES_MAX) {
            while (i-- > 0)
                facts[i]->text = NULL;
            return false;
        }
        facts[i]->text = read_text(s, facts[i], arena);
        *bytes += facts[i]->text ? facts[i]->text->len : 0;
    }
    return true;
}

/* Only reading a line shows its size. So each batch is at most as large as all before it, and as
 * large as fits if its lines are like theirs. */
static void read_wanted(struct store *s, struct wanted *wanted, struct search *out)
{
    size_t bytes = 0;

    for (size_t done = 0, count; done < wanted->count && !out->is_large; done += count) {
        size_t mean = bytes / MAX(done, 1) + 1;
        size_t fitting = (SEARCH_BYTES_MAX - MIN(bytes, SEARCH_BYTES_MAX)) / mean;

        count = MIN(MAX(MIN(done, fitting), 1), wanted->count - done);
        out->is_large = !read_batch(s, wanted->items + done, count, &bytes, &out->arena);
    }
    out->is_cut |= out->is_large;
}

static void read_lines(struct store *s, struct search *out)
{
    struct wanted wanted = {0};

    ARRAY_EACH (story, &out->orders)
        want_events(out, story, &wanted);
    for (size_t i = out->related.count; i-- > 0;)
        want_row(out, &out->related.items[i], &wanted);
    read_wanted(s, &wanted, out);
    free(wanted.items);
}

/* An exact id wins. But a Mr Muller must not hide Mrs Müller. */
static bool needs_suggestions(const struct search *s)
{
    if (s->orders.count > 0 || s->is_older)
        return false;
    return s->related.count == 0 || (s->field && !s->is_cut);
}

void store_search(struct store *s, const char *id, int64_t since_ms, struct search *out)
{
    *out = (struct search){
        .since_ms = since_ms, .answers = &s->asker->answers, .fields = s->options.fields};
    order_id_copy(out->id, id);
    out->is_id_cut = strlen(id) >= ORDER_ID_SIZE;
    if (!store_begin(s, false))
        return;
    find_orders(s, out);
    if (out->orders.count == 0 && *out->id)
        out->refunded_ms = story_refund_ms(&(struct story){.catalog = s->catalog, .id = out->id});
    find_related(s, id, out);
    read_lines(s, out);
    if (needs_suggestions(out))
        store_suggest(s, out);
    db_end(&s->db);
}

void store_search_order(struct store *s, const char *id, struct search *out)
{
    *out = (struct search){.answers = &s->asker->answers, .fields = s->options.fields};
    order_id_copy(out->id, id);
    if (!store_begin(s, false))
        return;
    find_orders(s, out);
    db_end(&s->db);
}

void store_search_add_unknown(struct store *s, struct search *found)
{
    struct story *story;

    if (found->orders.count > 0 || !*found->id)
        return;
    story = array_add(&found->orders);
    story->catalog = s->catalog;
    story->id = arena_strdup(&found->arena, found->id);
    story_keep(story, s->catalog);
}
