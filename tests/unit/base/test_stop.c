#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "base/stop.h"
#include "support/test.h"

static _Atomic int64_t now_ms;

/* The monotonic clock stands still, so that a busy machine cannot separate two signals. */
int clock_gettime(clockid_t id, struct timespec *t)
{
    if (id != CLOCK_MONOTONIC)
        return (int)syscall(SYS_clock_gettime, id, t);
    *t = (struct timespec){.tv_sec = now_ms / 1000, .tv_nsec = now_ms % 1000 * 1000000};
    return 0;
}

static void raise_after(int64_t ms, int signo)
{
    now_ms += ms;
    raise(signo);
}

static bool is_by_default(int signo)
{
    struct sigaction sa;

    assert_int_equal(sigaction(signo, NULL, &sa), 0);
    return sa.sa_handler == SIG_DFL;
}

static bool is_woken(void)
{
    return stop_wait(-1, -1, 0);
}

static void use_as_stdin(int fd)
{
    assert_true(fd >= 0);
    assert_int_equal(dup2(fd, STDIN_FILENO), STDIN_FILENO);
}

/* Returns the other end: the terminal is there until that is closed. */
static int use_terminal_as_stdin(void)
{
    int terminal = posix_openpt(O_RDWR | O_NOCTTY);

    assert_int_equal(grantpt(terminal), 0);
    assert_int_equal(unlockpt(terminal), 0);
    use_as_stdin(open(ptsname(terminal), O_RDWR | O_NOCTTY));
    assert_true(isatty(STDIN_FILENO));
    return terminal;
}

TEST(from_the_beginning_a_hangup_is_kept_and_a_stop_ends_the_program)
{
    use_as_stdin(open("/dev/null", O_RDONLY));
    signal(SIGCHLD, SIG_IGN);
    stop_begin();
    assert_true(is_by_default(SIGTERM) && is_by_default(SIGINT));
    assert_true(is_by_default(SIGCHLD));
    assert_false(stop_take_hangup());
    raise(SIGPIPE);
    raise(SIGHUP);
    raise(SIGHUP);
    assert_true(is_woken());
    assert_true(stop_take_hangup());
    assert_false(stop_take_hangup());
    assert_int_equal(stop_count(), 0);
}

/* Like `trap '' HUP` in a terminal. */
TEST(where_it_was_ignored_a_hangup_is_kept_at_a_terminal_too)
{
    use_terminal_as_stdin();
    signal(SIGHUP, SIG_IGN);
    stop_begin();
    raise(SIGHUP);
    assert_true(stop_take_hangup());
    stop_install();
    raise(SIGHUP);
    assert_true(stop_take_hangup());
    assert_int_equal(stop_count(), 0);
}

TEST(a_program_that_replaces_this_one_finds_the_hangup_ignored_again)
{
    signal(SIGHUP, SIG_IGN);
    stop_begin();
    stop_defer();
    assert_true(signal(SIGHUP, SIG_DFL) == SIG_IGN);
    stop_install();
}

TEST(a_hangup_stops_once_its_terminal_is_gone)
{
    int terminal = use_terminal_as_stdin();

    signal(SIGHUP, SIG_DFL);
    stop_begin();
    assert_true(is_by_default(SIGHUP));
    stop_install();
    raise(SIGHUP);
    assert_int_equal(stop_count(), 0);
    assert_true(stop_take_hangup());
    close(terminal);
    assert_int_equal(stop_count(), 1); /* the signal came just before */
    is_woken();
    raise(SIGHUP);
    raise(SIGHUP);
    assert_int_equal(stop_count(), 1);
    assert_true(is_woken());
    assert_false(stop_take_hangup());
    raise(SIGTERM); /* systemd sends both when it ends a session */
    assert_int_equal(stop_count(), 1);
    raise_after(1000, SIGHUP);
    assert_int_equal(stop_count(), 1);
    raise(SIGTERM);
    assert_int_equal(stop_count(), 2);
    raise_after(1000, SIGHUP);
    assert_int_equal(stop_count(), 2);
}

TEST(once_installed_stops_are_counted)
{
    int before = stop_count();

    stop_install();
    is_woken();
    assert_false(is_woken());
    raise_after(1000, SIGTERM);
    assert_int_equal(stop_count(), before + 1);
    assert_true(is_woken());
    raise_after(1000, SIGINT);
    assert_int_equal(stop_count(), before + 2);
    assert_false(stop_take_hangup());
}

/* The time runs from the signal that was counted, so somebody who holds Ctrl+C down is heard. */
TEST(signals_within_a_quarter_of_a_second_are_one_request)
{
    static const struct {
        int64_t after_ms;
        int signo, requests;
    } signals[] = {{1000, SIGTERM, 1}, {0, SIGTERM, 1},  {10, SIGINT, 1}, {239, SIGINT, 1},
                   {1, SIGINT, 2},     {200, SIGINT, 2}, {200, SIGINT, 3}};
    int before = stop_count();

    stop_install();
    for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
        raise_after(signals[i].after_ms, signals[i].signo);
        assert_int_equal(stop_count(), before + signals[i].requests);
    }
}

TEST(a_viewer_is_stopped_by_a_hangup_and_its_status_names_the_signal)
{
    struct sigaction sa;
    int before = stop_count();

    signal(SIGHUP, SIG_DFL);
    use_as_stdin(open("/dev/null", O_RDONLY));
    stop_begin_viewer();
    assert_int_equal(sigaction(SIGTERM, NULL, &sa), 0);
    assert_false(sa.sa_flags & SA_RESTART);
    raise_after(1000, SIGTERM);
    assert_int_equal(stop_count(), before + 1);
    assert_int_equal(stop_exit_status(), 143);
    raise(SIGHUP);
    assert_false(stop_take_hangup());
    assert_int_equal(stop_exit_status(), 129);
    raise(SIGINT);
    assert_int_equal(stop_exit_status(), 0);
}
