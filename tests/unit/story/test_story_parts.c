/* An order in several parcels. */

#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

static void parcel(const char *topic, const char *part, const char *status)
{
    shop.now_ms += SECONDS(5);
    RECORD(topic, .id = "7", .part = part, .status = status);
}

TEST(the_headline_names_the_parcel_that_has_not_arrived)
{
    parcel("shipments", "S-1", "shipped");
    parcel("shipments", "S-2", "shipped");
    parcel("shipments", "S-1", "delivered");
    assert_has(shop_headline("7"), "shipped (S-2)");
    parcel("shipments", "S-2", "delivered");
    assert_has(shop_headline("7"), "Done: delivered");
}

TEST(a_parcel_is_awaited_on_the_topic_to_which_the_other_one_has_come)
{
    parcel("payments", "P-1", "paid");
    parcel("warehouse", "S-1", "shipped");
    parcel("warehouse", "S-2", "shipped");
    parcel("carrier", "S-1", "delivered");
    assert_has(shop_headline("7"), "shipped (S-2)");
    parcel("carrier", "S-2", "delivered");
    assert_has(shop_headline("7"), "Done: delivered");
}

TEST(a_payment_and_a_shipment_with_the_same_number_are_two_parts)
{
    parcel("payments", "11", "failed");
    parcel("payments", "12", "paid");
    parcel("shipments", "12", "delivered");
    assert_has(shop_headline("7"), "Done: delivered");
}
