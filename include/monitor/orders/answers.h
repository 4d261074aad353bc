#pragma once

#include "monitor/orders/coverage.h"
#include "monitor/orders/field_gaps.h"
#include "monitor/orders/inbox.h"
#include "monitor/orders/incident.h"
#include "monitor/orders/order_list.h"
#include "monitor/orders/order_summary.h"
#include "monitor/orders/service_summary.h"

/* What the store knows of the orders, in the form in which verdict, screen and reports take it. The
 * store fills it (store_take), so those rooms know no SQL. */
struct answers {
    struct coverage coverage;
    struct order_summary orders;
    struct inbox inbox;
    struct service_summary services;
    struct field_gaps field_gaps;
    struct incidents incidents; /* see store_take_incidents */
    bool is_traced; /* a journal has a line of a trace; otherwise there are no services */

    /* Makes a list; the caller releases it. */
    void (*list)(void *self, const struct list_spec *q, struct order_list *out);
    void *self;
};
