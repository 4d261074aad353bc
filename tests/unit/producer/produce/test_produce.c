#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "producer/produce/produce.h"
#include "support/fake_sink.h"
#include "support/test.h"

#define WALL_MS INT64_C(1795367071402)
#define UUID    "0af76519-16cd-43dd-8448-eb211c80319c"

/* An input that counts: the value of order n is "n". */
struct input {
    int64_t next;
    int64_t end;       /* returns PRODUCE_END from here on; 0: never */
    int64_t fail_at;   /* returns PRODUCE_FAILED here; 0: never */
    bool is_empty_now; /* returns PRODUCE_NOTHING_YET */
    struct produce_item item;
    char value[32];
};

struct fixture {
    struct input input;
    struct produce_input input_port;
    struct fake_sink sink;
    struct sink sink_port;
    struct produce_policy policy;
    struct produce p;
    int64_t now_ms;
};

static enum produce_next next(void *self, int64_t wall_ms, struct produce_item *item, struct err *e)
{
    struct input *in = self;

    if (in->is_empty_now)
        return PRODUCE_NOTHING_YET;
    if (in->end && in->next >= in->end)
        return PRODUCE_END;
    if (in->fail_at && in->next == in->fail_at) {
        err_set(e, ERR_RUNTIME, "the input broke");
        return PRODUCE_FAILED;
    }
    snprintf(in->value, sizeof(in->value), "%lld", (long long)in->next++);
    *item = in->item;
    item->position = (uint64_t)in->next; /* counts from 1, like lines */
    item->value = in->value;
    item->value_len = strlen(in->value);
    item->timestamp_ms = wall_ms;
    return PRODUCE_ITEM;
}

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));

    f->input.item = (struct produce_item){.key = "o-1", .key_len = 3, .correlation_id = UUID};
    f->input_port = (struct produce_input){.self = &f->input, .next = next};
    f->sink_port = fake_sink_port(&f->sink);
    f->policy = (struct produce_policy){.topic = "orders"};
    f->now_ms = 5000;
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    fake_sink_release(&f->sink);
    free(f);
    return 0;
}

static void begin(struct fixture *f)
{
    produce_init(&f->p, &f->policy, &f->input_port, &f->sink_port, f->now_ms);
}

static int turn(struct fixture *f)
{
    struct err e = {0};
    int sleep_ms = produce_turn(&f->p, f->now_ms, WALL_MS, &e);

    assert_in_range(sleep_ms, 0, 200);
    return sleep_ms;
}

/* Runs turns until the producer is done; fails after `limit` turns. */
static void run_to_end(struct fixture *f, int limit)
{
    while (!produce_is_done(&f->p) && limit-- > 0)
        f->now_ms += turn(f);
    assert_true(produce_is_done(&f->p));
}

static void assert_values_in_order(const struct fixture *f)
{
    int64_t expected = 0;
    char text[32];

    for (size_t i = 0; i < f->sink.count; i++) {
        if (f->sink.sent[i].met.result != SEND_TAKEN)
            continue;
        snprintf(text, sizeof(text), "%lld", (long long)expected++);
        assert_string_equal(f->sink.sent[i].record.value, text);
    }
}

EACH_TEST(set_up, tear_down)

TEST(the_set_number_of_orders_is_sent_in_order)
{
    struct fixture *f = *state;

    f->policy.count = 2500;
    begin(f);
    run_to_end(f, 100);
    assert_int_equal(f->sink.count, 2500);
    assert_int_equal(f->p.counts.sent, 2500);
    assert_int_equal(f->p.counts.acknowledged, 2500);
    assert_int_equal(f->p.counts.failed, 0);
    assert_values_in_order(f);
    assert_string_equal(f->sink.sent[0].record.topic, "orders");
    assert_int_equal(f->sink.sent[0].record.partition, -1);
}

TEST(without_a_number_it_continues_until_it_is_stopped)
{
    struct fixture *f = *state;

    begin(f);
    for (int i = 0; i < 10; i++)
        assert_int_equal(turn(f), 0);
    assert_int_equal(f->sink.count, 10000);
    assert_false(produce_is_done(&f->p));
    produce_stop(&f->p);
    run_to_end(f, 10);
    assert_int_equal(f->sink.count, 10000);
    assert_int_equal(f->p.counts.acknowledged, 10000);
}

TEST(the_input_ends_it)
{
    struct fixture *f = *state;

    f->input.end = 7;
    begin(f);
    run_to_end(f, 10);
    assert_int_equal(f->p.counts.acknowledged, 7);
}

