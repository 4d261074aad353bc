#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/err.h"
#include "monitor/orders/order_list.h"
#include "monitor/web/httpd.h"

/* What the arguments of /list and /list.csv ask for; docs/routes.md lists them. */

/* page/list.js has these two, too. */
#define LIST_PAGE_ROWS 50
#define LIST_CSV_ROWS  100000

struct list_request {
    struct list_query query;
    int offset_s; /* of the times in a CSV file, from UTC */
    bool has_decimal_comma;
};

/* Fills `out`, which borrows from the arguments. It ignores names that it does not know, since the
 * page sends its whole address. Returns 0, or -1 with `e` for a value that makes no sense. */
int list_request_read(struct list_request *out, const struct httpd_arguments *arguments,
                      const struct field_list *fields, bool is_csv, struct err *e);
