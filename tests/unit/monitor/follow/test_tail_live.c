#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/rng.h"
#include "base/strbuf.h"
#include "monitor/follow/tail.h"
#include "support/test.h"

/* A writer in a process of its own. Whatever the timing, the reader must return all lines, each
 * once, in order. */

#define DEADLINE_MS 120000
#define IDLE_MS     50

/* How far the reader's clock is ahead of the system's. It jumps by IDLE_MS when the reader has
 * nothing to read, so that the test need not wait for the next check of the path. */
static int64_t ahead_ms;

static int64_t mono_ms(void *)
{
    return clock_now_ms() + ahead_ms;
}

static const struct clock fast_clock = {.mono_ms = mono_ms};

/* The writer reads how many truncations the reader has noticed. */
static atomic_int *truncations_seen;

struct result {
    int64_t expected;
    int64_t wrong;
    int64_t torn;
};

static void on_line(void *self, const struct file_line *line)
{
    struct result *r = self;
    char text[64] = "";
    long long n = -1;

    r->torn += line->is_torn;
    memcpy(text, line->text, line->len < sizeof(text) - 1 ? line->len : sizeof(text) - 1);
    if (sscanf(text, "{\"timestamp\":\"%lld\"}", &n) != 1 || n != r->expected)
        r->wrong++;
    r->expected = n + 1;
}

static int append_to(const char *path)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_APPEND, 0644);

    if (fd < 0)
        _exit(1);
    return fd;
}

static void put(int fd, const char *bytes, size_t len)
{
    if (write(fd, bytes, len) != (ssize_t)len)
        _exit(1);
}

/* Writes `count` lines in two parts, sometimes with a pause in between. */
static void put_batch(int fd, struct rng *rng, int64_t *n, int count)
{
    struct strbuf batch = {0};
    size_t cut;

    for (int i = 0; i < count; i++)
        strbuf_addf(&batch, "{\"timestamp\":\"%012lld\"}\n", (long long)(*n)++);
    cut = (size_t)rng_range(rng, 0, (int64_t)batch.len);
    put(fd, batch.data, cut);
    if (rng_unit(rng) < 0.2)
        usleep(3000);
    put(fd, batch.data + cut, batch.len - cut);
    strbuf_release(&batch);
}

/* Like logrotate and the tracker: renames the file, continues to write to it for a while, then
 * opens the new one. */
static void write_with_renames(const char *path, int64_t lines, int rotations)
{
    struct rng rng;
    int64_t n = 0;
    int fd = append_to(path);
    char to[160];

    rng_seed(&rng, 41);
    for (int k = 0; k <= rotations; k++) {
        while (n < lines * (k + 1) / (rotations + 1)) {
            put_batch(fd, &rng, &n, (int)rng_range(&rng, 1, 60));
            usleep(500);
        }
        if (k == rotations)
            break;
        snprintf(to, sizeof(to), "%s.%d", path, k);
        if (rename(path, to) < 0)
            _exit(1);
        for (int i = (int)rng_range(&rng, 0, 20); i > 0; i--) {
            put_batch(fd, &rng, &n, 5);
            usleep(2000);
        }
        close(fd);
        fd = append_to(path);
    }
    put_batch(fd, &rng, &n, (int)(lines + 1000 - n));
}

static void copy_file(const char *from, const char *to)
{
    char block[65536];
    int in = open(from, O_RDONLY);
    int out = open(to, O_WRONLY | O_CREAT | O_TRUNC, 0644);
    ssize_t n;

    while (in >= 0 && out >= 0 && (n = read(in, block, sizeof(block))) > 0)
        put(out, block, (size_t)n);
    close(in);
    close(out);
}

/* Like logrotate's copytruncate, while the writer pauses, so that no line is lost. A reader misses
 * lines when a file is truncated twice between two polls, so it must have noticed the last time. */
static void write_with_copies(const char *path)
{
    struct rng rng;
    int64_t n = 0;
    int fd = append_to(path);
    char to[160];

    rng_seed(&rng, 43);
    for (int k = 0; k < 12; k++) {
        for (int i = 0; i < 20; i++) {
            put_batch(fd, &rng, &n, (int)rng_range(&rng, 1, 60));
            usleep(700);
        }
        for (int i = 0; atomic_load(truncations_seen) < k; i++) {
            put_batch(fd, &rng, &n, i < 100); /* the reader ends after a fixed number of lines */
            usleep(10000);
        }
        snprintf(to, sizeof(to), "%s.%d", path, k);
        copy_file(path, to);
        if (ftruncate(fd, 0) < 0)
            _exit(1);
    }
    put_batch(fd, &rng, &n, (int)(12000 - n));
}

/* Stops itself in the middle of a line, three times. The reader lets it continue. */
static void write_and_freeze(const char *path)
{
    struct rng rng;
    int64_t n = 0;
    int fd = append_to(path);
    char line[64];
    int len;

    rng_seed(&rng, 47);
    for (int k = 0; k < 3; k++) {
        put_batch(fd, &rng, &n, 199);
        len = snprintf(line, sizeof(line), "{\"timestamp\":\"%012lld\"}\n", (long long)n++);
        put(fd, line, 8);
        raise(SIGSTOP);
        put(fd, line + 8, (size_t)len - 8);
    }
}

