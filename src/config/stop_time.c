#include "config/stop_time.h"

#include <sys/param.h>

constexpr int64_t OUTCOME_MS = 2000;
constexpr int64_t DEFAULT_MIN_MS = 10000;

/* The units and manifests in deploy/ wait 40 s. With this limit, the journal is also complete
 * within the 30 s that Kubernetes allows by default. */
constexpr int64_t DEFAULT_MAX_MS = 27000;

int64_t stop_time_needed_ms(int64_t timeout_ms)
{
    return timeout_ms + OUTCOME_MS;
}

int64_t stop_time_default_ms(int64_t timeout_ms)
{
    return MIN(MAX(stop_time_needed_ms(timeout_ms), DEFAULT_MIN_MS), DEFAULT_MAX_MS);
}
