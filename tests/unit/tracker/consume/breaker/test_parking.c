#include <stdint.h>
#include <string.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"

/* Handlers as they really are, and what becomes of their orders: steps 1 and 3 of breaker.c. */

#define GOOD "{\"id\":1}"
#define BAD  "{\"id\":\"A-13\"}"

#define HOUR_MS INT64_C(3600000)

/* The settings are the defaults of an endpoint. */
static int set_up(void **state)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    struct world *w;

    world_set_up(state);
    w = *state;
    w->policy.lane.format = order_format_make(ORDER_JSON, paths);
    w->policy.lane.window = 256;
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.max_in_flight = 64;
    w->policy.lane.timeout_ms = 5000;
    w->policy.lane.retry.initial_delay_ms = 100;
    w->policy.lane.retry.max_delay_ms = 5000;
    w->policy.lane.retry.jitter = RETRY_JITTER_EQUAL;
    w->policy.max_buffered_bytes = 64 << 20;
    return 0;
}

static struct world *new_world(void **state)
{
    world_tear_down(state);
    set_up(state);
    return *state;
}

static void add(struct world *w, int32_t partition, int count, const char *value)
{
    for (int i = 0; i < count; i++)
        fake_source_add(&w->source, partition, value);
}

static void begin(struct world *w, int32_t partitions,
                  struct fake_answer (*decide)(void *, const struct attempt *), void *ctx)
{
    w->processor.decide = decide;
    w->processor.decide_ctx = ctx;
    world_begin(w);
    fake_source_assign(&w->source, 0, partitions - 1);
}

static bool is_bad(const struct attempt *a)
{
    return strcmp(a->message->value, BAD) == 0;
}

static struct fake_answer answer_after(int64_t ms, enum result_kind kind, enum result_hint hint)
{
    return (struct fake_answer){
        .kind = kind, .hint = hint, .later = true, .after_ms = ms, .text = "it failed"};
}

static struct fake_answer fail_bad(void *ctx, const struct attempt *a)
{
    (void)ctx;
    return answer_after(50, is_bad(a) ? ATTEMPT_RETRY : ATTEMPT_OK, HINT_NONE);
}

EACH_TEST(set_up, world_tear_down)

/* ---- the endpoint may have booked the order ---- */

/* The first request has no answer in time, and all later ones get the answer in `ctx`. */
static struct fake_answer be_late_first(void *ctx, const struct attempt *a)
{
    return a->number == 1 ? answer_after(5000, ATTEMPT_RETRY, HINT_NO_ANSWER)
                          : *(struct fake_answer *)ctx;
}

TEST(an_order_that_is_still_running_is_never_taken_for_processed)
{
    struct fake_answer later = answer_after(1, ATTEMPT_RETRY, HINT_STILL_RUNNING);
    struct world *w = *state;

    add(w, 0, 1, GOOD);
    begin(w, 1, be_late_first, &later);
    world_run_for(w, 60000);
    assert_int_equal(w->lines, 0); /* it has used no further attempt */
    world_run_for(w, 30000);
    assert_int_equal(w->processed, 0);
    assert_int_equal(w->dead_lettered, 1);
    assert_non_null(strstr(fake_sink_header(&w->sink, 0, "error"), "may be booked"));
}

TEST(an_order_that_is_still_running_is_processed_when_the_endpoint_says_so)
{
    struct fake_answer later = answer_after(1, ATTEMPT_RETRY, HINT_STILL_RUNNING);
    struct world *w = *state;

    add(w, 0, 1, GOOD);
    begin(w, 1, be_late_first, &later);
    world_run_for(w, 40000);
    later = answer_after(1, ATTEMPT_OK, HINT_NONE);
    world_run_for(w, 6000);
    assert_int_equal(w->processed, 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_RECORD_ASSUMED), 0);
}

TEST(the_minute_of_an_order_that_is_still_running_begins_with_that_answer)
{
    struct world *w = *state;

    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, HINT_BUSY);
    w->processor.otherwise.retry_after_ms = 50000;
    add(w, 0, 1, GOOD);
    begin(w, 1, NULL, NULL);
    world_run_for(w, 90000);
    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, HINT_STILL_RUNNING);
    world_run_for(w, 60000);
    assert_int_equal(w->sink.count, 0);
}

