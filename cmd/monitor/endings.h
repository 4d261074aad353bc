#pragma once

#include "monitor.h"

/* --routes, --ending and --confirm. A function with `e` returns 0, or -1. */

/* Checks the values of --ending. */
int endings_check(const struct options *o, struct err *e);

/* These need a store that is up to date, and append what is to be printed. */
void endings_show(struct monitor *m, struct strbuf *out);
int endings_correct(struct monitor *m, struct strbuf *out, struct err *e);
int endings_confirm(struct monitor *m, struct strbuf *out, struct err *e);
