#include <errno.h>
#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "record/letters/fault.h"
#include "monitor/health/figures.h"
#include "monitor/health/health.h"
#include "monitor/health/urgency.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/usual_settings.h"

static struct flow_summary flow;

/* An inbox with one open refusal. */
static const struct inbox *one_refusal(void)
{
    static const struct refusal refusal = {.refused_ms = INT64_C(1795367071000),
                                           .place = "orders/0 @1"};
    static const struct refusal *refusals[] = {&refusal};
    static const struct inbox_cause cause = {
        .text = "no stock", .masked = "no stock", .refusals = refusals, .open = 1, .orders = 1};
    static const struct inbox inbox = {
        .open = 1, .is_complete = true, .causes = &cause, .cause_count = 1, .problem = ""};

    return &inbox;
}

/* A healthy pipeline. */
static struct figures healthy(void)
{
    static const struct inbox empty = {.is_complete = true, .problem = ""};

    flow = (struct flow_summary){0};
    return (struct figures){
        .flow = &flow,
        .inbox = &empty,
        .settings = &usual_settings,
        .now_ms = INT64_C(1795367071402), /* 17:04:31 */
        .state = FLOW_LIVE,
        .minute = {.success = 1, .received = 1000},
        .success_last = 1,
        .last_count = 100,
        .latency_last = -1,
        .latency = {.count = 1000, .p50 = 10, .p95 = 20, .p99 = 30, .max = 40},
        .lag = {.messages = 0, .max_partition = -1, .clear_seconds = 0},
        .start_age_ms = -1,
        .stop_age_ms = -1,
        .kafka_down_ms = -1,
        .processor_down_ms = -1,
        .processor = {.p50 = -1, .p99 = -1, .handler_ms = NAN, .head_ms = -1, .head_partition = -1},
        .silence_ms = -1,
        .events_reader = {.path = "tracker.events", .state = READER_OPEN},
        .log_reader = {.path = "tracker.log", .state = READER_OPEN},
    };
}

static void let_fail(struct figures *f, int64_t age_ms)
{
    f->liveness.hold = (struct hold){.reason = HOLD_FAILING, .since_ms = f->now_ms - age_ms};
}

static void take_down(struct figures *f, int64_t age_ms)
{
    let_fail(f, age_ms);
    f->liveness.hold.is_down = true;
    f->liveness.down_ms = f->now_ms - age_ms;
}

static void judge_one(const char *name, int rule, const struct figures *f, enum level expected)
{
    struct health h;

    health_judge(&h, f);
    if (h.alarms[rule].problem.level != expected)
        fail_msg("%s: %s is %s, expected %s (%s)", name, health_rules[rule]->name,
                 level_names[h.alarms[rule].problem.level], level_names[expected],
                 h.alarms[rule].text);
    for (int i = 0; i < HEALTH_RULES; i++) {
        if (i != rule && h.alarms[i].problem.level != LEVEL_OK)
            fail_msg("%s: %s fires too: %s", name, health_rules[i]->name, h.alarms[i].text);
    }
    assert_true(h.alarms[rule].text[0] != '\0');
}

TEST(all_checks_pass_when_nothing_is_wrong)
{
    struct figures f = healthy();
    struct health h;

    health_judge(&h, &f);
    assert_int_equal(h.passed, HEALTH_RULES - 4); /* no services, incidents, assumed or setup */
    assert_int_equal(h.level, LEVEL_OK);
}

/* Clocks are set back at 17:04. */
static int offset_at(int64_t ms)
{
    return ms < INT64_C(1795367040000) ? 3600 : 0;
}

TEST(a_time_before_the_clock_change_is_that_of_the_clocks_then)
{
    struct figures_settings settings = usual_settings;
    struct figures f = healthy();
    struct health h;

    settings.offset_at = offset_at;
    f.settings = &settings;
    take_down(&f, 60000);
    health_judge(&h, &f);
    assert_non_null(strstr(h.alarms[HEALTH_PROCESSOR].text, "since 18:03"));
}

TEST(freshness)
{
    static const struct {
        enum flow_state state;
        int64_t event_age, silence;
        enum level level;
    } cells[] = {
        {FLOW_WAITING, -1, -1, LEVEL_UNKNOWN},    {FLOW_LIVE, 100, -1, LEVEL_OK},
        {FLOW_LIVE, 3999, -1, LEVEL_OK},          {FLOW_LIVE, 4000, 4000, LEVEL_WARN},
        {FLOW_LIVE, 59999, -1, LEVEL_OK}, /* few events, or the log continued */
        {FLOW_IDLE, 70000, -1, LEVEL_OK},         {FLOW_IDLE, 70000, 70000, LEVEL_WARN},
        {FLOW_QUIET, 70000, -1, LEVEL_WARN},      {FLOW_QUIET, -1, -1, LEVEL_UNKNOWN},
        {FLOW_STUCK, 70000, 70000, LEVEL_CRIT},   {FLOW_STOPPED, 100, -1, LEVEL_CRIT},
        {FLOW_STALE, 100000, 100000, LEVEL_CRIT}, {FLOW_GONE, 100, -1, LEVEL_CRIT},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.state = cells[i].state;
        f.event_age_ms = cells[i].event_age;
        f.silence_ms = cells[i].silence;
        f.rate_before_silence = 2000;
        judge_one(flow_state_names[f.state], HEALTH_FRESHNESS, &f, cells[i].level);
    }
}

