#pragma once

#include <math.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/inbox.h"
#include "monitor/orders/order_summary.h"

/* One page of a list of orders or refusals: narrowed, sorted, and counted. The store makes it. */

#define LIST_NAMES_MAX 100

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
    const char *ids[LIST_NAMES_MAX]; /* none: any */
    size_t id_count;
    const char *customer;                /* NULL: any */
    const char *filters[LIST_NAMES_MAX]; /* see field_filter.h */
    size_t filter_count;
    const struct field_list *fields; /* may be NULL without filters */

    /* Only for orders. */
    const char *statuses[LIST_NAMES_MAX]; /* in any spelling; none: any */
    size_t status_count;
    bool only_overdue;
    const char *waits_for; /* a service of a trace, or NULL */

    /* Only for refusals; none: any. The service "" is the unknown one. */
    const char *causes[LIST_NAMES_MAX], *services[LIST_NAMES_MAX];
    size_t cause_count, service_count;
    const char *shape; /* of the cause, or NULL */

    int64_t from_ms, to_ms; /* of `since_ms`, without `to_ms` itself; 0: no limit */
    double min, max;        /* of the total; NAN: no limit */
    enum list_sort sort;
    bool is_descending;
    size_t skip, max_rows;
    bool needs_sums;   /* `count` and `values` of the list */
    bool needs_common; /* `common`, if the list is one of refused, failed or overdue orders */
};

/* Returns what a query for refusals selects, apart from its customer and totals, for which a
 * selection has no key. The result borrows from `q`. */
struct selection list_query_selection(const struct list_query *q);

/* A query for the orders that have been in their status for longest. */
#define LIST_OLDEST(rows, ...) \
    (&(struct list_query){     \
        .min = NAN, .max = NAN, .sort = SORT_SINCE, .max_rows = rows, __VA_ARGS__})

/* Texts are never NULL, and not safe to print. */
struct list_row {
    const char *id; /* "" for a refused record that has none */
    const char *status, *label, *customer, *currency;
    const char *names; /* see order_names.h */
    double total;      /* NAN: unknown */
    int64_t since_ms;  /* of the status, or of the refusal */
    int64_t usual_ms;  /* how long orders usually have the status; -1: not known */
    int64_t limit_ms;  /* after which it is overdue; 0: none */
    bool is_open, is_overdue;
    const struct refusal *refusal; /* in a list of orders the latest open one, or NULL */
};

/* It owns all that it points to. */
struct order_list {
    ARRAY(struct list_row) rows;
    size_t count; /* of all rows that the query matches */
    /* Their value. Only of orders, since one order may have several refusals. */
    struct money_sum value;
    struct common_values common;
    struct arena arena;
};

void order_list_release(struct order_list *list);
