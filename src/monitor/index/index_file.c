/* The keys are in a table of FTS5, SQLite's index of words, in which a block is a document. It
 * stores each key once, with a compact list of its blocks.
 *
 * SQLite has no checksums, so bytes that something else has written into a database could make it
 * miss a key without an error. Checking all pages would take longer than a search. Instead the
 * writer sets the database's time of modification to a fixed date before it releases its lock. Any
 * other write changes that time, and a database with another time counts as damaged. */

#include "monitor/index/index_file.h"

#include <errno.h>
#include <fcntl.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "monitor/orders/search_keys.h"

#define TABLES_VERSION 2
#define VERSION        (TABLES_VERSION * 1000 + SEARCH_KEYS_VERSION)
#define SEAL_SECONDS   946684800 /* the first of January 2000 */
#define BUSY_MS        500       /* the longest wait for another monitor's lock */

static const char tables[] =
    "CREATE TABLE state (version, blocks, is_finished, has_failed,"
    "  is_packed, size, changed_ns, read_to, hash);"
    "CREATE TABLE blocks (number INTEGER PRIMARY KEY, refusal_ms, offset, bit, begun, window);"
    "CREATE TABLE series (hash INTEGER PRIMARY KEY, last_block);"
    "CREATE VIRTUAL TABLE keys USING fts5 (words, content='', detail=none, columnsize=0,"
    "  tokenize=ascii);";

struct index_file {
    char *path;
    sqlite3 *db;
    int64_t blocks;
};

/* ---- statements ---- */

#define LOCAL_STATEMENT __attribute__((cleanup(finalize))) sqlite3_stmt *

static void finalize(sqlite3_stmt **statement)
{
    sqlite3_finalize(*statement);
}

/* Returns NULL on an error, for which SQLite's functions on statements fail, too. */
static sqlite3_stmt *prepare(sqlite3 *db, const char *sql)
{
    sqlite3_stmt *statement = NULL;

    sqlite3_prepare_v2(db, sql, -1, &statement, NULL);
    return statement;
}

static void bind_numbers(sqlite3_stmt *statement, const int64_t *numbers, size_t count)
{
    sqlite3_reset(statement);
    for (size_t i = 0; i < count; i++)
        sqlite3_bind_int64(statement, (int)i + 1, numbers[i]);
}

static bool run(sqlite3 *db, const char *sql)
{
    return sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
}

/* The caller closes `*db` in any case. */
static bool open_db(const char *path, int flags, sqlite3 **db)
{
    return sqlite3_open_v2(path, db, flags | SQLITE_OPEN_NOMUTEX, NULL) == SQLITE_OK &&
           sqlite3_busy_timeout(*db, BUSY_MS) == SQLITE_OK;
}

/* ---- the seal and the state ---- */

/* These use the path: closing another descriptor of the file would release SQLite's locks. */
static bool is_sealed(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && st.st_mtime == SEAL_SECONDS;
}

static bool seal(const char *path)
{
    const struct timespec times[2] = {{.tv_nsec = UTIME_OMIT}, {.tv_sec = SEAL_SECONDS}};

    return utimensat(AT_FDCWD, path, times, 0) == 0;
}

/* The seal is checked while the statement has a lock, so no monitor is writing. */
static bool read_state(sqlite3 *db, const char *path, struct index_state *state)
{
    LOCAL_STATEMENT row = prepare(db, "SELECT * FROM state");

    if (sqlite3_step(row) != SQLITE_ROW || !is_sealed(path) ||
        sqlite3_column_int64(row, 0) != VERSION)
        return false;
    *state = (struct index_state){.blocks = sqlite3_column_int64(row, 1),
                                  .is_finished = sqlite3_column_int(row, 2),
                                  .has_failed = sqlite3_column_int(row, 3),
                                  .mark = {.is_packed = sqlite3_column_int(row, 4),
                                           .size = sqlite3_column_int64(row, 5),
                                           .changed_ns = sqlite3_column_int64(row, 6),
                                           .read_to = sqlite3_column_int64(row, 7),
                                           .hash = (uint64_t)sqlite3_column_int64(row, 8)}};
    return state->blocks > 0 && state->blocks <= state->mark.size;
}

