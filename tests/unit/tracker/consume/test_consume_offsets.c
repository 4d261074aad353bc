#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/strbuf.h"
#include "support/flow_world.h"
#include "support/test.h"
#include "support/valid_order.h"
#include "tracker/consume/position/placement.h"

EACH_TEST(world_set_up, world_tear_down)

TEST(an_open_transaction_is_no_recreated_topic)
{
    struct world *w = *state;

    w->journal.next[0] = 5;
    w->source.partitions[0].committed = 5;
    w->source.partitions[0].author = COMMIT_BY_TRACKER;
    w->source.partitions[0].commit.last.offset = -1;
    world_add_orders(w, 0, 3);
    w->source.partitions[0].in_transaction = 100;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 1000);
    assert_int_equal(w->source.partitions[0].start, 5);
    assert_int_equal(w->lines, 0);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 0);
}

TEST(an_offset_of_another_program_gets_the_text_of_the_tracker)
{
    struct world *w = *state;

    fake_source_skip(&w->source, 0, 5);
    w->source.partitions[0].committed = 5;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 1000);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(w->source.partitions[0].author, COMMIT_BY_US);
}

TEST(confirmed_offsets_are_inherited_only_where_the_partition_simply_continues)
{
    for (int has_gap = 0; has_gap <= 1; has_gap++, world_tear_down(state), world_set_up(state)) {
        struct world *w = *state;
        struct fake_partition *p = &w->source.partitions[0];

        w->policy.lane.processor = "http";
        world_add_orders(w, 0, 30);
        world_inherit(w, 0, 20, &(struct deferred_set){0});
        p->commit.confirmed = (struct range_word){"KD"}; /* the offsets 10 to 12 */
        fake_source_expire(&w->source, 0, has_gap ? 25 : 0);
        world_begin(w);
        fake_source_assign(&w->source, 0, 0);
        world_run_for(w, 5000);
        assert_string_equal(p->confirmed.text, has_gap ? "ZF" : "KDHK");
    }
}

/* A broker that is cut off from the controller reports an end that is too low. */
TEST(a_stale_leader_is_not_believed)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    world_begin_with_orders(w, 6);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 1000);
    world_add_orders(w, 0, 2);
    p->is_stale = true;
    p->stale_end = 3;
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 10 * PLACEMENT_CONFIRM_MS);
    assert_int_equal(w->lines, 6);
    assert_true(fake_log_count(&w->log, EVENT_OFFSETS_DOUBTFUL) >= 2);
    p->is_stale = false;
    world_run_for(w, 1000);
    assert_int_equal(p->start, 6);
    assert_int_equal(w->lines, 8);
    assert_int_equal(world_committed(w, 0), 8);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 0);
}

TEST(while_a_leader_is_doubted_the_lag_is_unknown_and_the_lane_blocked)
{
    struct world *w = *state;
    struct strbuf metrics = {0};

    world_add_orders(w, 0, 3);
    w->journal.next[0] = 6;
    w->source.partitions[0].committed = 6;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 2000);
    consume_write_metrics(&w->c, &metrics);
    assert_non_null(strstr(strbuf_text(&metrics), "\"lag\":null"));
    assert_non_null(strstr(strbuf_text(&metrics), "\"lanes_blocked\":1"));
    strbuf_release(&metrics);
}

/* Six orders are journaled, then the log is truncated to three. The tracker runs for `ms` then. */
static void truncate_log(struct world *w, int64_t ms)
{
    world_begin_with_orders(w, 6);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 1000);
    fake_source_truncate(&w->source, 0, 3);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, ms);
    assert_int_equal(w->lines, 6);
    memset(&w->journaled_in[0][3], 0, 3 * sizeof(w->journaled_in[0][3]));
    w->last_journaled[0] = 3;
}

TEST(a_truncated_log_continues_at_its_end_when_it_grows)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    truncate_log(w, 2 * PLACEMENT_CONFIRM_MS);
    world_add_orders(w, 0, 2);
    world_run_for(w, 2 * PLACEMENT_CONFIRM_MS);
    assert_int_equal(p->start, 3);
    assert_int_equal(w->lines, 8);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 1);
}

/* A tracker that is killed before its first commit must not find the old one: when the new log has
 * grown past it, the next start would skip the records before it. */
TEST(an_old_commit_is_replaced_before_the_new_log_is_read)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    truncate_log(w, 1000);
    world_add_orders(w, 0, 9);
    p->keeps_commit = true;
    world_run_for(w, 2 * PLACEMENT_CONFIRM_MS);
    assert_true(p->replaced_commits > 0);
    assert_int_equal(w->lines, 6);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 0);
    p->keeps_commit = false;
    world_run_for(w, 1000);
    assert_int_equal(p->start, 3);
    assert_int_equal(w->lines, 15);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_TOPIC_RECORDS_LOST), 1);
}

