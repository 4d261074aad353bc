#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "journal/action_feed.h"
#include "support/fake_log.h"
#include "support/test.h"

#define AT(second)     "{\"timestamp\":\"2026-11-22T17:00:0" #second ".000Z\",\"event_type\":"
#define OURS           "\"group\":\"shop\""
#define RECORD(offset) "\"record\":\"orders/2 @" #offset "\",\"record_ms\":5,"
#define GIVE_UP(offset) \
    AT(1) "\"retry.given_up\",\"cause\":\"answered 500\"," RECORD(offset) OURS "}"
#define RETRY(second, offset) AT(second) "\"retry.now\"," RECORD(offset) OURS "}"
#define UNTIL                 "\"until\":\"2026-11-30T00:00:00Z\","
#define PAUSE                 AT(2) "\"tracker.paused\"," UNTIL OURS "}"
#define RESUME                AT(1) "\"tracker.resumed\"," OURS "}"

static char folder[64], journal[80], path[100];
static struct fake_log fake;
static struct log log_port;
static struct action_feed feed;
static struct directives directives;
static int64_t now_ms;

static int set_up(void **)
{
    snprintf(folder, sizeof(folder), "/tmp/action-feed-XXXXXX");
    assert_non_null(mkdtemp(folder));
    snprintf(journal, sizeof(journal), "%s/tracker.events", folder);
    snprintf(path, sizeof(path), "%s.actions", journal);
    log_port = fake_log_port(&fake);
    feed = (struct action_feed){.journal = journal, .log = &log_port};
    directives = (struct directives){.group = "shop", .topic = "orders"};
    return 0;
}

static int tear_down(void **)
{
    directives_release(&directives);
    fake_log_release(&fake);
    remove(path);
    return rmdir(folder);
}

static void look(void)
{
    directives_take_news(&directives);
    now_ms += 1000;
    action_feed_read(&feed, &directives, now_ms);
}

static void put(const char *mode, const char *text, size_t len)
{
    FILE *f = fopen(path, mode);

    assert_int_equal(fwrite(text, 1, len, f), len);
    assert_int_equal(fclose(f), 0);
    look();
}

static void append(const char *text)
{
    put("ae", text, strlen(text));
}

static void edit(const char *text)
{
    put("we", text, strlen(text));
    look();
}

static const char *error_of(int64_t offset)
{
    return directives_find_give_up(&directives, (struct directive_record){2, offset, 5});
}

static bool is_retried(int64_t offset)
{
    return directives_has_retry(&directives, (struct directive_record){2, offset, 5});
}

static bool is_paused(void)
{
    return directives.pause.until_ms > 0;
}

EACH_TEST(set_up, tear_down)

TEST(a_start_takes_give_ups_and_a_pause_of_at_most_a_day_but_no_retries)
{
    append(GIVE_UP(7) "\n" RETRY(1, 8) "\n" PAUSE "\n");
    assert_string_equal(error_of(7), "given up by hand: answered 500");
    assert_false(is_retried(8));
    assert_int_equal(directives.pause.until_ms - directives.pause.since_ms, ACTION_PAUSE_MAX_MS);
    assert_int_equal(fake_log_count(&fake, EVENT_ACTIONS_SKIPPED), 0);
}

TEST(a_line_is_only_for_its_group_its_topic_and_the_record_with_its_timestamp)
{
    append(AT(1) "\"retry.given_up\"," RECORD(1) "\"group\":\"mail\"}\n");
    append(AT(1) "\"tracker.paused\",\"until\":\"2026-11-30T00:00:00Z\",\"group\":\"mail\"}\n");
    append(AT(1) "\"retry.given_up\",\"record\":\"orders2/2 @2\",\"record_ms\":5," OURS "}\n");
    append(AT(1) "\"retry.given_up\",\"record\":\"orders/2 @3\",\"record_ms\":4," OURS "}\n");
    for (int64_t offset = 1; offset <= 3; offset++)
        assert_null(error_of(offset));
    assert_false(is_paused());
}

TEST(the_last_line_decides_whatever_its_time_is)
{
    append(PAUSE "\n");
    append(RESUME "\n");
    assert_false(is_paused());
}

TEST(only_new_lines_are_read_and_a_retry_is_done_once)
{
    look();
    append(RETRY(1, 8) "\n");
    assert_true(is_retried(8));
    append(AT(2) "\"order.noted\",\"id\":\"A\",\"note\":\"called\"}\n");
    assert_false(directives.has_news);
    edit(RETRY(1, 8) "\n" RETRY(3, 9) "\n");
    assert_false(is_retried(8));
    assert_true(is_retried(9));
}

TEST(a_line_that_is_deleted_is_taken_back)
{
    append(GIVE_UP(7) "\n" PAUSE "\n");
    edit(GIVE_UP(8) "\n" PAUSE "\n" GIVE_UP(9) "\n");
    assert_null(error_of(7));
    assert_non_null(error_of(8));
    assert_true(is_paused());
    assert_int_equal(remove(path), 0);
    look();
    look();
    assert_null(error_of(8));
    assert_false(is_paused());
}

TEST(an_edit_far_from_the_end_is_noticed_although_the_size_stays)
{
    append(GIVE_UP(7) "\n");
    for (int i = 0; i < 50; i++)
        append(PAUSE "\n");
    feed.version = 0; /* the file's time may not advance so quickly */
    put("r+e", GIVE_UP(8), strlen(GIVE_UP(8)));
    look();
    assert_null(error_of(7));
    assert_non_null(error_of(8));
}

TEST(a_file_that_is_missing_or_empty_while_an_editor_saves_it_ends_no_pause)
{
    append(PAUSE "\n");
    assert_int_equal(remove(path), 0);
    look();
    assert_true(is_paused());
    append(PAUSE "\n");
    put("we", "", 0);
    assert_true(is_paused());
    append(PAUSE "\n");
    assert_true(is_paused());
}

TEST(a_line_that_is_still_being_written_is_read_when_it_is_whole)
{
    put("ae", PAUSE, 70);
    assert_false(is_paused());
    append(&PAUSE[70]);
    assert_true(is_paused());
    append("\n" RESUME "\n");
    assert_false(is_paused());
    assert_int_equal(fake_log_count(&fake, EVENT_ACTIONS_SKIPPED), 0);
}

TEST(damaged_lines_are_skipped_and_logged_and_a_file_from_windows_is_read)
{
    append("\xef\xbb\xbf" GIVE_UP(7) "\r\n" AT(1) "\"retry.given_up\",\r\n" PAUSE "\r\n");
    assert_non_null(error_of(7));
    assert_true(is_paused());
    assert_non_null(strstr(fake_log_last(&fake, EVENT_ACTIONS_SKIPPED)->fields, "lines=1"));
}

TEST(a_file_that_cannot_be_read_changes_nothing_and_is_logged_once)
{
    append(PAUSE "\n");
    put("we", "\xff\xfe{\0", 4);
    look();
    assert_true(is_paused());
    assert_int_equal(fake_log_count(&fake, EVENT_ACTIONS_SKIPPED), 1);
    assert_non_null(strstr(fake_log_last(&fake, EVENT_ACTIONS_SKIPPED)->error, "UTF-16"));
    edit("");
    assert_false(is_paused());
}
