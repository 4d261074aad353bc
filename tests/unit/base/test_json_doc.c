#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cjson/cJSON.h>

#include "base/json_doc.h"
#include "base/mem.h"
#include "base/strbuf.h"
#include "support/test.h"

TEST(exactly_one_value_is_read)
{
    static const char *const good[] = {"{}", " [1,{\"a\":null}] \r\n\t", "17", "\"x\""};
    static const char *const bad[] = {"",     " ",   "{",         "{} {}", "{}x",
                                      "[1,]", "nul", "{\"a\" 1}", "{}}"};

    for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
        struct cJSON *doc = json_doc_read(good[i], strlen(good[i]));

        assert_non_null(doc);
        cJSON_Delete(doc);
    }
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_null(json_doc_read(bad[i], strlen(bad[i])));
    assert_null(json_doc_read("{}\0", 3));
}

TEST(a_text_of_brackets_is_refused_and_not_followed_down)
{
    size_t len = (size_t)1 << 20;
    char *text = mem_alloc(len + 1);

    memset(text, '[', len);
    assert_null(json_doc_read(text, len));
    free(text);
}

TEST(only_integers_that_are_exact_are_integers)
{
    static const struct {
        const char *text;
        int64_t value;
    } cases[] = {
        {"0", 0},
        {"-17", -17},
        {"1e3", 1000},
        {"9007199254740991", INT64_C(9007199254740991)},
        {"-9007199254740991", -INT64_C(9007199254740991)},
        {"9007199254740992", -99},
        {"9007199254740993", -99},
        {"1e300", -99},
        {"0.5", -99},
        {"\"1\"", -99},
        {"null", -99},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct cJSON *doc = json_doc_read(cases[i].text, strlen(cases[i].text));

        assert_non_null(doc);
        assert_int_equal(json_doc_integer(doc, -99), cases[i].value);
        cJSON_Delete(doc);
    }
    assert_int_equal(json_doc_integer(NULL, -99), -99);
}