TEST(a_request_of_an_earlier_run_may_still_be_running)
{
    struct world *w = *state;

    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, HINT_STILL_RUNNING);
    add(w, 0, 1, GOOD);
    begin(w, 1, NULL, NULL);
    world_run_for(w, 90000);
    assert_string_equal(
        fake_sink_header(&w->sink, 0, "error"),
        "it failed; the handler said that it was working on the order, so it may be booked");
}

TEST(a_refusal_after_an_attempt_without_an_answer_says_that_the_order_may_be_booked)
{
    struct fake_answer later = answer_after(1, ATTEMPT_REJECT, HINT_NONE);
    struct world *w = *state;

    add(w, 0, 1, GOOD);
    begin(w, 1, be_late_first, &later);
    world_run_for(w, 6000);
    assert_string_equal(fake_sink_header(&w->sink, 0, "error"),
                        "it failed; an earlier attempt had no answer, so the order may be booked");
    w->processor.decide = NULL;
    w->processor.otherwise = later;
    add(w, 0, 1, GOOD);
    world_run_for(w, 1000);
    assert_string_equal(fake_sink_header(&w->sink, 1, "error"), "it failed");
}

/* ---- refusals that may be about the endpoint ---- */

static struct fake_answer refuse_bad(void *ctx, const struct attempt *a)
{
    (void)ctx;
    return is_bad(a) ? answer_after(5, ATTEMPT_REJECT, HINT_DOUBTFUL_REFUSAL)
                     : answer_after(5, ATTEMPT_OK, HINT_NONE);
}

TEST(a_doubtful_refusal_of_every_order_makes_ten_dead_letters)
{
    struct world *w = *state;

    add(w, 0, 200, BAD);
    begin(w, 1, refuse_bad, NULL);
    world_run_for(w, 20000);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->processor.starts, 200);
    w->processor.decide = NULL;
    world_run_for(w, 15000);
    assert_int_equal(w->processed, 190);
}

TEST(while_others_succeed_a_doubtful_refusal_is_a_dead_letter_after_one_attempt)
{
    struct world *w = *state;

    for (int i = 0; i < 100; i++) {
        add(w, 0, 3, BAD);
        add(w, 0, 1, GOOD);
    }
    begin(w, 1, refuse_bad, NULL);
    world_run_for(w, 5000);
    assert_int_equal(w->dead_lettered, 300);
    assert_int_equal(w->processor.starts, 400);
}

/* ---- rate limits ---- */

struct rate_limit {
    const struct fake_clock *clock;
    int orders; /* in each window */
    int64_t window_ms;
    enum result_hint hint; /* HINT_NONE: a command */
    int64_t end_ms;        /* of the present window */
    int used;
};

/* Says correctly when its window ends. A bad order is always told to wait for three seconds. */
static struct fake_answer limit_rate(void *ctx, const struct attempt *a)
{
    struct rate_limit *q = ctx;
    struct fake_answer answer = answer_after(2, ATTEMPT_RETRY, q->hint);

    if (q->clock->mono >= q->end_ms) {
        q->end_ms = q->clock->mono + q->window_ms;
        q->used = 0;
    }
    answer.retry_after_ms = is_bad(a) ? 3000 : q->end_ms - q->clock->mono;
    return !is_bad(a) && q->used++ < q->orders ? answer_after(2, ATTEMPT_OK, HINT_NONE) : answer;
}

TEST(a_backlog_behind_a_rate_limit_makes_no_dead_letter_however_long_it_lasts)
{
    static const struct rate_limit quotas[] = {
        {.orders = 15, .window_ms = 10000},  {.orders = 1, .window_ms = 1000},
        {.orders = 100, .window_ms = 60000}, {.orders = 100, .window_ms = 900000},
        {.orders = 2, .window_ms = 5000},
    };

    for (size_t i = 0; i < 2 * sizeof(quotas) / sizeof(quotas[0]); i++) {
        struct world *w = new_world(state);
        struct rate_limit q = quotas[i / 2];

        q.clock = &w->clock;
        q.hint = i % 2 ? HINT_BUSY : HINT_NONE;
        w->policy.lane.timeout_ms = i % 2 ? 5000 : 0;
        for (int32_t p = 0; p < 3; p++)
            add(w, p, 100, GOOD);
        begin(w, 3, limit_rate, &q);
        world_run_for(w, 2 * 300 / q.orders * q.window_ms);
        assert_int_equal(w->dead_lettered, 0);
        assert_int_equal(w->processed, 300);
    }
}

