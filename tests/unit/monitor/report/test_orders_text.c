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

TEST(a_java_class_has_its_package_only_for_programs)
{
    RECORD("orders", "1", "com.shop.saga.ChargePayment");
    assert_has(shop_story("1", false), "ChargePayment");
    assert_lacks(shop_story("1", false), "com.shop");
    assert_has(shop_story("1", true), "\"status\":\"com.shop.saga.ChargePayment\"");
}
