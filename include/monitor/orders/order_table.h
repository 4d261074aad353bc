#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/histogram.h"
#include "base/strbuf.h"
#include "monitor/orders/life.h"
#include "monitor/screen/screen.h"
#include "monitor/text/format.h"
#include "record/journal_line.h"

/* What happens to the orders: in which status each one is, and since when. Journal lines fill it in
 * any order, also twice: the result depends only on which records they are about. Pure. */

/* After so many statuses, all others are counted as this one. */
#define ORDER_TABLE_OTHER      (LIFE_NO_STATUS - 1)
#define ORDER_TABLE_STATUSES   (LIFE_NO_STATUS + 1)
#define ORDER_TABLE_CURRENCIES 16 /* further ones count as the last one */

struct order_table;

/* `final_statuses` and `overdue_after` are the settings of order.*; they may be NULL. */
struct order_table *order_table_new(const char *final_statuses, const char *overdue_after,
                                    int64_t max_orders);
void order_table_free(struct order_table *l);

/* Takes a line of any kind. `order` is what journal_line_order found in it. */
void order_table_add(struct order_table *l, const struct journal_line *line,
                     const struct journal_order *order);

/* Returns the number, for struct life_event, of the status with this name, which may be new. */
uint8_t order_table_add_status(struct order_table *l, const char *name);

/* A status, and the orders that are in it. Unknown times are -1. */
struct status_summary {
    char name[STATUS_SIZE];  /* as in the journal: "ORDER_PAYMENT_RECEIVED" */
    char label[STATUS_SIZE]; /* for people: "payment received" */
    bool is_final;
    bool is_last;     /* not final, but most orders never leave it */
    int64_t limit_ms; /* who waits longer is overdue; 0: none */
    int64_t orders;
    int64_t overdue;
    int64_t today; /* of `orders`, those that came since midnight */
    int64_t oldest_since_ms;
    char oldest_id[ORDER_ID_SIZE];
    double value[ORDER_TABLE_CURRENCIES];
    int64_t visits, steps_before; /* how many statuses its orders had before */
    int64_t median_ms, p95_ms;
    struct histogram stays; /* how long orders were in it before they left, */
    struct histogram waits; /* and how long the open ones have been */
};

struct order_summary {
    int64_t orders, open, done;
    double open_value[ORDER_TABLE_CURRENCIES];
    int64_t not_followed;       /* open orders for which there was no room */
    int64_t since_ms;           /* time of the earliest line; 0: none */
    bool had_others;            /* other trackers have processed records between its lines */
    char lacks[80];             /* see order_table_set_lacks; or "" */
    const char *final_statuses; /* this setting and the next one; may be "" */
    const char *overdue_after;
    char unknown_limit[64]; /* a status in it that no order has had, or "" */
    int64_t overdue;
    int status_count;
    struct status_summary statuses[ORDER_TABLE_STATUSES];
    int shown
        [ORDER_TABLE_STATUSES]; /* those that orders had, in the order in which they reach them */
    int shown_count;            /* below 2 there is no life cycle */
    char currencies[ORDER_TABLE_CURRENCIES][12];
    int64_t in_currency[ORDER_TABLE_CURRENCIES]; /* orders */
    int currency_count;
    int main_currency;                                         /* the one that most orders have */
    int64_t steps[ORDER_TABLE_STATUSES][ORDER_TABLE_STATUSES]; /* how often [from] preceded [to] */
};

/* Says what is not known of the orders, such as "8 of 12 partitions", which other trackers have:
 * more orders may be done. */
void order_table_set_lacks(struct order_table *l, const char *lacks);

/* Sums up all orders. `midnight_ms` is when the local day began. The result belongs to `l` and is
 * valid until the next call. Of a million orders it may be two seconds old. */
const struct order_summary *order_table_take(struct order_table *l, int64_t now_ms,
                                             int64_t midnight_ms);

/* The status of an order, with the sums of the last order_table_take. */
const struct status_summary *order_table_status(const struct order_table *l,
                                                const struct life_stay *stay);

/* True if an open order that has waited so long in this status is overdue. */
bool order_table_is_too_long(const struct status_summary *s, int64_t waits_ms);

/* The result of the last order_table_take. */
const struct order_summary *order_table_last(const struct order_table *l);

/* An order of a list. Valid until the next line is added. */
struct listed_order {
    const struct status_summary *status;
    int64_t since_ms;
    bool is_refused; /* its last event became a dead letter */
    bool is_overdue;
    double total; /* NAN: unknown */
    const char *currency;
    const char *id;
    const char *customer; /* may be "" */
};

/* Finds the orders of a status that wait longest, at most `max`; with -1 all overdue ones. Uses the
 * last order_table_take. Returns their number; the caller frees `orders`. */
size_t order_table_list(const struct order_table *l, int status, size_t max,
                        struct listed_order **orders);

/* Finds an order, open or done. Returns false if it is not there. */
bool order_table_find(const struct order_table *l, const char *id, struct listed_order *order);

/* ---- the statuses of a report, for order_table.c: order_summary.c ---- */

/* Begins an empty report; returns the number of a status or currency, which is added if it is new;
 * and computes what depends on all orders. */
void order_summary_init(struct order_summary *r, const char *final_statuses,
                        const char *overdue_after);
uint8_t order_summary_add_status(struct order_summary *r, const char *name);
uint8_t order_summary_add_currency(struct order_summary *r, const char *name);
void order_summary_finish(struct order_summary *r);

/* ---- for people: order_table_text.c ---- */

/* The sum in the currency that most orders have, and how many others there are: "18.2 k EUR +2". */
struct text_buffer order_table_money(const struct order_summary *r, const double *value);

/* Writes "3 orders wait too long: SO-000118, payment received 5 h 12 min ago". */
void order_table_first_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                               size_t size);

/* Puts a row of the table of statuses, or with NULL its head, on a screen. */
#define ORDER_TABLE_COLUMNS 75
void order_table_put_status(struct screen *s, int x, int y, const struct order_summary *r,
                            const struct status_summary *of, int64_t now_ms);

/* Puts an order of a list, or with NULL the head of the list. */
void order_table_put_order(struct screen *s, int x, int y, int room,
                           const struct listed_order *order, int64_t now_ms, int utc_offset_s);

/* Appends the table of `monitor --orders`, and an order of `monitor --overdue` without newline. */
void order_table_text(const struct order_summary *r, int64_t now_ms, struct strbuf *out);
void order_table_add_order(const struct listed_order *order, int64_t now_ms, int utc_offset_s,
                           struct strbuf *out);
