#include <string.h>

#include "kafka/onlooker/kafka_observer.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/test.h"

#define SHORT_MS 300

static struct fixture {
    struct mock_kafka kafka;
    struct fake_log log;
    struct log log_port;
    struct kafka_observer *observer;
    struct cluster cluster;
    struct arena arena;
} f;

static int set_up(void **)
{
    struct err e;

    f = (struct fixture){0};
    mock_kafka_open(&f.kafka);
    mock_kafka_create(&f.kafka, "orders", 1);
    f.log_port = fake_log_port(&f.log);
    f.observer = kafka_observer_open(&f.kafka.cfg, &f.log_port, &e);
    assert_non_null(f.observer);
    f.cluster = kafka_observer_port(f.observer);
    return kafka_observer_reach(f.observer, MOCK_PATIENCE_MS, &e);
}

static int tear_down(void **)
{
    kafka_observer_close(f.observer);
    mock_kafka_close(&f.kafka);
    fake_log_release(&f.log);
    arena_release(&f.arena);
    return 0;
}

EACH_TEST(set_up, tear_down)

static enum cluster_answer ask_commits(int timeout_ms)
{
    struct cluster_group group = {.name = "mail"};

    f.cluster.read_commits(f.cluster.self, &f.arena, &group, 1, timeout_ms);
    return group.commits_answer;
}

static enum cluster_read read_next(struct message *m)
{
    enum cluster_read result;
    struct err e;

    MOCK_WAIT((result = f.cluster.read(f.cluster.self, m, 10, &e)) != CLUSTER_READ_NOTHING, );
    return result;
}

TEST(a_coordinator_that_has_moved_or_refuses_is_an_answer_and_no_crash)
{
    mock_kafka_delay(&f.kafka, MOCK_OFFSET_FETCH, 0, RD_KAFKA_RESP_ERR_NOT_COORDINATOR);
    assert_int_equal(ask_commits(MOCK_PATIENCE_MS), CLUSTER_NO_ANSWER);
    mock_kafka_delay(&f.kafka, MOCK_OFFSET_FETCH, 0, RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED);
    assert_int_equal(ask_commits(MOCK_PATIENCE_MS), CLUSTER_DENIED);
    assert_int_equal(ask_commits(MOCK_PATIENCE_MS), CLUSTER_OK);
}

TEST(a_coordinator_may_come_back_after_a_question_was_given_up)
{
    assert_int_equal(ask_commits(MOCK_PATIENCE_MS), CLUSTER_OK);
    rd_kafka_mock_broker_set_down(f.kafka.cluster, 1);
    for (int i = 0; i < 3; i++)
        assert_int_equal(ask_commits(SHORT_MS), CLUSTER_NO_ANSWER);
    rd_kafka_mock_broker_set_up(f.kafka.cluster, 1);
    MOCK_WAIT(ask_commits(10 * SHORT_MS) == CLUSTER_OK, );
}

TEST(a_question_that_librdkafka_drops_is_asked_again)
{
    for (int i = 0; i < 3; i++) /* as many as it tries */
        mock_kafka_delay(&f.kafka, MOCK_FIND_COORDINATOR, 0,
                         RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE);
    assert_int_equal(ask_commits(MOCK_PATIENCE_MS), CLUSTER_OK);
}

TEST(the_error_of_one_partition_does_not_hide_the_offsets_of_others)
{
    struct cluster_range ranges[] = {{.topic = "other"}, {.topic = "orders"}};

    mock_kafka_create(&f.kafka, "other", 1);
    mock_kafka_write(&f.kafka, "orders", 0, "k", "a", 1, NULL, 0);
    for (int i = 0; i < 2; i++) /* the question for both, and that for the first alone */
        mock_kafka_delay(&f.kafka, MOCK_LIST_OFFSETS, 0, RD_KAFKA_RESP_ERR_POLICY_VIOLATION);
    f.cluster.read_ranges(f.cluster.self, ranges, 2, MOCK_PATIENCE_MS);
    assert_int_equal(ranges[0].answer, CLUSTER_NO_ANSWER);
    assert_int_equal(ranges[1].answer, CLUSTER_OK);
    assert_int_equal(ranges[1].high, 1);
}