TEST(a_command_that_tells_only_one_order_to_wait_uses_its_attempts)
{
    struct world *w = *state;
    struct rate_limit q = {.clock = &w->clock, .orders = 1000, .window_ms = 10000};

    add(w, 0, 1, BAD);
    add(w, 0, 20, GOOD);
    begin(w, 1, limit_rate, &q);
    world_run_for(w, 7000);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(w->processor.starts, 20 + 3);
}

TEST(two_orders_that_are_always_told_to_wait_become_dead_letters_and_a_drain_ends)
{
    for (int i = 0; i < 4; i++) {
        struct world *w = new_world(state);
        struct rate_limit q = {.clock = &w->clock, .orders = 15, .window_ms = 10000};

        q.hint = i & 1 ? HINT_BUSY : HINT_NONE;
        w->policy.lane.is_drain = i & 2;
        add(w, 0, 2, BAD);
        add(w, 0, 60, GOOD);
        begin(w, 1, limit_rate, &q);
        world_run_for(w, i == 1 ? 400000 : 180000); /* a busy endpoint may be in a deployment */
        assert_int_equal(w->dead_lettered, 2);
        assert_int_equal(w->processed, 60);
        assert_int_equal(w->c.phase, i & 2 ? CONSUME_DONE : CONSUME_RUNNING);
    }
}

/* ---- failures that come with load ---- */

struct pool {
    const struct fake_clock *clock;
    int size;
    enum result_hint hint; /* HINT_NO_ANSWER: it closes the connection */
    int64_t free_ms[64];   /* when each connection is free again */
};

static struct fake_answer use_pool(void *ctx, const struct attempt *a)
{
    struct pool *p = ctx;

    (void)a;
    for (int i = 0; i < p->size; i++) {
        if (p->free_ms[i] > p->clock->mono)
            continue;
        p->free_ms[i] = p->clock->mono + 50;
        return answer_after(50, ATTEMPT_OK, HINT_NONE);
    }
    return answer_after(2, ATTEMPT_RETRY, p->hint);
}

TEST(a_handler_with_few_connections_gets_no_more_orders_at_once_than_it_can_take)
{
    static const int sizes[] = {1, 2, 5, 20};

    for (size_t i = 0; i < 8; i++) {
        struct world *w = new_world(state);
        struct pool pool = {.clock = &w->clock, .size = sizes[i / 2]};

        pool.hint = i == 5 ? HINT_NO_ANSWER : HINT_NONE;
        w->policy.lane.timeout_ms = i % 2 ? 5000 : 0;
        for (int32_t p = 0; p < 3; p++)
            add(w, p, 600, GOOD);
        begin(w, 3, use_pool, &pool);
        world_run_for(w, 2500 + 2 * 1800 * 50 / pool.size); /* at half of its speed, at least */
        assert_int_equal(w->dead_lettered, 0);
        assert_int_equal(w->processed, 1800);
    }
}

TEST(failures_that_do_not_depend_on_the_load_do_not_slow_the_other_orders)
{
    static const int one_in[] = {100, 2};

    for (size_t i = 0; i < 2; i++) {
        struct world *w = new_world(state);

        w->policy.lane.window = 2000;
        for (int k = 0; k < 2000; k++)
            add(w, 0, 1, rng_mix((uint64_t)k) % (uint64_t)one_in[i] == 0 ? BAD : GOOD);
        begin(w, 1, fail_bad, NULL);
        world_run_for(w, i == 0 ? 2500 : 6000); /* one at a time would take minutes */
        assert_in_range(w->processor.starts, 2000, 6000);
        assert_in_range(w->lines, i == 0 ? 2000 : 1800, 2000);
    }
}

/* ---- an order that brings the handler down ---- */

struct service {
    struct world *w;
    int64_t up_ms; /* when it has started again */
    int crashes;
};

/* The service is behind a proxy. A crash also ends the orders that are in progress. */
static struct fake_answer crash_on_bad(void *ctx, const struct attempt *a)
{
    struct service *s = ctx;

    if (s->w->clock.mono >= s->up_ms && !is_bad(a))
        return answer_after(50, ATTEMPT_OK, HINT_NONE);
    if (s->w->clock.mono >= s->up_ms) {
        s->up_ms = s->w->clock.mono + 10000;
        s->crashes++;
        for (size_t i = 0; i < s->w->processor.pending_count; i++)
            s->w->processor.pending[i].answer = answer_after(1, ATTEMPT_RETRY, HINT_NONE);
    }
    return answer_after(1, ATTEMPT_RETRY, HINT_NONE);
}