/* The tracker still holds its lock. */
TEST(without_a_log_an_idle_flow_is_no_error_and_an_end_is)
{
    static const struct {
        enum flow_state state;
        enum level level;
    } cells[] = {{FLOW_WAITING, LEVEL_UNKNOWN},
                 {FLOW_LIVE, LEVEL_OK},
                 {FLOW_QUIET, LEVEL_OK},
                 {FLOW_GONE, LEVEL_CRIT},
                 {FLOW_STALE, LEVEL_CRIT}};

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.log_reader = (struct reader){.path = "-", .state = READER_NONE};
        f.state = cells[i].state;
        f.event_age_ms = 70000;
        f.silence_ms = -1;
        judge_one(flow_state_names[f.state], HEALTH_FRESHNESS, &f, cells[i].level);
    }
}

TEST(an_event_far_in_the_future_says_nothing_of_now)
{
    static const struct {
        int64_t ahead;
        enum level level;
    } cells[] = {{0, LEVEL_OK}, {60000, LEVEL_OK}, {60001, LEVEL_UNKNOWN}};

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.ahead_ms = cells[i].ahead;
        judge_one("ahead", HEALTH_FRESHNESS, &f, cells[i].level);
    }
}

TEST(a_file_that_is_no_journal_is_reported)
{
    struct figures f = healthy();
    struct health h;

    f.state = FLOW_WAITING;
    f.events_reader.malformed = 7;
    health_judge(&h, &f);
    assert_int_equal(h.alarms[HEALTH_FRESHNESS].problem.level, LEVEL_UNKNOWN);
    assert_string_equal(h.alarms[HEALTH_FRESHNESS].text, "7 lines read, none is a journal line");
}

TEST(a_reason_names_the_limit_that_is_broken)
{
    struct figures f = healthy();
    struct health h;

    f.minute.success = 0.94;
    f.latency.p99 = 10001;
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_SUCCESS].text,
                        "Only 94.00 % of the records have succeeded in 60 s (minimum 95 %)");
    assert_string_equal(
        h.alarms[HEALTH_LATENCY].text,
        "Orders are delayed since 17:04: they are handled 10 s after they were made");
    f.minute.success = 0.79;
    f.latency.p99 = 1001;
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_SUCCESS].text,
                        "Only 79.00 % of the records have succeeded in 60 s (minimum 80 %)");
}

TEST(progress)
{
    static const struct {
        const char *name;
        struct figure_lag lag;
        bool is_rewound;
        enum level level;
    } cells[] = {
        {"no lag", {.messages = 0}, false, LEVEL_OK},
        {"some lag", {.messages = 37, .trend = TREND_DRAINING}, false, LEVEL_OK},
        {"growing", {.messages = 37, .is_outpaced = true}, false, LEVEL_WARN},
        {"frozen", {.messages = 37, .is_frozen = true}, false, LEVEL_CRIT},
        {"rewound", {.messages = 5}, true, LEVEL_CRIT},
        {"all is done again", {.messages = 0}, true, LEVEL_WARN},
        {"not reported", {.messages = -1}, false, LEVEL_UNKNOWN},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.lag = cells[i].lag;
        f.is_rewound = cells[i].is_rewound;
        judge_one(cells[i].name, HEALTH_PROGRESS, &f, cells[i].level);
    }
}

TEST(processor)
{
    static const struct {
        const char *name;
        int64_t in_flight, p99, head_ms, processor_down_ms;
        enum level level;
        const char *text;
    } cells[] = {
        {"idle", 0, -1, -1, -1, LEVEL_OK, "0 in progress"},
        {"busy", 7, 12, 300, -1, LEVEL_OK, "7 in progress"},
        {"one waits", 7, 12, 60000, -1, LEVEL_WARN,
         "The handler has not answered for an order since 17:03; it is at offset 17 of partition "
         "3"},
        {"unavailable", 0, 12, 60000, 4000, LEVEL_CRIT,
         "Orders cannot be processed since 17:04: why"},
        {"not reported", -1, -1, -1, -1, LEVEL_UNKNOWN, "not reported: no metrics in the log yet"},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();
        struct health h;

        f.processor.in_flight = cells[i].in_flight;
        f.processor.p99 = cells[i].p99;
        f.processor.head_ms = cells[i].head_ms;
        f.processor.head_partition = 3;
        f.processor.head_offset = 17;
        f.liveness.hold = (struct hold){
            .reason = HOLD_BUSY, .waited_ms = cells[i].head_ms, .is_unanswered = true};
        if (cells[i].processor_down_ms >= 0)
            take_down(&f, cells[i].processor_down_ms);
        strcpy(flow.log.processor.why, "why");
        judge_one(cells[i].name, HEALTH_PROCESSOR, &f, cells[i].level);
        health_judge(&h, &f);
        assert_string_equal(h.alarms[HEALTH_PROCESSOR].text, cells[i].text);
    }
}

