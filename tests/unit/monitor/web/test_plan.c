#include "monitor/web/plan.h"

#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

static void refuse(struct shop_record record)
{
    shop.now_ms += MINUTES(1);
    DEAD_LETTER("dlq", record, .topic = NAMED, .group = "stock");
    GROUP("stock", 1, "orders", AT_END);
    shop_take();
}

static void preview_closing(struct plan *p, const char *id)
{
    LOCAL_STRBUF text = {0};
    struct json_writer w = json_writer_on(&text);
    struct err e = {0};

    plan_release(p);
    p->kind = ACTION_CLOSED;
    json_begin_object(&w, NULL);
    assert_int_equal(plan_order(p, shop.stored.store, id, &w, &e), 0);
}

static int confirm(const struct plan *p, struct err *e)
{
    const struct action what = {
        .kind = p->kind, .at_ms = shop.now_ms, .by = "anna", .note = "settled"};
    LOCAL_STRBUF text = {0};
    struct json_writer w = json_writer_on(&text);

    json_begin_object(&w, NULL);
    return plan_carry_out(p, shop.stored.store, NULL, &what, &w, e);
}

TEST(a_closing_dismisses_no_refusal_that_its_preview_lacked)
{
    struct shop_record paid = RECORD("orders", "A", "paid");
    struct plan p = {0};
    struct err e = {0};

    shop_take();
    preview_closing(&p, "A");
    refuse(paid);
    assert_int_equal(confirm(&p, &e), -1);
    assert_int_equal(e.kind, ERR_IN_USE);
    assert_int_equal(shop_take()->inbox->open, 1);

    preview_closing(&p, "A");
    assert_int_equal(confirm(&p, &e), 0);
    assert_int_equal(shop_take()->inbox->open, 0);
    plan_release(&p);
}
