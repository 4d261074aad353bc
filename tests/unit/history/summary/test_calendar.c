#include "history/summary/calendar.h"

#include "support/test.h"

#define HOUR   INT64_C(3600000)
#define DAY    (24 * HOUR)
#define MONDAY (20815 * DAY) /* December 28, 2026 */

static int64_t hours_of(struct calendar c, int64_t now_ms, int working_days)
{
    return calendar_span_ms(&c, now_ms, working_days * DAY) / HOUR;
}

TEST(the_clock_stands_on_weekends_and_holidays)
{
    const struct calendar plain = {0};

    assert_int_equal(hours_of(plain, MONDAY + 3 * DAY + 10 * HOUR, 2), 48);
    assert_int_equal(hours_of(plain, MONDAY + 10 * HOUR, 1), 72);
    assert_int_equal(hours_of(plain, MONDAY - 14 * HOUR, 1), 58); /* since Friday has begun */
    assert_int_equal(hours_of(plain, MONDAY + 10 * HOUR, 10), 14 * 24);
    assert_int_equal(hours_of((struct calendar){.holidays = "12-24..12-26"}, MONDAY + HOUR, 1),
                     120);
}

TEST(a_shop_without_working_days_gets_a_span_that_no_order_exceeds)
{
    assert_true(hours_of((struct calendar){.holidays = "01-01..12-31"}, MONDAY, 1) > 3650 * 24);
}

static int tokyo(int64_t)
{
    return 9 * 3600;
}

static int changed_on_sunday(int64_t ms)
{
    return ms < MONDAY - 22 * HOUR ? 3600 : 7200;
}

TEST(the_days_are_those_of_the_local_clock)
{
    /* In Tokyo, it is five on Monday morning. */
    assert_int_equal(hours_of((struct calendar){.offset_at = tokyo}, MONDAY - 4 * HOUR, 1), 72);
    assert_int_equal(hours_of((struct calendar){.offset_at = changed_on_sunday}, MONDAY + HOUR, 1),
                     71);
}
