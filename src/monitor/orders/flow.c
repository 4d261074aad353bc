#include "monitor/orders/flow.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void flow_release(struct flow *f)
{
    for (int from = 0; from <= LIFE_NO_STATUS; from++)
        for (int to = 0; to <= LIFE_NO_STATUS; to++)
            free(f->steps[from][to]);
    memset(f, 0, sizeof(*f));
}

void flow_count_arrival(struct flow *f, int64_t at_ms, int by)
{
    int64_t period = at_ms / FLOW_PERIOD_MS;
    int64_t slot = period % FLOW_PERIODS;

    if (at_ms < 0 || period < f->arrivals[slot].period)
        return;
    if (period > f->arrivals[slot].period)
        f->arrivals[slot].orders = 0;
    f->arrivals[slot].period = period;
    f->arrivals[slot].orders += by;
}

void flow_count_step(struct flow *f, const struct life_stay *from, const struct life_stay *to,
                     int by)
{
    struct histogram **times = &f->steps[from->status][to->status];

    if (!*times)
        *times = mem_alloc(sizeof(**times));
    histogram_change(*times, to->since_ms - from->since_ms, by);
}

int64_t flow_arrivals(const struct flow *f, int64_t period)
{
    int64_t slot = period % FLOW_PERIODS;

    return period >= 0 && f->arrivals[slot].period == period ? f->arrivals[slot].orders : 0;
}

int64_t flow_usual_ms(const struct flow *f, int from, int to)
{
    return f->steps[from][to] ? histogram_median(f->steps[from][to]) : -1;
}
