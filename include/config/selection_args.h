#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "config/args.h"
#include "record/selection.h"

/* The options that select refusals. The monitor and the producer have the same ones. */

/* The values as they were given. It begins zeroed. */
struct selection_args {
    struct arg_list values[SELECT_KEYS];
    struct arg_list after, before, files;

    ARRAY(const char *) places;
    struct arena arena;
};

/* Adds the rows of all options but --order, which has a second meaning in the monitor. */
void selection_args_add(struct selection_args *a, struct arg_table *table);

enum filter_use { FOR_ORDERS = 1, FOR_REFUSALS = 2, FOR_ACTIONS = 4 };

/* Returns what the filter with this option applies to; 0 if the option is no filter. */
unsigned selection_args_uses(const char *option);

/* Appends a line for each filter with one of these uses. */
void selection_args_add_help(unsigned uses, struct strbuf *out);

/* Checks the values and reads the files of --refusals. An age counts back from `now_ms`. `out`
 * borrows from `a` and `cfg`. Returns 0, or -1 with ERR_USAGE. */
int selection_args_read(struct selection_args *a, const struct config *cfg, int64_t now_ms,
                        struct selection *out, struct err *e);

void selection_args_release(struct selection_args *a);
