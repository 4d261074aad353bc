#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/histogram.h"
#include "monitor/orders/life.h"
#include "record/journal_line.h"

/* The orders summed up by status: how many are in each, for how long, and from when on an order
 * is overdue there. The order table fills the summary. Pure. */

/* After so many statuses, all others are counted as this one. */
#define ORDER_TABLE_OTHER      (LIFE_NO_STATUS - 1)
#define ORDER_TABLE_STATUSES   (LIFE_NO_STATUS + 1)
#define ORDER_TABLE_CURRENCIES 256 /* more than ISO 4217 has */

/* A status, and the orders that are in it. Unknown times are -1. */
struct status_summary {
    char name[STATUS_SIZE];  /* as in the journal: "ORDER_PAYMENT_RECEIVED" */
    char label[STATUS_SIZE]; /* for people: "payment received" */
    char topic[STATUS_SIZE]; /* in a trace, where its events lie, unless it is final; else "" */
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
    int64_t forgotten;          /* done orders for which there was no room: they stay counted */
    int64_t midnight_ms;        /* from which `today` counts */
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

/* Begins an empty summary. The two settings are those of order.*. */
void order_summary_init(struct order_summary *r, const char *final_statuses,
                        const char *overdue_after);

/* Return the number of a status or a currency, which is added if it is new. For a currency beyond
 * ORDER_TABLE_CURRENCIES, the number is -1.
 *
 * `topic` is "" outside a trace. In a trace, two services may each answer ACCEPT on a topic of
 * their own. These are two statuses, and order_summary_finish adds the topics to their names. */
uint8_t order_summary_add_status(struct order_summary *r, const char *name, const char *topic);
int order_summary_add_currency(struct order_summary *r, const char *name);

/* Computes what depends on all orders, after the last one was counted. */
void order_summary_finish(struct order_summary *r);

/* True if so many orders are overdue in a status, by a limit that was only learned, that it may be
 * where they end. It is a guess for a hint: the orders stay overdue. */
bool order_summary_may_be_final(const struct order_summary *r, const struct status_summary *s,
                                int64_t now_ms);

/* Names the overdue order that has waited longest: "SO-000118, payment received 5 h 12 min ago". */
void order_summary_longest_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                                   size_t size);

/* Writes "3 orders are overdue: SO-000118, payment received 5 h 12 min ago". */
void order_summary_first_overdue(const struct order_summary *r, int64_t now_ms, char *out,
                                 size_t size);