TEST(orders_that_wait_in_the_queue_do_not_mean_that_the_handler_hangs)
{
    struct figures f = healthy();
    struct health h;

    f.processor = (struct processor_metrics){
        .in_flight = 64, .handler_ms = 1500, .workers = 1, .workers_busy = 1, .head_ms = 60000};
    f.needs_workers = true;
    f.liveness.hold = (struct hold){.reason = HOLD_BUSY, .waited_ms = 60000};
    f.arriving = 10;
    f.lag.messages = 602;
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_PROCESSOR].text,
                        "The handler has been too slow since 17:03, 602 records wait: it takes "
                        "1.5 s per order; it needs about 30 workers and has 1: set "
                        "processor.workers, restart");
}

TEST(an_outage_has_the_fault_of_its_error)
{
    struct figures f = healthy();
    struct health h;

    health_judge(&h, &f);
    assert_int_equal(h.alarms[HEALTH_PROCESSOR].fault, 0);
    take_down(&f, 0);
    strcpy(flow.log.processor.why, "answered 401");
    health_judge(&h, &f);
    assert_int_equal(h.alarms[HEALTH_PROCESSOR].fault, fault_of_error("answered 401"));
}

/* The cause is ranked first, however long the outage lasts. */
TEST(an_alarm_that_repeats_its_cause_is_marked)
{
    struct figures f = healthy();
    struct health h;

    f.state = FLOW_STUCK;
    f.event_age_ms = 70000;
    f.lag.messages = 5;
    take_down(&f, 70000);
    health_judge(&h, &f);
    assert_true(h.alarms[HEALTH_FRESHNESS].problem.is_repeat);
    assert_false(h.alarms[HEALTH_PROCESSOR].problem.is_repeat);
    assert_string_equal(h.alarms[HEALTH_PROCESSOR].text,
                        "Orders cannot be processed since 17:03, 5 records wait: the handler is "
                        "unavailable");
    assert_int_equal(h.level, LEVEL_CRIT);
    assert_int_equal(h.ranking[0], HEALTH_PROCESSOR);
    flow.log.newest_ms = flow.log.expiring_ms = f.now_ms;
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_PROCESSOR].text,
                        "Orders cannot be processed since 17:03, 5 records wait: the handler is "
                        "unavailable; Kafka will soon delete the oldest order: raise retention.ms");
    assert_string_equal(h.alarms[HEALTH_PROCESSOR].what, "Orders cannot be processed");
    assert_string_equal(h.alarms[HEALTH_PROCESSOR].cause, "the handler is unavailable");
    assert_string_equal(h.alarms[HEALTH_PROCESSOR].remedy,
                        "Kafka will soon delete the oldest order: raise retention.ms");
    assert_true(h.alarms[HEALTH_PROCESSOR].problem.waits);
    assert_int_equal(h.alarms[HEALTH_PROCESSOR].problem.count, 5);
}

TEST(a_command_names_the_whole_path)
{
    struct figures f = healthy();
    struct health h;
    char path[200];
    char end[220];

    snprintf(path, sizeof(path), "/srv/%0150d/tracker.events", 7);
    snprintf(end, sizeof(end), " %s lists them", path);
    f.events_reader.path = path;
    f.is_rewound = true;
    health_judge(&h, &f);
    assert_non_null(strstr(h.alarms[HEALTH_PROGRESS].text, end));
}

TEST(what_is_over_and_matters_is_a_warning_for_15_minutes)
{
    const int64_t minute_ms = 60000;
    struct figures f = healthy();

    flow.refused = (struct period){f.now_ms - 20 * minute_ms, f.now_ms - 14 * minute_ms, 3, ""};
    judge_one("refused", HEALTH_DLQ, &f, LEVEL_WARN);
    flow.refused.last_ms = f.now_ms - 15 * minute_ms;
    judge_one("long ago", HEALTH_DLQ, &f, LEVEL_OK);
    flow.repeated = (struct period){f.now_ms - 14 * minute_ms, f.now_ms - 14 * minute_ms, 747, ""};
    judge_one("offsets reset", HEALTH_PROGRESS, &f, LEVEL_WARN);
    flow.repeated = (struct period){0};
    flow.log.skips = (struct period){f.now_ms - minute_ms, f.now_ms - minute_ms, 37, ""};
    judge_one("records lost", HEALTH_PROGRESS, &f, LEVEL_WARN);
}

TEST(a_handler_that_processes_nothing_is_named_until_an_order_succeeds)
{
    struct figures f = healthy();

    let_fail(&f, 30000);
    judge_one("it begins", HEALTH_PROCESSOR, &f, LEVEL_WARN);
    let_fail(&f, 92000);
    judge_one("no order waits", HEALTH_PROCESSOR, &f, LEVEL_WARN);
    f.lag.messages = 5;
    judge_one("orders wait", HEALTH_PROCESSOR, &f, LEVEL_CRIT);
}

TEST(success)
{
    static const struct {
        int64_t received;
        double share;
        int last_count;
        double last;
        enum level level;
    } cells[] = {
        {1000, 1.0, 100, 1, LEVEL_OK},      {1000, 0.95, 100, 1, LEVEL_OK},
        {1000, 0.9499, 100, 1, LEVEL_WARN}, {1000, 0.80, 100, 1, LEVEL_WARN},
        {1000, 0.7999, 100, 1, LEVEL_CRIT}, {20, 0.5, 100, 1, LEVEL_CRIT},
        {19, 0.5, 100, 1, LEVEL_OK}, /* too few events in the last minute: the last 100 decide */
        {19, 1.0, 100, 0.9, LEVEL_WARN},    {0, NAN, 100, 0.7, LEVEL_CRIT},
        {5, 0.0, 19, 0.0, LEVEL_UNKNOWN},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();
        char name[16];

        snprintf(name, sizeof(name), "case %zu", i);
        f.minute.received = cells[i].received;
        f.minute.success = cells[i].share;
        f.last_count = cells[i].last_count;
        f.success_last = cells[i].last;
        judge_one(name, HEALTH_SUCCESS, &f, cells[i].level);
    }
}

