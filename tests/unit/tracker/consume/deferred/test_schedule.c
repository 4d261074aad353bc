/* The numbers are those of the rules at the top of schedule.c. Rule 1 is in
 * test_consume_deferred.c, because it is about what never comes to the schedule. */

#include <stddef.h>
#include <stdint.h>

#include "support/test.h"
#include "tracker/consume/deferred/schedule.h"

#define SECOND INT64_C(1000)
#define MINUTE (60 * SECOND)
#define HOUR   (60 * MINUTE)
#define WALL   INT64_C(1795367000000) /* the wall clock is so far ahead of the monotonic one */
#define START  (1000 * SECOND)

static const struct retry_policy retry = {.max_attempts = 3,
                                          .initial_delay_ms = 100,
                                          .max_delay_ms = 5000,
                                          .multiplier = 2,
                                          .jitter = RETRY_JITTER_NONE};

static struct schedule keeping(int64_t keep_ms)
{
    return (struct schedule){.retry = &retry, .patience.limit_ms = keep_ms};
}

/* `f.now_ms` counts from START. */
static int64_t fail_with(struct schedule *s, struct schedule_order *o, struct schedule_failure f)
{
    static uint64_t seed;
    struct rng rng;
    int64_t wait_ms;

    rng_seed(&rng, ++seed);
    f.now_ms += START;
    f.wall_ms = f.now_ms + WALL;
    wait_ms = schedule_after_failure(s, o, &f, &rng);
    o->state = STATE_FAILING;
    return wait_ms;
}

static int64_t fail_at(struct schedule *s, struct schedule_order *o, int attempt, int64_t ms)
{
    return fail_with(s, o, (struct schedule_failure){.attempt = attempt, .now_ms = ms});
}

static struct schedule_order failing_since_start(void)
{
    return (struct schedule_order){
        .state = STATE_FAILING, .since_ms = START + WALL, .failed_ms = START, .is_deferred = true};
}

static struct schedule_order inherited_after(int64_t ms)
{
    return (struct schedule_order){.since_ms = START + WALL - ms,
                                   .is_deferred = true,
                                   .is_inherited = true,
                                   .has_failed_before = true,
                                   .state = STATE_FAILING};
}

static void fail_new_orders(struct schedule *s, int count)
{
    for (int i = 0; i < count; i++)
        fail_at(s, &(struct schedule_order){0}, 1, 0);
}

/* ---- 2 ---- */

TEST(an_order_is_deferred_when_its_quick_attempts_are_over)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = {0};

    assert_int_equal(fail_at(&s, &o, 1, 0), 100);
    assert_int_equal(fail_at(&s, &o, 2, 100), 200);
    assert_false(o.is_deferred);
    assert_in_range(fail_at(&s, &o, 3, 300), 1000, 1250);
    assert_true(o.is_deferred);
}

TEST(a_timeout_defers_at_once)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = {0};

    assert_true(fail_with(&s, &o, (struct schedule_failure){.attempt = 1, .is_timeout = true}) >=
                SECOND);
    assert_true(o.is_deferred);
    assert_true(fail_at(&s, &o, 2, SECOND) >= SECOND);
}

TEST(a_wait_is_about_half_of_the_time_of_failing_within_limits)
{
    static const struct {
        int64_t failing_ms, min_ms, max_ms;
    } cases[] = {
        {0, SECOND, 1250},
        {40 * SECOND, 15 * SECOND, 25 * SECOND},
        {10 * MINUTE, 225 * SECOND, 5 * MINUTE},
        {3 * HOUR, 225 * SECOND, 5 * MINUTE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        int64_t last_ms = 0;
        int changes = 0;

        for (int round = 0; round < 50; round++) {
            struct schedule s = keeping(6 * HOUR);
            struct schedule_order own = failing_since_start();
            struct schedule_order inherited = inherited_after(cases[i].failing_ms);
            int64_t wait_ms = fail_at(&s, &own, 9, cases[i].failing_ms);

            assert_in_range(wait_ms, cases[i].min_ms, cases[i].max_ms);
            assert_in_range(fail_at(&s, &inherited, 1, 0), cases[i].min_ms, cases[i].max_ms);
            changes += wait_ms != last_ms;
            last_ms = wait_ms;
        }
        assert_true(changes > 25); /* the jitter */
    }
}

TEST(a_wait_is_at_least_what_the_handler_asks_for)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = {0};
    const struct schedule_failure f = {.attempt = 1, .asked_ms = 20 * MINUTE};

    assert_int_equal(fail_with(&s, &o, f), 20 * MINUTE);
    assert_int_equal(o.not_before_ms, START + 20 * MINUTE);
}

