/* Derives the rows of the stale orders: story_decide says what an order is, and this saves it. The
 * sums over all orders are tallies. An order takes out what it has added before, and adds again. */

#include "monitor/store/store_internal.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/histogram.h"
#include "monitor/orders/story_names.h"
#include "monitor/orders/story_route.h"

#define BATCH          200
#define LOGS_MAX_BYTES 200
#define TOTAL_MAX      1e13 /* a larger total is no price, and would not fit into a sum */

/* ---- tallies ---- */

struct tally_change {
    struct tally_key {
        int64_t a, b, c;
        int32_t kind;
        char currency[12];
    } key;
    int64_t count;
    uint64_t amount;
};

static void tally(struct store *s, struct tally_key key, int by, int64_t amount)
{
    struct tally_change *change = hash_table_get(&s->tallies, &key, sizeof(key), sizeof(*change));

    if (s->tallies.count > s->changes.count) {
        change->key = key;
        *array_add(&s->changes) = change;
    }
    change->count += by;
    change->amount += (uint64_t)(by * amount);
}

static void save_tallies(struct store *s)
{
    ARRAY_EACH (each, &s->changes) {
        const struct tally_change *c = *each;

        if (c->count == 0 && c->amount == 0)
            continue;
        db_run(&s->db,
               "INSERT INTO tallies VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)"
               " ON CONFLICT (kind, a, b, c, currency)"
               " DO UPDATE SET count = count + ?6, amount = amount + ?7",
               DB_INT(c->key.kind), DB_INT(c->key.a), DB_INT(c->key.b), DB_INT(c->key.c),
               DB_TEXT(c->key.currency), DB_INT(c->count), DB_INT(c->amount));
        if (c->count < 0)
            db_run(&s->db,
                   "DELETE FROM tallies WHERE kind = ? AND a = ? AND b = ? AND c = ? AND count = 0",
                   DB_INT(c->key.kind), DB_INT(c->key.a), DB_INT(c->key.b), DB_INT(c->key.c));
    }
    s->changes.count = 0;
    hash_table_release(&s->tallies);
}

/* What an order has gone through, as the column `past` has it. */
struct __attribute__((packed)) past_entry {
    enum __attribute__((packed)) {
        PAST_ARRIVAL,
        PAST_SECOND_EVENT,
        PAST_FIRST_CHANGE,
        PAST_CHANGE,
        PAST_STEP, /* these come last */
    } kind;
    int32_t status;
    int64_t ms;
};

static void tally_past(struct store *s, const struct past_entry *past, size_t count, int by)
{
    int64_t before = 0;

    for (const struct past_entry *e = past; e < past + count; e++) {
        if (e->kind == PAST_ARRIVAL)
            tally(s, (struct tally_key){e->ms / ARRIVAL_PERIOD_MS, .kind = TALLY_ARRIVALS}, by, 0);
        if (e->kind == PAST_SECOND_EVENT)
            tally(s, (struct tally_key){.kind = TALLY_MOVING}, by, 0);
        if (e->kind == PAST_FIRST_CHANGE || e->kind == PAST_CHANGE)
            tally(s, (struct tally_key){e->status, .kind = TALLY_ENTERED}, by, before++);
        if (e->kind == PAST_CHANGE && e > past)
            tally(s,
                  (struct tally_key){e[-1].status, e->status, histogram_round(e->ms - e[-1].ms),
                                     .kind = TALLY_WAITS},
                  by, 0);
        for (const struct past_entry *b = e; e->kind == PAST_STEP && b < past + count; b++)
            tally(s, (struct tally_key){e->status, b->status, .kind = TALLY_PAIRS}, by, 0);
    }
}

static void tally_order(struct store *s, int64_t status, double total, const char *currency, int by)
{
    struct tally_key key = {status,
                            .kind = fabs(total) < TOTAL_MAX ? TALLY_ORDERS : TALLY_NO_TOTAL};

    for (size_t i = 0; key.kind == TALLY_ORDERS && currency && i < 11 && currency[i]; i++)
        key.currency[i] = currency[i];
    tally(s, key, by, key.kind == TALLY_ORDERS ? llround(total * TALLY_UNIT) : 0);
}

static void tally_route(struct store *s, int64_t route, int64_t status, int by)
{
    tally(s, (struct tally_key){route, status, .kind = TALLY_ROUTES}, by, 0);
}

static void tally_fields(struct store *s, const char *names, int by)
{
    tally(s, (struct tally_key){store_names_fields(names), .kind = TALLY_FIELDS}, by, 0);
}

static void add_entry(struct strbuf *past, struct past_entry entry)
{
    strbuf_add(past, (const char *)&entry, sizeof(entry));
}

