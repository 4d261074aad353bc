#pragma once

#include "base/strbuf.h"
#include "history/incidents/incident.h"
#include "history/summary/order_list.h"
#include "monitor/health/figures.h"

/* What a problem costs the shop, and why its orders have failed. These functions ask the store for
 * lists, so they are for a message, and not for each judgement. Pure. */

/* A zeroed struct is empty, and so is a text that is not known. They are not safe to print. */
struct stake {
    struct strbuf money;  /* "540.00 EUR affected" */
    struct strbuf reason; /* "card expired (5 of 6)" */
    struct strbuf common; /* "Provider is b in 31 of 31, and in 0 % of the others" */
};

void stake_release(struct stake *s);
#define LOCAL_STAKE [[gnu::cleanup(stake_release)]] struct stake

/* `value` is that of so many orders, of which some may have no total. */
void stake_of_value(const struct money_sum *value, int64_t orders, struct stake *out);

void stake_of_orders(const struct figures *f, const struct selection *orders, struct stake *out);

/* The money of its orders, or an estimate for orders that never came. */
void stake_of_incident(const struct figures *f, const struct incident *i, struct stake *out);

/* The most frequent value of the field `Reason` among the orders of an incident of failures, unless
 * it may be about one customer. */
void stake_find_reason(const struct figures *f, const struct incident *i, struct stake *out);

/* The most telling one of these values that cannot be about one customer. */
void stake_name_common(const struct common_values *common, struct stake *out);
