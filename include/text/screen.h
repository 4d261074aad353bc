#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"

/* A picture of the terminal as a value: cells with a character and a style. Pure. */

/* Makes text of unknown origin safe for a terminal, character by character. Control characters,
 * invisible ones (bidi overrides, joiners) and invalid UTF-8 become visible. */

#define TEXT_REPLACEMENT 0xfffdu
#define TEXT_MARKS       2 /* combining marks kept per character; more are dropped */

enum style {
    STYLE_TEXT,
    STYLE_STRONG,  /* the figure that matters in its row */
    STYLE_DIM,     /* labels, and what is seldom needed */
    STYLE_TITLE,   /* of a panel; and the frame of the active list */
    STYLE_HEADING, /* of a column */
    STYLE_OK,
    STYLE_WARN,
    STYLE_CRIT,
    STYLE_ERROR, /* a row of a list */
    STYLE_UNKNOWN,
    STYLE_NOTE, /* duplicates, gaps, notices */
    STYLE_CHART,
    STYLE_FRAME,
    STYLE_KEY,    /* a key that can be pressed */
    STYLE_CHOSEN, /* the row under the cursor */
    STYLE_BADGE,  /* the verdict in the header, if it has none of the following levels */
    STYLE_BADGE_OK,
    STYLE_BADGE_WARN,
    STYLE_BADGE_CRIT,
    STYLE_COUNT,
};

/* One character on the screen. There is no padding, as cells are compared with memcmp. */
struct cell {
    uint32_t codes[1 + TEXT_MARKS]; /* the character and its marks; 0: no more */
    int width;                      /* 1 or 2 columns; 0: the right half of a wide character */
    enum style style;
};

/* Reads the next character with its combining marks from `len` > 0 bytes into a cell of STYLE_TEXT.
 * Returns how many bytes it used, at least 1. With `ascii`, characters outside ASCII become '?',
 * except for the lines and blocks of our own charts, which become similar ASCII characters. The
 * width is that of wcwidth, as in curses. */
size_t text_next(const char *bytes, size_t len, bool ascii, struct cell *c);

/* The columns that the text takes when put on a screen. */
int text_width(const char *bytes, size_t len, bool ascii);

/* How many bytes of the text fit into `room` columns if only whole parts of it may be left out,
 * from the end on. Parts are separated by ", " or by two blanks. */
size_t text_parts(const char *text, int room, bool ascii);

/* Appends rows of cells that end in tabs, lined up, and returns the width of the widest. What
 * follows the last tab of a row is free. A cell wider than `max` moves only its own row. Changes
 * `rows`. */
int text_align_rows(struct strbuf *rows, int max, struct strbuf *out);

/* The screen as a grid of cells, which the terminal copies and a test compares. Text is clipped to
 * the grid and made safe for a terminal. */

struct screen {
    int width;
    int height;
    bool ascii;
    struct cell *cells; /* row by row */
};

struct rect {
    int x, y, width, height;
};

/* A size below 1 becomes 1. Release with screen_release. */
void screen_init(struct screen *s, int width, int height, bool ascii);
void screen_release(struct screen *s);

/* The cell at x, y, which must be within the grid. */
struct cell *screen_at(const struct screen *s, int x, int y);

/* Puts text at x, y, in at most `room` columns. Returns the columns used. A wide character that
 * does not fit is left out. */
int screen_put(struct screen *s, int x, int y, int room, enum style style, const char *text);
int screen_put_bytes(struct screen *s, int x, int y, int room, enum style style, const char *text,
                     size_t len);
[[gnu::format(printf, 6, 7)]] int screen_putf(struct screen *s, int x, int y, int room,
                                              enum style style, const char *fmt, ...);

/* The same as screen_put, but a text that is too wide ends in "…". */
int screen_put_cut(struct screen *s, int x, int y, int room, enum style style, const char *text);

/* Puts the text so that it ends before column `right`. Text wider than `room` is left out. */
void screen_put_right(struct screen *s, int right, int y, int room, enum style style,
                      const char *text);

/* Draws a frame with a title at the upper left and a note, which may be "", at the upper right. */
void screen_box(struct screen *s, struct rect r, enum style frame, const char *title,
                const char *note);

/* Marks row `y` of the screen, as wide as the rectangle, as the one under the cursor. */
void screen_mark_row(struct screen *s, struct rect r, int y);

/* Appends the grid as text, one line per row, without trailing blanks. */
void screen_text(const struct screen *s, struct strbuf *out);
