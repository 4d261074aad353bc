#include <string.h>

#include "base/rfc3339.h"
#include "monitor/health/health.h"
#include "monitor/health/problems.h"
#include "monitor/notify/chat_message.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/report.h"
#include "support/feed_log.h"
#include "support/test.h"
#include "support/usual_settings.h"

/* Made-up trackers get an order each second, and the rules judge their lines each second. */

#define BEGIN_MS INT64_C(1795366800000) /* 17:00 */
#define UNTIL    "2026-11-22T18:00:00.000Z"
#define NOTE     "moving the database"

struct tracker {
    struct flow_summary *summary;
    int partition;
    int placed, handled;
    int per_second; /* so many orders it can handle */
    bool is_down, is_full, has_ended;
    int retrying;
    int64_t paused_ms;
};

static struct flow_summary *summary;
static struct tracker trackers[2];
static struct tracker *const a = &trackers[0], *const b = &trackers[1];
static struct figures figures;
static struct announcer announcer;
static struct strbuf chat, text;
static int64_t now_ms;
static const char *note; /* as in JSON */

static int tear_down(void **)
{
    figures_release(&figures);
    for (int i = 0; summary && i < summary->part_count; i++)
        flow_summary_free(summary->parts[i]);
    flow_summary_free(summary);
    summary = NULL;
    announcer_release(&announcer);
    strbuf_release(&chat);
    strbuf_release(&text);
    return 0;
}

static int set_up(void **)
{
    note = NOTE;
    return 0;
}

EACH_TEST(set_up, tear_down)

/* ---- what a tracker writes ---- */

static const char *time_of(int64_t ms)
{
    static struct rfc3339_text buffer;

    return rfc3339_text(&buffer, ms);
}

static void log_event(struct tracker *t, int event)
{
    feed_log(t->summary, now_ms, log_level_names[log_events[event].level],
             log_events[event].message, "{}");
}

static void log_metrics(struct tracker *t)
{
    int lag = t->placed - t->handled;
    LOCAL_STRBUF m = {0};

    strbuf_addf(&m,
                "{\"lag\":%d,\"partitions\":[{\"partition\":%d,\"offset\":%d,\"high_watermark\":%d,"
                "\"lag\":%d}],\"processor_in_flight\":0,\"processor_waiting\":%d,"
                "\"processor_unavailable\":%s",
                lag, t->partition, t->handled, t->placed, lag, lag, t->is_down ? "true" : "false");
    if (t->retrying)
        strbuf_addf(&m, ",\"deferred\":{\"records\":%d,\"orders\":%d,\"lasting\":%d,\"full\":%s}",
                    t->retrying, t->retrying, t->retrying, t->is_full ? "true" : "false");
    if (t->paused_ms)
        strbuf_addf(&m,
                    ",\"paused\":{\"since\":\"%s\",\"until\":\"" UNTIL "\",\"by\":\"anna\","
                    "\"note\":\"%s\"}",
                    time_of(t->paused_ms), note);
    strbuf_addc(&m, '}');
    feed_log(t->summary, now_ms, "INFO", log_events[EVENT_TRACKER_METRICS].message, m.data);
}

static void handle_order(struct tracker *t)
{
    int64_t made_ms = BEGIN_MS + INT64_C(1000) * (t->handled + 1);
    LOCAL_STRBUF json = {0};
    struct journal_line line;

    strbuf_addf(&json,
                "{\"timestamp\":\"%s\",\"event_type\":\"message.received\",\"kafka_topic\":"
                "\"orders\",\"kafka_partition\":%d,\"kafka_offset\":%d,\"deserialized\":true,"
                "\"outcome\":\"processed\",\"attempts\":1,\"latency_ms\":%d}",
                time_of(now_ms), t->partition, t->handled, (int)(now_ms - made_ms));
    t->handled++;
    assert_int_equal(journal_line_parse(&line, json.data, json.len), 0);
    flow_summary_event(t->summary, &line, &(struct place){.len = json.len}, now_ms);
}

static void work(struct tracker *t)
{
    t->placed++;
    if (t->has_ended)
        return;
    for (int i = 0; i < t->per_second && t->handled < t->placed; i++)
        if (!t->paused_ms && !t->is_down)
            handle_order(t);
    if (t->placed % 10 == 0)
        log_metrics(t);
}

/* ---- what the monitor makes of it ---- */

