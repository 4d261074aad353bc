#include "tracker/consume/pace/overload.h"

#include <sys/param.h>

#define HOLD_MS 10000

/* A success lowers the pressure by 1. So a few bad orders among many good ones never add up. */
#define REFUSAL_PRESSURE 1
#define FAILURE_PRESSURE 4
#define MAX_PRESSURE     (4 * FAILURE_PRESSURE)

static void note_success(struct overload *o, size_t in_flight, size_t limit, int64_t now_ms)
{
    if (o->pressure > 0)
        o->pressure--;
    if (o->ceiling == 0 || in_flight < o->ceiling || now_ms < o->raise_ms)
        return;
    o->ceiling *= 2;
    if (limit > 0 && o->ceiling > limit)
        o->ceiling = 0;
}

static void note_failure(struct overload *o, int pressure, size_t in_flight, size_t limit,
                         int64_t now_ms)
{
    size_t allowed = o->ceiling > 0 ? o->ceiling : MAX(limit, in_flight);

    if (o->ceiling == 1)
        *o = (struct overload){.ignore_until_ms = now_ms + HOLD_MS};
    if (in_flight < 2 || now_ms < o->ignore_until_ms)
        return;
    o->lowest_failure = o->pressure > 0 ? MIN(o->lowest_failure, in_flight) : in_flight;
    o->pressure += pressure;
    if (o->pressure >= MAX_PRESSURE)
        *o = (struct overload){.ceiling = MIN(allowed / 2, o->lowest_failure - 1),
                               .raise_ms = now_ms + HOLD_MS};
}

void overload_note(struct overload *o, enum overload_sign sign, size_t in_flight, size_t limit,
                   int64_t now_ms)
{
    if (o->ceiling > 0 && in_flight > o->ceiling)
        return; /* it began before the ceiling was lowered */
    if (sign == OVERLOAD_FAILURE)
        note_failure(o, FAILURE_PRESSURE, in_flight, limit, now_ms);
    else if (sign == OVERLOAD_REFUSAL)
        note_failure(o, REFUSAL_PRESSURE, in_flight, limit, now_ms);
    else
        note_success(o, in_flight, limit, now_ms);
}
