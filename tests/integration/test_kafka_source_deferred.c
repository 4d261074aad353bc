/* Commits whose metadata has deferred offsets. */

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "support/origins.h"
#include "support/source_group.h"
#include "support/test.h"

#define SINCE_MS INT64_C(1795367071000)

/* Stores a position whose deferred offsets are `first` and those from `from` on. */
static void store(struct member *m, int64_t next, int64_t first, int64_t from)
{
    struct deferred_set set = {0};

    deferred_set_change(&set, (struct deferred_offset){first, SINCE_MS, 0});
    for (int64_t offset = from; offset < next; offset++)
        deferred_set_change(&set, (struct deferred_offset){offset, SINCE_MS, 0});
    m->port.store(m->port.self, 0, next, NULL, &set);
    deferred_set_release(&set);
}

static void wait_for_commit(struct member *m, int64_t offset)
{
    m->acknowledged[0] = -1;
    MOCK_WAIT(m->acknowledged[0] == offset, member_serve(m));
}

static void join(struct group *f)
{
    mock_kafka_set(&f->kafka, "processor.kind", "command"); /* a simulation defers nothing */
    group_write(f, 0, 0, 1);
    member_open(f, &f->a);
    member_join(&f->a);
    /* Commits are held back until each partition has answered. */
    for (int32_t p = 0; p < GROUP_PARTITIONS; p++)
        MOCK_WAIT(f->a.end[p] >= 0, {
            member_serve(&f->a);
            member_take(&f->a, p);
        });
}

/* Returns what the next member learns about the partition. Its word is only borrowed by the event,
 * so the tests look at its length. */
static const struct assigned_partition *hand_over(struct group *f)
{
    member_close(&f->a);
    member_open(f, &f->b);
    f->b.start[0] = 0;
    member_join(&f->b);
    return &f->b.assigned[0];
}

EACH_TEST(group_set_up, group_tear_down)

TEST(a_change_of_the_metadata_alone_is_committed_and_the_next_member_gets_the_position)
{
    struct group *f = *state;
    const struct assigned_partition *a;

    join(f);
    store(&f->a, 20, 3, 10);
    wait_for_commit(&f->a, 3);
    store(&f->a, 20, 3, 19);
    a = hand_over(f);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0), 3);
    assert_int_equal(a->committed, 20);
    assert_int_equal(a->commit.offset, 3);
    assert_int_not_equal(a->author, COMMIT_BY_OTHERS);
    assert_int_equal(a->commit.deferred_len, strlen(".-pwsgrDDP"));
}

TEST(the_end_of_the_last_deferred_record_is_committed_again_after_an_error)
{
    struct group *f = *state;

    join(f);
    store(&f->a, 20, 3, 20);
    wait_for_commit(&f->a, 3);
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0,
                     RD_KAFKA_RESP_ERR_INVALID_COMMIT_OFFSET_SIZE);
    f->a.port.store(f->a.port.self, 0, 20, NULL, &(struct deferred_set){0});
    MOCK_WAIT(fake_log_count(&f->a.log, EVENT_OFFSETS_COMMIT_FAILED) == 1, member_serve(&f->a));
    member_close(&f->a);
    assert_int_equal(mock_kafka_committed(&f->kafka, GROUP_TOPIC, 0), 20);
}

TEST(metadata_that_the_broker_finds_too_large_is_halved)
{
    struct group *f = *state;
    const struct assigned_partition *a;

    join(f);
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0, RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE);
    store(&f->a, 3000, 3, 4);
    wait_for_commit(&f->a, 3);
    assert_int_equal(fake_log_count(&f->a.log, EVENT_OFFSETS_COMMIT_FAILED), 1);
    a = hand_over(f);
    assert_in_range(a->committed, COMMIT_TEXT_ROOM / 2 - 200, COMMIT_TEXT_ROOM / 2);
}

/* Commits so many deferred offsets, which take one character each. */
static void commit_deferred(struct member *m, int64_t count)
{
    store(m, 3 + count, 3, 4);
    wait_for_commit(m, 3);
}

