#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"

/* A backlog and a healthy handler: how far the lane reads, and what it leaves at its end. */

static int set_up(void **state)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    struct world *w;

    world_set_up(state);
    w = *state;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.ordering = LANE_ORDER_KEY;
    w->policy.lane.window = 256;
    w->policy.lane.reads_on = true;
    w->policy.lane.max_in_flight = 64;
    w->policy.lane.processor = "http";
    w->policy.handover_ms = 10000;
    w->policy.max_buffered_bytes = 64 << 20;
    return 0;
}

EACH_TEST(set_up, world_tear_down)

/* Each order has `events` records in a row. */
static void begin(struct world *w, int records, int events,
                  struct fake_answer (*decide)(void *, const struct attempt *))
{
    for (int i = 0; i < records; i++) {
        char value[32];

        snprintf(value, sizeof(value), "{\"id\":%d}", i / events);
        fake_source_add_bytes(&w->source, 0, NULL, 0, value, strlen(value));
    }
    w->processor.decide = decide;
    w->processor.decide_ctx = w;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
}

static void assert_nothing_comes_again(const struct world *w)
{
    assert_int_equal(w->processor.cancels, 0);
    assert_int_equal(w->processed, w->processor.starts);
    assert_int_equal(world_committed(w, 0) -
                         commit_text_count_deferred(&w->source.partitions[0].commit),
                     w->processed);
}

/* ---- a slow answer ---- */

static struct fake_answer be_slow_for_first(void *, const struct attempt *a)
{
    return (struct fake_answer){.later = true, .after_ms = a->message->offset == 0 ? 1000 : 20};
}

static struct fake_answer fail_first(void *world, const struct attempt *a)
{
    if (a->message->offset == 0 && a->number == 1)
        return (struct fake_answer){.kind = ATTEMPT_RETRY, .later = true, .after_ms = 1};
    return be_slow_for_first(world, a);
}

TEST(a_slow_answer_holds_up_no_other_order)
{
    struct world *w = *state;

    begin(w, 3000, 1, be_slow_for_first);
    world_run_for(w, 1100);
    assert_int_equal(w->processed, 3000);
}

TEST(a_window_that_the_user_has_set_counts_finished_orders)
{
    struct world *w = *state;

    w->policy.lane.reads_on = false;
    begin(w, 3000, 1, be_slow_for_first);
    world_run_for(w, 900);
    assert_int_equal(w->processor.starts, 256);
}

TEST(behind_an_order_that_has_failed_the_window_counts_finished_orders)
{
    struct world *w = *state;

    begin(w, 3000, 1, fail_first);
    world_run_for(w, 900);
    assert_int_equal(w->processor.starts, 256);
}

TEST(during_a_stop_the_window_counts_finished_orders)
{
    struct world *w = *state;

    begin(w, 3000, 1, be_slow_for_first);
    world_settle(w);
    consume_stop(&w->c);
    world_run_for(w, 900);
    assert_int_equal(w->processor.starts, 256);
}

TEST(a_revoked_partition_completes_the_orders_behind_a_slow_answer)
{
    struct world *w = *state;

    begin(w, 4000, 2, be_slow_for_first);
    world_run_for(w, 500);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 1000);
    assert_int_equal(w->source.releases, 1);
    assert_in_range(w->processed, 1000, 2000);
    assert_nothing_comes_again(w);
}

/* ---- a stop ---- */

static struct fake_answer take_half_a_second(void *, const struct attempt *a)
{
    uint64_t chance = rng_mix((uint64_t)a->message->offset);

    return (struct fake_answer){.later = true, .after_ms = 250 + (int64_t)(chance % 500)};
}

static int64_t free_ms[4];

/* The workers of a command, whose queues differ in length. */
static struct fake_answer queue_up(void *world, const struct attempt *a)
{
    int64_t now_ms = ((struct world *)world)->clock.mono;
    int64_t *worker_ms = &free_ms[rng_mix((uint64_t)a->message->offset) % 4];

    *worker_ms = MAX(*worker_ms, now_ms) + 100;
    return (struct fake_answer){.later = true, .after_ms = *worker_ms - now_ms};
}

static void stop_in_backlog(struct world *w)
{
    world_run_for(w, 3000);
    consume_stop(&w->c);
    world_run_to_end(w, 10000);
    assert_true(w->c.remaining > 0);
    assert_nothing_comes_again(w);
}

TEST(a_stop_in_a_backlog_cuts_off_no_request)
{
    begin(*state, 4000, 1, take_half_a_second);
    stop_in_backlog(*state);
}

TEST(a_stop_keeps_time_for_events_that_wait_for_each_other)
{
    begin(*state, 4000, 8, take_half_a_second);
    stop_in_backlog(*state);
}

TEST(a_stop_keeps_time_for_the_longest_queue_of_a_command)
{
    begin(*state, 4000, 1, queue_up);
    stop_in_backlog(*state);
}

TEST(a_frequent_key_does_not_let_the_others_run_far_ahead)
{
    struct world *w = *state;

    for (int i = 0; i < 4000; i++) {
        int key = i % 10 == 0 ? 0 : i;

        fake_source_add_bytes(&w->source, 0, (const char *)&key, sizeof(key), "{\"id\":1}", 8);
    }
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 100};
    begin(w, 0, 1, NULL);
    stop_in_backlog(w);
}

