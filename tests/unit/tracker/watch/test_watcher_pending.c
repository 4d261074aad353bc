/* A real flow defers a request that is slow, and a watcher journals what its commits say. */

#include <string.h>

#include "support/fake_watch.h"
#include "tracker/consume/consume_internal.h"

#define DEFERRED "\"cause\":\"deferred\""
#define PENDING  "\"pending\":true"

static struct world *tracker, *watcher;
static struct fake_watch *watch;

static struct fake_answer decide(void *, const struct attempt *a)
{
    return (struct fake_answer){.later = true, .after_ms = a->message->offset == 0 ? -1 : 0};
}

/* The witness of a world wants outcomes of its own, so the turns go without it. */
static void run_watcher(void)
{
    if (!watcher->is_begun) {
        watcher->source.stored = NULL;
        fake_watch_begin(watch);
        world_begin(watcher);
        fake_source_assign(&watcher->source, 0, 0);
    }
    for (int round = 0; round < 10; round++) {
        fake_watch_look(watch, true, "");
        while (consume_turn(&watcher->c, &(struct err){0}) == 0)
            ;
        fake_clock_advance(&watcher->clock, 300);
    }
}

static int set_up(void **)
{
    const struct fake_source *source;

    world_set_up((void **)&tracker);
    world_set_up((void **)&watcher);
    source = &tracker->source;
    watch = fake_watch_new(watcher, &source, 1);
    world_keep_trying(tracker, 3600000);
    tracker->processor.decide = decide;
    tracker->policy.lane.ordering = watcher->policy.lane.ordering = LANE_ORDER_NONE;
    tracker->policy.lane.window = watcher->policy.lane.window = 8;
    world_add_orders(tracker, 0, 3);
    world_add_orders(watcher, 0, 3);
    world_begin(tracker);
    fake_source_assign(&tracker->source, 0, 0);
    world_run_for(tracker, 3000);
    run_watcher();
    return 0;
}

static int tear_down(void **)
{
    world_tear_down((void **)&tracker);
    world_tear_down((void **)&watcher);
    fake_watch_free(watch);
    return 0;
}

static void answer(enum result_kind kind)
{
    fake_processor_answer(&tracker->processor, kind);
    world_run_for(tracker, 100);
    run_watcher();
}

static size_t lines_with(const char *text)
{
    return fake_journal_lines(&watcher->journal, UINT64_MAX, text);
}

static bool metrics_have(const char *text)
{
    LOCAL_STRBUF metrics = {0};

    consume_write_metrics(&watcher->c, &metrics);
    return strstr(metrics.data, text) != NULL;
}

EACH_TEST(set_up, tear_down)

TEST(a_slow_first_request_is_pending_and_counts_as_lag)
{
    assert_int_equal(lines_with(DEFERRED), 1);
    assert_int_equal(lines_with(PENDING), 1);
    assert_int_equal(watcher->c.env.deferred.retrying, 0);
    assert_true(metrics_have("\"lag\":1}"));
}

TEST(its_success_counts_in_the_latency)
{
    answer(ATTEMPT_OK);
    assert_int_equal(lines_with(DEFERRED), 1);
    assert_int_equal(lines_with(PENDING), 2);
    assert_int_equal(watcher->c.env.deferred.count, 0);
}

TEST(its_failure_makes_it_retrying_with_one_more_line)
{
    answer(ATTEMPT_RETRY);
    run_watcher();
    assert_int_equal(lines_with(DEFERRED), 2);
    assert_int_equal(lines_with(PENDING), 1);
    assert_int_equal(watcher->c.env.deferred.retrying, 1);
    assert_true(metrics_have("\"lag\":0}"));
}
