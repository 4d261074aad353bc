#include "monitor/notify/herald.h"

#define HOUR_MS (INT64_C(60) * 60 * 1000)

static bool is_flapping(const struct herald *h, int64_t now_ms)
{
    int64_t oldest_ms = h->announced_ms[h->count % HERALD_FLAPS];

    return h->count >= HERALD_FLAPS && now_ms - oldest_ms < HOUR_MS;
}

/* Since when the verdict has been at `level` or beyond it, seen from the announced level. */
static int64_t reached_ms(const struct herald *h, int level)
{
    return h->crossed_ms[level > (int)h->announced ? level : level + 1];
}

/* The level closest to `found` that has lasted long enough. On the way between OK and WARN the
 * verdict does not pass through UNKNOWN. */
static enum level lasting_level(const struct herald *h, int64_t now_ms)
{
    bool rises = h->found > h->announced;
    int64_t hold_ms = h->hold_ms;

    if (!rises && is_flapping(h, now_ms) && hold_ms < HERALD_CALM_MS)
        hold_ms = HERALD_CALM_MS;
    for (int level = (int)h->found; level != (int)h->announced; level += rises ? -1 : 1) {
        if (level == LEVEL_UNKNOWN && h->found != LEVEL_UNKNOWN)
            continue;
        if (now_ms - reached_ms(h, level) >= hold_ms)
            return (enum level)level;
    }
    return h->announced;
}

bool herald_update(struct herald *h, enum level found, int64_t now_ms, struct announcement *a)
{
    enum level level;
    int64_t changed_ms;

    for (int i = LEVEL_OK; i < LEVELS; i++)
        if (((int)found >= i) != ((int)h->found >= i))
            h->crossed_ms[i] = now_ms;
    h->found = found;
    level = lasting_level(h, now_ms);
    if (level == h->announced)
        return false;

    changed_ms = reached_ms(h, (int)level);
    *a = (struct announcement){.level = level,
                               .previous = h->announced,
                               .previous_ms = h->count ? changed_ms - h->changed_ms : -1};
    h->announced = level;
    h->changed_ms = changed_ms;
    h->announced_ms[h->count++ % HERALD_FLAPS] = now_ms;
    a->is_flapping = is_flapping(h, now_ms);
    return true;
}
