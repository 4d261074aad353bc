#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/strbuf.h"
#include "support/flow_world.h"
#include "support/test.h"

EACH_TEST(world_set_up, world_tear_down)

/* ---- memory ---- */
TEST(nothing_is_read_while_half_of_the_memory_waits_for_the_disk)
{
    struct world *w = *state;

    world_add_orders(w, 0, 10);
    w->journal.extra_bytes = (1 << 19) + 1;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 10000);
    assert_int_equal(w->source.partitions[0].fetches, 0);
    assert_true(w->journal.flushes > 0);
    w->journal.extra_bytes = 1 << 19;
    world_settle(w);
    assert_true(w->lines > 0);
    w->journal.extra_bytes = 0;
    world_settle(w);
    assert_int_equal(world_committed(w, 0), 10);
}

/* Invariant 7. The journal is slow. Half of the memory is for its lines; one batch and one record
 * may come on top. */
TEST(a_burst_of_large_records_stays_within_the_memory)
{
    struct world *w = *state;
    char *large = mem_alloc(200000);
    size_t most = 0;

    memset(large, 'x', 199999);
    for (int i = 0; i < 60; i++)
        fake_source_add(&w->source, i % 2, large);
    free(large);
    w->policy.lane.dlq_topic = NULL;
    w->journal.is_manual = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    for (int i = 0; i < 200; i++) {
        size_t buffered;

        world_turn(w);
        buffered = w->journal_port.buffered_bytes(&w->journal);
        most = buffered > most ? buffered : most;
        if (i % 5 == 4)
            fake_journal_sync(&w->journal);
        fake_clock_advance(&w->clock, 50);
    }
    assert_int_equal(w->dropped, 60);
    assert_in_range(most, 1, (1 << 19) + (1 << 18) + 201000);
}

TEST(with_little_room_all_partitions_have_their_turns)
{
    struct world *w = *state;
    char *large = mem_alloc(200000);

    memset(large, 'x', 199999);
    for (int i = 0; i < 40; i++)
        fake_source_add(&w->source, i % 4, large);
    free(large);
    w->policy.lane.dlq_topic = NULL;
    w->policy.max_buffered_bytes = 1000;
    w->journal.is_manual = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, 3);
    while (w->lines < 16) {
        world_turn(w);
        fake_journal_sync(&w->journal);
    }
    for (int p = 0; p < 4; p++)
        assert_in_range(w->last_journaled[p], 2, 7);
}

TEST(however_little_memory_is_allowed_records_go_through)
{
    struct world *w = *state;

    w->policy.max_buffered_bytes = 1;
    world_add_orders(w, 0, 500);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 600000);
    assert_int_equal(world_committed(w, 0), 500);
}

TEST(the_windows_are_bounded_by_bytes_too)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 1000000;
    for (int32_t p = 0; p < 3; p++)
        world_add_orders(w, p, 500);
    world_begin(w);
    fake_source_assign(&w->source, 0, 2);
    world_run_for(w, 10000);
    for (int32_t p = 0; p < 3; p++)
        assert_in_range(w->c.lanes[p]->slots.count, 2, 20);
    assert_in_range(w->c.env.pool.held_bytes, 1 << 17, (1 << 18) + 3 * 20000);
    consume_stop(&w->c);
    world_run_for(w, 11000);
}

/* 20 kB of empty items take 700 kB once they are decoded. */
TEST(decoded_orders_count_as_memory)
{
    struct world *w = *state;
    struct strbuf order = {0};

    strbuf_adds(&order, "{\"items\":[{}");
    while (order.len < 20000)
        strbuf_adds(&order, ",{}");
    strbuf_adds(&order, "]}");
    w->sink.otherwise.report_later = true;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 100;
    for (int i = 0; i < 10; i++)
        fake_source_add(&w->source, 0, order.data);
    strbuf_release(&order);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 100);
    assert_int_equal(w->c.lanes[0]->slots.count, 2);
    consume_stop(&w->c);
    world_run_for(w, 11000);
}

/* ---- the disk ---- */

