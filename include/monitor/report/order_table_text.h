#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/order_table.h"
#include "monitor/text/format.h"

/* The table of orders for people. Pure. */

/* Says that there are sums in other currencies, too: "18.2 k EUR + 2 currencies". */
struct text_buffer order_table_and_currencies(struct text_buffer amount, int others);

/* The sum in the currency that most orders have, and how many others there are. */
struct text_buffer order_table_money(const struct order_summary *r, const double *value);

/* Appends the table of `monitor --orders`, and an order of `monitor --overdue` without newline. */
void order_table_text(const struct order_summary *r, int64_t now_ms, struct strbuf *out);
void order_table_add_order(const struct listed_order *order, int64_t now_ms, int utc_offset_s,
                           struct strbuf *out);
