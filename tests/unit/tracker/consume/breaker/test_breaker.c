#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"

/* Dead letter, or parked? The rule at the top of breaker.c, in the whole flow. */

#define GOOD "{\"id\":1}"
#define BAD  "{\"number\":1}" /* an order without an id */
#define AVRO "\x0f\x0e"       /* what another serializer writes */

/* The orders are JSON with an id. Ten dead letters in a row are allowed. */
static int set_up(void **state)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    struct world *w;

    world_set_up(state);
    w = *state;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.window = 256;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.max_buffered_bytes = 64 << 20;
    return 0;
}

static void add(struct world *w, int32_t partition, int count, const char *value)
{
    for (int i = 0; i < count; i++)
        fake_source_add(&w->source, partition, value);
}

static void begin(struct world *w, int32_t partitions)
{
    world_begin(w);
    fake_source_assign(&w->source, 0, partitions - 1);
}

static struct fake_answer be_down(void *ctx, const struct attempt *a)
{
    (void)ctx;
    (void)a;
    return (struct fake_answer){.kind = ATTEMPT_UNAVAILABLE, .text = "connection refused"};
}

static struct fake_answer fail_all(void *ctx, const struct attempt *a)
{
    (void)ctx;
    (void)a;
    return (struct fake_answer){.kind = ATTEMPT_RETRY, .text = "answered 502"};
}

static struct fake_answer refuse(void *ctx, const struct attempt *a)
{
    (void)ctx;
    (void)a;
    return (struct fake_answer){.kind = ATTEMPT_REJECT, .text = "answered 422"};
}

/* Orders with this value fail however often they are tried. */
#define FAILS "{\"id\":2}"

static struct fake_answer fail_some(void *ctx, const struct attempt *a)
{
    bool fails = a->message->value && strcmp(a->message->value, FAILS) == 0;

    (void)ctx;
    return (struct fake_answer){
        .kind = fails ? ATTEMPT_RETRY : ATTEMPT_OK, .text = "answered 500", .later = true};
}

static struct fake_answer forbid_some(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = fail_some(ctx, a);

    if (answer.kind == ATTEMPT_RETRY)
        answer.kind = ATTEMPT_UNAVAILABLE;
    answer.is_alone = true;
    return answer;
}

static struct fake_answer work_for_some(void *ctx, const struct attempt *a)
{
    int *left = ctx;
    struct fake_answer answer = fail_all(ctx, a);

    if ((*left)-- > 0)
        answer.kind = ATTEMPT_OK;
    return answer;
}

EACH_TEST(set_up, world_tear_down)

/* ---- the order says so ---- */

TEST(what_is_refused_or_no_order_is_a_dead_letter_however_many)
{
    static const char *const values[] = {GOOD, BAD, AVRO, ""};
    struct world *w = *state;

    w->processor.decide = refuse;
    for (int32_t p = 0; p < 4; p++)
        add(w, p, 500, values[p]);
    begin(w, 4);
    world_run_for(w, 3000);
    assert_int_equal(w->dead_lettered, 2000);
}

TEST(simulated_failures_are_dead_letters_however_many)
{
    struct world *w = *state;

    w->policy.lane.processor = NULL;
    w->processor.decide = fail_all;
    add(w, 0, 500, GOOD);
    begin(w, 1);
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 500);
}

/* ---- it may be either ---- */

TEST(an_endpoint_that_fails_for_all_makes_ten_dead_letters)
{
    struct world *w = *state;

    w->processor.decide = fail_all;
    for (int32_t p = 0; p < 6; p++)
        add(w, p, 200, GOOD);
    begin(w, 6);
    world_run_for(w, 600000);
    assert_int_equal(w->dead_lettered, 10); /* of the tracker, not of each partition */
    add(w, 0, 1, NULL);
    w->processor.decide = NULL;
    world_run_for(w, 30000);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->processed, 1200 - 10 + 1);
}

