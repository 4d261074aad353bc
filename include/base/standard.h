#pragma once

#include "base/err.h"
#include "base/strbuf.h"

/* Standard input, output and error. */

/* Opens /dev/null in place of those that are closed. Otherwise the next file that is opened would
 * get one of their numbers, and texts for the terminal would go into it. Reading or writing them
 * still fails with EBADF. Call this before anything else is opened. */
void standard_hold(void);

/* Lets the next exec close all other descriptors, since some libraries open theirs without
 * O_CLOEXEC. Async-signal-safe. */
void standard_close_others_on_exec(void);

/* Call this after a write to standard output failed, before errno changes. Returns -1 with `e`. If
 * the reader has closed the pipe, as `head` does, that is no error, and the program should just
 * stop: returns its exit status. */
int standard_output_failed(struct err *e);

/* Writes the program's result at once. Returns 0, or what standard_output_failed returns. */
int standard_print(const struct strbuf *text, struct err *e);

/* The same, but calls `meanwhile` for each second in which the reader takes nothing, as a pager
 * does. A signal ends the waiting, and the rest is then left out. */
int standard_print_patiently(const struct strbuf *text, void (*meanwhile)(void *ctx), void *ctx,
                             struct err *e);

/* Both write to standard error without waiting for its reader (outlet.h), and with the escapes of
 * terminal.h. The second uses outlet_write_first. */
[[gnu::format(printf, 1, 2)]] void standard_say(const char *fmt, ...);
[[gnu::format(printf, 1, 2)]] void standard_say_first(const char *fmt, ...);
