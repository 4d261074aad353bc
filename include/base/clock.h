#pragma once

#include <pthread.h>
#include <stdint.h>

/* Time as a port: loops ask the clock they were given, and pass `now_ms` to pure functions. */
struct clock {
    int64_t (*wall_ms)(void *self); /* milliseconds since 1970-01-01 UTC; may jump */
    int64_t (*mono_ms)(void *self); /* milliseconds since some fixed time; never goes back */
    void *self;
};

/* The clock of the operating system. */
const struct clock *clock_system(void);

int64_t clock_wall_ms(const struct clock *c);
int64_t clock_mono_ms(const struct clock *c);
int64_t clock_now_ms(void); /* clock_mono_ms of the system */

/* How many seconds the local time was ahead of UTC at that time. */
int clock_utc_offset(int64_t wall_ms);

/* Initializes a condition for clock_wait. */
void clock_init_cond(pthread_cond_t *cond);

/* Waits for a signal to `cond`, at most until `until_ms` of the monotonic clock. The caller holds
 * `lock`. Returns false once that time has come. Check the condition again after true: it may
 * return without a signal. */
bool clock_wait(const struct clock *c, pthread_cond_t *cond, pthread_mutex_t *lock,
                int64_t until_ms);

/* A delay that doubles with each failure in a row. A zeroed one goes from 100 ms to 30 s. */
struct backoff {
    int64_t ms; /* the last delay; the caller sets it to 0 after a success */
    int64_t first_ms;
    int64_t max_ms;
};

/* Returns the delay after one more failure. */
int64_t backoff_next(struct backoff *b);
