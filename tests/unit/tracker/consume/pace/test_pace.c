#include "tracker/consume/pace/pace.h"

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
        bool is_late;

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
        is_late = r.ms - began[next] > TIMEOUT_MS;
        r.late += is_late;
        pace_answered(p,
                      &(struct pace_answer){.attempt.open_at_start = in_flight[next],
                                            .attempt.open_at_end = n,
                                            .attempt.started_ms = began[next],
                                            .kind = is_late ? PACE_TIMEOUT : PACE_SERVED},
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
            waiting[n] =
                (struct pace_answer){.attempt.open_at_start = n + 1, .attempt.started_ms = ms};
        assert_in_range(n, 1, 6);
        next = rng_mix((uint64_t)ms) % n;
        waiting[next].attempt.open_at_end = n;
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
        assert_true(r.ms <= (1000 / MAX + 12) * work_ms[i]);
    }
}

/* ---- refusals ---- */

/* One attempt, which is answered at once. */
static void attempt_with_wait(struct pace *p, enum pace_answer_kind kind, bool is_repeat,
                              int64_t wait_ms, int64_t now_ms)
{
    const struct pace_answer answer = {.kind = kind,
                                       .is_repeat = is_repeat,
                                       .attempt.started_ms = now_ms,
                                       .attempt.open_at_start = 1,
                                       .attempt.open_at_end = 1,
                                       .wait_ms = wait_ms};

    pace_begin(p, is_repeat, now_ms);
    pace_answered(p, &answer, now_ms);
}

static void attempt(struct pace *p, enum pace_answer_kind kind, bool is_repeat, int64_t now_ms)
{
    attempt_with_wait(p, kind, is_repeat, 0, now_ms);
}

/* Returns how many first attempts there is credit for, up to 1,000, if `refused` of ten are. */
static int count_first_attempts(struct pace *p, int refused)
{
    int count = 0;

    for (; count < 1000 && pace_has_credit(p, false, 10); count++)
        attempt(p, count % 10 < refused ? PACE_BUSY : PACE_SERVED, false, 10);
    return count;
}

TEST(an_endpoint_that_refuses_all_orders_and_names_no_time_gets_five_a_second)
{
    struct pace p;

    pace_init(&p, 100000, TIMEOUT_MS);
    assert_int_equal(count_first_attempts(&p, 10), 64);
    assert_false(pace_has_credit(&p, false, 209));
    assert_true(pace_has_credit(&p, false, 210));
    assert_int_equal(pace_due_ms(&p, 10), 210);
}

TEST(refusals_of_most_orders_stop_the_others_only_if_a_repeat_shows_a_limit)
{
    struct pace p = new_pace();

    assert_int_equal(count_first_attempts(&p, 9), 1000);
    attempt(&p, PACE_SERVED, true, 10);
    assert_int_equal(count_first_attempts(&p, 4), 1000);
    assert_in_range(count_first_attempts(&p, 9), 64, 100);
}

TEST(refused_repeats_stop_no_new_order_and_get_credit_from_those)
{
    struct pace p = new_pace();

    for (int i = 0; i < 64; i++)
        attempt(&p, PACE_BUSY, true, 10);
    assert_false(pace_has_credit(&p, true, 10));
    assert_true(pace_has_credit(&p, false, 10));
    attempt(&p, PACE_SERVED, false, 10);
    assert_true(pace_has_credit(&p, true, 10));
}

/* ---- requests to wait ---- */

#define WAIT_MS 10000

static void ask_to_wait(struct pace *p, bool is_repeat, int64_t now_ms)
{
    attempt_with_wait(p, PACE_BUSY, is_repeat, WAIT_MS, now_ms);
}

/* Returns how many first attempts are asked to wait before the refused orders have to pause. */
static int count_to_pause(struct pace *p, int64_t now_ms)
{
    int count = 0;

    for (; count < 1000 && pace_has_credit(p, true, now_ms); count++)
        ask_to_wait(p, false, now_ms);
    return count;
}

/* Returns a pace that has paused at the time 0. */
static struct pace paused_pace(void)
{
    struct pace p = new_pace();

    assert_int_equal(count_to_pause(&p, 0), 24);
    return p;
}

TEST(after_24_requests_to_wait_the_refused_orders_pause_as_asked)
{
    struct pace p = paused_pace();

    assert_false(pace_has_credit(&p, true, WAIT_MS - 1));
    assert_true(pace_has_credit(&p, true, WAIT_MS));
}

TEST(trials_come_ever_more_rarely_but_one_follows_each_pause)
{
    static const int64_t trials_ms[] = {1000, 3000, 7000, 10200, 20400, 30600};
    struct pace p = paused_pace();

    for (size_t i = 0; i < sizeof(trials_ms) / sizeof(*trials_ms); i++) {
        assert_false(pace_has_credit(&p, false, trials_ms[i] - 1));
        assert_int_equal(pace_due_ms(&p, trials_ms[i] - 1), trials_ms[i]);
        assert_int_equal(pace_turn(&p, 0, trials_ms[i]), PACE_LEAST_SUSPICIOUS);
        ask_to_wait(&p, false, trials_ms[i]);
    }
}

TEST(refusals_that_were_under_way_put_off_no_trial)
{
    struct pace p = paused_pace();

    for (int i = 0; i < 10; i++)
        ask_to_wait(&p, false, 0);
    assert_true(pace_has_credit(&p, false, 1000));
}