/* ---- 3 ---- */

TEST(the_time_of_an_order_begins_once_and_is_rounded_up)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = {0};

    schedule_start_clock(&o, 5001);
    schedule_start_clock(&o, 9000);
    assert_int_equal(schedule_until_ms(&s, &o), 6000 + HOUR);
}

TEST(no_wait_passes_the_limit_and_the_next_failure_gives_up)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = failing_since_start();
    const struct schedule_failure asking = {.attempt = 9, .asked_ms = HOUR, .now_ms = HOUR - 7};

    assert_int_equal(fail_with(&s, &o, asking), 7);
    assert_int_equal(o.not_before_ms, START + HOUR);
    assert_int_equal(fail_at(&s, &o, 10, HOUR - 1), 1);
    assert_int_equal(fail_at(&s, &o, 11, HOUR), SCHEDULE_GIVE_UP);
}

TEST(a_tracker_gives_up_only_what_it_has_itself_tried_for_a_while)
{
    static const struct {
        int64_t keep_ms, own_ms;
    } cases[] = {{6 * HOUR, 10 * MINUTE}, {3 * MINUTE, MINUTE}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct schedule s = keeping(cases[i].keep_ms);
        struct schedule_order o = inherited_after(24 * HOUR);

        assert_true(fail_at(&s, &o, 1, 0) > 0);
        assert_int_equal(fail_at(&s, &o, 2, cases[i].own_ms - 1), 1);
        assert_int_equal(fail_at(&s, &o, 3, cases[i].own_ms), SCHEDULE_GIVE_UP);
    }
}

TEST(a_long_outage_counts_like_a_stop_and_a_short_one_does_not)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = failing_since_start();

    schedule_note_outage(&s, START + HOUR - 9 * MINUTE, START + HOUR);
    assert_int_equal(fail_at(&s, &o, 9, HOUR), SCHEDULE_GIVE_UP);
    schedule_note_outage(&s, START + HOUR - 10 * MINUTE, START + HOUR);
    assert_true(fail_at(&s, &o, 9, HOUR) > 0);
    assert_int_equal(fail_at(&s, &o, 10, HOUR + 10 * MINUTE), SCHEDULE_GIVE_UP);
}

TEST(an_order_that_cannot_wait_is_given_up_at_its_next_failure)
{
    struct schedule unset = keeping(0);
    struct schedule s = keeping(HOUR);
    struct schedule_order inherited = inherited_after(0);

    assert_int_equal(fail_at(&unset, &inherited, 1, 0), SCHEDULE_GIVE_UP);
    assert_int_equal(fail_at(&s, &(struct schedule_order){.is_gone = true}, 1, 0),
                     SCHEDULE_GIVE_UP);
}

TEST(a_command_that_may_be_broken_makes_no_dead_letter_and_the_own_try_begins_again)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = inherited_after(2 * HOUR);
    struct schedule_failure crash = {.attempt = 1, .may_be_broken = true};

    for (; crash.now_ms <= HOUR; crash.now_ms += 10 * MINUTE)
        assert_true(fail_with(&s, &o, crash) > 0);
    assert_true(fail_at(&s, &o, 9, HOUR + 9 * MINUTE) > 0);
    assert_int_equal(fail_at(&s, &o, 10, HOUR + 10 * MINUTE), SCHEDULE_GIVE_UP);
}

TEST(an_order_without_time_of_its_own_is_tried_again_after_a_command_that_may_be_broken)
{
    const struct schedule_failure crash = {.attempt = 1, .may_be_broken = true};
    const struct schedule_failure again = {.attempt = 2, .may_be_broken = true};
    struct schedule without_setting = keeping(0);
    struct schedule drain = keeping(HOUR);
    struct schedule_order o = inherited_after(2 * HOUR);

    drain.is_drain = true;
    assert_in_range(fail_with(&without_setting, &o, again), SECOND, 2 * SECOND);
    assert_in_range(fail_with(&drain, &o, crash), SECOND, 2 * SECOND);
    assert_int_equal(fail_with(&drain, &o, again), SCHEDULE_NEXT_RUN);
    assert_int_equal(fail_at(&drain, &o, 2, 0), SCHEDULE_GIVE_UP);
    o.is_gone = true;
    assert_int_equal(fail_with(&drain, &o, crash), SCHEDULE_GIVE_UP);
}

/* ---- 4 ---- */

