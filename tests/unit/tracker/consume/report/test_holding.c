#include <string.h>

#include "base/json_doc.h"
#include "base/time_units.h"
#include "support/flow_world.h"

/* The reason as a reader of the log gets it. */

EACH_TEST(world_set_up, world_tear_down)

static const struct fake_answer works = {.later = true, .after_ms = 1};
static const struct fake_answer fails = {
    .later = true, .after_ms = 1, .kind = ATTEMPT_RETRY, .status = 500, .text = "no database"};

static struct hold_report reported(const struct world *w, enum log_event_id event)
{
    const struct fake_log_entry *entry = fake_log_last(&w->log, event);
    struct hold_report report;
    cJSON *metadata;

    assert_non_null(entry);
    metadata = cJSON_Parse(entry->fields + strlen("="));
    assert_non_null(metadata);
    hold_report_read(&report, metadata);
    cJSON_Delete(metadata);
    return report;
}

static struct hold after(struct world *w, int64_t ms)
{
    world_run_for(w, ms);
    return reported(w, EVENT_TRACKER_METRICS).present;
}

static void begin(struct world *w, struct fake_answer answer, int orders)
{
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 32;
    w->policy.lane.max_in_flight = 2;
    w->processor.otherwise = answer;
    world_begin(w);
    world_add_orders(w, 0, orders);
    fake_source_assign(&w->source, 0, 0);
}

static struct fake_answer asks_to_wait(int status, int64_t wait_ms)
{
    return (struct fake_answer){.later = true,
                                .after_ms = 1,
                                .kind = ATTEMPT_RETRY,
                                .hint = HINT_BUSY,
                                .status = status,
                                .is_over_quota = status == 429,
                                .retry_after_ms = wait_ms};
}

TEST(an_outage_and_its_end_are_reported_at_once_and_leave_nothing_in_later_lines)
{
    struct world *w = *state;
    struct hold_report r;

    world_keep_trying(w, HOUR_MS);
    begin(w, fails, 50);
    world_run_for(w, 3000);
    r = reported(w, EVENT_TRACKER_HOLD);
    assert_int_equal(r.present.reason, HOLD_FAILING);
    assert_int_equal(r.present.records, 50);
    assert_int_equal(r.present.status, 500);
    assert_string_equal(r.present.error, "no database");
    w->processor.otherwise = works;
    for (int ms = 0; ms < MINUTE_MS && w->c.env.successes == 0; ms++)
        world_run_for(w, 1);
    r = reported(w, EVENT_TRACKER_HOLD);
    assert_int_equal(r.ended.reason, HOLD_FAILING);
    assert_in_range(r.ended.until_ms - r.ended.since_ms, 2000, 6000);
    world_run_for(w, 2 * MINUTE_MS);
    assert_null(strstr(fake_log_last(&w->log, EVENT_TRACKER_METRICS)->fields, "hold"));
    assert_int_equal(fake_log_count(&w->log, EVENT_TRACKER_HOLD), 3); /* one for the last retry */
}

TEST(a_pause_outranks_the_journal_which_outranks_the_handler)
{
    struct world *w = *state;

    begin(w, (struct fake_answer){.later = true, .after_ms = 1, .kind = ATTEMPT_UNAVAILABLE}, 50);
    assert_int_equal(after(w, 11000).reason, HOLD_UNREACHABLE);
    w->journal.state = JOURNAL_BLOCKED;
    world_run_for(w, 500);
    assert_int_equal(reported(w, EVENT_TRACKER_HOLD).present.reason, HOLD_JOURNAL);
    world_pause(w, HOUR_MS);
    assert_int_equal(after(w, 500).reason, HOLD_PAUSED);
    assert_int_equal(after(w, 500).until_ms, w->paused_to_ms);
}

TEST(a_429_is_a_quota_until_no_order_has_passed_for_two_minutes)
{
    struct world *w = *state;
    struct hold h;

    begin(w, asks_to_wait(429, MINUTE_MS), 100);
    h = after(w, 11000);
    assert_int_equal(h.reason, HOLD_QUOTA);
    assert_int_equal(h.status, 429);
    assert_true(h.until_ms > w->clock.wall);
    assert_int_equal(after(w, 100000).since_ms, h.since_ms);
    assert_int_equal(fake_log_count(&w->log, EVENT_TRACKER_HOLD), 1);
    assert_int_equal(after(w, 20000).reason, HOLD_FAILING);
}

TEST(a_503_is_a_quota_only_for_the_time_that_it_names)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    begin(w, asks_to_wait(503, 40000), 100);
    assert_int_equal(after(w, 41000).reason, HOLD_QUOTA);
    assert_int_equal(after(w, 10000).reason, HOLD_FAILING);
}

