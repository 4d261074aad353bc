/* What an order is in a company, where payments, parcels and mails have topics of their own. */

#include <math.h>

#include "support/test.h"
#include "support/traced_shop.h"

static struct search found;

static int set_up(void **state)
{
    static const char *const delivered[] = {"delivered"};

    shop_begin(state);
    SHOP_TOPICS({.name = "orders"}, {.name = "payments", .has_final = true},
                {.name = "replies", .has_final = true}, {.name = "credit"},
                {.name = "parcels", .has_final = true, .final = delivered, .final_count = 1},
                {.name = "mails", .sets_no_status = true});
    return 0;
}

static int tear_down(void **state)
{
    search_release(&found);
    return shop_end(state);
}

EACH_TEST(set_up, tear_down)

#define NEXT(...) (shop.now_ms += MINUTES(1), RECORD(__VA_ARGS__))

static const struct story *story(const char *id)
{
    search_release(&found);
    shop_take();
    store_search(shop.stored.store, id, 0, &found);
    assert_int_equal(found.orders.count, 1);
    return found.orders.items;
}

static const char *status_of(const char *id)
{
    const struct story *s = story(id);

    return s->now.step ? s->now.step->step_name : "(none)";
}

/* ---- final statuses belong to a topic ---- */

TEST(the_final_statuses_of_a_topic_replace_the_known_words)
{
    NEXT("payments", "1", "completed");
    NEXT("parcels", "2", "cancelled");
    NEXT("parcels", "3", "DELIVERED");
    NEXT("orders", "4", "completed");
    assert_false(story_is_final(story("1")));
    assert_false(story_is_final(story("2")));
    assert_int_equal(shop_take()->order_summary->done, 2);
}

TEST(only_a_final_status_or_the_topic_that_finished_an_order_changes_its_status)
{
    NEXT("parcels", "1", "delivered");
    NEXT("payments", "1", "captured");
    assert_string_equal(status_of("1"), "delivered");
    NEXT("orders", "1", "refunded");
    NEXT("parcels", "1", "returned");
    assert_string_equal(status_of("1"), "refunded");
    NEXT("orders", "1", "reopened");
    assert_string_equal(status_of("1"), "reopened");
}

TEST(a_topic_that_sets_no_status_neither_moves_nor_deletes_an_order)
{
    NEXT("orders", "1", "created");
    NEXT("mails", "1", "delivered");
    NEXT("mails", "1", .is_tombstone = true);
    assert_string_equal(status_of("1"), "created");
    assert_int_equal(story("1")->facts.count, 3);
}

TEST(a_changed_rule_applies_to_all_history)
{
    NEXT("payments", "1", "completed");
    assert_int_equal(shop_take()->order_summary->done, 0);
    SHOP_TOPICS({.name = "orders"}, {.name = "payments"});
    assert_int_equal(shop_take()->order_summary->done, 1);
    assert_int_equal(shop_take()->order_summary->orders, 1);
}

TEST(the_settings_of_the_monitor_count_before_the_rules_in_the_journal)
{
    struct trace_settings settings = {0};

    trace_settings_add(&settings, "mails", TOPIC_ORDERS, "")->sets_status = true;
    NEXT("mails", "1", "delivered");
    assert_string_equal(status_of("1"), "(none)");
    search_release(&found);
    shop_read(shop.journal.data, &(struct store_options){.trace = &settings});
    assert_string_equal(status_of("1"), "delivered");
    trace_settings_release(&settings);
}

/* ---- parts ---- */

TEST(one_record_with_both_ids_ties_a_part_to_its_order_whenever_it_comes)
{
    NEXT("replies", NULL, "authorized", .part = "P1");
    assert_int_equal(shop_take()->order_summary->orders, 0);
    NEXT("payments", "1", "requested", .part = "P1");
    assert_int_equal(story("1")->event_count, 2);
    NEXT("replies", NULL, "captured", .part = "P1");
    assert_string_equal(status_of("1"), "captured");
    assert_string_equal(story("P1")->id, "1");
}

TEST(a_payment_and_a_parcel_may_have_the_same_number)
{
    NEXT("payments", "1", "requested", .part = "7");
    NEXT("parcels", "2", "packed", .part = "7");
    NEXT("payments", NULL, "captured", .part = "7");
    assert_string_equal(status_of("1"), "captured");
    assert_string_equal(status_of("2"), "packed");
}

TEST(a_reply_about_an_unknown_payment_is_not_about_the_order_with_that_number)
{
    NEXT("orders", "1007", "created");
    NEXT("replies", NULL, "approved", .part = "1007");
    assert_string_equal(status_of("1007"), "created");
}