TEST(an_endpoint_that_recovers_for_a_moment_makes_no_more)
{
    struct world *w = *state;
    int left = 100;

    w->processor.decide = work_for_some;
    w->processor.decide_ctx = &left;
    add(w, 0, 1000, GOOD);
    begin(w, 1);
    world_run_for(w, 20000);
    assert_int_equal(w->dead_lettered, 10);
    left = 1;
    world_run_for(w, 60000);
    assert_int_equal(w->dead_lettered, 10);
    left = 2000;
    world_run_for(w, 60000);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->processed, 990);
}

/* One of several servers behind a load balancer is down. */
static struct fake_answer fail_by_chance(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = fail_all(NULL, a);

    if (rng_range(ctx, 0, 1))
        answer.kind = ATTEMPT_OK;
    answer.later = true;
    return answer;
}

/* The others were in progress when the endpoint failed. */
static struct fake_answer fail_from_the_second(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = fail_some(ctx, a);

    answer.after_ms = answer.kind == ATTEMPT_OK ? 2000 : 1;
    return answer;
}

TEST(orders_that_were_in_progress_when_the_endpoint_failed_prove_nothing)
{
    struct world *w = *state;

    w->processor.decide = fail_from_the_second;
    w->policy.lane.ordering = LANE_ORDER_KEY;
    for (int i = 0; i < 5; i++)
        fake_source_add_bytes(&w->source, 0, &"abcde"[i], 1, GOOD, strlen(GOOD));
    for (int i = 0; i < 50; i++)
        fake_source_add_bytes(&w->source, 0, "customer", 8, FAILS, strlen(FAILS));
    begin(w, 1);
    world_run_for(w, 60000);
    assert_int_equal(w->processed, 5);
    assert_int_equal(w->dead_lettered, 10);
}

TEST(an_endpoint_that_fails_for_half_of_all_requests_makes_hardly_more)
{
    size_t more = 0; /* by chance, ten orders in a row may succeed */

    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct world *w = *state;
        struct rng rng;

        rng_seed(&rng, seed);
        w->policy.lane.retry.initial_delay_ms = 100;
        w->processor.decide = fail_by_chance;
        w->processor.decide_ctx = &rng;
        begin(w, 1);
        for (int i = 0; i < 200; i++) {
            add(w, 0, 8, GOOD);
            world_run_for(w, 100);
        }
        w->processor.decide = NULL;
        world_run_for(w, 60000);
        assert_int_equal(w->lines, 1600);
        assert_true(w->dead_lettered >= 10);
        more += w->dead_lettered - 10;
        world_tear_down(state);
        set_up(state);
    }
    assert_in_range(more, 0, 20); /* without the breaker, it would be 190 for each seed */
}

TEST(orders_that_fail_hold_up_no_others)
{
    struct world *w = *state;

    w->processor.decide = fail_some;
    add(w, 0, 1000, FAILS);
    add(w, 0, 20, GOOD);
    begin(w, 1);
    world_run_for(w, 20000);
    assert_int_equal(w->dead_lettered, 1000);
    assert_int_equal(world_committed(w, 0), 1020);
}

TEST(where_most_orders_fail_so_may_the_last_ones)
{
    struct world *w = *state;

    w->processor.decide = fail_some;
    begin(w, 1);
    for (int i = 0; i < 10; i++) {
        add(w, 0, 1, GOOD);
        add(w, 0, 49, FAILS);
        world_run_for(w, 1000);
    }
    world_run_for(w, 20000);
    assert_int_equal(w->dead_lettered, 490);
}

TEST(the_orders_of_a_customer_that_fail_one_after_the_other_are_to_blame)
{
    struct world *w = *state;

    w->policy.lane.ordering = LANE_ORDER_KEY;
    w->policy.lane.retry.initial_delay_ms = 10;
    w->processor.decide = fail_some;
    for (int i = 0; i < 100; i++)
        fake_source_add_bytes(&w->source, 0, "customer", 8, FAILS, strlen(FAILS));
    add(w, 0, 20, GOOD);
    begin(w, 1);
    world_run_for(w, 20000); /* nothing more is processed meanwhile */
    assert_int_equal(w->dead_lettered, 100);
}