TEST(a_blocked_journal_stops_the_reading_until_it_continues)
{
    struct world *w = *state;

    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    w->journal.state = JOURNAL_BLOCKED;
    world_run_for(w, 60000);
    assert_int_equal(w->source.partitions[0].fetches, 0);
    assert_int_equal(fake_log_count(&w->log, EVENT_JOURNAL_BLOCKED), 1);
    w->journal.state = JOURNAL_RUNNING;
    world_run_for(w, 1000);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(fake_log_count(&w->log, EVENT_JOURNAL_UNBLOCKED), 1);
}

TEST(a_failed_journal_ends_the_flow_and_nothing_more_is_stored)
{
    struct world *w = *state;
    struct err e = {0};

    world_add_orders(w, 0, 5);
    w->journal.is_manual = true;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_settle(w);
    w->journal.state = JOURNAL_FAILED;
    fake_journal_sync(&w->journal); /* JOURNAL_FAILED outweighs this report */
    assert_int_equal(consume_turn(&w->c, &e), -1);
    assert_string_equal(e.text, "journal: the disk has gone");
    world_end(w);
    assert_int_equal(world_committed(w, 0), 0);
}

/* ---- attempts ---- */

static struct fake_clock *clock_of_answers;
static int (*answer_at_once)(void *self, int64_t now_ms, struct attempt_result *r);

static int answer_slowly(void *self, int64_t now_ms, struct attempt_result *r)
{
    fake_clock_advance(clock_of_answers, 150);
    return answer_at_once(self, now_ms, r);
}

/* As with a command that writes without end. */
TEST(records_are_read_even_if_each_turn_spends_its_time_on_answers)
{
    struct world *w = *state;

    world_add_orders(w, 0, 8);
    world_begin(w);
    clock_of_answers = &w->clock;
    answer_at_once = w->processor_port.next_result;
    w->processor_port.next_result = answer_slowly;
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 10000);
    assert_int_equal(w->processed, 8);
}

static struct fake_answer never_in_partition_0(void *, const struct attempt *a)
{
    return (struct fake_answer){
        .kind = ATTEMPT_OK, .later = true, .after_ms = a->message->partition == 0 ? -1 : 10};
}

/* Partition 0 has orders that are never answered; those up to `last` are empty. */
static void begin_with_slow_answers(struct world *w, size_t max_in_flight, int32_t last)
{
    w->processor.decide = never_in_partition_0;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 100;
    w->policy.lane.max_in_flight = max_in_flight;
    w->policy.max_buffered_bytes = 1 << 25;
    world_add_orders(w, 0, 50);
    world_begin(w);
    fake_source_assign(&w->source, 0, last);
    world_run_for(w, 1000);
}

TEST(slow_answers_of_one_partition_leave_attempts_to_the_others)
{
    struct world *w = *state;

    begin_with_slow_answers(w, 16, 1);
    assert_int_equal(w->processor.pending_count, 12); /* all, while partition 1 is empty */
    world_add_orders(w, 1, 50);
    world_run_for(w, 10000);
    assert_int_equal(w->lines, 50);
}

TEST(so_they_do_with_more_partitions_than_attempts)
{
    struct world *w = *state;

    begin_with_slow_answers(w, 3, 7);
    world_add_orders(w, 1, 50);
    world_run_for(w, 10000);
    assert_int_equal(w->lines, 50);
}

TEST(a_key_that_always_fails_holds_no_other_until_the_window_is_full)
{
    struct world *w = *state;
    struct strbuf metrics = {0};

    w->processor.decide = world_fail_in_partition_0;
    w->policy.lane.retry.max_attempts = 1000000;
    w->policy.lane.ordering = LANE_ORDER_KEY;
    w->policy.lane.window = 100;
    w->policy.max_buffered_bytes = 1 << 25;
    for (int32_t p = 0; p < 2; p++)
        world_add_orders(w, p, 150);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_run_for(w, 900); /* after a second, the records would be deferred */
    assert_int_equal(w->lines, 150);
    assert_int_equal(w->source.outstanding, 100);
    consume_write_metrics(&w->c, &metrics);
    assert_non_null(strstr(metrics.data, "\"head_of_line_partition\":0,\"head_of_line_offset\":0,"
                                         "\"head_of_line_order\":\"o-1\""));
    strbuf_release(&metrics);
    w->processor.decide = NULL;
    world_run_for(w, 20000);
    assert_int_equal(w->lines, 300);
}
