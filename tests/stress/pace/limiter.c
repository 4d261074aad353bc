#include "limiter.h"

#include <assert.h>
#include <math.h>

static int64_t period_ms(const struct model *m)
{
    return (int64_t)m->period_s * 1000;
}

static int64_t left_ms(const struct model *m, int64_t now_ms)
{
    return period_ms(m) - now_ms % period_ms(m);
}

static void count_request(struct limiter *l, const struct model *m, int64_t now_ms)
{
    int64_t period = now_ms / period_ms(m);

    if (period != l->period) {
        l->count_before = period == l->period + 1 ? l->count : 0;
        l->count = 0;
        l->period = period;
    }
    l->count++;
}

int64_t limiter_rest_ms(const struct model *m, int64_t now_ms)
{
    return (left_ms(m, now_ms) / 1000 + 1) * 1000;
}

void limiter_fill_bucket(struct limiter *l, const struct model *m, double passed_ms)
{
    l->tokens = fmin(l->tokens + passed_ms * m->n / 1000, m->n);
}

bool limiter_take_from_bucket(struct limiter *l)
{
    if (l->tokens < 1)
        return false;
    l->tokens--;
    return true;
}

bool limiter_take_in_window(struct limiter *l, const struct model *m, int allowed, int64_t now_ms)
{
    count_request(l, m, now_ms);
    if (m->ban_after > 0 && l->count > allowed + m->ban_after)
        l->has_banned = true;
    return !l->has_banned && l->count <= allowed;
}

bool limiter_take_by_log(struct limiter *l, const struct model *m, int64_t now_ms)
{
    bool is_free = l->free_ms[l->oldest] <= now_ms;

    assert(m->n <= LIMITER_LOG_MAX);
    l->free_ms[l->oldest] = now_ms + period_ms(m);
    l->oldest = (l->oldest + 1) % (int)m->n;
    return is_free;
}

bool limiter_take_like_haproxy(struct limiter *l, const struct model *m, int64_t now_ms)
{
    count_request(l, m, now_ms);
    return l->count + l->count_before * left_ms(m, now_ms) / period_ms(m) <= (int64_t)m->n;
}

bool limiter_take_like_nginx(struct limiter *l, const struct model *m, int64_t now_ms)
{
    if (now_ms < l->free_ms[0])
        return false;
    l->free_ms[0] = now_ms + (int64_t)(1000 / m->n);
    return true;
}
