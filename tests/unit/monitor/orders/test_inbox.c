#include "monitor/orders/inbox.h"

#include <string.h>

#include "monitor/health/refusal_alarm.h"
#include "monitor/report/refused_list.h"
#include "support/test.h"
#include "support/traced_shop.h"
#include "support/usual_settings.h"

static struct inbox *box;
static struct strbuf answer;
static int64_t now_ms;
static int64_t next_offset;

static int set_up(void **state)
{
    box = inbox_new();
    now_ms = SHOP_START_MS;
    next_offset = 0;
    return shop_begin(state);
}

static int tear_down(void **state)
{
    inbox_free(box);
    strbuf_release(&answer);
    return shop_end(state);
}

EACH_TEST(set_up, tear_down)

struct event {
    const char *id, *status;
    const char *error; /* NULL: it is processed */
    const char *total;
    const char *assumed;
    int journal;
    int64_t record_ms;         /* default: now */
    int64_t offset;            /* set by add */
    const struct event *first; /* it is a redrive of this one */
};

#define ADD(...) add((struct event){.id = __VA_ARGS__})

/* Writes the line with the real writer, a second after the one before. */
static struct event add(struct event e)
{
    const struct order_facts order = {.kind = ORDER_JSON,
                                      .is_decoded = e.id != NULL,
                                      .id = e.id,
                                      .status = e.status,
                                      .total = e.total,
                                      .currency = e.total ? "EUR" : NULL};
    LOCAL_STRBUF text = {0};
    struct journal_line line;

    now_ms += 1000;
    e.offset = next_offset++;
    e.record_ms = e.record_ms ? e.record_ms : now_ms;
    journal_line_write(
        &(struct record_line){
            .timestamp_ms = now_ms,
            .message = {.topic = "orders", .offset = e.offset, .timestamp_ms = e.record_ms},
            .order = &order,
            .error = e.error,
            .assumed = e.assumed,
            .first_timestamp_ms = e.first ? e.first->record_ms : 0,
            .first_offset = e.first ? e.first->offset : 0,
            .outcome = e.error ? RECORD_DEAD_LETTERED : RECORD_PROCESSED,
            .reason = e.error ? RECORD_PROCESS : RECORD_REASON_NONE,
            .dlq_topic = e.error ? "orders-dlq" : NULL,
            .dlq_offset = e.offset},
        &text);
    assert_int_equal(journal_line_parse(&line, text.data, text.len - 1), 0);
    refused_add(inbox_lines(box), &line, e.journal);
    return e;
}

static const struct inbox_summary *take(void)
{
    return inbox_take(box, NULL, NULL, now_ms);
}

static int utc(int64_t ms)
{
    (void)ms;
    return 0;
}

static const char *causes(void)
{
    strbuf_reset(&answer);
    refused_list_causes(take(), utc, false, &answer);
    return answer.data;
}

static void dismiss(struct inbox *in, const struct refusal *r, bool is_taken_back)
{
    LOCAL_STRBUF line = {0};

    dismissal_write(&(struct dismissal){.at_ms = ++now_ms,
                                        .is_taken_back = is_taken_back,
                                        .by = "anna",
                                        .dead_letter = r->latest->dead_letter,
                                        .failed_ms = r->refused_ms},
                    &line);
    assert_int_equal(dismissals_add(inbox_dismissals(in), line.data, line.len), 0);
}

/* ---- a tracker ---- */

TEST(each_cause_has_its_own_count_and_value_and_the_newest_comes_first)
{
    refused_name_group(inbox_lines(box), 0, "billing");
    ADD("SO-1", "paid", "address of SO-1 has no postal code", "10.50");
    ADD("SO-1", "shipped", "address of SO-1 has no postal code", "10.50");
    ADD("SO-2", "paid", "address of SO-2 has no postal code", "2");
    ADD("SO-3", "paid", "SO-3: unknown product LAMP-9");
    ADD("SO-4", "paid", "SO-4: unknown product LAMP-9");
    assert_string_equal(
        causes(),
        "2 open at billing: #: unknown product LAMP-9\n"
        "    refused     first 2026-11-22 10:00, latest 2026-11-22 10:00\n"
        "    example     SO-4 paid: SO-4: unknown product LAMP-9\n"
        "    send again  producer --redrive --cause '#: unknown product LAMP-9' --skip-outdated\n"
        "    dismiss     monitor --dismiss --cause '#: unknown product LAMP-9'\n\n"
        "3 open at billing: address of # has no postal code\n"
        "    value       12.50 EUR\n"
        "    refused     first 2026-11-22 10:00, latest 2026-11-22 10:00\n"
        "    example     SO-2 paid: address of SO-2 has no postal code\n"
        "    send again  producer --redrive --cause 'address of # has no postal code' "
        "--skip-outdated\n"
        "    dismiss     monitor --dismiss --cause 'address of # has no postal code'\n\n"
        "In a cause, # stands for a value that varies.\n"
        "5 refusals are open, with 2 causes\n");
    assert_string_equal(inbox_find_order(take(), "SO-1")->status, "shipped");
    assert_null(inbox_find_order(take(), "SO-9"));
}