static void tell_chat(void)
{
    struct problems list = {0};
    struct chat_message message = {0};

    problems_take(&list, &figures);
    announcer_observe(&announcer, &list, &figures, now_ms);
    if (announcer_announce(&announcer)) {
        chat_message_of_news(&message, &announcer, &figures, (struct chat_sender){"host", ""});
        announcer_delivered(&announcer);
        strbuf_addf(&chat, "%s\n", message.title);
        ARRAY_EACH (line, &message.lines)
            strbuf_addf(&chat, "%s\n", line->text);
    }
    chat_message_release(&message);
    problems_release(&list);
}

/* Nobody looks in that time, which is much faster. */
static void skip_time(int seconds)
{
    for (int i = 0; i < seconds; i++) {
        now_ms += 1000;
        work(a);
        if (b->summary)
            work(b);
    }
}

/* Returns the worst verdict of that time. */
static enum level live(int seconds)
{
    enum level worst = LEVEL_OK;

    for (int i = 0; i < seconds; i++) {
        skip_time(1);
        figures_take(&figures, summary, &usual_settings, now_ms);
        health_take(&figures);
        tell_chat();
        worst = figures.health.level > worst ? figures.health.level : worst;
    }
    return worst;
}

static struct flow_summary *new_part(const char *name)
{
    struct flow_summary *part = flow_summary_new(10, 10);

    part->name = name;
    part->late_ms = summary->late_ms;
    flow_summary_join(summary, part);
    return part;
}

static void begin(int count)
{
    tear_down(NULL);
    now_ms = BEGIN_MS;
    announcer = (struct announcer){.hold_ms = 10000};
    summary = flow_summary_new(10, 10);
    summary->late_ms = usual_settings.latency_warn_ms;
    *a = *b = (struct tracker){0};
    for (int i = 0; i < count; i++) {
        struct tracker *t = &trackers[i];

        *t = (struct tracker){.partition = i, .per_second = 50};
        t->summary = count == 1 ? summary : new_part(i == 0 ? "a" : "b");
        log_event(t, EVENT_TRACKER_STARTED);
    }
    skip_time(124);
    assert_int_equal(live(1), LEVEL_OK);
}

static const struct alarm *finding(int rule)
{
    return &figures.health.alarms[rule];
}

static const char *printed(void (*report)(const struct figures *, struct strbuf *))
{
    strbuf_reset(&text);
    report(&figures, &text);
    return text.data;
}

static void assert_has(const char *whole, const char *part)
{
    if (!strstr(whole, part))
        fail_msg("'%s' lacks '%s'", whole, part);
}

/* ---- what happens ---- */

static void nothing(struct tracker *)
{
}

static void begin_pause(struct tracker *t)
{
    t->paused_ms = now_ms;
    log_event(t, EVENT_ACTIONS_READ);
    log_event(t, EVENT_TRACKER_PAUSED);
    log_metrics(t);
}

static void end_pause(struct tracker *t)
{
    t->paused_ms = 0;
    log_event(t, EVENT_TRACKER_RESUMED);
    log_metrics(t);
}

static void lose_handler(struct tracker *t)
{
    t->is_down = true;
    for (int partition = 0; partition < 3; partition++)
        log_event(t, EVENT_CIRCUIT_BREAKER_OPENED);
}

static void repair(struct tracker *t)
{
    t->is_down = t->is_full = false;
    t->retrying = 0;
    log_event(t, EVENT_CIRCUIT_BREAKER_CLOSED);
}

static void defer_orders(struct tracker *t)
{
    t->retrying = 20;
}

static void fill_memory(struct tracker *t)
{
    t->retrying = 20;
    t->is_full = true;
    log_event(t, EVENT_DEFERRED_FULL);
}

static void lose_kafka(struct tracker *t)
{
    log_event(t, EVENT_KAFKA_UNAVAILABLE);
}

static void fill_disk(struct tracker *t)
{
    log_event(t, EVENT_JOURNAL_BLOCKED);
}

static void fail_dead_letters(struct tracker *t)
{
    for (int i = 0; i < 3; i++)
        log_event(t, EVENT_DEAD_LETTER_REFUSED);
}

static void hang(struct tracker *t)
{
    t->has_ended = true;
}

static void stop(struct tracker *t)
{
    t->has_ended = true;
    log_event(t, EVENT_TRACKER_STOPPED);
}

static void stand_still(struct tracker *t)
{
    t->per_second = 0;
}

/* ---- the tests ---- */

