#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/strbuf.h"
#include "journal/journal_file.h"
#include "journal/state_file.h"
#include "monitor/follow/tail.h"
#include "monitor/follow/tail_source.h"
#include "support/test.h"

/* A file in a folder of its own, a writer, a reader, and a clock that the test advances. The lines
 * are {"timestamp":N}. The reader must return 0, 1, 2, …, each once. */
struct stage {
    char folder[64];
    char path[96];
    struct tail *tail;
    struct reader status;
    int64_t now_ms;
    int fd; /* of the writer */
    int64_t written;
    int64_t expected; /* number of the next line */
    int64_t out_of_order;
    int64_t lines; /* whole ones */
    int64_t torn;
    int64_t other;
    struct strbuf last;
    struct file_line last_line;
};

/* errno of each read; 0: reading works */
static int read_fails;

ssize_t __real_pread(int fd, void *bytes, size_t len, off_t at);
ssize_t __wrap_pread(int fd, void *bytes, size_t len, off_t at);

ssize_t __wrap_pread(int fd, void *bytes, size_t len, off_t at)
{
    if (read_fails == 0)
        return __real_pread(fd, bytes, len, at);
    errno = read_fails;
    return -1;
}

/* glibc calls this instead of pread if the compiler knows the size of the buffer. */
ssize_t __real___pread_chk(int fd, void *bytes, size_t len, off_t at, size_t room);
ssize_t __wrap___pread_chk(int fd, void *bytes, size_t len, off_t at, size_t room);

ssize_t __wrap___pread_chk(int fd, void *bytes, size_t len, off_t at, size_t room)
{
    return read_fails == 0 ? __real___pread_chk(fd, bytes, len, at, room)
                           : __wrap_pread(fd, bytes, len, at);
}

static int64_t stage_ms(void *self)
{
    return ((struct stage *)self)->now_ms;
}

static void on_line(void *self, const struct file_line *line)
{
    struct stage *s = self;
    long long n;

    strbuf_reset(&s->last);
    strbuf_add(&s->last, line->text, line->len);
    s->last_line = *line;
    if (line->is_torn) {
        s->torn++;
        return;
    }
    s->lines++;
    if (sscanf(strbuf_text(&s->last), "{\"timestamp\":%lld}", &n) != 1) {
        s->other++;
        return;
    }
    s->out_of_order += n != s->expected;
    s->expected = n + 1;
}

static int set_up(void **state)
{
    struct stage *s = mem_alloc(sizeof(*s));

    strcpy(s->folder, "/tmp/test_tail.XXXXXX");
    assert_non_null(mkdtemp(s->folder));
    snprintf(s->path, sizeof(s->path), "%s/tracker.events", s->folder);
    s->tail = tail_new(s->path, &s->status);
    s->fd = -1;
    s->now_ms = 1000000;
    *state = s;
    return 0;
}

static int tear_down(void **state)
{
    struct stage *s = *state;
    char command[128];

    tail_free(s->tail);
    if (s->fd >= 0)
        close(s->fd);
    snprintf(command, sizeof(command), "rm -rf '%s'", s->folder);
    assert_int_equal(system(command), 0);
    strbuf_release(&s->last);
    free(s);
    read_fails = 0;
    return 0;
}

static void open_writer(struct stage *s)
{
    if (s->fd >= 0)
        close(s->fd);
    s->fd = open(s->path, O_WRONLY | O_CREAT | O_APPEND, 0644);
    assert_true(s->fd >= 0);
}

static void put(struct stage *s, const char *bytes, size_t len)
{
    assert_int_equal(write(s->fd, bytes, len), len);
}

static void put_lines(struct stage *s, int count)
{
    char line[64];

    for (int i = 0; i < count; i++)
        put(s, line,
            (size_t)snprintf(line, sizeof(line), "{\"timestamp\":%lld}\n",
                             (long long)s->written++));
}

static void rename_to(struct stage *s, const char *suffix)
{
    char to[128];

    snprintf(to, sizeof(to), "%s%s", s->path, suffix);
    assert_int_equal(rename(s->path, to), 0);
}

static void copy_and_truncate(struct stage *s, const char *suffix)
{
    char command[256];

    snprintf(command, sizeof(command), "cp '%s' '%s%s'", s->path, s->path, suffix);
    assert_int_equal(system(command), 0);
    assert_int_equal(ftruncate(s->fd, 0), 0);
}

