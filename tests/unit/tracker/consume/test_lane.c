#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "record/lines/journal_line.h"
#include "support/fake_clock.h"
#include "support/fake_log.h"
#include "support/fake_processor.h"
#include "support/fake_sink.h"
#include "support/fake_source.h"
#include "support/redriven.h"
#include "support/test.h"
#include "support/valid_order.h"
#include "tracker/consume/dlq_writer.h"
#include "tracker/consume/fate.h"
#include "tracker/consume/lane_lines.h"
#include "tracker/consume/wind_down.h"
#include "tracker/consume/window.h"
#include "tracker/consume/deferred/late.h"

#define WALL_MS  INT64_C(1795367071402)
#define ORDER_MS INT64_C(1795367070000) /* timestamp of VALID_ORDER */

/* One lane with fakes around it, and the last record that it settled. */
struct fixture {
    struct fake_source source;
    struct fake_sink sink;
    struct fake_processor processor;
    struct fake_log log;
    struct source source_port;
    struct sink sink_port;
    struct processor processor_port;
    struct log log_port;
    struct lane_policy policy;
    struct lane_env env;
    struct lane lane;
    size_t settled;
    struct record_line last;
    struct strbuf line; /* of `last` */
};

static void on_settled(void *ctx, const struct record_line *r)
{
    struct fixture *f = ctx;

    f->settled++;
    f->last = *r;
    strbuf_release(&f->line);
    f->line = f->env.lines;
    f->env.lines = (struct strbuf){0};
}

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));

    f->source_port = fake_source_port(&f->source);
    f->sink_port = fake_sink_port(&f->sink);
    f->processor_port = fake_processor_port(&f->processor);
    f->log_port = fake_log_port(&f->log);
    f->source.partitions[2].is_ours = true;
    f->policy = (struct lane_policy){
        .retry = {.max_attempts = 3,
                  .initial_delay_ms = 100,
                  .max_delay_ms = 5000,
                  .multiplier = 2,
                  .jitter = RETRY_JITTER_NONE},
        .patience = {.limit_ms = 3600000, .counts_attempts = true},
        .format = order_format_make(ORDER_BUILTIN, NULL),
        .max_message_bytes = 1000,
        .group = "group",
        .dlq_topic = "orders-dlq",
    };
    f->env = (struct lane_env){
        .policy = &f->policy,
        .source = &f->source_port,
        .sink = &f->sink_port,
        .processor = &f->processor_port,
        .log = &f->log_port,
        .topic = "orders",
        .schedule = {.retry = &f->policy.retry, .patience = f->policy.patience},
        .deferred.max_bytes = 1 << 20,
        .now_ms = 5000,
        .wall_ms = WALL_MS,
        .observe = on_settled,
        .observe_ctx = f,
    };
    lane_init(&f->lane, 2, 1, &f->env);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    wind_down_abandon(&f->lane, &f->env);
    lane_release(&f->lane);
    slot_pool_release(&f->env.pool);
    strbuf_release(&f->env.lines);
    fake_source_release(&f->source);
    fake_sink_release(&f->sink);
    fake_processor_release(&f->processor);
    fake_log_release(&f->log);
    strbuf_release(&f->line);
    test_free(f);
    return 0;
}

static void take_bytes(struct fixture *f, const char *value, size_t len)
{
    struct message m;

    fake_source_add_bytes(&f->source, 2, "key", 3, value, len);
    assert_int_equal(f->source_port.fetch(&f->source, 2, &m), FETCH_MESSAGE);
    window_take(&f->lane, &f->env, &m);
}

static void take(struct fixture *f, const char *value)
{
    take_bytes(f, value, value ? strlen(value) : 0);
}

/* Returns the i-th record of the window. */
static struct slot *slot_at(const struct fixture *f, size_t i)
{
    assert_true(i < f->lane.slots.count);
    return slots_at(&f->lane.slots, i);
}

static enum slot_state state_of(const struct fixture *f, size_t i)
{
    return slot_at(f, i)->state;
}

static void run(struct fixture *f)
{
    late_run(&(struct lane *){&f->lane}, 1, 0, &f->env);
    window_run(&f->lane, &f->env);
    window_write_lines(&f->lane, &f->env);
}

static void take_answer(struct fixture *f, const struct attempt_result *r)
{
    fate_answered(&f->lane, &f->env, r);
    window_write_lines(&f->lane, &f->env);
}

static void sleep_ms(struct fixture *f, int64_t ms)
{
    f->env.now_ms += ms;
    f->env.wall_ms += ms;
    run(f);
}

/* Advances the clock to the lane's deadline. */
static void sleep_to_deadline(struct fixture *f)
{
    int64_t ms = window_due_ms(&f->lane) - f->env.now_ms;

    assert_in_range(ms, 0, INT32_MAX); /* or there is no deadline */
    sleep_ms(f, ms);
}

static void answer(struct fixture *f, enum result_kind kind)
{
    struct attempt_result r;

    fake_processor_answer(&f->processor, kind);
    assert_int_equal(f->processor_port.next_result(&f->processor, f->env.now_ms, &r), 1);
    take_answer(f, &r);
}

static void report(struct fixture *f)
{
    struct sink_report r;

    assert_int_equal(state_of(f, 0), SLOT_SENDING);
    assert_int_equal(f->sink_port.next_report(&f->sink, &r), 1);
    assert_int_equal(r.tag, lane_tag(&f->lane, slot_at(f, 0)));
    dlq_writer_reported(&f->lane, &f->env, &r);
    window_write_lines(&f->lane, &f->env);
}

static void assert_settled(struct fixture *f, enum record_outcome outcome,
                           enum record_reason reason, int attempts)
{
    assert_true(lane_lines_take_hash(&f->lane, &f->env) != 0);
    assert_int_equal(f->settled, 1);
    assert_int_equal(f->last.outcome, outcome);
    assert_int_equal(f->last.reason, reason);
    assert_int_equal(f->last.attempts, attempts);
    assert_true(lane_is_idle(&f->lane));
    assert_int_equal(f->source.outstanding, 0);
    assert_int_equal(f->lane.watermark.mark.next, f->last.message.offset + 1);
}

static void assert_held(const struct fixture *f, enum slot_state state)
{
    assert_int_equal(f->lane.slots.count, 1);
    assert_int_equal(state_of(f, 0), state);
    assert_int_equal(f->settled, 0);
    assert_int_equal(f->source.outstanding, 1);
    assert_int_equal(f->lane.watermark.mark.next, -1);
}

