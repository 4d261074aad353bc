#include <stddef.h>
#include <stdint.h>

#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

/* Members that join, leave and are replaced. */

EACH_TEST(group_set_up, group_tear_down)

/* A second member gets half of the partitions; after it has left, the first one has all again. The
 * new owner of a partition starts at the offset that was stored before the release. */
TEST(two_members_share_the_partitions)
{
    struct group *f = *state;

    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        group_write(f, p, 0, 5);
    member_open(f, &f->a);
    member_join(&f->a);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++) {
        MOCK_WAIT(f->a.end[p] >= 0, member_take(&f->a, p));
        f->a.port.store(f->a.port.self, p, 3, NULL, NULL);
    }
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        MOCK_WAIT(f->a.acknowledged[p] == 3, member_serve(&f->a));
    member_open(f, &f->b);
    MOCK_WAIT(member_count(&f->a) == 2 && member_count(&f->b) == 2, {
        member_serve(&f->a);
        member_serve(&f->b);
    });
    assert_true(f->a.revocations > 0);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++) {
        assert_true(f->a.is_ours[p] != f->b.is_ours[p]);
        if (f->b.is_ours[p])
            assert_int_equal(f->b.assigned[p].committed, 3);
        else /* ignored, since the partition is no longer assigned */
            f->b.port.store(f->b.port.self, p, 1, NULL, NULL);
    }
    member_close(&f->b);
    member_join(&f->a);
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, p), 3);
}

/* As where a tracker that finds no committed offset begins. If it is killed then, nobody has reset
 * the group. */
TEST(a_commit_before_the_first_record_is_known_as_a_trackers)
{
    struct group *f = *state;

    group_write(f, 0, 0, 5);
    member_open(f, &f->a);
    member_join(&f->a);
    f->a.port.store(f->a.port.self, 0, 0, NULL, NULL);
    MOCK_WAIT(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0) == 0, member_serve(&f->a));
    member_close(&f->a);
    member_open(f, &f->b);
    member_join(&f->b);
    assert_int_equal(f->b.assigned[0].committed, 0);
    assert_int_not_equal(f->b.assigned[0].author, COMMIT_BY_OTHERS);
}

TEST(a_member_that_is_fenced_is_one_warning)
{
    struct group *f = *state;
    struct member *m = &f->a;

    config_set_property(&f->kafka.cfg, "group.instance.id", "named", FROM_TEST);
    group_write(f, 0, 0, 5);
    member_open(f, m);
    member_join(m);
    MOCK_WAIT(m->position[0] == 5, member_take(m, 0));
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0, RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID);
    m->port.store(m->port.self, 0, 5, NULL, NULL);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_CONSUMER_REPLACED) == 1, member_serve(m));
    member_join(m);
    for (size_t i = 0; i < m->log.count; i++)
        if (m->log.entries[i].level >= LOG_WARN)
            assert_int_equal(m->log.entries[i].event, EVENT_KAFKA_CONSUMER_REPLACED);
}

static bool blames_another_tracker(struct group *f, struct member *m, int64_t offset)
{
    size_t replaced = fake_log_count(&m->log, EVENT_KAFKA_CONSUMER_REPLACED);

    member_join(m);
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0, RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID);
    m->port.store(m->port.self, 0, offset, NULL, NULL);
    MOCK_WAIT(fake_log_count(&m->log, EVENT_KAFKA_CONSUMER_REPLACED) > replaced, member_serve(m));
    return kafka_source_take_fenced(m->source);
}

/* As after Kafka hung: a commit of the old session arrives when the member has joined again. */
TEST(a_member_that_is_fenced_after_it_lost_its_session_keeps_its_name_once)
{
    struct group *f = *state;
    struct member *m = &f->a;

    group_write(f, 0, 0, 5);
    member_open(f, m);
    member_join(m);
    mock_kafka_delay(&f->kafka, MOCK_HEARTBEAT, 0, RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION);
    MOCK_WAIT(m->revocations == 1, member_serve(m));
    assert_false(blames_another_tracker(f, m, 1));
    assert_true(blames_another_tracker(f, m, 2));
}

/* As after a tracker was frozen during a rebalance, for longer than its session: librdkafka joins
 * again with another id, and keeps the partitions. */
TEST(a_member_that_the_group_has_removed_loses_its_partitions)
{
    struct group *f = *state;
    struct member *m = &f->a;
    int64_t next = 0;

    config_set_property(&f->kafka.cfg, "partition.assignment.strategy", "cooperative-sticky",
                        FROM_TEST);
    member_open(f, m);
    member_join(m);
    mock_kafka_delay(&f->kafka, MOCK_JOIN_GROUP, 0, RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
    mock_kafka_delay(&f->kafka, MOCK_HEARTBEAT, 0, RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS);
    MOCK_WAIT(m->revocations == 1, {
        m->port.store(m->port.self, 0, ++next, NULL, NULL);
        member_serve(m);
    });
    assert_int_equal(fake_log_count(&m->log, EVENT_KAFKA_CONSUMER_REPLACED), 1);
    member_join(m);
}
