/* A refusal as a row of the table `refusal_rows`, or a retry as one of `retry_rows`. */

#include "history/store/tables/store_tables.h"

#include <string.h>

enum {
    IS_FOREIGN = 1,
    IS_BY_HANDLER = 2,
    IS_UNREAD = 4,
    LACKS_ORIGINAL = 8,
    IS_END_REFUSED = 16,
    WAS_SENT_ASTRAY = REFUSAL_ROW_WAS_SENT_ASTRAY,
    IS_ORDER_CLOSED = 64,
    IS_BY_TRACKER = REFUSAL_ROW_IS_BY_TRACKER,
    LIKENESS = 256,        /* times the enum, which is below 4 */
    TOPIC_EVIDENCE = 1024, /* likewise */
    TWINS = 4096,          /* times the set, which is below 16 */
    HAD_NO_ANSWER = 65536,
    IS_WITHHELD_ENDING = 131072,
    IS_UNCONFIRMED = 262144,
};

static int flags_of(const struct refusal *r)
{
    return r->is_foreign * IS_FOREIGN + r->is_end_refused * IS_END_REFUSED +
           r->is_by_handler * IS_BY_HANDLER + r->is_unread * IS_UNREAD +
           r->lacks_original * LACKS_ORIGINAL + (int)r->twins * TWINS +
           r->was_sent_astray * WAS_SENT_ASTRAY + r->is_order_closed * IS_ORDER_CLOSED +
           r->is_by_tracker * IS_BY_TRACKER + (int)r->likeness * LIKENESS +
           (int)r->topic_evidence * TOPIC_EVIDENCE + r->had_no_answer * HAD_NO_ANSWER +
           r->is_withheld_ending * IS_WITHHELD_ENDING + r->is_unconfirmed * IS_UNCONFIRMED;
}

static void take_flags(struct refusal *r, uint64_t flags)
{
    r->is_foreign = flags & IS_FOREIGN;
    r->is_by_handler = flags & IS_BY_HANDLER;
    r->is_by_tracker = flags & IS_BY_TRACKER;
    r->is_unread = flags & IS_UNREAD;
    r->lacks_original = flags & LACKS_ORIGINAL;
    r->is_end_refused = flags & IS_END_REFUSED;
    r->twins = (unsigned)(flags % HAD_NO_ANSWER / TWINS);
    r->had_no_answer = flags & HAD_NO_ANSWER;
    r->is_withheld_ending = flags & IS_WITHHELD_ENDING;
    r->is_unconfirmed = flags & IS_UNCONFIRMED;
    r->was_sent_astray = flags & WAS_SENT_ASTRAY;
    r->is_order_closed = flags & IS_ORDER_CLOSED;
    r->likeness = (enum letter_likeness)(flags / LIKENESS % (LETTER_NO_RECORD + 1));
    r->topic_evidence =
        (enum topic_evidence)(flags % TWINS / TOPIC_EVIDENCE % (TOPIC_IS_UNPROVED + 1));
}

#define ROW_VALUES                                                                                 \
    " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?," \
    " ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"

static void save(struct store *s, const char *sql, int64_t order, const struct refusal *r)
{
    const struct action dismissal = r->dismissal ? *r->dismissal : (struct action){0};

    db_run(&s->db, sql, DB_INT(order), DB_INT(r->state), DB_TEXT(r->id), DB_TEXT(r->part),
           DB_TEXT(r->status), DB_TEXT(r->place), DB_TEXT(r->service), DB_TEXT(r->refused_by),
           DB_REAL(r->total), DB_TEXT(r->currency), DB_TEXT(r->error), DB_TEXT(r->wording),
           DB_TEXT(r->cause), DB_TEXT(r->record.topic), DB_INT(r->record.partition),
           DB_INT(r->record.offset), DB_TEXT(r->dead_letter.topic),
           DB_INT(r->dead_letter.partition), DB_INT(r->dead_letter.offset), DB_INT(r->line),
           DB_INT(r->journal), DB_INT(flags_of(r)), DB_INT(r->first_ms), DB_INT(r->refused_ms),
           DB_INT(r->resent_ms), DB_INT(r->processed_ms), DB_INT(r->assumed_ms),
           DB_INT(r->outdated_ms), DB_TEXT(r->whole_error), DB_INT(r->reason), DB_TEXT(r->topic),
           DB_TEXT(r->origin), DB_TEXT(r->names), DB_INT(dismissal.at_ms), DB_TEXT(dismissal.by),
           DB_TEXT(dismissal.note), DB_TEXT(r->summary), DB_TEXT(r->summary_key),
           DB_TEXT(r->masked), DB_TEXT(r->other_refusers), DB_INT(r->turn), DB_INT(r->replays),
           DB_TEXT(r->perhaps_corrected_by));
}

void store_refusals_save(struct store *s, int64_t order, const struct story *story)
{
    ARRAY_EACH (r, &story->refusals)
        save(s, "INSERT INTO refusal_rows" ROW_VALUES, order, *r);
    ARRAY_EACH (r, &story->retries)
        save(s, "INSERT INTO retry_rows" ROW_VALUES, order, *r);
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
    r->summary = db_keep(rows, arena);
    r->summary_key = db_keep(rows, arena);
    r->masked = db_keep(rows, arena);
    r->other_refusers = db_keep(rows, arena);
    r->turn = (int)db_int(rows);
    r->replays = (int)db_int(rows);
    r->perhaps_corrected_by = db_keep(rows, arena);
    if (r->state == REFUSAL_DISMISSED)
        r->dismissal = load_dismissal(rows, arena);
    return r;
}
