#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"

/* When a failing order is given up: the rules at the top of schedule.c, in the whole flow. */

#define GOOD "{\"id\":1}"
#define BAD  "{\"number\":1}" /* an order without an id */
#define AVRO "\x0f\x0e"       /* what another serializer writes */

/* The orders are JSON with an id. */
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
    w->policy.max_buffered_bytes = 64 << 20;
    return 0;
}

static void add(struct world *w, int32_t partition, int count, const char *value)
{
    for (int i = 0; i < count; i++)
        fake_source_add(&w->source, partition, value);
}

static void begin(struct world *w, int32_t partitions)
{
    world_begin(w);
    fake_source_assign(&w->source, 0, partitions - 1);
}

static struct fake_answer be_down(void *, const struct attempt *)
{
    return (struct fake_answer){.kind = ATTEMPT_UNAVAILABLE, .text = "connection refused"};
}

static struct fake_answer fail_all(void *, const struct attempt *)
{
    return (struct fake_answer){.kind = ATTEMPT_RETRY, .text = "answered 502"};
}

/* Orders with this value fail however often they are tried. */
#define FAILS "{\"id\":2}"

EACH_TEST(set_up, world_tear_down)

TEST(what_is_no_order_is_a_dead_letter_however_many)
{
    static const char *const values[] = {BAD, AVRO, ""};
    struct world *w = *state;

    for (int32_t p = 0; p < 3; p++)
        add(w, p, 500, values[p]);
    begin(w, 3);
    world_run_for(w, 3000);
    assert_int_equal(w->dead_lettered, 1500);
}

TEST(simulated_failures_are_dead_letters_however_many)
{
    struct world *w = *state;

    w->policy.lane.processor = NULL;
    world_count_attempts(w);
    w->processor.decide = fail_all;
    add(w, 0, 500, GOOD);
    begin(w, 1);
    world_run_for(w, 10000);
    assert_int_equal(w->dead_lettered, 500);
}

TEST(a_drain_waits_for_an_endpoint_that_is_down)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.decide = be_down;
    add(w, 0, 20, GOOD);
    begin(w, 1);
    world_run_for(w, 600000);
    w->processor.decide = NULL;
    world_run_to_end(w, 31000);
    assert_int_equal(w->processed, 20);
}

struct limit {
    const struct fake_clock *clock;
    int64_t due_ms; /* of the next request, if they came at the same distance */
    int refused;
};

/* ---- an outage ---- */

static struct fake_answer usual;

static struct fake_answer answer_usual(void *, const struct attempt *)
{
    return usual;
}

static const struct fake_answer works = {.later = true};
static const struct fake_answer forbidden = {.kind = ATTEMPT_UNAVAILABLE,
                                             .is_alone = true,
                                             .status = 401,
                                             .later = true,
                                             .text = "answered 401"};
static const struct fake_answer broken = {
    .kind = ATTEMPT_RETRY, .status = 500, .later = true, .text = "answered 500"};

static void begin_with(struct world *w, int orders, struct fake_answer answer)
{
    usual = answer;
    w->processor.decide = answer_usual;
    add(w, 0, orders, GOOD);
    begin(w, 1);
}

static void live(struct world *w, int minutes)
{
    for (int i = 0; i < minutes; i++)
        world_run_for(w, MINUTE_MS);
}

TEST(an_outage_makes_no_dead_letter_before_the_limit)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    begin_with(w, 100, broken);
    live(w, 59);
    assert_int_equal(w->lines, 0);
    live(w, 2);
    assert_int_equal(w->dead_lettered, 100);
}

TEST(credentials_that_are_refused_for_all_make_no_dead_letter_however_long_that_lasts)
{
    for (int is_off = 0; is_off < 2; is_off++, world_tear_down(state), set_up(state)) {
        struct world *w = *state;

        w->policy.lane.patience = (struct patience){HOUR_MS, is_off};
        begin_with(w, 3, works);
        live(w, 1);
        usual = forbidden;
        add(w, 0, 30, GOOD);
        live(w, 200);
        assert_int_equal(w->lines, 3);

        usual = works;
        live(w, 6);
        assert_int_equal(w->processed, 33);
    }
}

