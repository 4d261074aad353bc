#include "story/likeness.h"

#include <string.h>

#include "actions/preview.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "text/format.h"

EACH_TEST(shop_begin, shop_end)

/* Writes a dead letter that names no place, and returns its refusal. */
static const struct refusal *refuse(struct shop_record letter)
{
    shop.now_ms += MINUTES(1);
    DEAD_LETTER("dlq", letter, .source = "orders", .group = "stock");
    GROUP("stock", 1, "orders", AT_END);
    return shop_take()->inbox->refusals.items[0];
}

static const char *preview_of(const struct refusal *r)
{
    struct preview p = {0};

    preview_add(&p, r, preview_fate_of(r, false));
    strbuf_reset(&shop.answer);
    preview_write(&p, shop.now_ms, &shop.answer);
    preview_release(&p);
    return strbuf_text(&shop.answer);
}

TEST(a_true_copy_needs_no_remark)
{
    const struct refusal *r = refuse(RECORD("orders", "A", "paid"));

    assert_int_equal(r->likeness, LETTER_EXACT);
    assert_lacks(preview_of(r), "dead letter");
}

TEST(a_record_that_was_sent_again_waits_for_its_service_only_if_that_is_known)
{
    struct refusal r = *refuse(RECORD("orders", "A", "paid"));

    r.state = REFUSAL_SENT_AGAIN;
    assert_has(preview_of(&r), "waits for stock");
    r.service = NULL;
    assert_lacks(preview_of(&r), "waits for");
}

TEST(a_changed_copy_is_of_the_record_with_its_status)
{
    const struct refusal *r;

    RECORD("orders", "A", "created");
    RECORD("orders", "A", "paid");
    RECORD("orders", "A", "packed");
    r = refuse((struct shop_record){.id = "A", .status = "PAID", .value = "no items"});
    assert_int_equal(r->record.offset, 1);
    assert_int_equal(r->likeness, LETTER_DIFFERS);
    assert_false(r->lacks_original);
    assert_has(preview_of(r), "1 dead letter would be replaced by the original");
}

TEST(two_different_records_with_that_status_leave_the_original_unknown)
{
    const struct refusal *r;

    RECORD("orders", "A", "paid", "card");
    RECORD("orders", "A", "paid", "voucher");
    r = refuse((struct shop_record){.id = "A", .status = "paid", .value = "no items"});
    assert_int_equal(r->likeness, LETTER_DIFFERS);
    assert_true(r->lacks_original);
    assert_has(preview_of(r), "would be sent instead of the original: the value differs");
}

TEST(a_notice_is_no_record_and_is_left_out_if_it_may_be_about_several)
{
    const struct refusal *r;

    RECORD("orders", "A", "created");
    RECORD("orders", "A", "paid");
    r = refuse((struct shop_record){.id = "A", .status = "FAILED"});
    assert_int_equal(r->likeness, LETTER_NO_RECORD);
    assert_int_equal(preview_fate_of(r, false), PREVIEW_NO_RECORD);
    assert_has(preview_of(r), "--as-is");
    assert_lacks(preview_of(r), "would go to");
}

TEST(a_dead_letter_whose_record_the_trace_may_lack_has_no_sure_original)
{
    RECORD("orders", "A", "created");
    assert_true(refuse((struct shop_record){.id = "A", .status = "paid"})->lacks_original);
    RECORD("orders", "B", "created");
    assert_false(refuse((struct shop_record){.id = "B", .status = "FAILED"})->lacks_original);
}

TEST(a_clock_that_is_behind_never_makes_an_earlier_event_the_sure_original)
{
    for (int slow = 3; slow < 40; slow += 9) {
        const struct text_buffer id = format_text("%d", slow);
        const struct refusal *r;

        RECORD("orders", id.text, "created");
        shop.now_ms += MINUTES(5);
        RECORD("orders", id.text, "paid");
        r = refuse((struct shop_record){.id = id.text,
                                        .status = "paid",
                                        .value = "no items",
                                        .ago_ms = MINUTES(1) + SECONDS(slow)});
        assert_true(slow < 10 ? strcmp(r->status, "paid") == 0 : r->lacks_original);
    }
}

TEST(two_changed_copies_with_one_best_guess_are_two_refusals)
{
    RECORD("orders", "A", "paid", "card");
    RECORD("orders", "A", "paid", "voucher");
    refuse((struct shop_record){.id = "A", .status = "paid", .value = "card, no items"});
    assert_null(refuse((struct shop_record){.id = "A", .status = "paid", .value = "v"})->origin);
    assert_int_equal(shop_take()->inbox->open, 2);
}

TEST(the_hash_of_a_key_is_that_of_its_line)
{
    static const char *const keys[] = {"A", "a \"b\"\n", "\xff\x01", ""};

    for (size_t i = 0; i < sizeof(keys) / sizeof(*keys); i++) {
        const struct text_buffer id = format_text("%zu", i);
        struct search found;

        RECORD("orders", id.text, .key = keys[i]);
        shop_take();
        store_search(shop.stored.store, id.text, 0, &found);
        assert_int_equal(found.orders.items[0].facts.items[0]->key,
                         fact_key_hash(keys[i], strlen(keys[i])));
        search_release(&found);
    }
}

TEST(a_text_that_is_no_order_is_no_record)
{
    const struct refusal *r;

    RECORD("orders", "A", "paid", .key = "A");
    r = refuse((struct shop_record){.key = "A", .status = "", .value = "Order(id=A)"});
    assert_int_equal(r->likeness, LETTER_NO_RECORD);
    assert_false(r->lacks_original);
}

TEST(without_the_record_nothing_is_claimed)
{
    const struct refusal *r = refuse((struct shop_record){.id = "A", .status = "FAILED"});

    assert_int_equal(r->likeness, LETTER_UNCOMPARED);
    assert_has(preview_of(r), "would be sent unchecked");
}

TEST(the_preview_warns_of_a_correction_that_waits_but_not_of_one_that_was_refused)
{
    struct shop_record correction;
    const struct inbox *box;

    refuse(RECORD("orders", "A", "paid", "Old Lane"));
    shop.now_ms += MINUTES(1);
    correction = RECORD("orders", "A", "paid", "New Road");
    assert_int_equal(shop_take()->inbox->refusals.items[0]->twins, TWIN_IS_ON_ITS_WAY);
    refuse(correction);
    box = shop_take()->inbox;
    ARRAY_EACH (r, &box->refusals)
        assert_false((*r)->twins & TWIN_IS_ON_ITS_WAY);
}