TEST(a_pause_is_a_warning_whatever_the_handler_does_but_hides_no_other_outage)
{
    static const struct {
        const char *name;
        void (*before)(struct tracker *), (*during)(struct tracker *);
        enum level level; /* the worst one after the second event */
        int reason;
    } cases[] = {
        {"all is well", nothing, nothing, LEVEL_WARN, HEALTH_PROCESSOR},
        {"the handler was down", lose_handler, nothing, LEVEL_WARN, HEALTH_PROCESSOR},
        {"the handler goes down", nothing, lose_handler, LEVEL_WARN, HEALTH_PROCESSOR},
        {"orders were retrying", defer_orders, nothing, LEVEL_WARN, HEALTH_PROCESSOR},
        {"the memory was full", fill_memory, nothing, LEVEL_WARN, HEALTH_PROCESSOR},
        {"the memory fills", defer_orders, fill_memory, LEVEL_WARN, HEALTH_PROCESSOR},
        {"nothing was handled", stand_still, nothing, LEVEL_WARN, HEALTH_PROCESSOR},
        {"Kafka goes down", nothing, lose_kafka, LEVEL_CRIT, HEALTH_PROGRESS},
        {"the disk fills", nothing, fill_disk, LEVEL_CRIT, HEALTH_DISK},
        {"dead letters fail", nothing, fail_dead_letters, LEVEL_CRIT, HEALTH_ERRORS},
        {"the tracker stops", nothing, stop, LEVEL_CRIT, HEALTH_FRESHNESS},
        {"the tracker hangs", nothing, hang, LEVEL_CRIT, HEALTH_FRESHNESS},
    };

    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(*cases); i++) {
        int count = 1 + (int)(i % 2);
        enum level level;

        begin(count);
        cases[i / 2].before(a);
        skip_time(90);
        begin_pause(a);
        if (live(2) != LEVEL_WARN)
            fail_msg("%s, %d trackers: no warning at first", cases[i / 2].name, count);
        cases[i / 2].during(a);
        level = live(2);
        skip_time(100);
        level = level == LEVEL_CRIT ? level : live(1);
        if (level != cases[i / 2].level || figures.health.reason != cases[i / 2].reason)
            fail_msg("%s, %d trackers: %s, then %s", cases[i / 2].name, count, level_names[level],
                     printed(report_short_check));
    }
}

TEST(the_waiting_records_are_no_alarm_of_their_own)
{
    for (int count = 1; count <= 2; count++) {
        begin(count);
        stand_still(a);
        skip_time(300);
        a->per_second = 50; /* the flow is busy when it breaks off */
        skip_time(5);
        begin_pause(a);
        for (int second = 0; second < 80; second++) {
            live(1);
            assert_int_equal(finding(HEALTH_FRESHNESS)->problem.level, LEVEL_OK);
            assert_int_equal(finding(HEALTH_PROGRESS)->problem.level, LEVEL_OK);
        }
    }
}

TEST(what_was_wrong_before_the_pause_has_a_minute_to_end_after_it)
{
    static void (*const faults[])(struct tracker *) = {lose_handler, fill_memory, stand_still};

    for (size_t i = 0; i < 2 * sizeof(faults) / sizeof(*faults); i++) {
        begin(1 + (int)(i % 2));
        faults[i / 2](a);
        skip_time(90);
        assert_int_equal(live(1), LEVEL_CRIT);
        begin_pause(a);
        skip_time(100);
        end_pause(a);
        assert_in_range(live(59), LEVEL_OK, LEVEL_WARN);
        assert_int_equal(live(2), LEVEL_CRIT);
    }
}

TEST(the_backlog_of_a_pause_is_at_most_a_warning_even_while_it_does_not_shrink)
{
    begin(1);
    lose_handler(a);
    skip_time(60);
    begin_pause(a);
    skip_time(300);
    end_pause(a);
    assert_int_equal(live(30), LEVEL_WARN);
    repair(a);
    a->per_second = 1;
    assert_int_equal(live(40), LEVEL_WARN);
    skip_time(400); /* the orders that are handled now were made after the pause */
    assert_int_equal(live(10), LEVEL_WARN);
    assert_int_equal(finding(HEALTH_LATENCY)->problem.level, LEVEL_WARN);
    a->per_second = 50;
    assert_int_equal(live(30), LEVEL_WARN);
    assert_int_equal(live(70), LEVEL_OK);
}

