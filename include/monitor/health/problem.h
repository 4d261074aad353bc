#pragma once

#include <stdint.h>

#include "base/time_units.h"
#include "monitor/health/figures.h"

/* The usual kinds of problems that a rule finds: see alarm.h. Pure. */

/* What is over is still named for so long, for whoever comes later. */
#define PROBLEM_RECENT_MS (15 * MINUTE_MS)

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
