/* Only a thread can write to standard error without any risk of waiting. O_NONBLOCK would also
 * apply to the other processes that share the descriptor, and poll() does not promise room for a
 * long line. */

#include "journal/log_copy.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/async_call.h"
#include "base/disk.h"
#include "base/mem.h"
#include "base/strbuf.h"
#include "base/terminal.h"

#define CLOSE_MS 2000

struct log_copy {
    int fd;
    bool is_terminal;
    struct async_call *thread;
    pthread_mutex_t lock; /* guards the members below */
    pthread_cond_t changed;
    struct strbuf waiting;
    int64_t omitted;
    bool has_caught_up;
    bool is_closing;
};

/* Waits as long as the reader needs, even if another process has set O_NONBLOCK. */
static bool write_line(int fd, const char *line, size_t len)
{
    struct pollfd p = {.fd = fd, .events = POLLOUT};
    size_t done = disk_write(fd, line, len);

    while (done < len && errno == EAGAIN) {
        poll(&p, 1, -1);
        done += disk_write(fd, line + done, len - done);
    }
    return done == len;
}

/* Returns how many lines failed. Each gets a write() of its own, so that the output of another
 * process on the same pipe comes between two lines. */
static int64_t write_lines(int fd, const char *lines)
{
    int64_t failed = 0;

    for (const char *end; (end = strchr(lines, '\n')); lines = end + 1)
        if (!write_line(fd, lines, (size_t)(end + 1 - lines)))
            failed++;
    return failed;
}

/* Waits for lines, which the caller frees. Returns NULL when no more will come. */
static char *take_lines(struct log_copy *c)
{
    char *lines = NULL;

    pthread_mutex_lock(&c->lock);
    while (c->waiting.len == 0 && !c->is_closing)
        pthread_cond_wait(&c->changed, &c->lock);
    if (c->waiting.len > 0)
        lines = strbuf_take(&c->waiting);
    pthread_mutex_unlock(&c->lock);
    return lines;
}

static void run(void *self)
{
    struct log_copy *c = self;
    char *lines;

    while ((lines = take_lines(c))) {
        int64_t failed = write_lines(c->fd, lines);

        free(lines);
        pthread_mutex_lock(&c->lock);
        c->omitted += failed;
        c->has_caught_up = failed == 0 && c->waiting.len == 0;
        pthread_mutex_unlock(&c->lock);
    }
}

static void free_copy(struct log_copy *c)
{
    pthread_cond_destroy(&c->changed);
    pthread_mutex_destroy(&c->lock);
    free(c);
}

struct log_copy *log_copy_open(int fd)
{
    struct log_copy *c = mem_alloc(sizeof(*c));

    c->fd = fd;
    c->is_terminal = isatty(fd);
    c->has_caught_up = true;
    pthread_mutex_init(&c->lock, NULL);
    pthread_cond_init(&c->changed, NULL);
    c->thread = async_call_begin(run, c, -1);
    if (c->thread)
        return c;
    free_copy(c);
    return NULL;
}

void log_copy_add(struct log_copy *c, const char *line, size_t len)
{
    pthread_mutex_lock(&c->lock);
    if (c->waiting.len >= LOG_COPY_WAITING_BYTES)
        c->omitted++;
    else if (c->is_terminal)
        terminal_escape(&c->waiting, line, len);
    else
        strbuf_add(&c->waiting, line, len);
    c->has_caught_up = false;
    pthread_cond_signal(&c->changed);
    pthread_mutex_unlock(&c->lock);
}

bool log_copy_has_caught_up(struct log_copy *c)
{
    bool has_caught_up;

    pthread_mutex_lock(&c->lock);
    has_caught_up = c->has_caught_up;
    pthread_mutex_unlock(&c->lock);
    return has_caught_up;
}

int64_t log_copy_take_omitted(struct log_copy *c)
{
    int64_t omitted;

    pthread_mutex_lock(&c->lock);
    omitted = c->omitted;
    c->omitted = 0;
    pthread_mutex_unlock(&c->lock);
    return omitted;
}

void log_copy_close(struct log_copy *c)
{
    if (!c)
        return;
    pthread_mutex_lock(&c->lock);
    c->is_closing = true;
    pthread_cond_signal(&c->changed);
    pthread_mutex_unlock(&c->lock);
    if (async_call_end(c->thread, CLOSE_MS))
        free_copy(c);
}