EACH_TEST(set_up, tear_down)

/* ---- attempts ---- */
TEST(an_order_is_processed_at_once)
{
    struct fixture *f = *state;

    take(f, VALID_ORDER);
    assert_settled(f, RECORD_PROCESSED, RECORD_REASON_NONE, 1);
    assert_true(f->last.order->is_decoded);
    assert_null(f->last.error);
    assert_non_null(strstr(f->line.data, "\"order_id\":\"o-1\""));
    assert_int_equal(f->lane.position, 1);
    assert_int_equal(f->sink.count, 0);
    assert_int_equal(f->env.metrics.received, 1);
    assert_int_equal(f->env.metrics.outcomes[RECORD_PROCESSED], 1);
    assert_int_equal(histogram_count_to(&f->env.metrics.latency, WALL_MS - ORDER_MS), 1);
    assert_int_equal(f->env.metrics.retried, 0);
}

TEST(an_order_is_processed_by_a_later_answer)
{
    struct fixture *f = *state;

    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    take(f, VALID_ORDER);
    assert_held(f, SLOT_ATTEMPTING);
    sleep_ms(f, 17);
    answer(f, ATTEMPT_OK);
    assert_settled(f, RECORD_PROCESSED, RECORD_REASON_NONE, 1);
    assert_int_equal(histogram_quantile(&f->env.metrics.processor, 1), 17);
}

/* A later start without the settings of the code is refused by it. */
TEST(the_mark_of_a_batch_says_whether_code_has_had_an_order)
{
    struct fixture *f = *state;
    struct checkpoint saved = {.processor = CHECKPOINT_SIMULATE};
    const struct journal_mark *mark = &f->lane.watermark.mark;

    f->policy.processor = "command";
    f->policy.dlq_topic = NULL;
    take(f, "{");
    checkpoint_advance(&saved, "orders", mark, 1);
    assert_string_equal(saved.processor, CHECKPOINT_SIMULATE);
    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    take(f, VALID_ORDER);
    answer(f, ATTEMPT_OK);
    take(f, "{");
    checkpoint_advance(&saved, "orders", mark, 1);
    assert_string_equal(saved.processor, "command");
    watermark_hand_over(&f->lane.watermark, 1);
    assert_null(mark->processor);
    checkpoint_release(&saved);
}

static void take_redriven(struct fixture *f, const char *value)
{
    const struct message m = {
        .key = "key", .key_len = 3, .value = value, .value_len = strlen(value)};

    f->source.headers = redriven_headers(&m, "orders/2/7/1795");
    f->source.header_count = REDRIVEN_HEADERS;
    take(f, value);
}

/* Whether it is processed the second time, or still unreadable. */
TEST(the_line_of_a_redriven_record_has_the_time_of_the_first_one)
{
    struct fixture *f = *state;

    f->policy.processor = "command";
    f->policy.dlq_topic = NULL;
    take_redriven(f, VALID_ORDER);
    assert_int_equal(f->last.first_timestamp_ms, 1795);
    take_redriven(f, "{");
    assert_int_equal(f->last.outcome, RECORD_DROPPED);
    assert_int_equal(f->last.first_timestamp_ms, 1795);
    f->policy.processor = NULL; /* simulated */
    take_redriven(f, VALID_ORDER);
    assert_int_equal(f->settled, 3);
    assert_int_equal(f->last.first_timestamp_ms, 0);
}

TEST(the_processor_gets_short_ids_if_the_user_wants_them)
{
    struct fixture *f = *state;

    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    take(f, VALID_ORDER);
    assert_false(f->processor.pending[0].attempt.message->has_short_id);
    answer(f, ATTEMPT_OK);
    f->policy.has_short_ids = true;
    take(f, VALID_ORDER);
    assert_true(f->processor.pending[0].attempt.message->has_short_id);
}

TEST(a_transient_failure_is_retried_after_its_delay)
{
    static const struct fake_answer steps[] = {{.kind = ATTEMPT_RETRY}, {.kind = ATTEMPT_RETRY}};
    struct fixture *f = *state;

    f->processor.steps = steps;
    f->processor.step_count = 2;
    take(f, VALID_ORDER);
    assert_held(f, SLOT_WAITING);
    assert_int_equal(slot_at(f, 0)->deadline_ms, 5100);
    assert_int_equal(fake_log_count(&f->log, EVENT_RECORD_RETRIED), 1);
    assert_string_equal(fake_log_last(&f->log, EVENT_RECORD_RETRIED)->fields,
                        "order_id=o-1 partition=2 offset=0 attempt=1 delay_ms=100 ");
    sleep_to_deadline(f);
    assert_held(f, SLOT_WAITING);
    assert_int_equal(slot_at(f, 0)->deadline_ms, 5300);
    assert_int_equal(f->env.metrics.retried, 1);
    sleep_to_deadline(f);
    assert_settled(f, RECORD_PROCESSED, RECORD_REASON_NONE, 3);
    assert_int_equal(f->env.metrics.retried, 2);
    assert_null(f->last.error);
}

TEST(a_later_transient_answer_is_retried_too)
{
    struct fixture *f = *state;

    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    take(f, VALID_ORDER);
    answer(f, ATTEMPT_RETRY);
    assert_held(f, SLOT_WAITING);
    sleep_to_deadline(f);
    assert_held(f, SLOT_ATTEMPTING);
    answer(f, ATTEMPT_OK);
    assert_settled(f, RECORD_PROCESSED, RECORD_REASON_NONE, 2);
}

