#include "history/summary/inbox.h"

#include "actions/inbox_commands.h"
#include "monitor/health/alarm.h"
#include "monitor/health/rules/dlq.h"
#include "monitor/report/refused_list.h"
#include "monitor/health/deferred_orders.h"
#include "record/letters/booked.h"
#include "support/test.h"
#include "support/tracked_shop.h"
#include "support/usual_settings.h"

EACH_TEST(tracked_begin, tracked_end)

static struct inbox *box(void)
{
    return &store_answers(tracked.stored.store)->inbox;
}

static const char *causes(void)
{
    refused_list_causes(&tracked_take()->inbox, NULL, true, tracked_utc, false, &tracked.answer);
    return tracked.answer.data;
}

/* The clocks are set back ten seconds after the start. */
static int offset_at(int64_t ms)
{
    return ms < SHOP_START_MS + SECONDS(10) ? 3600 : 0;
}

static const char *list(bool as_json)
{
    refused_list(&tracked_take()->inbox, 0, offset_at, as_json, &tracked.answer);
    return tracked.answer.data;
}

/* ---- by cause ---- */

TEST(five_causes_that_differ_in_a_quoted_value_are_one_entry_for_people_only)
{
    EVENT("SO-1", "paid", .error = "no zone for `Lyon`");
    EVENT("SO-2", "paid", .error = "no zone for `Bonn`");
    EVENT("SO-3", "paid", .error = "no zone for `Gent`");
    EVENT("SO-4", "paid", .error = "no zone for `Graz`");
    EVENT("SO-5", "paid", .error = "no zone for `Graz`");
    EVENT("SO-6", "paid", .error = "no zone for `Cork`", .journal = 1);
    assert_int_equal(tracked_take()->inbox.entry_count, 5);
    EVENT("SO-7", "paid", .error = "no zone for `Pisa`");
    assert_has(causes(), "6 open at billing: no zone for `#` (similar causes)\n");
    assert_has(causes(), "--dismiss --service billing --exact-cause 'no zone for `Pisa`' "
                         "--exact-cause 'no zone for `Graz`' --exact-cause 'no zone for `Gent`' "
                         "--exact-cause 'no zone for `Bonn`' --exact-cause 'no zone for `Lyon`'\n");
    assert_has(causes(), "1 open at mail: no zone for `Cork`\n");
    assert_int_equal(box()->cause_count, 6);
    assert_string_equal(box()->causes[0].cause, "no zone for `Pisa`");
}

static void answer_without_bodies(void)
{
    EVENT("A", "paid", .error = "answered 422");
    EVENT("B", "paid", .error = "answered 500");
    EVENT("C", "paid", .error = "answered 404");
    EVENT("D", "paid", .error = "answered 500");
}

TEST(each_http_status_of_a_cause_is_an_entry)
{
    answer_without_bodies();
    assert_has(causes(), "2 open at billing: answered 500\n");
    assert_has(causes(), "--redrive --exact-cause 'answered #' --response 500 --with");
    assert_has(causes(), "--dismiss --exact-cause 'answered #' --response 422\n");
    assert_has(causes(), "4 refusals are open, with 3 causes\n");
    refused_list_causes(&tracked_take()->inbox, NULL, true, tracked_utc, true, &tracked.answer);
    assert_has(tracked.answer.data, "\"key\":\"answered #\",\"response\":\"answered 422\",");
    assert_has(tracked.answer.data, "--dismiss --exact-cause 'answered #' --response 500\"");
}

TEST(two_statuses_with_one_body_are_two_entries_whose_titles_say_so)
{
    const int64_t until_ms = tracked.now_ms + HOURS(6);

    EVENT("A", "paid", .error = "answered 422: {\"error\": \"no\"}", .summary = "no");
    EVENT("B", "paid", .error = "answered 500: {\"error\": \"no\"}", .summary = "no");
    EVENT("C", "paid", .error = "answered 502: busy", .summary = "busy", .until_ms = until_ms);
    EVENT("D", "paid", .error = "answered 503: busy", .summary = "busy", .until_ms = until_ms);
    assert_has(causes(), "1 open at billing: answered 422: no\n");
    assert_has(causes(), "--dismiss --summary no --response 500\n");
    assert_has(causes(), "1 retrying: answered 502: busy\n");
    assert_has(causes(), "--give-up --summary busy --response 503\n");
}

