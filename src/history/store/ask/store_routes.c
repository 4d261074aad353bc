/* The tallies count the orders of each story_route_key, and an index has the oldest ones. So the
 * table of routes needs one story for each key, however many orders there are. */

#include "history/store/ask/store_routes.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/shell_word.h"
#include "history/store/ask/store_asker.h"

#define SAMPLES_MAX 1000 /* with a wrong status_path, each order has a route of its own */

static enum ending ending_at(const struct store *s, int64_t status)
{
    return status_ending(statuses_at(&s->catalog->statuses, status));
}

/* ---- samples ---- */

/* Returns NULL if the order does not exist. */
static struct route_sample *add_sample(struct store *s, struct route_samples *out, int64_t order,
                                       int64_t orders)
{
    struct story story = {0};

    if (store_facts_story(s, order, 0, &story) && story.exists)
        return route_samples_add(out, &story, orders);
    story_release(&story);
    return NULL;
}

static bool add_route(struct store *s, struct route_samples *out, int64_t key, int64_t orders)
{
    struct db_rows rows = db_select(
        &s->db,
        "SELECT n, since_ms, id FROM order_rows WHERE route = ? ORDER BY since_ms, id LIMIT ?",
        DB_INT(key), DB_INT(ROUTE_EXAMPLES));
    struct route_sample *sample = NULL;

    while (db_next(&rows)) {
        int64_t order = db_int(&rows);
        int64_t since_ms = db_int(&rows);
        const char *id = db_text(&rows);

        if (!sample)
            sample = add_sample(s, out, order, orders);
        else if (id)
            route_table_add_example(&out->table, sample->sequence, id, since_ms);
    }
    return sample != NULL;
}

static void take_samples(struct store *s, struct route_samples *out)
{
    struct db_rows rows = db_select(
        &s->db,
        "SELECT a, b, count FROM tallies WHERE kind = ? AND count > 0 ORDER BY count DESC, a",
        DB_INT(TALLY_ROUTES));

    out->table.is_guessed = topics_have_guessed_endings(&s->catalog->topics);
    ARRAY_EACH (status, &s->catalog->statuses.all)
        out->table.has_new_statuses |= statuses_is_new(&s->catalog->statuses, *status);
    while (db_next(&rows)) {
        int64_t key = db_int(&rows);
        enum ending ending = ending_at(s, db_int(&rows));
        int64_t orders = db_int(&rows);

        if (ending == ENDING_CLOSED || out->all.count == SAMPLES_MAX ||
            !add_route(s, out, key, orders))
            out->table.others[ending] += orders;
    }
}

void store_routes(struct store *s, struct route_table *out)
{
    struct route_samples samples = {0};

    if (store_begin(s, false)) {
        take_samples(s, &samples);
        db_end(&s->db);
    }
    route_table_finish(&samples.table);
    *out = samples.table;
    samples.table = (struct route_table){0};
    route_samples_release(&samples);
}

void store_routes_check_lists(const struct store *s, struct strbuf *out)
{
    ending_lists_check(s->catalog, out);
}

/* ---- a correction ---- */

/* Returns why the wish cannot be granted, or NULL. */
static const char *add_wish(struct store *s, struct route_samples *out,
                            const struct ending_wish *wish)
{
    char id[ORDER_ID_SIZE], key[ORDER_ID_SIZE];
    struct route_sample *sample = NULL;
    struct db_rows rows;
    int count = 0;

    order_id_copy(id, wish->id);
    fact_key_of(key, id);
    rows = db_select(&s->db, ORDERS_OF_ID " AND status NOTNULL", DB_INT(store_ids_find(s, key)));
    for (; db_next(&rows); count++)
        sample = add_sample(s, out, db_int(&rows), 0);
    if (!sample)
        return "No order has this id. Take one of the examples that monitor routes shows.";
    if (count > 1)
        return "Several orders have this id. Take another example.";
    if (sample->wanted == ENDING_CLOSED)
        return "This order was closed by hand. Take another example, or --unclose it first.";
    sample->need = SAMPLE_MUST;
    sample->wanted = wish->ending;
    return NULL;
}

/* The samples would only give an estimate, so every order is decided by the new rules. */
static void count_moved(struct store *s, const enum ending *former, struct route_table *moved)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT n, status FROM order_rows WHERE status NOTNULL", );
    struct story story = {0};

    while (db_next(&rows)) {
        int64_t order = db_int(&rows);
        int status = status_number(statuses_at(&s->catalog->statuses, db_int(&rows)));

        if (store_facts_story(s, order, 0, &story) && story.exists &&
            story_ending(&story) != former[status])
            story_route_add(&story, 1, moved);
        story_reset(&story);
    }
    story_release(&story);
    route_table_finish(moved);
}

static void correct(struct store *s, struct correction *c, struct route_samples *samples)
{
    size_t count = s->catalog->statuses.all.count + 1;
    enum ending *former = mem_alloc_array(count, sizeof(*former));

    for (size_t i = 0; i < count; i++)
        former[i] = ending_at(s, (int64_t)i);
    route_table_finish(&samples->table);
    if (correction_find(c, samples, s->catalog) && c->lists.changes.count > 0)
        count_moved(s, former, &c->moved);
    if (c->confirms && c->refusal.len == 0)
        confirmation_find(&c->confirmation, &c->lists);
    ending_lists_withdraw(&c->lists);
    free(former);
}

void store_routes_correct(struct store *s, struct correction *c)
{
    struct route_samples samples = {0};

    if (!store_begin(s, false)) {
        strbuf_adds(&c->refusal, "The journals have no order yet.\n");
        return;
    }
    take_samples(s, &samples);
    for (const struct ending_wish *wish = c->wishes; wish < c->wishes + c->wish_count; wish++) {
        const char *problem = add_wish(s, &samples, wish);

        if (!problem)
            continue;
        shell_word_add(&c->refusal, wish->id);
        strbuf_addf(&c->refusal, ": %s\n", problem);
    }
    if (c->refusal.len == 0)
        correct(s, c, &samples);
    route_samples_release(&samples);
    db_end(&s->db);
}
