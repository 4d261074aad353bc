#pragma once

#include "base/packing.h"
#include "history/files/digest.h"
#include "history/files/journal_files.h"
#include "history/store/file/db.h"
#include "history/store/store.h"
#include "history/store/tables/word_index.h"
#include "history/summary/overdue.h"
#include "record/checkpoint.h"
#include "story/id_collisions.h"

/* What the source files of the store share. store_schema.c describes the tables. */

/* A line is numbered by its file and its offset in the file. */
#define LINE_BITS                 40
#define LINE_NUMBER(file, offset) ((int64_t)((uint64_t)(file) << LINE_BITS) + (offset))
#define LINE_FILE(line)           ((line) >> LINE_BITS)
#define LINE_OFFSET(line)         ((line) & ((INT64_C(1) << LINE_BITS) - 1))

/* The values for "line >= ? AND line < ?". */
#define LINES_OF(file) DB_INT(LINE_NUMBER(file, 0)), DB_INT(LINE_NUMBER((file) + 1, 0))

/* An id has a multiple of SHOPS_MAX as its number. An order adds the number of its shop to that,
 * which is nearly always 0. */
#define ORDER_ID(order) ((order) / SHOPS_MAX * SHOPS_MAX)
#define IDS_WITH_ORDERS "ids JOIN order_rows o ON o.n BETWEEN ids.n AND ids.n + 63"
_Static_assert(SHOPS_MAX == 64 && FACT_RECORD == 1 && FACT_COPY == 2, "the SQL has these numbers");

struct store_journal {
    char *path, *group; /* as the caller has named them */
    char *absolute;
    uint64_t versions[2];    /* of its files, by enum action_file */
    struct checkpoint state; /* its state file; may be empty */
};

/* A row of the table `journals`. */
struct journal_row {
    const char *group;
    int number; /* among the named ones; 0 if it is not there */
};

/* A row of the table `files`, and the file that it stands for now. */
struct store_file {
    int64_t number;
    int64_t journal;           /* its row in `journals` */
    int64_t first_ms, last_ms; /* of its first line, and of the newest that was read */
    uint64_t head;             /* a hash of the first line */
    uint64_t stamp;            /* of inode, size and time, when the file was last looked at */
    uint64_t shape;            /* of inode and size alone */
    bool is_packed, is_read, is_trace;
    int64_t read_to;           /* in the uncompressed text */
    int64_t mark_at, mark_len; /* the end of the last line that was read, */
    uint64_t mark;             /* and a hash of its last bytes */
    uint32_t checksum;         /* of the bytes on disk that were read; see line_file_checksum */

    const struct journal_file *file; /* NULL: it is not among those of this monitor */
};

/* A traced record, as the table `records` has it. */
struct stored_record {
    int64_t offset;
    int64_t order; /* 0 for a guest, whose order may change: see offset_index_order */
    int64_t pack;  /* the row of `packs` that has its fact */
    int64_t record_ms, line_ms;
    int64_t skipped; /* so many offsets right before it hold no record */
    bool is_live;    /* FACT_IS_LIVE */
};

/* The next row of that table for one log. */
struct unsaved_records {
    int64_t line;
    struct strbuf bytes;
    struct stored_record last;
};

/* What file_summaries.c counts. The first kind is about a status, and the others about a topic. */
enum mention_kind {
    MENTION_STATUS,
    MENTION_READABLE,
    MENTION_UNREADABLE,
    MENTION_COPY,
    MENTION_SEVERAL_ORDERS,
    MENTION_KINDS,
};

struct file_summary {
    int64_t file;
    struct groups groups;
    ARRAY(int64_t) mentions[MENTION_KINDS]; /* since they were last saved, by number */
};

struct known_kinds {
    int64_t *items;
    size_t count, capacity;
};

struct store {
    struct store_options options;
    struct store_status status;
    struct db db;
    char *path;
    const char *disk;   /* a path on the disk of the store; NULL: it is in memory */
    int lock_fd;        /* while it is open, nobody sweeps the file away */
    struct stat opened; /* the file at that time */
    int repairs, failures;
    int64_t busy_since_ms, retry_ms, sweep_ms; /* monotonic */
    bool skips_history;
    struct store_check *check;      /* the daily one, while it runs */
    int64_t check_ms;               /* monotonic: when to look whether it is due */
    struct store_listener listener; /* may be zeroed */
    int64_t busy_version;
    ARRAY(struct store_journal) journals;

