#include "base/clock.h"

#include <time.h>

static int64_t read_ms(clockid_t id)
{
    struct timespec ts;

    clock_gettime(id, &ts);
    return (int64_t)ts.tv_sec * 1000 + ts.tv_nsec / 1000000;
}

static int64_t system_wall_ms(void *)
{
    return read_ms(CLOCK_REALTIME);
}

static int64_t system_mono_ms(void *)
{
    return read_ms(CLOCK_MONOTONIC);
}

const struct clock *clock_system(void)
{
    static const struct clock system_clock = {.wall_ms = system_wall_ms, .mono_ms = system_mono_ms};

    return &system_clock;
}

int64_t clock_wall_ms(const struct clock *c)
{
    return c->wall_ms(c->self);
}

int64_t clock_mono_ms(const struct clock *c)
{
    return c->mono_ms(c->self);
}

int64_t clock_now_ms(void)
{
    return clock_mono_ms(clock_system());
}

int clock_utc_offset(int64_t wall_ms)
{
    time_t at = (time_t)(wall_ms / 1000);
    struct tm local;

    return localtime_r(&at, &local) ? (int)local.tm_gmtoff : 0;
}

void clock_init_cond(pthread_cond_t *cond)
{
    pthread_condattr_t attr;

    pthread_condattr_init(&attr);
    pthread_condattr_setclock(&attr, CLOCK_MONOTONIC);
    pthread_cond_init(cond, &attr);
    pthread_condattr_destroy(&attr);
}

/* A condition waits by the system's clock only, so `until_ms` is converted to its time. */
bool clock_wait(const struct clock *c, pthread_cond_t *cond, pthread_mutex_t *lock,
                int64_t until_ms)
{
    int64_t at_ms = read_ms(CLOCK_MONOTONIC) + until_ms - clock_mono_ms(c);
    const struct timespec at = {.tv_sec = (time_t)(at_ms / 1000),
                                .tv_nsec = (long)(at_ms % 1000) * 1000000};

    pthread_cond_timedwait(cond, lock, &at);
    return clock_mono_ms(c) < until_ms;
}

int64_t backoff_next(struct backoff *b)
{
    int64_t max = b->max_ms ? b->max_ms : 30000;

    b->ms = b->ms ? 2 * b->ms : b->first_ms ? b->first_ms : 100;
    b->ms = b->ms < max ? b->ms : max;
    return b->ms;
}
