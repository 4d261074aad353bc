/* What a trace says about a group of trackers that defers records. */

#include <string.h>

#include "story/groups.h"
#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

#define NO_MORE (-1)

static struct shop_record order(const char *id)
{
    shop.now_ms += SECONDS(1);
    return RECORD("orders", id, "created", .key = id);
}

static void write_line(int members, struct trace_position at)
{
    const struct trace_group_topic topic = {
        .name = "orders", .first_seen_ms = SHOP_START_MS, .partitions = &at, .partition_count = 1};
    LOCAL_STRBUF line = {0};

    at.end = shop_topic("orders")->end[0];
    at.epoch = shop_topic("orders")->epoch;
    shop.now_ms += SECONDS(1);
    trace_line_write_group(&(struct trace_group){.timestamp_ms = shop.now_ms,
                                                 .name = "billing",
                                                 .members = members,
                                                 .topics = &topic,
                                                 .topic_count = 1},
                           &line);
    stored_journal_add(&shop.stored, line.data);
}

static void add_word(const int64_t *offsets, struct strbuf *word)
{
    struct deferred_set set = {0};

    for (; *offsets != NO_MORE; offsets++)
        deferred_set_change(&set, (struct deferred_offset){*offsets, SHOP_START_MS, 0});
    deferred_set_write(&set, 1, SIZE_MAX, word);
    deferred_set_release(&set);
}

/* The group has finished all below `next`, except the offsets that follow. */
#define DEFERS(members, next, ...) defers(members, next, (const int64_t[]){__VA_ARGS__, NO_MORE})
static void defers(int members, int64_t next, const int64_t *offsets)
{
    LOCAL_STRBUF word = {0};

    add_word(offsets, &word);
    write_line(members,
               (struct trace_position){.commit = offsets[0], .deferred = word.data, .next = next});
}

static void three_orders(void)
{
    order("1");
    order("2");
    order("3");
}

TEST(a_deferred_record_is_retrying_and_the_later_ones_are_taken)
{
    three_orders();
    DEFERS(1, 2, 0);
    assert_string_equal(shop_states("1"), "billing retrying");
    assert_string_equal(shop_states("2"), "billing taken");
    assert_string_equal(shop_states("3"), "billing waiting");
    assert_int_equal(shop_service("billing")->retrying, 1);
    assert_int_equal(shop_service("billing")->waiting, 1);
    assert_string_equal(shop_headline("1"), "Being retried by billing for 4 s");
    assert_has(shop_story("1", false), "retrying for 4 s");
    assert_has(shop_story("1", true), "\"holdup\":\"retrying\",\"service\":\"billing\"");
}

TEST(the_list_of_retrying_events_has_what_a_commit_calls_deferred)
{
    three_orders();
    DEFERS(1, 3, 0, 2);
    assert_has(shop_retrying(NULL, false), "3  created  orders/0 @2 at billing: no error is known");
    assert_has(shop_retrying(NULL, false), "2 events are retrying");
    assert_has(shop_retrying(NULL, true), "\"service\":\"billing\",\"error\":null");
}

TEST(a_deferred_record_is_taken_when_the_commit_no_longer_names_it)
{
    three_orders();
    DEFERS(1, 3, 0, 1);
    DEFERS(1, 3, 0);
    assert_string_equal(shop_states("2"), "billing taken");
    write_line(1, (struct trace_position){.commit = 3});
    assert_string_equal(shop_states("1"), "billing taken");
    assert_int_equal(shop_service("billing")->retrying, 0);
}

TEST(a_tracker_whose_position_moves_is_not_stuck_until_that_stands_still)
{
    order("poison");
    for (int64_t next = 2; next < 100; next++) {
        shop.now_ms += SECONDS(10);
        order("healthy");
        DEFERS(1, next, 0);
    }
    assert_int_equal(shop_service("billing")->state, GROUP_KEEPS_UP);
    order("last");
    shop.now_ms += MINUTES(2);
    DEFERS(1, 99, 0);
    assert_int_equal(shop_service("billing")->state, GROUP_STUCK);
}