TEST(after_a_new_connection_no_record_comes_before_a_doubt)
{
    struct message m;
    struct err e;
    int64_t began_ms;

    mock_kafka_write(&f.kafka, "orders", 0, "k", "a", 1, NULL, 0);
    f.cluster.start(f.cluster.self, "orders", 0, 0);
    assert_int_equal(read_next(&m), CLUSTER_READ_RECORD);
    assert_int_equal(read_next(&m), CLUSTER_READ_END);
    rd_kafka_mock_broker_set_down(f.kafka.cluster, 1);
    for (began_ms = clock_now_ms(); clock_now_ms() - began_ms < 1200;) /* doubts are not sooner */
        assert_int_equal(f.cluster.read(f.cluster.self, &m, 10, &e), CLUSTER_READ_NOTHING);
    rd_kafka_mock_broker_set_up(f.kafka.cluster, 1);
    mock_kafka_write(&f.kafka, "orders", 0, "k", "b", 1, NULL, 0);
    assert_int_equal(read_next(&m), CLUSTER_READ_DOUBT);
    f.cluster.start(f.cluster.self, "orders", 0, 1);
    assert_int_equal(read_next(&m), CLUSTER_READ_RECORD);
    assert_memory_equal(m.value, "b", 1);
    f.cluster.start(f.cluster.self, "orders", 0, 7);
    assert_int_equal(read_next(&m), CLUSTER_READ_OUT_OF_RANGE);
}

/* ---- The list of groups ---- */

/* The mock cluster lists no groups. So the next six replace librdkafka's functions, and answer as
 * they do with Kafka 4.1. */
static rd_kafka_resp_err_t older_call_err;
static int older_calls;

const rd_kafka_ConsumerGroupListing_t **rd_kafka_ListConsumerGroups_result_valid(
    const rd_kafka_ListConsumerGroups_result_t *, size_t *count)
{
    static const rd_kafka_ConsumerGroupListing_t *listed[] = {(const void *)"modern"};

    *count = 1;
    return listed;
}

const rd_kafka_error_t **rd_kafka_ListConsumerGroups_result_errors(
    const rd_kafka_ListConsumerGroups_result_t *, size_t *count)
{
    *count = 0;
    return NULL;
}

const char *rd_kafka_ConsumerGroupListing_group_id(const rd_kafka_ConsumerGroupListing_t *group)
{
    return (const char *)group;
}

rd_kafka_consumer_group_state_t rd_kafka_ConsumerGroupListing_state(
    const rd_kafka_ConsumerGroupListing_t *)
{
    return RD_KAFKA_CONSUMER_GROUP_STATE_STABLE;
}

rd_kafka_resp_err_t rd_kafka_list_groups(rd_kafka_t *, const char *,
                                         const struct rd_kafka_group_list **list, int)
{
    static struct rd_kafka_group_info groups[] = {
        {.group = (char *)"modern", .state = (char *)"Dead", .protocol_type = (char *)""},
        {.group = (char *)"workers", .state = (char *)"Stable", .protocol_type = (char *)"connect"},
        {.group = (char *)"enrich", .state = (char *)"Dead", .protocol_type = (char *)""},
    };
    static const struct rd_kafka_group_list all = {groups, 3};

    older_calls++;
    if (!older_call_err)
        *list = &all;
    return older_call_err;
}

void rd_kafka_group_list_destroy(const struct rd_kafka_group_list *)
{
}

static size_t list_groups(struct cluster_group **groups)
{
    size_t count = 0;

    assert_int_equal(
        f.cluster.list_groups(f.cluster.self, &f.arena, groups, &count, MOCK_PATIENCE_MS, NULL), 0);
    return count;
}

TEST(a_group_of_the_streams_protocol_is_in_each_list_although_it_is_rarely_asked_for)
{
    struct cluster_group *groups;

    older_call_err = RD_KAFKA_RESP_ERR_NO_ERROR;
    older_calls = 0;
    for (int i = 0; i < 2; i++) {
        assert_int_equal(list_groups(&groups), 2);
        assert_string_equal(groups[0].name, "enrich");
        assert_int_equal(groups[0].state, CLUSTER_GROUP_UNKNOWN);
        assert_string_equal(groups[1].name, "modern");
        assert_int_equal(groups[1].state, CLUSTER_GROUP_ACTIVE);
    }
    assert_int_equal(older_calls, 1);
}

TEST(the_other_groups_are_listed_if_the_older_call_fails)
{
    struct cluster_group *groups;

    older_call_err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    assert_int_equal(list_groups(&groups), 1);
}
