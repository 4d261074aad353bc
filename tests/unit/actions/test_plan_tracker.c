/* The actions for a running tracker, from the preview to its reply. The tests write what a tracker
 * would write into its log and its journal. */

#include "actions/plan.h"

#include <string.h>

#include "actions/order_action.h"
#include "actions/refund_advice.h"
#include "journal/action_file.h"
#include "record/letters/booked.h"
#include "story/story_actions.h"
#include "support/test.h"
#include "support/tracked_shop.h"
#include "text/format.h"

#include "desk.h"

/* ---- the lines ---- */

TEST(a_give_up_takes_only_the_failing_event_and_names_what_follows)
{
    struct tracked_event paid = FAILS("A", "paid", .record_ms = SHOP_START_MS + MINUTES(90));

    WAITS("A", "cancelled");
    FAILS("B", "paid");
    starts(0);
    act(ACTION_GIVEN_UP, SELECT_ORDER, "A");
    assert_has(preview.text.data, "next for the handler: cancelled of order A\n");
    assert_has(preview.text.data, "until you send or dismiss the refusal");
    assert_int_equal(lines_beside(0), 1);
    assert_string_equal(written.lines.items[0]->record, "orders/0 @0");
    assert_string_equal(written.lines.items[0]->group, "billing");
    assert_string_equal(written.lines.items[0]->cause, "the ledger is locked");
    assert_int_equal(written.lines.items[0]->record_ms, paid.record_ms);
}

TEST(a_give_up_needs_a_filter_and_an_event_that_has_failed)
{
    FAILS("A", "paid");
    WAITS("A", "cancelled");
    starts(0);
    assert_int_equal(plan_for(ACTION_GIVEN_UP, SELECT_ORDER, NULL), -1);
    assert_int_equal(e.kind, ERR_USAGE);
    assert_int_equal(plan_for(ACTION_GIVEN_UP, SELECT_STATUS, "cancelled"), -1);
    assert_has(e.text, "have not failed");
}

TEST(a_line_goes_beside_each_journal_of_the_group_and_is_one_action)
{
    FAILS("A", "paid");
    EVENT("A", "paid", .journal = 1);
    EVENT("B", "paid", .journal = 2);
    for (int i = 0; i < TRACKED_JOURNALS; i++)
        starts(i);
    act(ACTION_GIVEN_UP, SELECT_ORDER, "A");
    act(ACTION_PAUSED, SELECT_SERVICE, "billing");
    assert_int_equal(lines_beside(0), 2);
    assert_int_equal(lines_beside(1), 0);
    assert_int_equal(lines_beside(2), 2);
    assert_int_equal(written.lines.items[1]->until_ms, tracked.now_ms + MINUTES(30));
    assert_has(tracked_text("A", 0), "given up by anna: orders/0 @0\n    > by phone");
    assert_int_equal(store_actions(STORE)->lines.count, 2);
}

TEST(an_action_for_whole_trackers_needs_one_group_and_leaves_watchers_out)
{
    static const enum action_kind kinds[] = {ACTION_PAUSED, ACTION_RESUMED, ACTION_RETRIED};

    FAILS("A", "paid");
    EVENT("A", "paid", .journal = 1);
    starts(0);
    starts(1);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
        assert_int_equal(plan_for(kinds[i], SELECT_SERVICE, NULL), -1);
        assert_has(e.text, "--service: billing, mail");
        assert_int_equal(plan_for(kinds[i], SELECT_SERVICE, "stock"), -1);
    }
    starts_with(1, "watch", ALL_PARTITIONS);
    act(ACTION_RETRIED, SELECT_SERVICE, NULL);
    assert_int_equal(lines_beside(1), 0);
    assert_int_equal(lines_beside(0), 1);
    assert_null(written.lines.items[0]->record);
}

