/* How a trace allows for clocks that differ. test_story.c has the rules without these settings. */

#include <string.h>

#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(shop_begin, shop_end)

static void set_topics(bool tolerates_skew, bool follows)
{
    shop.now_ms += 1;
    /* By their names, the effects come before their causes. */
    SHOP_TOPICS(
        {.name = "sales", .tolerates_skew = tolerates_skew},
        {.name = "payments", .tolerates_skew = tolerates_skew, .follows = follows ? "sales" : NULL},
        {.name = "labels",
         .tolerates_skew = tolerates_skew,
         .follows = follows ? "payments" : NULL});
}

TEST(an_own_time_that_agrees_with_its_record_gives_way_only_with_the_setting)
{
    set_topics(false, false);
    RECORD("payments", "1", "paid", .ago_ms = SECONDS(9), .own_ago_ms = SECONDS(9));
    RECORD("sales", "1", "confirmed", .ago_ms = SECONDS(8), .own_ago_ms = SECONDS(68));
    assert_has(shop_headline("1"), "Last seen: paid");
    set_topics(true, false);
    assert_has(shop_headline("1"), "Last seen: confirmed 8 s ago");
}

TEST(an_event_that_comes_late_or_has_no_timestamp_keeps_its_own_time)
{
    set_topics(true, true);
    RECORD("labels", "late", "packed", .ago_ms = SECONDS(30));
    RECORD("payments", "late", "paid", .own_ago_ms = SECONDS(61));
    assert_has(shop_headline("late"), "Last seen: packed");
    RECORD("sales", "untimed", "created", .own_ago_ms = SECONDS(40), .lacks_timestamp = true);
    assert_has(shop_headline("untimed"), "Last seen: created 40 s ago");
}

TEST(all_events_of_an_order_have_one_clock)
{
    set_topics(true, false);
    RECORD("sales", "1", "created", .ago_ms = SECONDS(50), .own_ago_ms = SECONDS(100));
    RECORD("payments", "1", "paid", .ago_ms = SECONDS(30), .own_ago_ms = SECONDS(95));
    assert_has(shop_headline("1"), "Last seen: paid");
}

TEST(an_event_that_is_published_again_stays_behind_its_original_and_changes_no_clock)
{
    set_topics(true, false);
    RECORD("sales", "1", "created", .ago_ms = SECONDS(970), .own_ago_ms = SECONDS(1000));
    RECORD("payments", "1", "paid", .ago_ms = SECONDS(965), .own_ago_ms = SECONDS(1003),
           .event = 7);
    RECORD("payments", "1", "paid", .own_ago_ms = SECONDS(1003), .event = 7);
    assert_has(shop_headline("1"), "Last seen: paid");
    RECORD("labels", "1", "packed", .ago_ms = SECONDS(960), .own_ago_ms = SECONDS(1005));
    assert_has(shop_headline("1"), "Last seen: packed");
}

TEST(an_event_is_after_the_first_one_of_the_topic_that_it_follows_within_ten_seconds)
{
    set_topics(true, true);
    RECORD("sales", "1", "created", .ago_ms = SECONDS(20));
    RECORD("payments", "1", "paid", .ago_ms = SECONDS(24));
    assert_has(shop_headline("1"), "Last seen: paid");
    RECORD("labels", "1", "packed", .ago_ms = SECONDS(22));
    assert_has(shop_headline("1"), "Last seen: packed");
    RECORD("sales", "1", "confirmed", .ago_ms = SECONDS(19));
    assert_has(shop_headline("1"), "Last seen: confirmed");

    RECORD("sales", "2", "edited by hand", .ago_ms = SECONDS(20));
    RECORD("payments", "2", "paid", .ago_ms = SECONDS(31));
    RECORD("sales", "3", "created", .own_ago_ms = SECONDS(20), .lacks_timestamp = true);
    RECORD("payments", "3", "paid", .ago_ms = SECONDS(20));
    assert_lacks(shop_headline("2"), "Last seen: paid");
    assert_has(shop_headline("3"), "Last seen: paid");
}

static int64_t count_orders(const char *status)
{
    const struct order_summary *all;

    shop_take();
    all = &store_answers(shop.stored.store)->orders;
    for (int i = 0; i < all->status_count; i++)
        if (strcmp(all->statuses[i].name, status) == 0)
            return all->statuses[i].orders;
    return 0;
}

TEST(a_new_setting_sorts_the_stored_orders_again)
{
    set_topics(false, false);
    RECORD("sales", "1", "created", .ago_ms = SECONDS(20));
    RECORD("payments", "1", "paid", .ago_ms = SECONDS(25));
    assert_int_equal(count_orders("created"), 1);
    set_topics(false, true);
    assert_int_equal(count_orders("created"), 0);
    assert_int_equal(count_orders("paid"), 1);
}

TEST(in_one_partition_the_offsets_decide_within_ten_seconds)
{
    set_topics(true, false);
    RECORD("sales", "1", "created", .ago_ms = SECONDS(20));
    RECORD("sales", "1", "paid", .ago_ms = SECONDS(29));
    assert_has(shop_headline("1"), "Last seen: paid");
}

TEST(topics_that_follow_each_other_in_a_circle_still_give_a_status)
{
    SHOP_TOPICS({.name = "sales", .follows = "payments"}, {.name = "payments", .follows = "sales"});
    RECORD("sales", "1", "created", .ago_ms = SECONDS(20));
    RECORD("payments", "1", "paid", .ago_ms = SECONDS(21));
    assert_has(shop_headline("1"), "Last seen: ");
}

/* ---- two trackers ---- */

EACH_TEST(tracked_begin, tracked_end)

/* Both write a line about one record in the same millisecond. */
static double total_after_reading(int first_journal, int second_journal)
{
    static const char *const totals[TRACKED_JOURNALS] = {"10", NULL, "20"};
    struct tracked_event e;

    tracked_with(NULL);
    e = EVENT("A", "paid", .total = totals[first_journal], .journal = first_journal);
    tracked_take();
    e.total = totals[second_journal];
    e.journal = second_journal;
    tracked_write(&e);
    return tracked_story("A")->total;
}

TEST(the_total_does_not_depend_on_which_journal_was_read_first)
{
    assert_int_equal((int)total_after_reading(0, 2), 10);
    assert_int_equal((int)total_after_reading(2, 0), 10);
}
