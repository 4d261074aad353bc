#include <stddef.h>
#include <stdint.h>

#include "record/commits/commit_text.h"
#include "support/flow_world.h"
#include "support/test.h"

EACH_TEST(world_set_up, world_tear_down)

TEST(partitions_are_released_when_what_was_journaled_is_durable_and_stored)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    world_add_orders(w, 0, 5);
    world_add_orders(w, 1, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, false);
    world_add_orders(w, 0, 5);
    world_add_orders(w, 1, 5);
    world_run_for(w, 1000);
    assert_int_equal(w->source.releases, 0);
    assert_true(w->journal.flushes > 0);
    assert_int_equal(w->lines, 15); /* partition 0 stops at 5 lines, partition 1 has all 10 */
    fake_journal_sync(&w->journal);
    world_settle(w);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(w->c.lane_count, 1);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_journal_sync(&w->journal);
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 10);
    assert_int_equal(world_committed(w, 1), 10);
}

/* Three orders have had one attempt when their topic is deleted. */
static void delete_the_topic(struct world *w, bool is_lost)
{
    w->policy.lane.window = 10;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    world_add_orders(w, 0, 3);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    w->source.is_deleted = true;
    fake_source_revoke(&w->source, 0, 0, is_lost);
}

TEST(orders_of_a_deleted_topic_have_a_last_attempt_and_a_line)
{
    struct world *w = *state;

    w->processor.otherwise.kind = ATTEMPT_RETRY;
    delete_the_topic(w, true);
    world_run_for(w, 5000);
    assert_int_equal(w->processor.starts, 6);
    assert_int_equal(w->dead_lettered, 3);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_PARTITION_ABANDONED), 0);
}

TEST(those_that_need_more_than_half_a_minute_are_logged_as_lost)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    delete_the_topic(w, false);
    world_run_for(w, 30000);
    assert_int_equal(w->source.releases, 0);
    world_run_for(w, 3000);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_PARTITION_ABANDONED), 1);
}

TEST(those_that_a_stop_leaves_are_in_the_journal)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    delete_the_topic(w, false);
    world_run_for(w, 100);
    consume_stop(&w->c);
    world_run_to_end(w, 20000);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"may_be_booked\":true"), 3);
}

TEST(a_watch_reads_again_what_remains_of_a_truncated_log)
{
    struct world *w = *state;

    w->policy.lane.watches = true;
    w->policy.lane.window = 100;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->source.partitions[0].finds_newer = true;
    world_begin_with_orders(w, 5);
    w->processor.otherwise.is_full = true; /* the group has not committed them */
    world_add_orders(w, 0, 15);
    world_run_for(w, 1000);
    fake_source_replace(&w->source, 0, 15, 5000);
    world_add_orders(w, 0, 10);
    world_run_for(w, 1000);
    w->processor.otherwise.is_full = false;
    world_run_for(w, PLACEMENT_CONFIRM_MS + 1000);
    assert_int_equal(w->lines, 25);
}

TEST(a_watch_does_not_wait_for_commits_of_a_topic_that_was_recreated)
{
    struct world *w = *state;

    w->policy.lane.watches = true;
    w->processor.otherwise.is_full = true; /* the group has not committed it */
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    fake_source_recreate(&w->source, 0);
    world_run_for(w, 100);
    w->processor.otherwise.is_full = false;
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 0);
    world_add_orders(w, 0, 2);
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 2);
}

TEST(a_busy_disk_gets_all_the_time_of_a_handover)
{
    struct world *w = *state;

    w->policy.handover_ms = 10000;
    w->journal.is_manual = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 9999);
    assert_int_equal(w->source.releases, 0);
    world_run_for(w, 1);
    assert_int_equal(w->source.releases, 1);
}

TEST(a_full_disk_holds_partitions_for_two_seconds_at_most)
{
    struct world *w = *state;

    w->policy.handover_ms = 10000;
    w->journal.is_manual = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    w->journal.state = JOURNAL_BLOCKED;
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 1999);
    assert_int_equal(w->source.releases, 0);
    world_run_for(w, 1);
    assert_int_equal(w->source.releases, 1);
    w->journal.state = JOURNAL_RUNNING;
    fake_journal_sync(&w->journal);
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 0);
    /* The partition is assigned again: the journal still has its lines. */
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(w->source.partitions[0].start, 5);
    assert_int_equal(w->lines, 5);
}

TEST(what_runs_when_partitions_are_revoked_has_a_moment_to_end)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 1500};
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 1000);
    assert_int_equal(w->source.releases, 0);
    world_run_for(w, 600);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(world_committed(w, 0), 1);
    assert_int_equal(w->processor.starts, 1);
}

TEST(what_runs_too_long_is_abandoned)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 1500000};
    w->sink.otherwise.report_later = true;
    world_add_orders(w, 0, 5);
    fake_source_add(&w->source, 1, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 1, false);
    world_run_for(w, 2000);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(w->lines, 0);
    assert_int_equal(w->processor.cancels, 1);
    assert_int_equal(w->source.outstanding, 0);
}