TEST(a_used_up_budget_ends_in_a_dead_letter)
{
    struct fixture *f = *state;

    f->processor.otherwise.kind = ATTEMPT_RETRY;
    take(f, VALID_ORDER);
    sleep_to_deadline(f);
    sleep_to_deadline(f);
    assert_held(f, SLOT_SENDING); /* sent, but not acknowledged yet */
    assert_int_equal(f->processor.starts, 3);
    assert_string_equal(f->sink.sent[0].record.topic, "orders-dlq");
    assert_string_equal(f->sink.sent[0].record.value, VALID_ORDER);
    assert_string_equal(fake_sink_header(&f->sink, 0, "dlq.attempts"), "3");
    assert_string_equal(fake_sink_header(&f->sink, 0, "dlq.reason"), "PROCESS");
    assert_string_equal(fake_sink_header(&f->sink, 0, "dlq.id"), "orders/2/0/group");
    assert_string_equal(fake_sink_header(&f->sink, 0, "error"), "attempt 3 failed");
    assert_string_equal(fake_sink_header(&f->sink, 0, "dlq.first-failure-ms"), "1795367071402");
    assert_string_equal(fake_sink_header(&f->sink, 0, "dlq.last-failure-ms"), "1795367071702");
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_PROCESS, 3);
    assert_string_equal(f->last.dlq_topic, "orders-dlq");
    assert_int_equal(f->last.dlq_partition, 2);
    assert_int_equal(f->last.dlq_offset, 0);
    assert_non_null(strstr(f->line.data, "\"error\":\"attempt 3 failed\""));
}

TEST(the_time_for_all_attempts_is_a_budget_too)
{
    struct fixture *f = *state;

    f->policy.retry.max_attempts = 100;
    f->policy.retry.max_elapsed_ms = 700; /* 100 + 200 + 400; the next delay would be 800 */
    f->processor.otherwise.kind = ATTEMPT_RETRY;
    take(f, VALID_ORDER);
    for (int i = 0; i < 3; i++)
        sleep_to_deadline(f);
    assert_held(f, SLOT_SENDING);
    assert_int_equal(f->processor.starts, 4);
}

TEST(decorrelated_jitter_continues_from_the_delay_before)
{
    struct fixture *f = *state;
    int64_t longest = 0;

    f->policy.retry.jitter = RETRY_JITTER_DECORRELATED;
    f->policy.retry.max_attempts = 100;
    f->policy.retry.initial_delay_ms = 2; /* so that the order stays in the window */
    f->policy.retry.max_delay_ms = 50;
    f->processor.otherwise.kind = ATTEMPT_RETRY;
    rng_seed(&f->env.rng, 5);
    take(f, VALID_ORDER);
    for (int i = 0; i < 15; i++) {
        int64_t delay = window_due_ms(&f->lane) - f->env.now_ms;

        assert_in_range(delay, 2, 50);
        longest = MAX(longest, delay);
        sleep_ms(f, delay);
    }
    /* If each delay started from 0, none would be longer than three times the initial one. */
    assert_true(longest > 6);
}

TEST(a_permanent_failure_is_a_dead_letter_at_once)
{
    struct fixture *f = *state;

    f->processor.otherwise.kind = ATTEMPT_REJECT;
    take(f, VALID_ORDER);
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_PROCESS, 1);
    assert_int_equal(f->processor.starts, 1);
    assert_int_equal(f->env.metrics.retried, 0);
}

TEST(an_acknowledged_dead_letter_is_logged_with_its_order_and_no_other_part_of_the_record)
{
    struct fixture *f = *state;
    const struct fake_log_entry *entry;

    f->processor.otherwise.kind = ATTEMPT_REJECT;
    take(f, VALID_ORDER);
    assert_int_equal(f->log.count, 0);
    report(f);
    assert_int_equal(f->log.count, 1);
    entry = fake_log_last(&f->log, EVENT_RECORD_DEAD_LETTERED);
    assert_int_equal(entry->level, LOG_WARN);
    assert_string_equal(entry->fields,
                        "order_id=o-1 partition=2 offset=0 reason=PROCESS attempts=1 ");
    assert_true(*entry->error);
    assert_non_null(strstr(f->line.data, entry->error));
}

TEST(dead_letters_that_are_lost_with_their_topic_are_reported)
{
    struct fixture *f = *state;

    f->processor.otherwise.kind = ATTEMPT_REJECT;
    for (int i = 0; i < 4; i++) {
        f->sink.deleted = i < 2 ? 0 : 2;
        take(f, VALID_ORDER);
        report(f);
        assert_int_equal(fake_log_count(&f->log, EVENT_DEAD_LETTER_TOPIC_RECREATED), i < 2 ? 0 : 1);
    }
}

static struct fake_answer note_id(void *id, const struct attempt *a)
{
    *(struct record_id *)id = *a->id;
    return (struct fake_answer){.kind = ATTEMPT_RETRY};
}

TEST(a_redriven_record_that_has_waited_keeps_its_id)
{
    struct fixture *f = *state;
    struct record_id id;

    f->policy.retry.initial_delay_ms = 5000;
    f->policy.processor = "command";
    f->processor.decide = note_id;
    f->processor.decide_ctx = &id;
    take_redriven(f, VALID_ORDER);
    assert_int_equal(f->lane.deferred.waitlist->count, 1);
    id.text[0] = '\0';
    sleep_ms(f, 5000);
    assert_string_equal(id.text, "orders/2/7/1795/4a48f970");
}

TEST(a_simulation_reads_the_headers_that_a_path_names)
{
    static const struct header header = {"ce_subject", "A-7", 3};
    struct fixture *f = *state;

    f->source.headers = &header;
    f->source.header_count = 1;
    f->policy.format = order_format_make(
        ORDER_JSON, (const char *const[ORDER_PATH_COUNT]){"header:ce_subject", "", "", "", "", ""});
    take(f, "{}");
    assert_non_null(strstr(f->line.data, "\"order_id\":\"A-7\""));
}

TEST(what_can_never_be_processed_is_a_dead_letter_unattempted)
{
    static char large[1002];
    static const struct {
        const char *value;
        size_t len;
        enum record_reason reason;
        bool deserialized;
    } cases[] = {
        {NULL, 0, RECORD_NULL_VALUE, false},
        {"", 0, RECORD_DESERIALIZE, false},
        {"\xff\0{", 3, RECORD_DESERIALIZE, false},
        {INVALID_ORDER, sizeof(INVALID_ORDER) - 1, RECORD_VALIDATE, true},
        {large, 1001, RECORD_TOO_LARGE, false},
        {large, 1000, RECORD_DESERIALIZE, false},
    };
    struct fixture *f = *state;

    memset(large, ' ', sizeof(large));
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        f->settled = 0;
        take_bytes(f, cases[i].value, cases[i].len);
        report(f);
        assert_settled(f, RECORD_DEAD_LETTERED, cases[i].reason, 1);
        assert_int_equal(f->last.order->is_decoded, cases[i].deserialized);
        assert_non_null(f->last.error);
        assert_int_equal(f->sink.sent[i].record.value_len, cases[i].len);
        if (cases[i].value)
            assert_memory_equal(f->sink.sent[i].record.value, cases[i].value, cases[i].len);
        else
            assert_null(f->sink.sent[i].record.value);
        assert_string_equal(fake_sink_header(&f->sink, i, "dlq.reason"),
                            record_reason_name(cases[i].reason));
        assert_string_equal(fake_sink_header(&f->sink, i, "dlq.attempts"), "1");
    }
    assert_int_equal(f->processor.starts, 0);
}

