#include "monitor/counts/delay.h"

#include <stddef.h>
#include <sys/param.h>

#include "base/time_units.h"

#define IDLE_MAX 15 /* so many minutes without any order end a delay, too */

void delays_count(struct delays *d, int64_t made_ms, int64_t done_ms, bool is_late)
{
    int64_t minute = done_ms / MINUTE_MS;
    struct delay_minute *m = &d->minutes[(uint64_t)minute % DELAY_MINUTES];

    if (m->minute < minute)
        *m = (struct delay_minute){.minute = minute};
    if (m->minute != minute)
        return;
    m->orders++;
    if (!is_late)
        return;
    m->first_ms = m->late ? MIN(m->first_ms, made_ms) : made_ms;
    m->last_ms = m->late ? MAX(m->last_ms, made_ms) : made_ms;
    m->late++;
}

/* Returns NULL if no order was done in this minute. */
static const struct delay_minute *find_minute(const struct delays *d, int64_t minute)
{
    const struct delay_minute *m = &d->minutes[(uint64_t)minute % DELAY_MINUTES];

    return m->minute == minute && m->orders > 0 ? m : NULL;
}

static bool is_slow(const struct delay_minute *m)
{
    return (uint64_t)m->late * 100 > m->orders;
}

/* Goes back from the slow minute `*minute` to the start of its delay, and leaves `*minute` at the
 * first slow minute. */
static struct delay follow_back(const struct delays *d, int64_t *minute)
{
    struct delay delay = {.first_ms = INT64_MAX};

    for (int64_t at = *minute; at >= *minute - IDLE_MAX; at--) {
        const struct delay_minute *m = find_minute(d, at);

        if (!m)
            continue;
        if (!is_slow(m)) { /* a single order may have been retried since long before */
            delay.first_ms = MAX(delay.first_ms, MIN(at * MINUTE_MS, delay.last_ms));
            break;
        }
        delay.first_ms = MIN(delay.first_ms, m->first_ms);
        delay.last_ms = MAX(delay.last_ms, m->last_ms);
        *minute = at;
    }
    return delay;
}

struct delay delays_latest(const struct delays *d, int64_t now_ms, int64_t min_ms)
{
    int64_t now = now_ms / MINUTE_MS;

    for (int64_t minute = now; minute > now - DELAY_MINUTES; minute--) {
        const struct delay_minute *m = find_minute(d, minute);
        struct delay delay;

        if (!m || !is_slow(m))
            continue;
        delay = follow_back(d, &minute);
        if (delay.last_ms - delay.first_ms >= min_ms)
            return delay;
    }
    return (struct delay){0};
}