static void write_past(const struct story *story, struct strbuf *past)
{
    if (story->changes.count > 0 || story->exists)
        add_entry(past, (struct past_entry){PAST_ARRIVAL, 0,
                                            story->changes.count ? story->changes.items[0].since_ms
                                                                 : story->now.since_ms});
    if (story->event_count > 1)
        add_entry(past, (struct past_entry){.kind = PAST_SECOND_EVENT});
    ARRAY_EACH (change, &story->changes)
        add_entry(past, (struct past_entry){change->is_first ? PAST_FIRST_CHANGE : PAST_CHANGE,
                                            status_number(change->step), change->since_ms});
    ARRAY_EACH (step, &story->steps)
        add_entry(past, (struct past_entry){PAST_STEP, (*step)->number, 0});
}

/* Packs the logs of the order's records, and returns the time of the first one. */
static int64_t write_logs(const struct story *story, struct strbuf *logs)
{
    int64_t began_ms = INT64_MAX;
    const struct partition_log *last = NULL;

    ARRAY_EACH (f, &story->facts) {
        began_ms = MIN(began_ms, (*f)->at_ms);
        if ((*f)->kind != FACT_COPY && (*f)->log != last && logs->len < LOGS_MAX_BYTES) {
            last = (*f)->log;
            PACK_NUMBERS(logs, last->number);
        }
    }
    return began_ms;
}

/* ---- failures ---- */

static void save_copy(struct store *s, int64_t order, size_t at)
{
    const struct fact *copy = s->story.facts.items[at];
    const struct fact *original = copy->original;
    const struct group *g = groups_find(&s->catalog.groups, copy->owner);
    enum service_state by_commit = SERVICE_UNKNOWN;

    if (!copy->owner || copy->state == SERVICE_TAKEN || !story_is_newest_copy(&s->story, at))
        return;
    if (g && original && topic_is_traced(copy->source) && group_reads(g, copy->source))
        by_commit = group_state_of(g, original->log, original->offset, original->record_ms);
    if (!fact_is(copy, FACT_IS_REFUSAL) || by_commit == SERVICE_WAITING ||
        by_commit == SERVICE_MISSED)
        db_run(&s->db, "INSERT INTO overruled VALUES (?, ?, ?, ?, ?, ?)", DB_INT(order),
               DB_TEXT(copy->owner), DB_INT(copy->state), DB_INT(by_commit),
               DB_INT(original ? original->log->number : 0),
               DB_INT(original ? original->offset : -1));
}

/* Of several lines that assume the success of one record, the last one counts. */
static bool is_last_assumption(const struct story *story, size_t at)
{
    const struct fact *f = story->facts.items[at];

    for (size_t i = at + 1; i < story->facts.count && story->facts.items[i]->first == f->first; i++)
        if (fact_is(story->facts.items[i], FACT_IS_ASSUMED))
            return false;
    return true;
}

static bool has_failures(const struct story *story)
{
    ARRAY_EACH (f, &story->facts)
        if ((*f)->detail)
            return true;
    return false;
}

static void save_failures(struct store *s, int64_t order)
{
    const struct story *story = &s->story;
    bool has_copies = false;
    bool has_any = has_failures(story);

    ARRAY_EACH (f, &story->facts)
        has_copies |= (*f)->kind == FACT_COPY;
    for (size_t i = 0; has_any && i < story->facts.count; i++) {
        const struct fact *f = story->facts.items[i];

        if (has_copies && f->kind != FACT_OUTCOME)
            db_run(&s->db, "INSERT OR IGNORE INTO watched VALUES (?, ?, ?)", DB_INT(f->log->number),
                   DB_INT(f->offset), DB_INT(order));
        if (f->kind == FACT_COPY)
            save_copy(s, order, i);
        if (story_is_unconfirmed(story, i) && is_last_assumption(story, i))
            db_run(&s->db, "INSERT INTO unconfirmed VALUES (?, ?)", DB_INT(order), DB_INT(f->line));
    }
    ARRAY_EACH (r, &story->refusals)
        store_refusal_save(s, order, *r);
}

/* ---- one order ---- */

/* Takes out what the order has added. Returns its names, which stay; "" if it had no row. */
static const char *take_back(struct store *s, int64_t order)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT status NOTNULL, status, total, currency, past, names,"
                                    " has_failures, route FROM order_rows WHERE n = ?",
                                    DB_INT(order));
    bool exists;
    int64_t status;
    double total;
    const char *text;
    const void *past;
    size_t len;

    if (!db_next(&rows))
        return "";
    exists = db_int(&rows);
    status = db_int(&rows);
    total = db_real(&rows);
    text = db_text(&rows);
    if (exists)
        tally_order(s, status, total, text, -1);
    past = db_blob(&rows, &len);
    if (past)
        tally_past(s, past, len / sizeof(struct past_entry), -1);
    text = db_keep(&rows, &s->story.arena);
    if (db_int(&rows)) {
        db_run(&s->db, "DELETE FROM refusal_rows WHERE order_n = ?", DB_INT(order));
        db_run(&s->db, "DELETE FROM unconfirmed WHERE order_n = ?", DB_INT(order));
        db_run(&s->db, "DELETE FROM overruled WHERE order_n = ?", DB_INT(order));
    }
    if (exists) {
        tally_route(s, db_int(&rows), status, -1);
        tally_fields(s, text, -1);
    }
    return text ? text : "";
}

