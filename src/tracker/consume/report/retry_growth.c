#include "tracker/consume/report/retry_growth.h"

#include "base/time_units.h"

#define PATIENCE_MS (2 * MINUTE_MS)

static bool has_grown(const struct retry_growth *g)
{
    return g->deferred - g->excused >= RETRY_GROWTH_MIN;
}

/* The time for which a partition was quiet must not make an alarm of a short failure. */
static bool ends_quiet_time(const struct retry_growth *g, int64_t deferred)
{
    if (deferred <= g->deferred || has_grown(g))
        return false;
    return g->deferred == 0 || g->waited_ms >= PATIENCE_MS;
}

bool retry_growth_shows_finish(const struct retry_growth *g, int64_t position, int64_t deferred)
{
    return g->since_ms > 0 && position - deferred > g->position - g->deferred;
}

void retry_growth_restart(struct retry_growth *g, const struct retry_sight *sight)
{
    *g = (struct retry_growth){.since_ms = sight->now_ms,
                               .position = sight->position,
                               .deferred = sight->deferred,
                               .excused = sight->deferred};
}

void retry_growth_note(struct retry_growth *g, const struct retry_sight *sight)
{
    if (g->since_ms == 0 || sight->position < g->position) {
        retry_growth_restart(g, sight);
        g->excused -= sight->last_deferred;
        return;
    }
    if (ends_quiet_time(g, sight->deferred)) {
        g->since_ms = sight->now_ms;
        g->waited_ms = 0;
    } else {
        g->waited_ms += sight->passed_ms;
    }
    g->position = sight->position;
    g->deferred = sight->deferred;
}

bool retry_growth_is_alarming(const struct retry_growth *g)
{
    return has_grown(g) && g->waited_ms >= PATIENCE_MS;
}

bool retry_growth_is_undecided(const struct retry_growth *g)
{
    return g->deferred >= RETRY_GROWTH_MIN && g->waited_ms < PATIENCE_MS;
}