TEST(only_the_success_of_an_order_that_was_failing_calls_two_others)
{
    struct schedule s = keeping(HOUR);
    const struct schedule_order failing = failing_since_start();
    const struct schedule_order inherited = inherited_after(0);

    schedule_note_success(&s, &failing, false, 1);
    schedule_note_success(&s, &(struct schedule_order){0}, true, 1);
    assert_int_equal(s.to_try_at_once, 0);
    schedule_note_success(&s, &failing, true, 1);
    schedule_note_success(&s, &inherited, true, 1);
    assert_int_equal(s.to_try_at_once, 4);
}

TEST(deferred_orders_take_half_of_the_requests)
{
    struct schedule s = keeping(HOUR);
    const struct schedule_order o = failing_since_start();

    assert_true(schedule_has_share(&s, 4, 10));
    assert_false(schedule_has_share(&s, 5, 10));
    assert_true(schedule_has_share(&s, 0, 1));
    schedule_note_request(&s, &o, true, 1, START);
    assert_false(schedule_has_share(&s, 0, 1));
    schedule_note_request(&s, &o, false, 1, START);
    assert_true(schedule_has_share(&s, 0, 1));
}

/* ---- 5 ---- */

TEST(the_handler_is_down_after_twenty_new_orders_in_a_row_have_failed)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order old = failing_since_start();
    struct schedule_order inherited = inherited_after(0);

    fail_new_orders(&s, 19);
    schedule_note_success(&s, &(struct schedule_order){0}, false, 1);
    fail_new_orders(&s, 19);
    fail_at(&s, &old, 2, 0);
    fail_at(&s, &inherited, 1, 0);
    assert_int_equal(s.down_ms, 0);
    fail_new_orders(&s, 1);
    assert_int_equal(s.down_ms, START);
    schedule_note_success(&s, &old, true, 1);
    assert_int_equal(s.down_ms, 0);
}

TEST(while_the_handler_is_down_each_failure_defers)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order o = {0};

    fail_new_orders(&s, 20);
    fail_at(&s, &o, 1, 0);
    assert_true(o.is_deferred);
}

TEST(a_handler_that_is_down_gets_ten_requests_a_second_besides_first_attempts)
{
    struct schedule s = keeping(HOUR);
    const struct schedule_order failing = failing_since_start();
    const struct schedule_order fresh = {0};

    schedule_note_request(&s, &failing, true, 1, START);
    assert_true(schedule_allows(&s, &failing, 5000, START));
    fail_new_orders(&s, 20);
    schedule_note_request(&s, &fresh, false, 999, START);
    assert_true(schedule_allows(&s, &failing, 999, START));
    schedule_note_request(&s, &failing, true, 999, START);
    assert_false(schedule_allows(&s, &failing, 999, START + 99));
    assert_true(schedule_allows(&s, &failing, 999, START + 100));
    assert_true(schedule_allows(&s, &fresh, 999, START));
    assert_false(schedule_allows(&s, &fresh, 1000, START));
    assert_true(schedule_allows(&s, &(struct schedule_order){.is_gone = true}, 1000, START));
}

/* ---- 6 ---- */

/* ---- 7 ---- */

TEST(a_drain_repeats_a_new_order_after_a_timeout_but_not_an_older_one)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order new = {0}, old = inherited_after(MINUTE);
    struct schedule_failure timeout = {.attempt = 1, .is_timeout = true};

    s.is_drain = true;
    assert_int_equal(fail_with(&s, &old, timeout), SCHEDULE_NEXT_RUN);
    for (; timeout.attempt < retry.max_attempts; timeout.attempt++)
        assert_in_range(fail_with(&s, &new, timeout), SECOND, 2 * SECOND);
    assert_int_equal(fail_with(&s, &new, timeout), SCHEDULE_NEXT_RUN);
}

TEST(a_drain_leaves_a_deferred_order_to_the_next_run_until_its_time_is_over)
{
    struct schedule s = keeping(HOUR);
    struct schedule_order fresh = {0};
    struct schedule_order young = inherited_after(HOUR - SECOND);
    struct schedule_order old = inherited_after(HOUR);
    const struct schedule_failure asking = {.attempt = 2, .asked_ms = 60 * SECOND + 1};

    s.is_drain = true;
    assert_int_equal(fail_at(&s, &fresh, 1, 0), 100);
    assert_int_equal(fail_with(&s, &fresh, asking), SCHEDULE_NEXT_RUN);
    assert_int_equal(fail_at(&s, &young, 1, 0), SCHEDULE_NEXT_RUN);
    assert_int_equal(fail_at(&s, &old, 1, 0), SCHEDULE_GIVE_UP);
}
