#include <errno.h>
#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/strbuf.h"
#include "monitor/health/figures.h"
#include "monitor/health/health.h"
#include "monitor/report/openmetrics.h"
#include "record/lines/journal_line_write.h"
#include "support/facts.h"
#include "support/feed_log.h"
#include "support/stored_journal.h"
#include "support/test.h"
#include "support/usual_settings.h"
#include "text/format.h"

#define NOW INT64_C(1795367071402) /* 2026-11-22T17:04:31.402Z */

static struct stored_journal stored; /* has the lines that the activity has been fed */

static int set_up(void **state)
{
    struct flow_summary *d = *state = flow_summary_new(100, 20);

    stored_journal_open(&stored, NULL);
    d->answers = store_answers(stored.store);
    return 0;
}

static int tear_down(void **state)
{
    flow_summary_free(*state);
    stored_journal_close(&stored);
    return 0;
}

/* A record as the tracker journals it. */
static struct record_line message(int32_t partition, int64_t offset, int64_t at_ms)
{
    static const char order[] =
        "{\"status\":\"pending\",\"customer_info\":{\"customer_id\":\"client07\"},"
        "\"total\":5.5,\"currency\":\"EUR\"}";

    static struct order_facts facts;
    struct record_line r = {
        .timestamp_ms = at_ms,
        .message.topic = "orders",
        .message.partition = partition,
        .message.offset = offset,
        .message.value = order,
        .message.value_len = sizeof(order) - 1,
        .message.timestamp_ms = at_ms - 10,
        .outcome = RECORD_PROCESSED,
        .attempts = 1,
        .latency_ms = 12,
        .with_raw = true,
        .with_order = true,
    };

    decode_line(&r, &facts, "8f3a0000-0000-0000-0000-0000000000c1");
    return r;
}

/* Such records are duplicates, so a success repairs the refusals before it. */
static struct record_line copy_of_event(int64_t offset, int64_t at_ms)
{
    static struct order_facts facts;
    struct record_line r = message(0, offset, at_ms);

    facts = *r.order;
    facts.marks.id = 2;
    r.order = &facts;
    return r;
}

static struct record_line failure(int32_t partition, int64_t offset, int64_t at_ms,
                                  const char *error)
{
    static const struct order_facts none = {.time_ms = -1};
    struct record_line r = message(partition, offset, at_ms);

    r.order = &none;
    r.error = error;
    r.outcome = RECORD_DEAD_LETTERED;
    r.reason = RECORD_DESERIALIZE;
    r.dlq_topic = "orders-dlq";
    return r;
}

/* The row with this number, counted from 1. */
static const struct row *event_row(const struct flow_summary *d, uint64_t number)
{
    const struct row *row = NULL;
    size_t at = 0;

    for (uint64_t i = d->events.total; number && i >= number; i--)
        row = recent_lines_next(d, false, &at);
    return row;
}

static void feed_text(struct flow_summary *d, const char *text, size_t len)
{
    struct journal_line line;
    struct place place = {.tracker = d->number, .len = len};

    assert_int_equal(journal_line_parse(&line, text, len), 0);
    flow_summary_event(d, &line, &place, NOW);
    if (d->answers)
        stored_journal_add_line(&stored, text, len);
}

static void feed(struct flow_summary *d, struct record_line r)
{
    struct strbuf line = {0};

    journal_line_write(&r, &line);
    feed_text(d, line.data, line.len - 1);
    strbuf_release(&line);
}

static struct figures take(const struct flow_summary *d)
{
    struct figures f = {0};

    if (d->answers)
        stored_journal_take(&stored, NOW);
    figures_take(&f, d, &usual_settings, NOW);
    health_take(&f);
    free(f.partitions);
    f.partitions = NULL;
    return f;
}

EACH_TEST(set_up, tear_down)

TEST(a_late_line_has_a_latency_only_if_its_record_was_never_retried)
{
    struct record_line r = message(0, 0, NOW - 5000);

    r.is_late = true;
    feed(*state, r);
    assert_int_equal(take(*state).latency.count, 0);
    r.message.offset++;
    r.pending = PENDING_UNKNOWN;
    feed(*state, r);
    assert_int_equal(take(*state).latency.count, 1);
}

TEST(a_deferred_line_of_a_watcher_is_retrying_unless_it_is_pending)
{
    struct flow_summary *d = *state;
    struct record_line r = message(0, 0, NOW - 5000);

    r.processor = "watch";
    r.watched_group = "shop";
    for (uint64_t row = 1; row <= 2; row++, r.message.offset++) {
        LOCAL_STRBUF line = {0};

        r.pending = row == 1 ? PENDING_UNKNOWN : PENDING_NOT;
        journal_line_write_deferred(&r, NOW - 6000, -1, &line);
        feed_text(d, line.data, line.len - 1);
        assert_string_equal(event_row(d, row)->text, r.pending ? "waiting" : "retrying");
        assert_int_equal(d->retrying_ms, r.pending ? 0 : r.timestamp_ms);
    }
}

/* An hour after they were made. With a handler, their lines have the time of the first record. */
TEST(orders_that_are_sent_again_raise_no_alarm)
{
    for (int i = 0; i < 40; i++) {
        struct record_line r = message(0, i, NOW - 5000 + i);

        r.latency_ms = 3600000;
        r.processor = i % 2 ? "command" : NULL;
        r.first_timestamp_ms = i % 4 == 1 ? r.timestamp_ms - r.latency_ms : 0;
        feed(*state, r);
    }
    assert_int_equal(take(*state).latency.count, 0);
    assert_int_equal(take(*state).health.alarms[HEALTH_LATENCY].problem.level, LEVEL_UNKNOWN);
}

/* A minute of orders that waited, until 10 minutes ago, and some that did not. */
static void feed_delay(struct flow_summary *d)
{
    d->late_ms = 1000;
    for (int i = 0; i < 65; i++) {
        struct record_line r = message(0, i, NOW - 600000 + i);

        r.latency_ms = i < 60 ? 60000 - i * 1000 : 10;
        r.message.timestamp_ms = r.timestamp_ms - r.latency_ms;
        feed(d, r);
    }
}

#define CAUGHT_UP "the tracker has caught up"

TEST(what_kept_orders_waiting_is_named_after_it)
{
    static const struct {
        const char *begin, *end, *text;
        int64_t lasted_ms;
    } cases[] = {
        {"Kafka is unavailable, retrying", "Kafka is available again", "Kafka was unavailable",
         60000},
        {"the handler is unavailable, orders are waiting", "the handler is available again",
         "The handler was unavailable", 60000},
        {"journal cannot be written, processing is paused", "journal can be written again",
         "The journal could not be written", 60000},
        {"periodic metrics", "tracker started", "The tracker did not run", 60000},
        {"Kafka is unavailable, retrying", "Kafka is available again", "Orders were delayed", 9999},
        {"periodic metrics", "periodic metrics", "Orders were delayed", 60000},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(100, 10);
        struct figures f;
        char text[200];

        feed_log(d, NOW - 3600000, "INFO", "tracker started", "{}");
        feed_log(d, NOW - 600000 - cases[i].lasted_ms, "ERROR", cases[i].begin, "{}");
        if (strcmp(cases[i].end, "tracker started") == 0)
            feed_log(d, NOW - 600001, "INFO", "journal opened", "{}");
        feed_log(d, NOW - 600000, "INFO", cases[i].end, "{}");
        feed_delay(d);
        f = take(d);
        snprintf(text, sizeof(text), "%s from 16:53 to 16:54: %s" CAUGHT_UP, cases[i].text,
                 strstr(cases[i].text, "delayed") ? "" : "orders were delayed afterwards, but ");
        assert_string_equal(f.health.alarms[HEALTH_LATENCY].text, text);
        assert_int_equal(f.health.alarms[HEALTH_LATENCY].problem.level, LEVEL_OK);
        assert_string_equal(notes_find(&f.health.notes, NOTE_PAST_DELAY)->text, text);
        flow_summary_free(d);
    }
}

TEST(outages_with_good_times_between_them_are_not_called_one)
{
    for (int gap_ms = 2000; gap_ms <= 40000; gap_ms += 38000) {
        struct flow_summary *d = flow_summary_new(100, 10);
        struct figures f;

        feed_log(d, NOW - 3600000, "INFO", "tracker started", "{}");
        feed_log(d, NOW - 700000, "ERROR", "Kafka is unavailable, retrying", "{}");
        feed_log(d, NOW - 630000 - gap_ms, "INFO", "Kafka is available again", "{}");
        feed_log(d, NOW - 630000, "ERROR", "Kafka is unavailable, retrying", "{}");
        feed_log(d, NOW - 600000, "INFO", "Kafka is available again", "{}");
        feed_delay(d);
        f = take(d);
        assert_non_null(strstr(f.health.alarms[HEALTH_LATENCY].text,
                               gap_ms > 2000 ? "unavailable at times from" : "unavailable from"));
        flow_summary_free(d);
    }
}

/* An order each second for half an hour, up to now. `latency_at` gets the seconds until now. */
static const char *judge_flow(struct flow_summary *d, int64_t (*latency_at)(int ago_s))
{
    static struct figures f;

    d->late_ms = 1000;
    for (int ago_s = 1800; ago_s > 0; ago_s--) {
        for (int i = 0; i < 3; i++) {
            struct record_line r = message(0, 3 * (1800 - ago_s) + i, NOW - ago_s * 1000);

            r.latency_ms = i == 0 ? latency_at(ago_s) : 10;
            r.message.timestamp_ms = r.timestamp_ms - r.latency_ms;
            feed(d, r);
        }
    }
    feed_log(d, NOW - 30000, "INFO", "periodic metrics", "{\"lag\":0}");
    f = take(d);
    return f.health.alarms[HEALTH_LATENCY].text;
}

static int64_t one_late_order_before(int ago_s)
{
    return ago_s == 900 || ago_s <= 300 ? 3000 : 10;
}

static int64_t a_late_order_each_minute(int ago_s)
{
    return ago_s % 60 == 0 || ago_s <= 300 ? 3000 : 10;
}

static int64_t another_slowdown_before(int ago_s)
{
    return (ago_s <= 900 && ago_s > 700) || ago_s <= 300 ? 3000 : 10;
}

TEST(a_slowdown_does_not_begin_with_earlier_late_orders)
{
    int64_t (*const flows[])(int) = {one_late_order_before, a_late_order_each_minute,
                                     another_slowdown_before};

    for (size_t i = 0; i < sizeof(flows) / sizeof(flows[0]); i++) {
        struct flow_summary *d = flow_summary_new(100, 10);
        const char *text = judge_flow(d, flows[i]);

        if (!strstr(text, "Orders are delayed since 16:59"))
            fail_msg("flow %zu: %s", i, text);
        flow_summary_free(d);
    }
}

static int64_t a_slowdown_between_late_orders(int ago_s)
{
    return ago_s == 1200 || (ago_s <= 600 && ago_s > 480) || ago_s == 200 ? 3000 : 10;
}

TEST(a_slowdown_that_is_over_has_its_own_times)
{
    assert_string_equal(judge_flow(*state, a_slowdown_between_late_orders),
                        "Orders were delayed from 16:54 to 16:56: " CAUGHT_UP);
}

/* The log is on the full disk, too. */
TEST(a_count_of_waiting_orders_that_is_out_of_date_is_a_minimum)
{
    struct flow_summary *d = *state;

    d->events_reader.writer = WRITER_THERE;
    feed_log(d, NOW - 45000, "ERROR", "journal cannot be written, processing is paused", "{}");
    feed_log(d, NOW - 40000, "INFO", "periodic metrics", "{\"lag\":7}");
    feed_log(d, NOW - 30000, "INFO", "periodic metrics", "{\"lag\":7}");
    assert_non_null(strstr(take(d).health.alarms[HEALTH_DISK].text, ", at least 7 records wait"));
    feed_log(d, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":47}");
    assert_non_null(strstr(take(d).health.alarms[HEALTH_DISK].text, ", 47 records wait"));
}

TEST(orders_from_before_the_first_start_were_not_delayed)
{
    feed_log(*state, NOW - 600000, "INFO", "tracker started", "{}");
    feed_delay(*state);
    assert_int_equal(take(*state).health.alarms[HEALTH_LATENCY].problem.level, LEVEL_UNKNOWN);
}

TEST(a_tracker_without_partitions_says_who_has_them)
{
    feed(*state, message(0, 1, NOW - 120000));
    feed_log(*state, NOW - 200000, "INFO", "tracker started", "{\"group\":\"shop\"}");
    feed_log(*state, NOW - 119000, "INFO", "partitions revoked", "{}");
    feed_log(*state, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":null,\"partitions\":[],\"topic_partitions\":1}");
    assert_string_equal(
        take(*state).health.alarms[HEALTH_FRESHNESS].text,
        "Another tracker of the group has taken over all orders since 17:02; if it should not run, "
        "end it");
    assert_int_equal(take(*state).health.stale_since_ms, NOW - 119000);
}

