#pragma once

#include "base/strbuf.h"
#include "history/summary/order_list.h"

/* Which event of an order has a failure. A refused or retrying event gives its order no status, so
 * a bare "refused" next to the status "paid" would blame an event that was processed. Whatever
 * shows a failure next to the status of an order words it here, as failedEvent in words.js does for
 * the web UI. Pure. The texts are not safe to print. */

/* Appends "shipped was refused", with `what` as "was refused". `status` is that in the event, and
 * may be "". */
void failure_text_add(const char *status, const char *what, struct strbuf *out);

/* The same for a fact. */
void failure_text_add_fact(const struct fact *f, const char *what, struct strbuf *out);

/* Appends "paid was refused, shipped is retrying", or nothing for an order without a failure. */
void failure_text_add_row(const struct list_row *order, struct strbuf *out);
