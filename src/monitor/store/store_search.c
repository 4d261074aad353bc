/* Finds the orders for an id that somebody has typed. */

#include "monitor/store/store_internal.h"

#include <stdlib.h>
#include <string.h>

/* Returns the story, or NULL if the order has no facts. */
static struct story *add_story(struct store *s, struct search *out, struct stories *to,
                               int64_t order)
{
    struct story *story = array_add(to);

    if (store_lines_story(s, order, out->since_ms, story) && story->facts.count > 0)
        return story;
    out->is_older |= out->since_ms > 0;
    story_release(story);
    to->count--;
    return NULL;
}

/* A line that has gone since the last update is left out; the next update removes its fact. */
static void read_lines(struct store *s, struct story *story, size_t from, size_t to)
{
    for (size_t i = from; i < to; i++)
        story->facts.items[i]->text =
            store_read_line(s, story->facts.items[i]->line, &story->arena);
}

static void add_order(struct store *s, struct search *out, int64_t order)
{
    struct story *story = add_story(s, out, &out->orders, order);
    size_t count = story ? story->facts.count : 0;

    out->is_cut |= count > SEARCH_EVENTS_MAX;
    if (story)
        read_lines(s, story, count > SEARCH_EVENTS_MAX ? count - SEARCH_EVENTS_MAX : 0, count);
}

/* A number or a part stands for the id if it belongs to one order. */
static int64_t find_by_other_id(struct store *s, const char *id, enum name_kind kind)
{
    return db_number(&s->db,
                     "SELECT min(order_n) FROM names WHERE name = ? AND kind = ? GROUP BY kind"
                     " HAVING count(*) = 1",
                     DB_TEXT(id), DB_INT(kind));
}

static void find_orders(struct store *s, struct search *out)
{
    char key[ORDER_ID_SIZE];
    struct db_rows rows;
    int64_t order;

    fact_key_of(key, out->id);
    rows = db_select(&s->db,
                     "SELECT o.n FROM " IDS_WITH_ORDERS " WHERE key = ?"
                     " ORDER BY since_ms DESC",
                     DB_TEXT(key));
    while (db_next(&rows))
        add_order(s, out, db_int(&rows));
    if (out->orders.count == 0 && ((order = find_by_other_id(s, key, NAME_NUMBER)) ||
                                   (order = find_by_other_id(s, key, NAME_PART))))
        add_order(s, out, order);
}

/* Unlike the values of fields, the ids of customers may differ only in their case. */
static bool has_customer(const struct story *story, const char *id)
{
    ARRAY_EACH (f, &story->facts) {
        if ((*f)->customer && strcmp((*f)->customer, id) == 0)
            return true;
    }
    return false;
}

static const char *field_name(const struct search *out, int64_t kind)
{
    if (kind == NAME_NUMBER || kind == NAME_PART)
        return kind == NAME_NUMBER ? "number" : "part";
    return (uint64_t)(kind - NAME_FIELD) < out->fields->count
               ? out->fields->items[kind - NAME_FIELD].name
               : NULL;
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

static void find_related(struct store *s, struct search *out)
{
    struct db_rows rows = db_select(
        &s->db,
        "SELECT order_n, min(kind) FROM names JOIN order_rows ON n = order_n WHERE name = ?"
        " AND (? OR kind NOT IN (?, ?)) GROUP BY order_n ORDER BY since_ms DESC, id",
        DB_TEXT(out->id), DB_INT(out->orders.count == 0), DB_INT(NAME_NUMBER), DB_INT(NAME_PART));
    size_t events = 0;

    while (db_next(&rows) && !(out->is_cut |= events >= SEARCH_EVENTS_MAX)) {
        struct story *story = add_story(s, out, &out->related, db_int(&rows));
        const char *field = field_name(out, db_int(&rows));
        size_t latest;

        if (story && !field && !has_customer(story, out->id)) {
            story_release(story);
            out->related.count--;
        } else if (story) {
            out->field = out->field ? out->field : field;
            events += story->facts.count;
            latest = search_latest(story);
            read_lines(s, story, out->fields->count ? 0 : latest,
                       out->fields->count ? story->facts.count : latest + 1);
        }
    }
    array_sort(&out->related, by_time);
}

static void find_similar(struct store *s, struct search *out)
{
    struct db_rows rows = db_select(&s->db, "SELECT key FROM ids ORDER BY key", );
    struct typed_id typed;
    const char *id;

    typed_id_init(&typed, out->id);
    while (db_next(&rows))
        if ((id = db_text(&rows)) && *id != ' ')
            similar_ids_add(&out->similar, &typed, id, false);
    rows =
        db_select(&s->db, "SELECT DISTINCT name FROM names WHERE kind = ?", DB_INT(NAME_CUSTOMER));
    while (db_next(&rows))
        if ((id = db_text(&rows)))
            similar_ids_add(&out->similar, &typed, id, true);
    typed_id_release(&typed);
}

void store_search(struct store *s, const char *id, int64_t since_ms, struct search *out)
{
    *out =
        (struct search){.since_ms = since_ms, .answers = &s->answers, .fields = s->options.fields};
    order_id_copy(out->id, id);
    if (!store_begin(s, false))
        return;
    find_orders(s, out);
    find_related(s, out);
    if (out->orders.count + out->related.count == 0 && !out->is_older)
        find_similar(s, out);
    db_end(&s->db);
}