static bool write_state(sqlite3 *db, const struct index_state *state)
{
    const struct file_mark *m = &state->mark;
    const int64_t numbers[] = {VERSION,           state->blocks, state->is_finished,
                               state->has_failed, m->is_packed,  m->size,
                               m->changed_ns,     m->read_to,    (int64_t)m->hash};
    LOCAL_STATEMENT row = prepare(db, "INSERT INTO state VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)");

    bind_numbers(row, numbers, sizeof(numbers) / sizeof(numbers[0]));
    return run(db, "DELETE FROM state") && sqlite3_step(row) == SQLITE_DONE;
}

/* ---- reading ---- */

struct index_file *index_file_open(const char *path, struct index_state *state)
{
    struct index_file *f = mem_alloc(sizeof(*f));

    f->path = mem_strdup(path);
    if (!open_db(path, SQLITE_OPEN_READONLY, &f->db) || !read_state(f->db, path, state)) {
        index_file_close(f);
        return NULL;
    }
    f->blocks = state->blocks;
    return f;
}

void index_file_close(struct index_file *f)
{
    if (!f)
        return;
    sqlite3_close(f->db);
    free(f->path);
    free(f);
}

/* Breaks the seal of a damaged index, so that it is built again. Returns -1. */
static int give_up(const struct index_file *f)
{
    int code = sqlite3_errcode(f->db);

    if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR ||
        code == SQLITE_DONE)
        utimensat(AT_FDCWD, f->path, NULL, 0);
    return -1;
}

/* Another monitor may have added blocks since the index was opened. They are left out, because they
 * are a part of what was then the last block. */
static int take_blocks(const struct index_file *f, sqlite3_stmt *rows, bool *wanted)
{
    int code;

    while ((code = sqlite3_step(rows)) == SQLITE_ROW) {
        int64_t block = sqlite3_column_int64(rows, 0);

        if (block >= 0 && block < f->blocks)
            wanted[block] = true;
    }
    return code == SQLITE_DONE ? 0 : give_up(f);
}

int index_file_find(struct index_file *f, const char *keys, bool *wanted)
{
    LOCAL_STATEMENT rows = prepare(f->db, "SELECT rowid FROM keys WHERE keys MATCH ?");
    int rc = rows && run(f->db, "BEGIN") ? 0 : give_up(f);

    /* A key has no character that means something in a query, except for the final star. */
    for (const char *end; rc == 0 && (end = strchr(keys, ' ')); keys = end + 1) {
        sqlite3_bind_text(rows, 1, keys, (int)(end - keys), SQLITE_STATIC);
        rc = take_blocks(f, rows, wanted);
        sqlite3_reset(rows);
    }
    run(f->db, "END");
    return rc;
}

int index_file_find_refusals(struct index_file *f, int64_t since_ms, bool *wanted)
{
    LOCAL_STATEMENT rows = prepare(f->db, "SELECT number FROM blocks WHERE refusal_ms >= ?");

    bind_numbers(rows, &since_ms, 1);
    return take_blocks(f, rows, wanted);
}

int index_file_find_series(struct index_file *f, bool *wanted)
{
    LOCAL_STATEMENT rows = prepare(f->db, "SELECT last_block FROM series");

    return take_blocks(f, rows, wanted);
}

int index_file_point(struct index_file *f, int64_t block, struct line_point *point)
{
    LOCAL_STATEMENT row =
        prepare(f->db, "SELECT offset, bit, begun, window FROM blocks WHERE number = ?");
    const char *window;

    bind_numbers(row, &block, 1);
    if (sqlite3_step(row) != SQLITE_ROW)
        return give_up(f);
    point->offset = sqlite3_column_int64(row, 0);
    point->bit = sqlite3_column_int64(row, 1);
    point->begun = sqlite3_column_int64(row, 2);
    window = sqlite3_column_blob(row, 3);
    strbuf_reset(&point->window);
    if (window)
        strbuf_add(&point->window, window, (size_t)sqlite3_column_bytes(row, 3));
    return 0;
}

