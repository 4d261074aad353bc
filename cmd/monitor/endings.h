#pragma once

#include "run.h"

/* --routes, --ending and --confirm. A function with `e` returns 0, or -1. */

/* Checks the values of --ending, and that there is no --since. */
int endings_check(const struct options *o, struct err *e);

writer_fn endings_write, endings_write_json;
writer_fn endings_correct, endings_confirm;
