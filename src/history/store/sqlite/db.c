#include "history/store/sqlite/db_internal.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/stop.h"

#define OPENING_MS 2000 /* another monitor may be creating the file just now */
#define READING_MS 1000 /* a reader waits only while another program recovers the log */
#define PAGE_BYTES 8192 /* as in `settings` */

/* With NORMAL, a power loss may undo the last transactions, but damages nothing. Deleted rows
 * have personal data, so they are overwritten. */
static const char settings[] = "PRAGMA page_size = 8192;"
                               "PRAGMA synchronous = NORMAL;"
                               "PRAGMA cache_size = -20480;"
                               "PRAGMA wal_autocheckpoint = 4000;"
                               "PRAGMA journal_size_limit = 67108864;"
                               "PRAGMA secure_delete = ON;";

void db_fail(struct db *db, enum db_error error, const char *why)
{
    if (db->error)
        return;
    db->error = error;
    snprintf(db->why, sizeof(db->why), "%s", why);
}

/* SQLite has one code for a missing table and for a statement beyond its limits, so only the text
 * tells them apart. */
static bool is_beyond_limit(const char *message)
{
    static const char *const signs[] = {"too many", "too large", "too complex",    "too deep",
                                        "at most",  "overflow",  "Recursion limit"};

    for (size_t i = 0; i < sizeof(signs) / sizeof(*signs); i++)
        if (strstr(message, signs[i]))
            return true;
    return false;
}

/* Within the limits, a statement of ours can only be wrong if the tables are not as we have made
 * them. */
static enum db_error error_of(const struct db *db, int kind)
{
    bool is_wrong = !db->runs_foreign && (kind == SQLITE_ERROR || kind == SQLITE_CONSTRAINT);

    if (kind == SQLITE_ERROR && is_beyond_limit(sqlite3_errmsg(db->handle)))
        return DB_FAILED;
    if (is_wrong || kind == SQLITE_CORRUPT || kind == SQLITE_NOTADB)
        return DB_DAMAGED;
    return kind == SQLITE_FULL || kind == SQLITE_IOERR ? DB_FULL : DB_FAILED;
}

bool db_check(struct db *db, int code)
{
    int kind = code & 0xff;

    if (kind == SQLITE_OK || kind == SQLITE_ROW || kind == SQLITE_DONE)
        return true;
    code = sqlite3_extended_errcode(db->handle);
    if (kind == SQLITE_FULL && db->why_limited)
        db_fail(db, DB_FULL, db->why_limited);
    else if (code == SQLITE_IOERR_LOCK || code == SQLITE_IOERR_SHMMAP ||
             code == SQLITE_IOERR_SHMLOCK)
        db_fail(db, DB_FAILED,
                "its file system lacks the locks or the shared memory that SQLite needs");
    else
        db_fail(db, error_of(db, kind),
                db->handle ? sqlite3_errmsg(db->handle) : sqlite3_errstr(code));
    return false;
}

/* SO-9 comes before SO-10. */
static int compare_versions(void *, int a_len, const void *a, int b_len, const void *b)
{
    char x[256];
    char y[256];

    snprintf(x, sizeof(x), "%.*s", a_len, (const char *)a);
    snprintf(y, sizeof(y), "%.*s", b_len, (const char *)b);
    return strverscmp(x, y);
}

/* SQLite does not wait for the lock that this needs. */
static void use_write_ahead_log(struct db *db)
{
    int code = SQLITE_BUSY;

    for (int ms = 0; code == SQLITE_BUSY && ms < OPENING_MS; ms++) {
        code = sqlite3_exec(db->handle, "PRAGMA journal_mode = WAL", NULL, NULL, NULL);
        if (code == SQLITE_BUSY)
            sqlite3_sleep(1);
    }
    db_check(db, code);
}

/* A read-only container has none of these folders, and SQLite would find out only when its cache is
 * full. */
const char *db_temporary_folder(void)
{
    const char *const folders[] = {getenv("SQLITE_TMPDIR"), getenv("TMPDIR"), "/var/tmp", "/tmp"};

    for (size_t i = 0; i < sizeof(folders) / sizeof(*folders); i++)
        if (folders[i] && access(folders[i], W_OK | X_OK) == 0)
            return folders[i];
    return NULL;
}

