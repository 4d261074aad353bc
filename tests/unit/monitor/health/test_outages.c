#include <stdio.h>
#include <string.h>

#include "monitor/health/deferred_orders.h"
#include "monitor/health/health.h"
#include "monitor/health/problems.h"
#include "monitor/health/retried.h"
#include "monitor/report/openmetrics.h"
#include "support/feed_log.h"
#include "support/flow_world.h"
#include "support/test.h"
#include "support/usual_settings.h"

/* The real flow of a tracker writes a journal and a log, and the rules judge them each second. */

static struct world *w;
static struct flow_summary *summary;
static struct figures figures;
static struct fake_answer usual; /* for each order whose id does not begin with BAD */
static bool is_repaired;         /* those get it, too */
static int placed;
static size_t followed; /* batches of the journal */

static void follow_log(void *, const struct log_entry *entry)
{
    feed_log_entry(summary, w->clock.wall, entry);
}

static struct fake_answer answer(enum result_kind kind, enum result_hint hint, int64_t after_ms)
{
    return (struct fake_answer){
        .kind = kind, .hint = hint, .later = true, .after_ms = after_ms, .text = "no stock"};
}

static struct fake_answer decide(void *, const struct attempt *a)
{
    return strncmp(a->order->id, "BAD", 3) == 0 && !is_repaired
               ? answer(ATTEMPT_RETRY, HINT_NONE, 1)
               : usual;
}

static int set_up(void **state)
{
    static const char *const paths[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = "id", [ORDER_PATH_TIME] = "at"};

    world_set_up(state);
    w = *state;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    w->policy.lane.max_in_flight = 64;
    w->policy.lane.retry.initial_delay_ms = 100;
    w->policy.max_buffered_bytes = 64 << 20;
    world_keep_trying(w, 6 * HOUR_MS);
    w->processor.decide = decide;
    w->log_port.write = follow_log;
    summary = flow_summary_new(10, 10);
    summary->late_ms = usual_settings.latency_warn_ms;
    usual = answer(ATTEMPT_OK, HINT_NONE, 1);
    placed = 0;
    followed = 0;
    is_repaired = false;
    return 0;
}

static int tear_down(void **state)
{
    figures_release(&figures);
    flow_summary_free(summary);
    return world_tear_down(state);
}

EACH_TEST(set_up, tear_down)

static void begin(int partitions)
{
    feed_log(summary, w->clock.wall, "INFO", "tracker started",
             "{\"processor\":\"http\",\"reports_holds\":true}");
    world_begin(w);
    fake_source_assign(&w->source, 0, partitions - 1);
    world_settle(w);
}

static void place(const char *id)
{
    char value[80];

    snprintf(value, sizeof(value), "{\"id\":\"%s\",\"at\":%lld}", id, (long long)w->clock.wall);
    fake_source_add(&w->source, placed++ % (int)w->c.lane_count, value);
}

/* Returns the worst verdict of that time. */
static enum level live(int seconds, int orders_per_second)
{
    enum level worst = LEVEL_OK;

    for (int i = 0; i < seconds; i++) {
        for (int k = 0; k < orders_per_second; k++)
            place("GOOD");
        world_run_for(w, 1000);
        feed_journal(summary, &w->journal, &followed, w->clock.wall);
        figures_take(&figures, summary, &usual_settings, w->clock.wall);
        health_take(&figures);
        worst = figures.health.level > worst ? figures.health.level : worst;
    }
    return worst;
}

static const struct alarm *finding(int rule)
{
    return &figures.health.alarms[rule];
}

static void assert_has(const char *text, const char *part)
{
    if (!strstr(text, part))
        fail_msg("'%s' lacks '%s'", text, part);
}

/* ---- a deployment ---- */

static void deploy_briefly(int orders_per_second)
{
    begin(4);
    assert_int_equal(live(70, orders_per_second), LEVEL_OK);
    usual = answer(ATTEMPT_RETRY, HINT_NO_SERVICE, 1);
    assert_int_equal(live(20, orders_per_second), LEVEL_WARN);
    usual = answer(ATTEMPT_OK, HINT_NONE, 1);
    assert_in_range(live(1, 1), LEVEL_OK, LEVEL_WARN);
    assert_in_range(live(11, 0), LEVEL_OK, LEVEL_WARN);
    assert_int_equal(live(60, 0), LEVEL_OK);
    assert_int_equal(live(900, 1), LEVEL_OK);
}

