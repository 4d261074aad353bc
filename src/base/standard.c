#include "base/standard.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/outlet.h"
#include "base/stop.h"
#include "base/terminal.h"

#define PATIENCE_MS     1000
#define RANGE_CLOEXEC   4U                /* CLOSE_RANGE_CLOEXEC, which musl lacks */
#define DESCRIPTORS_MAX ((rlim_t)1 << 19) /* we never open more; the limit can be a billion */

void standard_hold(void)
{
    /* open() takes the lowest free number. */
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
        if (fcntl(fd, F_GETFD) < 0 && errno == EBADF &&
            open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY) < 0)
            return;
}

void standard_close_others_on_exec(void)
{
    struct rlimit limit = {.rlim_cur = DESCRIPTORS_MAX};

    if (syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, RANGE_CLOEXEC) == 0)
        return;
    /* Linux before 5.11. */
    getrlimit(RLIMIT_NOFILE, &limit);
    for (int fd = STDERR_FILENO + 1; fd < (int)MIN(limit.rlim_cur, DESCRIPTORS_MAX); fd++)
        fcntl(fd, F_SETFD, FD_CLOEXEC);
}

int standard_output_failed(struct err *e)
{
    if (errno == EPIPE)
        return 128 + SIGPIPE;
    return err_set(e, ERR_RUNTIME, "standard output: %s", strerror(errno));
}

int standard_print(const struct strbuf *text, struct err *e)
{
    if (fwrite(strbuf_text(text), 1, text->len, stdout) == text->len && fflush(stdout) == 0)
        return 0;
    return standard_output_failed(e);
}

/* A pipe that is ready has room for PIPE_BUF bytes. */
int standard_print_patiently(const struct strbuf *text, void (*meanwhile)(void *ctx), void *ctx,
                             struct err *e)
{
    struct pollfd output = {.fd = STDOUT_FILENO, .events = POLLOUT};

    for (size_t at = 0; at < text->len; at += PIPE_BUF) {
        size_t len = MIN(text->len - at, PIPE_BUF);

        while (poll(&output, 1, PATIENCE_MS) <= 0) {
            if (stop_count() > 0)
                return 0;
            meanwhile(ctx);
        }
        if (fwrite(text->data + at, 1, len, stdout) != len || fflush(stdout) != 0)
            return standard_output_failed(e);
    }
    return 0;
}

[[gnu::format(printf, 2, 0)]] static void format(struct strbuf *out, const char *fmt, va_list ap)
{
    char *text;

    if (vasprintf(&text, fmt, ap) < 0)
        mem_die();
    if (*text && isatty(STDERR_FILENO))
        terminal_escape(out, text, strlen(text));
    else
        strbuf_adds(out, text);
    free(text);
}

void standard_say(const char *fmt, ...)
{
    LOCAL_STRBUF text = {0};
    va_list ap;

    va_start(ap, fmt);
    format(&text, fmt, ap);
    va_end(ap);
    outlet_write(STDERR_FILENO, text.data, text.len);
}

void standard_say_first(const char *fmt, ...)
{
    LOCAL_STRBUF text = {0};
    va_list ap;

    va_start(ap, fmt);
    format(&text, fmt, ap);
    va_end(ap);
    outlet_write_first(STDERR_FILENO, text.data, text.len);
}
