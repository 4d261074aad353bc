#pragma once

#include <math.h>
#include <stddef.h>
#include <stdint.h>

#include "history/summary/inbox.h"
#include "history/summary/order_summary.h"
#include "record/actions/action.h"
#include "story/story_retrying.h"
#include "record/letters/cause_response.h"

/* One page of a list of orders or refusals: narrowed, sorted, and counted. The store makes it. */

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

/* Which rows a list has, and what is wanted of them. */
struct list_spec {
    bool of_refusals;           /* the open ones always come first */
    struct selection selection; /* only with filters that apply to such a list */
    bool only_unconfirmed;      /* of orders: those with a success that is only assumed */
    const char *retrying;     /* of orders: those that retry with this cause, or with "" with any */
    struct response response; /* with `retrying`: of their error; "": any */
    enum list_sort sort;
    bool is_descending;
    size_t skip, max_rows;
    bool needs_sums;   /* `count` and `values` of the list */
    bool needs_common; /* `common`, if the list is one of orders in trouble */
};

/* The orders that have been in their status for longest. */
#define LIST_OLDEST(rows, ...) \
    (&(struct list_spec){.sort = SORT_SINCE, .max_rows = rows, __VA_ARGS__})

/* A member of a list_spec, as in LIST_OLDEST(1, LIST_WHERE(SELECT_STATUS, "paid")). */
#define LIST_WHERE(key, value) .selection.values[key] = {(const char *const[]){value}, 1}

/* Texts are never NULL, and not safe to print. */
struct list_row {
    const char *id; /* "" for a refused record that has none */
    const char *status, *label, *customer, *currency;
    const char *names;     /* see order_names.h */
    double total;          /* NAN: unknown */
    int64_t since_ms;      /* of the status, or of the refusal */
    int64_t usual_ms;      /* how long orders usually have the status; -1: not known */
    int64_t limit_ms;      /* after which it is overdue; 0: none */
    int working_days;      /* the limit, if it is set in working days; otherwise 0 */
    bool is_history_short; /* so `usual_ms` is too low */
    enum ending ending;    /* in a list of orders */
    bool is_open, is_overdue, lacks_beginning;
    const struct refusal *refusal;         /* in a list of orders the latest open one, or NULL */
    const struct action *note;             /* the latest note on the order, or NULL */
    const struct retrying_order *retrying; /* in a list of orders; may be NULL */
    const char *stuck_at, *stuck_record;   /* the service of a trace, and the place; or NULL */
};

/* It owns all that it points to. */
struct order_list {
    ARRAY(struct list_row) rows;
    size_t count; /* of all rows that the query matches */
    /* Their value. Only of orders, since one order may have several refusals. */
    struct money_sum value;
    struct common_values common;
    bool lacks_incident; /* the selection names one that is not known */
    struct arena arena;
};

#define UNKNOWN_INCIDENT "no incident has this id; its orders may have left the history"

void order_list_release(struct order_list *list);