TEST(a_topic_that_is_recreated_while_it_is_read_is_journaled_from_its_new_beginning)
{
    static const int orders[] = {3, 5, 9}; /* records in the new topic; the old one had five */
    struct world *w = *state;

    for (size_t i = 0; i < sizeof(orders) / sizeof(orders[0]); i++) {
        int32_t p = (int32_t)i;
        size_t before;

        world_add_orders(w, p, 5);
        if (i == 0)
            world_begin(w);
        fake_source_assign(&w->source, p, p);
        world_run_for(w, 100);
        before = w->lines;
        fake_source_recreate(&w->source, p);
        memset(w->journaled_in[p], 0, sizeof(w->journaled_in[p]));
        w->last_journaled[p] = 0;
        world_add_orders(w, p, orders[i]);
        world_run_for(w, PLACEMENT_CONFIRM_MS + 1000);
        assert_int_equal(w->lines - before, orders[i]);
        assert_int_equal(world_committed(w, p), orders[i]);
        assert_int_equal(fake_log_count(&w->log, EVENT_TOPIC_RECREATED), i + 1);
    }
}

/* A topic that is deleted and created again at once, or a broker with another disk: Kafka delivers
 * the records after the old position as if nothing had happened. */
TEST(a_log_that_is_replaced_in_silence_is_journaled_from_its_beginning)
{
    struct world *w = *state;

    world_begin_with_orders(w, 5);
    fake_source_replace(&w->source, 0, 0, 0);
    for (int i = 0; i < 9; i++)
        fake_source_add_bytes(&w->source, 0, "new", 3, VALID_ORDER, strlen(VALID_ORDER));
    memset(w->journaled_in[0], 0, sizeof(w->journaled_in[0]));
    w->last_journaled[0] = 0;
    world_run_for(w, 2000);
    assert_int_equal(w->lines, 14);
    assert_int_equal(world_committed(w, 0), 9);
    assert_int_equal(fake_log_count(&w->log, EVENT_TOPIC_RECREATED), 1);
    assert_int_equal(w->source.partitions[0].compares, 1);
}

/* Reads records of a new log before the old one is found to be gone. */
static void read_on_in_another_log(struct world *w)
{
    struct fake_partition *p = &w->source.partitions[0];

    world_begin_with_orders(w, 5);
    p->is_replaced = true;
    world_run_for(w, 100);
    assert_false(p->is_replaced);
    fake_source_replace(&w->source, 0, 0, 5000);
    p->is_replaced = false;
    for (int i = 0; i < 5; i++)
        w->journaled_in[0][i] = 1; /* for the witness: they are missed */
    world_add_orders(w, 0, 9);
    world_run_for(w, 100);
    assert_int_equal(w->lines, 9);
}

static void find_the_other_log(struct world *w)
{
    struct fake_partition *p = &w->source.partitions[0];

    memset(w->journaled_in[0], 0, sizeof(w->journaled_in[0]));
    w->last_journaled[0] = 0;
    p->is_replaced = true;
    world_run_for(w, 2000);
    assert_int_equal(p->start, 0);
    assert_int_equal(w->lines, 18);
    assert_int_equal(fake_log_count(&w->log, EVENT_TOPIC_RECREATED), 1);
}

/* Then the newest record is one of the new log. */
TEST(a_replaced_log_is_found_even_after_records_of_it_were_read)
{
    read_on_in_another_log(*state);
    find_the_other_log(*state);
}

TEST(so_it_is_if_the_partition_was_lost_before_the_next_check)
{
    struct world *w = *state;

    read_on_in_another_log(w);
    fake_source_revoke(&w->source, 0, 0, true);
    world_run_for(w, 100);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 10);
    assert_int_equal(w->source.partitions[0].start, 9);
    find_the_other_log(w);
}

/* It had the partition when the topic was created again, and has processed `count` records. */
static void return_after(struct world *w, int count)
{
    struct fake_partition *p = &w->source.partitions[0];

    world_begin_with_orders(w, 5);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 1000);
    fake_source_replace(&w->source, 0, 0, 5000);
    world_add_orders(w, 0, count);
    for (int i = 0; i < count; i++)
        w->journaled_in[0][i] = 1; /* for the witness: by the other one */
    fake_source_commit(&w->source, 0, count);
    p->is_replaced = false;
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    p->is_replaced = true;
    world_run_for(w, 1000);
    assert_false(p->is_replaced);
    assert_int_equal(p->start, count);
    assert_int_equal(w->lines, 5);
}

TEST(what_another_tracker_did_in_a_new_log_is_not_done_again)
{
    return_after(*state, 9);
}

