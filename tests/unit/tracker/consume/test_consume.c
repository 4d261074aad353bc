#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "support/flow_world.h"
#include "support/test.h"

EACH_TEST(world_set_up, world_tear_down)

/* ---- reading, lines and offsets ---- */

TEST(every_record_of_every_partition_is_journaled_once_in_order_and_stored)
{
    struct world *w = *state;

    for (int32_t p = 0; p < 4; p++) {
        world_add_orders(w, p, 250);
        fake_source_skip(&w->source, p, 3);
        fake_source_add(&w->source, p, "broken");
        world_add_orders(w, p, 50);
    }
    world_begin(w);
    fake_source_assign(&w->source, 0, 3);
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 4 * 301);
    assert_int_equal(w->processed, 4 * 300);
    assert_int_equal(w->dead_lettered, 4);
    for (int32_t p = 0; p < 4; p++)
        assert_int_equal(world_committed(w, p), 304);
    assert_int_equal(w->c.env.metrics.received, 4 * 301);
}

TEST(an_offset_is_stored_when_its_batch_is_durable_and_not_before)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    world_add_orders(w, 0, 3);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 5000);
    assert_int_equal(w->lines, 3);
    assert_int_equal(world_committed(w, 0), 0);
    fake_journal_sync(&w->journal);
    world_add_orders(w, 0, 2);
    world_settle(w);
    assert_int_equal(w->lines, 5);
    assert_int_equal(world_committed(w, 0), 3);
    fake_journal_sync(&w->journal);
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 5);
}

TEST(a_record_that_waits_is_not_stored_over)
{
    static const struct fake_answer steps[] = {{0}, {.kind = ATTEMPT_RETRY}};
    struct world *w = *state;

    w->processor.steps = steps;
    w->processor.step_count = 2;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 999);
    assert_int_equal(w->lines, 1);
    assert_int_equal(world_committed(w, 0), 1);
    world_run_for(w, 2);
    assert_int_equal(w->lines, 5);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(w->c.env.metrics.retried, 1);
}

TEST(what_was_journaled_and_not_committed_is_stored_at_once)
{
    struct world *w = *state;

    fake_source_skip(&w->source, 0, 3);
    w->journal.next[0] = 3;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 3);
}

TEST(what_a_lost_assignment_journaled_is_stored_by_the_next_when_it_is_durable)
{
    struct world *w = *state;

    w->journal.is_manual = true;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    fake_source_revoke(&w->source, 0, 0, true);
    world_settle(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 1000);
    assert_int_equal(world_committed(w, 0), 0);
    fake_journal_sync(&w->journal);
    world_run_for(w, 1000);
    assert_int_equal(w->lines, 5);
    assert_int_equal(world_committed(w, 0), 5);
}

TEST(one_partition_that_waits_does_not_hold_the_others)
{
    struct world *w = *state;

    w->processor.decide = world_fail_in_partition_0;
    world_keep_trying(w, DAY_MS);
    for (int32_t p = 0; p < 4; p++)
        world_add_orders(w, p, 500);
    world_begin(w);
    fake_source_assign(&w->source, 0, 3);
    world_settle(w);
    assert_int_equal(w->processed, 1500);
    for (int32_t p = 1; p < 4; p++)
        assert_int_equal(world_committed(w, p), 500);
    world_run_for(w, 3600000);
    assert_int_equal(w->processed, 1500);
    assert_int_equal(w->source.partitions[0].commit.offset, 0);
    assert_int_equal(w->records[0][1].attempts, 0);
}