TEST(a_cause_without_a_status_takes_none_that_has_one)
{
    const int64_t until_ms = tracked.now_ms + HOURS(6);
    const struct selection none = {.values[SELECT_RESPONSE] = SELECTION_OF("none")};
    const struct list_spec spec = {.retrying = "busy", .response = {"none"}, .needs_sums = true};
    LOCAL_INBOX_PART part = {0};
    const struct answers *answers;
    struct order_list list;

    EVENT("A", "paid", .error = "no");
    EVENT("B", "paid", .error = "answered 500: {\"error\": \"no\"}", .summary = "no");
    EVENT("C", "paid", .error = "busy", .until_ms = until_ms);
    EVENT("D", "paid", .error = "answered 503: busy", .summary = "busy", .until_ms = until_ms);
    assert_has(causes(), "1 open at billing: no\n");
    assert_has(causes(), "--dismiss --summary no --response none\n");
    assert_has(causes(), "--give-up --summary busy --response none\n");
    answers = tracked_take();
    assert_int_equal(inbox_select(&answers->inbox, &none, &part)->open, 1);
    answers->list(answers->self, &spec, &list);
    assert_int_equal(list.count, 1);
    order_list_release(&list);
}

TEST(a_status_counts_anywhere_in_the_first_clause)
{
    EVENT("A", "paid", .error = "the token server answered 401");
    EVENT("B", "paid", .error = "the token server answered 503");
    EVENT("C", "paid", .error = "no stock: the depot answered 404");
    EVENT("D", "paid", .error = "no stock: the depot answered 410");
    assert_has(causes(), "--dismiss --exact-cause 'the token server answered #' --response 401\n");
    assert_has(causes(), "4 refusals are open, with 3 causes\n");
}

/* The command may be run after another status has come. */
TEST(the_command_for_the_only_http_status_names_it_too)
{
    EVENT("A", "paid", .error = "given up by hand: answered 500",
          .summary = "given up by hand: answered 500");
    assert_has(causes(), "1 open at billing: given up by hand: answered 500\n");
    assert_has(causes(), "--summary 'given up by hand: answered #' --response 500\n");
}

static const char *causes_with(const char *text)
{
    const struct selection selection = {.values[SELECT_CAUSE] = SELECTION_OF(text)};
    LOCAL_INBOX_PART part = {0};

    refused_list_causes(inbox_select(&tracked_take()->inbox, &selection, &part), NULL, true,
                        tracked_utc, false, &tracked.answer);
    return tracked.answer.data;
}

TEST(the_command_of_an_entry_keeps_the_readers_text)
{
    answer_without_bodies();
    EVENT("E", "paid", .error = "answered 422: no product LAMP-9");
    EVENT("F", "paid", .error = "answered 422: no product VASE-2");
    assert_has(causes_with("answered"),
               "--dismiss --cause answered --exact-cause 'answered #' --response 404");
    assert_has(causes_with("LAMP-9"), "--dismiss --cause LAMP-9 --exact-cause");
}

TEST(each_http_status_of_retrying_orders_is_an_entry)
{
    const struct list_spec spec = {
        .retrying = "answered #", .response = {"503"}, .needs_sums = true};
    const struct answers *answers;
    struct order_list list;

    EVENT("A", "paid", .error = "answered 500", .until_ms = SHOP_START_MS + HOURS(1));
    EVENT("B", "paid", .error = "answered 503", .until_ms = SHOP_START_MS + HOURS(1));
    EVENT("C", "paid", .error = "answered 500", .until_ms = SHOP_START_MS + HOURS(1));
    assert_has(causes(), "2 retrying: answered 500\n");
    assert_has(causes(), "--give-up --summary 'answered #' --response 503\n");
    answers = tracked_take();
    answers->list(answers->self, &spec, &list);
    assert_int_equal(list.count, 1);
    order_list_release(&list);
}