TEST(the_interval_is_kept)
{
    struct fixture *f = *state;

    f->policy.interval_ms = 2000;
    begin(f);
    for (int64_t ms = 0; ms < 10000;) {
        int sleep_ms = turn(f);

        assert_int_equal(f->sink.count, ms / 2000 + 1);
        f->now_ms += sleep_ms;
        ms += sleep_ms;
    }
}

TEST(a_short_interval_is_not_overslept)
{
    struct fixture *f = *state;

    f->policy.interval_ms = 30;
    begin(f);
    assert_int_equal(turn(f), 30);
    f->now_ms += 10;
    assert_int_equal(turn(f), 20);
    f->now_ms += 20;
    turn(f);
    assert_int_equal(f->sink.count, 2);
}

TEST(a_full_sink_is_waited_for_and_nothing_is_dropped)
{
    struct fixture *f = *state;

    f->policy.count = 5;
    f->sink.otherwise.result = SEND_FULL;
    begin(f);
    for (int i = 0; i < 50; i++)
        assert_in_range(turn(f), 1, 20);
    assert_int_equal(f->input.next, 1); /* one order waits to be sent; no more are read */
    assert_int_equal(f->p.counts.sent, 0);
    f->sink.otherwise.result = SEND_TAKEN;
    run_to_end(f, 10);
    assert_int_equal(f->p.counts.acknowledged, 5);
    assert_values_in_order(f);
}

TEST(an_input_that_has_nothing_yet_is_asked_again)
{
    struct fixture *f = *state;

    f->policy.count = 1;
    f->input.is_empty_now = true;
    begin(f);
    for (int i = 0; i < 5; i++)
        assert_in_range(turn(f), 1, 50);
    assert_int_equal(f->sink.count, 0);
    f->input.is_empty_now = false;
    run_to_end(f, 10);
    assert_int_equal(f->p.counts.acknowledged, 1);
}

TEST(an_input_that_breaks_ends_it_with_its_reason)
{
    struct fixture *f = *state;
    struct err e = {0};

    f->input.fail_at = 3;
    begin(f);
    assert_int_equal(produce_turn(&f->p, f->now_ms, WALL_MS, &e), -1);
    assert_string_equal(e.text, "the input broke");
    run_to_end(f, 10);
    assert_int_equal(f->p.counts.acknowledged, 3);
}

TEST(failed_reports_and_refusals_are_counted_and_the_last_reason_kept)
{
    static const struct fake_send steps[] = {
        {SEND_TAKEN, SINK_OK, false},
        {SEND_TAKEN, SINK_ERROR, false},
        {SEND_FAILED, SINK_TOO_LARGE, false},
    };
    struct fixture *f = *state;

    f->policy.count = 4;
    f->sink.steps = steps;
    f->sink.step_count = 3;
    begin(f);
    run_to_end(f, 10);
    assert_int_equal(f->sink.count, 4);
    assert_int_equal(f->p.counts.sent, 3);
    assert_int_equal(f->p.counts.acknowledged, 2);
    assert_int_equal(f->p.counts.failed, 2);
    assert_string_equal(f->p.counts.last_failure, "send 1 refused");
}

TEST(an_order_that_was_taken_and_failed_counts_once)
{
    static const struct fake_send steps[] = {{SEND_TAKEN, SINK_ERROR, false},
                                             {SEND_TAKEN, SINK_ERROR, false}};
    struct fixture *f = *state;

    f->policy.count = 6;
    f->policy.interval_ms = 10;
    f->sink.steps = steps;
    f->sink.step_count = 2;
    begin(f);
    run_to_end(f, 20);
    assert_int_equal(f->p.counts.sent, 6);
    assert_int_equal(f->p.counts.failed, 2);
    assert_int_equal(f->p.counts.acknowledged, 4);
}

/* Later positions may be acknowledged already. */
TEST(the_first_position_that_is_not_acknowledged_is_known)
{
    static const struct fake_send steps[] = {
        {.report_later = true},       {.report_later = true},
        {.status = SINK_ERROR},       {.result = SEND_FAILED, .status = SINK_ERROR},
        {SEND_TAKEN, SINK_OK, false},
    };
    struct fixture *f = *state;

    f->policy.count = 5;
    f->sink.steps = steps;
    f->sink.step_count = 5;
    begin(f);
    assert_int_equal(produce_first_open(&f->p), 0);
    turn(f);
    turn(f);
    assert_int_equal(produce_first_open(&f->p), 1);
    fake_sink_report(&f->sink, 0, SINK_OK);
    turn(f);
    assert_int_equal(produce_first_open(&f->p), 2);
    fake_sink_report(&f->sink, 1, SINK_OK);
    run_to_end(f, 2);
    assert_int_equal(produce_first_open(&f->p), 3);
    assert_false(produce_was_cut_short(&f->p));
}

