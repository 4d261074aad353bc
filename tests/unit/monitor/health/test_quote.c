#include "monitor/health/quote.h"

#include "support/test.h"

TEST(a_quote_has_the_first_line_without_addresses)
{
    static const char *const cases[][2] = {
        {"not unique\nKey (name)=(A. Name) exists", "not unique"},
        {"\r\nnot unique\r\nmore", " not unique"},
        {"answered 500: {\"e\":\"not unique\\nA. Name\"}", "answered 500: {\"e\":\"not unique"},
        {"answered 500: not unique DETAIL: Key (name)=(A. Name)", "answered 500: not unique"},
        {"answered 503: no mailbox <a.b@mail.test>, nor (c@d).",
         "answered 503: no mailbox <#>, nor (#)."},
        {"command ended with exit status 1: KeyError: 'a@b'", "KeyError: '#' (exit status 1)"},
        {"@name waits behind orders/3 @17", "# waits behind orders/3 @17"},
        {"", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF quote = {0};

        quote_add(&quote, cases[i][0]);
        assert_string_equal(strbuf_text(&quote), cases[i][1]);
    }
}
