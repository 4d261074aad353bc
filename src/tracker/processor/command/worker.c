#include "tracker/processor/command/worker.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/shell_command.h"

#define PIPE_BYTES (1 << 18)
#define OUT_BYTES  ((size_t)1 << 18) /* no further request is accepted above this */
#define READ_BYTES ((size_t)1 << 16)
#define LIFE_MS    10000 /* a process that ran this long resets the delay */
#define START_MS   60000 /* a process that fails later than this has started */
#define ENDING_MS  1000  /* from a closed input or output to SIGKILL */
#define CHECK_MS   50    /* between two checks for the end of a process */

void worker_init(struct worker *w, const struct processor_settings *settings, int epoll_fd)
{
    const struct worker_lines lines = {.fd = -1, .max_line = (size_t)settings->max_answer_bytes};

    *w = (struct worker){.command = settings->command,
                         .epoll_fd = epoll_fd,
                         .in_fd = -1,
                         .answers = lines,
                         .errors = lines};
}

static void close_fd(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static void close_all(struct worker *w)
{
    close_fd(&w->in_fd);
    close_fd(&w->answers.fd);
    close_fd(&w->errors.fd);
}

void worker_release(struct worker *w)
{
    close_all(w);
    strbuf_release(&w->out);
    line_reader_release(&w->answers.reader);
    line_reader_release(&w->errors.reader);
}

/* ---- starting ---- */

static int open_pipe(int fds[2], int ours, struct err *e)
{
    if (pipe2(fds, O_CLOEXEC) < 0) {
        fds[0] = fds[1] = -1;
        return err_set(e, ERR_RUNTIME, "pipe: %s", strerror(errno));
    }
    fcntl(fds[ours], F_SETFL, O_NONBLOCK);
    fcntl(fds[ours], F_SETPIPE_SZ, PIPE_BYTES);
    return 0;
}

static void watch(const struct worker *w, int fd, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.fd = fd};

    if (epoll_ctl(w->epoll_fd, EPOLL_CTL_ADD, fd, &event) < 0)
        epoll_ctl(w->epoll_fd, EPOLL_CTL_MOD, fd, &event);
}

static void begin_lines(struct worker_lines *l, int fd)
{
    line_reader_reset(&l->reader);
    l->fd = fd;
    l->is_too_long = false;
}

static void restart_later(struct worker *w, int64_t now_ms)
{
    w->state = WORKER_DOWN;
    w->restart_ms = now_ms + (w->was_killed || w->has_finished ? 0 : backoff_next(&w->delay));
}

void worker_count_start(struct worker *w, int64_t now_ms)
{
    const struct command_end *end = &w->end;
    bool is_success = end->kind == COMMAND_EXITED && end->status == 0;
    bool has_failed = !is_success && !end->is_idle && !w->was_killed;

    w->failed_after_ms = now_ms - w->started_ms;
    if (has_failed && !w->has_begun && w->failed_after_ms < START_MS)
        w->failed_starts = MIN(w->failed_starts + 1, 2);
    else
        w->failed_starts = 0;
}

bool worker_cannot_start(const struct worker *w, int64_t now_ms)
{
    bool has_lasted = now_ms - w->started_ms >= MAX(LIFE_MS, 2 * w->failed_after_ms);

    if (w->failed_starts < 2)
        return false;
    return w->state == WORKER_DOWN || !(has_lasted || w->has_begun);
}

static int open_pipes(int in[2], int out[2], int error[2], struct err *e)
{
    if (open_pipe(in, 1, e) < 0 || open_pipe(out, 0, e) < 0)
        return -1;
    return open_pipe(error, 0, e);
}

int worker_start(struct worker *w, int64_t now_ms, struct err *e)
{
    int in[2] = {-1, -1};
    int out[2] = {-1, -1};
    int error[2] = {-1, -1};
    pid_t pid = -1;

    close_all(w);
    w->was_killed = w->has_finished = w->has_answered = w->has_begun = false;
    w->started_ms = w->checked_ms = now_ms;
    if (shell_command_check(e) == 0 && open_pipes(in, out, error, e) == 0) {
        pid = shell_command_start(w->command, in[0], out[1], error[1]);
        if (pid < 0)
            err_set(e, ERR_RUNTIME, "fork: %s", strerror(errno));
    }
    close_fd(&in[0]);
    close_fd(&out[1]);
    close_fd(&error[1]);
    w->in_fd = in[1];
    begin_lines(&w->answers, out[0]);
    begin_lines(&w->errors, error[0]);
    if (pid < 0) {
        close_all(w);
        w->end = (struct command_end){.kind = COMMAND_NOT_STARTED};
        worker_count_start(w, now_ms);
        restart_later(w, now_ms);
        return -1;
    }
    w->pid = pid;
    w->state = WORKER_RUNNING;
    w->written = 0;
    strbuf_reset(&w->out);
    watch(w, w->answers.fd, EPOLLIN);
    watch(w, w->errors.fd, EPOLLIN);
    return 0;
}

/* ---- writing ---- */

bool worker_has_room(const struct worker *w)
{
    return w->state == WORKER_RUNNING && w->out.len < OUT_BYTES;
}

static void begin_ending(struct worker *w, enum command_end_kind why)
{
    w->state = WORKER_ENDING;
    w->ending = why;
    w->ending_ms = w->checked_ms = 0;
}

void worker_flush(struct worker *w)
{
    int error = w->state == WORKER_RUNNING && w->in_fd >= 0 ? 0 : EBADF;

    while (w->out.len > 0 && error == 0) {
        ssize_t n = write(w->in_fd, w->out.data, w->out.len);

        if (n < 0 && errno != EINTR)
            error = errno;
        if (n <= 0)
            continue;
        w->written += (size_t)n;
        memmove(w->out.data, w->out.data + n, w->out.len - (size_t)n);
        strbuf_cut(&w->out, w->out.len - (size_t)n);
    }
    if (error == EAGAIN)
        watch(w, w->in_fd, EPOLLOUT | EPOLLONESHOT);
    if (error == EPIPE) /* the process may still answer the requests that it has read */
        begin_ending(w, COMMAND_CLOSED_INPUT);
}

