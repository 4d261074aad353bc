/* Only a thread can write without any risk of waiting. O_NONBLOCK would also apply to the other
 * processes that share the descriptor, and a write after POLLOUT can still block on a terminal.
 *
 * A text stays the first of its queue while the thread writes it. An outlet is never freed, since
 * its thread may still wait for the reader when the process ends. */

#include "base/outlet.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/disk.h"
#include "base/mem.h"
#include "base/queue.h"

#define FIRST_MS   1000
#define AGAIN_MS   50         /* until a full destination is tried again */
#define LAST_BYTES (64 << 10) /* room for the last lines of a program */

struct text {
    struct queue_link link;
    size_t len;
    char bytes[];
};

struct outlet {
    struct outlet *next;
    struct stat destination;
    int fd; /* the thread's own copy; -1: there is no thread */
    pthread_cond_t changed;
    struct queue texts;
    size_t bytes;     /* of these texts */
    int64_t dropped;  /* lines */
    int64_t moved_ms; /* when the reader last took something, or had nothing to take */
    int unread;       /* bytes in a pipe, at the last look */
    bool has_failed;  /* the last write */
    bool is_closing;
    const struct outlet_frame *frame; /* may be NULL */
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* guards all, and is free in a write */
static struct outlet *outlets;
static int64_t all_dropped; /* the sum, which saves each turn of a loop the search */
static size_t queue_bytes = OUTLET_QUEUE_BYTES;

/* ---- the queue ---- */

static struct outlet *outlet_of(int fd)
{
    struct stat st = {0};
    unsigned terminal = 0;
    struct outlet *o;

