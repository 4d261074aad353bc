#pragma once

#include "base/strbuf.h"

/* The output of --porcelain, which scripts read: one line for each thing, with a tab between its
 * columns. A shell script needs no other program to take it apart, as it would for JSON. */

/* Appends one line. `columns` ends with NULL. A backslash, tab, line feed or carriage return in a
 * column is written as \\, \t, \n or \r, so that `printf %b` gives the text back. Only the last
 * column may be empty, because the shell's `read` takes two tabs for one. */
void porcelain_add_line(struct strbuf *out, const char *const columns[]);
