#include <stdio.h>
#include <string.h>

#include "base/strbuf.h"
#include "kafka/onlooker/kafka_originals.h"
#include "support/mock_kafka.h"
#include "support/test.h"

#define RECORDS 50000 /* so many that the reader jumps */

static struct mock_kafka kafka;
static struct strbuf found;

static int set_up(void **)
{
    mock_kafka_open(&kafka);
    /* As in test_kafka_dead_letters.c. */
    rd_kafka_mock_set_apiversion(kafka.cluster, MOCK_METADATA, 0, 6);
    mock_kafka_create(&kafka, "orders", 2);
    mock_kafka_write(&kafka, "orders", 1, "key", "first", 5, &(struct header){"h", "v", 1}, 1);
    return 0;
}

static int tear_down(void **)
{
    mock_kafka_close(&kafka);
    strbuf_release(&found);
    return 0;
}

EACH_TEST(set_up, tear_down)

static void take(void *, size_t index, const struct message *m)
{
    strbuf_addf(&found, "[%zu %.*s %zu]", index, (int)m->value_len, m->value, m->header_count);
}

static int read_places(const struct original_place *places, size_t count, int timeout_ms)
{
    struct kafka_originals reader = {&kafka.cfg, "redrive", timeout_ms};
    const struct originals port = kafka_originals_port(&reader);

    return port.read(port.self,
                     &(struct originals_request){"orders", places, count, take, NULL, NULL}, NULL);
}

TEST(each_wanted_record_comes_once_for_each_wish_and_the_others_are_gone)
{
    static const struct original_place places[] = {{0, 3},       {0, 3}, {0, 40000}, {0, 40001},
                                                   {0, RECORDS}, {1, 0}, {1, 1},     {2, 0}};

    for (int i = 0; i < RECORDS; i++) {
        char value[16];

        snprintf(value, sizeof(value), "%d", i);
        assert_int_equal(rd_kafka_producev(kafka.writer, RD_KAFKA_V_TOPIC("orders"),
                                           RD_KAFKA_V_PARTITION(0),
                                           RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                                           RD_KAFKA_V_VALUE(value, strlen(value)), RD_KAFKA_V_END),
                         0);
    }
    assert_int_equal(rd_kafka_flush(kafka.writer, MOCK_PATIENCE_MS), 0);
    assert_int_equal(read_places(places, 8, MOCK_PATIENCE_MS), 0);
    assert_non_null(strstr(found.data, "[0 3 0][1 3 0]"));
    assert_non_null(strstr(found.data, "[2 40000 0]"));
    assert_non_null(strstr(found.data, "[3 40001 0]"));
    assert_non_null(strstr(found.data, "[5 first 1]"));
    assert_int_equal(found.len, 47);
}

TEST(a_topic_that_may_not_be_read_is_no_error)
{
    for (int i = 0; i < 100; i++)
        rd_kafka_mock_push_request_errors(kafka.cluster, MOCK_FETCH, 1,
                                          RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
    assert_int_equal(read_places(&(struct original_place){1, 0}, 1, MOCK_PATIENCE_MS), 0);
    assert_int_equal(found.len, 0);
}

TEST(a_broker_that_does_not_answer_is_an_error)
{
    mock_kafka_ignore(&kafka, MOCK_FETCH, 100);
    assert_int_equal(read_places(&(struct original_place){1, 0}, 1, 500), -1);
}
