#pragma once

#include "base/arena.h"
#include "base/array.h"
#include "history/summary/common_values.h"
#include "history/summary/culprit.h"
#include "history/summary/inbox_cause.h"
#include "story/story_retrying.h"
#include "text/money.h"

/* The retrying orders by cause, which the inbox shows with the refusals. Each order has one
 * cause. The store fills it. Pure. Texts are not safe to print. */

#define RETRYING_CAUSES_MAX 100 /* the largest ones are kept */

/* Some retrying orders. */
struct retrying_sum {
    int64_t orders, records;
    int64_t expired;       /* orders whose time has passed: see retrying_is_expired */
    int64_t may_be_booked; /* orders */
    struct money_sum value;
    int64_t first_ms, latest_ms; /* when the first and the latest of them began */
    int64_t until_ms; /* when the next one will be given up; 0: not known, or all are expired */

    /* The orders for which the handler has asked for a long wait, and when the first one ends. */
    int64_t postponed, next_attempt_ms;
};

struct retrying_cause {
    struct inbox_cause shown; /* each of its refusals stands for an order */
    struct retrying_sum sum;
    const struct retrying_order *example; /* the oldest, and if possible one that is not expired */
};

/* A zeroed struct is empty. It owns all that it points to. */
struct retrying {
    struct retrying_sum sum;
    ARRAY(struct retrying_cause) causes; /* the largest first */
    size_t cause_count;                  /* with those that were not kept */
    ARRAY(const struct refusal *) orders;
    int64_t conflicts; /* orders that get a 409; none expired */
    int64_t now_ms;    /* at which they were counted */

    /* As in struct inbox. */
    void (*find_common)(void *store, const struct refusal *const *refusals, size_t count,
                        struct selection_values filters, struct common_values *out);
    void *store;

    struct arena arena;
};

/* Counts an order, and copies what it needs. Call retrying_finish after the last one. */
void retrying_add(struct retrying *r, int64_t number, const struct retrying_order *o,
                  int64_t now_ms);
void retrying_finish(struct retrying *r);
void retrying_release(struct retrying *r);

/* That asks the store, and takes some milliseconds. */
void retrying_find_common(const struct retrying *r, const struct retrying_cause *c,
                          struct common_values *out);

/* Returns `row` if it points to one of the causes, and otherwise NULL. */
const struct retrying_cause *retrying_cause_at(const struct retrying *r, const void *row);

/* False for the orders that only wait, and for those of a watcher. No filter selects them. */
bool retrying_has_error(const struct retrying_cause *c);

const struct retrying_order *retrying_copy(const struct retrying_order *o, struct arena *arena);

/* What a search for the order takes: its id, or else the place of its record. */
static inline const char *retrying_name(const struct retrying_order *o)
{
    return o->id ? o->id : o->place;
}
