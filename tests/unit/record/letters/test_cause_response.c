#include "record/letters/cause_response.h"

#include "support/test.h"

TEST(a_response_is_the_status_that_the_beginning_of_a_cause_hides)
{
    static const struct {
        const char *error, *response, *filled;
    } cases[] = {
        {"answered 422", "answered 422", "answered 422"},
        {"answered 500: {}", "answered 500", "answered 500: {}"},
        {"answered 404: no order 7", "answered 404", "answered 404: no order #"},
        {"answered 504; the order may be booked", "answered 504",
         "answered 504; the order may be booked"},
        {"given up by hand: answered 500", "answered 500", "given up by hand: answered 500"},
        {"answered 502: the bank answered 503", NULL, "answered #: the bank answered #"},
        {"the bank answered 503", NULL, "the bank answered #"},
        {"answered 12000 times", NULL, "answered # times"},
        {"answered nothing", NULL, "answered nothing"},
        {"given up by hand", NULL, "given up by hand"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        char key[CAUSE_SIZE], text[CAUSE_RESPONSE_SIZE], filled[CAUSE_WORDING_SIZE];
        const char *response;

        cause_make(key, NULL, cases[i].error);
        response = cause_response(text, key, cases[i].error);
        assert_string_equal(response ? response : "", cases[i].response ? cases[i].response : "");
        assert_string_equal(cause_response_fill(filled, key, response), cases[i].filled);
    }
}

TEST(a_summary_has_no_status_to_hide)
{
    char text[CAUSE_RESPONSE_SIZE];

    assert_null(cause_response(text, "no postcode", "answered 422: {\"error\": \"no postcode\"}"));
}
