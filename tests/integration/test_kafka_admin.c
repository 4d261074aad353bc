#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stop.h"
#include "kafka/client/kafka_admin.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/kafka_login.h"
#include "kafka/onlooker/kafka_preflight.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/origins.h"
#include "support/test.h"

struct fixture {
    struct mock_kafka kafka;
    struct fake_log log;
    struct log log_port;
    struct kafka_cluster cluster;
    struct err e;
};

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));

    mock_kafka_open(&f->kafka);
    f->log_port = fake_log_port(&f->log);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    mock_kafka_close(&f->kafka);
    fake_log_release(&f->log);
    free(f);
    return 0;
}

static enum kafka_admin_result prepare(struct fixture *f, int timeout_ms)
{
    struct kafka_admin *admin = kafka_admin_open(&f->kafka.cfg, &f->log_port, &f->e);
    enum kafka_admin_result result;

    assert_non_null(admin);
    result = kafka_admin_turn(admin, timeout_ms, &f->cluster, &f->e);
    kafka_admin_close(admin);
    return result;
}

EACH_TEST(set_up, tear_down)

TEST(what_is_there_is_found)
{
    struct fixture *f = *state;

    mock_kafka_create(&f->kafka, "orders", 5);
    mock_kafka_create(&f->kafka, "orders-dlq", 2);
    assert_int_equal(prepare(f, MOCK_PATIENCE_MS), KAFKA_ADMIN_GOOD);
    assert_int_equal(f->cluster.topic_count, 2);
    assert_string_equal(f->cluster.topics[0].name, "orders");
    assert_int_equal(f->cluster.topics[0].partitions, 5);
    assert_false(f->cluster.topics[0].was_created);
    assert_int_equal(f->cluster.topics[1].partitions, 2);
    assert_true(strlen(f->cluster.id) > 0);
}

TEST(without_dead_letters_their_topic_is_not_asked_for)
{
    struct fixture *f = *state;

    mock_kafka_create(&f->kafka, "orders", 1);
    mock_kafka_set(&f->kafka, "dlq.enabled", "false");
    assert_int_equal(prepare(f, MOCK_PATIENCE_MS), KAFKA_ADMIN_GOOD);
    assert_int_equal(f->cluster.topic_count, 1);
}

TEST(what_is_missing_stays_missing_when_it_is_not_to_be_created)
{
    struct fixture *f = *state;

    mock_kafka_create(&f->kafka, "orders-dlq", 1);
    mock_kafka_set(&f->kafka, "kafka.create_topics", "false");
    assert_int_equal(prepare(f, MOCK_PATIENCE_MS), KAFKA_ADMIN_GOOD);
    assert_int_equal(f->cluster.topics[0].partitions, 0);
    assert_int_equal(f->cluster.topics[1].partitions, 1);
}

/* The mock cluster does not support the creation of topics. */
TEST(a_broker_that_does_not_create_is_a_refusal_with_the_topic_and_the_reason)
{
    struct fixture *f = *state;

    mock_kafka_create(&f->kafka, "orders", 3);
    assert_int_equal(prepare(f, MOCK_PATIENCE_MS), KAFKA_ADMIN_GOOD);
    assert_int_equal(f->cluster.topics[0].refusal.kind, ERR_NONE);
    assert_non_null(strstr(f->cluster.topics[1].refusal.text, "orders-dlq"));
    assert_int_equal(f->cluster.topics[0].partitions, 3);
    assert_int_equal(f->cluster.topics[1].partitions, 0);
    assert_false(f->cluster.topics[1].was_created);
}

/* The broker claims to support it, but never answers. */
TEST(without_an_answer_the_topic_is_asked_for_again)
{
    struct fixture *f = *state;
    struct kafka_admin *admin = kafka_admin_open(&f->kafka.cfg, &f->log_port, &f->e);

    mock_kafka_set(&f->kafka, "dlq.enabled", "false");
    mock_kafka_set(&f->kafka, "kafka.create_topics", "true");
    rd_kafka_mock_topic_set_error(f->kafka.cluster, "orders",
                                  RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
    assert_int_equal(rd_kafka_mock_set_apiversion(f->kafka.cluster, MOCK_CREATE_TOPICS, 0, 4), 0);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(kafka_admin_turn(admin, MOCK_PATIENCE_MS, &f->cluster, &f->e),
                         KAFKA_ADMIN_WAITING);
        assert_non_null(strstr(f->e.text, "topic orders was not created"));
        assert_int_equal(fake_log_count(&f->log, EVENT_TOPIC_UNAVAILABLE), 1);
    }
    rd_kafka_mock_topic_set_error(f->kafka.cluster, "orders", RD_KAFKA_RESP_ERR_NO_ERROR);
    assert_int_equal(kafka_admin_turn(admin, MOCK_PATIENCE_MS, &f->cluster, &f->e),
                     KAFKA_ADMIN_GOOD);
    assert_true(f->cluster.topics[0].partitions > 0);
    kafka_admin_close(admin);
}

