/* The one state of a refusal, for a tracker and for a trace. */

#include "story/refusal.h"

#include <math.h>
#include <string.h>

#include "actions/inbox_commands.h"
#include "history/store/ask/store_failures.h"
#include "support/test.h"
#include "support/tracked_shop.h"
#include "text/format.h"

/* Returns the states of all refusals, the oldest first: "refused, corrected". */
static const char *states_of(const struct inbox *box)
{
    static char text[200];

    *text = '\0';
    for (size_t i = box->refusals.count; i-- > 0;) {
        const struct refusal *r = box->refusals.items[i];

        strcat(text, refusal_state_name(r->state));
        strcat(text, refusal_is_open(r) && r->outdated_ms ? " and outdated" : "");
        strcat(text, r->perhaps_corrected_by ? " and perhaps corrected" : "");
        strcat(text, i ? ", " : "");
    }
    return text;
}

/* ---- a tracker ---- */

EACH_TEST(tracked_begin, tracked_end)

#define assert_tracked(states) assert_string_equal(states_of(&tracked_take()->inbox), states)

TEST(a_record_that_is_sent_again_is_one_refusal_until_it_is_processed)
{
    struct tracked_event first = EVENT("A", "paid", .error = "no stock");

    EVENT("A", "paid", .error = "no stock", .first = &first);
    assert_tracked("refused");
    assert_int_equal(tracked_take()->inbox.oldest_ms, first.record_ms);
    EVENT("A", "paid", .first = &first);
    assert_tracked("processed");
}

TEST(records_without_an_id_that_fail_again_are_counted_once)
{
    struct tracked_event junk[3];

    for (int i = 0; i < 3; i++) /* all were sent in the same millisecond */
        junk[i] = EVENT(NULL, .error = "no JSON", .record_ms = SHOP_START_MS);
    for (int i = 0; i < 3; i++)
        EVENT(NULL, .error = "no JSON", .first = &junk[i]);
    assert_tracked("refused, refused, refused");
    EVENT("A", "paid", .first = &junk[1]); /* the settings were corrected */
    assert_tracked("refused, processed, refused");
}

TEST(only_a_duplicate_in_the_same_group_closes_a_refusal)
{
    EVENT("A", "paid", .event = 2, .error = "no stock");
    EVENT("A", "paid", .event = 2, .journal = 1);
    assert_tracked("refused");
    EVENT("A", "shipped");
    assert_tracked("refused and outdated");
    EVENT("A", "PAID", .journal = 2, .event = 4);
    assert_tracked("refused and outdated and perhaps corrected");
    EVENT("A", "paid", .journal = 2, .event = 2);
    assert_tracked("corrected");
}

TEST(a_correction_may_have_the_time_that_the_refused_event_lacked)
{
    EVENT("A", "created", AGO(HOURS(2)));
    EVENT("A", "paid", .error = "the time is missing");
    EVENT("A", "paid", AGO(HOURS(1)), tracked.now_ms + 1);
    assert_tracked("refused and outdated and perhaps corrected");
}

TEST(an_earlier_event_that_comes_late_corrects_nothing)
{
    EVENT("A", "paid", AGO(HOURS(1)), AGO(SECONDS(2)), .error = "no stock");
    EVENT("A", "paid", AGO(HOURS(2)), AGO(SECONDS(1)));
    assert_tracked("refused");
}

TEST(without_a_status_a_later_event_corrects_nothing)
{
    EVENT("A", NULL, .error = "no stock");
    EVENT("A", NULL);
    EVENT("B", "order.updated", .error = "no stock");
    EVENT("B", "order.updated");
    assert_tracked("refused and outdated, refused and outdated");
}

TEST(a_second_payment_neither_corrects_nor_outdates_the_first)
{
    EVENT("A", "paid", .part = "P1", .error = "no account");
    EVENT("A", "paid", .part = "P2");
    assert_tracked("refused");
    EVENT("A", "paid", .part = "P1");
    assert_tracked("refused and outdated and perhaps corrected");
}

