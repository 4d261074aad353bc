#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/time_units.h"
#include "journal/folder/journal_folder.h"
#include "journal/keeper.h"
#include "journal/state_file.h"
#include "support/fake_log.h"
#include "support/no_settings.h"
#include "support/test.h"

#define JOURNAL "a.events"
#define NOON_MS INT64_C(1798718400000) /* 2026-12-31 */
#define NOTHING INT64_MAX              /* is needed */

static struct fake_log logged;
static struct log log_port;
static struct keeper k;
static int64_t now_ms;

static int set_up(void **state)
{
    logged = (struct fake_log){0};
    log_port = fake_log_port(&logged);
    k = (struct keeper){.path = JOURNAL, .max_bytes = 1000, .log = &log_port};
    now_ms = NOON_MS;
    return no_settings_enter(state);
}

static int tear_down(void **state)
{
    glob_t all = {0};

    glob("*", 0, NULL, &all);
    for (size_t i = 0; i < all.gl_pathc; i++)
        unlink(all.gl_pathv[i]);
    globfree(&all);
    fake_log_release(&logged);
    return no_settings_leave(state);
}

EACH_TEST(set_up, tear_down)

static void write_file(const char *path, int64_t bytes)
{
    const struct timespec now = {.tv_sec = now_ms / 1000};
    LOCAL_FD fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    assert_int_equal(ftruncate(fd, bytes), 0);
    assert_int_equal(futimens(fd, (const struct timespec[]){now, now}), 0);
}

static size_t count(const char *pattern)
{
    glob_t found = {0};
    size_t n;

    glob(pattern, 0, NULL, &found);
    n = found.gl_pathc;
    globfree(&found);
    return n;
}

static void begin_with(int64_t bytes)
{
    write_file(JOURNAL, bytes);
    keeper_begin(&k, false);
}

/* One file in each minute. */
static void rotate(int files, int64_t bytes)
{
    for (int i = 0; i < files; i++) {
        now_ms += MINUTE_MS;
        write_file(JOURNAL, bytes);
        assert_int_equal(keeper_rename(&k, now_ms), 0);
    }
    write_file(JOURNAL, 0);
}

/* ---- the size ---- */

TEST(a_file_is_due_at_a_tenth_of_the_limit)
{
    begin_with(0);
    assert_false(keeper_is_due(&k, 99, now_ms + 2 * DAY_MS));
    assert_true(keeper_is_due(&k, 100, now_ms));
}

TEST(the_oldest_files_make_room_for_the_next_one)
{
    begin_with(0);
    rotate(12, 100);
    assert_int_equal(keeper_delete(&k, NOTHING, now_ms), 0);
    assert_int_equal(count(JOURNAL ".*Z.*"), 9);
    assert_int_equal(count(JOURNAL ".20261231T120[123]00.000Z.*"), 0);
    assert_int_equal(fake_log_count(&logged, EVENT_FILES_DELETED), 3);
}

TEST(the_newest_rotated_file_stays_beyond_both_limits_while_a_start_needs_it)
{
    k.needs_newest = true;
    k.max_days = 1;
    begin_with(0);
    rotate(2, 5000);
    keeper_delete(&k, NOTHING, now_ms + 9 * DAY_MS);
    assert_int_equal(count(JOURNAL ".*"), 1);
    assert_int_equal(count(JOURNAL ".20261231T120200.000Z.2"), 1);
}

TEST(files_from_before_the_limit_stay_with_their_torn_files_and_are_named_once)
{
    write_file(JOURNAL ".1", 5000);
    write_file(JOURNAL ".20261230-080000", 5000);
    write_file(JOURNAL ".torn-earlier", 1);
    begin_with(1);
    assert_true(keeper_is_due(&k, 1, now_ms));
    rotate(2, 100);
    write_file(JOURNAL ".torn-old", 1);
    rotate(9, 100);
    write_file(JOURNAL ".torn-new", 1);
    keeper_delete(&k, NOTHING, now_ms);
    keeper_delete(&k, NOTHING, now_ms);
    assert_int_equal(count(JOURNAL ".*Z.*"), 9);
    assert_int_equal(count(JOURNAL ".[0-9]*"), 9 + 3);
    assert_int_equal(count(JOURNAL ".torn-*"), 2);
    assert_int_equal(count(JOURNAL ".torn-old"), 0);
    assert_int_equal(fake_log_count(&logged, EVENT_FILES_EARLIER), 3);
}

