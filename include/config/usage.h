#pragma once

#include <stdbool.h>

#include "base/strbuf.h"
#include "config/args.h"

/* Appends the text of --help: what the program is for, its examples, and one line for each option.
 * With `is_whole`, it is that of --help all, which has the whole help of each option, the settings
 * and the exit statuses. `args` has all options with their groups, and then a zeroed one. */
void usage_add(const struct arg_program *program, const struct arg *args, bool is_whole,
               struct strbuf *out);
