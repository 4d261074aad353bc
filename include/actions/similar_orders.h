#pragma once

#include "history/store/store.h"
#include "record/filters/selection.h"

/* An action takes only whole ids. For one that is shortened or mistyped, it names the orders that
 * may be meant. It never prints a command with such a guess, which somebody might paste. */

/* Appends a line after `prefix` for each of the first ids of the selection that are not in
 * `matches`, and are like the ids of other orders. The lines are safe to print. */
void similar_orders_write(struct store *store, const struct selection *selection,
                          const struct selection_matches *matches, const char *prefix,
                          struct strbuf *out);
