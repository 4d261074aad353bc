#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "history/summary/order_summary.h"

/* Whether an order is overdue, and the words for it. Counts, lists, SQL and the view of one order
 * all ask here. Pure. */

/* What the answer depends on. */
struct order_wait {
    const struct status *step; /* NULL: no status yet */
    int64_t since_ms;
    int64_t kind;    /* see kind_key */
    int64_t reached; /* the status_bit of each step that it has had, or has failed at */
};

enum standing {
    STANDING_FINISHED,
    STANDING_IN_TIME,
    STANDING_OVERDUE,
    STANDING_NO_LIMIT,
    STANDING_NO_BEGINNING, /* it may be the rest of an order that has long been finished */
};

/* The steps with high numbers share a bit. An order may then be judged without its beginning. */
static inline int64_t status_bit(int64_t number)
{
    return INT64_C(1) << (number < 62 ? number : 62);
}

struct order_wait order_wait_of(const struct story *s);

/* `row` is that of the order's step. */
bool overdue_lacks_beginning(const struct order_summary *r, const struct status_summary *row,
                             const struct order_wait *order);
enum standing overdue_judge(const struct order_summary *r, const struct status_summary *row,
                            const struct order_wait *order, int64_t now_ms);
enum standing overdue_judge_story(const struct order_summary *r, const struct story *s,
                                  int64_t now_ms);

/* The peers of an order, whatever its standing. */
const struct wait_group *overdue_peers(const struct order_summary *r, const struct story *s);

/* True if the order is open, has its beginning, and its peers usually go on. */
bool overdue_expects_more(const struct order_summary *r, const struct story *s);

/* Appends a sentence that says which limit an open order has, and why; nothing for other orders. */
void overdue_explain(const struct order_summary *r, const struct story *s, int64_t now_ms,
                     struct strbuf *out);

/* Returns true, with a sentence, if a limit is for a status or a kind that no order has had, or if
 * the field of the kinds has too many values. */
bool overdue_name_wrong_setting(const struct order_summary *r, char *out, size_t size);

/* Appends that sentence, a line for each status and kind whose open orders are not judged, and one
 * about the orders without a beginning. The lines begin with the prefix, and are safe to print. */
void overdue_add_unjudged(const struct order_summary *r, int64_t now_ms, const char *prefix,
                          struct strbuf *out);
void overdue_add_without_beginning(const struct order_summary *r, const char *prefix,
                                   struct strbuf *out);

/* Names the overdue order that has waited longest: "SO-000118, payment received 5 h 12 min ago". */
void overdue_name_longest(const struct order_summary *r, int64_t now_ms, char *out, size_t size);

/* Writes "3 orders are overdue: SO-000118, payment received 5 h 12 min ago". */
void overdue_sum_up(const struct order_summary *r, int64_t now_ms, char *out, size_t size);

/* Returns the peers whose limit applies. An order that may have lost its kind with its first line
 * gets the longest limit of its status. */
const struct wait_group *overdue_peers_in(const struct order_summary *r,
                                          const struct status_summary *row,
                                          const struct order_wait *order);
