#include "history/liveness/liveness.h"

#include "support/test.h"

#define NOW INT64_C(1795367071000)

static struct tracker_log logged;

/* A tracker that has just written a journal line and its metrics. */
static struct tracker_signs running(int64_t lag)
{
    logged = (struct tracker_log){
        .newest_ms = NOW,
        .metrics_ms = NOW,
        .reports_holds = true,
        .metrics = {.lag = lag, .partition_count = 1, .processor.head_ms = -1}};
    return (struct tracker_signs){
        .log = &logged, .now_ms = NOW, .stale_ms = 90000, .lag = lag, .event_ms = NOW};
}

static int64_t ago(int64_t age_ms)
{
    return age_ms ? NOW - age_ms : 0;
}

/* Else "there is no such order" would be a wrong answer. */
TEST(what_is_known_of_orders_is_old_while_they_wait)
{
    static const struct {
        int64_t lag, event_ms, stop_ms, kafka_ms, backlog_ms, old_ms;
        enum hold_reason reason;
    } cases[] = {
        {.lag = 5},
        {.lag = 5, .event_ms = 70000, .old_ms = 70000},
        {.event_ms = 90000, .stop_ms = 80000, .old_ms = 80000},
        {.kafka_ms = 90000, .old_ms = 90000},
        {.lag = 5, .reason = HOLD_FAILING, .old_ms = 40000},
        {.lag = 5, .reason = HOLD_PAUSED, .old_ms = 40000},
        {.lag = 5, .reason = HOLD_RETRY},
        {.reason = HOLD_FAILING},
        {.lag = 5, .backlog_ms = 670000, .old_ms = 670000},
        {.backlog_ms = 670000},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct tracker_signs s = running(cases[i].lag);

        s.event_ms = NOW - cases[i].event_ms;
        s.backlog_ms = ago(cases[i].backlog_ms);
        logged.stopped_ms = ago(cases[i].stop_ms);
        logged.kafka.first_ms = ago(cases[i].kafka_ms);
        logged.holds.present = (struct hold){.reason = cases[i].reason, .since_ms = ago(40000)};
        if (liveness_judge(&s).behind_ms != ago(cases[i].old_ms))
            fail_msg("case %zu: behind since %lld", i, (long long)liveness_judge(&s).behind_ms);
    }
}

TEST(a_deferred_order_does_not_explain_why_other_records_stand_still)
{
    struct tracker_signs s = running(5);

    logged.holds.present.reason = HOLD_RETRY;
    assert_false(liveness_judge(&s).is_wait_explained);
    logged.holds.present.waited_ms = 70000;
    assert_true(liveness_judge(&s).is_wait_explained);
    logged.holds.present.is_unanswered = true;
    assert_false(liveness_judge(&s).is_wait_explained);
}

TEST(only_the_end_of_all_trackers_counts)
{
    struct liveness all = {.run = TRACKER_STOPPED, .behind_ms = 20};

    liveness_add(&all, &(struct liveness){.run = TRACKER_SILENT, .behind_ms = 30});
    assert_int_equal(all.run, TRACKER_SILENT);
    assert_int_equal(all.behind_ms, 20);
    liveness_add(&all, &(struct liveness){.run = TRACKER_RUNS});
    liveness_add(&all, &(struct liveness){.run = TRACKER_GONE, .behind_ms = 10});
    assert_int_equal(all.run, TRACKER_RUNS);
    assert_int_equal(all.behind_ms, 0);
}

TEST(a_run_that_logs_no_metrics_is_not_judged_by_the_report_of_the_run_before)
{
    struct tracker_signs s = running(5);

    logged.metrics_ms = ago(200000);
    logged.holds.present.reason = HOLD_UNREACHABLE;
    assert_int_equal(liveness_judge(&s).hold.reason, HOLD_NONE);
    logged.holds.present.reason = HOLD_NONE;
    logged.processor.first_ms = ago(70000);
    assert_int_equal(liveness_judge(&s).hold.reason, HOLD_FAILING);
    assert_true(liveness_judge(&s).is_hold_guessed);
}

TEST(a_hold_does_not_explain_a_much_longer_wait_of_another_record)
{
    struct tracker_signs s = running(5);

    logged.holds.present = (struct hold){.reason = HOLD_RATE, .waited_ms = 70000};
    logged.metrics.processor.head_ms = 70000;
    assert_true(liveness_judge(&s).is_wait_explained);
    logged.metrics.processor.head_ms = 130000;
    assert_false(liveness_judge(&s).is_wait_explained);
}

static void take(const char *second, const char *event, const char *metadata)
{
    LOCAL_STRBUF text = {0};
    struct log_line line;

    strbuf_addf(&text,
                "{\"timestamp\":\"2027-01-03T06:00:%sZ\",\"level\":\"INFO\",\"event\":\"%s\","
                "\"message\":\"m\",\"metadata\":{%s}}",
                second, event, metadata);
    assert_int_equal(log_line_parse(&line, text.data, text.len), 0);
    tracker_log_take(&logged, &line, "m");
    log_line_release(&line);
}

TEST(an_outage_of_this_run_goes_on_although_its_orders_were_never_counted)
{
    logged = (struct tracker_log){0};
    take("00", "tracker.started", "");
    take("10", "tracker.hold",
         "\"hold\":{\"reason\":\"failing\",\"since\":\"2027-01-03T06:00:05Z\",\"records\":60,"
         "\"down\":true},\"evidence\":{\"unfinished\":null}");
    assert_true(carryover_has_outage(&logged.carryover, 0));
}
