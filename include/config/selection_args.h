#pragma once

#include <stdint.h>

#include "config/args.h"
#include "record/filters/selection.h"

/* The filters as options. The monitor and the producer have the same ones. */

/* It begins zeroed. */
struct selection_args {
    struct arg_list values[SELECT_KEYS]; /* as they were given */
    struct arg_list files;               /* of --refusals */
    struct selection_reader reader;
    struct field_list fields;
};

/* Adds an option for each filter with one of these uses. If the table has that option already, as
 * the monitor has --order for a question, it gets the filter as a second meaning. */
void selection_args_add(struct selection_args *a, unsigned uses, struct arg_table *table);

/* Returns what the filter with this option applies to; 0 if the option is no filter. */
unsigned selection_args_uses(const char *option);

/* Appends a line of help for each filter with one of these uses. */
void selection_args_add_help(unsigned uses, struct strbuf *out);

/* Checks the values and reads the files of --refusals. An age counts back from `now_ms`. `out`
 * borrows from `a` and `cfg`. Returns 0, or -1 with ERR_USAGE. */
int selection_args_read(struct selection_args *a, const struct config *cfg, int64_t now_ms,
                        struct selection *out, struct err *e);

void selection_args_release(struct selection_args *a);
