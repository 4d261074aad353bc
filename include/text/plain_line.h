#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* A line that another program has written for a terminal, as plain text. Pure. */

/* Appends what a terminal would show in the end, safe to print: a progress bar has its last state,
 * colors and other escape sequences are left out, and tabs become blanks. After `max` bytes, the
 * line is cut and gets three dots. */
void plain_line_add(struct strbuf *out, const char *line, size_t len, size_t max);
