#pragma once

#include "base/err.h"
#include "base/strbuf.h"

/* Texts for people are wrapped to the width of a terminal. A file or a pipe gets them as they are,
 * since scripts cut their lines. */

/* Returns the width of the terminal at this descriptor, or 0 if there is none. */
int fit_columns(int fd);

/* As standard_print. */
int fit_print(const struct strbuf *lines, struct err *e);

/* Prints whole lines on standard error. */
[[gnu::format(printf, 1, 2)]] void fit_say(const char *format, ...);