/* All good orders have begun before the parked one fails again, so only its last round shows it. */
TEST(the_orders_behind_a_parked_one_with_their_key_share_its_last_round)
{
    struct world *w = *state;

    w->policy.lane.ordering = LANE_ORDER_KEY;
    w->policy.lane.retry.initial_delay_ms = 10;
    w->processor.decide = fail_from_the_second;
    for (int i = 0; i < 300; i++)
        fake_source_add_bytes(&w->source, 0, "customer", 8, FAILS, strlen(FAILS));
    for (int i = 0; i < 40; i++)
        fake_source_add_bytes(&w->source, 0, &(char){(char)('0' + i)}, 1, GOOD, strlen(GOOD));
    begin(w, 1);
    world_run_for(w, 25000);
    assert_int_equal(w->processed, 40);
    assert_int_equal(w->dead_lettered, 300);
}

TEST(a_lane_without_room_needs_only_one_processed_order)
{
    struct world *w = *state;

    w->policy.max_buffered_bytes = 2 << 20;
    w->processor.decide = fail_some;
    for (int i = 0; i < 20; i++) {
        add(w, 0, 99, FAILS);
        add(w, 0, 1, GOOD);
    }
    add(w, 0, 10, GOOD);
    begin(w, 1);
    world_run_for(w, 300000);
    assert_int_equal(w->dead_lettered, 1980);
}

TEST(a_null_value_shows_nothing)
{
    struct world *w = *state;

    w->processor.decide = fail_all;
    add(w, 0, 30, GOOD);
    begin(w, 1);
    world_run_for(w, 10000);
    w->processor.decide = fail_some;
    add(w, 0, 30, NULL);
    add(w, 1, 20, FAILS);
    fake_source_assign(&w->source, 1, 1);
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 10);
}

TEST(when_nothing_is_processed_for_a_day_those_that_wait_are_dead_letters)
{
    struct world *w = *state;

    w->processor.decide = fail_all;
    add(w, 0, 100, GOOD);
    begin(w, 1);
    world_run_for(w, w->policy.lane.breaker.max_ms - 1000);
    assert_int_equal(w->dead_lettered, 10);
    world_run_for(w, 40000);
    assert_int_equal(w->dead_lettered, 100);
}

/* Until it is repaired, the processor fails. Then some orders still fail once. */
static struct fake_answer fail_once_more(void *ctx, const struct attempt *a)
{
    const bool *is_repaired = ctx;
    struct fake_answer answer = fail_all(NULL, a);

    if (*is_repaired && (a->number > 1 || strcmp(a->message->value, FAILS) != 0))
        answer.kind = ATTEMPT_OK;
    return answer;
}

TEST(an_order_that_waited_has_all_its_attempts_and_all_its_time_again)
{
    struct world *w = *state;
    bool is_repaired = false;

    w->policy.lane.retry.max_elapsed_ms = 5000;
    w->processor.decide = fail_once_more;
    w->processor.decide_ctx = &is_repaired;
    add(w, 0, 20, FAILS);
    begin(w, 1);
    world_run_for(w, 60000);
    assert_int_equal(w->dead_lettered, 10);
    is_repaired = true;
    add(w, 0, 30, GOOD);
    world_run_for(w, 60000);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->processed, 40);
}

TEST(a_drain_waits_for_nobody)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.decide = fail_all;
    add(w, 0, 200, GOOD);
    begin(w, 1);
    world_run_to_end(w, 10000);
    assert_int_equal(w->c.failure.kind, ERR_NONE);
    assert_int_equal(w->dead_lettered, 200);
}

TEST(a_drain_ends_when_nothing_is_left_but_orders_that_are_refused)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.decide = forbid_some;
    add(w, 0, 20, GOOD);
    add(w, 0, 2, FAILS);
    begin(w, 1);
    world_run_to_end(w, 70000);
    assert_int_equal(w->processed, 20);
    assert_int_equal(w->dead_lettered, 0);
    assert_int_equal(w->c.remaining, 2);
    assert_string_equal(w->c.failure.text,
                        "the handler accepts none of the remaining orders: answered 500");
}

