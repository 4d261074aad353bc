#include "record/message.h"
#include "support/test.h"

#include <stdlib.h>
#include <string.h>

#include "record/record_id.h"

#define TEXT(n, v)                                            \
    {                                                         \
        .name = (n), .value = (v), .value_len = sizeof(v) - 1 \
    }

static const struct message message = {.topic = "orders",
                                       .partition = 3,
                                       .offset = 17,
                                       .timestamp_ms = 1795367071402,
                                       .key = "key",
                                       .key_len = 3,
                                       .value = "{\"order_id\":\"a099af4c\"}",
                                       .value_len = 23};

static void assert_id(const struct header *headers, size_t count, const char *expected)
{
    struct message m = message;

    m.headers = headers;
    m.header_count = count;
    assert_string_equal(record_id_of(&m).text, expected);
}

/* Receivers keep ids for months: an id must not change with a version. */
TEST(the_first_three_parts_say_where_the_record_is)
{
    static const struct header headers[] = {TEXT("dlq.first-id", "a/0/1/2/3"),
                                            TEXT("dlq.id", "a/0/1/group")};

    assert_id(NULL, 0, "orders/3/17/1795367071402/7bb16954");
    assert_id(headers, 2, "orders/3/17/1795367071402/7bb16954"); /* it was not redriven */
    assert_int_equal(record_id_of(&message).place_len, 11);
}

/* As after a topic was recreated, with the timestamps of a business day. */
TEST(another_record_at_the_same_place_has_another_id)
{
    struct message others[5];

    for (size_t i = 0; i < 5; i++)
        others[i] = message;
    others[0].timestamp_ms++;
    others[1].key = "kez";
    others[2].value = "{\"order_id\":\"a099af4d\"}";
    others[3].value_len--;
    others[4].key = NULL;
    others[4].key_len = 0;
    for (size_t i = 0; i < 5; i++)
        for (size_t k = 0; k < i; k++)
            assert_string_not_equal(record_id_of(&others[i]).text, record_id_of(&others[k]).text);
}

TEST(a_redriven_record_has_the_id_of_its_first_time)
{
    static const struct header headers[] = {TEXT("dlq.replay-count", "2"),
                                            TEXT("dlq.id", "orders/0/9/group"),
                                            TEXT("dlq.first-id", "orders/0/4/5/7bb16954")};
    struct message m = message;

    m.headers = headers;
    m.header_count = 3;
    assert_id(headers, 3, "orders/0/4/5/7bb16954");
    assert_int_equal(record_id_of(&m).first_timestamp_ms, 5);
    m.has_short_id = true;
    assert_int_equal(record_id_of(&m).first_timestamp_ms, 5);
    m.header_count = 2;
    assert_int_equal(record_id_of(&m).first_timestamp_ms, 0);
}

TEST(a_new_event_that_has_only_got_the_headers_of_a_redriven_one_has_an_id_of_its_own)
{
    static const struct header headers[] = {TEXT("dlq.replay-count", "1"),
                                            TEXT("dlq.first-id", "orders/0/4/5/7bb16954")};
    struct message events[] = {message, message};

    events[0].value = "{\"order_id\":\"a099af4d\"}";
    events[1].key = "kez";
    for (struct message *m = events; m < events + 2; m++) {
        const struct record_id own = record_id_of(m);

        m->headers = headers;
        m->header_count = 2;
        assert_string_equal(record_id_of(m).text, own.text);
        assert_int_equal(record_id_of(m).first_timestamp_ms, 0);
    }
}

/* Where the topic was recreated, an order that is done may have the short id of a dead letter. */
TEST(no_redriven_record_has_an_id_that_another_may_have)
{
    static const struct header count = TEXT("dlq.replay-count", "1");
    static const struct header id = TEXT("dlq.id", "orders/0/9/group");
    static const struct header first = TEXT("dlq.first-id", "orders/0/9");

    assert_id((const struct header[]){count, id}, 2, "orders/3/17/1795367071402/7bb16954");
    assert_id((const struct header[]){count, id, first}, 3, "orders/3/17/1795367071402/7bb16954");
}

TEST(a_short_id_says_where_the_record_is_also_if_it_was_redriven)
{
    static const struct header headers[] = {TEXT("dlq.replay-count", "2"),
                                            TEXT("dlq.first-id", "orders/0/4/5/7bb16954")};
    struct message m = message;

    m.has_short_id = true;
    m.headers = headers;
    m.header_count = 2;
    assert_string_equal(record_id_of(&m).text, "orders/3/17");
    assert_int_equal(record_id_of(&m).place_len, 11);
}

TEST(a_header_that_is_no_id_is_not_believed)
{
    static const struct header headers[][2] = {
        {TEXT("dlq.replay-count", "1"), TEXT("dlq.first-id", "")},
        {TEXT("dlq.replay-count", "1"), TEXT("dlq.first-id", "a/0/1\r\nx: y")},
        {TEXT("dlq.replay-count", "1"), TEXT("dlq.first-id", "a/0/1\0")},
        {TEXT("dlq.replay-count", "1"),
         TEXT("dlq.first-id", "orders.raw/0/4/5/7bb16954")}, /* passed on */
    };
    static char large[RECORD_ID_SIZE];
    const struct header too_large[] = {TEXT("dlq.replay-count", "1"),
                                       {"dlq.first-id", large, sizeof(large)}};

    memset(large, 'a', sizeof(large));
    assert_id(too_large, 2, "orders/3/17/1795367071402/7bb16954");
    for (size_t i = 0; i < sizeof(headers) / sizeof(headers[0]); i++)
        assert_id(headers[i], 2, "orders/3/17/1795367071402/7bb16954");
}

/* Otherwise the next version would take each partition for a recreated one. */
TEST(the_hash_in_stored_state_files_stays_the_same)
{
    assert_true(message_mark(&message).hash == UINT64_C(0x4cff4c33c861090e));
}
