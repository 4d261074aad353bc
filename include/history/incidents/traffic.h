#pragma once

#include <stdint.h>

#include "history/summary/calendar.h"
#include "history/summary/order_summary.h"

/* The traffic of a shop: how many orders began, reached each step and failed in each slot of five
 * minutes. The store fills it, and incidents_find reads it. Slots count from `first_slot`, and a
 * stretch [from, to) leaves out `to`. Pure. */

#define SLOT_MS    INT64_C(300000)
#define HOUR_SLOTS 12
#define DAY_SLOTS  288
#define WEEK_SLOTS (7 * DAY_SLOTS)

/* One number for each slot. It is known only in [from, to). */
struct series {
    int64_t *sums; /* of all slots before each one, once traffic_finish has run */
    int from, to;
};

static inline int64_t series_between(const struct series *s, int from, int to)
{
    return s->sums[to > 0 ? to : 0] - s->sums[from > 0 ? from : 0];
}

struct stretch {
    int from, to;
};
struct stretches {
    struct stretch *items;
    size_t count, capacity;
};

static inline bool stretches_overlap(const struct stretches *all, int from, int to)
{
    ARRAY_EACH (s, all)
        if (from < s->to && to > s->from)
            return true;
    return false;
}

/* True if a stretch of more than a day overlaps [from, to). A shorter stretch cannot move the
 * median of several days. */
bool stretches_span_days(const struct stretches *all, int from, int to);

struct traffic_status {
    int row; /* in the summary of the orders */

    /* A step counts an order when it reaches the step. A failed status counts it when it began. */
    struct series orders;
    struct series
        delays; /* of a failed status: the seconds from these beginnings to the failures */
};

struct traffic {
    const struct order_summary *summary; /* borrowed */
    int64_t first_slot;                  /* since 1970 */
    int slots;
    int64_t until_ms; /* it lies in the last slot */

    struct series new_orders;
    ARRAY(struct traffic_status) steps, failures;
    struct series uncovered; /* 1 for a time that the journals do not cover */
    struct series left_out;  /* 1 for such a time, and for a holiday */
    int16_t *offsets;        /* of the local clock from UTC, in slots */
    struct arena arena;
};

/* Up to when the journals have all that happened. */
struct known_until {
    int64_t until_ms;
    bool is_behind;  /* a backlog is being read, so one topic may be further than another */
    bool is_current; /* it is about the present, and not behind */
};

/* The traffic for people, in periods of ARRIVAL_PERIOD_MS. free(periods.items) releases it. */
struct chart_period {
    int64_t orders, failed, refused;
};
struct traffic_chart {
    int64_t from_ms;
    ARRAY(struct chart_period) periods;
};

/* Begins with the slot of `from_ms`, and leaves out the holidays. */
void traffic_init(struct traffic *t, const struct order_summary *summary, int64_t from_ms,
                  int64_t until_ms, const struct calendar *calendar);
void traffic_release(struct traffic *t);

/* Returns a series of zeros that is known in all slots. */
struct series traffic_new_series(struct traffic *t);

/* Adds to a slot, which counts from 1970 here. Slots outside the traffic are ignored. */
void traffic_add(const struct traffic *t, struct series *s, int64_t slot, int64_t count);
void traffic_leave_out(struct traffic *t, int64_t from_ms, int64_t to_ms);

/* If no new order came for more than a day before `until_ms`, leaves out that pause. */
void traffic_leave_out_pause(struct traffic *t, int64_t until_ms);

/* Call it after the last count. A step is then known from its first order on. */
void traffic_finish(struct traffic *t);

/* The slot of a time, or the nearest one from 0 to `slots`. */
int traffic_slot(const struct traffic *t, int64_t ms);

static inline int64_t traffic_ms(const struct traffic *t, int slot)
{
    return (t->first_slot + slot) * SLOT_MS;
}

/* The slot with the same local time so many days earlier. It may lie outside the traffic. */
int traffic_days_before(const struct traffic *t, int slot, int days);

/* True if the series is known in the whole stretch, and nothing in it is left out. */
static inline bool traffic_knows(const struct traffic *t, const struct series *s, int from, int to)
{
    return from >= s->from && to <= s->to && series_between(&t->left_out, from, to) == 0;
}

static inline bool traffic_is_holiday(const struct traffic *t, int slot)
{
    return series_between(&t->left_out, slot, slot + 1) >
           series_between(&t->uncovered, slot, slot + 1);
}

/* Ends a series with its last order, since the journals may lack the later ones. */
void series_end_at_last(struct series *s);

/* Sorts the values, and returns the lower one of the middle; 0 if there are none. */
double traffic_median(double *values, int count);