TEST(a_record_inherits_nothing_from_the_one_before)
{
    static const struct fake_send too_large = {.result = SEND_FAILED, .status = SINK_TOO_LARGE};
    struct fixture *f = *state;

    f->processor.otherwise.kind = ATTEMPT_RETRY;
    f->sink.steps = &too_large;
    f->sink.step_count = 1;
    take(f, VALID_ORDER);
    sleep_to_deadline(f);
    sleep_to_deadline(f);
    report(f);
    assert_string_equal(fake_sink_header(&f->sink, 1, "dlq.value-omitted"), "true");
    f->settled = 0;
    f->processor.otherwise.kind = ATTEMPT_REJECT;
    f->env.wall_ms += 77;
    take(f, VALID_ORDER);
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_PROCESS, 1);
    assert_null(fake_sink_header(&f->sink, 2, "dlq.value-omitted"));
    assert_string_equal(fake_sink_header(&f->sink, 2, "dlq.first-failure-ms"),
                        fake_sink_header(&f->sink, 2, "dlq.last-failure-ms"));
    f->settled = 0;
    f->processor.otherwise.kind = ATTEMPT_OK;
    take(f, VALID_ORDER);
    assert_settled(f, RECORD_PROCESSED, RECORD_REASON_NONE, 1);
    assert_null(f->last.error);
    assert_null(f->last.dlq_topic);
}

/* ---- errors of the dead letter topic ---- */

/* The lane tries forever, with delays of 500, 1000, ... 10000, 10000, ... ms. */
static void assert_probes_without_limit(struct fixture *f, bool by_report)
{
    int64_t expected = 500;

    take(f, "not an order");
    for (int i = 0; i < 100; i++) {
        if (by_report)
            report(f);
        assert_held(f, SLOT_BLOCKED);
        assert_int_equal(slot_at(f, 0)->deadline_ms - f->env.now_ms, expected);
        expected = expected * 2 < 10000 ? expected * 2 : 10000;
        sleep_to_deadline(f);
    }
    assert_int_equal(fake_log_count(&f->log, EVENT_DEAD_LETTER_REFUSED), by_report ? 100 : 101);
    assert_string_equal(fake_sink_header(&f->sink, 100, "dlq.attempts"), "1");
}

TEST(a_dead_letter_that_is_not_acknowledged_is_sent_again_without_limit)
{
    struct fixture *f = *state;

    f->sink.otherwise.status = SINK_ERROR;
    assert_probes_without_limit(f, true);
    fake_sink_report(&f->sink, f->sink.count - 1, SINK_OK);
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_DESERIALIZE, 1);
}

TEST(a_dead_letter_that_is_refused_is_sent_again_without_limit)
{
    struct fixture *f = *state;

    f->sink.otherwise = (struct fake_send){.result = SEND_FAILED, .status = SINK_ERROR};
    assert_probes_without_limit(f, false);
    f->sink.otherwise = (struct fake_send){0};
    sleep_to_deadline(f);
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_DESERIALIZE, 1);
}

TEST(a_full_sink_is_asked_again_soon)
{
    struct fixture *f = *state;

    f->sink.otherwise.result = SEND_FULL;
    take(f, "not an order");
    for (int i = 0; i < 20; i++) {
        assert_held(f, SLOT_BLOCKED);
        assert_int_equal(slot_at(f, 0)->deadline_ms - f->env.now_ms, 500);
        sleep_to_deadline(f);
    }
    assert_int_equal(fake_log_count(&f->log, EVENT_DEAD_LETTER_REFUSED), 0);
    f->sink.otherwise = (struct fake_send){0};
    sleep_to_deadline(f);
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_DESERIALIZE, 1);
}

TEST(a_dead_letter_that_is_too_large_goes_without_its_value)
{
    static const struct fake_send refusals[] = {
        {.result = SEND_FAILED, .status = SINK_TOO_LARGE},
        {.result = SEND_TAKEN, .status = SINK_TOO_LARGE},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < 2; i++) {
        size_t first = f->sink.count;
        struct fake_send steps[3] = {{0}};

        steps[first] = refusals[i];
        f->sink.steps = steps;
        f->sink.step_count = 3;
        f->settled = 0;
        take(f, "not an order");
        if (refusals[i].result == SEND_TAKEN)
            report(f);
        assert_int_equal(f->settled, 0);
        assert_string_equal(f->sink.sent[first].record.value, "not an order");
        assert_null(f->sink.sent[first + 1].record.value);
        assert_string_equal(fake_sink_header(&f->sink, first + 1, "dlq.value-omitted"), "true");
        assert_string_equal(fake_sink_header(&f->sink, first + 1, "dlq.value-size"), "12");
        f->sink.step_count = 0;
        report(f);
        assert_settled(f, RECORD_DEAD_LETTERED, RECORD_DESERIALIZE, 1);
        assert_non_null(strstr(f->line.data, "\"raw_message\":\"not an order\""));
    }
}

TEST(what_is_still_too_large_goes_without_headers_and_then_without_its_key)
{
    static const struct fake_send steps[] = {{.result = SEND_FAILED, .status = SINK_TOO_LARGE},
                                             {.result = SEND_TAKEN, .status = SINK_TOO_LARGE},
                                             {.result = SEND_FAILED, .status = SINK_TOO_LARGE}};
    const struct header original[] = {{"trace", "1", 1}};
    struct fixture *f = *state;

    f->sink.steps = steps;
    f->sink.step_count = 3;
    f->source.headers = original;
    f->source.header_count = 1;
    take(f, "not an order");
    report(f);
    assert_int_equal(f->sink.count, 4);
    assert_non_null(fake_sink_header(&f->sink, 1, "trace"));
    assert_null(fake_sink_header(&f->sink, 1, "dlq.headers-omitted"));
    assert_null(fake_sink_header(&f->sink, 2, "trace"));
    assert_string_equal(fake_sink_header(&f->sink, 2, "dlq.headers-omitted"), "true");
    assert_non_null(f->sink.sent[2].record.key);
    assert_null(f->sink.sent[3].record.key);
    assert_string_equal(fake_sink_header(&f->sink, 3, "dlq.key-omitted"), "true");
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_DESERIALIZE, 1);
}

