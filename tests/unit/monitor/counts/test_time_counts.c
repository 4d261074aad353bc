#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "base/mem.h"
#include "monitor/counts/time_counts.h"
#include "support/test.h"

#define NOW INT64_C(1795367071402)

static void count(struct window *w, int64_t at_ms, int64_t now_ms)
{
    struct window_second *s = window_slot(w, at_ms, now_ms);

    if (s)
        s->records.received++;
}

TEST(the_running_second_is_not_counted)
{
    struct window *w = mem_alloc(sizeof(*w));

    count(w, 10999, 10999);
    assert_int_equal(window_sum(w, 10999, 10).seconds, 0);
    assert_int_equal(window_sum(w, 11000, 10).seconds, 1);
    assert_int_equal(window_sum(w, 11000, 10).records.received, 1);
    assert_int_equal(window_sum(w, 20999, 10).records.received, 1);
    assert_int_equal(window_sum(w, 21000, 10).records.received, 0);
    assert_int_equal(window_sum(w, 21000, 10).seconds, 10);
    free(w);
}

TEST(a_window_is_right_after_hours_and_across_slots)
{
    struct window *w = mem_alloc(sizeof(*w));

    for (int64_t second = 0; second < 20000; second++) {
        for (int i = 0; i < (int)(second % 3); i++)
            count(w, NOW + second * 1000, NOW + second * 1000);
        if (second > 1000 && second % 97 == 0) {
            struct window_sum sum = window_sum(w, NOW + second * 1000, 900);

            assert_int_equal(sum.seconds, 900);
            assert_int_equal(sum.records.received, 900);
            assert_int_equal(sum.peak, 2);
        }
    }
    free(w);
}

TEST(what_is_too_old_or_too_far_ahead_pushes_nothing_out)
{
    struct window *w = mem_alloc(sizeof(*w));

    for (int i = 1; i <= 900; i++)
        count(w, NOW - i * INT64_C(1000), NOW);
    assert_null(window_slot(w, NOW - 902000, NOW));
    assert_null(window_slot(w, NOW + 3600000, NOW));
    assert_null(window_slot(w, 0, NOW)); /* a clock that was not set */
    for (int i = 0; i < 120; i++)
        count(w, NOW + i * INT64_C(1000), NOW); /* two minutes ahead of our clock */
    assert_int_equal(window_sum(w, NOW, 900).records.received, 900);
    free(w);
}

TEST(a_clock_that_jumps_back_forgets_nothing_and_one_that_jumps_ahead_starts_again)
{
    struct window *w = mem_alloc(sizeof(*w));

    for (int i = 1; i <= 60; i++)
        count(w, NOW - i * INT64_C(1000), NOW);
    assert_int_equal(window_sum(w, NOW - 30000, 10).records.received, 10);
    assert_int_equal(window_sum(w, NOW, 60).records.received, 60);
    assert_int_equal(window_sum(w, NOW + 86400000, 60).records.received, 0);
    assert_int_equal(window_sum(w, NOW + 86400000, 60).seconds, 60);
    free(w);
}