/* Reads everything without advancing the clock. */
static void read_now(struct stage *s)
{
    const struct clock clock = {.wall_ms = stage_ms, .mono_ms = stage_ms, .self = s};
    const struct line_sink sink = {.line = on_line, .self = s};

    for (int i = 0; tail_poll(s->tail, &clock, &sink) == 1; i++)
        assert_true(i < 100000);
}

/* Advances the clock in the steps of the monitor's loop. */
static void let_pass(struct stage *s, int64_t ms)
{
    for (int64_t until = s->now_ms + ms; s->now_ms < until;) {
        s->now_ms += 100;
        read_now(s);
    }
}

static void assert_all_read(const struct stage *s)
{
    assert_int_equal(s->expected, s->written);
    assert_int_equal(s->lines, s->written);
    assert_int_equal(s->out_of_order, 0);
    assert_int_equal(s->torn, 0);
    assert_int_equal(s->other, 0);
}

EACH_TEST(set_up, tear_down)

TEST(a_file_that_comes_later_is_read_from_its_start)
{
    struct stage *s = *state;

    read_now(s);
    assert_int_equal(s->status.state, READER_WAITING);
    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    assert_int_equal(s->lines, 0); /* the path is checked only every 500 ms */
    let_pass(s, 600);
    assert_int_equal(s->status.state, READER_OPEN);
    assert_all_read(s);
}

TEST(an_empty_file_is_open_and_has_no_lines)
{
    struct stage *s = *state;

    open_writer(s);
    let_pass(s, 700);
    assert_int_equal(s->status.state, READER_OPEN);
    assert_true(s->status.disk_size > 0);
    assert_in_range(s->status.disk_free, 0, s->status.disk_size);
    assert_int_equal(s->lines, 0);
    put_lines(s, 1);
    read_now(s);
    assert_all_read(s);
}

TEST(a_line_is_handed_on_when_its_newline_came)
{
    struct stage *s = *state;
    const char line[] = "{\"timestamp\":0}\n";

    open_writer(s);
    for (size_t i = 0; i < strlen(line); i++) {
        assert_int_equal(s->lines, 0);
        put(s, line + i, 1);
        let_pass(s, 500);
    }
    s->written = 1;
    assert_all_read(s);
    assert_int_equal(s->status.unfinished, 0);
}

TEST(an_unfinished_line_is_reported)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 2);
    put(s, "{\"timest", 8);
    let_pass(s, 3000);
    assert_int_equal(s->lines, 2);
    assert_int_equal(s->status.unfinished, 8);
    assert_int_equal(s->status.behind, 0);
}

TEST(a_rotation_loses_no_unread_line)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 100);
    read_now(s);
    put_lines(s, 50); /* not read before the rename */
    rename_to(s, ".1");
    open_writer(s);
    put_lines(s, 100);
    let_pass(s, 700);
    assert_all_read(s);
    assert_int_equal(s->status.rotations, 1);
}

TEST(the_old_file_is_followed_for_a_while_after_the_rotation)
{
    struct stage *s = *state;
    int old;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    rename_to(s, ".1");
    old = s->fd;
    s->fd = -1;
    open_writer(s);
    close(s->fd);
    s->fd = old;
    for (int i = 0; i < 30; i++) {
        put_lines(s, 5);
        let_pass(s, 100);
    }
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 6000);
    assert_all_read(s);
}

TEST(two_rotations_between_two_looks_lose_nothing)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    rename_to(s, ".2");
    open_writer(s);
    put_lines(s, 20);
    rename_to(s, ".1");
    open_writer(s);
    put_lines(s, 30);
    let_pass(s, 700);
    assert_all_read(s);
    assert_int_equal(s->status.rotations, 2);
}

/* File timestamps have a resolution of milliseconds. */
TEST(files_that_were_rotated_within_one_tick_are_read_in_their_order)
{
    static const char *const suffixes[] = {".0", ".3", ".1", ".4", ".2"};
    const struct timespec tick[2] = {{.tv_sec = 2000000000}, {.tv_sec = 2000000000}};
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    for (int i = 0; i < 5; i++) {
        assert_int_equal(futimens(s->fd, tick), 0);
        rename_to(s, suffixes[i]);
        open_writer(s);
        put_lines(s, 15);
    }
    let_pass(s, 700);
    assert_all_read(s);
    assert_int_equal(s->status.rotations, 5);
}

