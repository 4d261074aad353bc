#include "monitor/health/problem.h"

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

struct problem problem_halt(const struct figures *f, int kind, enum level level, int64_t age_ms)
{
    struct problem p = problem_alarm(kind, level, f->now_ms - age_ms);

    p.is_halt = true;
    /* The lag of a trace keeps no order waiting. */
    if (f->lag.messages > 0 && !f->services) {
        p.waits = true;
        p.count = f->lag.messages;
        if (f->retries && f->retries->finished < p.count)
            p.count -= f->retries->finished;
        p.is_minimum = figures_may_lack_waiting(f);
    }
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
