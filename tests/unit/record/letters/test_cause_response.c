#include "record/letters/cause_response.h"

#include "support/test.h"

TEST(a_response_is_the_status_in_the_first_clause_of_an_error)
{
    static const struct {
        const char *error, *response, *filled;
    } cases[] = {
        {"answered 422", "422", "answered 422"},
        {"answered 500: {}", "500", "answered 500: {}"},
        {"answered 404: no order 7", "404", "answered 404: no order #"},
        {"answered 504; the order may be booked", "504", "answered 504; the order may be booked"},
        {"given up by hand: answered 500", "500", "given up by hand: answered 500"},
        {"answered 502: the bank answered 503", "502", "answered 502: the bank answered #"},
        {"the bank answered 503", "503", "the bank answered 503"},
        {"no: the bank answered 503", "", "no: the bank answered #"},
        {"answered 12000 times", "", "answered # times"},
        {"answered nothing", "", "answered nothing"},
        {"given up by hand", "", "given up by hand"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct response response = cause_response_of(cases[i].error);
        char key[CAUSE_SIZE], filled[CAUSE_WORDING_SIZE];

        cause_make(key, NULL, cases[i].error);
        assert_string_equal(response.text, cases[i].response);
        assert_string_equal(cause_response_fill(filled, key, response.text), cases[i].filled);
    }
}

TEST(a_user_gives_a_status_alone_or_as_our_json_has_it)
{
    assert_string_equal(cause_response_read("422").text, "422");
    assert_string_equal(cause_response_read("answered 422").text, "422");
    assert_string_equal(cause_response_read("4xx").text, "");
    assert_string_equal(cause_response_read("422,500").text, "");
    assert_string_equal(cause_response_read("").text, "");
}
