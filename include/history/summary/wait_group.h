#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/histogram.h"
#include "base/strbuf.h"
#include "history/summary/calendar.h"
#include "order/status/wait_estimate.h"
#include "record/lines/journal_line.h"
#include "settings/limit_list.h"
#include "text/format.h"

/* An order is compared with its peers: the orders of its kind in its status. They share a usual
 * wait and a limit. An order without a kind has all orders of the status as its peers. Pure. */

/* A field with more values gives only the kinds that order.overdue_after names. */
#define KINDS_MAX 32

/* A kind is known by a hash of its name, whatever its case. 0 is no kind. */
int64_t kind_key(const char *name, size_t len);

/* The settings of order.*. The texts are borrowed, and may be ""; the second also NULL. */
struct wait_rules {
    const char *overdue_after, *kind_field;
    struct calendar calendar;
};

/* Unknown times are -1. */
struct usual_wait {
    struct wait_sample sample;
    int64_t median_ms;
    bool is_last; /* most orders never leave the status */
};

/* `past` are the waits of the orders that have left, and `present` those of the others. */
struct usual_wait usual_wait_of(const struct histogram *past, const struct histogram *present,
                                int64_t history_ms);

/* The median, after a ">" if the history is too short. */
struct text_buffer usual_wait_text(const struct usual_wait *usual);

enum limit_basis {
    LIMIT_SET,
    LIMIT_ESTIMATED,
    /* With these, there is no limit. */
    LIMIT_NOT_SET,
    LIMIT_FEW_ORDERS,
    LIMIT_LOADED_ORDERS,
    LIMIT_NEVER_LEFT,
    LIMIT_SHORT_HISTORY,
};

/* The order that has waited longest among some. `id` is "" if there is none. */
struct oldest_order {
    char id[ORDER_ID_SIZE];
    int64_t since_ms;
};

struct wait_group {
    int64_t kind;
    struct usual_wait usual;
    enum limit_basis basis;
    struct limit setting; /* with LIMIT_SET */
    int64_t limit_ms;     /* who has waited longer by now is overdue; 0: none */
    int64_t orders;       /* the open ones whose beginning is known */

    /* Only without a limit. */
    struct oldest_order oldest;
    char kind_name[ORDER_ID_SIZE];
};

/* Sets `basis`, `setting` and `limit_ms`. No estimate is shorter than `min_ms`. */
void wait_group_find_limit(struct wait_group *p, const struct wait_rules *rules, const char *label,
                           int64_t min_ms, int64_t now_ms);

/* Returns 0 unless the limit is in working days. `limit_ms` then includes the days off. */
int wait_group_working_days(const struct wait_group *p);

/* Appends where the limit comes from, or why there is none: "only 3 orders have left this status,
 * and an estimate needs 20". */
void wait_group_add_reason(const struct wait_group *p, struct strbuf *out);
