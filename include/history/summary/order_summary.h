#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/histogram.h"
#include "history/summary/shop_changes.h"
#include "history/summary/wait_group.h"
#include "story/story.h"
#include "text/money.h"

/* The orders summed up by status: how many are in each, for how long, from when on an order is
 * overdue there, and which steps follow each other. The store fills the summary. Pure. */

#define STATUS_ROW_OTHER 64 /* beyond so many, the rarest statuses share this row */
#define STATUS_ROW_NONE  65 /* "no status yet" */
#define STATUS_ROWS      66

/* Time zones differ by quarters of an hour, so any reader's hours can be made of these. */
#define ARRIVAL_PERIOD_MS INT64_C(900000)
#define ARRIVAL_PERIODS   (8 * 96 + 8) /* a day, the week before, and a change of the clocks */

/* A status, and the orders that are in it. Unknown times are -1. */
struct status_summary {
    int number;              /* of its step */
    char name[STATUS_SIZE];  /* as in the journal: "ORDER_PAYMENT_RECEIVED" */
    char label[STATUS_SIZE]; /* for people: "payment received" */
    char topic[STATUS_SIZE]; /* in a trace, where its events lie, unless it is final; else "" */
    bool is_final;
    enum ending ending;
    bool is_beginning;    /* orders begin with it */
    int64_t history_ms;   /* since the first order reached it */
    int64_t cut_until_ms; /* who came before this time may have begun before the history */
    int64_t min_limit_ms; /* of an estimate: the services must have had time to commit */
    int column;           /* how many steps come before it, one after the other */
    int stage;            /* the row of the first step that runs side by side with it, or its own */
    int64_t orders;
    int64_t overdue, without_beginning;
    struct oldest_order longest_overdue;
    int64_t today; /* of `orders`, those that came since midnight */
    int64_t oldest_since_ms;
    char oldest_id[ORDER_ID_SIZE];
    struct money_sum value;
    int64_t entered;                /* how often an order has entered it, */
    int64_t steps_before;           /* and how many statuses these orders had before */
    struct usual_wait usual;        /* of all kinds */
    ARRAY(struct wait_group) peers; /* the first are those without a kind */
    struct histogram *past_waits;   /* how long orders were in it before they left, */
    struct histogram *waits;        /* and how long the open ones have been */
};

/* What orders did after one status, with regard to another. */
struct order_step {
    int64_t count;    /* so often it came right after the first, */
    int64_t usual_ms; /* usually after this time */
    int64_t later;    /* so many orders reached it at any later time; itself: reached it at all */
};

struct order_summary {
    int64_t history_from_ms;    /* of the oldest line; 0: there is none */
    bool is_history_cut;        /* Kafka or logrotate has deleted older records */
    int64_t orders, open, done; /* `done` are all that are finished, also those that have failed */
    int64_t endings[ENDING_COUNT];
    bool has_guessed_endings;
    bool is_complete; /* as completeness_is_whole says */
    struct money_sum value, open_value;
    int64_t moving;             /* orders with more than one event */
    int64_t midnight_ms;        /* from which `today` counts */
    int64_t since_ms;           /* time of the earliest line; 0: none */
    bool had_others;            /* other trackers have processed records between its lines */
    char lacks[80];             /* what the journals lack, such as "8 of 12 partitions"; or "" */
    const char *final_statuses; /* the setting; may be "" */
    struct wait_rules rules;
    char unknown_limit[64], unknown_kind[64]; /* in order.overdue_after, but in no order; or "" */
    bool has_too_many_kinds;                  /* see KINDS_MAX */
    int64_t beginnings;                       /* the status_bit of each step that is one */
    /* See contradictions.h; "" if there is nothing to say. */
    char goes_on[700], goes_on_rest[320], never_left[500];
    struct shop_changes changes;
    int64_t overdue, without_beginning;
    int status_count;
    struct status_summary statuses[STATUS_ROWS];
    int shown[STATUS_ROWS]; /* those that orders had, in the order in which they reach them */
    int shown_count;        /* below 2 there is no life cycle */
    struct order_step steps[STATUS_ROWS][STATUS_ROWS]; /* [from][to] */
    int64_t first_period;                              /* since 1970 */
    int64_t arrivals[ARRIVAL_PERIODS];                 /* new orders, from that period on */
    struct arena arena;
};

/* Makes the summary empty, which begins zeroed. */
void order_summary_begin(struct order_summary *r, const char *final_statuses,
                         const struct wait_rules *rules);
void order_summary_release(struct order_summary *r);

/* Adds the row of a step, and returns its number. There are at most STATUS_ROW_OTHER. */
int order_summary_add_status(struct order_summary *r, const struct status *step,
                             const struct groups *groups);

/* Counts the value of some orders that are in the status of this row. */
void order_summary_add_value(struct order_summary *r, int row, bool is_open, struct money value);

/* Computes what depends on all orders, after the last one was counted. */
void order_summary_finish(struct order_summary *r, int64_t now_ms);

/* The row of a step, which may be NULL, and its name: with the topic if another step has it,
 * too. */
const struct status_summary *order_summary_status(const struct order_summary *r,
                                                  const struct status *step);
const char *order_summary_name(const struct order_summary *r, const struct status *step);

/* The peers of this kind, or else those without a kind. */
const struct wait_group *order_summary_peers(const struct status_summary *row, int64_t kind);

/* Finds the steps that an open order waits for: the next ones that it lacks, and that most other
 * orders with its status have reached. Returns how many rows it has written. */
int order_summary_lacking(const struct order_summary *r, const struct story *s,
                          const struct status_summary *rows[STATUS_ROWS]);

/* True if orders had the time to leave a status, and most or many did not. They may end there. It
 * is a guess for a hint: the orders stay open. */
bool order_summary_is_never_left(const struct order_summary *r, const struct status_summary *s,
                                 int64_t now_ms);