TEST(an_earlier_event_that_is_sent_again_outdates_nothing)
{
    struct tracked_event created = EVENT("A", "created", .error = "no stock");

    EVENT("A", "paid", .error = "no stock");
    EVENT("A", "created", .first = &created);
    assert_tracked("processed, refused");
    EVENT("A", "cancelled");
    assert_int_equal(tracked_take()->inbox.refusals.items[0]->outdated_ms, tracked.now_ms);
}

TEST(a_success_that_is_only_assumed_closes_nothing_and_outdates_nothing)
{
    struct tracked_event first = EVENT("A", "paid", .error = "no stock");

    EVENT("B", "paid", .error = "no stock");
    EVENT("A", "paid", .first = &first, .assumed = "status 409");
    EVENT("B", "paid", .assumed = "status 409");
    EVENT("B", "delivered", .assumed = "status 409");
    assert_tracked("refused, refused");
    assert_int_equal(tracked_take()->inbox.unconfirmed, 3);
    EVENT("A", "paid", .first = &first);
    assert_tracked("processed, refused");
    assert_int_equal(tracked_take()->inbox.unconfirmed, 2);
}

TEST(only_a_later_confirmed_event_with_the_same_part_and_status_confirms_an_assumption)
{
    EVENT("A", "paid", .part = "P1");
    EVENT("A", "paid", .part = "P1", .assumed = "status 409");
    EVENT("A", "paid", .part = "P2");
    EVENT("A", "paid");
    EVENT("A", "shipped", .part = "P1");
    EVENT("A", "paid", .part = "P1", .error = "no stock");
    assert_int_equal(tracked_take()->inbox.unconfirmed, 1);
    assert_non_null(story_unconfirmed(tracked_story("A")));
    EVENT("A", "PAID", .part = "P1");
    assert_int_equal(tracked_take()->inbox.unconfirmed, 0);
    assert_null(story_unconfirmed(tracked_story("A")));
}

static void dismiss(bool is_taken_back)
{
    stored_journal_dismiss(&tracked.stored, tracked_take()->inbox.refusals.items[0],
                           ++tracked.now_ms, is_taken_back);
}

TEST(a_dismissal_holds_until_it_is_taken_back_or_the_record_fails_again)
{
    struct tracked_event first = EVENT("A", "paid", .error = "no stock");

    dismiss(false);
    assert_tracked("dismissed");
    assert_null(story_open_refusal(tracked_story("A")));
    dismiss(true);
    assert_tracked("refused");
    dismiss(false);
    assert_tracked("dismissed");
    EVENT("A", "paid", .error = "no stock", .first = &first);
    assert_tracked("refused");
}

static bool is_selected_by(const char *place)
{
    struct selection s = {.values[SELECT_PLACE] = {.items = &place, .count = 1}};

    return refusal_is_selected(tracked_story("A")->refusals.items[0], &s);
}

TEST(a_record_that_has_failed_again_is_selected_by_its_first_and_its_latest_place)
{
    struct tracked_event first = EVENT("A", "paid", .error = "no stock");

    EVENT("A", "paid", .error = "no stock", .first = &first);
    assert_true(is_selected_by("orders/0 @0"));
    assert_true(is_selected_by("orders/0 @1"));
    assert_false(is_selected_by("orders/0 @2"));
}

TEST(a_dismissal_does_not_cover_a_later_dead_letter_at_the_same_place)
{
    EVENT("A", "paid", .error = "no stock");
    dismiss(false);
    tracked.next_offset = 0; /* the topics were created again */
    EVENT("B", "paid", .error = "no stock");
    assert_tracked("dismissed, refused");
}

/* ---- a trace ---- */

EACH_TEST(shop_begin, shop_end)

#define assert_traced(states) assert_string_equal(states_of(shop_take()->inbox), states)

static void take_all(const char *group)
{
    shop.now_ms += SECONDS(1);
    GROUP(group, 1, "orders", AT_END);
}

static void refuse(struct shop_record r)
{
    shop.now_ms += SECONDS(1);
    DEAD_LETTER("orders-dlt", r, .topic = NAMED, .group = "stock", .error = "no stock");
    take_all("stock");
}