static bool has_counted(struct member *m, const char *fields)
{
    const struct fake_log_entry *entry = fake_log_last(&m->log, EVENT_DEFERRED_COMMITS);

    return entry && strcmp(entry->fields, fields) == 0;
}

TEST(a_commit_that_fills_up_is_logged_once_at_three_quarters_and_once_at_the_overflow)
{
    struct group *f = *state;
    const struct fake_log *log = &f->a.log;

    join(f);
    commit_deferred(&f->a, 2800);
    assert_int_equal(fake_log_count(log, EVENT_DEFERRED_COMMIT_NEARLY_FULL), 0);
    commit_deferred(&f->a, 3100);
    MOCK_WAIT(has_counted(&f->a, "nearly_full=1 full=0 "), member_serve(&f->a));
    assert_int_equal(fake_log_count(log, EVENT_DEFERRED_COMMIT_FULL), 0);
    commit_deferred(&f->a, 4100);
    commit_deferred(&f->a, 3900);
    commit_deferred(&f->a, 4100);
    MOCK_WAIT(has_counted(&f->a, "nearly_full=0 full=1 "), member_serve(&f->a));
    commit_deferred(&f->a, 3100);
    commit_deferred(&f->a, 10);
    MOCK_WAIT(has_counted(&f->a, "nearly_full=0 full=0 "), member_serve(&f->a));
    assert_int_equal(fake_log_count(log, EVENT_DEFERRED_COMMIT_NEARLY_FULL), 1);
    assert_int_equal(fake_log_count(log, EVENT_DEFERRED_COMMIT_FULL), 1);
}

TEST(a_commit_that_overflows_a_halved_room_is_logged_with_that_room)
{
    struct group *f = *state;

    join(f);
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0, RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE);
    commit_deferred(&f->a, 3100);
    assert_int_equal(fake_log_count(&f->a.log, EVENT_DEFERRED_COMMIT_NEARLY_FULL), 0);
    assert_int_equal(fake_log_count(&f->a.log, EVENT_DEFERRED_COMMIT_FULL), 1);
    assert_non_null(
        strstr(fake_log_last(&f->a.log, EVENT_DEFERRED_COMMIT_FULL)->fields, "room_bytes=2048 "));
}

TEST(a_full_commit_is_no_longer_counted_when_its_partition_is_revoked)
{
    struct group *f = *state;

    /* A cooperative member that is alone keeps its partitions in a rebalance. */
    config_set_property(&f->kafka.cfg, "partition.assignment.strategy", "range", FROM_TEST);
    join(f);
    commit_deferred(&f->a, 4100);
    MOCK_WAIT(has_counted(&f->a, "nearly_full=0 full=1 "), member_serve(&f->a));
    mock_kafka_delay(&f->kafka, MOCK_HEARTBEAT, 0, RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS);
    MOCK_WAIT(has_counted(&f->a, "nearly_full=0 full=0 "), member_serve(&f->a));
}

TEST(the_next_member_gets_the_confirmed_offsets)
{
    struct group *f = *state;

    join(f);
    f->a.port.store_confirmed(f->a.port.self, 0, &(struct range_word){"BC"});
    store(&f->a, 20, 3, 10);
    assert_string_equal(hand_over(f)->commit.confirmed.text, "BC");
}

TEST(confirmed_offsets_give_way_first_if_the_broker_finds_the_metadata_too_large)
{
    struct group *f = *state;
    const struct assigned_partition *a;

    join(f);
    f->a.port.store_confirmed(f->a.port.self, 0, &(struct range_word){"BC"});
    mock_kafka_delay(&f->kafka, MOCK_OFFSET_COMMIT, 0, RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE);
    commit_deferred(&f->a, 3000);
    a = hand_over(f);
    assert_int_equal(a->committed, 3003);
    assert_string_equal(a->commit.confirmed.text, "");
}