TEST(a_confirmation_does_no_more_than_its_preview)
{
    struct tracked_event first = FAILS("A", "paid");

    FAILS("B", "paid");
    starts(0);
    assert_int_equal(plan_for(ACTION_GIVEN_UP, SELECT_CAUSE, "ledger"), 0);
    FAILS("C", "paid");
    ends(first, NULL);
    assert_int_equal(confirm(), 0);
    assert_int_equal(result.gone, 1);
    assert_int_equal(lines_beside(0), 1);
    assert_string_equal(written.lines.items[0]->id, "B");
}

TEST(a_tracker_needs_no_dead_letter_topic_to_give_up)
{
    FAILS("A", "paid");
    starts_with(0, "http",
                ALL_PARTITIONS
                ",\"deferred\":{\"records\":1,\"drops\":true},\"gives_up_orders\":true");
    assert_int_equal(plan_for(ACTION_GIVEN_UP, SELECT_ORDER, "A"), 0);
}

/* ---- the reply ---- */

TEST(the_reply_counts_what_the_journal_says_and_not_what_was_asked)
{
    struct tracked_event a = FAILS("A", "paid"), b = FAILS("B", "paid");

    FAILS("C", "paid");
    starts(0);
    act(ACTION_GIVEN_UP, SELECT_CAUSE, "ledger");
    answers(0, "\"given_up\":3", ALL_PARTITIONS);
    ends(a, ACTION_GIVEN_UP_ERROR ": the ledger is locked");
    ends(b, NULL);
    assert_false(tracker_reply_poll(result.reply, 0));
    assert_has(reply_after(TRACKER_REPLY_SILENCE_MS),
               "1 event given up, 1 event processed, 1 event not finished yet\n");
    assert_has(said.data, "1 event succeeded in an attempt that had already begun");
    assert_false(tracker_reply_has_failed(result.reply));
}

TEST(an_event_that_also_waits_for_another_one_is_not_called_the_next)
{
    FAILS("A", "paid", .key = "anna");
    FAILS("B", "paid", .key = "B");
    WAITS("B", "shipped", .key = "anna");
    starts(0);
    act(ACTION_GIVEN_UP, SELECT_ORDER, "A");
    assert_int_equal(lines_beside(0), 1);
    assert_lacks(preview.text.data, "next for the handler");
}

TEST(an_event_that_no_running_tracker_has_found_is_a_failure)
{
    FAILS("A", "paid");
    WAITS("A", "cancelled");
    starts(0);
    act(ACTION_GIVEN_UP, SELECT_ORDER, "A");
    answers(0, "\"given_up\":0", ALL_PARTITIONS);
    assert_has(reply_after(TRACKER_REPLY_SILENCE_MS), "1 event not found by the tracker\n");
    assert_has(said.data, "may be finished already");
    assert_lacks(said.data, "next for the handler");
    assert_true(tracker_reply_has_failed(result.reply));
}

TEST(a_retry_waits_for_the_tracker_that_is_not_paused)
{
    const char *paused = ALL_PARTITIONS ",\"paused\":{\"until\":\"2099-01-01T00:00:00.000Z\"}";

    FAILS("A", "paid");
    FAILS("B", "paid", .journal = 2);
    starts_with(0, "http", paused);
    starts(2);
    act(ACTION_RETRIED, SELECT_SERVICE, NULL);
    answers(0, "\"retried\":1", paused);
    answers(2, "\"retried\":1", ALL_PARTITIONS);
    assert_false(tracker_reply_poll(result.reply, 0));
    assert_has(reply_after(TRACKER_REPLY_SILENCE_MS), "2 events not finished yet\n");
}

TEST(a_running_tracker_that_is_silent_for_five_seconds_has_failed)
{
    EVENT("A", "paid");
    starts(0);
    act(ACTION_PAUSED, SELECT_SERVICE, NULL);
    logs(0, "actions.read", "\"file_bytes\":0");
    logs(0, "tracker.metrics", ALL_PARTITIONS);
    assert_false(tracker_reply_poll(result.reply, 0));
    assert_false(tracker_reply_poll(result.reply, TRACKER_REPLY_SILENCE_MS - 1));
    assert_has(reply_after(TRACKER_REPLY_SILENCE_MS), "has not answered");
    assert_lacks(said.data, "is paused");
    assert_true(tracker_reply_has_failed(result.reply));
}