TEST(nor_is_it_if_the_new_log_is_as_long_as_the_old_one)
{
    return_after(*state, 5);
}

/* A broker came back with an empty disk, and the group still has the commit. */
TEST(a_commit_for_the_old_log_is_known_by_its_record)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    world_add_orders(w, 0, 5);
    fake_source_commit(&w->source, 0, 5);
    fake_source_replace(&w->source, 0, 0, 5000);
    world_add_orders(w, 0, 9);
    p->is_replaced = false;
    p->is_slow = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 10);
    assert_int_equal(p->start, 5);
    p->is_slow = false;
    p->is_replaced = true;
    world_run_for(w, 2000);
    assert_int_equal(p->start, 0);
    assert_int_equal(world_committed(w, 0), 9);
}

/* The tracker has no line of the partition yet: another one has processed it so far. */
TEST(a_replaced_log_is_found_by_the_record_before_the_start)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    world_add_orders(w, 0, 5);
    p->committed = 5;
    p->author = COMMIT_BY_TRACKER;
    p->commit.last.offset = -1;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    p->is_replaced = true;
    world_run_for(w, 100);
    assert_false(p->is_replaced);
    fake_source_replace(&w->source, 0, 0, 5000);
    p->committed = 0;
    world_add_orders(w, 0, 9);
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 9);
    assert_int_equal(world_committed(w, 0), 9);
}

/* The source pauses its checks under a quota. */
TEST(a_replaced_log_is_not_read_on_while_checks_pause)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 8;
    world_begin_with_orders(w, 5);
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    world_add_orders(w, 0, 1);
    world_run_for(w, 100);
    fake_source_replace(&w->source, 0, 0, 5000);
    world_add_orders(w, 0, 9);
    world_run_for(w, 100);
    p->is_replaced = false;
    world_run_for(w, 100);
    assert_int_equal(w->processor.pending_count, 1);
    assert_int_equal(p->position, 6);
}

TEST(nothing_is_read_before_the_log_is_known_to_be_the_same)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    world_begin_with_orders(w, 5);
    p->is_replaced = p->is_silent = true;
    world_add_orders(w, 0, 3);
    world_run_for(w, 2000);
    assert_int_equal(w->lines, 5);
    assert_in_range(world_turn(w), 1, 10); /* the partition waits for the answer */
    p->is_silent = false;
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 8);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 0);
}

TEST(a_record_that_compaction_has_removed_is_missed_only_once)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    world_begin_with_orders(w, 5);
    p->records[4].offset = p->end++;
    p->is_slow = true;
    for (size_t i = 1; i <= 2; i++) {
        p->is_replaced = true;
        world_run_for(w, 1000);
        assert_false(p->is_replaced);
        assert_int_equal(p->compares, i);
        assert_int_equal(fake_log_count(&w->log, EVENT_PARTITION_ASSIGNED), 2);
    }
}

/* Here also the record of the check before is gone. */
TEST(nor_are_two_such_records_missed_again_and_again)
{
    struct world *w = *state;
    struct fake_partition *p = &w->source.partitions[0];

    world_begin_with_orders(w, 5);
    p->is_replaced = true;
    world_run_for(w, 100);
    world_add_orders(w, 0, 3);
    world_run_for(w, 100);
    assert_int_equal(w->journal.checked[0].offset, 4);
    p->records[4].offset = 3;
    p->records[7].offset = p->end++;
    p->is_slow = true;
    for (int i = 0; i < 3; i++) {
        p->is_replaced = true;
        world_run_for(w, 1000);
        assert_false(p->is_replaced);
        assert_int_equal(fake_log_count(&w->log, EVENT_PARTITION_ASSIGNED), 2);
    }
}

/* The old log has gone: nobody could read them again. */
TEST(records_of_the_old_log_that_are_in_progress_get_their_lines)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 500};
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    fake_source_replace(&w->source, 0, 0, 5000);
    world_add_orders(w, 0, 1);
    world_run_for(w, 300);
    assert_int_equal(w->lines, 0);
    world_run_for(w, 300);
    assert_int_equal(w->lines, 1);
    memset(w->journaled_in[0], 0, sizeof(w->journaled_in[0]));
    w->last_journaled[0] = 0;
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 2);
    assert_int_equal(w->processor.cancels, 0);
}

/* The same when Kafka has reported that the topic was missing. */
TEST(so_do_those_of_a_topic_that_was_deleted)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 500};
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    fake_source_recreate(&w->source, 0);
    world_add_orders(w, 0, 1);
    world_run_for(w, 600);
    assert_int_equal(w->lines, 1);
    assert_int_equal(w->processor.cancels, 0);
    memset(w->journaled_in[0], 0, sizeof(w->journaled_in[0]));
    w->last_journaled[0] = 0;
    world_run_for(w, PLACEMENT_CONFIRM_MS + 1000);
    assert_int_equal(w->lines, 2);
    assert_int_equal(fake_log_count(&w->log, EVENT_TOPIC_RECREATED), 1);
}