/* SQLite has one log for the whole program. This is set while a user's query is prepared. */
static struct strbuf *logged_texts;

static void on_log(void *, int, const char *message)
{
    static const char start[] = "double-quoted string literal: ";

    if (!logged_texts || strncmp(message, start, strlen(start)) != 0)
        return;
    message += strlen(start);
    if (!strstr(strbuf_text(logged_texts), message))
        strbuf_addf(logged_texts, "%s\n", message);
}

/* Counting the memory takes a lock for each allocation. */
static void configure(void)
{
    static bool is_done;

    if (is_done)
        return;
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    sqlite3_config(SQLITE_CONFIG_LOG, on_log, NULL);
    is_done = true;
}

void db_open(struct db *db, const char *path)
{
    configure();
    *db = (struct db){0};
    if (!db_check(db, sqlite3_open_v2(path ? path : ":memory:", &db->handle,
                                      SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL)))
        return;
    sqlite3_busy_timeout(db->handle, READING_MS);
    db_script(db, settings);
    if (db_size(db) == 0) /* later, this would need the lock for writing */
        db_script(db, "PRAGMA auto_vacuum = INCREMENTAL");
    if (!path || !db_temporary_folder())
        db_script(db, "PRAGMA temp_store = MEMORY");
    if (path && *path && !db->error)
        use_write_ahead_log(db);
    db_check(db,
             sqlite3_create_collation(db->handle, "version", SQLITE_UTF8, NULL, compare_versions));
}

void db_close(struct db *db)
{
    for (sqlite3_stmt *s; db->handle && (s = sqlite3_next_stmt(db->handle, NULL));)
        sqlite3_finalize(s);
    sqlite3_close(db->handle);
    hash_table_release(&db->statements);
    *db = (struct db){0};
}

void db_script(struct db *db, const char *sql)
{
    if (!db->error)
        db_check(db, sqlite3_exec(db->handle, sql, NULL, NULL, NULL));
}

bool db_begin(struct db *db, bool writes)
{
    int code;

    if (db->error || !db->handle)
        return false;
    sqlite3_busy_timeout(db->handle, writes ? 0 : READING_MS);
    code = sqlite3_exec(db->handle, writes ? "BEGIN IMMEDIATE" : "BEGIN", NULL, NULL, NULL);
    sqlite3_busy_timeout(db->handle, READING_MS);
    return code != SQLITE_BUSY && db_check(db, code);
}

static void reset_statements(struct db *db)
{
    for (sqlite3_stmt *s = NULL; db->handle && (s = sqlite3_next_stmt(db->handle, s));)
        sqlite3_reset(s);
}

/* After some errors, SQLite has rolled back already. */
void db_roll_back(struct db *db)
{
    reset_statements(db);
    if (db->handle)
        sqlite3_exec(db->handle, "ROLLBACK", NULL, NULL, NULL);
}

bool db_end(struct db *db)
{
    reset_statements(db);
    db_script(db, "COMMIT");
    if (db->error)
        db_roll_back(db);
    return !db->error;
}

/* ---- the file ---- */

static int is_stopped(void *)
{
    return stop_count() > 0;
}

/* A connection that only reads leaves the log alone when it closes, which may be after the file was
 * replaced. */
bool db_is_damaged(const char *path)
{
    struct db db = {0};
    struct db_rows rows;
    bool is_damaged;

    configure();
    if (db_check(&db, sqlite3_open_v2(path, &db.handle, SQLITE_OPEN_READONLY, NULL))) {
        sqlite3_busy_timeout(db.handle, READING_MS);
        sqlite3_progress_handler(db.handle, 10000, is_stopped, NULL);
    }
    rows = db_select(&db, "PRAGMA quick_check(1)", );
    is_damaged = db_next(&rows) ? strcmp(db_text(&rows), "ok") != 0 : db.error == DB_DAMAGED;
    db_close(&db);
    return is_damaged;
}

