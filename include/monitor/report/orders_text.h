#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "history/summary/order_list.h"
#include "text/format.h"

/* The table of orders for people. Pure. */

#define GUESSED_ENDINGS "The endings of orders are guesses. Check them with --routes."

/* Says that there are sums in other currencies, too: "18.2 k EUR + 2 currencies". */
struct text_buffer orders_text_and_currencies(struct text_buffer amount, int others);

/* The sum in the currency that most orders have, and how many others there are. */
struct text_buffer orders_text_money(const struct order_summary *r, const struct money_sum *value);

/* Appends the table of `monitor --orders`, and an order of a list without newline. */
void orders_text(const struct order_summary *r, int64_t now_ms, struct strbuf *out);
void orders_text_add_order(const struct list_row *order, int64_t now_ms, int utc_offset_s,
                           struct strbuf *out);
