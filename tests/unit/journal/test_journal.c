#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/time_units.h"
#include "base/wake.h"
#include "journal/journal.h"
#include "journal/journal_file.h"
#include "journal/state_file.h"
#include "support/test.h"

#define PATIENCE_MS 60000 /* limit for what happens soon, even on the slowest machine */

#define ENDLESS INT64_MAX

/* The test sets these; the journal's thread reads them. */
static _Atomic int64_t disk_room = ENDLESS; /* bytes that can still be written */
static _Atomic int64_t disk_piece;          /* most bytes that one write accepts; 0: no limit */
static _Atomic int write_errno;
static _Atomic int sync_errno;
static _Atomic int cut_errno;
static _Atomic bool is_interrupted; /* a signal interrupts the next write */
static _Atomic bool is_sync_held;   /* fdatasync blocks */
static _Atomic bool is_state_failing;
static _Atomic int syncs;
static _Atomic int writes;

/* ---- a clock that advances only when a test says so ---- */

static _Atomic int64_t now_ms;

static int64_t mono_ms(void *)
{
    return atomic_load(&now_ms);
}

static const struct clock test_clock = {.mono_ms = mono_ms, .wall_ms = mono_ms};

int __real_pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *lock,
                                  const struct timespec *at);
int __wrap_pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *lock,
                                  const struct timespec *at);

/* Returns after 1 ms, so that the journal's thread soon reads the clock again. */
int __wrap_pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *lock,
                                  const struct timespec *)
{
    const int64_t soon_ms = clock_now_ms() + 1;
    const struct timespec soon = {.tv_sec = soon_ms / 1000, .tv_nsec = soon_ms % 1000 * 1000000L};

    return __real_pthread_cond_timedwait(cond, lock, &soon);
}

/* ---- a disk with faults ---- */

static bool is_journal(int fd)
{
    int flags = fcntl(fd, F_GETFL);

    return flags >= 0 && flags & O_APPEND;
}

ssize_t __real_write(int fd, const void *bytes, size_t len);
ssize_t __wrap_write(int fd, const void *bytes, size_t len);
int __real_fdatasync(int fd);
int __wrap_fdatasync(int fd);
int __real_ftruncate(int fd, off_t len);
int __wrap_ftruncate(int fd, off_t len);

ssize_t __wrap_write(int fd, const void *bytes, size_t len)
{
    int64_t room = atomic_load(&disk_room);
    int64_t piece = atomic_load(&disk_piece);
    ssize_t n;

    if (atomic_load(&is_state_failing) && *(const char *)bytes == '{') {
        errno = ENOSPC;
        return -1;
    }
    if (!is_journal(fd))
        return __real_write(fd, bytes, len);
    atomic_fetch_add(&writes, 1);
    if (atomic_exchange(&is_interrupted, false)) {
        errno = EINTR;
        return -1;
    }
    errno = atomic_load(&write_errno);
    if (errno)
        return -1;
    if (room == 0) {
        errno = ENOSPC;
        return -1;
    }
    if (piece && len > (size_t)piece)
        len = (size_t)piece;
    if (len > (uint64_t)room)
        len = (size_t)room;
    n = __real_write(fd, bytes, len);
    if (n > 0 && room != ENDLESS)
        atomic_compare_exchange_strong(&disk_room, &room, room - n);
    return n;
}

int __wrap_fdatasync(int fd)
{
    atomic_fetch_add(&syncs, 1);
    while (atomic_load(&is_sync_held))
        usleep(500);
    errno = atomic_load(&sync_errno);
    return errno ? -1 : __real_fdatasync(fd);
}

int __wrap_ftruncate(int fd, off_t len)
{
    errno = atomic_load(&cut_errno);
    return errno ? -1 : __real_ftruncate(fd, len);
}

/* ---- a journal in a folder of its own ---- */

struct fixture {
    const char *processor; /* for the marks */
    char folder[64];
    char path[80];
    char other[80];
    int wake_fd;
    struct journal_options options;
    struct log log;
    pthread_mutex_t log_lock;
    struct err news[EVENT_COUNT]; /* what was logged and not taken */
    struct recovery_report report;
    struct journal *journal;
    struct journal_port port;
    struct strbuf expected; /* all lines submitted so far */
    int64_t offset;
};

static void write_log(void *self, const struct log_entry *entry)
{
    struct fixture *f = self;
    struct err *news = &f->news[entry->event - log_events];
    struct err before;

    pthread_mutex_lock(&f->log_lock);
    before = *news;
    err_set(news, ERR_RUNTIME, "%s; %s", before.text, entry->error ? entry->error : "");
    pthread_mutex_unlock(&f->log_lock);
}

/* Returns true if the event was logged since the last call. */
static bool take_news(struct fixture *f, enum log_event_id event, struct err *e)
{
    pthread_mutex_lock(&f->log_lock);
    *e = f->news[event];
    f->news[event] = (struct err){0};
    pthread_mutex_unlock(&f->log_lock);
    return e->kind != ERR_NONE;
}

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));

    atomic_store(&disk_room, ENDLESS);
    atomic_store(&disk_piece, 0);
    atomic_store(&write_errno, 0);
    atomic_store(&sync_errno, 0);
    atomic_store(&cut_errno, 0);
    atomic_store(&is_interrupted, false);
    atomic_store(&is_sync_held, false);
    atomic_store(&now_ms, 1000);
    atomic_store(&is_state_failing, false);
    atomic_store(&syncs, 0);
    atomic_store(&writes, 0);
    strcpy(f->folder, "/tmp/test_journal.XXXXXX");
    assert_non_null(mkdtemp(f->folder));
    snprintf(f->path, sizeof(f->path), "%s/events", f->folder);
    snprintf(f->other, sizeof(f->other), "%s/events.1", f->folder);
    f->wake_fd = wake_open();
    f->log = (struct log){.write = write_log, .self = f};
    pthread_mutex_init(&f->log_lock, NULL);
    f->options = (struct journal_options){.path = f->path,
                                          .topic = "orders",
                                          .group = "one",
                                          .fsync = JOURNAL_FSYNC_GROUP,
                                          .fsync_interval_ms = 10,
                                          .wake_fd = f->wake_fd,
                                          .log = &f->log,
                                          .clock = &test_clock};
    *state = f;
    return 0;
}

