/* Some requests never get a response, while the endpoint answers the others at once. */

#include <stdint.h>
#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "support/flow_world.h"
#include "support/test.h"

#define PARTITIONS 3
#define EVENTS_MAX 4000
#define ANSWER_MS  20

EACH_TEST(world_set_up, world_tear_down)

enum fate { HEALTHY, HANGS, FAILS, FAILS_ONCE };

/* The events take turns among the partitions. */
static struct shop {
    int count;
    bool is_repaired;
    struct rng rng;
    struct event {
        enum fate fate;
        int64_t made_ms, first_ms;
        int requests;
    } events[EVENTS_MAX];
} shop;

static struct fake_answer respond(void *ctx, const struct attempt *a)
{
    const struct world *w = ctx;
    struct event *e = &shop.events[a->message->offset * PARTITIONS + a->message->partition];

    if (e->requests++ == 0)
        e->first_ms = w->clock.mono;
    if (e->fate == HEALTHY || shop.is_repaired || (e->fate == FAILS_ONCE && e->requests > 1))
        return (struct fake_answer){.later = true, .after_ms = ANSWER_MS};
    if (e->fate != HANGS)
        return (struct fake_answer){
            .later = true, .after_ms = ANSWER_MS, .kind = ATTEMPT_RETRY, .status = 500};
    return (struct fake_answer){.later = true,
                                .after_ms = w->policy.lane.timeout_ms,
                                .kind = ATTEMPT_RETRY,
                                .hint = HINT_NO_ANSWER,
                                .reason = RECORD_TIMEOUT,
                                .text = "no answer"};
}

static void configure(struct world *w, int timeout_s, size_t max_in_flight)
{
    memset(&shop, 0, sizeof(shop));
    rng_seed(&shop.rng, 19);
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    w->policy.lane.reads_on = true;
    w->policy.lane.max_in_flight = max_in_flight;
    w->policy.lane.timeout_ms = timeout_s * 1000;
    w->policy.lane.retry.initial_delay_ms = 100;
    w->policy.lane.processor = "http";
    w->policy.max_buffered_bytes = 64 << 20;
    w->processor.decide = respond;
    w->processor.decide_ctx = w;
    world_keep_trying(w, 6 * HOUR_MS);
}

static void start(struct world *w)
{
    world_begin(w);
    fake_source_assign(&w->source, 0, PARTITIONS - 1);
}

static struct event *send(struct world *w, enum fate fate)
{
    assert_in_range(shop.count, 0, EVENTS_MAX - 1);
    world_add_orders(w, shop.count % PARTITIONS, 1);
    shop.events[shop.count] = (struct event){.fate = fate, .made_ms = w->clock.mono};
    return &shop.events[shop.count++];
}

/* One event in each block of `every` hangs, or none with 0. The first one is healthy. */
static void sell(struct world *w, int per_second, int every, int seconds)
{
    int64_t hanging = -1;

    for (int i = 0; i < per_second * seconds; i++) {
        if (every > 0 && i % every == 0)
            hanging = i + rng_range(&shop.rng, i == 0, every - 1);
        send(w, i == hanging ? HANGS : HEALTHY);
        world_run_for(w, 1000 / per_second);
    }
}

static int64_t longest_wait_ms(const struct world *w, int from)
{
    int64_t longest_ms = 0;

    for (const struct event *e = shop.events + from; e < shop.events + shop.count; e++)
        if (e->fate == HEALTHY)
            longest_ms = MAX(longest_ms, (e->requests ? e->first_ms : w->clock.mono) - e->made_ms);
    return longest_ms;
}

static int count_retries(void)
{
    int count = 0;

    for (const struct event *e = shop.events; e < shop.events + shop.count; e++)
        count += e->fate == HANGS ? MAX(e->requests - 1, 0) : 0;
    return count;
}

TEST(no_healthy_order_waits_for_a_second_while_the_hanging_ones_fit_into_the_limit)
{
    static const struct {
        int per_second, every, timeout_s;
        size_t max_in_flight;
    } scenes[] = {
        {1, 3, 5, 64},  {1, 3, 30, 64}, {1, 7, 30, 64}, {1, 3, 60, 64},    {3, 3, 30, 64},
        {10, 0, 5, 64}, {10, 7, 5, 64}, {10, 3, 5, 64}, {10, 100, 30, 64}, {10, 7, 30, 64},
        {1, 7, 30, 12}, {1, 7, 30, 8},  {2, 3, 15, 16}, {10, 3, 30, 256},
    };

    for (size_t i = 0; i < 2 * sizeof(scenes) / sizeof(*scenes); i++) {
        int healthy_s = i % 2 ? 60 : 0;
        struct world *w;

        world_set_up((void **)&w);
        configure(w, scenes[i / 2].timeout_s, scenes[i / 2].max_in_flight);
        start(w);
        sell(w, scenes[i / 2].per_second, 0, healthy_s);
        sell(w, scenes[i / 2].per_second, scenes[i / 2].every, 180);
        if (longest_wait_ms(w, 0) >= 1000)
            fail_msg("scene %zu after %d healthy seconds: %d ms", i / 2, healthy_s,
                     (int)longest_wait_ms(w, 0));
        assert_int_equal(count_retries() > 0, scenes[i / 2].every > 0);
        world_tear_down((void **)&w);
    }
}