    /* A copy of the small tables. It is read again when another program has written. */
    struct catalog catalog;
    ARRAY(struct journal_row) journal_rows;
    struct arena journal_texts;
    int64_t data_version;
    size_t saved_statuses;
    struct file_summary file_summary;
    bool has_settled; /* some guests have been matched, and a new line may change that */
    bool has_values;  /* the table `by_value` is in use */

    /* A round reads the files as far as they go at its start, and then derives the orders. */
    bool is_in_round;
    bool knows_holes;   /* of this round */
    int64_t round_ms;   /* monotonic: when the last one began */
    int64_t listed_ms;  /* the same by the wall clock */
    int64_t as_of_ms;   /* that time of the last round that has ended; 0 after store_doubt */
    uint64_t signature; /* of the journals then */
    struct journal_files listed;
    int64_t compare_ms; /* monotonic: from when on a file with a new time is compared again */
    ARRAY(struct store_file) files; /* the oldest first */
    bool has_no_file;               /* at the last listing */
    bool has_leaving;  /* a file is gone, but its rows stay until the end of this round */
    bool is_caught_up; /* that round has ended, so the next one drops them */
    struct losses losses;
    int64_t states_due_ms;  /* monotonic: when to read the state files again */
    int64_t joined_version; /* of the table `extents`, when store_holes_find last found no gap */
    int64_t round_bytes, round_orders, done_orders;
    struct line_file *text; /* of the file that is being read */
    int64_t text_file, text_offset;
    bool is_at_point;

    /* Of the present transaction. */
    int64_t deadline_ms;
    struct hash_table recent_orders;
    int64_t last_order;       /* the highest number of an id; 0: not looked up yet */
    int64_t last_saved_order; /* the same at the last store_facts_save */
    ARRAY(struct unsaved_pack *) unsaved_packs;
    ARRAY(struct unsaved_records) unsaved_records; /* by the number of the log */
    struct hash_table extents;
    ARRAY(struct extent *) unsaved_extents;
    struct word_changes words;
    struct hash_table tallies;
    ARRAY(struct tally_change *) changes;
    struct hash_table steps;
    ARRAY(struct step_list *) step_lists;
    struct known_kinds kinds;
    bool has_left_out_kinds;
    struct story story;

    /* For questions. */
    struct answers answers;
    int64_t now_ms, taken_ms, good_for_ms;
    struct hash_table oldest; /* by status: see store_oldest.c */
    struct known_until known_until;
    int64_t incidents_due_ms; /* monotonic */
    bool was_overtaken; /* a question has found that another program is building the store again */
    struct db_function functions[4];
    struct line_file *reader; /* of the line that was read last */
    int64_t reader_file, reader_offset;
};

/* The row of the summary that the status with this number has. */
static inline struct status_summary *store_row_of(struct store *s, int64_t status)
{
    struct order_summary *r = &s->answers.orders;

    return &r->statuses[order_summary_status(r, statuses_at(&s->catalog.statuses, status)) -
                        r->statuses];
}

static inline bool store_has_time(const struct store *s)
{
    return !s->db.error && clock_mono_ms(s->options.clock) < s->deadline_ms;
}

/* ---- store.c ---- */

/* Opens the database as db_open does, and adds our functions to it. */
void store_connect(struct store *s, const char *path);

/* Begins a transaction with the catalog up to date. A question ends with db_end. */
bool store_begin(struct store *s, bool writes);

/* From now on until the end of the round, the store has only a part of what it should have. */
void store_doubt(struct store *s);

/* Writes what waits in memory into the tables. */
void store_save(struct store *s);

/* ---- store_folder.c ---- */

/* Returns the path of the store's file, which the caller frees; NULL if there is to be none. */
char *store_folder_path(const struct store_options *options);

/* Creates the file and its folders, and marks it as used. Returns a descriptor that keeps other
 * monitors from removing it, or -1 with errno. */
int store_folder_claim(const char *path, const struct store_options *options);
void store_folder_remove(const char *path);

/* Goes through the user's other stores that are not in use. A store stays if it is of this version,
 * was used in the last week, is one of the latest three of its journals, and `clean` returns true
 * for it. Without `clean`, none stays. */
typedef bool store_cleaner(void *self, const char *path);
void store_folder_sweep(const char *own, store_cleaner *clean, void *self);

