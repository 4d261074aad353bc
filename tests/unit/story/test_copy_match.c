#include "story/copy_match.h"

#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

/* The dead letter names no topic, and the settings say that it comes from `source`. */
static const struct refusal *refuse(struct shop_record letter, const char *source)
{
    shop.now_ms += MINUTES(1);
    DEAD_LETTER("dlq", letter, .source = source);
    return shop_take()->inbox->refusals.items[0];
}

static void assert_topic(const struct refusal *r, const char *topic, enum topic_evidence evidence)
{
    assert_int_equal(r->topic_evidence, evidence);
    assert_string_equal(r->topic, topic);
}

TEST(the_same_value_overrules_the_source)
{
    struct shop_record paid = RECORD("payments", "A", "paid");

    RECORD("stock", "A", "reserved");
    assert_topic(refuse(paid, "stock"), "payments", TOPIC_IS_PROVED);
}

TEST(the_same_order_and_status_overrule_the_source)
{
    RECORD("payments", "A", "paid");
    RECORD("stock", "A", "reserved");
    assert_topic(refuse((struct shop_record){.id = "A", .status = "paid", .value = "{}"}, "stock"),
                 "payments", TOPIC_IS_PROVED);
}

TEST(the_source_decides_between_equal_matches)
{
    struct shop_record paid = RECORD("payments", "A", "paid");

    RECORD("stock", "A", "paid");
    assert_topic(refuse(paid, "payments"), "payments", TOPIC_IS_PROVED);
}

TEST(equal_matches_without_a_source_prove_no_topic)
{
    struct shop_record paid = RECORD("payments", "A", "paid");

    RECORD("stock", "A", "paid");
    assert_int_equal(refuse(paid, NULL)->topic_evidence, TOPIC_IS_UNPROVED);
}

TEST(the_source_stands_in_only_for_an_order_without_any_record)
{
    RECORD("stock", "B", "reserved");
    RECORD("payments", "A", "paid");
    assert_topic(refuse((struct shop_record){.id = "C", .status = "FAILED"}, "stock"), "stock",
                 TOPIC_IS_GUESSED);
    assert_int_equal(
        refuse((struct shop_record){.id = "A", .status = "FAILED"}, "stock")->topic_evidence,
        TOPIC_IS_UNPROVED);
}

TEST(a_notice_proves_no_topic_once_the_order_has_moved_on)
{
    RECORD("orders", "A", "created");
    shop.now_ms += SECONDS(30);
    RECORD("payments", "A", "paid");
    assert_int_equal(
        refuse((struct shop_record){.id = "A", .status = "FAILED"}, "orders")->topic_evidence,
        TOPIC_IS_UNPROVED);
}

TEST(the_only_reader_of_the_retry_topic_has_refused_the_record)
{
    struct shop_record paid = RECORD("payments", "A", "paid");

    shop.now_ms += SECONDS(1);
    RETRY("payments-retry", paid, .source = "payments");
    GROUP("mail", 1, "payments", AT_END);
    GROUP("stock", 1, "payments", AT_END);
    GROUP("stock", 1, "payments-retry", AT_END);
    assert_string_equal(refuse(paid, "payments")->refused_by, "stock");
}

TEST(a_copy_with_a_status_that_no_record_has_proves_no_topic)
{
    RECORD("payments", "B", "paid");
    RECORD("orders", "A", "created");
    assert_int_equal(
        refuse((struct shop_record){.id = "A", .status = "paid"}, "orders")->topic_evidence,
        TOPIC_IS_UNPROVED);
}

TEST(a_step_after_a_notice_leaves_its_topic_proved)
{
    RECORD("orders", "A", "created");
    refuse((struct shop_record){.id = "A", .status = "FAILED"}, "orders");
    shop.now_ms += SECONDS(1);
    RECORD("payments", "A", "paid");
    assert_topic(shop_take()->inbox->refusals.items[0], "orders", TOPIC_IS_PROVED);
}

TEST(what_a_service_announces_after_its_dead_letter_is_not_the_original)
{
    const struct shop_record letter = {.id = "A", .status = "created", .value = "with an error"};

    RECORD("orders", "A", "created");
    GROUP("billing", 1, "orders", AT_END);
    shop.now_ms += SECONDS(1);
    DEAD_LETTER("dlq", letter, .source = "orders", .service = "billing");
    shop.now_ms += SECONDS(1);
    RECORD("news", "A", "created", "with an error");
    assert_topic(shop_take()->inbox->refusals.items[0], "orders", TOPIC_IS_PROVED);
}

TEST(a_record_without_an_id_is_the_original_at_the_place_that_a_copy_names)
{
    struct shop_record unread = RECORD("orders", NULL, .value = "no order");

    unread.id = "A";
    unread.value = "a notice";
    DEAD_LETTER("dlq", unread, .topic = NAMED);
    assert_int_equal(shop_take()->inbox->refusals.items[0]->record.offset, 0);
    assert_string_equal(shop_take()->inbox->refusals.items[0]->record.topic, "orders");
}