/* Those of other trackers too: .7 is a journal, since it has a state file. */
TEST(other_files_next_to_the_file_are_not_taken_for_rotations)
{
    static const char *const others[] = {".state", ".torn-5", "2", "-b", ".b.1", ".7", ".7.state"};
    struct stage *s = *state;
    char path[160];
    FILE *f;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    rename_to(s, ".1");
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        snprintf(path, sizeof(path), "%s%s", s->path, others[i]);
        f = fopen(path, "w");
        fputs("{\"timestamp\":7777}\n", f);
        fclose(f);
    }
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 6000);
    assert_all_read(s);
    assert_int_equal(s->status.rotations, 1);
}

TEST(the_unfinished_end_of_a_rotated_file_is_handed_on_as_torn)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 3);
    put(s, "{\"time", 6);
    read_now(s);
    rename_to(s, ".1");
    open_writer(s);
    put_lines(s, 3);
    let_pass(s, 10000);
    assert_int_equal(s->torn, 0); /* the writer may still complete it */
    let_pass(s, 3000);
    assert_int_equal(s->torn, 1);
    assert_int_equal(s->lines, 6);
    assert_int_equal(s->status.unfinished, 0);
}

/* After a crash within a line the writer removes the torn line when it starts again. */
TEST(a_torn_end_that_is_cut_off_is_no_truncation)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    for (int k = 0; k < 3; k++) {
        put(s, "{\"timestamp\":-1, and more than what follows", 40);
        read_now(s);
        assert_int_equal(ftruncate(s->fd, lseek(s->fd, 0, SEEK_END) - 40), 0);
        if (k == 0)
            let_pass(s, 200);
        put_lines(s, k == 1 ? 1 : 100); /* ends before or after the torn end */
        let_pass(s, 200);
        assert_all_read(s);
        assert_int_equal(s->status.unfinished, 0);
    }
    assert_int_equal(s->status.truncations, 0);
}

TEST(a_truncated_file_is_read_from_its_start)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 100);
    read_now(s);
    assert_int_equal(ftruncate(s->fd, 0), 0);
    put_lines(s, 10);
    let_pass(s, 200);
    assert_all_read(s);
    assert_int_equal(s->status.truncations, 1);
}

TEST(a_file_that_was_truncated_and_grew_past_the_position_is_noticed)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    assert_int_equal(ftruncate(s->fd, 0), 0);
    put_lines(s, 1000);
    let_pass(s, 200);
    assert_all_read(s);
    assert_int_equal(s->status.truncations, 1);
}

TEST(what_was_unread_before_a_truncation_is_read_from_the_copy)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 100);
    put(s, "{\"time", 6);
    read_now(s);
    put(s, "stamp\":100}\n", 12);
    s->written++;
    put_lines(s, 50);
    copy_and_truncate(s, ".1");
    put_lines(s, 7);
    let_pass(s, 200);
    assert_all_read(s);
    put_lines(s, 30); /* again, with an older copy in the folder */
    read_now(s);
    put_lines(s, 5);
    copy_and_truncate(s, ".2");
    put_lines(s, 100);
    let_pass(s, 6000);
    assert_all_read(s);
    assert_int_equal(s->status.truncations, 2);
    assert_int_equal(s->status.rotations, 0);
}

TEST(the_hole_that_a_truncation_leaves_is_skipped)
{
    struct stage *s = *state;

    s->fd = open(s->path, O_WRONLY | O_CREAT, 0644); /* no O_APPEND: its position stays */
    put_lines(s, 20000);
    read_now(s);
    assert_int_equal(ftruncate(s->fd, 0), 0);
    let_pass(s, 200);
    put_lines(s, 10);
    let_pass(s, 200);
    assert_all_read(s);
}

/* As rsync does it, also within a line. */
TEST(a_deleted_rotated_file_is_closed_at_once_so_that_the_disk_gets_its_room_back)
{
    struct stage *s = *state;
    LOCAL_STRBUF oldest = {0};
    LOCAL_STRBUF text = {0};

    for (int i = 0; i < 3; i++) {
        if (i > 0)
            rename_to(s, i == 1 ? ".2" : ".1");
        open_writer(s);
        put_lines(s, 10);
        let_pass(s, 1000);
    }
    assert_int_equal(tail_read_at(s->tail, 1, 0, 1, &text), 0);
    strbuf_addf(&oldest, "%s.2", s->path);
    assert_int_equal(unlink(oldest.data), 0);
    read_now(s);
    assert_int_equal(tail_read_at(s->tail, 1, 0, 1, &text), -1);
    assert_all_read(s);
}

