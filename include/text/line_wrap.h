#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* Continues a line that is too wide in further rows, for the screen and for the answers that a
 * terminal gets. Two blanks separate the columns of a line. Pure. */

/* Returns where the row that starts at `at` ends: in its second half after a column, or else after
 * a word, if there is one. */
size_t line_wrap_end(const char *line, size_t len, size_t at, int room, bool ascii);

/* Returns the column in which the further rows begin. */
int line_wrap_indent(const char *line, size_t len, int width, bool ascii);

/* Appends lines in rows of `width` columns. A command stays on one row, so that it can be copied,
 * even if that row gets too long. With the width 0, the text is appended as it is. */
void line_wrap_add(struct strbuf *out, const char *lines, int width);

/* True if no line of the text is wider. */
bool line_wrap_fits(const char *lines, int width);