TEST(a_tracker_that_never_had_a_partition_stands_by)
{
    static const struct {
        int64_t age_ms;
        enum level level;
        const char *text;
    } cases[] = {
        {60000, LEVEL_WARN,
         "Another tracker of the group has taken over all orders since 17:03: order-tracker on "
         "10.0.0.5; if it should not run, end it"},
        {1200000, LEVEL_OK,
         "stands by: another tracker of the group gets all orders; also in the group: "
         "order-tracker on 10.0.0.5"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(100, 10);
        struct figures f;

        feed_log(d, NOW - cases[i].age_ms, "INFO", "tracker started", "{\"group\":\"shop\"}");
        feed_log(d, NOW - 2000, "INFO", "other members of the group have changed",
                 "{\"others\":\"order-tracker on 10.0.0.5\"}");
        feed_log(d, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":null,\"partitions\":[]}");
        f = take(d);
        assert_string_equal(f.health.alarms[HEALTH_FRESHNESS].text, cases[i].text);
        assert_int_equal(f.health.level, cases[i].level);
        assert_int_equal(f.health.stale_since_ms, NOW - cases[i].age_ms);
        flow_summary_free(d);
    }
}

/* Only the tracker that has partition 0, or none, asks who is in the group. */
TEST(the_other_members_are_named_until_the_partitions_of_the_tracker_change)
{
    static const struct {
        const char *message, *metadata;
        bool is_change;
    } cases[] = {
        {"partition assigned", "{}", true},
        {"partition assigned", "{\"repeated\":3}", false}, /* since before that */
        {"partitions revoked", "{}", true},
        {"the tracker lost its partitions, uncommitted records will be read again", "{}", true},
        {"periodic metrics", "{}", false},
        {"tracker started", "{}", true},
    };
    struct flow_summary *d = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        feed_log(d, NOW, "INFO", "other members of the group have changed", "{\"others\":\"a\"}");
        assert_string_equal(d->log.others, "a");
        feed_log(d, NOW, "INFO", cases[i].message, cases[i].metadata);
        assert_string_equal(d->log.others, cases[i].is_change ? "" : "a");
    }
}

/* Orders may have come since its last metrics. */
TEST(whether_orders_wait_is_unknown_after_a_crash)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 1, NOW - 20000));
    feed_log(d, NOW - 19000, "INFO", "periodic metrics",
             "{\"lag\":0,\"partitions\":[{\"partition\":0,\"offset\":2,\"lag\":0}]}");
    assert_int_equal(take(d).lag.messages, 0);
    d->events_reader.writer = WRITER_GONE;
    d->events_reader.writer_gone_ms = 10000;
    assert_int_equal(take(d).state, FLOW_GONE);
    assert_int_equal(take(d).lag.messages, -1);
}

TEST(a_journal_that_cannot_be_written_is_why_orders_wait)
{
    feed_log_error(*state, NOW - 120000, "ERROR", "journal cannot be written, processing is paused",
                   "write a: No space left on device", "{\"remedy\":\"make room\"}");
    feed_log(*state, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":5331,\"partitions\":[{\"partition\":0,\"offset\":1,\"lag\":5331}]}");
    assert_string_equal(
        take(*state).health.alarms[HEALTH_DISK].text,
        "No order can be handled since 17:02, 5 331 records wait: write a: No space left on "
        "device; make room; stopping the tracker now would repeat orders");
}

TEST(nothing_read_means_nothing_known)
{
    struct figures f = take(*state);

    assert_int_equal(f.state, FLOW_WAITING);
    assert_int_equal(f.health.level, LEVEL_UNKNOWN);
    assert_true(isnan(f.rate_10s));
    assert_true(isnan(f.minute.success));
    assert_true(isnan(f.total.success));
    assert_int_equal(f.total.received, -1);
    assert_int_equal(f.minute.failed, -1);
    assert_int_equal(f.minute.dlq, -1);
    assert_int_equal(f.minute.retried, -1);
    assert_int_equal(f.lag.messages, -1);
    assert_int_equal(f.peak, -1);
    assert_int_equal(f.latency.p50, -1);
    assert_int_equal(f.event_age_ms, -1);
}

TEST(rates_count_complete_seconds_by_the_lines_own_times)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(0, 0, NOW - 500 * 1000)); /* long ago: all windows have passed since */
    for (int i = 1; i <= 100; i++)
        feed(d, message(0, i, NOW - 5402)); /* 17:04:26.000 */
    for (int i = 101; i <= 150; i++)
        feed(d, message(0, i, NOW - 100)); /* in the current second, which does not count yet */
    f = take(d);
    assert_true(f.rate_10s == 10.0);
    assert_true(fabs(f.rate_60s - 100 / 60.0) < 1e-9);
    assert_int_equal(f.peak, 100);
    assert_int_equal(f.total.received, 151);
}

TEST(a_short_observation_is_divided_by_its_own_length)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(0, 0, NOW - 100));
    f = take(d);
    assert_true(isnan(f.rate_10s)); /* no complete second yet */
    for (int i = 1; i <= 30; i++)
        feed(d, message(0, i, NOW - 3000));
    f = take(d);
    assert_true(f.rate_10s == 10.0);
}

TEST(success_is_cut_and_not_rounded)
{
    struct flow_summary *d = *state;
    struct figures f;

    for (int i = 0; i < 999; i++)
        feed(d, message(0, i, NOW - 5000));
    feed(d, failure(0, 999, NOW - 5000, "unexpected end at byte 17"));
    f = take(d);
    assert_true(fabs(f.minute.success - 0.999) < 1e-12);
    assert_int_equal(f.minute.failed, 1);
    assert_int_equal(f.total.failed, 1);
    assert_int_equal(f.ok, 999);
    assert_int_equal(f.minute.dlq, 1);
    assert_int_equal(f.latency.count, 999); /* an undecodable record has no creation time */
}

TEST(a_message_that_was_processed_after_retries_has_not_failed)
{
    struct flow_summary *d = *state;
    struct record_line r = message(0, 0, NOW - 5000);
    struct figures f;

    r.attempts = 3;
    r.error = "timed out once";
    feed(d, r);
    f = take(d);
    assert_int_equal(f.total.failed, 0);
    assert_int_equal(f.minute.retried, 2);
}

TEST(orders_are_simulated_until_a_processor_has_one)
{
    struct flow_summary *d = *state;
    struct record_line r = message(0, 0, NOW);

    feed(d, r);
    assert_true(take(d).is_simulated);
    feed(d, failure(0, 1, NOW, "no order"));
    r = message(0, 2, NOW);
    r.processor = "command";
    feed(d, r);
    assert_false(take(d).is_simulated);
    feed(d, failure(0, 3, NOW, "no order")); /* no processor gets an invalid order */
    assert_false(take(d).is_simulated);
}

TEST(the_last_start_says_whether_orders_are_simulated)
{
    struct flow_summary *d = *state;

    feed_log(d, NOW - 5000, "INFO", "tracker started", "{\"processor\":\"command\"}");
    feed(d, message(0, 0, NOW - 6000));
    assert_false(take(d).is_simulated);
    feed_log(d, NOW - 4000, "INFO", "tracker started", "{\"processor\":\"simulate\"}");
    assert_true(take(d).is_simulated);
}

TEST(the_last_records_are_those_of_a_day_at_most)
{
    struct flow_summary *d = *state;

    for (int i = 0; i < 60; i++) {
        bool is_old = i < 30;
        struct record_line r = message(0, i, NOW - (is_old ? 25 : 1) * INT64_C(3600000));

        r.latency_ms = is_old ? 90000 : i;
        feed(d, is_old ? failure(0, i, r.timestamp_ms, "no order") : r);
    }
    assert_int_equal(take(d).last_count, 30);
    assert_true(take(d).success_last == 1);
    assert_int_equal(take(d).latency_last, 58);
}

TEST(the_last_latency_is_that_of_orders_since_the_last_start)
{
    struct flow_summary *d = *state;

    feed_log(d, NOW - 5000, "INFO", "tracker started", "{}");
    for (int i = 0; i < 60; i++) {
        struct record_line r = message(0, i, NOW - 4000);

        r.latency_ms = i < 30 ? 90000 : 7;
        feed(d, r);
    }
    assert_int_equal(take(d).latency_last, 7);
}

TEST(lines_of_a_writer_without_outcomes_fail_by_flag_or_error)
{
    static const char *const lines[] = {
        "{\"timestamp\":\"2026-11-22T17:04:20Z\",\"event_type\":\"message.received\","
        "\"kafka_partition\":0,\"kafka_offset\":1,\"deserialized\":true}",
        "{\"timestamp\":\"2026-11-22T17:04:20Z\",\"event_type\":\"message.received\","
        "\"kafka_partition\":0,\"kafka_offset\":2,\"deserialized\":false}",
        "{\"timestamp\":\"2026-11-22T17:04:20Z\",\"event_type\":\"message.received\","
        "\"kafka_partition\":0,\"kafka_offset\":3,\"deserialized\":true,\"error\":\"bad\"}",
    };
    struct figures f;

    for (size_t i = 0; i < 3; i++)
        feed_text(*state, lines[i], strlen(lines[i]));
    f = take(*state);
    assert_int_equal(f.total.received, 3);
    assert_int_equal(f.total.failed, 2);
    assert_int_equal(f.minute.dlq, -1);
    assert_int_equal(f.minute.retried, -1);
}

TEST(gaps_and_duplicates_are_counted_per_partition)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(3, 10, NOW - 5000));
    feed(d, message(4, 500, NOW - 5000));
    feed(d, message(3, 11, NOW - 5000));
    feed(d, message(3, 15, NOW - 5000)); /* offsets 12, 13 and 14 are missing */
    feed(d, message(4, 501, NOW - 5000));
    feed(d, message(3, 15, NOW - 5000)); /* a duplicate */
    feed(d, message(3, 14, NOW - 5000)); /* late: it fills a part of the gap */
    f = take(d);
    assert_int_equal(f.gaps, 2);
    assert_int_equal(f.gaps_15m, 2);
    assert_int_equal(f.dups, 1);
    assert_int_equal(f.rewinds, 0);
    assert_int_equal(event_row(d, d->events.total)->kind, ROW_OK);
    assert_int_equal(event_row(d, 4)->kind, ROW_GAP);
}

static struct record_line after_skipped(struct record_line r, int64_t skipped)
{
    r.skipped = skipped;
    return r;
}

/* Offsets of markers and compacted records are not missing; an offset next to them without a line
 * is. */
TEST(offsets_without_a_record_are_not_missing_but_a_line_is)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(0, 10, NOW - 9000));
    feed(d, after_skipped(message(0, 14, NOW - 8000), 3)); /* 11 to 13 */
    feed(d, after_skipped(message(0, 20, NOW - 8000), 9)); /* more than the offsets between */
    f = take(d);
    assert_int_equal(f.gaps, 0);
    assert_int_equal(f.health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_OK);
    assert_int_equal(d->events.total, 3);
    feed(d, after_skipped(message(0, 25, NOW - 7000), 3)); /* 21 is missing */
    f = take(d);
    assert_int_equal(f.gaps, 1);
    assert_int_equal(f.gaps_15m, 1);
    assert_int_equal(f.health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_WARN);
    assert_int_equal(event_row(d, 4)->kind, ROW_GAP);
    assert_int_equal(event_row(d, 4)->offset, 21);
    assert_non_null(strstr(event_row(d, 4)->text, "1 offsets missing, up to @21"));
}

static void feed_skip(struct flow_summary *d, int64_t from, int64_t to, int64_t elsewhere)
{
    struct strbuf line = {0};

    journal_line_write_range(&(struct range_line){.kind = JOURNAL_SKIP,
                                                  .timestamp_ms = NOW - 6000,
                                                  .topic = "orders",
                                                  .from = from,
                                                  .to = to,
                                                  .elsewhere = elsewhere},
                             &line);
    feed_text(d, line.data, line.len - 1);
    strbuf_release(&line);
}

/* A line of its own records them, since no record follows yet. */
TEST(offsets_skipped_at_the_end_are_not_missing_and_no_event)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(0, 10, NOW - 9000));
    feed_skip(d, 11, 14, 0);
    feed_skip(d, 11, 14, 0); /* written again after a crash before the commit */
    feed(d, message(0, 14, NOW - 5000));
    f = take(d);
    assert_int_equal(f.gaps, 0);
    assert_int_equal(f.dups, 0);
    assert_int_equal(f.total.received, 2);
    assert_int_equal(d->events.total, 2);
    feed_skip(d, 17, 19, 0); /* 15, 16 are missing */
    feed(d, message(0, 19, NOW - 5000));
    f = take(d);
    assert_int_equal(f.gaps, 2);
    assert_int_equal(event_row(d, 3)->offset, 15);
}

