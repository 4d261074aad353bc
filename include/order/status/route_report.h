#pragma once

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "order/status/route_table.h"

/* A finished table of routes, for people and as JSON. All functions append. Pure. */

#define ROUTE_ROWS_SHOWN 20 /* to people; a large shop has a long tail of rare routes */

/* The frequent rows, and the sum of the rest for each ending. Safe to print. */
void route_report_table(const struct route_table *t, struct strbuf *out);

/* How to correct a row, and how to confirm guesses. `monitor` begins each command, as in
 * "monitor -c trace.yaml". */
void route_report_advice(const struct route_table *t, const char *monitor, struct strbuf *out);

/* "created > accepted (payments) > [mail sent]", and one step of that. Safe to print. */
void route_report_steps(const struct route *r, struct strbuf *out);
void route_report_step(const struct route_step *step, struct strbuf *out);

/* The members is_confirmed, routes and others, with at most so many routes. */
void route_report_json(const struct route_table *t, size_t max_rows, struct json_writer *w);