#define ROW_VALUES "(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14)"

static void save_order(struct store *s, int64_t order, bool has_row, const struct strbuf *past,
                       const char *names)
{
    const struct story *story = &s->story;
    int status = status_number(story->now.step);
    int64_t route = story->exists ? (int64_t)story_route_key(story) : 0;
    LOCAL_STRBUF logs = {0};
    int64_t began_ms = write_logs(story, &logs);
    const struct db_value row[] = {{0},
                                   DB_INT(order),
                                   story->exists ? DB_INT(status) : DB_TEXT(NULL),
                                   DB_INT(story->now.since_ms),
                                   DB_INT(story_open_refusal(story) != NULL),
                                   DB_REAL(story->total),
                                   DB_TEXT(story->currency),
                                   DB_TEXT(story->id),
                                   DB_TEXT(story->customer),
                                   DB_INT(has_failures(story)),
                                   DB_BLOB(past->data, past->len),
                                   DB_TEXT(names),
                                   DB_INT(route),
                                   DB_INT(began_ms),
                                   DB_BLOB(logs.data, logs.len)};
    const char *old_names;

    /* When the last step of a route becomes final, its orders are stale but keep their rows. */
    if (has_row && !has_failures(story) &&
        db_first(db_rows_of(&s->db, "SELECT (SELECT * FROM order_rows WHERE n = ?1) IS " ROW_VALUES,
                            row)))
        return;
    old_names = has_row ? take_back(s, order) : "";
    save_failures(s, order);
    tally_past(s, (const void *)strbuf_text(past), past->len / sizeof(struct past_entry), 1);
    if (story->exists) {
        tally_order(s, status, story->total, story->currency, 1);
        tally_route(s, route, status, 1);
        tally_fields(s, names, 1);
    }
    db_first(db_rows_of(&s->db, "REPLACE INTO order_rows VALUES " ROW_VALUES, row));
    store_names_replace(s, order, old_names, names);
}

static void remove_order(struct store *s, int64_t order)
{
    store_names_replace(s, order, take_back(s, order), "");
    db_run(&s->db, "DELETE FROM order_rows WHERE n = ?", DB_INT(order));
}

/* Returns what store_lines_story does. */
static int derive_order(struct store *s, int64_t order, bool has_row, struct strbuf *past,
                        struct strbuf *names)
{
    int shops = store_lines_story(s, order, 0, &s->story);

    strbuf_reset(names);
    strbuf_reset(past);
    if (shops > 0) {
        story_names_write(&s->story, names);
        write_past(&s->story, past);
        save_order(s, order, has_row, past, strbuf_text(names));
    } else {
        remove_order(s, order);
    }
    story_reset(&s->story);
    return shops;
}

static void derive_id(struct store *s, int64_t id, struct strbuf *past, struct strbuf *names)
{
    int64_t rows = db_number(&s->db, "SELECT count(*) FROM order_rows WHERE n >= ? AND n < ?",
                             DB_INT(id), DB_INT(id + SHOPS_MAX));
    int shops = derive_order(s, id, rows > 0, past, names);

    for (int shop = 1; shop < shops || shop < rows; shop++)
        derive_order(s, id + shop, shop < rows, past, names);
    if (shops == 0)
        db_run(&s->db, "DELETE FROM ids WHERE n = ?", DB_INT(id));
}

bool store_derive(struct store *s)
{
    LOCAL_STRBUF past = {0};
    LOCAL_STRBUF names = {0};
    int64_t orders[BATCH];
    size_t count;

    do {
        struct db_rows rows =
            db_select(&s->db, "SELECT n FROM stale ORDER BY n LIMIT ?", DB_INT(BATCH));

        for (count = 0; db_next(&rows); count++)
            orders[count] = db_int(&rows);
        for (size_t i = 0; i < count; i++)
            derive_id(s, ORDER_ID(orders[i]), &past, &names);
        if (count > 0)
            db_run(&s->db, "DELETE FROM stale WHERE n <= ?", DB_INT(orders[count - 1]));
        s->done_orders += (int64_t)count;
    } while (count == BATCH && store_has_time(s));
    word_index_save(&s->db, &s->words);
    save_tallies(s);
    return count < BATCH;
}

void store_derive_nothing(struct store *s)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT o.n FROM stale CROSS JOIN order_rows o"
                                    " ON o.n >= stale.n AND o.n < stale.n + ?",
                                    DB_INT(SHOPS_MAX));

    while (db_next(&rows)) {
        remove_order(s, db_int(&rows));
        story_reset(&s->story);
    }
    word_index_save(&s->db, &s->words);
    save_tallies(s);
    db_script(&s->db, "DELETE FROM ids WHERE n IN stale"
                      " AND NOT EXISTS (SELECT 1 FROM packs WHERE order_n = n)");
}
