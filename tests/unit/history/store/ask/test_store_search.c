/* What a search finds, and what --order then says about the orders of a tracker. */

#include <string.h>

#include "monitor/report/search_report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

TEST(an_order_is_found_by_each_of_its_names_or_else_the_similar_ones_are_offered)
{
    static const char *const cases[][2] = {
        {"SO-0044", "Parcel P1x44\n"},
        {"N-7", "order SO-0044"},
        {"C44", "SO-0044"},
        {"p1X44", "SO-0044"},
        {"c44", "similar: C44\n"},
        {"so 45", "similar: SO-0045\n"},
        {"Where is #44?", "similar: SO-0044, C44\n"},
        {"SO-004", "similar: SO-0044, SO-0045\n"},
        {"P1x", "No order has the id \"P1x\""},
        {"---", "No order"},
        {"\"a* OR \u00e4(%'", "No order"},
    };
    static struct field_list fields;

    assert_true(field_list_parse(&fields, "Parcel=parcel"));
    TRACKED_WITH(.fields = &fields);
    EVENT("SO-0044", "new", .json = "{\"parcel\":\"P1x44\"}", .number = "N-7");
    EVENT("SO-0044", "paid", .customer = "C44");
    EVENT("SO-0045", "new");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_has(tracked_text(cases[i][0], 0), cases[i][1]);
}

TEST(a_search_since_a_time_says_that_an_order_is_older)
{
    struct search s;

    EVENT("A", "new", AGO(HOURS(2)));
    tracked_take();
    store_search(tracked.stored.store, "A", AGO(HOURS(1)), &s);
    assert_true(s.is_older);
    assert_int_equal(s.orders.count, 0);
    search_release(&s);
}

TEST(a_customer_has_a_row_for_each_order_with_the_status_that_lists_show)
{
    static const char customer[] =
        "0123456789012345678901234567890123456789012345678901234567890123456789";

    EVENT("A", "paid", .customer = customer);
    EVENT("B", "order.delivered", .customer = customer);
    EVENT("C", "DELIVERED", .customer = customer);
    EVENT("D", "paid", .customer = "C8");
    EVENT("A", "paid");
    EVENT("A", "shipped", .customer = customer, .error = "no address");
    EVENT("A", "order.viewed", .customer = customer);
    assert_string_equal(
        strchr(tracked_text(customer, 0), '\n') + 1,
        "2026-11-22 10:00:01.000  A  paid             shipped was refused  orders/0 @5"
        "   PROCESS: no address   orders-dlq/0 @5\n"
        "2026-11-22 10:00:02.000  B  order.delivered  processed            orders/0 @1\n"
        "2026-11-22 10:00:03.000  C  order.delivered  processed            orders/0 @2\n");
    search_report_object(tracked_search(customer), "", "", true, tracked.now_ms, tracked_utc,
                         &tracked.answer);
    assert_has(tracked.answer.data, "\"status\":\"paid\",");
    assert_has(tracked.answer.data, "\"waits_ms\":6000,");
    assert_has(tracked.answer.data, "\"waits_ms\":null,");
}

TEST(a_customer_with_very_many_events_sees_the_latest_orders)
{
    for (int i = 0; i < SEARCH_EVENTS_MAX + 20; i++)
        EVENT(format_text("SO-%d", i / 10).text, "created", .customer = "C7");
    EVENT("SO-1", "delivered");
    tracked_text("C7", 0);
    assert_has(tracked.answer.data, "SO-1     delivered");
    assert_lacks(tracked.answer.data, "SO-0 ");
    assert_has(tracked.answer.data, "There are more than 10000 events; the oldest");
}

TEST(a_search_among_large_orders_shows_the_latest_that_fit)
{
    LOCAL_STRBUF json = {0};
    const struct search *found;

    strbuf_addf(&json, "{\"note\":\"%*s\"}", 1000000, "");
    for (int i = 0; i < 80; i++)
        EVENT(format_text("SO-%d", i).text, "created", .customer = "C7", .json = json.data);
    found = tracked_search("C7");
    assert_in_range(arena_size(&found->arena), 0, SEARCH_BYTES_MAX + 3 * json.len);
    assert_in_range(arena_size(&found->related.items[0].arena), 0, 8192);
    tracked_text("C7", 0);
    assert_has(tracked.answer.data, "SO-79 ");
    assert_has(tracked.answer.data, "SO-15 ");
    assert_lacks(tracked.answer.data, "SO-10 ");
    assert_has(tracked.answer.data, "The events have more than 64 MiB; the oldest");
}

TEST(in_a_narrow_window_each_event_has_a_short_row_below_its_day)
{
    EVENT("A", "created", AGO(HOURS(1)));
    EVENT("A", "paid", AGO(MINUTES(30)));
    EVENT("A", "shipped", AGO(MINUTES(10)), .error = "no");
    assert_has(tracked_text("A", 76), "\n2026-11-22\n"
                                      "09:00:00           created  processed  orders/0 @0\n"
                                      "09:30:00  +30m00s  paid     processed  orders/0 @1\n"
                                      "09:50:00  +20m00s  shipped  refused    orders/0 @2");
}

TEST(each_payment_has_its_amount_and_the_order_does_not_repeat_its_value)
{
    EVENT("A", "created", AGO(HOURS(1)), .total = "30");
    EVENT("A", "paid", AGO(MINUTES(30)), .topic = "payments", .part = "P1", .total = "10");
    EVENT("A", "paid", AGO(MINUTES(10)), .topic = "payments", .part = "P2", .total = "20");
    assert_has(tracked_text("A", 76), "paid P1, 10.00 EUR");
    assert_has(tracked_text("A", 200), "paid P2, 20.00 EUR");
    assert_lacks(tracked_text("A", 76), "created, ");
    assert_has(tracked_text("A", 0), "P1, 10.00");
}

TEST(in_a_window_the_fields_fill_each_line_from_its_beginning)
{
    static struct field_list fields;

    assert_true(field_list_parse(&fields, "Name=n, City=c, E-mail=e"));
    TRACKED_WITH(.fields = &fields);
    EVENT("A", "new", .json = "{\"n\":\"Eva Berg\",\"c\":\"Bonn\",\"e\":\"eva@shop.example\"}");
    assert_has(tracked_text("A", 40), "\nName Eva Berg   City Bonn\nE-mail eva@shop.example\n");
    assert_has(tracked_text("A", 0), "\nName Eva Berg   City Bonn   E-mail eva@shop.example\n");
}

TEST(a_very_long_status_does_not_widen_the_other_rows_and_a_deletion_is_named)
{
    EVENT("A", "paid");
    EVENT("A", "waits for the answer of the warehouse in Rotterdam about a pallet");
    assert_has(tracked_text("A", 0), "  paid  read ");
    assert_has(tracked_text("A", 0), " about a pallet  read ");
    EVENT("A", .is_tombstone = true);
    assert_has(tracked_text("A", 0), "  deleted  ");
}