static void open_journal(struct fixture *f)
{
    struct err e = {0};

    f->journal = journal_open(&f->options, &f->report, &e);
    if (!f->journal)
        fail_msg("%s", e.text);
    f->port = journal_port(f->journal);
}

static void close_journal(struct fixture *f)
{
    journal_close(f->journal);
    recovery_report_release(&f->report);
    f->report = (struct recovery_report){0};
    f->journal = NULL;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;
    char command[128];

    atomic_store(&is_sync_held, false); /* a test that failed may still hold it */
    close_journal(f);
    snprintf(command, sizeof(command), "rm -rf '%s'", f->folder);
    assert_int_equal(system(command), 0);
    close(f->wake_fd);
    strbuf_release(&f->expected);
    free(f);
    return 0;
}

/* Submits `count` lines as one batch. */
static uint64_t submit(struct fixture *f, int count)
{
    struct strbuf lines = {0};
    struct journal_mark mark = {.partition = 3, .timestamp_ms = -1, .rewind_end = -1};
    uint64_t batch;

    for (int i = 0; i < count; i++, f->offset++)
        strbuf_addf(
            &lines,
            "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","
            "\"kafka_topic\":\"orders\",\"kafka_partition\":3,\"kafka_offset\":%lld,"
            "\"raw_message\":\"%0*d\"}\n",
            (long long)f->offset, (int)(f->offset % 50), 0);
    strbuf_add(&f->expected, lines.data, lines.len);
    mark.next = f->offset;
    mark.processor = f->processor;
    batch = f->port.submit(f->journal, &lines, &mark, 1);
    assert_int_equal(lines.len, 0);
    strbuf_release(&lines);
    return batch;
}

static void read_file(const char *path, struct strbuf *text)
{
    FILE *file = fopen(path, "re");
    char block[4096];
    size_t n;

    strbuf_reset(text);
    assert_non_null(file);
    while ((n = fread(block, 1, sizeof(block), file)) > 0)
        strbuf_add(text, block, n);
    fclose(file);
}

static bool file_holds(const char *path, const char *text, struct strbuf *found)
{
    if (access(path, F_OK) < 0)
        return false;
    read_file(path, found);
    return strstr(strbuf_text(found), text);
}

static void assert_file_is(const char *path, const char *text, size_t len)
{
    struct strbuf found = {0};

    read_file(path, &found);
    assert_int_equal(found.len, len);
    if (len)
        assert_memory_equal(found.data, text, len);
    strbuf_release(&found);
}

static int64_t file_size(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 ? st.st_size : -1;
}

