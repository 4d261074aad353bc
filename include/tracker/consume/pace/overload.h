#pragma once

#include <stddef.h>
#include <stdint.h>

/* Does the handler fail only because it gets too many orders at once? A service with five database
 * connections answers the sixth order with an error, and quickly, so its speed does not show it.
 *
 * The tracker finds out by trying. When four attempts fail or 16 are refused, with few successes
 * between them, it sends at most half as many at once, and so on. If the failures end, it keeps
 * that ceiling for ten seconds, and then raises it again. If an order fails even alone, the load is
 * not the cause: the ceiling is lifted, and failures are ignored here for ten seconds. Pure. */

enum overload_sign { OVERLOAD_SUCCESS, OVERLOAD_REFUSAL, OVERLOAD_FAILURE };

/* Begins zeroed. */
struct overload {
    size_t ceiling;          /* max. attempts in progress; 0: none */
    int64_t raise_ms;        /* the ceiling is not raised before */
    int64_t ignore_until_ms; /* failures before it are not due to the load */
    int pressure;            /* failures raise it, and successes lower it */
    size_t lowest_failure;   /* the fewest attempts in progress with which one of them began */
};

/* An attempt was answered. With it, `in_flight` were in progress when it began. Without
 * the ceiling, `limit` would be allowed; 0 means any number. */
void overload_note(struct overload *o, enum overload_sign sign, size_t in_flight, size_t limit,
                   int64_t now_ms);