TEST(a_number_sign_in_the_error_itself_needs_no_legend)
{
    ADD("A", "paid", "item #7 is unknown");
    assert_lacks(causes(), "stands for");
}

TEST(the_numbers_in_an_alarm_add_up_to_the_open_refusals)
{
    struct activity *d = activity_new(1, 1);
    struct figures f = {.activity = d, .settings = &usual_settings};
    struct health_finding found;

    ADD("A", "paid", "no stock");
    ADD("B", "paid", "B1 has no postcode");
    ADD("B", "packed", "B1 has no postcode");
    ADD("C", "paid", "C2 has no postcode");
    f.inbox = take();
    f.now_ms = now_ms;
    found = refusal_alarm(&f, f.inbox->causes, LEVEL_WARN, false);
    assert_string_equal(found.what, "2 orders (3 events) have been refused");
    assert_has(found.cause, "# has no postcode (# stands for a value that varies); 1 more refusal "
                            "is open with another cause");
    activity_free(d);
}

TEST(a_command_keeps_the_text_of_a_handler_as_text)
{
    inbox_add_option(box, "-c", "my shop.yaml");
    ADD("A", "paid", "-it's $(gone)\x1b");
    assert_has(causes(),
               "producer -c 'my shop.yaml' --redrive --cause='-it'\\''s $(gone)?' --skip");
}

TEST(commands_have_the_folder_of_a_checkout_but_not_that_of_an_installed_monitor)
{
    ADD("A", "paid", "no stock");
    inbox_set_invocation(box, "./bin/monitor");
    assert_has(causes(), "send again  ./bin/producer --redrive ");
    assert_has(causes(), "dismiss     ./bin/monitor --dismiss ");
    inbox_set_invocation(box, "my shop/bin/monitor");
    assert_has(causes(), "send again  'my shop/bin/'producer --redrive ");
    inbox_set_invocation(box, "/usr/bin/monitor");
    assert_has(causes(), "send again  producer --redrive ");
    inbox_set_invocation(box, "monitor");
    assert_has(causes(), "send again  producer --redrive ");
}

TEST(records_without_an_id_that_fail_again_are_counted_once)
{
    struct event junk[6];

    for (int i = 0; i < 6; i++) /* all were sent in the same millisecond */
        junk[i] = ADD(NULL, .error = "no JSON", .record_ms = SHOP_START_MS);
    for (int i = 0; i < 6; i++)
        ADD(NULL, .error = "no JSON", .first = &junk[i]);
    assert_int_equal(take()->open, 6);
    ADD("A", "paid", .first = &junk[2]); /* the settings were corrected */
    assert_int_equal(take()->open, 5);
}

TEST(only_the_same_status_in_the_same_group_closes_a_refusal)
{
    refused_name_group(inbox_lines(box), 0, "billing");
    refused_name_group(inbox_lines(box), 1, "mail");
    refused_name_group(inbox_lines(box), 2, "billing");
    ADD("A", "paid", "no stock");
    ADD("A", "paid", .journal = 1);
    ADD("A", "shipped");
    assert_int_equal(take()->open, 1);
    ADD("A", "paid", .journal = 2);
    assert_int_equal(take()->open, 0);
}

TEST(an_event_is_outdated_by_a_later_one_but_not_by_an_earlier_one_that_is_sent_again)
{
    struct event created = ADD("A", "created", "no stock");

    ADD("A", "paid", "no stock");
    ADD("A", "created", .first = &created);
    assert_int_equal(take()->causes[0].refusals[0]->outdated_ms, 0);
    ADD("A", "cancelled");
    assert_int_equal(take()->causes[0].refusals[0]->outdated_ms, now_ms);
}

TEST(a_success_that_is_only_assumed_closes_no_refusal)
{
    struct event first = ADD("A", "paid", "no stock");

    ADD("B", "paid", "no stock");
    ADD("A", "paid", .first = &first, .assumed = "status 409");
    ADD("B", "paid", .assumed = "status 409");
    assert_int_equal(take()->open, 2);
    refused_list(take(), 0, utc, false, &answer);
    assert_has(answer.data,
               "no stock  STILL OPEN: the success at 2026-11-22 10:00 is only assumed");
    ADD("B", "paid");
    dismiss(box, inbox_find_order(take(), "A"), false);
    assert_string_equal(causes(), "No refusal is open; 1 dismissed\n");
}

