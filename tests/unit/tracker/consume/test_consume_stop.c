#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/strbuf.h"
#include "support/flow_world.h"
#include "support/test.h"
#include "support/valid_order.h"

EACH_TEST(world_set_up, world_tear_down)

/* ---- stop ---- */
TEST(a_stop_handles_what_is_there_and_nothing_that_comes_later)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 10};
    world_add_orders(w, 0, 20);
    world_add_orders(w, 1, 20);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    consume_stop(&w->c);
    world_add_orders(w, 0, 20);
    world_run_to_end(w, 1000);
    assert_int_equal(w->lines, 40);
    assert_int_equal(world_committed(w, 0), 20);
    assert_int_equal(world_committed(w, 1), 20);
    assert_true(consume_is_drained(&w->c));
    assert_int_equal(w->c.remaining, 0);
}

static void begin_with_busy_disk(struct world *w)
{
    w->journal.is_manual = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
}

static void expect_commit_after_slow_sync(struct world *w)
{
    world_run_for(w, w->policy.lane.drain_timeout_ms - 500);
    assert_false(w->c.phase == CONSUME_DONE);
    assert_true(w->journal.flushes > 0);
    fake_journal_sync(&w->journal);
    world_run_to_end(w, 400);
    assert_int_equal(world_committed(w, 0), 5);
    assert_true(consume_is_drained(&w->c));
}

TEST(a_stop_uses_all_its_time_to_wait_for_the_disk)
{
    struct world *w = *state;

    begin_with_busy_disk(w);
    consume_stop(&w->c);
    expect_commit_after_slow_sync(w);
}

TEST(a_drain_waits_as_long_for_the_disk)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    begin_with_busy_disk(w);
    expect_commit_after_slow_sync(w);
}

TEST(a_halt_waits_as_long_for_the_disk)
{
    struct world *w = *state;

    w->policy.lane.dlq_topic = NULL;
    w->policy.lane.halts = true;
    begin_with_busy_disk(w);
    w->processor.otherwise.kind = ATTEMPT_REJECT;
    world_add_orders(w, 0, 1);
    world_run_for(w, w->policy.lane.drain_timeout_ms - 500);
    assert_int_equal(w->c.phase, CONSUME_FLUSHING);
    fake_journal_sync(&w->journal);
    world_run_to_end(w, 1);
    assert_int_equal(world_committed(w, 0), 5);
}

TEST(a_full_disk_leaves_the_rest_of_a_stop_to_the_workers)
{
    struct world *w = *state;

    begin_with_busy_disk(w);
    w->journal.state = JOURNAL_BLOCKED;
    consume_stop(&w->c);
    world_run_to_end(w, 2500);
    assert_int_equal(w->c.remaining, 5);
}

TEST(a_second_stop_shortens_the_wait_for_the_disk)
{
    struct world *w = *state;

    begin_with_busy_disk(w);
    consume_stop(&w->c);
    world_run_for(w, 500);
    consume_abort(&w->c);
    world_run_to_end(w, 2500);
    assert_int_equal(w->c.remaining, 5);
}

TEST(a_stop_does_not_wait_forever_for_the_disk)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    world_add_orders(w, 0, 2);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_journal_sync(&w->journal);
    world_add_orders(w, 0, 5);
    world_run_for(w, 300);
    w->journal.state = JOURNAL_BLOCKED;
    world_add_orders(w, 0, 3);
    consume_stop(&w->c);
    world_run_to_end(w, w->policy.lane.drain_timeout_ms + 3000);
    assert_int_equal(world_committed(w, 0), 2);
    assert_int_equal(w->c.remaining, 8);
    assert_false(consume_is_drained(&w->c));
}

/* Invariant 5. */
TEST(a_stop_cuts_no_backoff_short_and_leaves_the_order_to_the_next_start)
{
    struct world *w = *state;

    w->processor.otherwise.kind = ATTEMPT_RETRY;
    w->policy.lane.retry.max_attempts = 2;
    w->policy.lane.retry.initial_delay_ms = 3000;
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    consume_stop(&w->c);
    assert_int_equal(world_run_to_end(w, 10000), 0);
    assert_int_equal(w->processor.starts, 1);
    assert_int_equal(w->lines, 0);
    assert_int_equal(commit_text_count_deferred(&w->source.partitions[0].commit), 1);
}

TEST(a_stop_waits_for_a_quick_retry_and_handles_the_rest)
{
    static const struct fake_answer steps[] = {{.kind = ATTEMPT_RETRY}};
    struct world *w = *state;

    w->processor.steps = steps;
    w->processor.step_count = 1;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    consume_stop(&w->c);
    assert_int_equal(world_run_to_end(w, 1000), 1000);
    assert_int_equal(world_committed(w, 0), 5);
    assert_true(consume_is_drained(&w->c));
}

