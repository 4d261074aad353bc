#pragma once

#include <stdint.h>

/* Spaces attempts evenly, for processor.max_rate. Times are monotonic. Pure. */

/* Set the first member, and zero the rest. */
struct rate {
    int64_t gap_us;  /* between two attempts; 0: there is no limit */
    int64_t next_us; /* no attempt begins before */
    int64_t begun;   /* attempts since rate_begin_period */
};

/* Returns when the next attempt may begin. */
int64_t rate_due_ms(const struct rate *r);

void rate_begin(struct rate *r, int64_t now_ms);

/* The last attempt has made no request after all. */
void rate_take_back(struct rate *r);

/* True if the attempts of the present period have used most of what the rate allows. A backlog is
 * then due to the rate, and not to the handler. */
bool rate_is_used(const struct rate *r, int64_t period_ms, int64_t now_ms);
void rate_begin_period(struct rate *r);