/* Returns the path with its folder resolved; the caller frees it. */
char *store_folder_absolute(const char *path);

/* ---- store_space.c ---- */

/* How many more bytes stores may take on the disk of this path; negative if they take too many. */
int64_t store_space_on_disk(const char *path);

/* Returns the folder for a temporary store, or NULL if the memory has more room. */
const char *store_space_temporary_folder(void);

/* Sets the limit for the present transaction. */
void store_space_limit(struct store *s);

/* ---- store_erase.c ---- */

/* After a round: removes what is left of deleted journal files from all files of the cache. */
void store_erase(struct store *s);

/* ---- store_check.c ---- */

/* Drops the result of a check that is running. */
void store_check_cancel(struct store *s);

/* ---- store_digests.c ---- */

/* True if the next lines of the file need a digest. store_digests_add takes that of the lines from
 * `from` up to where the file is read now. */
bool store_digests_want(struct store *s, const struct store_file *f);
void store_digests_add(struct store *s, const struct store_file *f, int64_t from,
                       const struct digest *d);
void store_digests_drop_rotated(struct store *s);

/* ---- store_schema.c ---- */

extern const uint64_t store_version; /* changes with the tables and with the saved structs */

/* Creates the tables in a new file. */
void store_schema_create(struct db *db);

/* Empties all tables but those of the journals and the losses. */
void store_schema_clear(struct db *db);

int64_t store_state(struct db *db, const char *name);

/* Returns true if the value is a new one. */
bool store_set_state(struct db *db, const char *name, uint64_t value);

/* ---- store_catalog.c ---- */

void store_catalog_release(struct store *s);
void store_catalog_load(struct store *s);
void store_catalog_save(struct store *s);

/* The groups of a file's summary, or those of the catalog. */
#define ALL_FILES 0
void store_catalog_load_groups(struct store *s, int64_t file, struct groups *out);
void store_catalog_save_groups(struct store *s, int64_t file, const struct groups *groups);

/* Gives each journal its row. Returns the row of the one with this number. */
void store_catalog_add_journals(struct store *s);
int64_t store_catalog_journal(struct store *s, size_t number);

/* ---- store_changes.c ---- */

/* Makes the orders stale that a change of the rules, the services or the dismissals concerns. */
void store_changes_find(struct store *s);

/* ---- store_actions.c ---- */

/* Reads the files of dismissals and of actions again if they have changed, and makes the orders of
 * new lines stale. Returns true if the change may concern any other order with a failure, too. */
bool store_actions_read(struct store *s);

/* ---- file_summaries.c ---- */

/* The two `add` functions write into the summary of this file. */
void file_summary_open(struct store *s, const struct store_file *f);
void file_summary_save(struct store *s);
void file_summary_release(struct store *s);

void file_summary_add_fact(struct store *s, const struct fact *f, const struct journal_line *line);

/* Takes a line about the topics or about a group, also for the catalog. */
void file_summary_add_state(struct store *s, const struct store_file *f, int64_t offset,
                            const struct fact_line *line);

void file_summaries_drop(struct store *s, int64_t file);
void file_summaries_sum_up(struct store *s);

/* ---- store_files.c and store_read.c ---- */

/* Lists the files of the journals, and removes from the store what is no longer in them. */
void store_files_list(struct store *s);
void store_files_drop_gone(struct store *s); /* the same, but new files get no row */
void store_files_release(struct store *s);
void store_files_save(struct store *s, const struct store_file *f);
void store_files_drop(struct store *s, struct store_file *f);

/* How many bytes, as they are on disk, have yet to be read. */
int64_t store_files_unread(const struct store *s);

#define MARK_BYTES 1024

/* Reads for the rest of the slice. Returns true if all files have been read. */
bool store_read(struct store *s);

/* Reads one line again into the arena. Returns NULL if it is no longer there. */
const struct fact_line *store_read_line(struct store *s, int64_t line, struct arena *arena);

/* ---- store_holes.c ---- */

/* Takes a line about a record or a range of offsets. The table has it after store_holes_save. */
void store_holes_add_line(struct store *s, const struct store_file *f,
                          const struct journal_line *line);
void store_holes_save(struct store *s);

/* Call the first before the files are listed, and the second when they have been read. That fills
 * the `holes` of the status. */
void store_holes_read_states(struct store *s);
void store_holes_find(struct store *s);

