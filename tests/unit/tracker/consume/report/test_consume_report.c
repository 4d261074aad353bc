#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/strbuf.h"
#include "support/flow_world.h"
#include "support/test.h"

EACH_TEST(world_set_up, world_tear_down)

static struct fake_answer be_silent_in_partition_0(void *, const struct attempt *a)
{
    return (struct fake_answer){.later = a->message->partition == 0, .after_ms = -1};
}

TEST(the_metrics_are_logged_at_their_interval)
{
    struct world *w = *state;
    const struct fake_log_entry *entry;

    w->sink.otherwise.report_later = true;
    w->processor.decide = be_silent_in_partition_0;
    world_add_orders(w, 0, 3);
    world_add_orders(w, 1, 4);
    fake_source_add(&w->source, 1, "broken");
    world_add_orders(w, 1, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_run_for(w, 9999);
    assert_int_equal(fake_log_count(&w->log, EVENT_TRACKER_METRICS), 0);
    world_run_for(w, 20001);
    assert_in_range(fake_log_count(&w->log, EVENT_TRACKER_METRICS), 2, 3);
    entry = fake_log_last(&w->log, EVENT_TRACKER_METRICS);
    assert_non_null(strstr(entry->fields, "\"messages_received\":4,\"messages_processed\":4,"));
    assert_non_null(strstr(entry->fields, "\"lag\":9}"));
    assert_non_null(strstr(entry->fields, "\"lanes_waiting\":0,\"lanes_blocked\":0,"
                                          "\"dlq_pending\":1"));
    fake_sink_report(&w->sink, 0, SINK_OK);
}

/* The sink accepted the dead letter, but does not report. */
TEST(a_dead_letter_that_waits_too_long_is_logged_once_and_its_end_once)
{
    const enum log_event_id delayed = EVENT_DEAD_LETTER_DELAYED;
    const enum log_event_id over = EVENT_DEAD_LETTER_NOT_DELAYED;
    struct world *w = *state;
    const struct fake_log_entry *entry;

    w->sink.otherwise.report_later = true;
    world_add_orders(w, 0, 2);
    fake_source_add(&w->source, 0, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 1);
    world_run_for(w, 9000);
    fake_source_add(&w->source, 1, "broken");
    assert_int_equal(fake_log_count(&w->log, delayed), 0);
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, delayed), 1);
    entry = fake_log_last(&w->log, delayed);
    assert_int_equal(entry->level, LOG_WARN);
    assert_non_null(strstr(entry->fields, "count=1 partition=0 offset=2 waiting_ms=10"));
    fake_sink_report(&w->sink, 0, SINK_OK);
    world_run_for(w, 1000);
    assert_int_equal(fake_log_count(&w->log, over), 0);
    fake_sink_report(&w->sink, 1, SINK_OK);
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, over), 1);
    assert_int_equal(fake_log_count(&w->log, delayed), 1);
    assert_int_equal(world_committed(w, 0), 3);
}

TEST(a_dead_letter_that_is_acknowledged_soon_is_not_logged)
{
    struct world *w = *state;

    fake_source_add(&w->source, 0, "broken");
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 60000);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_DEAD_LETTER_DELAYED), 0);
}

/* Retention counts from the time of the record, which may be older than our run. */
TEST(retention_is_reported_before_it_deletes_orders_that_wait)
{
    const enum log_event_id expiring = EVENT_OFFSETS_EXPIRING;
    const int64_t hour_ms = 3600000;
    struct world *w = *state;
    const struct fake_log_entry *entry;
    char brokers[600] = "";

    memset(brokers, 'b', sizeof(brokers) - 1);
    w->policy.broker = brokers;
    w->processor.decide = world_fail_in_partition_0;
    w->policy.lane.retry.initial_delay_ms = w->policy.lane.retry.max_delay_ms = 100 * hour_ms;
    w->clock.wall = FAKE_SOURCE_TIME_MS;
    world_add_orders(w, 0, 2);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 2 * hour_ms);
    assert_int_equal(fake_log_count(&w->log, expiring), 0); /* it is not known */
    w->source.knows_retention = true;
    w->source.retention_ms = 5 * hour_ms;
    world_run_for(w, 2 * hour_ms - 300000);
    assert_int_equal(fake_log_count(&w->log, expiring), 0);
    world_run_for(w, 420000);
    assert_int_equal(fake_log_count(&w->log, expiring), 1);
    entry = fake_log_last(&w->log, expiring);
    assert_non_null(strstr(entry->fields, "partition=0 offset=0 age_ms=144"));
    assert_non_null(strstr(entry->fields, "--add-config retention.ms=54000000"));
    w->source.retention_ms = 15 * hour_ms;
    world_run_for(w, hour_ms);
    assert_int_equal(fake_log_count(&w->log, expiring), 1);
}

