/* From the lines of a journal to the endings and to the note `shop_changed`. */

#include "history/summary/shop_changes.h"

#include <stdio.h>

#include "monitor/health/problems.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "text/format.h"

EACH_TEST(shop_begin, shop_end)

#define CONFIRMED(...)                                                 \
    .has_confirmed = true, .confirmed = (const char *[]){__VA_ARGS__}, \
    .confirmed_count = sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *)

static const char *note(enum note_kind kind)
{
    const struct alarm *found = notes_find(&shop_take()->health.notes, kind);

    return found ? found->text : "";
}

static const char *changed(void)
{
    return note(NOTE_SHOP_CHANGED);
}

/* Writes new orders that go on to this record on the topic `pay`. */
static void pay(int count, struct shop_record r)
{
    static int number;

    for (int i = 0; i < count; i++) {
        char id[20];

        snprintf(id, sizeof(id), "A%d", number++);
        RECORD("orders", id, "CREATED");
        shop.now_ms += SECONDS(3);
        r.topic = "pay";
        r.id = id;
        shop_record(r);
    }
}
#define PAY(count, ...) pay(count, (struct shop_record){.status = __VA_ARGS__})

static void confirm(void)
{
    SHOP_TOPICS({.name = "orders", CONFIRMED("CREATED", "COMPLETED")},
                {.name = "pay", CONFIRMED("PAID", "DELIVERED")});
}

static int64_t count_of(enum ending ending)
{
    return shop_take()->order_summary->endings[ending];
}

/* ---- new statuses ---- */

TEST(a_new_word_for_success_finishes_no_order_but_a_new_cancellation_does)
{
    confirm();
    PAY(3, "COMPLETED");
    assert_int_equal(count_of(ENDING_OPEN), 3);
    assert_string_equal(changed(),
                        "The status \"COMPLETED\" is new on pay, and does not count as final yet; "
                        "check it with monitor routes, then run monitor --confirm");
    PAY(2, "CANCELLED");
    assert_int_equal(count_of(ENDING_FAILED), 2);
    assert_has(changed(), "\"CANCELLED\" is new on pay (and 1 more);");
    assert_true(note_rules[NOTE_SHOP_CHANGED].is_doubt);
}

TEST(without_confirmed_statuses_no_status_is_new)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "pay"});
    PAY(3, "COMPLETED");
    assert_int_equal(count_of(ENDING_DONE), 3);
    assert_string_equal(changed(), "");
    confirm();
    assert_int_equal(count_of(ENDING_DONE), 0);
    SHOP_TOPICS({.name = "orders"}, {.name = "pay", CONFIRMED("*")});
    assert_int_equal(count_of(ENDING_DONE), 3);
    assert_string_equal(changed(), "");
}

TEST(another_spelling_an_edit_and_a_tombstone_are_no_new_statuses)
{
    confirm();
    PAY(1, "order.delivered");
    PAY(1, "Paid");
    PAY(1, "address.changed");
    PAY(1, NULL, .is_tombstone = true);
    assert_int_equal(count_of(ENDING_DONE), 1);
    assert_string_equal(changed(), "");
    PAY(1, "on_hold");
    PAY(1, "ON_HOLD");
    assert_has(changed(), "\"ON_HOLD\" is new on pay;");
}

TEST(a_topic_that_sets_no_status_or_is_no_longer_traced_has_no_new_ones)
{
    confirm();
    PAY(1, "BOOKED");
    SHOP_TOPICS({.name = "orders"}, {.name = "pay", .sets_no_status = true, CONFIRMED("PAID")});
    assert_string_equal(changed(), "");
    confirm();
    SHOP_TOPICS({.name = "orders"});
    assert_string_equal(changed(), "");
}