TEST(a_short_deployment_of_a_quiet_shop_is_only_a_warning)
{
    deploy_briefly(1);
}

TEST(so_is_that_of_a_busy_shop_with_metrics_each_second)
{
    w->policy.metrics_interval_ms = 1000;
    deploy_briefly(20);
}

TEST(a_deployment_is_critical_after_half_a_minute)
{
    begin(1);
    live(20, 1);
    usual = answer(ATTEMPT_RETRY, HINT_NO_SERVICE, 1);
    assert_int_equal(live(30, 1), LEVEL_WARN);
    assert_int_equal(live(3, 1), LEVEL_CRIT);
}

TEST(neither_a_later_lag_nor_a_stop_brings_the_alarms_of_a_deployment_back)
{
    begin(1);
    live(20, 1);
    usual = answer(ATTEMPT_RETRY, HINT_NO_SERVICE, 1);
    live(15, 1);
    usual = answer(ATTEMPT_OK, HINT_NONE, 1);
    live(1, 1);
    live(13, 0);
    usual.after_ms = 5000;
    assert_int_equal(live(3, 1), LEVEL_OK);
    feed_log(summary, w->clock.wall, "INFO", "tracker stopped", "{}");
    live(1, 0);
    assert_int_equal(finding(HEALTH_ERRORS)->problem.level, LEVEL_OK);
}

TEST(a_short_deployment_ends_in_time_without_a_further_order)
{
    begin(1);
    live(20, 1);
    usual = answer(ATTEMPT_RETRY, HINT_NO_SERVICE, 1);
    live(12, 1);
    usual = answer(ATTEMPT_OK, HINT_NONE, 800);
    assert_in_range(live(60, 0), LEVEL_OK, LEVEL_WARN);
    assert_int_equal(live(1, 0), LEVEL_OK);
}

TEST(the_orders_behind_the_backlog_of_a_deployment_are_not_critical)
{
    w->policy.lane.max_in_flight = 1;
    begin(1);
    live(70, 10);
    usual = answer(ATTEMPT_RETRY, HINT_NO_SERVICE, 1);
    live(20, 10);
    usual = answer(ATTEMPT_OK, HINT_NONE, 75);
    assert_int_equal(live(150, 10), LEVEL_WARN);
    assert_int_equal(live(10, 10), LEVEL_OK);
}

TEST(one_slow_order_does_not_bring_back_a_delay_that_is_over)
{
    begin(1);
    usual = answer(ATTEMPT_RETRY, HINT_NO_SERVICE, 1);
    live(20, 1);
    usual = answer(ATTEMPT_OK, HINT_NONE, 1);
    live(30, 1);
    live(300, 0);
    usual.after_ms = 1500;
    live(1, 1);
    assert_int_equal(live(60, 0), LEVEL_OK);
}

/* ---- a long backoff ---- */

static void begin_with_bad_order(void)
{
    w->policy.lane.retry.max_attempts = 20;
    w->policy.lane.retry.initial_delay_ms = 1000;
    w->policy.lane.retry.max_delay_ms = 30000;
    begin(1);
    live(20, 1);
    place("BAD");
}

TEST(one_order_that_is_retried_is_a_note_and_a_warning_after_ten_minutes)
{
    begin_with_bad_order();
    assert_int_equal(live(595, 1), LEVEL_OK);
    assert_has(notes_find(&figures.health.notes, NOTE_RETRYING)->text,
               "1 order is being retried: no stock");
    assert_int_equal(live(20, 1), LEVEL_WARN);
    assert_int_equal(live(200, 0), LEVEL_WARN);
    assert_has(finding(HEALTH_PROCESSOR)->text, "1 order is being retried since");
}

TEST(an_outage_is_seen_while_an_older_order_is_retried)
{
    begin_with_bad_order();
    live(20, 1);
    usual = answer(ATTEMPT_RETRY, HINT_NONE, 1);
    assert_int_equal(live(32, 1), LEVEL_CRIT);
    assert_has(finding(HEALTH_PROCESSOR)->text, "Orders cannot be processed");
}