TEST(each_cause_has_its_own_count_and_value_and_the_newest_comes_first)
{
    EVENT("SO-1", "paid", .error = "address of SO-1 has no postal code", .total = "10.50");
    EVENT("SO-1", "shipped", .error = "address of SO-1 has no postal code", .total = "10.50");
    EVENT("SO-2", "paid", .error = "address of SO-2 has no postal code", .total = "2");
    EVENT("SO-3", "paid", .error = "SO-3: unknown product LAMP-9");
    EVENT("SO-4", "paid", .error = "SO-4: unknown product LAMP-9");
    assert_string_equal(
        causes(),
        "2 open at billing: #: unknown product LAMP-9\n"
        "    refused     first 2026-11-22 10:00, latest 2026-11-22 10:00\n"
        "    example     SO-4 paid: SO-4: unknown product LAMP-9\n"
        "    send again  producer --redrive --exact-cause '#: unknown product #' "
        "--with-earlier\n"
        "    dismiss     monitor --dismiss --exact-cause '#: unknown product #'\n\n"
        "3 open at billing: address of # has no postal code\n"
        "    value       12.50 EUR\n"
        "    refused     first 2026-11-22 10:00, latest 2026-11-22 10:00\n"
        "    example     SO-2 paid: address of SO-2 has no postal code\n"
        "    send again  producer --redrive --exact-cause 'address of # has no postal code' "
        "--with-earlier\n"
        "    dismiss     monitor --dismiss --exact-cause 'address of # has no postal code'\n\n"
        "In a cause, # stands for a value that varies.\n"
        "5 refusals are open, with 2 causes\n");
}

TEST(the_dismissal_of_a_dropped_record_names_its_service_if_another_has_refused_it_too)
{
    struct tracked_event e = EVENT("A", "paid", .error = "no stock", .is_dropped = true);

    assert_has(tracked_text("A", 0), "--dismiss --refusal 'orders/0 @0'\n");
    e.journal = 1;
    tracked_write(&e);
    assert_has(tracked_text("A", 0), "--dismiss --service mail --refusal 'orders/0 @0'\n");
}

TEST(the_command_of_retrying_orders_does_not_take_its_key_for_the_error_of_others)
{
    const int64_t until_ms = tracked.now_ms + HOURS(6);

    EVENT("A", "paid", .error = "invalid", .summary = "line2: is empty", .until_ms = until_ms);
    EVENT("B", "paid", .error = "line2: is empty", .until_ms = until_ms);
    assert_has(causes(), "--give-up --summary 'line2: is empty'");
    assert_has(causes(), "--give-up --summary '#: is empty'");
}

TEST(a_number_sign_in_the_error_itself_needs_no_legend)
{
    EVENT("A", "paid", .error = "item #7 is unknown");
    assert_lacks(causes(), "stands for");
}

static struct alarm alarm_of_newest_cause(const struct figures *f)
{
    struct problem p = problem_alarm(DLQ_REFUSED, LEVEL_WARN, 0);

    p.cause = f->inbox->causes;
    p.count = p.cause->orders;
    return alarm_of(f, HEALTH_DLQ, &p);
}

TEST(the_numbers_in_an_alarm_add_up_to_the_open_refusals)
{
    struct flow_summary *d = flow_summary_new(1, 1);
    struct figures f = {.flow = d, .settings = &usual_settings};
    struct alarm found;

    EVENT("A", "paid", .error = "no stock");
    EVENT("B", "paid", .error = "B1 has no postcode");
    EVENT("B", "packed", .error = "B1 has no postcode");
    EVENT("C", "paid", .error = "C2 has no postcode");
    f.inbox = &tracked_take()->inbox;
    f.now_ms = tracked.now_ms;
    found = alarm_of_newest_cause(&f);
    assert_string_equal(found.what, "3 orders (4 events) refused");
    assert_int_equal(found.sum_count, 3);
    assert_has(found.cause, "# has no postcode (# stands for a value that varies)");
    assert_lacks(found.cause, "more refusal");
    assert_int_equal(found.problem.count, 2); /* programs get that of the newest cause */
    flow_summary_free(d);
}

