#pragma once

#include "base/packing.h"
#include "history/store/sqlite/db.h"
#include "history/store/store.h"
#include "journal/relay_file.h"
#include "record/lines/checkpoint.h"
#include "story/id_collisions.h"

/* What the three parts of the store share: see store.c. store_schema.c describes the tables. */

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
#define ORDERS_OF_ID    "SELECT n FROM order_rows WHERE n BETWEEN ?1 AND ?1 + 63"
static_assert(SHOPS_MAX == 64 && FACT_RECORD == 1 && FACT_COPY == 2, "the SQL has these numbers");

/* As it was read last. */
struct store_action_file {
    uint64_t version, group_hash;
    struct action_source source;
};

struct store_journal {
    char *path, *group; /* as the caller has named them */
    bool has_new_group; /* no round has begun since it was named */
    char *absolute;
    char *log;                /* NULL if it is unknown, or there is none */
    struct checkpoint state;  /* its state file; may be empty */
    struct relay_state relay; /* likewise */

    struct store_action_file action_files[2]; /* by enum action_file */

    /* What searches of the log for a change of the consumer group have found last; or 0. */
    int64_t group_changed_ms;
    int64_t unexplained_ms; /* the beginning of a gap without such a change */
};

/* A row of the table `journals`. */
struct journal_row {
    const char *group;
    int number; /* among the named ones; 0 if it is not there */
};

struct known_kinds {
    int64_t *items;
    size_t count, capacity;
};

struct store {
    struct store_options options;
    struct store_status status;
    struct db db;
    bool skips_history;
    bool was_overtaken; /* a question has missed a file, or another program builds the store */
    ARRAY(struct store_journal) journals;

    struct actions dismissals, actions; /* the lines of the two files */

    /* A copy of the small tables. store_begin says when it is replaced. */
    int64_t data_version;
    struct catalog *catalog; /* never NULL */
    ARRAY(struct journal_row) journal_rows;
    size_t saved_statuses;
    struct known_kinds kinds;
    bool has_left_out_kinds;
    struct hash_table oldest; /* by status: see store_oldest.c */

    /* Only the header of each part has the definition. */
    struct store_home *home;
    struct store_loader *loader;
    struct store_asker *asker;
};

/* Begins a transaction with the catalog up to date. A question ends with db_end. */
bool store_begin(struct store *s, bool writes);

/* Empties all tables but those of the journals and the losses. */
void store_schema_clear(struct db *db);

int64_t store_state(struct db *db, const char *name);

/* Returns true if the value is a new one. */
bool store_set_state(struct db *db, const char *name, uint64_t value);

/* ---- what the loader does for a question ---- */

/* Judges how much the store has by now, for its status. Returns the time as of which it has all,
 * or 0. */
int64_t store_round_judge(struct store *s);

/* Reads one line again into the arena. Returns NULL if it is no longer there. */
const struct fact_line *store_read_line(struct store *s, int64_t line, struct arena *arena);

/* Leaves out the times of missing files, and of records that were lost before they were read. */
void store_holes_leave_out(struct store *s, struct traffic *t);

/* ---- what the questions do for the loader ---- */

/* Makes the next store_take sum up again. */
void store_answers_expire(struct store *s);

/* The records of a log in a file that wait for any service: `count` of those in [first, next). */
struct offset_range {
    int64_t first, next, count;
};
struct offset_range store_services_waiting_in(struct store *s, const struct partition_log *log,
                                              int64_t file);