TEST(a_success_that_is_only_assumed_makes_no_event_outdated)
{
    ADD("A", "paid", "no stock");
    ADD("A", "packed", .assumed = "status 409");
    assert_int_equal(take()->causes[0].refusals[0]->outdated_ms, 0);
    ADD("A", "shipped");
    assert_int_equal(take()->causes[0].refusals[0]->outdated_ms, now_ms);
}

TEST(a_dismissal_holds_until_it_is_taken_back_or_the_record_fails_again)
{
    struct event first = ADD("A", "paid", "no stock");

    dismiss(box, take()->refusals[0], false);
    assert_string_equal(causes(), "No refusal is open; 1 dismissed\n");
    dismiss(box, take()->refusals[0], true);
    assert_int_equal(take()->open, 1);
    dismiss(box, take()->refusals[0], false);
    assert_int_equal(take()->open, 0);
    ADD("A", "paid", "no stock", .first = &first);
    assert_int_equal(take()->open, 1);
    assert_int_equal(take()->dismissed, 0);
}

TEST(without_room_the_closed_refusals_go_first)
{
    refused_limit(inbox_lines(box), 16);
    ADD("old", "paid", "no stock");
    for (char id[] = "a"; *id <= 'z'; ++*id) {
        ADD(id, "paid", "no stock");
        ADD(id, "paid");
    }
    assert_non_null(inbox_find_order(take(), "old"));
    assert_false(take()->is_cut);
    for (int i = 0; i < 20; i++)
        ADD(NULL, .error = "no JSON");
    assert_true(take()->is_cut);
    assert_in_range(take()->open, 14, 16);
}

/* ---- a trace ---- */

static struct shop_record refuse(struct shop_record r)
{
    shop.now_ms += 1000;
    DEAD_LETTER("orders-dlt", r, .topic = NAMED, .group = "stock", .error = "no stock");
    shop.now_ms += 1000;
    GROUP("stock", 1, "orders", AT_END);
    return r;
}

static void take_all(const char *group)
{
    shop.now_ms += 1000;
    GROUP(group, 1, "orders", AT_END);
}

TEST(a_traced_refusal_is_open_until_its_service_has_taken_the_record_again)
{
    refuse(RECORD("orders", "1"));
    RECORD("orders", "1");
    take_all("mail");
    assert_int_equal(shop_take()->inbox->open, 1);
    assert_has(shop_refusals(false), "NOT TAKEN YET");
    take_all("stock");
    assert_int_equal(shop_take()->inbox->open, 0);
}

TEST(a_traced_record_that_fails_again_is_one_refusal)
{
    refuse(RECORD("orders", "1"));
    refuse(RECORD("orders", "1"));
    assert_int_equal(shop_take()->inbox->refusal_count, 1);
    assert_int_equal(shop_take()->inbox->open, 1);
    assert_int_equal(shop_take()->inbox->oldest_ms, SHOP_START_MS + 1000);
}

TEST(a_later_traced_event_closes_with_the_same_status_and_outdates_with_another)
{
    refuse(RECORD("orders", "1", "paid"));
    refuse(RECORD("orders", "2", "paid"));
    RECORD("orders", "1", "paid", "corrected");
    RECORD("orders", "2", "cancelled");
    take_all("mail");
    assert_int_equal(shop_take()->inbox->open, 2);
    assert_int_equal(inbox_find_order(shop_take()->inbox, "2")->outdated_ms, 0);
    take_all("stock");
    assert_int_equal(shop_take()->inbox->open, 1);
    assert_int_not_equal(inbox_find_order(shop_take()->inbox, "2")->outdated_ms, 0);
}

TEST(an_earlier_traced_event_that_is_sent_again_outdates_nothing)
{
    refuse(RECORD("orders", "1", "created"));
    refuse(RECORD("orders", "1", "paid"));
    RECORD("orders", "1", "created");
    take_all("stock");
    assert_int_equal(shop_take()->inbox->open, 1);
    assert_int_equal(inbox_find_order(shop_take()->inbox, "1")->outdated_ms, 0);
}

TEST(a_dismissed_refusal_raises_no_alarm_in_a_trace)
{
    refuse(RECORD("orders", "1"));
    assert_has(shop_check(), "1 record has been refused by stock");
    dismiss(shop.activity->inbox, shop_take()->inbox->refusals[0], false);
    assert_lacks(shop_check(), "been refused");
    assert_has(shop_refusals(false), "by anna");
}
