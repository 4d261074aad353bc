#pragma once

#include <stddef.h>
#include <stdio.h>

#include "base/strbuf.h"

/* Keeps the texts of orders, files and arguments from controlling a terminal. On a terminal,
 * `stdout` and `stderr` escape all that is written to them, so no caller can forget it. A file or a
 * pipe gets the bytes as they are. */

/* Call it once, before anything is printed. It does nothing with a C library other than glibc,
 * which alone lets a program replace its standard streams. */
void terminal_guard(void);

/* The streams without escapes, for the program's own control sequences. Only these have a
 * descriptor. */
FILE *terminal_raw_output(void);
FILE *terminal_raw_error(void);

/* Appends the text with \u001b in place of a control character, which keeps JSON valid, and with
 * \xff in place of a byte that is not UTF-8. Tabs and line ends stay. Pure. */
void terminal_escape(struct strbuf *out, const char *text, size_t len);
