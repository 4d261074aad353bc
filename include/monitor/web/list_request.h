#pragma once

#include <stddef.h>

#include "base/err.h"
#include "history/summary/order_list.h"
#include "monitor/web/routes.h"
#include "monitor/report/csv.h"

/* What the arguments of a route ask for: the filters of their table, and how a list is sorted and
 * cut. docs/reference/http.md lists them. */

/* page/list.js has these two, too. */
#define LIST_PAGE_ROWS 50
#define LIST_CSV_ROWS  100000

enum list_purpose {
    LIST_EITHER, /* of orders, or with the argument `refused` of refusals */
    LIST_AS_CSV, /* the same in one piece */
    LIST_OF_ORDERS,
    LIST_OF_REFUSALS,
    LIST_OF_FAILURES, /* it has the filters of retrying events */
    LIST_TO_ACT_ON,   /* refusals */
};

struct list_request {
    struct list_spec spec;
    struct csv_zone zone;
    bool has_decimal_comma;
    struct selection_reader reader;
};

/* Fills `out`, which begins zeroed. Call it after the site's `take`.
 *
 * A question ignores the names that it does not know, since the page sends its whole address, and
 * the filters that do not apply. An action refuses both, since it would act on more than was meant.
 * Returns 0, or -1 with ERR_USAGE. */
int list_request_read(struct list_request *out, const struct site *site,
                      const struct httpd_request *r, enum list_purpose purpose, int64_t now_ms,
                      struct err *e);

/* Appends the names of the request's filters that have no effect on the route, with commas. */
void list_request_name_ignored(const struct web_route *route, const struct httpd_request *r,
                               struct strbuf *out);

/* Reads the argument `days`, and leaves `days` as it is without one. Returns 0, or -1 with `e`. */
int list_request_read_days(const struct httpd_request *r, int *days, struct err *e);

/* The same for the argument `first`. */
int list_request_read_first(const struct httpd_request *r, size_t *max_rows, struct err *e);

void list_request_release(struct list_request *r);
#define LOCAL_LIST_REQUEST [[gnu::cleanup(list_request_release)]] struct list_request
