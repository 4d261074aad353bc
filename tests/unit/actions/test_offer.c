#include "actions/offer.h"

#include <string.h>

#include "monitor/health/alarm.h"
#include "monitor/health/rules/dlq.h"
#include "monitor/report/refused_list.h"
#include "support/test.h"
#include "support/tracked_shop.h"
#include "support/usual_settings.h"

EACH_TEST(tracked_begin, tracked_end)

#define NO_RATE  .error = "no rate"
#define NOT_PAID .error = "not paid"

/* The entries of one cause, as `monitor refused --by-cause --cause` prints them. */
static const char *entry(const char *cause, bool as_json)
{
    const struct selection selection = {.values[SELECT_CAUSE] = SELECTION_OF(cause)};
    LOCAL_INBOX_PART part = {0};
    const struct inbox *box = inbox_select(&tracked_take()->inbox, &selection, &part);

    refused_list_causes(box, NULL, true, tracked_utc, as_json, &tracked.answer);
    return tracked.answer.data;
}

static void refuse_three_more_times(const struct tracked_event *first)
{
    for (int i = 0; i < 3; i++)
        EVENT(first->id, first->status, .error = first->error, .first = first);
}

/* ---- the entry ---- */

TEST(an_entry_names_the_earlier_refusals_of_its_orders_at_its_service)
{
    EVENT("A", "paid", NO_RATE);
    EVENT("B", "paid", NO_RATE);
    EVENT("C", "paid", NO_RATE);
    EVENT("A", "created", .error = "no address", .journal = 1);
    EVENT("A", "shipped", NOT_PAID);
    EVENT("B", "shipped", NOT_PAID);
    EVENT("B", "delivered", .error = "not shipped");
    assert_has(entry("not paid", false),
               "' --with-earlier\n"
               "                this first sends 2 earlier refusals of the same orders:\n"
               "                    2 such as B paid: no rate\n"
               "    dismiss     monitor --dismiss --service billing --cause 'not paid' "
               "--exact-cause 'not paid'\n");
    assert_lacks(entry("no rate", false), "earlier refusal");
    assert_lacks(entry("not paid", true), "earlier refusal");
}

TEST(a_record_that_is_refused_again_keeps_its_turn)
{
    struct tracked_event paid = EVENT("A", "paid", NO_RATE);

    EVENT("A", "shipped", NOT_PAID);
    EVENT("A", "paid", NO_RATE, .first = &paid);
    assert_has(entry("not paid", false), "A paid: no rate");
    assert_lacks(entry("no rate", false), "earlier refusal");
}

TEST(between_partitions_the_time_of_the_record_decides)
{
    EVENT("A", "shipped", NOT_PAID, .record_ms = AGO(1000));
    EVENT("A", "paid", NO_RATE, .record_ms = AGO(5000), .partition = 1);
    assert_has(entry("not paid", false), "A paid: no rate");
}

TEST(an_entry_says_if_an_earlier_refusal_cannot_be_sent)
{
    struct tracked_event paid = EVENT("A", "paid", NO_RATE);

    EVENT("A", "shipped", NOT_PAID);
    refuse_three_more_times(&paid);
    assert_has(entry("not paid", false),
               "this redrive holds back 1 event, because it cannot send an earlier refusal:\n"
               "                    A paid: no rate\n");
    assert_lacks(entry("not paid", false), "first sends");
}

TEST(an_earlier_refusal_that_the_service_has_passed_needs_a_decision)
{
    EVENT("A", "created", .error = "no address");
    EVENT("A", "paid");
    EVENT("A", "shipped", .error = "no parcel");
    assert_has(entry("no parcel", false),
               "needs --skip-outdated or --send outdated for 1 earlier refusal of the same "
               "order:\n                    A created: no address\n");
    assert_lacks(entry("no parcel", false), "holds back");
}

/* ---- the alarm ---- */

static struct alarm dlq_alarm_of(const char *cause)
{
    struct flow_summary *d = flow_summary_new(1, 1);
    struct figures f = {.flow = d, .settings = &usual_settings, .inbox = &tracked_take()->inbox};
    struct problem p = problem_alarm(DLQ_REFUSED, LEVEL_WARN, 0);
    struct alarm found;

    f.now_ms = tracked.now_ms;
    for (p.cause = f.inbox->causes; strcmp(p.cause->cause, cause) != 0;)
        p.cause++;
    p.count = p.cause->orders;
    found = alarm_of(&f, HEALTH_DLQ, &p);
    flow_summary_free(d);
    return found;
}

static void assert_offers_nothing(const char *cause)
{
    const struct alarm found = dlq_alarm_of(cause);

    assert_lacks(found.text, "--redrive");
    assert_string_equal(found.chat_redrive, "");
}

TEST(an_alarm_about_outdated_events_says_so_instead_of_a_command)
{
    struct alarm found;

    EVENT("A", "paid", NO_RATE);
    EVENT("A", "cancelled");
    assert_offers_nothing("no rate");
    found = dlq_alarm_of("no rate");
    assert_has(found.remedy, "are outdated: their orders have moved on; monitor refused");
    assert_has(found.chat.remedy, "the events with this cause are outdated");

    EVENT("B", "paid", NO_RATE);
    found = dlq_alarm_of("no rate");
    assert_has(found.remedy, "--with-earlier sends them again");
}

TEST(an_event_that_was_given_up_is_outdated_once_those_behind_it_succeed)
{
    struct tracked_event paid = EVENT("A", "paid", NO_RATE, .until_ms = SHOP_START_MS + HOURS(1));

    tracked.now_ms += HOURS(1);
    paid.until_ms = 0;
    paid.is_late = true;
    tracked_write(&paid);
    EVENT("A", "shipped");
    assert_offers_nothing("no rate");
}

TEST(an_alarm_offers_no_command_for_what_a_redrive_would_not_send)
{
    struct tracked_event paid = EVENT("A", "paid", NO_RATE);
    struct alarm found;

    EVENT("A", "shipped", NOT_PAID);
    refuse_three_more_times(&paid);
    assert_offers_nothing("no rate");
    assert_offers_nothing("not paid");
    found = dlq_alarm_of("no rate");
    assert_lacks(found.text, "outdated");
    assert_has(entry("no rate", false),
               "leaves out 1 that reached the replay limit; add --max-replays 4");
}
