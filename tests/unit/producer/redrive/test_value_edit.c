#include "producer/redrive/value_edit.h"

#include <string.h>

#include "support/test.h"

#define ORDER     "{\"id\":\"A\",\"n\":1}"
#define CORRECTED "{\"id\":\"A\",\"n\":2}"
#define SCHEMA_ID "\0\0\0\0\7"

static const char *const paths[ORDER_PATH_COUNT] = {[ORDER_PATH_ID] = "id"};

/* Returns the error, or "". */
static const char *correct(enum order_kind kind, const char *original, size_t len,
                           const char *saved, struct strbuf *value)
{
    const struct order_format format = order_format_make(kind, paths);
    const struct value_edit c = {&format, &(struct message){.value = original, .value_len = len}};
    LOCAL_STRBUF shown = {0};
    LOCAL_STRBUF text = {0};
    static struct err e;

    strbuf_reset(value);
    strbuf_adds(&text, saved);
    if (value_edit_begin(&c, &shown, &e) < 0 || value_edit_take(&c, &text, value, &e) < 0 ||
        value_edit_check(&c, value, &e) < 0)
        return e.text;
    assert_int_equal(*shown.data, '{');
    return "";
}

#define CORRECT(kind, original, saved) correct(kind, original, sizeof(original) - 1, saved, &value)

TEST(what_an_editor_adds_is_dropped_and_the_id_of_a_schema_is_kept)
{
    LOCAL_STRBUF value = {0};

    assert_string_equal(CORRECT(ORDER_JSON, ORDER, "\xef\xbb\xbf" CORRECTED "\r\n"), "");
    assert_string_equal(value.data, CORRECTED);
    assert_string_equal(CORRECT(ORDER_JSON, SCHEMA_ID ORDER "\n", CORRECTED), "");
    assert_memory_equal(value.data, SCHEMA_ID CORRECTED "\n", sizeof(SCHEMA_ID CORRECTED "\n"));
}

TEST(a_record_that_could_not_be_read_may_get_any_id)
{
    LOCAL_STRBUF value = {0};

    assert_string_equal(CORRECT(ORDER_JSON, "{broken", CORRECTED), "");
}

TEST(a_result_that_corrects_nothing_is_refused)
{
    static const char *const cases[][2] = {{"", "empty"},
                                           {" \n", "empty"},
                                           {"{\r\n\"id\":\"A\"}\r\n", "unchanged"},
                                           {"{\"id\":", "not a valid order"},
                                           {"{\"n\":1}", "not a valid order"},
                                           {"{\"id\":\"B\"}", "id was changed"}};
    LOCAL_STRBUF value = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_non_null(strstr(CORRECT(ORDER_JSON, "{\n\"id\":\"A\"}", cases[i][0]), cases[i][1]));
}

TEST(binary_values_cannot_be_edited)
{
    LOCAL_STRBUF value = {0};

    assert_non_null(strstr(CORRECT(ORDER_AVRO, "x", "y"), "cannot write Avro"));
    assert_non_null(strstr(CORRECT(ORDER_PROTOBUF, "x", "y"), "cannot write Protobuf"));
    assert_non_null(strstr(CORRECT(ORDER_BYTES, "x\0x", "y"), "binary"));
}
