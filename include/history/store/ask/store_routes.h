#pragma once

#include "history/endings/correction.h"
#include "history/store/store.h"

/* The questions about the routes of orders. */

/* Makes the finished table, which the caller releases. */
void store_routes(struct store *s, struct route_table *out);

/* Appends a warning for each status in the lists of endings that no record has had. */
void store_routes_check_lists(const struct store *s, struct strbuf *out);

/* Works out a correction, and changes nothing. The caller releases `c`. */
void store_routes_correct(struct store *s, struct correction *c);
