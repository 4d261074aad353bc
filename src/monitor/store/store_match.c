/* Most lines name their order. Three kinds may belong to another order than they say, or say none.
 * They are guests, and the line that tells their order is their host:
 *
 *   guest                                   host
 *   a copy                                  its original
 *   a record with only the id of a part     a record with that part and an order
 *   a failure that could not be read        a later line about the same record
 *
 * Lines come in any order. So each guest leaves a clue, a hash by which a later host finds it, and
 * is matched again then. */

#include "monitor/store/store_internal.h"

#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"

static uint64_t clue_of_numbers(uint64_t a, int64_t b)
{
    return stable_hash_number(stable_hash_number(a) + (uint64_t)b);
}

static uint64_t clue_of_part(const char *part)
{
    return stable_hash(0, part, strlen(part));
}

/* A redriven line of version 0.3.0 or older has the offset -1 here. */
static uint64_t clue_of_outcome(const struct fact *f)
{
    return clue_of_numbers(f->value, f->first_ms ? f->first_offset : f->offset);
}

/* ---- new lines ---- */

static void leave_clue(struct store *s, uint64_t clue, bool is_host, const struct fact *f)
{
    db_run(&s->db, "INSERT OR IGNORE INTO clues VALUES (?, ?, ?)", DB_INT(clue), DB_INT(is_host),
           DB_INT(f->line));
}

/* During a first reading, all guests are still waiting anyway. */
static void call_guests(struct store *s, uint64_t clue)
{
    if (s->has_settled)
        db_run(
            &s->db,
            "INSERT OR IGNORE INTO unmatched SELECT kind, n FROM clues CROSS JOIN lines ON n = line"
            " WHERE clue = ? AND is_host = 0",
            DB_INT(clue));
}

static void call_copies(struct store *s, const struct fact *record)
{
    call_guests(s, clue_of_numbers((uint64_t)record->log->partition, record->offset));
    call_guests(s, record->value);
}

static void add_host(struct store *s, uint64_t clue, const struct fact *f)
{
    leave_clue(s, clue, true, f);
    call_guests(s, clue);
}

static void add_guest(struct store *s, uint64_t clue, const struct fact *f, const char *key)
{
    leave_clue(s, clue, false, f);
    db_run(&s->db, "INSERT OR IGNORE INTO guests VALUES (?, ?)", DB_INT(f->line), DB_TEXT(key));
    db_run(&s->db, "INSERT OR IGNORE INTO unmatched VALUES (?, ?)", DB_INT(f->kind),
           DB_INT(f->line));
}

static bool has_only_part(const struct fact *f, const char *key)
{
    return f->kind != FACT_COPY && f->part && *key == ' ';
}

void store_match_note(struct store *s, const struct fact *f, const char *key)
{
    if (f->kind == FACT_COPY) {
        const struct record_place *named = &f->detail->other;

        add_guest(s,
                  fact_names_place(f, &s->catalog.topics)
                      ? clue_of_numbers((uint64_t)named->partition, named->offset)
                      : f->value,
                  f, key);
        return;
    }
    if (has_only_part(f, key)) {
        add_guest(s, clue_of_part(f->part), f, key);
    } else if (f->part) {
        add_host(s, clue_of_part(f->part), f);
    }
    if (f->kind == FACT_RECORD) {
        call_copies(s, f);
        return;
    }
    if (fact_is(f, FACT_IS_REFUSAL) && fact_is(f, FACT_IS_UNREAD) && !has_only_part(f, key)) {
        add_guest(s, clue_of_outcome(f), f, key);
        leave_clue(s, clue_of_numbers(f->value, -1), false, f);
    }
    if (f->first_ms || fact_is(f, FACT_IS_REPLAY))
        add_host(s, clue_of_outcome(f), f);
}

void store_match_note_order(struct store *s, const char *key)
{
    call_guests(s, clue_of_part(key));
}

/* ---- finding the host ---- */

struct choice {
    const struct fact *guest;
    int64_t own; /* the order that the guest names itself */
    int64_t order;
    int fit;
    int64_t tie; /* of equal fits, the greater one wins */
};

static void offer(struct choice *c, int64_t order, int fit, int64_t tie)
{
    if (fit > c->fit || (fit > 0 && fit == c->fit && tie > c->tie))
        *c = (struct choice){c->guest, c->own, order, fit, tie};
}