/* Leaves out the times of missing files, and of records that were lost before they were read. */
void store_holes_leave_out(struct store *s, struct traffic *t);

/* ---- store_losses.c ---- */

/* True if a file has open refusals or waiting records. store_losses_note remembers them for a
 * week. */
bool store_losses_has_any(struct store *s, const struct store_file *gone);
void store_losses_note(struct store *s, const struct store_file *gone);

/* At the end of a round: forgets the old ones and those that are back, and sums up. */
void store_losses_sum_up(struct store *s);

/* ---- store_facts.c ---- */

/* Takes a line about a record. The tables have it only after store_facts_save. */
void store_facts_add(struct store *s, const struct store_file *file, int64_t offset,
                     const struct journal_line *line);
void store_facts_save(struct store *s);

/* Returns the order of this key, which is added if it is new, and makes it stale. */
int64_t store_facts_order(struct store *s, const char *key);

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

void offset_index_add(struct store *s, const struct fact *f, int64_t skipped, int64_t pack,
                      int64_t order);
void offset_index_save(struct store *s);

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
#define LOCAL_RECORDS __attribute__((cleanup(offset_index_release))) struct record_cursor
const struct stored_record *offset_index_next(struct record_cursor *c);
void offset_index_release(struct record_cursor *c);

int64_t offset_index_order(struct store *s, const struct stored_record *r);

/* Since when the record has been in Kafka. */
static inline int64_t stored_record_since_ms(const struct stored_record *r)
{
    return r->is_live ? r->line_ms : r->record_ms;
}

/* ---- store_sample.c ---- */

/* The `sample` of struct status_sampler, within a transaction. */
struct status_sample store_sample_statuses(void *store, const struct topic *topic, size_t count,
                                           bool of_newest);

/* ---- store_join.c ---- */

/* Notes a new line. A guest may belong to another order than its own, and a host may draw
 * guests. */
enum match_role { MATCH_NONE, MATCH_HOST, MATCH_GUEST };
enum match_role store_join_note(struct store *s, const struct fact *f, const char *key);
void store_join_note_pack(struct store *s, int64_t line); /* only with `has_values` */
void store_join_note_order(struct store *s, const char *key);

/* Works for the rest of the slice. Returns true if all lines have their order. */
bool store_join(struct store *s);

/* ---- store_names.c ---- */

/* Files an order under other names. The table has that only after word_index_save. */
void store_names_replace(struct store *s, int64_t order, const char *before, const char *now);

/* Returns a bit for each field that is among the names. */
unsigned store_names_fields(const char *names);
void store_take_fields(struct store *s);

/* Lets SQL look into the names: "FROM order_rows, fields_in(names)". */
void store_names_add_table(struct store *s);

/* ---- store_suggest.c and store_compare.c ---- */

void store_suggest(struct store *s, struct search *out);

/* Sorts `chosen`. The second function is for the inbox, and has its own transaction. */
void store_compare(struct store *s, struct order_numbers *chosen, struct selection_values filters,
                   struct common_values *out);
void store_compare_of_refusals(void *self, const struct refusal *const *refusals, size_t count,
                               struct selection_values filters, struct common_values *out);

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

/* ---- store_tallies.c ---- */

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
    TALLY_AGES, /* orders that were up to b days old at the step a, but older than half a day */

    /* These count in the slot c, and are in the table `slots`. */
    TALLY_BEGAN,   /* orders whose first step is a */
    TALLY_REACHED, /* orders that have reached the step a */
    TALLY_FAILED, /* orders that began with b, and had the failed status a `amount` seconds later */
};

struct tally_change {
    struct tally_key {
        int64_t a, b, c;
        int32_t kind;
        char currency[12];
    } key;
    int64_t count;
    uint64_t amount;
};

/* The steps of an order and their times, to the second. */
#define PAST_STEPS_MAX 16
struct order_past {
    int64_t first; /* its first step; 0: it has none */
    struct {
        int64_t status, at_ms;
    } steps[PAST_STEPS_MAX];
    size_t count;
};

/* Appends what an order has gone through, for store_tally_past and store_past_read. Returns when
 * the order began. */
int64_t store_past_write(const struct story *story, struct strbuf *past);
void store_past_read(const void *bytes, size_t len, struct order_past *out);

