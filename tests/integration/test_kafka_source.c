#include <dlfcn.h>
#include <poll.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/stop.h"
#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

EACH_TEST(group_set_up, group_tear_down)

/* Which records a source reads, which offsets it commits, and which settings it refuses. */
TEST(records_come_in_order_up_to_the_end_and_stored_offsets_are_committed)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 1, 0, 20);
    group_write(f, 2, 0, 3);
    member_open(f, m);
    member_join(m);
    assert_int_equal(m->reported_by[1], SOURCE_ASSIGNED);
    assert_int_equal(m->assigned[1].committed, -1);
    assert_int_equal(m->assigned[1].low, 0);
    assert_int_equal(m->assigned[1].high, 20);
    assert_int_equal(m->assigned[0].high, 0);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        MOCK_WAIT(m->end[p] >= 0, member_take(m, p));
    assert_int_equal(m->position[1], 20);
    assert_int_equal(m->end[1], 20);
    assert_int_equal(m->end[2], 3);
    assert_int_equal(m->end[0], 0);
    assert_int_equal(m->port.high_watermark(m->port.self, 1), 20);
    m->port.store(m->port.self, 1, 12, NULL, NULL);
    MOCK_WAIT(m->acknowledged[1] == 12, member_serve(m));
    m->port.store(m->port.self, 1, 15, NULL, NULL);
    m->port.store(m->port.self, 2, 3, NULL, NULL);
    member_close(m);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 1), 15);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 2), 3);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0), -1);
    assert_int_equal(m->acknowledged[1], 15);
    assert_int_equal(m->acknowledged[2], 3);
}

/* librdkafka reports each commit for all assigned partitions. */
TEST(only_what_was_committed_is_reported_as_committed)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 1, 0, 20);
    group_write(f, 2, 0, 3);
    member_open(f, m);
    member_join(m);
    m->port.store(m->port.self, 1, 12, NULL, NULL);
    MOCK_WAIT(m->acknowledged[1] == 12, member_serve(m));
    m->port.store(m->port.self, 2, 3, NULL, NULL);
    MOCK_WAIT(m->acknowledged[2] == 3, member_serve(m));
    assert_int_equal(m->acknowledged[0], -1);
    assert_int_equal(m->acknowledged[1], 12);
    member_close(m);
}

TEST(what_a_record_holds_arrives_as_it_was)
{
    const struct header headers[] = {{"a", "1", 1}, {"a", "2\0x", 3}, {"e", "", 0}, {"n", NULL, 0}};
    struct group *f = *state;
    struct member *m = &f->a;
    struct message message;
    struct arena arena = {0};

    mock_kafka_write(&f->kafka, GROUP_TOPIC, 0, "key", "\xff\0{", 3, headers, 4);
    mock_kafka_write(&f->kafka, GROUP_TOPIC, 0, NULL, NULL, 0, NULL, 0);
    mock_kafka_write(&f->kafka, GROUP_TOPIC, 0, "", "", 0, NULL, 0);
    member_open(f, m);
    member_join(m);
    MOCK_WAIT(m->port.fetch(m->port.self, 0, &message) == FETCH_MESSAGE, member_serve(m));
    assert_int_equal(message.key_len, 3);
    assert_memory_equal(message.key, "key", 3);
    assert_int_equal(message.value_len, 3);
    assert_memory_equal(message.value, "\xff\0{", 3);
    assert_true(message.timestamp_ms > INT64_C(1600000000000));
    m->port.read_headers(m->port.self, &message, &arena);
    assert_int_equal(message.header_count, 4);
    for (size_t i = 0; i < 4; i++) {
        assert_string_equal(message.headers[i].name, headers[i].name);
        assert_int_equal(message.headers[i].value_len, headers[i].value_len);
        assert_int_equal(message.headers[i].value != NULL, headers[i].value != NULL);
        if (message.headers[i].value_len)
            assert_memory_equal(message.headers[i].value, headers[i].value, headers[i].value_len);
    }
    m->port.release(m->port.self, &message);
    MOCK_WAIT(m->port.fetch(m->port.self, 0, &message) == FETCH_MESSAGE, member_serve(m));
    assert_null(message.key);
    assert_null(message.value);
    m->port.read_headers(m->port.self, &message, &arena);
    assert_int_equal(message.header_count, 0);
    arena_release(&arena);
    m->port.release(m->port.self, &message);
    MOCK_WAIT(m->port.fetch(m->port.self, 0, &message) == FETCH_MESSAGE, member_serve(m));
    assert_non_null(message.value);
    assert_int_equal(message.value_len, 0);
    m->port.release(m->port.self, &message);
}

