#include <stdint.h>
#include <string.h>

#include "support/flow_world.h"
#include "support/test.h"

/* Attempts without an answer, and the 409 that may follow them. */

#define GOOD "{\"id\":1}"

/* The settings are the defaults of an endpoint. */
static int set_up(void **state)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    struct world *w;

    world_set_up(state);
    w = *state;
    world_keep_trying(w, 80000);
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

static struct fake_answer answer_after(int64_t ms, enum result_kind kind, enum result_hint hint)
{
    return (struct fake_answer){
        .kind = kind, .hint = hint, .later = true, .after_ms = ms, .text = "it failed"};
}

EACH_TEST(set_up, world_tear_down)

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
    assert_int_equal(w->lines, 0);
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
    world_run_for(w, 30000);
    assert_int_equal(w->processed, 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_RECORD_ASSUMED), 0);
}

TEST(with_off_a_bare_409_uses_an_attempt_only_if_no_request_may_still_be_running)
{
    struct fake_answer conflict = answer_after(1, ATTEMPT_RETRY, HINT_CONFLICT);

    for (int has_timeout = 0; has_timeout < 2; has_timeout++) {
        struct world *w = new_world(state);

        w->policy.lane.patience.counts_attempts = true;
        w->processor.otherwise = conflict;
        add(w, 0, 1, GOOD);
        begin(w, 1, has_timeout ? be_late_first : NULL, &conflict);
        world_run_for(w, 30000);
        assert_int_equal(w->dead_lettered, !has_timeout);
    }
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

static struct fake_answer be_late_second(void *ctx, const struct attempt *a)
{
    if (a->number == 2)
        return answer_after(5000, ATTEMPT_RETRY, HINT_NO_ANSWER);
    return answer_after(1, ATTEMPT_RETRY,
                        a->number == 1 ? *(enum result_hint *)ctx : HINT_HAS_ORDER);
}

TEST(a_conflict_that_came_before_the_timeout_is_no_success)
{
    static const struct {
        enum result_hint first;
        int processed;
    } cases[] = {{HINT_HAS_ORDER, 0}, {HINT_STILL_RUNNING, 0}, {HINT_NONE, 1}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct world *w = new_world(state);
        enum result_hint first = cases[i].first;

        add(w, 0, 1, GOOD);
        begin(w, 1, be_late_second, &first);
        world_run_for(w, 90000);
        assert_int_equal(w->lines, 1);
        assert_int_equal(w->processed, cases[i].processed);
    }
}
