#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

/* Each of 30 orders gets an event. */
static void all_orders(const char *topic, const char *status)
{
    for (int i = 0; i < 30; i++)
        RECORD(topic, format_text("%d", i).text, status);
    shop.now_ms += MINUTES(1);
}

TEST(orders_that_go_on_after_a_final_status_get_a_hint)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "payments"}, {.name = "shipments"});
    all_orders("orders", "CREATED");
    all_orders("payments", "COMPLETED");
    RECORD("payments", "other", "CANCELLED");
    assert_lacks(shop_check(), "--routes");
    all_orders("shipments", "SHIPPED");
    assert_has(shop_check(), "correct its ending with monitor routes; "
                             "if it does, write \"sets_status: false\" for the topic shipments");
    SHOP_TOPICS({.name = "orders"}, {.name = "payments", .has_final = true}, {.name = "shipments"});
    assert_lacks(shop_check(), "--routes");
}

TEST(a_final_status_that_comes_too_early_on_its_own_topic_gets_a_hint)
{
    static const char *const shipped[] = {"shipped"};

    SHOP_TOPICS({.name = "shipments", .has_final = true, .final = shipped, .final_count = 1});
    all_orders("shipments", "shipped");
    all_orders("shipments", "delivered");
    assert_has(shop_check(), "\"delivered\" after the final status \"shipped\"");
}

TEST(a_refund_does_not_contradict_a_cancellation_but_a_later_status_of_the_order_does)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "stock"}, {.name = "payments", .has_final = true});
    all_orders("orders", "CREATED");
    all_orders("stock", "REJECTED");
    all_orders("payments", "REFUNDED");
    assert_lacks(shop_check(), "--routes");
    all_orders("orders", "BACKORDERED");
    assert_has(shop_check(), "\"backordered\" after the final status \"rejected\"");
}

TEST(orders_that_end_in_another_status_get_a_hint_and_stay_open)
{
    all_orders("orders", "NEW");
    shop.now_ms += HOURS(2);
    assert_lacks(shop_check(), "--routes");
    all_orders("orders", "BOOKED");
    RECORD("orders", "other", "CANCELLED");
    assert_lacks(shop_check(), "--routes");
    shop.now_ms += HOURS(2);
    assert_has(shop_check(), "Hardly any order leaves the status \"booked\"");
    assert_int_equal(shop_take()->order_summary->open, 30);
}

TEST(many_stuck_orders_are_no_reason_to_call_their_status_final)
{
    all_orders("orders", "NEW");
    all_orders("orders", "PAID");
    for (int i = 100; i < 200; i++) {
        RECORD("orders", format_text("%d", i).text, "NEW");
        RECORD("orders", format_text("%d", i).text, "PAID");
        shop.now_ms += SECONDS(1);
        RECORD("orders", format_text("%d", i).text, "DELIVERED");
    }
    shop.now_ms += HOURS(2);
    assert_has(shop_check(), "30 orders are overdue");
    assert_lacks(shop_check(), "--routes");
}

TEST(it_is_said_if_no_order_has_a_second_event)
{
    all_orders("orders", "NEW");
    assert_has(shop_check(), "No order has a second event");
    RECORD("payments", "1", "PAID");
    assert_lacks(shop_check(), "second event");
}

TEST(overdue_orders_are_named_without_an_alarm)
{
    RECORD("orders", "lost", "NEW");
    all_orders("orders", "NEW");
    all_orders("orders", "DELIVERED");
    assert_lacks(shop_check(), "overdue");
    shop.now_ms += HOURS(1);
    assert_has(shop_check(), "OK ");
    assert_has(shop_check(), "1 order is overdue");
}

TEST(no_estimated_limit_is_shorter_than_a_commit_takes)
{
    RECORD("orders", "young", "NEW");
    for (int i = 0; i < 30; i++) {
        RECORD("orders", format_text("%d", i).text, "NEW");
        shop.now_ms += 100;
        RECORD("orders", format_text("%d", i).text, "DELIVERED");
    }
    assert_int_equal(shop_take()->order_summary->overdue, 0);
    shop.now_ms += MINUTES(1);
    assert_int_equal(shop_take()->order_summary->overdue, 1);
}