TEST(it_begins_where_it_is_asked_to_and_continues_from_what_was_committed)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 0, 0, 10);
    group_write(f, 1, 0, 10);
    member_open(f, m);
    m->start[0] = 7;
    member_join(m);
    MOCK_WAIT(m->end[0] >= 0, assert_true(member_take(m, 0) <= 3));
    MOCK_WAIT(m->end[1] >= 0, member_take(m, 1));
    assert_int_equal(m->position[0], 10);
    assert_int_equal(m->position[1], 10);
    m->port.store(m->port.self, 0, 9, NULL, NULL);
    m->port.store(m->port.self, 1, 4, NULL, NULL);
    member_close(m);
    member_open(f, &f->b);
    member_join(&f->b);
    assert_int_equal(f->b.assigned[0].committed, 9);
    assert_int_equal(f->b.assigned[1].committed, 4);
    MOCK_WAIT(f->b.end[1] >= 0, assert_true(member_take(&f->b, 1) <= 6));
    assert_int_equal(f->b.position[1], 10);
}

/* librdkafka itself would not commit a lower offset. Here the broker also refuses the commit
 * twice. */
TEST(an_offset_that_goes_back_is_committed_until_it_is_acknowledged)
{
    struct group *f = *state;

    group_write(f, 0, 0, 10);
    member_open(f, &f->a);
    member_join(&f->a);
    f->a.port.store(f->a.port.self, 0, 9, NULL, NULL);
    member_close(&f->a);
    member_open(f, &f->b);
    f->b.start[0] = 2;
    f->b.replaces_commit = true;
    for (int i = 0; i < 2; i++)
        mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0, RD_KAFKA_RESP_ERR_INVALID_GROUP_ID);
    MOCK_WAIT(member_count(&f->b) == GROUP_PARTITIONS,
              for (int32_t p = 1; p < GROUP_PARTITIONS; p++) member_take(&f->b, p));
    assert_int_equal(f->b.assigned[0].committed, 2);
    assert_int_equal(f->b.reported_by[0], SOURCE_ANSWERED);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0), 2);
    assert_int_equal(f->b.acknowledged[0], 2);
    f->b.port.store(f->b.port.self, 0, 4, NULL, NULL);
    MOCK_WAIT(f->b.acknowledged[0] == 4, member_serve(&f->b));
}

/* It would be taken for an offset of the next topic with this name. */
TEST(an_offset_of_a_topic_that_is_gone_is_not_committed_later)
{
    struct group *f = *state;
    struct member *m = &f->a;

    member_open(f, m);
    MOCK_WAIT(m->end[0] >= 0 && m->end[1] >= 0 && m->end[2] >= 0 && m->end[3] >= 0,
              for (int32_t p = 0; p < GROUP_PARTITIONS; p++) member_take(m, p));
    for (int i = 0; i < 20; i++) /* librdkafka tries some times */
        rd_kafka_mock_push_request_errors(f->kafka.cluster, MOCK_OFFSET_COMMIT, 1,
                                          RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
    m->port.store(m->port.self, 0, 9, NULL, NULL);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_OFFSETS_COMMIT_FAILED) > 0, member_serve(m));
    rd_kafka_mock_clear_request_errors(f->kafka.cluster, MOCK_OFFSET_COMMIT);
    m->port.store(m->port.self, 1, 3, NULL, NULL);
    MOCK_WAIT(m->acknowledged[1] == 3, member_serve(m));
    assert_int_equal(m->acknowledged[0], -1);
}

TEST(nor_is_one_of_a_partition_that_has_to_start_again)
{
    struct group *f = *state;
    struct member *m = &f->a;

    member_open(f, m);
    MOCK_WAIT(m->end[0] >= 0 && m->end[1] >= 0 && m->end[2] >= 0 && m->end[3] >= 0,
              for (int32_t p = 0; p < GROUP_PARTITIONS; p++) member_take(m, p));
    m->port.set_same_log(m->port.self, 0, false);
    m->port.store(m->port.self, 0, 9, NULL, NULL);
    m->port.store(m->port.self, 1, 3, NULL, NULL);
    MOCK_WAIT(m->acknowledged[1] == 3, member_serve(m));
    assert_int_equal(m->acknowledged[0], -1);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0), -1);
}

static bool is_group_left;

/* Replaces librdkafka's function, which returns NULL after the member has left the group. */
const char *rd_kafka_rebalance_protocol(rd_kafka_t *rk)
{
    const char *(*real)(rd_kafka_t *) = NULL;

    *(void **)&real = dlsym(RTLD_NEXT, "rd_kafka_rebalance_protocol");
    return is_group_left ? NULL : real(rk);
}

TEST(a_member_that_has_left_before_it_released_its_partitions_closes)
{
    struct group *f = *state;

    group_write(f, 0, 0, 10);
    member_open(f, &f->a);
    member_join(&f->a);
    f->a.port.store(f->a.port.self, 0, 9, NULL, NULL);
    is_group_left = true;
    member_close(&f->a);
    is_group_left = false;
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0), 9);
}

TEST(errors_of_fetching_lose_nothing)
{
    struct group *f = *state;
    struct member *m = &f->a;
    int taken = 0;

    member_open(f, m);
    member_join(m);
    rd_kafka_mock_push_request_errors(
        f->kafka.cluster, MOCK_FETCH, 4, RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
        RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART,
        RD_KAFKA_RESP_ERR_UNKNOWN);
    group_write(f, 0, 0, 10);
    MOCK_WAIT(m->position[0] == 10, taken += member_take(m, 0));
    assert_int_equal(taken, 10);
}