bool db_copy(const char *from, const char *to)
{
    sqlite3_backup *backup = NULL;
    sqlite3 *copy = NULL;
    struct db original;
    bool is_whole;

    db_open(&original, from);
    if (!original.error && sqlite3_open(to, &copy) == SQLITE_OK &&
        sqlite3_exec(copy, "PRAGMA journal_mode = OFF", NULL, NULL, NULL) == SQLITE_OK)
        backup = sqlite3_backup_init(copy, "main", original.handle, "main");
    is_whole = backup && sqlite3_backup_step(backup, -1) == SQLITE_DONE;
    sqlite3_backup_finish(backup);
    sqlite3_close(copy);
    db_close(&original);
    return is_whole;
}

int64_t db_size(struct db *db)
{
    return db_number(db, "PRAGMA page_count", ) * PAGE_BYTES;
}

void db_limit(struct db *db, int64_t bytes, const char *why)
{
    char sql[64];

    snprintf(sql, sizeof(sql), "PRAGMA max_page_count = %d",
             (int)MIN(bytes / PAGE_BYTES + 1, INT32_MAX));
    db_script(db, sql);
    db->why_limited = why;
}

bool db_empty_log(struct db *db)
{
    int code;

    sqlite3_busy_timeout(db->handle, 0);
    code = sqlite3_wal_checkpoint_v2(db->handle, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    sqlite3_busy_timeout(db->handle, READING_MS);
    return code != SQLITE_BUSY && db_check(db, code);
}

/* ---- statements ---- */

int db_bind(sqlite3_stmt *s, int i, const struct db_value *v)
{
    switch (v->kind) {
    case DB_NULL:
        break;
    case DB_INTEGER:
        return sqlite3_bind_int64(s, i, v->integer);
    case DB_NUMBER:
        return sqlite3_bind_double(s, i, v->number);
    case DB_STRING:
        return sqlite3_bind_text(s, i, v->data, -1, SQLITE_STATIC);
    case DB_BYTES:
        return sqlite3_bind_blob64(s, i, v->data, (uint64_t)v->integer, SQLITE_STATIC);
    }
    return sqlite3_bind_null(s, i);
}

static struct db_rows bind_all(struct db *db, sqlite3_stmt *s, const struct db_value *values)
{
    for (int i = sqlite3_bind_parameter_count(s); i > 0; i--)
        db_check(db, db_bind(s, i, &values[i]));
    return (struct db_rows){.db = db, .statement = s};
}

struct db_rows db_rows_of(struct db *db, const char *sql, const struct db_value *values)
{
    sqlite3_stmt **s = hash_table_get(&db->statements, &sql, sizeof(sql), sizeof(sqlite3_stmt *));

    if (*s)
        sqlite3_reset(*s);
    else if (!db->error)
        db_check(db, sqlite3_prepare_v3(db->handle, sql, -1, SQLITE_PREPARE_PERSISTENT, s, NULL));
    return bind_all(db, *s, values);
}

struct db_rows db_select_once(struct db *db, const char *sql, const struct db_value *values)
{
    sqlite3_stmt *s = NULL;

    if (!db->error)
        db_check(db, sqlite3_prepare_v2(db->handle, sql, -1, &s, NULL));
    return bind_all(db, s, values);
}

void db_free(struct db_rows *rows)
{
    sqlite3_finalize(rows->statement);
    rows->statement = NULL;
    rows->db->runs_foreign = false;
    sqlite3_set_authorizer(rows->db->handle, NULL, NULL);
    sqlite3_progress_handler(rows->db->handle, 0, NULL, NULL);
}

bool db_next(struct db_rows *rows)
{
    int code = rows->db->error ? SQLITE_DONE : sqlite3_step(rows->statement);

    rows->column = 0;
    return db_check(rows->db, code) && code == SQLITE_ROW;
}

int64_t db_first(struct db_rows rows)
{
    int64_t n = db_next(&rows) ? db_int(&rows) : 0;

    sqlite3_reset(rows.statement);
    return n;
}

int64_t db_inserted(const struct db *db)
{
    return sqlite3_last_insert_rowid(db->handle);
}

bool db_has_changed(const struct db *db)
{
    return !db->error && sqlite3_changes(db->handle) > 0;
}

/* ---- columns ---- */

int64_t db_int(struct db_rows *rows)
{
    return sqlite3_column_int64(rows->statement, rows->column++);
}

double db_real(struct db_rows *rows)
{
    bool is_null = db_next_kind(rows) == DB_NULL;
    double number = sqlite3_column_double(rows->statement, rows->column++);

    return is_null ? (double)NAN : number;
}

const char *db_text(struct db_rows *rows)
{
    return (const char *)sqlite3_column_text(rows->statement, rows->column++);
}

const void *db_blob(struct db_rows *rows, size_t *len)
{
    const void *bytes = sqlite3_column_blob(rows->statement, rows->column);

    *len = (size_t)sqlite3_column_bytes(rows->statement, rows->column++);
    return bytes;
}

const char *db_keep(struct db_rows *rows, struct arena *arena)
{
    return arena_strdup(arena, db_text(rows));
}

enum db_kind db_next_kind(const struct db_rows *rows)
{
    static const enum db_kind kinds[] = {[SQLITE_INTEGER] = DB_INTEGER,
                                         [SQLITE_FLOAT] = DB_NUMBER,
                                         [SQLITE_TEXT] = DB_STRING,
                                         [SQLITE_BLOB] = DB_BYTES,
                                         [SQLITE_NULL] = DB_NULL};

    return kinds[sqlite3_column_type(rows->statement, rows->column)];
}

int db_column_count(const struct db_rows *rows)
{
    return sqlite3_column_count(rows->statement);
}

const char *db_column_name(const struct db_rows *rows, int column)
{
    return sqlite3_column_name(rows->statement, column);
}

/* ---- functions, and the user's queries ---- */

void db_set_result(sqlite3_context *context, struct db_value v)
{
    if (v.kind == DB_INTEGER)
        sqlite3_result_int64(context, v.integer);
    if (v.kind == DB_STRING)
        sqlite3_result_text(context, v.data, -1, SQLITE_TRANSIENT);
}

static void call(sqlite3_context *context, int count, sqlite3_value **arguments)
{
    const struct db_function *f = sqlite3_user_data(context);
    int64_t numbers[DB_ARGUMENTS_MAX] = {0};

    for (int i = 0; i < count && i < DB_ARGUMENTS_MAX; i++)
        numbers[i] = sqlite3_value_int64(arguments[i]);
    db_set_result(context, f->call(f->self, numbers));
}

static void test(sqlite3_context *context, int, sqlite3_value **arguments)
{
    const struct db_function *f = sqlite3_user_data(context);
    const char *text = (const char *)sqlite3_value_text(arguments[0]);

    sqlite3_result_int(context, f->test(f->self, text ? text : ""));
}

void db_add_function(struct db *db, const struct db_function *f)
{
    if (!db->error)
        db_check(db,
                 sqlite3_create_function(db->handle, f->name, f->argument_count, SQLITE_UTF8,
                                         (void *)(uintptr_t)f, f->test ? test : call, NULL, NULL));
}

static int allow_reading(void *, int action, const char *, const char *, const char *, const char *)
{
    return action == SQLITE_SELECT || action == SQLITE_READ || action == SQLITE_FUNCTION ||
                   action == SQLITE_RECURSIVE
               ? SQLITE_OK
               : SQLITE_DENY;
}

struct db_rows db_select_foreign(struct db *db, const char *sql, struct strbuf *quoted_texts)
{
    struct db_rows rows = {.db = db};
    sqlite3_stmt *second = NULL;
    const char *rest = "";
    int code;

    if (db->error)
        return rows;
    db->runs_foreign = true;
    sqlite3_set_authorizer(db->handle, allow_reading, NULL);
    sqlite3_progress_handler(db->handle, 10000, is_stopped, NULL);
    logged_texts = quoted_texts;
    code = sqlite3_prepare_v2(db->handle, sql, -1, &rows.statement, &rest);
    logged_texts = NULL;
    if (code == SQLITE_AUTH || (code == SQLITE_OK && !sqlite3_stmt_readonly(rows.statement)))
        db_fail(db, DB_FAILED, "only SELECT is allowed");
    else if (db_check(db, code) && !rows.statement)
        db_fail(db, DB_FAILED, "the query is empty");
    else if (!db->error && (sqlite3_prepare_v2(db->handle, rest, -1, &second, NULL) || second))
        db_fail(db, DB_FAILED, "only one statement is allowed");
    sqlite3_finalize(second);
    return rows;
}
