/* Fault injection for tests: a library for LD_PRELOAD that makes the n-th call of a function fail,
 * or kills the program right before or after it.
 *
 *   FAULTS      the faults, separated by blanks: FUNCTION[@NAME]:FIRST[+TIMES]:WHAT
 *   FAULTS_DIR  watches all files whose path begins with this text
 *   FAULTS_LOG  logs each watched call to this file, one line each
 *
 *   FUNCTION  for files: open write fdatasync fsync ftruncate rename unlink pread read;
 *             for librdkafka: fetch (a record), produce (a dead letter), report (of its delivery),
 *             store (offsets for the next commit), commit (acknowledged), close (the consumer);
 *             for the user's command or endpoint: ask (a request), answer
 *   NAME      pattern for the last part of the path; default: all watched files
 *   FIRST     the first call to fail; counts calls that match FUNCTION and NAME, from 1
 *   TIMES     how many calls fail; default 1; 0: all from FIRST on
 *   WHAT      an error (ENOSPC EDQUOT EIO EINTR EMFILE EACCES);
 *             `short`: writes only half; `slow`: takes 0.1 s longer;
 *             `fail`: librdkafka's call fails, or its report has an error;
 *             `kill-before`, `kill-after`, `kill-within` (after half was written)
 *
 * The log has `call FUNCTION NUMBER NAME`, `hit FUNCTION NUMBER NAME WHAT`, and `durable NAME SIZE`
 * when that many bytes of a file would survive a power failure. If a rename replaces a file, the
 * replaced one is kept as NAME.before until the folder is fsynced: after a power failure either
 * file may be there. */

#include <assert.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <librdkafka/rdkafka.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define MAX_FAULTS 8
#define MAX_COUNTS 64
#define NAME_BYTES 256
#define SLOW_US    100000

enum what {
    PASS,
    FAIL, /* with `error` */
    SHORT,
    SLOW,
    KILL_BEFORE,
    KILL_WITHIN,
    KILL_AFTER,
};

struct fault {
    char function[16];
    char name[NAME_BYTES];
    long first;
    long times;
    enum what what;
    int error;
    char text[16]; /* WHAT as given */
    long seen;
};

struct count {
    char function[16];
    char name[NAME_BYTES];
    long n;
};

static struct fault faults[MAX_FAULTS];
static int fault_count;
static struct count counts[MAX_COUNTS];
static int count_count;
static const char *folder;
static int log_fd = -1;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_once_t once = PTHREAD_ONCE_INIT;

/* ---- the variable FAULTS ---- */

static const struct {
    const char *name;
    enum what what;
    int error;
} whats[] = {
    {"ENOSPC", FAIL, ENOSPC},
    {"EDQUOT", FAIL, EDQUOT},
    {"EIO", FAIL, EIO},
    {"EINTR", FAIL, EINTR},
    {"EMFILE", FAIL, EMFILE},
    {"EACCES", FAIL, EACCES},
    {"fail", FAIL, EIO},
    {"short", SHORT, 0},
    {"slow", SLOW, 0},
    {"kill-before", KILL_BEFORE, 0},
    {"kill-after", KILL_AFTER, 0},
    {"kill-within", KILL_WITHIN, 0},
};

static void refuse(const char *text)
{
    fprintf(stderr, "faults: not understood: %s\n", text);
    _exit(99);
}

static void parse_fault(const char *text)
{
    struct fault *f = &faults[fault_count++];
    char function[NAME_BYTES];
    char *at;

    if (fault_count > MAX_FAULTS)
        refuse(text);
    f->times = 1;
    if (sscanf(text, "%255[^:]:%ld+%ld:%15s", function, &f->first, &f->times, f->text) != 4 &&
        sscanf(text, "%255[^:]:%ld:%15s", function, &f->first, f->text) != 3)
        refuse(text);
    at = strchr(function, '@');
    snprintf(f->name, sizeof(f->name), "%s", at ? at + 1 : "*");
    snprintf(f->function, sizeof(f->function), "%.*s",
             (int)(at ? at - function : (long)strlen(function)), function);
    for (size_t i = 0; i < sizeof(whats) / sizeof(whats[0]); i++)
        if (strcmp(whats[i].name, f->text) == 0) {
            f->what = whats[i].what;
            f->error = whats[i].error;
        }
    if (f->what == PASS)
        refuse(text);
}