/* The allowance is gone, so the bad order is parked like the others. */
static void begin_with_a_bad_order(struct world *w, struct service *s)
{
    *s = (struct service){.w = w};
    add(w, 0, 10, GOOD);
    add(w, 0, 1, BAD);
    for (int32_t p = 0; p < 3; p++)
        add(w, p, 260, GOOD);
    begin(w, 3, crash_on_bad, s);
    w->c.env.breaker.allowance = 0;
}

TEST(an_order_that_crashes_the_service_does_not_keep_the_others_from_being_processed)
{
    struct world *w = *state;
    struct service s;

    begin_with_a_bad_order(w, &s);
    world_run_for(w, 100000);
    assert_int_equal(w->c.env.breaker.successes, 790);
    assert_int_equal(w->dead_lettered, 0);
    assert_string_equal(fake_log_last(&w->log, EVENT_CIRCUIT_BREAKER_OPENED)->error,
                        "order A-13 at offset 10 of partition 0 keeps failing, also after others "
                        "have succeeded: it failed");
}

TEST(while_new_orders_come_an_order_that_crashes_the_service_ends_as_a_dead_letter)
{
    struct world *w = *state;
    struct service s;

    begin_with_a_bad_order(w, &s);
    for (int i = 0; i < 300; i++) {
        add(w, i % 3, 2, GOOD);
        world_run_for(w, 1000);
    }
    assert_int_equal(w->lines, 791 + 600);
    assert_in_range(w->dead_lettered, 1, 11);
    assert_in_range(s.crashes, 2, 5);
}

TEST(a_burst_of_successes_does_not_send_the_culprit_ahead_of_the_valid_orders)
{
    struct world *w = *state;
    struct service s;

    begin_with_a_bad_order(w, &s);
    world_run_for(w, 15000);
    w->c.env.breaker.successes += 10; /* other partitions have had them in one turn */
    w->c.env.breaker.since_parking += 10;
    world_run_for(w, 120000);
    assert_in_range(w->sink.count, 0, 1);
    assert_int_equal(w->c.env.breaker.successes, 800);
}

TEST(after_a_long_outage_lines_are_written_before_all_parked_orders_are_done)
{
    struct world *w = *state;

    w->policy.lane.window = 3000;
    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, HINT_NONE);
    add(w, 0, 2000, GOOD);
    begin(w, 1, NULL, NULL);
    world_run_for(w, 20000);
    w->processor.decide = fail_bad;
    while (w->c.env.breaker.successes < 1500)
        world_run_for(w, 50);
    assert_in_range(w->processed, 300, 1600);
}

static struct fake_answer note_offset(void *ctx, const struct attempt *a)
{
    *(int64_t *)ctx = a->message->offset;
    return answer_after(1, ATTEMPT_RETRY, HINT_NONE);
}

TEST(after_each_pause_one_parked_order_is_sent_and_each_time_another_one)
{
    struct world *w = *state;
    bool was_probe[40] = {0};
    int64_t offset;

    add(w, 0, 40, GOOD);
    begin(w, 1, note_offset, &offset);
    world_run_for(w, 15000);
    for (int i = 0; i < 30; i++) {
        size_t before = w->processor.starts;

        world_run_for(w, 30000);
        assert_int_equal(w->processor.starts, before + 1);
        assert_false(was_probe[offset]);
        was_probe[offset] = true;
    }
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_OPENED), 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_CLOSED), 0);
}

TEST(the_log_names_the_new_cause_when_the_probes_fail_for_another_one)
{
    struct world *w = *state;

    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, HINT_NONE);
    add(w, 0, 40, GOOD);
    begin(w, 1, NULL, NULL);
    world_run_for(w, 70000);
    w->processor.otherwise.text = "answered 500: database is down";
    world_run_for(w, 120000);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_OPENED), 2);
    assert_string_equal(fake_log_last(&w->log, EVENT_CIRCUIT_BREAKER_OPENED)->error,
                        "answered 500: database is down");
}

/* ---- the longest wait ---- */

TEST(the_longest_wait_counts_once_for_a_run_of_failures)
{
    struct world *w = *state;

    w->policy.lane.ordering = LANE_ORDER_PARTITION;
    add(w, 0, 15, BAD);
    add(w, 0, 5, GOOD);
    begin(w, 1, fail_bad, NULL);
    world_run_for(w, HOUR_MS - 1000);
    assert_int_equal(w->dead_lettered, 10);
    world_run_for(w, 20000);
    assert_int_equal(w->dead_lettered, 15);
    assert_int_equal(w->processed, 5);
}