TEST(an_order_has_the_status_of_the_parcel_that_is_furthest_behind_until_all_have_arrived)
{
    NEXT("parcels", "1", "packed", .part = "A");
    NEXT("parcels", "1", "packed", .part = "B");
    NEXT("parcels", "1", "packed", .part = "C");
    NEXT("parcels", "1", "shipped", .part = "B");
    NEXT("parcels", "1", "delivered", .part = "A");
    assert_string_equal(status_of("1"), "packed");
    NEXT("parcels", "1", "delivered", .part = "C");
    assert_string_equal(status_of("1"), "shipped");
    NEXT("parcels", "1", "delivered", .part = "B");
    assert_true(story_is_final(story("1")));
}

TEST(a_tombstone_deletes_its_part_and_not_the_order)
{
    NEXT("parcels", "1", "packed", .part = "A");
    NEXT("parcels", "1", "delivered", .part = "B");
    NEXT("parcels", NULL, .part = "A", .is_tombstone = true);
    assert_string_equal(status_of("1"), "delivered");
    assert_int_equal(story("1")->parts.count, 1);
}

/* ---- total and customer ---- */

TEST(only_the_first_topic_that_gives_total_and_customer_changes_them)
{
    NEXT("orders", "1", "created", .total = "140.21");
    NEXT("payments", "1", "refunded", .total = "2.50", .customer = "C1");
    NEXT("orders", "1", "confirmed", .customer = "guest");
    assert_float_equal(story("1")->total, 140.21, 0.001);
    assert_string_equal(story("1")->currency, "EUR");
    assert_string_equal(story("1")->customer, "C1");
    NEXT("orders", "1", "reduced", .total = "100");
    assert_float_equal(money_total(money_sum_first(&shop_take()->order_summary->open_value)), 100,
                       0);
}

TEST(a_total_of_0_gives_way_to_the_first_other_one)
{
    NEXT("orders", "1", "created", .total = "0.0");
    assert_true(story("1")->total == 0);
    NEXT("payments", "1", "paid", .total = "59.90");
    NEXT("orders", "1", "confirmed", .total = "0.0");
    NEXT("shipments", "1", "shipped", .total = "4.95");
    assert_float_equal(story("1")->total, 59.90, 0.001);
}

/* ---- the order of the events ---- */

TEST(a_record_that_was_sent_again_is_no_new_event)
{
    DEAD_LETTER("dlt", NEXT("orders", "1", "created"), .topic = NAMED, .group = "mail");
    NEXT("parcels", "1", "shipped");
    NEXT("orders", "1", "created");
    assert_string_equal(status_of("1"), "shipped");
    assert_int_equal(story("1")->event_count, 2);
}

TEST(equal_times_follow_the_offsets_and_then_the_topics_with_a_final_status_last)
{
    RECORD("credit", "1", "checked");
    RECORD("credit", "1", "accepted");
    RECORD("payments", "1", "captured");
    RECORD("orders", "1", "created");
    assert_string_equal(status_of("1"), "accepted");
    RECORD("orders", "1", "completed");
    assert_true(story("1")->facts.items[4]->status->is_final);
    assert_string_equal(status_of("1"), "completed");
}

/* ---- the steps that an order lacks ---- */

static const char *lacking(const char *id)
{
    const struct story *s = story(id);
    const struct status_summary *rows[STATUS_ROWS];
    int count = order_summary_lacking(&found.answers->orders, s, rows);

    for (int i = 0; i < count; i++)
        strbuf_addf(&shop.answer, "%s%s", i ? ", " : "", rows[i]->name);
    return strbuf_text(&shop.answer);
}

TEST(an_order_waits_for_both_services_that_work_side_by_side)
{
    static const char *const sides[][2] = {{"payments", "captured"}, {"credit", "accepted"}};

    for (int i = 0; i < 30; i++) {
        struct text_buffer id = format_text("%d", i);

        NEXT("orders", id.text, "created");
        NEXT(sides[i % 2][0], id.text, sides[i % 2][1]);
        NEXT(sides[!(i % 2)][0], id.text, sides[!(i % 2)][1]);
        NEXT("parcels", id.text, "delivered");
    }
    NEXT("orders", "late", "created");
    assert_string_equal(lacking("late"), "accepted, captured");
    NEXT("credit", "late", "accepted");
    assert_string_equal(lacking("late"), "captured");
    NEXT("payments", "late", "captured");
    assert_string_equal(lacking("late"), "delivered");
}

/* ---- spellings of an id ---- */

TEST(a_uuid_is_the_same_in_capitals_and_other_ids_are_not)
{
    static const char small[] = "8f3a0000-0000-4000-8000-00000000000b";
    static const char capitals[] = "8F3A0000-0000-4000-8000-00000000000B";

    NEXT("orders", capitals, "created");
    assert_string_equal(story(small)->id, capitals);
    NEXT("payments", small, "captured");
    assert_string_equal(story(capitals)->id, small);
    NEXT("orders", "ab", "created");
    NEXT("orders", "AB", "created");
    assert_int_equal(shop_take()->order_summary->orders, 3);
}

TEST(an_order_is_found_by_the_number_that_customers_know)
{
    NEXT("orders", "42", "created", .number = "000042");
    assert_string_equal(story("000042")->id, "42");
}
