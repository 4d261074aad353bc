/* A lane at a damaged batch. tests/e2e/kafka/damage.bats has real ones. */

#include <string.h>

#include "support/flow_world.h"
#include "support/test.h"

EACH_TEST(world_set_up, world_tear_down)

static struct damaged_range batch;
static bool is_damaged;

static struct source_trouble find_trouble(void *)
{
    return (struct source_trouble){.error = "", .damaged = &batch, .damaged_count = is_damaged};
}

static void repair(struct fake_source *s)
{
    is_damaged = s->partitions[0].is_slow = false;
}

static void pass_damage(void *source, int32_t partition)
{
    struct fake_source *s = source;

    s->partitions[partition].position = batch.to;
    repair(s);
}

/* Partition 0 delivers nothing more. */
static void damage(struct world *w, int64_t from, int64_t to)
{
    batch = (struct damaged_range){.from = from, .to = to};
    is_damaged = w->source.partitions[0].is_slow = true;
}

static void begin(struct world *w)
{
    w->policy.broker = "kafka";
    w->source_port.trouble = find_trouble;
    w->source_port.pass_damage = pass_damage;
    world_begin(w);
    fake_source_assign(&w->source, 0, 0);
    world_run_for(w, 2000);
}

/* Five orders are read, and ten more are not. */
static void meet_batch(struct world *w, int64_t from, int64_t to)
{
    is_damaged = false;
    world_add_orders(w, 0, 5);
    begin(w);
    damage(w, from, to);
    world_add_orders(w, 0, 10);
    world_run_for(w, 3000);
}

static const struct unserved *unserved_of(const struct world *w)
{
    return &w->c.serving.report.unserved;
}

TEST(a_partition_waits_at_a_damaged_batch_and_is_reported_at_once)
{
    struct world *w = *state;

    meet_batch(w, 5, 10);
    assert_int_equal(unserved_of(w)->cause, UNSERVED_DAMAGED);
    assert_int_equal(unserved_of(w)->records, 10);
    assert_non_null(strstr(unserved_of(w)->command, "--to-offset 10 "));
    world_run_for(w, 600000);
    assert_int_equal(world_committed(w, 0), 5);
    assert_int_equal(w->lines, 5);
}

TEST(an_intact_replica_loses_no_order_and_ends_the_report)
{
    struct world *w = *state;

    meet_batch(w, 5, 10);
    repair(&w->source);
    world_run_for(w, 3000);
    assert_int_equal(w->processed, 15);
    assert_int_equal(unserved_of(w)->cause, UNSERVED_NONE);
}

TEST(a_batch_without_a_known_end_is_not_passed_and_has_no_command)
{
    struct world *w = *state;

    meet_batch(w, 5, -1);
    assert_int_equal(unserved_of(w)->cause, UNSERVED_DAMAGED);
    assert_string_equal(unserved_of(w)->command, "");
}

TEST(no_command_would_skip_an_order_that_is_in_progress)
{
    struct world *w = *state;

    w->processor.otherwise = (struct fake_answer){.later = true, .after_ms = -1};
    meet_batch(w, 5, 10);
    assert_int_equal(unserved_of(w)->cause, UNSERVED_DAMAGED);
    assert_string_equal(unserved_of(w)->command, "");
}

TEST(nor_one_that_is_retrying)
{
    struct world *w = *state;

    world_keep_trying(w, 3600000);
    w->processor.otherwise = (struct fake_answer){.kind = ATTEMPT_RETRY, .text = "failed"};
    meet_batch(w, 5, 10);
    assert_int_equal(w->c.env.deferred.count, 5);
    assert_int_equal(unserved_of(w)->cause, UNSERVED_DAMAGED);
    assert_string_equal(unserved_of(w)->command, "");
}

TEST(a_batch_of_finished_records_is_passed)
{
    struct world *w = *state;

    meet_batch(w, 0, 5);
    assert_int_equal(w->processed, 15);
    assert_int_equal(w->c.serving.logged, UNSERVED_NONE);
}

TEST(a_batch_with_a_retrying_order_is_not_passed)
{
    struct world *w = *state;
    struct deferred_set deferred = {0};

    deferred_set_change(&deferred, (struct deferred_offset){2, w->clock.wall / 1000 * 1000, 0});
    world_keep_trying(w, 3600000);
    world_add_orders(w, 0, 10);
    world_inherit(w, 0, 5, &deferred);
    deferred_set_release(&deferred);
    damage(w, 2, 5);
    begin(w);
    world_run_for(w, 3000);
    assert_int_equal(unserved_of(w)->cause, UNSERVED_DAMAGED);
    assert_int_equal(w->lines, 0);
}
