/* What a refund says about each event, a second refund, and a refund after a scale-down. */

#include "actions/refund_result.h"

#include <string.h>

#include "story/story_actions.h"

#include "desk.h"

#define GIVEN_UP ACTION_GIVEN_UP_ERROR ": the ledger is locked"

/* The first tracker confirms. Returns the text, and then the warnings. */
static const char *outcome(void)
{
    answers(0, "\"unbounded\":0", OBEYS_RULES);
    reply_after(TRACKER_REPLY_SILENCE_MS);
    refund_results_finish(&result.refunds, result.reply, STORE, clock_system());
    strbuf_reset(&said);
    refund_report_add_text(&result.refunds, tracked.now_ms, &said);
    refund_report_add_warnings(&result.refunds, &said);
    return said.data;
}

static void refund(const char *id)
{
    starts_with(0, "http", OBEYS_RULES);
    assert_int_equal(ensure(id, NULL), 0);
}

static void refund_since(int64_t new_since_ms)
{
    forget_plan();
    tracked_take();
    plan = (struct plan){
        .kind = ACTION_CLOSED, .gives_up = true, .ensures = true, .new_since_ms = new_since_ms};
    assert_int_equal(plan_order(&plan, STORE, "A", tracked.now_ms, &preview, &e), 0);
    assert_int_equal(confirm(), 0);
}

/* ---- the fates ---- */

TEST(each_event_has_one_fate)
{
    struct tracked_event resent = EVENT("A", "created", .error = "vat" BOOKED_NO_LAST_ANSWER);
    struct tracked_event unanswered, waiting;

    EVENT("A", "created", .first = &resent);
    EVENT("A", "checked", .error = "vat is required");
    EVENT("A", "billed", .assumed = "the body has an error");
    unanswered = FAILS("A", "paid", .may_be_booked = true);
    waiting = WAITS("A", "packed");
    WAITS("A", "shipped");
    refund("A");
    ends(unanswered, GIVEN_UP);
    ends(waiting, GIVEN_UP);
    assert_has(outcome(), "A is closed, and the tracker has confirmed it. 1 refusal is dismissed.\n"
                          "  created  processed at ");
    assert_has(said.data, "  checked  refused\n"
                          "  billed   may be booked: its success is only assumed\n"
                          "  paid     may be booked: its request had no response\n"
                          "  packed   given up\n"
                          "  shipped  give-up requested\n"
                          "Events that waited in Kafka at ");
    assert_int_equal(result.refunds.items[0].events.count, 6);
    assert_lacks(said.data, "warning");
}

TEST(an_event_that_succeeds_while_the_command_waits_is_processed)
{
    struct tracked_event paid = FAILS("A", "paid", .may_be_booked = true);

    refund("A");
    ends(paid, NULL);
    assert_has(outcome(), "paid  processed");
    assert_true(result.refunds.items[0].has_begun);
}

TEST(a_group_that_is_only_watched_still_tries_and_its_list_may_lag)
{
    EVENT("A", "created");
    EVENT("A", "greeted", .journal = 1, .watched_group = "mail");
    starts_with(1, "watch", ALL_PARTITIONS);
    refund("A");
    WAITS("A", "thanked", .journal = 1, .watched_group = "mail");
    assert_has(outcome(), "created  billing  processed");
    assert_has(said.data, "greeted  mail     unknown");
    assert_has(said.data, "thanked  mail     still tried: the give-up does not reach its group");
    assert_has(said.data, "may lag");
    assert_lacks(said.data, "new refund");
}

TEST(an_unknown_id_names_the_similar_ones)
{
    EVENT("SO-303", "created");
    refund("303");
    assert_has(outcome(), "nothing of the similar SO-303\n");
    assert_int_equal(plan_close("#SO-303", true), -1);
    assert_has(e.text, "(similar: SO-303)");
    refund("#SO-999");
    assert_has(outcome(), "similar SO-999\n");
    FAILS("SO-307", "paid");
    refund("SO-370");
    assert_has(outcome(), "similar SO-307\n");
    refund("SO-330");
    assert_lacks(outcome(), "similar");
}

TEST(a_ticket_with_words_around_the_number_names_the_order)
{
    static const char *const tickets[] = {"refund 303", "so 303 pls", "S0-303", "2 items of 303"};

    EVENT("SO-303", "created");
    for (size_t i = 0; i < sizeof(tickets) / sizeof(*tickets); i++) {
        refund(tickets[i]);
        assert_has(outcome(), "nothing of the similar SO-303\n");
    }
    refund("refund 30");
    assert_lacks(outcome(), "similar");
}

