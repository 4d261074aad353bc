#include <string.h>

#include "order/status/status_words.h"
#include "support/test.h"

TEST(a_java_class_is_shown_without_its_package)
{
    static const char *const cases[][2] = {
        {"com.example.shop.events.PaymentFailedEvent", "payment failed"},
        {"shop.Events$StockReserved", "stock reserved"},
        {"com.example.payment.Completed", "payment completed"},
    };
    char label[STATUS_SIZE];

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        status_label(cases[i][0], strlen(cases[i][0]), label);
        assert_string_equal(label, cases[i][1]);
    }
}

TEST(names_say_what_is_final_however_they_are_written)
{
    static const char *const final[] = {
        "ORDER_DELIVERED",    "order.delivered",        "OrderCancelled", "delivered",
        "OrderRefundedEvent", "ORDER_STATUS_DELIVERED", "wc-completed",   "CANCELLED_BY_CUSTOMER",
        "Colis livré",        "Rückerstattet",          "Afgeleverd"};
    static const char *const open[] = {"PAYMENT_COMPLETED", "UNDELIVERED", "order.shipped",
                                       "delivered_partially", "ORDER_STATUS_PAID"};
    char label[STATUS_SIZE];

    for (size_t i = 0; i < sizeof(final) / sizeof(final[0]); i++) {
        status_label(final[i], strlen(final[i]), label);
        assert_true(status_is_final(label));
    }
    for (size_t i = 0; i < sizeof(open) / sizeof(open[0]); i++) {
        status_label(open[i], strlen(open[i]), label);
        assert_false(status_is_final(label));
    }
    status_label("OrderAddressChanged", 19, label);
    assert_string_equal(label, "address changed");
    assert_true(status_is_event("OrderAddressChanged"));
    assert_true(status_is_event("confirmation_email_sent"));
    assert_false(status_is_event("card_mailed"));
}

TEST(the_end_of_a_part_is_not_the_end_of_the_order)
{
    static const char *const names[] = {"KYC_STATUS_COMPLETED",
                                        "RESERVATION_STATUS_EXPIRED",
                                        "AUTHORIZATION_STATUS_DECLINED",
                                        "SHIPMENT_STATUS_CANCELLED",
                                        "STAGE_COMPLETED",
                                        "shop.payment.Done",
                                        "com.shop.payment.Complete",
                                        "com.shop.payment.CompletedEvent"};
    char label[STATUS_SIZE];

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        status_label(names[i], strlen(names[i]), label);
        if (status_is_final(label))
            fail_msg("%s", names[i]);
    }
}

TEST(the_origin_and_version_of_an_event_are_no_part_of_its_status)
{
    static const char *const cases[][2] = {
        {"com.example.shop.order.shipped.v2", "shipped"},
        {"com.example.shop.orders.OrderDelivered", "delivered"},
        {"Shop\\Events\\OrderShipped", "shipped"},
        {"urn:shop:order:payment_received:v1", "payment received"},
        {"https://schemas.example.com/order/cancelled/v12", "cancelled"},
        {"shop.order.v1", "shop order"},
        {"de.example.parcel.delivered", "parcel delivered"},
        {"orders/paid", "paid"},
        {"fulfillment_orders/cancelled", "fulfillment orders cancelled"},
        {"on.hold.now", "on hold now"},
        {"PHASE_2", "phase 2"},
        {"v2", "v2"},
        {"order", "order"},
    };
    char label[STATUS_SIZE];

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        status_label(cases[i][0], strlen(cases[i][0]), label);
        assert_string_equal(label, cases[i][1]);
    }
}

TEST(a_failure_that_has_not_happened_is_none)
{
    assert_true(status_is_failure("not authorized"));
    assert_true(status_is_failure("not found error"));
    assert_false(status_is_failure("not rejected"));
}
