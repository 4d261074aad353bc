#pragma once

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "monitor/health/figures.h"
#include "order/status/route_table.h"

/* The figures as text, for use without a screen. All functions append to `out`. */

/* Up to 40 lines "name: value" for people. Safe to print. */
void report_text(const struct figures *f, int width, struct strbuf *out); /* see services_report */

/* One JSON object and a newline: docs/monitor.schema.json. Unknown figures are null. */
void report_json(const struct figures *f, struct strbuf *out);

/* Appends a line of JSON, which may have texts of strangers, with all that could control a terminal
 * escaped, and U+FFFD for what is not valid UTF-8. */
void report_add_line(struct strbuf *out, const struct strbuf *json);

/* The member "steps": how many orders went from each status to each other one. */
void report_put_steps(struct json_writer *w, const struct order_summary *r, bool with_times);

/* The members "problems", in the form of "reasons", and "concerns", for the page's banner. */
void report_put_problems(struct json_writer *w, const struct figures *f);

/* The orders by status, and the orders of a list, one a line; for people or as JSON. */
void report_orders(const struct order_summary *r, int64_t now_ms, bool as_json, struct strbuf *out);
void report_list(const struct order_list *list, int64_t now_ms, int (*offset_at)(int64_t ms),
                 bool as_json, struct strbuf *out);

/* The routes as one JSON object. The inbox knows how the monitor is called. */
void report_routes(const struct route_table *table, size_t max_rows, const struct inbox *box,
                   struct strbuf *out);

/* One line for Nagios: the level, the alarms, and after a "|" some figures with their limits. The
 * exit status that goes with it is in level_statuses. The short form is for those who can ask
 * --once for the rest. The long one is for /health with the key. The open one is for /health
 * without it, and has only levels, rules and counts. */
void report_check(const struct figures *f, struct strbuf *out);
void report_short_check(const struct figures *f, struct strbuf *out);
void report_open_check(const struct figures *f, struct strbuf *out);
