#include "history/summary/overdue.h"

#include <stdio.h>

#include "monitor/report/orders_text.h"
#include "monitor/report/report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

#define DAYS(n) HOURS(24 * (int64_t)(n))

EACH_TEST(tracked_begin, tracked_end)

static void begin_with_kinds(const char *overdue_after)
{
    static struct field_list fields;

    assert_true(field_list_parse(&fields, "Country=country, Method=method"));
    TRACKED_WITH(.fields = &fields,
                 .waits = {.overdue_after = overdue_after, .kind_field = "method"});
}

static void create(const char *id, const char *kind, int64_t at_ms)
{
    EVENT(id, "created", at_ms, .json = format_text("{\"method\":\"%s\"}", kind).text);
}

/* So many orders of a kind that were created `age_ms` ago, and delivered `stay_ms` later. */
static void deliver(int count, const char *kind, int64_t age_ms, int64_t stay_ms)
{
    for (int i = 0; i < count; i++) {
        struct text_buffer id = format_text("%s-%d", kind, (int)tracked.next_offset);

        create(id.text, kind, AGO(age_ms));
        EVENT(id.text, "delivered", AGO(age_ms - stay_ms));
    }
}

/* The ids in the list of the overdue orders. The count and each order's view must agree with it. */
static const char *overdue(void)
{
    static char ids[200];
    const struct answers *a = tracked_take();
    LOCAL_STRBUF text = {0};
    struct order_list list;

    a->list(a->self, LIST_OLDEST(100, LIST_WHERE(SELECT_OVERDUE, "")), &list);
    assert_int_equal(list.rows.count, a->orders.overdue);
    ARRAY_EACH (row, &list.rows) {
        assert_int_equal(overdue_judge_story(&a->orders, tracked_story(row->id), tracked.now_ms),
                         STANDING_OVERDUE);
        strbuf_addf(&text, "%s%s", text.len ? " " : "", row->id);
    }
    order_list_release(&list);
    snprintf(ids, sizeof(ids), "%s", strbuf_text(&text));
    return ids;
}

static const char *unjudged(void)
{
    const struct order_summary *r = &tracked_take()->orders;

    strbuf_reset(&tracked.answer);
    overdue_add_unjudged(r, tracked.now_ms, "", &tracked.answer);
    return strbuf_text(&tracked.answer);
}

static const char *table(void)
{
    report_orders(&tracked_take()->orders, tracked.now_ms, false, &tracked.answer);
    return tracked.answer.data;
}

/* ---- kinds ---- */

TEST(an_order_is_compared_with_those_of_its_kind)
{
    char longest[200];

    begin_with_kinds("");
    deliver(40, "card", DAYS(14), MINUTES(1));
    deliver(20, "transfer", DAYS(14), DAYS(2));
    deliver(3, "voucher", DAYS(14), MINUTES(1));
    create("slow", "transfer", AGO(DAYS(3)));
    create("rare", "Voucher", AGO(DAYS(9)));
    create("stuck", "CARD", AGO(HOURS(1)));
    EVENT("plain", "created", AGO(DAYS(1)));
    assert_string_equal(overdue(), "stuck");
    overdue_name_longest(&tracked_take()->orders, tracked.now_ms, longest, sizeof(longest));
    assert_has(longest, "stuck, created 1 h");
    assert_has(tracked_text("stuck", 0), "An order with method CARD counts as overdue after 3 min "
                                         "in this status: it is an estimate, "
                                         "since 95% of 40 orders of this kind left this status");
    assert_has(tracked_text("plain", 0), "counts as overdue after 6 days in this status: it is an "
                                         "estimate, since 95% of 63 orders left");
    assert_string_equal(
        unjudged(),
        "not judged: 1 order in created for Voucher (oldest rare, 9 days): an estimate needs "
        "20 orders of this kind that have left this status, and has 3\n");
}

TEST(an_order_that_changes_its_kind_takes_its_waits_along)
{
    begin_with_kinds("");
    deliver(20, "card", DAYS(14), MINUTES(1));
    create("a", "card", AGO(HOURS(1)));
    assert_string_equal(overdue(), "a");
    EVENT("card-0", "delivered", .json = "{\"method\":\"transfer\"}");
    assert_string_equal(overdue(), "");
}

TEST(the_limit_for_status_and_kind_comes_first_then_the_status_then_the_kind)
{
    begin_with_kinds("1h, 2h for Express, paid 3h, paid 4h for transfer, 5h for transfer");
    create("plain", "card", AGO(MINUTES(90)));
    create("express", "express", AGO(MINUTES(90)));
    create("paid express", "express", AGO(DAYS(1)));
    EVENT("paid express", "paid", AGO(MINUTES(150)));
    create("paid transfer", "transfer", AGO(DAYS(1)));
    EVENT("paid transfer", "paid", AGO(MINUTES(210)));
    assert_string_equal(overdue(), "plain");
    tracked.now_ms += HOURS(1);
    assert_string_equal(overdue(), "paid transfer paid express express plain");
    assert_has(tracked_text("paid transfer", 0),
               "order.overdue_after has \"paid 4h for transfer\"");
    assert_string_equal(tracked_take()->orders.unknown_kind, "");
}