/* The rows have the order, and then the columns of a fact. */
static void offer_rows(struct store *s, struct choice *c, struct db_rows rows)
{
    const struct fact *guest = c->guest;

    while (db_next(&rows)) {
        int64_t order = db_int(&rows);
        const struct fact *f = store_lines_fact(s, &rows, &s->story.arena);

        if (!f)
            return;
        if (guest->kind == FACT_COPY)
            offer(c, order, fact_fit(guest, f, order == c->own, &s->catalog.topics), f->record_ms);
        else if (guest->part && f->part && strcmp(guest->part, f->part) == 0)
            offer(c, order, 1 + (f->log->topic == guest->log->topic),
                  -llabs(f->record_ms - guest->record_ms));
        else if (f->line_ms >= guest->line_ms)
            offer(c, order, fact_is_same_record(guest, f), f->line_ms);
    }
}

static void offer_hosts(struct store *s, struct choice *c, uint64_t clue)
{
    offer_rows(s, c,
               db_select(&s->db,
                         "SELECT order_n, " FACT_COLUMNS " FROM clues CROSS JOIN lines ON n = line"
                         " WHERE clue = ? AND is_host = 1 ORDER BY line DESC LIMIT ?",
                         DB_INT(clue), DB_INT(STORY_NEAR)));
}

static void offer_originals(struct store *s, struct choice *c)
{
    const struct fact *copy = c->guest;
    const struct topic *source = fact_source(copy, &s->catalog.topics);

    if (fact_names_place(copy, &s->catalog.topics)) {
        ARRAY_EACH (log, &source->logs) {
            if ((*log)->partition == copy->detail->other.partition)
                offer_rows(s, c,
                           db_select(&s->db,
                                     "SELECT order_n, " FACT_COLUMNS " FROM lines"
                                     " WHERE kind = 1 AND log = ? AND offset = ?",
                                     DB_INT((*log)->number), DB_INT(copy->detail->other.offset)));
        }
        return;
    }
    /* Without a known source, its id may have been read by the format of another topic. */
    if (!copy->value || (source && !fact_is(copy, FACT_IS_UNREAD)))
        return;
    /* Few shops have such copies, so the others do without this index. */
    db_run(&s->db,
           "CREATE INDEX IF NOT EXISTS by_value ON lines (value, record_ms) WHERE kind = 1", );
    offer_rows(s, c,
               db_select(&s->db,
                         "SELECT order_n, " FACT_COLUMNS " FROM lines WHERE kind = 1 AND value = ?"
                         " AND record_ms <= ? ORDER BY record_ms DESC LIMIT 20",
                         DB_INT(copy->value), DB_INT(copy->record_ms + FACT_SKEW_MS)));
}

static int64_t find_order(struct store *s, const struct fact *guest, const char *key)
{
    struct choice c = {guest,
                       .own = db_number(&s->db, "SELECT n FROM ids WHERE key = ?", DB_TEXT(key))};

    if (guest->kind == FACT_COPY) {
        offer_originals(s, &c);
    } else if (has_only_part(guest, key)) {
        offer_hosts(s, &c, clue_of_part(guest->part));
        /* A topic with parts may have the id of the order as its key. */
        if (!c.order && !fact_is_counter(guest->part))
            c.order = db_number(&s->db, "SELECT n FROM ids WHERE key = ?", DB_TEXT(guest->part));
    } else {
        offer_hosts(s, &c, clue_of_outcome(guest));
        offer_hosts(s, &c, clue_of_numbers(guest->value, -1));
    }
    return c.order ? c.order : store_lines_order(s, key, guest);
}

static void match(struct store *s, int64_t line)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT order_n, (SELECT key FROM guests WHERE line = ?1),"
                                    " " FACT_COLUMNS " FROM lines WHERE n = ?1",
                                    DB_INT(line));
    const struct fact *guest;
    const char *key;
    int64_t before;
    int64_t order;

    if (!db_next(&rows))
        return;
    before = db_int(&rows);
    key = db_keep(&rows, &s->story.arena);
    guest = store_lines_fact(s, &rows, &s->story.arena);
    order = guest && key ? find_order(s, guest, key) : before;
    if (order == before)
        return;
    db_run(&s->db, "UPDATE lines SET order_n = ? WHERE n = ?", DB_INT(order), DB_INT(line));
    db_run(&s->db, "INSERT OR IGNORE INTO stale VALUES (?), (?)", DB_INT(before), DB_INT(order));
    if (guest->kind == FACT_RECORD)
        call_copies(s, guest);
}

/* Records come before copies, since a copy goes where its original has gone. */
bool store_match(struct store *s)
{
    int64_t line;

    store_set_state(&s->db, "has_settled", true);
    s->has_settled = true;
    while ((line = db_number(&s->db, "SELECT line FROM unmatched ORDER BY kind, line LIMIT 1", ))) {
        db_run(&s->db,
               "DELETE FROM unmatched WHERE line = ? AND kind = (SELECT min(kind) FROM unmatched)",
               DB_INT(line));
        match(s, line);
        arena_reset(&s->story.arena);
        if (!store_has_time(s))
            return false;
    }
    return true;
}