TEST(after_the_repair_of_the_credentials_an_order_has_its_own_try_again)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    begin_with(w, 2, forbidden);
    live(w, 200);
    usual = broken; /* the service is still starting */
    live(w, 6);
    usual = works;
    add(w, 0, 1, GOOD);
    world_turn(w);
    usual = broken;
    live(w, 6);
    assert_int_equal(w->processed, 1);
    assert_int_equal(w->dead_lettered, 0);
}

static struct fake_answer forbid_first(void *, const struct attempt *a)
{
    return a->message->offset == 0 ? forbidden : works;
}

TEST(an_order_that_alone_is_forbidden_ends_like_any_other)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    w->processor.decide = forbid_first;
    begin(w, 1);
    for (int minute = 0; minute < 70; minute++) {
        add(w, 0, 1, GOOD);
        live(w, 1);
        assert_true(minute >= 59 || w->dead_lettered == 0);
    }
    assert_int_equal(w->dead_lettered, 1);
}

/* ---- retry.keep_trying: off ---- */

TEST(only_failures_of_the_order_use_its_attempts)
{
    const struct {
        struct fake_answer answer;
        bool is_counted;
    } cases[] = {
        {broken, true},
        {{.kind = ATTEMPT_RETRY, .hint = HINT_NO_ANSWER, .reason = RECORD_TIMEOUT}, true},
        {{.kind = ATTEMPT_REJECT, .hint = HINT_DOUBTFUL_REFUSAL}, true},
        {forbidden, false},
        {{.kind = ATTEMPT_RETRY, .hint = HINT_BUSY}, false},
        {{.kind = ATTEMPT_RETRY, .hint = HINT_STILL_RUNNING}, false},
        {{.kind = ATTEMPT_RETRY, .retry_after_ms = 2000}, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct world *w = *state;

        world_count_attempts(w);
        begin_with(w, 1, cases[i].answer);
        live(w, 10);
        assert_int_equal(w->dead_lettered, cases[i].is_counted);
        assert_int_equal(w->processor.starts == 3, cases[i].is_counted);
        world_tear_down(state);
        set_up(state);
    }
}

TEST(an_outage_does_not_use_up_the_time_of_the_attempts)
{
    struct world *w = *state;

    world_count_attempts(w);
    w->policy.lane.retry.max_elapsed_ms = 5000;
    begin_with(w, 1, broken);
    world_run_for(w, 100);
    usual = (struct fake_answer){.kind = ATTEMPT_UNAVAILABLE};
    live(w, 1);
    usual = broken;
    live(w, 1);
    assert_int_equal(w->dead_lettered, 1);
    assert_string_equal(fake_sink_header(&w->sink, 0, "attempts"), "3");
}

/* ---- --drain ---- */

static enum err_kind drain(struct world *w, int new_orders, struct fake_answer answer)
{
    w->policy.lane.is_drain = true;
    if (w->is_begun) {
        world_end(w);
        w->source.partitions[0].is_ours = false;
    }
    begin_with(w, new_orders, answer);
    world_run_to_end(w, 5 * MINUTE_MS);
    return w->c.failure.kind;
}

TEST(a_drain_leaves_a_few_failing_orders_to_the_next_run_and_succeeds)
{
    struct world *w = *state;

    assert_int_equal(drain(w, 3, broken), ERR_NONE);
    assert_int_equal(w->lines, 0);
}

TEST(a_drain_of_few_orders_fails_if_the_credentials_are_refused_and_names_no_deadline)
{
    struct world *w = *state;

    assert_int_equal(drain(w, 3, forbidden), ERR_RUNTIME);
    assert_non_null(strstr(w->c.failure.text, forbidden.text));
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"since\""), 3);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"until\""), 0);
    assert_int_equal(drain(w, 0, works), ERR_NONE);
}

static struct fake_answer forbid_first_and_fail_others(void *, const struct attempt *a)
{
    return a->message->offset == 0 && a->number == 1 ? forbidden : broken;
}