    if (isatty(fd) && ioctl(fd, TIOCGDEV, &terminal) == 0) /* /dev/tty is another name for it */
        st.st_dev = terminal;
    else
        fstat(fd, &st);
    for (o = outlets; o; o = o->next)
        if (disk_is_same_file(&o->destination, &st))
            return o;
    o = mem_alloc(sizeof(*o));
    *o = (struct outlet){.next = outlets, .destination = st, .fd = -1};
    clock_init_cond(&o->changed);
    outlets = o;
    return o;
}

static void count_dropped(struct outlet *o, const char *text, size_t len)
{
    int64_t lines = 0;

    for (size_t i = 0; i < len; i++)
        lines += text[i] == '\n';
    o->dropped += lines;
    all_dropped += lines;
}

static void add_text(struct outlet *o, const char *text, size_t len)
{
    struct text *t = mem_alloc(sizeof(*t) + len);

    t->len = len;
    memcpy(t->bytes, text, len);
    if (queue_is_empty(&o->texts))
        o->moved_ms = clock_now_ms();
    queue_add(&o->texts, t);
    o->bytes += len;
    pthread_cond_broadcast(&o->changed);
}

static void remove_text(struct outlet *o, struct text *t)
{
    queue_remove(&o->texts, t);
    o->bytes -= t->len;
    free(t);
    pthread_cond_broadcast(&o->changed);
}

/* ---- the thread ---- */

/* Returns as disk_write does. A blocked write() to a socket goes on only when that is nearly empty,
 * so it would notice neither a slow reader nor outlet_enlarge. */
static size_t write_some(const struct outlet *o, int fd, const char *text, size_t len)
{
    size_t done = 0;
    ssize_t sent;

    if (!S_ISSOCK(o->destination.st_mode))
        return disk_write(fd, text, len);
    while (done < len && (sent = send(fd, text + done, len - done, MSG_DONTWAIT)) > 0)
        done += (size_t)sent;
    return done;
}

/* Waits as long as the reader needs, even if another process has set O_NONBLOCK. Each text gets a
 * write() of its own, so that the output of another process comes between two lines. */
static size_t write_all(const struct outlet *o, int fd, const char *text, size_t len)
{
    struct pollfd p = {.fd = fd, .events = POLLOUT};
    size_t done = write_some(o, fd, text, len);

    while (done < len && errno == EAGAIN) {
        poll(&p, 1, AGAIN_MS);
        done += write_some(o, fd, text + done, len - done);
    }
    return done;
}

static void note_write(struct outlet *o, const char *text, size_t len, size_t done)
{
    o->has_failed = done < len;
    count_dropped(o, text + done, len - done);
}

static void deliver(struct outlet *o, int fd, const char *text, size_t len)
{
    size_t done;

    pthread_mutex_unlock(&lock);
    done = write_all(o, fd, text, len);
    pthread_mutex_lock(&lock);
    note_write(o, text, len, done);
}

static void deliver_in_frame(struct outlet *o, int fd, const struct text *t)
{
    const struct outlet_frame *frame = o->frame;
    bool is_last = t == o->texts.last;
    LOCAL_STRBUF bytes = {0};
    size_t done;

    pthread_mutex_unlock(&lock);
    frame->begin(t->bytes, t->len, is_last, &bytes);
    done = write_all(o, fd, strbuf_text(&bytes), bytes.len);
    frame->end();
    pthread_mutex_lock(&lock);
    note_write(o, t->bytes, t->len, done == bytes.len ? t->len : 0);
}

static void *run(void *outlet)
{
    struct outlet *o = outlet;
    int fd;

    pthread_mutex_lock(&lock);
    fd = o->fd;
    while (o->texts.first || !o->is_closing) {
        struct text *t = o->texts.first;

        if (!t) {
            pthread_cond_wait(&o->changed, &lock);
            continue;
        }
        if (o->frame)
            deliver_in_frame(o, fd, t);
        else
            deliver(o, fd, t->bytes, t->len);
        remove_text(o, t);
        o->moved_ms = clock_now_ms();
    }
    o->fd = -1;
    pthread_mutex_unlock(&lock);
    close(fd);
    return NULL;
}

static int keep_running(struct outlet *o, int fd)
{
    sigset_t all, before;
    pthread_t thread;
    int error;

    o->is_closing = false;
    if (o->fd >= 0)
        return 0;
    o->fd = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    if (o->fd < 0)
        return -1;
    sigfillset(&all); /* signals are for the program's own threads, which may defer them */
    pthread_sigmask(SIG_SETMASK, &all, &before);
    error = pthread_create(&thread, NULL, run, o);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (error == 0) {
        pthread_detach(thread);
        return 0;
    }
    close(o->fd);
    o->fd = -1;
    errno = error;
    return -1;
}

bool outlet_has_reader(int fd)
{
    struct stat st;

    if (fstat(fd, &st) < 0 || S_ISREG(st.st_mode))
        return false;
    return S_ISFIFO(st.st_mode) || S_ISSOCK(st.st_mode) || isatty(fd);
}

int outlet_open(int fd)
{
    int rc;

    if (!outlet_has_reader(fd))
        return 0;
    pthread_mutex_lock(&lock);
    rc = keep_running(outlet_of(fd), fd);
    pthread_mutex_unlock(&lock);
    return rc;
}

void outlet_close(int fd)
{
    struct outlet *o;

    if (!outlet_has_reader(fd))
        return;
    pthread_mutex_lock(&lock);
    o = outlet_of(fd);
    o->is_closing = true;
    pthread_cond_broadcast(&o->changed);
    pthread_mutex_unlock(&lock);
}

/* ---- writing ---- */

void outlet_write(int fd, const char *text, size_t len)
{
    struct outlet *o;

    if (fd < 0 || len == 0)
        return;
    pthread_mutex_lock(&lock);
    o = outlet_of(fd);
    if (!outlet_has_reader(fd))
        deliver(o, fd, text, len);
    else if (o->bytes < queue_bytes && keep_running(o, fd) == 0)
        add_text(o, text, len);
    else
        count_dropped(o, text, len);
    pthread_mutex_unlock(&lock);
}

/* An empty text makes the thread write the frame. The first of the queue may already be on its
 * way. */
void outlet_write_frame(int fd, const struct outlet_frame *frame)
{
    struct outlet *o;

    pthread_mutex_lock(&lock);
    o = outlet_of(fd);
    o->frame = frame;
    if (o->texts.first == o->texts.last && keep_running(o, fd) == 0)
        add_text(o, "", 0);
    pthread_mutex_unlock(&lock);
}

void outlet_write_first(int fd, const char *text, size_t len)
{
    bool has_kept_up = outlet_is_idle(fd);

    outlet_write(fd, text, len);
    if (has_kept_up)
        outlet_flush(clock_now_ms() + FIRST_MS);
}

/* ---- what has become of the texts ---- */

bool outlet_is_idle(int fd)
{
    bool is_idle;

    pthread_mutex_lock(&lock);
    is_idle = queue_is_empty(&outlet_of(fd)->texts);
    pthread_mutex_unlock(&lock);
    return is_idle;
}

static bool has_caught_up(const struct outlet *o)
{
    return queue_is_empty(&o->texts) && !o->has_failed;
}

int64_t outlet_take_dropped(int fd, bool is_last)
{
    int64_t lines = 0;
    struct outlet *o;

    pthread_mutex_lock(&lock);
    o = all_dropped > 0 ? outlet_of(fd) : NULL;
    if (o && (is_last || has_caught_up(o))) {
        lines = o->dropped;
        o->dropped = 0;
        all_dropped -= lines;
    }
    pthread_mutex_unlock(&lock);
    return lines;
}

void outlet_flush(int64_t until_ms)
{
    pthread_mutex_lock(&lock);
    for (struct outlet *o = outlets; o; o = o->next)
        while (o->texts.first && clock_wait(clock_system(), &o->changed, &lock, until_ms))
            ;
    pthread_mutex_unlock(&lock);
}

void outlet_await(int fd)
{
    struct outlet *o;

    pthread_mutex_lock(&lock);
    o = outlet_of(fd);
    while (o->texts.first)
        pthread_cond_wait(&o->changed, &lock);
    pthread_mutex_unlock(&lock);
}

void outlet_drop_waiting(void)
{
    pthread_mutex_lock(&lock);
    for (struct outlet *o = outlets; o; o = o->next) {
        while (o->texts.last != o->texts.first) {
            struct text *t = o->texts.last;

            count_dropped(o, t->bytes, t->len);
            remove_text(o, t);
        }
    }
    pthread_mutex_unlock(&lock);
}

/* A refusal leaves the destination as it is. */
static void enlarge(const struct outlet *o)
{
    int bytes = fcntl(o->fd, F_GETPIPE_SZ);
    socklen_t size = sizeof(bytes);

    if (bytes > 0)
        fcntl(o->fd, F_SETPIPE_SZ, bytes + LAST_BYTES);
    else if (getsockopt(o->fd, SOL_SOCKET, SO_SNDBUF, &bytes, &size) == 0)
        setsockopt(o->fd, SOL_SOCKET, SO_SNDBUF, &bytes, size); /* Linux doubles the value */
}

void outlet_enlarge(void)
{
    pthread_mutex_lock(&lock);
    for (const struct outlet *o = outlets; o; o = o->next)
        if (o->texts.first)
            enlarge(o);
    pthread_mutex_unlock(&lock);
}

/* ---- for a job ---- */

void outlet_begin_job(void)
{
    pthread_mutex_lock(&lock);
    queue_bytes = OUTLET_JOB_QUEUE_BYTES;
    pthread_mutex_unlock(&lock);
}

/* A write to a full pipe returns only when a whole page is free. A shell's `read` takes single
 * bytes, and may need a minute for a page. */
static void look_into_pipe(struct outlet *o, int64_t now_ms)
{
    int unread;

    if (!S_ISFIFO(o->destination.st_mode) || ioctl(o->fd, FIONREAD, &unread) < 0)
        return;
    if (unread < o->unread)
        o->moved_ms = now_ms;
    o->unread = unread;
}

/* Returns how many bytes wait for the reader, or 0 if it has stopped reading. */
static size_t measure_backlog(struct outlet *o, int64_t now_ms)
{
    if (queue_is_empty(&o->texts))
        return 0;
    look_into_pipe(o, now_ms);
    return now_ms - o->moved_ms < OUTLET_PATIENCE_MS ? o->bytes : 0;
}

bool outlet_is_being_read(int64_t now_ms)
{
    bool is_read = false;

    pthread_mutex_lock(&lock);
    for (struct outlet *o = outlets; o; o = o->next)
        is_read |= measure_backlog(o, now_ms) > 0;
    pthread_mutex_unlock(&lock);
    return is_read;
}

bool outlet_is_behind(int64_t now_ms)
{
    bool is_behind = false;

    pthread_mutex_lock(&lock);
    for (struct outlet *o = outlets; o; o = o->next)
        is_behind |= measure_backlog(o, now_ms) > OUTLET_BEHIND_BYTES && o->dropped == 0;
    pthread_mutex_unlock(&lock);
    return is_behind;
}
