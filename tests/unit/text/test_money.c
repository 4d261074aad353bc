#include "text/money.h"

#include <math.h>

#include "monitor/report/list_report.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/search_report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

TEST(an_amount_has_a_third_decimal_only_if_it_needs_one)
{
    static const struct {
        double total;
        const char *currency, *for_people, *for_programs;
    } cases[] = {
        {12.5, "EUR", "12.50 EUR", "12.50"},   {-12.345, "EUR", "-12.345 EUR", "-12.345"},
        {12.34, "KWD", "12.340 KWD", "12.34"}, {1500, "JPY", "1500 JPY", "1500.00"},
        {12.5, "JPY", "12.5 JPY", "12.50"},    {0.1 + 0.2, "", "0.30", "0.30"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_string_equal(money_text(cases[i].total, cases[i].currency).text,
                            cases[i].for_people);
        assert_string_equal(money_digits(cases[i].total).text, cases[i].for_programs);
    }
}

TEST(a_sum_keeps_each_currency_apart_and_leaves_out_unknown_totals)
{
    struct arena arena = {0};
    struct money_sum sum = {0};
    int count = 0;

    money_sum_add(&sum, money_of(NAN, "unknown"), &arena);
    for (int i = 0; i < 3000; i++)
        money_sum_add(&sum, money_of(0.001, format_text("C%d", i % 1000).text), &arena);
    money_sum_add(&sum, money_of(0, "C7"), &arena);
    MONEY_EACH (m, &sum) {
        assert_string_equal(m->currency, format_text("C%d", count++).text);
        assert_string_equal(money_digits(money_total(m)).text, "0.003");
    }
    assert_int_equal(count, 1000);
    assert_ptr_equal(money_sum_usual(&sum), money_sum_find(&sum, "C7"));
    assert_null(money_sum_find(&sum, "unknown"));
    arena_release(&arena);
}

TEST(the_value_of_a_cause_has_every_currency)
{
    for (int i = 0; i < 12; i++)
        EVENT(format_text("SO-%d", i).text, "new", .error = "no", .total = "1",
              .currency = format_text("AA%c", 'A' + i).text);
    refused_list_causes(&tracked_take()->inbox, NULL, true, tracked_utc, false, &tracked.answer);
    for (int i = 0; i < 12; i++)
        assert_has(tracked.answer.data, format_text("1.00 AA%c", 'A' + i).text);
}

TEST(an_order_and_its_sums_keep_three_decimals_in_each_answer)
{
    static const struct field_list no_fields;
    const struct list_spec *query =
        LIST_OLDEST(10, .needs_sums = true, .selection.fields = &no_fields);
    LOCAL_STRBUF order = {0}, table = {0}, json = {0}, csv_text = {0};
    struct csv csv = csv_begin(&csv_text, true);
    const struct answers *a;
    struct order_list list;

    EVENT("A", "new", .total = "12.345", .currency = "KWD");
    search_report_object(tracked_search("A"), "", "", true, tracked.now_ms, tracked_utc, &order);
    assert_has(order.data, "\"total\":12.345,");
    a = tracked_take();
    report_orders(&a->orders, tracked.now_ms, true, &table);
    assert_has(table.data, "\"KWD\":12.345}");
    a->list(a->self, query, &list);
    list_report_json(&list, query, NULL, a, &json);
    assert_has(json.data, "\"total\":12.345}");
    assert_has(json.data, "\"total\":12.345,");
    list_report_csv(&list, query, &csv);
    assert_has(csv_text.data, "\"12,345\"");
    order_list_release(&list);
}
