/* A tracker has written a dead letter, and has stopped before its commit. A real flow takes the
 * partition over, and a watcher journals what its commits say. */

#include <string.h>

#include "support/fake_watch.h"

#define RECORDS  8
#define LETTERED 3 /* the offset of the record with the dead letter */
#define REFUSED  5 /* of one that each tracker refuses */

enum verdict {
    NO_LINE,
    STAYS_REFUSED,
    IS_REPEATED,
    IS_PROCESSED,
};

struct shop {
    struct world *tracker, *watcher;
    struct fake_watch *watch;
    struct fake_answer answer; /* to the repeat */
    int64_t hanging;           /* the offset of a record that fails for ever; 0: none does */
    bool has_other_topic;      /* the watcher does not see the tracker's dead letters */
};

static struct shop shop;

static struct fake_answer decide(void *, const struct attempt *a)
{
    if (a->message->offset == LETTERED)
        return shop.answer;
    if (shop.hanging && a->message->offset == shop.hanging)
        return (struct fake_answer){.kind = ATTEMPT_RETRY};
    return (struct fake_answer){.kind =
                                    a->message->offset == REFUSED ? ATTEMPT_REJECT : ATTEMPT_OK};
}

static void add_letter(int64_t offset)
{
    fake_watch_add_letter(shop.watch, &(struct journal_line){.offset = offset});
}

static void open_shop(void)
{
    const struct fake_source *source;

    shop = (struct shop){0};
    world_set_up((void **)&shop.tracker);
    world_set_up((void **)&shop.watcher);
    source = &shop.tracker->source;
    shop.watch = fake_watch_new(shop.watcher, &source, 1);
    shop.tracker->processor.decide = decide;
    shop.tracker->policy.lane.ordering = shop.watcher->policy.lane.ordering = LANE_ORDER_NONE;
    shop.tracker->policy.lane.window = shop.watcher->policy.lane.window = RECORDS;
    world_add_orders(shop.tracker, 0, RECORDS);
    world_add_orders(shop.watcher, 0, RECORDS);
    world_inherit(shop.tracker, 0, 1, &(struct deferred_set){0});
    add_letter(LETTERED);
    add_letter(REFUSED);
}

static void close_shop(void)
{
    world_tear_down((void **)&shop.tracker);
    world_tear_down((void **)&shop.watcher);
    fake_watch_free(shop.watch);
}

static void run_tracker(void)
{
    world_begin(shop.tracker);
    fake_source_assign(&shop.tracker->source, 0, 0);
    world_run_for(shop.tracker, 10000);
    if (!shop.has_other_topic && shop.tracker->dead_lettered > 1)
        add_letter(LETTERED);
}

static void stop_tracker(void)
{
    world_end(shop.tracker);
    fake_source_leave(&shop.tracker->source);
}

/* The witness of a world wants dead letters of its own, so the turns go without it. */
static void run_watcher(void)
{
    struct world *w = shop.watcher;

    if (!w->is_begun) {
        w->source.stored = NULL;
        fake_watch_begin(shop.watch);
        world_begin(w);
        fake_source_assign(&w->source, 0, 0);
    }
    for (int round = 0; round < 10; round++) {
        fake_watch_look(shop.watch, true, "");
        while (consume_turn(&w->c, &(struct err){0}) == 0)
            ;
        fake_clock_advance(&w->clock, 300);
    }
}

static enum verdict verdict_on(int64_t offset)
{
    const struct fake_journal *j = &shop.watcher->journal;

    for (const struct fake_batch *b = j->batches; b < j->batches + j->count; b++) {
        for (const char *at = b->lines; at < b->lines + b->len; at = strchr(at, '\n') + 1) {
            struct journal_line line;

            assert_int_equal(journal_line_parse(&line, at, strcspn(at, "\n")), 0);
            if (!line.has_outcome || line.offset != offset)
                continue;
            if (line.is_failed)
                return STAYS_REFUSED;
            assert_false(line.is_taken);
            return line.is_repeated ? IS_REPEATED : IS_PROCESSED;
        }
    }
    return NO_LINE;
}

/* ---- what may happen to the record ---- */

static void defer_it(void)
{
    struct deferred_set deferred = {0};

    deferred_set_change(&deferred, (struct deferred_offset){LETTERED, shop.tracker->clock.wall, 0});
    world_keep_trying(shop.tracker, 3600000);
    world_inherit(shop.tracker, 0, LETTERED + 1, &deferred);
    deferred_set_release(&deferred);
}

static void succeeds_while_the_watcher_waits(void)
{
    run_watcher();
    run_tracker();
}

static void succeeds_behind_a_deferred_record(void)
{
    shop.hanging = 2;
    world_keep_trying(shop.tracker, 3600000);
    run_tracker();
    assert_non_null(shop.tracker->source.partitions[0].commit.deferred);
}

static void was_deferred_and_succeeds(void)
{
    defer_it();
    run_tracker();
}

static void succeeds_two_restarts_before_the_watcher_looks(void)
{
    for (int i = 0; i < 2; i++) {
        run_tracker();
        stop_tracker();
        world_add_orders(shop.tracker, 0, 1);
    }
    run_tracker();
    assert_int_equal(world_committed(shop.tracker, 0), RECORDS + 2);
}

static void succeeds_with_two_dead_letters(void)
{
    add_letter(LETTERED);
    run_tracker();
}

static void is_refused_again(void)
{
    shop.answer.kind = ATTEMPT_REJECT;
    run_tracker();
}

/* The watcher sees just as little if the second dead letter is deleted with its topic. */
static void is_refused_into_another_topic(void)
{
    shop.has_other_topic = true;
    is_refused_again();
}

static void is_dropped_without_dead_letters(void)
{
    shop.tracker->policy.lane.dlq_topic = NULL;
    is_refused_again();
}

