/* The table of refusals, and the inbox that is made of it. */

#include "history/store/store_internal.h"

#include <string.h>

#define RECENT_MS (ARRIVAL_PERIODS * ARRIVAL_PERIOD_MS) /* the page has a chart of so long */

_Static_assert(REFUSAL_SENT_AGAIN == 1, "the SQL has the numbers of the open states");

enum {
    IS_FOREIGN = 1,
    IS_BY_HANDLER = 2,
    IS_UNREAD = 4,
    LACKS_ORIGINAL = 8,
    HAS_WAITING_CORRECTION = 16,
    WAS_SENT_ASTRAY = 32,
    IS_ORDER_CLOSED = 64,
    LIKENESS = 128,       /* times the enum, which is below 4 */
    TOPIC_EVIDENCE = 512, /* times the enum */
};

static int flags_of(const struct refusal *r)
{
    return r->is_foreign * IS_FOREIGN + r->is_by_handler * IS_BY_HANDLER +
           r->is_unread * IS_UNREAD + r->lacks_original * LACKS_ORIGINAL +
           r->has_waiting_correction * HAS_WAITING_CORRECTION +
           r->was_sent_astray * WAS_SENT_ASTRAY + r->is_order_closed * IS_ORDER_CLOSED +
           (int)r->likeness * LIKENESS + (int)r->topic_evidence * TOPIC_EVIDENCE;
}

static void take_flags(struct refusal *r, uint64_t flags)
{
    r->is_foreign = flags & IS_FOREIGN;
    r->is_by_handler = flags & IS_BY_HANDLER;
    r->is_unread = flags & IS_UNREAD;
    r->lacks_original = flags & LACKS_ORIGINAL;
    r->has_waiting_correction = flags & HAS_WAITING_CORRECTION;
    r->was_sent_astray = flags & WAS_SENT_ASTRAY;
    r->is_order_closed = flags & IS_ORDER_CLOSED;
    r->likeness = (enum letter_likeness)(flags / LIKENESS % (LETTER_NO_RECORD + 1));
    r->topic_evidence = (enum topic_evidence)(flags / TOPIC_EVIDENCE % (TOPIC_IS_UNPROVED + 1));
}

void store_refusal_save(struct store *s, int64_t order, const struct refusal *r)
{
    const struct action dismissal = r->dismissal ? *r->dismissal : (struct action){0};

    db_run(
        &s->db,
        "INSERT INTO refusal_rows VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?,"
        " ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        DB_INT(order), DB_INT(r->state), DB_TEXT(r->id), DB_TEXT(r->part), DB_TEXT(r->status),
        DB_TEXT(r->place), DB_TEXT(r->service), DB_TEXT(r->refused_by), DB_REAL(r->total),
        DB_TEXT(r->currency), DB_TEXT(r->error), DB_TEXT(r->wording), DB_TEXT(r->cause),
        DB_TEXT(r->record.topic), DB_INT(r->record.partition), DB_INT(r->record.offset),
        DB_TEXT(r->dead_letter.topic), DB_INT(r->dead_letter.partition),
        DB_INT(r->dead_letter.offset), DB_INT(r->line), DB_INT(r->journal), DB_INT(flags_of(r)),
        DB_INT(r->first_ms), DB_INT(r->refused_ms), DB_INT(r->resent_ms), DB_INT(r->processed_ms),
        DB_INT(r->assumed_ms), DB_INT(r->outdated_ms), DB_TEXT(r->whole_error), DB_INT(r->reason),
        DB_TEXT(r->topic), DB_TEXT(r->origin), DB_TEXT(r->names), DB_INT(dismissal.at_ms),
        DB_TEXT(dismissal.by), DB_TEXT(dismissal.note));
}

static const char *keep_or_empty(struct db_rows *rows, struct arena *arena)
{
    const char *text = db_keep(rows, arena);

    return text ? text : "";
}

static struct record_place load_place(struct db_rows *rows, struct arena *arena)
{
    struct record_place place = {.topic = db_keep(rows, arena)};

    place.partition = db_int(rows);
    place.offset = db_int(rows);
    return place;
}

/* A list shows only who has dismissed a refusal, when, and why. */
static const struct action *load_dismissal(struct db_rows *rows, struct arena *arena)
{
    struct action *a = arena_alloc(arena, sizeof(*a));

    *a = (struct action){.kind = ACTION_DISMISSED, .at_ms = db_int(rows)};
    a->by = db_keep(rows, arena);
    a->note = db_keep(rows, arena);
    return a;
}

struct refusal *store_refusal_load(struct store *s, struct db_rows *rows, struct arena *arena)
{
    struct refusal *r = memset(arena_alloc(arena, sizeof(*r)), 0, sizeof(*r));
    uint64_t journal;

