#include <stdint.h>

#include "support/flow_world.h"
#include "support/test.h"

#define ALLOWED   20 /* requests */
#define PERIOD_MS 10000
#define ORDERS    200

EACH_TEST(world_set_up, world_tear_down)

/* Allows 20 requests in any 10 seconds, and counts the refused ones, too. */
struct limiter {
    const struct fake_clock *clock;
    int64_t free_ms[ALLOWED]; /* a ring of the times when the last requests stop counting */
    int requests;
    int accepted;
};

static const struct fake_answer refusal = {.later = true,
                                           .after_ms = 2,
                                           .kind = ATTEMPT_RETRY,
                                           .hint = HINT_BUSY,
                                           .retry_after_ms = PERIOD_MS};
static const struct fake_answer success = {.later = true, .after_ms = 20};

static struct fake_answer limit_rate(void *ctx, const struct attempt *)
{
    struct limiter *l = ctx;
    int64_t *oldest_ms = &l->free_ms[l->requests++ % ALLOWED];
    bool is_allowed = *oldest_ms <= l->clock->mono;

    *oldest_ms = l->clock->mono + PERIOD_MS;
    l->accepted += is_allowed;
    return is_allowed ? success : refusal;
}

static void begin(struct world *w, int orders)
{
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    w->policy.lane.max_in_flight = 64;
    w->policy.lane.timeout_ms = 5000;
    w->policy.max_buffered_bytes = 64 << 20;
    world_add_orders(w, 0, orders);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
}

static void begin_behind(struct world *w, struct limiter *l)
{
    *l = (struct limiter){.clock = &w->clock};
    w->processor.decide = limit_rate;
    w->processor.decide_ctx = l;
    begin(w, ORDERS);
}

TEST(a_limiter_that_counts_refused_requests_gets_the_time_to_clear)
{
    struct world *w = *state;
    struct limiter l;

    begin_behind(w, &l);
    world_run_for(w, 150000);
    assert_int_equal(w->processed, ORDERS);
    assert_in_range(l.requests - l.accepted, 24, ORDERS);
}

/* `ctx` counts the accepted orders. */
static struct fake_answer refuse_first_hundred(void *ctx, const struct attempt *a)
{
    if (a->message->offset < 100)
        return refusal;
    ++*(int *)ctx;
    return success;
}

TEST(a_burst_of_one_merchant_holds_up_the_next_orders_for_a_second)
{
    struct world *w = *state;
    int accepted = 0;

    w->processor.decide = refuse_first_hundred;
    w->processor.decide_ctx = &accepted;
    begin(w, 100);
    world_run_for(w, 500);
    world_add_orders(w, 0, 10);
    world_run_for(w, 1000);
    assert_int_equal(accepted, 10);
}

static struct fake_answer refuse_import(void *ctx, const struct attempt *a)
{
    if (a->message->offset < 2000)
        return refusal;
    ++*(int *)ctx;
    return success;
}

TEST(an_import_that_is_longer_than_the_window_lets_other_orders_pass_if_they_keep_trying)
{
    struct world *w = *state;
    int accepted = 0;

    world_keep_trying(w, 3600000);
    w->processor.decide = refuse_import;
    w->processor.decide_ctx = &accepted;
    begin(w, 2010);
    world_run_for(w, 4000);
    assert_int_equal(accepted, 10);
}

/* Accepts a request 100 ms after the last one that it has accepted, as nginx does. */
static struct fake_answer allow_no_burst(void *ctx, const struct attempt *)
{
    struct limiter *l = ctx;
    struct fake_answer too_early = refusal;

    too_early.retry_after_ms = 1000;
    if (l->clock->mono < l->free_ms[0])
        return too_early;
    l->free_ms[0] = l->clock->mono + 100;
    l->accepted++;
    return success;
}

TEST(a_limiter_without_a_burst_gets_more_than_half_of_what_it_allows)
{
    struct world *w = *state;
    struct limiter l = {.clock = &w->clock};

    w->processor.decide = allow_no_burst;
    w->processor.decide_ctx = &l;
    begin(w, 1000);
    world_run_for(w, 60000);
    assert_in_range(l.accepted, 300, 600);
}

