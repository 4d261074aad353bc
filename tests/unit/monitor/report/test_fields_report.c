/* What scripts get of the shop's own fields. */

#include <string.h>

#include "monitor/report/list_report.h"
#include "monitor/report/search_report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

static struct field_list fields;

EACH_TEST(tracked_begin, tracked_end)

static void use_fields(const char *setting)
{
    assert_true(field_list_parse(&fields, setting));
    TRACKED_WITH(.fields = &fields);
}

static void assert_in_json(const char *typed, const char *expected)
{
    LOCAL_STRBUF json = {0};

    search_report_object(tracked_search(typed), "", "", false, tracked.now_ms, tracked_utc, &json);
    if (!strstr(json.data, expected))
        fail_msg("%s gives %s", typed, json.data);
}

TEST(each_path_of_a_repeated_name_is_searched_and_shown)
{
    static const char both[] =
        "[{\"name\":\"Mail\",\"value\":\"bill@x\"},{\"name\":\"Mail\",\"value\":\"ship@x\"}]";

    use_fields("Mail=0, Mail=1, Mail=2");
    EVENT("A", "new", .json = "[\"bill@x\",\"ship@x\",\"bill@x\"]");
    EVENT("A", "paid", .json = "[]");
    assert_in_json("A", both);
    assert_in_json("ship@x", both);
    assert_non_null(strstr(tracked_text("A", 0), "Mail bill@x, ship@x\n"));
}

TEST(each_element_of_a_list_finds_its_order_which_shows_the_latest_list)
{
    use_fields("Parcel=0[*].code");
    EVENT("A", "packed", .json = "[[{\"code\":\"p0\"}]]");
    EVENT("A", "shipped", .json = "[[{\"code\":\"p1\"},{},{\"code\":\"p2\"}]]");
    EVENT("A", "delivered", .json = "[]");
    assert_in_json("p0", "\"value\":\"p1\"},{\"name\":\"Parcel\",\"value\":\"p2\"}]");
    assert_in_json("p2", "\"id\":\"A\"");
    assert_non_null(strstr(tracked_text("A", 0), "Parcel p1, p2\n"));
}

TEST(a_listed_order_has_its_object_where_other_orders_have_a_text)
{
    use_fields("Mail=0, Address=1");
    EVENT("A", "new", .json = "[\"a@x\",{\"zip\":1}]");
    EVENT("A", "paid", .json = "[]");
    EVENT("B", "new", .json = "[\"b@x\",\"Main Street\"]");
    assert_in_json("a@x", "\"is_json\":true");
}

TEST(a_field_does_not_take_the_title_of_another_column)
{
    LOCAL_STRBUF text = {0};

    use_fields("state=0, Mail=1");
    list_report_csv(&(struct order_list){0}, &(struct list_spec){.selection.fields = &fields},
                    &(struct csv){.out = &text});
    assert_non_null(strstr(text.data, "state (field)"));
    assert_null(strstr(text.data, "Mail (field)"));
}