TEST(the_pause_of_one_tracker_does_not_excuse_the_other_one)
{
    static void (*const faults[])(struct tracker *) = {lose_handler, fill_memory, stand_still,
                                                       stop};

    for (size_t i = 0; i < sizeof(faults) / sizeof(*faults); i++) {
        begin(2);
        begin_pause(a);
        faults[i](b);
        skip_time(90);
        assert_int_equal(live(1), LEVEL_CRIT);
        assert_string_equal(finding(figures.health.reason)->tracker->name, "b");
    }
}

TEST(the_pause_of_a_stopped_tracker_is_offered_for_resuming_only_if_no_other_runs)
{
    for (int count = 1; count <= 2; count++) {
        begin(count);
        begin_pause(a);
        stop(a);
        live(20);
        assert_int_equal(figures_any_pause(&figures) != NULL, count == 1);
    }
}

TEST(only_those_with_a_key_learn_the_name_and_the_note)
{
    for (int count = 1; count <= 2; count++) {
        begin(count);
        begin_pause(a);
        live(20);
        assert_has(printed(report_short_check), "paused by anna until 18:00: " NOTE);
        assert_has(printed(report_open_check), "WARN processor. ");
        assert_null(strstr(text.data, "anna"));
        assert_null(strstr(text.data, NOTE));

        openmetrics_write(&figures, METRICS_CLASSIC, &text);
        assert_has(text.data, "order_tracker_health{rule=\"processor\"} 1\n");
        assert_null(strstr(text.data, "anna"));
        assert_null(strstr(text.data, NOTE));
    }
}

TEST(name_and_note_are_left_out_behind_a_worse_alarm_too)
{
    begin(1);
    begin_pause(a);
    lose_kafka(a);
    live(1);
    assert_has(printed(report_open_check), ". WARN processor. ");
    assert_null(strstr(text.data, "anna"));
}

TEST(a_note_cannot_control_a_terminal_or_add_a_line_or_figures)
{
    note = "a\\u001b[2J\\nb | rate=9";
    begin(1);
    begin_pause(a);
    live(1);
    assert_null(strpbrk(finding(HEALTH_PROCESSOR)->text, "\033\n"));
    assert_has(printed(report_short_check), "b / rate=9");
}

TEST(a_pause_warns_of_retention)
{
    begin(1);
    begin_pause(a);
    log_event(a, EVENT_OFFSETS_EXPIRING);
    live(1);
    assert_has(printed(report_check), "Kafka will soon delete the oldest");
    assert_has(finding(HEALTH_PROCESSOR)->chat.remedy, "Kafka will soon delete the oldest");
}

TEST(the_chat_hears_of_each_pause_and_does_not_take_it_for_the_end_of_an_earlier_alarm)
{
    static void (*const before[])(struct tracker *) = {nothing, defer_orders, lose_handler};

    for (size_t i = 0; i < 2 * sizeof(before) / sizeof(*before); i++) {
        begin(1 + (int)(i % 2));
        before[i / 2](a);
        for (int pause = 0; pause < 2; pause++) {
            live(30);
            strbuf_reset(&chat);
            begin_pause(a);
            live(40);
            assert_has(strbuf_text(&chat), "paused by anna until 18:00 UTC");
            assert_has(chat.data, NOTE);
            assert_null(strstr(chat.data, "processed again"));
            assert_null(strstr(chat.data, "no longer retrying"));
            end_pause(a);
            live(30);
            assert_has(chat.data, "The pause is over");
        }
    }
}

TEST(the_metrics_that_answer_actions_do_not_shorten_the_interval)
{
    begin(1);
    defer_orders(a);
    stand_still(a);
    live(6);
    for (int i = 0; i < TRACKER_LOG_READINGS; i++) {
        log_event(a, EVENT_ACTIONS_READ);
        log_metrics(a);
    }
    assert_int_equal(live(5), LEVEL_WARN);
    assert_has(finding(HEALTH_PROCESSOR)->text, "20 orders are being retried");
}

TEST(the_metrics_at_a_start_do_not_make_a_standby_of_the_tracker)
{
    begin(1);
    stop(a);
    skip_time(100);
    log_event(a, EVENT_TRACKER_STARTED);
    log_event(a, EVENT_ACTIONS_READ);
    feed_log(summary, now_ms, "INFO", log_events[EVENT_TRACKER_METRICS].message,
             "{\"lag\":null,\"partitions\":[]}");
    live(1);
    assert_null(strstr(finding(HEALTH_FRESHNESS)->text, "Another tracker"));
}
