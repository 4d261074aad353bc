#include <stdio.h>
#include <string.h>

#include "monitor/health/held_back.h"
#include "monitor/health/health.h"
#include "monitor/report/report.h"
#include "monitor/screen/paint.h"
#include "monitor/screen/panel.h"
#include "support/feed_log.h"
#include "support/stored_journal.h"
#include "support/test.h"
#include "support/usual_settings.h"

#define NOW INT64_C(1795367071402) /* 2026-11-22T17:04:31.402Z */

struct fixture {
    struct flow_summary *d;
    struct figures_settings settings;
    struct figures figures;
    struct strbuf out;
};

static struct stored_journal stored;

static int set_up(void **state)
{
    static struct fixture f;

    f = (struct fixture){.d = flow_summary_new(10, 10), .settings = usual_settings};
    f.d->events_reader = (struct reader){
        .path = "tracker.events", .state = READER_OPEN, .was_at_end = true, .writer = WRITER_THERE};
    f.d->log_reader = (struct reader){.path = "tracker.log", .state = READER_OPEN};
    *state = &f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    figures_release(&f->figures);
    strbuf_release(&f->out);
    stored_journal_close(&stored);
    flow_summary_free(f->d);
    return 0;
}

static void start(struct flow_summary *d, const char *topic, const char *processor)
{
    feed_log(d, NOW - 20000, "INFO", "tracker started",
             format_text("{\"topic\":\"%s\",\"processor\":\"%s\"}", topic, processor).text);
}

/* The tracker has one of so many partitions, and has read all of it. */
static void metrics(struct flow_summary *d, int partition, int partitions, int end)
{
    char json[300];

    snprintf(json, sizeof(json),
             "{\"lag\":0,\"processor_in_flight\":0,\"topic_partitions\":%d,\"partitions\":[{"
             "\"partition\":%d,\"offset\":%d,\"high_watermark\":%d,\"lag\":0}]}",
             partitions, partition, end, end);
    feed_log(d, NOW - 5000, "INFO", "periodic metrics", json);
}

static void record(struct flow_summary *d, const char *time, const char *topic)
{
    struct journal_line line;
    char text[400];
    int len = snprintf(text, sizeof(text),
                       "{\"timestamp\":\"2026-11-22T%s.000Z\",\"event_type\":\"message.received\","
                       "\"kafka_topic\":\"%s\",\"kafka_partition\":0,\"kafka_offset\":0,"
                       "\"deserialized\":true,\"outcome\":\"processed\",\"order_id\":\"1\","
                       "\"order_status\":\"paid\"}\n",
                       time, topic);

    assert_int_equal(journal_line_parse(&line, text, (size_t)len - 1), 0);
    if (stored.store)
        stored_journal_add(&stored, text);
    flow_summary_event(d, &line, &(struct place){.tracker = d->number}, NOW);
}

/* Returns the names of the notes, each followed by a blank. */
static const char *take(struct fixture *f)
{
    const struct notes *notes = &f->figures.health.notes;

    figures_take(&f->figures, f->d, &f->settings, NOW);
    health_take(&f->figures);
    strbuf_reset(&f->out);
    for (int i = 0; i < notes->count; i++)
        strbuf_addf(&f->out, "%s ", note_rules[notes->items[i].problem.kind].name);
    return strbuf_text(&f->out);
}

static const char *report(struct fixture *f,
                          void (*write)(const struct figures *f, struct strbuf *out))
{
    strbuf_reset(&f->out);
    write(&f->figures, &f->out);
    return strbuf_text(&f->out);
}

static void text_of(const struct figures *f, struct strbuf *out)
{
    report_text(f, 0, out);
}

static void screen_of(const struct figures *f, struct strbuf *out)
{
    struct verdict verdict = {0};
    struct screen s = {0};
    struct ui ui;

    ui_init(&ui);
    screen_init(&s, 100, 30, true);
    paint(&s, &(struct view){.figures = f, .tiles = f, .ui = &ui, .verdict = &verdict});
    screen_text(&s, out);
    screen_release(&s);
    ui_release(&ui);
}

EACH_TEST(set_up, tear_down)

TEST(a_note_is_in_each_report_and_leaves_the_level_as_it_is)
{
    static const char text[] = "The topic shop-ordres has never had a record; check kafka.topic";
    struct fixture *f = *state;

    start(f->d, "shop-ordres", "http");
    metrics(f->d, 0, 1, 0);
    assert_string_equal(take(f), "empty_topic ");
    assert_int_equal(f->figures.health.level, LEVEL_OK);
    assert_non_null(strstr(report(f, report_check), text));
    assert_non_null(strstr(report(f, text_of), text));
    assert_non_null(strstr(report(f, screen_of), text));
    assert_non_null(strstr(report(f, report_json), "kafka.topic\",\"is_doubt\":true}]"));
}

