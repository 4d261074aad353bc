#pragma once

#include "base/json_writer.h"
#include "base/strbuf.h"
#include "text/money.h"

/* Money in the reports. Pure. */

/* Writes an amount with two decimals, or three if it has them; null if it is unknown. */
void money_report_put(struct json_writer *w, const char *key, double total);

/* The same with as few decimals as its currency has, as refusals have always had it. */
void money_report_put_in(struct json_writer *w, const char *key, double total,
                         const char *currency);

/* Appends "12.50 EUR, 1500 JPY", which is not safe to print. */
void money_report_text(const struct money_sum *sum, struct strbuf *out);

/* An array with `currency` and `total` for each currency. */
void money_report_put_sum(struct json_writer *w, const char *key, const struct money_sum *sum);