TEST(errors)
{
    static const struct {
        int64_t in_minute, in_a_row, fatal_age;
        enum level level;
    } cells[] = {
        {0, 0, -1, LEVEL_OK},      {1, 1, -1, LEVEL_WARN},  {9, 2, -1, LEVEL_WARN},
        {3, 3, -1, LEVEL_CRIT},    {0, 3, -1, LEVEL_OK}, /* the errors are over a minute old */
        {1, 1, 59999, LEVEL_CRIT}, {0, 0, 60000, LEVEL_OK}, {-1, 0, -1, LEVEL_UNKNOWN},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();
        char name[16];

        snprintf(name, sizeof(name), "case %zu", i);
        f.errors_60s = cells[i].in_minute;
        flow.log.errors_in_a_row = (int)cells[i].in_a_row;
        flow.log.fatal_ms = cells[i].fatal_age < 0 ? 0 : f.now_ms - cells[i].fatal_age;
        judge_one(name, HEALTH_ERRORS, &f, cells[i].level);
    }
}

TEST(a_logged_error_is_masked_unless_its_event_has_only_our_own_words)
{
    static const struct {
        const char *message, *then_counted;
        bool is_masked;
    } cells[] = {
        {"tracker stopped", NULL, true},
        {"an event of a later version", NULL, true},
        {"orders keep failing, so they wait", "log file cannot be reopened", true},
        {"log file cannot be reopened", NULL, false},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct flow_summary *d = flow_summary_new(1, 1);
        struct figures f = healthy();
        struct health h;

        feed_log_error(d, f.now_ms, "ERROR", cells[i].message, "no jane@post.example", "{}");
        if (cells[i].then_counted)
            feed_log(d, f.now_ms, "ERROR", cells[i].then_counted, "{\"similar_lines_omitted\":2}");
        f.flow = d;
        f.errors_60s = 1;
        health_judge(&h, &f);
        assert_non_null(
            strstr(h.alarms[HEALTH_ERRORS].text, cells[i].is_masked ? "no #" : "no jane@post"));
        flow_summary_free(d);
    }
}

TEST(dlq)
{
    static const struct {
        int64_t dlq, received;
        enum level level;
    } cells[] = {
        {0, 1000, LEVEL_OK},    {1, 1000, LEVEL_WARN},     {10, 1000, LEVEL_WARN},
        {11, 1000, LEVEL_CRIT}, {-1, 1000, LEVEL_UNKNOWN}, /* in a small shop: */
        {1, 31, LEVEL_WARN},    {4, 31, LEVEL_WARN},       {5, 31, LEVEL_CRIT},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();
        char name[16];

        snprintf(name, sizeof(name), "case %zu", i);
        f.inbox = one_refusal();
        f.minute.dlq = cells[i].dlq;
        f.minute.received = cells[i].received;
        judge_one(name, HEALTH_DLQ, &f, cells[i].level);
    }
}

/* The last 10 seconds with `bad` of `received` orders failed, after a minute of `minute` good
 * ones. */
static struct figures burst(int64_t minute, int64_t received, int64_t bad)
{
    struct figures f = healthy();

    f.inbox = one_refusal();
    f.minute.received = minute + received;
    f.minute.dlq = f.minute.failed = bad;
    f.minute.success = 1 - (double)bad / (double)f.minute.received;
    f.last_10s = (struct figure_window){.received = received,
                                        .failed = bad,
                                        .dlq = bad,
                                        .success = 1 - (double)bad / (double)received};
    return f;
}

TEST(late_bookings_are_counted_beside_a_refusal_too)
{
    struct figures f = burst(1000, 100, 1);
    struct inbox box = *f.inbox;
    struct late_booking bookings[] = {{"A", "paid", 0, f.now_ms}, {"B", "paid", 0, f.now_ms}};
    struct health h;

    box.late_bookings.items = bookings;
    box.late_bookings.count = 2;
    f.inbox = &box;
    health_judge(&h, &f);
    assert_non_null(strstr(h.alarms[HEALTH_DLQ].text,
                           "too late to stop paid of order A, and events of 1 more order"));
}

