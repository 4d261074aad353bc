#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>

#include "record/record_id.h"
#include "support/test.h"
#include "tracker/processor/command/exchange.h"

static const char *request(struct strbuf *out, const struct message *record, bool is_compact,
                           const struct header *headers, size_t count)
{
    struct message m = *record;
    const struct order_facts order = {
        .is_json = true, .is_compact = is_compact, .body = m.value, .body_len = m.value_len};
    const struct record_id id = {.text = "the/id"};
    const struct attempt a = {.message = &m, .order = &order, .id = &id, .number = 2};

    m.headers = headers;
    m.header_count = count;
    strbuf_reset(out);
    exchange_write(&a, 5000, out);
    return strbuf_text(out);
}

TEST(a_request_is_one_line_with_the_order_in_it)
{
    const struct header headers[] = {{"traceparent", "00-1", 4},
                                     {"a\"b", "x", 1},
                                     {"twice", "1", 1},
                                     {"twice", "2", 1},
                                     {"none", NULL, 0}};
    const struct message m = {.topic = "orders",
                              .partition = 3,
                              .offset = 17,
                              .timestamp_ms = 1795367071402,
                              .key = "k\n",
                              .key_len = 2,
                              .value = "{\n \"order_id\" : \"o 1\"\n}",
                              .value_len = 23};
    struct strbuf out = {0};

    assert_string_equal(
        request(&out, &m, false, headers, 5),
        "{\"id\":\"the/id\",\"attempt\":2,\"timeout_ms\":5000,\"topic\":\"orders\","
        "\"partition\":3,\"offset\":17,\"timestamp_ms\":1795367071402,\"key\":\"k\\n\","
        "\"headers\":{\"traceparent\":\"00-1\",\"a\\\"b\":\"x\",\"twice\":\"2\",\"none\":null},"
        "\"order\":{\"order_id\":\"o 1\"}}\n");
    strbuf_release(&out);
}

/* U+0085, U+2028 and U+2029, among characters that share bytes with them. */
#define LINE_ENDS "\xc2\x85Å…\xe2\x80\xa8\xe2\x80\xa9è€"
#define ESCAPED   "\\u0085Å…\\u2028\\u2029è€"

TEST(a_request_has_no_character_at_which_a_reader_ends_a_line)
{
    static const char order[] = "{\"" LINE_ENDS "\":\"\\\\" LINE_ENDS "\"}";
    const struct header header = {LINE_ENDS, LINE_ENDS, strlen(LINE_ENDS)};
    const struct message m = {.topic = "orders",
                              .key = LINE_ENDS,
                              .key_len = strlen(LINE_ENDS),
                              .value = order,
                              .value_len = strlen(order)};
    LOCAL_STRBUF out = {0};

    for (int is_compact = 0; is_compact < 2; is_compact++)
        assert_string_equal(strstr(request(&out, &m, is_compact, &header, 1), "\"key\""),
                            "\"key\":\"" ESCAPED "\",\"headers\":{\"" ESCAPED "\":\"" ESCAPED
                            "\"},\"order\":{\"" ESCAPED "\":\"\\\\" ESCAPED "\"}}\n");
}

/* Comparing each header with all others would take many seconds. */
TEST(of_very_many_headers_the_last_of_a_name_counts)
{
    enum { COUNT = 100000, NAMES = 50000 };
    static char names[NAMES][16];
    static struct header headers[COUNT];
    const struct message m = {.topic = "orders", .timestamp_ms = -1, .value = "{}", .value_len = 2};
    struct strbuf out = {0};
    const char *text;

    for (size_t i = 0; i < COUNT; i++) {
        snprintf(names[i % NAMES], sizeof(names[0]), "name-%zu", i % NAMES);
        headers[i] = (struct header){names[i % NAMES], i < NAMES ? "1" : "2", 1};
    }
    text = request(&out, &m, true, headers, COUNT);
    assert_non_null(strstr(text, "\"headers\":{\"name-0\":\"2\",\"name-1\":\"2\","));
    assert_non_null(strstr(text, "\"name-49999\":\"2\"},\"order\""));
    assert_null(strstr(text, ":\"1\""));
    strbuf_release(&out);
}

