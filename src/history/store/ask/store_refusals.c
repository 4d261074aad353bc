/* The inbox, which is made of the table of refusals. */

#include "history/store/ask/store_asker.h"

#include <string.h>
#include "history/store/tables/retrying_rows.h"
#include "history/failure_list.h"

#define RECENT_MS (ARRIVAL_PERIODS * ARRIVAL_PERIOD_MS) /* the page has a chart of so long */

static_assert(REFUSAL_SENT_AGAIN == 1, "the SQL has the numbers of the open states");

void store_list_maybe_passed(struct store *s, struct order_list *out)
{
    struct db_rows rows;

    *out = (struct order_list){0};
    if (!store_begin(s, false))
        return;
    rows = db_select(&s->db,
                     "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r WHERE state = ?"
                     " AND (flags & ? OR perhaps_corrected_by NOTNULL)",
                     DB_INT(REFUSAL_REFUSED), DB_INT(REFUSAL_ROW_WAS_SENT_ASTRAY));
    while (db_next(&rows))
        *array_add(&out->rows) =
            (struct list_row){.refusal = store_refusal_load(s, &rows, &out->arena)};
    db_end(&s->db);
}

int store_find_rows(struct store *s, const struct selection *selection, struct err *e)
{
    struct arena arena = {0};
    struct db_rows rows;

    if (!file_rows_begin(selection->rows) || !store_begin(s, false))
        return 0;
    rows = db_select(&s->db, "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r", );
    while (db_next(&rows)) {
        const struct refusal *r = store_refusal_load(s, &rows, &arena);
        struct refusal_places places;
        const struct selectable view = refusal_selectable(r, &places);

        file_rows_compare(selection->rows, &view, r->first_ms);
        arena_reset(&arena);
    }
    arena_release(&arena);
    /* After an error, a refusal that was not read may fit, too. */
    return db_end(&s->db) ? file_rows_end(selection->rows, e) : 0;
}

int store_select_failures(struct store *s, struct failure_list *out, struct err *e)
{
    const struct inbox *box = &s->asker->answers.inbox;
    struct arena *arena = &out->grouped.arena;
    struct selection retrying = *out->selection;
    const int64_t since_ms = out->is_of_retrying ? INT64_MAX : out->since_ms;
    struct db_rows rows;

    retrying.values[SELECT_AFTER].count = 0; /* these events are failing now */
    out->deferred.with_trace = box->is_trace;
    if (store_select_deferred(s, &retrying, &out->deferred, e) < 0)
        return -1;
    if (!store_begin(s, false))
        return err_set(e, ERR_RUNTIME, "the index of the journals cannot be read; try again");
    rows = db_select(&s->db, "SELECT " REFUSAL_COLUMNS " FROM retry_rows r WHERE refused_ms >= ?",
                     DB_INT(since_ms));
    while (db_next(&rows))
        failure_list_add_retry(out, store_refusal_load(s, &rows, arena));
    ARRAY_EACH (r, &box->refusals) { /* only these know the earlier ones of their orders */
        if (refusal_is_open(*r) && (*r)->refused_ms >= since_ms)
            failure_list_add_refusal(out, *r);
    }
    rows = db_select(&s->db,
                     "SELECT " REFUSAL_COLUMNS
                     " FROM refusal_rows r WHERE state >= 2 AND refused_ms >= ?",
                     DB_INT(since_ms));
    while (db_next(&rows))
        failure_list_add_refusal(out, store_refusal_load(s, &rows, arena));
    if (!db_end(&s->db))
        return err_set(e, ERR_RUNTIME, "the index of the journals cannot be read; try again");
    failure_list_finish(out, box->is_trace || box->has_several_groups || box->has_several_services);
    return 0;
}

/* ---- the inbox ---- */

static int by_line(const void *a, const void *b)
{
    return COMPARE((*(const struct refusal *const *)a)->line,
                   (*(const struct refusal *const *)b)->line);
}

/* In the order of the lines, so that a compressed file is unpacked once. */
static void read_orders(struct store *s, struct inbox *box)
{
    array_sort(&box->refusals, by_line);
    ARRAY_EACH (each, &box->refusals) {
        struct refusal *r = *each;
        const struct fact_line *line =
            r->refused_by ? NULL : store_read_line(s, r->line, &s->asker->line_arena);

        if (line && line->parsed.order.kind == JSON_OBJECT)
            r->order = arena_strndup(&box->arena, line->parsed.order.text, line->parsed.order.len);
        arena_reset(&s->asker->line_arena);
    }
}

static int latest_first(const void *left, const void *right)
{
    const struct assumption *a = left;
    const struct assumption *b = right;

    return a->assumed_ms != b->assumed_ms ? COMPARE(b->assumed_ms, a->assumed_ms)
                                          : COMPARE(b->record.offset, a->record.offset);
}

/* Takes the latest assumed successes: the open ones if `is_open`, and otherwise the dismissed ones.
 * A `limit` of -1 means all. */
