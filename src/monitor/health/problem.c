#include "monitor/health/problem.h"

#include <sys/param.h>

#include "monitor/health/deferred_orders.h"

struct problem problem_none(int kind)
{
    return (struct problem){.kind = kind, .level = LEVEL_OK};
}

struct problem problem_unjudged(int kind)
{
    return (struct problem){.kind = kind, .level = LEVEL_OK, .is_unjudged = true};
}

struct problem problem_unknown(int kind)
{
    return (struct problem){.kind = kind, .level = LEVEL_UNKNOWN};
}

struct problem problem_blind(int kind)
{
    return (struct problem){.kind = kind, .level = LEVEL_UNKNOWN, .counts = true, .is_blind = true};
}

struct problem problem_alarm(int kind, enum level level, int64_t since_ms)
{
    return (struct problem){
        .kind = kind, .level = level, .counts = level >= LEVEL_WARN, .since_ms = since_ms};
}

struct problem problem_over(int kind, int64_t since_ms, int64_t until_ms)
{
    return (struct problem){
        .kind = kind, .is_over = true, .since_ms = since_ms, .until_ms = until_ms};
}

/* The lag lacks the deferred records, and has finished ones that wait only for their lines. */
static int64_t count_waiting(const struct figures *f)
{
    int64_t count = MAX(f->lag.messages, 0);

    if (f->flow->is_watched) /* its hold is that of only some trackers, and up to a minute old */
        return count + deferred_orders_of(f).records;
    if (f->liveness.hold.records > 0 && f->state < FLOW_STOPPED)
        return f->liveness.hold.records;
    if (f->retries && f->retries->finished < count)
        count -= f->retries->finished;
    return count + deferred_orders_of(f).records;
}

struct problem problem_halt(const struct figures *f, int kind, enum level level, int64_t age_ms)
{
    struct problem p = problem_alarm(kind, level, f->now_ms - age_ms);

    p.is_halt = true;
    p.count = f->services ? 0 : count_waiting(f); /* the lag of a trace keeps no order waiting */
    p.waits = p.count > 0;
    p.is_minimum = p.waits && figures_may_lack_waiting(f);
    return p;
}

struct problem problem_unseen(const struct figures *f, int kind, enum level level, int64_t age_ms)
{
    struct problem p = problem_halt(f, kind, level, age_ms);

    p.is_unseen = f->lag.messages != 0;
    return p;
}

struct problem problem_despite_hole(struct problem found, int kind)
{
    struct problem unknown = problem_unknown(kind);

    if (found.level >= LEVEL_WARN)
        return found;
    unknown.is_unjudged = found.is_unjudged;
    return unknown;
}
