#include <string.h>

#include "base/strbuf.h"
#include "record/filters/order_names.h"
#include "story/line_fields.h"
#include "support/test.h"

#define FIELDS "E-mail = customer.email, Parcel number=$.parcels[1].code, E-mail=header:to"

static struct line_fields read_from(const char *members)
{
    LOCAL_STRBUF text = {0};
    struct field_list fields;
    struct journal_line line;
    struct line_fields found;

    strbuf_addf(&text,
                "{\"timestamp\":\"2026-12-20T22:00:00.000Z\",\"event_type\":\"message.received\","
                "\"kafka_partition\":0,\"kafka_offset\":1%s}",
                members);
    assert_true(field_list_parse(&fields, FIELDS));
    assert_int_equal(journal_line_parse(&line, text.data, text.len), 0);
    line_fields_read(&found, &fields, &line);
    return found;
}

TEST(values_come_from_the_decoded_order_or_from_the_message)
{
    static const struct {
        const char *members, *email, *parcel;
    } cases[] = {
        {",\"order_full\":{\"customer\":{\"email\":\" a@b \"},\"parcels\":[{},{\"code\":17}]}",
         "a@b", "17"},
        {",\"raw_message\":\"{\\\"customer\\\": {\\\"email\\\": \\\"\\\\u00e4@b\\\"}}\"",
         "\u00e4@b", ""},
        {",\"order_full\":{\"customer\":{\"email\":{\"a\":1}},\"parcels\":\"none\"}", "", ""},
        {",\"order_full\":{\"customer\":\"{\\\"email\\\":\\\"in@string\\\"}\"}", "in@string", ""},
        {",\"raw_message\":\"AAEC\",\"raw_encoding\":\"base64\"", "", ""},
        {",\"raw_message\":\"\"", "", ""},
        {",\"order_fields\":{\"header:to\":\"h@b\",\"parcels.1.code\":4}", "h@b", "4"},
        {",\"order_fields\":{\"header:to\":\"h@b\"},\"order_full\":{\"customer\":{\"email\":\"a@"
         "b\"}}",
         "a@b", ""},
        {"", "", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct line_fields found = read_from(cases[i].members);

        assert_string_equal(found.values[*found.values[0] ? 0 : 2], cases[i].email);
        assert_string_equal(found.values[1], cases[i].parcel);
    }
}

TEST(each_field_needs_a_name_and_a_path)
{
    static const char *const wrong[] = {
        "customer.email",
        "=a",
        "a=",
        "a=b..c",
        "a=b,,c=d",
        "a=a,b=b,c=c,d=d,e=e,f=f,g=g,h=h,i=i,j=j,k=k,l=l,m=m,n=n,o=o,p=p,q=q"};
    struct field_list fields;

    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_false(field_list_parse(&fields, wrong[i]));
    assert_true(field_list_parse(&fields, FIELDS));
    assert_int_equal(fields.count, 2);
    assert_string_equal(fields.items[0].name, "E-mail");
    assert_string_equal(fields.items[1].name, "Parcel number");
}

static void assert_values(const char *setting, const char *members, const char *expected)
{
    LOCAL_STRBUF text = {0}, names = {0}, values = {0};
    struct field_list fields;
    struct journal_line line;

    strbuf_addf(&text,
                "{\"timestamp\":\"2026-12-20T22:00:00.000Z\",\"event_type\":\"message.received\","
                "\"kafka_partition\":0,\"kafka_offset\":1,%s}",
                members);
    assert_true(field_list_parse(&fields, setting));
    assert_int_equal(journal_line_parse(&line, text.data, text.len), 0);
    line_fields_add_names(&names, &fields, &line);
    order_names_join(names.data, NAME_FIELD, &values);
    assert_string_equal(strbuf_text(&values), expected);
}

TEST(a_path_takes_each_element_of_an_array_up_to_the_limit)
{
    LOCAL_STRBUF many = {0}, expected = {0};

    assert_values("A=a[*].b[*], B=a.0.c",
                  "\"order_full\":{\"a\":[{\"b\":[1,2],\"c\":9},7,{\"b\":[{},\"x\",1]}]}",
                  "1, 2, x");
    assert_values("A=a[*].b", "\"order_fields\":{\"a.*.b\":[1,\"x\"]}", "1, x");
    assert_values("A=a.*", "\"order_full\":{\"a\":{\"b\":1,\"*\":2}}", "2");
    strbuf_adds(&many, "\"order_full\":{\"a\":[");
    for (int i = 0; i < FIELD_VALUES_MAX; i++)
        strbuf_addf(&expected, "%s%d", i > 0 ? ", " : "", i);
    strbuf_addf(&many, "%s,1000]}", expected.data);
    assert_values("A=a[*]", many.data, expected.data);
}
