#include "tracker/processor/http/http_path.h"

#include <string.h>

#include "support/test.h"

/* Returns the path of an order with the key "K 1", or the error. */
static const char *fill(const char *text, const char *json)
{
    static const char *const paths[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = "id", [ORDER_PATH_STATUS] = "status"};
    static struct err result;
    const struct order_format format = order_format_make(ORDER_JSON, paths);
    const struct message m = {
        .key = "K 1", .key_len = 3, .value = json, .value_len = json ? strlen(json) : 0};
    struct arena arena = {0};
    struct order_facts order;
    struct http_path path;
    LOCAL_STRBUF out = {0};

    format.read(&format, &m, &arena, &order, NULL);
    if (http_path_read(&path, text, &result) == 0 &&
        http_path_fill(&path, &m, &order, &out, &result) == 0)
        err_set(&result, ERR_NONE, "%s", strbuf_text(&out));
    http_path_release(&path);
    arena_release(&arena);
    return result.text;
}

TEST(each_placeholder_gets_its_value_as_text)
{
    static const char *const cases[][3] = {
        {"", "{\"id\":1}", ""},
        {"/{order_id}?as={status}", "{\"id\":7,\"status\":\"paid\"}", "/7?as=paid"},
        {"/{key}", "{\"id\":7}", "/K%201"},
        {"/{key}", NULL, "/K%201"},
        {"/{order.shop.id}/x", "{\"id\":7,\"shop\":{\"id\":3.0}}", "/3/x"},
        {"/{order./a.b/0}", "{\"id\":7,\"a.b\":[\"c\"]}", "/c"},
        {"/{order_id}", "{\"id\":\"2026/4?a=b&c#d\"}", "/2026%2F4%3Fa%3Db%26c%23d"},
        {"/{order_id}", "{\"id\":\"\\r\\nhost: x\"}", "/%0D%0Ahost%3A%20x"},
        {"/{order_id}", "{\"id\":\"%2e%2e\"}", "/%252e%252e"},
        {"/{order_id}", "{\"id\":\"a..ö{key}\"}", "/a..%C3%B6%7Bkey%7D"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(fill(cases[i][0], cases[i][1]), cases[i][2]);
}

TEST(an_unusable_value_is_an_error_that_names_its_placeholder)
{
    static const char *const values[] = {"null",  "\"\"",     "true",      "{}",         "[1]",
                                         "\".\"", "\"../x\"", "\"a/./b\"", "\"a\\\\..\""};
    LOCAL_STRBUF json = {0};

    for (size_t i = 0; i < sizeof(values) / sizeof(*values); i++) {
        strbuf_reset(&json);
        strbuf_addf(&json, "{\"id\":1,\"x\":%s}", values[i]);
        assert_non_null(strstr(fill("/{order.x}", json.data), "for {order.x}"));
    }
    strbuf_reset(&json);
    strbuf_addf(&json, "{\"id\":\"%0*d\"}", HTTP_PATH_VALUE_MAX + 1, 0);
    assert_string_equal(fill("/{order_id}", json.data), "the value for {order_id} is too long");
    assert_non_null(strstr(fill("/{order.x}", NULL), "no text or number"));
}

TEST(a_wrong_path_is_refused_with_its_cause)
{
    static const char *const cases[][2] = {
        {"orders", "must begin with"},
        {"/{orderid}", "{orderid} is not a placeholder"},
        {"/{order.}", "not a placeholder"},
        {"/{order.a,b}", "not a placeholder"},
        {"/{order_id", "has no }"},
        {"/order_id}", "has no {"},
        {"/orders/${order_id}", "without $"},
        {"/orders/:id", "without $ or :"},
        {"/a b", "as %20"},
        {"/a#b", "as %23"},
        {"/50%", "as %25"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_non_null(strstr(fill(cases[i][0], "{\"id\":1}"), cases[i][1]));
}

TEST(the_path_follows_that_of_the_url_and_so_does_the_query)
{
    static const char *const cases[][3] = {
        {"http://h", "/a", "http://h/a"},
        {"http://h/v2/", "/a", "http://h/v2/a"},
        {"http://h/v2/", "?b=1", "http://h/v2/?b=1"},
        {"http://h/v2?k=s", "/a", "http://h/v2/a?k=s"},
        {"http://h/v2/?k=s#top", "/a?b=1", "http://h/v2/a?k=s&b=1"},
        {"http://h/v2?", "/a?b=1", "http://h/v2/a?b=1"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF out = {0};

        http_path_join(cases[i][0], cases[i][1], &out);
        assert_string_equal(out.data, cases[i][2]);
    }
}
