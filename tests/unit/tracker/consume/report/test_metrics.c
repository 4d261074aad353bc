#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>

#include "base/mem.h"
#include "base/rng.h"
#include "support/fake_clock.h"
#include "support/fake_journal.h"
#include "support/fake_log.h"
#include "support/fake_processor.h"
#include "support/fake_sink.h"
#include "support/fake_source.h"
#include "support/test.h"
#include "tracker/consume/consume_internal.h"

/* The flow with fakes around it. Most tests make no turn, but set what the metrics show. */
struct fixture {
    struct fake_clock clock;
    struct fake_source source;
    struct fake_sink sink;
    struct fake_processor processor;
    struct fake_journal journal;
    struct fake_log log;
    struct clock clock_port;
    struct source source_port;
    struct sink sink_port;
    struct processor processor_port;
    struct journal_port journal_port;
    struct log log_port;
    struct consume c;
};

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));
    const struct consume_policy policy = {.metrics_interval_ms = 10000};
    const struct consume_ports ports = {.source = &f->source_port,
                                        .sink = &f->sink_port,
                                        .processor = &f->processor_port,
                                        .journal = &f->journal_port,
                                        .clock = &f->clock_port,
                                        .log = &f->log_port};

    f->clock_port = fake_clock_port(&f->clock);
    f->source_port = fake_source_port(&f->source);
    f->sink_port = fake_sink_port(&f->sink);
    f->processor_port = fake_processor_port(&f->processor);
    f->journal_port = fake_journal_port(&f->journal);
    f->log_port = fake_log_port(&f->log);
    consume_init(&f->c, &policy, &ports, 1);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    consume_release(&f->c);
    fake_source_release(&f->source);
    fake_sink_release(&f->sink);
    fake_processor_release(&f->processor);
    fake_journal_release(&f->journal);
    fake_log_release(&f->log);
    free(f);
    return 0;
}

static void settle(struct fixture *f, enum record_outcome outcome, int64_t latency_ms)
{
    struct metrics *m = &f->c.env.metrics;

    m->received++;
    m->outcomes[outcome]++;
    histogram_add(&m->latency, latency_ms);
}

/* Returns the parsed summary; the caller deletes it. */
static cJSON *summary(struct fixture *f, int64_t now_ms)
{
    struct strbuf text = {0};
    cJSON *json;

    f->c.env.now_ms = now_ms;
    consume_write_metrics(&f->c, &text);
    json = cJSON_Parse(strbuf_text(&text));
    assert_non_null(json);
    strbuf_release(&text);
    return json;
}

static double number(const cJSON *json, const char *key)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(json, key);

    assert_true(cJSON_IsNumber(item));
    return item->valuedouble;
}

static bool is_null(const cJSON *json, const char *key)
{
    return cJSON_IsNull(cJSON_GetObjectItemCaseSensitive(json, key));
}

/* Returns a member of "latency_ms" in the summary; -1 for null. */
static double percentile(struct fixture *f, const char *key)
{
    cJSON *json = summary(f, 10000);
    const cJSON *list = cJSON_GetObjectItemCaseSensitive(json, "latency_ms");
    double ms = is_null(list, key) ? -1 : number(list, key);

    cJSON_Delete(json);
    return ms;
}

EACH_TEST(set_up, tear_down)

TEST(the_summary_has_its_keys_in_order)
{
    static const char *const keys[] = {
        "uptime_seconds",
        "messages_received",
        "messages_processed",
        "messages_failed",
        "messages_retried",
        "messages_dead_lettered",
        "messages_dropped",
        "partitions",
        "topic",
        "topic_partitions",
        "latency_ms",
        "fsync_ms_max",
        "lanes_waiting",
        "lanes_blocked",
        "dlq_pending",
        "processor_in_flight",
        "processor_ms",
        "processor_unavailable",
        "processor_answers_ignored",
        "handler_ms",
        "processor_waiting",
        "processor_workers",
        "processor_workers_busy",
        "head_of_line_ms",
        "head_of_line_partition",
        "head_of_line_offset",
        "head_of_line_order",
        "last_success",
        "evidence",
        "messages_per_second",
        "success_rate_percent",
        "lag",
    };
    struct fixture *f = *state;
    cJSON *json;
    const cJSON *item;

    json = summary(f, 1000);
    item = json->child;
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++, item = item->next) {
        assert_non_null(item);
        assert_string_equal(item->string, keys[i]);
    }
    assert_null(item);
    cJSON_Delete(json);
}