TEST(a_503_that_names_an_hour_is_an_outage)
{
    begin(*state, asks_to_wait(503, HOUR_MS), 100);
    assert_int_equal(after(*state, 11000).reason, HOLD_FAILING);
}

TEST(a_backlog_is_no_hold_while_the_handler_is_quick)
{
    struct world *w = *state;

    begin(w, (struct fake_answer){.later = true, .after_ms = 100}, 500);
    assert_int_equal(after(w, 11000).reason, HOLD_NONE);
    w->processor.otherwise.after_ms = 5000;
    assert_int_equal(after(w, 10000).reason, HOLD_BUSY);
    assert_false(after(w, 70000).is_unanswered);
    w->processor.otherwise.after_ms = -1;
    assert_true(after(w, 80000).is_unanswered);
}

TEST(a_429_does_not_end_an_outage)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    begin(w, fails, 50);
    assert_int_equal(after(w, 11000).reason, HOLD_FAILING);
    w->processor.otherwise = asks_to_wait(429, 1000);
    assert_int_equal(after(w, 30000).reason, HOLD_FAILING);
    assert_int_equal(fake_log_count(&w->log, EVENT_TRACKER_HOLD), 1);
}

static struct fake_answer fail_every_second(void *, const struct attempt *a)
{
    return a->message->offset % 2 ? fails : works;
}

TEST(a_full_memory_stays_the_reason_however_long_orders_wait_behind_it)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    w->policy.max_buffered_bytes = 200000;
    w->processor.decide = fail_every_second;
    begin(w, fails, 2000);
    assert_int_equal(after(w, 2 * MINUTE_MS).reason, HOLD_MEMORY);
    assert_int_equal(after(w, 5 * MINUTE_MS).reason, HOLD_MEMORY);
}

TEST(the_wait_of_a_pause_does_not_make_the_handler_busy)
{
    struct world *w = *state;

    world_pause(w, HOUR_MS);
    begin(w, works, 50);
    assert_int_equal(after(w, 2 * MINUTE_MS + 500).reason, HOLD_PAUSED);
    world_pause(w, 0);
    assert_int_equal(after(w, 2000).reason, HOLD_NONE);
}

TEST(a_429_that_names_an_hour_is_no_quota_for_so_long)
{
    world_keep_trying(*state, 6 * HOUR_MS);
    begin(*state, asks_to_wait(429, HOUR_MS), 100);
    assert_int_equal(after(*state, 140000).reason, HOLD_FAILING);
}

/* An earlier run has deferred the first `count` orders, five minutes ago. */
static void begin_after_run(struct world *w, struct fake_answer answer, int count)
{
    struct deferred_set set = {0};

    world_keep_trying(w, HOUR_MS);
    world_add_orders(w, 0, count);
    for (int i = 0; i < count; i++)
        deferred_set_change(&set, (struct deferred_offset){i, w->clock.wall - 5 * MINUTE_MS, 0});
    world_inherit(w, 0, count, &set);
    deferred_set_release(&set);
    begin(w, answer, 0);
}

TEST(inherited_orders_and_the_share_of_other_trackers_count_for_an_outage)
{
    static const struct {
        int partitions, inherited, fresh;
        enum hold_reason reason;
    } cases[] = {
        {1, 0, 19, HOLD_RETRY}, {2, 0, 9, HOLD_RETRY},  {2, 0, 10, HOLD_FAILING},
        {50, 0, 4, HOLD_RETRY}, {1, 40, 4, HOLD_RETRY}, {1, 40, 5, HOLD_FAILING},
        {1, 3, 5, HOLD_RETRY},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct world *w = *state;

        w->policy.topic_partitions = cases[i].partitions;
        begin_after_run(w, fails, cases[i].inherited);
        world_add_orders(w, 0, cases[i].fresh);
        if (after(w, 21000).reason != cases[i].reason)
            fail_msg("case %zu", i);
        world_tear_down(state);
        world_set_up(state);
    }
}

TEST(one_order_that_is_left_of_a_few_bad_ones_is_no_outage)
{
    struct world *w = *state;

    w->policy.topic_partitions = 50;
    world_keep_trying(w, HOUR_MS);
    begin(w, fails, 5);
    assert_int_equal(after(w, 21000).reason, HOLD_FAILING);
    for (int offset = 0; offset < 4; offset++)
        world_give_up(w, 0, offset);
    assert_int_equal(after(w, 21000).reason, HOLD_RETRY);
}

TEST(inherited_orders_that_only_wait_for_the_rate_are_not_blamed_on_an_error)
{
    struct world *w = *state;

    begin_after_run(w, fails, 60);
    w->c.env.pace.rate.gap_us = 3000000;
    world_run_for(w, 4000);
    w->processor.otherwise = works;
    for (int i = 0; i < 15; i++)
        assert_int_equal(after(w, 10000).reason, HOLD_RATE);
}