TEST(what_was_taken_from_the_input_and_not_sent_is_open_too)
{
    struct fixture *f = *state;

    f->sink.otherwise.result = SEND_FULL;
    begin(f);
    turn(f);
    produce_stop(&f->p);
    assert_int_equal(produce_first_open(&f->p), 1);
    assert_true(produce_was_cut_short(&f->p));
}

TEST(an_input_that_was_read_out_was_not_cut_short)
{
    struct fixture *f = *state;

    f->input.end = 3;
    begin(f);
    run_to_end(f, 10);
    produce_stop(&f->p); /* a late signal */
    assert_false(produce_was_cut_short(&f->p));
    assert_int_equal(produce_first_open(&f->p), 0);
}

TEST(it_is_done_when_everything_is_reported)
{
    struct fixture *f = *state;

    f->policy.count = 2;
    f->sink.otherwise.report_later = true;
    begin(f);
    for (int i = 0; i < 5; i++)
        turn(f);
    assert_false(produce_is_done(&f->p));
    fake_sink_report(&f->sink, 0, SINK_OK);
    turn(f);
    assert_false(produce_is_done(&f->p));
    fake_sink_report(&f->sink, 1, SINK_OK);
    run_to_end(f, 2);
}

/* Programs drop an event whose id they have seen. */
TEST(each_event_of_an_order_has_an_id_of_its_own)
{
    static const struct {
        const char *type, *header, *id;
    } cases[] = {
        {NULL, "order.created", "o-1"},
        {"", "order.created", "o-1"},
        {"order.created", "order.created", "o-1"},
        {"order.paid", "order.paid", "o-1/order.paid"},
    };
    struct fixture *f = *state;

    begin(f);
    f->policy.interval_ms = f->p.policy.interval_ms = 1;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++, f->now_ms++) {
        f->input.item.event_type = cases[i].type;
        turn(f);
        assert_string_equal(fake_sink_header(&f->sink, i, "ce_type"), cases[i].header);
        assert_string_equal(fake_sink_header(&f->sink, i, "ce_id"), cases[i].id);
    }
}

TEST(the_headers_are_those_of_a_cloud_event_and_a_trace)
{
    static const char *const expected[][2] = {
        {"content-type", "application/json"},
        {"ce_specversion", "1.0"},
        {"ce_id", "o-1"},
        {"ce_source", "producer-service"},
        {"ce_type", "order.created"},
        {"ce_time", "2026-11-22T17:04:31.402Z"},
        {"traceparent", "00-0af7651916cd43dd8448eb211c80319c-8448eb211c80319c-01"},
    };
    struct fixture *f = *state;

    f->policy.count = 1;
    begin(f);
    run_to_end(f, 5);
    assert_int_equal(f->sink.sent[0].record.header_count, 7);
    for (size_t i = 0; i < 7; i++) {
        const struct header *h = &f->sink.sent[0].record.headers[i];

        assert_string_equal(h->name, expected[i][0]);
        assert_string_equal(h->value, expected[i][1]);
        assert_int_equal(h->value_len, strlen(h->value));
    }
}

TEST(what_is_no_correlation_id_gives_no_trace)
{
    static const char *const ids[] = {NULL,
                                      "",
                                      "0af76519",
                                      "0AF76519-16CD-43DD-8448-EB211C80319C",
                                      "zzf76519-16cd-43dd-8448-eb211c80319c",
                                      "0af76519-16cd-43dd-0000-000000000000"};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++) {
        f->policy.count = 1;
        f->input.item.correlation_id = ids[i];
        begin(f);
        run_to_end(f, 5);
        assert_null(fake_sink_header(&f->sink, i, "traceparent"));
        assert_non_null(fake_sink_header(&f->sink, i, "ce_id"));
    }
}

TEST(without_a_key_there_is_no_cloud_event)
{
    struct fixture *f = *state;

    f->policy.count = 1;
    f->input.item.key = NULL;
    f->input.item.key_len = 0;
    begin(f);
    run_to_end(f, 5);
    assert_null(f->sink.sent[0].record.key);
    assert_null(fake_sink_header(&f->sink, 0, "ce_id"));
    assert_string_equal(fake_sink_header(&f->sink, 0, "content-type"), "application/json");
}