/* `by` is 1 to add an order, and -1 to take it out. */
void store_tally_past(struct store *s, const void *bytes, size_t len, int64_t kind, int by);
void store_tally_kind(struct store *s, int64_t status, int64_t kind, int by);
void store_tally_order(struct store *s, int64_t status, double total, const char *currency, int by);
void store_tally_route(struct store *s, int64_t route, int64_t status, int by);
void store_tally_fields(struct store *s, const char *names, int by);
void store_tallies_save(struct store *s);

/* ---- store_slots.c ---- */

/* Adds the changes to the table, and sorts them. */
void store_slots_save(struct store *s, struct tally_change **changes, size_t count);

/* Reads the column `packed` of a day's row. store_slots_next returns false after the last slot. */
struct slot_reader {
    struct unpacker bytes;
    int64_t slot, count, amount;
};
struct slot_reader store_slots_open(struct db_rows *rows, int64_t day);
bool store_slots_next(struct slot_reader *r);

/* Adds up all tallies of a kind in periods of ARRIVAL_PERIOD_MS. */
void store_slots_count(struct store *s, enum tally_kind kind, int64_t first_period,
                       int64_t *periods, size_t count);

/* ---- store_traffic.c and store_incidents.c ---- */

/* Up to the horizon. The caller releases `out`. */
void store_traffic_load(struct store *s, int64_t since_ms, struct traffic *out);
int64_t store_traffic_until_ms(struct store *s); /* where that traffic ends */

/* Packs the numbers of the orders that an incident has hit. Returns false if there is none with
 * this id. */
bool store_incidents_pack_orders(struct store *s, const char *id, struct strbuf *out);

/* ---- store_derive.c ---- */

/* Works for the rest of the slice. Returns true if no order is stale. */
bool store_derive(struct store *s);

/* Removes the derived rows of the stale orders, which stay stale. */
void store_derive_nothing(struct store *s);

/* ---- store_oldest.c ---- */

/* Returns the id of the order that has been in the status longest, or NULL. */
const char *store_oldest_find(struct store *s, int64_t status, int64_t *since_ms);

/* To be called for each order whose row is written. `id` may be NULL. */
void store_oldest_note(struct store *s, int64_t status, int64_t since_ms, const char *id);

/* ---- the questions, within a transaction ---- */

void store_take_orders(struct store *s, int64_t midnight_ms);

/* Parts of that. The last two are for each open status, before and after order_summary_finish. */
void store_take_beginnings(struct store *s);
void store_take_waits(struct store *s, int64_t status, int64_t orders);
void store_take_overdue(struct store *s, int64_t status);

void store_take_services(struct store *s, bool with_refusals);
void store_take_inbox(struct store *s, enum store_scope scope);

/* The records of a log in a file that wait for any service: `count` of those in [first, next). */
struct offset_range {
    int64_t first, next, count;
};
struct offset_range store_services_waiting_in(struct store *s, const struct partition_log *log,
                                              int64_t file);

/* Packs the numbers of the orders of which a record waits for the service. */
void store_services_pack_waiting(struct store *s, const char *service, struct strbuf *out);

/* The enum standing of a row of the table `order_rows o`. */
#define STANDING   "standing(o.status, o.since_ms, o.order_kind, o.reached)"
#define IS_OVERDUE "(" STANDING " = 2)"
_Static_assert(STANDING_OVERDUE == 2, "the SQL has this number");

/* Adds the functions numbers_in, status_name, status_is_open, status_ending and standing to SQL. */
void store_list_add_functions(struct store *s);
void store_list(void *self, const struct list_spec *q, struct order_list *out);

/* The columns of a refusal, of the table `refusal_rows r`. */
#define REFUSAL_COLUMNS                                                                        \
    "r.state, r.id, r.part, r.status, r.place, r.service, r.refused_by, r.total, r.currency, " \
    "r.error, r.wording, r.cause, r.record_topic, r.record_partition, r.record_offset, "       \
    "r.letter_topic, r.letter_partition, r.letter_offset, r.line, r.journal, r.flags, "        \
    "r.first_ms, r.refused_ms, r.resent_ms, r.processed_ms, r.assumed_ms, r.outdated_ms, "     \
    "r.whole_error, r.reason, r.topic, r.origin, r.names, r.order_n, r.dismissed_ms, "         \
    "r.dismissed_by, r.dismissal_note"

void store_refusal_save(struct store *s, int64_t order, const struct refusal *r);
struct refusal *store_refusal_load(struct store *s, struct db_rows *rows, struct arena *arena);
