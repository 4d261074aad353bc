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
    assert_int_equal(world_committed(w, 0), w->processor.starts);
}

/* ---- a slow answer ---- */

static struct fake_answer be_slow_for_first(void *world, const struct attempt *a)
{
    (void)world;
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
    world_run_for(w, 1900);
    assert_int_equal(w->processor.starts, 256 + 1);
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

static struct fake_answer take_half_a_second(void *world, const struct attempt *a)
{
    uint64_t chance = rng_mix((uint64_t)a->message->offset);

    (void)world;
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