TEST(outcomes_are_counted)
{
    struct fixture *f = *state;
    cJSON *json;

    for (int i = 0; i < 6; i++)
        settle(f, RECORD_PROCESSED, 5);
    for (int i = 0; i < 2; i++)
        settle(f, RECORD_DEAD_LETTERED, 5);
    settle(f, RECORD_DROPPED, 5);
    f->c.env.metrics.retried = 4;
    f->journal.fsync_ms_max = 7;
    json = summary(f, 3999);
    assert_true(number(json, "uptime_seconds") == 3);
    assert_true(number(json, "messages_received") == 9);
    assert_true(number(json, "messages_processed") == 6);
    assert_true(number(json, "messages_failed") == 3);
    assert_true(number(json, "messages_dead_lettered") == 2);
    assert_true(number(json, "messages_dropped") == 1);
    assert_true(number(json, "messages_retried") == 4);
    assert_true(number(json, "success_rate_percent") == (double)66.66); /* rounded down */
    assert_true(number(json, "messages_per_second") == 2.25);
    assert_true(number(json, "fsync_ms_max") == 7);
    cJSON_Delete(json);
}

TEST(a_hundred_percent_says_that_nothing_failed)
{
    struct fixture *f = *state;
    cJSON *json;

    f->c.env.metrics.received = 10000000;
    f->c.env.metrics.outcomes[RECORD_PROCESSED] = 9999999;
    json = summary(f, 1);
    assert_true(number(json, "success_rate_percent") == (double)99.99);
    cJSON_Delete(json);
    f->c.env.metrics.outcomes[RECORD_PROCESSED]++;
    json = summary(f, 1);
    assert_true(number(json, "success_rate_percent") == 100);
    cJSON_Delete(json);
}

TEST(what_is_not_known_is_null)
{
    struct fixture *f = *state;
    cJSON *json;

    json = summary(f, 0);
    assert_true(is_null(json, "success_rate_percent"));
    assert_true(is_null(json, "messages_per_second"));
    assert_true(is_null(json, "lag"));
    assert_true(is_null(cJSON_GetObjectItem(json, "latency_ms"), "p50"));
    assert_true(is_null(cJSON_GetObjectItem(json, "latency_ms"), "p99"));
    cJSON_Delete(json);
}

/* A lane that has not started, since its partition has no leader. */
static struct lane *add_lane(struct fixture *f, int32_t partition)
{
    const struct assigned_partition a = {.partition = partition, .committed = -1, .high = -1};

    f->source.partitions[partition].is_ours = true;
    rebalance_assign(&f->c, &(struct source_event){.assigned = &a, .count = 1});
    return f->c.lane_of[partition];
}

TEST(lanes_are_counted_by_what_they_wait_for)
{
    struct fixture *f = *state;
    cJSON *json;

    for (int32_t i = 0; i < 3; i++)
        add_lane(f, i);
    f->c.lanes[0]->slots.counts[SLOT_WAITING] = 2;
    f->c.lanes[1]->slots.counts[SLOT_BLOCKED] = 1;
    f->c.lanes[2]->slots.counts[SLOT_PARKED] = 1;
    f->c.env.pace.down_ms = 1;
    json = summary(f, 1);
    assert_true(number(json, "lanes_waiting") == 1);
    assert_true(number(json, "lanes_blocked") == 2);
    assert_true(cJSON_IsTrue(cJSON_GetObjectItem(json, "processor_unavailable")));
    cJSON_Delete(json);
}