    r->state = (enum refusal_state)((uint64_t)db_int(rows) % (REFUSAL_DISMISSED + 1));
    r->id = db_keep(rows, arena);
    r->part = db_keep(rows, arena);
    r->status = keep_or_empty(rows, arena);
    r->place = keep_or_empty(rows, arena);
    r->service = db_keep(rows, arena);
    r->refused_by = db_keep(rows, arena);
    r->total = db_real(rows);
    r->currency = keep_or_empty(rows, arena);
    r->error = keep_or_empty(rows, arena);
    r->wording = keep_or_empty(rows, arena);
    r->cause = keep_or_empty(rows, arena);
    r->record = load_place(rows, arena);
    r->dead_letter = load_place(rows, arena);
    r->line = db_int(rows);
    journal = (uint64_t)db_int(rows) - 1;
    r->journal = journal < s->journal_rows.count ? s->journal_rows.items[journal].number : 0;
    take_flags(r, (uint64_t)db_int(rows));
    r->first_ms = db_int(rows);
    r->refused_ms = db_int(rows);
    r->resent_ms = db_int(rows);
    r->processed_ms = db_int(rows);
    r->assumed_ms = db_int(rows);
    r->outdated_ms = db_int(rows);
    r->whole_error = db_keep(rows, arena);
    r->reason = (enum record_reason)((uint64_t)db_int(rows) % RECORD_REASON_COUNT);
    r->topic = db_keep(rows, arena);
    r->origin = db_keep(rows, arena);
    r->names = db_keep(rows, arena);
    r->order_number = db_int(rows);
    if (r->state == REFUSAL_DISMISSED)
        r->dismissal = load_dismissal(rows, arena);
    return r;
}

void store_list_sent_astray(struct store *s, struct order_list *out)
{
    struct db_rows rows;

    *out = (struct order_list){0};
    if (store_actions(s)->lines.count == 0 || !store_begin(s, false))
        return;
    rows = db_select(&s->db,
                     "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r WHERE state = ? AND flags & ?",
                     DB_INT(REFUSAL_REFUSED), DB_INT(WAS_SENT_ASTRAY));
    while (db_next(&rows))
        *array_add(&out->rows) =
            (struct list_row){.refusal = store_refusal_load(s, &rows, &out->arena)};
    db_end(&s->db);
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
            r->refused_by ? NULL : store_read_line(s, r->line, &s->story.arena);

        if (line && line->parsed.order.kind == JSON_OBJECT)
            r->order = arena_strndup(&box->arena, line->parsed.order.text, line->parsed.order.len);
        arena_reset(&s->story.arena);
    }
}

static int latest_first(const void *left, const void *right)
{
    const struct assumption *a = left;
    const struct assumption *b = right;

    return a->assumed_ms != b->assumed_ms ? COMPARE(b->assumed_ms, a->assumed_ms)
                                          : COMPARE(b->record.offset, a->record.offset);
}

static void take_unconfirmed(struct store *s, struct inbox *box)
{
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT id, names, total, facts FROM unconfirmed u JOIN packs USING (line)"
                  " JOIN order_rows ON n = u.order_n", );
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
                                    .assumed_ms = f->line_ms,
                                    .why = f->detail->error ? f->detail->error : ""};
    }
    array_sort(&box->assumptions, latest_first);
}

void store_take_inbox(struct store *s, enum store_scope scope)
{
    struct inbox *box = &s->answers.inbox;
    struct db_rows rows;

    if (scope == STORE_NO_REFUSALS)
        return;
    rows = db_select(&s->db,
                     "SELECT " REFUSAL_COLUMNS " FROM refusal_rows r WHERE state < 2"
                     " OR refused_ms >= ?",
                     DB_INT(scope == STORE_RECENT_REFUSALS ? s->now_ms - RECENT_MS : INT64_MIN));
    while (db_next(&rows))
        *array_add(&box->refusals) = store_refusal_load(s, &rows, &box->arena);
    if (scope == STORE_WHOLE_REFUSALS)
        read_orders(s, box);
    if (scope >= STORE_ALL_REFUSALS)
        take_unconfirmed(s, box);
    box->fields = s->options.fields;
    box->find_common = store_compare_of_refusals;
    box->store = s;
    box->is_trace = s->answers.is_traced;
    box->unconfirmed = db_number(&s->db, "SELECT count(*) FROM unconfirmed", );
    box->dismissed = db_number(&s->db, "SELECT count(*) FROM refusal_rows WHERE state = ?",
                               DB_INT(REFUSAL_DISMISSED));
    inbox_sum_up(box);
}