static const char *pause_tracker_with(const char *processor)
{
    starts_with(0, processor, ALL_PARTITIONS);
    act(ACTION_PAUSED, SELECT_SERVICE, NULL);
    answers(0, "\"retried\":0",
            ALL_PARTITIONS ",\"paused\":{\"until\":\"2099-01-01T00:00:00.000Z\"}");
    return reply_after(0);
}

TEST(a_pause_says_that_a_command_works_off_its_requests)
{
    EVENT("A", "paid");
    assert_lacks(pause_tracker_with("http"), "still finishes");
    assert_has(pause_tracker_with("command"), "still finishes the requests");
}

TEST(a_pause_that_the_metrics_lack_has_failed)
{
    EVENT("A", "paid");
    starts(0);
    act(ACTION_PAUSED, SELECT_SERVICE, NULL);
    answers(0, "\"given_up\":0", ALL_PARTITIONS);
    assert_has(reply_after(0), "has read the action, but is not paused");
    assert_true(tracker_reply_has_failed(result.reply));
}

TEST(the_reply_finds_its_answer_in_a_rotated_log_and_names_missing_partitions)
{
    LOCAL_STRBUF path = {0};

    EVENT("A", "paid");
    starts(0);
    act(ACTION_RESUMED, SELECT_SERVICE, NULL);
    assert_int_equal(unlink(log_of(0, &path)), 0);
    answers(0, "\"given_up\":0",
            "\"lag\":0,\"topic_partitions\":4,\"partitions\":[{\"partition\":0}]");
    assert_has(reply_after(0), "the tracker is no longer paused\n");
    assert_has(said.data, "only 1 of the 4 partitions of billing");
    assert_false(tracker_reply_has_failed(result.reply));
}

TEST(a_stopped_tracker_gets_a_give_up_for_its_next_start_but_no_retry)
{
    FAILS("A", "paid");
    starts(0);
    logs(0, "tracker.stopped", ALL_PARTITIONS);
    assert_int_equal(plan_for(ACTION_RETRIED, SELECT_ORDER, "A"), -1);
    act(ACTION_GIVEN_UP, SELECT_ORDER, "A");
    assert_has(reply_after(0), "the give-up of 1 event is recorded for the next start\n");
    assert_has(said.data, "a tracker with another journal");
    assert_false(tracker_reply_has_failed(result.reply));
}

/* ---- closing ---- */

TEST(a_closing_fails_while_events_are_retrying_unless_it_gives_them_up)
{
    FAILS("A", "paid");
    WAITS("A", "shipped");
    starts_with(0, "http", "\"lag\":7");
    assert_int_equal(plan_close("A", false), 0);
    assert_int_equal(preview.events, 2);
    assert_has(preview.text.data, "still tries 2 events of this order");
    assert_int_equal(confirm(), -1);
    assert_int_equal(lines_beside(0), 0);

    close_and_give_up("A");
    assert_has(preview.text.data, "the tracker is behind");
    assert_int_equal(lines_beside(0), 4);
    assert_string_equal(written.lines.items[1]->status, "shipped");
    assert_null(written.lines.items[1]->cause);
}

static enum refusal_state state_of(const char *id)
{
    return tracked_story(id)->refusals.items[0]->state;
}

TEST(what_a_closing_has_given_up_stays_dismissed_after_a_newer_event_until_it_is_reopened)
{
    struct tracked_event paid = FAILS("A", "paid");

    starts(0);
    close_and_give_up("A");
    ends(paid, ACTION_GIVEN_UP_ERROR);
    assert_int_equal(state_of("A"), REFUSAL_DISMISSED);
    EVENT("A", "refunded");
    assert_null(story_closing(tracked_story("A")));
    assert_int_equal(state_of("A"), REFUSAL_DISMISSED);
    stored_journal_dismiss(&tracked.stored, tracked_story("A")->refusals.items[0], tracked.now_ms,
                           true);
    assert_int_equal(state_of("A"), REFUSAL_REFUSED);
}