/* The partition was with another tracker, whose journal is not here. */
TEST(what_another_tracker_processed_is_not_missing)
{
    static const char line[] =
        "{\"timestamp\":\"2026-11-22T17:04:00.000Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":3000,"
        "\"deserialized\":true,\"offsets_skipped\":2,\"offsets_elsewhere\":2986}";
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(0, 10, NOW - 9000));
    feed_text(d, line, sizeof(line) - 1);
    f = take(d);
    assert_int_equal(f.gaps, 1); /* 11 */
    feed_skip(d, 4000, 4002, 999);
    f = take(d);
    assert_int_equal(f.gaps, 1);
    assert_false(f.has_large_gap);
}

/* An invalid number, or one larger than the offset, explains no gap. */
TEST(what_cannot_be_a_number_of_offsets_explains_no_gap)
{
    static const char *const said[] = {"-3", "1e99", "\"3\"", "null", "1000", "2.5"};
    struct flow_summary *d = *state;
    struct figures f;

    for (size_t i = 0; i < sizeof(said) / sizeof(said[0]); i++) {
        char line[300];
        int n;

        feed(d, message((int32_t)i, 0, NOW - 9000));
        n = snprintf(line, sizeof(line),
                     "{\"timestamp\":\"2026-11-22T17:04:00.000Z\",\"event_type\":\"message."
                     "received\",\"kafka_topic\":\"orders\",\"kafka_partition\":%zu,"
                     "\"kafka_offset\":4,\"deserialized\":true,\"offsets_skipped\":%s}",
                     i, said[i]);
        feed_text(d, line, (size_t)n);
        f = take(d);
        assert_int_equal(f.gaps, 3 * (i + 1));
    }
}

TEST(a_jump_far_back_is_one_rewind)
{
    struct flow_summary *d = *state;
    struct figures f;

    d->events_reader.path = "/srv/shop.events";
    feed(d, message(0, 5000, NOW - 5000));
    for (int i = 0; i < 50; i++)
        feed(d, message(0, 100 + i, NOW - 5000));
    f = take(d);
    assert_int_equal(f.rewinds, 1);
    assert_true(f.is_rewound);
    assert_int_equal(f.health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_CRIT);
    assert_non_null(strstr(f.health.alarms[HEALTH_PROGRESS].text, "' /srv/shop.events lists"));
    feed(d, message(0, 5001, NOW - 4000));
    f = take(d);
    assert_false(f.is_rewound);
}

static void feed_recreated(struct flow_summary *d, int64_t from, int64_t to)
{
    struct strbuf line = {0};

    journal_line_write_range(&(struct range_line){.kind = JOURNAL_REPLAY,
                                                  .is_recreated = true,
                                                  .timestamp_ms = NOW - 4000,
                                                  .topic = "orders",
                                                  .from = from,
                                                  .to = to},
                             &line);
    feed_text(d, line.data, line.len - 1);
    strbuf_release(&line);
}

/* Its offsets start at 0 again: that is neither a rewind nor a duplicate. */
TEST(a_recreated_topic_starts_over)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed(d, message(0, 5000, NOW - 5000));
    feed_recreated(d, 0, 5001);
    for (int i = 0; i < 5; i++)
        feed(d, message(0, i, NOW - 4000));
    feed(d, message(0, 7, NOW - 4000)); /* offsets 5 and 6 are missing */
    f = take(d);
    assert_int_equal(f.gaps, 2);
    assert_int_equal(f.dups, 0);
    assert_int_equal(f.rewinds, 0);
    assert_false(f.is_rewound);
}

TEST(a_gap_that_the_tracker_journaled_is_counted_once)
{
    struct flow_summary *d = *state;
    struct strbuf line = {0};
    struct figures f;

    feed(d, message(0, 10, NOW - 5000));
    journal_line_write_range(&(struct range_line){.kind = JOURNAL_GAP,
                                                  .timestamp_ms = NOW - 4000,
                                                  .topic = "orders",
                                                  .from = 11,
                                                  .to = 2011},
                             &line);
    feed_text(d, line.data, line.len - 1);
    feed(d, message(0, 2011, NOW - 3000));
    f = take(d);
    assert_int_equal(f.gaps, 2000);
    assert_int_equal(f.gaps_15m, 2000);
    assert_int_equal(f.total.received, 2);
    assert_int_equal(f.health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_CRIT);
    strbuf_release(&line);
}

TEST(lag_comes_from_the_metrics_and_unknown_is_not_zero)
{
    struct flow_summary *d = *state;
    struct figures f;

    feed_log(d, NOW - 2000, "INFO", "periodic metrics", "{\"lag\":null,\"partitions\":[]}");
    f = take(d);
    assert_int_equal(f.lag.messages, -1);
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":37,\"partitions\":[{\"partition\":1,\"offset\":5,\"high_watermark\":21,"
             "\"lag\":16},{\"partition\":3,\"offset\":9,\"high_watermark\":30,\"lag\":21}]}");
    f = take(d);
    assert_int_equal(f.lag.messages, 37);
    assert_int_equal(f.lag.max_partition, 3);
    assert_int_equal(f.lag.max_messages, 21);
    assert_int_equal(f.lag.age_ms, 1000);
    feed_log(d, NOW - 500, "INFO", "tracker stopped", "{\"lag\":44,\"left\":44}");
    assert_int_equal(take(d).lag.messages, 44);
    feed_log(d, NOW - 400, "ERROR", "tracker stopped", "{}"); /* it never read a record */
    assert_int_equal(take(d).lag.messages, 44);
}

TEST(a_partition_with_lag_is_behind_by_the_age_of_its_last_order)
{
    static const int64_t wanted[] = {-1, 2012, 0};
    struct flow_summary *d = *state;
    struct figures f = {0};

    for (int p = 0; p < 3; p++)
        feed(d, message(p, 10, NOW - 2000));
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":16,\"partitions\":[{\"partition\":1,\"offset\":11,\"high_watermark\":27,"
             "\"lag\":16},{\"partition\":2,\"offset\":11,\"high_watermark\":11,\"lag\":0}]}");
    figures_take(&f, d, &usual_settings, NOW);
    health_take(&f);
    for (int p = 0; p < 3; p++)
        assert_int_equal(f.partitions[p].behind_ms, wanted[p]);
    figures_release(&f);
}

TEST(rows_are_kept_newest_first_and_forgotten_at_the_end)
{
    struct flow_summary *d = *state;

    for (int i = 0; i < 250; i++) {
        feed(d, message(0, i, NOW - 5000));
        for (int k = i < 100 ? 0 : i - 99; k <= i; k++)
            assert_int_equal(event_row(d, (uint64_t)k + 1)->offset, k);
        assert_true(d->events.first < 100); /* or they would wander through unused memory */
    }
    assert_int_equal(d->events.total, 250);
    assert_int_equal(event_row(d, 250)->offset, 249);
    assert_int_equal(event_row(d, 151)->offset, 150);
    assert_null(event_row(d, 150));
    assert_null(event_row(d, 251));
    assert_null(event_row(d, 0));
    assert_string_equal(row_text(event_row(d, 200), (char[ROW_TEXT_SIZE]){0}),
                        "pending\t     5.50 EUR\tclient07");
}

TEST(a_row_has_as_many_decimals_as_the_currency)
{
    static const char text[] =
        "{\"timestamp\":\"2026-11-22T17:01:00.000Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":1,"
        "\"deserialized\":true,\"outcome\":\"processed\",\"order_id\":\"1\","
        "\"order_status\":\"paid\",\"order_total\":15000,\"order_currency\":\"JPY\"}";
    struct journal_line line;

    assert_int_equal(journal_line_parse(&line, text, strlen(text)), 0);
    flow_summary_event(*state, &line, &(struct place){0}, line.timestamp_ms);
    assert_string_equal(row_text(event_row(*state, 1), (char[ROW_TEXT_SIZE]){0}),
                        "paid\t    15000 JPY\t");
}

TEST(errors_are_grouped_with_their_digits_folded)
{
    struct flow_summary *d = *state;
    const struct error_group *ranked[ERROR_GROUPS_MAX];

    feed(d, failure(0, 0, NOW - 5000, "bad byte 17 at 3"));
    feed(d, failure(1, 0, NOW - 5000, "missing field"));
    feed(d, failure(0, 1, NOW - 5000, "bad byte 1187 at 9"));
    feed(d, failure(0, 2, NOW - 5000, "answered 422: invalid UTF-8"));
    assert_int_equal(error_groups_rank(&d->errors, NOW, ranked), 3);
    assert_string_equal(ranked[0]->text, "bad byte # at #");
    assert_string_equal(ranked[1]->text, "answered #: invalid UTF-8");
    assert_int_equal(ranked[0]->total, 2);
    assert_int_equal(error_group_last_minute(ranked[0], NOW), 2);
    assert_int_equal(error_group_last_minute(ranked[0], NOW + 120000), 0);
}

TEST(refused_orders_are_counted_not_their_events_until_all_were_processed)
{
    struct flow_summary *d = *state;
    struct figures f;

    for (int i = 0; i < 6; i++) {
        struct record_line r = copy_of_event(i, NOW - 60000 + i);

        r.outcome = RECORD_DEAD_LETTERED;
        r.reason = RECORD_PROCESS;
        r.error = i == 5 ? "no answer in 2000 ms" : "address 17 is incomplete";
        feed(d, r);
    }
    f = take(d);
    assert_string_equal(
        f.health.alarms[HEALTH_DLQ].text,
        "1 order (6 events) refused since 17:03: "
        "address 17 is incomplete (+1 cause); monitor refused --by-cause lists them");
    feed(d, copy_of_event(6, NOW - 1000));
    f = take(d);
    assert_int_equal(f.health.alarms[HEALTH_DLQ].problem.level, LEVEL_OK);
    assert_string_equal(notes_find(&f.health.notes, NOTE_PAST_REFUSALS)->text,
                        "1 order was refused at 17:03: all processed since");
    assert_non_null(strstr(f.health.alarms[HEALTH_SUCCESS].text, "repaired refusals"));
}

/* Thirty records succeed, and then ten are refused. A duplicate repairs those. */
TEST(the_metrics_for_the_pager_count_only_real_refusals)
{
    static const struct inbox of_member = {.is_at_watcher = true};
    static const struct {
        const char *error;
        int64_t age_ms;
        bool is_repaired, is_member;
        int records;
        double ratio;
        int urgent;
    } cases[] = {
        {"no stock", 200000, false, false, 40, 0.25, 1},
        {"no stock", 400000, false, false, 0, 0, 1},
        {"no stock", 200000, true, false, 31, 0, 0},
        {"given up by hand", 200000, false, false, 30, 0, 0},
        {"no stock", 30000, false, true, 40, 0.25, 1},
        {"no stock", 200000, false, true, 30, 0, 0},
        {"given up by hand", 30000, false, true, 30, 0, 0},
    };

    for (size_t k = 0; k < sizeof(cases) / sizeof(*cases); k++) {
        LOCAL_STRBUF metrics = {0};
        struct figures f;

        tear_down(state);
        set_up(state);
        for (int i = 0; i < 40 + cases[k].is_repaired; i++) {
            struct record_line r = copy_of_event(i, NOW - cases[k].age_ms + i * 100);

            if (i >= 30 && i < 40) {
                r.outcome = RECORD_DEAD_LETTERED;
                r.reason = RECORD_PROCESS;
                r.error = cases[k].error;
            }
            feed(*state, r);
        }
        f = take(*state);
        f.partition_count = 0; /* take has freed them */
        if (cases[k].is_member)
            f.inbox = &of_member;
        health_take(&f);
        openmetrics_write(&f, METRICS_CLASSIC, &metrics);
        if (!strstr(metrics.data, format_text("_recent_records %d\n", cases[k].records).text) ||
            !strstr(metrics.data, format_text("_refused_ratio %g\n", cases[k].ratio).text) ||
            !strstr(metrics.data, format_text("urgent{rule=\"success\"} %d", cases[k].urgent).text))
            fail_msg("case %zu: %s", k, strstr(metrics.data, "\norder_tracker_recent_records"));
    }
}

/* An hour ago, 8 of 40 records have failed. A later event of their order may have closed them. */
static enum level success_an_hour_later(struct flow_summary *d, enum record_outcome outcome,
                                        bool are_closed)
{
    for (int i = 0; i < 40 + are_closed; i++) {
        struct record_line r = copy_of_event(i, NOW - 3600000 + i * 1000);

        if (i >= 32 && i < 40) {
            r.outcome = outcome;
            r.reason = RECORD_PROCESS;
            r.error = "no stock";
        }
        feed(d, r);
    }
    return take(d).health.alarms[HEALTH_SUCCESS].problem.level;
}

TEST(the_alarm_about_the_success_rate_does_not_return_for_closed_refusals)
{
    assert_int_equal(success_an_hour_later(*state, RECORD_DEAD_LETTERED, true), LEVEL_OK);
}