TEST(a_drain_waits_for_an_endpoint_that_is_down)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.decide = be_down;
    add(w, 0, 20, GOOD);
    begin(w, 1);
    world_run_for(w, 600000);
    w->processor.decide = NULL;
    world_run_to_end(w, 31000);
    assert_int_equal(w->processed, 20);
}

TEST(a_rebalance_makes_no_further_dead_letters)
{
    struct world *w = *state;

    w->processor.decide = fail_all;
    add(w, 0, 300, GOOD);
    begin(w, 1);
    for (int i = 0; i < 3; i++) {
        world_run_for(w, 10000);
        assert_int_equal(w->dead_lettered, 10);
        fake_source_revoke(&w->source, 0, 0, false);
        world_run_for(w, 1000);
        fake_source_assign(&w->source, 0, 0);
    }
    w->processor.decide = NULL;
    world_run_for(w, 30000);
    assert_int_equal(w->processed, 290);
}

TEST(records_of_a_deleted_log_do_not_keep_the_new_one_waiting)
{
    struct world *w = *state;

    w->processor.decide = fail_some;
    add(w, 0, 150, FAILS);
    begin(w, 1);
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 10);
    fake_source_recreate(&w->source, 0);
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 150);
    memset(w->journaled_in[0], 0, sizeof(w->journaled_in[0]));
    w->last_journaled[0] = 0;
    add(w, 0, 10, GOOD);
    world_run_for(w, 120000);
    assert_int_equal(w->processed, 10);
}

/* ---- the endpoint has too much to do, or has the order already ---- */

static struct fake_answer be_busy(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = fail_some(ctx, a);

    answer.hint = answer.kind == ATTEMPT_RETRY ? HINT_BUSY : HINT_NONE;
    return answer;
}

TEST(orders_that_come_too_fast_use_up_no_attempt_in_their_first_minute)
{
    struct world *w = *state;

    w->processor.decide = be_busy;
    add(w, 0, 200, FAILS);
    begin(w, 1);
    world_run_for(w, 55000);
    assert_int_equal(w->dead_lettered, 0);
    w->processor.decide = NULL;
    world_run_for(w, 10000);
    assert_int_equal(w->processed, 200);
}

struct limit {
    const struct fake_clock *clock;
    int64_t due_ms; /* of the next request, if they came at the same distance */
    int refused;
};

/* As nginx with a rate of 20 a second and a burst of 5. */
static struct fake_answer limit_rate(void *ctx, const struct attempt *a)
{
    struct limit *l = ctx;
    bool is_early = l->due_ms > l->clock->mono + 250;

    (void)a;
    if (!is_early)
        l->due_ms = (l->due_ms > l->clock->mono ? l->due_ms : l->clock->mono) + 50;
    l->refused += is_early;
    return (struct fake_answer){.kind = is_early ? ATTEMPT_RETRY : ATTEMPT_OK,
                                .hint = is_early ? HINT_BUSY : HINT_NONE,
                                .text = is_early ? "answered 503" : "",
                                .later = true,
                                .after_ms = 1};
}

TEST(a_rate_limit_makes_no_dead_letters_and_few_requests_in_vain)
{
    struct world *w = *state;
    struct limit limit = {.clock = &w->clock};

    w->policy.lane.timeout_ms = 5000;
    w->policy.lane.max_in_flight = 64;
    w->policy.lane.retry.initial_delay_ms = 100;
    w->policy.lane.retry.jitter = RETRY_JITTER_EQUAL;
    w->processor.decide = limit_rate;
    w->processor.decide_ctx = &limit;
    add(w, 0, 600, GOOD);
    begin(w, 1);
    world_run_for(w, 45000);
    assert_int_equal(w->processed, 600);
    assert_in_range(limit.refused, 1, 1200);
}