TEST(dead_letters_that_begin_after_a_good_minute_are_seen_in_ten_seconds)
{
    static const struct {
        const char *name;
        int64_t minute, received, dlq;
        bool is_crit;
    } cases[] = {
        {"5 % of 2,000/s since 3 s", 100000, 20000, 300, true},
        {"5 % of 2,000/s since 2 s", 100000, 20000, 200, false},
        {"just 1 % is within chance", 100000, 20000, 210, false},
        {"and so is a little more", 100000, 20000, 242, false},
        {"but this is not", 100000, 20000, 243, true},
        {"one among 25", 1000, 25, 1, false},
        {"four among 25", 1000, 25, 4, false},
        {"five among 25", 1000, 25, 5, true},
        {"all of a few", 2000, 19, 19, false},
        {"all of 20", 2000, 20, 20, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct figures f = burst(cases[i].minute, cases[i].received, cases[i].dlq);
        enum level expected = cases[i].is_crit ? LEVEL_CRIT : LEVEL_WARN;
        struct health h;

        f.last_10s.failed = f.minute.failed = 0; /* this test is not about the success rate */
        f.minute.success = 1;
        judge_one(cases[i].name, HEALTH_DLQ, &f, expected);
        health_judge(&h, &f);
        assert_int_equal(h.at_once, cases[i].is_crit ? LEVEL_CRIT : LEVEL_OK);
    }
}

TEST(success_that_falls_after_a_good_minute_is_seen_in_ten_seconds)
{
    static const struct {
        const char *name;
        int64_t minute, received, failed;
        enum level level;
    } cases[] = {
        {"10 % of 2,000/s since 5 s", 100000, 20000, 1000, LEVEL_OK},
        {"beyond chance", 100000, 20000, 1093, LEVEL_WARN},
        {"a third of 2,000/s since 6 s", 100000, 20000, 4000, LEVEL_WARN},
        {"beyond chance for the second bound", 100000, 20000, 4170, LEVEL_CRIT},
        {"three of 20", 1000, 20, 3, LEVEL_OK},
        {"half of 20", 1000, 20, 10, LEVEL_CRIT},
        {"all of a few", 1000, 19, 19, LEVEL_OK},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct figures f = burst(cases[i].minute, cases[i].received, cases[i].failed);
        struct health h;

        f.last_10s.dlq = f.minute.dlq = 0; /* records were dropped, not dead-lettered */
        judge_one(cases[i].name, HEALTH_SUCCESS, &f, cases[i].level);
        health_judge(&h, &f);
        assert_int_equal(h.at_once, cases[i].level);
    }
}

/* Some orders were refused, and now the dead letter topic is gone. */
TEST(a_refused_order_does_not_hide_why_the_others_wait)
{
    struct figures f = healthy();
    struct health h;

    f.minute.dlq = 1;
    flow.refused = (struct period){f.now_ms - 1000, f.now_ms - 1000, 1, ""};
    f.lag.messages = 6;
    f.lag.is_frozen = true;
    f.errors_60s = flow.log.errors_in_a_row = 3;
    strcpy(flow.log.error, "dead letter not delivered: Unknown topic");
    health_judge(&h, &f);
    assert_int_equal(h.level, LEVEL_CRIT);
    assert_int_equal(h.reason, HEALTH_ERRORS);
    assert_false(h.alarms[HEALTH_DLQ].problem.is_repeat);
    f.state = FLOW_STUCK;
    f.event_age_ms = 70000;
    health_judge(&h, &f);
    assert_string_equal(h.alarms[h.reason].text,
                        "No order has been handled since 17:03, 6 records wait: dead letter not "
                        "delivered: Unknown topic");
}

TEST(a_reason_names_the_seconds_it_speaks_of)
{
    struct figures f = burst(100000, 20000, 5000);
    struct health h;

    health_judge(&h, &f);
    assert_true(h.alarms[HEALTH_SUCCESS].problem.is_repeat);
    assert_string_equal(h.alarms[HEALTH_SUCCESS].text,
                        "Only 75.00 % of the records have succeeded in 10 s (minimum 80 %)");
    f = burst(100000, 20000, 400);
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_SUCCESS].text,
                        "99.66 % of the records have succeeded in 60 s (minimum 95 %)");
}

TEST(latency)
{
    static const struct {
        int64_t p99, last;
        enum level level;
    } cells[] = {
        {1000, 20000, LEVEL_OK}, {1001, -1, LEVEL_WARN},  {10000, -1, LEVEL_WARN},
        {10001, -1, LEVEL_CRIT}, {-1, -1, LEVEL_UNKNOWN}, {-1, 1000, LEVEL_OK},
        {-1, 20000, LEVEL_CRIT}, /* fewer than 100 orders a minute */
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.latency.p99 = cells[i].p99;
        f.latency_last = cells[i].last;
        judge_one("p99", HEALTH_LATENCY, &f, cells[i].level);
    }
}

TEST(orders_that_waited_for_the_start_are_no_slow_ones)
{
    struct figures f = healthy();
    struct health h;

    f.latency.p99 = 50000;
    f.start_age_ms = 60999; /* processed at the start, a minute ago */
    judge_one("at the start", HEALTH_LATENCY, &f, LEVEL_OK);
    health_judge(&h, &f);
    assert_null(strstr(h.alarms[HEALTH_LATENCY].text, "backlog")); /* none was seen */
    f.start_age_ms = 61000;
    judge_one("of this run", HEALTH_LATENCY, &f, LEVEL_CRIT);
    f.is_backlog = true;
    judge_one("older than the run", HEALTH_LATENCY, &f, LEVEL_OK);
}