TEST(a_closing_that_is_taken_back_before_the_refusal_does_not_dismiss_it)
{
    struct tracked_event paid = FAILS("A", "paid");

    starts(0);
    close_and_give_up("A");
    act(ACTION_UNCLOSED, SELECT_ORDER, "A");
    assert_has(strbuf_text(&preview.text), "will still be given up");
    ends(paid, ACTION_GIVEN_UP_ERROR);
    assert_int_equal(state_of("A"), REFUSAL_REFUSED);
}

TEST(a_plain_give_up_dismisses_nothing)
{
    struct tracked_event paid = FAILS("A", "paid");

    starts(0);
    act(ACTION_GIVEN_UP, SELECT_ORDER, "A");
    ends(paid, ACTION_GIVEN_UP_ERROR);
    assert_int_equal(state_of("A"), REFUSAL_REFUSED);
}

/* ---- the events that a closing cannot list ---- */

/* Returns a time at which an event has waited in Kafka, long after the one in the journal. */
static int64_t refund(const char *metrics)
{
    EVENT("A", "created");
    tracked.now_ms += MINUTES(5);
    starts_with(0, "http", metrics);
    close_and_give_up("A");
    return tracked.now_ms - MINUTES(1);
}

TEST(the_give_up_of_an_order_is_confirmed_when_it_has_its_bounds)
{
    refund(OBEYS_RULES);
    assert_has(preview.text.data, "even a refund");
    answers(0, "\"unbounded\":1", OBEYS_RULES);
    assert_false(tracker_reply_poll(result.reply, 0));
    answers(0, "\"unbounded\":0", OBEYS_RULES);
    assert_has(reply_after(0), "the give-up is confirmed\n");
    assert_lacks(said.data, "warning");
    assert_false(tracker_reply_has_failed(result.reply));
}

TEST(the_give_up_of_an_order_fails_without_an_answer)
{
    refund(OBEYS_RULES);
    assert_has(reply_after(TRACKER_REPLY_SILENCE_MS), "no tracker has confirmed");
    assert_lacks(said.data, "will be given up");
    assert_true(tracker_reply_has_failed(result.reply));
}

TEST(the_reply_says_if_the_order_was_booked_meanwhile_or_kafka_is_silent)
{
    int64_t waited_ms = refund(OBEYS_RULES);

    answers(0, "\"unbounded\":1", OBEYS_RULES);
    EVENT("A", "paid", .record_ms = waited_ms);
    assert_has(reply_after(TRACKER_REPLY_SILENCE_MS), "order A may be booked");
    assert_has(said.data, "Kafka has not reported yet");
}

TEST(with_an_older_tracker_a_closing_claims_nothing_about_kafka)
{
    refund("\"lag\":7");
    assert_null(result.reply);
    assert_false(preview.may_miss_events);
    assert_has(preview.text.data, "the tracker is behind");
    assert_lacks(preview.text.data, "even a refund");
    assert_int_equal(plan_close("A", true), -1);
}

TEST(an_unlisted_event_is_closed_with_its_order_until_that_is_unclosed)
{
    int64_t waited_ms = refund(OBEYS_RULES);

    EVENT("A", "paid", .record_ms = waited_ms, .error = ACTION_UNLISTED_ERROR);
    assert_non_null(story_closing(tracked_story("A")));
    EVENT("A", "refunded");
    assert_null(story_closing(tracked_story("A")));
    assert_int_equal(state_of("A"), REFUSAL_DISMISSED);
    act(ACTION_UNCLOSED, SELECT_ORDER, "A");
    assert_int_equal(result.refusals, 1);
    assert_int_equal(state_of("A"), REFUSAL_REFUSED);
    assert_int_equal(lines_beside(0), 4);
    assert_int_equal(written.lines.items[3]->kind, ACTION_ORDER_RESUMED);
    assert_int_equal(plan_for(ACTION_UNCLOSED, SELECT_ORDER, "A"), -1);
}

