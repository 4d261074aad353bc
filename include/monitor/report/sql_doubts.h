#pragma once

#include "base/strbuf.h"
#include "monitor/report/sql_report.h"

/* Mistakes in a query that SQLite answers without a word. They are found by the look of the query,
 * which may be wrong, so they are warnings and change no result. Pure. */

/* Appends a line for standard error about each. */
void sql_doubts_write(const char *query, const struct sql_result *result, struct strbuf *out);
