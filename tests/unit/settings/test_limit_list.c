#include "settings/limit_list.h"

#include <string.h>

#include "support/test.h"

#define HOUR INT64_C(3600000)

TEST(a_limit_may_have_a_status_before_it_and_a_kind_after_it)
{
    const struct {
        const char *text, *status, *kind;
        int64_t hours;
        bool is_working_time;
    } cases[] = {
        {"2h", "", "", 2, false},
        {"payment received  1d12h", "payment received", "", 36, false},
        {"shipped 3wd", "shipped", "", 72, true},
        {"5d for bank transfer", "", "bank transfer", 120, false},
        {"ready for pickup 2d", "ready for pickup", "", 48, false},
        {"ready for pickup 1wd  for  24h", "ready for pickup", "24h", 24, true},
        {"\u200bpaid\u00a02h\u202ffor\u00a0card", "paid", "card", 2, false},
        {"fortune 2h for forwarder", "fortune", "forwarder", 2, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const char *rest = cases[i].text;
        struct limit limit;

        assert_true(limit_list_next(&rest, &limit));
        assert_int_equal(limit.status_len, strlen(cases[i].status));
        assert_string_equal(limit.kind, cases[i].kind);
        assert_int_equal(limit.kind_len, strlen(cases[i].kind));
        assert_int_equal(limit.ms, cases[i].hours * HOUR);
        assert_int_equal(limit.is_working_time, cases[i].is_working_time);
        assert_false(limit_list_next(&rest, &limit));
    }
}

TEST(a_text_without_a_time_in_its_place_is_no_limit)
{
    const char *const texts[] = {"",      "paid",   "0wd",     "1000wd",        "wd",      "3wd2h",
                                 "1.5wd", "2h for", "2h for ", "paid for card", "for card"};
    struct limit limit;

    for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
        assert_false(limit_read(texts[i], strlen(texts[i]), &limit));
}
