#include "settings/header_list.h"

#include <stdio.h>
#include <string.h>

#include "support/test.h"

static void assert_headers(const char *list, const char *expected)
{
    LOCAL_LISTED_HEADER h = {0};
    LOCAL_STRBUF found = {0};

    assert_int_equal(header_list_check(list, NULL), 0);
    while (header_list_next(&list, &h))
        strbuf_addf(&found, "%s=%s|", h.name.data, h.value.data);
    assert_string_equal(strbuf_text(&found), expected);
}

TEST(a_comma_begins_a_header_only_before_a_name_and_a_colon)
{
    assert_headers("", "");
    assert_headers("a:1,b : 2 ,\u00a0c:\u00a03", "a=1|b=2|c=3|");
    assert_headers("Accept: text/csv, */*;q=0.1, b: 2", "Accept=text/csv, */*;q=0.1|b=2|");
    assert_headers("a: http://b, https://c:80", "a=http://b, https://c:80|");
    assert_headers("a: ${env:A},${env:B}", "a=${env:A},${env:B}|");
    assert_headers("tags: env:prod\\,team:shop, b: c\\d", "tags=env:prod,team:shop|b=c\\d|");
}

TEST(an_added_value_is_read_as_it_was)
{
    LOCAL_STRBUF list = {0};

    assert_int_equal(header_list_add(&list, "a", "1, b: 2", NULL), 0);
    assert_int_equal(header_list_add(&list, "c", "3\\,d:4\\", NULL), 0);
    assert_int_equal(header_list_add_line(&list, "e: 5,f:6,", NULL), 0);
    assert_int_equal(header_list_add(&list, "g", "7", NULL), 0);
    assert_headers(list.data, "a=1, b: 2|c=3\\,d:4\\|e=5,f:6,|g=7|");
}

TEST(a_header_that_cannot_be_sent_is_refused_without_its_value)
{
    static const char *const cases[][2] = {
        {"s3cret", "header 1 has no valid name"},
        {"x-api-key=s3cret", "header 1 has no valid name"},
        {"api key: s3cret", "header 1 has no valid name"},
        {"a: 1, s3cret:", "header 2 has no value"},
        {"a: s3cret\r\nb: 2", "a: the value has a line break"},
        {"a: s3cret\n", "a: the value has a line break"},
        {"a: s3cret,\nb: 2", "a: the value has a line break"},
        {"a: s3cret\xff", "a: the value is not valid UTF-8"},
        {"a: s3cret, A: s3cret", "A: given twice"},
        {"Content-Length: s3cret", "Content-Length: belongs to the protocol"},
        {"content-type:", "header 1 has no value"},
        {"idempotency-key:, Idempotency-Key:", "Idempotency-Key: given twice"},
        {"IDEMPOTENCY-KEY: s3cret", "IDEMPOTENCY-KEY: belongs to the protocol"},
        {"Order-Attempt: s3cret", "Order-Attempt: belongs to the protocol"},
        {"ce-id: s3cret", "ce-id: belongs to the protocol"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct err e = {0};

        assert_int_equal(header_list_check(cases[i][0], &e), -1);
        assert_ptr_equal(strstr(e.text, cases[i][1]), e.text);
        assert_null(strstr(e.text, "s3cret"));
    }
}

TEST(a_list_has_limits)
{
    LOCAL_STRBUF list = {0}, value = {0};
    char name[16];

    for (int i = 0; i <= HEADER_LIST_MAX; i++) {
        snprintf(name, sizeof(name), "h%d", i);
        assert_int_equal(header_list_add(&list, name, "1", NULL), i < HEADER_LIST_MAX ? 0 : -1);
    }
    strbuf_reset(&list);
    strbuf_addf(&value, "%0*d", HEADER_LIST_MAX_BYTES / 2, 0);
    assert_int_equal(header_list_add(&list, "a", value.data, NULL), 0);
    assert_int_equal(header_list_add(&list, "b", value.data, NULL), -1);
}
