/* Most lines name their order. Four kinds may belong to another order than they say, or say none.
 * They are guests, and the line that tells their order is their host:
 *
 *   guest                                   host
 *   a copy                                  its original
 *   a record with only the id of a part     a record with that part and an order
 *   a failure that could not be read        a later line about the same record
 *   a record that Kafka has deleted         its deferred line
 *
 * Lines come in any order. So each guest leaves a clue, a hash by which a later host finds it, and
 * is matched again then. A guest may be a host, too. If such a host moves to another order, its
 * guests follow. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "story/copy_match.h"

static uint64_t clue_of_numbers(uint64_t a, int64_t b)
{
    return stable_hash_number(stable_hash_number(a) + (uint64_t)b);
}

static uint64_t clue_of_part(const char *part)
{
    return stable_hash(0, part, strlen(part));
}

/* A redriven line STORED BY 0.3.0 has the offset -1 here. */
static uint64_t clue_of_outcome(const struct fact *f)
{
    return clue_of_numbers(f->value, f->first_ms ? f->first_offset : f->offset);
}

static uint64_t clue_of_place(const struct fact *f)
{
    return clue_of_numbers(stable_hash_number((uint64_t)f->log->number + 1), f->offset);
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
    if (s->loader->has_settled &&
        db_number(&s->db, "SELECT 1 FROM clues WHERE clue = ? AND is_host = 0", DB_INT(clue)))
        db_run(&s->db,
               "INSERT OR IGNORE INTO unmatched SELECT kind, line FROM clues"
               " CROSS JOIN guests USING (line) WHERE clue = ? AND is_host = 0",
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
    db_run(&s->db, "INSERT OR IGNORE INTO guests VALUES (?, ?, ?)", DB_INT(f->line),
           DB_INT(f->kind), DB_TEXT(key));
    db_run(&s->db, "INSERT OR IGNORE INTO unmatched VALUES (?, ?)", DB_INT(f->kind),
           DB_INT(f->line));
}

static bool has_only_part(const struct fact *f, const char *key)
{
    return f->kind != FACT_COPY && f->part && *key == ' ';
}

static bool is_unread_refusal(const struct fact *f)
{
    return fact_is(f, FACT_IS_REFUSAL) && fact_is(f, FACT_IS_UNREAD);
}

/* A place without a topic may be in any topic, so such a copy needs both clues. */
static void note_copy(struct store *s, const struct fact *copy, const char *key)
{
    const struct record_place *named = &copy->detail->other;

    if (!fact_names_place(copy, &s->catalog->topics)) {
        add_guest(s, copy->value, copy, key);
        return;
    }
    add_guest(s, clue_of_numbers((uint64_t)named->partition, named->offset), copy, key);
    if (!named->topic)
        leave_clue(s, copy->value, false, copy);
}

/* Returns true if the line is a guest. */
static bool note_guest(struct store *s, const struct fact *f, const char *key)
{
    if (f->kind == FACT_COPY) {
        note_copy(s, f, key);
    } else if (fact_is(f, FACT_IS_LOST)) {
        add_guest(s, clue_of_place(f), f, key);
    } else if (has_only_part(f, key)) {
        add_guest(s, clue_of_part(f->part), f, key);
    } else if (is_unread_refusal(f)) {
        add_guest(s, clue_of_outcome(f), f, key);
        leave_clue(s, clue_of_numbers(f->value, -1), false, f);
    } else {
        return false;
    }
    return true;
}

/* Calls the guests that may belong to this line. Returns true if the line has left a clue for later
 * guests. */
static bool note_host(struct store *s, const struct fact *f, const char *key)
{
    bool hosts_part = f->kind != FACT_COPY && f->part && !has_only_part(f, key);
    bool hosts_failure = f->kind == FACT_OUTCOME && (f->first_ms || fact_is(f, FACT_IS_REPLAY));
    bool hosts_lost = fact_is(f, FACT_IS_DEFERRED);

    if (hosts_lost)
        add_host(s, clue_of_place(f), f);
    if (hosts_part)
        add_host(s, clue_of_part(f->part), f);
    if (hosts_failure)
        add_host(s, clue_of_outcome(f), f);
    if (f->kind == FACT_RECORD)
        call_copies(s, f);
    return hosts_part || hosts_failure || hosts_lost;
}

enum match_role store_join_note(struct store *s, const struct fact *f, const char *key)
{
    bool is_guest = note_guest(s, f, key);
    bool is_host = note_host(s, f, key);

    if (is_guest)
        return MATCH_GUEST;
    return is_host ? MATCH_HOST : MATCH_NONE;
}

static void index_values(struct store *s, int64_t first_line, int64_t last_line)
{
    db_run(&s->db,
           "INSERT OR IGNORE INTO by_value SELECT value, record_ms, line"
           " FROM packs, facts_in(facts) WHERE line BETWEEN ? AND ? AND kind = 1 ORDER BY value",
           DB_INT(first_line), DB_INT(last_line));
}

void store_join_note_pack(struct store *s, int64_t line)
{
    index_values(s, line, line);
}

void store_join_note_order(struct store *s, const char *key)
{
    call_guests(s, clue_of_part(key));
}

/* ---- finding the host ---- */

struct choice {
    const struct fact *guest;
    int64_t own;             /* the order that the guest names itself */
    struct copy_clues clues; /* of a copy */
    int64_t order;
    int fit;
    int64_t tie; /* of equal fits, the greater one wins */
};

static void offer(struct choice *c, int64_t order, int fit, int64_t tie)
{
    if (fit == 0 || fit < c->fit || (fit == c->fit && tie <= c->tie))
        return;
    c->order = order;
    c->fit = fit;
    c->tie = tie;
}

static void offer_record(struct choice *c, int64_t order, const struct fact *record)
{
    const struct copy_clues *clues = &c->clues;
    unsigned fit = copy_fit(clues, record, order == c->own);
    bool is_earlier = record->record_ms <= clues->written_ms;

    /* The copy was read in the format of its source, so there its id is right. Where the id is in a
     * header, all orders may have the same value. */
    if (order != c->own && clues->has_id && record->log->topic == clues->source &&
        !(fit & FITS_PLACE))
        return;
    if (fit)
        offer(c, order, 2 * (int)fit + is_earlier, record->record_ms);
}

static bool has_found_value(const struct choice *c)
{
    return c->fit >= 2 * FITS_VALUE;
}

static bool is_deferred_before(const struct fact *f, const struct fact *lost)
{
    if (!fact_is(f, FACT_IS_DEFERRED) || f->log != lost->log || f->offset != lost->offset)
        return false;
    return f->line_ms <= lost->line_ms + FACT_SKEW_MS;
}

/* A refusal must not be its own host, nor the host of a duplicate line. Otherwise the refusal would
 * stay in an order after the line that named the order has gone. */
static bool is_later(const struct fact *f, const struct fact *guest)
{
    if (is_unread_refusal(f))
        return f->line_ms > guest->line_ms;
    return f->line_ms >= guest->line_ms;
}

static void offer_fact(struct choice *c, int64_t order, const struct fact *f)
{
    const struct fact *guest = c->guest;

    if (guest->kind == FACT_COPY)
        offer_record(c, order, f);
    else if (fact_is(guest, FACT_IS_LOST))
        offer(c, order, is_deferred_before(f, guest), f->line_ms);
    else if (guest->part && f->part && strcmp(guest->part, f->part) == 0)
        offer(c, order, 1 + (f->log->topic == guest->log->topic),
              -llabs(f->record_ms - guest->record_ms));
    else if (is_later(f, guest))
        offer(c, order, fact_is_same_record(guest, f), f->line_ms);
}

/* The rows have the order and the facts of a pack. */
static void offer_rows(struct store *s, struct choice *c, struct db_rows rows)
{
    while (db_next(&rows)) {
        int64_t order = db_int(&rows);
        struct pack_reader pack = store_facts_open(s, &rows, &s->loader->story.arena);

        for (const struct fact *f; (f = store_facts_next(&pack));)
            offer_fact(c, order, f);
    }
}

static void offer_hosts(struct store *s, struct choice *c, uint64_t clue)
{
    offer_rows(s, c,
               db_select(&s->db,
                         "SELECT order_n, facts FROM clues CROSS JOIN packs USING (line)"
                         " WHERE clue = ? AND is_host = 1 ORDER BY line DESC LIMIT ?",
                         DB_INT(clue), DB_INT(STORY_NEAR)));
}

static void offer_named_record(struct store *s, struct choice *c, const struct partition_log *log)
{
    int64_t offset = c->guest->detail->other.offset;
    LOCAL_RECORDS records = {s, log->number, .from = offset, .to = offset + 1, .has_repeats = true};

    for (const struct stored_record *r; (r = offset_index_next(&records));)
        offer_rows(
            s, c,
            db_select(&s->db, "SELECT order_n, facts FROM packs WHERE line = ?", DB_INT(r->pack)));
}

static void offer_named_place(struct store *s, struct choice *c)
{
    ARRAY_EACH (log, &c->clues.source->logs) {
        if ((*log)->partition == c->clues.partition)
            offer_named_record(s, c, *log);
    }
}

static void offer_own_order(struct store *s, struct choice *c)
{
    offer_rows(s, c,
               db_select(&s->db,
                         "SELECT order_n, facts FROM packs WHERE order_n = ?"
                         " ORDER BY line DESC LIMIT ?",
                         DB_INT(c->own), DB_INT(STORY_NEAR)));
}

static void offer_same_values(struct store *s, struct choice *c)
{
    const struct fact *copy = c->guest;

    /* Few shops have such copies, so the others do without this table. */
    if (store_set_state(&s->db, "has_values", true))
        index_values(s, 0, INT64_MAX);
    s->loader->has_values = true;
    offer_rows(s, c,
               db_select(&s->db,
                         "SELECT order_n, facts FROM by_value CROSS JOIN packs USING (line)"
                         " WHERE value = ? AND record_ms <= ? ORDER BY record_ms DESC LIMIT 20",
                         DB_INT(copy->value), DB_INT(copy->record_ms + FACT_SKEW_MS)));
}

/* Unless a copy names its topic, its id may have been read in the format of another one. */
static void offer_originals(struct store *s, struct choice *c)
{
    const struct copy_clues *clues = &c->clues;

    c->clues = copy_clues_of(c->guest, s->catalog);
    if (clues->named && clues->offset >= 0) {
        offer_named_place(s, c);
        return;
    }
    if (clues->named && clues->has_id)
        return;
    offer_own_order(s, c);
    if (clues->value && !has_found_value(c))
        offer_same_values(s, c);
    if (!c->order && clues->source && clues->offset >= 0)
        offer_named_place(s, c);
}

/* Guests must not keep an id alive after the last line that names it has gone. */
static int64_t find_named_order(struct store *s, const char *id)
{
    return db_number(&s->db,
                     "SELECT order_n FROM packs LEFT JOIN guests USING (line)"
                     " WHERE order_n = ?1 AND ifnull(guests.key, ?2) = ?2",
                     DB_INT(store_ids_find(s, id)), DB_TEXT(id));
}

/* Returns 0 if the guest has no host. */
static int64_t find_order_of_host(struct store *s, const struct fact *guest, const char *key)
{
    struct choice c = {guest, .own = store_ids_find(s, key)};

    if (guest->kind == FACT_COPY) {
        offer_originals(s, &c);
    } else if (fact_is(guest, FACT_IS_LOST)) {
        offer_hosts(s, &c, clue_of_place(guest));
    } else if (has_only_part(guest, key)) {
        offer_hosts(s, &c, clue_of_part(guest->part));
        /* A topic with parts may have the id of the order as its key. */
        if (!c.order && !fact_is_counter(guest->part))
            c.order = find_named_order(s, guest->part);
    } else {
        offer_hosts(s, &c, clue_of_outcome(guest));
        offer_hosts(s, &c, clue_of_numbers(guest->value, -1));
    }
    return c.order;
}

/* The guests of such a refusal are the earlier refusals of its record, and all follow the same
 * later line. If each refusal called the others, a record that was sent again a thousand times
 * would cost half a million matches. */
static bool shares_host_with_guests(const struct fact *f)
{
    return is_unread_refusal(f) && !f->part && !fact_is(f, FACT_IS_LOST);
}

/* A guest's own id may have been dropped while the guest was with another order. It is then added
 * and indexed at once, because the next match may look for it. */
static int64_t own_order(struct store *s, const char *key)
{
    int64_t order = store_ids_find(s, key);

    if (order)
        return order;
    order = store_ids_get(s, key);
    store_ids_index(s);
    return order;
}

static void match(struct store *s, int64_t line)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT order_n, key, facts FROM guests JOIN packs USING (line) WHERE line = ?",
        DB_INT(line));
    const struct fact *guest;
    const char *key;
    int64_t before;
    int64_t of_host;
    int64_t order;

    if (!db_next(&rows))
        return;
    before = db_int(&rows);
    key = db_keep(&rows, &s->loader->story.arena);
    guest = store_facts_fact(s, &rows, &s->loader->story.arena);
    if (!guest || !key)
        return;
    of_host = find_order_of_host(s, guest, key);
    order = of_host ? of_host : own_order(s, key);
    if (order == before)
        return;
    db_run(&s->db, "UPDATE packs SET order_n = ? WHERE line = ?", DB_INT(order), DB_INT(line));
    db_run(&s->db, "INSERT OR IGNORE INTO stale VALUES (?), (?)", DB_INT(before), DB_INT(order));
    /* A part may have joined the order `key` only because this line named that id. */
    store_join_note_order(s, key);
    if (!of_host || !shares_host_with_guests(guest))
        note_host(s, guest, key);
}

/* Records come before copies, since a copy goes where its original has gone. */
bool store_join(struct store *s)
{
    int64_t line;

    store_ids_index(s);
    while ((line = db_number(&s->db, "SELECT line FROM unmatched ORDER BY kind, line LIMIT 1", ))) {
        db_run(&s->db,
               "DELETE FROM unmatched WHERE line = ? AND kind = (SELECT min(kind) FROM unmatched)",
               DB_INT(line));
        if (!s->loader->has_settled)
            s->loader->has_settled = store_set_state(&s->db, "has_settled", true);
        match(s, line);
        arena_reset(&s->loader->story.arena);
        if (!store_has_time(s))
            return false;
    }
    return true;
}
