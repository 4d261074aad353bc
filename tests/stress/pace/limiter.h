#pragma once

#include <stdint.h>

#include "model.h"

/* The ways in which endpoints limit their rate. Each function that takes a request counts it, and
 * returns true if it is accepted. Times count from the start of the run. */

#define LIMITER_LOG_MAX 64

/* Begins zeroed. */
struct limiter {
    int64_t period;   /* its number */
    int count;        /* of the requests in this period */
    int count_before; /* and in the one before */
    bool has_banned;
    double tokens;                    /* that the bucket still has */
    int64_t free_ms[LIMITER_LOG_MAX]; /* a ring of the times when the last requests stop counting */
    int oldest;                       /* in the ring */
};

/* Returns the retry-after that names the end of the period. */
int64_t limiter_rest_ms(const struct model *m, int64_t now_ms);

void limiter_fill_bucket(struct limiter *l, const struct model *m, double passed_ms);

bool limiter_take_from_bucket(struct limiter *l);
bool limiter_take_in_window(struct limiter *l, const struct model *m, int allowed, int64_t now_ms);
bool limiter_take_by_log(struct limiter *l, const struct model *m, int64_t now_ms);
bool limiter_take_like_haproxy(struct limiter *l, const struct model *m, int64_t now_ms);
bool limiter_take_like_nginx(struct limiter *l, const struct model *m, int64_t now_ms);
