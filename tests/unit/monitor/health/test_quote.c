#include "monitor/health/quote.h"

#include "support/test.h"
#include "text/format.h"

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
        LOCAL_STRBUF text = {0};
        LOCAL_QUOTE quote = {0};

        quote_add(&text, NULL, cases[i][0], &quote);
        assert_string_equal(strbuf_text(&quote.words), cases[i][1]);
    }
}

TEST(a_text_has_only_our_own_words_until_the_quote_is_filled_in)
{
    static const struct {
        const char *known, *error, *own;
    } cases[] = {
        {NULL, "answered 422: Mrs Doe", "HTTP status 422"},
        {NULL, "Mrs Doe: answered 422", "an error that only the monitor shows"},
        {"it is late", "Mrs Doe", "it is late"},
        {"it is late", "answered 504: Mrs Doe", "it is late (HTTP status 504)"},
        {"it is late", "", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF part = {0}, text = {0}, filled = {0};
        LOCAL_QUOTE quote = {0};

        strbuf_adds(&part, "(");
        quote_add(&part, cases[i].known, cases[i].error, &quote);
        strbuf_adds(&text, "why ");
        quote_append(&text, part.data, &quote);
        strbuf_adds(&text, ")");
        quote_fill(text.data, &quote, &filled);
        assert_string_equal(text.data, format_text("why (%s)", cases[i].own).text);
        assert_string_equal(filled.data, format_text("why (%s)", cases[i].error).text);
    }
}