TEST(a_search_shows_a_retry_that_has_no_line_yet)
{
    LOCAL_STRBUF lines = {0};

    w->policy.lane.retry.initial_delay_ms = w->policy.lane.retry.max_delay_ms = 30000;
    usual.after_ms = 30000; /* the order before it holds up its line */
    begin(1);
    place("GOOD");
    place("BAD");
    live(11, 0);
    retried_add_found(&figures, &(struct search){.id = "GOOD"}, &lines);
    retried_add_found(&figures, &(struct search){.id = "BAD"}, &lines);
    assert_has(strbuf_text(&lines), "order BAD is being retried, at offset 1 of partition 0; 1 ");
    assert_null(strstr(lines.data, "GOOD"));

    is_repaired = true;
    live(60, 0);
    assert_null(retried_oldest(&figures));
}

TEST(one_id_for_all_records_is_critical_and_names_the_setting_although_other_partitions_go_on)
{
    w->policy.lane.ordering = LANE_ORDER_KEY;
    begin(2);
    for (int i = 0; i < 25; i++) {
        char key = (char)('a' + i);

        fake_source_add_bytes(&w->source, 0, &key, 1, "{\"id\":\"BAD\"}", 12);
    }
    for (int i = 0; i < 80; i++) {
        fake_source_add(&w->source, 1, "{\"id\":\"GOOD\"}");
        assert_int_equal(live(1, 0) == LEVEL_CRIT, i >= 69);
    }
    assert_has(finding(HEALTH_PROCESSOR)->text,
               "24 events wait behind a failing one with the same order id");
    assert_has(finding(HEALTH_PROCESSOR)->text, "order.id_path");
}

/* ---- a repair ---- */

TEST(a_handler_that_works_through_retrying_orders_is_not_down)
{
    w->policy.lane.max_in_flight = 1;
    begin(1);
    live(100, 1);
    usual = answer(ATTEMPT_RETRY, HINT_NONE, 1);
    live(100, 4);
    assert_int_equal(finding(HEALTH_PROCESSOR)->problem.level, LEVEL_CRIT);
    usual = answer(ATTEMPT_OK, HINT_NONE, 500);
    live(11, 1);
    assert_in_range(live(89, 0), LEVEL_OK, LEVEL_WARN);
    assert_in_range(w->processed, 280, 320);

    usual = answer(ATTEMPT_RETRY, HINT_NONE, 1);
    live(40, 1);
    assert_int_equal(finding(HEALTH_PROCESSOR)->problem.level, LEVEL_CRIT);
}

TEST(the_alarm_about_the_handler_ends_when_no_order_fails_any_more)
{
    world_count_attempts(w);
    begin(1);
    live(20, 1);
    place("BAD");
    live(40, 0);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(finding(HEALTH_PROCESSOR)->problem.level, LEVEL_OK);
}

TEST(a_handler_that_is_always_slow_stays_an_alarm_until_orders_are_in_time)
{
    usual = answer(ATTEMPT_OK, HINT_NONE, 2000);
    begin(1);
    live(40, 1);
    for (int i = 0; i < 10; i++) {
        live(1, 1);
        live(30, 0);
        assert_int_equal(finding(HEALTH_LATENCY)->problem.level, LEVEL_WARN);
    }
    usual = answer(ATTEMPT_OK, HINT_NONE, 1);
    live(3, 1);
    assert_int_equal(live(60, 1), LEVEL_OK);
}

TEST(the_alarm_about_a_handler_that_is_often_slow_does_not_come_and_go)
{
    begin(1);
    for (int i = 0; i < 80; i++) {
        usual.after_ms = i % 7 < 2 ? 3000 : 1;
        live(1, 1);
        live(29, 0);
        if (i >= 20)
            assert_int_equal(finding(HEALTH_LATENCY)->problem.level, LEVEL_WARN);
    }
}

TEST(orders_that_are_dropped_stay_an_alarm)
{
    w->policy.lane.dlq_topic = NULL;
    world_count_attempts(w);
    begin(1);
    live(1, 1);
    place("BAD");
    live(70, 0);
    assert_int_equal(live(1, 0), LEVEL_WARN);
}