TEST(a_delay_is_over_when_nothing_waits_or_the_newest_orders_are_in_time)
{
    struct figures f = healthy();

    f.latency.p99 = 71000; /* of the last minute, most of which had an outage */
    f.late_share = 0.9;
    flow.in_time = 3;
    judge_one("catching up", HEALTH_LATENCY, &f, LEVEL_CRIT);
    flow.in_time = 4;
    judge_one("caught up", HEALTH_LATENCY, &f, LEVEL_OK);
    f.late_share = 0.05;
    judge_one("some are always late", HEALTH_LATENCY, &f, LEVEL_CRIT);
    f.event_age_ms = 5000;
    f.lag = (struct figure_lag){.messages = 0, .age_ms = 4000};
    judge_one("nothing waits", HEALTH_LATENCY, &f, LEVEL_OK);
    f.lag.age_ms = 6000;
    judge_one("the lag is older", HEALTH_LATENCY, &f, LEVEL_CRIT);
}

TEST(integrity)
{
    static const struct {
        int64_t gaps;
        bool is_large;
        enum level level;
    } cells[] = {
        {0, false, LEVEL_OK},     {1, false, LEVEL_WARN},     {1000, false, LEVEL_WARN},
        {1001, true, LEVEL_CRIT}, {-1, false, LEVEL_UNKNOWN},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.gaps_15m = cells[i].gaps;
        f.has_large_gap = cells[i].is_large;
        judge_one("gaps", HEALTH_INTEGRITY, &f, cells[i].level);
    }
}

TEST(own_reader)
{
    struct figures f = healthy();
    struct health h;

    f.read_lag_ms = 2000;
    judge_one("in time", HEALTH_READER, &f, LEVEL_OK);
    f.read_lag_ms = 2001;
    judge_one("late", HEALTH_READER, &f, LEVEL_WARN);
    f.is_catching_up = true;
    f.read_share = 0.6;
    judge_one("catching up", HEALTH_READER, &f, LEVEL_UNKNOWN);
    f.log_reader.state = READER_FAILED;
    f.log_reader.error = EACCES;
    judge_one("cannot read", HEALTH_READER, &f, LEVEL_UNKNOWN);
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_READER].text, "cannot read tracker.log: Permission denied");
}

TEST(a_disk_without_room_for_another_such_journal_is_a_warning)
{
    static const struct {
        const char *name;
        int64_t free, journal;
        enum level level;
    } cells[] = {
        {"much room", 50000, 30000, LEVEL_OK}, {"as much again", 30000, 30000, LEVEL_OK},
        {"less", 29999, 30000, LEVEL_WARN},    {"2 %", 20000, 1, LEVEL_OK},
        {"below 2 %", 19999, 1, LEVEL_WARN},   {"full", 0, 0, LEVEL_CRIT},
        {"unknown", -1, 30000, LEVEL_OK},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.disk_free = cells[i].free;
        f.journal_bytes = cells[i].journal;
        f.events_reader.disk_size = 1000000;
        judge_one(cells[i].name, HEALTH_DISK, &f, cells[i].level);
    }
}

/* The tracker writes to a deleted file, or the monitor reads the wrong file. */
TEST(a_journal_that_is_missing_while_the_log_is_written_is_a_warning)
{
    struct figures f = healthy();

    f.events_reader.state = READER_WAITING;
    f.log_age_ms = usual_settings.stale_ms - 1;
    judge_one("missing", HEALTH_READER, &f, LEVEL_WARN);
    f.log_age_ms = usual_settings.stale_ms;
    judge_one("both are old", HEALTH_READER, &f, LEVEL_OK);
    f.log_age_ms = -1;
    judge_one("no log line", HEALTH_READER, &f, LEVEL_OK);
    f.log_age_ms = 0;
    f.log_reader.state = READER_WAITING;
    judge_one("no log", HEALTH_READER, &f, LEVEL_OK);
}

/* An unreadable file says nothing about the health. Other known facts still count. */
TEST(a_file_that_cannot_be_read_makes_the_verdict_unknown)
{
    static const struct {
        enum flow_state state;
        enum level level;
    } cells[] = {
        {FLOW_WAITING, LEVEL_UNKNOWN}, {FLOW_LIVE, LEVEL_UNKNOWN},  {FLOW_IDLE, LEVEL_UNKNOWN},
        {FLOW_QUIET, LEVEL_UNKNOWN},   {FLOW_STUCK, LEVEL_UNKNOWN}, {FLOW_STALE, LEVEL_UNKNOWN},
        {FLOW_STOPPED, LEVEL_CRIT},    {FLOW_GONE, LEVEL_CRIT},
    };

    for (size_t i = 0; i < 2 * sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();
        struct health h;

        f.state = cells[i / 2].state;
        f.event_age_ms = 70000;
        f.silence_ms = f.state == FLOW_LIVE ? 5000 : -1;
        (i % 2 ? &f.log_reader : &f.events_reader)->error = EACCES;
        health_judge(&h, &f);
        assert_int_equal(h.level, cells[i / 2].level);
        assert_true(h.alarms[HEALTH_READER].problem.is_blind);
    }
}

