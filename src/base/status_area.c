/* The cursor rests at the beginning of the area, and not at its end. So erasing needs no count of
 * rows, which would be wrong after a narrower window has wrapped them:
 *
 *     ERASE  the text  WRAP_OFF  row 1  row 2  WRAP_ON  back to row 1
 *
 * The terminal does not wrap a row while it is drawn, so the way back is right even if a character
 * is wider than we think. Whoever writes holds the pen, which a signal handler can take, too. */

#include "base/status_area.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/outlet.h"

#define ERASE    "\r\033[J"
#define WRAP_OFF "\033[?7l"
#define WRAP_ON  "\033[?7h"

#define MIN_HEIGHT 4   /* of a terminal that has room for an area */
#define PEN_MS     200 /* a write that takes longer has stalled */

static atomic_int terminal = -1; /* a descriptor of its own, which never blocks */
static atomic_flag pen = ATOMIC_FLAG_INIT;
static atomic_int hiders;
static atomic_bool is_drawn;
static atomic_uint drawn_size;

/* The rows are not in the outlet's queue, so a dropped text cannot leave the area wrong. */
static struct strbuf wanted_rows;
static pthread_mutex_t rows_lock = PTHREAD_MUTEX_INITIALIZER;

/* ---- the terminal ---- */

/* A terminal that does not control this process has no foreground for it. */
static bool is_in_background(void)
{
    pid_t foreground = tcgetpgrp(terminal);

    return foreground > 0 && foreground != getpgrp();
}

static struct winsize find_size(void)
{
    struct winsize size = {0};

    ioctl(terminal, TIOCGWINSZ, &size);
    return size;
}

static unsigned number_of(struct winsize size)
{
    return (unsigned)size.ws_row << 16 | size.ws_col;
}

static bool may_draw(struct winsize size)
{
    if (size.ws_row > 0 && size.ws_row < MIN_HEIGHT)
        return false;
    return terminal >= 0 && hiders == 0 && !is_in_background();
}

/* Returns true if the caller has to erase the area. In the background, the shell has moved the
 * cursor, and the rows below it are not ours. */
static bool take_drawn(void)
{
    return atomic_exchange(&is_drawn, false) && !is_in_background();
}

/* ---- hiding ---- */

void status_area_hide(void)
{
    hiders++;
    for (int ms = 0; atomic_flag_test_and_set(&pen); ms++) {
        if (ms == PEN_MS)
            return;
        poll(NULL, 0, 1);
    }
    /* Ctrl+Z discards the output that waits, which may be the end of a drawing. */
    if (take_drawn() && write(terminal, ERASE WRAP_ON, strlen(ERASE WRAP_ON)) < 0)
        is_drawn = true;
    atomic_flag_clear(&pen);
}

void status_area_unhide(void)
{
    hiders--;
}

/* Stops the process as the signal would have, and returns after `fg` or `bg`. A flag for the loop
 * would come too late: the shell may already have printed its prompt. */
static void on_suspend(int signo)
{
    const struct sigaction usual = {.sa_handler = SIG_DFL};
    struct sigaction ours;
    int saved = errno;

    status_area_hide();
    sigaction(signo, &usual, &ours);
    raise(signo);
    sigaction(signo, &ours, NULL);
    status_area_unhide();
    errno = saved;
}

void status_area_open(int fd)
{
    const struct sigaction ours = {.sa_handler = on_suspend, .sa_flags = SA_RESTART | SA_NODEFER};
    /* After su, only /dev/tty can be opened. */
    const char *path = tcgetpgrp(fd) > 0 ? "/dev/tty" : ttyname(fd);
    struct sigaction before;

    if (path)
        terminal = open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (sigaction(SIGTSTP, NULL, &before) == 0 && before.sa_handler == SIG_DFL)
        sigaction(SIGTSTP, &ours, NULL);
}

/* ---- drawing ---- */

/* True if the terminal has lost an area that it may have, or has changed its size since. */
static bool is_outdated(void)
{
    struct winsize size = find_size();

    return may_draw(size) && (!is_drawn || drawn_size != number_of(size));
}

static void add_rows(const char *rows, struct strbuf *out)
{
    size_t len = strlen(rows) - 1; /* the last newline would add an empty row */

    strbuf_adds(out, WRAP_OFF);
    strbuf_add(out, rows, len);
    strbuf_adds(out, WRAP_ON "\r");
    for (size_t i = 0; i < len; i++)
        if (rows[i] == '\n')
            strbuf_adds(out, "\033[A");
}

/* The area is drawn only below the last text that waits. Ctrl+Z waits for the pen, and may have
 * interrupted the holder of the lock, so the rows are copied first. */
static void begin_write(const char *text, size_t len, bool is_last, struct strbuf *out)
{
    struct winsize size = find_size();
    LOCAL_STRBUF rows = {0};

    pthread_mutex_lock(&rows_lock);
    strbuf_adds(&rows, is_last ? strbuf_text(&wanted_rows) : "");
    pthread_mutex_unlock(&rows_lock);
    while (atomic_flag_test_and_set(&pen))
        poll(NULL, 0, 1);
    if (take_drawn())
        strbuf_adds(out, ERASE);
    strbuf_add(out, text, len);
    if (rows.len == 0 || !may_draw(size))
        return;
    add_rows(rows.data, out);
    drawn_size = number_of(size);
    is_drawn = true;
}

static void end_write(void)
{
    atomic_flag_clear(&pen);
}

void status_area_set(int fd, const char *rows)
{
    static const struct outlet_frame frame = {begin_write, end_write};
    bool is_due = *rows && is_outdated();

    pthread_mutex_lock(&rows_lock);
    is_due |= strcmp(rows, strbuf_text(&wanted_rows)) != 0;
    strbuf_reset(&wanted_rows);
    strbuf_adds(&wanted_rows, rows);
    pthread_mutex_unlock(&rows_lock);
    if (is_due)
        outlet_write_frame(fd, &frame);
}
