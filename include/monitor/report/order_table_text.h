#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/order_table.h"
#include "monitor/text/format.h"
#include "monitor/text/screen.h"

/* The table of orders for people. The screen and `monitor --orders` show the same rows, so a row is
 * put on a grid of cells, which the report then prints. Pure. */

/* The sum in the currency that most orders have, and how many others there are: "18.2 k EUR +2". */
struct text_buffer order_table_money(const struct order_summary *r, const double *value);

/* Puts a row of the table of statuses, or with NULL its head, on a screen. */
#define ORDER_TABLE_COLUMNS 75
void order_table_put_status(struct screen *s, int x, int y, const struct order_summary *r,
                            const struct status_summary *of, int64_t now_ms);

/* Puts an order of a list, or with NULL the head of the list. */
void order_table_put_order(struct screen *s, int x, int y, int room,
                           const struct listed_order *order, int64_t now_ms, int utc_offset_s);

/* Appends the table of `monitor --orders`, and an order of `monitor --overdue` without newline. */
void order_table_text(const struct order_summary *r, int64_t now_ms, struct strbuf *out);
void order_table_add_order(const struct listed_order *order, int64_t now_ms, int utc_offset_s,
                           struct strbuf *out);
