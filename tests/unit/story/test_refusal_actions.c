#include "story/refusal.h"

#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

static const struct refusal *latest(void)
{
    return shop_take()->inbox->refusals.items[0];
}

static void refuse(struct shop_record record)
{
    shop.now_ms += MINUTES(1);
    DEAD_LETTER("dlq", record, .topic = NAMED, .group = "stock");
    GROUP("stock", 1, "payments", AT_END);
}

static void send(const char *id, const char *record, const char *to)
{
    shop.now_ms += MINUTES(1);
    stored_journal_act(&shop.stored,
                       (struct action){ACTION_SENT, shop.now_ms, .by = "anna", .id = id,
                                       .record = record, .dead_letter = "dlq/0 @0", .sent_to = to});
}

TEST(a_send_to_the_topic_of_the_record_counts)
{
    refuse(RECORD("payments", "A", "paid"));
    send("A", NULL, "payments/0 @1");
    assert_int_equal(latest()->state, REFUSAL_SENT_AGAIN);
}

TEST(a_send_to_another_topic_does_not_count)
{
    refuse(RECORD("payments", "A", "paid"));
    send("A", NULL, "stock/0 @1");
    assert_int_equal(latest()->state, REFUSAL_REFUSED);
    assert_true(latest()->was_sent_astray);
}

TEST(a_send_of_another_order_from_the_same_place_does_not_count)
{
    refuse(RECORD("payments", "A", "paid"));
    send("B", "payments/0 @0", "payments/0 @1");
    assert_int_equal(latest()->state, REFUSAL_REFUSED);
}

TEST(the_order_of_another_store_with_the_same_number_corrects_nothing)
{
    refuse(RECORD("payments", "1005", "paid", "ours", .key = "de-1005", .customer = "C-1"));
    shop.now_ms += MINUTES(1);
    RECORD("payments", "1005", "paid", "theirs", .key = "fr-1005", .customer = "C-2");
    GROUP("stock", 1, "payments", AT_END);
    assert_int_equal(latest()->state, REFUSAL_REFUSED);
    assert_null(latest()->perhaps_corrected_by);
    assert_false(refusal_is_outdated(latest()));

    shop.now_ms += MINUTES(1);
    RECORD("payments", "1005", "paid", "corrected", .key = "another", .customer = "C-1");
    GROUP("stock", 1, "payments", AT_END);
    assert_non_null(latest()->perhaps_corrected_by);
}
