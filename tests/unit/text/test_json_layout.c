#include "text/json_layout.h"

#include <string.h>

#include "support/test.h"

TEST(each_member_has_a_line_and_values_stay_as_they_are_written)
{
    static const char json[] =
        "{\"a\":[1.50, {\"b\\n\":\"x,\\\"{\"}],\"c\":{ },\"d\":[],\"e\":null}";
    LOCAL_STRBUF out = {0};

    assert_true(json_layout_add(&out, json, strlen(json), 0));
    assert_string_equal(out.data, "{\n"
                                  "  \"a\": [\n"
                                  "    1.50,\n"
                                  "    {\n"
                                  "      \"b\\n\": \"x,\\\"{\"\n"
                                  "    }\n"
                                  "  ],\n"
                                  "  \"c\": {},\n"
                                  "  \"d\": [],\n"
                                  "  \"e\": null\n"
                                  "}");
}

TEST(what_is_no_object_or_array_adds_nothing)
{
    static const char *const texts[] = {"", "17", "no", "{\"a\":1", "{\"a\":1} more", "[ERROR] x"};
    LOCAL_STRBUF out = {0};

    strbuf_adds(&out, "before");
    for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
        assert_false(json_layout_add(&out, texts[i], strlen(texts[i]), 0));
        assert_string_equal(out.data, "before");
    }
}

int main(void)
{
    return run_all_tests();
}