TEST(a_topic_is_not_called_empty_without_evidence)
{
    struct fixture *f = *state;

    metrics(f->d, 0, 1, 0);
    feed_log(f->d, NOW - 4000, "INFO", "tracker started", "{\"topic\":\"shop\"}");
    assert_string_equal(take(f), ""); /* those metrics are of the run before */
    start(f->d, "shop", "http");
    metrics(f->d, 0, 1, 7); /* retention has deleted its records */
    assert_string_equal(take(f), "");
    metrics(f->d, 0, 2, 0); /* a tracker elsewhere has the other partition */
    assert_string_equal(take(f), "");
    metrics(f->d, 0, 1, 0);
    record(f->d, "17:04:30", "shop");
    assert_string_equal(take(f), "");
}

TEST(several_trackers_know_together_that_their_topic_is_empty)
{
    struct fixture *f = *state;
    struct flow_summary *parts[2];

    for (int i = 0; i < 2; i++) {
        parts[i] = flow_summary_new(10, 10);
        parts[i]->name = "tracker";
        flow_summary_join(f->d, parts[i]);
        start(parts[i], "shop", "http");
        metrics(parts[i], i, 2, 0);
    }
    assert_string_equal(take(f), "empty_topic ");
    metrics(parts[1], 1, 2, 3);
    assert_string_equal(take(f), "");
    flow_summary_free(parts[0]);
    flow_summary_free(parts[1]);
}

/* The monitor reads the log before the journal. */
TEST(another_topic_than_that_of_the_journal_warns_until_its_first_record)
{
    struct fixture *f = *state;

    start(f->d, "shop-ordres", "http");
    metrics(f->d, 0, 1, 4);
    record(f->d, "16:00:00", "shop-orders");
    take(f);
    assert_int_equal(f->figures.health.alarms[HEALTH_SETUP].problem.level, LEVEL_WARN);
    assert_non_null(strstr(report(f, report_check), "reads the topic shop-ordres, but the orders "
                                                    "in its journal came from shop-orders"));
    assert_string_equal(f->d->topic, "shop-ordres");
    record(f->d, "17:04:30", "shop-ordres");
    take(f);
    assert_int_not_equal(f->figures.health.alarms[HEALTH_SETUP].problem.level, LEVEL_WARN);
}

TEST(a_topic_in_the_settings_that_no_tracker_reads_is_named_unless_it_is_the_default)
{
    struct fixture *f = *state;

    start(f->d, "shop", "http");
    assert_string_equal(take(f), "");
    f->settings.is_topic_set = true;
    assert_string_equal(take(f), "unread_topic ");
    f->settings.topic = "shop";
    assert_string_equal(take(f), "");
}

TEST(a_simulation_and_a_misspelt_status_are_noted)
{
    struct fixture *f = *state;

    stored_journal_open(&stored, &(struct store_options){.waits.overdue_after = "payed 2h"});
    start(f->d, "shop", "simulate");
    record(f->d, "17:04:30", "shop");
    f->d->answers = stored_journal_take(&stored, NOW);
    assert_string_equal(take(f), "unknown_status simulated ");
}

TEST(lines_that_were_not_read_are_noted_unless_a_tracker_is_writing_them)
{
    struct fixture *f = *state;

    f->d->events_reader.unfinished = 20;
    assert_string_equal(take(f), "");
    f->d->events_reader.writer = WRITER_UNKNOWN;
    assert_string_equal(take(f), "unread_lines ");
    f->d->events_reader.unfinished = 0;
    f->d->events_reader.oversized = 1;
    assert_string_equal(take(f), "unread_lines ");
}

TEST(the_check_accounts_for_each_rule_that_has_not_passed)
{
    static const char line[] =
        "OK 8 of 11 rules passed; not judged: success (too few records so far: 1), latency (too "
        "few orders so far), overdue (unknown, as these journals lack 2 of 3 partitions) |";
    struct fixture *f = *state;

    stored_journal_open(&stored, &(struct store_options){.waits.overdue_after = "2h"});
    start(f->d, "shop", "http");
    metrics(f->d, 0, 3, 1);
    record(f->d, "17:04:30", "shop");
    f->d->answers = stored_journal_take(&stored, NOW);
    strcpy(store_answers(stored.store)->orders.lacks, "2 of 3 partitions");
    take(f);
    report(f, report_check);
    strbuf_cut(&f->out, strcspn(f->out.data, "|") + 1);
    assert_string_equal(f->out.data, line);
}

/* The tracker has handled a record, and 200 more have been behind a transaction for so long. */
static void hold_back(struct fixture *f, int64_t age_ms)
{
    start(f->d, "orders", "command");
    record(f->d, "16:40:00", "orders");
    for (int64_t ago_ms = 15000; ago_ms >= 0; ago_ms -= 2500) {
        LOCAL_STRBUF json = {0};

        strbuf_addf(&json,
                    "{\"lag\":200,\"partitions\":[{\"partition\":3,\"offset\":1,"
                    "\"high_watermark\":201,\"lag\":200}],\"open_transaction\":{\"topic\":"
                    "\"orders\",\"partition\":3,\"age_ms\":%d,\"partitions\":1,\"records\":200}}",
                    (int)(age_ms - ago_ms));
        feed_log(f->d, NOW - ago_ms, "INFO", "periodic metrics", json.data);
    }
}

