/* struct db_batch, as a statement with many rows of VALUES. */

#include "history/store/sqlite/db_internal.h"

#include <stdlib.h>

#define BATCH_ROWS 50 /* an older SQLite allows 999 parameters */

static sqlite3_stmt *statement_for(struct db *db, const struct db_batch *b, size_t rows)
{
    const uintptr_t key[] = {(uintptr_t)b->start, rows};
    sqlite3_stmt **s = hash_table_get(&db->statements, key, sizeof(key), sizeof(sqlite3_stmt *));
    LOCAL_STRBUF sql = {0};

    if (*s || db->error)
        return *s;
    strbuf_addf(&sql, "%s VALUES (?", b->start);
    for (size_t i = 1; i < rows * b->cells.columns; i++)
        strbuf_adds(&sql, i % b->cells.columns ? ", ?" : "), (?");
    strbuf_addc(&sql, ')');
    db_check(db, sqlite3_prepare_v3(db->handle, sql.data, -1, SQLITE_PREPARE_PERSISTENT, s, NULL));
    return *s;
}

/* Writes all rows of the batch, so many with each statement. */
static void write_rows(struct db *db, struct db_batch *b, size_t rows)
{
    size_t count = rows * b->cells.columns;

    for (size_t at = 0; at < b->cells.count; at += count) {
        sqlite3_stmt *s = statement_for(db, b, rows);

        for (size_t i = 0; !db->error && i < count; i++)
            db_check(db, db_bind(s, (int)i + 1, &b->cells.items[at + i]));
        db_first((struct db_rows){.db = db, .statement = s});
    }
    b->cells.count = 0;
    arena_reset(&b->arena);
}

void db_batch_add(struct db *db, struct db_batch *b, const struct db_value *row, size_t columns)
{
    db_add_cells(&b->cells, row, columns);
    for (size_t i = b->cells.count - columns; i < b->cells.count; i++) {
        struct db_value *v = &b->cells.items[i];

        if (v->kind == DB_STRING)
            v->data = arena_strdup(&b->arena, v->data);
        if (v->kind == DB_BYTES && v->data)
            v->data = arena_strndup(&b->arena, v->data, (size_t)v->integer);
    }
    if (b->cells.count == BATCH_ROWS * columns)
        write_rows(db, b, BATCH_ROWS);
}

void db_batch_end(struct db *db, struct db_batch *b)
{
    write_rows(db, b, 1);
    free(b->cells.items);
    arena_release(&b->arena);
    *b = (struct db_batch){.start = b->start};
}
