#pragma once

#include <stddef.h>

#include "base/strbuf.h"
#include "text/screen.h"

/* A table that adapts to its rectangle: each column is as wide as its texts, a narrow window loses
 * the least important columns, and a wide one spreads them. Pure.
 *
 *     struct table t = TABLE_ON(columns);
 *     table_add_row(&t);
 *     table_add(&t, STYLE_TEXT, "%d", 7);      one for each column, from the left
 *     table_put(&t, s, r, true, cursor);
 *     table_release(&t); */

#define TABLE_COLUMNS 10

enum {
    COLUMN_RIGHT = 1,     /* aligned to the right, as numbers are */
    COLUMN_OPTIONAL = 2,  /* left out if all its cells are empty */
    COLUMN_STRETCHES = 4, /* gets the spare room, instead of the gaps; at most one does */
    COLUMN_KEEPS_END = 8, /* a text that is too wide loses its beginning, not its end */
};

struct column {
    const char *title;
    int min_width; /* it keeps the column still while short texts come and go */
    int max_width; /* 0: any */
    unsigned flags;
    int rank; /* the column with the highest rank is left out first; 0: never */
};

struct table_cell {
    size_t at; /* in `texts` */
    int width; /* 0: the cell is empty */
    enum style style;
    bool runs_on;
};

struct table {
    const struct column *columns;
    int column_count;
    struct table_cell *cells; /* row by row */
    int row_count;
    int next; /* the column of the next cell */
    struct strbuf texts;
    /* Where table_put has put each column. The width is 0 if it was left out. */
    int x[TABLE_COLUMNS];
    int width[TABLE_COLUMNS];
};

/* The columns are borrowed. */
struct table table_on(const struct column *columns, int count);
#define TABLE_ON(columns) table_on(columns, (int)(sizeof(columns) / sizeof(*(columns))))
void table_release(struct table *t);

/* Begins a row of empty cells. */
void table_add_row(struct table *t);

/* Fills the next cell of the row. The text need not be safe to print. */
[[gnu::format(printf, 3, 4)]] void table_add(struct table *t, enum style style, const char *fmt,
                                             ...);

/* Leaves so many cells empty. */
void table_skip(struct table *t, int count);

/* Lets the last cell cover as many of the following ones as its text needs, instead of widening its
 * column. */
void table_run_on(struct table *t);

/* Puts the titles, if `has_titles`, and the rows that fit. `cursor` is the chosen row, or -1. */
void table_put(struct table *t, struct screen *s, struct rect r, bool has_titles, int cursor);
