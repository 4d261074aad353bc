#pragma once

#include "history/incidents/bad_orders.h"
#include "history/store/store_internal.h"
#include "history/store/tables/word_index.h"

/* The tables that the loader and the questions both need. */

/* ---- store_catalog.c ---- */

/* The first two replace the catalog: by an empty one, or by that of the tables. The old one stays
 * as it is for the stories that hold it. */
void store_catalog_reset(struct store *s);
void store_catalog_load(struct store *s);
void store_catalog_save(struct store *s);

/* The groups of a file's summary, or those of the catalog. */
#define ALL_FILES 0
void store_catalog_load_groups(struct store *s, int64_t file, struct groups *out);
void store_catalog_save_groups(struct store *s, int64_t file, const struct groups *groups);

/* Gives each journal its row, and makes its orders stale if it has another group. Returns the row
 * of the one with this number. */
void store_catalog_add_journals(struct store *s);
int64_t store_catalog_journal(struct store *s, size_t number);

/* ---- store_ids.c ---- */

int32_t store_ids_hash(const char *key);

/* Returns the number of the id with this key, or 0. It may lack the ids of an unfinished round. */
int64_t store_ids_find(struct store *s, const char *key);

/* ---- store_facts.c ---- */

/* Reads the column `facts` of a pack into the arena. store_facts_next returns NULL after the last
 * fact. store_facts_fact returns the first one, for a pack that has only one. */
struct pack_reader {
    struct store *store;
    struct arena *arena;
    struct unpacker bytes;
    struct fact last;
};
struct pack_reader store_facts_open(struct store *s, struct db_rows *rows, struct arena *arena);
struct fact *store_facts_next(struct pack_reader *r);
struct fact *store_facts_fact(struct store *s, struct db_rows *rows, struct arena *arena);

/* Fills a story that is empty with the facts of an order, but not those before `since_ms`, and
 * decides it. Returns 0 if there are none, and otherwise how many shops use the order's id. */
int store_facts_story(struct store *s, int64_t order, int64_t since_ms, struct story *story);

/* The same for many orders, whose packs one query has loaded. store_facts_load takes rows of
 * STORED_PACKS, and store_facts_decide the packs of the order's id. The story borrows from them. */
struct stored_pack {
    int64_t id;
    const char *key;
    const char *bytes;
    size_t len;
};
struct stored_packs {
    struct stored_pack *items;
    size_t count, capacity;
};
#define STORED_PACKS "SELECT ids.n, key, facts FROM ids CROSS JOIN packs ON order_n = ids.n"
void store_facts_load(struct db_rows rows, struct arena *arena, struct stored_packs *out);
int store_facts_decide(struct store *s, const struct stored_packs *packs, int64_t order,
                       int64_t since_ms, struct story *story);

/* Lets SQL look into a pack: "FROM packs, facts_in(facts)". */
void store_facts_add_table(struct store *s);

/* ---- offset_index.c ---- */

#define SPAN_OFFSETS 256

/* A traced record, as the table `records` has it. */
struct stored_record {
    int64_t offset;
    int64_t order; /* 0 for a guest, whose order may change: see offset_index_order */
    int64_t pack;  /* the row of `packs` that has its fact */
    int64_t record_ms, line_ms;
    int64_t skipped; /* so many offsets right before it hold no record */
    bool is_live;    /* FACT_IS_LIVE */
};

/* Goes through the records of a log with offsets in [from, to):
 *
 *     LOCAL_RECORDS c = {s, log->number, .from = 17, .to = INT64_MAX};
 *
 *     while ((r = offset_index_next(&c))) */
struct record_cursor {
    struct store *store;
    int log;
    int64_t from, to;
    int64_t since_ms; /* older records are left out */
    bool is_backwards;
    bool has_repeats; /* otherwise each offset comes once */

    ARRAY(struct stored_record) loaded;
    size_t taken;
};
#define LOCAL_RECORDS [[gnu::cleanup(offset_index_release)]] struct record_cursor
const struct stored_record *offset_index_next(struct record_cursor *c);
void offset_index_release(struct record_cursor *c);