TEST(a_retention_of_0_is_reported_with_a_remedy_that_keeps_the_order)
{
    const int64_t hour_ms = 3600000;
    struct world *w = *state;
    const struct fake_log_entry *entry;

    w->processor.decide = world_fail_in_partition_0;
    w->policy.lane.retry.initial_delay_ms = w->policy.lane.retry.max_delay_ms = 100 * hour_ms;
    w->clock.wall = FAKE_SOURCE_TIME_MS;
    w->source.knows_retention = true;
    world_add_orders(w, 0, 2);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, hour_ms / 4);
    entry = fake_log_last(&w->log, EVENT_OFFSETS_EXPIRING);
    assert_non_null(entry);
    assert_non_null(strstr(entry->fields, " retention_ms=0 "));
    assert_null(strstr(entry->fields, "retention.ms=0"));
}

static struct fake_answer unavailable_if(void *ctx, const struct attempt *)
{
    const bool *is_down = ctx;

    return (struct fake_answer){.kind = *is_down ? ATTEMPT_UNAVAILABLE : ATTEMPT_OK};
}

TEST(an_unavailable_processor_is_reported_once_and_so_is_its_return)
{
    const enum log_event_id down = EVENT_PROCESSOR_UNAVAILABLE;
    const enum log_event_id up = EVENT_PROCESSOR_AVAILABLE;
    struct world *w = *state;
    struct strbuf metrics = {0};
    bool is_down = true;

    w->processor.decide = unavailable_if;
    w->processor.decide_ctx = &is_down;
    for (int32_t p = 0; p < 2; p++)
        world_add_orders(w, p, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 2); /* the last one is empty */
    world_run_for(w, 600000);
    assert_int_equal(fake_log_count(&w->log, down), 1);
    assert_int_equal(fake_log_last(&w->log, down)->level, LOG_ERROR);
    assert_non_null(strstr(fake_log_last(&w->log, down)->fields, "remedy=")); /* also on stderr */
    assert_int_equal(fake_log_count(&w->log, up), 0);
    assert_int_equal(w->lines, 0);
    assert_int_equal(w->sink.count, 0);
    consume_write_metrics(&w->c, &metrics);
    assert_non_null(strstr(metrics.data, "\"lanes_blocked\":2"));
    assert_non_null(strstr(metrics.data, "\"processor_unavailable\":true"));
    assert_non_null(strstr(metrics.data, "\"head_of_line_ms\":600000"));
    assert_non_null(strstr(metrics.data, "\"head_of_line_offset\":0"));
    is_down = false;
    world_run_for(w, 31000);
    assert_int_equal(fake_log_count(&w->log, up), 1);
    assert_int_equal(w->lines, 10);
    assert_int_equal(w->c.env.metrics.retried, 0);
    strbuf_release(&metrics);
}

static struct fake_answer given(void *ctx, const struct attempt *)
{
    return *(const struct fake_answer *)ctx;
}

TEST(a_processor_is_available_again_when_it_answers_not_when_it_is_silent)
{
    struct fake_answer answer = {.kind = ATTEMPT_UNAVAILABLE};
    struct world *w = *state;

    w->processor.decide = given;
    w->processor.decide_ctx = &answer;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 60000);
    answer = (struct fake_answer){.kind = ATTEMPT_RETRY, .reason = RECORD_TIMEOUT};
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, EVENT_PROCESSOR_UNAVAILABLE), 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_PROCESSOR_AVAILABLE), 0);
    answer = (struct fake_answer){.kind = ATTEMPT_OK};
    world_add_orders(w, 0, 1);
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, EVENT_PROCESSOR_AVAILABLE), 1);
}

static struct fake_answer unavailable_because(void *ctx, const struct attempt *)
{
    const char *const *why = ctx;

    return (struct fake_answer){.kind = ATTEMPT_UNAVAILABLE, .text = *why};
}

TEST(another_reason_why_the_processor_is_unavailable_is_reported)
{
    const enum log_event_id down = EVENT_PROCESSOR_UNAVAILABLE;
    struct world *w = *state;
    const char *why = "answered 401: 7f3a: who are you?";

    w->processor.decide = unavailable_because;
    w->processor.decide_ctx = &why;
    world_add_orders(w, 0, 5);
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 60000);
    why = "answered 401: 90bc: who are you?";
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, down), 1);
    why = "Failed to connect to 127.0.0.1 port 1 after 0 ms";
    world_run_for(w, 60000);
    why = "Failed to connect to 127.0.0.1 port 1 after 3 ms";
    world_run_for(w, 60000);
    assert_int_equal(fake_log_count(&w->log, down), 2);
    assert_string_equal(fake_log_last(&w->log, down)->error,
                        "Failed to connect to 127.0.0.1 port 1 after 0 ms");
}