TEST(what_is_not_utf_8_is_in_base64)
{
    const struct header headers[] = {{"text", "x", 1}, {"bytes", "\xff\xfe", 2}};
    const struct message m = {.topic = "orders",
                              .timestamp_ms = -1,
                              .key = "\xff",
                              .key_len = 1,
                              .value = "{}",
                              .value_len = 2};
    struct strbuf out = {0};

    assert_non_null(strstr(request(&out, &m, true, headers, 2),
                           "\"timestamp_ms\":null,\"key_base64\":\"/w==\",\"headers\":{\"text\":"
                           "\"x\"},\"headers_base64\":{\"bytes\":\"//4=\"},\"order\":{}}\n"));
    strbuf_release(&out);
}

TEST(answers_are_read)
{
    static const struct {
        const char *text;
        bool has_id;
        bool has_kind;
        enum result_kind kind;
        int64_t retry_after_ms;
    } cases[] = {
        {"{\"id\":\"orders/3/17\",\"result\":\"ok\"}", true, true, ATTEMPT_OK, 0},
        {"\xef\xbb\xbf{\"id\":\"orders/3/17\",\"result\":\"ok\"}", true, true, ATTEMPT_OK, 0},
        {"{\"id\":\"orders\\/3\\/17\",\"result\":\"reject\",\"error\":\"no\"}", true, true,
         ATTEMPT_REJECT, 0},
        {" {\"result\":\"retry\",\"retry_after_ms\":100,\"id\":\"orders/3/17\"} ", true, true,
         ATTEMPT_RETRY, 100},
        {"{\"id\":\"orders/3/17\",\"result\":\"retry\",\"retry_after_ms\":-5}", true, true,
         ATTEMPT_RETRY, 0},
        {"{\"id\":\"orders/3/17\",\"result\":\"retry\",\"retry_after_ms\":1e9}", true, true,
         ATTEMPT_RETRY, 1000000000},
        {"{\"id\":\"orders/3/17\",\"result\":\"retry\",\"retry_after_ms\":99999999999999999999}",
         true, true, ATTEMPT_RETRY, INT32_MAX},
        {"{\"id\":\"orders/3/17\",\"result\":\"fine\"}", true, false, ATTEMPT_OK, 0},
        {"{\"id\":\"orders/3/17\"}", true, false, ATTEMPT_OK, 0},
        {"{\"id\":\"\",\"result\":\"ok\"}", false, false, ATTEMPT_OK, 0},
        {"{\"id\":17,\"result\":\"ok\"}", false, false, ATTEMPT_OK, 0},
        {"{\"result\":\"ok\"}", false, false, ATTEMPT_OK, 0},
        {"{\"id\":\"orders/3/17\",\"result\":\"ok\"", false, false, ATTEMPT_OK, 0},
        {"[\"id\",\"orders/3/17\"]", false, false, ATTEMPT_OK, 0},
        {"[{\"id\":\"orders/3/17\",\"result\":\"ok\"}]", false, false, ATTEMPT_OK, 0},
        {"{\"id\":\"orders/3/17\",\"result\":\"ok\"} done", false, false, ATTEMPT_OK, 0},
        {"Hello", false, false, ATTEMPT_OK, 0},
        {"", false, false, ATTEMPT_OK, 0},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct exchange_answer a;

        exchange_read(&a, cases[i].text, strlen(cases[i].text));
        if (!cases[i].has_id) {
            assert_int_equal(a.id, 0);
            continue;
        }
        assert_true(a.id == exchange_id_hash("orders/3/17", 11));
        assert_int_equal(a.has_kind, cases[i].has_kind);
        assert_int_equal(a.kind, cases[i].kind);
        assert_int_equal(a.retry_after_ms, cases[i].retry_after_ms);
    }
}

/* Where the first object ends; 0: more is needed, -1: it is no JSON, or a part of a line. */
TEST(objects_may_share_a_line_span_several_or_lack_a_line_end)
{
    static const struct {
        const char *text;
        int64_t len;
    } cases[] = {
        {"{\"id\":\"}\"}", 10},
        {"{}{}\n", 2},
        {"{} \t\r\n{}", 2},
        {"{\n  \"a\": [\n    {}\n  ]\n}\n{", 23},
        {"\xef\xbb\xbf  {\"a\": \"\\\"}\"}", 17},
        {"[1, 2]\n", 6},
        {"{\"id\"", 0},
        {"{\n  \"a\": {}\n", 0},
        {"{} done\n", -1},
        {"[12:01:59] {}\n", -1},
        {"INFO {}\n", -1},
        {"{ it's 5\" wide\n}", -1},
        {"{\n{\"id\":\"x\"}\n", -1}, /* the first line is none */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_int_equal(exchange_object_len(cases[i].text, strlen(cases[i].text)), cases[i].len);
}
