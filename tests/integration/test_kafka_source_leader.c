#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

/* Assignments with partitions without a leader, or over a slow connection. */

/* Reads all waiting records of the assigned partitions and counts them. */
static void take_all(struct member *m, int taken[GROUP_PARTITIONS])
{
    struct message message;

    member_serve(m);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        if (m->is_ours[p])
            taken[p] += member_take(m, p);
        else
            assert_int_equal(m->port.fetch(m->port.self, p, &message), FETCH_NOTHING);
}

static enum log_level first_level(const struct fake_log *log, enum log_event_id event)
{
    for (size_t i = 0; i < log->count; i++)
        if (log->entries[i].event == event)
            return log->entries[i].level;
    fail_msg("not logged");
    return LOG_ERROR;
}

static void read_with_a_partition_without_a_leader(struct group *f)
{
    struct member *m = &f->a;
    int taken[GROUP_PARTITIONS] = {0};

    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        group_write(f, p, 0, 5);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, -1);
    member_open(f, m);
    MOCK_WAIT(taken[0] == 5 && taken[1] == 5 && taken[3] == 5, take_all(m, taken));
    assert_int_equal(member_count(m), GROUP_PARTITIONS - 1);
    group_write(f, 0, 5, 8);
    MOCK_WAIT(taken[0] == 8, take_all(m, taken));
    /* An election takes a moment, so only a lasting failure is a warning. */
    assert_int_equal(first_level(&m->log, EVENT_OFFSETS_QUERY_FAILED), LOG_DEBUG);
    MOCK_WAIT(fake_log_last(&m->log, EVENT_OFFSETS_QUERY_FAILED)->level == LOG_WARN,
              take_all(m, taken));
    m->port.store(m->port.self, 1, 4, NULL, NULL);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, 1);
    group_write(f, 2, 5, 7);
    MOCK_WAIT(taken[2] == 7, take_all(m, taken));
    assert_int_equal(m->reported_by[2], SOURCE_ANSWERED);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        group_write(f, p, (int)m->position[p], 10);
    MOCK_WAIT(taken[0] == 10 && taken[1] == 10 && taken[2] == 10 && taken[3] == 10,
              take_all(m, taken));
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++) {
        assert_int_equal(m->position[p], 10);
        m->port.store(m->port.self, p, 10, NULL, NULL);
    }
    member_close(m);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, p), 10);
}

EACH_TEST(group_set_up, group_tear_down)

TEST(a_partition_without_a_leader_holds_no_other_up_and_begins_when_it_has_one)
{
    read_with_a_partition_without_a_leader(*state);
}

static bool waits(const struct member *m, int32_t partition)
{
    return m->port.waits_for_kafka(m->port.self, partition);
}

TEST(a_partition_waits_for_kafka_while_it_lacks_a_leader_and_not_while_it_lacks_records)
{
    struct group *f = *state;
    struct member *m = &f->a;
    int taken[GROUP_PARTITIONS] = {0};

    /* A newer response names the leader, and the mock cluster of 2.8 crashes if there is none. */
    rd_kafka_mock_set_apiversion(f->kafka.cluster, MOCK_FETCH, 0, 11);
    config_set_property(&f->kafka.cfg, "statistics.interval.ms", "50", FROM_TEST);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, -1);
    member_open(f, m);
    MOCK_WAIT(waits(m, SOURCE_NEW_PARTITIONS), member_serve(m));
    MOCK_WAIT(m->end[1] == 0 && !waits(m, 1), take_all(m, taken));
    assert_true(waits(m, 2));
    assert_false(waits(m, SOURCE_NEW_PARTITIONS));
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 1, -1);
    MOCK_WAIT(waits(m, 1), take_all(m, taken));
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, 1);
    MOCK_WAIT(m->end[2] == 0 && !waits(m, 2), take_all(m, taken));
}

TEST(so_it_does_when_partitions_come_and_go_one_by_one)
{
    struct group *f = *state;

    config_set_property(&f->kafka.cfg, "partition.assignment.strategy", "cooperative-sticky",
                        FROM_TEST);
    read_with_a_partition_without_a_leader(f);
}

/* Returns true if librdkafka's debug log says that it looks up a logical offset (BEGINNING,
 * END). */
static bool was_given_a_logical_offset(const struct member *m)
{
    for (size_t i = 0; i < m->log.count; i++)
        if (strstr(m->log.entries[i].fields, "logical offset") ||
            strstr(m->log.entries[i].fields, "at offset END") ||
            strstr(m->log.entries[i].fields, "at offset BEGINNING"))
            return true;
    return false;
}

/* librdkafka would ask for the offset every half second. A late answer would then move the
 * position, after the real start was assigned. */
TEST(no_partition_is_ever_assigned_at_a_logical_offset)
{
    struct group *f = *state;
    struct member *m = &f->a;
    int taken[GROUP_PARTITIONS] = {0};

    config_set_property(&f->kafka.cfg, "debug", "topic", FROM_TEST);
    group_write(f, 2, 0, 20);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, -1);
    member_open(f, m);
    MOCK_WAIT(member_count(m) == GROUP_PARTITIONS - 1, member_serve(m));
    MOCK_WAIT(fake_log_count(&m->log, EVENT_OFFSETS_QUERY_FAILED) > 2, take_all(m, taken));
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, 1);
    MOCK_WAIT(taken[2] == 20, take_all(m, taken));
    assert_non_null(fake_log_last(&m->log, EVENT_KAFKA_LIBRARY));
    assert_false(was_given_a_logical_offset(m));
}

TEST(a_partition_without_a_leader_can_be_released)
{
    struct group *f = *state;
    struct err error;

    config_set_property(&f->kafka.cfg, "partition.assignment.strategy", "cooperative-sticky",
                        FROM_TEST);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, 2, -1);
    member_open(f, &f->a);
    MOCK_WAIT(member_count(&f->a) == GROUP_PARTITIONS - 1, member_serve(&f->a));
    MOCK_WAIT(kafka_source_take_error(f->a.source, &error), member_serve(&f->a));
    assert_non_null(strstr(error.text, "Leader not available"));
    member_close(&f->a);
    assert_int_equal(fake_log_count(&f->a.log, EVENT_PARTITION_UNASSIGN_FAILED), 0);
}

/* librdkafka joins the group again only after it was given an assignment, and the others wait. */
TEST(a_member_that_can_start_nothing_takes_part_in_rebalances)
{
    struct group *f = *state;

    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        rd_kafka_mock_partition_set_leader(f->kafka.cluster, GROUP_TOPIC, p, -1);
    member_open(f, &f->a);
    MOCK_WAIT(fake_log_count(&f->a.log, EVENT_OFFSETS_QUERY_FAILED) > 0, member_serve(&f->a));
    member_open(f, &f->b);
    MOCK_WAIT(f->a.revocations > 0, (member_serve(&f->a), member_serve(&f->b)));
}

TEST(a_slow_connection_does_not_hold_a_turn_up)
{
    struct group *f = *state;

    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        group_write(f, p, 0, p + 1);
    rd_kafka_mock_broker_set_rtt(f->kafka.cluster, 1, 600);
    member_open(f, &f->a);
    member_join(&f->a);
    assert_in_range(f->a.longest_ms, 0, MOCK_TURN_MS);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        assert_int_equal(f->a.assigned[p].high, p + 1);
    rd_kafka_mock_broker_set_rtt(f->kafka.cluster, 1, 0);
}
