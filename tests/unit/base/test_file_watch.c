#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file_watch.h"
#include "base/mem.h"
#include "support/test.h"

struct fixture {
    char folder[64];
    char path[80];
    char other[80];
    int fd;
    int64_t now_ms;
    struct file_watch watch;
};

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));

    strcpy(f->folder, "/tmp/test_file_watch.XXXXXX");
    assert_non_null(mkdtemp(f->folder));
    snprintf(f->path, sizeof(f->path), "%s/file", f->folder);
    snprintf(f->other, sizeof(f->other), "%s/other", f->folder);
    f->now_ms = 5000000;
    f->fd = open(f->path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    assert_int_equal(write(f->fd, "12345", 5), 5);
    file_watch_begin(&f->watch, f->now_ms);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    close(f->fd);
    unlink(f->path);
    unlink(f->other);
    assert_int_equal(rmdir(f->folder), 0);
    free(f);
    return 0;
}

static enum file_presence check_after(struct fixture *f, int64_t ms)
{
    f->now_ms += ms;
    return file_watch_check(&f->watch, f->path, f->fd, f->now_ms);
}

static void create(const char *path)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);

    assert_true(fd >= 0);
    close(fd);
}

EACH_TEST(set_up, tear_down)

TEST(a_deleted_file_is_seen_within_a_second)
{
    struct fixture *f = *state;

    assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_IN_PLACE);
    assert_int_equal(unlink(f->path), 0);
    assert_int_equal(check_after(f, FILE_WATCH_MS - 1), FILE_IN_PLACE);
    assert_int_equal(check_after(f, 1), FILE_DELETED);
}

TEST(so_is_one_that_was_replaced)
{
    struct fixture *f = *state;

    create(f->other);
    assert_int_equal(rename(f->other, f->path), 0);
    assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_DELETED);
}

/* SIGHUP comes a moment after the rename. */
TEST(a_rotation_is_given_time)
{
    struct fixture *f = *state;

    for (int rotation = 0; rotation < 3; rotation++) {
        assert_int_equal(rename(f->path, f->other), 0);
        if (rotation == 1)
            create(f->path); /* like logrotate's "create" */
        for (int64_t ms = 0; ms < FILE_RENAMED_MS; ms += FILE_WATCH_MS)
            assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_IN_PLACE);
        assert_int_equal(rename(f->other, f->path), 0);
        assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_IN_PLACE);
    }
}

TEST(a_name_that_is_missed_for_long_is_reported_again_and_again)
{
    struct fixture *f = *state;

    assert_int_equal(rename(f->path, f->other), 0);
    for (int i = 0; i < 3; i++) {
        for (int64_t ms = i ? FILE_WATCH_MS : 0; ms < FILE_RENAMED_MS; ms += FILE_WATCH_MS)
            assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_IN_PLACE);
        assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_RENAMED);
    }
}

TEST(a_second_name_changes_nothing_until_the_first_one_is_gone)
{
    struct fixture *f = *state;

    assert_int_equal(link(f->path, f->other), 0);
    assert_int_equal(check_after(f, FILE_RENAMED_MS), FILE_IN_PLACE);
    assert_int_equal(unlink(f->path), 0);
    assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_IN_PLACE);
    assert_int_equal(check_after(f, FILE_RENAMED_MS), FILE_RENAMED);
}

TEST(what_is_no_file_is_never_missed)
{
    struct fixture *f = *state;
    int ends[2];

    assert_int_equal(pipe(ends), 0);
    close(f->fd);
    f->fd = ends[1];
    assert_int_equal(unlink(f->path), 0);
    assert_int_equal(check_after(f, FILE_WATCH_MS), FILE_IN_PLACE);
    assert_int_equal(check_after(f, FILE_RENAMED_MS), FILE_IN_PLACE);
    close(ends[0]);
}