/* Advances the clock until `condition` is true. */
#define WAIT_UNTIL(condition)                              \
    do {                                                   \
        int64_t give_up_ms = clock_now_ms() + PATIENCE_MS; \
        while (!(condition)) {                             \
            if (clock_now_ms() > give_up_ms)               \
                fail_msg("timed out: %s", #condition);     \
            usleep(500);                                   \
            atomic_fetch_add(&now_ms, 20);                 \
        }                                                  \
    } while (0)

static uint64_t durable(struct fixture *f)
{
    return f->port.durable(f->journal);
}

static enum journal_state journal_is(struct fixture *f, struct err *e)
{
    return f->port.state(f->journal, e);
}

EACH_TEST(set_up, tear_down)

/* ---- writing ---- */
TEST(lines_come_whole_and_in_order)
{
    struct fixture *f = *state;

    open_journal(f);
    for (int i = 0; i < 500; i++)
        assert_int_equal(submit(f, 1 + i % 7), i + 1);
    close_journal(f);
    assert_file_is(f->path, f->expected.data, f->expected.len);
}

TEST(what_is_there_already_stays)
{
    struct fixture *f = *state;

    open_journal(f);
    submit(f, 5);
    close_journal(f);
    open_journal(f);
    assert_int_equal(submit(f, 5), 1); /* each run counts its batches from 1 */
    close_journal(f);
    assert_file_is(f->path, f->expected.data, f->expected.len);
}

TEST(a_batch_is_durable_after_its_fsync_and_not_before)
{
    struct fixture *f = *state;

    open_journal(f);
    atomic_store(&is_sync_held, true);
    submit(f, 10);
    WAIT_UNTIL(atomic_load(&syncs) == 1);
    assert_int_equal(file_size(f->path), f->expected.len);
    assert_int_equal(durable(f), 0);
    assert_int_equal(f->port.buffered_bytes(f->journal), f->expected.len);
    submit(f, 10); /* does not wait for the disk */
    assert_int_equal(f->port.buffered_bytes(f->journal), f->expected.len);
    atomic_store(&is_sync_held, false);
    WAIT_UNTIL(durable(f) == 2);
    assert_int_equal(f->port.buffered_bytes(f->journal), 0);
    assert_int_equal(file_size(f->path), f->expected.len);
}

TEST(the_flow_is_woken_when_something_is_durable)
{
    struct fixture *f = *state;
    struct pollfd p = {.fd = f->wake_fd, .events = POLLIN};

    open_journal(f);
    assert_int_equal(poll(&p, 1, 0), 0);
    submit(f, 1);
    WAIT_UNTIL(poll(&p, 1, 0) == 1);
    WAIT_UNTIL(durable(f) == 1);
}

TEST(under_group_one_fsync_serves_many_batches)
{
    struct fixture *f = *state;

    f->options.fsync_interval_ms = 3600000;
    open_journal(f);
    for (int i = 0; i < 100; i++)
        submit(f, 1);
    WAIT_UNTIL(file_size(f->path) == (int64_t)f->expected.len);
    assert_int_equal(atomic_load(&syncs), 0);
    assert_int_equal(durable(f), 0);
    f->port.flush_soon(f->journal);
    WAIT_UNTIL(durable(f) == 100);
    assert_int_equal(atomic_load(&syncs), 1);
}

TEST(under_group_enough_lines_do_not_wait_for_the_interval)
{
    struct fixture *f = *state;

    f->options.fsync_interval_ms = 3600000;
    open_journal(f);
    while (f->expected.len < (size_t)5 << 20)
        submit(f, 1000);
    WAIT_UNTIL(f->port.buffered_bytes(f->journal) < (size_t)4 << 20);
    assert_int_equal(atomic_load(&syncs), 1);
}

TEST(under_always_each_batch_has_its_fsync)
{
    struct fixture *f = *state;

    f->options.fsync = JOURNAL_FSYNC_ALWAYS;
    f->options.fsync_interval_ms = 3600000;
    open_journal(f);
    for (uint64_t i = 1; i <= 20; i++) {
        assert_int_equal(submit(f, 2), i);
        WAIT_UNTIL(durable(f) == i);
        assert_int_equal(atomic_load(&syncs), i);
    }
}

TEST(under_never_what_is_written_counts_as_durable)
{
    struct fixture *f = *state;

    f->options.fsync = JOURNAL_FSYNC_NEVER;
    f->options.fsync_interval_ms = 3600000;
    open_journal(f);
    submit(f, 2);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(atomic_load(&syncs), 0);
    assert_int_equal(file_size(f->path), f->expected.len);
}

TEST(writes_that_take_only_a_piece_are_continued)
{
    struct fixture *f = *state;

    atomic_store(&disk_piece, 7);
    atomic_store(&is_interrupted, true);
    open_journal(f);
    submit(f, 20);
    WAIT_UNTIL(durable(f) == 1);
    assert_file_is(f->path, f->expected.data, f->expected.len);
}

TEST(the_slowest_fsync_is_reported_once)
{
    struct fixture *f = *state;

    open_journal(f);
    atomic_store(&is_sync_held, true);
    submit(f, 1);
    WAIT_UNTIL(atomic_load(&syncs) == 1);
    atomic_fetch_add(&now_ms, 30);
    atomic_store(&is_sync_held, false);
    WAIT_UNTIL(durable(f) == 1);
    assert_in_range(f->port.take_fsync_ms_max(f->journal), 30, PATIENCE_MS);
    assert_int_equal(f->port.take_fsync_ms_max(f->journal), 0);
}

/* ---- a full disk ---- */

TEST(a_full_disk_blocks_until_there_is_room_and_nothing_is_lost)
{
    struct fixture *f = *state;
    struct strbuf found = {0};
    struct err e = {0};
    size_t room;

    open_journal(f);
    submit(f, 3);
    WAIT_UNTIL(durable(f) == 1);
    room = 250; /* two lines and a part of the third */
    atomic_store(&disk_room, (int64_t)room);
    submit(f, 10);
    submit(f, 10);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    assert_non_null(strstr(e.text, f->path));
    assert_non_null(strstr(e.text, strerror(ENOSPC)));
    WAIT_UNTIL(atomic_load(&writes) > 5); /* it keeps trying */
    read_file(f->path, &found);
    assert_int_equal(found.data[found.len - 1], '\n');
    assert_memory_equal(found.data, f->expected.data, found.len);
    assert_int_equal(durable(f), 1);
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(durable(f) == 3);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_file_is(f->path, f->expected.data, f->expected.len);
    strbuf_release(&found);
}

TEST(a_disk_that_fills_again_and_again_loses_nothing)
{
    struct fixture *f = *state;
    struct err e = {0};

    atomic_store(&disk_room, 0);
    open_journal(f);
    submit(f, 30);
    for (int i = 0; i < 8; i++) {
        WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED && atomic_load(&disk_room) == 0);
        atomic_store(&disk_room, 1 + i * 61);
    }
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(durable(f) == 1);
    assert_file_is(f->path, f->expected.data, f->expected.len);
}

TEST(closing_on_a_full_disk_leaves_whole_lines)
{
    struct fixture *f = *state;
    struct strbuf found = {0};
    struct err e = {0};

    open_journal(f);
    atomic_store(&disk_room, 250);
    submit(f, 10);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED && atomic_load(&writes) > 2);
    close_journal(f);
    read_file(f->path, &found);
    assert_true(found.len > 0 && found.len <= 250);
    assert_int_equal(found.data[found.len - 1], '\n');
    assert_memory_equal(found.data, f->expected.data, found.len);
    strbuf_release(&found);
}

/* ---- the state file ---- */

/* Else a start that forgets the settings of the code would simulate the orders after them. */
TEST(the_state_file_names_the_code_before_its_first_line)
{
    struct fixture *f = *state;
    struct err e = {0};

    open_journal(f);
    journal_note_simulation(f->journal);
    close_journal(f);
    open_journal(f);
    assert_string_equal(journal_notes(f->journal)->processor, CHECKPOINT_SIMULATE);
    atomic_store(&disk_room, 250);
    f->processor = "command";
    submit(f, 10);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    close_journal(f);
    atomic_store(&disk_room, ENDLESS);
    open_journal(f);
    assert_string_equal(journal_notes(f->journal)->processor, "command");
}

/* Offsets are stored when lines are durable: after a loss of power only those count that the state
 * file covers. */
TEST(lines_are_durable_when_the_state_file_covers_them)
{
    struct fixture *f = *state;
    struct err e = {0};
    char obstacle[96];

    snprintf(obstacle, sizeof(obstacle), "%s.state.tmp", f->path);
    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(mkdir(obstacle, 0755), 0);
    submit(f, 5);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    assert_non_null(strstr(e.text, ".state"));
    assert_int_equal(f->port.buffered_bytes(f->journal), 0);
    assert_int_equal(durable(f), 1);
    assert_int_equal(rmdir(obstacle), 0);
    WAIT_UNTIL(durable(f) == 2);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
}

/* Then the next start reads the whole journal. */
TEST(where_no_state_file_can_be_created_the_journal_continues_with_a_warning)
{
    struct fixture *f = *state;
    struct err e = {0};
    char obstacle[96];

    snprintf(obstacle, sizeof(obstacle), "%s.state.tmp", f->path);
    assert_int_equal(mkdir(obstacle, 0755), 0);
    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_true(take_news(f, EVENT_JOURNAL_WARNING, &e));
}