TEST(a_refusal_by_the_handler_is_closed_with_the_order_only_within_the_bounds)
{
    int64_t waited_ms = refund(OBEYS_RULES);

    EVENT("A", "paid", .record_ms = waited_ms, .error = "vat is required");
    EVENT("A", "refunded", .record_ms = waited_ms, .error = "vat is required");
    assert_int_equal(tracked_take()->inbox.open, 2);
    bounds_rule("0:1,1,2");
    assert_int_equal(tracked_take()->inbox.open, 1);
    assert_int_equal(state_of("A"), REFUSAL_DISMISSED);
}

TEST(a_refusal_that_the_journal_gets_only_after_the_closing_is_closed_with_the_order)
{
    int64_t refused_ms = refund(OBEYS_RULES);

    bounds_rule("0:2,2,2");
    EVENT("A", "paid", .record_ms = refused_ms, .error = "vat is required");
    assert_int_equal(state_of("A"), REFUSAL_DISMISSED);
    assert_non_null(story_closing(tracked_story("A")));
    EVENT("A", "refunded");
    assert_int_equal(state_of("A"), REFUSAL_DISMISSED);
}

TEST(a_refused_event_beyond_the_bounds_stays_open_whatever_its_time_is)
{
    refund(OBEYS_RULES);
    bounds_rule("0:1,1,1");
    tracked.now_ms += SECONDS(1);
    EVENT("A", "refunded", .record_ms = SHOP_START_MS + SECONDS(2), .error = "vat is required");
    assert_int_equal(state_of("A"), REFUSAL_REFUSED);
}

TEST(an_event_beyond_the_bounds_still_opens_the_order_after_its_redrive)
{
    struct tracked_event refunded;

    refund(OBEYS_RULES);
    bounds_rule("0:1,1,1");
    tracked.now_ms += SECONDS(1);
    refunded = EVENT("A", "refunded", .record_ms = SHOP_START_MS + SECONDS(2), .error = "no vat");
    assert_lacks(tracked_text("A", 0), "closed by hand");
    EVENT("A", "refunded", .first = &refunded);
    assert_has(tracked_text("A", 0), "refunded since");
}

/* ---- several groups ---- */

TEST(each_tracker_that_knows_the_order_gets_the_rule_with_its_own_topic)
{
    start_two_groups("A");
    close_and_give_up("A");
    lines_beside(0);
    assert_string_equal(written.lines.items[0]->topic, "orders");
    lines_beside(1);
    assert_string_equal(written.lines.items[0]->topic, "mails");
}

TEST(the_bounds_of_one_topic_dismiss_nothing_on_another)
{
    start_two_groups("A");
    tracked.now_ms += MINUTES(5);
    close_and_give_up("A");
    bounds_rule("0:1,1,900");
    EVENT("A", "sorry", .topic = "mails", .journal = 1, .record_ms = tracked.now_ms - 1,
          .error = "no address");
    assert_int_equal(state_of("A"), REFUSAL_REFUSED);
}

TEST(a_tracker_that_does_not_know_the_order_gets_no_rule_but_a_warning)
{
    start_two_groups("B");
    close_and_give_up("A");
    assert_int_equal(lines_beside(1), 0);
    assert_has(preview.risks.data, "--service mail --refund A ");
    answers(0, "\"unbounded\":0", OBEYS_RULES);
    assert_has(reply_after(0), "confirmed only by billing\n");
    assert_false(tracker_reply_has_failed(result.reply));
}

TEST(a_give_up_that_reaches_no_tracker_says_so)
{
    EVENT("A", "created", .watched_group = "billing");
    starts_with(0, "watch", ALL_PARTITIONS);
    close_and_give_up("A");
    assert_has(preview.text.data, "warning: nothing is given up");
    assert_false(preview.may_miss_events);
}

TEST(a_group_without_a_dead_letter_topic_keeps_no_other_group_from_giving_up)
{
    start_two_groups("A");
    FAILS("A", "paid");
    starts_with(1, "http", ALL_PARTITIONS ",\"deferred\":{\"records\":0,\"drops\":true}");
    close_and_give_up("A");
    assert_int_equal(result.events, 1);
}