/* Without this line, readers of the journal would take the lower offsets for a rewind. */
TEST(a_journal_says_where_another_cluster_begins)
{
    struct world *w = *state;

    world_add_orders(w, 0, 3);
    w->journal.other_next = 27;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(
        fake_journal_lines(&w->journal, UINT64_MAX, "\"from\":0,\"to\":27,\"recreated\":true"), 1);
    assert_int_equal(w->lines, 3);
    assert_int_equal(world_committed(w, 0), 3);
    assert_int_equal(fake_log_count(&w->log, EVENT_TOPIC_RECREATED), 0);
}

/* As journal_open leaves it: nothing is known of this group, and another one reached offset 2. */
TEST(another_group_processes_the_records_again_and_their_lines_say_so)
{
    struct world *w = *state;

    world_add_orders(w, 0, 3);
    w->journal.rewind_end[0] = 2;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"from\":0,\"to\":2}"), 1);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"replay\":true"), 2);
    assert_int_equal(w->lines, 3);
    assert_int_equal(fake_log_count(&w->log, EVENT_JOURNAL_OTHER_GROUP), 1);
}

/* With auto.offset.reset=latest the next start would be later, after records that came
 * meanwhile. */
TEST(the_first_start_is_committed_even_if_no_record_comes)
{
    struct world *w = *state;

    fake_source_skip(&w->source, 0, 2);
    w->source.partitions[0].low = 2;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 2);
}

TEST(no_line_names_an_offset_that_nobody_knows)
{
    struct world *w = *state;

    w->source.partitions[0].has_no_initial = true;
    w->journal.other_next = 27;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_turn(w);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 0);
}

TEST(the_first_batch_of_a_rewind_says_that_the_partition_begins_again)
{
    struct world *w = *state;

    fake_source_skip(&w->source, 0, 2);
    world_add_orders(w, 0, 3);
    w->source.partitions[0].committed = 2;
    w->journal.is_manual = true;
    w->journal.next[0] = w->journal.committed[0] = 5;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_turn(w);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 1);
    assert_int_equal(w->journal.batches[0].mark_count, 1);
    assert_true(w->journal.batches[0].marks[0].begins_again);
    assert_int_equal(w->journal.committed[0], 2);
    world_add_orders(w, 0, 1);
    world_settle(w);
    assert_false(w->journal.batches[w->journal.count - 1].marks[0].begins_again);
}

/* As if the tracker was killed during the rewind. */
TEST(a_rewind_continues_to_its_end_after_a_restart)
{
    struct world *w = *state;

    fake_source_skip(&w->source, 0, 2);
    world_add_orders(w, 0, 6);
    w->source.partitions[0].committed = 2;
    w->journal.next[0] = w->journal.committed[0] = 2;
    w->journal.rewind_end[0] = 5;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(w->lines, 6);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "journal.replay"), 0);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"replay\":true"), 3);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"kafka_offset\":5,"), 1);
    assert_int_equal(w->journal.rewind_end[0], -1);
}

TEST(a_rewind_within_a_rewind_ends_where_the_first_one_does)
{
    struct world *w = *state;

    world_add_orders(w, 0, 6);
    w->source.partitions[0].committed = 1;
    w->journal.next[0] = w->journal.committed[0] = 3;
    w->journal.rewind_end[0] = 5;
    w->journal.is_manual = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_turn(w);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"from\":1,\"to\":5}"), 1);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"replay\":true"), 4);
    assert_int_equal(w->lines, 5);
}

TEST(the_journal_gets_the_end_of_a_rewind_and_the_time_of_the_last_record)
{
    struct world *w = *state;

    fake_source_skip(&w->source, 0, 1);
    world_add_orders(w, 0, 2);
    w->source.partitions[0].committed = 1;
    w->journal.next[0] = w->journal.committed[0] = 9;
    w->source.partitions[0].end = 9; /* more than the two records that exist so far */
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(w->lines, 2);
    assert_int_equal(w->journal.next[0], 3);
    assert_int_equal(w->journal.rewind_end[0], 9);
    assert_int_equal(w->journal.timestamp_ms[0], FAKE_SOURCE_TIME_MS + 2);
}

TEST(an_end_before_what_was_read_does_not_rewind_a_lane)
{
    struct world *w = *state;

    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    w->source.partitions[0].end = 0;
    w->source.partitions[0].has_reported_end = false;
    world_run_for(w, 100);
    assert_int_equal(w->c.lanes[0]->position, 5);
}
