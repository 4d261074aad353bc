#include "kafka/client/kafka_ask.h"
#include "kafka/client/side_client.h"
#include "kafka/onlooker/cluster_questions.h"
#include "support/mock_kafka.h"
#include "support/test.h"

static struct mock_kafka kafka;
static struct side_client client;
static int64_t now_ms;
static bool can_open;

static rd_kafka_t *open_client(void *, struct err *e)
{
    static const struct kafka_property role[] = {{0}};

    return can_open ? kafka_helper_new_producer(kafka_conf_new(&kafka.cfg, role, e), e) : NULL;
}

static int set_up(void **)
{
    mock_kafka_open(&kafka);
    client = (struct side_client){.cfg = &kafka.cfg, .open = open_client};
    can_open = true;
    assert_int_equal(side_client_maintain(&client, now_ms, NULL), 1);
    return 0;
}

static int tear_down(void **)
{
    side_client_close(&client);
    mock_kafka_close(&kafka);
    return 0;
}

EACH_TEST(set_up, tear_down)

static int use_for_a_second(bool works)
{
    side_client_note(&client, works);
    now_ms += 1000;
    return side_client_maintain(&client, now_ms, NULL);
}

/* Returns 0 if the client stays. */
static int seconds_until_replaced(void)
{
    for (int seconds = 1; seconds < 100; seconds++)
        if (use_for_a_second(false) != 0)
            return seconds;
    return 0;
}

TEST(the_wait_between_failing_clients_grows_until_one_works)
{
    static const int waits[] = {5, 10, 20, 40, 40};

    for (size_t i = 0; i < sizeof(waits) / sizeof(*waits); i++)
        assert_int_equal(seconds_until_replaced(), waits[i]);
    side_client_note(&client, true);
    assert_int_equal(seconds_until_replaced(), 5);
}

TEST(single_failures_replace_no_client)
{
    for (int i = 0; i < 100; i++)
        assert_int_equal(use_for_a_second(i % 2), 0);
}

TEST(the_old_client_stays_while_no_new_one_can_be_opened)
{
    can_open = false;
    assert_int_equal(seconds_until_replaced(), 0);
    assert_non_null(client.rk);
    can_open = true;
    assert_int_not_equal(seconds_until_replaced(), 0);
}

TEST(the_questions_of_a_trace_get_a_new_client_when_kafka_does_not_answer_them)
{
    struct cluster_range range = {.topic = "orders"};
    struct cluster_questions q;
    const rd_kafka_t *first;

    rd_kafka_mock_broker_set_down(kafka.cluster, 1);
    assert_int_equal(cluster_questions_open(&q, &kafka.cfg, NULL), 0);
    first = q.client.rk;
    MOCK_WAIT(q.client.rk != first, cluster_read_ranges(&q, &range, 1, 100));
    cluster_questions_close(&q);
}