TEST(an_alarm_calls_an_error_an_example_if_retrying_orders_have_others)
{
    const struct deferred_metrics m = {.orders = 2, .error = "no stock"};
    LOCAL_STRBUF one = {0}, two = {0};
    LOCAL_QUOTE quote = {0};

    EVENT("A", "paid", .error = "no stock", .until_ms = tracked.now_ms + HOURS(6));
    deferred_orders_add_cause(&m, &(struct figures){.inbox = &tracked_take()->inbox}, &one, &quote);
    assert_string_equal(quote.words.data, "no stock");
    assert_string_equal(one.data + quote.len, "");
    EVENT("B", "paid", .error = "no postcode", .until_ms = tracked.now_ms + HOURS(6));
    deferred_orders_add_cause(&m, &(struct figures){.inbox = &tracked_take()->inbox}, &two, &quote);
    assert_string_equal(two.data + quote.len, " (and perhaps other errors)");
}

TEST(an_alarm_does_not_take_our_own_remark_for_words_of_the_handler)
{
    struct flow_summary *d = flow_summary_new(1, 1);
    struct figures f = {.flow = d, .settings = &usual_settings};

    EVENT("A", "paid", .error = "no stock" BOOKED_NO_ANSWER, .summary = BOOKED_SUMMARY "no stock");
    f.inbox = &tracked_take()->inbox;
    f.now_ms = tracked.now_ms;
    f.inbox->refusals.items[0]->is_by_handler = true;
    assert_string_equal(alarm_of_newest_cause(&f).cause, BOOKED_SUMMARY "no stock");
    flow_summary_free(d);
}

TEST(a_command_keeps_the_text_of_a_handler_as_text)
{
    struct invocation invocation = {0};

    invocation_add(&invocation, "-c", "my shop.yaml");
    box()->commands.invocation = &invocation;
    EVENT("A", "paid", .error = "-it's $(gone)\x1b");
    assert_has(causes(), "producer -c 'my shop.yaml' --redrive --exact-cause='-it'\\''s $(gone)");
    assert_lacks(causes(), "\x1b");
    invocation_release(&invocation);
}

TEST(the_command_for_a_chat_has_no_text_of_an_order)
{
    struct flow_summary *d = flow_summary_new(1, 1);
    struct figures f = {.flow = d, .settings = &usual_settings};
    struct alarm found;

    EVENT("A", "paid", .error = "unknown variant `$(touch x)`");
    f.inbox = &tracked_take()->inbox;
    f.now_ms = tracked.now_ms;
    found = alarm_of_newest_cause(&f);
    assert_has(found.remedy, "--exact-cause");
    assert_string_equal(found.chat_redrive,
                        "producer --redrive --refusal 'orders-dlq/0 @0' --with-earlier");
    flow_summary_free(d);
}

TEST(a_command_names_the_service_if_there_are_several)
{
    EVENT("A", "paid", .error = "no stock");
    EVENT("B", "paid", .error = "no stock", .journal = 1);
    assert_has(causes(), "--redrive --service billing --exact-cause 'no stock'");
    assert_has(causes(), "--dismiss --service mail --exact-cause 'no stock'");
}

/* Otherwise it would send the dead letters of the group in the settings, if they have that
 * cause. */
TEST(a_redrive_names_the_service_even_if_the_other_group_has_no_open_refusal)
{
    EVENT("A", "created");
    EVENT("B", "paid", .error = "no stock", .journal = 1);
    assert_has(causes(), "--redrive --service mail --exact-cause 'no stock'");
}

