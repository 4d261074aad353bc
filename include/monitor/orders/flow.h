#pragma once

#include <stdint.h>

#include "base/histogram.h"
#include "monitor/orders/life.h"

/* How orders move: when new ones came, and how long each step from one status to the next takes.
 * The order table counts here, and takes a count out again when a late event changes the life of an
 * order. The counts stay when it forgets the order. Pure. */

/* Time zones differ by quarters of an hour, so any reader's hours can be made of these. */
#define FLOW_PERIOD_MS INT64_C(900000)
#define FLOW_PERIODS   864 /* nine days: the last one, the week before it, and a reserve */

/* A zeroed struct is empty. */
struct flow {
    struct {
        int64_t period; /* since 1970 */
        int64_t orders;
    } arrivals[FLOW_PERIODS];
    struct histogram *steps[LIFE_NO_STATUS + 1][LIFE_NO_STATUS + 1]; /* [from][to], or NULL */
};

void flow_release(struct flow *f);

/* Count the first event of an order, or one of its steps. `by` is 1, or -1 to take it out. */
void flow_count_arrival(struct flow *f, int64_t at_ms, int by);
void flow_count_step(struct flow *f, const struct life_stay *from, const struct life_stay *to,
                     int by);

/* How many new orders came in a period, which is a time divided by FLOW_PERIOD_MS. */
int64_t flow_arrivals(const struct flow *f, int64_t period);

/* The median time of a step; -1 if no order has made it. */
int64_t flow_usual_ms(const struct flow *f, int from, int to);