static struct fake_answer be_down(void *ctx, const struct attempt *)
{
    const bool *is_down = ctx;

    return (struct fake_answer){.kind = *is_down ? ATTEMPT_UNAVAILABLE : ATTEMPT_OK};
}

TEST(at_a_stop_an_unavailable_processor_has_one_more_attempt_at_once)
{
    struct world *w = *state;

    for (int recovers = 0; recovers < 2; recovers++) {
        bool is_down = true;
        size_t starts;

        w->processor.decide = be_down;
        w->processor.decide_ctx = &is_down;
        world_add_orders(w, 2 * recovers, 3);
        world_add_orders(w, 2 * recovers + 1, 3);
        world_begin(w);
        fake_source_assign(&w->source, 2 * recovers, 2 * recovers + 1);
        world_run_for(w, 60000);
        is_down = !recovers;
        starts = w->processor.starts;
        consume_stop(&w->c);
        assert_in_range(world_run_to_end(w, 1000), 0, 500);
        assert_int_equal(w->processor.starts - starts, recovers ? 6 : 1);
        assert_int_equal(w->lines, recovers ? 6 : 0);
        assert_int_equal(w->dead_lettered, 0);
        world_end(w);
    }
}

TEST(a_stop_waits_for_a_dead_letter_on_its_way)
{
    struct world *w = *state;

    w->sink.otherwise.report_later = true;
    fake_source_add(&w->source, 0, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    consume_stop(&w->c);
    world_run_for(w, 5000);
    assert_false(w->c.phase == CONSUME_DONE);
    fake_sink_report(&w->sink, 0, SINK_OK);
    world_run_to_end(w, 400);
    assert_int_equal(world_committed(w, 0), 1);
    assert_true(consume_is_drained(&w->c));
}

TEST(a_stop_ends_in_its_time_and_counts_what_remains)
{
    struct world *w = *state;

    w->sink.otherwise = (struct fake_send){.result = SEND_FAILED, .status = SINK_ERROR};
    fake_source_add(&w->source, 0, "broken");
    world_add_orders(w, 0, 6);
    world_add_orders(w, 1, 3);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    consume_stop(&w->c);
    assert_in_range(world_run_to_end(w, 20000), 9000, w->policy.lane.drain_timeout_ms);
    assert_int_equal(w->c.remaining, 6);
    assert_int_equal(world_committed(w, 0), 1);
    assert_int_equal(world_committed(w, 1), 3);
    assert_false(consume_is_drained(&w->c));
}

TEST(a_second_stop_waits_for_nothing_but_the_disk)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 3000};
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 3001);
    assert_int_equal(w->lines, 1);
    consume_abort(&w->c);
    fake_source_add(&w->source, 0, VALID_ORDER);
    world_settle(w);
    assert_false(w->c.phase == CONSUME_DONE);
    fake_journal_sync(&w->journal);
    world_run_to_end(w, 400);
    assert_int_equal(w->lines, 1);
    assert_int_equal(w->source.partitions[0].commit.offset, 1);
    assert_int_equal(w->c.remaining, 3); /* the open request is deferred */
    assert_int_equal(w->processor.pending_count, 0);
}

TEST(a_report_after_a_second_stop_changes_nothing)
{
    struct world *w = *state;

    w->sink.otherwise.report_later = true;
    fake_source_add(&w->source, 0, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    consume_abort(&w->c);
    fake_sink_report(&w->sink, 0, SINK_OK);
    world_run_to_end(w, 400);
    assert_int_equal(w->lines, 0);
    assert_int_equal(w->source.partitions[0].commit.offset, 0);
    assert_int_equal(commit_text_count_deferred(&w->source.partitions[0].commit), 1);
}

TEST(a_stop_before_any_assignment_is_done_at_once)
{
    struct world *w = *state;

    world_begin(w);
    world_turn(w);
    consume_stop(&w->c);
    assert_int_equal(world_run_to_end(w, 1000), 0);
    assert_true(consume_is_drained(&w->c));
}

TEST(a_stop_does_not_wait_for_a_partition_that_nothing_is_known_of)
{
    struct world *w = *state;

    w->source.hides_watermarks = true;
    w->source.partitions[0].is_slow = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    consume_stop(&w->c);
    assert_int_equal(world_run_to_end(w, 1000), 0);
}

TEST(a_stop_during_a_rebalance_releases_the_partitions_first)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, false);
    world_turn(w);
    consume_stop(&w->c);
    world_run_for(w, 500);
    assert_false(w->c.phase == CONSUME_DONE);
    fake_journal_sync(&w->journal);
    world_run_to_end(w, 400);
    assert_int_equal(w->source.releases, 1);
    assert_int_equal(world_committed(w, 0), 5);
}