TEST(it_stays_for_open_refusals)
{
    assert_int_equal(success_an_hour_later(*state, RECORD_DEAD_LETTERED, false), LEVEL_WARN);
}

TEST(it_stays_for_dropped_orders)
{
    assert_int_equal(success_an_hour_later(*state, RECORD_DROPPED, false), LEVEL_WARN);
}

/* 40 successes, 24 refusals, perhaps their repair, and then so many rejections. */
TEST(refunds_and_repaired_refusals_are_no_failures)
{
    static const struct answers unread = {.completeness.is_partial = true,
                                          .orders.rules.overdue_after = ""};
    static const struct {
        const char *error;
        int64_t age_ms;
        bool is_repaired, has_inbox;
        int rejections;
        enum level success, dlq;
    } rows[] = {
        {"given up by hand: answered 500", 5000, false, true, 0, LEVEL_OK, LEVEL_WARN},
        {"given up by hand: answered 500", 5000, false, false, 0, LEVEL_OK, LEVEL_WARN},
        {"given up by hand when its order was closed", 90000, false, true, 1, LEVEL_OK, LEVEL_WARN},
        {"given up by hand", 5000, false, true, 12, LEVEL_CRIT, LEVEL_CRIT},
        {"it was given up by hand", 5000, false, true, 0, LEVEL_CRIT, LEVEL_CRIT},
        {"no stock", 5000, true, true, 1, LEVEL_OK, LEVEL_WARN},
        {"no stock", 90000, true, true, 1, LEVEL_OK, LEVEL_WARN},
        {"no stock", 90000, true, true, 12, LEVEL_CRIT, LEVEL_CRIT},
        {"no stock", 5000, true, false, 1, LEVEL_CRIT, LEVEL_CRIT},
    };

    for (size_t k = 0; k < sizeof(rows) / sizeof(*rows); k++) {
        struct flow_summary *d = *state;
        struct figures f;
        int offset = 0;

        for (; offset < 64 + rows[k].is_repaired; offset++) {
            struct record_line r = copy_of_event(offset, NOW - rows[k].age_ms + offset);

            if (offset >= 40 && offset < 64) {
                r.outcome = RECORD_DEAD_LETTERED;
                r.reason = RECORD_PROCESS;
                r.error = rows[k].error;
            }
            feed(d, r);
        }
        for (int i = 0; i < rows[k].rejections; i++)
            feed(d, failure(0, offset++, NOW - 2000, "no such country"));
        if (!rows[k].has_inbox)
            d->answers = &unread;
        f = take(d);
        assert_int_equal(f.total.failed, 24 + rows[k].rejections);
        if (f.health.alarms[HEALTH_SUCCESS].problem.level != rows[k].success ||
            f.health.alarms[HEALTH_DLQ].problem.level != rows[k].dlq)
            fail_msg("row %zu: %s", k, f.health.alarms[HEALTH_SUCCESS].text);
        tear_down(state);
        set_up(state);
    }
}

static void feed_refusal(struct flow_summary *d, int64_t at_ms, const char *error)
{
    struct record_line r = message(0, 0, at_ms);

    r.outcome = RECORD_DEAD_LETTERED;
    r.reason = RECORD_PROCESS;
    r.error = error;
    r.processor = "command";
    r.dlq_topic = "orders-dlq";
    feed(d, r);
}

TEST(a_refusal_by_the_handler_says_so)
{
    feed_refusal(*state, NOW - 5000, "unknown product P-1007 (Pen)");
    assert_string_equal(take(*state).health.alarms[HEALTH_DLQ].text,
                        "1 order has been refused since 17:04: unknown product "
                        "P-1007 (Pen); once that is corrected, producer --redrive --exact-cause "
                        "'unknown product # (Pen)' --with-earlier sends them again");
}

TEST(the_alarm_for_an_order_that_may_be_booked_says_to_look_it_up)
{
    struct alarm found;

    feed_refusal(*state, NOW - 5000, "timeout; the order may be booked");
    found = take(*state).health.alarms[HEALTH_DLQ];
    assert_non_null(strstr(found.text, "look the order up first"));
    assert_non_null(strstr(found.screen_text, "look the order up first"));
    assert_non_null(strstr(found.chat.remedy, "look the order up first"));
    assert_string_equal(found.chat_redrive, "");
}

TEST(a_command_runs_its_old_code_until_the_tracker_is_restarted)
{
    feed_log(*state, NOW - 9000, "INFO", "tracker started", "{\"processor\":\"command\"}");
    feed_refusal(*state, NOW - 5000, "no stock");
    assert_string_equal(
        take(*state).health.alarms[HEALTH_DLQ].text,
        "1 order has been refused since 17:04: no stock; once that is corrected "
        "(restart the tracker with the fix), producer --redrive --exact-cause 'no stock' "
        "--with-earlier sends them again");
}

TEST(an_old_refusal_is_a_note_and_with_the_setting_an_alarm)
{
    struct figures_settings settings = usual_settings;
    struct figures f;

    feed_refusal(*state, NOW - 7200000, "no stock");
    f = take(*state);
    assert_int_equal(f.health.alarms[HEALTH_DLQ].problem.level, LEVEL_OK);
    assert_string_equal(notes_find(&f.health.notes, NOTE_OPEN_REFUSALS)->text,
                        "1 refusal is open; monitor refused --by-cause lists them");
    for (int hours = 1; hours <= 3; hours += 2) {
        settings.refused_warn_ms = hours * 3600000;
        figures_take(&f, *state, &settings, NOW);
        health_take(&f);
        assert_int_equal(f.health.alarms[HEALTH_DLQ].problem.level,
                         hours == 1 ? LEVEL_WARN : LEVEL_OK);
    }
    figures_release(&f);
}

TEST(a_repair_long_ago_explains_no_later_failures)
{
    struct record_line r = message(0, 1, NOW - 999000);

    feed_refusal(*state, NOW - 1000000, "no stock");
    feed(*state, r);
    for (int i = 2; i < 42; i++) {
        r = message(0, i, NOW - 5000 + i);
        r.outcome = RECORD_DROPPED;
        r.reason = RECORD_PROCESS;
        r.error = "no stock";
        feed(*state, r);
    }
    assert_int_equal(take(*state).health.alarms[HEALTH_SUCCESS].problem.level, LEVEL_CRIT);
}

TEST(dead_letters_whose_topic_was_deleted_cannot_be_sent_again)
{
    feed_refusal(*state, NOW - 120000, "no stock");
    feed_log(*state, NOW - 100000, "WARN",
             "the dead letter topic was deleted and created again, its earlier dead letters are "
             "lost",
             "{}");
    assert_string_equal(take(*state).health.alarms[HEALTH_DLQ].text,
                        "1 order was refused at 17:02: no stock; monitor "
                        "refused lists them");
}

TEST(after_a_change_of_format_the_dead_letters_of_a_deleted_topic_are_lost_too)
{
    feed(*state, failure(0, 0, NOW - 20000, "no JSON"));
    assert_string_equal(take(*state).health.alarms[HEALTH_DLQ].text,
                        "1 order has been refused since 17:04: not an order: no JSON; if their "
                        "format has changed, tracker --detect proposes settings, and "
                        "producer --redrive sends them again");
    feed_log(*state, NOW - 10000, "WARN",
             "the dead letter topic was deleted and created again, its earlier dead letters are "
             "lost",
             "{}");
    assert_string_equal(take(*state).health.alarms[HEALTH_DLQ].text,
                        "1 order has been refused since 17:04: not an order: no JSON; if their "
                        "format has changed, tracker --detect proposes settings");
}

TEST(a_latency_that_no_time_can_have_is_none)
{
    static const int64_t cases[] = {INT64_MIN, INT64_MAX};
    struct flow_summary *d = *state;
    struct figures f;

    for (size_t i = 0; i < 2; i++) {
        struct record_line r = message(0, (int64_t)i, NOW - 5000);

        r.latency_ms = cases[i];
        feed(d, r);
    }
    f = take(d);
    assert_int_equal(f.total.received, 2);
    assert_int_equal(f.latency.count, 0);
}

static void feed_old(struct flow_summary *d, struct record_line r)
{
    struct strbuf text = {0};
    struct journal_line line;

    journal_line_write(&r, &text);
    assert_int_equal(journal_line_parse(&line, text.data, text.len - 1), 0);
    flow_summary_event(d, &line, NULL, NOW);
    strbuf_release(&text);
}

TEST(history_adds_to_the_totals_and_joins_the_offsets)
{
    struct flow_summary *d = *state;
    struct figures f;

    d->history.is_reading = true;
    feed(d, message(0, 105, NOW - 5000));
    feed(d, message(1, 49, NOW - 5000));
    feed(d, message(1, 50, NOW - 5000));
    for (int i = 0; i < 100; i++)
        feed_old(d, i == 50 ? failure(0, i, NOW - 9000000, "bad") : message(0, i, NOW - 9000000));
    feed_old(d, message(1, 49, NOW - 9000000)); /* journaled again by a newer line */
    feed_old(d, message(2, 7, NOW - 9000000));  /* the partition has no newer line */
    f = take(d);
    assert_false(f.totals_complete);
    assert_int_equal(f.minute.received, 3);
    assert_int_equal(f.last_count, 3);
    assert_int_equal(f.gaps, -1); /* unknown until the history is read */
    flow_summary_end_history(d);
    f = take(d);
    assert_true(f.totals_complete);
    assert_int_equal(f.total.received, 105);
    assert_int_equal(f.total.failed, 1);
    assert_int_equal(f.total.dlq, 1);
    assert_int_equal(f.minute.failed, 0);
    assert_int_equal(f.gaps, 5); /* offsets 100 to 104 */
    assert_int_equal(f.gaps_15m, 0);
    assert_int_equal(f.dups, 1);
    assert_int_equal(f.partition_count, 3);
    assert_int_equal(f.span_ms, 9000000 - 5000);
    assert_int_equal(d->events.total, 3);
}

/* The recent part of the journal begins within a replay. */
TEST(a_replay_that_began_in_the_history_is_no_duplicate)
{
    struct flow_summary *d = *state;
    struct record_line r = message(0, 50, NOW - 5000);

    d->history.is_reading = true;
    r.replay = true;
    feed(d, r);
    assert_int_equal(take(d).health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_CRIT);
    for (int i = 0; i < 100; i++)
        feed_old(d, message(0, i, NOW - 9000000));
    flow_summary_end_history(d);
    assert_int_equal(take(d).dups, 0);
    assert_int_equal(take(d).gaps, 0);
}

/* Another tracker goes on with the partition. */
TEST(a_replay_that_another_tracker_continues_is_over_here)
{
    struct flow_summary *d = *state;
    struct record_line r = message(0, 10, NOW - 70000);

    r.replay = true;
    feed(d, message(0, 100, NOW - 80000));
    feed(d, r);
    feed(d, message(1, 0, NOW - 1000));
    assert_false(take(d).is_rewound);
}

TEST(latencies_count_again_after_the_clock_was_ahead)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 0, NOW - 5000 + 128000 * INT64_C(100)));
    feed_log(d, NOW + 86400000, "ERROR", "boom", "{}");
    feed_log(d, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":0}");
    feed(d, message(0, 1, NOW - 5000));
    assert_int_equal(take(d).latency.count, 1);
    assert_int_equal(take(d).errors_60s, 0);
}

TEST(history_that_is_skipped_halfway_leaves_no_gap)
{
    struct flow_summary *d = *state;
    struct figures f;

    d->history.is_reading = true;
    feed(d, message(0, 9000, NOW - 5000));
    feed_old(d, message(0, 0, NOW - 9000000));
    feed_old(d, message(1, 0, NOW - 9000000));
    d->history.is_skipped = true;
    flow_summary_end_history(d);
    feed(d, message(1, 9000, NOW - 2000)); /* the first line that was read after the skipped ones */
    f = take(d);
    assert_int_equal(f.gaps, 0);
    assert_int_equal(f.total.received, 4);
    feed(d, message(0, 9002, NOW - 1000));
    feed(d, message(1, 9002, NOW - 1000));
    f = take(d);
    assert_int_equal(f.gaps_15m, 2);
}

TEST(a_topic_recreated_after_the_history_has_no_offsets_in_common_with_it)
{
    static const int64_t earlier[] = {50, 5000};
    struct flow_summary *d = *state;
    struct figures f;

    d->history.is_reading = true;
    feed_recreated(d, 0, 5001);
    feed(d, message(0, 0, NOW - 4000));
    feed(d, message(0, 100, NOW - 4000)); /* offsets 1 to 99 are missing */
    for (size_t i = 0; i < sizeof(earlier) / sizeof(earlier[0]); i++)
        feed_old(d, message(0, earlier[i], NOW - 9000000));
    flow_summary_end_history(d);
    f = take(d);
    assert_int_equal(f.dups, 0);
    assert_int_equal(f.gaps, 99); /* those of the old topic are not known: it was read later */
}