static void take_assumptions(struct store *s, bool is_open, int limit, struct inbox *box)
{
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT id, names, total, facts FROM unconfirmed u CROSS JOIN packs USING (line)"
                  " CROSS JOIN order_rows ON n = u.order_n WHERE u.is_open = ?"
                  " ORDER BY assumed_ms DESC LIMIT ?",
                  DB_INT(is_open), DB_INT(limit));
    struct arena *arena = &box->arena;

    while (db_next(&rows)) {
        const char *id = db_keep(&rows, arena);
        const char *names = db_keep(&rows, arena);
        double total = db_real(&rows);
        const struct fact *f = store_facts_fact(s, &rows, arena);

        if (f && f->detail)
            *array_add(&box->assumptions) =
                (struct assumption){.id = id,
                                    .status = f->status ? arena_strdup(arena, f->status->name) : "",
                                    .names = names,
                                    .total = total,
                                    .record = {arena_strdup(arena, f->log->topic->facts.name),
                                               f->log->partition, f->offset},
                                    .journal = store_journal_of_row(s, f->journal),
                                    .is_open = is_open,
                                    .is_by_setting = !fact_is(f, FACT_IS_UNCONFIRMED),
                                    .assumed_ms = f->line_ms,
                                    .why = f->detail->error ? f->detail->error : ""};
    }
}

static void take_unconfirmed(struct store *s, bool takes_all, struct inbox *box)
{
    take_assumptions(s, true, takes_all ? -1 : INBOX_LATEST_ASSUMPTIONS, box);
    if (takes_all)
        take_assumptions(s, false, -1, box);
    array_sort(&box->assumptions, latest_first);
    box->unconfirmed = db_number(&s->db, "SELECT count(*) FROM unconfirmed WHERE is_open = 1", );
}

static void take_retrying(struct store *s, struct retrying *r)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT order_n, " RETRYING_COLUMNS " FROM retrying_rows", );

    while (db_next(&rows)) {
        int64_t number = db_int(&rows);
        const struct retrying_order order = retrying_rows_read(&rows);

        retrying_add(r, number, &order, s->asker->now_ms);
    }
    retrying_finish(r);
    r->find_common = store_compare_of_refusals;
    r->store = s;
}

static void take_late_bookings(struct store *s, struct inbox *box)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT id, b.status, journal, line_ms FROM booked_late b"
                                    " CROSS JOIN order_rows ON n = order_n"
                                    " WHERE line_ms >= ? AND id NOTNULL ORDER BY line_ms DESC, id",
                                    DB_INT(s->asker->now_ms - RECENT_MS));

    while (db_next(&rows)) {
        struct late_booking *b = array_add(&box->late_bookings);

        b->id = db_keep(&rows, &box->arena);
        b->status = db_keep(&rows, &box->arena);
        b->journal = store_journal_of_row(s, (int)db_int(&rows));
        b->at_ms = db_int(&rows);
    }
}

static void take_refusals(struct store *s, enum store_scope scope, struct inbox *box)
{
    struct db_rows rows = db_select(
        &s->db,
        "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r WHERE state < 2"
        " OR refused_ms >= ?1",
        DB_INT(scope == STORE_RECENT_REFUSALS ? s->asker->now_ms - RECENT_MS : INT64_MIN));

    while (db_next(&rows))
        *array_add(&box->refusals) = store_refusal_load(s, &rows, &box->arena);
    refusals_link(box->refusals.items, box->refusals.count);
    if (scope == STORE_WHOLE_REFUSALS)
        read_orders(s, box);
}

static bool has_several_groups(const struct store *s)
{
    const char *known = NULL;

    ARRAY_EACH (j, &s->journals) {
        if (!*j->group)
            continue;
        if (known && strcmp(known, j->group) != 0)
            return true;
        known = j->group;
    }
    return false;
}

void store_take_inbox(struct store *s, enum store_scope scope)
{
    struct inbox *box = &s->asker->answers.inbox;

    box->is_at_watcher = store_lacks_watcher(s);
    if (scope == STORE_NO_REFUSALS)
        return;
    if (!box->is_at_watcher || scope >= STORE_ALL_REFUSALS) /* that is a history, and no inbox */
        take_refusals(s, scope, box);
    take_unconfirmed(s, scope >= STORE_ALL_REFUSALS, box);
    if (!box->is_at_watcher)
        take_retrying(s, &box->retrying);
    take_late_bookings(s, box);
    box->fields = s->options.fields;
    box->find_common = store_compare_of_refusals;
    box->store = s;
    box->is_trace = s->asker->answers.is_traced;
    box->has_several_groups = has_several_groups(s);
    box->dismissed = db_number(&s->db, "SELECT count(*) FROM refusal_rows WHERE state = ?",
                               DB_INT(REFUSAL_DISMISSED));
    inbox_sum_up(box);
}
