#include <stdint.h>

#include "base/time_units.h"
#include "settings/max_rate.h"
#include "support/flow_world.h"
#include "support/test.h"

#define ATTEMPTS_MAX 4000

EACH_TEST(world_set_up, world_tear_down)

static struct {
    int64_t ms;
    bool is_late;
} attempts[ATTEMPTS_MAX];
static int attempt_count;
static int64_t failing_below; /* the records before this offset fail */

static struct fake_answer note_attempt(void *ctx, const struct attempt *a)
{
    const struct world *w = ctx;

    assert_in_range(attempt_count, 0, ATTEMPTS_MAX - 1);
    attempts[attempt_count].ms = w->clock.mono;
    attempts[attempt_count++].is_late = a->is_late;
    return (struct fake_answer){.later = true,
                                .after_ms = 1,
                                .kind = a->message->offset < failing_below ? ATTEMPT_RETRY
                                                                           : ATTEMPT_OK};
}

static void begin(struct world *w, const char *rate, int partitions)
{
    attempt_count = 0;
    failing_below = 0;
    assert_int_equal(max_rate_read(rate, &w->policy.lane.gap_us, NULL), 0);
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    w->policy.lane.max_in_flight = 64;
    w->policy.max_buffered_bytes = 64 << 20;
    w->processor.decide = note_attempt;
    w->processor.decide_ctx = w;
    world_keep_trying(w, HOUR_MS);
    world_begin(w);
    fake_source_assign(&w->source, 0, partitions - 1);
}

TEST(only_a_rate_that_the_tracker_can_keep_is_accepted)
{
    static const char *const wrong[] = {
        "5", "0/s", "1001/s", "0.5/s", "-1/s", "5/ms", "5 /s", "/s", "99999999999999999999/h"};
    int64_t gap_us;

    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++)
        assert_int_equal(max_rate_read(wrong[i], &gap_us, NULL), -1);
    assert_int_equal(max_rate_read("10000/h", &gap_us, NULL), 0);
    assert_int_equal(gap_us, 360000);
}

TEST(the_rate_is_used_but_never_exceeded_and_an_idle_time_saves_nothing_up)
{
    static const struct {
        const char *text;
        int per_second;
    } rates[] = {{"5/s", 5}, {"6000/m", 100}, {"300/s", 300}};

    for (size_t i = 0; i < sizeof(rates) / sizeof(*rates); i++) {
        int allowed = 10 * rates[i].per_second + 1;
        struct world *w;

        world_set_up((void **)&w);
        begin(w, rates[i].text, 4);
        world_run_for(w, 30000);
        for (int p = 0; p < 4; p++)
            world_add_orders(w, p, 3 * rates[i].per_second);
        world_run_for(w, 12500);
        assert_int_equal(w->processed, 12 * rates[i].per_second);
        assert_int_equal(w->late, 0);
        assert_true(attempts[1].ms - attempts[0].ms >= 1000 / rates[i].per_second);
        for (int k = allowed; k < attempt_count; k++)
            assert_true(attempts[k].ms - attempts[k - allowed].ms >= 10000);
        world_tear_down((void **)&w);
    }
}

TEST(deferred_orders_get_every_second_attempt_while_new_ones_wait)
{
    struct world *w = *state;
    int late = 0;

    begin(w, "4/s", 1);
    failing_below = 15;
    world_add_orders(w, 0, 15);
    world_run_for(w, 20000);
    world_add_orders(w, 0, 100);
    world_retry_now(w, 0, -1);
    attempt_count = 0;
    world_run_for(w, 5000);
    for (int k = 1; k < attempt_count; k++) {
        assert_false(attempts[k].is_late && attempts[k - 1].is_late);
        late += attempts[k].is_late;
    }
    assert_in_range(late, 8, 10);
}

TEST(a_stop_leaves_the_backlog)
{
    struct world *w = *state;

    begin(w, "5/s", 1);
    world_add_orders(w, 0, 100);
    world_run_for(w, 1100);
    consume_stop(&w->c);
    assert_in_range(world_run_to_end(w, 20000), 0, 500);
    assert_int_equal(world_committed(w, 0), attempt_count);
}

static struct fake_answer reject_unsent(void *, const struct attempt *a)
{
    return (struct fake_answer){
        .kind = ATTEMPT_REJECT, .is_unsent = true, .later = a->message->offset % 2};
}

TEST(an_order_that_makes_no_request_uses_none_of_the_rate)
{
    struct world *w = *state;

    begin(w, "1/m", 1);
    w->processor.decide = reject_unsent;
    world_add_orders(w, 0, 20);
    world_run_for(w, 10000);
    assert_int_equal(world_committed(w, 0), 20);
}

static struct fake_answer refuse_each_token(void *, const struct attempt *a)
{
    return (struct fake_answer){.later = true,
                                .kind = a->was_refused ? ATTEMPT_UNAVAILABLE : ATTEMPT_AGAIN,
                                .is_alone = a->was_refused,
                                .status = 401};
}

TEST(an_order_for_which_each_new_token_is_refused_is_deferred)
{
    struct world *w = *state;

    begin(w, "5/m", 1);
    w->processor.decide = refuse_each_token;
    world_add_orders(w, 0, 1);
    world_run_for(w, 2 * MINUTE_MS);
    assert_int_equal(fake_log_count(&w->log, EVENT_RECORD_DEFERRED), 1);
}

TEST(a_backlog_that_moves_is_reported_before_kafka_deletes_it)
{
    struct world *w = *state;

    w->clock.wall = FAKE_SOURCE_TIME_MS + 270 * MINUTE_MS;
    w->source.knows_retention = true;
    w->source.retention_ms = 5 * HOUR_MS;
    begin(w, "10/s", 1);
    world_add_orders(w, 0, 3000);
    world_run_for(w, 4 * MINUTE_MS);
    assert_int_equal(fake_log_count(&w->log, EVENT_OFFSETS_EXPIRING), 1);
}