int64_t offset_index_order(struct store *s, const struct stored_record *r);

/* Since when the record has been in Kafka. */
static inline int64_t stored_record_since_ms(const struct stored_record *r)
{
    return r->is_live ? r->line_ms : r->record_ms;
}

/* ---- store_names.c ---- */

/* Returns a bit for each field that is among the names. */
unsigned store_names_fields(const char *names);

/* Lets SQL look into the names: "FROM order_rows, fields_in(names)". */
void store_names_add_table(struct store *s);

/* ---- store_kinds.c ---- */

/* Returns the number of the field that order.kind_field names, or -1. */
int store_kind_field(const struct store_options *o);

/* Of the settings that decide which kind an order gets; 0 without order.kind_field. */
uint64_t store_kinds_hash(const struct store *s);

/* Takes the kinds from all orders, so that the former ones leave room for the new ones. */
void store_kinds_forget(struct store *s);

/* The functions after this one need it in the same transaction. */
void store_kinds_load(struct store *s);

/* Returns the kind, or 0 if there are too many. */
int64_t store_kinds_admit(struct store *s, int64_t kind);

/* When all orders are derived and the tallies saved: makes orders stale whose kinds were left out,
 * if there is room now. Returns true if some may be stale. */
bool store_kinds_refill(struct store *s);

/* If the field has too many values, only the kinds with a limit count. */
bool store_kinds_are_too_many(const struct store *s);
bool store_kinds_counts(const struct store *s, int64_t kind);

/* Returns a kind in order.overdue_after that no order has, or NULL. */
const char *store_kinds_unknown(const struct store *s, size_t *len);

/* ---- order_past.c ---- */

/* The column `past` has what an order has gone through. Each entry is two packed numbers: its kind
 * together with a status, and a value. */
enum past_kind {
    PAST_BEGINNING,  /* with this step, in the second `value` since 1970 */
    PAST_REACHED,    /* this step, `value` seconds after the beginning */
    PAST_FAILED,     /* the same for a failed status */
    PAST_LATE_GROUP, /* the key `value`; in place of a status it has the `from_step` */
    PAST_SECOND_EVENT,
    PAST_FIRST_CHANGE,
    PAST_CHANGE, /* `value` ms after the change before */
    PAST_STEP,   /* these come last */
    PAST_KINDS,
};

/* The steps of an order and their times, to the second. */
#define PAST_STEPS_MAX 16
#define PAST_LATE_MAX  16
struct order_past {
    int64_t first; /* its first step; 0: it has none */
    int64_t began_ms;
    struct {
        int64_t status, at_ms;
        bool is_failure;
    } steps[PAST_STEPS_MAX];
    size_t count;

    /* The groups that the order was not known to be in while it waited after its first steps. */
    struct {
        int64_t group;
        size_t from_step;
    } late[PAST_LATE_MAX];
    size_t late_count;
};

/* Appends what an order has gone through, for store_tally_past and store_past_read. Returns when
 * the order began. */
int64_t store_past_write(const struct story *story, struct strbuf *past);
void store_past_read(const void *bytes, size_t len, struct order_past *out);

/* A value that comes later, such as the reason of a cancellation, cannot explain a stall. The
 * orders that still wait do not have it, and would be compared with the wrong ones. */
bool store_past_knows(const struct order_past *past, int64_t group, size_t step);

/* True if no other step has followed the one with this number in time, or none so far. */
bool store_past_has_stalled(const struct order_past *past, size_t step, int64_t stall_ms);

/* ---- store_slots.c ---- */