TEST(nobody_there_is_reported_in_time)
{
    struct fixture *f = *state;
    int64_t began = clock_now_ms();
    enum kafka_admin_result result = KAFKA_ADMIN_WAITING;
    struct kafka_admin *admin;

    rd_kafka_mock_broker_set_down(f->kafka.cluster, 1);
    admin = kafka_admin_open(&f->kafka.cfg, &f->log_port, &f->e);
    assert_non_null(admin);
    MOCK_WAIT(result != KAFKA_ADMIN_WAITING,
              result = kafka_admin_turn(admin, 100, &f->cluster, &f->e));
    kafka_admin_close(admin);
    assert_int_equal(result, KAFKA_ADMIN_UNAVAILABLE);
    assert_true(clock_now_ms() - began < MOCK_PATIENCE_MS / 4);
    assert_non_null(strstr(f->e.text, "the connection is refused"));
    assert_int_equal(f->cluster.topics[0].partitions, 0);
}

/* A host name may have several addresses, and the first may fail late. */
TEST(an_outage_that_has_just_begun_proves_little)
{
    struct fixture *f = *state;
    struct kafka_admin *admin = kafka_admin_open(&f->kafka.cfg, &f->log_port, &f->e);
    enum kafka_admin_result result = KAFKA_ADMIN_WAITING;
    int64_t began_ms;

    mock_kafka_answer(&f->kafka, false);
    assert_int_equal(kafka_admin_turn(admin, 1500, &f->cluster, &f->e), KAFKA_ADMIN_WAITING);
    began_ms = clock_now_ms();
    rd_kafka_mock_broker_set_down(f->kafka.cluster, 1);
    MOCK_WAIT(result != KAFKA_ADMIN_WAITING,
              result = kafka_admin_turn(admin, 100, &f->cluster, &f->e));
    assert_int_equal(result, KAFKA_ADMIN_UNAVAILABLE);
    assert_in_range(clock_now_ms() - began_ms, 1000, MOCK_PATIENCE_MS);
    kafka_admin_close(admin);
}

TEST(a_bad_property_is_a_failure_of_usage)
{
    struct fixture *f = *state;

    config_set_property(&f->kafka.cfg, "no.such.property", "1", FROM_FLAG("-X"));
    assert_null(kafka_admin_open(&f->kafka.cfg, &f->log_port, &f->e));
    assert_int_equal(err_exit_status(&f->e), 2);
    assert_non_null(strstr(f->e.text, "no.such.property"));
}

/* The broker threads are woken by setting the same login again. */
TEST(a_long_password_stays_whole_when_brokers_are_woken)
{
    char password[10001] = "";
    char after[sizeof(password) + 1];
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_t *rk;

    memset(password, 'p', sizeof(password) - 1);
    assert_int_equal(rd_kafka_conf_set(conf, "sasl.password", password, NULL, 0), 0);
    rk = rd_kafka_new(RD_KAFKA_CONSUMER, conf, NULL, 0);
    assert_non_null(rk);
    assert_null(kafka_wake_brokers(rk));
    kafka_conf_get(rd_kafka_conf(rk), "sasl.password", after, sizeof(after));
    assert_string_equal(after, password);
    rd_kafka_destroy(rk);
}

static void take_none(void *, struct message *)
{
    fail();
}

/* A topic of dead letters is often missing: none was written yet. */
TEST(a_sample_of_a_missing_topic_says_so)
{
    struct fixture *f = *state;

    rd_kafka_mock_topic_set_error(f->kafka.cluster, "orders",
                                  RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
    assert_int_equal(kafka_sample_read(&f->kafka.cfg, 10, take_none, NULL, &f->e), -1);
    assert_non_null(strstr(f->e.text, "topic orders: "));
}

/* The broker never answers, so only the stop can end the wait before its limit. This is the last
 * test, since a stop cannot be undone. */
TEST(a_stop_ends_the_wait_for_a_topic)
{
    struct fixture *f = *state;
    int64_t began;

    f->kafka.cfg.kafka.connect_timeout_ms = MOCK_PATIENCE_MS;
    mock_kafka_answer(&f->kafka, false);
    stop_begin();
    stop_install();
    assert_int_equal(kill(getpid(), SIGTERM), 0);
    began = clock_now_ms();
    assert_int_equal(prepare(f, MOCK_PATIENCE_MS), KAFKA_ADMIN_WAITING);
    assert_in_range(clock_now_ms() - began, 0, MOCK_PATIENCE_MS / 4);
    assert_true(stop_count() > 0);
}