TEST(a_drain_that_fails_for_the_credentials_names_them_and_no_later_error)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.decide = forbid_first_and_fail_others;
    add(w, 0, 3, GOOD);
    begin(w, 1);
    world_run_to_end(w, MINUTE_MS);
    assert_int_equal(w->c.failure.kind, ERR_RUNTIME);
    assert_non_null(strstr(w->c.failure.text, forbidden.text));
}

TEST(a_drain_fails_while_the_handler_is_down_also_without_new_orders)
{
    struct world *w = *state;

    assert_int_equal(drain(w, 30, broken), ERR_RUNTIME);
    assert_int_equal(drain(w, 0, broken), ERR_RUNTIME);
    assert_int_equal(drain(w, 0, works), ERR_NONE);
    assert_int_equal(w->processed, 30);
}

/* ---- many rejections ---- */

static const struct fake_answer rejected = {
    .kind = ATTEMPT_REJECT, .status = 422, .later = true, .text = "answered 422"};

static struct fake_answer reject_invalid(void *, const struct attempt *a)
{
    return strncmp(a->message->value, FAILS, strlen(FAILS) - 1) == 0 ? rejected : works;
}

TEST(a_deployment_that_rejects_everything_costs_ten_orders)
{
    struct world *w = *state;

    begin_with(w, 1, works);
    live(w, 1);
    usual = rejected;
    add(w, 0, 500, GOOD);
    live(w, 60);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->c.holding.report.present.lead, LEAD_REJECTS_ALL);

    usual = works;
    add(w, 0, 1, GOOD);
    world_run_for(w, 2000);
    assert_int_equal(w->processed, 492);
}

TEST(fifteen_rejected_orders_are_an_outage_and_end_when_their_time_is_over)
{
    struct world *w = *state;

    world_keep_trying(w, HOUR_MS);
    begin_with(w, 0, rejected);
    for (int id = 0; id < 15; id++) {
        LOCAL_STRBUF order = {0};

        strbuf_addf(&order, "{\"id\":%d}", id);
        add(w, 0, 1, order.data);
    }
    live(w, 59);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(w->c.holding.report.present.reason, HOLD_FAILING);
    live(w, 2);
    assert_int_equal(w->dead_lettered, 15);
}

TEST(one_valid_order_ends_the_invalid_ones_before_it_at_once)
{
    struct world *w = *state;

    w->processor.decide = reject_invalid;
    add(w, 0, 300, FAILS);
    begin(w, 1);
    live(w, 60);
    add(w, 0, 1, GOOD);
    world_run_for(w, 2000);
    assert_int_equal(w->processed, 1);
    assert_int_equal(w->dead_lettered, 300);
}

TEST(the_last_successes_of_the_old_deployment_say_nothing_about_the_new_one)
{
    struct world *w = *state;

    begin_with(w, 100, works);
    live(w, 1);
    for (int i = 1; i <= 3; i++) {
        usual = (struct fake_answer){.later = true, .after_ms = i * 1000};
        add(w, 0, 1, GOOD);
        world_run_for(w, 10);
    }
    usual = rejected;
    add(w, 0, 500, GOOD);
    live(w, 10);
    assert_int_equal(w->processed, 103);
    assert_int_equal(w->dead_lettered, 10);
}

static struct fake_answer fail_some(void *, const struct attempt *a)
{
    return a->message->offset % 2 == 0 ? broken : works;
}

TEST(orders_that_have_failed_for_another_reason_are_protected_too)
{
    struct world *w = *state;

    w->processor.decide = fail_some;
    add(w, 0, 200, GOOD);
    begin(w, 1);
    live(w, 1);
    usual = rejected;
    w->processor.decide = answer_usual;
    live(w, 30);
    assert_int_equal(w->dead_lettered, 10);
}