TEST(records_that_do_not_fit_the_settings_are_not_blamed_on_the_handler)
{
    w->policy.is_first_contact = true;
    begin(1);
    fake_source_add(&w->source, 0, "{\"number\":1}");
    assert_int_equal(live(40, 0), LEVEL_CRIT);
    assert_int_equal(figures.retries->count, 0);
    for (int rule = 0; rule < HEALTH_RULES; rule++)
        assert_null(strstr(finding(rule)->text, "handler"));
    feed_log(summary, w->clock.wall, "INFO", "tracker started", "{}");
    live(1, 0);
    assert_null(strstr(finding(HEALTH_PROCESSOR)->text, "The handler"));
}

/* ---- with retry.keep_trying ---- */

static void begin_keeping(void)
{
    begin(2);
    assert_int_equal(live(20, 1), LEVEL_OK);
}

static void place_bad(int count)
{
    for (int i = 0; i < count; i++)
        place(format_text("BAD-%d", placed).text);
}

static const char *note_of_retries(void)
{
    const struct alarm *note = notes_find(&figures.health.notes, NOTE_RETRYING);

    return note ? note->text : "";
}

/* Returns the verdict if the lag was `before` at each reading, and `last` at the latest one. */
static enum level with_lags(int64_t before, int64_t last)
{
    struct tracker_log *log = &summary->log;

    for (int i = 0; i < log->reading_count; i++)
        log->readings[i].lag = i < log->reading_count - 1 ? before : last;
    return live(1, 0);
}

TEST(a_lag_of_a_few_quick_attempts_is_no_trend)
{
    begin_keeping();
    live(92, 10);
    assert_int_equal(with_lags(1, 2), LEVEL_OK);
    summary->log.deferred.is_known = false; /* as without retry.keep_trying */
    assert_int_equal(with_lags(1, 2), LEVEL_OK);
    assert_int_equal(with_lags(1, 30), LEVEL_WARN);
}

TEST(a_lag_that_has_dropped_and_grows_again_gets_no_forecast)
{
    static const int64_t lags[TRACKER_LOG_READINGS] = {600, 648, 53, 84, 113, 144};

    begin_keeping();
    live(92, 10);
    for (int i = 0; i < TRACKER_LOG_READINGS; i++)
        summary->log.readings[i].lag = summary->log.metrics.lag = lags[i];
    live(1, 0);
    assert_false(figures.lag.clear_seconds > 0);
    summary->log.readings[TRACKER_LOG_READINGS - 1].lag = 100;
    live(1, 0);
    assert_true(figures.lag.clear_seconds > 0);
}

TEST(four_orders_that_fail_all_night_are_a_note_and_then_a_warning)
{
    begin_keeping();
    place_bad(4);
    assert_int_equal(live(100, 1), LEVEL_OK);
    assert_int_equal(live(490, 0), LEVEL_OK);
    assert_string_equal(note_of_retries(),
                        "4 orders are being retried: no stock; the first becomes a dead letter in "
                        "5 h 50 min; monitor retrying --by-cause lists them");
    assert_int_equal(live(600, 0), LEVEL_WARN);
    is_repaired = true;
    live(320, 0);
    assert_int_equal(live(60, 0), LEVEL_OK); /* the late lines raise no alarm about latency */
    assert_string_equal(note_of_retries(), "");
}

TEST(five_events_of_one_failing_order_are_only_a_note)
{
    w->policy.lane.ordering = LANE_ORDER_KEY;
    begin_keeping();
    for (int i = 0; i < 10; i++)
        place("BAD");
    assert_int_equal(live(100, 0), LEVEL_OK);
    assert_has(note_of_retries(),
               "1 order is being retried: no stock; it becomes a dead letter in");
}

TEST(orders_that_wait_behind_a_failing_one_count_for_the_warning)
{
    w->policy.lane.ordering = LANE_ORDER_PARTITION;
    begin_keeping();
    place_bad(1);
    for (int i = 0; i < 8; i++)
        place(format_text("GOOD-%d", i).text);
    assert_int_equal(live(59, 0), LEVEL_OK);
    assert_int_equal(live(15, 0), LEVEL_WARN);
    assert_has(finding(HEALTH_PROCESSOR)->text, "5 orders are being retried since ");
}