TEST(the_case_of_a_kind_does_not_matter_in_any_script)
{
    begin_with_kinds("1h for überweisung, 1h for КАРТА");
    create("a", "Überweisung", AGO(DAYS(2)));
    create("b", "Карта", AGO(DAYS(1)));
    assert_string_equal(overdue(), "a b");
}

TEST(a_limit_for_a_kind_that_no_order_has_is_named)
{
    begin_with_kinds("5d for transfr, 30d");
    create("a", "transfer", AGO(DAYS(9)));
    assert_string_equal(unjudged(),
                        "order.overdue_after names the kind \"transfr\", which no order has had\n");
}

TEST(a_field_with_many_values_gives_only_the_kinds_that_have_a_limit)
{
    begin_with_kinds("1h for last");
    for (int i = 0; i < 500; i++)
        create(format_text("%d", i).text, format_text("kind %d", i).text, AGO(DAYS(1)));
    create("named", "last", AGO(DAYS(1)));
    assert_string_equal(overdue(), "named");
    assert_int_equal(tracked_status("created")->peers.count, 2);
    assert_has(unjudged(), "not judged: 500 orders in created (oldest 0, ");
    assert_lacks(unjudged(), "values");
}

TEST(with_one_value_too_many_no_kind_has_an_estimate_and_the_user_learns_why)
{
    begin_with_kinds("");
    for (int i = 0; i < KINDS_MAX; i++)
        create(format_text("%d", i).text, format_text("kind %d", i).text, AGO(DAYS(1)));
    deliver(1, "kind 0", DAYS(1), HOURS(1));
    assert_lacks(tracked_text("0", 0), "counts as overdue");
    assert_has(unjudged(), "in created for kind 0");
    assert_lacks(unjudged(), "values");
    create("last", "one more", AGO(HOURS(1)));
    assert_has(unjudged(),
               "order.kind_field names the field method, which has more than 32 values");
    assert_has(unjudged(), "not judged: 33 orders in created (oldest 0, ");
}

TEST(true_and_false_are_kinds)
{
    begin_with_kinds("1h for true, 5h for false");
    EVENT("express", "created", AGO(HOURS(2)), .json = "{\"method\":true}");
    EVENT("slow", "created", AGO(HOURS(2)), .json = "{\"method\":false}");
    EVENT("too-slow", "created", AGO(HOURS(6)), .json = "{\"method\":false}");
    assert_string_equal(overdue(), "too-slow express");
}

TEST(a_limit_of_several_days_keeps_its_hours)
{
    TRACKED_WITH(.waits.overdue_after = "2d21h");
    EVENT("a", "paid");
    assert_has(tracked_text("a", 0), "overdue after 2 days 21 h in");
}

TEST(working_days_leave_out_the_weekend_and_the_holidays)
{
    const int64_t monday_ms = DAYS(20815); /* December 28, 2026 */

    TRACKED_WITH(.waits = {.overdue_after = "2wd", .calendar.holidays = "12-25"});
    tracked.now_ms = monday_ms + HOURS(10);
    EVENT("wednesday 9", "paid", monday_ms - DAYS(5) + HOURS(9));
    EVENT("wednesday 11", "paid", monday_ms - DAYS(5) + HOURS(11));
    assert_string_equal(overdue(), "wednesday 9");
    assert_has(tracked_text("wednesday 11", 0), "overdue after 2 working days");
}

TEST(a_list_gives_a_limit_in_working_days_without_the_days_off)
{
    const struct answers *a;
    LOCAL_STRBUF text = {0};
    struct order_list list;

    TRACKED_WITH(.waits.overdue_after = "2wd");
    tracked.now_ms = DAYS(20815) + HOURS(10); /* a Monday */
    EVENT("a", "paid", tracked.now_ms - DAYS(5));
    a = tracked_take();
    a->list(a->self, LIST_OLDEST(1, LIST_WHERE(SELECT_OVERDUE, "")), &list);
    orders_text_add_order(list.rows.items, tracked.now_ms, 0, &text);
    order_list_release(&list);
    assert_has(text.data, "(5 days, limit 2 working days)");
}

/* ---- a short history ---- */

TEST(an_estimate_needs_a_history_of_three_times_the_wait)
{
    begin_with_kinds("");
    deliver(30, "parcel", DAYS(7), DAYS(3));
    create("waits", "parcel", AGO(DAYS(1)));
    assert_has(unjudged(), "(oldest waits, 24 h");
    assert_has(unjudged(), "the history of 7 days is too short for waits of ");
    assert_has(table(), "> the history is too short to know the usual wait in: created");
    tracked.now_ms += DAYS(9);
    assert_string_equal(overdue(), "waits");
    assert_lacks(table(), ">");
}

TEST(an_estimate_fits_into_the_history_of_a_month)
{
    deliver(30, "parcel", DAYS(30), DAYS(12));
    create("lost", "parcel", AGO(DAYS(24)));
    create("slow", "parcel", AGO(DAYS(20)));
    assert_string_equal(overdue(), "lost");
}