/* The topic accepts almost nothing. The lane waits and logs what to do; then it starts again with
 * the whole record, since the limit may have been raised. */
TEST(a_record_that_no_form_is_small_enough_for_waits_and_begins_with_the_whole)
{
    struct fixture *f = *state;
    const struct fake_log_entry *said;

    f->sink.otherwise = (struct fake_send){.result = SEND_FAILED, .status = SINK_TOO_LARGE};
    take(f, "not an order");
    assert_held(f, SLOT_BLOCKED);
    assert_int_equal(f->sink.count, 4);
    said = fake_log_last(&f->log, EVENT_DEAD_LETTER_REFUSED);
    assert_non_null(said);
    assert_non_null(strstr(said->error, "raise max.message.bytes of the topic orders-dlq"));
    sleep_to_deadline(f);
    assert_held(f, SLOT_BLOCKED);
    assert_int_equal(f->sink.count, 8);
    f->sink.otherwise = (struct fake_send){0};
    sleep_to_deadline(f);
    assert_string_equal(f->sink.sent[8].record.value, "not an order");
    report(f);
    assert_settled(f, RECORD_DEAD_LETTERED, RECORD_DESERIALIZE, 1);
}

/* ---- without dead letters ---- */

TEST(without_dead_letters_a_failed_record_is_dropped_with_its_bytes)
{
    static const enum lane_payload modes[] = {LANE_PAYLOAD_BOTH, LANE_PAYLOAD_RAW,
                                              LANE_PAYLOAD_FAILURES};
    struct fixture *f = *state;

    f->policy.dlq_topic = NULL;
    f->env.sink = NULL;
    for (size_t i = 0; i < 3; i++) {
        f->policy.payload = modes[i];
        f->settled = 0;
        take(f, "not an order");
        assert_settled(f, RECORD_DROPPED, RECORD_DESERIALIZE, 1);
        assert_null(f->last.dlq_topic);
        assert_non_null(strstr(f->line.data, "\"raw_message\":\"not an order\""));
    }
}

TEST(a_dropped_record_is_logged_also_if_it_has_no_order_id)
{
    struct fixture *f = *state;
    const struct fake_log_entry *entry;

    f->policy.dlq_topic = NULL;
    f->env.sink = NULL;
    take(f, "not an order");
    assert_int_equal(f->log.count, 1);
    entry = fake_log_last(&f->log, EVENT_RECORD_DROPPED);
    assert_int_equal(entry->level, LOG_WARN);
    assert_null(strstr(entry->fields, "order_id"));
    assert_non_null(strstr(entry->fields, "partition=2 offset=0 reason=DESERIALIZE attempts=1 "));
    assert_null(strstr(entry->error, "not an order"));
}

TEST(without_dead_letters_the_lane_halts_if_configured_to)
{
    struct fixture *f = *state;

    f->policy.dlq_topic = NULL;
    f->policy.halts = true;
    f->env.sink = NULL;
    take(f, "not an order");
    assert_held(f, SLOT_HALTED);
    run(f);
    assert_held(f, SLOT_HALTED);
    assert_int_equal(slots_first(&f->lane.slots, SLOT_HALTED)->message.offset, 0);
    wind_down_abandon(&f->lane, &f->env);
    assert_int_equal(f->settled, 0);
    assert_int_equal(f->lane.position, 0);
}

/* ---- what a line holds ---- */

TEST(the_payload_is_recorded_as_the_user_chose)
{
    static const struct {
        enum lane_payload mode;
        enum result_kind kind;
        bool raw, order;
    } cases[] = {
        {LANE_PAYLOAD_BOTH, ATTEMPT_OK, true, true},
        {LANE_PAYLOAD_BOTH, ATTEMPT_REJECT, true, true},
        {LANE_PAYLOAD_RAW, ATTEMPT_OK, true, false},
        {LANE_PAYLOAD_RAW, ATTEMPT_REJECT, true, false},
        {LANE_PAYLOAD_FAILURES, ATTEMPT_OK, false, false},
        {LANE_PAYLOAD_FAILURES, ATTEMPT_REJECT, true, true},
        {LANE_PAYLOAD_NONE, ATTEMPT_REJECT, false, false},
    };
    struct fixture *f = *state;
    struct journal_order order;
    struct journal_line line;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        f->policy.payload = cases[i].mode;
        f->processor.otherwise.kind = cases[i].kind;
        take(f, VALID_ORDER);
        if (cases[i].kind != ATTEMPT_OK)
            report(f);
        assert_int_equal(f->settled, i + 1);
        assert_int_equal(strstr(f->line.data, "\"raw_message\":") != NULL, cases[i].raw);
        assert_int_equal(strstr(f->line.data, "\"order_full\":") != NULL, cases[i].order);
        assert_int_equal(journal_line_parse(&line, f->line.data, f->line.len - 1), 0);
        journal_line_order(&line, &order);
        assert_string_equal(order.status, "pending");
        assert_string_equal(order.customer, "c-1");
        assert_true(order.has_total && order.total == 2);
    }
}

TEST(the_latency_counts_from_the_order_else_from_the_record_else_not)
{
    struct fixture *f = *state;
    struct message m;

    take(f, VALID_ORDER);
    assert_int_equal(f->last.latency_ms, WALL_MS - ORDER_MS);
    take(f, "not an order");
    report(f);
    assert_int_equal(f->last.latency_ms, 401); /* the record's timestamp ends in 001 (offset 1) */
    fake_source_add(&f->source, 2, "not an order");
    f->source_port.fetch(&f->source, 2, &m);
    m.timestamp_ms = -1;
    window_take(&f->lane, &f->env, &m);
    report(f);
    assert_int_equal(f->last.latency_ms, 0);
}

/* ---- abandoned records ---- */