TEST(an_order_at_an_older_tracker_does_not_end_the_wait_for_the_other_orders)
{
    static const char *const ids[] = {"A", "B"};
    LOCAL_ORDER_ACTION a = {.plan = &plan, .store = STORE};

    start_two_groups("B");
    starts(1);
    tracked_take();
    plan = (struct plan){.kind = ACTION_CLOSED, .gives_up = true};
    a.now_ms = tracked.now_ms;
    assert_int_equal(order_action_prepare(&a, (struct selection_values){ids, 2}, &e), 0);
    assert_int_equal(order_action_carry_out(&a, (struct action){.note = "x"}, &result, &e), 0);
    assert_non_null(result.reply);
    answers(0, "\"unbounded\":0", OBEYS_RULES);
    assert_has(reply_after(0), "not all trackers have confirmed");
    assert_false(tracker_reply_has_failed(result.reply));
    assert_int_equal(lines_beside(1), 2);
}

/* ---- making sure ---- */

TEST(an_order_that_no_journal_has_is_given_up_for_the_named_group_and_unclosed_there)
{
    start_two_groups("B");
    assert_int_equal(plan_close("new", true), -1);
    assert_int_equal(ensure("new", NULL), -1);
    assert_int_equal(ensure("new", "male"), -1);
    assert_int_equal(ensure("new", "mail"), 0);
    assert_int_equal(lines_beside(1), 2);
    assert_string_equal(written.lines.items[0]->topic, "mails");

    act(ACTION_UNCLOSED, SELECT_ORDER, "new");
    assert_int_equal(lines_beside(1), 4);
    assert_int_equal(written.lines.items[3]->kind, ACTION_ORDER_RESUMED);
    assert_int_equal(lines_beside(0), 0);
    assert_int_equal(plan_for(ACTION_UNCLOSED, SELECT_ORDER, "new"), -1);
}

TEST(a_repeat_keeps_the_time_and_the_bounds_of_each_group_and_spares_later_events)
{
    int64_t closed_ms;

    start_two_groups("B");
    close_and_give_up("A");
    closed_ms = tracked.now_ms++;
    bounds_rule("0:1,1,2");
    EVENT("A", "cancelled", .error = "vat is required");
    FAILS("A", "refunded");
    EVENT("C", "created", .journal = 2); /* a new tracker of the first group */
    starts_with(2, "http", OBEYS_RULES);

    assert_int_equal(ensure("A", "mail"), 0);
    assert_int_equal(result.events + result.refusals, 0);
    lines_beside(2);
    assert_int_equal(written.newest_ms, closed_ms);
    assert_non_null(written.lines.items[0]->bounds);
    assert_int_equal(lines_beside(1), 2);
    assert_int_equal(written.newest_ms, closed_ms);
    assert_null(written.lines.items[0]->bounds);
    assert_null(story_closing(tracked_story("A")));
}

TEST(the_commands_for_each_group_make_one_closing_of_an_unknown_order)
{
    start_two_groups("B");
    assert_int_equal(ensure("new", "billing"), 0);
    assert_int_equal(ensure("new", "mail"), 0);
    assert_int_equal(preview.other_groups.count, 0);
    EVENT("new", "refunded");
    act(ACTION_UNCLOSED, SELECT_ORDER, "new");
    assert_int_equal(lines_beside(1), 4);
}

TEST(a_watched_group_that_does_not_know_the_order_is_warned_of)
{
    start_two_groups("B");
    starts_with(1, "watch", ALL_PARTITIONS);
    close_and_give_up("A");
    assert_has(strbuf_text(&preview.risks), "nothing is given up at mail");
}

TEST(the_rule_of_another_shop_is_not_repeated)
{
    start_two_groups("B");
    assert_int_equal(ensure("new", "mail"), 0);
    EVENT("new", "created");
    assert_int_equal(ensure("new", NULL), 0);
    lines_beside(0);
    assert_int_equal(written.newest_ms, tracked.now_ms);
    act(ACTION_UNCLOSED, SELECT_ORDER, "new");
    assert_has(strbuf_text(&preview.text), "mail has given up an order");
}