TEST(an_open_unconfirmed_order_is_a_warning_but_by_a_setting_only_for_15_minutes)
{
    static const struct {
        int64_t age_ms;
        bool is_open, is_by_setting;
        enum level level;
    } cases[] = {{0, true, true, LEVEL_WARN},
                 {15 * MINUTE_MS - 1, true, true, LEVEL_WARN},
                 {15 * MINUTE_MS, true, true, LEVEL_OK},
                 {600 * MINUTE_MS, true, false, LEVEL_WARN},
                 {0, false, false, LEVEL_OK}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct figures f = healthy();
        struct inbox box = *f.inbox;
        struct health h;
        struct assumption assumption = {.is_open = cases[i].is_open,
                                        .is_by_setting = cases[i].is_by_setting,
                                        .assumed_ms = f.now_ms - cases[i].age_ms};

        box.assumptions.items = &assumption;
        box.assumptions.count = 1;
        box.unconfirmed = cases[i].is_open;
        f.inbox = &box;
        health_judge(&h, &f);
        assert_int_equal(h.level, cases[i].level);
        assert_int_equal(h.alarms[HEALTH_ASSUMED].problem.level, cases[i].level);
    }
}

TEST(the_worst_rule_decides_and_leads)
{
    struct figures f = healthy();
    struct health h;

    f.gaps_15m = 3;
    f.latency.p99 = 20000;
    f.lag.messages = -1;
    health_judge(&h, &f);
    assert_int_equal(h.level, LEVEL_CRIT);
    assert_int_equal(h.passed, HEALTH_RULES - 7);
    assert_int_equal(h.ranking[0], HEALTH_LATENCY);
    assert_int_equal(h.ranking[1], HEALTH_INTEGRITY);
    assert_int_equal(h.ranking[2], HEALTH_PROGRESS);
    assert_int_equal(h.ranking[3], HEALTH_DISK);
}

TEST(a_rule_that_cannot_tell_does_not_hide_the_rest)
{
    struct figures f = healthy();
    struct health h;

    f.lag.messages = -1;
    f.minute.dlq = -1;
    health_judge(&h, &f);
    assert_int_equal(h.level, LEVEL_OK);
    f.state = FLOW_WAITING;
    health_judge(&h, &f);
    assert_int_equal(h.level, LEVEL_UNKNOWN);
}

/* One letter per second (o, ?, w, c): the level found, and the level that must be shown. */
static void play(const char *found, const char *shown)
{
    static const char letters[] = "o?wc";
    struct verdict v = {0};

    for (int64_t i = 0; found[i]; i++) {
        enum level level = (enum level)(strchr(letters, found[i]) - letters);

        verdict_update(&v, level, LEVEL_OK, 1000 * i);
        if (letters[v.shown] != shown[i])
            fail_msg("found %s: %s at %d s, expected %s", found, level_names[v.shown], (int)i,
                     shown);
    }
}

TEST(a_verdict_shows_what_was_found_or_exceeded_for_three_seconds)
{
    play("ooowwww", "oooooow");
    play("?owwww", "?oooow"); /* UNKNOWN ends immediately */
    play("oowcccccc", "ooooowccc");
    play("oowcwcwcw", "ooooowwww"); /* always WARN or worse, but never CRIT for 3 s */
    play("oowowowww", "ooooooooo");
    play("ccwwwoooo", "cccccwwwo");
    play("cccwowowo", "ccccccwww");
    play("ccwcocwcc", "ccccccccc");
    play("ccoocoooo", "cccccccco");
    play("oo?wwwww", "ooooooww"); /* UNKNOWN is not a level between OK and WARN */
    play("cc?ooooo", "cccccwoo");
}

TEST(a_verdict_is_shown_since_it_changed)
{
    struct verdict v = {0};

    verdict_update(&v, LEVEL_OK, LEVEL_OK, 1000);
    verdict_update(&v, LEVEL_WARN, LEVEL_OK, 2000);
    verdict_update(&v, LEVEL_WARN, LEVEL_OK, 4999);
    assert_int_equal(v.shown, LEVEL_OK);
    verdict_update(&v, LEVEL_WARN, LEVEL_OK, 5000);
    assert_int_equal(v.shown, LEVEL_WARN);
    verdict_update(&v, LEVEL_WARN, LEVEL_OK, 9000);
    assert_int_equal(v.shown_ms, 5000);
}

TEST(what_needs_no_holding_shows_at_once)
{
    struct verdict v = {0};

    verdict_update(&v, LEVEL_OK, LEVEL_OK, 1000);
    verdict_update(&v, LEVEL_CRIT, LEVEL_WARN, 2000); /* at once: only WARN */
    assert_int_equal(v.shown, LEVEL_WARN);
    verdict_update(&v, LEVEL_CRIT, LEVEL_CRIT, 2100);
    assert_int_equal(v.shown, LEVEL_CRIT);
    verdict_update(&v, LEVEL_OK, LEVEL_OK, 2200);
    assert_int_equal(v.shown, LEVEL_CRIT);
}

TEST(the_end_of_the_flow_needs_no_holding)
{
    struct figures f = healthy();
    struct health h;

    health_judge(&h, &f);
    assert_int_equal(h.at_once, LEVEL_OK);
    f.gaps_15m = 1001;
    f.has_large_gap = true;
    health_judge(&h, &f);
    assert_int_equal(h.level, LEVEL_CRIT);
    assert_int_equal(h.at_once, LEVEL_OK);
    f.state = FLOW_QUIET;
    f.event_age_ms = 70000;
    health_judge(&h, &f);
    assert_int_equal(h.at_once, LEVEL_WARN);
    f.state = FLOW_STOPPED;
    health_judge(&h, &f);
    assert_int_equal(h.at_once, LEVEL_CRIT);
    f.state = FLOW_WAITING;
    health_judge(&h, &f);
    assert_int_equal(h.at_once, LEVEL_OK);
}

