#include "tracker/consume/pace/rate.h"

#include <sys/param.h>

#define TICK_US      999 /* by so much may a clock of milliseconds miss the time */
#define USED_PERCENT 70

int64_t rate_due_ms(const struct rate *r)
{
    return (r->next_us + TICK_US) / 1000;
}

/* The flow wakes up a little late, so the next attempt may make up for a tenth of a gap. More would
 * be a burst, which a strict limiter refuses. */
void rate_begin(struct rate *r, int64_t now_ms)
{
    int64_t late_us = now_ms * 1000 - r->next_us;
    bool was_idle = late_us > r->gap_us + TICK_US;
    int64_t slack_us = was_idle ? 0 : MAX(r->gap_us / 10, TICK_US);

    if (r->gap_us == 0)
        return;
    r->next_us = now_ms * 1000 - MIN(late_us, slack_us) + r->gap_us;
    r->begun++;
}

void rate_take_back(struct rate *r)
{
    r->next_us -= r->gap_us;
    r->begun -= r->begun > 0;
}

/* A gap may be longer than the period, so one that is still running counts, too. */
bool rate_is_used(const struct rate *r, int64_t period_ms, int64_t now_ms)
{
    int64_t gaps = MAX(r->begun, now_ms < rate_due_ms(r));

    return gaps > 0 && gaps * r->gap_us / 1000 >= period_ms * USED_PERCENT / 100;
}

void rate_begin_period(struct rate *r)
{
    r->begun = 0;
}
