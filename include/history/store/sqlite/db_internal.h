#pragma once

#include <sqlite3.h>

#include "history/store/sqlite/db.h"

/* What the source files behind db.h share. */

/* Returns true if SQLite's result code is no error, and otherwise sets the error. */
bool db_check(struct db *db, int code);

void db_set_result(sqlite3_context *context, struct db_value v);

/* Returns the result code. The first parameter has the number 1. */
int db_bind(sqlite3_stmt *s, int i, const struct db_value *v);
