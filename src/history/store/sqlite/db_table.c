/* db_add_table, as one of SQLite's "eponymous virtual tables". Column 0 is the hidden argument. */

#include "history/store/sqlite/db_internal.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/strbuf.h"

struct table {
    sqlite3_vtab base;
    const char *columns;
    db_list_rows *list;
    void *self;
};

struct cursor {
    sqlite3_vtab_cursor base;
    struct strbuf argument;
    struct db_cells cells;
    size_t at; /* the first cell of the row */
};

static int on_connect(sqlite3 *handle, void *model, int, const char *const *, sqlite3_vtab **out,
                      char **)
{
    const struct table *t = model;
    LOCAL_STRBUF sql = {0};
    int code;

    strbuf_addf(&sql, "CREATE TABLE x (argument HIDDEN, %s)", t->columns);
    code = sqlite3_declare_vtab(handle, sql.data);
    if (code == SQLITE_OK)
        *out = memcpy(mem_alloc(sizeof(*t)), t, sizeof(*t));
    return code;
}

static int on_disconnect(sqlite3_vtab *table)
{
    free(table);
    return SQLITE_OK;
}

/* Only a plan that has the argument at hand will do. */
static int on_plan(sqlite3_vtab *, sqlite3_index_info *plan)
{
    for (int i = 0; i < plan->nConstraint; i++) {
        const struct sqlite3_index_constraint *c = &plan->aConstraint[i];

        if (c->iColumn != 0 || !c->usable || c->op != SQLITE_INDEX_CONSTRAINT_EQ)
            continue;
        plan->aConstraintUsage[i].argvIndex = 1;
        plan->aConstraintUsage[i].omit = 1;
        plan->estimatedCost = 1;
        return SQLITE_OK;
    }
    return SQLITE_CONSTRAINT;
}

static int on_open(sqlite3_vtab *, sqlite3_vtab_cursor **out)
{
    *out = mem_alloc(sizeof(struct cursor));
    return SQLITE_OK;
}

static int on_close(sqlite3_vtab_cursor *base)
{
    struct cursor *c = (struct cursor *)base;

    strbuf_release(&c->argument);
    free(c->cells.items);
    free(c);
    return SQLITE_OK;
}

static int on_filter(sqlite3_vtab_cursor *base, int, const char *, int, sqlite3_value **arguments)
{
    const struct table *t = (const struct table *)base->pVtab;
    struct cursor *c = (struct cursor *)base;
    const char *bytes = sqlite3_value_blob(arguments[0]);

    strbuf_reset(&c->argument);
    strbuf_add(&c->argument, bytes, (size_t)sqlite3_value_bytes(arguments[0]));
    c->cells.count = c->at = 0;
    t->list(t->self, c->argument.data, c->argument.len, &c->cells);
    return SQLITE_OK;
}

static int on_next(sqlite3_vtab_cursor *base)
{
    struct cursor *c = (struct cursor *)base;

    c->at += c->cells.columns;
    return SQLITE_OK;
}

static int is_at_end(sqlite3_vtab_cursor *base)
{
    const struct cursor *c = (const struct cursor *)base;

    return c->at >= c->cells.count;
}

static int on_column(sqlite3_vtab_cursor *base, sqlite3_context *context, int column)
{
    const struct cursor *c = (const struct cursor *)base;

    if (column > 0)
        db_set_result(context, c->cells.items[c->at + (size_t)column - 1]);
    return SQLITE_OK;
}

static int on_rowid(sqlite3_vtab_cursor *base, sqlite3_int64 *rowid)
{
    *rowid = (sqlite3_int64)((const struct cursor *)base)->at;
    return SQLITE_OK;
}

static const sqlite3_module module = {
    .xConnect = on_connect,
    .xDisconnect = on_disconnect,
    .xBestIndex = on_plan,
    .xOpen = on_open,
    .xClose = on_close,
    .xFilter = on_filter,
    .xNext = on_next,
    .xEof = is_at_end,
    .xColumn = on_column,
    .xRowid = on_rowid,
};

void db_add_cells(struct db_cells *cells, const struct db_value *row, size_t columns)
{
    if (cells->count + columns > cells->capacity) {
        cells->capacity = 2 * cells->capacity + columns;
        cells->items = mem_realloc_array(cells->items, cells->capacity, sizeof(*row));
    }
    memcpy(cells->items + cells->count, row, columns * sizeof(*row));
    cells->count += columns;
    cells->columns = columns;
}

void db_add_table(struct db *db, const char *name, const char *columns, db_list_rows *list,
                  void *self)
{
    LOCAL_STRBUF first_use = {0};
    struct table *model;

    if (db->error)
        return;
    model = mem_alloc(sizeof(*model));
    *model = (struct table){.columns = columns, .list = list, .self = self};
    db_check(db, sqlite3_create_module_v2(db->handle, name, &module, model, free));
    /* The first use declares the table, which a query of the user's is not allowed to do. */
    strbuf_addf(&first_use, "SELECT * FROM %s(NULL)", name);
    db_script(db, first_use.data);
}