TEST(a_later_action_confirms_no_repeat_that_the_tracker_has_not_read)
{
    refund(OBEYS_RULES);
    assert_int_equal(ensure("A", NULL), 0);
    answers(0, "\"file_bytes\":100", OBEYS_RULES);
    assert_false(tracker_reply_poll(result.reply, 0));
    answers(0, "\"file_bytes\":9000", OBEYS_RULES);
    assert_has(reply_after(0), "the give-up is confirmed\n");
}

TEST(making_sure_fails_unless_each_tracker_confirms)
{
    static const struct {
        const char *counts, *metrics; /* of the second tracker; NULL: it has stopped */
        bool fails;
    } cases[] = {
        {"\"unbounded\":0", OBEYS_RULES, false},
        {"\"unbounded\":1", OBEYS_RULES, true},
        {"\"unbounded\":0", ALL_PARTITIONS, true},
        {"\"unbounded\":0", "\"topic_partitions\":2," OBEYS_RULES, true},
        {NULL, NULL, true},
    };

    start_two_groups("A");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_int_equal(ensure("A", NULL), 0);
        answers(0, "\"unbounded\":0", OBEYS_RULES);
        if (cases[i].counts)
            answers(1, cases[i].counts, cases[i].metrics);
        else
            logs(1, "tracker.stopped", "");
        reply_after(TRACKER_REPLY_SILENCE_MS);
        assert_int_equal(tracker_reply_has_failed(result.reply), cases[i].fails);
        assert_int_equal(strstr(said.data, "is confirmed") == NULL, cases[i].fails);
    }
}

/* ---- too late ---- */

/* C is booked while the command plans. The tracker then says that it is too late for some order. */
static const char *refund_three(const char *names)
{
    static const char *const ids[] = {"A", "B", "C", "A"};
    LOCAL_ORDER_ACTION a = {.plan = &plan, .store = STORE};
    LOCAL_STRBUF counts = {0};
    char now[RFC3339_SIZE];

    for (size_t i = 0; i < 3; i++)
        EVENT(ids[i], "created");
    starts_with(0, "http", OBEYS_RULES);
    tracked_take();
    plan = (struct plan){.kind = ACTION_CLOSED, .gives_up = true};
    rfc3339_format(a.now_ms = tracked.now_ms, now);
    assert_int_equal(order_action_prepare(&a, (struct selection_values){ids, 4}, &e), 0);
    EVENT("C", "paid", .record_ms = a.now_ms - 1);
    assert_int_equal(order_action_carry_out(&a, (struct action){.note = "x"}, &result, &e), 0);
    assert_int_equal(lines_beside(0), 6);
    assert_int_equal(written.lines.items[2]->kind, ACTION_ORDER_GIVEN_UP);
    strbuf_addf(&counts, "\"too_late_for\":\"%s\"%s", now, names);
    answers(0, counts.data, OBEYS_RULES);
    return reply_after(0);
}

TEST(one_command_writes_all_rules_first_and_warns_of_just_the_orders_concerned)
{
    refund_three(format_text(",\"too_late\":[%u]", order_rules_hash("A")).text);
    assert_has(said.data, "order A may be booked");
    assert_lacks(said.data, "order B");
    assert_has(said.data, "order C may be booked");
}

TEST(a_tracker_that_names_no_order_causes_a_warning_of_all)
{
    assert_has(refund_three(""), "order B may be booked");
}

TEST(a_refusal_that_may_be_booked_is_not_dismissed_without_a_word)
{
    EVENT("A", "paid", .error = "no answer" BOOKED_NO_LAST_ANSWER);
    refund(OBEYS_RULES);
    assert_has(preview.risks.data, "order A had no answer");
}