TEST(a_refusal_begins_the_next_pause_only_after_the_last_one)
{
    struct pace p = paused_pace();

    ask_to_wait(&p, false, 7000);
    assert_true(pace_has_credit(&p, true, WAIT_MS));
    ask_to_wait(&p, true, WAIT_MS);
    assert_false(pace_has_credit(&p, true, 2 * WAIT_MS - 1));
    assert_true(pace_has_credit(&p, true, 2 * WAIT_MS));
}

TEST(an_order_that_was_sent_before_the_refusals_ends_no_pause)
{
    struct pace p = paused_pace();

    pace_answered(&p, &(struct pace_answer){.kind = PACE_SERVED, .attempt = {0, 1, 1}}, 300);
    assert_false(pace_has_credit(&p, false, 999));
    assert_false(pace_has_credit(&p, true, WAIT_MS - 1));
}

TEST(the_order_that_ends_a_pause_decides_when_the_next_one_begins)
{
    static const struct {
        bool is_repeat;
        int64_t accepted_ms;
        int patience;
    } cases[] = {
        {false, WAIT_MS / 2 - 1, 48}, /* the wait was not for all */
        {false, WAIT_MS / 2, 24},     /* it may or may not have helped */
        {true, WAIT_MS, 2},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct pace p = paused_pace();

        attempt(&p, PACE_SERVED, cases[i].is_repeat, cases[i].accepted_ms);
        assert_int_equal(count_to_pause(&p, 2 * WAIT_MS), cases[i].patience);
    }
}

/* Returns a pace that has seen many single orders wait while the others were accepted. */
static struct pace patient_pace(void)
{
    struct pace p = new_pace();

    for (int64_t ms = 0; ms < 100; ms += 2) {
        ask_to_wait(&p, false, ms);
        attempt(&p, PACE_SERVED, false, ms + 1);
    }
    return p;
}

TEST(the_patience_has_an_end)
{
    struct pace p = patient_pace();

    assert_int_equal(count_to_pause(&p, 100), 256);
}

TEST(until_that_end_an_untried_order_without_credit_waits_for_a_second)
{
    struct pace p = patient_pace();

    for (int i = 0; i < 64; i++)
        ask_to_wait(&p, false, 100);
    assert_int_equal(pace_due_ms(&p, 100), 1100);
}

TEST(after_a_pause_that_has_helped_the_oldest_orders_go_first_and_few_at_once)
{
    struct pace p = paused_pace();

    attempt(&p, PACE_SERVED, true, WAIT_MS);
    assert_int_equal(pace_turn(&p, 0, WAIT_MS), PACE_OLDEST);
    pace_begin(&p, true, WAIT_MS);
    pace_begin(&p, true, WAIT_MS);
    assert_false(pace_has_credit(&p, true, WAIT_MS));
}

/* ---- timeouts ---- */

static void time_out(struct pace *p, int64_t started_ms)
{
    const struct pace_answer answer = {
        .kind = PACE_TIMEOUT,
        .attempt.started_ms = started_ms,
        .attempt.open_at_start = 4,
        .attempt.open_at_end = 4,
        .request = {.started_ms = started_ms, .has_no_answer = true, .is_timeout = true}};

    pace_answered(p, &answer, started_ms + TIMEOUT_MS);
}

TEST(an_order_that_hangs_while_later_ones_are_answered_lowers_no_limit)
{
    struct pace p = new_pace();

    attempt(&p, PACE_SERVED, false, 4000);
    time_out(&p, 10);
    assert_int_equal(pace_limit(&p), 4);
    assert_int_equal(pace_turn(&p, 0, 6000), PACE_UNTRIED);
}

TEST(nor_does_one_order_that_hangs_again_and_again_in_a_quiet_shop)
{
    struct pace p = new_pace();

    for (int64_t ms = 10; ms < 60000; ms += 10000) {
        const struct pace_answer answer = {.kind = PACE_TIMEOUT, .attempt = {ms, 1, 1}};

        pace_answered(&p, &answer, ms + TIMEOUT_MS);
    }
    assert_int_equal(pace_limit(&p), 4);
}

TEST(nor_does_the_first_of_several_slow_orders_that_began_together)
{
    struct pace p = new_pace();

    pace_answered(&p, &(struct pace_answer){.attempt = {10, 2, 4}}, 3010);
    pace_answered(&p, &(struct pace_answer){.kind = PACE_TIMEOUT, .attempt = {10, 1, 4}}, 5010);
    assert_int_equal(pace_limit(&p), 4);
}

TEST(an_endpoint_that_answers_nothing_gets_half_as_many_orders)
{
    struct pace p = new_pace();

    for (int i = 0; i < 4; i++)
        time_out(&p, 10);
    assert_int_equal(pace_limit(&p), 2);
}

/* ---- an unavailable handler ---- */

/* A worker that crashes at once leaves all orders that it has. */
TEST(many_refusals_at_the_same_time_make_one_short_pause)
{
    struct pace p = new_pace();

    for (int i = 0; i < 64; i++)
        pace_unavailable(&p, 20, 20);
    assert_int_equal(p.paused_to_ms, 120);
}

TEST(a_processor_without_a_queue_of_its_own_gets_what_the_user_allows)
{
    struct pace p;

    pace_init(&p, 7, 0);
    pace_answered(&p, &(struct pace_answer){.attempt.open_at_start = 7, .kind = PACE_TIMEOUT},
                  9000);
    assert_int_equal(pace_limit(&p), 7);
    pace_init(&p, 1, TIMEOUT_MS);
    assert_int_equal(pace_limit(&p), 1);
}
