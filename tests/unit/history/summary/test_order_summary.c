#include "history/summary/order_summary.h"

#include <locale.h>

#include "history/summary/overdue.h"
#include "monitor/report/report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

static const struct order_summary *take(void)
{
    return &tracked_take()->orders;
}

static const char *report(bool as_json)
{
    report_orders(take(), tracked.now_ms, as_json, &tracked.answer);
    return tracked.answer.data;
}

static const struct order_step *step(const char *from, const char *to)
{
    const struct order_summary *r = take();

    return &r->steps[tracked_status(from) - r->statuses][tracked_status(to) - r->statuses];
}

TEST(an_order_counts_once_in_the_status_of_its_latest_event)
{
    EVENT("a", "CREATED", AGO(HOURS(3)), .total = "10");
    EVENT("b", "CREATED", AGO(HOURS(1)), .total = "5");
    EVENT("c", "CREATED", AGO(HOURS(30)), .total = "7");
    assert_int_equal(tracked_status("CREATED")->today, 2);
    EVENT("a", "PAID", AGO(HOURS(2)), .total = "12");
    EVENT("c", "DELIVERED", AGO(MINUTES(1)));
    assert_int_equal(take()->open, 2);
    assert_int_equal(take()->done, 1);
    assert_float_equal(money_total(money_sum_first(&take()->open_value)), 17, 0);
    assert_int_equal(tracked_status("PAID")->oldest_since_ms, AGO(HOURS(2)));
    assert_float_equal(money_total(money_sum_first(&tracked_status("DELIVERED")->value)), 7, 0);
    assert_int_equal(tracked_status("CREATED")->orders, 1);
    assert_int_equal(tracked_status("CREATED")->usual.sample.orders, 2);
    assert_int_equal(step("CREATED", "PAID")->count, 1);
    assert_has(report(true), "\"oldest_id\":\"a\"");
    assert_lacks(report(true), "\"oldest_id\":\"c\"");
}

TEST(the_oldest_of_a_batch_is_its_first_id_while_orders_leave_and_join_it)
{
    for (int i = 0; i < 150; i++)
        EVENT(format_text("b%03d", i).text, "CREATED", AGO(HOURS(3)));
    assert_string_equal(tracked_status("CREATED")->oldest_id, "b000");
    assert_string_equal(tracked_status("CREATED")->oldest_id, "b000");
    EVENT("b000", "PAID");
    assert_string_equal(tracked_status("CREATED")->oldest_id, "b001");
    EVENT("b149", "PAID");
    EVENT("a", "CREATED", AGO(HOURS(3))); /* b001 is still there */
    assert_string_equal(tracked_status("CREATED")->oldest_id, "a");
}

TEST(the_oldest_of_a_batch_changes_when_as_many_orders_join_it_as_leave_it)
{
    EVENT("a", "PAID", AGO(HOURS(3)));
    EVENT("x", "CREATED", AGO(HOURS(4)));
    EVENT("y", "CREATED", AGO(HOURS(4)));
    for (int i = 0; i < 150; i++)
        EVENT(format_text("b%03d", i).text, "PAID", AGO(HOURS(3)));
    assert_string_equal(tracked_status("PAID")->oldest_id, "a");
    EVENT("a", "SHIPPED");
    EVENT("b000", "SHIPPED");
    EVENT("x", "PAID", AGO(HOURS(3)));
    EVENT("y", "PAID", AGO(HOURS(3)));
    assert_string_equal(tracked_status("PAID")->oldest_id, "b001");
}

TEST(statuses_are_in_the_order_in_which_orders_reach_them)
{
    static const char *const names[] = {"CREATED", "PAID", "PACKED", "SHIPPED"};

    EVENT("late", "PACKED");
    for (int i = 0; i < 10; i++)
        EVENT(format_text("%d", i % 3).text, names[i / 3]);
    for (int i = 0; i < 4; i++)
        assert_string_equal(take()->statuses[take()->shown[i]].name, names[i]);
}

TEST(each_step_of_a_long_life_counts)
{
    for (int i = 0; i < 601; i++)
        EVENT("a", i % 2 ? "HANDED ON" : "ASSESSED");
    assert_int_equal(step("ASSESSED", "HANDED ON")->count, 300);
    assert_int_equal(step("HANDED ON", "ASSESSED")->count, 300);
}

TEST(an_order_is_new_once_at_its_first_event_even_if_that_is_read_last)
{
    const int64_t *hour_ago = &take()->arrivals[ARRIVAL_PERIODS - 1 - 4];

    EVENT("1", "paid", AGO(HOURS(1)));
    take();
    assert_int_equal(*hour_ago, 1);
    EVENT("1", "cancelled", AGO(MINUTES(59)));
    EVENT("1", "created", AGO(HOURS(3)), .partition = 1);
    EVENT("2", "created", AGO(HOURS(3) + ARRIVAL_PERIODS * ARRIVAL_PERIOD_MS));
    assert_in_range(step("created", "paid")->usual_ms, MINUTES(119), MINUTES(121));
    assert_int_equal(step("created", "cancelled")->count, 0);
    assert_int_equal(hour_ago[0], 0);
    assert_int_equal(hour_ago[-8], 1);
}

