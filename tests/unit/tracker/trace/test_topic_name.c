#include "support/test.h"
#include "tracker/trace/topic_name.h"

TEST(only_whole_words_are_hints)
{
    static const struct {
        const char *name;
        enum topic_hint hint;
    } cases[] = {
        {"orders.DLT", TOPIC_HINT_DEAD},
        {"OrdersDeadLetter", TOPIC_HINT_DEAD},
        {"orders-retry-dlq", TOPIC_HINT_DEAD},
        {"in_retry_2000", TOPIC_HINT_RETRY},
        {"orders.retry5m", TOPIC_HINT_RETRY},
        {"payment-failed", TOPIC_HINT_ERROR},
        {"error.orders.billing", TOPIC_HINT_ERROR},
        {"deadlines", TOPIC_HINT_NONE},
        {"terror-movies", TOPIC_HINT_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_int_equal(topic_name_hint(cases[i].name), cases[i].hint);
}

TEST(a_group_must_be_named_beside_the_source)
{
    assert_true(topic_name_mentions("error.orders.billing", "orders"));
    assert_false(topic_name_mentions("preorders-dlq", "orders"));
    assert_true(topic_name_mentions_group("error.orders.billing", "orders", "billing"));
    assert_true(topic_name_mentions_group("error.payment.payment", "payment", "payment"));
    assert_false(topic_name_mentions_group("payment-requests-dlq", "payment-requests", "payment"));
}

TEST(the_topics_of_kafka_and_of_streams_are_internal)
{
    assert_true(topic_name_is_internal("__consumer_offsets"));
    assert_true(topic_name_is_internal("app-orders-store-changelog"));
    assert_true(
        topic_name_is_internal("app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic"));
    assert_false(topic_name_is_internal("_orders"));
}

TEST(the_names_of_two_families_differ_in_one_word)
{
    static const char *const cases[][4] = {
        {"prod.orders", "dev.orders", "prod", "dev"},
        {"shop.de.orders", "shop.dk.orders", "de", "dk"},
        {"orders", "orders-EU", "", "eu"},
        {"stagingOrders", "prodOrders", "staging", "prod"},
        {"shop.orders", "shop.test.orders", "", "test"},
        {"orders", "payments"},
        {"prod.orders", "dev.payments"},
        {"orders", "orders"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct name_difference n;

        assert_int_equal(topic_name_differs(cases[i][0], cases[i][1], &n), cases[i][2] != NULL);
        if (cases[i][2]) {
            assert_string_equal(n.ours, cases[i][2]);
            assert_string_equal(n.theirs, cases[i][3]);
        }
    }
}