TEST(the_note_names_no_status_that_may_be_a_customer_or_an_order)
{
    static const char *const values[] = {"anna@shop.example", "Anna Adler", "A-17"};

    for (size_t i = 0; i < sizeof(values) / sizeof(*values); i++) {
        shop_read("", NULL);
        confirm();
        PAY(1, values[i]);
        assert_has(changed(), "The topic pay has a new status;");
    }
    shop_read("", NULL);
    confirm();
    for (int i = 0; i < 20; i++)
        PAY(1, format_text("Ann%c", 'a' + i).text);
    assert_has(changed(), "has a new status (and 19 more); check the topic's status_path");
}

/* Returns the names of the problems that the chat hears of. */
static const char *problems(void)
{
    struct problems list = {0};

    problems_take(&list, shop_take());
    strbuf_reset(&shop.answer);
    ARRAY_EACH (p, &list.all)
        if (p->source == PROBLEM_OF_NOTE)
            strbuf_addf(&shop.answer, "%s. ", p->name);
    problems_release(&list);
    return strbuf_text(&shop.answer);
}

TEST(each_change_is_a_problem_of_its_own_but_a_flood_of_statuses_is_one)
{
    confirm();
    PAY(2, "HELD");
    PAY(2, "BOOKED");
    assert_string_equal(problems(), "the status \"BOOKED\" is new on pay. "
                                    "the status \"HELD\" is new on pay. ");
    for (int i = 0; i < 20; i++)
        PAY(1, format_text("%d", i).text);
    assert_string_equal(problems(), "the topic pay has a new status. ");
}

/* ---- lost statuses ---- */

TEST(records_that_lose_their_status_are_noticed_until_the_path_is_corrected)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "pay"});
    PAY(20, "DELIVERED");
    PAY(9, NULL);
    assert_string_equal(changed(), "");
    PAY(21, NULL);
    shop.now_ms += HOURS(2);
    assert_string_equal(changed(), "The records of pay no longer have a status; correct the "
                                   "topic's status_path and restart the trace");
    assert_string_equal(note(NOTE_MISSING_FINAL), "");
    PAY(10, "DELIVERED");
    assert_string_equal(changed(), "");
    assert_string_equal(note(NOTE_MISSING_FINAL), "");
}

TEST(it_is_enough_that_one_of_two_producers_loses_the_status)
{
    confirm();
    PAY(20, "PAID");
    for (int i = 0; i < 10; i++) {
        PAY(1, NULL, .partition = 1);
        PAY(1, "PAID", .partition = 2);
    }
    assert_has(changed(), "no longer have a status");
    assert_lacks(changed(), "--confirm");
}

TEST(a_topic_that_has_always_had_records_without_a_status_has_lost_nothing)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "pay"});
    for (int i = 0; i < 30; i++) {
        PAY(1, "PAID");
        PAY(1, NULL);
    }
    assert_string_equal(changed(), "");
}

TEST(tombstones_and_the_setting_status_are_no_loss)
{
    SHOP_TOPICS({.name = "orders"}, {.name = "pay"});
    PAY(20, "PAID");
    PAY(20, NULL, .is_tombstone = true);
    assert_string_equal(changed(), "");
    PAY(20, NULL);
    SHOP_TOPICS({.name = "orders"}, {.name = "pay", .status = "paid"});
    assert_string_equal(changed(), "");
}

/* ---- new topics ---- */

TEST(a_new_topic_is_named_until_the_settings_of_the_monitor_ignore_it)
{
    static const struct trace_new_topic found[] = {{"pay.v2", NULL}, {"refunds", "mail"}};
    static struct trace_settings settings;
    LOCAL_STRBUF lines = {0};

    SHOP_TOPICS({.name = "pay", .new_topics = found, .new_topic_count = 2});
    assert_has(changed(),
               "The new topic pay.v2 is named like pay, but is not traced (and 1 more: refunds); "
               "add it to trace.topics");
    strbuf_adds(&lines, shop.journal.data);
    trace_names_split(&settings.ignore_topics, "pay.*");
    shop_read(lines.data, &(struct store_options){.trace = &settings});
    assert_has(changed(), "mail reads the new topic refunds, which is not traced; ");
    trace_settings_release(&settings);
    SHOP_TOPICS({.name = "pay"});
    assert_string_equal(changed(), "");
}