TEST(one_order_alone_for_which_the_endpoint_is_too_busy_is_to_blame_after_five_minutes)
{
    struct world *w = *state;

    w->policy.lane.ordering = LANE_ORDER_PARTITION;
    w->processor.decide = be_busy;
    add(w, 0, 1, FAILS);
    add(w, 0, 10, GOOD);
    begin(w, 1);
    world_run_for(w, 340000);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(w->processed, 10);
}

static struct fake_answer limit_some(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = be_busy(ctx, a);

    answer.retry_after_ms = 3000;
    return answer;
}

TEST(a_rate_limit_of_one_customer_holds_up_the_others_only_for_a_while)
{
    struct world *w = *state;

    w->policy.lane.max_in_flight = 2;
    w->processor.decide = limit_some;
    add(w, 0, 20, FAILS);
    add(w, 0, 20, GOOD);
    begin(w, 1);
    world_run_for(w, 120000);
    assert_int_equal(w->c.env.breaker.successes, 20);
}

/* The first attempt has no answer, or that of a proxy, although the order is booked. */
static struct fake_answer have_it(void *ctx, const struct attempt *a)
{
    (void)ctx;
    return (struct fake_answer){.kind = ATTEMPT_RETRY,
                                .later = true,
                                .hint = a->number > 1 ? HINT_HAS_ORDER : HINT_NO_ANSWER,
                                .text = a->number > 1 ? "answered 409" : "no answer"};
}

TEST(an_order_that_the_endpoint_has_after_an_attempt_without_an_answer_is_processed)
{
    struct world *w = *state;

    w->policy.lane.timeout_ms = 5000;
    w->processor.decide = have_it;
    add(w, 0, 3, GOOD);
    begin(w, 1);
    world_run_for(w, 4000);
    assert_int_equal(w->lines, 0);
    world_run_for(w, 10000);
    assert_int_equal(w->processed, 3);
    assert_int_equal(fake_log_count(&w->log, EVENT_RECORD_ASSUMED), 3);
}

/* ---- probably not the order ---- */

TEST(an_order_that_alone_is_refused_for_its_credentials_becomes_a_dead_letter)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    add(w, 0, 50, GOOD);
    add(w, 0, 1, FAILS);
    add(w, 0, 50, GOOD);
    begin(w, 1);
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(w->processed, 100);
}

/* The login ends while others are still being processed. */
static struct fake_answer forbid_from_the_second(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = forbid_some(ctx, a);

    answer.after_ms = answer.kind == ATTEMPT_OK ? 50 : 1;
    return answer;
}

TEST(orders_that_were_in_progress_when_the_login_ended_prove_nothing)
{
    struct world *w = *state;

    w->processor.decide = forbid_from_the_second;
    add(w, 0, 20, GOOD);
    add(w, 0, 5, FAILS);
    begin(w, 1);
    world_run_for(w, 600000);
    assert_int_equal(w->processed, 20);
    assert_int_equal(w->dead_lettered, 0);
}

/* No connection, then 500, and at the next attempt the login has ended. */
TEST(an_earlier_outage_does_not_make_an_order_guilty_of_a_refused_login)
{
    static const struct fake_answer steps[] = {
        {.kind = ATTEMPT_UNAVAILABLE}, {.kind = ATTEMPT_RETRY}, {.kind = ATTEMPT_OK}};
    struct world *w = *state;

    w->processor.steps = steps;
    w->processor.step_count = 3;
    w->processor.otherwise = (struct fake_answer){.kind = ATTEMPT_UNAVAILABLE, .is_alone = true};
    add(w, 0, 1, GOOD);
    begin(w, 1);
    world_run_for(w, 500);
    add(w, 0, 1, GOOD);
    world_run_for(w, 600000);
    assert_int_equal(w->c.env.breaker.successes, 1);
    assert_int_equal(w->dead_lettered, 0);
}

TEST(one_processed_order_is_enough_to_blame_the_one_that_is_refused)
{
    struct world *w = *state;

    w->processor.decide = forbid_from_the_second;
    add(w, 0, 1, FAILS);
    begin(w, 1);
    world_run_for(w, 180);
    add(w, 0, 1, GOOD); /* in progress when the other one is refused again */
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 1);
}

