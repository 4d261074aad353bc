#include "monitor/report/orders_text.h"

#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

TEST(a_long_status_is_not_cut)
{
    RECORD("pg.public.orders", "1", "pending");
    RECORD("pg.public.payments", "2", "pending");
    orders_text(shop_take()->order_summary, shop.now_ms, &shop.answer);
    assert_has(shop.answer.data, "status                    open         value  usual wait");
    assert_has(shop.answer.data, "pending (pg.public.payments) 1             -           -");
}

static const char *summary(void)
{
    const struct order_summary *orders = shop_take()->order_summary;

    strbuf_reset(&shop.answer);
    orders_text(orders, shop.now_ms, &shop.answer);
    return shop.answer.data;
}

TEST(orders_with_the_ending_failed_are_called_by_their_status)
{
    RECORD("orders", "1", "delivered");
    RECORD("orders", "2", "cancelled");
    assert_has(summary(), "finished in all: 1 done, 1 cancelled\n");
    RECORD("orders", "3", "declined");
    RECORD("orders", "4", "declined");
    assert_has(summary(), "finished in all: 1 done, 3 declined etc.\n");
}

TEST(a_java_class_has_its_package_only_for_programs)
{
    RECORD("orders", "1", "com.shop.saga.ChargePayment");
    assert_has(shop_story("1", false), "ChargePayment");
    assert_lacks(shop_story("1", false), "com.shop");
    assert_has(shop_story("1", true), "\"status\":\"com.shop.saga.ChargePayment\"");
}