TEST(orders_that_wait_too_long_are_named_also_without_an_alarm)
{
    static const struct {
        const char *setting;
        const char *lacks;
        enum level level;
        const char *text;
    } cases[] = {
        {"", "", LEVEL_OK,
         "1 order is overdue: SO-7, paid 2 h 0 min ago; no alarm: order.overdue_after is not "
         "set"},
        {"1h", "", LEVEL_WARN, "1 order is overdue: SO-7, paid 2 h 0 min ago"},
        {"", "8 of 12 partitions", LEVEL_OK, "no alarm: order.overdue_after is not set"},
    };
    struct figures f = healthy();
    struct order_summary order_table = {.overdue = 1};
    struct health h;

    f.order_summary = &order_table;
    order_table.statuses[0] = (struct status_summary){
        .label = "paid", .overdue = 1, .longest_overdue = {"SO-7", f.now_ms - 7200000}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        order_table.rules.overdue_after = cases[i].setting;
        snprintf(order_table.lacks, sizeof(order_table.lacks), "%s", cases[i].lacks);
        health_judge(&h, &f);
        assert_int_equal(h.alarms[HEALTH_OVERDUE].problem.level, cases[i].level);
        assert_string_equal(h.alarms[HEALTH_OVERDUE].text, cases[i].text);
    }
}

TEST(another_member_of_the_group_is_named)
{
    struct figures f = healthy();
    struct health h;

    f.event_age_ms = 2000;
    snprintf(flow.log.others, sizeof(flow.log.others), "order-tracker on 10.0.0.5");
    flow.log.metrics = (struct log_metrics){.assigned = 1, .topic_partitions = 2};
    health_judge(&h, &f);
    assert_string_equal(h.alarms[HEALTH_FRESHNESS].text,
                        "last event 2.0 s ago; also in the group: order-tracker on 10.0.0.5");
    flow.log.metrics.assigned = 2;
    health_judge(&h, &f);
    assert_string_equal(
        h.alarms[HEALTH_FRESHNESS].text,
        "last event 2.0 s ago; also in the group, without orders: order-tracker on 10.0.0.5");
}

/* ---- which CRITs page ---- */

static bool is_urgent_crit(struct figures *f, int rule)
{
    health_take(f);
    assert_int_equal(f->health.alarms[rule].problem.level, LEVEL_CRIT);
    return urgency_is_urgent(f, f, rule);
}

TEST(a_crit_is_urgent_if_it_stops_the_orders)
{
    static const struct {
        const char *name;
        int rule;
        bool is_urgent;
        enum flow_state state;
        enum hold_reason hold;
        bool is_frozen, is_rewound, is_watcher;
        int64_t p99;
    } cells[] = {
        {"full disk", HEALTH_DISK, true, .state = FLOW_LIVE, .hold = HOLD_JOURNAL},
        {"full memory", HEALTH_PROCESSOR, true, .state = FLOW_LIVE, .hold = HOLD_MEMORY},
        {"stuck", HEALTH_FRESHNESS, true, .state = FLOW_STUCK},
        {"frozen tracker", HEALTH_FRESHNESS, true, .state = FLOW_STALE},
        {"frozen watcher", HEALTH_FRESHNESS, false, .state = FLOW_STALE, .is_watcher = true},
        {"frozen lag", HEALTH_PROGRESS, true, .state = FLOW_LIVE, .is_frozen = true},
        {"rewound", HEALTH_PROGRESS, false, .state = FLOW_LIVE, .is_rewound = true},
        {"slow", HEALTH_LATENCY, false, .state = FLOW_LIVE, .p99 = 10001},
    };

    for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++) {
        struct figures f = healthy();

        f.state = cells[i].state;
        f.liveness.hold = (struct hold){.reason = cells[i].hold, .since_ms = f.now_ms - 1000};
        f.lag = (struct figure_lag){.messages = 37, .is_frozen = cells[i].is_frozen};
        f.is_rewound = cells[i].is_rewound;
        f.latency.p99 = cells[i].p99;
        flow.is_watched = cells[i].is_watcher;
        if (is_urgent_crit(&f, cells[i].rule) != cells[i].is_urgent)
            fail_msg("%s", cells[i].name);
    }
}

TEST(a_share_of_several_trackers_is_urgent_at_those_with_failures)
{
    struct figures trackers[] = {healthy(), healthy()};
    struct figures all = healthy();

    for (int i = 0; i < 2; i++) {
        trackers[i].is_part = true;
        trackers[i].name = "a";
        trackers[i].minute.received = trackers[i].last_count = 12;
        trackers[i].minute.success = trackers[i].success_last = i;
    }
    all.minute = (struct figure_window){.received = 24, .success = 0.5};
    all.trackers = trackers;
    all.tracker_count = 2;
    health_take(&all);
    assert_int_equal(trackers[0].health.alarms[HEALTH_SUCCESS].problem.level, LEVEL_UNKNOWN);
    assert_true(urgency_is_urgent(&all, &trackers[0], HEALTH_SUCCESS));
    assert_false(urgency_is_urgent(&all, &trackers[1], HEALTH_SUCCESS));
}
