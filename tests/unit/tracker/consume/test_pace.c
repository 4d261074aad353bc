#include "tracker/consume/pace.h"

#include <stdlib.h>

#include "base/rng.h"
#include "support/test.h"

/* An endpoint that works on `workers` orders at once, each for `work_ms`; the others wait. */
struct endpoint {
    size_t workers;
    int64_t work_ms;
    bool is_random;      /* an order gets any worker, not the one that is free first */
    int64_t free_ms[64]; /* when each worker is free */
};

struct run {
    int64_t ms;    /* it took */
    int late;      /* orders that had no answer in time: they would be processed twice */
    size_t at_end; /* the limit */
};

#define TIMEOUT_MS 5000
#define MAX        64

/* Sends `count` orders as fast as the pace allows. */
static struct run send_orders(struct pace *p, struct endpoint *e, int count)
{
    int64_t began[MAX], ends[MAX];
    size_t in_flight[MAX];
    struct run r = {0};
    size_t n = 0;

    while (count > 0 || n > 0) {
        size_t next = 0;

        while (count > 0 && n < pace_limit(p)) {
            size_t worker = 0;

            for (size_t i = 1; i < e->workers; i++)
                if (e->free_ms[i] < e->free_ms[worker])
                    worker = i;
            if (e->is_random)
                worker = rng_mix((uint64_t)count) % e->workers;
            if (e->free_ms[worker] < r.ms)
                e->free_ms[worker] = r.ms;
            e->free_ms[worker] += e->work_ms;
            in_flight[n] = n + 1;
            began[n] = r.ms;
            ends[n++] = e->free_ms[worker];
            count--;
        }
        for (size_t i = 1; i < n; i++)
            if (ends[i] < ends[next])
                next = i;
        r.ms = ends[next];
        r.late += r.ms - began[next] > TIMEOUT_MS;
        pace_answered(p,
                      &(struct pace_answer){.in_flight = in_flight[next],
                                            .started_ms = began[next],
                                            .is_late = r.ms - began[next] > TIMEOUT_MS},
                      r.ms);
        n--;
        in_flight[next] = in_flight[n];
        began[next] = began[n];
        ends[next] = ends[n];
    }
    r.at_end = pace_limit(p);
    return r;
}

static struct pace new_pace(void)
{
    struct pace p;

    pace_init(&p, MAX, TIMEOUT_MS);
    return p;
}

TEST(an_endpoint_that_takes_one_order_at_a_time_answers_all_in_time)
{
    static const int64_t work_ms[] = {1, 20, 200, 1000};

    for (size_t i = 0; i < 4; i++) {
        struct pace p = new_pace();
        struct endpoint e = {.workers = 1, .work_ms = work_ms[i]};
        struct run r = send_orders(&p, &e, 1000);

        assert_int_equal(r.late, 0);
        assert_int_equal(r.ms, 1000 * work_ms[i]); /* it was never idle */
    }
}

TEST(one_that_needs_most_of_the_time_limit_has_few_late_answers)
{
    struct pace p = new_pace();
    struct endpoint e = {.workers = 1, .work_ms = 3000};

    assert_in_range(send_orders(&p, &e, 500).late, 0, 10);
}

/* As behind a load balancer that knows nothing of their queues. */
TEST(an_endpoint_with_queues_of_different_lengths_has_few_late_answers)
{
    struct pace p = new_pace();
    struct endpoint e = {.workers = 8, .work_ms = 500, .is_random = true};

    assert_in_range(send_orders(&p, &e, 1000).late, 0, 60);
}

/* Any of the waiting threads may get the lock next, and holds it for 200 ms. */
TEST(an_endpoint_whose_threads_share_a_lock_gets_few_orders_at_once)
{
    struct pace p = new_pace();
    struct pace_answer waiting[MAX];
    size_t n = 0;

    for (int64_t ms = 0; ms < 60000; ms += 200) {
        size_t next;

        for (; n < pace_limit(&p); n++)
            waiting[n] = (struct pace_answer){.in_flight = n + 1, .started_ms = ms};
        assert_in_range(n, 1, 6);
        next = rng_mix((uint64_t)ms) % n;
        pace_answered(&p, &waiting[next], ms + 200);
        waiting[next] = waiting[--n];
    }
}

TEST(an_endpoint_that_works_on_many_orders_soon_gets_all_that_the_user_allows)
{
    static const int64_t work_ms[] = {1, 100, 500, 2000};

    for (size_t i = 0; i < 4; i++) {
        struct pace p = new_pace();
        struct endpoint e = {.workers = MAX, .work_ms = work_ms[i]};
        struct run r = send_orders(&p, &e, 1000);

        assert_int_equal(r.at_end, MAX);
        assert_true(r.ms <= (1000 / MAX + 5) * work_ms[i]);
    }
}

TEST(a_pause_begins_when_the_endpoint_has_too_much_to_do_for_two_orders_in_a_row)
{
    struct pace p = new_pace();

    pace_answered(&p, &(struct pace_answer){.in_flight = 2, .busy_ms = 3000}, 10);
    assert_int_equal(p.paused_to_ms, 0);
    pace_answered(&p, &(struct pace_answer){.in_flight = 2, .busy_ms = 0}, 20);
    pace_answered(&p, &(struct pace_answer){.in_flight = 2, .busy_ms = 3000}, 30);
    assert_int_equal(p.paused_to_ms, 0);
    pace_answered(&p, &(struct pace_answer){.in_flight = 2, .busy_ms = 3000}, 40);
    assert_int_equal(p.paused_to_ms, 3040);
}

/* A worker that crashes at once leaves all orders that it has. */
TEST(many_refusals_at_the_same_time_make_one_short_pause)
{
    struct pace p = new_pace();

    for (int i = 0; i < 64; i++)
        pace_unavailable(&p, 20, 20, false);
    assert_int_equal(p.paused_to_ms, 120);
}

TEST(an_order_waits_longer_than_the_pause_only_if_it_may_be_to_blame)
{
    struct pace p = new_pace();
    int64_t wait_ms;

    pace_unavailable(&p, 10, 10, false);
    wait_ms = pace_unavailable(&p, 20, 20, false);
    assert_int_equal(20 + wait_ms, p.paused_to_ms);
    wait_ms = pace_unavailable(&p, 200, 200, true);
    assert_true(200 + wait_ms > p.paused_to_ms);
}

TEST(a_processor_without_a_queue_of_its_own_gets_what_the_user_allows)
{
    struct pace p;

    pace_init(&p, 7, 0);
    pace_answered(&p, &(struct pace_answer){.in_flight = 7, .is_late = true}, 9000);
    assert_int_equal(pace_limit(&p), 7);
    pace_init(&p, 1, TIMEOUT_MS);
    assert_int_equal(pace_limit(&p), 1);
}
