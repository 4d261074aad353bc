#include "tracker/consume/retry.h"

#include <math.h>

#define MAX_GROWTH 1e15 /* far above any delay, and finite: times 0 it is 0 */

static double jittered_ms(const struct retry_policy *p, double delay, int64_t previous_ms,
                          struct rng *rng)
{
    double base = (double)p->initial_delay_ms;
    double top;

    switch (p->jitter) {
    case RETRY_JITTER_EQUAL:
        return delay / 2 + rng_unit(rng) * delay / 2;
    case RETRY_JITTER_FULL:
        return rng_unit(rng) * delay;
    case RETRY_JITTER_PROPORTIONAL:
        return delay * (0.75 + rng_unit(rng) * 0.5);
    case RETRY_JITTER_DECORRELATED:
        top = 3 * fmax(base, (double)previous_ms);
        return base + rng_unit(rng) * (top - base);
    case RETRY_JITTER_NONE:
        return delay;
    }
    return delay;
}

int64_t retry_delay_ms(const struct retry_policy *p, int attempt, int64_t elapsed_ms,
                       int64_t previous_ms, struct rng *rng)
{
    double delay;
    int64_t ms;

    if (attempt >= p->max_attempts)
        return -1;
    delay = (double)p->initial_delay_ms * fmin(pow(p->multiplier, attempt - 1), MAX_GROWTH);
    delay = jittered_ms(p, delay, previous_ms, rng);
    /* The cap comes after the jitter: retry.h says why. */
    ms = delay < (double)p->max_delay_ms ? (int64_t)round(delay) : p->max_delay_ms;
    if (p->max_elapsed_ms > 0 && ms > p->max_elapsed_ms - elapsed_ms)
        return -1;
    return ms;
}