/* Docker makes a folder for a file that is mounted and not there. */
TEST(a_folder_in_place_of_the_state_file_stops_nothing)
{
    struct fixture *f = *state;
    struct err e = {0};
    char obstacle[96];

    snprintf(obstacle, sizeof(obstacle), "%s.state", f->path);
    assert_int_equal(mkdir(obstacle, 0755), 0);
    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_true(take_news(f, EVENT_JOURNAL_WARNING, &e));
}

/* If the journal is deleted, its durable lines are, too: somebody needs the room. */
TEST(without_a_state_file_too_durable_lines_do_not_return_after_a_deletion)
{
    struct fixture *f = *state;
    char obstacle[96];
    size_t before;

    snprintf(obstacle, sizeof(obstacle), "%s.state.tmp", f->path);
    assert_int_equal(mkdir(obstacle, 0755), 0);
    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    before = f->expected.len;
    assert_int_equal(unlink(f->path), 0);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 2);
    assert_file_is(f->path, f->expected.data + before, f->expected.len - before);
}

/* ---- a broken disk ---- */

static void assert_fails(struct fixture *f, const char *doing, int error)
{
    struct err e = {0};

    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_FAILED);
    assert_non_null(strstr(e.text, doing));
    assert_non_null(strstr(e.text, f->path));
    assert_non_null(strstr(e.text, strerror(error)));
    assert_int_equal(durable(f), 1);
    submit(f, 1);
    f->port.flush_soon(f->journal);
    close_journal(f);
}

TEST(a_failed_fsync_ends_the_trust)
{
    struct fixture *f = *state;

    open_journal(f);
    submit(f, 1);
    WAIT_UNTIL(durable(f) == 1);
    atomic_store(&sync_errno, EIO);
    submit(f, 1);
    assert_fails(f, "fdatasync", EIO);
}

/* After a failed fsync the kernel may drop the pages, and then report success. */
TEST(a_fsync_after_a_failed_one_is_not_believed)
{
    struct fixture *f = *state;
    struct err e = {0};

    open_journal(f);
    submit(f, 1);
    WAIT_UNTIL(durable(f) == 1);
    atomic_store(&sync_errno, EIO);
    submit(f, 1);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_FAILED);
    atomic_store(&sync_errno, 0);
    submit(f, 1);
    assert_fails(f, "fdatasync", EIO);
}

TEST(a_failed_write_ends_the_trust)
{
    struct fixture *f = *state;

    open_journal(f);
    submit(f, 1);
    WAIT_UNTIL(durable(f) == 1);
    atomic_store(&write_errno, EIO);
    submit(f, 1);
    assert_fails(f, "write", EIO);
}

TEST(a_torn_line_that_cannot_be_cut_off_ends_the_trust)
{
    struct fixture *f = *state;

    open_journal(f);
    submit(f, 1);
    WAIT_UNTIL(durable(f) == 1);
    atomic_store(&cut_errno, EIO);
    atomic_store(&disk_room, 10);
    submit(f, 1);
    assert_fails(f, "cut", EIO);
}

/* ---- opening ---- */

static void assert_refused(const struct journal_options *options, const char *why)
{
    struct recovery_report report = {0};
    struct err e = {0};

    assert_null(journal_open(options, &report, &e));
    assert_non_null(strstr(e.text, why));
    recovery_report_release(&report);
}

TEST(a_second_tracker_on_the_same_file_is_refused)
{
    struct fixture *f = *state;

    char why[80];

    open_journal(f);
    snprintf(why, sizeof(why), "another tracker writes to it (pid %ld)", (long)getpid());
    assert_refused(&f->options, why);
    submit(f, 1);
    close_journal(f);
    open_journal(f);
}

TEST(what_is_no_file_is_refused)
{
    struct fixture *f = *state;

    f->options.path = f->folder;
    assert_refused(&f->options, strerror(EISDIR));
    f->options.path = "/dev/null";
    assert_refused(&f->options, "not a regular file");
    f->options.path = "/tmp/test_journal.nowhere/events";
    assert_refused(&f->options, strerror(ENOENT));
}

static void assert_position(struct fixture *f, int32_t partition, int64_t next, int64_t committed,
                            int64_t rewind_end, int64_t timestamp_ms)
{
    struct checkpoint_entry p = f->port.position(f->journal, partition);

    assert_int_equal(p.next, next);
    assert_int_equal(p.committed, committed);
    assert_int_equal(p.rewind_end, rewind_end);
    assert_int_equal(p.timestamp_ms, timestamp_ms);
}

TEST(the_positions_are_known_at_once_and_after_a_restart)
{
    static const struct journal_mark rewound = {
        .partition = 3, .next = 2, .timestamp_ms = 1795367071402, .rewind_end = 5};
    struct fixture *f = *state;
    struct strbuf line = {0};

    open_journal(f);
    assert_position(f, 3, -1, -1, -1, -1);
    submit(f, 5);
    assert_position(f, 3, 5, -1, -1, -1);
    f->port.note_commit(f->journal, 3, 4);
    strbuf_adds(&line, "{}\n");
    f->port.submit(f->journal, &line, &rewound, 1);
    assert_position(f, 3, 2, 4, 5, 1795367071402);
    strbuf_release(&line);
    close_journal(f);
    open_journal(f);
    assert_position(f, 3, 2, 4, 5, 1795367071402);
    assert_true(f->report.was_clean);
    assert_position(f, 2, -1, -1, -1, -1);
}

/* A restart needs the commit, even if no line is written after it. */
TEST(a_commit_reaches_the_state_file_of_an_idle_journal)
{
    struct fixture *f = *state;
    struct strbuf text = {0};
    char state_file[96];

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(file_holds(state_file, "\"next\":5", &text));
    f->port.note_commit(f->journal, 3, 4);
    WAIT_UNTIL(file_holds(state_file, "\"committed\":4", &text));
    strbuf_release(&text);
}

