#include "history/summary/culprit.h"

#include "monitor/report/overview_report.h"
#include "monitor/report/refused_list.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

#define CURRENCY      "currency # is not configured"
#define MESSAGE(text) "answered 422: {\"message\":\"" text "\"}"
#define IN_CHF        .summary = CURRENCY, .error = MESSAGE("currency CHF is not configured")
#define IN_NOK        .summary = CURRENCY, .error = MESSAGE("currency NOK is not configured")

/* Returns the title of three customers' failures, of which the last has the other error. */
static const char *title_of(const char *text, const char *error, const char *other)
{
    struct culprit c = {.text = text};
    struct arena arena = {0};
    const char *title;

    culprit_add_customer(&c, "anna");
    culprit_add_customer(&c, "ben");
    culprit_add_customer(&c, "carl");
    if (culprit_add(&c, (struct culprit_sample){error, true}) && other)
        culprit_add(&c, (struct culprit_sample){other, true});
    title = culprit_finish(&c, &arena);
    strbuf_reset(&tracked.answer);
    strbuf_adds(&tracked.answer, title ? title : text);
    arena_release(&arena);
    return tracked.answer.data;
}

TEST(a_value_is_found_in_each_kind_of_answer)
{
    static const char *const cases[][3] = {
        {"# is unknown", MESSAGE("CHF is unknown"), "CHF is unknown"},
        {"# is unknown", "answered 422: CHF is unknown", "CHF is unknown"},
        {"# is unknown", "answered 200 (header order-result: reject): CHF is unknown",
         "CHF is unknown"},
        {"no carrier #", MESSAGE("no carrier Swiss Post"), "no carrier Swiss Post"},
        {"no host #.", MESSAGE("no host pay.example."), "no host pay.example."},
        {"no zone \"#\"", MESSAGE("no zone \\\"Z\\u00fcrich\\\""), "no zone \"Zürich\""},
        {"no zone #", MESSAGE("no\\n  zone Bern\\u001b"), "no zone Bern?"},
        {"no zone #", "answered 422: <error><text>no zone Bern</text></error>", "no zone Bern"},
        {"no zone #", "answered 422: [E1] no zone Bern", "no zone Bern"},
        {"no zone #", "answered 422: {\"path\":\"C:\\\\\",\"msg\":\"no zone Bern\"}",
         "no zone Bern"},
        {"items has no #", MESSAGE("items[2] has no Lamp"), "items has no Lamp"},
        {"#: no zone #", "answered 422: {\"field\":\"city\",\"msg\":\"no zone Bern\",\"input\":\"B",
         "#: no zone Bern"},
        {"rule #7 forbids #", MESSAGE("rule #7 forbids CHF"), "rule #7 forbids CHF"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(title_of(cases[i][0], cases[i][1], NULL), cases[i][2]);
}

TEST(a_single_failure_shows_the_values_that_its_error_has)
{
    static const char *const cases[][3] = {
        {"# is down", MESSAGE("Sunpay is down"), "Sunpay is down"},
        {"# is down", MESSAGE("something else"), "# is down"},
        {"# is down", NULL, "# is down"},
        {"rule #7: rule #8", "rule #7: rule #8", "rule #7: rule #8"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF title = {0};

        culprit_unmask(cases[i][0], cases[i][1], &title);
        assert_string_equal(title.data, cases[i][2]);
    }
}

TEST(a_value_that_the_error_does_not_show_for_certain_stays_hidden)
{
    static const char *const cases[][2] = {
        {"no zone #", "answered 422: {\"message\":\"no zone Be"},
        {"no zone #", "answered 422: {\"message\":\"no zone Bern\\"},
        {"no zone #", "answered 422"},
        {"no zone #", MESSAGE("no zone ")},
        {"#", MESSAGE("Bern")},
        {"city: #", MESSAGE("Bern")},
        {"# not found",
         "answered 404: {\"title\":\"Page not found\",\"detail\":\"CHF not found\"}"},
        {"no # here",
         MESSAGE("no aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
                 "aaaaaaaaaaaaaaa here")},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(title_of(cases[i][0], cases[i][1], NULL), cases[i][0]);
}

TEST(each_sign_is_judged_by_itself_and_by_all_failures)
{
    assert_string_equal(title_of("# cannot pay in #", MESSAGE("Anna cannot pay in CHF"),
                                 MESSAGE("Ben cannot pay in CHF")),
                        "# cannot pay in CHF");
    assert_string_equal(title_of("no zone #", MESSAGE("no zone Bern"), "answered 422: {\"mess"),
                        "no zone #");
}

/* ---- in the inbox ---- */

static const char *causes(bool as_json)
{
    refused_list_causes(&tracked_take()->inbox, NULL, true, tracked_utc, as_json, &tracked.answer);
    return tracked.answer.data;
}

TEST(a_title_names_what_three_customers_share_until_another_value_comes)
{
    EVENT("A", "paid", IN_CHF, .customer = "anna");
    EVENT("B", "paid", IN_CHF, .customer = "Anna");
    EVENT("C", "paid", IN_CHF, .customer = "ben");
    EVENT("D", "paid", IN_CHF);
    assert_has(causes(false), "4 open at billing: " CURRENCY "\n");
    EVENT("E", "paid", IN_CHF, .customer = "carl");
    assert_has(causes(false), "5 open at billing: currency CHF is not configured\n");
    assert_lacks(causes(false), "stands for");
    EVENT("F", "paid", IN_NOK, .customer = "dora");
    assert_has(causes(false), "6 open at billing: " CURRENCY "\n");
    assert_has(causes(false), "stands for");
}

TEST(commands_and_the_texts_of_alarms_keep_the_sign_and_the_page_gets_both)
{
    const struct inbox *box;

    EVENT("A", "paid", IN_CHF, .customer = "anna");
    EVENT("B", "paid", IN_CHF, .customer = "ben");
    EVENT("C", "paid", IN_CHF, .customer = "carl");
    assert_has(causes(false), "--dismiss --summary '" CURRENCY "' --response 422\n");
    assert_lacks(causes(true), "title");
    box = &tracked_take()->inbox;
    assert_string_equal(box->entries[0].masked, CURRENCY);
    overview_report_causes(box, 0, &tracked.answer);
    assert_has(tracked.answer.data, "\"cause\":\"" CURRENCY "\"");
    assert_has(tracked.answer.data,
               "\"title\":\"currency CHF is not configured\",\"varies\":false");
}

TEST(similar_causes_show_the_quoted_value_that_does_not_vary)
{
    EVENT("A", "paid", .error = "no zone for 'Lyon' in 'France'", .customer = "anna");
    EVENT("B", "paid", .error = "no zone for 'Nice' in 'France'", .customer = "ben");
    EVENT("C", "paid", .error = "no zone for 'Metz' in 'France'", .customer = "carl");
    EVENT("D", "paid", .error = "no zone for 'Caen' in 'France'", .customer = "dora");
    EVENT("E", "paid", .error = "no zone for 'Pau' in 'France'", .customer = "emil");
    assert_has(causes(false), "5 open at billing: no zone for '#' in 'France' (similar causes)\n");
    assert_has(causes(false), "stands for");
}

TEST(retrying_orders_name_their_culprit_by_the_same_rule)
{
    const int64_t until_ms = SHOP_START_MS + HOURS(1);

    EVENT("A", "paid", IN_CHF, .customer = "anna", .until_ms = until_ms);
    EVENT("B", "paid", IN_CHF, .customer = "anna", .until_ms = until_ms);
    EVENT("C", "paid", IN_CHF, .customer = "ben", .until_ms = until_ms);
    assert_has(causes(false), "3 retrying: " CURRENCY "\n");
    EVENT("D", "paid", IN_CHF, .customer = "carl", .until_ms = until_ms);
    assert_has(causes(false), "4 retrying: currency CHF is not configured\n");
    assert_lacks(causes(false), "stands for");
    EVENT("E", "paid", IN_NOK, .customer = "dora", .until_ms = until_ms);
    assert_has(causes(false), "5 retrying: " CURRENCY "\n");
}

TEST(an_example_has_the_real_value_or_else_is_the_whole_error)
{
    static const char *const cases[][3] = {
        {"no zone #", MESSAGE("no zone Bern"), "no zone Bern"},
        {"city: #", MESSAGE("Bern"), MESSAGE("Bern")},
        {"given up by hand: answered 422: city: no #", "given up by hand: " MESSAGE("no Bern"),
         "given up by hand: answered 422: city: no Bern"},
        {"the # key is broken", MESSAGE("the # key is broken"), ""},
        {"postcode: required", MESSAGE("required"), ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF example = {0};

        culprit_explain(cases[i][0], "", cases[i][0], cases[i][1], &example);
        assert_string_equal(strbuf_text(&example), cases[i][2]);
    }
}