enum tally_kind {
    TALLY_ORDERS,     /* in the status a, with a total in `currency`; `amount` is in MONEY_UNITS */
    TALLY_NO_TOTAL,   /* in the status a */
    TALLY_ENTERED,    /* the status a; `amount` counts the statuses before */
    TALLY_WAITS,      /* in the status a for c ms, and then in b */
    TALLY_PAIRS,      /* orders that have reached the step a, and b after it or as well if a is b */
    TALLY_ROUTES,     /* orders with the story_route_key a, which are in the status b */
    TALLY_MOVING,     /* orders with more than one event */
    TALLY_FIELDS,     /* orders whose store_names_fields is a */
    TALLY_KINDS,      /* orders in the status a that are of the kind b */
    TALLY_KIND_WAITS, /* in the status a for c ms, by orders of the kind b */
    TALLY_AGES,   /* orders that were up to b days old at the step a, but older than half a day */
    TALLY_GROUPS, /* orders in the group with the key a */

    /* These are in the table `slots`. Only TALLY_REACHED is not counted for each group. */
    TALLY_BEGAN,   /* orders whose first step is a */
    TALLY_REACHED, /* orders that have reached the step a */
    TALLY_FAILED, /* orders that began with b, and had the failed status a `amount` seconds later */
    TALLY_QUICK,  /* orders that have reached the step a, and the next one within STALL_MS */
    TALLY_SLOW,   /* or else within SLOW_STALL_MS */
    TALLY_STALLED, /* the other orders that have reached it */
};

/* What a row of the table `slots` counts, for each slot of one day. */
struct slot_tally {
    int64_t group, kind, a, b;
};

/* Changes to that table that wait in memory. It begins zeroed. */
struct slot_changes {
    struct hash_table table;
    ARRAY(struct day_change *) days;
};

void store_slots_add(struct store *s, struct slot_changes *changes, struct slot_tally tally,
                     int64_t ms, int count, int64_t amount);
void store_slots_save(struct store *s, struct slot_changes *changes);

/* Reads the column `packed` of a day's row. store_slots_next returns false after the last slot. */
struct slot_reader {
    struct unpacker bytes;
    int64_t slot, count, amount;
};
struct slot_reader store_slots_open(struct db_rows *rows, int64_t day);

/* Inline, because the incidents read millions of slots. */
static inline bool store_slots_next(struct slot_reader *r)
{
    if (!unpack_has_more(&r->bytes))
        return false;
    r->slot += unpack_number(&r->bytes);
    r->count = unpack_number(&r->bytes);
    r->amount = unpack_number(&r->bytes);
    return true;
}

/* Adds up the whole shop's tallies of a kind in periods of ARRIVAL_PERIOD_MS. */
void store_slots_count(struct store *s, enum tally_kind kind, int64_t first_period,
                       int64_t *periods, size_t count);

/* ---- store_oldest.c ---- */

/* Returns the id of the order that has been in the status longest, or NULL. */
const char *store_oldest_find(struct store *s, int64_t status, int64_t *since_ms);

/* To be called for each order whose row is written. `id` may be NULL. */
void store_oldest_note(struct store *s, int64_t status, int64_t since_ms, const char *id);

/* ---- refusal_rows.c ---- */

/* The columns of a refusal, of the table `refusal_rows r`. */
#define REFUSAL_COLUMNS                                                                        \
    "r.state, r.id, r.part, r.status, r.place, r.service, r.refused_by, r.total, r.currency, " \
    "r.error, r.wording, r.cause, r.record_topic, r.record_partition, r.record_offset, "       \
    "r.letter_topic, r.letter_partition, r.letter_offset, r.line, r.journal, r.flags, "        \
    "r.first_ms, r.refused_ms, r.resent_ms, r.processed_ms, r.assumed_ms, r.outdated_ms, "     \
    "r.whole_error, r.reason, r.topic, r.origin, r.names, r.order_n, r.summary, "              \
    "r.summary_key, r.masked, r.other_refusers, r.turn, r.replays, r.perhaps_corrected_by, "   \
    "r.dismissed_ms, r.dismissed_by, r.dismissal_note"

#define REFUSAL_ROW_WAS_SENT_ASTRAY 32  /* a bit of the column `flags` */
#define REFUSAL_ROW_IS_BY_TRACKER   128 /* likewise */

void store_refusals_save(struct store *s, int64_t order, const struct story *story);
struct refusal *store_refusal_load(struct store *s, struct db_rows *rows, struct arena *arena);