TEST(commands_have_the_folder_of_a_checkout_but_not_that_of_an_installed_monitor)
{
    struct invocation invocation = {0};

    box()->commands.invocation = &invocation;
    EVENT("A", "paid", .error = "no stock");
    invocation_set_name(&invocation, "./bin/monitor");
    assert_has(causes(), "send again  ./bin/producer --redrive ");
    assert_has(causes(), "dismiss     ./bin/monitor --dismiss ");
    invocation_set_name(&invocation, "my shop/bin/monitor");
    assert_has(causes(), "send again  'my shop/bin/'producer --redrive ");
    invocation_set_name(&invocation, "/usr/bin/monitor");
    assert_has(causes(), "send again  producer --redrive ");
    invocation_set_name(&invocation, "monitor");
    assert_has(causes(), "send again  producer --redrive ");
    invocation_release(&invocation);
}

/* ---- one by one ---- */

TEST(each_refused_order_says_what_became_of_it)
{
    EVENT("A", "paid", .event = 2, .error = "no VAT number");
    EVENT("B", "paid", .error = "no VAT number");
    EVENT("C", "paid");
    tracked.now_ms += MINUTES(20);
    EVENT("A", "paid", .event = 2);
    EVENT("B", "shipped");
    assert_string_equal(list(false),
                        "B  paid  refused 2026-11-22 11:00  no VAT number  STILL REFUSED\n"
                        "A  paid  refused 2026-11-22 11:00  no VAT number  processed in the end "
                        "2026-11-22 10:20\n"
                        "2 orders refused, 1 of them processed in the end\n");
}

TEST(the_list_names_the_event_that_has_perhaps_corrected_a_refusal)
{
    EVENT("A", "paid", .error = "no VAT number");
    EVENT("A", "paid");
    assert_has(list(false), "STILL REFUSED, perhaps corrected by orders/0 @1\n");
}

TEST(the_list_says_that_a_success_is_only_assumed_and_who_has_dismissed)
{
    EVENT("A", "paid", .event = 2, .error = "no stock");
    EVENT("A", "paid", .event = 2, .assumed = "status 409");
    assert_has(list(false),
               "no stock  STILL OPEN: the success at 2026-11-22 11:00 is only assumed");
    stored_journal_dismiss(&tracked.stored, box()->refusals.items[0], tracked.now_ms, false);
    assert_has(list(false), "by anna");
    assert_string_equal(causes(), "No refusal is open; 1 dismissed\n");
}

TEST(a_retrying_order_is_a_conflict_if_it_gets_a_409)
{
    static const struct {
        const char *error, *summary;
        bool may_be_booked;
        int minutes_left, conflicts;
    } cases[] = {
        {"answered 409", NULL, true, 60, 1},
        {"answered 409: {\"error\":\"exists\"}", "exists", true, 60, 1},
        {"answered 409", NULL, false, 60, 1}, /* a restart has cut its first request off */
        {"answered 409", NULL, true, -1, 0},
        {"answered 500: the bank answered 409", NULL, true, 60, 0},
        {"no answer in 409 ms", NULL, true, 60, 0},
    };
    int64_t conflicts = 0;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        EVENT(format_text("SO-%zu", i).text, "paid", .error = cases[i].error,
              .summary = cases[i].summary, .may_be_booked = cases[i].may_be_booked,
              .until_ms = tracked.now_ms + MINUTES(cases[i].minutes_left));
        conflicts += cases[i].conflicts;
        assert_int_equal(tracked_take()->inbox.retrying.conflicts, conflicts);
    }
}

TEST(the_list_for_programs_has_the_order_as_it_came)
{
    EVENT("A", "paid", .error = "no stock", .json = "{\"id\":\"A\"}");
    assert_has(list(true), ",\"order_full\":{\"id\":\"A\"}}");
}

TEST(what_was_refused_for_its_missing_id_is_named_by_its_place)
{
    EVENT(NULL, .error = "no JSON", .partition = 2);
    assert_string_equal(list(false),
                        "orders/2 @0  refused 2026-11-22 11:00  no JSON  STILL REFUSED\n"
                        "1 order refused, 0 of them processed in the end\n");
    assert_has(list(true), "{\"id\":null,\"record\":\"orders/2 @0\",\"status\":\"\",");
    assert_int_equal(tracked_take()->orders.orders, 0);
}
