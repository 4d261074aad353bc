#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/clock.h"

/* How many orders an endpoint gets at once. It begins with a few, and gets more as long as the
 * answers take no longer for it: one that works on one order at a time would only let them wait,
 * until they are too late. TCP Vegas finds the speed of a network in the same way.
 *
 * One that is unavailable for two orders in a row gets none for a while, and longer each time,
 * until an order is answered. */

struct pace {
    size_t max;           /* the user's, 0: any number */
    int64_t timeout_ms;   /* of an attempt; 0: always `max` */
    double limit;         /* now */
    int64_t shortest_ms;  /* that an answer took, 0: unknown */
    int64_t lowered_ms;   /* attempts that began before it say nothing about the limit */
    int64_t slow_ms;      /* attempts that began before it do not raise the limit */
    int refused;          /* answers in a row that wanted no order now */
    int64_t paused_to_ms; /* no attempt begins before */
    int64_t down_ms;      /* since when the endpoint is unavailable, 0: it is available */
    bool is_silent;       /* the last attempt had no answer in time */
    int64_t lost_ms;      /* how long it was unavailable before that */
    bool is_alone;        /* the last refusal may be about its one order only */
    struct backoff delay; /* the last pause for that */
};

void pace_init(struct pace *p, size_t max, int64_t timeout_ms);

/* Returns how many attempts may be in progress, 0 for any number. */
size_t pace_limit(const struct pace *p);

/* An attempt was answered, or had no answer in time (`is_late`). With it, `in_flight` were in
 * progress when it began. `busy_ms` is how long a busy endpoint wants no orders, else 0. */
void pace_answered(struct pace *p, size_t in_flight, int64_t started_ms, int64_t now_ms,
                   bool is_late, int64_t busy_ms);

/* The endpoint was unavailable for an attempt. `is_alone`: this may be about the one order only.
 * Returns how long it waits: then longer than the others, so that another one is tried first. */
int64_t pace_unavailable(struct pace *p, int64_t started_ms, int64_t now_ms, bool is_alone);

/* Returns `now_ms` without the outages of the endpoint, which take no time from any order. */
int64_t pace_clock(const struct pace *p, int64_t now_ms);
