#include "base/words.h"

#include "base/strbuf.h"
#include "support/test.h"

TEST(a_name_is_split_at_capitals_and_at_what_is_not_allowed_in_a_word)
{
    static const struct {
        const char *name;
        unsigned allowed;
        const char *words;
    } cases[] = {
        {"/customerId", 0, "customer Id "},
        {"__ORDER-events..", 0, "ORDER events "},
        {"orderIDs", 0, "order IDs "},
        {"line1.v2", 0, "line v "},
        {"line1.v2", WORDS_DIGITS, "line1 v2 "},
        {"aufträge", 0, "auftr ge "},
        {"aufträge", WORDS_NON_ASCII, "aufträge "},
        {"-", WORDS_DIGITS | WORDS_NON_ASCII, ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LOCAL_STRBUF words = {0};
        const char *rest = cases[i].name, *word;
        size_t len;

        while (words_next(&rest, cases[i].allowed, &word, &len))
            strbuf_addf(&words, "%.*s ", (int)len, word);
        assert_string_equal(strbuf_text(&words), cases[i].words);
    }
}