TEST(a_copy_that_is_updated_by_a_rename_is_read_on)
{
    struct stage *s = *state;
    char command[500];

    open_writer(s);
    put_lines(s, 30);
    put(s, "{\"times", 7);
    let_pass(s, 2000);
    for (int i = 0; i < 2; i++) {
        snprintf(command, sizeof(command), "cp '%s' '%s.x' && mv '%s.x' '%s'", s->path, s->path,
                 s->path, s->path);
        assert_int_equal(system(command), 0);
        open_writer(s);
        if (i == 0)
            put(s, "tamp\":30}\n", 10);
        s->written += i == 0;
        put_lines(s, 10);
        let_pass(s, 5000);
    }
    assert_all_read(s);
}

/* As the metrics of a tracker, whose lines have one length and often one end. */
static void put_similar_lines(struct stage *s, int count)
{
    char line[200];

    for (int i = 0; i < count; i++)
        put(s, line,
            (size_t)snprintf(line, sizeof(line), "{\"timestamp\":%lld}%100s\n",
                             (long long)s->written++, ""));
}

TEST(new_lines_that_end_like_the_old_ones_at_the_same_offset_are_read)
{
    struct stage *s = *state;

    open_writer(s);
    put_similar_lines(s, 1);
    let_pass(s, 1000);
    rename_to(s, ".1");
    open_writer(s);
    put_similar_lines(s, 2);
    let_pass(s, 5000);
    assert_all_read(s);

    copy_and_truncate(s, ".2");
    put_similar_lines(s, 3);
    let_pass(s, 5000);
    assert_all_read(s);

    put(s, "{\"timestamp\":6}", 15); /* it is no torn end that the truncation removes */
    let_pass(s, 1000);
    put(s, "\n", 1);
    s->written++;
    copy_and_truncate(s, ".3");
    put_similar_lines(s, 3);
    put_lines(s, 2);
    let_pass(s, 5000);
    assert_all_read(s);
}

TEST(a_removed_file_that_comes_again_is_read)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    unlink(s->path);
    put_lines(s, 10); /* the writer still has it open */
    let_pass(s, 700);
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 700);
    assert_all_read(s);
}

TEST(a_new_file_may_get_the_inode_of_one_that_is_gone)
{
    struct stage *s = *state;
    struct stat first;
    struct stat again = {0};

    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 200);
    assert_int_equal(fstat(s->fd, &first), 0);
    for (int i = 0; i < 20 && again.st_ino != first.st_ino; i++) {
        assert_int_equal(unlink(s->path), 0);
        open_writer(s);
        put_lines(s, 10);
        let_pass(s, 7000); /* by then the old file is closed and its inode is free */
        assert_int_equal(fstat(s->fd, &again), 0);
    }
    assert_all_read(s);
}

TEST(a_link_may_be_switched_back_and_forth)
{
    struct stage *s = *state;
    char target[128];

    for (int i = 0; i < 6; i++) {
        snprintf(target, sizeof(target), "%s/%d", s->folder, i);
        unlink(s->path);
        assert_int_equal(symlink(target, s->path), 0);
        open_writer(s);
        put_lines(s, 10);
        let_pass(s, i % 2 ? 600 : 7000);
        put_lines(s, 10);
    }
    let_pass(s, 7000);
    assert_all_read(s);
}

/* Reads without the rights of root, which ignores file permissions. */
static void read_as_nobody(struct stage *s, int64_t ms)
{
    bool is_root = geteuid() == 0;

    if (is_root)
        assert_int_equal(seteuid(65534), 0);
    let_pass(s, ms);
    if (is_root)
        assert_int_equal(seteuid(0), 0);
}

TEST(a_file_that_may_not_be_read_is_reported_and_read_when_it_may)
{
    struct stage *s = *state;

    assert_int_equal(chmod(s->folder, 0755), 0);
    open_writer(s);
    put_lines(s, 10);
    assert_int_equal(chmod(s->path, 0), 0);
    read_as_nobody(s, 700);
    assert_int_equal(s->status.state, READER_FAILED);
    assert_int_equal(s->status.error, EACCES);
    assert_int_equal(chmod(s->path, 0644), 0);
    read_as_nobody(s, 700);
    assert_int_equal(s->status.error, 0);
    assert_all_read(s);
}

