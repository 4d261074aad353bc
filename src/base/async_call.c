#include "base/async_call.h"

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/wake.h"

struct async_call {
    void (*work)(void *arg);
    void *arg;
    pthread_mutex_t lock; /* guards the members below */
    pthread_cond_t ended;
    int wake_fd;
    bool is_done;
    bool is_released; /* by the thread or by async_call_end: the other one frees this struct */
};

static _Atomic bool is_any_left;

static void release(struct async_call *a)
{
    bool is_last;

    pthread_mutex_lock(&a->lock);
    is_last = a->is_released;
    a->is_released = true;
    pthread_mutex_unlock(&a->lock);
    if (!is_last)
        return;
    pthread_cond_destroy(&a->ended);
    pthread_mutex_destroy(&a->lock);
    free(a);
}

static void *run(void *self)
{
    struct async_call *a = self;

    a->work(a->arg);
    pthread_mutex_lock(&a->lock);
    a->is_done = true;
    pthread_cond_signal(&a->ended);
    if (!a->is_released)
        wake_up(a->wake_fd);
    pthread_mutex_unlock(&a->lock);
    release(a);
    return NULL;
}

struct async_call *async_call_begin(void (*work)(void *arg), void *arg, int wake_fd)
{
    struct async_call *a = mem_alloc(sizeof(*a));
    pthread_t thread;
    sigset_t all, before;
    int error;

    a->work = work;
    a->arg = arg;
    a->wake_fd = wake_fd;
    pthread_mutex_init(&a->lock, NULL);
    clock_init_cond(&a->ended);
    sigfillset(&all); /* signals are for the program's own threads, which may defer them */
    pthread_sigmask(SIG_SETMASK, &all, &before);
    error = pthread_create(&thread, NULL, run, a);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (error == 0) {
        pthread_detach(thread);
        return a;
    }
    a->is_released = true;
    release(a);
    return NULL;
}

bool async_call_is_over(struct async_call **a, int timeout_ms)
{
    const struct clock *clock = clock_system();
    int64_t until_ms = clock_mono_ms(clock) + timeout_ms;
    struct async_call *call = *a;
    bool is_done;

    pthread_mutex_lock(&call->lock);
    while (timeout_ms > 0 && !call->is_done &&
           clock_wait(clock, &call->ended, &call->lock, until_ms))
        ;
    is_done = call->is_done;
    pthread_mutex_unlock(&call->lock);
    if (!is_done)
        return false;
    release(call);
    *a = NULL;
    return true;
}

bool async_call_end(struct async_call *a, int timeout_ms)
{
    if (a && async_call_is_over(&a, timeout_ms))
        return true;
    if (a)
        release(a);
    is_any_left = true;
    return false;
}

int async_call_exit(int status)
{
    if (!is_any_left)
        return status;
    fflush(NULL);
    _exit(status);
}
