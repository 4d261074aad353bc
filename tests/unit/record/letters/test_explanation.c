#include "record/letters/explanation.h"

#include "support/test.h"

TEST(words_that_follow_themselves_are_shown_once)
{
    static const char *const cases[][2] = {
        {"answered 500: Server Error (500) Server Error (500)", "answered 500: Server Error (500)"},
        {"answered 502: 502 Bad Gateway 502 Bad Gateway nginx",
         "answered 502: 502 Bad Gateway nginx"},
        {"Not Found Not Found; 3 attempts", "Not Found; 3 attempts"},
        {"no zone for Baden Baden", "no zone for Baden Baden"},
        {"line 1 line 12", "line 1 line 12"},
        {"{\"a\":\"so so so so\"}", "{\"a\":\"so so so so\"}"},
        {"", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF text = {0};

        explanation_add_once(&text, cases[i][0]);
        assert_string_equal(strbuf_text(&text), cases[i][1]);
    }
}
