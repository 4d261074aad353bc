#include "tracker/processor/command/queue_time.h"

#include "support/test.h"

static size_t room_after(int64_t gap_ms, bool is_in_sequence, int64_t timeout_ms)
{
    struct queue_time t = {0};
    size_t count = 0;

    queue_time_note(&t, gap_ms, is_in_sequence);
    while (count < 64 && queue_time_has_room(&t, count, 5000, timeout_ms))
        count++;
    return count;
}

TEST(a_long_time_limit_does_not_make_the_queue_longer)
{
    assert_int_equal(room_after(250, true, 5000), 20);
    assert_int_equal(room_after(250, true, 30000), 20);
}

TEST(a_very_slow_worker_can_show_that_it_works_in_parallel)
{
    assert_int_equal(room_after(8000, true, 30000), 4);
    assert_int_equal(room_after(8000, false, 30000), 64);
}

TEST(a_long_queue_surely_fits_only_if_the_answers_are_steady)
{
    struct queue_time steady = {0};
    struct queue_time varying = {0};

    for (int i = 0; i < 8; i++) {
        assert_int_equal(queue_time_surely_fits(&steady, 9, 9500), i >= 3);
        queue_time_note(&steady, 1000, true);
        queue_time_note(&varying, i % 2 ? 500 : 1500, true);
    }
    assert_false(queue_time_surely_fits(&steady, 10, 9500));
    assert_true(queue_time_surely_fits(&varying, 4, 9500));
    assert_false(queue_time_surely_fits(&varying, 6, 9500));
}
