#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "record/record_id.h"
#include "support/test.h"
#include "tracker/processor/http/http.h"
#include "tracker/processor/http/http_request.h"

/* `time` is the record's timestamp. The last part of the id is the hash of a record without key and
 * value. */
#define ID(time)               "orders/3/17/" time "/a706dd2f"
#define FIXED                  "expect:|ce-specversion: 1.0|content-type: application/json|"
#define HEAD(time)             FIXED "ce-id: " ID(time) "|"
#define TAIL(time)             TAIL_WITH(time, "")
#define TAIL_WITH(time, lines) "idempotency-key: " ID(time) "|" lines "order-attempt: 2|"

static char left_out[500];

static void add_headers(const struct attempt *a, struct strbuf *lines)
{
    LOCAL_STRBUF names = {0};

    http_request_headers(a, (struct http_overrides){0}, lines, &names);
    snprintf(left_out, sizeof(left_out), "%s", strbuf_text(&names));
}

static void assert_lines(const struct order_facts *order, int64_t timestamp_ms,
                         const struct header *headers, size_t count, const char *expected)
{
    const struct message m = {.topic = "orders",
                              .partition = 3,
                              .offset = 17,
                              .timestamp_ms = timestamp_ms,
                              .headers = headers,
                              .header_count = count};
    const struct record_id id = record_id_of(&m);
    const struct attempt a = {.message = &m, .order = order, .id = &id, .number = 2};
    struct strbuf lines = {0};

    add_headers(&a, &lines);
    for (size_t i = 0; i < lines.len; i++)
        if (lines.data[i] == '\0')
            lines.data[i] = '|';
    assert_string_equal(lines.data, expected);
    strbuf_release(&lines);
}

TEST(a_record_without_headers_gets_its_own)
{
    const struct order_facts order = {.is_json = true};

    assert_lines(&order, -1, NULL, 0,
                 HEAD("-1") "ce-source: kafka:orders|ce-type: order|" TAIL("-1"));
}

TEST(what_the_order_says_of_itself_is_taken)
{
    const struct order_facts order = {.is_json = true,
                                      .event_type = "order.paid",
                                      .correlation_id = "726dd55e-feb8-4bef-910f-5186e7aa3faf"};

    assert_lines(&order, 1795367071402, NULL, 0,
                 HEAD("1795367071402") "ce-source: kafka:orders|ce-type: order.paid|ce-time: "
                                       "2026-11-22T17:04:31.402Z|" TAIL(
                                           "1795367071402") "traceparent: "
                                                            "00-726dd55efeb84bef910f5186e7aa3faf-"
                                                            "910f5186e7aa3faf-01|");
}

TEST(the_headers_of_the_record_come_first)
{
    const struct order_facts order = {.is_json = true,
                                      .event_type = "order.paid",
                                      .correlation_id = "726dd55e-feb8-4bef-910f-5186e7aa3faf"};
    const struct header headers[] = {
        {"ce_type", "old", 3}, {"ce_type", "a b\r\nc%\"\xc3\xa9", 10}, {"ce_source", "/shop", 5},
        {"ce_id", "x", 1},     {"traceparent", "00-1-2-3", 8},
    };

    assert_lines(&order, -1, headers, 5,
                 HEAD("-1") "ce-source: /shop|ce-type: a%20b%0D%0Ac%25%22%C3%A9|" TAIL_WITH(
                     "-1", "order-event-id: x|") "traceparent: 00-1-2-3|");
}

/* Only bytes that are not JSON have it. */
TEST(a_record_has_its_own_content_type)
{
    static const char *const types[][2] = {
        {"text/plain; charset=\"iso-8859-1\"", "text/plain; charset=\"iso-8859-1\""},
        {"text/plain\r\nx: y", "application/octet-stream"},
        {"", "application/octet-stream"}};
    const struct order_facts order = {.is_json = false};
    struct message m = {.topic = "orders", .timestamp_ms = 1, .header_count = 1};
    const struct record_id id = {.text = "the/id"};
    const struct attempt a = {.message = &m, .order = &order, .id = &id, .number = 1};

    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
        const struct header own = {"content-type", types[i][0], strlen(types[i][0])};
        struct strbuf lines = {0};
        const char *line;

        m.headers = &own;
        add_headers(&a, &lines);
        line = memmem(lines.data, lines.len, "content-type: ", strlen("content-type: "));
        assert_non_null(line);
        assert_string_equal(line + strlen("content-type: "), types[i][1]);
        strbuf_release(&lines);
    }
}

TEST(a_traceparent_that_is_none_is_not_passed_on)
{
    const struct order_facts order = {.is_json = true};
    const struct header headers[] = {{"traceparent", "00-1\r\nx: y", 10}, {"ce_type", NULL, 0}};

    assert_lines(&order, -1, headers, 2,
                 HEAD("-1") "ce-source: kafka:orders|ce-type: order|" TAIL("-1"));
}

/* libcurl sends no request with more than 1 MiB of headers; servers refuse much smaller ones. */
TEST(what_is_too_large_for_a_header_is_not_passed_on)
{
    char text[1026];
    struct order_facts order = {.is_json = true, .event_type = text};
    struct header headers[] = {
        {"ce_type", text, 1025}, {"ce_source", text, 1025}, {"traceparent", text, 1025}};

    memset(text, 'a', 1025);
    text[1025] = '\0';
    assert_lines(&order, -1, headers, 3,
                 HEAD("-1") "ce-source: kafka:orders|ce-type: order|" TAIL("-1"));
    headers[0].value_len = headers[1].value_len = headers[2].value_len = 3;
    assert_lines(&order, -1, headers, 3,
                 HEAD("-1") "ce-source: aaa|ce-type: aaa|" TAIL("-1") "traceparent: aaa|");
}