TEST(the_story_and_the_inbox_name_an_earlier_event_that_was_processed_after_the_give_up)
{
    int64_t waited_ms = refund(OBEYS_RULES);

    bounds_rule("0:1,1,2");
    EVENT("A", "paid", .record_ms = waited_ms);
    EVENT("A", "refunded", .record_ms = waited_ms);
    assert_has(tracked_text("A", 0), "too late for paid");
    assert_lacks(tracked_text("A", 0), "too late for created");
    assert_lacks(tracked_text("A", 0), "too late for refunded");
    assert_string_equal(tracked_take()->inbox.late_bookings.items[0].status, "paid");
    act(ACTION_UNCLOSED, SELECT_ORDER, "A");
    assert_int_equal(tracked_take()->inbox.late_bookings.count, 0);
}

TEST(a_line_that_a_new_watcher_writes_again_is_no_late_booking)
{
    refund(OBEYS_RULES);
    bounds_rule("0:2,2,2");
    EVENT("A", "checked", .record_ms = SHOP_START_MS, .watched_group = "billing");
    assert_int_equal(tracked_take()->inbox.late_bookings.count, 0);
}

/* A watcher that was stopped takes the bounds only when the event has been finished. */
TEST(a_watcher_names_a_retrying_event_that_was_processed_before_the_rule_had_bounds)
{
    struct tracked_event paid = FAILS("A", "paid");

    refund(OBEYS_RULES);
    bounds_rule("0:2,2,2");
    paid.watched_group = "billing";
    ends(paid, NULL);
    assert_has(tracked_text("A", 0), "too late for paid");
    assert_int_equal(tracked_take()->inbox.late_bookings.count, 1);
}

/* ---- what version 0.13.0 has damaged ---- */

static void refund_with_topic(const char *id, const char *topic)
{
    struct tracked_event paid = FAILS(id, "paid");
    struct action a = {.at_ms = tracked.now_ms, .id = id, .topic = topic, .group = "billing"};
    char place[DISMISSAL_PLACE_SIZE];

    dismissal_place(place, "orders", 0, paid.offset);
    a.kind = ACTION_ORDER_GIVEN_UP;
    stored_journal_act(&tracked.stored, a);
    a.kind = ACTION_CLOSED;
    stored_journal_act(&tracked.stored, a);
    a.kind = ACTION_GIVEN_UP;
    a.record = place;
    stored_journal_act(&tracked.stored, a);
    ends(paid, ACTION_GIVEN_UP_ERROR);
}

static const char *lost_rules(void)
{
    tracked_take();
    assert_int_equal(store_status(STORE)->actions.kind, ERR_NONE);
    strbuf_reset(&said);
    refund_advice_warn_of_lost(&store_status(STORE)->lost_rules, NULL, "", &said);
    return strbuf_text(&said);
}

TEST(a_rule_without_its_topic_blocks_nothing_and_is_named_until_it_is_given_again)
{
    static const char *const topics[] = {NULL, "\2", "closed by hand", "paid"};

    refund_with_topic("sound", "orders");
    starts_with(0, "http", OBEYS_RULES);
    for (size_t i = 0; i < sizeof(topics) / sizeof(*topics); i++) {
        const char id[] = {(char)('A' + i), '\0'};

        refund_with_topic(id, topics[i]);
        assert_has(lost_rules(), format_text("order %s may be booked", id).text);
        assert_int_equal(tracked_take()->inbox.open, 0);
        assert_int_equal(ensure(id, NULL), 0);
        assert_string_equal(lost_rules(), "");
    }
}

TEST(an_unclosing_ends_the_warning_of_a_lost_rule)
{
    refund_with_topic("A", "\2");
    starts(0);
    act(ACTION_UNCLOSED, SELECT_ORDER, "A");
    assert_string_equal(lost_rules(), "");
}

TEST(a_rule_without_its_order_stays_an_error)
{
    EVENT("A", "paid");
    stored_journal_act(&tracked.stored,
                       (struct action){.kind = ACTION_ORDER_GIVEN_UP, .group = "billing"});
    tracked_take();
    assert_has(store_status(STORE)->actions.text, "1 line is no action");
}
