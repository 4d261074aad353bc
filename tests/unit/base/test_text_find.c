#include <string.h>

#include "base/text_find.h"
#include "support/test.h"

TEST(a_needle_is_found_at_each_place_in_either_case_and_not_beyond_the_end)
{
    char text[80];

    for (size_t len = 5; len <= sizeof(text); len++) {
        for (size_t at = 0; at + 5 <= len; at++) {
            memset(text, 's', sizeof(text));
            memcpy(text + at, "So-1x", 5);
            assert_ptr_equal(text_find(text, len, "sO-1X", 5), text + at);
            assert_null(text_find(text, at + 4, "sO-1X", 5));
        }
    }
}

TEST(only_letters_have_another_case)
{
    static const char text[] = "a text with {braces} that is longer than sixteen bytes";

    assert_null(text_find(text, sizeof(text) - 1, "[braces]", 8));
    assert_ptr_equal(text_find(text, sizeof(text) - 1, "{", 1), strchr(text, '{'));
    assert_ptr_equal(text_find(text, sizeof(text) - 1, "", 0), text);
}
