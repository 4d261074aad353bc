#include <stdio.h>
#include <string.h>

#include "order/detect/order_detect.h"
#include "order/order_format.h"
#include "support/test.h"

TEST(money_is_a_total_with_its_currency)
{
    static const struct {
        const char *members, *expected;
    } cases[] = {
        {"\"currencyCode\":\"EUR\",\"units\":\"59\",\"nanos\":900000000", "59.90 EUR"},
        {"\"currency_code\":\"EUR\",\"units\":59", "59.00 EUR"},
        {"\"currencyCode\":\"USD\",\"nanos\":-5000000", "-0.005 USD"},
        {"\"currencyCode\":\"JPY\",\"units\":\"100\",\"nanos\":0", "100 JPY"},
        {"\"currencyCode\":\"\",\"units\":\"-9223372036854775807\",\"nanos\":-999999999",
         "-9223372036854775807.999999999 -"},
        {"\"currencyCode\":\"EUR\",\"units\":\"1\",\"nanos\":-1", "- -"},
        {"\"currencyCode\":\"EUR\",\"nanos\":1000000000", "- -"},
        {"\"currencyCode\":\"EUR\"", "- -"},
        {"\"units\":3,\"weight\":12", "- -"},
        {"\"units\":null", "- -"},
    };
    static const char *const paths[ORDER_PATH_COUNT] = {"", "", "", "", "total", ""};
    const struct order_format format = order_format_make(ORDER_JSON, paths);
    struct arena arena = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char value[200], seen[100];
        struct message m = {.value = value};
        struct order_facts facts;

        m.value_len = (size_t)snprintf(value, sizeof(value), "{\"total\":{%s}}", cases[i].members);
        format.read(&format, &m, &arena, &facts, NULL);
        snprintf(seen, sizeof(seen), "%s %s", facts.total ? facts.total : "-",
                 facts.currency ? facts.currency : "-");
        assert_string_equal(seen, cases[i].expected);
    }
    arena_release(&arena);
}

TEST(money_is_proposed_as_the_total)
{
    static const char value[] = "{\"orderId\":\"A-1\",\"total\":{\"currencyCode\":\"EUR\","
                                "\"units\":\"59\",\"nanos\":900000000}}";
    struct order_detect *d = order_detect_new();
    struct order_guess guess;

    order_detect_add(d, &(struct message){.value = value, .value_len = sizeof(value) - 1});
    order_detect_guess(d, NULL, &guess);
    assert_string_equal(guess.paths[ORDER_PATH_TOTAL], "/total");
    assert_string_equal(guess.examples[ORDER_PATH_TOTAL], "59.90");
    order_detect_free(d);
}