static void begin(void)
{
    const char *wish = getenv("FAULTS");
    const char *path = getenv("FAULTS_LOG");
    char *copy = strdup(wish ? wish : "");
    char *rest = NULL;

    folder = getenv("FAULTS_DIR");
    for (char *word = strtok_r(copy, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
        parse_fault(word);
    free(copy);
    if (path)
        log_fd = (int)syscall(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC,
                              0644);
}

/* ---- counting ---- */

/* Writes one line with one call, so that it is complete even if the program is killed right
 * after. */
[[gnu::format(printf, 1, 2)]] static void write_log(const char *format, ...)
{
    char line[2 * NAME_BYTES];
    va_list args;
    int n;

    va_start(args, format);
    n = vsnprintf(line, sizeof(line), format, args);
    va_end(args);
    if (log_fd >= 0 && n > 0)
        syscall(SYS_write, log_fd, line, (size_t)n);
}

static long count_call(const char *function, const char *name)
{
    struct count *c = counts;

    while (c < counts + count_count && (strcmp(c->function, function) || strcmp(c->name, name)))
        c++;
    if (c == counts + count_count) {
        assert(count_count < MAX_COUNTS);
        count_count++;
        snprintf(c->function, sizeof(c->function), "%s", function);
        snprintf(c->name, sizeof(c->name), "%s", name);
    }
    return ++c->n;
}

static void die(void)
{
    syscall(SYS_kill, getpid(), SIGKILL);
    for (;;)
        pause();
}

/* Counts the call and returns its fault. Does not return if the program must be killed before the
 * call. */
static struct fault decide(const char *function, const char *name)
{
    struct fault chosen = {.what = PASS};
    int saved = errno;
    long n;

    pthread_mutex_lock(&lock);
    n = count_call(function, name);
    write_log("call %s %ld %s\n", function, n, name);
    for (int i = 0; i < fault_count; i++) {
        struct fault *f = &faults[i];

        if (strcmp(f->function, function) != 0 || fnmatch(f->name, name, 0) != 0)
            continue;
        f->seen++;
        if (f->seen < f->first || (f->times && f->seen >= f->first + f->times))
            continue;
        chosen = *f;
        write_log("hit %s %ld %s %s\n", function, n, name, f->text);
    }
    if (chosen.what == KILL_BEFORE)
        die();
    pthread_mutex_unlock(&lock);
    if (chosen.what == SLOW)
        usleep(SLOW_US);
    errno = saved;
    return chosen;
}

static void finish(const struct fault *f)
{
    if (f->what == KILL_AFTER || f->what == KILL_WITHIN)
        die();
}

/* ---- files ---- */

/* Returns the last part of a watched path, or NULL for any other path. */
static const char *watched_name(const char *path)
{
    const char *slash;

    pthread_once(&once, begin);
    if (!folder || strncmp(path, folder, strlen(folder)) != 0)
        return NULL;
    slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

/* The same for the present name of an open file. `path` is the buffer for it. */
static const char *watched_fd(int fd, char path[PATH_MAX])
{
    char link[64];
    int saved = errno;
    ssize_t n;

    snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    n = readlink(link, path, PATH_MAX - 1);
    errno = saved;
    if (n < 0)
        return NULL;
    path[n] = '\0';
    return watched_name(path);
}

/* For calls without a file name. */
static struct fault decide_unnamed(const char *point)
{
    pthread_once(&once, begin);
    return decide(point, "-");
}

static bool fails(const struct fault *f)
{
    if (f->what != FAIL)
        return false;
    errno = f->error;
    return true;
}

/* The function that this library replaces: the next definition of the name. */
#define NEXT(name)               \
    static typeof(&(name)) next; \
    if (!next)                   \
    *(void **)&next = dlsym(RTLD_NEXT, #name)

static mode_t mode_of(int flags, va_list args)
{
    return flags & (O_CREAT | __O_TMPFILE) ? va_arg(args, mode_t) : 0;
}

static int do_open(int folder_fd, const char *path, int flags, mode_t mode)
{
    char absolute[PATH_MAX];
    const char *name = NULL;
    struct fault f = {.what = PASS};
    int fd;

    if (folder_fd == AT_FDCWD)
        name = realpath(path, absolute) ? watched_name(absolute) : watched_name(path);
    if (name)
        f = decide("open", name);
    if (fails(&f))
        return -1;
    fd = (int)syscall(SYS_openat, folder_fd, path, flags, mode);
    finish(&f);
    return fd;
}

int open(const char *path, int flags, ...)
{
    va_list args;
    mode_t mode;

    va_start(args, flags);
    mode = mode_of(flags, args);
    va_end(args);
    return do_open(AT_FDCWD, path, flags, mode);
}

int openat(int folder_fd, const char *path, int flags, ...)
{
    va_list args;
    mode_t mode;

    va_start(args, flags);
    mode = mode_of(flags, args);
    va_end(args);
    return do_open(folder_fd, path, flags, mode);
}

/* Messages to and from a command are recognized by their first bytes. */
static bool is_exchange(const void *bytes, ssize_t len)
{
    static const char start[] = "{\"id\":";

    return len >= (ssize_t)strlen(start) && memcmp(bytes, start, strlen(start)) == 0;
}

ssize_t write(int fd, const void *bytes, size_t len)
{
    NEXT(write);
    char path[PATH_MAX];
    const char *name = watched_fd(fd, path);
    struct fault f = {.what = PASS};
    ssize_t n;

    if (name)
        f = decide("write", name);
    else if (is_exchange(bytes, (ssize_t)len))
        f = decide_unnamed("ask");
    if (fails(&f))
        return -1;
    if (f.what == SHORT || f.what == KILL_WITHIN)
        len = (len + 1) / 2;
    n = next(fd, bytes, len);
    finish(&f);
    return n;
}

static ssize_t do_read(const char *function, ssize_t (*read_it)(int, void *, size_t, off_t), int fd,
                       void *bytes, size_t len, off_t at)
{
    char path[PATH_MAX];
    const char *name = watched_fd(fd, path);
    struct fault f = {.what = PASS};
    ssize_t n;

    if (name)
        f = decide(function, name);
    if (fails(&f))
        return -1;
    n = read_it(fd, bytes, len, at);
    if (!name && is_exchange(bytes, n))
        f = decide_unnamed("answer");
    finish(&f);
    return n;
}

static ssize_t read_at(int fd, void *bytes, size_t len, off_t at)
{
    return syscall(SYS_pread64, fd, bytes, len, at);
}

static ssize_t read_on(int fd, void *bytes, size_t len, off_t)
{
    return syscall(SYS_read, fd, bytes, len);
}

ssize_t pread(int fd, void *bytes, size_t len, off_t at)
{
    return do_read("pread", read_at, fd, bytes, len, at);
}

ssize_t read(int fd, void *bytes, size_t len)
{
    return do_read("read", read_on, fd, bytes, len, 0);
}

/* In a hardened program, calls with a buffer of known size become these. */
ssize_t __pread_chk(int fd, void *bytes, size_t len, off_t at, size_t size);
ssize_t __read_chk(int fd, void *bytes, size_t len, size_t size);

ssize_t __pread_chk(int fd, void *bytes, size_t len, off_t at, size_t size)
{
    assert(len <= size);
    return pread(fd, bytes, len, at);
}

ssize_t __read_chk(int fd, void *bytes, size_t len, size_t size)
{
    assert(len <= size);
    return read(fd, bytes, len);
}

/* After the fsync of a folder a rename in it is durable, so the replaced file is no longer
 * needed. */
static void remove_replaced_state(const char *path)
{
    char before[PATH_MAX];

    snprintf(before, sizeof(before), "%.*s/tracker.events.state.before", PATH_MAX - 64, path);
    unlink(before);
}

static int do_sync(const char *function, int (*sync_it)(int), int fd)
{
    char path[PATH_MAX];
    const char *name = watched_fd(fd, path);
    struct fault f = {.what = PASS};
    struct stat st = {0};
    int rc;

    if (name) {
        f = decide(function, name);
        fstat(fd, &st);
    }
    if (fails(&f))
        return -1;
    rc = sync_it(fd);
    if (name && rc == 0 && S_ISDIR(st.st_mode))
        remove_replaced_state(path);
    else if (name && rc == 0)
        write_log("durable %s %lld\n", name, (long long)st.st_size);
    finish(&f);
    return rc;
}

int fdatasync(int fd)
{
    NEXT(fdatasync);
    return do_sync("fdatasync", next, fd);
}

int fsync(int fd)
{
    NEXT(fsync);
    return do_sync("fsync", next, fd);
}

int ftruncate(int fd, off_t length)
{
    NEXT(ftruncate);
    char path[PATH_MAX];
    const char *name = watched_fd(fd, path);
    struct fault f = {.what = PASS};
    int rc;

    if (name)
        f = decide("ftruncate", name);
    if (fails(&f))
        return -1;
    rc = next(fd, length);
    finish(&f);
    return rc;
}

int unlink(const char *path)
{
    NEXT(unlink);
    const char *name = watched_name(path);
    struct fault f = {.what = PASS};
    int rc;

    if (name && !strstr(name, ".before")) /* those files are ours */
        f = decide("unlink", name);
    if (fails(&f))
        return -1;
    rc = next(path);
    finish(&f);
    return rc;
}

int rename(const char *from, const char *to)
{
    NEXT(rename);
    const char *name = watched_name(to);
    struct fault f = {.what = PASS};
    char before[PATH_MAX];
    int rc;

    if (name)
        f = decide("rename", name);
    if (fails(&f))
        return -1;
    if (name) {
        snprintf(before, sizeof(before), "%s.before", to);
        unlink(before);
        if (link(to, before) < 0 && errno != ENOENT)
            write_log("error link %s\n", name);
    }
    rc = next(from, to);
    finish(&f);
    return rc;
}

/* ---- librdkafka ---- */

/* Only calls that return a record count. That is known only afterwards, so kill-before and
 * kill-after do the same: librdkafka has handed out the record, but the program has not seen it. */
rd_kafka_message_t *rd_kafka_consume_queue(rd_kafka_queue_t *queue, int timeout_ms)
{
    NEXT(rd_kafka_consume_queue);
    rd_kafka_message_t *m = next(queue, timeout_ms);
    struct fault f;

    if (m && !m->err) {
        f = decide_unnamed("fetch");
        finish(&f);
    }
    return m;
}

/* Converts the variable arguments to the array that rd_kafka_produceva takes. */
static size_t collect(va_list args, rd_kafka_vu_t *list, size_t max)
{
    size_t n = 0;
    rd_kafka_vtype_t type;

    while ((type = va_arg(args, rd_kafka_vtype_t)) != RD_KAFKA_VTYPE_END) {
        rd_kafka_vu_t *v = &list[n++];

        assert(n <= max);
        v->vtype = type;
        switch ((int)type) {
        case RD_KAFKA_VTYPE_TOPIC:
            v->u.cstr = va_arg(args, const char *);
            break;
        case RD_KAFKA_VTYPE_PARTITION:
            v->u.i32 = va_arg(args, int32_t);
            break;
        case RD_KAFKA_VTYPE_MSGFLAGS:
            v->u.i = va_arg(args, int);
            break;
        case RD_KAFKA_VTYPE_TIMESTAMP:
            v->u.i64 = va_arg(args, int64_t);
            break;
        case RD_KAFKA_VTYPE_VALUE:
        case RD_KAFKA_VTYPE_KEY:
            v->u.mem.ptr = va_arg(args, void *);
            v->u.mem.size = va_arg(args, size_t);
            break;
        case RD_KAFKA_VTYPE_OPAQUE:
            v->u.ptr = va_arg(args, void *);
            break;
        case RD_KAFKA_VTYPE_HEADERS:
            v->u.headers = va_arg(args, rd_kafka_headers_t *);
            break;
        default:
            fprintf(stderr, "faults: rd_kafka_producev: argument of type %d\n", (int)type);
            abort();
        }
    }
    return n;
}

rd_kafka_resp_err_t rd_kafka_producev(rd_kafka_t *rk, ...)
{
    struct fault f = decide_unnamed("produce");
    rd_kafka_resp_err_t err;
    rd_kafka_vu_t list[16];
    rd_kafka_error_t *error;
    va_list args;
    size_t n;

    va_start(args, rk);
    n = collect(args, list, sizeof(list) / sizeof(list[0]));
    va_end(args);
    if (f.what == FAIL)
        return RD_KAFKA_RESP_ERR__QUEUE_FULL;
    error = rd_kafka_produceva(rk, list, n);
    err = error ? rd_kafka_error_code(error) : RD_KAFKA_RESP_ERR_NO_ERROR;
    if (error)
        rd_kafka_error_destroy(error);
    finish(&f);
    return err;
}

static void (*real_report)(rd_kafka_t *, const rd_kafka_message_t *, void *);
static void (*real_commit)(rd_kafka_t *, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t *,
                           void *);

static void report(rd_kafka_t *rk, const rd_kafka_message_t *m, void *opaque)
{
    struct fault f = decide_unnamed("report");
    rd_kafka_message_t failed = *m;

    failed.err = RD_KAFKA_RESP_ERR__MSG_TIMED_OUT;
    real_report(rk, f.what == FAIL ? &failed : m, opaque);
    finish(&f);
}

void rd_kafka_conf_set_dr_msg_cb(rd_kafka_conf_t *conf,
                                 void (*callback)(rd_kafka_t *, const rd_kafka_message_t *, void *))
{
    NEXT(rd_kafka_conf_set_dr_msg_cb);
    real_report = callback;
    next(conf, report);
}

static void commit(rd_kafka_t *rk, rd_kafka_resp_err_t err, rd_kafka_topic_partition_list_t *list,
                   void *opaque)
{
    struct fault f = {.what = PASS};

    if (!err)
        f = decide_unnamed("commit");
    real_commit(rk, err, list, opaque);
    finish(&f);
}

rd_kafka_resp_err_t rd_kafka_commit_queue(
    rd_kafka_t *rk, const rd_kafka_topic_partition_list_t *offsets, rd_kafka_queue_t *queue,
    void (*callback)(rd_kafka_t *, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t *, void *),
    void *opaque)
{
    NEXT(rd_kafka_commit_queue);
    struct fault f = decide_unnamed("store");
    rd_kafka_resp_err_t err;

    if (f.what == FAIL)
        return RD_KAFKA_RESP_ERR__FAIL;
    real_commit = callback;
    err = next(rk, offsets, queue, commit, opaque);
    finish(&f);
    return err;
}

rd_kafka_error_t *rd_kafka_consumer_close_queue(rd_kafka_t *rk, rd_kafka_queue_t *queue)
{
    NEXT(rd_kafka_consumer_close_queue);
    struct fault f = decide_unnamed("close");
    rd_kafka_error_t *error = next(rk, queue);

    finish(&f);
    return error;
}

/* ---- libcurl ---- */

struct curl_easy;
struct curl_multi;
int curl_multi_add_handle(struct curl_multi *multi, struct curl_easy *easy);
void *curl_multi_info_read(struct curl_multi *multi, int *left);

int curl_multi_add_handle(struct curl_multi *multi, struct curl_easy *easy)
{
    NEXT(curl_multi_add_handle);
    struct fault f = decide_unnamed("ask");
    int rc = next(multi, easy);

    finish(&f);
    return rc;
}

void *curl_multi_info_read(struct curl_multi *multi, int *left)
{
    NEXT(curl_multi_info_read);
    void *message = next(multi, left);
    struct fault f;

    if (message) {
        f = decide_unnamed("answer");
        finish(&f);
    }
    return message;
}