/* ---- writing ---- */

void index_file_remove(const char *path)
{
    LOCAL_STRBUF rollback = {0};

    strbuf_addf(&rollback, "%s-journal", path);
    unlink(path);
    unlink(rollback.data);
}

/* SQLite would make a file that everybody can read. */
static int make_empty(const char *path, struct err *e)
{
    int fd;

    index_file_remove(path);
    fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return fd < 0 || close(fd) < 0 ? err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno)) : 0;
}

static int report(sqlite3 *db, const char *path, struct err *e)
{
    int error = sqlite3_errcode(db) == SQLITE_IOERR ? sqlite3_system_errno(db) : 0;

    return err_set(e, ERR_RUNTIME, "%s: %s", path, error ? strerror(error) : sqlite3_errmsg(db));
}

static bool write_series(sqlite3_stmt *row, const struct index_block *b, int64_t number)
{
    for (size_t i = 0; i < b->series_count; i++) {
        bind_numbers(row, (const int64_t[]){(int64_t)b->series[i], number}, 2);
        if (sqlite3_step(row) != SQLITE_DONE)
            return false;
    }
    return true;
}

static int write_blocks(sqlite3 *db, const char *path, int64_t first,
                        const struct index_block *blocks, size_t count, struct err *e)
{
    LOCAL_STATEMENT row = prepare(db, "REPLACE INTO blocks VALUES (?, ?, ?, ?, ?, ?)");
    LOCAL_STATEMENT words = prepare(db, "INSERT INTO keys (rowid, words) VALUES (?, ?)");
    LOCAL_STATEMENT series = prepare(db, "REPLACE INTO series VALUES (?, ?)");

    for (const struct index_block *b = blocks; b < blocks + count; b++) {
        const struct line_point *p = &b->point;
        const int64_t numbers[] = {first + (b - blocks), b->refusal_ms, p->offset, p->bit,
                                   p->begun};

        bind_numbers(row, numbers, 5);
        bind_numbers(words, numbers, 1);
        sqlite3_bind_blob64(row, 6, p->window.data, p->window.len, SQLITE_STATIC);
        sqlite3_bind_text(words, 2, b->keys.data, (int)b->keys.len, SQLITE_STATIC);
        if (sqlite3_step(row) != SQLITE_DONE || !write_series(series, b, numbers[0]) ||
            (b->keys.len && sqlite3_step(words) != SQLITE_DONE))
            return report(db, path, e);
    }
    return 0;
}

/* The exclusive locking mode keeps the lock after the commit, until the database is closed. */
static int write_all(sqlite3 *db, const char *path, const struct index_state *state,
                     const struct index_block *blocks, size_t count, struct err *e)
{
    int64_t first = state->blocks - (int64_t)count;
    struct index_state before;

    if (first > 0 && (!read_state(db, path, &before) || before.blocks != first + 1))
        return 1;
    if (!run(db, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = NORMAL;"
                 "PRAGMA temp_store = MEMORY; BEGIN EXCLUSIVE") ||
        (first == 0 && !run(db, tables)))
        return report(db, path, e);
    if (write_blocks(db, path, first, blocks, count, e) < 0)
        return -1;
    if (!write_state(db, state) || !run(db, "COMMIT"))
        return report(db, path, e);
    return seal(path) ? 0 : err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno));
}

int index_file_write(const char *path, const struct index_state *state,
                     const struct index_block *blocks, size_t count, struct err *e)
{
    bool is_new = state->blocks == (int64_t)count;
    sqlite3 *db = NULL;
    int rc;

    if (is_new && make_empty(path, e) < 0)
        return -1;
    if (open_db(path, SQLITE_OPEN_READWRITE, &db))
        rc = write_all(db, path, state, blocks, count, e);
    else
        rc = is_new ? report(db, path, e) : 1;
    sqlite3_close(db);
    if (rc < 0 && !is_sealed(path)) /* on a full disk, it must not keep the room */
        index_file_remove(path);
    return rc;
}
