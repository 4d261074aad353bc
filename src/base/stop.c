#include "base/stop.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <termios.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/wake.h"

/* One stop can arrive as several signals: GNU timeout signals its child, and then its group. */
#define SAME_REQUEST_MS 250

static atomic_int stops;
static atomic_llong counted_ms = -SAME_REQUEST_MS; /* when `stops` was last raised */
static atomic_bool hangup;
static atomic_bool was_hung_up; /* SIGHUP came while the terminal was there */
static atomic_int last_stop;    /* the signal */
static enum {
    HANGUP_KEPT,     /* for stop_take_hangup */
    HANGUP_TERMINAL, /* stops the program if its terminal is gone, otherwise kept */
    HANGUP_STOPS,
} hangup_use;
static bool was_hangup_ignored; /* at the start */
static int flags = SA_RESTART;
static atomic_int wake = -1;

/* True once the terminal was closed: nothing works any more on a descriptor of it. */
static bool is_terminal_gone(void)
{
    struct termios t;

    return hangup_use == HANGUP_TERMINAL && tcgetattr(STDIN_FILENO, &t) < 0;
}

/* clock_gettime is async-signal-safe. If two handlers run at once, only one exchange succeeds. */
static void count_request(void)
{
    long long last_ms = atomic_load(&counted_ms);
    long long now_ms = clock_now_ms();

    if (now_ms - last_ms < SAME_REQUEST_MS)
        return;
    if (atomic_compare_exchange_strong(&counted_ms, &last_ms, now_ms))
        atomic_fetch_add(&stops, 1);
}

static void stop_by_hangup(void)
{
    atomic_store(&last_stop, SIGHUP);
    if (atomic_load(&stops) == 0)
        count_request();
}

/* errno belongs to the code that was interrupted. */
static void on_signal(int signo)
{
    int saved = errno;

    if (signo != SIGHUP) {
        atomic_store(&last_stop, signo);
        count_request();
    } else if (hangup_use == HANGUP_STOPS || is_terminal_gone()) {
        stop_by_hangup();
    } else {
        atomic_store(&hangup, true);
        atomic_store(&was_hung_up, true);
    }
    wake_up(atomic_load(&wake));
    errno = saved;
}

static void handle(int signo, void (*handler)(int))
{
    struct sigaction sa = {.sa_handler = handler, .sa_flags = flags};

    sigemptyset(&sa.sa_mask);
    sigaction(signo, &sa, NULL);
}

static bool is_ignored(int signo)
{
    struct sigaction sa;

    return sigaction(signo, NULL, &sa) == 0 && sa.sa_handler == SIG_IGN;
}

static void mask_stops(int how)
{
    sigset_t set;

    sigemptyset(&set);
    sigaddset(&set, SIGHUP);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGTERM);
    sigprocmask(how, &set, NULL);
}

void stop_begin(void)
{
    atomic_store(&wake, wake_open());
    was_hangup_ignored = is_ignored(SIGHUP);
    hangup_use = isatty(STDIN_FILENO) && !was_hangup_ignored ? HANGUP_TERMINAL : HANGUP_KEPT;
    if (hangup_use == HANGUP_KEPT)
        handle(SIGHUP, on_signal);
    handle(SIGPIPE, SIG_IGN);
    handle(SIGXFSZ, SIG_IGN); /* beyond `ulimit -f`, write returns EFBIG instead */
    handle(SIGCHLD, SIG_DFL); /* if our parent ignored it, we could not wait for children */
}

void stop_begin_viewer(void)
{
    flags = 0;
    hangup_use = is_ignored(SIGHUP) ? HANGUP_KEPT : HANGUP_STOPS;
    handle(SIGPIPE, SIG_IGN);
    handle(SIGXFSZ, SIG_IGN);
    stop_install();
}

void stop_install(void)
{
    if (hangup_use != HANGUP_KEPT)
        handle(SIGHUP, on_signal);
    handle(SIGINT, on_signal);
    handle(SIGTERM, on_signal);
    mask_stops(SIG_UNBLOCK); /* whoever started the program may have blocked them */
}

void stop_defer(void)
{
    mask_stops(SIG_BLOCK);
    if (was_hangup_ignored) /* exec would turn our handler into the default */
        handle(SIGHUP, SIG_IGN);
}

int stop_count(void)
{
    /* A shell that ends sends SIGHUP first, and the terminal goes with it. */
    if (atomic_load(&was_hung_up) && atomic_load(&stops) == 0 && is_terminal_gone())
        stop_by_hangup();
    return atomic_load(&stops);
}

int stop_early_status(void)
{
    return 128 + atomic_load(&last_stop);
}

int stop_exit_status(void)
{
    int signo = atomic_load(&last_stop);

    return signo == 0 || signo == SIGINT ? 0 : stop_early_status();
}

bool stop_take_hangup(void)
{
    return atomic_exchange(&hangup, false);
}

bool stop_wait(int wake_fd, int other_fd, int timeout_ms)
{
    struct pollfd fds[] = {
        {.fd = wake_fd, .events = POLLIN},
        {.fd = atomic_load(&wake), .events = POLLIN},
        {.fd = other_fd, .events = POLLIN},
    };
    bool is_woken = poll(fds, sizeof(fds) / sizeof(fds[0]), timeout_ms) != 0;

    wake_drain(wake_fd);
    wake_drain(atomic_load(&wake));
    return is_woken;
}