TEST(permission_that_is_lost_and_returns_costs_no_line)
{
    struct stage *s = *state;

    assert_int_equal(chmod(s->folder, 0755), 0);
    open_writer(s);
    put_lines(s, 10);
    read_as_nobody(s, 700);
    assert_int_equal(chmod(s->path, 0), 0);
    put_lines(s, 10);
    read_as_nobody(s, 700); /* the open descriptor still works */
    assert_all_read(s);
    assert_int_equal(chmod(s->folder, 0), 0);
    put_lines(s, 10);
    read_as_nobody(s, 700);
    assert_int_equal(s->status.error, EACCES);
    assert_int_equal(s->status.state, READER_OPEN);
    assert_int_equal(chmod(s->folder, 0755), 0);
    rename_to(s, ".1");
    put_lines(s, 10);
    open_writer(s);
    put_lines(s, 10);
    assert_int_equal(chmod(s->path, 0), 0);
    read_as_nobody(s, 7000); /* the new file cannot be opened; the old one stays open */
    assert_int_equal(s->status.error, EACCES);
    assert_int_equal(chmod(s->path, 0644), 0);
    read_as_nobody(s, 700);
    assert_int_equal(s->status.error, 0);
    assert_all_read(s);
}

TEST(a_failing_disk_is_reported_and_no_line_is_read_twice_or_left_out)
{
    static const int errors[] = {EIO, ESTALE};
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 700);
    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        put_lines(s, 10);
        read_fails = errors[i];
        let_pass(s, 1200);
        assert_int_equal(s->status.error, errors[i]);
        assert_int_equal(chmod(s->path, 0), 0);
        assert_int_equal(chmod(s->folder, 0), 0);
        read_as_nobody(s, 1200); /* and the file cannot be opened again */
        assert_int_equal(s->status.error, errors[i]);
        assert_true(s->status.behind > 0);
        assert_int_equal(chmod(s->folder, 0755), 0);
        assert_int_equal(chmod(s->path, 0644), 0);
        read_fails = 0;
        let_pass(s, 700);
        assert_int_equal(s->status.error, 0);
        assert_all_read(s);
    }
}

TEST(a_file_that_stays_unreadable_gives_way_to_its_successor)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    put(s, "{\"time", 6);
    let_pass(s, 700);
    read_fails = EIO;
    put(s, "stamp", 5); /* the reader never gets these bytes */
    let_pass(s, 200);
    rename_to(s, ".1");
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 10000);
    assert_int_equal(s->torn, 0); /* the file may become readable again */
    let_pass(s, 3000);
    assert_int_equal(s->torn, 1);
    read_fails = 0;
    s->torn = 0;
    let_pass(s, 700);
    assert_all_read(s);
}

TEST(a_symbolic_link_may_be_switched)
{
    struct stage *s = *state;
    char a[128];
    char b[128];

    snprintf(a, sizeof(a), "%s/a", s->folder);
    snprintf(b, sizeof(b), "%s/b", s->folder);
    assert_int_equal(symlink(a, s->path), 0);
    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    assert_int_equal(unlink(s->path), 0);
    assert_int_equal(symlink(b, s->path), 0);
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 700);
    assert_all_read(s);
}

TEST(a_folder_may_be_removed_and_recreated)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 700);
    assert_int_equal(unlink(s->path), 0);
    assert_int_equal(rmdir(s->folder), 0);
    let_pass(s, 700);
    assert_int_equal(mkdir(s->folder, 0755), 0);
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 700);
    assert_all_read(s);
}

TEST(a_line_of_eight_mebibytes_is_read_whole)
{
    struct stage *s = *state;
    size_t len = (size_t)8 << 20;
    char *line = mem_alloc(len + 1);

    memset(line, 'x', len);
    line[len] = '\n';
    open_writer(s);
    put_lines(s, 1);
    put(s, line, len + 1);
    put_lines(s, 1);
    read_now(s);
    assert_int_equal(s->other, 1);
    assert_int_equal(s->lines, 3);
    assert_int_equal(s->status.oversized, 0);
    free(line);
}