TEST(the_mark_of_a_short_history_stays_in_its_column)
{
    deliver(30, "parcel", DAYS(2), HOURS(38) + MINUTES(40));
    create("waits", "parcel", AGO(DAYS(1)));
    assert_has(table(), "  >38 h  ");
}

TEST(the_history_of_a_new_status_begins_with_its_first_order)
{
    deliver(30, "old", DAYS(30), HOURS(1));
    for (int i = 0; i < 30; i++) {
        EVENT(format_text("%d", i).text, "customs", AGO(DAYS(2)));
        EVENT(format_text("%d", i).text, "delivered", AGO(DAYS(1)));
    }
    EVENT("waits", "customs", AGO(HOURS(1)));
    assert_has(unjudged(), "too short");
}

TEST(a_status_without_a_limit_in_the_setting_is_named)
{
    TRACKED_WITH(.waits.overdue_after = "paid 1h");
    EVENT("b", "on hold", AGO(DAYS(3)));
    EVENT("a", "on hold", AGO(DAYS(3)));
    EVENT("c", "paid");
    assert_string_equal(unjudged(), "not judged: 2 orders in on hold (oldest a, 3 days): "
                                    "order.overdue_after has no limit for it\n");
}

/* ---- orders without a beginning ---- */

/* The history begins 30 days ago, at this offset. Invoices are paid 5 days after the order. */
static void sell_on_invoice(int64_t first_offset)
{
    TRACKED_WITH(.waits.overdue_after = "2d");
    tracked.next_offset = first_offset;
    for (int i = 0; i < 10; i++) {
        struct text_buffer id = format_text("%d", i);

        EVENT(id.text, "created", AGO(DAYS(30)));
        EVENT(id.text, "delivered", AGO(DAYS(28)));
    }
    EVENT("lost", "created", AGO(DAYS(30)));
    tracked.next_offset = first_offset;
    EVENT("lost", "paid", AGO(DAYS(29)), .topic = "payments");
    EVENT("rest", "paid", AGO(DAYS(26)), .topic = "payments");
    for (int i = 0; i < 10; i++)
        EVENT(format_text("%d", i).text, "paid", AGO(DAYS(25)), .topic = "payments");
    EVENT("never created", "paid", AGO(DAYS(5)), .topic = "payments");
}

TEST(the_rest_of_an_order_that_began_before_the_history_is_counted_apart)
{
    sell_on_invoice(1000);
    assert_string_equal(overdue(), "lost never created");
    assert_int_equal(tracked_status("paid")->without_beginning, 1);
    assert_has(table(), "not judged: 1 open order whose beginning is no longer known");
    assert_has(tracked_text("rest", 0), "Its beginning is no longer known");
}

TEST(a_refused_first_event_is_a_known_beginning)
{
    sell_on_invoice(1000);
    EVENT("rest", "created", AGO(DAYS(27)), .error = "no stock");
    assert_string_equal(overdue(), "lost rest never created");
}

TEST(a_parcel_stays_overdue_without_its_first_line_and_a_limit_beyond_the_history_is_named)
{
    TRACKED_WITH(.waits.overdue_after = "shipped 10d, created 40d");
    tracked.next_offset = 1000;
    for (int i = 0; i < 10; i++) {
        struct text_buffer id = format_text("%d", i);

        EVENT(id.text, "created", AGO(DAYS(30)));
        EVENT(id.text, "shipped", AGO(DAYS(27)));
        EVENT(id.text, "delivered", AGO(DAYS(25)));
    }
    EVENT("lost", "shipped", AGO(DAYS(29)));
    assert_string_equal(overdue(), "lost");
    assert_has(unjudged(), "the limit \"created 40d\" is too long for the journal files");
}

TEST(an_order_that_has_lost_its_kind_gets_the_longest_limit)
{
    begin_with_kinds("shipped 5d for parcel, shipped 20d for freight");
    tracked.next_offset = 1000;
    for (int i = 0; i < 10; i++) {
        struct text_buffer id = format_text("%d", i);

        create(id.text, "freight", AGO(DAYS(30)));
        EVENT(id.text, "shipped", AGO(DAYS(9)));
        if (i > 0)
            EVENT(id.text, "delivered", AGO(DAYS(1)));
    }
    EVENT("on-its-way", "shipped", AGO(DAYS(10)));
    EVENT("lost", "shipped", AGO(DAYS(25)));
    assert_string_equal(overdue(), "lost");
    create("without-limit", "pallet", AGO(DAYS(3)));
    EVENT("without-limit", "shipped", AGO(DAYS(2)));
    assert_string_equal(overdue(), "");
}

TEST(no_estimate_is_shorter_than_the_usual_wait)
{
    deliver(30, "freight", DAYS(30), DAYS(27));
    create("in-time", "freight", AGO(DAYS(25)));
    assert_string_equal(overdue(), "");
}

TEST(no_beginning_is_forgotten_while_the_history_is_whole)
{
    sell_on_invoice(0);
    assert_string_equal(overdue(), "lost rest never created");
}