TEST(a_given_up_event_that_is_on_its_way_again_is_unknown)
{
    struct action send = {ACTION_SENT, .by = "anna", .id = "A", .sent_to = "orders/0 @9"};
    LOCAL_STRBUF line = {0};

    EVENT("A", "paid", .error = GIVEN_UP);
    send.record = tracked_story("A")->refusals.items[0]->place;
    send.at_ms = tracked.now_ms += SECONDS(1);
    action_write(&send, &line);
    assert_int_equal(action_file_append(journal_of(0), FILE_OF_ACTIONS, &line, &e), 0);
    refund("A");
    assert_has(outcome(), "paid  unknown: it was sent again");
}

/* ---- endings ---- */

TEST(an_ending_that_is_given_up_stays_open_with_the_command_that_sends_it)
{
    struct tracked_event delivered, refunded;
    const struct story *order;

    EVENT("A", "cancelled", .error = "vat is required");
    delivered = FAILS("A", "delivered");
    refunded = WAITS("A", "refunded");
    refund("A");
    ends(delivered, GIVEN_UP);
    ends(refunded, GIVEN_UP);
    assert_has(outcome(), "will not get \"refunded\" of order A. Only if it needs that event:\n"
                          "  producer --redrive --refusal 'orders-dlq/0 @2' --send closed\n");
    assert_has(said.data, "will not get \"cancelled\"");
    assert_lacks(said.data, "\"delivered\"");
    assert_lacks(said.data, "dismissed");
    order = tracked_story("A");
    assert_int_equal(order->refusals.items[1]->state, REFUSAL_DISMISSED);
    assert_int_equal(order->refusals.items[2]->state, REFUSAL_REFUSED);
    assert_true(order->refusals.items[2]->is_withheld_ending);

    assert_int_equal(plan_for(ACTION_UNCLOSED, SELECT_ORDER, "A"), 0);
    assert_int_equal(confirm(), 0);
    assert_int_equal(tracked_take()->inbox.open, 3);
}

TEST(an_ending_that_a_plain_closing_has_dismissed_before_gets_a_warning_too)
{
    EVENT("A", "refunded", .error = "vat is required");
    assert_int_equal(plan_close("A", false), 0);
    assert_int_equal(confirm(), 0);
    refund("A");
    assert_has(outcome(), "will not get \"refunded\"");
}

TEST(an_ending_without_an_outcome_gets_a_warning_too)
{
    FAILS("A", "ORDER_CANCELLED");
    refund("A");
    assert_has(outcome(), "will not get \"ORDER_CANCELLED\"");
}

TEST(a_repeat_names_a_newer_event_unless_that_is_an_ending)
{
    EVENT("A", "created");
    refund("A");
    tracked.now_ms += MINUTES(1);
    FAILS("A", "refunded");
    refund("A");
    assert_has(outcome(), "refunded  still tried");
    assert_lacks(said.data, "warning");

    EVENT("A", "packed");
    WAITS("A", "shipped");
    refund("A");
    assert_has(outcome(), "warning: \"shipped\" of order A is newer");
    assert_has(said.data, "\"packed\" of order A is newer than the give-up (processed)");
    assert_has(said.data, "only for a second refund");
    assert_has(said.data, "--new-since '2026-");
}

/* ---- a second refund ---- */

TEST(a_give_up_from_before_the_time_does_not_count_and_the_same_time_only_repeats)
{
    int64_t second_ms;

    start_two_groups("B");
    assert_int_equal(ensure("A", "mail"), 0);
    second_ms = tracked.now_ms += MINUTES(60);
    refund_since(second_ms);
    assert_false(result.refunds.items[0].is_repeat);
    assert_int_equal(result.refunds.items[0].groups.count, 2);

    tracked.now_ms += MINUTES(1);
    FAILS("A", "refunded");
    refund_since(second_ms);
    assert_true(result.refunds.items[0].is_repeat);
    assert_int_equal(story_refund_ms(tracked_story("A")), second_ms);
}

/* ---- reasons to look at an order ---- */

static const char *doubts_with(const char *metrics)
{
    answers(0, "\"unbounded\":0", metrics);
    reply_after(TRACKER_REPLY_SILENCE_MS);
    refund_results_finish(&result.refunds, result.reply, STORE, clock_system());
    strbuf_reset(&said);
    refund_report_add_doubts(&result.refunds, &said);
    return strbuf_text(&said);
}

#define WITH_LAG(lag)                                                            \
    "\"lag\":" lag ",\"topic_partitions\":1,\"partitions\":[{\"partition\":0}]," \
    "\"gives_up_orders\":true"

TEST(records_in_kafka_are_a_doubt_only_in_a_repeat_and_an_unknown_lag_counts)
{
    EVENT("A", "created");
    refund("A");
    assert_string_equal(doubts_with(WITH_LAG("7")), "");
    refund("A");
    assert_string_equal(doubts_with(WITH_LAG("0")), "");
    refund("A");
    assert_has(doubts_with(WITH_LAG("7")), "only repeats");
    refund("A");
    assert_has(doubts_with(WITH_LAG("null")), "only repeats");
}

