#pragma once

#include <stdint.h>

#include "base/field_list.h"
#include "base/strbuf.h"
#include "monitor/orders/inbox.h"
#include "monitor/orders/order_table.h"

/* What the page's overview needs beyond --json: the steps between statuses with their usual times,
 * the new orders of the last days, and the causes of refusals, the most frequent one of today
 * first. Appends one JSON object and a newline, from the last order_table_take. Pure. */
void overview_report(const struct order_table *orders, const struct inbox_summary *inbox,
                     const struct field_list *fields, int64_t now_ms, struct strbuf *out);