TEST(a_partition_that_cannot_be_read_is_an_alarm_although_no_lag_shows_it)
{
    static const char *const cases[][2] = {
        {"{\"lag\":0}", NULL},
        {"{\"lag\":0,\"stalled_ms\":44000,\"stalled_partition\":3}", NULL},
        {"{\"lag\":0,\"stalled_ms\":45000,\"stalled_partition\":3}", "unable to read partition 3"},
        {"{\"lag\":null,\"stalled_ms\":60000,\"stalled_partition\":null}", "its new partitions"},
        {"{\"lag\":0}", NULL},
    };
    struct fixture *f = *state;

    start(f->d, "orders", "command");
    record(f->d, "16:40:00", "orders");
    for (int64_t i = 0; i < 5; i++) {
        feed_log(f->d, NOW - 4000 + 1000 * i, "INFO", "periodic metrics", cases[i][0]);
        take(f);
        assert_int_equal(f->figures.health.level, cases[i][1] ? LEVEL_WARN : LEVEL_OK);
        if (cases[i][1])
            assert_non_null(strstr(report(f, report_short_check), cases[i][1]));
    }
}

TEST(a_transaction_of_less_than_a_minute_is_nothing)
{
    struct fixture *f = *state;

    hold_back(f, 59000);
    assert_string_equal(take(f), "");
    assert_int_equal(f->figures.health.level, LEVEL_OK);
    assert_int_equal(f->figures.health.stale_since_ms, 0);
}

TEST(a_transaction_of_minutes_is_a_note_and_what_waits_behind_it_is_no_alarm)
{
    struct fixture *f = *state;

    hold_back(f, 14 * MINUTE_MS);
    assert_string_equal(take(f), "open_transaction ");
    assert_int_equal(f->figures.health.level, LEVEL_OK);
    assert_int_equal(f->figures.health.stale_since_ms, NOW - 14 * MINUTE_MS);
    assert_non_null(
        strstr(report(f, report_short_check), "Note: An open transaction in orders/3 "));
}

TEST(a_transaction_of_15_minutes_is_an_alarm_until_the_tracker_starts_again)
{
    struct fixture *f = *state;

    hold_back(f, 15 * MINUTE_MS);
    assert_string_equal(take(f), "");
    assert_non_null(
        strstr(report(f, report_check), "WARN progress An open transaction in orders/3"));
    feed_log(f->d, NOW + 1, "INFO", "tracker started", "{}");
    take(f);
    assert_null(strstr(report(f, report_check), "transaction"));
}

TEST(the_answers_name_even_a_short_transaction_behind_which_the_tracker_has_stopped)
{
    struct fixture *f = *state;
    LOCAL_STRBUF doubt = {0};

    hold_back(f, 5000);
    take(f);
    held_back_add_doubt(&f->figures, &doubt);
    assert_int_equal(doubt.len, 0);
    feed_log(f->d, NOW, "INFO", "tracker stopped", "{}");
    assert_null(strstr(take(f), "open_transaction"));
    held_back_add_doubt(&f->figures, &doubt);
    assert_non_null(strstr(strbuf_text(&doubt), "An open transaction in orders/3 "));
}

static void count_commits(struct flow_summary *d, int nearly_full, int full)
{
    feed_log(d, NOW - 4000, "INFO", log_events[EVENT_DEFERRED_COMMITS].message,
             format_text("{\"nearly_full\":%d,\"full\":%d}", nearly_full, full).text);
}

TEST(a_commit_that_is_short_of_room_is_noted_until_it_has_room_again)
{
    struct fixture *f = *state;

    start(f->d, "shop", "http");
    metrics(f->d, 0, 1, 5);
    count_commits(f->d, 2, 0);
    assert_string_equal(take(f), "commit_room ");
    assert_non_null(
        strstr(report(f, report_check), "nearly fill the commit metadata of 2 partitions"));
    count_commits(f->d, 1, 1);
    assert_string_equal(take(f), "commit_room ");
    assert_non_null(
        strstr(report(f, report_check), "records fill the commit metadata of 1 partition,"));
    count_commits(f->d, 0, 0);
    assert_string_equal(take(f), "");
}

TEST(the_note_about_a_full_commit_ends_with_the_run_of_its_tracker)
{
    struct fixture *f = *state;

    start(f->d, "shop", "http");
    metrics(f->d, 0, 1, 5);
    count_commits(f->d, 0, 1);
    feed_log(f->d, NOW - 3000, "INFO", "tracker stopped", "{}");
    assert_string_equal(take(f), "");
    start(f->d, "shop", "http");
    metrics(f->d, 0, 1, 5);
    assert_string_equal(take(f), "");
}
