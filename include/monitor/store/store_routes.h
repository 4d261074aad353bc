#pragma once

#include "monitor/orders/correction.h"
#include "monitor/store/store.h"

/* The questions about the routes of orders. */

/* Makes the finished table, which the caller releases. */
void store_routes(struct store *s, struct route_table *out);

/* Works out a correction, and changes nothing. The caller releases `c`. */
void store_routes_correct(struct store *s, struct correction *c);