TEST(an_abandoned_record_leaves_no_trace_and_comes_again)
{
    static const struct {
        enum slot_state state;
        struct fake_answer answer;
        struct fake_send send;
    } cases[] = {
        {SLOT_ATTEMPTING, {.later = true, .after_ms = -1}, {SEND_TAKEN, SINK_OK, false}},
        {SLOT_WAITING, {.kind = ATTEMPT_RETRY}, {SEND_TAKEN, SINK_OK, false}},
        {SLOT_SENDING, {.kind = ATTEMPT_REJECT}, {SEND_TAKEN, SINK_OK, true}},
        {SLOT_BLOCKED, {.kind = ATTEMPT_REJECT}, {SEND_FAILED, SINK_ERROR, false}},
    };
    struct fixture *f = *state;

    take(f, VALID_ORDER);
    lane_lines_take_hash(&f->lane, &f->env);
    f->settled = 0;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        f->lane.watermark.mark.next = -1;
        f->processor.otherwise = cases[i].answer;
        f->sink.otherwise = cases[i].send;
        take(f, VALID_ORDER);
        assert_held(f, cases[i].state);
        wind_down_abandon(&f->lane, &f->env);
        assert_true(lane_is_idle(&f->lane));
        assert_int_equal(f->source.outstanding, 0);
        assert_int_equal(f->settled, 0);
        assert_int_equal(f->lane.watermark.mark.next, -1);
        assert_int_equal(f->lane.position, i + 1);
    }
    assert_int_equal(f->processor.cancels, 1);
    assert_int_equal(f->processor.pending_count, 0);
}

TEST(abandoning_an_idle_lane_changes_nothing)
{
    struct fixture *f = *state;

    take(f, VALID_ORDER);
    wind_down_abandon(&f->lane, &f->env);
    assert_int_equal(f->lane.position, 1);
    assert_int_equal(f->lane.watermark.mark.next, 1);
}

TEST(answers_to_earlier_records_of_the_partition_are_not_believed)
{
    struct fixture *f = *state;
    struct attempt_result r = {.kind = ATTEMPT_OK};

    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    take(f, VALID_ORDER);
    r.tag = lane_tag(&f->lane, slot_at(f, 0));
    wind_down_abandon(&f->lane, &f->env);
    take(f, VALID_ORDER);
    take_answer(f, &r);
    assert_held(f, SLOT_ATTEMPTING);
    r.tag = lane_tag(&f->lane, slot_at(f, 0));
    take_answer(f, &r);
    assert_int_equal(f->settled, 1);
}

/* ---- the window ---- */

static void widen(struct fixture *f, enum lane_ordering ordering)
{
    f->policy.ordering = ordering;
    f->policy.window = 4;
    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
}

static void take_order(struct fixture *f, const char *key, const char *order)
{
    struct message m;

    fake_source_add_bytes(&f->source, 2, key, key ? strlen(key) : 0, order, strlen(order));
    assert_int_equal(f->source_port.fetch(&f->source, 2, &m), FETCH_MESSAGE);
    window_take(&f->lane, &f->env, &m);
}

static void take_keyed(struct fixture *f, const char *key)
{
    take_order(f, key, valid_order_named(key ? key : "", key ? strlen(key) : 0));
}

static void answer_at(struct fixture *f, int64_t offset, enum result_kind kind)
{
    struct attempt_result r;

    fake_processor_answer_at(&f->processor, offset, kind);
    assert_int_equal(f->processor_port.next_result(&f->processor, f->env.now_ms, &r), 1);
    take_answer(f, &r);
    run(f);
}

TEST(lines_are_written_in_order_whatever_is_answered_first)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_NONE);
    for (int i = 0; i < 3; i++)
        take_keyed(f, "same");
    assert_int_equal(f->processor.pending_count, 3);
    answer_at(f, 1, ATTEMPT_OK);
    answer_at(f, 2, ATTEMPT_REJECT);
    assert_int_equal(f->settled, 0);
    assert_int_equal(f->lane.watermark.mark.next, -1);
    answer_at(f, 0, ATTEMPT_OK);
    assert_int_equal(f->settled, 2);
    assert_int_equal(f->last.message.offset, 1);
    report(f);
    assert_int_equal(f->settled, 3);
    assert_int_equal(f->last.outcome, RECORD_DEAD_LETTERED);
    assert_int_equal(f->lane.watermark.mark.next, 3);
    assert_int_equal(f->env.pool.held_bytes, 0);
    assert_int_equal(f->env.in_flight, 0);
}

TEST(a_full_window_has_no_room_until_its_oldest_record_has_its_line)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_NONE);
    for (int i = 0; i < 4; i++) {
        assert_true(lane_has_room(&f->lane, &f->env));
        take_keyed(f, "a");
    }
    assert_false(lane_has_room(&f->lane, &f->env));
    for (int64_t offset = 3; offset > 0; offset--)
        answer_at(f, offset, ATTEMPT_OK);
    assert_false(lane_has_room(&f->lane, &f->env));
    answer_at(f, 0, ATTEMPT_OK);
    assert_true(lane_is_idle(&f->lane));
    f->env.window_bytes = 1; /* the oldest record does not count */
    take_keyed(f, "a");
    assert_true(lane_has_room(&f->lane, &f->env));
    take_keyed(f, "a");
    assert_false(lane_has_room(&f->lane, &f->env));
    wind_down_abandon(&f->lane, &f->env);
    assert_int_equal(f->env.pool.held_bytes, 0);
}

TEST(a_line_says_how_long_it_has_waited_after_the_answer)
{
    static const struct {
        int64_t wait_ms;
        const char *members;
    } cases[] = {{500, "\"latency_ms\":2202,\"line_wait_ms\":500,"},
                 {99, "\"latency_ms\":1801,\"order_id\""}};
    struct fixture *f = *state;

    widen(f, LANE_ORDER_NONE);
    for (int64_t i = 0; i < 2; i++) {
        f->env.wall_ms = WALL_MS;
        take_keyed(f, "a");
        take_keyed(f, "b");
        sleep_ms(f, 300);
        answer_at(f, 2 * i + 1, ATTEMPT_OK);
        sleep_ms(f, cases[i].wait_ms);
        answer_at(f, 2 * i, ATTEMPT_OK);
        assert_non_null(strstr(f->line.data, cases[i].members));
    }
}