TEST(offsets_without_a_record_between_history_and_now_are_not_missing)
{
    struct flow_summary *d = *state;
    struct figures f;

    d->history.is_reading = true;
    feed(d, after_skipped(message(0, 105, NOW - 5000), 3)); /* offsets 102 to 104 hold no record */
    feed_old(d, message(0, 99, NOW - 9000000));
    flow_summary_end_history(d);
    f = take(d);
    assert_int_equal(f.gaps, 2); /* offsets 100 and 101 */
}

TEST(while_the_log_says_that_kafka_is_unavailable_the_verdict_is_critical)
{
    static const char unavailable[] = "Kafka is unavailable, retrying";
    static const char *const ends[] = {"Kafka is available again", "tracker started"};
    struct figures f;

    for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);

        feed(d, message(0, 1, NOW - 1000));
        feed_log(d, NOW - 9000, "WARN", unavailable, "{}");
        feed_log(d, NOW - 5000, "WARN", unavailable, "{}"); /* from another client */
        feed_log(d, NOW - 3000, "INFO", "periodic metrics", "{\"lag\":0}");
        f = take(d);
        assert_int_equal(f.kafka_down_ms, 9000);
        assert_int_equal(f.health.at_once, LEVEL_CRIT);
        assert_int_equal(f.health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_CRIT);
        assert_string_equal(f.health.alarms[HEALTH_PROGRESS].text,
                            "Kafka is unavailable since 17:04");
        feed_log_error(d, NOW - 4000, "WARN", unavailable, "b:9092: wrong user or password",
                       "{\"reason\":\"wrong_password\",\"remedy\":\"check sasl.username\"}");
        f = take(d);
        assert_string_equal(f.health.alarms[HEALTH_PROGRESS].text,
                            "Kafka is unavailable since 17:04: b:9092: wrong user or password; "
                            "check sasl.username");
        feed_log(d, NOW - 2000, "INFO", ends[i], "{}");
        f = take(d);
        assert_int_equal(f.kafka_down_ms, -1);
        assert_int_equal(f.health.alarms[HEALTH_PROGRESS].problem.level, LEVEL_OK);
        feed_log(d, NOW - 1500, "INFO", "partition assigned", "{}");
        feed_log(d, NOW - 1000, "WARN",
                 "not authorized to read the topic or group, no partition was assigned",
                 "{\"similar_lines_omitted\":8}"); /* a late summary */
        assert_int_equal(take(d).kafka_down_ms, -1);
        flow_summary_free(d);
    }
}

TEST(a_loss_that_is_logged_again_counts_once)
{
    static const char lost[] =
        "retention deleted records before they were read, continuing after them";
    struct flow_summary *d = flow_summary_new(10, 10);

    feed_log(d, NOW - 9000, "WARN", lost, "{\"partition\":0,\"from\":10,\"to\":17}");
    feed_log(d, NOW - 8000, "WARN", lost, "{\"partition\":1,\"from\":10,\"to\":17}");
    feed_log(d, NOW - 7000, "WARN", lost, "{\"partition\":0,\"from\":10,\"to\":17}");
    assert_int_equal(d->log.skips.count, 14);
    feed_log(d, NOW - 6000, "WARN", lost, "{\"partition\":0,\"from\":10,\"to\":20}");
    assert_int_equal(d->log.skips.count, 17);
    feed_log(d, NOW - 5000, "WARN", lost,
             "{\"partition\":0,\"from\":0,\"to\":5}"); /* a new topic */
    assert_int_equal(d->log.skips.count, 22);
    flow_summary_free(d);
}

TEST(a_restart_is_proposed_only_for_a_command_that_has_answered_retry_for_a_minute)
{
    static const char retried[] = "attempt failed, retrying";
    static const char parked[] = "orders keep failing, so they wait";
    static const char command[] = "{\"processor\":\"command\"}";
    static const struct {
        const char *start;
        int64_t failing_ms;
        const char *message, *metadata; /* of a later line */
        bool is_proposed;
    } cases[] = {
        {command, 70000, retried, "{}", true},
        {command, 70000, parked, "{\"reason\":\"PROCESS\"}", true},
        {command, 50000, parked, "{\"reason\":\"PROCESS\"}", false},
        {"{\"processor\":\"http\"}", 70000, parked, "{\"reason\":\"PROCESS\"}", false},
        {command, 70000, parked, "{\"reason\":\"VALIDATE\"}", false},
        {command, 70000, "the command ended, restarting it", "{}", false},
        {command, 70000, "the handler is unavailable, orders are waiting", "{}", false},
        {command, 70000, "schema registry is unavailable, orders are waiting", "{}", false},
        {command, 70000, "tracker started", command, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);
        struct figures f;

        feed_log(d, NOW - 90000, "INFO", "tracker started", cases[i].start);
        feed_log_error(d, NOW - cases[i].failing_ms, "WARN", retried, "gone away", "{}");
        feed_log_error(d, NOW - 1000, "WARN", cases[i].message, "gone away", cases[i].metadata);
        f = take(d);
        assert_non_null(strstr(f.health.alarms[HEALTH_PROCESSOR].text, "gone away"));
        assert_int_equal(strstr(f.health.alarms[HEALTH_PROCESSOR].text, "a restart") != NULL,
                         cases[i].is_proposed);
        flow_summary_free(d);
    }
}

TEST(while_the_processor_is_unavailable_the_verdict_is_critical_and_says_why)
{
    static const char down[] = "the handler is unavailable, orders are waiting";
    struct flow_summary *d = flow_summary_new(10, 10);
    struct figures f;

    feed(d, message(0, 1, NOW - 1000));
    feed_log_error(d, NOW - 9000, "ERROR", down, "command ended with exit status 3", "{}");
    f = take(d);
    assert_int_equal(f.health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_CRIT);
    assert_string_equal(f.health.alarms[HEALTH_PROCESSOR].text,
                        "Orders cannot be processed since 17:04: command ended with exit status 3");
    feed_log(d, NOW - 5000, "INFO", "periodic metrics",
             "{\"lag\":0,\"processor_unavailable\":true,\"head_of_line_partition\":2,"
             "\"head_of_line_offset\":17}");
    f = take(d);
    assert_string_equal(f.health.alarms[HEALTH_PROCESSOR].text,
                        "Orders cannot be processed since 17:04: command ended with exit status 3");
    feed_log(d, NOW - 4000, "INFO", "the handler is available again", "{}");
    feed_log_error(
        d, NOW - 3000, "ERROR", down, "command ended with exit status 3",
        "{\"similar_lines_omitted\":4}"); /* a late summary of errors before the recovery */
    f = take(d);
    assert_int_not_equal(f.health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_CRIT);
    assert_string_equal(f.health.alarms[HEALTH_ERRORS].text,
                        "the outage that caused the last error is over");
    feed_log(d, NOW - 2000, "INFO", "periodic metrics",
             "{\"lag\":0,\"processor_unavailable\":true}");
    assert_int_equal(take(d).processor_down_ms, 2000);
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":0,\"processor_unavailable\":false}");
    assert_int_equal(take(d).processor_down_ms, -1);
    flow_summary_free(d);
}

TEST(log_lines_about_refusals_change_nothing_that_the_verdict_uses)
{
    struct flow_summary *d = *state;
    const struct tracker_log *log = &d->log;

    feed_log(d, NOW - 3000, "ERROR", "log file cannot be reopened", "{}");
    feed_log(d, NOW - 2000, "WARN", log_events[EVENT_RECORD_DEAD_LETTERED].message, "{}");
    feed_log(d, NOW - 1000, "WARN", log_events[EVENT_RECORD_DROPPED].message, "{}");
    assert_int_equal(log->errors_in_a_row, 1);
    assert_int_equal(log->newest_ms, NOW - 3000);
}

TEST(an_error_is_over_only_with_its_own_outage)
{
    static const struct {
        const char *error, *then, *end, *text;
    } cases[] = {
        {"the topic was recreated or truncated, reading its new records",
         "Kafka is unavailable, retrying", "Kafka is available again",
         "The tracker reports an error: the topic was recreated or truncated, reading its new "
         "records"},
        {"the handler is unavailable, orders are waiting", "periodic metrics", "tracker stopped",
         "The tracker reports an error: the handler is unavailable, orders are waiting"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);

        feed_log(d, NOW - 9000, "ERROR", cases[i].error, "{}");
        feed_log(d, NOW - 8000, "INFO", cases[i].then, "{\"processor_unavailable\":true}");
        feed_log(d, NOW - 7000, "INFO", cases[i].end, "{}");
        assert_string_equal(take(d).health.alarms[HEALTH_ERRORS].text, cases[i].text);
        flow_summary_free(d);
    }
}

TEST(a_late_count_of_failed_attempts_does_not_bring_an_outage_back)
{
    static const char retried[] = "attempt failed, retrying";
    struct flow_summary *d = flow_summary_new(10, 10);

    feed_log_error(d, NOW - 9000, "WARN", retried, "answered 503", "{}");
    assert_int_equal(take(d).liveness.hold.since_ms, NOW - 9000);
    feed(d, message(0, 1, NOW - 8000));
    assert_int_equal(take(d).liveness.hold.reason, HOLD_NONE);
    feed_log_error(d, NOW - 1000, "WARN", retried, "answered 503",
                   "{\"similar_lines_omitted\":21}");
    assert_int_equal(take(d).liveness.hold.reason, HOLD_NONE);
    flow_summary_free(d);
}

TEST(answers_that_a_command_gave_to_nothing_are_those_of_the_last_metrics)
{
    struct flow_summary *d = flow_summary_new(10, 10);

    assert_int_equal(take(d).processor.answers_ignored, -1);
    feed_log(d, NOW - 2000, "INFO", "periodic metrics",
             "{\"lag\":0,\"processor_answers_ignored\":2}");
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":0,\"processor_answers_ignored\":5}");
    assert_int_equal(take(d).processor.answers_ignored, 5);
    flow_summary_free(d);
}

TEST(all_workers_are_busy_and_orders_wait_is_it_the_handler)
{
    static const char metrics[] =
        "{\"lag\":90,\"handler_ms\":%d,\"processor_waiting\":80,\"processor_workers\":2,"
        "\"processor_workers_busy\":%d,\"processor_in_flight\":7,"
        "\"partitions\":[{\"partition\":0,\"offset\":10,\"high_watermark\":%d,\"lag\":90}]}";
    static const struct {
        int ms, busy;
        bool needs_workers;
    } cases[] = {{45, 2, true}, {45, 1, false}, {1, 2, false}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);
        char text[400];
        struct figures f;

        snprintf(text, sizeof(text), metrics, 1, 1, 100);
        feed_log(d, NOW - 20000, "INFO", "periodic metrics", text);
        assert_true(isnan(take(d).arriving));
        snprintf(text, sizeof(text), metrics, cases[i].ms, cases[i].busy, 300);
        feed_log(d, NOW - 10000, "INFO", "periodic metrics", text);
        f = take(d);
        assert_int_equal(f.arriving, 20);
        assert_int_equal(f.processor.handler_ms, cases[i].ms);
        assert_int_equal(f.processor.waiting, i == 0 ? 90 : 80);
        assert_int_equal(f.needs_workers, cases[i].needs_workers);
        if (i == 0)
            assert_string_equal(f.health.alarms[HEALTH_PROCESSOR].text,
                                "handler 45 ms per order, 90 waiting; all workers are busy: "
                                "raise processor.workers");
        snprintf(text, sizeof(text), metrics, 1500, 2, 500);
        feed_log(d, NOW, "INFO", "periodic metrics", text);
        if (i == 0)
            assert_string_equal(take(d).health.alarms[HEALTH_PROCESSOR].text,
                                "handler 1.5 s per order, 90 waiting; it needs about 60 workers "
                                "and has 2: set processor.workers, restart");
        flow_summary_free(d);
    }
}

TEST(a_tracker_that_gives_no_sign_of_life_is_stale_as_soon_as_the_limit_says)
{
    const struct figures_settings strict = {.success_warn = 95,
                                            .success_crit = 80,
                                            .latency_warn_ms = 1000,
                                            .latency_crit_ms = 10000,
                                            .dlq_crit = 1,
                                            .stale_ms = 3000};
    struct flow_summary *d = flow_summary_new(10, 10);
    struct figures f = {0};

    feed(d, message(0, 1, NOW));
    figures_take(&f, d, &strict, NOW + 2999);
    health_take(&f);
    assert_int_equal(f.state, FLOW_LIVE);
    figures_take(&f, d, &strict, NOW + 3000);
    health_take(&f);
    assert_int_equal(f.state, FLOW_STALE);
    feed_log(d, NOW + 1000, "INFO", "periodic metrics", "{\"lag\":0}");
    figures_take(&f, d, &strict, NOW + 3999);
    health_take(&f);
    assert_int_equal(f.state, FLOW_LIVE);
    figures_take(&f, d, &strict, NOW + 4000);
    health_take(&f);
    assert_int_equal(f.state, FLOW_STALE);
    assert_int_equal(f.health.level, LEVEL_CRIT);
    figures_release(&f);
    flow_summary_free(d);
}