/* The state file must not know of a rewind before the journal has its line. */
TEST(a_noted_commit_is_void_once_the_line_of_a_rewind_is_written)
{
    static const struct journal_mark back = {.partition = 3,
                                             .next = 2,
                                             .begins_again = true,
                                             .committed = -1,
                                             .timestamp_ms = -1,
                                             .rewind_end = -1};
    struct fixture *f = *state;
    struct strbuf line = {0};
    struct strbuf text = {0};
    struct err e = {0};
    char state_file[96];

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    open_journal(f);
    submit(f, 5);
    f->port.note_commit(f->journal, 3, 5);
    WAIT_UNTIL(file_holds(state_file, "\"next\":5,\"committed\":5", &text));
    atomic_store(&disk_room, 0);
    strbuf_adds(&line, "{}\n");
    f->port.submit(f->journal, &line, &back, 1);
    assert_position(f, 3, 2, -1, -1, -1);
    f->port.note_commit(f->journal, 3, 2); /* of the rewind: too early for the state file */
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    assert_int_equal(rename(f->path, f->other), 0);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    WAIT_UNTIL(take_news(f, EVENT_JOURNAL_REOPENED, &e));
    assert_true(file_holds(state_file, "\"next\":5,\"committed\":5", &text));
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(file_holds(state_file, "\"next\":2,\"committed\":-1", &text));
    strbuf_release(&line);
    strbuf_release(&text);
}

/* Otherwise a restart would take the lower offsets for a damaged journal. */
TEST(a_partition_has_siblings_when_another_one_of_this_cluster_has_lines)
{
    struct fixture *f = *state;

    open_journal(f);
    journal_set_cluster(f->journal, "one");
    assert_false(f->port.position(f->journal, 7).has_siblings);
    submit(f, 5);
    assert_true(f->port.position(f->journal, 7).has_siblings);
    close_journal(f);
    open_journal(f);
    assert_true(f->port.position(f->journal, 7).has_siblings);
    journal_set_cluster(f->journal, "another");
    assert_false(f->port.position(f->journal, 7).has_siblings);
}

TEST(the_state_file_says_that_the_cluster_is_another_before_its_first_line)
{
    struct fixture *f = *state;
    struct checkpoint_entry position;
    struct strbuf text = {0};
    struct err why;
    char state_file[96];
    uint64_t last;

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    open_journal(f);
    assert_false(journal_set_cluster(f->journal, "one"));
    submit(f, 5);
    WAIT_UNTIL(file_holds(state_file, "\"next\":5", &text));
    submit(f, 10);
    while (file_size(f->path) != (int64_t)f->expected.len) /* no time passes, so they wait for */
        usleep(500);                                       /* their fsync */
    assert_true(journal_set_cluster(f->journal, "another"));
    position = f->port.position(f->journal, 3);
    assert_int_equal(position.next, -1);
    assert_int_equal(position.other_next, 15);
    atomic_store(&disk_room, 0);
    f->offset = 0;
    last = submit(f, 2);
    WAIT_UNTIL(f->port.state(f->port.self, &why) == JOURNAL_BLOCKED);
    assert_true(file_holds(state_file, "\"cluster_id\":\"another\"", &text));
    assert_false(strstr(text.data, "\"next\":15"));
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(durable(f) == last);
    position = f->port.position(f->journal, 3);
    assert_int_equal(position.next, 2);
    close_journal(f);
    assert_true(file_holds(state_file, "\"next\":2", &text));
    strbuf_release(&text);
}

TEST(a_new_instance_id_is_kept)
{
    struct fixture *f = *state;
    char first[64];
    char second[64];

    open_journal(f);
    snprintf(first, sizeof(first), "%s", journal_notes(f->journal)->instance_id);
    journal_renew_instance_id(f->journal);
    snprintf(second, sizeof(second), "%s", journal_notes(f->journal)->instance_id);
    assert_string_not_equal(second, first);
    close_journal(f);
    open_journal(f);
    assert_string_equal(journal_notes(f->journal)->instance_id, second);
}

/* Another group has its own progress. What is journaled counts as a rewind for it. */
TEST(the_journal_of_another_group_begins_again)
{
    struct fixture *f = *state;
    struct checkpoint_entry position;
    struct strbuf text = {0};
    char state_file[96];

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    open_journal(f);
    submit(f, 5);
    close_journal(f);
    open_journal(f);
    assert_int_equal(f->port.position(f->journal, 3).next, 5);
    close_journal(f);
    f->options.group = "another";
    open_journal(f);
    position = f->port.position(f->journal, 3);
    assert_int_equal(position.next, -1);
    assert_int_equal(position.committed, -1);
    assert_int_equal(position.rewind_end, 5);
    WAIT_UNTIL(file_holds(state_file, "\"group\":\"another\"", &text));
    assert_true(file_holds(state_file, "\"next\":-1", &text));
    assert_false(journal_set_cluster(f->journal, "a"));
    assert_true(journal_set_cluster(f->journal, "b"));
    assert_int_equal(f->port.position(f->journal, 3).other_next, 5);
    close_journal(f);
    open_journal(f); /* before the partition has a line of the new cluster */
    assert_int_equal(f->port.position(f->journal, 3).other_next, 5);
    close_journal(f);
    strbuf_release(&text);
}

