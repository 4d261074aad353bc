#include "tracker/consume/report/failure_news.h"

#include "base/time_units.h"
#include "support/test.h"
#include "text/format.h"

TEST(a_further_attempt_is_shown_only_with_a_new_cause)
{
    struct failure_news n = {0};

    assert_true(failure_news_add(&n, "answered 404", true, 1));
    for (int64_t ms = 1; ms < HOUR_MS; ms += 5 * MINUTE_MS)
        assert_false(failure_news_add(&n, "answered 404", false, ms));
    assert_true(failure_news_add(&n, "answered 500", false, HOUR_MS));
    assert_true(failure_news_add(&n, "answered 404", false, 2 * HOUR_MS));
    assert_int_equal(failure_news_take_left_out(&n, 3 * HOUR_MS), 0);
}

TEST(an_outage_leaves_room_for_another_cause)
{
    struct failure_news n = {0};
    int shown = 0;

    for (int i = 0; i < 5000; i++)
        shown += failure_news_add(&n, format_text("answered 500: request 7%x", i).text, true, 1);
    assert_int_equal(shown, FAILURE_NEWS_PER_CAUSE);
    assert_true(failure_news_add(&n, "answered 401", true, 1));
    assert_int_equal(failure_news_take_left_out(&n, 2), 0);
    assert_int_equal(failure_news_take_left_out(&n, 3000), 5000 - shown);
}

TEST(errors_that_all_differ_are_limited_too_and_each_order_is_counted)
{
    struct failure_news n = {0};
    int64_t shown = 0, counted = 0, sums = 0;

    for (int i = 0; i < 6000; i++) { /* ten minutes */
        const char name[] = {(char)('a' + i % 26), (char)('a' + i / 26 % 26), '\0'};
        int64_t count = failure_news_take_left_out(&n, i * INT64_C(100));

        shown += failure_news_add(&n, name, true, i * INT64_C(100));
        counted += count;
        sums += count > 0;
    }
    assert_int_equal(shown, 10 * FAILURE_NEWS_MAX);
    assert_int_equal(sums, 10);
    assert_int_equal(shown + counted + failure_news_take_left_out(&n, HOUR_MS), 6000);
}