TEST(records_of_one_key_are_processed_one_after_the_other)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_KEY);
    take_keyed(f, "a");
    take_keyed(f, "b");
    take_keyed(f, "a");
    take_keyed(f, "a");
    assert_int_equal(f->processor.pending_count, 2);
    assert_int_equal(state_of(f, 2), SLOT_HELD);
    assert_int_equal(state_of(f, 3), SLOT_HELD);
    answer_at(f, 0, ATTEMPT_RETRY);
    answer_at(f, 1, ATTEMPT_OK);
    assert_int_equal(state_of(f, 0), SLOT_WAITING);
    assert_int_equal(state_of(f, 2), SLOT_HELD); /* a retry still blocks its key */
    sleep_to_deadline(f);
    answer_at(f, 0, ATTEMPT_OK);
    assert_int_equal(f->settled, 2);
    assert_int_equal(f->processor.pending_count, 1);
    assert_int_equal(state_of(f, 1), SLOT_HELD);
    answer_at(f, 2, ATTEMPT_OK);
    answer_at(f, 3, ATTEMPT_OK);
    assert_int_equal(f->settled, 4);
}

TEST(a_key_is_held_until_the_dead_letter_before_it_is_acknowledged)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_KEY);
    take_keyed(f, "a");
    take_keyed(f, "a");
    answer_at(f, 0, ATTEMPT_REJECT);
    assert_int_equal(state_of(f, 0), SLOT_SENDING);
    assert_int_equal(state_of(f, 1), SLOT_HELD);
    report(f);
    run(f);
    assert_int_equal(state_of(f, 0), SLOT_ATTEMPTING);
    answer_at(f, 1, ATTEMPT_OK);
}

TEST(a_record_that_is_settled_before_its_turn_releases_its_key)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_KEY);
    take_keyed(f, "a");
    take_keyed(f, "b");
    answer_at(f, 1, ATTEMPT_OK);
    take_keyed(f, "b");
    assert_int_equal(state_of(f, 2), SLOT_ATTEMPTING);
    wind_down_abandon(&f->lane, &f->env);
}

TEST(records_without_a_key_wait_for_those_of_their_order)
{
    static const char *const keys[] = {NULL, NULL, "", "A1", NULL};
    static const char *const orders[] = {"{\"id\":\"A1\"}", "{\"id\":\"A2\"}", "{\"id\":\"A1\"}",
                                         "{\"id\":\"A3\"}", "{\"of\":\"A1\"}"};
    static const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    struct fixture *f = *state;

    widen(f, LANE_ORDER_KEY);
    f->policy.window = 8;
    for (size_t i = 0; i < 5; i++) {
        f->policy.format = order_format_make(ORDER_JSON, i < 4 ? paths : NULL);
        take_order(f, keys[i], orders[i]);
    }
    assert_int_equal(state_of(f, 1), SLOT_ATTEMPTING);
    assert_int_equal(state_of(f, 2), SLOT_HELD);
    assert_int_equal(state_of(f, 3), SLOT_ATTEMPTING); /* a key is no order id */
    assert_int_equal(state_of(f, 4), SLOT_ATTEMPTING); /* it has neither key nor id */
    answer_at(f, 0, ATTEMPT_OK);
    assert_int_equal(state_of(f, 1), SLOT_ATTEMPTING); /* the first has left */
    wind_down_abandon(&f->lane, &f->env);
}

TEST(the_attempts_under_way_are_bounded_over_all_lanes)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_NONE);
    f->env.pace.max = 3;
    f->env.in_flight = 1; /* an attempt of another lane */
    for (int i = 0; i < 4; i++)
        take_keyed(f, "a");
    assert_int_equal(f->processor.pending_count, 2);
    assert_int_equal(state_of(f, 2), SLOT_READY);
    answer_at(f, 1, ATTEMPT_OK);
    assert_int_equal(state_of(f, 2), SLOT_ATTEMPTING);
    assert_int_equal(state_of(f, 3), SLOT_READY);
    wind_down_abandon(&f->lane, &f->env);
    assert_int_equal(f->env.in_flight, 1);
}

static struct fake_answer full_for_b(void *ctx, const struct attempt *a)
{
    const bool *is_full = ctx;

    return (struct fake_answer){
        .later = true, .after_ms = -1, .is_full = *is_full && a->message->key[0] == 'b'};
}

TEST(a_record_that_the_processor_has_no_room_for_does_not_hold_the_others)
{
    struct fixture *f = *state;
    bool is_full = true;

    widen(f, LANE_ORDER_KEY);
    f->processor.decide = full_for_b;
    f->processor.decide_ctx = &is_full;
    take_keyed(f, "b");
    take_keyed(f, "a");
    assert_int_equal(state_of(f, 0), SLOT_READY);
    assert_int_equal(state_of(f, 1), SLOT_ATTEMPTING);
    assert_int_equal(slot_at(f, 0)->line.attempts, 0);
    is_full = false;
    run(f);
    assert_int_equal(state_of(f, 0), SLOT_ATTEMPTING);
    assert_int_equal(slot_at(f, 0)->line.attempts, 1);
    wind_down_abandon(&f->lane, &f->env);
}

TEST(a_line_holds_what_the_processor_answered)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->policy.processor = "http";
    f->policy.retry.max_attempts = 2;
    f->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    take(f, VALID_ORDER);
    sleep_ms(f, 12);
    fake_processor_answer(&f->processor, ATTEMPT_OK);
    f->processor_port.next_result(&f->processor, f->env.now_ms, &r);
    r.status = 201;
    r.handler_ms = 5;
    r.receipt = "inv-\xff";
    r.receipt_len = 5;
    take_answer(f, &r);
    assert_non_null(strstr(f->line.data,
                           "\"attempts\":1,\"attempts_total\":1,\"processor\":{\"kind\":\"http\","
                           "\"status\":201,\"ms\":12,\"handler_ms\":5,"
                           "\"receipt\":\"inv-\xef\xbf\xbd\"},"));
    take(f, INVALID_ORDER);
    report(f);
    assert_null(strstr(f->line.data, "\"processor\":"));
    take(f, VALID_ORDER);
    answer(f, ATTEMPT_REJECT);
    report(f);
    assert_non_null(
        strstr(f->line.data, "\"processor\":{\"kind\":\"http\",\"ms\":0,\"handler_ms\":0},"));
}

/* ---- the processor is unavailable ---- */

