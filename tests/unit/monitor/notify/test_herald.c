#include "monitor/notify/herald.h"
#include "support/test.h"

#define SECOND INT64_C(1000)
#define HOLD   (30 * SECOND)

struct run {
    struct herald herald;
    int64_t now_ms;
    struct announcement last;
};

/* Keeps the verdict at `level` for so many seconds. Returns the number of announcements. */
static int stay(struct run *r, enum level level, int seconds)
{
    int count = 0;

    r->herald.hold_ms = HOLD;
    for (int i = 0; i < seconds; i++)
        count += herald_update(&r->herald, level, r->now_ms += SECOND, &r->last);
    return count;
}

TEST(a_healthy_start_and_a_short_alarm_are_no_news)
{
    struct run r = {0};

    assert_int_equal(stay(&r, LEVEL_OK, 100), 0);
    assert_int_equal(stay(&r, LEVEL_CRIT, 30), 0);
    assert_int_equal(stay(&r, LEVEL_OK, 100), 0);
}

TEST(an_alarm_that_lasts_is_announced_once_and_so_is_its_end)
{
    struct run r = {0};

    assert_int_equal(stay(&r, LEVEL_CRIT, 31), 1);
    assert_int_equal(r.last.level, LEVEL_CRIT);
    assert_int_equal(r.last.previous_ms, -1);
    assert_int_equal(stay(&r, LEVEL_CRIT, 569), 0);
    assert_int_equal(stay(&r, LEVEL_OK, 30), 0);
    assert_int_equal(stay(&r, LEVEL_OK, 1), 1);
    assert_int_equal(r.last.level, LEVEL_OK);
    assert_int_equal(r.last.previous, LEVEL_CRIT);
    assert_int_equal(r.last.previous_ms, 600 * SECOND);
}

TEST(a_verdict_between_warn_and_crit_is_announced_as_warn)
{
    struct run r = {0};
    int count = 0;

    for (int i = 0; i < 50; i++)
        count += stay(&r, i % 2 ? LEVEL_WARN : LEVEL_CRIT, 5);
    assert_int_equal(count, 1);
    assert_int_equal(r.last.level, LEVEL_WARN);
}

TEST(unknown_is_announced_only_when_it_is_the_verdict)
{
    struct run r = {0};

    assert_int_equal(stay(&r, LEVEL_UNKNOWN, 20) + stay(&r, LEVEL_WARN, 20), 0);
    assert_int_equal(stay(&r, LEVEL_UNKNOWN, 1), 1);
    assert_int_equal(r.last.level, LEVEL_UNKNOWN);
}

TEST(flapping_for_a_day_sends_few_messages_and_no_alarm_is_missed)
{
    for (int seconds = 31; seconds < 2000; seconds += 97) {
        struct run r = {0};
        int count = 0;

        while (r.now_ms < 24 * 3600 * SECOND) {
            count += stay(&r, LEVEL_OK, seconds) + stay(&r, LEVEL_CRIT, 31);
            assert_int_equal(r.herald.announced, LEVEL_CRIT);
        }
        assert_in_range(count, 2, 24 * 8);
    }
}

TEST(after_flapping_the_end_is_announced_when_it_is_calm)
{
    struct run r = {0};

    for (int i = 0; i < 5; i++)
        assert_int_equal(stay(&r, i % 2 ? LEVEL_OK : LEVEL_WARN, 40), 1);
    assert_true(r.last.is_flapping);
    assert_int_equal(stay(&r, LEVEL_CRIT, 31), 1);
    assert_int_equal(stay(&r, LEVEL_OK, 900), 0);
    assert_int_equal(stay(&r, LEVEL_OK, 1), 1);
}