/* Feeds `count` events, spread evenly over `seconds` up to `last_ms`. */
static void feed_flow(struct flow_summary *d, int count, int seconds, int64_t last_ms)
{
    for (int i = 0; i < count; i++)
        feed(d, message(0, i, last_ms - (count - 1 - i) * seconds * INT64_C(1000) / count));
}

TEST(a_steady_flow_that_ends_without_a_word_is_reported_before_it_is_stale)
{
    static const struct {
        const char *name;
        int events, seconds; /* the flow before the silence */
        int event_age, log_age;
        bool is_reported;
    } cases[] = {
        {"fast, 4 s ago", 2000, 10, 4000, 9000, true},
        {"no log at all", 2000, 10, 4000, -1, true},
        {"the last words came with the last events", 2000, 10, 4000, 3500, true},
        {"the log continued", 2000, 10, 4000, 2000, false},
        {"not yet", 2000, 10, 3000, 9000, false},
        {"a trickle", 10, 10, 4000, 9000, false},
        {"a trickle for long", 10, 10, 30000, 50000, true},
        {"a burst", 2000, 1, 4000, 9000, false},
        {"only begun", 2000, 5, 4000, 9000, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);
        struct figures f;

        feed_flow(d, cases[i].events, cases[i].seconds, NOW - cases[i].event_age);
        if (cases[i].log_age >= 0)
            feed_log(d, NOW - cases[i].log_age, "INFO", "periodic metrics", "{\"lag\":0}");
        f = take(d);
        assert_int_equal(f.state, FLOW_LIVE);
        if ((f.health.alarms[HEALTH_FRESHNESS].problem.level == LEVEL_WARN) != cases[i].is_reported)
            fail_msg("%s: %s", cases[i].name, f.health.alarms[HEALTH_FRESHNESS].text);
        flow_summary_free(d);
    }
}

TEST(a_tracker_that_is_gone_is_reported_until_it_is_stale)
{
    struct flow_summary *d = *state;
    struct figures f = {0};

    feed_log(d, NOW, "INFO", "periodic metrics", "{\"lag\":0}");
    feed_flow(d, 3000, 15, NOW);
    for (int64_t ms = 4000; ms < 150000; ms += 1000) {
        figures_take(&f, d, &usual_settings, NOW + ms);
        health_take(&f);
        if (f.health.alarms[HEALTH_FRESHNESS].problem.level !=
            (ms < 90000 ? LEVEL_WARN : LEVEL_CRIT))
            fail_msg("after %d ms: %s", (int)ms, f.health.alarms[HEALTH_FRESHNESS].text);
    }
    figures_release(&f);
}

TEST(silence_says_how_long_and_what_was_before)
{
    struct figures f;

    feed_flow(*state, 3000, 15, NOW - 4200);
    f = take(*state);
    assert_int_equal(f.silence_ms, 4200);
    assert_string_equal(f.health.alarms[HEALTH_FRESHNESS].text,
                        "No order has been handled since 17:04; before, there were 200/s");
}

TEST(what_is_not_read_yet_is_no_silence)
{
    struct flow_summary *d = *state;

    feed_flow(d, 2000, 10, NOW - 4200);
    d->events_reader.behind = 1;
    assert_int_equal(take(d).silence_ms, -1);
}

/* If the orders end while the tracker holds the journal and continues its log, that is no error. */
TEST(a_flow_that_ends_while_the_tracker_runs_is_no_silence)
{
    static const struct {
        const char *name;
        enum writer_state writer;
        int metrics_age; /* in seconds; the line before came 10 s earlier */
        int event_age;
        bool is_reported;
    } cases[] = {
        {"not seen", WRITER_UNKNOWN, 14, 12, true},
        {"there", WRITER_THERE, 14, 12, false},
        {"there, about to report", WRITER_THERE, 20, 12, false},
        {"there and hangs", WRITER_THERE, 21, 12, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);
        int64_t log_ms = NOW - cases[i].metrics_age * INT64_C(1000);
        struct figures f;

        feed_log(d, log_ms - 10000, "INFO", "periodic metrics", "{\"lag\":0}");
        feed_log(d, log_ms, "INFO", "periodic metrics", "{\"lag\":0}");
        feed_flow(d, 3000, 15, NOW - cases[i].event_age * INT64_C(1000));
        d->events_reader.writer = cases[i].writer;
        f = take(d);
        if ((f.silence_ms >= 0) != cases[i].is_reported)
            fail_msg("%s: %s", cases[i].name, f.health.alarms[HEALTH_FRESHNESS].text);
        if (cases[i].is_reported && cases[i].writer == WRITER_THERE)
            assert_string_equal(
                f.health.alarms[HEALTH_FRESHNESS].text,
                "No order has been handled since 17:04; before, there were 200/s, and "
                "the tracker runs");
        flow_summary_free(d);
    }
}

TEST(a_tracker_that_released_its_journal_is_gone)
{
    static const struct {
        const char *name;
        enum writer_state writer;
        int gone, event_age, metrics_age; /* seconds */
        const char *last;                 /* message of the last log line */
        int64_t log_behind;
        enum flow_state state;
    } cases[] = {
        {"killed", WRITER_GONE, 2, 3, 9, NULL, 0, FLOW_GONE},
        {"killed long ago", WRITER_GONE, 200, 201, 205, NULL, 0, FLOW_GONE},
        {"stopped", WRITER_GONE, 2, 3, 9, "tracker stopped", 0, FLOW_STOPPED},
        {"the last words are not read yet", WRITER_GONE, 2, 3, 9, NULL, 7, FLOW_LIVE},
        {"another one tries", WRITER_GONE, 5, 6, 9, "cannot reach Kafka", 0, FLOW_GONE},
        {"events continue", WRITER_GONE, 5, 1, 9, NULL, 0, FLOW_LIVE},
        {"reports continue", WRITER_GONE, 5, 6, 1, NULL, 0, FLOW_LIVE},
        {"there", WRITER_THERE, -1, 3, 9, NULL, 0, FLOW_LIVE},
        {"not seen", WRITER_UNKNOWN, -1, 3, 9, NULL, 0, FLOW_LIVE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);
        struct figures f;

        feed(d, message(0, 1, NOW - cases[i].event_age * INT64_C(1000)));
        feed_log(d, NOW - cases[i].metrics_age * INT64_C(1000), "INFO", "periodic metrics",
                 "{\"lag\":0}");
        if (cases[i].last)
            feed_log(d, NOW - 1900, "INFO", cases[i].last, "{}");
        d->events_reader.writer = cases[i].writer;
        d->events_reader.writer_gone_ms = cases[i].gone * INT64_C(1000);
        d->log_reader.state = READER_OPEN;
        d->log_reader.behind = cases[i].log_behind;
        f = take(d);
        if (f.state != cases[i].state)
            fail_msg("%s: %s", cases[i].name, flow_state_names[f.state]);
        assert_int_equal(f.health.level == LEVEL_CRIT, cases[i].state != FLOW_LIVE);
        flow_summary_free(d);
    }
}

TEST(a_stop_says_whether_an_error_made_it)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 1, NOW - 3000));
    feed_log(d, NOW - 2000, "ERROR", "tracker stopped", "{}");
    assert_string_equal(take(d).health.alarms[HEALTH_FRESHNESS].text,
                        "The tracker has ended with an error and has not run since 17:04; start it "
                        "again");
    feed_log(d, NOW - 1000, "INFO", "tracker stopped", "{}");
    assert_string_equal(take(d).health.alarms[HEALTH_FRESHNESS].text,
                        "The tracker was stopped and has not run since 17:04; start it again");
}

TEST(a_tracker_that_is_gone_says_for_how_long)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 1, NOW - 3000));
    d->events_reader.writer = WRITER_GONE;
    d->events_reader.writer_gone_ms = 2300;
    assert_string_equal(take(d).health.alarms[HEALTH_FRESHNESS].text,
                        "The tracker was killed or has crashed and has not run since 17:04; start "
                        "it again");
    assert_int_equal(take(d).health.at_once, LEVEL_CRIT);
}

/* event_age and log_age are in seconds, -1: never; lag -1: unknown; `stopped`: the last log line
 * says so. */
TEST(the_state_follows_from_ages_and_lag)
{
    static const struct {
        int event_age, log_age, lag;
        bool stopped;
        enum flow_state state;
        enum level freshness;
    } cases[] = {
        {-1, -1, -1, false, FLOW_WAITING, LEVEL_UNKNOWN},
        {1, 1, -1, false, FLOW_LIVE, LEVEL_OK},
        {1, -1, -1, false, FLOW_LIVE, LEVEL_OK},
        {59, 500, 7, false, FLOW_LIVE, LEVEL_OK},
        {61, 5, 0, false, FLOW_IDLE, LEVEL_OK},
        {61, 5, 7, false, FLOW_STUCK, LEVEL_CRIT},
        {61, 5, -1, false, FLOW_QUIET, LEVEL_WARN},
        {-1, 5, -1, false, FLOW_QUIET, LEVEL_UNKNOWN},
        {-1, 5, 0, false, FLOW_IDLE, LEVEL_OK},
        {-1, 5, 7, false, FLOW_IDLE, LEVEL_OK}, /* right after a rotation */
        {91, 93, 7, false, FLOW_STALE, LEVEL_CRIT},
        {70, 75, 7, false, FLOW_IDLE, LEVEL_OK}, /* the event came after the lag was logged */
        {89, 91, 0, false, FLOW_LIVE, LEVEL_OK},
        {89, -1, -1, false, FLOW_LIVE, LEVEL_OK},
        {91, 91, 0, false, FLOW_STALE, LEVEL_CRIT},
        {91, -1, -1, false, FLOW_STALE, LEVEL_CRIT},
        {5, 4, 0, true, FLOW_STOPPED, LEVEL_CRIT},
        {400, 399, 0, true, FLOW_STOPPED, LEVEL_CRIT},
        {1, 30, 0, true, FLOW_LIVE, LEVEL_OK}, /* restarted: there are events after the stop */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);
        char metadata[64];
        struct figures f;

        snprintf(metadata, sizeof(metadata), cases[i].lag < 0 ? "{\"lag\":null}" : "{\"lag\":%d}",
                 cases[i].lag);
        if (cases[i].event_age >= 0)
            feed(d, message(0, 1, NOW - cases[i].event_age * INT64_C(1000)));
        if (cases[i].log_age >= 0)
            feed_log(d, NOW - cases[i].log_age * INT64_C(1000), "INFO", "periodic metrics",
                     metadata);
        if (cases[i].stopped)
            feed_log(d, NOW - cases[i].log_age * INT64_C(1000), "INFO", "tracker stopped", "{}");
        f = take(d);
        if (f.state != cases[i].state ||
            f.health.alarms[HEALTH_FRESHNESS].problem.level != cases[i].freshness)
            fail_msg("case %zu: state %s, %s", i, flow_state_names[f.state],
                     level_names[f.health.alarms[HEALTH_FRESHNESS].problem.level]);
        flow_summary_free(d);
    }
}

TEST(who_holds_the_lock_runs_even_if_its_log_is_not_found)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 1, NOW - 91000));
    assert_int_equal(take(d).state, FLOW_STALE);
    d->events_reader.writer = WRITER_THERE;
    assert_int_equal(take(d).state, FLOW_QUIET);
    assert_string_equal(take(d).health.alarms[HEALTH_FRESHNESS].text,
                        "whether orders wait is unknown without a log: name it with --log");
}

TEST(an_order_that_is_being_processed_after_a_quiet_time_is_no_standstill)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 1, NOW - 300000));
    feed_log(d, NOW - 5000, "INFO", "periodic metrics", "{\"lag\":1,\"head_of_line_ms\":2000}");
    assert_int_equal(take(d).state, FLOW_IDLE);
    feed_log(d, NOW - 4000, "INFO", "periodic metrics", "{\"lag\":1,\"head_of_line_ms\":57000}");
    assert_int_equal(take(d).state, FLOW_STUCK);
}

TEST(a_partition_of_which_no_order_is_done_is_listed_if_orders_wait)
{
    struct flow_summary *d = *state;
    struct figures f = {0};

    feed_log(d, NOW - 9000, "INFO", "tracker started", "{\"topic\":\"orders\"}");
    feed_log(
        d, NOW - 5000, "INFO", "periodic metrics",
        "{\"lag\":7,\"partitions\":[{\"partition\":0,\"lag\":0},{\"partition\":4,\"lag\":7}]}");
    figures_take(&f, d, &usual_settings, NOW);
    assert_int_equal(f.partition_count, 1);
    assert_int_equal(f.partitions[0].number, 4);
    assert_int_equal(f.partitions[0].lag, 7);
    assert_int_equal(f.partitions[0].age_ms, -1);
    free(f.partitions);
}