TEST(a_blocked_dead_letter_does_not_hold_the_others_and_is_never_given_up)
{
    struct world *w = *state;

    w->sink.otherwise = (struct fake_send){.result = SEND_FAILED, .status = SINK_ERROR};
    fake_source_add(&w->source, 0, "broken");
    world_add_orders(w, 0, 5);
    world_add_orders(w, 1, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_run_for(w, 3600000);
    assert_int_equal(w->lines, 5);
    assert_int_equal(world_committed(w, 0), 0);
    assert_int_equal(world_committed(w, 1), 5);
    assert_in_range(w->sink.count, 360, 370);
    w->sink.otherwise = (struct fake_send){0};
    world_run_for(w, 10001);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(world_committed(w, 0), 6);
}

TEST(the_source_is_served_between_bursts_of_a_busy_partition)
{
    struct world *w = *state;

    for (int32_t p = 0; p < 3; p++)
        world_add_orders(w, p, 1000);
    world_begin(w);
    fake_source_assign(&w->source, 0, 2);
    world_turn(w);
    for (int i = 0; i < 10; i++) {
        size_t before = w->lines;

        assert_int_equal(world_turn(w), 0);
        assert_in_range(w->lines - before, 1, 300);
    }
}

TEST(a_turn_ends_in_time_however_slow_the_records_are)
{
    struct world *w = *state;

    for (int32_t p = 0; p < FAKE_PARTITIONS; p++)
        world_add_orders(w, p, 10);
    world_begin(w);
    fake_source_assign(&w->source, 0, FAKE_PARTITIONS - 1);
    w->clock.step = 90; /* each reading of the clock advances it by 90 ms */
    for (int turns = 0; w->lines < FAKE_PARTITIONS * 10; turns++) {
        int64_t began = w->clock.mono;

        world_turn(w);
        assert_true(w->clock.mono - began <= 500);
        assert_true(turns < 50);
    }
}

TEST(a_record_before_the_position_is_left_out_and_logged)
{
    struct world *w = *state;

    world_add_orders(w, 0, 5);
    w->journal.is_manual = true;
    world_begin(w);
    w->journal.state = JOURNAL_BLOCKED;
    fake_source_assign(&w->source, 0, 0);
    world_turn(w);
    w->c.lanes[0]->position = 3;
    w->journal.state = JOURNAL_RUNNING;
    world_settle(w);
    assert_int_equal(w->lines, 2);
    assert_int_equal(fake_log_count(&w->log, EVENT_RECORD_DUPLICATE), 3);
}

TEST(with_no_partitions_there_is_nothing_to_do)
{
    struct world *w = *state;

    world_begin(w);
    world_run_for(w, 60000);
    assert_int_equal(w->lines, 0);
    fake_source_assign(&w->source, 0, -1);
    world_run_for(w, 1000);
    assert_int_equal(w->c.lane_count, 0);
}

TEST(a_dead_source_ends_the_flow)
{
    struct world *w = *state;
    struct err e = {0};

    w->source.fail_serve_at = 3;
    world_add_orders(w, 0, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_turn(w);
    world_turn(w);
    assert_int_equal(consume_turn(&w->c, &e), -1);
    assert_string_equal(e.text, "the source is dead");
    assert_false(consume_is_drained(&w->c));
}

/* ---- the processor ---- */

/* How many records had a line when each order left. */
static struct {
    const struct world *w;
    size_t starts;
    int64_t lines[3];
} departures;

static void note_departure(void *self)
{
    const struct fake_processor *p = self;

    while (departures.starts < p->starts)
        departures.lines[departures.starts++] = departures.w->c.env.metrics.received;
}

TEST(the_next_order_leaves_before_the_last_one_gets_its_line)
{
    struct world *w = *state;

    departures.w = w;
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 10};
    w->processor_port.flush = note_departure;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 10;
    w->policy.lane.max_in_flight = 1;
    world_begin_with_orders(w, 3);
    assert_int_equal(departures.starts, 3);
    for (int64_t i = 0; i < 3; i++)
        assert_int_equal(departures.lines[i], i == 0 ? 0 : i - 1);
}

/* ---- without dead letters ---- */

TEST(a_record_that_fails_without_dead_letters_stops_the_tracker_if_configured_to)
{
    struct world *w = *state;

    w->policy.lane.dlq_topic = NULL;
    w->policy.lane.halts = true;
    world_add_orders(w, 0, 3);
    fake_source_add(&w->source, 0, "broken");
    world_add_orders(w, 0, 3);
    world_add_orders(w, 1, 3);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_run_to_end(w, 1000);
    assert_int_equal(w->c.failure.kind, ERR_RUNTIME);
    assert_non_null(strstr(w->c.failure.text, "stopped at orders/0 offset 3: "));
    assert_false(consume_is_drained(&w->c));
    assert_int_equal(world_committed(w, 0), 3);
    assert_int_equal(w->last_journaled[0], 3);
}

TEST(a_retry_that_ends_in_a_halt_stops_the_tracker_too)
{
    struct world *w = *state;

    w->policy.lane.dlq_topic = NULL;
    w->policy.lane.halts = true;
    w->processor.otherwise.kind = ATTEMPT_RETRY;
    world_add_orders(w, 0, 3);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    assert_int_equal(world_run_to_end(w, 10000), 3000);
    assert_int_equal(w->c.failure.kind, ERR_RUNTIME);
    assert_int_equal(w->lines, 0);
}

static struct fake_answer reject_in_partition_0(void *, const struct attempt *a)
{
    return (struct fake_answer){.later = true,
                                .after_ms = 10,
                                .kind = a->message->partition == 0 ? ATTEMPT_REJECT : ATTEMPT_OK};
}

TEST(what_was_answered_in_the_turn_of_a_halt_has_its_line)
{
    struct world *w = *state;

    w->policy.lane.dlq_topic = NULL;
    w->policy.lane.halts = true;
    w->processor.decide = reject_in_partition_0;
    for (int32_t p = 0; p < 4; p++)
        world_add_orders(w, p, 1);
    world_begin(w);
    fake_source_assign(&w->source, 0, 3);
    world_run_to_end(w, 1000);
    assert_int_equal(w->processed, 3);
}