bool worker_has_begun(struct worker *w)
{
    int unread;

    if (!w->has_begun)
        w->has_begun = ioctl(w->in_fd, FIONREAD, &unread) < 0 || (size_t)unread < w->written;
    return w->has_begun;
}

/* ---- reading ---- */

/* Drops the beginning of a line that is too long, to save memory. worker_next_line skips it. */
static void cut_long_line(struct worker_lines *l)
{
    struct line_reader *r = &l->reader;

    if (r->searched < r->text.len || r->text.len - r->taken <= l->max_line)
        return;
    l->is_too_long = true;
    strbuf_cut(&r->text, r->taken);
    r->searched = r->taken;
}

static bool read_pipe(struct worker_lines *l)
{
    struct strbuf *text = &l->reader.text;
    ssize_t n;

    if (l->fd < 0)
        return false;
    cut_long_line(l);
    line_reader_drop(&l->reader);
    strbuf_reserve(text, READ_BYTES);
    do {
        n = read(l->fd, text->data + text->len, READ_BYTES);
    } while (n < 0 && errno == EINTR);
    if (n > 0) {
        text->len += (size_t)n;
        text->data[text->len] = '\0';
        return true;
    }
    if (n < 0 && errno == EAGAIN)
        return false;
    close_fd(&l->fd);
    return true;
}

bool worker_read(struct worker *w)
{
    bool was_open = w->answers.fd >= 0;
    bool has_read = read_pipe(&w->answers);

    has_read |= read_pipe(&w->errors);
    if (was_open && w->answers.fd < 0 && w->state == WORKER_RUNNING)
        begin_ending(w, COMMAND_CLOSED_OUTPUT);
    return has_read;
}

int worker_next_line(struct worker_lines *l, const char **line, size_t *len)
{
    bool was_too_long = l->is_too_long;

    if (!line_reader_next(&l->reader, line, len))
        return 0;
    l->is_too_long = false;
    return was_too_long || *len > l->max_line ? -1 : 1;
}

/* ---- the end ---- */

void worker_signal(const struct worker *w, int signal)
{
    if (w->state != WORKER_DOWN)
        kill(-w->pid, signal);
}

void worker_kill(struct worker *w)
{
    worker_signal(w, SIGKILL);
    w->was_killed = true;
    begin_ending(w, COMMAND_TOO_SLOW);
}

static struct command_end find_end(const struct worker *w, const siginfo_t *info, int64_t now_ms)
{
    bool is_past_ending = w->state == WORKER_ENDING && now_ms >= w->ending_ms;
    bool got_sigkill = info->si_code == CLD_KILLED && info->si_status == SIGKILL;

    if (w->was_killed || (is_past_ending && got_sigkill))
        return (struct command_end){.kind = w->ending};
    if (info->si_code == CLD_EXITED)
        return (struct command_end){.kind = COMMAND_EXITED, .status = info->si_status};
    return (struct command_end){.kind = COMMAND_SIGNALED, .signal = info->si_status};
}

/* Empties the pipe of the requests, and returns how many bytes it has taken out; without /proc,
 * none. Counting them would not do: a child that has left the process group could still read
 * them. */
static size_t take_back_unread(const struct worker *w)
{
    LOCAL_STRBUF unread = {0};
    char path[32];
    ssize_t len;
    int fd;

    snprintf(path, sizeof(path), "/proc/self/fd/%d", w->in_fd);
    fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return 0;
    strbuf_reserve(&unread, PIPE_BYTES);
    len = read(fd, unread.data, PIPE_BYTES);
    close(fd);
    return len > 0 ? (size_t)len : 0;
}

bool worker_has_ended(struct worker *w, int64_t now_ms)
{
    siginfo_t info = {0};

    if (w->state == WORKER_DOWN || now_ms - w->checked_ms < CHECK_MS)
        return false;
    w->checked_ms = now_ms;
    if (w->state == WORKER_ENDING && w->ending_ms == 0)
        w->ending_ms = now_ms + ENDING_MS;
    if (w->state == WORKER_ENDING && now_ms >= w->ending_ms)
        worker_signal(w, SIGKILL);
    if (waitid(P_PID, (id_t)w->pid, &info, WEXITED | WNOHANG | WNOWAIT) < 0 || info.si_pid == 0)
        return false;
    /* Kills what the process has started. Until waitpid the group id cannot be reused. */
    worker_signal(w, SIGKILL);
    waitpid(w->pid, NULL, 0);
    w->end = find_end(w, &info, now_ms);
    w->has_finished = w->has_answered && info.si_code == CLD_EXITED && info.si_status == 0;
    if (now_ms - w->started_ms >= LIFE_MS || w->has_answered)
        w->delay.ms = 0;
    w->read_at_end = w->written;
    if (w->in_fd >= 0) { /* only the open pipe can say what was read */
        worker_has_begun(w);
        w->read_at_end -= take_back_unread(w);
    }
    close_fd(&w->in_fd);
    w->end.has_read = w->has_begun;
    restart_later(w, now_ms);
    return true;
}

void worker_close_input(struct worker *w)
{
    close_fd(&w->in_fd);
}

int64_t worker_due_ms(const struct worker *w)
{
    if (w->state == WORKER_DOWN)
        return w->restart_ms;
    return w->state == WORKER_ENDING ? w->checked_ms + CHECK_MS : INT64_MAX;
}
