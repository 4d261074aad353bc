#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/inbox.h"
#include "monitor/orders/order_table.h"
#include "monitor/orders/service_summary.h"

/* One page of a list of orders or refusals: narrowed, sorted, and counted. Each list reads all
 * orders once, and keeps only as many rows as its page needs. Pure. */

#define LIST_IDS_MAX 100

enum list_sort {
    /* Refused, then overdue, then other open orders, of each those that wait longest first; then
     * the done ones, the newest first. Refusals: the newest first. */
    SORT_URGENCY,
    SORT_ID,
    SORT_STATUS,
    SORT_CUSTOMER,
    SORT_SINCE,
    SORT_TOTAL,
};

struct list_query {
    bool of_refusals; /* the open ones always come first */
    bool only_open;
    const char *ids[LIST_IDS_MAX]; /* none: any */
    size_t id_count;
    const char *customer; /* NULL: any */

    /* Only for orders. */
    bool has_statuses;
    bool statuses[ORDER_TABLE_STATUSES];
    bool only_overdue;
    const char *waits_for; /* a service of a trace, or NULL */

    /* Only for refusals; NULL: any. The service "" is the unknown one. */
    const char *cause, *service;

    int64_t from_ms, to_ms; /* of `since_ms`, without `to_ms` itself; 0: no limit */
    double min, max;        /* of the total; NAN: no limit */
    enum list_sort sort;
    bool is_descending;
    size_t skip, max_rows;
};

/* Texts are borrowed, never NULL, and not safe to print. */
struct list_row {
    const char *id; /* "" for a refused record that has none */
    const char *status, *customer, *currency;
    double total;     /* NAN: unknown */
    int64_t since_ms; /* of the status, or of the refusal */
    int64_t limit_ms; /* after which it is overdue; 0: none */
    bool is_open, is_overdue;
    const struct refusal *refusal; /* in a list of orders the latest open one, or NULL */
};

struct order_list {
    struct list_row *rows;
    size_t row_count;
    size_t count; /* of all rows that the query matches */
    /* Their value. Only of orders, since one order may have several refusals. */
    struct inbox_value values[ORDER_TABLE_CURRENCIES];
    size_t value_count;
};

/* Makes the list from the last order_table_take and the two summaries; `services` may be NULL. It
 * is valid until the next line is added to any of them. */
void order_list_take(struct order_list *list, const struct list_query *q,
                     const struct order_table *orders, const struct inbox_summary *inbox,
                     const struct service_summary *services);
void order_list_release(struct order_list *list);