TEST(the_lag_is_the_sum_or_unknown)
{
    static const int64_t positions[] = {10, 20, 31};
    static const int64_t ends[] = {15, 20, 30};
    struct fixture *f = *state;
    const cJSON *one;
    cJSON *json;

    for (int32_t i = 0; i < 3; i++) {
        f->source.partitions[i].end = ends[i];
        add_lane(f, i)->position = positions[i];
    }
    json = summary(f, 1);
    assert_true(number(json, "lag") == 5);
    one = cJSON_GetArrayItem(cJSON_GetObjectItem(json, "partitions"), 2);
    assert_true(number(one, "partition") == 2);
    assert_true(number(one, "offset") == 31);
    assert_true(number(one, "high_watermark") == 30);
    assert_true(number(one, "lag") == 0);
    cJSON_Delete(json);
    f->source.partitions[1].was_unknown = true;
    json = summary(f, 1);
    assert_true(is_null(json, "lag"));
    one = cJSON_GetArrayItem(cJSON_GetObjectItem(json, "partitions"), 1);
    assert_true(is_null(one, "high_watermark"));
    assert_true(is_null(one, "lag"));
    cJSON_Delete(json);
}

TEST(a_new_interval_begins_with_nothing)
{
    struct fixture *f = *state;
    struct err e = {0};
    cJSON *json;

    for (int i = 0; i < 100; i++)
        settle(f, RECORD_PROCESSED, 1000);
    f->clock.mono = 10000;
    assert_true(consume_turn(&f->c, &e) >= 0);
    assert_true(percentile(f, "p50") == -1);
    for (int i = 0; i < 20; i++)
        settle(f, RECORD_PROCESSED, 3);
    json = summary(f, 20000);
    assert_true(number(json, "messages_received") == 120);
    assert_true(number(json, "messages_per_second") == 2);
    assert_true(percentile(f, "p99") == 3);
    cJSON_Delete(json);
}

static int compare(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

    return x < y ? -1 : x > y;
}

TEST(shares_of_the_latencies_are_right_within_one_percent)
{
    static const struct {
        const char *key;
        int percent;
    } shares[] = {{"p50", 50}, {"p95", 95}, {"p99", 99}};
    static int64_t values[5000];
    struct fixture *f = *state;
    struct rng rng;

    rng_seed(&rng, 3);
    for (int shape = 0; shape < 3; shape++) {
        f->c.env.metrics.latency = (struct histogram){0};
        for (int i = 0; i < 5000; i++) {
            values[i] = shape == 0   ? rng_range(&rng, 0, 5)
                        : shape == 1 ? rng_range(&rng, 0, 100000)
                                     : INT64_C(1) << rng_range(&rng, 0, 31);
            settle(f, RECORD_PROCESSED, values[i]);
        }
        qsort(values, 5000, sizeof(values[0]), compare);
        for (size_t i = 0; i < sizeof(shares) / sizeof(shares[0]); i++) {
            double exact = (double)values[5000 / 100 * shares[i].percent - 1];
            double found = percentile(f, shares[i].key);

            assert_true(found >= exact * 0.99 - 0.5 && found <= exact * 1.01 + 0.5);
        }
    }
}

TEST(latencies_out_of_any_range_are_taken)
{
    static const struct {
        int64_t given;
        double low, high;
    } cases[] = {
        {INT64_MIN, 0, 0}, {-5, 0, 0}, {0, 0, 0},
        {1, 1, 1},         {2, 2, 2},  {INT64_MAX, 0x1.fp37, 0x1p38},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        double found;

        f->c.env.metrics.latency = (struct histogram){0};
        settle(f, RECORD_PROCESSED, cases[i].given);
        found = percentile(f, "p50");
        assert_true(found >= cases[i].low && found <= cases[i].high);
    }
}