TEST(some_rejections_are_final_however_many)
{
    const struct fake_answer finals[] = {
        {.kind = ATTEMPT_REJECT, .hint = HINT_FINAL},
        {.kind = ATTEMPT_REJECT, .hint = HINT_NO_ANSWER},
        {.kind = ATTEMPT_REJECT, .was_interrupted = true, .later = true}, /* may be booked */
        {.kind = ATTEMPT_REJECT, .is_unsent = true},
        rejected, /* with retry.keep_trying: off */
    };
    const size_t count = sizeof(finals) / sizeof(*finals);

    for (size_t i = 0; i < count; i++, world_tear_down(state), set_up(state)) {
        struct world *w = *state;

        if (i == count - 1)
            world_count_attempts(w);
        begin_with(w, 50, finals[i]);
        live(w, 5);
        assert_int_equal(w->dead_lettered, 50);
        assert_int_equal(w->processor.starts, 50);
    }
}

TEST(with_ordering_by_partition_each_rejection_is_final_since_no_valid_order_could_pass)
{
    struct world *w = *state;

    w->policy.lane.ordering = LANE_ORDER_PARTITION;
    w->processor.decide = reject_invalid;
    add(w, 0, 30, FAILS);
    add(w, 0, 1, GOOD);
    begin(w, 1);
    live(w, 1);
    assert_int_equal(w->processed, 1);
}

TEST(invalid_orders_that_fill_the_memory_do_not_stop_their_partition)
{
    struct world *w = *state;
    LOCAL_STRBUF large = {0};

    strbuf_addf(&large, "{\"id\":2,\"note\":\"%50000s\"}", "");
    w->policy.max_buffered_bytes = 2 << 20;
    w->processor.decide = reject_invalid;
    add(w, 0, 300, large.data);
    add(w, 0, 1, GOOD);
    begin(w, 1);
    live(w, 2);
    assert_int_equal(w->processed, 1);
    assert_int_equal(w->dead_lettered, 300);
}

TEST(a_drain_ends_a_batch_of_invalid_orders_if_a_valid_one_is_among_or_behind_them)
{
    for (int before = 2; before <= 300; before += 149) {
        for (int32_t partitions = 1; partitions <= 3; partitions += 2) {
            struct world *w = *state;

            w->policy.lane.is_drain = true;
            w->processor.decide = reject_invalid;
            add(w, 0, before, FAILS);
            add(w, 0, 1, GOOD);
            for (int32_t p = 0; p < partitions; p++)
                add(w, p, p == 0 ? 300 - before : 300, FAILS);
            begin(w, partitions);
            world_run_to_end(w, 10000);
            assert_int_equal(w->c.failure.kind, ERR_NONE);
            assert_int_equal(w->dead_lettered, 300 * partitions);
            world_tear_down(state);
            set_up(state);
        }
    }
}

static struct fake_answer reject_all_but_first(void *, const struct attempt *a)
{
    return a->message->offset == 0 ? works : rejected;
}

TEST(a_bad_deployment_during_a_drain_does_not_empty_the_backlog)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->processor.decide = reject_all_but_first;
    add(w, 0, 500, GOOD);
    begin(w, 1);
    world_run_to_end(w, 2 * MINUTE_MS);
    assert_int_equal(w->c.failure.kind, ERR_RUNTIME);
    assert_int_equal(w->dead_lettered, 10);
}

TEST(a_drain_that_is_only_rejected_fails_and_leaves_the_orders_to_the_next_run)
{
    struct world *w = *state;

    assert_int_equal(drain(w, 15, rejected), ERR_RUNTIME);
    assert_non_null(strstr(w->c.failure.text, "answered 422; the handler rejects every order"));
    assert_int_equal(drain(w, 0, works), ERR_NONE);
    assert_int_equal(w->processed, 5);
}

TEST(a_start_costs_no_further_orders_while_many_are_retrying)
{
    struct world *w = *state;

    assert_int_equal(drain(w, 60, rejected), ERR_RUNTIME);
    assert_int_equal(drain(w, 5, rejected), ERR_RUNTIME);
    assert_int_equal(drain(w, 0, works), ERR_NONE);
    assert_int_equal(w->processed, 55);
}

