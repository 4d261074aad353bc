#include "config/selection_args.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/disk.h"
#include "support/test.h"

#define NOW_MS INT64_C(1795341600000) /* 2026-11-22T10:00:00Z */

static struct strbuf result;

static int set_up(void **)
{
    return setenv("TZ", "CET-1", 1);
}

static int tear_down(void **)
{
    strbuf_release(&result);
    return 0;
}

EACH_TEST(set_up, tear_down)

#define GIVEN(...)                                                                            \
    {                                                                                         \
        (const char *[]){__VA_ARGS__}, sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *) \
    }
#define READ(...) read_args((struct selection_args){__VA_ARGS__})

/* Returns the selection as a printed command has it, or the error. */
static const char *read_args(struct selection_args a)
{
    static const struct config cfg;
    struct selection s;
    struct err e;

    strbuf_reset(&result);
    if (selection_args_read(&a, &cfg, NOW_MS, &s, &e) == 0)
        selection_add_options(&s, &result);
    else
        strbuf_adds(&result, e.text);
    selection_reader_release(&a.reader);
    return strbuf_text(&result);
}

static const char *read_file(const char *bytes, size_t len)
{
    char path[] = "/tmp/refusals-XXXXXX";
    LOCAL_FD fd = mkstemp(path);

    assert_int_equal(disk_write(fd, bytes, len), len);
    READ(.files = GIVEN(path));
    unlink(path);
    return result.data;
}

#define READ_FILE(text) read_file(text, sizeof(text) - 1)

TEST(ages_and_local_times_are_printed_as_times_in_utc)
{
    static const char *const same[] = {"11h",
                                       "today",
                                       "2026-11-22",
                                       "2026-11-22 00:00",
                                       "2026-11-22T00:00:00",
                                       "2026-11-22T01:00:00+02:00"};

    for (size_t i = 0; i < sizeof(same) / sizeof(*same); i++)
        assert_string_equal(READ(.values[SELECT_AFTER] = GIVEN(same[i])),
                            " --after 2026-11-21T23:00:00.000Z");
}

TEST(of_several_limits_the_widest_counts)
{
    const char *times[] = {"2026-11-22T09:00:00.000Z", "2026-11-22T10:00:00.000Z"};
    const struct selection s = {
        .values = {[SELECT_AFTER] = {times, 2}, [SELECT_BEFORE] = {times, 2}}};

    assert_int_equal(selection_time_ms(&s, SELECT_AFTER), NOW_MS - 3600000);
    assert_int_equal(selection_time_ms(&s, SELECT_BEFORE), NOW_MS);
}

TEST(a_time_that_makes_no_sense_is_refused)
{
    static const char *const bad[] = {"tomorrow", "2026-02-30", "26-11-22", "2026-11-22 14",
                                      "14:00"};

    for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
        assert_non_null(strstr(READ(.values[SELECT_BEFORE] = GIVEN(bad[i])), "expected an age"));
    assert_non_null(
        strstr(READ(.values[SELECT_AFTER] = GIVEN("1h"), .values[SELECT_BEFORE] = GIVEN("2h")),
               "is later than"));
}

TEST(a_long_customer_is_cut_as_in_the_store)
{
    char id[400] = "";

    memset(id, 'c', sizeof(id) - 1);
    assert_int_equal(strlen(READ(.values[SELECT_CUSTOMER] = GIVEN(id))),
                     strlen(" --customer ") + 255);
}

TEST(a_reason_must_be_a_known_one)
{
    assert_string_equal(READ(.values[SELECT_REASON] = GIVEN("OTHER", "TIMEOUT")),
                        " --reason OTHER --reason TIMEOUT");
    assert_non_null(
        strstr(READ(.values[SELECT_REASON] = GIVEN("PROCESS", "process")), "unknown reason"));
}

TEST(a_file_of_positions_may_come_from_any_editor)
{
    const char *expected = " --refusal 'a/0 @1' --refusal 'b/2 @3'";

    assert_string_equal(READ_FILE("b/2 @3\na/0 @1\n"), expected);
    assert_string_equal(READ_FILE("\xef\xbb\xbf b/2@03 \r\n\r\na/0 @1"), expected);
    assert_string_equal(READ_FILE("\xff\xfex\0/\0"
                                  "0\0@\0"
                                  "1\0"),
                        " --refusal 'x/0 @1'");
}

TEST(a_table_of_sql_gives_its_dead_letters_or_else_its_records)
{
    const char *expected = " --refusal 'a/0 @1' --refusal 'b/2 @3'";

    assert_string_equal(
        READ_FILE("\xef\xbb\xbf\"dead_letter\"\r\n\"a/0 @1\"\r\n\r\n\"b/2 @3\"\r\n"), expected);
    assert_string_equal(READ_FILE("\"place\"\n\"a/0 @1\"\n\"b/2 @3\"\n"), expected);
    assert_string_equal(READ_FILE("\"SO-1, \"\"x\"\"\",\"a/0 @1\"\n\"SO-2\",\"b/2 @3\"\n"),
                        expected);
    assert_string_equal(READ_FILE("error;record;dead_letter\nno, sir;c/0 @9;a/0 @1\n;b/2 @3;\n"),
                        expected);
    assert_non_null(strstr(READ_FILE("\"c/0 @9\",\"a/0 @1\"\n"), "several Kafka positions"));
    assert_non_null(strstr(READ_FILE("\"dead_letter\"\r\n"), "the list is empty"));
}

TEST(a_table_of_the_page_must_keep_its_columns_and_its_times)
{
#define TITLES "Order;Status;Refused (UTC+01:00);Refused by;Cause\n"
    assert_string_equal(READ_FILE(TITLES "'007;paid;2026-11-22 11:00:00;billing;no VAT\n"),
                        " --refusals");
    assert_non_null(
        strstr(READ_FILE(TITLES "7;paid;22.11.2026;billing;no VAT\n"),
               "line 2: \"22.11.2026\": the column Refused needs a date with its time"));
    assert_non_null(strstr(READ_FILE("Order;Refused (UTC+01:00)\n7;2026-11-22 11:00:00\n"),
                           "needs its columns"));
}

TEST(a_file_that_is_empty_wrong_or_too_long_never_selects_everything)
{
    LOCAL_STRBUF many = {0};

    assert_non_null(strstr(READ_FILE(""), "the list is empty"));
    assert_non_null(strstr(READ_FILE(" \n"), "the list is empty"));
    assert_non_null(strstr(READ_FILE("a/0 @1\nSO-7\n"), "\"SO-7\": expected TOPIC"));
    for (int i = 0; i <= SELECTION_PLACES_MAX; i++)
        strbuf_addf(&many, "a/0 @%d\n", i);
    assert_non_null(strstr(read_file(many.data, many.len), "at most 100000"));
}
