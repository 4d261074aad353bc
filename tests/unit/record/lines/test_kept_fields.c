#include <string.h>

#include "record/lines/kept_fields.h"
#include "support/test.h"

static void assert_kept(const char *setting, bool with_value, const char *value,
                        const char *expected)
{
    const struct order_format format = order_format_make(ORDER_JSON, NULL);
    const struct header header = {"app", "2.1", 3};
    const struct message m = {
        .value = value, .value_len = strlen(value), .headers = &header, .header_count = 1};
    LOCAL_STRBUF out = {0};
    struct json_writer w = json_writer_on(&out);
    struct arena arena = {0};
    struct order_facts order;
    struct field_list fields;

    assert_true(field_list_parse(&fields, setting));
    format.read(&format, &m, &arena, &order, NULL);
    kept_fields_write(&w, NULL, &fields, with_value, &m, &order);
    assert_string_equal(strbuf_text(&out), expected);
    arena_release(&arena);
}

TEST(only_the_listed_values_are_kept_each_once_and_on_one_line)
{
    assert_kept("A=a.b, B=/a/b, C=c\", D=d, V=header:app", true,
                "{\"a\":{\"b\":\"x\\n\",\"card\":1},\"c\\\"\":[1,\n2],\"d\":null}",
                "{\"a.b\":\"x\\n\",\"c\\\"\":[1,2],\"header:app\":\"2.1\"}");
}

TEST(a_header_is_kept_beside_a_whole_value_and_for_a_broken_one)
{
    assert_kept("A=a, V=header:app", false, "{\"a\":1}", "{\"header:app\":\"2.1\"}");
    assert_kept("A=a, V=header:app", true, "{\"a\":1", "{\"header:app\":\"2.1\"}");
}

TEST(a_value_that_is_too_large_is_left_out)
{
    LOCAL_STRBUF value = {0};

    strbuf_addf(&value, "{\"a\":\"%*s\"}", KEPT_FIELD_MAX_BYTES + 1, "");
    assert_kept("A=a", true, value.data, "");
}

TEST(the_values_in_the_elements_of_arrays_are_kept_as_one_array)
{
    assert_kept("A=a[*].b[*], C=c[*].d", true,
                "{\"a\":[{\"b\":[1,null],\"x\":0},{},{\"b\":\"[\\\"2\\\"]\"}],\"c\":[]}",
                "{\"a.*.b.*\":[1,\"2\"]}");
}
