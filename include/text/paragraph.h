#pragma once

#include "base/strbuf.h"

/* Sentences for a terminal. Pure. */

#define PARAGRAPH_INDENT "    "

/* Appends a text that is safe to print, and a newline. The text begins in `column`, and wraps at
 * blanks into indented rows of `width` columns. A command or a long word stays on one row, so that
 * it can be copied, even if that row gets too long. */
void paragraph_add(struct strbuf *out, const char *text, int column, int width);

/* Returns the end of what must stay on one row: a word, or a program with its options and their
 * values. */
const char *paragraph_end_of_piece(const char *word);
