#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/health/figures.h"

/* Decides when a change of the verdict is worth a message. Pure.
 *
 * A worse level is announced when the verdict has been at that level or worse for `hold_ms`, and a
 * better one when the verdict has been no worse for as long. So a verdict that alternates between
 * WARN and CRIT is announced as WARN.
 *
 * A verdict that has been announced HERALD_FLAPS times within an hour is flapping. Then a better
 * level must last for HERALD_CALM_MS. A worse level is never held back for longer. */

#define HERALD_FLAPS   4
#define HERALD_CALM_MS (INT64_C(15) * 60 * 1000)

/* Set `hold_ms` in a zeroed struct. It begins with OK, so a healthy start is no news. */
struct herald {
    int64_t hold_ms;
    enum level announced;
    enum level found;                   /* the latest level */
    int64_t crossed_ms[LEVELS];         /* when `found` last rose to this level, or fell below it */
    int64_t changed_ms;                 /* when the announced level began */
    int64_t announced_ms[HERALD_FLAPS]; /* a ring with the times of the last announcements */
    uint64_t count;                     /* of all announcements */
};

struct announcement {
    enum level level;
    enum level previous;
    int64_t previous_ms; /* how long that lasted; -1: since the monitor started */
    bool is_flapping;
};

/* Call it with each new level and a monotonic time. Returns true and fills `a` if there is news. */
bool herald_update(struct herald *h, enum level found, int64_t now_ms, struct announcement *a);
