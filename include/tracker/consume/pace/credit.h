#pragma once

#include <stddef.h>
#include <stdint.h>

/* An account from which requests are paid, and which their answers fill again. An endpoint that
 * refuses most requests so gets few. The top of pace.c tells the rule. Times are monotonic.
 * Pure. */

/* Begins zeroed. */
struct credit {
    size_t most;     /* credits; 0: requests are free */
    size_t spent;    /* of them */
    int64_t next_ms; /* when all are spent, no request begins before */
};

void credit_set_most(struct credit *c, size_t most);

/* Returns the time from which a request may begin, which is 0 while there is credit. */
static inline int64_t credit_due_ms(const struct credit *c)
{
    return c->most == 0 || c->spent < c->most ? 0 : c->next_ms;
}

/* A request begins. */
void credit_spend(struct credit *c, int64_t now_ms);

/* Returns the credits for which the account had no room. */
size_t credit_earn(struct credit *c, size_t credits);

void credit_drop_all(struct credit *c);

/* The endpoint has asked for a pause. It holds if the credit runs out. */
void credit_pause(struct credit *c, int64_t until_ms);
