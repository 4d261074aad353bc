#include "tracker/processor/http/jq_process.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/shell_command.h"

#define CHECK_MS        50 /* between two checks of the time that the process has used */
#define IDLE_CHECKS_MAX 100
#define ERRORS_MAX      2048 /* bytes */
#define BLOCK_BYTES     16384

/* ---- life ---- */

static void stop(struct jq_process *p)
{
    if (p->pid == 0)
        return;
    kill(-p->pid, SIGKILL);
    while (waitpid(p->pid, NULL, 0) < 0 && errno == EINTR)
        continue;
    close(p->fd);
    close(p->error_fd);
    strbuf_release(&p->unsent);
    strbuf_release(&p->unread);
    p->pid = 0;
}

void jq_process_release(struct jq_process *p)
{
    stop(p);
    strbuf_release(&p->errors);
}

static int lower_limit(pid_t pid, unsigned resource, rlim_t max)
{
    struct rlimit limit;

    if (getrlimit(resource, &limit) < 0)
        return -1;
    limit.rlim_cur = limit.rlim_max = MIN(limit.rlim_cur, max);
    return prlimit(pid, resource, &limit, NULL);
}

/* gojq reserves far more addresses than it uses, so it would not start under RLIMIT_AS. */
static int set_limits(pid_t pid)
{
    if (lower_limit(pid, RLIMIT_CORE, 0) < 0)
        return -1;
    return lower_limit(pid, RLIMIT_DATA, (rlim_t)JQ_MEMORY_MIB << 20);
}

/* gojq never buffers its output, and does not know that option. Without HOME, jq would still find
 * and read ~/.jq. The variables of Go make gojq collect its garbage rarely, but before it reaches
 * the limit, and on one processor only. */
static pid_t spawn(const char *path, const char *script, int fd, int error_fd)
{
    const char *const of_jq[] = {"jq", "--unbuffered", "-j", script, NULL};
    const char *const of_gojq[] = {"gojq", "-j", script, NULL};
    const char *const environment[] = {"HOME=/nonexistent", "TZ=UTC",       "GOMEMLIMIT=160MiB",
                                       "GOGC=400",          "GOMAXPROCS=1", NULL};
    bool is_gojq = strcmp(strrchr(path, '/'), "/gojq") == 0;

    return shell_command_spawn(path, is_gojq ? of_gojq : of_jq, environment, fd, fd, error_fd);
}

int jq_process_start(struct jq_process *p, const char *path, const char *script, struct err *e)
{
    int lines[2] = {-1, -1};
    int errors[2] = {-1, -1};
    pid_t pid = -1;

    strbuf_reset(&p->errors);
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, lines) == 0 &&
        pipe2(errors, O_CLOEXEC) == 0)
        pid = spawn(path, script, lines[1], errors[1]);
    if (pid < 0)
        err_set(e, ERR_RUNTIME, "%s cannot be started: %s", path, strerror(errno));
    close(lines[1]);
    close(errors[1]);
    if (pid < 0) {
        close(lines[0]);
        close(errors[0]);
        return -1;
    }
    p->pid = pid;
    p->fd = lines[0];
    p->error_fd = errors[0];
    if (set_limits(pid) == 0)
        return 0;
    err_set(e, ERR_RUNTIME, "the memory of %s cannot be limited: %s", path, strerror(errno));
    stop(p);
    return -1;
}

/* ---- the time of a line ---- */

/* It counts processor time, because a busy machine is not the fault of an order. The count begins
 * with the first check, so that a quick line needs none. */
struct usage {
    int64_t checked_ms;
    int64_t first_us, last_us; /* of the process at these checks; -1: there was none */
    int idle_checks;           /* in a row */
};

static int64_t processor_us(pid_t pid)
{
    struct timespec t = {0};
    clockid_t clock;

    if (clock_getcpuclockid(pid, &clock) == 0)
        clock_gettime(clock, &t);
    return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

static void update_usage(struct usage *u, pid_t pid)
{
    int64_t now_ms = clock_now_ms();
    int64_t used_us;

    if (now_ms - u->checked_ms < CHECK_MS)
        return;
    used_us = processor_us(pid);
    if (u->first_us < 0)
        u->first_us = used_us;
    u->idle_checks = used_us == u->last_us ? u->idle_checks + 1 : 0;
    u->last_us = used_us;
    u->checked_ms = now_ms;
}

/* ---- a line and its reply ---- */

static void drop_beginning(struct strbuf *text, size_t len)
{
    memmove(text->data, text->data + len, text->len - len);
    strbuf_cut(text, text->len - len);
}

/* If the process has ended, the next read says so. */
static void send_some(struct jq_process *p)
{
    ssize_t n;

    if (p->unsent.len == 0)
        return;
    n = send(p->fd, p->unsent.data, p->unsent.len, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (n > 0)
        drop_beginning(&p->unsent, (size_t)n);
}

/* Keeps up to `max` bytes in `out`. Returns false at the end of the output. */
static bool read_some(int fd, struct strbuf *out, size_t max)
{
    char block[BLOCK_BYTES];
    ssize_t n = read(fd, block, sizeof(block));

    if (n > 0)
        strbuf_add(out, block, MIN((size_t)n, max - out->len));
    return n > 0;
}

/* Returns false when the process has ended, and all its errors are read. */
static bool wait_and_read(struct jq_process *p)
{
    struct pollfd fds[] = {{.fd = p->fd, .events = p->unsent.len > 0 ? POLLIN | POLLOUT : POLLIN},
                           {.fd = p->error_fd, .events = POLLIN}};

    if (poll(fds, 2, CHECK_MS) <= 0)
        return true;
    if (fds[1].revents && read_some(p->error_fd, &p->errors, ERRORS_MAX))
        return true;
    return !(fds[0].revents & ~POLLOUT) || read_some(p->fd, &p->unread, SIZE_MAX);
}

/* Returns false if the next reply is not complete. */
static bool take_reply(struct strbuf *unread, struct strbuf *reply)
{
    const char *text = strbuf_text(unread);
    char *end;
    size_t len = strtoul(text, &end, 10);
    size_t head = (size_t)(end - text) + 1;

    if (*end != '\n' || unread->len - head < len)
        return false;
    strbuf_reset(reply);
    strbuf_add(reply, text + head, len);
    drop_beginning(unread, head + len);
    return true;
}

static enum jq_end exchange(struct jq_process *p, struct strbuf *reply)
{
    struct usage usage = {.checked_ms = clock_now_ms(), .first_us = -1, .last_us = -1};

    while (!take_reply(&p->unread, reply)) {
        if (p->unread.len > (size_t)JQ_REPLY_MIB << 20)
            return JQ_TOO_LONG;
        update_usage(&usage, p->pid);
        if ((usage.last_us - usage.first_us) / 1000 >= JQ_CPU_MS)
            return JQ_TOO_SLOW;
        if (usage.idle_checks == IDLE_CHECKS_MAX || (p->is_cancelled && *p->is_cancelled))
            return JQ_ENDED;
        send_some(p);
        if (!wait_and_read(p))
            return JQ_ENDED;
    }
    return JQ_REPLIED;
}

void jq_process_send(struct jq_process *p, const char *lines)
{
    strbuf_adds(&p->unsent, lines);
}

void jq_process_end_input(const struct jq_process *p)
{
    shutdown(p->fd, SHUT_WR);
}

enum jq_end jq_process_wait(struct jq_process *p, struct strbuf *reply)
{
    enum jq_end end = exchange(p, reply);

    if (end != JQ_REPLIED)
        stop(p);
    return end;
}
