
#include <stdio.h>
#include <string.h>

#include "monitor/health/health.h"
#include "monitor/health/urgency.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/usual_settings.h"

#define NOW INT64_C(1795367071402) /* 2026-11-22T17:04:31.402Z */

struct fixture {
    struct flow_summary *d;
    struct figures figures;
};

static int set_up(void **state)
{
    static struct fixture f;

    f = (struct fixture){.d = flow_summary_new(10, 10)};
    f.d->events_reader = (struct reader){
        .path = "tracker.events", .state = READER_OPEN, .was_at_end = true, .writer = WRITER_THERE};
    f.d->log_reader = (struct reader){.path = "tracker.log", .state = READER_OPEN};
    feed_log(f.d, NOW - 900000, "INFO", "tracker started", "{\"processor\":\"watch\"}");
    *state = &f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    figures_release(&f->figures);
    flow_summary_free(f->d);
    return 0;
}

/* Thirty orders were taken ten minutes ago. */
static void take_orders(struct flow_summary *d)
{
    for (int i = 0; i < 30; i++) {
        struct journal_line line;
        char text[400];
        int len = snprintf(text, sizeof(text),
                           "{\"timestamp\":\"2026-11-22T16:54:31.000Z\",\"event_type\":\"message."
                           "received\",\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_"
                           "offset\":%d,\"deserialized\":true,\"outcome\":\"processed\","
                           "\"processor\":{\"kind\":\"watch\",\"taken\":true}}",
                           i);

        assert_int_equal(journal_line_parse(&line, text, (size_t)len), 0);
        flow_summary_event(d, &line, &(struct place){.tracker = d->number}, NOW);
    }
}

/* For three minutes, the metrics have shown the same 40 orders that wait. */
static const struct health *judge(struct fixture *f, const struct watch_report *report)
{
    take_orders(f->d);
    for (int i = 6; i >= 0; i--) {
        LOCAL_STRBUF text = {0};
        struct json_writer w = json_writer_on(&text);
        static const char metrics[] =
            "\"lag\":40,\"processor_in_flight\":0,\"head_of_line_ms\":200000,\"partitions\":[{"
            "\"partition\":0,\"offset\":30,\"high_watermark\":70,\"lag\":40}]";

        json_begin_object(&w, NULL);
        json_raw(&w, NULL, metrics, sizeof(metrics) - 1);
        watch_report_write(report, &w);
        json_end_object(&w);
        feed_log(f->d, NOW - 1000 - i * 30000, "INFO", "periodic metrics", text.data);
    }
    figures_take(&f->figures, f->d, &usual_settings, NOW);
    health_take(&f->figures);
    return &f->figures.health;
}

#define assert_has(text, part) assert_non_null(strstr((text), (part)))

EACH_TEST(set_up, tear_down)

TEST(orders_that_wait_for_a_group_that_keeps_up_are_no_alarm)
{
    assert_int_equal(judge(*state, &(struct watch_report){0})->level, LEVEL_OK);
}

TEST(a_silent_group_is_a_warning)
{
    const struct health *h = judge(
        *state, &(struct watch_report){GROUP_SILENT, NOW - 200000, .why = "it does not get on"});

    assert_int_equal(h->level, LEVEL_WARN);
    assert_has(h->alarms[h->reason].text, "it does not get on");
}

TEST(a_stuck_group_is_critical_at_once)
{
    const struct health *h = judge(
        *state, &(struct watch_report){GROUP_STUCK, NOW - 200000, .why = "it has no members"});

    assert_int_equal(h->at_once, LEVEL_CRIT);
    assert_has(h->alarms[h->reason].text, "it has no members");
}

static bool is_stuck_group_urgent(struct fixture *f, bool is_blind)
{
    struct watch_report report = {GROUP_STUCK, NOW - 200000, .why = "why", .is_blind = is_blind};
    bool is_urgent = false;

    assert_int_equal(judge(f, &report)->level, LEVEL_CRIT);
    for (int rule = 0; rule < HEALTH_RULES; rule++)
        is_urgent |= urgency_is_urgent(&f->figures, &f->figures, rule);
    return is_urgent;
}

TEST(a_stuck_group_is_urgent)
{
    assert_true(is_stuck_group_urgent(*state, false));
}

TEST(a_blind_watcher_is_not_urgent)
{
    assert_false(is_stuck_group_urgent(*state, true));
}

TEST(dead_letters_after_the_commit_are_a_warning_that_points_to_the_trace)
{
    const struct health *h = judge(*state, &(struct watch_report){.late_count = 4,
                                                                  .late_first_ms = NOW - 9000,
                                                                  .late_last_ms = NOW - 5000});

    assert_int_equal(h->level, LEVEL_WARN);
    assert_has(h->alarms[h->reason].text, "4 dead letters have come after the commit");
    assert_has(h->alarms[h->reason].text, "--trace");
}

TEST(unknown_refusals_change_no_level_but_leave_the_rules_about_them_unjudged)
{
    const struct health *h =
        judge(*state, &(struct watch_report){.refusals_unknown = "there is no such topic"});

    assert_int_equal(h->level, LEVEL_OK);
    assert_true(h->alarms[HEALTH_SUCCESS].problem.is_unjudged);
    assert_true(h->alarms[HEALTH_DLQ].problem.is_unjudged);
    assert_has(notes_find(&h->notes, NOTE_HIDDEN_REFUSALS)->text, "there is no such topic");
}

TEST(taken_is_never_called_success)
{
    const struct health *h = judge(*state, &(struct watch_report){0});

    assert_has(h->alarms[HEALTH_SUCCESS].text, "were taken without a known refusal");
}

TEST(orders_without_a_line_are_a_note)
{
    const struct health *h = judge(*state, &(struct watch_report){.lines_missing = "no commit"});

    assert_int_equal(h->level, LEVEL_OK);
    assert_has(notes_find(&h->notes, NOTE_MISSING_LINES)->text, "no commit");
}