/* ---- --drain ---- */

TEST(a_drain_ends_at_the_ends_as_they_were_at_the_start)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 10};
    world_add_orders(w, 0, 20);
    world_add_orders(w, 2, 30);
    fake_source_skip(&w->source, 2, 2); /* ends with offsets that hold no record */
    world_begin(w);
    world_run_for(w, 5000); /* the assignment may take a while */
    assert_false(w->c.phase == CONSUME_DONE);
    fake_source_assign(&w->source, 0, 2);
    world_settle(w);
    world_add_orders(w, 0, 100);
    world_add_orders(w, 1, 100);
    world_run_to_end(w, 2000);
    assert_int_equal(w->lines, 50);
    assert_int_equal(world_committed(w, 0), 20);
    assert_int_equal(world_committed(w, 1), 0);
    assert_true(consume_is_drained(&w->c));
}

TEST(a_drain_of_nothing_ends)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, -1);
    world_run_to_end(w, 6000);
    assert_true(consume_is_drained(&w->c));
}

/* Another member has to release its partitions first. */
TEST(a_drain_that_gets_its_partitions_later_waits_for_them)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    world_add_orders(w, 0, 20);
    world_begin(w);
    fake_source_assign(&w->source, 0, -1);
    world_run_for(w, 3000);
    fake_source_assign(&w->source, 0, 0);
    world_run_to_end(w, 1000);
    assert_int_equal(world_committed(w, 0), 20);
}

/* The topic may not even exist. */
TEST(a_drain_that_is_stopped_before_it_has_partitions_has_not_drained)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    world_begin(w);
    world_run_for(w, 5000);
    consume_stop(&w->c);
    world_run_to_end(w, 1000);
    assert_false(consume_is_drained(&w->c));
}

TEST(a_drain_waits_until_the_ends_are_known)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->source.hides_watermarks = true;
    w->source.partitions[0].is_slow = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 60000);
    assert_false(w->c.phase == CONSUME_DONE);
    w->source.hides_watermarks = false;
    w->source.partitions[0].is_slow = false;
    world_run_to_end(w, 1000);
    assert_int_equal(world_committed(w, 0), 5);
}

/* The partition has no leader. It does not count as empty, and the other partition is processed
 * meanwhile. */
TEST(a_drain_waits_for_a_partition_of_which_nothing_is_known)
{
    struct world *w = *state;
    struct strbuf metrics = {0};

    w->policy.lane.is_drain = true;
    w->source.partitions[1].is_unknown = true;
    world_add_orders(w, 0, 5);
    world_add_orders(w, 1, 3);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_run_for(w, 60000);
    assert_false(w->c.phase == CONSUME_DONE);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(world_committed(w, 1), 0);
    consume_write_metrics(&w->c, &metrics);
    assert_non_null(strstr(strbuf_text(&metrics), "\"lag\":null"));
    strbuf_release(&metrics);
    w->source.partitions[1].is_unknown = false;
    fake_source_assign(&w->source, 1, 1);
    world_run_to_end(w, 1000);
    assert_int_equal(world_committed(w, 1), 3);
    assert_int_equal(w->lines, 8);
    assert_true(consume_is_drained(&w->c));
}

static void stop_with_an_unknown_partition(struct world *w)
{
    w->source.partitions[1].is_unknown = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_settle(w);
    consume_stop(&w->c);
    world_run_to_end(w, 400);
    assert_int_equal(world_committed(w, 0), 5);
}

TEST(a_stop_does_not_wait_for_an_unknown_partition_but_has_not_drained)
{
    struct world *w = *state;

    stop_with_an_unknown_partition(w);
    assert_false(consume_is_drained(&w->c));
}

TEST(nor_does_a_drain_that_is_stopped)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    stop_with_an_unknown_partition(w);
    assert_false(consume_is_drained(&w->c));
}

TEST(a_drain_keeps_the_backoff_and_may_make_dead_letters)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.otherwise.kind = ATTEMPT_RETRY;
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    assert_true(world_run_to_end(w, 10000) >= 3000);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(world_committed(w, 0), 1);
}

/* An eager assignor revokes all partitions before it assigns some of them again. */
TEST(a_drain_does_not_end_between_two_assignments)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 10};
    world_add_orders(w, 0, 20);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 50);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 5000);
    assert_false(w->c.phase == CONSUME_DONE);
    fake_source_assign(&w->source, 0, 0);
    world_run_to_end(w, 1000);
    assert_int_equal(world_committed(w, 0), 20);
}