/* While the writer runs, an idle reader's clock jumps by `idle_ms`. Returns the rotations seen. */
static int64_t run(const char *folder, void (*writer)(const char *path), int64_t idle_ms,
                   struct result *r, int64_t until)
{
    const struct line_sink sink = {.line = on_line, .self = r};
    int64_t give_up = clock_now_ms() + DEADLINE_MS;
    struct reader reader = {0};
    bool is_writing = true;
    bool more;
    struct tail *tail;
    char path[128];
    int status;
    pid_t pid;

    snprintf(path, sizeof(path), "%s/tracker.events", folder);
    close(append_to(path));
    tail = tail_new(path, &reader);
    while (tail_poll(tail, &fast_clock, &sink) == 1) /* older files would not be read */
        ;
    pid = fork();
    if (pid == 0) {
        alarm(2 * DEADLINE_MS / 1000); /* it must not wait forever for a reader that failed */
        writer(path);
        _exit(0);
    }
    while (r->expected < until && clock_now_ms() < give_up) {
        is_writing = is_writing && waitpid(pid, &status, WNOHANG) == 0;
        more = tail_poll(tail, &fast_clock, &sink) == 1;
        atomic_store(truncations_seen, (int)reader.truncations);
        if (more)
            continue;
        ahead_ms += is_writing ? idle_ms : IDLE_MS;
        usleep(2000);
    }
    if (is_writing)
        assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
    tail_free(tail);
    return (int64_t)reader.rotations;
}

static int set_up(void **state)
{
    char folder[] = "/tmp/test_tail_live.XXXXXX";

    truncations_seen = mmap(NULL, sizeof(*truncations_seen), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert_ptr_not_equal(truncations_seen, MAP_FAILED);
    assert_non_null(mkdtemp(folder));
    *state = strdup(folder);
    return 0;
}

static int tear_down(void **state)
{
    char command[128];

    munmap(truncations_seen, sizeof(*truncations_seen));
    snprintf(command, sizeof(command), "rm -rf '%s'", (char *)*state);
    assert_int_equal(system(command), 0);
    free(*state);
    return 0;
}

static void rotate_slowly(const char *path)
{
    write_with_renames(path, 15000, 10);
}

static void rotate_fast(const char *path)
{
    write_with_renames(path, 5000, 24);
}

EACH_TEST(set_up, tear_down)

TEST(a_journal_that_is_rotated_under_load_is_read_line_by_line)
{
    struct result r = {0};

    assert_int_equal(run(*state, rotate_slowly, IDLE_MS, &r, 16000), 10);
    assert_int_equal(r.expected, 16000);
    assert_int_equal(r.wrong, 0);
    assert_int_equal(r.torn, 0);
}

TEST(a_journal_that_is_copied_and_truncated_under_load_is_read_line_by_line)
{
    struct result r = {0};

    assert_int_equal(run(*state, write_with_copies, IDLE_MS, &r, 12000), 0);
    assert_int_equal(r.expected, 12000);
    assert_int_equal(r.wrong, 0);
    assert_int_equal(r.torn, 0);
}

/* The old files are kept open for five seconds, and the writer needs only one for all. */
TEST(more_rotations_than_are_kept_open_lose_nothing)
{
    struct result r = {0};

    assert_int_equal(run(*state, rotate_fast, 0, &r, 6000), 24);
    assert_int_equal(r.expected, 6000);
    assert_int_equal(r.wrong, 0);
    assert_int_equal(r.torn, 0);
}

TEST(a_writer_that_is_frozen_within_a_line_is_waited_for)
{
    struct result r = {0};
    const struct line_sink sink = {.line = on_line, .self = &r};
    struct reader reader = {0};
    char path[128];
    struct tail *tail;
    int status;
    pid_t pid;

    snprintf(path, sizeof(path), "%s/tracker.events", (char *)*state);
    tail = tail_new(path, &reader);
    pid = fork();
    if (pid == 0) {
        write_and_freeze(path);
        _exit(0);
    }
    for (int k = 0; k < 3; k++) {
        assert_int_equal(waitpid(pid, &status, WUNTRACED), pid);
        assert_true(WIFSTOPPED(status));
        for (int i = 0; i < 12; i++) { /* longer than the interval between two checks of the path */
            while (tail_poll(tail, &fast_clock, &sink) == 1)
                ;
            ahead_ms += IDLE_MS;
        }
        assert_int_equal(r.expected, 200 * (k + 1) - 1);
        assert_int_equal(reader.unfinished, 8);
        kill(pid, SIGCONT);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
    while (tail_poll(tail, &fast_clock, &sink) == 1)
        ;
    assert_int_equal(r.expected, 600);
    assert_int_equal(r.wrong, 0);
    tail_free(tail);
}