TEST(a_retry_that_waits_is_abandoned_at_once_when_its_partition_is_revoked)
{
    struct world *w = *state;

    w->processor.otherwise.kind = ATTEMPT_RETRY;
    w->policy.lane.retry.max_attempts = 2;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, false);
    world_settle(w);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(w->processor.starts, 1);
    assert_int_equal(w->sink.count, 0);
    assert_int_equal(w->lines, 0);
}

TEST(nothing_is_stored_for_partitions_that_are_lost)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    w->sink.otherwise.report_later = true;
    world_add_orders(w, 0, 5);
    fake_source_add(&w->source, 1, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 1, true);
    fake_journal_sync(&w->journal);
    world_turn(w);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(world_committed(w, 0), 0);
    assert_int_equal(w->source.outstanding, 0);
    assert_int_equal(fake_log_count(&w->log, EVENT_PARTITION_LOST), 1);
}

TEST(a_report_for_an_earlier_assignment_is_not_believed)
{
    struct world *w = *state;

    w->sink.otherwise.report_later = true;
    fake_source_add(&w->source, 0, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, true);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 1000);
    assert_int_equal(w->sink.count, 2);
    fake_sink_report(&w->sink, 0, SINK_OK);
    world_settle(w);
    assert_int_equal(w->lines, 0);
    fake_sink_report(&w->sink, 1, SINK_OK);
    world_settle(w);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(world_committed(w, 0), 1);
}

TEST(an_answer_for_an_earlier_assignment_is_never_asked_for)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, true);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 1000);
    assert_int_equal(w->processor.cancels, 1);
    assert_int_equal(w->processor.pending_count, 1);
    fake_processor_answer(&w->processor, ATTEMPT_OK);
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 1);
}

TEST(a_late_answer_for_an_earlier_assignment_is_not_believed)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    w->processor.ignores_cancel = true;
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, true);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 1000);
    fake_processor_answer(&w->processor, ATTEMPT_OK);
    world_settle(w);
    assert_int_equal(w->lines, 0);
    fake_processor_answer(&w->processor, ATTEMPT_OK);
    world_settle(w);
    assert_int_equal(w->processed, 1);
}

TEST(attempts_continue_when_other_partitions_come_and_go)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    for (int32_t p = 0; p < FAKE_PARTITIONS; p++)
        world_add_orders(w, p, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    fake_source_assign(&w->source, 2, FAKE_PARTITIONS - 1);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, true);
    world_settle(w);
    assert_int_equal(w->processor.pending_count, FAKE_PARTITIONS - 1);
    for (int32_t p = 1; p < FAKE_PARTITIONS; p++) {
        fake_processor_answer(&w->processor, ATTEMPT_OK);
        world_settle(w);
    }
    assert_int_equal(w->processed, FAKE_PARTITIONS - 1);
}

/* ---- after a tracker of 0.1.0 ---- */

struct upgrade {
    const char *name;
    enum commit_author author;
    int64_t commit_end;       /* short_id_end in the text of the commit */
    int64_t journal_end;      /* in the state file */
    uint64_t run;             /* likewise */
    bool is_of_first_release; /* the state file is */
    bool came_later;          /* we had another partition before */
    int64_t expected;
};

/* 20 orders, of which the group has committed 5. */
static void take_over(struct world *w, const struct upgrade *u)
{
    world_add_orders(w, 1, 20);
    w->source.partitions[1].committed = 5;
    w->source.partitions[1].author = u->author;
    w->source.partitions[1].commit.short_id_end = u->commit_end;
    w->journal.short_id_end = u->journal_end;
    w->journal.run = u->run;
    w->journal.is_of_first_release = u->is_of_first_release;
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    world_begin(w);
    if (u->came_later) {
        fake_source_assign(&w->source, 0, 0);
        world_settle(w);
    }
    fake_source_assign(&w->source, 1, 1);
    world_settle(w);
}

TEST(records_in_progress_on_a_tracker_of_the_first_release_keep_their_short_ids)
{
    static const struct upgrade cases[] = {
        {.name = "its state file", .is_of_first_release = true, .expected = 20},
        {.name = "a reset of a partition that comes later", .came_later = true},
        {.name = "a reset"},
        {.name = "a reset of what it did", .journal_end = 12, .run = 7, .expected = 12},
        {.name = "back from a guest",
         .journal_end = 12,
         .run = 7,
         .came_later = true,
         .expected = 12},
        {.name = "of f785677a", .author = COMMIT_BY_OLD_TRACKER, .came_later = true},
        {.name = "left to another of ours",
         .author = COMMIT_BY_TRACKER,
         .commit_end = 9,
         .is_of_first_release = true,
         .expected = 9},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        void *own;
        struct world *w;

        world_set_up(&own);
        w = own;
        take_over(w, &cases[i]);
        if (w->source.partitions[1].short_id_end != cases[i].expected ||
            w->source.partitions[1].commit.short_id_end != cases[i].expected)
            fail_msg("%s: the short ids end at %d, in the commit at %d", cases[i].name,
                     (int)w->source.partitions[1].short_id_end,
                     (int)w->source.partitions[1].commit.short_id_end);
        assert_int_equal(w->processor.pending[0].attempt.message->has_short_id,
                         cases[i].expected > 0);
        world_tear_down(&own);
    }
}
