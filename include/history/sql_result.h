#pragma once

#include <stdlib.h>

#include "base/arena.h"
#include "base/array.h"

/* The result of a query of the user's. */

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

static inline void sql_result_release(struct sql_result *r)
{
    free(r->cells.items);
    arena_release(&r->arena);
    *r = (struct sql_result){0};
}