TEST(five_orders_that_fail_for_a_minute_are_a_warning_until_the_repair)
{
    struct problems problems = {0};
    LOCAL_STRBUF metrics = {0};

    begin_keeping();
    place_bad(5);
    assert_int_equal(live(59, 1), LEVEL_OK);
    assert_int_equal(live(15, 1), LEVEL_WARN);
    assert_has(finding(HEALTH_PROCESSOR)->text,
               ": no stock; the first becomes a dead letter in 5 h 59 min; monitor retrying");
    assert_has(finding(HEALTH_PROCESSOR)->screen_text,
               " min; [x], then [Enter] on a cause, lists them");
    problems_take(&problems, &figures);
    assert_string_equal(problems_find(&problems, "processor")->list, "?orders&retrying");
    problems_release(&problems);
    openmetrics_write(&figures, METRICS_CLASSIC, &metrics);
    assert_has(metrics.data, "\norder_tracker_retrying_orders 5\n");
    is_repaired = true;
    live(60, 1);
    assert_int_equal(live(60, 1), LEVEL_OK);
}

TEST(orders_that_each_fail_only_briefly_are_no_warning)
{
    begin_keeping();
    for (int i = 0; i < 5; i++) {
        is_repaired = false;
        place_bad(10);
        assert_int_equal(live(30, 1), LEVEL_OK);
        is_repaired = true;
        assert_int_equal(live(20, 1), LEVEL_OK);
    }
}

TEST(without_dead_letters_the_warning_promises_none)
{
    w->policy.lane.dlq_topic = NULL;
    begin_keeping();
    place_bad(5);
    assert_int_equal(live(75, 1), LEVEL_WARN);
    assert_has(finding(HEALTH_PROCESSOR)->text, "the first is given up in ");
}

TEST(a_handler_that_counts_as_down_is_critical_until_an_order_succeeds)
{
    begin_keeping();
    usual = answer(ATTEMPT_RETRY, HINT_NONE, 1);
    assert_int_equal(live(19, 1), LEVEL_OK);
    assert_int_equal(live(3, 1), LEVEL_CRIT);
    live(100, 1);
    assert_int_equal(finding(HEALTH_PROCESSOR)->problem.level, LEVEL_CRIT);
    assert_has(finding(HEALTH_PROCESSOR)->text, "no stock");
    usual = answer(ATTEMPT_OK, HINT_NONE, 1);
    live(12, 1);
    assert_int_equal(live(60, 1), LEVEL_OK);
}

TEST(a_full_memory_is_critical_and_names_the_setting)
{
    w->policy.max_buffered_bytes = 10000;
    begin_keeping();
    for (int i = 0; i < 15; i++) {
        place_bad(2);
        live(1, 1);
    }
    assert_int_equal(live(10, 0), LEVEL_CRIT);
    assert_has(finding(HEALTH_PROCESSOR)->text,
               "are being retried, and the memory for retries is full");
    assert_has(finding(HEALTH_PROCESSOR)->text, "raise tracker.max_buffered_bytes");
}

TEST(a_rejection_beside_a_failing_order_does_not_blame_the_handler)
{
    begin_keeping();
    place_bad(1);
    w->policy.lane.dlq_topic = w->c.policy.lane.dlq_topic = NULL;
    usual = answer(ATTEMPT_REJECT, HINT_NONE, 1);
    live(1, 1);
    live(40, 0);
    assert_int_equal(finding(HEALTH_PROCESSOR)->problem.level, LEVEL_OK);
}

TEST(an_order_that_was_just_given_up_is_no_longer_called_retrying)
{
    static const struct answers none_retrying = {.inbox = {.is_complete = true, .problem = ""}};

    begin_keeping();
    place_bad(1);
    live(12, 0);
    assert_has(note_of_retries(), "1 order is being retried");
    world_give_up(w, 0, 10);
    live(1, 0);
    assert_int_equal(summary->log.deferred.orders, 1);
    summary->answers = &none_retrying;
    figures_take(&figures, summary, &usual_settings, w->clock.wall);
    assert_int_equal(deferred_orders_of(&figures).orders, 0);
    assert_null(figures_holder(&figures));
    figures.events_reader.lacks_retrying = true; /* an empty list proves nothing then */
    assert_int_equal(deferred_orders_of(&figures).orders, 1);
}

TEST(a_blocked_journal_is_critical_even_if_the_log_has_lost_its_error)
{
    begin(1);
    w->journal.state = JOURNAL_BLOCKED;
    live(1, 0);
    summary->log.journal.first_ms = 0;
    live(12, 0);
    assert_int_equal(finding(HEALTH_DISK)->problem.level, LEVEL_CRIT);
}
