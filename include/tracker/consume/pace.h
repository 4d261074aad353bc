#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/clock.h"
#include "tracker/consume/overload.h"

/* How many orders an endpoint gets at once. It begins with a few, and gets more as long as the
 * answers take no longer for it: one that works on one order at a time would only let them wait,
 * until they are too late. TCP Vegas finds the speed of a network in the same way.
 *
 * One that is unavailable for two orders in a row gets none for a while, and longer each time,
 * until an order is answered. One that fails under load gets fewer, too: see overload.h. */

struct pace {
    size_t max;            /* the user's, 0: any number */
    int64_t timeout_ms;    /* of an attempt; 0: always `max` */
    double limit;          /* now */
    int64_t shortest_ms;   /* that an answer took, 0: unknown */
    int64_t answered_ms;   /* when the last answer came, 0: none has */
    double gap_ms;         /* between two answers, while the endpoint has orders */
    int64_t lowered_ms;    /* attempts that began before it say nothing about the limit */
    int64_t slow_ms;       /* attempts that began before it do not raise the limit */
    int refused;           /* answers in a row that wanted no order now */
    int64_t paused_to_ms;  /* no attempt begins before */
    int64_t down_ms;       /* since when the endpoint is unavailable, 0: it is available */
    bool is_silent;        /* the last attempt had no answer in time */
    int64_t lost_ms;       /* how long it was unavailable before that */
    bool is_alone;         /* the last refusal may be about its one order only */
    struct backoff delay;  /* the last pause for that */
    bool is_pause_in_vain; /* a busy endpoint has accepted no order since its last pause began */
    int64_t untried_to_ms; /* see pace_prefers_untried */
    struct overload overload;
};

void pace_init(struct pace *p, size_t max, int64_t timeout_ms);

/* Returns how many attempts may be in progress, 0 for any number. */
size_t pace_limit(const struct pace *p);

/* An attempt that was answered, or had no answer in time. */
struct pace_answer {
    size_t in_flight; /* attempts in progress when it began, with itself */
    int64_t started_ms;
    bool is_late;      /* no answer came in time */
    bool is_served;    /* the order was processed or rejected */
    bool has_failed;   /* with an error that does not say why: the load may be the cause */
    int64_t busy_ms;   /* how long a busy endpoint wants no orders, else 0 */
    bool is_pause_cut; /* it wanted more than that, so it will refuse the next order, too */
};

void pace_answered(struct pace *p, const struct pace_answer *a, int64_t now_ms);

/* True if orders that have not failed go first. Usually the oldest ones do, so that none starves.
 * But if the endpoint is unavailable, or a whole pause was in vain, these may be the cause. */
bool pace_prefers_untried(const struct pace *p, int64_t now_ms);

/* The endpoint was unavailable for an attempt. `is_alone`: this may be about the one order only.
 * Returns how long it waits: then longer than the others, so that another one is tried first. */
int64_t pace_unavailable(struct pace *p, int64_t started_ms, int64_t now_ms, bool is_alone);

/* Returns `now_ms` without the time in which the endpoint was unavailable: that is not taken from
 * the time of any order. */
int64_t pace_clock(const struct pace *p, int64_t now_ms);
