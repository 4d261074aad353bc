#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/time_units.h"
#include "monitor/health/figures.h"

/* What a rule finds, as a value without any text. A rule that finds nothing wrong returns one too,
 * with LEVEL_OK, whose kind says why all is well. Pure. */

/* What is over is still named for so long, for whoever comes later. */
#define PROBLEM_RECENT_MS (15 * MINUTE_MS)

struct problem {
    int kind; /* each rule has an enum of its own */
    enum level level;
    bool counts;        /* for the verdict */
    enum level at_once; /* up to this level the verdict rises without delay: struct verdict */

    int64_t since_ms; /* wall clock; 0: unknown */
    int64_t until_ms; /* if it is over; else 0 */
    int64_t ends_ms;  /* if a person has planned its end; else 0 */
    int64_t count;    /* the orders concerned */
    bool is_halt;     /* it keeps orders from being handled */
    bool waits;       /* they wait since then */
    bool is_minimum;  /* there may be more of them */
    bool is_of_group; /* each tracker of the consumer group counts the same ones */
    int64_t records;  /* another number, if the words of the kind name one */

    /* As in struct health_finding. */
    bool is_unseen, is_over, is_symptom, is_repeat, is_unjudged, is_absent, is_blind;

    /* It has spread from a part of the shop to more of it. The chat gets one message about that. */
    bool has_widened;

    /* From this time on, its rule may leave it out although it goes on. 0: never. */
    int64_t reported_until_ms;

    /* What it is about. The kind says which of these are set. They point into the figures. */
    const struct service *service;
    const struct inbox_cause *cause;
    const struct refusal *refusal;
    const struct late_booking *booking;
    int64_t more_bookings;
    const struct incident *incident;
    const struct status_summary *status;
    double value, limit;
};

struct problem problem_none(int kind);

/* It raises no alarm, but it has not passed either: there was nothing to judge by. */
struct problem problem_unjudged(int kind);

/* The first leaves the verdict to the other rules. With the second it is at least UNKNOWN. */
struct problem problem_unknown(int kind);
struct problem problem_blind(int kind);

/* With LEVEL_OK, it is only a remark. */
struct problem problem_alarm(int kind, enum level level, int64_t since_ms);

/* Nothing is left to do about it, so it is OK, and a note names it. */
struct problem problem_over(int kind, int64_t since_ms, int64_t until_ms);

/* An alarm because of which orders have waited for `age_ms`. */
struct problem problem_halt(const struct figures *f, int kind, enum level level, int64_t age_ms);

/* The same if the monitor has been unable to see for so long whether they get on. */
struct problem problem_unseen(const struct figures *f, int kind, enum level level, int64_t age_ms);

/* For a rule that a hole in the history concerns: only an alarm remains certain. Otherwise it
 * returns a problem of this kind with LEVEL_UNKNOWN. */
struct problem problem_despite_hole(struct problem found, int kind);

/* The rule is not for this kind of tracker, or has nothing to be judged. */
#define PROBLEM_ABSENT ((struct problem){.is_absent = true})

static inline bool period_is_recent(const struct period *p, int64_t now_ms)
{
    return p->last_ms > 0 && now_ms - p->last_ms < PROBLEM_RECENT_MS;
}
