#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

/* A broker that is unavailable, refuses requests or does not answer, also when a source ends. */

/* The member gets all partitions and reads the five records of the first one. */
static void read_five(struct group *f, struct member *m)
{
    group_write(f, 0, 0, 5);
    member_open(f, m);
    member_join(m);
    MOCK_WAIT(m->end[0] == 5, member_take(m, 0));
}

EACH_TEST(group_set_up, group_tear_down)

TEST(a_missing_broker_is_logged_once_and_the_source_recovers)
{
    struct group *f = *state;
    struct member *m = &f->a;

    read_five(f, m);
    rd_kafka_mock_broker_set_down(f->kafka.cluster, 1);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_UNAVAILABLE) == 1, member_take(m, 0));
    for (int i = 0; i < 500; i++) {
        member_take(m, 0);
        usleep(2000);
    }
    rd_kafka_mock_broker_set_up(f->kafka.cluster, 1);
    group_write(f, 0, 5, 8);
    MOCK_WAIT(m->position[0] == 8, {
        member_serve(m);
        if (m->is_ours[0])
            member_take(m, 0);
    });
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_AVAILABLE) == 1, member_serve(m));
    assert_int_equal(fake_log_count(&m->log, EVENT_KAFKA_UNAVAILABLE), 1);
}

/* Kafka is unavailable, and the client dies when it is back. */
static void replace_after_outage(struct group *f, struct member *m)
{
    config_set_property(&f->kafka.cfg, "group.instance.id", "named", FROM_TEST);
    member_open(f, m);
    member_join(m);
    rd_kafka_mock_broker_set_down(f->kafka.cluster, 1);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_UNAVAILABLE) == 1, member_serve(m));
    mock_kafka_delay(&f->kafka, MOCK_HEARTBEAT, 0, RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID);
    rd_kafka_mock_broker_set_up(f->kafka.cluster, 1);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_CONSUMER_REPLACED) == 1, member_serve(m));
}

TEST(kafka_is_back_for_the_client_that_replaces_one_that_died_while_it_was_unavailable)
{
    struct group *f = *state;
    struct member *m = &f->a;

    replace_after_outage(f, m);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_AVAILABLE) == 1, member_serve(m));
    assert_int_equal(fake_log_count(&m->log, EVENT_KAFKA_UNAVAILABLE), 1);
}

TEST(a_client_that_replaces_another_does_not_log_the_same_outage_again)
{
    struct group *f = *state;
    struct member *m = &f->a;
    size_t failed;

    replace_after_outage(f, m);
    rd_kafka_mock_broker_set_down(f->kafka.cluster, 1);
    failed = fake_log_count(&m->log, EVENT_KAFKA_LIBRARY);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_LIBRARY) >= failed + 2, member_serve(m));
    assert_int_equal(fake_log_count(&m->log, EVENT_KAFKA_UNAVAILABLE),
                     fake_log_count(&m->log, EVENT_KAFKA_AVAILABLE) + 1);
}

/* librdkafka repeats a commit after the coordinator was unavailable. */
TEST(a_commit_that_is_repeated_does_not_rewind_the_group)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 0, 0, 20);
    member_open(f, m);
    member_join(m);
    for (int32_t i = 0; i < GROUP_PARTITIONS; i++)
        MOCK_WAIT(m->end[i] >= 0, member_take(m, i));
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 500,
                     RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS);
    for (int64_t next = 1; next <= 20; next++) {
        m->port.store(m->port.self, 0, next, NULL, NULL);
        for (int i = 0; i < 25; i++) {
            member_serve(m);
            usleep(2000);
        }
    }
    MOCK_WAIT(m->acknowledged[0] == 20, member_serve(m));
    assert_false(m->went_back);
}

TEST(what_only_other_settings_help_is_for_good)
{
    struct group *f = *state;
    struct member *m = &f->a;
    struct err e = {0};

    rd_kafka_mock_push_request_errors(f->kafka.cluster, MOCK_JOIN_GROUP, 1,
                                      RD_KAFKA_RESP_ERR_INVALID_SESSION_TIMEOUT);
    member_open(f, m);
    MOCK_WAIT(member_serve_once(m, &e) < 0, (void)0);
    assert_non_null(strstr(e.text, "Invalid session timeout"));
    member_close(m);
    member_release(m);
    config_set_property(&f->kafka.cfg, "auto.offset.reset", "error", FROM_TEST);
    group_write(f, 1, 0, 1);
    member_open(f, m);
    MOCK_WAIT(member_serve_once(m, &e) < 0, (void)0);
    assert_string_equal(e.text, GROUP_TOPIC "/0: the group has no committed offset, and "
                                            "auto.offset.reset is set to error");
}

TEST(what_may_pass_is_logged_once_and_tried_again)
{
    struct group *f = *state;
    struct member *m = &f->a;
    struct err error;

    rd_kafka_mock_push_request_errors(
        f->kafka.cluster, MOCK_JOIN_GROUP, 3, RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED,
        RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED, RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED);
    member_open(f, m);
    MOCK_WAIT(kafka_source_take_error(m->source, &error), member_serve(m));
    assert_non_null(strstr(error.text, "maximum size"));
    member_join(m);
    assert_int_equal(fake_log_count(&m->log, EVENT_KAFKA_CONSUMER_ERROR), 3);
    assert_false(kafka_source_take_error(m->source, &error));
}

TEST(a_missing_permission_is_named_with_a_remedy_and_tried_again)
{
    struct group *f = *state;
    struct member *m = &f->a;

    rd_kafka_mock_push_request_errors(f->kafka.cluster, MOCK_JOIN_GROUP, 1,
                                      RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED);
    member_open(f, m);
    MOCK_WAIT(fake_log_last(&m->log, EVENT_KAFKA_READ_DENIED), member_serve(m));
    assert_non_null(strstr(fake_log_last(&m->log, EVENT_KAFKA_READ_DENIED)->fields, "remedy="));
    member_join(m);
}

/* The broker accepts connections but never answers. A plain close would hang forever. */
TEST(a_broker_that_does_not_answer_does_not_hold_the_close_up)
{
    struct group *f = *state;
    struct member *m = &f->a;
    int64_t began;

    read_five(f, m);
    mock_kafka_answer(&f->kafka, false);
    m->port.store(m->port.self, 0, 5, NULL, NULL);
    began = clock_now_ms();
    assert_int_equal(kafka_source_leave(m->source, 1000), -1);
    kafka_source_free(m->source);
    m->source = NULL;
    assert_true(clock_now_ms() - began < MOCK_PATIENCE_MS / 4);
    mock_kafka_answer(&f->kafka, true);
}

/* The member leaves the group in time, but the commit gets no answer. */
TEST(a_last_commit_without_an_answer_is_not_passed_over)
{
    struct group *f = *state;
    struct member *m = &f->a;

    read_five(f, m);
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 3500, RD_KAFKA_RESP_ERR_NO_ERROR);
    m->port.store(m->port.self, 0, 5, NULL, NULL);
    assert_int_equal(kafka_source_leave(m->source, 4000), -1);
    kafka_source_free(m->source);
    m->source = NULL;
}