TEST(only_the_trackers_user_and_group_may_read_the_files)
{
    struct fixture *f = *state;
    char state_file[96];
    mode_t before = umask(0);
    struct stat st;

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    open_journal(f);
    submit(f, 1);
    WAIT_UNTIL(stat(state_file, &st) == 0);
    umask(before);
    assert_int_equal(st.st_mode & 0777, 0640);
    assert_int_equal(stat(f->path, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0640);
}

TEST(who_could_read_the_files_can_read_those_that_replace_them)
{
    struct fixture *f = *state;
    char state_file[96];
    char rotated[96];
    struct stat st;

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    snprintf(rotated, sizeof(rotated), "%s.1", f->path);
    open_journal(f);
    submit(f, 1);
    WAIT_UNTIL(stat(state_file, &st) == 0);
    assert_int_equal(chmod(f->path, 0644), 0);
    assert_int_equal(chmod(state_file, 0604), 0);
    assert_int_equal(rename(f->path, rotated), 0);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    WAIT_UNTIL(stat(f->path, &st) == 0 && (st.st_mode & 0777) == 0644);
    submit(f, 2);
    close_journal(f);
    assert_int_equal(stat(state_file, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0604);
}

TEST(what_belongs_to_a_journal_is_known_by_any_name)
{
    struct fixture *f = *state;
    char name[160];
    char linked[96];

    open_journal(f);
    submit(f, 1);
    snprintf(linked, sizeof(linked), "%s.state", f->path);
    WAIT_UNTIL(access(linked, F_OK) == 0);
    assert_true(journal_file_owns(f->path, f->path));
    snprintf(name, sizeof(name), "%s/./events", f->folder);
    assert_true(journal_file_owns(f->path, name));
    assert_false(journal_file_owns(f->path, f->other));
    assert_int_equal(symlink("events", f->other), 0);
    assert_true(journal_file_owns(f->path, f->other));
    assert_true(journal_file_owns(f->other, f->path));
    assert_int_equal(unlink(f->other), 0);
    assert_int_equal(link(f->path, f->other), 0);
    assert_true(journal_file_owns(f->path, f->other));
    snprintf(name, sizeof(name), "%s/../%s/events.state", f->folder, strrchr(f->folder, '/') + 1);
    assert_true(journal_file_owns(f->path, name));
    snprintf(name, sizeof(name), "%s/./events.torn-log", f->folder);
    assert_true(journal_file_owns(f->path, name));
    assert_false(journal_file_owns(f->path, "/tmp/events.torn-log"));
    snprintf(name, sizeof(name), "%s/events.log", f->folder);
    assert_false(journal_file_owns(f->path, name));
}

/* ---- opening again ---- */

TEST(after_a_rename_the_new_file_is_written_and_nothing_is_lost)
{
    struct fixture *f = *state;
    struct err e = {0};
    size_t before;
    uint64_t last;

    open_journal(f);
    for (int i = 0; i < 20; i++)
        submit(f, 5);
    WAIT_UNTIL(durable(f) == 20);
    before = f->expected.len;
    assert_int_equal(rename(f->path, f->other), 0);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    for (int i = 0; i < 19; i++)
        submit(f, 5);
    last = submit(f, 5);
    WAIT_UNTIL(durable(f) == last);
    assert_true(take_news(f, EVENT_JOURNAL_REOPENED, &e));
    assert_false(take_news(f, EVENT_JOURNAL_REOPENED, &e));
    assert_file_is(f->other, f->expected.data, before);
    assert_file_is(f->path, f->expected.data + before, f->expected.len - before);
    assert_refused(&f->options, "another tracker writes to it");
}

TEST(reopened_without_a_rename_the_same_file_stays_in_use)
{
    struct fixture *f = *state;
    struct err e = {0};

    open_journal(f);
    submit(f, 5);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 2 || journal_is(f, &e) != JOURNAL_RUNNING);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_file_is(f->path, f->expected.data, f->expected.len);
    assert_refused(&f->options, "another tracker writes to it");
}

TEST(when_the_name_cannot_be_opened_again_the_old_file_stays_in_use)
{
    struct fixture *f = *state;
    struct err e = {0};
    uint64_t last;

    open_journal(f);
    submit(f, 5);
    assert_int_equal(rename(f->path, f->other), 0);
    assert_int_equal(mkdir(f->path, 0755), 0);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    last = submit(f, 5);
    WAIT_UNTIL(durable(f) == last || journal_is(f, &e) != JOURNAL_RUNNING);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_int_equal(rmdir(f->path), 0);
    assert_int_equal(symlink("/none/file", f->path), 0);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    last = submit(f, 5);
    WAIT_UNTIL(durable(f) == last || journal_is(f, &e) != JOURNAL_RUNNING);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_true(take_news(f, EVENT_JOURNAL_WARNING, &e));
    assert_non_null(strstr(e.text, "the file that was open before stays in use"));
    assert_non_null(strstr(e.text, strerror(EISDIR))); /* both warnings are kept */
    assert_non_null(strstr(e.text, strerror(ENOENT)));
    assert_false(take_news(f, EVENT_JOURNAL_REOPENED, &e));
    assert_file_is(f->other, f->expected.data, f->expected.len);
    assert_int_equal(unlink(f->path), 0);
}

/* Like logrotate's copytruncate. */
TEST(a_file_that_was_cut_to_nothing_continues_without_a_hole)
{
    struct fixture *f = *state;
    size_t before;

    open_journal(f);
    submit(f, 50);
    WAIT_UNTIL(durable(f) == 1);
    before = f->expected.len;
    assert_int_equal(truncate(f->path, 0), 0);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 2);
    assert_file_is(f->path, f->expected.data + before, f->expected.len - before);
    close_journal(f);
    open_journal(f);
    assert_int_equal(f->report.broken_lines, 0);
    assert_int_equal(f->report.torn_bytes, 0);
}

/* ---- other programs rename, delete or replace the file ---- */

/* Checks that the file open as `old` and the one at the path together hold all lines, each once, in
 * order. */
static void assert_files_are(struct fixture *f, int old)
{
    struct strbuf all = {0};
    struct strbuf found = {0};
    char block[4096];
    ssize_t n;

    while ((n = read(old, block, sizeof(block))) > 0)
        strbuf_add(&all, block, (size_t)n);
    assert_true(all.len > 0 && all.data[all.len - 1] == '\n');
    read_file(f->path, &found);
    strbuf_add(&all, strbuf_text(&found), found.len);
    assert_int_equal(all.len, f->expected.len);
    assert_memory_equal(all.data, f->expected.data, all.len);
    strbuf_release(&all);
    strbuf_release(&found);
}

/* Fills the disk while the journal writes. Returns a descriptor of its file, which has only some of
 * the lines. */