TEST(spellings_are_one_status_and_an_order_without_one_has_a_row)
{
    TRACKED_WITH(.waits.overdue_after = "viewed 3d");
    EVENT("a", "EXPÉDIÉE", .total = "1", .currency = "eur");
    EVENT("b", "expédiée", .total = "1");
    EVENT("c", "EXPEDIEE", .total = "1");
    EVENT("d", NULL);
    EVENT("e", "order.viewed");
    EVENT("f", "LIVREE");
    assert_int_equal(tracked_status("expédiée")->orders, 3);
    assert_float_equal(money_total(money_sum_first(&tracked_status("expédiée")->value)), 3, 0);
    assert_int_equal(tracked_status("no status yet")->orders, 1);
    assert_int_equal(tracked_status("order.viewed")->orders, 1);
    assert_int_equal(take()->done, 1);
}

/* ---- money ---- */

TEST(the_usual_currency_comes_first_and_any_text_may_be_one)
{
    EVENT("c", "CREATED", .total = "12");
    EVENT("a", "CREATED", .total = "117522.26", .currency = "CZK");
    EVENT("b", "CREATED", .total = "999.95", .currency = "CZK");
    EVENT("e", "CREATED", .total = "1", .currency = "\"\\\n");
    EVENT("d", "PAID");
    assert_has(report(false), " 4     119 k CZK + 2 currencies  ");
    assert_has(report(true), "\"CZK\":118522.21,");
    assert_has(report(true), "\"\\\"\\\\\\n\":1.00");
}

TEST(the_sequence_of_currencies_does_not_depend_on_which_status_came_first)
{
    EVENT("a", "CREATED", .total = "1", .currency = "USD");
    EVENT("b", "PAID", .total = "2", .currency = "CHF");
    assert_string_equal(money_sum_first(&tracked_take()->orders.value)->currency, "CHF");
}

TEST(an_order_keeps_its_currency_however_many_there_are)
{
    for (int i = 0; i < 266; i++) {
        struct text_buffer name = format_text("C%03d", i);

        EVENT(name.text, "paid", .total = "12.5", .currency = name.text);
    }
    assert_int_equal(tracked_status("paid")->orders, 266);
    assert_int_equal(tracked_status("paid")->value.count, 266);
    assert_string_equal(tracked_story("C260")->currency, "C260");
}

/* ---- limits ---- */

/* `leave` of 100 orders leave a status after `stay_ms`, and the others are still in it. */
static int64_t overdue_of(int leave, int64_t stay_ms, int64_t age_ms)
{
    tracked_with(NULL);
    for (int i = 0; i < 100; i++) {
        struct text_buffer id = format_text("%d", i);

        EVENT(id.text, "shipped", AGO(age_ms));
        if (i < leave)
            EVENT(id.text, "delivered", AGO(age_ms - stay_ms));
    }
    return tracked_status("shipped")->overdue;
}

TEST(a_status_that_most_orders_never_leave_has_no_limit_but_an_outage_does_not_lift_it)
{
    assert_int_equal(overdue_of(3, MINUTES(10), HOURS(5)), 0);
    assert_int_equal(overdue_of(45, MINUTES(10), HOURS(5)), 0);
    assert_int_equal(overdue_of(90, MINUTES(10), HOURS(5)), 10);
    assert_int_equal(overdue_of(90, MINUTES(10), MINUTES(11)), 0);
}

TEST(history_that_was_loaded_at_once_does_not_say_how_long_is_usual)
{
    assert_int_equal(overdue_of(99, 9, HOURS(1)), 0);
    assert_int_equal(overdue_of(99, 10, HOURS(1)), 1);
}

TEST(a_status_in_which_many_orders_end_gets_a_hint_and_they_stay_overdue)
{
    char alarm[300];

    assert_int_equal(overdue_of(55, MINUTES(1), HOURS(5)), 45);
    assert_has(report(false), "never left");
    overdue_sum_up(take(), tracked.now_ms, alarm, sizeof(alarm));
    assert_has(alarm, "set order.final_statuses");
}

TEST(beyond_the_rows_for_statuses_orders_are_still_done_or_overdue)
{
    TRACKED_WITH(.waits.overdue_after = "30m");
    for (int i = 0; i < 100; i++)
        EVENT(format_text("%d", i).text, format_text("STEP %d", i).text, AGO(HOURS(1)));
    EVENT("0", "DELIVERED");
    assert_int_equal(take()->done, 1);
    assert_int_equal(take()->overdue, 99);
}

TEST(a_limit_for_a_status_that_no_order_had_is_named)
{
    TRACKED_WITH(.waits.overdue_after = "payd 2h, shipped 5d, 9d");
    EVENT("a", "SHIPPED");
    assert_string_equal(take()->unknown_limit, "payd");
    TRACKED_WITH(.waits.overdue_after = "paid 2h");
    EVENT("a", "ORDER_PAID");
    assert_string_equal(take()->unknown_limit, "");
}

/* ---- the table ---- */

TEST(long_names_are_whole_and_the_hint_names_no_status_that_was_reached_a_moment_ago)
{
    setlocale(LC_CTYPE, "C.UTF-8");
    EVENT("a", "warten auf zahlungsbestätigung", AGO(HOURS(2)));
    EVENT("b", "warten auf zahlungseingang", AGO(MINUTES(1)));
    assert_has(report(false), "\nwarten auf zahlungsbestätigung 1 ");
    assert_has(report(false), "\nwarten auf zahlungseingang     1 ");
    assert_has(report(false), "never left these statuses: warten auf zahlungsbestätigung;");
}

TEST(where_no_open_order_has_a_status_none_is_the_oldest)
{
    EVENT("a", "CREATED");
    EVENT("a", "DELIVERED");
    EVENT("b", "order.updated");
    assert_lacks(report(false), "days");
}