TEST(a_line_of_twenty_mebibytes_is_skipped_and_counted)
{
    struct stage *s = *state;
    size_t len = (size_t)20 << 20;
    char *line = mem_alloc(len + 1);

    memset(line, 'x', len);
    line[len] = '\n';
    open_writer(s);
    put_lines(s, 1);
    put(s, line, len);
    read_now(s);
    assert_true(s->status.unfinished <= (int64_t)TAIL_LINE_MAX);
    put(s, line + len, 1);
    put_lines(s, 1);
    read_now(s);
    assert_all_read(s);
    assert_int_equal(s->status.oversized, 1);
    free(line);
}

TEST(a_folder_in_place_of_the_file_is_reported_with_its_reason)
{
    struct stage *s = *state;

    assert_int_equal(mkdir(s->path, 0755), 0);
    read_now(s);
    assert_int_equal(s->status.state, READER_FAILED);
    assert_string_equal(strerror(s->status.error), "Is a directory");
    assert_int_equal(rmdir(s->path), 0);
    open_writer(s);
    put_lines(s, 3);
    let_pass(s, 700);
    assert_int_equal(s->status.error, 0);
    assert_all_read(s);
}

TEST(a_fifo_does_not_hold_the_reader_up)
{
    struct stage *s = *state;

    assert_int_equal(mkfifo(s->path, 0644), 0);
    read_now(s);
    assert_int_equal(s->status.state, READER_FAILED);
}

TEST(a_line_can_be_read_again_by_its_place)
{
    struct stage *s = *state;
    struct strbuf line = {0};

    open_writer(s);
    put_lines(s, 1000);
    read_now(s);
    assert_int_equal(
        tail_read_at(s->tail, s->last_line.file, s->last_line.offset, s->last_line.len, &line), 0);
    assert_string_equal(strbuf_text(&line), "{\"timestamp\":999}");
    assert_int_equal(tail_read_at(s->tail, s->last_line.file + 1, 0, 1, &line), -1);
    strbuf_release(&line);
}

TEST(a_line_of_a_rotated_or_truncated_file_can_be_read_too)
{
    struct stage *s = *state;
    struct strbuf line = {0};
    struct file_line old;

    open_writer(s);
    put_lines(s, 10);
    read_now(s);
    old = s->last_line;
    rename_to(s, ".1");
    open_writer(s);
    put_lines(s, 10);
    let_pass(s, 20000);
    assert_int_equal(tail_read_at(s->tail, old.file, old.offset, old.len, &line), 0);
    assert_string_equal(strbuf_text(&line), "{\"timestamp\":9}");

    old = s->last_line;
    assert_int_equal(ftruncate(s->fd, 0), 0);
    put_lines(s, 20);
    let_pass(s, 1000);
    assert_int_equal(tail_read_at(s->tail, old.file, old.offset, old.len, &line), -1);
    strbuf_release(&line);
}

TEST(empty_lines_are_no_lines)
{
    struct stage *s = *state;

    open_writer(s);
    put(s, "\n\n", 2);
    put_lines(s, 2);
    put(s, "\n", 1);
    read_now(s);
    assert_all_read(s);
}

/* ---- the tracker's lock ---- */

static void hold(const struct stage *s)
{
    assert_int_equal(journal_lock_take(s->fd), 0);
}

static enum writer_state writer(const struct stage *s)
{
    return s->status.writer;
}

/* --check reads the files once. */
TEST(a_writer_that_was_killed_before_is_known_from_its_state_file)
{
    struct stage *s = *state;
    struct checkpoint saved = {0};
    int fd;

    for (int i = 0; i < 2; i++) {
        open_writer(s);
        put_lines(s, 1);
        fd = open(s->path, O_RDONLY);
        assert_int_equal(state_file_identify(fd, &saved), 0);
        close(fd);
        saved.is_clean = i == 0;
        assert_int_equal(state_file_write(s->path, &saved, NULL), 0);
        tail_free(s->tail);
        s->status = (struct reader){0};
        s->tail = tail_new(s->path, &s->status);
        s->expected = 0;
        read_now(s);
        assert_int_equal(writer(s), saved.is_clean ? WRITER_UNKNOWN : WRITER_GONE);
    }
    hold(s);
    let_pass(s, 600);
    assert_int_equal(writer(s), WRITER_THERE);
}

