#include "monitor/health/known_until.h"

#include <sys/param.h>

#include "base/time_units.h"

#define PRESENT_MS (5 * MINUTE_MS)

static struct known_until of_tracker(const struct figures *t)
{
    struct known_until h = {.until_ms = t->liveness.complete_ms,
                            .is_behind = t->liveness.reads_backlog};

    h.is_current = !h.is_behind && t->state < FLOW_STOPPED && !t->is_catching_up &&
                   t->now_ms - h.until_ms < MAX(PRESENT_MS, 2 * t->log_interval_ms);
    return h;
}

/* The partitions of a tracker that has ended have moved to the others, and one that stands by has
 * none. */
static bool has_work(const struct figures *t)
{
    return t->state < FLOW_STOPPED && !t->flow->log.metrics.has_no_partition;
}

struct known_until known_until_of(const struct figures *f)
{
    struct known_until working = {.until_ms = INT64_MAX, .is_current = true};
    struct known_until latest = {0};
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        struct known_until own = of_tracker(t);

        if (own.until_ms >= latest.until_ms)
            latest = own;
        if (!has_work(t))
            continue;
        working.until_ms = MIN(working.until_ms, own.until_ms);
        working.is_behind |= own.is_behind;
        working.is_current &= own.is_current;
    }
    return working.until_ms == INT64_MAX ? latest : working;
}
