#include "history/store/tables/retrying_rows.h"

#include "history/summary/retrying.h"

/* `retrying_rows` has a row for each such order. `deferred_lines` has the deferred lines that still
 * stand for their records, so that the view `events` can leave out the others. */

static void save_line(struct store *s, int64_t order, int64_t line, bool is_lost)
{
    db_run(&s->db, "REPLACE INTO deferred_lines VALUES (?, ?, ?)", DB_INT(order), DB_INT(line),
           DB_INT(is_lost));
}

void retrying_rows_save(struct store *s, int64_t order, const struct story *story)
{
    const struct failing_events failing = story_failing_events(story);
    struct arena arena = {0};
    struct retrying_order o;

    ARRAY_EACH (f, &story->facts) {
        if (fact_is(*f, FACT_IS_DEFERRED))
            save_line(s, order, (*f)->line, false);
        else if ((*f)->deferred_line)
            save_line(s, order, (*f)->deferred_line, true);
    }
    if (story_retrying_order(story, &arena, &o))
        db_run(&s->db,
               "REPLACE INTO retrying_rows VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, "
               "?, ?)",
               DB_INT(order), DB_TEXT(o.id), DB_TEXT(o.place), DB_TEXT(o.status), DB_TEXT(o.cause),
               DB_TEXT(o.wording), DB_REAL(o.total), DB_TEXT(o.currency), DB_INT(o.records),
               DB_INT(o.since_ms), DB_INT(o.until_ms), DB_TEXT(o.answer), DB_TEXT(o.customer),
               DB_INT(o.next_attempt_ms), DB_INT(o.may_be_booked), DB_INT(failing.count),
               DB_INT(failing.unsure), DB_INT(failing.since_ms));
    arena_release(&arena);
}

void retrying_rows_remove(struct store *s, int64_t order)
{
    db_run(&s->db, "DELETE FROM retrying_rows WHERE order_n = ?", DB_INT(order));
    db_run(&s->db, "DELETE FROM deferred_lines WHERE order_n = ?", DB_INT(order));
}

struct failing_events retrying_rows_sum_failing(struct store *s, int64_t now_ms)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT failing, unsure, failing_since_ms, until_ms "
                                    "FROM retrying_rows WHERE failing + unsure > 0", );
    struct failing_events sum = {0};

    while (db_next(&rows)) {
        int64_t failing = db_int(&rows);
        int64_t unsure = db_int(&rows);
        int64_t since_ms = db_int(&rows);

        if (retrying_is_expired(db_int(&rows), now_ms))
            sum.unsure += failing;
        else
            sum.count += failing;
        sum.unsure += unsure;
        if (sum.since_ms == 0 || since_ms < sum.since_ms)
            sum.since_ms = since_ms;
    }
    return sum;
}

static const char *text_or_empty(struct db_rows *rows)
{
    const char *text = db_text(rows);

    return text ? text : "";
}

struct retrying_order retrying_rows_read(struct db_rows *rows)
{
    struct retrying_order o = {.id = db_text(rows)};

    o.place = text_or_empty(rows);
    o.status = text_or_empty(rows);
    o.cause = text_or_empty(rows);
    o.wording = text_or_empty(rows);
    o.total = db_real(rows);
    o.currency = text_or_empty(rows);
    o.records = db_int(rows);
    o.since_ms = db_int(rows);
    o.until_ms = db_int(rows);
    o.answer = db_text(rows);
    o.customer = db_text(rows);
    o.next_attempt_ms = db_int(rows);
    o.may_be_booked = db_int(rows) != 0;
    return o;
}

const struct retrying_order *retrying_rows_find(struct store *s, int64_t order, int64_t now_ms,
                                                struct arena *arena)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT " RETRYING_COLUMNS " FROM retrying_rows WHERE order_n = ?", DB_INT(order));
    struct retrying_order o;

    if (!db_next(&rows))
        return NULL;
    o = retrying_rows_read(&rows);
    o.next_attempt_ms = retrying_next_attempt_ms(o.next_attempt_ms, now_ms);
    return retrying_copy(&o, arena);
}