TEST(it_does_not_begin_again_with_each_order_that_is_parked)
{
    struct world *w = *state;

    w->policy.lane.breaker.max_ms = 120000;
    begin(w, 1, fail_bad, NULL);
    for (int i = 0; i < 25; i++) {
        add(w, 0, 1, BAD);
        world_run_for(w, 10000);
    }
    assert_int_equal(w->dead_lettered, 25);
}

TEST(neither_a_quiet_time_nor_one_without_partitions_counts_as_a_run_of_failures)
{
    struct world *w = *state;

    add(w, 0, 1, BAD);
    begin(w, 1, fail_bad, NULL);
    world_run_for(w, 2 * HOUR_MS);
    add(w, 0, 30, BAD);
    world_run_for(w, 60000);
    assert_int_equal(w->sink.count, 10);
    fake_source_revoke(&w->source, 0, 0, false);
    world_run_for(w, 2 * HOUR_MS);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 60000);
    assert_int_equal(w->sink.count, 10);
}

TEST(the_run_of_failures_ends_when_its_last_parked_order_is_rejected)
{
    struct world *w = *state;

    add(w, 0, 11, BAD);
    begin(w, 1, fail_bad, NULL);
    world_run_for(w, 10000);
    w->processor.decide = NULL;
    w->processor.otherwise = answer_after(1, ATTEMPT_REJECT, HINT_NONE);
    world_run_for(w, 2 * HOUR_MS);
    w->processor.decide = fail_bad;
    add(w, 0, 30, BAD);
    world_run_for(w, 60000);
    assert_int_equal(w->sink.count, 11);
}

TEST(the_longest_wait_begins_again_with_each_success)
{
    struct world *w = *state;

    add(w, 0, 11, BAD);
    begin(w, 1, fail_bad, NULL);
    for (int i = 0; i < 2; i++) { /* the first success makes a suspect of the parked order */
        world_run_for(w, i == 0 ? 10000 : HOUR_MS - 60000);
        add(w, 0, 1, GOOD);
    }
    world_run_for(w, HOUR_MS / 2);
    assert_int_equal(w->sink.count, 10);
}

/* ---- deployments ---- */

/* An order comes every two seconds while a proxy answers for the service. */
static void deploy(struct world *w, enum result_hint hint, int seconds)
{
    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, hint);
    begin(w, 1, NULL, NULL);
    for (int i = 0; i < seconds / 2; i++) {
        add(w, 0, 1, GOOD);
        world_run_for(w, 2000);
    }
    w->processor.otherwise = answer_after(1, ATTEMPT_OK, HINT_NONE);
    world_run_for(w, 31000);
}

TEST(a_deployment_makes_no_dead_letter)
{
    static const enum result_hint hints[] = {HINT_NO_SERVICE, HINT_BUSY};
    static const int seconds[] = {2, 10, 90, 280};

    for (size_t i = 0; i < 8; i++) {
        struct world *w = new_world(state);

        deploy(w, hints[i % 2], seconds[i / 2]);
        assert_int_equal(w->sink.count, 0);
        assert_int_equal(w->processed, seconds[i / 2] / 2);
    }
}

TEST(the_last_answers_of_a_service_that_shuts_down_do_not_end_the_deployment)
{
    struct world *w = *state;

    w->policy.lane.timeout_ms = 0; /* all 64 requests at once */
    w->processor.otherwise = answer_after(800, ATTEMPT_OK, HINT_NONE);
    add(w, 0, 30, GOOD);
    begin(w, 1, NULL, NULL);
    world_run_for(w, 100);
    w->processor.otherwise = answer_after(1, ATTEMPT_RETRY, HINT_NO_SERVICE);
    add(w, 0, 1, GOOD);
    world_run_for(w, 15000);
    w->processor.otherwise = answer_after(1, ATTEMPT_OK, HINT_NONE);
    world_run_for(w, 30000);
    assert_int_equal(w->processed, 31);
}

TEST(without_the_breaker_a_deployment_makes_dead_letters)
{
    struct world *w = *state;

    w->policy.lane.breaker.max_in_a_row = BREAKER_OFF;
    deploy(w, HINT_NO_SERVICE, 10);
    assert_int_equal(w->dead_lettered, 5);
}