TEST(a_traced_refusal_is_open_until_its_service_has_taken_the_record_again)
{
    refuse(RECORD("orders", "1"));
    assert_traced("refused");
    RECORD("orders", "1");
    take_all("mail");
    assert_traced("sent again");
    assert_has(shop_refusals(false), "NOT TAKEN YET");
    take_all("stock");
    assert_traced("processed");
}

TEST(a_service_that_is_behind_closes_its_refusal_with_the_record_that_was_sent_for_another)
{
    struct shop_record first = RECORD("orders", "1");

    refuse(first);
    RECORD("orders", "1");
    take_all("stock");
    DEAD_LETTER("orders-dlt", first, .topic = NAMED, .group = "mail", .error = "no server");
    GROUP("mail", 1, "orders", 1);
    assert_traced("processed, sent again");
    take_all("mail");
    assert_traced("processed, processed");
}

static void add_items(const char *id, int count, bool are_retried)
{
    for (int i = 0; i < count; i++, shop.now_ms++) {
        struct text_buffer item = format_text("I-%d", i);
        struct shop_record r = RECORD("items", id, "picked", item.text, .part = item.text);

        if (are_retried)
            RETRY("items-retry", r, .topic = NAMED, .group = "picker");
    }
}

TEST(many_items_do_not_hide_what_became_of_a_refusal)
{
    static const char *const ends[][2] = {
        {"cancelled", "other"}, {"paid", "first"}, {"paid", "other"}, {"cancelled", "other"}};

    for (int i = 0; i < 4; i++) {
        struct text_buffer id = format_text("A-%d", i);

        refuse(RECORD("orders", id.text, "paid", "first"));
        add_items(id.text, 300, i == 3);
        RECORD("orders", id.text, ends[i][0], ends[i][1]);
    }
    take_all("stock");
    assert_traced("refused and outdated, processed, refused and outdated and perhaps "
                  "corrected, refused and outdated");
}

TEST(a_redrive_decides_a_long_story_once_for_all_its_dead_letters)
{
    struct store_failures failures = {0};
    const struct fact *first;

    for (int i = 0; i < 40; i++)
        refuse(RECORD("orders", i % 2 ? "A" : "B"));
    shop_take();
    failures.store = shop.stored.store;
    first = store_failures_find(&failures, &(struct failure_query){.place = "orders-dlt/0 @0"});
    assert_string_equal(
        store_failures_find(&failures, &(struct failure_query){.place = "orders-dlt/0 @1"})
            ->refusal->id,
        "A");
    assert_ptr_equal(
        store_failures_find(&failures, &(struct failure_query){.place = "orders-dlt/0 @2"})
            ->refusal,
        first->refusal);
    store_failures_reset(&failures);
    assert_int_equal(failures.stories.count, 2);
    store_failures_release(&failures);
}

TEST(a_traced_record_that_fails_again_is_one_refusal)
{
    refuse(RECORD("orders", "1"));
    refuse(RECORD("orders", "1"));
    assert_traced("refused");
    assert_int_equal(shop_take()->inbox->oldest_ms, SHOP_START_MS + SECONDS(1));
}

TEST(a_later_traced_event_outdates_and_with_the_same_status_perhaps_corrects)
{
    refuse(RECORD("orders", "1", "paid"));
    refuse(RECORD("orders", "2", "paid"));
    RECORD("orders", "1", "paid", "corrected");
    RECORD("orders", "2", "packed");
    take_all("mail");
    assert_traced("refused, refused");
    take_all("stock");
    assert_traced("refused and outdated and perhaps corrected, refused and outdated");
}

TEST(a_final_status_outdates_a_refusal_although_the_service_never_sees_it)
{
    refuse(RECORD("orders", "1", "paid"));
    RECORD("returns", "1", "requested");
    assert_traced("refused");
    RECORD("returns", "1", "cancelled");
    assert_traced("refused and outdated");
}

TEST(an_earlier_traced_event_that_is_sent_again_outdates_nothing)
{
    refuse(RECORD("orders", "1", "created"));
    refuse(RECORD("orders", "1", "paid"));
    RECORD("orders", "1", "created");
    take_all("stock");
    assert_traced("processed, refused");
}