TEST(the_verdict_on_a_watched_group_names_its_members_and_the_order_that_waits)
{
    static const struct {
        int age_s;
        enum level level;
    } cases[] = {{310, LEVEL_CRIT}, {70, LEVEL_WARN}};
    struct flow_summary *d = *state;

    for (int i = 0; i < 2; i++) {
        char metrics[200];
        struct figures f;

        feed(d, message(0, i, NOW - cases[i].age_s * 1000));
        feed_log(d, NOW - 900000, "INFO", "tracker started", "{\"processor\":\"watch\"}");
        feed_log(d, NOW - 800000, "INFO", "other members of the group have changed",
                 "{\"others\":\"shop on 10.0.0.5\"}");
        snprintf(metrics, sizeof(metrics),
                 "{\"lag\":5,\"processor_in_flight\":0,\"head_of_line_ms\":%d,"
                 "\"head_of_line_partition\":0,\"head_of_line_offset\":2,"
                 "\"head_of_line_order\":\"A-7\"}",
                 cases[i].age_s * 1000);
        feed_log(d, NOW, "INFO", "periodic metrics", metrics);
        f = take(d);
        assert_int_equal(f.health.alarms[HEALTH_FRESHNESS].problem.level, cases[i].level);
        assert_non_null(strstr(f.health.alarms[HEALTH_FRESHNESS].text,
                               "5 records wait; in the group: shop on 10.0.0.5"));
        assert_non_null(strstr(f.health.alarms[HEALTH_PROCESSOR].text,
                               "; it is A-7 at offset 2 of partition 0; in the group: shop"));
    }
}

TEST(a_lag_from_before_the_last_event_does_not_say_that_orders_wait)
{
    struct flow_summary *d = *state;

    feed_log(d, NOW - 80000, "INFO", "periodic metrics", "{\"lag\":7}");
    feed(d, message(0, 1, NOW - 65000));
    assert_string_equal(take(d).health.alarms[HEALTH_FRESHNESS].text,
                        "last event 65 s ago; 80 s ago the lag was 7");
}

TEST(the_rate_is_compared_with_that_of_an_hour_ago)
{
    struct flow_summary *d = *state;
    int64_t offset = 0;

    for (int i = 0; i < 10; i++)
        feed(d, message(0, offset++, NOW - 63 * INT64_C(60000)));
    for (int i = 0; i < 11; i++)
        feed(d, message(0, offset++, NOW - 3 * INT64_C(60000)));
    assert_true(isnan(take(d).vs_hour_ago)); /* that hour is only partly in the journal */
    feed(d, message(1, 0, NOW - 70 * INT64_C(60000)));
    feed(d, message(2, 0, NOW + 86400000)); /* a wrong clock does no lasting harm */
    feed(d, message(0, offset++, NOW - 3 * INT64_C(60000)));
    assert_float_equal(take(d).vs_hour_ago, 0.2, 1e-9);
    assert_int_equal(take(d).ahead_ms, 0);
    assert_int_equal(take(d).event_age_ms, 3 * 60000);
    d->history.is_reading = true;
    assert_true(isnan(take(d).vs_hour_ago));
}

TEST(lag_is_growing_only_when_it_was_there_all_the_time)
{
    static const struct {
        int lags[6];
        enum level level;
    } cases[] = {
        {{0, 0, 0, 0, 0, 1}, LEVEL_OK},
        {{3, 5, 9, 20, 21, 40}, LEVEL_WARN},
        {{3, 5, 9, 2, 21, 40}, LEVEL_OK},
        {{40, 40, 40, 40, 40, 40}, LEVEL_OK},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);

        for (int k = 0; k < 6; k++) {
            char metadata[160];

            snprintf(metadata, sizeof(metadata),
                     "{\"lag\":%d,\"partitions\":[{\"partition\":0,\"offset\":%d,"
                     "\"high_watermark\":9000,\"lag\":%d}]}",
                     cases[i].lags[k], 100 + k, cases[i].lags[k]);
            feed_log(d, NOW - (6 - k) * INT64_C(10000), "INFO", "periodic metrics", metadata);
        }
        assert_int_equal(take(d).health.alarms[HEALTH_PROGRESS].problem.level, cases[i].level);
        flow_summary_free(d);
    }
}

TEST(a_backlog_of_a_slow_handler_is_seen_after_three_lines_of_metrics)
{
    static const struct {
        const char *name;
        int lags[3], done, waiting; /* `done` orders between two lines */
        enum level level;
    } cases[] = {
        {"slow", {10, 210, 410}, 100, 4, LEVEL_WARN},
        {"soon done", {10, 210, 410}, 200, 4, LEVEL_OK},
        {"a burst", {10, 900, 800}, 100, 4, LEVEL_OK},
        {"from 0 on", {0, 210, 410}, 100, 4, LEVEL_OK},
        {"no order waits for it", {10, 210, 410}, 100, 0, LEVEL_OK},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct flow_summary *d = flow_summary_new(10, 10);

        for (int k = 0; k < 3; k++) {
            char metadata[200];

            snprintf(metadata, sizeof(metadata),
                     "{\"lag\":%d,\"processor_waiting\":%d,\"partitions\":[{\"partition\":0,"
                     "\"offset\":%d,\"high_watermark\":9000,\"lag\":%d}]}",
                     cases[i].lags[k], cases[i].waiting, k * cases[i].done, cases[i].lags[k]);
            feed_log(d, NOW - (3 - k) * INT64_C(10000), "INFO", "periodic metrics", metadata);
        }
        if (take(d).health.alarms[HEALTH_PROGRESS].problem.level != cases[i].level)
            fail_msg("%s", cases[i].name);
        flow_summary_free(d);
    }
}

/* ---- several trackers ---- */

struct pair {
    struct flow_summary *whole, *a, *b;
    struct figures f;
};

static struct pair pair_of_trackers(void)
{
    struct pair p = {.whole = flow_summary_new(100, 20),
                     .a = flow_summary_new(100, 20),
                     .b = flow_summary_new(100, 20)};

    p.a->name = "a";
    p.b->name = "b";
    p.a->events_reader.state = p.b->events_reader.state = READER_OPEN;
    p.a->events_reader.was_at_end = p.b->events_reader.was_at_end = true;
    flow_summary_join(p.whole, p.a);
    flow_summary_join(p.whole, p.b);
    return p;
}

static void take_pair(struct pair *p)
{
    flow_summary_sum_readers(p->whole);
    figures_take(&p->f, p->whole, &usual_settings, NOW);
    health_take(&p->f);
}

static void free_pair(struct pair *p)
{
    figures_release(&p->f);
    flow_summary_free(p->a);
    flow_summary_free(p->b);
    flow_summary_free(p->whole);
}

/* An empty list says why it is: "b/tracker.events: Permission denied". */
TEST(of_several_readers_the_sum_names_the_one_that_failed)
{
    struct pair p = pair_of_trackers();

    p.a->events_reader.path = "a/tracker.events";
    p.b->events_reader.path = "b/tracker.events";
    p.b->events_reader.state = READER_FAILED;
    p.b->events_reader.error = EACCES;
    flow_summary_sum_readers(p.whole);
    assert_int_equal(p.whole->events_reader.error, EACCES);
    assert_string_equal(p.whole->events_reader.path, "b/tracker.events");
    free_pair(&p);
}

/* The partition moves from a to b and back. b journals its last offset but does not commit it. */
static void feed_rebalance(struct pair *p)
{
    for (int64_t i = 0; i < 10; i++)
        feed(p->a, message(0, i, NOW - 9000));
    for (int64_t i = 2000; i < 2010; i++)
        feed(p->a, message(0, i, NOW - 3000));
    for (int64_t i = 10; i <= 2000; i++)
        feed(p->b, message(0, i, NOW - 6000));
}

TEST(what_one_tracker_jumps_over_and_another_journals_is_no_gap)
{
    struct pair p = pair_of_trackers();
    size_t at = 0;
    const struct row *row;

    feed_rebalance(&p);
    take_pair(&p);
    assert_int_equal(p.f.total.received, 20 + 1991);
    assert_int_equal(p.f.gaps, 0);
    assert_int_equal(p.f.gaps_15m, 0);
    assert_int_equal(p.f.dups, 0); /* both trackers have offset 2000, each once */
    assert_int_equal(p.f.health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_OK);
    assert_int_equal(p.f.trackers[0].health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_OK);
    assert_int_equal(p.f.partition_count, 1);
    assert_int_equal(p.f.partitions[0].partition->newest_journal, 0);
    while ((row = recent_lines_next(p.whole, false, &at)) != NULL)
        assert_int_equal(row->kind, ROW_OK);
    feed(p.a, message(0, 2009, NOW - 2000));
    feed(p.b, message(0, 2005, NOW - 2000));
    feed(p.b, message(0, 3020, NOW - 1500));
    take_pair(&p);
    assert_int_equal(p.f.dups, 1);
    assert_int_equal(p.f.gaps, 3020 - 2010);
    assert_int_equal(p.f.health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_CRIT);
    free_pair(&p);
}

/* The partition moves from a to b; its last offset for a is a marker. */
TEST(offsets_without_a_record_are_not_missing_between_trackers)
{
    struct pair p = pair_of_trackers();

    feed(p.b, message(0, 0, NOW - 9000));
    feed(p.a, message(0, 1, NOW - 8000));
    feed(p.a, after_skipped(message(0, 5, NOW - 7000), 3));
    feed(p.b, after_skipped(message(0, 8, NOW - 6000), 2)); /* 6, 7 */
    take_pair(&p);
    assert_int_equal(p.f.gaps, 0);
    feed_skip(p.b, 9, 11, 0);
    feed(p.a, message(0, 11, NOW - 6000));
    take_pair(&p);
    assert_int_equal(p.f.gaps, 0);
    feed(p.a, after_skipped(message(0, 15, NOW - 6000), 2)); /* 12 is missing */
    take_pair(&p);
    assert_int_equal(p.f.gaps, 1);
    free_pair(&p);
}

TEST(rows_of_several_trackers_are_merged_by_time)
{
    struct pair p = pair_of_trackers();
    size_t at = 0;

    for (int64_t i = 0; i < 10; i++)
        feed(p.a, message(0, i, NOW - 9000 + i * 100));
    for (int64_t i = 0; i < 10; i++)
        feed(p.b, message(1, i, NOW - 8950 + i * 100));
    assert_int_equal(p.whole->events.total, 20);
    for (int i = 19; i >= 0; i--) {
        const struct row *row = recent_lines_next(p.whole, false, &at);

        assert_int_equal(row->partition, i % 2);
        assert_int_equal(row->offset, i / 2);
    }
    assert_null(recent_lines_next(p.whole, false, &at));
    free_pair(&p);
}

/* b was killed, and nothing says so yet. */
TEST(the_lag_of_a_partition_that_moved_counts_once)
{
    struct pair p = pair_of_trackers();

    feed(p.a, message(0, 1, NOW - 2000));
    feed(p.b, message(1, 1, NOW - 12000));
    feed_log(p.b, NOW - 12000, "INFO", "periodic metrics",
             "{\"lag\":5007,\"partitions\":[{\"partition\":1,\"offset\":1,\"high_watermark\":5002,"
             "\"lag\":5000},{\"partition\":2,\"offset\":1,\"high_watermark\":9,\"lag\":7}]}");
    feed_log(p.a, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":3,\"partitions\":[{\"partition\":0,\"offset\":1,\"high_watermark\":2,"
             "\"lag\":0},{\"partition\":1,\"offset\":4998,\"high_watermark\":5002,\"lag\":3}]}");
    take_pair(&p);
    assert_int_equal(p.f.lag.messages, 10);
    assert_int_equal(p.f.trackers[1].lag.messages, 7);
    assert_int_equal(p.f.lag.max_partition, 1);
    assert_int_equal(p.f.lag.max_messages, 3);
    free_pair(&p);
}

TEST(the_worst_tracker_decides_and_is_named)
{
    struct pair p = pair_of_trackers();

    feed(p.a, message(0, 1, NOW - 2000));
    feed_log(p.a, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":5}");
    feed(p.b, message(1, 1, NOW - 300000));
    feed_log(p.b, NOW - 299000, "INFO", "periodic metrics", "{\"lag\":7}");
    take_pair(&p);
    assert_int_equal(p.f.state, FLOW_LIVE);
    assert_int_equal(p.f.lag.messages, 5); /* the lag of b is no longer known */
    assert_int_equal(p.f.health.level, LEVEL_CRIT);
    assert_string_equal(p.f.health.alarms[HEALTH_FRESHNESS].tracker->name, "b");
    assert_ptr_equal(strstr(p.f.health.alarms[HEALTH_FRESHNESS].text, "b: There has been no sign"),
                     p.f.health.alarms[HEALTH_FRESHNESS].text);
    assert_int_equal(p.f.trackers[0].health.level, LEVEL_OK);
    assert_int_equal(p.f.trackers[1].health.level, LEVEL_CRIT);
    feed_log(p.a, NOW - 500, "INFO", "tracker stopped", "{}");
    feed_log(p.b, NOW - 500, "INFO", "tracker stopped", "{}");
    take_pair(&p);
    assert_int_equal(p.f.state, FLOW_STOPPED);
    assert_int_equal(p.f.lag.messages, 12); /* no tracker took over the partitions */
    free_pair(&p);
}