TEST(if_all_are_refused_for_their_credentials_none_becomes_one)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    add(w, 0, 20, GOOD);
    add(w, 0, 200, FAILS);
    begin(w, 1);
    world_run_for(w, 3600000);
    assert_int_equal(w->dead_lettered, 0);
    assert_int_equal(w->processed, 20);
}

TEST(orders_that_are_refused_do_not_keep_those_after_them_from_their_first_attempt)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    w->policy.lane.max_in_flight = 2;
    for (int32_t p = 0; p < 2; p++) {
        add(w, p, 10, FAILS);
        add(w, p, 20, GOOD);
    }
    begin(w, 2);
    world_run_for(w, 30000);
    assert_int_equal(w->processed, 40);
    assert_int_equal(w->dead_lettered, 20);
}

TEST(more_orders_that_are_refused_than_a_window_holds_do_not_hold_up_the_others)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    w->policy.lane.window = 10;
    add(w, 0, 30, FAILS);
    add(w, 0, 20, GOOD);
    begin(w, 1);
    world_run_for(w, 600000);
    assert_int_equal(w->processed, 20);
    assert_int_equal(w->dead_lettered, 30);
}

/* The good ones of a window began before the refusal, so only one more order can prove anything. */
TEST(refused_orders_do_not_stop_a_partition_whose_memory_is_full)
{
    struct world *w = *state;

    w->processor.decide = forbid_from_the_second;
    w->policy.max_buffered_bytes = 400000; /* a window of about 28 records */
    for (int i = 0; i < 20; i++) {
        add(w, 0, i % 3 + 1, FAILS);
        add(w, 0, 49, GOOD);
    }
    begin(w, 1);
    world_run_for(w, 600000);
    assert_int_equal(w->processed, 980);
    assert_int_equal(w->dead_lettered, 39);
}

/* Each fifth of the good ones needs a second attempt, and so proves nothing. */
static struct fake_answer forbid_some_and_stumble(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = forbid_some(ctx, a);
    uint64_t chance = rng_mix((uint64_t)(a->message->offset * 8 + a->message->partition));

    answer.after_ms = 1 + (int64_t)(chance >> 20) % 20;
    if (answer.kind == ATTEMPT_OK && a->number == 1 && chance % 5 == 0)
        answer.kind = ATTEMPT_RETRY;
    return answer;
}

TEST(nor_do_they_if_good_orders_need_retries)
{
    for (int world = 0; world < 8; world++) {
        int32_t partitions = world & 1 ? 8 : 1;
        uint64_t good = 0;
        struct world *w;
        struct rng rng;

        world_tear_down(state);
        set_up(state);
        w = *state;
        w->processor.decide = forbid_some_and_stumble;
        w->policy.lane.max_in_flight = 64;
        w->policy.max_buffered_bytes = world & 2 ? 2000000 : 64000000;
        rng_seed(&rng, (uint64_t)world);
        for (int i = 0; i < 2000; i++) {
            bool fails = rng_unit(&rng) < (world & 4 ? 0.2 : 0.05);

            good += !fails;
            add(w, i % partitions, 1, fails ? FAILS : GOOD);
        }
        begin(w, partitions);
        world_run_for(w, 1800000);
        assert_int_equal(w->c.env.breaker.successes, good);
    }
}

TEST(if_all_are_refused_a_window_takes_twice_its_memory_at_most)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    w->policy.max_buffered_bytes = 400000;
    add(w, 0, 1000, FAILS);
    begin(w, 2);
    world_run_for(w, 3600000);
    assert_int_equal(w->dead_lettered, 0);
    assert_in_range(w->c.lanes[0]->slots.held_bytes, 50000, 100000 + 20000);
}

TEST(an_order_that_is_refused_in_a_quiet_hour_keeps_no_other_one_waiting)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    add(w, 0, 1, FAILS);
    begin(w, 1);
    world_run_for(w, 3585000);
    assert_int_equal(w->dead_lettered, 0);
    add(w, 0, 1, GOOD);
    world_run_for(w, 5000);
    assert_int_equal(w->c.env.breaker.successes, 1);
    assert_int_equal(w->dead_lettered, 1);
}

