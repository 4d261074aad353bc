#include "tracker/consume/pace.h"

#include <sys/param.h>

#define FIRST      4
#define SMALL_STEP (1.0 / 256) /* if one more may be too late */
#define ASIDE_MS   200         /* so much later than others is a refused order tried again */
#define ALONE_MS   5000        /* the longest pause because of one that may be to blame */

void pace_init(struct pace *p, size_t max, int64_t timeout_ms)
{
    *p = (struct pace){.max = max, .timeout_ms = timeout_ms, .limit = FIRST};
}

static size_t limit_by_speed(const struct pace *p)
{
    return p->timeout_ms == 0 || (size_t)p->limit >= p->max ? p->max : (size_t)p->limit;
}

size_t pace_limit(const struct pace *p)
{
    size_t limit = limit_by_speed(p);
    size_t ceiling = p->overload.ceiling;

    return ceiling > 0 && (limit == 0 || ceiling < limit) ? ceiling : limit;
}

bool pace_prefers_untried(const struct pace *p, int64_t now_ms)
{
    return p->down_ms > 0 || now_ms < p->untried_to_ms;
}

static void lower(struct pace *p, double share, int64_t now_ms)
{
    p->limit = MAX(p->limit * share, 1);
    p->lowered_ms = now_ms;
}

/* One order that is not wanted now may be a matter of that order. */
static void pause_if_busy(struct pace *p, const struct pace_answer *a, int64_t now_ms)
{
    if (a->busy_ms == 0) {
        p->refused = 0;
        p->is_pause_in_vain = false;
        return;
    }
    if (++p->refused == 1)
        return;
    if (now_ms >= p->paused_to_ms) { /* a new pause begins */
        p->untried_to_ms = p->is_pause_in_vain ? now_ms + 2 * a->busy_ms : 0;
        p->is_pause_in_vain = !a->is_pause_cut;
    }
    p->paused_to_ms = MAX(p->paused_to_ms, now_ms + a->busy_ms);
}

/* Raises the limit up to twofold, if answers are in time even if the orders wait for each other. */
static void raise_limit(struct pace *p, int64_t took_ms)
{
    double times = took_ms > 0 ? 0.8 * (double)p->timeout_ms / (double)took_ms : 2;
    double limit = p->limit * MIN(times, 2);

    p->limit = limit >= p->limit + 1 ? limit : p->limit + SMALL_STEP;
}

/* A short gap proves that the endpoint can answer so often, but a long one may be chance. */
static void note_gap(struct pace *p, int64_t took_ms, int64_t now_ms)
{
    double gap_ms = (double)MIN(now_ms - p->answered_ms, took_ms);

    if (p->answered_ms == 0 || gap_ms < p->gap_ms)
        p->gap_ms = gap_ms;
    else
        p->gap_ms += (gap_ms - p->gap_ms) / 8;
    p->answered_ms = now_ms;
}

static bool is_slow(const struct pace *p, int64_t ms)
{
    return ms > MAX(2 * p->shortest_ms, p->timeout_ms / 8);
}

/* One quick answer is not enough. Where threads share a lock, the newest request often gets it
 * first, while the others wait. The gaps show how long all of them take. */
static bool may_raise_limit(const struct pace *p, const struct pace_answer *a)
{
    if (a->started_ms < p->slow_ms || a->in_flight < (size_t)p->limit)
        return false;
    return p->limit < (double)p->max && !is_slow(p, (int64_t)(p->limit * p->gap_ms));
}

void pace_answered(struct pace *p, const struct pace_answer *a, int64_t now_ms)
{
    int64_t took_ms = now_ms - a->started_ms;

    if (p->timeout_ms > 0 && !a->is_late)
        note_gap(p, took_ms, now_ms);
    p->is_silent = a->is_late;
    pause_if_busy(p, a, now_ms);
    if (a->is_served || (a->has_failed && !a->is_late))
        overload_note(&p->overload, a->has_failed, a->in_flight, limit_by_speed(p), now_ms);
    if (a->started_ms < p->lowered_ms)
        return;
    p->lost_ms = now_ms - pace_clock(p, now_ms);
    p->down_ms = p->delay.ms = 0;
    if (p->timeout_ms == 0)
        return;
    if (a->is_late || a->busy_ms > 0) {
        lower(p, a->is_late ? 0.5 : 0.8, now_ms);
        return;
    }
    if (p->shortest_ms == 0 || took_ms < p->shortest_ms || p->limit < 2)
        p->shortest_ms = took_ms;
    /* If it took twice as long, half as many are sent. */
    if (took_ms > MAX(4 * p->shortest_ms, p->timeout_ms / 4))
        lower(p, 0.2 * (double)p->timeout_ms / (double)took_ms, now_ms);
    if (is_slow(p, took_ms))
        p->slow_ms = now_ms;
    else if (may_raise_limit(p, a))
        raise_limit(p, took_ms);
}

int64_t pace_unavailable(struct pace *p, int64_t started_ms, int64_t now_ms, bool is_alone)
{
    p->is_alone = is_alone;
    p->delay.max_ms = is_alone ? ALONE_MS : 0;
    if (started_ms > p->lowered_ms && ++p->refused > 1) {
        lower(p, 0, now_ms);
        p->down_ms = p->down_ms ? p->down_ms : now_ms;
        backoff_next(&p->delay);
        p->paused_to_ms = MAX(p->paused_to_ms, now_ms + p->delay.ms);
    }
    return p->delay.ms + (is_alone ? ASIDE_MS : 0);
}

int64_t pace_clock(const struct pace *p, int64_t now_ms)
{
    return (p->down_ms ? p->down_ms : now_ms) - p->lost_ms;
}
