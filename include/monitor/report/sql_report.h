#pragma once

#include <stdbool.h>

#include "base/arena.h"
#include "base/array.h"
#include "base/strbuf.h"

/* The result of `monitor --sql`, in its three forms. Pure. */

struct sql_cell {
    const char *text; /* NULL for NULL */
    bool is_number;
};

/* A zeroed struct is empty. */
struct sql_result {
    size_t columns;
    ARRAY(struct sql_cell) cells; /* row by row; the first row has the names */
    const char *quoted_texts; /* what the query has in double quotes and is no column; one a line */
    struct arena arena;
};

void sql_result_release(struct sql_result *r);

void sql_report_table(const struct sql_result *r, struct strbuf *out);
void sql_report_json(const struct sql_result *r, struct strbuf *out); /* one object a line */
void sql_report_csv(const struct sql_result *r, struct strbuf *out);