static struct fake_answer reject_last_and_fail_others(void *, const struct attempt *a)
{
    return a->message->offset == 12 ? rejected : broken;
}

TEST(one_rejection_among_many_retrying_orders_blames_no_deployment)
{
    struct world *w = *state;

    w->processor.decide = reject_last_and_fail_others;
    add(w, 0, 12, GOOD);
    begin(w, 1);
    live(w, 1);
    add(w, 0, 1, GOOD);
    world_run_for(w, 50);
    assert_int_equal(w->c.env.answers.error.status, 422);
    assert_int_equal(w->c.env.answers.error.lead, LEAD_NONE);
}

/* ---- a 2xx that confirms nothing ---- */

static const struct fake_answer maintenance = {
    .kind = ATTEMPT_REJECT, .hint = HINT_UNCONFIRMED, .text = "answered 200: back soon"};

TEST(ten_unconfirmed_orders_in_a_row_slow_the_tracker_down_until_one_succeeds)
{
    struct world *w = *state;

    begin_with(w, 300, maintenance);
    live(w, 5);
    assert_in_range(w->dead_lettered, 10, 10 + 6 + 10);
    assert_string_equal(fake_sink_header(&w->sink, 0, "dlq.may-be-booked"), "true");
    assert_string_equal(fake_sink_header(&w->sink, 0, "dlq.unconfirmed"), "true");
    assert_int_equal(w->records[0][0].attempts, 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_PROCESSOR_UNCONFIRMED), 1);
    assert_int_equal(fake_log_count(&w->log, EVENT_CIRCUIT_BREAKER_OPENED), 1);

    usual = works;
    world_run_for(w, 30000 + 21000);
    assert_int_equal(w->lines, 300);
}

static struct fake_answer reject_and_then_brake(void *, const struct attempt *a)
{
    if (a->message->offset == 1)
        return works;
    return a->message->offset < 17 ? rejected : maintenance;
}

TEST(a_drain_that_ends_at_the_brake_does_not_wait_for_its_rejected_orders)
{
    struct world *w = *state;

    w->policy.lane.is_drain = true;
    w->policy.lane.max_in_flight = 1;
    w->policy.lane.dlq_topic = NULL;
    w->processor.decide = reject_and_then_brake;
    add(w, 0, 27, GOOD);
    begin(w, 1);
    world_run_to_end(w, MINUTE_MS);
    assert_int_equal(w->c.failure.kind, ERR_RUNTIME);
}

static struct fake_answer mix_in_failures(void *, const struct attempt *a)
{
    return a->message->offset % 8 == 0 ? broken : maintenance;
}

TEST(a_failure_does_not_lift_the_brake)
{
    struct world *w = *state;

    w->processor.decide = mix_in_failures;
    add(w, 0, 1000, GOOD);
    begin(w, 1);
    live(w, 1);
    assert_in_range(w->dead_lettered, 10, 17);
}

TEST(rejections_ease_the_brake_so_that_a_valid_order_gets_through)
{
    struct world *w = *state;

    begin_with(w, 10, maintenance);
    live(w, 2);
    w->processor.decide = reject_invalid;
    add(w, 0, 300, FAILS);
    add(w, 0, 1, GOOD);
    live(w, 1);
    assert_int_equal(w->processed, 1);
}

TEST(without_a_dead_letter_topic_they_are_marked_and_the_brake_applies_too)
{
    struct world *w = *state;

    w->policy.lane.dlq_topic = NULL;
    begin_with(w, 300, maintenance);
    live(w, 1);
    assert_in_range(w->lines, 10, 20);
    assert_int_equal(fake_journal_lines(&w->journal, UINT64_MAX, "\"assumed\""), w->lines);
}

TEST(a_drain_ends_at_the_brake_without_a_trial)
{
    struct world *w = *state;

    assert_int_equal(drain(w, 90, maintenance), ERR_RUNTIME);
    assert_int_equal(w->dead_lettered, 10);
    assert_int_equal(drain(w, 0, works), ERR_NONE);
    assert_int_equal(w->processed, 80);
}
