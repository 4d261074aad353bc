#include "producer/redrive/series_edit.h"

#include <string.h>

#include "support/test.h"

#define EVENT(status, n, zip) "{\"id\":\"A\",\"s\":\"" status "\",\"n\":" #n ",\"zip\":" #zip "}"
#define LINE(status, n, zip)  EVENT(status, n, zip) "\n"

static const char *const paths[ORDER_PATH_COUNT] = {
    [ORDER_PATH_ID] = "id", [ORDER_PATH_STATUS] = "s"};

struct scene {
    struct message originals[3];
    struct strbuf values[3];
    struct series_event events[3];
    struct series_edit series;
    struct err e;
};

static void begin(struct scene *s, enum order_kind kind, const char *const originals[3])
{
    *s = (struct scene){.series = {s->events, 3}};
    for (size_t i = 0; i < 3; i++) {
        s->originals[i] =
            (struct message){.value = originals[i], .value_len = strlen(originals[i])};
        s->events[i] =
            (struct series_event){order_format_make(kind, paths), &s->originals[i], &s->values[i]};
    }
}

/* Returns the error, or else a letter for each line: c if it has changed, and u if not. */
static const char *correct(const char *const originals[3], const char *saved)
{
    static struct scene s;
    static char changes[4];
    LOCAL_STRBUF text = {0}, differences = {0};
    int rc;

    begin(&s, ORDER_JSON, originals);
    strbuf_adds(&text, saved);
    rc = series_edit_find_change(&s.series, &text, &s.e);
    if (rc == 0)
        rc = series_edit_take(&s.series, &text, &differences, &s.e);
    for (size_t i = 0; i < 3; i++) {
        changes[i] = s.values[i].len > 0 ? 'c' : 'u';
        strbuf_release(&s.values[i]);
    }
    return rc < 0 ? s.e.text : changes;
}

struct row {
    const char *saved, *result;
};

static void check_rows(const char *const originals[3], const struct row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *result = correct(originals, rows[i].saved);

        if (!strstr(result, rows[i].result))
            fail_msg("row %zu: %s", i, result);
    }
}

TEST(each_line_is_changed_unchanged_or_the_reason_to_send_nothing)
{
    static const char *const steps[] = {EVENT("new", 1, 0), EVENT("paid", 2, 0),
                                        EVENT("sent", 3, 0)};
    static const struct row rows[] = {
        {LINE("new", 1, 7) LINE("paid", 2, 7) EVENT("sent", 3, 7), "ccc"},
        {"\xef\xbb\xbf" EVENT("new", 1, 0) "\r\n\r\n" LINE("paid", 2, 7) " " LINE("sent", 3, 0),
         "ucu"},
        {LINE("created", 1, 0) LINE("paid", 2, 0) LINE("sent", 3, 0), "cuu"},
        {LINE("new", 2, 0) LINE("paid", 1, 0) LINE("sent", 3, 0), "ccu"},
        {LINE("new", 1, 0) "\n " LINE("paid", 2, 0) EVENT("sent", 3, 0), "are unchanged"},
        {" \n", "is empty"},
        {LINE("new", 1, 7) LINE("sent", 3, 7), "2 lines for 3"},
        {LINE("new", 1, 7) LINE("paid", 2, 7) LINE("sent", 3, 7) LINE("x", 4, 7), "4 lines for 3"},
        {LINE("new", 1, 7) "\n{\n" LINE("sent", 3, 7), "line 3: the value is not"},
        {LINE("new", 1, 7) LINE("paid", 2, 7) "{\"id\":\"B\"}", "line 3: the order id"},
        {LINE("paid", 2, 0) LINE("new", 1, 0) LINE("sent", 3, 0), "line 1 looks like"},
        {LINE("new", 1, 7) LINE("sent", 3, 7) LINE("paid", 2, 7), "that was in line 3"},
        {LINE("new", 1, 7) LINE("new", 1, 7) LINE("sent", 3, 7), "line 2 looks like"},
        {LINE("PAID", 2, 7) LINE("NEW", 1, 7) LINE("SENT", 3, 7), "line 1 looks like"},
    };

    check_rows(steps, rows, sizeof(rows) / sizeof(*rows));
}

TEST(events_with_one_status_are_told_apart_by_their_other_values)
{
    static const char *const updates[] = {EVENT("u", 1, 0), EVENT("u", 2, 0), EVENT("u", 3, 9)};
    static const struct row rows[] = {
        {LINE("u", 1, 7) LINE("u", 2, 7) LINE("u", 3, 7), "ccc"},
        {LINE("u", 1, 9) LINE("u", 2, 9) LINE("u", 3, 9), "ccu"},
        {LINE("u", 2, 7) LINE("u", 1, 7) LINE("u", 3, 7), "line 1 looks like"},
        {LINE("u", 2, 7) LINE("u", 3, 7) LINE("u", 1, 7), "line 1 looks like"},
        {LINE("u", 1, 7) LINE("u", 1, 0) LINE("u", 3, 7), "line 2 looks like"},
    };

    check_rows(updates, rows, sizeof(rows) / sizeof(*rows));
}

TEST(a_line_that_keeps_its_own_status_may_take_the_values_of_another)
{
    static const char *const steps[] = {EVENT("new", 1, 5), EVENT("paid", 2, 6),
                                        EVENT("sent", 3, 7)};

    assert_string_equal(correct(steps, LINE("new", 2, 6) LINE("paid", 1, 5) LINE("sent", 3, 7)),
                        "ccu");
}

TEST(an_event_that_cannot_be_read_must_be_corrected)
{
    static const char *const steps[] = {"{broken", EVENT("paid", 2, 0), EVENT("sent", 3, 0)};
    static const struct row rows[] = {
        {"{broken\n" LINE("paid", 2, 7) LINE("sent", 3, 7), "line 1: the value is not"},
        {LINE("new", 1, 0) LINE("paid", 2, 0) LINE("sent", 3, 0), "cuu"},
    };

    check_rows(steps, rows, sizeof(rows) / sizeof(*rows));
}

TEST(indented_json_is_shown_on_one_line_but_other_values_are_not)
{
    static const char *const values[] = {"{\r\n  \"id\": \"A\"\r\n}\n", "{\"id\":\"A\"}\n", ""};
    LOCAL_STRBUF text = {0};
    struct scene s;

    begin(&s, ORDER_JSON, values);
    assert_true(series_edit_fits_line(&s.events[0]));
    assert_false(series_edit_fits_line(&s.events[2]));
    s.series.count = 2;
    assert_int_equal(series_edit_begin(&s.series, &text, &s.e), 0);
    assert_string_equal(text.data, "{ \"id\": \"A\" }\n{\"id\":\"A\"}\n");
    begin(&s, ORDER_BYTES, values);
    assert_false(series_edit_fits_line(&s.events[0]));
    assert_true(series_edit_fits_line(&s.events[1]));
}
