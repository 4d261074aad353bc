#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/hash_table.h"
#include "base/strbuf.h"

/* SQLite for the store, and the only module that includes it.
 *
 *     struct db_rows rows = db_select(db, "SELECT n, name FROM topics WHERE n > ?", DB_INT(7));
 *
 *     while (db_next(&rows)) {
 *         int64_t n = db_int(&rows);
 *         const char *name = db_text(&rows);
 *     }
 *
 * The first error stays in the struct, and all later calls do nothing and find no rows. So only the
 * end of a transaction has to check. */

enum db_error {
    DB_OK,
    DB_DAMAGED, /* the file is no database, or its content makes no sense */
    DB_FULL,    /* it may not grow, or its disk fails */
    DB_FAILED,  /* for any other reason */
};

struct db {
    struct sqlite3 *handle;
    struct hash_table statements; /* by the address of their text */
    bool runs_foreign;            /* a statement of the user's, whose mistakes are DB_FAILED */
    const char *why_limited;      /* see db_limit */
    enum db_error error;
    char why[400];
};

enum db_kind { DB_NULL, DB_INTEGER, DB_NUMBER, DB_STRING, DB_BYTES };

/* Texts and bytes are borrowed until the rows have been read. A NULL text and NAN are NULL. */
struct db_value {
    enum db_kind kind;
    int64_t integer; /* or the number of bytes */
    double number;
    const void *data;
};
#define DB_INT(n)     ((struct db_value){DB_INTEGER, .integer = (int64_t)(n)})
#define DB_REAL(x)    ((struct db_value){DB_NUMBER, .number = (x)})
#define DB_TEXT(text) ((struct db_value){DB_STRING, .data = (text)})
#define DB_BLOB(bytes, len) \
    ((struct db_value){DB_BYTES, .integer = (int64_t)(len), .data = (bytes)})

/* Some rows, one value after the other. */
struct db_cells {
    struct db_value *items;
    size_t count, capacity, columns;
};

struct db_rows {
    struct db *db;
    struct sqlite3_stmt *statement;
    int column; /* the next one */
};

/* Opens a file that exists, or with "" a temporary database, or with NULL one in memory. Close `db`
 * also after an error. */
void db_open(struct db *db, const char *path);
void db_close(struct db *db);

/* Where a temporary database would be; NULL if no such folder can be written. */
const char *db_temporary_folder(void);

/* Copies a database, which may be in use, into an empty file. Returns true if the copy is whole. */
bool db_copy(const char *from, const char *to);

/* Reads all pages of a database, which may be in use, and returns true if some are damaged. Any
 * thread may call it, once db_open has been called. A signal ends it. */
bool db_is_damaged(const char *path);

/* Both count bytes, without the write-ahead log. Growing beyond the limit is DB_FULL with the text
 * `why`, which is borrowed. */
int64_t db_size(struct db *db);
void db_limit(struct db *db, int64_t bytes, const char *why);

/* Moves the write-ahead log into the file, outside of a transaction. Returns false if another
 * program still needs the log. */
bool db_empty_log(struct db *db);

/* Sets the error, unless there is one. */
void db_fail(struct db *db, enum db_error error, const char *why);

/* Runs statements that have no parameters. */
void db_script(struct db *db, const char *sql);

/* Begins a transaction. Returns false after an error, or if another program is writing. */
bool db_begin(struct db *db, bool writes);

/* Commits it, or after an error takes it back. Returns true if there was no error. */
bool db_end(struct db *db);

/* Ends the transaction and drops its changes. */
void db_roll_back(struct db *db);

/* These take a statement and a value for each of its parameters. The statement must be a literal:
 * it is prepared once. So do not use it again while its rows are being read. */
#define db_select(db, sql, ...) db_rows_of(db, sql, (const struct db_value[]){{0}, __VA_ARGS__})
#define db_run(db, sql, ...)    ((void)db_number(db, sql, __VA_ARGS__))
/* Returns the first column of the first row; 0 if there is none. */
#define db_number(db, sql, ...) db_first(db_select(db, sql, __VA_ARGS__))

/* The same for a statement that was put together; free it with db_free. `values[0]` is not used. */
struct db_rows db_select_once(struct db *db, const char *sql, const struct db_value *values);
void db_free(struct db_rows *rows);

/* Goes to the next row; false after the last one. */
bool db_next(struct db_rows *rows);

/* Each reads the next column of the row. Texts and bytes are valid until the next row. */
int64_t db_int(struct db_rows *rows);
double db_real(struct db_rows *rows);      /* NAN for NULL */
const char *db_text(struct db_rows *rows); /* NULL for NULL */
const void *db_blob(struct db_rows *rows, size_t *len);
const char *db_keep(struct db_rows *rows, struct arena *arena); /* a copy of db_text */

/* The number of the row that was inserted last. */
int64_t db_inserted(const struct db *db);

/* Rows that are written many at a time, which takes SQLite much less work for each. The table has
 * them only after db_batch_end, which also frees the batch's memory. The values are copied. */
struct db_batch {
    const char *start; /* a literal such as "REPLACE INTO packs" */
    struct db_cells cells;
    struct arena arena;
};
void db_batch_add(struct db *db, struct db_batch *b, const struct db_value *row, size_t columns);
void db_batch_end(struct db *db, struct db_batch *b);

/* True if the last INSERT, UPDATE or DELETE has changed a row. */
bool db_has_changed(const struct db *db);

/* Adds a function to SQL: either `call` of some integers, or `test` of one text, which is "" for
 * NULL. `f` is borrowed. */
#define DB_ARGUMENTS_MAX 4
struct db_function {
    const char *name;
    int argument_count;
    struct db_value (*call)(void *self, const int64_t *arguments);
    bool (*test)(void *self, const char *text);
    void *self;
};
void db_add_function(struct db *db, const struct db_function *f);

/* Adds a function that turns a blob into rows, as in "SELECT a FROM t, name(t.blob)". `columns` are
 * borrowed, and read as in CREATE TABLE. `list` calls db_add_row with a value for each column. The
 * texts of these values may lie in the blob. */
typedef void db_list_rows(void *self, const void *bytes, size_t len, struct db_cells *out);
void db_add_table(struct db *db, const char *name, const char *columns, db_list_rows *list,
                  void *self);
#define db_add_row(cells, ...)                                  \
    db_add_cells(cells, (const struct db_value[]){__VA_ARGS__}, \
                 sizeof((const struct db_value[]){__VA_ARGS__}) / sizeof(struct db_value))

/* Prepares a statement of the user's; free it with db_free. It may only read, and a signal ends
 * it. `quoted_texts` gets a line for each name in double quotes that SQLite takes for a text. */
struct db_rows db_select_foreign(struct db *db, const char *sql, struct strbuf *quoted_texts);
int db_column_count(const struct db_rows *rows);
const char *db_column_name(const struct db_rows *rows, int column);
enum db_kind db_next_kind(const struct db_rows *rows);

/* For the macros. */
struct db_rows db_rows_of(struct db *db, const char *sql, const struct db_value *values);
int64_t db_first(struct db_rows rows);
void db_add_cells(struct db_cells *cells, const struct db_value *row, size_t columns);