/* More trackers than partitions: b waits for the end of another one. */
TEST(a_spare_tracker_is_idle)
{
    struct pair p = pair_of_trackers();

    feed(p.a, message(0, 1, NOW - 2000));
    feed_log(p.a, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":0}");
    feed(p.b, message(0, 0, NOW - 300000));
    feed_log(p.b, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":null,\"partitions\":[]}");
    take_pair(&p);
    assert_int_equal(p.f.trackers[1].state, FLOW_IDLE);
    assert_int_equal(p.f.health.level, LEVEL_OK);
    free_pair(&p);
}

TEST(of_several_trackers_those_that_are_gone_are_named)
{
    struct pair p = pair_of_trackers();

    feed_flow(p.a, 20, 10, NOW - 5000);
    feed_flow(p.b, 2000, 10, NOW - 5000);
    feed_log(p.a, NOW - 9000, "INFO", "periodic metrics", "{\"lag\":5}");
    feed_log(p.b, NOW - 9000, "INFO", "periodic metrics", "{\"lag\":7}");
    p.a->events_reader.writer = WRITER_GONE;
    p.a->events_reader.writer_gone_ms = 4900;
    p.b->events_reader.writer = WRITER_THERE;
    take_pair(&p);
    assert_int_equal(p.f.state, FLOW_LIVE);
    assert_int_equal(p.f.writer, WRITER_THERE);
    assert_int_equal(p.f.gone_age_ms, -1);
    assert_int_equal(p.f.lag.messages, 7); /* without the lag of a's partitions */
    assert_string_equal(p.f.health.alarms[HEALTH_FRESHNESS].text,
                        "a: The tracker was killed or has crashed and has not run since 17:04, 5 "
                        "records wait; start it again");
    assert_int_equal(p.f.health.at_once, LEVEL_CRIT);
    p.b->events_reader.writer = WRITER_GONE;
    p.b->events_reader.writer_gone_ms = 2000;
    take_pair(&p);
    assert_int_equal(p.f.state, FLOW_GONE);
    assert_int_equal(p.f.writer, WRITER_GONE);
    assert_int_equal(p.f.gone_age_ms, 2000);
    feed_log(p.b, NOW - 2000, "INFO", "tracker stopped", "{}");
    take_pair(&p);
    assert_int_equal(p.f.state, FLOW_GONE);
    assert_int_equal(p.f.gone_age_ms, 4900);
    free_pair(&p);
}

TEST(history_of_several_trackers_adds_up_in_any_order)
{
    struct pair p = pair_of_trackers();

    for (int64_t i = 500; i < 510; i++)
        feed(p.a, message(0, i, NOW - 2000));
    for (int64_t i = 510; i < 520; i++)
        feed(p.b, message(0, i, NOW - 1000));
    for (int64_t i = 0; i < 500; i++)
        feed_old(i % 100 < 50 ? p.a : p.b, message(0, i, NOW - 5000000 + i));
    flow_summary_end_history(p.a);
    flow_summary_end_history(p.b);
    take_pair(&p);
    assert_int_equal(p.f.total.received, 520);
    assert_int_equal(p.f.gaps, 0);
    assert_int_equal(p.f.dups, 0);
    free_pair(&p);
}

TEST(skipped_history_of_several_trackers_leaves_no_gap)
{
    struct pair p = pair_of_trackers();

    feed(p.a, message(0, 9000, NOW - 5000));
    feed_old(p.a, message(0, 0, NOW - 9000000));
    feed_old(p.b, message(0, 100, NOW - 9000000)); /* partition 0 moved to a */
    feed_old(p.b, message(1, 0, NOW - 9000000));
    p.a->history.is_skipped = p.b->history.is_skipped = true;
    flow_summary_end_history(p.a);
    flow_summary_end_history(p.b);
    feed(p.b, message(1, 9000, NOW - 2000));
    take_pair(&p);
    assert_int_equal(p.f.gaps, 0);
    feed(p.b, message(1, 9002, NOW - 1000));
    take_pair(&p);
    assert_int_equal(p.f.gaps_15m, 1);
    free_pair(&p);
}

/* With --check no history is read. The partition was with a, then with b, then with a again. */
TEST(unread_history_may_hold_what_another_tracker_lacks)
{
    struct pair p = pair_of_trackers();

    p.b->history.is_skipped = true;
    flow_summary_end_history(p.b);
    feed(p.a, message(0, 100, NOW - 7200000));
    feed(p.a, message(0, 9000, NOW - 600000));
    feed(p.b, message(0, 8000, NOW - 650000));
    take_pair(&p);
    assert_int_equal(p.f.gaps_15m, 8999 - 8000);
    feed(p.b, message(0, 8999, NOW - 600000));
    for (int64_t i = 8001; i < 8999; i++)
        feed(p.b, message(0, i, NOW - 600000));
    take_pair(&p);
    assert_int_equal(p.f.gaps_15m, 0);
    free_pair(&p);
}

TEST(while_history_is_read_gaps_between_trackers_are_not_known)
{
    struct pair p = pair_of_trackers();

    p.b->history.is_reading = true;
    feed(p.a, message(0, 100, NOW - 9000));
    feed(p.a, message(0, 9000, NOW - 5000));
    take_pair(&p);
    assert_int_equal(p.f.gaps, -1);
    assert_int_equal(p.f.health.alarms[HEALTH_INTEGRITY].problem.level, LEVEL_UNKNOWN);
    free_pair(&p);
}

TEST(a_missing_journal_does_not_hide_the_others)
{
    struct pair p = pair_of_trackers();

    p.b->events_reader.state = READER_WAITING;
    p.b->events_reader.was_at_end = false;
    feed(p.a, message(0, 1, NOW - 1000));
    take_pair(&p);
    assert_false(p.f.is_catching_up);
    free_pair(&p);
}

TEST(a_recreated_topic_starts_over_in_all_journals)
{
    struct pair p = pair_of_trackers();

    feed(p.a, message(0, 500000, NOW - 9000));
    feed_recreated(p.a, 0, 500001);
    feed(p.a, message(0, 0, NOW - 3000));
    feed(p.b, message(0, 499000, NOW - 8000)); /* its journal is read later */
    feed(p.b, message(0, 1, NOW - 2000));
    take_pair(&p);
    assert_int_equal(p.f.gaps, 0);
    assert_int_equal(p.f.partitions[0].offset, 1);
    free_pair(&p);
}

/* The history is read last, and in it the line about the new topic. */
TEST(a_recreated_topic_that_is_found_late_leaves_no_gap)
{
    struct pair p = pair_of_trackers();

    feed(p.a, message(0, 1000, NOW - 1000));
    feed_recreated(p.b, 0, 500001);
    feed(p.a, message(0, 1001, NOW - 900));
    take_pair(&p);
    assert_int_equal(p.f.gaps, 0);
    assert_int_equal(p.f.partitions[0].offset, 1001);
    free_pair(&p);
}

/* After a change of kafka.topic the journal has partitions of both. */
TEST(the_lag_belongs_to_the_topic_that_is_read)
{
    struct flow_summary *d = *state;
    struct record_line old = message(0, 5, NOW - 9000);
    struct figures f = {0};

    old.message.topic = "earlier";
    feed(d, old);
    feed(d, message(0, 1, NOW - 2000));
    feed_log(d, NOW - 1000, "INFO", "periodic metrics",
             "{\"lag\":7,\"partitions\":[{\"partition\":0,\"offset\":2,\"high_watermark\":9,"
             "\"lag\":7}]}");
    figures_take(&f, d, &usual_settings, NOW);
    health_take(&f);
    assert_int_equal(f.partition_count, 2);
    for (int i = 0; i < 2; i++)
        assert_int_equal(f.partitions[i].lag,
                         strcmp(f.partitions[i].topic, "orders") == 0 ? 7 : -1);
    figures_release(&f);
}

/* Its tracker.metrics_interval_seconds is 300: no line for that long is normal. */
TEST(a_tracker_that_seldom_logs_is_not_stale)
{
    struct flow_summary *d = *state;

    feed(d, message(0, 1, NOW - 900000));
    feed_log(d, NOW - 500000, "INFO", "periodic metrics", "{\"lag\":0}");
    feed_log(d, NOW - 200000, "INFO", "periodic metrics", "{\"lag\":0}");
    assert_int_equal(take(d).state, FLOW_STALE);
    d->events_reader.writer = WRITER_THERE;
    assert_int_equal(take(d).state, FLOW_IDLE);
}

TEST(a_handler_whose_orders_all_become_dead_letters_is_not_called_healthy)
{
    struct flow_summary *d = *state;

    feed_log_error(d, NOW - 9000, "WARN", "attempt failed, retrying", "gone away", "{}");
    feed_refusal(d, NOW - 8000, "gone away");
    feed_log(d, NOW - 1000, "INFO", "periodic metrics", "{\"lag\":0,\"last_success\":null}");
    assert_int_equal(take(d).health.alarms[HEALTH_PROCESSOR].problem.level, LEVEL_WARN);
}

/* ---- deferred and late lines ---- */

/* A step is a kind and an offset: "r" a record's line, "d" a deferred one, "D" its repeat, "L" a
 * late outcome. "|" is a rotation, and ">" goes on in the other tracker. */
static void feed_steps(struct flow_summary *const parts[2], const char *steps)
{
    struct flow_summary *d = parts[0];

    for (const char *at = steps; *at; at++) {
        struct record_line r = message(0, at[1] - '0', NOW - 1000 + (at - steps));
        LOCAL_STRBUF text = {0};

        r.is_late = *at == 'D' || *at == 'L';
        if (*at == 'd' || *at == 'D')
            journal_line_write_deferred(&r, NOW, NOW + 1000, &text);
        else if (*at == 'r' || *at == 'L')
            journal_line_write(&r, &text);
        else if (*at == '|')
            flow_summary_end_file(d, false);
        else if (*at == '>')
            d = parts[1];
        if (text.len > 0)
            feed_text(d, text.data, text.len - 1);
    }
}

TEST(late_lines_neither_make_a_gap_nor_fill_one)
{
    static const struct {
        const char *steps;
        uint64_t missing;
    } cases[] = {
        {"r0 d1 r2 D1 L1 r3", 0},   {"r5 L1 r6", 0},
        {"L1 D2 r5 r6", 0},         {"r0 d1 r2 | L1 r3", 0},
        {"r0 d1 r2 > D1 L1 r3", 0}, {"r0 r2 L1 r3", 1},
        {"r0 | D1 L1 r2", 1},       {"r0 > L1 r2", 1},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct flow_summary *whole = flow_summary_new(100, 10);
        struct flow_summary *const parts[2] = {flow_summary_new(100, 10),
                                               flow_summary_new(100, 10)};

        flow_summary_join(whole, parts[0]);
        flow_summary_join(whole, parts[1]);
        feed_steps(parts, cases[i].steps);
        assert_int_equal(offset_gaps_missing(&whole->partitions.items[0]->offsets),
                         cases[i].missing);
        assert_int_equal(whole->partitions.items[0]->dups, 0);
        flow_summary_free(parts[0]);
        flow_summary_free(parts[1]);
        flow_summary_free(whole);
    }
}

TEST(a_new_record_ends_a_replay_even_if_it_is_deferred)
{
    struct flow_summary *d = *state;
    struct record_line again = message(0, 0, NOW - 2000);

    feed(d, message(0, 0, NOW - 3000));
    again.replay = true;
    feed(d, again);
    assert_true(take(d).is_rewound);
    feed_steps((struct flow_summary *const[]){d, NULL}, "d1 d2 L1 L2");
    assert_false(take(d).is_rewound);
    assert_int_equal(d->repeated.count, 1);
}

TEST(a_deferred_record_has_a_row_but_is_not_counted_and_a_late_replay_has_none)
{
    static const char replay[] =
        "{\"timestamp\":\"2026-11-22T17:04:31.000Z\",\"event_type\":\"journal.replay\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"from\":0,\"to\":9,\"late\":true}";
    struct flow_summary *d = *state;

    feed_steps((struct flow_summary *const[]){d, NULL}, "d0");
    feed_text(d, replay, strlen(replay));
    assert_int_equal(d->events.total, 1);
    assert_int_equal(event_row(d, 1)->kind, ROW_RETRY);
    assert_int_equal(d->partitions.items[0]->received, 0);
}