static int fill_disk(struct fixture *f)
{
    struct err e = {0};
    int fd;

    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    atomic_store(&disk_room, 1000);
    submit(f, 50);
    submit(f, 5);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    fd = open(f->path, O_RDWR | O_CLOEXEC);
    assert_true(fd >= 0);
    return fd;
}

/* For instance when an administrator moves the old file to another disk. */
TEST(on_a_full_disk_too_a_rename_and_a_reopening_release_the_file)
{
    struct fixture *f = *state;
    struct err e = {0};
    struct strbuf text = {0};
    int old = fill_disk(f);
    char position[32];
    char state_file[96];
    int lines = 0;

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    assert_int_equal(rename(f->path, f->other), 0);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    WAIT_UNTIL(take_news(f, EVENT_JOURNAL_REOPENED, &e));
    assert_int_equal(file_size(f->path), 0);
    assert_int_equal(journal_lock_take(old), 0);
    read_file(f->other, &text);
    for (size_t i = 0; i < text.len; i++)
        lines += text.data[i] == '\n';
    assert_in_range(lines, 6, 54);
    /* the state file covers the old file up to its last line */
    snprintf(position, sizeof(position), "\"next\":%d,", lines);
    assert_true(file_holds(state_file, position, &text));
    assert_int_equal(durable(f), 1);
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(durable(f) == 3);
    assert_files_are(f, old);
    close(old);
    close_journal(f);
    open_journal(f);
    assert_position(f, 3, 60, -1, -1, -1);
    strbuf_release(&text);
}

TEST(a_deleted_file_on_a_full_disk_is_released_too)
{
    struct fixture *f = *state;
    struct strbuf text = {0};
    struct err e = {0};
    int old = fill_disk(f);
    int64_t size = file_size(f->path);

    assert_int_equal(unlink(f->path), 0);
    WAIT_UNTIL(take_news(f, EVENT_JOURNAL_REPLACED, &e));
    assert_int_equal(file_size(f->path), 0);
    assert_int_equal(journal_lock_take(old), 0);
    assert_int_equal(durable(f), 1);
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(durable(f) == 3);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    /* lines of the last second may have been written after the deletion, so they are written
     * again */
    read_file(f->path, &text);
    assert_in_range(text.len, f->expected.len - (size_t)size, f->expected.len);
    assert_memory_equal(text.data, f->expected.data + f->expected.len - text.len, text.len);
    strbuf_release(&text);
    close(old);
}

/* `rm` and SIGHUP, to make room: lines that are not durable yet are only in the deleted file. */
TEST(a_deletion_and_a_reopening_on_a_full_disk_lose_no_line)
{
    struct fixture *f = *state;
    struct err e = {0};

    f->options.fsync_interval_ms = 1000000;
    open_journal(f);
    assert_int_equal(unlink(f->path), 0);
    submit(f, 5);
    WAIT_UNTIL(atomic_load(&writes) == 1);
    atomic_store(&disk_room, 300);
    submit(f, 5);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED);
    WAIT_UNTIL(take_news(f, EVENT_JOURNAL_REPLACED, &e));
    atomic_store(&disk_room, ENDLESS);
    f->port.flush_soon(f->journal);
    WAIT_UNTIL(durable(f) == 2);
    assert_file_is(f->path, f->expected.data, f->expected.len);
}

/* Lines in a deleted file are not durable until the new file has them. */
TEST(lines_written_to_a_deleted_file_are_the_first_of_a_new_one)
{
    struct fixture *f = *state;
    struct err e = {0};
    size_t before;

    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    before = f->expected.len;
    assert_int_equal(unlink(f->path), 0);
    for (int i = 0; i < 3; i++)
        submit(f, 5);
    WAIT_UNTIL(durable(f) == 4);
    assert_file_is(f->path, f->expected.data + before, f->expected.len - before);
    assert_true(take_news(f, EVENT_JOURNAL_REPLACED, &e));
    assert_non_null(strstr(e.text, f->path));
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 5);
    assert_file_is(f->path, f->expected.data + before, f->expected.len - before);
    close_journal(f);
    open_journal(f);
    assert_true(f->report.had_state);
    assert_position(f, 3, 25, -1, -1, -1);
}

TEST(after_a_torn_end_was_cut_off_a_deletion_loses_no_line)
{
    struct fixture *f = *state;
    FILE *file = fopen(f->path, "we");

    assert_non_null(file);
    fputs("{\"timestamp\":\"2026", file);
    fclose(file);
    open_journal(f);
    assert_true(f->report.torn_bytes > 0);
    assert_int_equal(unlink(f->path), 0);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_file_is(f->path, f->expected.data, f->expected.len);
}

TEST(a_deleted_file_is_created_again_though_nothing_is_written)
{
    struct fixture *f = *state;
    struct err e = {0};

    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(unlink(f->path), 0);
    WAIT_UNTIL(file_size(f->path) == 0);
    WAIT_UNTIL(take_news(f, EVENT_JOURNAL_REPLACED, &e));
    assert_non_null(strstr(e.text, "if it was deleted, its lines are lost"));
    assert_false(take_news(f, EVENT_JOURNAL_REPLACED, &e));
    assert_position(f, 3, 5, -1, -1, -1);
}

static size_t line_start(const struct fixture *f, int number)
{
    const char *at = f->expected.data;

    while (number-- > 0)
        at = strchr(at, '\n') + 1;
    return (size_t)(at - f->expected.data);
}

/* Like sed -i: the new file lacks the lines that were written while sed was reading. */
TEST(a_file_that_replaces_the_journal_gets_the_lines_it_lacks)
{
    struct fixture *f = *state;
    FILE *copy;

    open_journal(f);
    submit(f, 10);
    WAIT_UNTIL(durable(f) == 1);
    copy = fopen(f->other, "we");
    assert_non_null(copy);
    fwrite(f->expected.data, 1, line_start(f, 7) + 9, copy);
    fclose(copy);
    assert_int_equal(rename(f->other, f->path), 0);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 2);
    assert_file_is(f->path, f->expected.data, f->expected.len);
    assert_refused(&f->options, "another tracker writes to it");
}