TEST(each_final_status_that_the_refund_keeps_from_the_handler_is_a_doubt)
{
    struct tracked_event delivered = FAILS("A", "delivered");

    FAILS("B", "completed");
    EVENT("C", "delivered", .error = "vat is required");
    FAILS("D", "refunded");
    EVENT("E", "delivered");
    FAILS("F", "paid");
    refund("A");
    ends(delivered, GIVEN_UP);
    assert_has(doubts_with(OBEYS_RULES), "A: an event with a final status is given up");
    for (const char *id = "BCDEF"; *id; id++) {
        refund((char[]){*id, '\0'});
        if ((strstr(doubts_with(OBEYS_RULES), "final status") != NULL) != (*id < 'E'))
            fail_msg("order %c: %s", *id, strbuf_text(&said));
    }
}

TEST(an_event_that_was_booked_between_two_rounds_is_a_doubt)
{
    struct tracked_event paid = FAILS("A", "paid");

    refund("A");
    tracked.now_ms += SECONDS(1);
    ends(paid, NULL);
    refund("A");
    assert_has(doubts_with(OBEYS_RULES), "booked although it was given up");
}

TEST(a_later_round_keeps_what_the_first_has_done_and_seen)
{
    struct plan_result first;
    struct tracked_event paid;

    EVENT("A", "checked", .error = "vat is required");
    paid = FAILS("A", "paid");
    refund("A");
    ends(paid, NULL);
    reply_after(TRACKER_REPLY_SILENCE_MS);
    first = result;
    result = (struct plan_result){0};
    refund("A");
    refund_results_continue(&result.refunds, &first.refunds, first.reply);
    plan_result_release(&first);
    assert_has(outcome(), "A is closed, and the tracker has confirmed it. 1 refusal is dismissed.");
    assert_has(said.data, "A request for A may have begun");
}

TEST(the_time_of_a_new_refund_is_absolute_and_not_in_the_future)
{
    static const char *const wrong[] = {"2h", "today", "now", "", "2099-01-01T00:00:00Z"};
    int64_t ms;

    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++)
        assert_int_equal(plan_read_new_since(wrong[i], tracked.now_ms, &ms, &e), -1);
    assert_int_equal(plan_read_new_since("2026-01-01T00:00:00+01:00", tracked.now_ms, &ms, &e), 0);
}

/* ---- after a scale-down ---- */

TEST(a_stopped_tracker_is_skipped_only_if_it_would_obey_and_the_others_report_all_partitions)
{
    static const struct {
        const char *of_stopped, *of_running; /* their metrics */
        const char *remedy;                  /* NULL: it is confirmed */
    } cases[] = {
        {OBEYS_RULES, OBEYS_RULES, NULL},
        {OBEYS_RULES, "\"topic_partitions\":2," OBEYS_RULES, "have its partitions now"},
        {OBEYS_RULES, "\"partitions\":[{\"partition\":0}],\"gives_up_orders\":true",
         "have its partitions now"},
        {ALL_PARTITIONS, OBEYS_RULES, "leave its journal out"},
    };

    EVENT("A", "created");
    EVENT("B", "created", .journal = 2);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        starts_with(2, "http", cases[i].of_stopped);
        logs(2, "tracker.stopped", "");
        refund("A");
        answers(0, "\"unbounded\":0", cases[i].of_running);
        assert_has(reply_after(TRACKER_REPLY_SILENCE_MS), journal_of(2));
        assert_has(said.data, cases[i].remedy ? cases[i].remedy : "is confirmed");
        assert_int_equal(tracker_reply_has_failed(result.reply), cases[i].remedy != NULL);
    }
}

/* ---- the error of a given-up event ---- */

TEST(the_history_has_the_real_error_and_only_the_summary_is_the_masked_one)
{
    static const struct {
        enum selection_key key;
        const char *value;
    } filters[] = {
        {SELECT_SUMMARY, "given up by hand: answered #: # is down"},
        {SELECT_CAUSE, "Sunpay"},
    };

    EVENT("A", "paid", .error = "given up by hand: answered 500: {\"error\": \"Sunpay is down\"}",
          .summary = "given up by hand: answered 500: # is down");
    close_and_give_up("A");
    assert_has(tracked_text("A", 0), "answered 500: Sunpay is down");
    for (size_t i = 0; i < sizeof(filters) / sizeof(*filters); i++) {
        struct selection s = {0};

        s.values[filters[i].key] = SELECTION_OF(filters[i].value);
        assert_true(refusal_is_selected(tracked_story("A")->refusals.items[0], &s));
    }
}
