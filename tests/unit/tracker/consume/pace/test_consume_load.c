#include <stdint.h>
#include <string.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"

/* Handlers that fail because of the load, or that one order brings down. */

#define GOOD "{\"id\":1}"
#define BAD  "{\"id\":\"A-13\"}"

/* The settings are the defaults of an endpoint. */
static int set_up(void **state)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"id", "", "", "", "", ""};
    struct world *w;

    world_set_up(state);
    w = *state;
    world_keep_trying(w, DAY_MS);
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

static struct fake_answer fail_bad(void *, const struct attempt *a)
{
    return answer_after(50, is_bad(a) ? ATTEMPT_RETRY : ATTEMPT_OK, HINT_NONE);
}

EACH_TEST(set_up, world_tear_down)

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

struct pool {
    const struct fake_clock *clock;
    int size;
    enum result_hint hint; /* HINT_NO_ANSWER: it closes the connection */
    int64_t free_ms[64];   /* when each connection is free again */
};

static struct fake_answer use_pool(void *ctx, const struct attempt *)
{
    struct pool *p = ctx;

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
        size_t good = 0;

        w->policy.lane.window = 2000;
        for (int k = 0; k < 2000; k++) {
            bool is_good = rng_mix((uint64_t)k) % (uint64_t)one_in[i] != 0;

            add(w, 0, 1, is_good ? GOOD : BAD);
            good += is_good;
        }
        begin(w, 1, fail_bad, NULL);
        world_run_for(w, i == 0 ? 2500 : 6000); /* one at a time would take minutes */
        assert_int_equal(w->processed, good);
    }
}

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

static void begin_with_a_bad_order(struct world *w, struct service *s)
{
    *s = (struct service){.w = w};
    add(w, 0, 10, GOOD);
    add(w, 0, 1, BAD);
    for (int32_t p = 0; p < 3; p++)
        add(w, p, 260, GOOD);
    begin(w, 3, crash_on_bad, s);
}

TEST(an_order_that_crashes_the_service_does_not_keep_the_others_from_being_processed)
{
    struct world *w = *state;
    struct service s;

    begin_with_a_bad_order(w, &s);
    world_run_for(w, 900000);
    assert_int_equal(w->processed, 790);
    assert_int_equal(w->dead_lettered, 0);
}
