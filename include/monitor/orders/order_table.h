#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/flow.h"
#include "monitor/orders/life.h"
#include "monitor/orders/order_summary.h"
#include "record/journal_line.h"

/* What happens to the orders: in which status each one is, and since when. Journal lines fill it in
 * any order, also twice: the result depends only on which records they are about. Pure. */

struct order_table;

/* `final_statuses` and `overdue_after` are the settings of order.*; they may be NULL. */
struct order_table *order_table_new(const char *final_statuses, const char *overdue_after,
                                    int64_t max_orders);
void order_table_free(struct order_table *l);

/* In a trace, only the services know which orders are refused. They are borrowed. */
struct services;
void order_table_use_services(struct order_table *l, const struct services *services);

/* Takes a line of any kind. `order` is what journal_line_order found in it. */
void order_table_add(struct order_table *l, const struct journal_line *line,
                     const struct journal_order *order);

/* Makes the event of a line about a record. Its status is added to the table if it is new. */
struct life_event order_table_event(struct order_table *l, const struct journal_line *line,
                                    const struct journal_order *order);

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

/* How the orders move. It belongs to `l`, and is always up to date. */
const struct flow *order_table_flow(const struct order_table *l);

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

/* Calls `visit` for each order, open or done, with the number of its status in the summary. */
void order_table_each(const struct order_table *l,
                      void (*visit)(void *self, const struct listed_order *order, int status),
                      void *self);

/* Finds an order, open or done. Returns false if it is not there. */
bool order_table_find(const struct order_table *l, const char *id, struct listed_order *order);

/* Returns the id of an order by its listed_order_hash, or NULL if the order is not there. The id is
 * valid until the next line is added. */
const char *order_table_id_of(const struct order_table *l, uint64_t hash);