static struct record_mark await_probe(struct member *m, int32_t partition, int64_t offset,
                                      enum probe_result result)
{
    struct record_mark found = {.offset = -1};
    enum probe_result got = PROBE_OPEN;

    MOCK_WAIT(got != PROBE_OPEN, {
        member_serve(m);
        got = m->port.probe(m->port.self, partition, offset, &found);
    });
    assert_int_equal(got, result);
    return found;
}

TEST(it_finds_out_what_kafka_holds_at_an_offset)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 1, 0, 10);
    member_open(f, m);
    member_join(m);
    assert_int_equal(await_probe(m, 1, 3, PROBE_RECORD).offset, 3);
    assert_int_equal(await_probe(m, 1, 10, PROBE_END).offset, 10);
    await_probe(m, 1, 50, PROBE_OUT_OF_RANGE);
}

/* When a topic is recreated at once, the broker reports one error, and then delivers the records of
 * the new one from the old offset on. */
TEST(after_an_error_the_log_is_compared_before_it_is_read_on)
{
    struct group *f = *state;
    struct member *m = &f->a;
    struct message message;
    struct record_mark last;
    struct record_mark found;

    group_write(f, 0, 0, 1);
    member_open(f, m);
    member_join(m);
    MOCK_WAIT(m->port.fetch(m->port.self, 0, &message) == FETCH_MESSAGE, member_serve(m));
    last = message_mark(&message);
    m->port.release(m->port.self, &message);
    for (int i = 0; i < 2; i++) {
        rd_kafka_mock_push_request_errors(f->kafka.cluster, MOCK_FETCH, 1,
                                          RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
        group_write(f, 0, 1 + i, 1);
        MOCK_WAIT(m->port.must_check_log(m->port.self, 0), member_serve(m));
        found = await_probe(m, 0, last.offset, PROBE_RECORD);
        assert_true(record_mark_is_same(&found, &last));
        if (i == 0)
            m->port.set_same_log(m->port.self, 0, true);
    }
    m->is_ours[0] = false;
    m->port.set_same_log(m->port.self, 0, false);
    MOCK_WAIT(m->is_ours[0], member_serve(m));
    assert_int_equal(m->assigned[0].doubt, DOUBT_REPLACED);
    assert_int_equal(m->reported_by[0], SOURCE_STOPPED);
}

TEST(however_much_memory_is_allowed_it_opens)
{
    struct group *f = *state;
    struct err e = {0};

    f->a.log_port = fake_log_port(&f->a.log);
    config_set_property(&f->kafka.cfg, "fetch.max.bytes", "2147483135", FROM_FLAG("-X"));
    f->a.source = kafka_source_open(&(struct kafka_source_options){.cfg = &f->kafka.cfg,
                                                                   .fetch_bytes = (size_t)1 << 40,
                                                                   .wake_fd = -1,
                                                                   .log = &f->a.log_port},
                                    &e);
    if (!f->a.source)
        fail_msg("%s", e.text);
    f->a.port = kafka_source_port(f->a.source);
}

TEST(the_loop_is_woken_when_records_come)
{
    struct group *f = *state;
    struct member *m = &f->a;
    struct pollfd p;

    member_open(f, m);
    p = (struct pollfd){.fd = m->wake_fd, .events = POLLIN};
    while (member_count(m) < GROUP_PARTITIONS) {
        assert_int_equal(poll(&p, 1, MOCK_PATIENCE_MS), 1);
        stop_wait(m->wake_fd, -1, 0);
        member_serve(m);
    }
    for (int32_t i = 0; i < GROUP_PARTITIONS; i++)
        MOCK_WAIT(m->end[i] == 0, member_take(m, i));
    stop_wait(m->wake_fd, -1, 0);
    group_write(f, 2, 0, 1);
    while (member_take(m, 2) == 0) {
        assert_int_equal(poll(&p, 1, MOCK_PATIENCE_MS), 1);
        stop_wait(m->wake_fd, -1, 0);
    }
}

TEST(what_the_promise_rests_on_cannot_be_set_otherwise)
{
    static const char *const names[][2] = {{"enable.auto.offset.store", "true"},
                                           {"enable.partition.eof", "false"},
                                           {"no.such.property", "1"}};
    struct group *f = *state;

    f->a.log_port = fake_log_port(&f->a.log);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        struct config cfg = {0};
        struct err e = {0};

        config_init(&cfg);
        config_set_property(&cfg, names[i][0], names[i][1], FROM_FLAG("-X"));
        assert_null(kafka_source_open(
            &(struct kafka_source_options){
                .cfg = &cfg, .fetch_bytes = 1 << 20, .wake_fd = -1, .log = &f->a.log_port},
            &e));
        assert_int_equal(err_exit_status(&e), 2);
        assert_non_null(strstr(e.text, names[i][0]));
        config_release(&cfg);
    }
}