TEST(a_restart_continues_a_file_that_was_begun_under_the_limit)
{
    write_file(JOURNAL, 50);
    keeper_begin(&k, true);
    assert_false(keeper_is_due(&k, 50, now_ms));
}

TEST(names_keep_their_sequence_when_the_clock_is_set_back)
{
    const char *first = JOURNAL ".20261231T120100.000Z.1";
    const char *second = JOURNAL ".20261231T120100.001Z.2";

    begin_with(0);
    rotate(1, 100);
    now_ms -= HOUR_MS;
    rotate(1, 100);
    assert_int_equal(count(first) + count(second), 2);
    assert_true(file_name_is_older(JOURNAL, first, second));
}

TEST(a_reader_learns_whether_the_limit_fits_on_the_disk)
{
    begin_with(0);
    rotate(2, 400000);
    assert_int_equal(state_file_write(JOURNAL, &(struct checkpoint){0}, NULL), 0);
    assert_int_equal(keeper_outlook(JOURNAL, 1000, 99000), KEEPER_MAY_FILL_DISK);
    assert_int_equal(state_file_write(JOURNAL, &(struct checkpoint){.keep_mb = 1}, NULL), 0);
    assert_int_equal(keeper_outlook(JOURNAL, 1000, 99000), KEEPER_FITS);
    assert_int_equal(keeper_outlook(JOURNAL, 1000, 98999), KEEPER_MAY_FILL_DISK);
    rotate(1, 400000);
    assert_int_equal(keeper_outlook(JOURNAL, 1000, 99000), KEEPER_MAY_FILL_DISK);
}

/* ---- the age ---- */

TEST(a_file_with_lines_is_due_on_the_next_day)
{
    k.max_bytes = 0;
    k.max_days = 30;
    begin_with(5000);
    assert_false(keeper_is_due(&k, 5000, now_ms + 11 * HOUR_MS));
    assert_true(keeper_is_due(&k, 5000, now_ms + 12 * HOUR_MS));
    assert_false(keeper_is_due(&k, 0, now_ms + 12 * HOUR_MS));
}

TEST(the_age_applies_to_all_rotated_files_and_to_nothing_else)
{
    static const char *const going[] = {"a.events.1", "a.events.2.gz", "a-20261201.events"};
    static const char *const staying[] = {
        "a.events.bak", "a.events.old.gz",  "a.events~",          "a.events.actions", "b.events.1",
        "a.events.7",   "a.events.7.state", "a.events.8.actions", "a.events.state",   "a-2.events"};

    k.max_days = 3;
    for (size_t i = 0; i < sizeof(going) / sizeof(*going); i++)
        write_file(going[i], 1);
    for (size_t i = 0; i < sizeof(staying) / sizeof(*staying); i++)
        write_file(staying[i], 1);
    rotate(2, 1);
    keeper_delete(&k, NOTHING, NOON_MS + 3 * DAY_MS);
    assert_int_equal(fake_log_count(&logged, EVENT_FILES_DELETED), 0);
    keeper_delete(&k, NOTHING, NOON_MS + 3 * DAY_MS + 1);
    assert_int_equal(fake_log_count(&logged, EVENT_FILES_DELETED), 3);
    for (size_t i = 0; i < sizeof(staying) / sizeof(*staying); i++)
        assert_int_equal(count(staying[i]), 1);
}

static bool is_cut(void)
{
    LOCAL_OLD_FILES files = {0};

    assert_int_equal(old_files_find(&files, JOURNAL, OLD_UNSORTED), 0);
    return old_files_are_cut(&files);
}