TEST(a_dismissed_refusal_raises_no_alarm_in_a_trace)
{
    refuse(RECORD("orders", "1"));
    assert_has(shop_check(), "1 record has been refused by stock");
    stored_journal_dismiss(&shop.stored, shop_take()->inbox->refusals.items[0], shop.now_ms, false);
    assert_traced("dismissed");
    assert_lacks(shop_check(), "been refused");
    assert_has(shop_refusals(false), "by anna");
}

TEST(a_later_record_corrects_nothing_if_its_status_only_comes_from_its_topic)
{
    SHOP_TOPICS({.name = "orders", .status = "placed"});
    refuse(RECORD("orders", "1", .value = "lamp"));
    refuse(RECORD("orders", "2", "placed", .value = "sofa"));
    RECORD("orders", "1", .value = "desk");
    RECORD("orders", "2", "placed", .value = "bed");
    take_all("stock");
    assert_traced("refused and outdated, refused and outdated");
    shop.now_ms += MINUTES(1);
    SHOP_TOPICS({.name = "orders", .status = "ordered"});
    assert_traced("refused and outdated, refused and outdated");
}

TEST(a_failure_of_an_unknown_service_takes_the_place_of_all_that_it_may_continue)
{
    struct shop_record first = RECORD("orders", "1", "paid");

    DEAD_LETTER("orders-dlt", first, .topic = NAMED, .group = "stock");
    DEAD_LETTER("orders-dlt", first, .topic = NAMED, .group = "mail");
    shop.now_ms += MINUTES(1);
    DEAD_LETTER("orders-dlt", RECORD("orders", "1", "paid"), .topic = NAMED);
    take_all("stock");
    take_all("mail");
    assert_traced("refused");
    assert_string_equal(shop_take()->inbox->refusals.items[0]->refused_by, "one of mail, stock");
}

TEST(the_command_for_a_cause_of_an_unknown_service_selects_no_known_one)
{
    refuse(RECORD("orders", "1"));
    DEAD_LETTER("orders-dlt", RECORD("orders", "2"), .topic = NAMED, .error = "no stock");
    take_all("stock");
    take_all("mail");
    assert_int_equal(shop_take()->inbox->cause_count, 2);
    for (int i = 0; i < 2; i++) {
        const struct inbox_cause *cause = &shop.figures.inbox->causes[i];
        LOCAL_STRBUF command = {0};

        inbox_add_redrive(shop.figures.inbox, cause, &command);
        assert_has(command.data, cause->service ? "--service stock" : "--service ''");
    }
}

TEST(an_order_that_a_service_has_refused_is_not_in_the_list_of_those_that_wait_for_it)
{
    struct list_spec query = {LIST_WHERE(SELECT_WAITS_FOR, "stock"), .max_rows = 9};
    struct order_list list;

    DEAD_LETTER("orders-dlt", RECORD("orders", "1"), .topic = NAMED, .group = "stock");
    RECORD("orders", "2");
    GROUP("stock", 1, "orders", 0);
    assert_int_equal(shop_service("stock")->waiting_orders, 1);
    store_answers(shop.stored.store)->list(shop.stored.store, &query, &list);
    assert_int_equal(list.rows.count, 1);
    order_list_release(&list);
}

/* ---- clocks that differ ---- */

/* The dead letter names no place, and its writer's clock is behind by `slow_ms`. */
static void refuse_by_hand(struct shop_record r, int64_t slow_ms)
{
    r.ago_ms = slow_ms;
    DEAD_LETTER("orders-dlt", r, .source = "orders", .error = "no stock");
    take_all("stock");
}

TEST(a_repeat_that_is_refused_by_a_slow_clock_stays_open_in_each_round)
{
    static const int64_t slow_ms[] = {0, 20, 1500, 9000};

    for (size_t i = 0; i < sizeof(slow_ms) / sizeof(*slow_ms); i++) {
        shop.now_ms += MINUTES(1);
        refuse_by_hand(RECORD("orders", "1", "paid"), slow_ms[i]);
        assert_traced("refused");
        assert_int_equal(shop_take()->inbox->refusals.items[0]->record.offset, i);
    }
    RECORD("orders", "1", "paid");
    take_all("stock");
    assert_traced("processed");
}