TEST(a_foreign_file_in_place_of_the_journal_gets_what_is_written_from_then_on)
{
    static const char foreign[] = "of another one\n";
    struct fixture *f = *state;
    struct strbuf expected = {0};
    size_t before;
    FILE *file;

    open_journal(f);
    submit(f, 10);
    WAIT_UNTIL(durable(f) == 1);
    before = f->expected.len;
    file = fopen(f->other, "we");
    assert_non_null(file);
    fputs(foreign, file);
    fclose(file);
    assert_int_equal(rename(f->other, f->path), 0);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 2);
    strbuf_adds(&expected, foreign);
    strbuf_add(&expected, f->expected.data + before, f->expected.len - before);
    assert_file_is(f->path, expected.data, expected.len);
    strbuf_release(&expected);
}

TEST(while_a_deleted_file_cannot_be_created_again_nothing_is_durable)
{
    struct fixture *f = *state;
    struct err e = {0};
    size_t before;

    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    before = f->expected.len;
    assert_int_equal(unlink(f->path), 0);
    assert_int_equal(mkdir(f->path, 0755), 0);
    submit(f, 5);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    assert_non_null(strstr(e.text, "it was deleted or replaced"));
    assert_int_equal(durable(f), 1);
    assert_int_equal(rmdir(f->path), 0);
    WAIT_UNTIL(durable(f) == 2);
    assert_int_equal(journal_is(f, &e), JOURNAL_RUNNING);
    assert_file_is(f->path, f->expected.data + before, f->expected.len - before);
}

/* Like a file that is a mount point of its own. */
TEST(a_path_that_still_leads_to_the_deleted_file_blocks)
{
    struct fixture *f = *state;
    struct err e = {0};
    int fd = open(f->other, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    char target[64];

    snprintf(target, sizeof(target), "/proc/self/fd/%d", fd);
    assert_int_equal(symlink(target, f->path), 0);
    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(unlink(f->other), 0);
    submit(f, 5);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    assert_non_null(strstr(e.text, "still leads to the deleted file"));
    close_journal(f);
    close(fd);
}

TEST(a_close_does_not_wait_for_a_file_that_cannot_be_created)
{
    struct fixture *f = *state;
    struct err e = {0};

    open_journal(f);
    submit(f, 5);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(unlink(f->path), 0);
    assert_int_equal(mkdir(f->path, 0755), 0);
    submit(f, 5);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    close_journal(f);
    assert_int_equal(rmdir(f->path), 0);
}

/* ---- deferred records ---- */

/* No line says what a takeover has changed, and recovery applies the next lines to that. */
TEST(the_state_file_has_a_takeover_before_the_next_line)
{
    struct fixture *f = *state;
    struct deferred_offset change = {7, 1000, 0};
    const struct journal_mark mark = {.partition = 3,
                                      .next = -1,
                                      .run = 99,
                                      .changes = &change,
                                      .change_count = 1,
                                      .takes_over = true};
    char state_file[96];
    struct err why;
    LOCAL_STRBUF none = {0};
    LOCAL_STRBUF text = {0};

    snprintf(state_file, sizeof(state_file), "%s.state", f->path);
    open_journal(f);
    submit(f, 10);
    WAIT_UNTIL(durable(f) == 1);
    atomic_store(&disk_room, 0);
    f->port.submit(f->journal, &none, &mark, 1);
    change.offset = 8; /* the journal has its own copy */
    submit(f, 1);
    while (journal_is(f, &why) != JOURNAL_BLOCKED) /* no time passes, so no save is due */
        usleep(500);
    assert_true(file_holds(state_file, "\"deferred\":\".CH\"", &text));
    assert_non_null(strstr(text.data, "\"next\":10,"));
    assert_non_null(strstr(text.data, "\"run\":\"99\""));
    atomic_store(&disk_room, ENDLESS);
}

/* ---- the limits ---- */

static int64_t saved_deleted_to_ms(const struct fixture *f)
{
    [[gnu::cleanup(checkpoint_release)]] struct checkpoint saved = {0};

    assert_int_equal(state_file_read(f->path, &saved, NULL), 1);
    return saved.deleted_to_ms;
}

TEST(deleted_lines_of_retrying_orders_are_missed_until_the_new_ones_are_durable)
{
    struct fixture *f = *state;
    struct err e = {0};

    assert_int_equal(state_file_write(f->path, &(struct checkpoint){.deleted_to_ms = 5}, NULL), 0);
    open_journal(f);
    atomic_store(&disk_room, 0);
    submit(f, 1);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    journal_note_partitions(f->journal, (const int32_t[]){3}, 1);
    journal_reopen(f->journal, EVENT_JOURNAL_REOPENED); /* which saves the state */
    WAIT_UNTIL(take_news(f, EVENT_JOURNAL_REOPENED, &e));
    assert_int_equal(saved_deleted_to_ms(f), 5);
    atomic_store(&disk_room, ENDLESS);
    WAIT_UNTIL(durable(f) == 1);
    assert_int_equal(saved_deleted_to_ms(f), 0);
}

TEST(the_newest_rotated_file_expires_only_after_the_state_file_has_left_it)
{
    struct fixture *f = *state;
    struct err e = {0};

    open_journal(f);
    submit(f, 3);
    close_journal(f);
    assert_int_equal(rename(f->path, f->other), 0); /* as after a crash in a rotation */
    assert_int_equal(utimensat(AT_FDCWD, f->other, (const struct timespec[2]){{0}}, 0), 0);
    atomic_store(&now_ms, 9 * DAY_MS);
    f->options.keep_days = 3;
    atomic_store(&is_state_failing, true);
    open_journal(f);
    WAIT_UNTIL(journal_is(f, &e) == JOURNAL_BLOCKED);
    assert_true(file_size(f->other) > 0);
    atomic_store(&is_state_failing, false);
    WAIT_UNTIL(file_size(f->other) < 0);
    close_journal(f);
    open_journal(f);
    assert_position(f, 3, 3, -1, -1, -1);
}