TEST(the_newest_rotated_file_goes_only_by_its_age_and_its_number_survives)
{
    k.max_days = 3;
    begin_with(0);
    for (int round = 1; round <= 2; round++) {
        rotate(2, 5000);
        keeper_delete(&k, NOTHING, now_ms);
        keeper_delete(&k, now_ms, now_ms + 4 * DAY_MS); /* an order is still retrying */
        assert_int_equal(count(round == 1 ? JOURNAL ".*Z.2" : JOURNAL ".*Z.4"), 1);
        keeper_delete(&k, NOTHING, now_ms + 4 * DAY_MS);
        assert_int_equal(count(JOURNAL ".2*"), 0);
        assert_int_equal(count(JOURNAL ".*"), 1);
        assert_true(is_cut());
    }
}

TEST(without_numbers_the_deletion_is_known_too_and_no_torn_file_remains)
{
    k.max_bytes = 0;
    k.max_days = 3;
    rotate(1, 1);
    now_ms += MINUTE_MS;
    write_file(JOURNAL ".torn-later", 1);
    keeper_delete(&k, NOTHING, now_ms);
    assert_false(is_cut());
    keeper_delete(&k, NOTHING, now_ms + 4 * DAY_MS);
    keeper_delete(&k, NOTHING, now_ms + 4 * DAY_MS);
    assert_true(is_cut());
    assert_int_equal(count(JOURNAL ".[2t]*"), 0);
}

TEST(after_the_last_file_has_expired_the_history_has_all_later_ones_but_no_old_backup)
{
    LOCAL_OLD_FILES files = {0};

    k.max_days = 3;
    write_file(JOURNAL ".bak", 1);
    begin_with(0);
    rotate(1, 1);
    keeper_delete(&k, NOTHING, now_ms + 4 * DAY_MS);
    begin_with(1); /* after a run without tracker.keep_mb */
    rotate(2, 1);
    assert_int_equal(old_files_find(&files, JOURNAL, OLD_ROTATED), 0);
    assert_int_equal(files.count, 3);
    ARRAY_EACH (file, &files)
        assert_int_equal(old_file_is_cut_off(&files, JOURNAL, file), file == files.items);
}

static bool has_backup_in_history(void)
{
    LOCAL_OLD_FILES files = {0};

    assert_int_equal(old_files_find(&files, JOURNAL, OLD_UNSORTED), 0);
    ARRAY_EACH (file, &files)
        if (strcmp(file->path, JOURNAL ".bak") == 0)
            return !old_file_is_cut_off(&files, JOURNAL, file);
    fail_msg("the backup is gone");
    return false;
}

TEST(without_numbers_a_backup_leaves_the_history_with_the_files_of_its_time)
{
    k.max_bytes = 0;
    k.max_days = 3;
    rotate(1, 1);
    now_ms += 4 * DAY_MS;
    write_file(JOURNAL ".bak", 1);
    rotate(1, 1);
    keeper_delete(&k, NOTHING, now_ms);
    assert_true(is_cut());
    assert_true(has_backup_in_history());
    keeper_delete(&k, NOTHING, now_ms + 4 * DAY_MS);
    assert_false(has_backup_in_history());
}

TEST(a_backup_does_not_return_when_an_older_release_numbers_from_1_again)
{
    write_file(JOURNAL ".bak", 1);
    write_file(JOURNAL ".deleted.7.state", 0);
    write_file(JOURNAL ".20270105T120000.000Z.1", 1);
    assert_false(has_backup_in_history());
}

/* ---- failures ---- */

TEST(a_symbolic_link_stays_and_the_log_says_so_once)
{
    write_file("elsewhere", 100);
    assert_int_equal(symlink("elsewhere", JOURNAL), 0);
    assert_int_equal(keeper_rename(&k, now_ms), -1);
    assert_int_equal(keeper_rename(&k, now_ms), -1);
    assert_int_equal(fake_log_count(&logged, EVENT_FILES_NOT_LIMITED), 1);
    assert_int_equal(count(JOURNAL), 1);
}