TEST(a_stop_still_clears_a_backlog_that_fits_into_its_time)
{
    struct world *w = *state;

    begin(w, 800, 1, take_half_a_second);
    world_settle(w);
    consume_stop(&w->c);
    assert_in_range(world_run_to_end(w, 10000), 6000, 8000);
    assert_true(consume_is_drained(&w->c));
}

static size_t most_held;

static struct fake_answer note_held(void *world, const struct attempt *a)
{
    most_held = MAX(most_held, a->held_before);
    return take_half_a_second(world, a);
}

TEST(a_command_learns_of_the_events_that_wait_in_other_partitions)
{
    struct world *w = *state;

    w->policy.lane.max_in_flight = 4;
    for (int i = 0; i < 40; i++)
        fake_source_add_bytes(&w->source, 1, "key", 3, "{\"id\":1}", 8);
    begin(w, 40, 1, note_held);
    fake_source_assign(&w->source, 1, 1);
    world_run_for(w, 3000);
    assert_true(most_held > 0);
}

/* ---- an order that fails meanwhile ---- */

static int failures; /* of the first order */

static struct fake_answer fail_first_often(void *, const struct attempt *a)
{
    bool fails = a->message->offset == 0 && a->number <= failures;

    return (struct fake_answer){.kind = fails ? ATTEMPT_RETRY : ATTEMPT_OK,
                                .later = true,
                                .after_ms = a->message->offset == 0 ? 300 : 20};
}

/* The first of 20 orders has not yet had its first answer, and the others are finished. */
static void begin_with_failures(struct world *w, int count, int64_t backoff_ms)
{
    failures = count;
    w->policy.lane.retry.initial_delay_ms = backoff_ms;
    w->policy.lane.retry.max_delay_ms = backoff_ms;
    begin(w, 20, 1, fail_first_often);
    world_run_for(w, 100);
}

TEST(a_stop_gives_an_order_its_quick_attempts)
{
    struct world *w = *state;

    begin_with_failures(w, 2, 100);
    consume_stop(&w->c);
    assert_in_range(world_run_to_end(w, 10000), 900, 1200);
    assert_int_equal(w->processed, 20);
}

TEST(a_stop_waits_for_no_long_backoff)
{
    struct world *w = *state;

    begin_with_failures(w, 2, 2000);
    consume_stop(&w->c);
    assert_in_range(world_run_to_end(w, 10000), 200, 400);
    assert_int_equal(w->processed, 19);
    assert_int_equal(world_committed(w, 0), 20);
}

/* ---- a handover ---- */

/* Returns how long it has taken. */
static int64_t hand_over(struct world *w, bool is_lost)
{
    int64_t began_ms = w->clock.mono;

    fake_source_revoke(&w->source, 0, 0, is_lost);
    world_settle(w);
    while (w->source.releases == 0)
        world_run_for(w, 10);
    return w->clock.mono - began_ms;
}

TEST(a_handover_awaits_the_open_requests_and_begins_no_others)
{
    struct world *w = *state;

    begin(w, 4000, 8, take_half_a_second);
    world_run_for(w, 3000);
    assert_in_range(hand_over(w, false), 100, 1000);
    assert_in_range(w->processed, 1, 600);
    assert_nothing_comes_again(w);
}

static void hand_over_slow_answers(struct world *w)
{
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 4000};
    begin(w, 200, 1, NULL);
    world_run_for(w, 100);
    assert_in_range(hand_over(w, false), 3900, 4000);
    assert_nothing_comes_again(w);
}

TEST(a_handover_waits_for_slow_answers)
{
    hand_over_slow_answers(*state);
}

TEST(so_it_does_with_keep_trying)
{
    world_keep_trying(*state, 3600000);
    hand_over_slow_answers(*state);
}

TEST(a_handover_ends_in_its_time)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = 60000};
    begin(w, 20, 1, NULL);
    world_run_for(w, 100);
    assert_int_equal(hand_over(w, false), 10000);
}

TEST(a_handover_waits_for_a_short_backoff)
{
    struct world *w = *state;

    begin_with_failures(w, 2, 200);
    hand_over(w, false);
    assert_int_equal(world_committed(w, 0), 20);
}

TEST(a_handover_waits_for_no_long_backoff)
{
    struct world *w = *state;

    begin_with_failures(w, 2, 2000);
    assert_in_range(hand_over(w, false), 200, 400);
    assert_int_equal(w->processor.starts, 19 + 1);
}

TEST(a_handover_makes_no_dead_letter)
{
    struct world *w = *state;

    begin_with_failures(w, 3, 200);
    hand_over(w, false);
    assert_int_equal(w->processor.starts, 19 + 1);
    assert_int_equal(w->sink.count, 0);
}

static struct fake_answer reject_first(void *, const struct attempt *a)
{
    return (struct fake_answer){.kind = a->message->offset == 0 ? ATTEMPT_REJECT : ATTEMPT_OK};
}

TEST(a_handover_waits_for_no_dead_letter_that_cannot_be_written)
{
    struct world *w = *state;

    world_keep_trying(w, 3600000);
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->sink.otherwise.status = SINK_ERROR;
    begin(w, 20, 1, reject_first);
    world_run_for(w, 100);
    assert_int_equal(hand_over(w, false), 0);
}

TEST(a_lost_partition_begins_nothing)
{
    struct world *w = *state;
    size_t starts;

    begin(w, 4000, 8, take_half_a_second);
    world_run_for(w, 3000);
    starts = w->processor.starts;
    assert_int_equal(hand_over(w, true), 0);
    assert_int_equal(w->processor.starts, starts);
}