/* A deletion has no body that says of what. */
TEST(key_and_headers_of_the_record_arrive_and_replace_no_other)
{
    const struct order_facts order = {.is_json = true};
    const struct header headers[] = {{"ce_subject", "orders/77", 9}, {"traceparent", "00-1", 4},
                                     {"tracestate", "a=1, b=2", 8},  {"tenant", "us", 2},
                                     {"host", "x\r\ny: z", 7},       {"none", NULL, 0},
                                     {"x_\xc3\xa9:", "\xff", 1},     {"tenant", "eu", 2}};
    const struct message m = {.topic = "orders",
                              .timestamp_ms = -1,
                              .key = "{\"id\": 7}",
                              .key_len = 9,
                              .headers = headers,
                              .header_count = sizeof(headers) / sizeof(headers[0])};
    const struct record_id id = record_id_of(&m);
    const struct attempt a = {.message = &m, .order = &order, .id = &id, .number = 1};
    struct strbuf lines = {0};
    size_t begin;

    add_headers(&a, &lines);
    for (size_t i = 0; i < lines.len; i++)
        if (lines.data[i] == '\0')
            lines.data[i] = '|';
    assert_non_null(strstr(lines.data, "order-attempt: 1|"));
    begin = (size_t)(strstr(lines.data, "order-attempt: 1|") - lines.data);
    assert_string_equal(lines.data + begin,
                        "order-attempt: 1|order-key: {%22id%22:%207}|ce-subject: orders/77|"
                        "traceparent: 00-1|tracestate: a=1, b=2|order-header-tenant: eu|"
                        "order-header-x----: %FF|order-header-host: x%0D%0Ay:%20z|");
    strbuf_release(&lines);
}

/* Room for the lines is reserved, and for one more with the token. */
TEST(a_request_has_no_more_lines_than_there_is_room_for)
{
    enum { COUNT = 100000 };
    const struct order_facts order = {.is_json = true, .event_type = "order.paid"};
    static char names[COUNT][4];
    static struct header headers[COUNT + 6] = {{"ce_type", "t", 1},      {"ce_source", "s", 1},
                                               {"ce_id", "x", 1},        {"ce_subject", "y", 1},
                                               {"traceparent", "00", 2}, {"tracestate", "a=1", 3}};
    struct message m = {.topic = "orders",
                        .timestamp_ms = 1,
                        .key = "k",
                        .key_len = 1,
                        .headers = headers,
                        .header_count = COUNT + 6};
    const struct record_id id = record_id_of(&m);
    const struct attempt a = {.message = &m, .order = &order, .id = &id, .number = 1};
    struct strbuf lines = {0};
    LOCAL_STRBUF settings = {0};
    size_t count = 0;

    for (size_t i = 0; i < COUNT; i++) {
        for (size_t k = 0, n = i; k < 3; k++, n /= 60)
            names[i][k] = (char)('A' + n % 60);
        headers[6 + i] = (struct header){names[i], "1", 1};
    }
    add_headers(&a, &lines);
    for (size_t i = 0; i < lines.len; i++)
        count += lines.data[i] == '\0';
    assert_in_range(count, 100, HTTP_REQUEST_MAX_LINES);
    assert_in_range(lines.len, 4096, 5120);
    lines.len = count = 0;
    m.header_count = 6;
    for (int i = 0; i < HEADER_LIST_MAX; i++)
        strbuf_addf(&settings, "%sh%d: 1", i ? "," : "", i);
    http_request_common_headers(settings.data, &lines);
    add_headers(&a, &lines);
    for (size_t i = 0; i < lines.len; i++)
        count += lines.data[i] == '\0';
    assert_int_equal(count, HTTP_REQUEST_MAX_LINES - HTTP_OTHERS_MAX_BYTES / 16);
    strbuf_release(&lines);
}

TEST(the_time_of_an_event_is_passed_like_other_headers)
{
    const struct order_facts order = {.is_json = true};
    const struct header time = {"ce_time", "2026-05-04T12:00:00Z", 20};

    assert_lines(&order, -1, &time, 1,
                 HEAD("-1") "ce-source: kafka:orders|ce-type: order|" TAIL(
                     "-1") "order-header-ce-time: 2026-05-04T12:00:00Z|");
}

TEST(headers_arrive_up_to_4_kib_the_short_ones_first_and_the_others_are_named)
{
    static const struct {
        size_t size;
        char letter;
        const char *name, *left_out;
    } cases[] = {
        {1500, 'a', "token", ""},      {4040, 'a', "token", ""},
        {4070, 'a', "token", "token"}, {1340, '%', "token", ""},
        {1400, '%', "token", "token"}, {1025, 'a', "ce_subject", "ce_subject"},
    };
    static char value[5000];
    const struct order_facts order = {.is_json = true};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct header headers[] = {{"tenant", "eu", 2},
                                         {cases[i].name, value, cases[i].size}};
        const struct message m = {.topic = "orders", .headers = headers, .header_count = 2};
        const struct record_id id = record_id_of(&m);
        LOCAL_STRBUF lines = {0};

        memset(value, cases[i].letter, sizeof(value));
        add_headers(&(struct attempt){.message = &m, .order = &order, .id = &id}, &lines);
        assert_string_equal(left_out, cases[i].left_out);
        assert_non_null(memmem(lines.data, lines.len, "order-header-tenant: eu", 23));
        assert_int_equal(lines.len > cases[i].size, !*left_out);
    }
}