TEST(the_headline_names_the_trackers_and_not_the_group_of_their_watcher)
{
    const struct trace_position at = {.end = 1, .deferred = "A", .next = 1};
    const struct trace_group_topic topic = {
        .name = "orders", .partitions = &at, .partition_count = 1};
    LOCAL_STRBUF line = {0};

    order("1");
    DEFERS(1, 1, 0);
    trace_line_write_group(&(struct trace_group){.timestamp_ms = shop.now_ms,
                                                 .name = "billing-watch-tracker-1",
                                                 .members = 1,
                                                 .topics = &topic,
                                                 .topic_count = 1},
                           &line);
    stored_journal_add(&shop.stored, line.data);
    assert_string_equal(shop_headline("1"), "Being retried by billing for 2 s");
}

TEST(the_headline_says_if_nobody_is_left_to_retry)
{
    order("1");
    DEFERS(0, 1, 0);
    assert_string_equal(shop_headline("1"),
                        "Being retried by billing for 2 s, but the service has no members");
}

TEST(a_dead_letter_counts_before_the_commit_that_still_defers_its_record)
{
    struct shop_record failing = order("1");

    DEFERS(1, 1, 0);
    DEAD_LETTER("dlt", failing, .topic = NAMED, .group = "billing");
    assert_string_equal(shop_states("1"), "billing refused");
    assert_int_equal(shop_service("billing")->retrying, 0);
    order("2");
    DEFERS(1, 2, 0, 1);
    assert_int_equal(shop_service("billing")->retrying, 1);
    DEFERS(1, 2, 1);
    assert_int_equal(shop_service("billing")->retrying, 1);
    assert_int_equal(shop_service("billing")->refused, 1);
}

TEST(a_deferred_record_of_a_replaced_log_is_missed)
{
    order("1");
    DEFERS(1, 1, 0);
    shop_topic("orders")->epoch++;
    write_line(1, (struct trace_position){.commit = 0});
    assert_string_equal(shop_states("1"), "billing missed");
    assert_int_equal(shop_service("billing")->retrying, 0);
    assert_int_equal(shop_service("billing")->missed, 1);
}

TEST(deferred_offsets_that_cannot_be_read_or_do_not_fit_finish_nothing)
{
    static const struct trace_position cases[] = {
        {.deferred = "?", .next = 3},
        {.deferred = "B", .next = 3},   /* offset 1, which is not the commit */
        {.deferred = "AC", .next = 3},  /* offsets 0 and 3 */
        {.deferred = "A", .next = -1},  /* there is no position */
        {.deferred = "A", .next = 100}, /* it is beyond the end */
    };

    three_orders();
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        write_line(1, cases[i]);
        assert_string_equal(shop_states("3"), "billing waiting");
        assert_int_equal(shop_service("billing")->retrying, 0);
    }
}

/* ---- in any order ---- */

static void add_line(struct groups *groups, struct topics *topics, int64_t at_ms, const char *word)
{
    const struct trace_position at[] = {{.end = 9, .deferred = word, .next = 9},
                                        {.end = 9, .deferred = "A", .next = 9}};
    const struct trace_group_topic topic = {
        .name = "orders", .partitions = at, .partition_count = 2};

    groups_add(groups, topics,
               &(struct trace_group){
                   .timestamp_ms = at_ms, .name = "billing", .topics = &topic, .topic_count = 1});
}

TEST(the_newest_line_has_the_deferred_records_also_if_summaries_of_files_are_joined)
{
    static const struct {
        int64_t first_ms, second_ms;
        bool joins;
        int64_t count; /* the first line has three, and the second two */
    } cases[] = {{1, 2, false, 2}, {2, 1, false, 3}, {1, 2, true, 2}, {2, 1, true, 3}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct groups all = {0}, of_file = {0};
        struct topics topics = {0};

        add_line(&all, &topics, cases[i].first_ms, "AAA");
        add_line(cases[i].joins ? &of_file : &all, &topics, cases[i].second_ms, "AA");
        if (cases[i].joins)
            groups_join(&all, &topics, of_file.all.items[0]);
        assert_int_equal(group_count_deferred(all.all.items[0], topics.logs.items[0]),
                         cases[i].count);
        assert_int_equal(group_count_deferred(all.all.items[0], topics.logs.items[1]), 1);
        groups_release(&all);
        groups_release(&of_file);
        topics_release(&topics);
    }
}
