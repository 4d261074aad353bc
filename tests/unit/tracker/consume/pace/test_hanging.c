#include "base/time_units.h"
#include "support/test.h"
#include "tracker/consume/pace/hanging.h"

/* The rules at the top of hanging.c. */

#define START   INT64_C(1000000)
#define SECOND  INT64_C(1000)
#define TIMEOUT (5 * SECOND)

static void succeed(struct hanging *h, int64_t took_ms, bool was_likely, int64_t now_ms)
{
    hanging_note(h,
                 &(struct hanging_request){
                     .started_ms = now_ms - took_ms, .is_success = true, .was_likely = was_likely},
                 now_ms);
}

static void time_out(struct hanging *h, bool is_deferred, int64_t started_ms, int64_t now_ms)
{
    hanging_note(h,
                 &(struct hanging_request){.started_ms = started_ms,
                                           .has_no_answer = true,
                                           .is_timeout = true,
                                           .is_deferred = is_deferred},
                 now_ms);
}

TEST(a_request_hangs_after_more_than_twice_the_slowest_success_of_the_last_minute)
{
    struct hanging h = {.timeout_ms = TIMEOUT};

    succeed(&h, SECOND, false, START);
    succeed(&h, 10, false, START + SECOND);
    assert_int_equal(hanging_after_ms(&h), 2250);
    succeed(&h, 10, false, START + 61 * SECOND);
    assert_int_equal(hanging_after_ms(&h), 270);
}

TEST(the_newest_orders_go_first_only_if_nothing_was_answered_during_a_timeout)
{
    struct hanging h = {.timeout_ms = TIMEOUT};

    succeed(&h, 10, false, START + SECOND);
    time_out(&h, false, START, START + TIMEOUT);
    assert_true(hanging_prefers_untried(&h, START + TIMEOUT));
    assert_false(hanging_prefers_newest(&h, START + TIMEOUT));

    time_out(&h, false, START + TIMEOUT, START + 2 * TIMEOUT);
    succeed(&h, 10, false, START + 2 * TIMEOUT + 10);
    assert_true(hanging_prefers_newest(&h, START + 3 * TIMEOUT - 1));
    assert_false(hanging_prefers_newest(&h, START + 3 * TIMEOUT));
}

TEST(each_success_of_an_order_that_had_timed_out_allows_one_more_until_the_next_timeout)
{
    struct hanging h = {.timeout_ms = TIMEOUT};

    assert_true(hanging_allows_risk(&h, 0, 9, 2));
    succeed(&h, 10, false, START);
    assert_false(hanging_allows_risk(&h, 1, 1, 2));
    succeed(&h, 10, true, START);
    assert_true(hanging_allows_risk(&h, 1, 1, 2));
    assert_false(hanging_allows_risk(&h, 2, 2, 2));
    time_out(&h, false, START, START + TIMEOUT);
    assert_false(hanging_allows_risk(&h, 1, 1, 2));
}

TEST(while_even_successes_are_nearly_too_slow_such_orders_are_tried_one_at_a_time)
{
    struct hanging h = {.timeout_ms = TIMEOUT};

    assert_true(hanging_allows_risk(&h, 1, 1, 64));
    succeed(&h, 3 * SECOND, false, START);
    assert_false(hanging_allows_risk(&h, 1, 1, 64));
    assert_true(hanging_allows_risk(&h, 0, 1, 64));
}

TEST(after_a_retry_without_an_answer_new_orders_have_the_handler_for_as_long_again)
{
    static const struct {
        int64_t answer_ms; /* after the start of the retry */
        int64_t rest_ms;   /* after that answer */
    } cases[] = {
        {5 * SECOND, 5 * SECOND}, {20 * SECOND, 20 * SECOND}, {2 * MINUTE_MS, 30 * SECOND}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct hanging h = {0};
        int64_t answer_ms = START + cases[i].answer_ms;

        time_out(&h, true, START, START + SECOND);
        assert_true(hanging_rests(&h, answer_ms));
        succeed(&h, 1, false, answer_ms);
        succeed(&h, 1, false, answer_ms + 1);
        assert_true(hanging_rests(&h, answer_ms + cases[i].rest_ms - 1));
        assert_false(hanging_rests(&h, answer_ms + cases[i].rest_ms));
    }
}

TEST(new_orders_without_an_answer_neither_begin_a_rest_nor_prolong_it)
{
    const int64_t later_ms = START + 5 * MINUTE_MS;
    struct hanging h = {0};

    time_out(&h, false, START, START + SECOND);
    assert_false(hanging_rests(&h, START + SECOND));
    time_out(&h, true, START, START + SECOND);
    time_out(&h, false, later_ms, later_ms + SECOND);
    assert_false(hanging_rests(&h, later_ms + SECOND));
    succeed(&h, 1, false, later_ms + 2 * SECOND);
    assert_false(hanging_rests(&h, later_ms + 4 * SECOND));
}