/* Each third order needs a second attempt. */
static struct fake_answer forbid_some_and_fail(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = forbid_some(ctx, a);

    if (answer.kind == ATTEMPT_OK && a->number == 1 && a->message->offset % 3 == 0)
        answer.kind = ATTEMPT_RETRY;
    return answer;
}

TEST(orders_that_are_refused_while_others_need_a_retry_become_dead_letters_too)
{
    struct world *w = *state;

    w->processor.decide = forbid_some_and_fail;
    add(w, 0, 30, FAILS);
    begin(w, 1);
    for (int i = 0; i < 60; i++) {
        add(w, 0, 50, GOOD);
        world_run_for(w, 1000);
    }
    assert_int_equal(w->dead_lettered, 30);
    assert_in_range(w->processed, 2900, 3000);
}

static struct fake_answer forbid_all(void *ctx, const struct attempt *a)
{
    struct fake_answer answer = be_down(ctx, a);

    answer.is_alone = true;
    return answer;
}

TEST(an_outage_gives_up_no_order_that_was_refused_before)
{
    struct world *w = *state;

    w->processor.decide = forbid_some;
    add(w, 0, 1, FAILS);
    add(w, 0, 100, GOOD);
    begin(w, 1);
    world_run_for(w, 150);
    w->processor.decide = forbid_all;
    add(w, 0, 5, GOOD);
    world_run_for(w, 600000);
    assert_int_equal(w->dead_lettered, 0);
    w->processor.decide = NULL;
    world_run_for(w, 60000);
    assert_int_equal(w->processed, 106);
}

/* The order FAILS meets an outage, then gets an answer, and then meets the next outage. */
static struct fake_answer forbid_twice(void *ctx, const struct attempt *a)
{
    int *attempts = ctx;

    if (strcmp(a->message->value, FAILS) != 0)
        return (struct fake_answer){.kind = ATTEMPT_OK};
    return ++*attempts == 2 ? fail_all(ctx, a) : forbid_all(ctx, a);
}

TEST(an_order_that_has_had_an_answer_is_not_blamed_for_the_next_outage)
{
    struct world *w = *state;
    int attempts = 0;

    w->processor.decide = forbid_twice;
    w->processor.decide_ctx = &attempts;
    add(w, 0, 1, FAILS);
    begin(w, 1);
    while (attempts < 3) {
        add(w, 0, 1, GOOD);
        world_run_for(w, 10);
    }
    w->processor.decide = forbid_all;
    world_run_for(w, 600000);
    assert_int_equal(w->dead_lettered, 0);
}

TEST(orders_that_wait_do_not_hide_that_the_login_ended)
{
    struct world *w = *state;

    w->processor.decide = fail_all;
    add(w, 0, 50, GOOD);
    begin(w, 1);
    world_run_for(w, 10000);
    w->processor.decide = forbid_all;
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, EVENT_PROCESSOR_UNAVAILABLE), 1);
    w->processor.decide = NULL;
    world_run_for(w, 60000);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->processed, 40);
}

/* ---- what the user learns ---- */

TEST(the_log_says_for_each_partition_what_happens_to_the_orders_that_wait)
{
    const struct fake_log_entry *line;
    struct world *w = *state;

    w->processor.decide = fail_all;
    w->policy.lane.breaker.max_ms = 5400000;
    add(w, 0, 50, GOOD);
    add(w, 1, 50, GOOD);
    begin(w, 2);
    world_run_for(w, 10000);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_OPENED), 2);
    line = fake_log_last(&w->log, EVENT_CIRCUIT_BREAKER_OPENED);
    assert_string_equal(line->error, "answered 502");
    assert_non_null(strstr(line->fields, "reason=PROCESS "));
    assert_non_null(strstr(line->fields, "every 30 s"));
    assert_non_null(strstr(line->fields, "dead letters if no order succeeds for 5400 s"));
    w->processor.decide = NULL;
    world_run_for(w, 30000);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_CLOSED), 2);
    assert_non_null(
        strstr(fake_log_last(&w->log, EVENT_CIRCUIT_BREAKER_CLOSED)->fields, "partition"));
}

