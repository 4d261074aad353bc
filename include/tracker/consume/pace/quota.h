#pragma once

#include <stddef.h>
#include <stdint.h>

/* Is an endpoint's request to wait meant for all orders, or only for those that got it? The top of
 * pace.c tells the rule. Times are monotonic. Pure. */

struct quota_attempt {
    bool is_repeat;
    int64_t started_ms;
};

/* The requests to wait that came in a row, and the pauses that they have caused. */
struct quota_run {
    size_t refusals;
    int64_t since_ms;     /* when the first of these attempts began */
    bool is_lasting;      /* another one began at least a second later */
    int64_t half_ms;      /* when half of its wait is over */
    int64_t paused_to_ms; /* no repeat begins before; 0: there was no pause */
    int64_t trial_ms;     /* no first attempt begins before */
    int64_t gap_ms;       /* between the next refused trial and the one after it */
};

struct quota {
    size_t patience; /* so many refusals in a row begin a pause */
    struct quota_run run;
};

void quota_init(struct quota *q);

/* True from the start of a pause until an order gets through, which may be after several pauses. */
bool quota_is_used_up(const struct quota *q);

/* True if orders get through again, and it was the waiting that helped, not the choice of them. */
bool quota_is_for_all(const struct quota *q);

/* Returns the time from which an attempt may begin, which is 0 while the quota is not used up. */
static inline int64_t quota_due_ms(const struct quota *q, bool is_repeat)
{
    return is_repeat ? q->run.paused_to_ms : q->run.trial_ms;
}

/* The endpoint has refused the attempt, and asks for a wait. */
void quota_note_refusal(struct quota *q, const struct quota_attempt *a, int64_t wait_ms,
                        int64_t now_ms);

/* The attempt was not refused, whatever became of its order. */
void quota_note_passed(struct quota *q, const struct quota_attempt *a);
