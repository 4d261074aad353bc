#include "record/message.h"

#include <string.h>

#include "support/test.h"

TEST(a_topic_name_has_only_the_characters_and_the_length_that_kafka_allows)
{
    char longest[TOPIC_MAX_BYTES + 1];

    memset(longest, 'a', sizeof(longest));
    assert_true(message_is_topic_name(longest, TOPIC_MAX_BYTES));
    assert_false(message_is_topic_name(longest, TOPIC_MAX_BYTES + 1));
    assert_true(message_is_topic_name("Shop.orders_v2-eu", 17));
    assert_true(message_is_topic_name("orders/0", 6));
    assert_false(message_is_topic_name("orders/0", 8));
    assert_false(message_is_topic_name("orders\0", 7));
    assert_false(message_is_topic_name("", 0));
}