TEST(the_time_of_an_outage_does_not_count_as_time_in_which_orders_wait_for_others)
{
    struct world *w = *state;

    w->policy.lane.breaker.max_in_a_row = 0;
    w->policy.lane.retry.max_attempts = 1;
    w->processor.decide = be_down;
    add(w, 0, 1, GOOD);
    begin(w, 1);
    world_run_for(w, 60000);
    w->processor.decide = fail_all;
    while (w->c.env.pace.down_ms > 0)
        world_run_for(w, 100);
    assert_int_equal(w->c.lanes[0]->slots.counts[SLOT_PARKED], 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_OPENED), 0);
    world_run_for(w, 1000);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_OPENED), 1);
}

/* ---- the first contact with a topic ---- */

TEST(a_topic_with_foreign_messages_is_left_as_it_is)
{
    static const bool drains[] = {false, true};
    struct world *w = *state;

    for (int32_t i = 0; i < 2; i++) {
        w->policy.is_first_contact = true;
        w->policy.lane.is_drain = drains[i];
        add(w, i, drains[i] ? 5 : 500, BAD);
        world_begin(w);
        fake_source_assign(&w->source, i, i);
        world_run_to_end(w, 10000);
        assert_int_equal(w->c.failure.kind, ERR_USAGE);
        assert_non_null(strstr(w->c.failure.text, "tracker --detect"));
        assert_int_equal(w->sink.count, 0);
        assert_int_equal(w->lines, 0);
        assert_int_equal(world_committed(w, i), 0);
        assert_false(w->journal.had_order);
        world_end(w);
    }
}

TEST(a_few_foreign_messages_wait_for_the_first_order)
{
    static const enum lane_ordering orderings[] = {LANE_ORDER_KEY, LANE_ORDER_PARTITION};
    struct world *w = *state;

    for (int32_t i = 0; i < 2; i++) {
        w->policy.lane.ordering = orderings[i];
        w->policy.is_first_contact = true;
        w->dead_lettered = 0;
        add(w, i, 99, BAD);
        world_begin(w);
        fake_source_assign(&w->source, i, i);
        world_run_for(w, 60000);
        assert_int_equal(w->dead_lettered, 0);
        assert_int_equal(w->c.phase, CONSUME_RUNNING);
        add(w, i, 1, GOOD);
        add(w, i, 100, BAD);
        world_run_for(w, 60000); /* the sink needs a turn for each dead letter */
        assert_int_equal(w->dead_lettered, 199);
        assert_true(w->journal.had_order);
        world_end(w);
    }
}

TEST(a_drain_in_one_turn_shows_that_the_settings_fit)
{
    struct world *w = *state;

    w->policy.is_first_contact = w->policy.lane.is_drain = true;
    add(w, 0, 10, GOOD);
    begin(w, 1);
    world_run_to_end(w, 5000);
    assert_true(w->journal.had_order);
}

TEST(an_order_that_the_processor_refuses_fits_the_settings_too)
{
    struct fake_answer (*const reasons[])(void *, const struct attempt *) = {be_down, fail_all,
                                                                             refuse};
    struct world *w = *state;

    for (int32_t i = 0; i < 3; i++) {
        w->policy.is_first_contact = true;
        w->processor.decide = reasons[i];
        w->dead_lettered = 0;
        add(w, i, 20, BAD);
        add(w, i, 1, GOOD);
        add(w, i, 200, BAD);
        world_begin(w);
        fake_source_assign(&w->source, i, i);
        world_run_for(w, 10000);
        assert_int_equal(w->c.phase, CONSUME_RUNNING);
        w->processor.decide = NULL;
        world_run_for(w, 60000);
        assert_in_range(w->dead_lettered, 220, 221);
        world_end(w);
    }
}
