#pragma once

#include <stdint.h>

#include "base/rng.h"
#include "settings/settings.h"

/* The backoff between two attempts of an order. */

/* Returns the delay before the next attempt in milliseconds, or -1 if there is none: max_attempts
 * is reached, or the delay would end after max_elapsed_ms. `attempt` is the number of the failed
 * attempt, counted from 1; `elapsed_ms` is the time since the first failure; `previous_ms` is the
 * delay before this attempt, 0 if there was none. The kinds of jitter are those of "Exponential
 * Backoff And Jitter", AWS Architecture Blog, 2015. Pure. */
int64_t retry_delay_ms(const struct retry_policy *p, int attempt, int64_t elapsed_ms,
                       int64_t previous_ms, struct rng *rng);
