#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/disk.h"
#include "journal/redrive_lock.h"
#include "support/test.h"

static char folder[] = "/tmp/redrive_lock.XXXXXX";
static char journal[64], other[64];

static int set_up(void **)
{
    assert_non_null(mkdtemp(folder));
    snprintf(journal, sizeof(journal), "%s/tracker.events", folder);
    snprintf(other, sizeof(other), "%s/other.events", folder);
    return 0;
}

static int tear_down(void **)
{
    return rmdir(folder);
}

ALL_TESTS(set_up, tear_down)

TEST(each_journal_has_one_redrive_at_a_time)
{
    LOCAL_FD first = -1, second = -1, of_other = -1;

    assert_true(redrive_lock_take(journal, &first));
    assert_false(redrive_lock_take(journal, &second));
    assert_true(redrive_lock_take(other, &of_other));
}

static bool is_marked(const char *path, const char *place)
{
    LOCAL_FD fd = redrive_lock_open_marks(path);

    return redrive_lock_has_mark(fd, path, place);
}

TEST(a_mark_is_seen_for_its_journal_and_place_until_it_is_removed)
{
    LOCAL_FD lock = -1, of_other = -1;

    assert_true(redrive_lock_take(journal, &lock));
    assert_true(redrive_lock_take(other, &of_other));
    redrive_lock_mark(lock, journal, "dlq/0 @1", true);
    redrive_lock_mark(lock, journal, "dlq/0 @2", true);
    assert_true(is_marked(journal, "dlq/0 @1"));
    assert_false(is_marked(journal, "dlq/0 @3"));
    assert_false(is_marked(other, "dlq/0 @1"));

    redrive_lock_mark(lock, journal, "dlq/0 @1", false);
    assert_false(is_marked(journal, "dlq/0 @1"));
    assert_true(is_marked(journal, "dlq/0 @2"));
}

TEST(marks_end_with_the_redrive)
{
    LOCAL_FD next = -1;
    int lock;

    assert_true(redrive_lock_take(journal, &lock));
    redrive_lock_mark(lock, journal, "dlq/0 @1", true);
    close(lock);
    assert_int_equal(redrive_lock_open_marks(journal), -1);
    assert_true(redrive_lock_take(journal, &next));
    assert_false(is_marked(journal, "dlq/0 @1"));
}

TEST(a_folder_that_cannot_be_locked_stops_no_redrive)
{
    int lock;

    assert_true(redrive_lock_take("/no/such/folder/tracker.events", &lock));
    assert_int_equal(lock, -1);
    redrive_lock_mark(lock, journal, "dlq/0 @1", true);
    assert_false(is_marked(journal, "dlq/0 @1"));
}