TEST(a_writer_that_releases_its_lock_is_gone_within_a_second_or_so)
{
    struct stage *s = *state;

    open_writer(s);
    hold(s);
    let_pass(s, 700);
    assert_int_equal(writer(s), WRITER_THERE);
    assert_int_equal(s->status.writer_gone_ms, -1);
    let_pass(s, 60000);
    assert_int_equal(writer(s), WRITER_THERE);
    close(s->fd); /* like the kernel does when a process is killed */
    s->fd = -1;
    let_pass(s, 600);
    assert_int_equal(writer(s), WRITER_THERE);
    let_pass(s, 600);
    assert_int_equal(writer(s), WRITER_GONE);
    assert_in_range(s->status.writer_gone_ms, 500, 1200);
    let_pass(s, 60000);
    assert_int_equal(writer(s), WRITER_GONE);
    assert_in_range(s->status.writer_gone_ms, 60500, 61200);
    open_writer(s);
    hold(s);
    let_pass(s, 600);
    assert_int_equal(writer(s), WRITER_THERE);
    assert_int_equal(s->status.writer_gone_ms, -1);
}

TEST(a_writer_that_was_never_seen_is_unknown)
{
    struct stage *s = *state;

    open_writer(s);
    put_lines(s, 3);
    let_pass(s, 5000);
    assert_int_equal(writer(s), WRITER_UNKNOWN);
}

/* The lock is checked at any moment of a rotation. The reader closes the old file 5 s later. */
TEST(a_writer_that_goes_over_to_a_new_file_stays_there)
{
    struct stage *s = *state;

    open_writer(s);
    hold(s);
    let_pass(s, 700);
    for (int i = 0; i < 12; i++) {
        char name[16];

        snprintf(name, sizeof(name), ".%d", i);
        let_pass(s, 600 + 100 * i);
        rename_to(s, name);
        open_writer(s); /* closes the old file first: for a moment no file is locked */
        hold(s);
        for (int k = 0; k < 10; k++) {
            let_pass(s, 100);
            assert_int_equal(writer(s), WRITER_THERE);
        }
    }
    let_pass(s, 10000);
    assert_int_equal(writer(s), WRITER_THERE);
    close(s->fd);
    s->fd = -1;
    let_pass(s, 1200);
    assert_int_equal(writer(s), WRITER_GONE);
}

TEST(a_writer_that_stays_with_a_renamed_file_is_unknown_in_the_end)
{
    struct stage *s = *state;
    int old;

    open_writer(s);
    hold(s);
    let_pass(s, 700);
    old = s->fd;
    s->fd = -1;
    rename_to(s, ".1");
    open_writer(s);
    let_pass(s, 2000);
    assert_int_equal(writer(s), WRITER_THERE);
    let_pass(s, 12000);
    assert_int_equal(writer(s), WRITER_UNKNOWN);
    close(old);
    let_pass(s, 3000);
    assert_int_equal(writer(s), WRITER_UNKNOWN);
}

TEST(looking_for_the_lock_never_takes_it)
{
    struct stage *s = *state;
    int reader;
    struct flock shared = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
    int other;

    open_writer(s);
    reader = open(s->path, O_RDONLY);
    other = open(s->path, O_RDONLY);
    assert_int_equal(fcntl(other, F_OFD_SETLK, &shared), 0);
    assert_int_equal(journal_lock_is_held(reader), 0); /* the reader's own lock does not count */
    close(other);
    assert_int_equal(journal_lock_is_held(reader), 0);
    hold(s);
    assert_int_equal(journal_lock_is_held(reader), 1);
    assert_int_equal(journal_lock_is_held(s->fd), 0); /* a descriptor's own lock does not count */
    close(reader);
}

TEST(deleted_retrying_orders_are_noticed_however_much_room_the_disk_has)
{
    struct stage *s = *state;

    s->status.disk_free = s->status.disk_size = 1000; /* without an open file, they stay so */
    assert_int_equal(state_file_write(s->path, &(struct checkpoint){.deleted_to_ms = 1}, NULL), 0);
    let_pass(s, 1000);
    assert_true(s->status.lacks_retrying);
    assert_int_equal(state_file_write(s->path, &(struct checkpoint){0}, NULL), 0);
    let_pass(s, 6000);
    assert_false(s->status.lacks_retrying);
}