TEST(the_journal_keeps_up_behind_such_a_limiter_after_the_lane_has_read_on)
{
    struct world *w = *state;
    struct limiter l = {.clock = &w->clock, .free_ms = {w->clock.mono + 3000}};

    world_keep_trying(w, 3600000);
    w->processor.decide = allow_no_burst;
    w->processor.decide_ctx = &l;
    begin(w, 4000);
    world_run_for(w, 200000);
    assert_in_range(l.accepted, 1000, 2000);
    assert_in_range((size_t)l.accepted - w->processed, 0, 2 * w->policy.lane.window);
}

/* ---- --retry-now ---- */

TEST(a_retry_by_hand_ends_the_pause_and_the_waits_of_its_trials)
{
    struct world *w = *state;

    world_keep_trying(w, 6 * 3600000);
    w->processor.otherwise = refusal;
    w->processor.otherwise.retry_after_ms = 3600000;
    begin(w, ORDERS);
    world_run_for(w, 20000);
    w->processor.otherwise = success;
    world_retry_now(w, 0, -1);
    world_run_for(w, 2000);
    assert_int_equal(w->processed, ORDERS);
}

/* ---- --drain ---- */

TEST(a_drain_waits_through_the_pauses_and_makes_no_dead_letter)
{
    struct world *w = *state;
    struct limiter l;

    w->policy.lane.is_drain = true;
    begin_behind(w, &l);
    world_run_to_end(w, 150000);
    assert_int_equal(w->processed, ORDERS);
    assert_true(consume_is_drained(&w->c));
}

/* Takes five orders a second, and names no wait. */
static struct fake_answer limit_silently(void *ctx, const struct attempt *)
{
    struct limiter *l = ctx;
    struct fake_answer bare = refusal;

    bare.retry_after_ms = 0;
    bare.is_over_quota = true;
    if (l->clock->mono >= l->free_ms[0])
        *l = (struct limiter){.clock = l->clock, .free_ms = {l->clock->mono + 1000}};
    return l->accepted++ < 5 ? success : bare;
}

TEST(a_drain_also_waits_for_a_quota_that_names_no_time)
{
    struct world *w = *state;
    struct limiter l = {.clock = &w->clock};

    world_keep_trying(w, 3600000);
    w->policy.lane.is_drain = true;
    w->processor.decide = limit_silently;
    w->processor.decide_ctx = &l;
    begin(w, 90);
    world_run_to_end(w, 150000);
    assert_int_equal(w->processed, 90);
}

TEST(a_drain_ends_although_the_quota_never_returns)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.otherwise = refusal;
    begin(w, 30);
    world_run_to_end(w, 30 * 4 * PERIOD_MS);
    assert_int_equal(w->lines, 0);
    assert_int_equal(w->c.failure.kind, ERR_RUNTIME);
}

TEST(one_that_keeps_trying_ends_after_a_minute_and_gives_up_no_order)
{
    struct world *w = *state;

    world_keep_trying(w, 3600000);
    w->policy.lane.is_drain = true;
    w->processor.otherwise = refusal;
    begin(w, ORDERS);
    world_run_to_end(w, 61000);
    assert_int_equal(w->dead_lettered, 0);
}

/* ---- a stop ---- */

static void stop_in_pause(struct world *w, int64_t after_ms)
{
    struct limiter l;
    int requests;

    begin_behind(w, &l);
    world_run_for(w, after_ms);
    requests = l.requests;
    consume_stop(&w->c);
    world_run_to_end(w, 100);
    assert_int_equal(l.requests, requests);
    assert_int_equal(w->processed, l.accepted);
}

TEST(a_stop_waits_for_no_pause_and_sends_no_trial)
{
    stop_in_pause(*state, 2000);
}

TEST(nor_does_it_in_a_later_pause_if_the_orders_keep_trying)
{
    world_keep_trying(*state, 3600000);
    stop_in_pause(*state, 45000);
}