/* Failures that a retry cures look like overload, so the pace allows only a few requests. */
TEST(hanging_requests_do_not_use_up_the_few_places_after_a_burst_of_failures)
{
    for (int i = 0; i < 4; i++) {
        struct world *w;

        world_set_up((void **)&w);
        configure(w, i % 2 ? 30 : 5, 64);
        start(w);
        sell(w, 5, 0, 10);
        for (int burst = 0; burst < 8; burst++) {
            sell(w, 5, 7, 20);
            for (int k = 0; k < 6; k++) {
                send(w, i < 2 ? FAILS : FAILS_ONCE);
                world_run_for(w, 50);
            }
        }
        assert_in_range(longest_wait_ms(w, 0), 0, 1999);
        world_tear_down((void **)&w);
    }
}

TEST(an_order_that_has_failed_in_another_way_is_not_held_back_with_the_hanging_ones)
{
    struct world *w = *state;
    struct event *e;

    configure(w, 30, 64);
    start(w);
    sell(w, 10, 7, 120);
    e = send(w, FAILS);
    sell(w, 10, 7, 60);
    assert_in_range(e->requests, 6, 20);
}

TEST(retries_keep_their_share_when_hanging_first_attempts_fill_the_limit)
{
    struct world *w = *state;
    struct event *e;
    int before;

    configure(w, 30, 64);
    start(w);
    e = send(w, FAILS);
    sell(w, 10, 3, 60);
    before = e->requests;
    sell(w, 10, 3, 180);
    assert_true(e->requests > before);
    assert_true(count_retries() > 0);
}

TEST(retry_now_tries_the_hanging_orders_with_all_free_places)
{
    struct world *w = *state;
    int before;

    configure(w, 30, 64);
    start(w);
    sell(w, 10, 7, 120);
    before = count_retries();
    world_retry_now(w, 0, -1);
    sell(w, 10, 0, 1);
    assert_in_range(count_retries() - before, 15, 64);
}

TEST(a_repair_spreads_to_the_orders_that_were_held_back)
{
    struct world *w = *state;

    configure(w, 5, 64);
    start(w);
    sell(w, 10, 3, 60);
    shop.is_repaired = true;
    sell(w, 10, 0, 15);
    assert_int_equal(w->late, 200);
    assert_int_equal(w->c.env.deferred.count, 0);
}

/* The last tracker has left these orders, of which one in `every` hangs. The others get a 500. */
static void start_with_inherited(struct world *w, int count, int every)
{
    struct deferred_set deferred = {0};

    for (int i = 0; i < count; i++)
        send(w, rng_range(&shop.rng, 1, every) == 1 ? HANGS : FAILS);
    for (int offset = 0; offset < count / PARTITIONS; offset++)
        deferred_set_change(&deferred, (struct deferred_offset){offset, w->clock.wall, 0});
    for (int p = 0; p < PARTITIONS; p++)
        world_inherit(w, p, count / PARTITIONS, &deferred);
    deferred_set_release(&deferred);
    start(w);
}

TEST(orders_that_were_taken_over_leave_room_for_new_ones)
{
    static const struct {
        int inherited, every, timeout_s, seconds;
    } scenes[] = {
        {240, 1, 30, 700}, {24, 1, 5, 120}, {45, 2, 5, 120}, {45, 2, 30, 240}, {90, 9, 5, 120}};

    for (size_t i = 0; i < sizeof(scenes) / sizeof(*scenes); i++) {
        for (uint64_t seed = 1; seed <= (i == 0 ? 1 : 8); seed++) {
            struct world *w;

            world_set_up((void **)&w);
            configure(w, scenes[i].timeout_s, 64);
            rng_seed(&shop.rng, seed);
            start_with_inherited(w, scenes[i].inherited, scenes[i].every);
            world_run_for(w, (int64_t)seed * 1000);
            sell(w, 3, 7, scenes[i].seconds);
            if (longest_wait_ms(w, 0) >= 1000)
                fail_msg("scene %zu, seed %d: %d ms", i, (int)seed, (int)longest_wait_ms(w, 0));
            for (int k = 0; k < scenes[i].inherited; k++)
                assert_true(shop.events[k].requests > 0);
            world_tear_down((void **)&w);
        }
    }
}