static struct fake_answer lose_service_for_bad(void *ctx, const struct attempt *a)
{
    (void)ctx;
    if (is_bad(a))
        return answer_after(1, ATTEMPT_RETRY, HINT_NO_SERVICE);
    return answer_after(1, ATTEMPT_OK, HINT_NONE);
}

TEST(an_order_that_looks_like_a_deployment_is_parked_only_once)
{
    struct world *w = *state;

    add(w, 0, 1, BAD);
    begin(w, 1, lose_service_for_bad, NULL);
    world_run_for(w, 40000);
    assert_int_equal(w->sink.count, 0);
    add(w, 0, 1, GOOD);
    world_run_for(w, 1000);
    assert_int_equal(w->dead_lettered, 1);
    assert_int_equal(w->processed, 1);
}

TEST(without_other_orders_it_is_parked_for_five_minutes)
{
    struct world *w = *state;

    add(w, 0, 1, BAD);
    begin(w, 1, lose_service_for_bad, NULL);
    world_run_for(w, 290000);
    assert_int_equal(w->sink.count, 0);
    world_run_for(w, 45000);
    assert_int_equal(w->dead_lettered, 1);
}

TEST(a_drain_waits_for_no_deployment)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    add(w, 0, 1, BAD);
    begin(w, 1, lose_service_for_bad, NULL);
    world_run_to_end(w, 2000);
    assert_int_equal(w->dead_lettered, 1);
}

/* ---- one success in a deployment ---- */

struct deployment {
    int new_orders; /* that the endpoint has seen */
    int lucky;      /* the number of the one that gets through */
    bool is_over;
    bool is_seen[3000];
};

static struct fake_answer let_one_through(void *ctx, const struct attempt *a)
{
    struct deployment *d = ctx;
    bool is_new = !d->is_seen[a->message->offset];

    d->is_seen[a->message->offset] = true;
    d->new_orders += is_new;
    if (d->is_over || (is_new && d->new_orders == d->lucky))
        return answer_after(1, ATTEMPT_OK, HINT_NONE);
    return answer_after(1, ATTEMPT_RETRY, HINT_NO_SERVICE);
}

/* Returns how many orders the endpoint has seen before it was back. */
static int deploy_with_backlog(struct world *w, int lucky)
{
    struct deployment d = {.lucky = lucky};
    int seen;

    w->policy.max_buffered_bytes = 2 << 20;
    add(w, 0, 3000, GOOD);
    begin(w, 1, let_one_through, &d);
    world_run_for(w, 150000);
    seen = d.new_orders;
    d.is_over = true;
    world_run_for(w, 90000);
    assert_int_equal(w->lines, 3000);
    return seen;
}

TEST(one_success_in_a_deployment_does_not_turn_a_full_memory_into_dead_letters)
{
    int room = deploy_with_backlog(*state, 0);

    assert_in_range(room, 100, 2999);
    for (int before_end = 0; before_end <= 90; before_end += 45) {
        struct world *w = new_world(state);

        deploy_with_backlog(w, room - before_end);
        assert_in_range(w->dead_lettered, 0, 10);
    }
}

/* ---- a conflict before the timeout ---- */

static struct fake_answer be_late_second(void *ctx, const struct attempt *a)
{
    if (a->number == 2)
        return answer_after(5000, ATTEMPT_RETRY, HINT_NO_ANSWER);
    return answer_after(1, ATTEMPT_RETRY,
                        a->number == 1 ? *(enum result_hint *)ctx : HINT_HAS_ORDER);
}

TEST(a_conflict_that_came_before_the_timeout_is_no_success_unless_any_is_trusted)
{
    static const struct {
        enum result_hint first;
        bool trusts_any;
        int processed;
    } cases[] = {{HINT_HAS_ORDER, false, 0},
                 {HINT_STILL_RUNNING, false, 0},
                 {HINT_NONE, false, 1},
                 {HINT_HAS_ORDER, true, 1}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct world *w = new_world(state);
        enum result_hint first = cases[i].first;

        w->policy.lane.trusts_any_conflict = cases[i].trusts_any;
        add(w, 0, 1, GOOD);
        begin(w, 1, be_late_second, &first);
        world_run_for(w, 30000);
        assert_int_equal(w->lines, 1);
        assert_int_equal(w->processed, cases[i].processed);
    }
}
