#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/rng.h"
#include "support/flow_world.h"
#include "support/test.h"

/* Records that do not fit the settings, before any record of the topic has. */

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

static struct fake_answer refuse(void *, const struct attempt *)
{
    return (struct fake_answer){.kind = ATTEMPT_REJECT, .text = "answered 422"};
}

/* Orders with this value fail however often they are tried. */
#define FAILS "{\"id\":2}"

EACH_TEST(set_up, world_tear_down)

struct limit {
    const struct fake_clock *clock;
    int64_t due_ms; /* of the next request, if they came at the same distance */
    int refused;
};

TEST(a_topic_with_foreign_messages_is_left_as_it_is)
{
    static const bool drains[] = {false, true};
    struct world *w = *state;

    for (int32_t i = 0; i < 2; i++) {
        w->policy.is_first_contact = true;
        w->policy.lane.is_drain = drains[i];
        add(w, i, drains[i] ? 5 : 500, BAD);
        world_begin(w);
        fake_source_assign(&w->source, i, i);
        world_run_to_end(w, 10000);
        assert_int_equal(w->c.failure.kind, ERR_USAGE);
        assert_non_null(strstr(w->c.failure.text, "tracker --detect"));
        assert_int_equal(w->sink.count, 0);
        assert_int_equal(w->lines, 0);
        assert_int_equal(world_committed(w, i), 0);
        assert_false(w->journal.had_order);
        world_end(w);
    }
}

TEST(a_stop_does_not_wait_for_the_first_order)
{
    struct world *w = *state;

    w->policy.is_first_contact = true;
    add(w, 0, 2, BAD);
    begin(w, 1);
    world_run_for(w, 1000);
    consume_stop(&w->c);
    world_run_to_end(w, 500);
    assert_int_equal(world_committed(w, 0), 0);
}

TEST(a_few_foreign_messages_wait_for_the_first_order)
{
    static const enum lane_ordering orderings[] = {LANE_ORDER_KEY, LANE_ORDER_PARTITION};
    struct world *w = *state;

    for (int32_t i = 0; i < 2; i++) {
        w->policy.lane.ordering = orderings[i];
        w->policy.is_first_contact = true;
        w->dead_lettered = 0;
        add(w, i, 99, BAD);
        world_begin(w);
        fake_source_assign(&w->source, i, i);
        world_run_for(w, 60000);
        assert_int_equal(w->dead_lettered, 0);
        assert_int_equal(w->c.phase, CONSUME_RUNNING);
        add(w, i, 1, GOOD);
        add(w, i, 100, BAD);
        world_run_for(w, 60000); /* the sink needs a turn for each dead letter */
        assert_int_equal(w->dead_lettered, 199);
        assert_true(w->journal.had_order);
        world_end(w);
    }
}

TEST(a_drain_in_one_turn_shows_that_the_settings_fit)
{
    struct world *w = *state;

    w->policy.is_first_contact = w->policy.lane.is_drain = true;
    add(w, 0, 10, GOOD);
    begin(w, 1);
    world_run_to_end(w, 5000);
    assert_true(w->journal.had_order);
}

TEST(an_order_that_the_processor_refuses_fits_the_settings_too)
{
    struct fake_answer (*const reasons[])(void *, const struct attempt *) = {be_down, fail_all,
                                                                             refuse};
    struct world *w = *state;

    for (int32_t i = 0; i < 3; i++) {
        w->policy.is_first_contact = true;
        w->processor.decide = reasons[i];
        w->dead_lettered = 0;
        add(w, i, 20, BAD);
        add(w, i, 1, GOOD);
        add(w, i, 200, BAD);
        world_begin(w);
        fake_source_assign(&w->source, i, i);
        world_run_for(w, 10000);
        assert_int_equal(w->c.phase, CONSUME_RUNNING);
        w->processor.decide = NULL;
        world_run_for(w, 60000);
        assert_in_range(w->dead_lettered, 220, 221);
        world_end(w);
    }
}