TEST(an_unavailable_processor_costs_no_attempt_and_is_asked_less_and_less_often)
{
    static const int64_t delays[] = {0,    100,  200,   400,   800,   1600,
                                     3200, 6400, 12800, 25600, 30000, 30000};
    struct fixture *f = *state;

    f->processor.otherwise.kind = ATTEMPT_UNAVAILABLE;
    take(f, VALID_ORDER);
    for (size_t i = 0; i < sizeof(delays) / sizeof(delays[0]); i++) {
        assert_held(f, SLOT_WAITING);
        assert_int_equal(MAX(f->env.pace.paused_to_ms - f->env.now_ms, 0), delays[i]);
        sleep_ms(f, delays[i]);
    }
    f->processor.otherwise.kind = ATTEMPT_OK;
    sleep_ms(f, 30000);
    assert_settled(f, RECORD_PROCESSED, RECORD_REASON_NONE, 1);
    assert_int_equal(f->env.pace.down_ms, 0);
    assert_int_equal(f->sink.count, 0);
}

TEST(another_record_is_tried_before_the_one_that_was_refused)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_NONE);
    for (int i = 0; i < 3; i++)
        take_keyed(f, "a");
    sleep_ms(f, 1);
    f->env.pace.refused = 1;
    answer_at(f, 0, ATTEMPT_UNAVAILABLE);
    answer_at(f, 1, ATTEMPT_UNAVAILABLE);
    take_keyed(f, "a");
    answer_at(f, 2, ATTEMPT_OK); /* started before the outage, so it says nothing about its end */
    assert_true(f->env.pace.down_ms > 0);
    assert_int_equal(state_of(f, 3), SLOT_READY);
    f->env.pace.max = 1;
    sleep_ms(f, f->env.pace.paused_to_ms - f->env.now_ms);
    assert_int_equal(state_of(f, 0), SLOT_READY);
    assert_int_equal(state_of(f, 3), SLOT_ATTEMPTING);
    answer_at(f, 3, ATTEMPT_RETRY);
    assert_int_equal(f->env.pace.down_ms, 0);
    wind_down_abandon(&f->lane, &f->env);
}

/* ---- dropping the end of the window ---- */

TEST(what_waits_is_dropped_with_all_after_it)
{
    struct fixture *f = *state;

    widen(f, LANE_ORDER_NONE);
    for (int i = 0; i < 4; i++)
        take_keyed(f, "a");
    answer_at(f, 1, ATTEMPT_OK);
    answer_at(f, 2, ATTEMPT_RETRY);
    wind_down_leave(&f->lane, &f->env, INT64_MAX);
    assert_int_equal(f->lane.slots.count, 2);
    assert_int_equal(f->lane.position, 2);
    assert_int_equal(f->processor.cancels, 1);
    answer_at(f, 0, ATTEMPT_OK);
    assert_int_equal(f->settled, 2);
    assert_int_equal(f->lane.watermark.mark.next, 2);
}

static struct fake_answer refuse_the_second(void *, const struct attempt *a)
{
    return (struct fake_answer){.kind = a->message->offset == 1 ? ATTEMPT_REJECT : ATTEMPT_OK,
                                .later = a->message->offset == 2,
                                .after_ms = -1};
}

/* Whoever watches another group may not judge its records: not even those that it cannot read. */
TEST(a_watching_lane_notes_what_the_group_made_of_each_record)
{
    struct fixture *f = *state;

    f->policy.watches = true;
    f->policy.processor = "watch";
    f->processor.decide = refuse_the_second;
    take(f, "no order");
    assert_int_equal(f->last.outcome, RECORD_PROCESSED);
    assert_non_null(strstr(f->line.data, "\"processor\":{\"kind\":\"watch\"}"));
    take(f, VALID_ORDER);
    assert_int_equal(f->last.outcome, RECORD_DEAD_LETTERED);
    assert_int_equal(f->last.attempts, 1);
    take(f, "no order");
    assert_int_equal(f->settled, 2);
    answer(f, ATTEMPT_REJECT);
    assert_int_equal(f->settled, 3);
    assert_int_equal(f->last.outcome, RECORD_DEAD_LETTERED);
    assert_int_equal(f->sink.count, 0);
    assert_null(f->lane.watermark.mark.processor); /* the group is not that of this tracker */
}

TEST(the_line_counts_the_attempts_that_have_reached_the_handler)
{
    static const struct fake_answer steps[] = {
        {.kind = ATTEMPT_UNAVAILABLE}, /* no connection, so no request */
        {.kind = ATTEMPT_UNAVAILABLE, .is_alone = true},
        {.kind = ATTEMPT_RETRY},
    };
    struct fixture *f = *state;

    f->policy.processor = "http";
    f->processor.steps = steps;
    f->processor.step_count = 3;
    take(f, VALID_ORDER);
    for (int i = 0; i < 4; i++)
        sleep_ms(f, 5000);
    assert_int_equal(f->last.outcome, RECORD_PROCESSED);
    assert_non_null(strstr(f->line.data, "\"attempts\":3,\"attempts_total\":3,"));
    assert_null(strstr(f->line.data, "\"assumed\""));
}

TEST(a_success_by_a_setting_alone_is_assumed)
{
    struct fixture *f = *state;

    f->policy.processor = "http";
    f->processor.otherwise =
        (struct fake_answer){.kind = ATTEMPT_OK, .hint = HINT_ASSUMED, .text = "no article"};
    take(f, VALID_ORDER);
    assert_int_equal(f->last.outcome, RECORD_PROCESSED);
    assert_non_null(strstr(f->line.data, "\"assumed\":\"no article\""));
}

TEST(the_line_says_that_a_success_is_only_assumed)
{
    static const struct fake_answer first = {.kind = ATTEMPT_RETRY, .hint = HINT_NO_ANSWER};
    struct fixture *f = *state;

    f->policy.processor = "http";
    f->policy.timeout_ms = 5000;
    f->processor.steps = &first;
    f->processor.step_count = 1;
    f->processor.otherwise = (struct fake_answer){.kind = ATTEMPT_RETRY, .hint = HINT_HAS_ORDER};
    take(f, VALID_ORDER);
    for (int i = 0; i < 2; i++)
        sleep_ms(f, 10000);
    assert_int_equal(f->last.outcome, RECORD_PROCESSED);
    assert_non_null(strstr(f->line.data, "\"assumed\":\"an attempt had no answer, and"));
}