TEST(a_dead_letter_that_keeps_the_first_place_is_of_the_repeat_despite_a_slow_clock)
{
    struct shop_record first = RECORD("orders", "1", "paid");

    refuse(first);
    shop.now_ms += MINUTES(1);
    RECORD("orders", "1", "paid");
    first.ago_ms = 20;
    DEAD_LETTER("orders-dlt", first, .topic = NAMED, .group = "stock", .error = "no stock");
    take_all("stock");
    assert_traced("refused");
}

TEST(the_dead_letter_of_a_repeat_is_the_latest_even_if_it_has_the_earlier_time)
{
    struct shop_record repeat;

    refuse(RECORD("orders", "1", "paid"));
    repeat = RECORD("orders", "1", "paid");
    repeat.ago_ms = 1500;
    DEAD_LETTER("orders-dlt", repeat, .topic = NAMED, .group = "stock", .error = "no stock");
    take_all("stock");
    assert_traced("refused");
    assert_int_equal(shop_take()->inbox->refusals.items[0]->dead_letter.offset, 1);
}

TEST(a_second_dead_letter_that_the_trace_had_before_the_repeat_is_not_of_the_repeat)
{
    struct shop_record first = RECORD("orders", "1", "paid");

    refuse(first);
    refuse(first);
    shop.now_ms += SECONDS(2);
    RECORD("orders", "1", "paid");
    take_all("stock");
    assert_traced("processed");
}

TEST(a_record_does_not_correct_the_changed_copy_that_a_slow_clock_has_made_of_it)
{
    struct shop_record second;

    RECORD("orders", "1", "paid", "Old Lane");
    shop.now_ms += MINUTES(1);
    second = RECORD("orders", "1", "paid", "New Road");
    second.value = "without a street";
    refuse_by_hand(second, 20);
    assert_traced("refused");
}

/* ---- sends with --to ---- */

static void send_to_retry_topic(const char *group, const char *only_for)
{
    shop.now_ms += SECONDS(1);
    stored_journal_act(&shop.stored,
                       (struct action){ACTION_SENT, shop.now_ms, .id = "1", .record = "orders/0 @0",
                                       .dead_letter = "orders-dlt/0 @0", .sent_to = "retry/0 @0",
                                       .group = group, .only_for = only_for});
}

TEST(a_send_to_another_topic_counts_only_for_its_group_and_the_service_of_that_topic)
{
    SHOP_TOPICS({.name = "orders"}, {"orders-dlt", TOPIC_DEAD_LETTER, .redrive_group = "shop"});
    refuse(RECORD("orders", "1"));
    send_to_retry_topic("rehearsal", NULL);
    send_to_retry_topic("shop", "mail");
    assert_traced("refused");
    send_to_retry_topic("shop", "stock");
    assert_traced("sent again");
}

TEST(a_service_with_a_slow_clock_may_refuse_the_repeat_that_was_sent_for_another)
{
    struct shop_record repeat;

    GROUP("mail", 1, "orders", AT_END);
    refuse(RECORD("orders", "1", "paid"));
    shop.now_ms += MINUTES(1);
    stored_journal_act(&shop.stored,
                       (struct action){ACTION_SENT, shop.now_ms, .id = "1", .record = "orders/0 @0",
                                       .dead_letter = "orders-dlt/0 @0", .sent_to = "orders/0 @1"});
    repeat = RECORD("orders", "1", "paid");
    repeat.ago_ms = 40;
    DEAD_LETTER("mail-dlt", repeat, .source = "orders", .service = "mail", .error = "no address");
    take_all("stock");
    take_all("mail");
    assert_traced("processed, refused");
}

TEST(a_changed_copy_is_not_of_the_repeat_that_was_sent_for_it_a_moment_later)
{
    struct shop_record changed = RECORD("orders", "1", "paid");

    changed.value = "without items";
    refuse_by_hand(changed, 0);
    stored_journal_act(&shop.stored,
                       (struct action){ACTION_SENT, shop.now_ms, .id = "1", .record = "orders/0 @0",
                                       .dead_letter = "orders-dlt/0 @0", .sent_to = "orders/0 @1"});
    RECORD("orders", "1", "paid");
    take_all("stock");
    assert_traced("processed");
}
