#include "tracker/preflight/body_sample.h"

#include "support/test.h"

#define ORDER \
    "{\"id\":\"A-1\",\"status\":\"paid\",\"name\":\"Ann Lee\",\"mail\":\"ann@example.com\"}"

static const struct order_facts order = {
    .id = "A-1", .status = "paid", .body = ORDER, .body_len = sizeof(ORDER) - 1};
static const struct body_source source = {"\"Draft order\", \"to=\\(.mail)&ref=\\(.id)\"", &order};

TEST(a_sample_has_no_text_of_the_customer_even_if_the_filter_has_changed_it)
{
    static const char *const cases[][2] = {
        {ORDER, "{\"id\":\"A-1\",\"status\":\"paid\",\"name\":\"#\",\"mail\":\"#\"}"},
        {"[\"ANN@EX\",\"Draft order\",\"\",1.50,null,{}]",
         "[\"#\",\"Draft order\",\"\",1.50,null,{}]"},
        {"{\"ann@example.com\":\"A-1 to Ann\"}", "{\"#\":\"A-1 to #\"}"},
        {"to=ann%40example.com&ref=A-1", "to=#&ref=A-1"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF body = {0}, shown = {0};

        strbuf_adds(&body, cases[i][0]);
        body_sample_add(&shown, &body, source);
        assert_string_equal(shown.data, cases[i][1]);
    }
}

TEST(an_error_has_no_value_of_the_order)
{
    static const char *const cases[][2] = {
        {"cannot iterate over: string (\"ann@exa ...\")", "cannot iterate over: string #"},
        {"no account for Ann Lee in A-1", "no account for # in A-1"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF shown = {0};

        body_sample_add_error(&shown, cases[i][0], source);
        assert_string_equal(shown.data, cases[i][1]);
    }
}