static void is_given_up(void)
{
    shop.has_other_topic = true;
    defer_it();
    world_give_up(shop.tracker, 0, LETTERED);
    run_tracker();
}

static void is_compacted(void)
{
    fake_source_compact(&shop.tracker->source, 0, LETTERED);
    run_tracker();
}

static void was_deferred_and_is_compacted(void)
{
    defer_it();
    is_compacted();
}

static void expires(void)
{
    fake_source_expire(&shop.tracker->source, 0, LETTERED + 1);
    run_tracker();
}

static void is_skipped_by_a_reset(void)
{
    world_inherit(shop.tracker, 0, LETTERED + 1, &(struct deferred_set){0});
    fake_source_reset(&shop.tracker->source, 0, LETTERED + 1);
    run_tracker();
}

static void is_only_assumed_to_succeed(void)
{
    shop.answer = (struct fake_answer){.hint = HINT_ASSUMED, .text = "the body says error"};
    run_tracker();
}

static void is_only_simulated(void)
{
    shop.tracker->policy.lane.processor = NULL;
    run_tracker();
}

static void has_a_status_that_is_skipped_now(void)
{
    shop.tracker->policy.lane.format.skip_statuses = "pending";
    run_tracker();
    assert_int_equal(shop.tracker->processor.starts, 0);
}

static void has_a_dead_letter_of_another_program(void)
{
    fake_watch_add_foreign_letter(shop.watch, 0, LETTERED);
    run_tracker();
}

static void was_deferred_and_gets_a_dead_letter_of_another_program(void)
{
    defer_it();
    deferred_set_change(&shop.tracker->source.partitions[0].stored_deferred,
                        (struct deferred_offset){LETTERED, shop.tracker->clock.wall, 0});
    run_watcher();
    assert_int_equal(verdict_on(LETTERED), NO_LINE);
    has_a_dead_letter_of_another_program();
}

static void succeeds_without_room_in_the_commit(void)
{
    shop.tracker->source.commit_room = 60;
    run_tracker();
}

static void is_committed_by_a_released_tracker(void)
{
    fake_source_commit(&shop.tracker->source, 0, RECORDS);
}

#define ROW(happens, verdict)      \
    {                              \
#happens, happens, verdict \
    }

TEST(a_dead_letter_counts_unless_a_commit_says_that_the_handler_has_confirmed_its_record)
{
    static const struct {
        const char *name;
        void (*happens)(void);
        enum verdict verdict;
    } rows[] = {
        ROW(run_tracker, IS_REPEATED),
        ROW(succeeds_while_the_watcher_waits, IS_REPEATED),
        ROW(succeeds_behind_a_deferred_record, IS_REPEATED),
        ROW(was_deferred_and_succeeds, IS_REPEATED),
        ROW(succeeds_two_restarts_before_the_watcher_looks, IS_REPEATED),
        ROW(succeeds_with_two_dead_letters, IS_REPEATED),
        ROW(is_refused_again, STAYS_REFUSED),
        ROW(is_refused_into_another_topic, STAYS_REFUSED),
        ROW(is_dropped_without_dead_letters, STAYS_REFUSED),
        ROW(is_given_up, STAYS_REFUSED),
        ROW(is_compacted, STAYS_REFUSED),
        ROW(was_deferred_and_is_compacted, STAYS_REFUSED),
        ROW(expires, STAYS_REFUSED),
        ROW(is_skipped_by_a_reset, STAYS_REFUSED),
        ROW(is_only_assumed_to_succeed, STAYS_REFUSED),
        ROW(is_only_simulated, STAYS_REFUSED),
        ROW(has_a_status_that_is_skipped_now, STAYS_REFUSED),
        ROW(has_a_dead_letter_of_another_program, STAYS_REFUSED),
        ROW(was_deferred_and_gets_a_dead_letter_of_another_program, STAYS_REFUSED),
        ROW(succeeds_without_room_in_the_commit, STAYS_REFUSED),
        ROW(is_committed_by_a_released_tracker, STAYS_REFUSED),
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
        open_shop();
        rows[i].happens();
        run_watcher();
        if (verdict_on(LETTERED) != rows[i].verdict)
            fail_msg("%s: %d", rows[i].name, verdict_on(LETTERED));
        assert_int_equal(verdict_on(REFUSED - 1), IS_PROCESSED);
        assert_int_equal(verdict_on(REFUSED), STAYS_REFUSED);
        close_shop();
    }
}

TEST(records_that_come_after_the_start_are_not_listed)
{
    const struct range_word *word;

    open_shop();
    run_tracker();
    world_add_orders(shop.tracker, 0, 1);
    world_run_for(shop.tracker, 1000);
    assert_int_equal(world_committed(shop.tracker, 0), RECORDS + 1);
    word = &shop.tracker->source.partitions[0].commit.confirmed;
    assert_true(range_word_has(word, RECORDS - 1));
    assert_false(range_word_has(word, RECORDS));
    close_shop();
}

TEST(the_confirmations_of_a_lost_log_are_not_those_of_the_new_one)
{
    const struct fake_partition *p;

    open_shop();
    run_tracker();
    p = &shop.tracker->source.partitions[0];
    assert_true(range_word_has(&p->commit.confirmed, LETTERED));
    shop.answer.kind = ATTEMPT_REJECT;
    stop_tracker();
    fake_source_truncate(&shop.tracker->source, 0, LETTERED);
    world_add_orders(shop.tracker, 0, 2);
    run_tracker();
    world_run_for(shop.tracker, 120000);
    assert_int_equal(p->committed, LETTERED + 2);
    assert_false(range_word_has(&p->commit.confirmed, LETTERED));
    close_shop();
}
