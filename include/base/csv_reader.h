#pragma once

#include <stddef.h>

#include "base/array.h"
#include "base/strbuf.h"

/* Reads the rows of a CSV text as spreadsheets save it: RFC 4180 with any separator and any line
 * end. Pure. */

/* The caller sets the first two members, and may copy the struct to look ahead. */
struct csv_reader {
    const char *rest; /* ends with a NUL */
    char separator;
    size_t lines_read;
};

struct csv_cell {
    size_t at; /* in `texts` */
    bool is_quoted;
};

/* It begins zeroed, and can be used for one row after the other. */
struct csv_row {
    size_t line;         /* on which it begins, from 1 */
    bool is_unclosed;    /* a quote has no end, so the row has all the rest of the text */
    struct strbuf texts; /* of the cells, each with its NUL */
    ARRAY(struct csv_cell) cells;
};

/* Returns false at the end of the text. A row has at least one cell. */
bool csv_reader_next(struct csv_reader *r, struct csv_row *row);

/* Returns "" if the row has no such column, which may be negative. */
const char *csv_row_cell(const struct csv_row *row, int column);
bool csv_row_is_quoted(const struct csv_row *row, int column);

void csv_row_release(struct csv_row *row);
#define LOCAL_CSV_ROW [[gnu::cleanup(csv_row_release)]] struct csv_row
