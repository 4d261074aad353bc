#include <poll.h>
#include <semaphore.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/async_call.h"
#include "base/wake.h"
#include "support/test.h"

#define PATIENCE_MS 60000

/* A call that returns when the test posts `may_end`. */
struct work {
    sem_t may_end;
    sem_t has_ended;
    int result;
};

static void work(void *arg)
{
    struct work *w = arg;

    while (sem_wait(&w->may_end) < 0)
        ;
    w->result = 42;
    sem_post(&w->has_ended);
}

static void init(struct work *w)
{
    *w = (struct work){0};
    sem_init(&w->may_end, 0, 0);
    sem_init(&w->has_ended, 0, 0);
}

static void release(struct work *w)
{
    sem_destroy(&w->may_end);
    sem_destroy(&w->has_ended);
}

static bool is_awake(int wake_fd, int timeout_ms)
{
    struct pollfd p = {.fd = wake_fd, .events = POLLIN};

    return poll(&p, 1, timeout_ms) == 1;
}

TEST(the_caller_continues_and_is_woken_when_the_work_has_returned)
{
    int wake_fd = wake_open();
    struct async_call *a;
    struct work w;

    init(&w);
    a = async_call_begin(work, &w, wake_fd);
    assert_non_null(a);
    assert_false(async_call_is_over(&a, 0));
    assert_false(async_call_is_over(&a, 20));
    assert_false(is_awake(wake_fd, 0));
    sem_post(&w.may_end);
    assert_true(is_awake(wake_fd, PATIENCE_MS));
    assert_true(async_call_is_over(&a, 0));
    assert_null(a);
    assert_int_equal(w.result, 42);
    release(&w);
    close(wake_fd);
}

TEST(it_can_be_waited_for)
{
    struct async_call *a;
    struct work w;

    init(&w);
    sem_post(&w.may_end);
    a = async_call_begin(work, &w, -1);
    assert_true(async_call_end(a, PATIENCE_MS));
    assert_int_equal(w.result, 42);
    assert_false(async_call_end(NULL, 0));
    release(&w);
}

TEST(abandoned_work_continues_and_wakes_nobody)
{
    int wake_fd = wake_open();
    static struct work w; /* static, since the thread may still be in sem_post at the end */

    init(&w);
    assert_false(async_call_end(async_call_begin(work, &w, wake_fd), 0));
    sem_post(&w.may_end);
    while (sem_wait(&w.has_ended) < 0)
        ;
    assert_int_equal(w.result, 42);
    assert_false(is_awake(wake_fd, 50));
    close(wake_fd);
}

static void exit_handler(void)
{
    _exit(9);
}

TEST(no_exit_handler_runs_while_a_call_continues_but_the_output_is_written)
{
    char text[8] = "";
    int fds[2], status;
    struct work w;
    pid_t child;

    assert_int_equal(pipe(fds), 0);
    fflush(NULL);
    if ((child = fork()) == 0) {
        init(&w);
        atexit(exit_handler);
        fputs("done", fdopen(fds[1], "w"));
        async_call_end(async_call_begin(work, &w, -1), 0);
        exit(async_call_exit(3));
    }
    close(fds[1]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, W_EXITCODE(3, 0));
    assert_int_equal(read(fds[0], text, sizeof(text) - 1), 4);
    assert_string_equal(text, "done");
    close(fds[0]);
}
