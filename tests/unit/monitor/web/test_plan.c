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

static const char *preview_sending(bool skips_outdated, enum preview_reader reader)
{
    const struct figures *now = shop_take();
    struct plan p = {.kind = ACTION_SENT, .skips_outdated = skips_outdated, .reader = reader};
    struct json_writer w;
    struct err e = {0};

    strbuf_reset(&shop.answer);
    w = json_writer_on(&shop.answer);
    json_begin_object(&w, NULL);
    assert_int_equal(
        plan_refusals(&p, shop.stored.store, &(struct selection){0}, NULL, now, &w, &e), 0);
    plan_release(&p);
    return strbuf_text(&shop.answer);
}

TEST(a_preview_names_the_way_that_its_reader_has_to_send_outdated_events)
{
    refuse(RECORD("orders", "A", "paid"));
    shop.now_ms += MINUTES(1);
    RECORD("orders", "A", "cancelled");
    assert_has(preview_sending(true, PREVIEW_FOR_SCREEN), "press Tab to send them too");
    assert_lacks(preview_sending(true, PREVIEW_FOR_SCREEN), "--skip-outdated");
    assert_has(preview_sending(false, PREVIEW_FOR_SCREEN), "since; Tab leaves such events out");
    assert_has(preview_sending(true, PREVIEW_FOR_PAGE), "tick the box below to send them too");
    assert_lacks(preview_sending(false, PREVIEW_FOR_PAGE), "--skip-outdated");
    assert_has(preview_sending(false, PREVIEW_FOR_COMMAND), "since; --skip-outdated leaves");
}
