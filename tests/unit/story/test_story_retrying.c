#include <string.h>

#include "monitor/report/list_report.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/search_report.h"
#include "monitor/report/sql_report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

#define UNTIL (SHOP_START_MS + MINUTES(360)) /* 16:00 */
#define DOWN  "provider b is down"

#define DEFERRED(...) EVENT(__VA_ARGS__, .until_ms = UNTIL)

EACH_TEST(tracked_begin, tracked_end)

/* Writes another line about a record, a minute later. */
static void again(struct tracked_event e, const char *error, int64_t until_ms)
{
    tracked.now_ms += MINUTES(1);
    e.error = error;
    e.until_ms = until_ms;
    e.is_late = true;
    tracked_write(&e);
}

static void lose(struct tracked_event e)
{
    e.is_lost = true;
    again(e, "Kafka has deleted the record", 0);
}

static const struct retrying *retrying(void)
{
    return &tracked_take()->inbox.retrying;
}

static const char *sql(const char *query)
{
    struct sql_result result = {0};
    struct err e = {0};

    tracked_take();
    assert_int_equal(store_sql(tracked.stored.store, query, &result, &e), 0);
    sql_report_json(&result, &tracked.answer);
    sql_result_release(&result);
    return strbuf_text(&tracked.answer);
}

static const char *outcomes(void)
{
    return sql("SELECT group_concat(status || ' ' || outcome) AS o FROM (SELECT * FROM events "
               "ORDER BY \"offset\")");
}

static const char *inbox_text(void)
{
    const struct answers *a = tracked_take();

    refused_list_causes(&a->inbox, NULL, true, tracked_utc, false, &tracked.answer);
    return strbuf_text(&tracked.answer);
}

/* ---- the state of an order ---- */

TEST(a_deferred_event_is_neither_processed_nor_refused_and_later_ones_wait_for_it)
{
    const char *text;

    EVENT("A", "created");
    DEFERRED("A", "paid", .error = DOWN, .json = "{\"provider\":\"b\"}");
    DEFERRED("A", "delivered");
    assert_string_equal(tracked_story("A")->now.step->name, "created");
    assert_int_equal(tracked_story("A")->refusals.count, 0);
    assert_has(outcomes(), "created processed,paid retrying,delivered retrying");
    text = tracked_text("A", 0);
    assert_has(text, "RETRYING\n");
    assert_has(text, "retrying   orders/0 @1   " DOWN "\n");
    assert_has(text, "waiting    orders/0 @2   waits for paid\n");
    assert_has(text, "given up    at 2026-11-22 16:00, in 6 h 0 min");
    assert_has(text, "record      {\"provider\":\"b\"}\n");
    assert_lacks(text, "retrying orders/0 @2");
    assert_has(tracked_text("A", 76), "record      {\n                |   \"provider\": \"b\"\n");
}

TEST(an_order_that_has_only_deferred_events_has_the_status_of_the_first)
{
    DEFERRED("A", "created", .error = DOWN);
    DEFERRED("A", "delivered");
    assert_string_equal(tracked_story("A")->now.step->name, "created");
}

TEST(a_deferred_tombstone_deletes_nothing)
{
    EVENT("A", "created");
    DEFERRED("A", NULL, .error = DOWN, .is_tombstone = true);
    assert_true(tracked_story("A")->exists);
}

TEST(only_an_outcome_of_the_same_record_at_the_same_service_ends_the_retrying)
{
    static const struct {
        int journal;
        bool is_late, is_other_record;
        int64_t after_ms;
        const char *error;
        int64_t retrying, refused;
    } cases[] = {
        {.is_late = true, .after_ms = 5000},
        {.is_late = true, .after_ms = 0},
        {.is_late = true, .after_ms = 5000, .error = DOWN, .refused = 1},
        {.after_ms = 5000}, /* after a reset */
        {.journal = 2,
         .is_late = true,
         .after_ms = -500},                              /* another tracker, whose clock is slow */
        {.after_ms = -500, .retrying = 1},               /* it was processed before a reset */
        {.journal = 1, .after_ms = 5000, .retrying = 1}, /* another group */
        {.is_other_record = true, .after_ms = 5000, .retrying = 1}, /* the topic was recreated */
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct tracked_event e;

        tracked_begin(NULL);
        e = DEFERRED("A", "paid", .error = DOWN, .record_ms = AGO(MINUTES(1)));
        if (cases[i].journal == 0)
            assert_int_equal(retrying()->sum.orders, 1);
        tracked.now_ms += cases[i].after_ms;
        e.until_ms = 0;
        e.error = cases[i].error;
        e.journal = cases[i].journal;
        e.is_late = cases[i].is_late;
        e.record_ms += cases[i].is_other_record;
        tracked_write(&e);
        assert_int_equal(retrying()->sum.orders, cases[i].retrying);
        assert_int_equal(tracked_take()->inbox.open, cases[i].refused);
        assert_int_equal(strstr(outcomes(), "retrying") != NULL, cases[i].retrying);
    }
}

TEST(a_watcher_does_not_claim_that_a_failing_order_only_waits)
{
    DEFERRED("A", "paid", .watched_group = "billing");
    assert_has(inbox_text(), RETRYING_WATCHED);
    assert_false(retrying_has_error(retrying()->causes.items));
    assert_lacks(inbox_text(), "--give-up");
}

TEST(the_line_of_a_watcher_leaves_the_error_and_the_limit_of_its_tracker)
{
    struct tracked_event e = DEFERRED("A", "paid", .error = DOWN);

    e.watched_group = "billing";
    again(e, NULL, -1);
    assert_int_equal(retrying()->sum.orders, 1);
    assert_has(tracked_text("A", 0), "given up    at 2026-11-22 16:00");
}

TEST(repeated_lines_are_one_event_with_the_known_error_and_the_latest_limit)
{
    const struct tracked_event e = DEFERRED("A", "paid");

    assert_string_equal(retrying()->causes.items[0].shown.text, RETRYING_WITHOUT_ERROR);
    assert_lacks(inbox_text(), "--give-up");
    again(e, DOWN, UNTIL);
    again(e, NULL, UNTIL + 1000);
    assert_int_equal(tracked_story("A")->facts.count, 1);
    assert_string_equal(retrying()->causes.items[0].shown.text, DOWN);
    assert_int_equal(retrying()->sum.until_ms, UNTIL + 1000);
    again(e, NULL, 0);
    assert_int_equal(tracked_story("A")->facts.count, 1);
    assert_lacks(tracked_text("A", 0), "etrying");
}

static const char *order_json(const char *id)
{
    const struct search *found = tracked_search(id);

    strbuf_reset(&tracked.answer);
    search_report_object(found, "", "", false, tracked.now_ms, tracked_utc, &tracked.answer);
    return tracked.answer.data;
}

static const char *list_json(void)
{
    const struct field_list fields = {0};
    const struct list_spec spec = {.retrying = "", .max_rows = 9, .selection.fields = &fields};
    const struct answers *a = tracked_take();
    struct order_list list;

    a->list(a->self, &spec, &list);
    list_report_json(&list, &spec, NULL, a, &tracked.answer);
    order_list_release(&list);
    return tracked.answer.data;
}

static const char *history_text(void)
{
    return tracked_text("A", 0);
}

static const char *history_json(void)
{
    return order_json("A");
}

static const char *(*const views[])(void) = {inbox_text, history_text, history_json, list_json};

#define EACH_VIEW(i) for (size_t i = 0; i < sizeof(views) / sizeof(*views); i++)

static void assert_only_pending(void)
{
    assert_int_equal(retrying()->sum.orders, 0);
    assert_has(outcomes(), "paid pending,shipped pending");
    assert_has(history_text(), "pending    orders/0 @1   waits for the handler or for Kafka\n");
    assert_has(history_text(), "waiting    orders/0 @2   waits for paid\n");
    assert_lacks(history_text(), "RETRYING");
    assert_lacks(history_text(), "retrying");
    assert_has(history_json(), "\"outcome\":\"pending\"");
    assert_lacks(history_json(), "\"retry\"");
    assert_string_equal(tracked_story("A")->now.step->name, "created");
}

TEST(a_pending_event_is_not_retrying_until_it_fails_even_after_a_takeover)
{
    struct tracked_event e;

    EVENT("A", "created");
    e = DEFERRED("A", "paid", .pending = PENDING_UNKNOWN);
    DEFERRED("A", "shipped", .pending = PENDING_UNKNOWN);
    assert_only_pending();
    again(e, NULL, UNTIL);
    assert_only_pending();
    e.pending = PENDING_NOT;
    again(e, DOWN, UNTIL);
    assert_int_equal(retrying()->sum.orders, 1);
    assert_int_equal(retrying()->sum.records, 2);
}

TEST(at_a_watcher_it_is_retrying_without_an_error)
{
    struct tracked_event e;

    EVENT("A", "created");
    e = DEFERRED("A", "paid", .pending = PENDING_UNKNOWN, .watched_group = "billing");
    DEFERRED("A", "shipped", .pending = PENDING_UNKNOWN, .watched_group = "billing");
    assert_has(outcomes(), "paid pending,shipped pending");
    assert_int_equal(story_failing_events(tracked_story("A")).unsure, 0);
    e.pending = PENDING_NOT;
    again(e, NULL, UNTIL);
    assert_int_equal(retrying()->sum.records, 2);
    assert_int_equal(story_failing_events(tracked_story("A")).unsure, 1);
}

TEST(an_outcome_ends_a_pending_event)
{
    again(DEFERRED("A", "paid", .pending = PENDING_UNKNOWN), NULL, 0);
    assert_int_equal(tracked_story("A")->facts.count, 1);
    assert_has(outcomes(), "\"paid processed\"");
}

TEST(each_view_has_the_latest_error_and_counts_the_event_once)
{
    struct tracked_event e = DEFERRED("A", "paid", .error = "bad gateway");

    assert_has(inbox_text(), "bad gateway");
    again(e, DOWN, UNTIL);
    e.journal = 2;
    again(e, NULL, UNTIL);
    EACH_VIEW(i)
    {
        assert_has(views[i](), DOWN);
        assert_lacks(views[i](), "bad gateway");
    }
    assert_int_equal(retrying()->sum.records, 1);
    assert_has(outcomes(), "\"paid retrying\"");
}

TEST(a_long_wait_is_shown_until_it_ends_or_a_later_line_lacks_it)
{
    enum { BY_TIME, BY_TAKEOVER, BY_ERROR, ENDS };

    for (int end = 0; end < ENDS; end++) {
        struct tracked_event e;

        tracked_begin(NULL);
        e = DEFERRED("A", "paid", .error = DOWN, .next_attempt_ms = SHOP_START_MS + MINUTES(270));
        assert_has(inbox_text(),
                   "postponed   1, as the handler has asked; next attempt at 14:30\n");
        assert_has(history_text(), "next attempt at 14:30\n");
        assert_has(history_json(), "\"next_attempt\":\"2026-11-22T14:30:00.000Z\",\"waits_for\"");
        assert_has(list_json(), "\"next_attempt\":\"2026-11-22T14:30:00.000Z\"");
        if (end == BY_TIME)
            tracked.now_ms = e.next_attempt_ms;
        e.next_attempt_ms = 0;
        if (end != BY_TIME)
            again(e, end == BY_ERROR ? DOWN : NULL, UNTIL);
        EACH_VIEW(i)
        {
            assert_has(views[i](), DOWN);
            assert_lacks(views[i](), "14:30");
        }
    }
}

TEST(an_order_that_may_be_booked_stays_so_after_a_takeover_and_another_error)
{
    struct tracked_event e = DEFERRED("A", "paid", .error = DOWN);

    EACH_VIEW(i)
    {
        assert_lacks(views[i](), "booked");
    }
    e.may_be_booked = true;
    again(e, "no answer", UNTIL);
    e.may_be_booked = false;
    again(e, NULL, UNTIL);
    again(e, DOWN, UNTIL);
    assert_has(inbox_text(), "1 may be booked");
    assert_has(history_text(), "may be booked");
    assert_has(history_json(), "\"may_be_booked\":true");
    assert_has(list_json(), "\"may_be_booked\":true");
}

/* Asks the refusal of an order, as the store has it. */
static bool may_be_booked(const char *id)
{
    const struct answers *a = tracked_take();
    struct order_list list = {0};
    bool may_be;

    a->list(a->self, LIST_OLDEST(1, .of_refusals = true, LIST_WHERE(SELECT_ORDER, id)), &list);
    assert_int_equal(list.rows.count, 1);
    may_be = refusal_may_be_booked(list.rows.items[0].refusal);
    order_list_release(&list);
    return may_be;
}

TEST(a_refusal_may_be_booked_by_the_words_of_released_versions_or_by_its_deferred_line)
{
    static const struct {
        const char *id, *error, *summary;
        bool may_be;
    } cases[] = {
        {"A", "timeout; the order may be booked", NULL, true},
        {"B", "a\nb; an earlier attempt had no answer, so the order may be booked", NULL, true},
        {"C", "409; the handler said that it was working on the order, so it may be booked", NULL,
         true},
        {"D", "cut off; an earl", "(may be booked) no stock", true},
        {"E", "only 2 seats may be booked", "2 seats may be booked", false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        EVENT(cases[i].id, "paid", .error = cases[i].error, .summary = cases[i].summary);
        assert_int_equal(may_be_booked(cases[i].id), cases[i].may_be);
    }
    again(DEFERRED("F", "paid", .error = DOWN), DOWN, 0);
    again(DEFERRED("G", "paid", .error = DOWN, .may_be_booked = true), DOWN, 0);
    assert_false(may_be_booked("F"));
    assert_true(may_be_booked("G"));
}

TEST(a_next_attempt_on_another_day_has_its_date)
{
    DEFERRED("A", "paid", .error = DOWN, .next_attempt_ms = SHOP_START_MS + MINUTES(900));
    assert_has(history_text(), "next attempt at 2026-11-23 01:00\n");
}

TEST(a_time_that_has_passed_without_an_outcome_is_named)
{
    DEFERRED("A", "paid", .error = DOWN);
    tracked.now_ms = UNTIL + 1;
    assert_has(tracked_text("A", 0),
               "no outcome  although its retries should have ended at 2026-11-22 16:00");
    assert_has(inbox_text(), "no outcome  for 1 whose retries should have ended");
    assert_lacks(inbox_text(), "given up");
}

TEST(a_record_without_an_id_is_found_by_its_place)
{
    DEFERRED(NULL, NULL, .error = DOWN);
    assert_has(inbox_text(), "example     orders/0 @0\n");
    assert_has(tracked_text("orders/0 @0", 0), "retrying orders/0 @0: " DOWN);
}

TEST(the_json_of_an_order_has_the_retry_of_each_event)
{
    DEFERRED("A", "paid", .error = DOWN);
    DEFERRED("A", "shipped");
    search_report_object(tracked_search("A"), "", "", false, tracked.now_ms, tracked_utc,
                         &tracked.answer);
    assert_has(tracked.answer.data, "\"outcome\":\"retrying\"");
    assert_has(tracked.answer.data,
               "\"until\":\"2026-11-22T16:00:00.000Z\",\"waits_for\":\"orders/0 @0\"}");
    assert_lacks(tracked.answer.data, "\"processed\"");
}

/* ---- refusals ---- */

TEST(a_redriven_record_that_is_deferred_leaves_its_refusal_sent_again)
{
    const struct tracked_event first = EVENT("A", "paid", .error = "no stock");
    const struct tracked_event sent = DEFERRED("A", "paid", .error = DOWN, .first = &first);

    assert_int_equal(tracked_story("A")->refusals.items[0]->state, REFUSAL_SENT_AGAIN);
    again(sent, NULL, 0);
    assert_int_equal(tracked_story("A")->refusals.items[0]->state, REFUSAL_PROCESSED);
}

TEST(a_deferred_twin_is_on_its_way_and_neither_corrects_nor_outdates_a_refusal)
{
    const struct refusal *r;

    EVENT("A", "paid", .error = "no stock");
    DEFERRED("A", "paid", .error = DOWN);
    DEFERRED("A", "delivered");
    r = tracked_story("A")->refusals.items[0];
    assert_int_equal(r->state, REFUSAL_REFUSED);
    assert_int_equal(r->twins, TWIN_IS_ON_ITS_WAY);
    assert_false(refusal_is_outdated(r));
}

TEST(a_record_that_kafka_has_deleted_is_a_refusal_of_its_order)
{
    for (int journal = 0; journal <= 2; journal += 2) {
        struct tracked_event e;
        const struct story *s;

        tracked_begin(NULL);
        EVENT("A", "created");
        e = DEFERRED("A", "paid", .error = DOWN, .total = "7", .json = "{\"provider\":\"b\"}");
        again(e, "bad gateway", UNTIL);
        e.journal = journal;
        lose(e);
        s = tracked_story("A");
        assert_string_equal(s->now.step->name, "created");
        assert_string_equal(story_open_refusal(s)->status, "paid");
        assert_false(story_open_refusal(s)->is_unread);
        assert_has(tracked_text("A", 0), "record      {\"provider\":\"b\"}\n");
        assert_has(inbox_text(), "7.00 EUR");
        assert_lacks(inbox_text(), "retrying");
        assert_has(outcomes(), "\"created processed,paid refused\"");
    }
}

TEST(a_deleted_record_whose_deferred_line_is_gone_is_a_refusal_without_an_order)
{
    lose((struct tracked_event){.offset = 17});
    assert_int_equal(tracked_take()->inbox.open, 1);
    assert_has(tracked_text("orders/0 @17", 0), "record      not in the journal");
}

/* ---- the inbox ---- */

TEST(the_inbox_has_each_retrying_order_once_under_its_cause)
{
    const char *text;

    DEFERRED("A", "paid", .error = "no answer from b7 for A1", .total = "10");
    DEFERRED("A", "shipped", .total = "10");
    DEFERRED("B", "paid", .error = "no answer from b7 for B2", .total = "5");
    DEFERRED("C", "paid", .error = DOWN);
    text = inbox_text();
    assert_has(text, "2 retrying: no answer from b7 for #\n    value       15.00 EUR\n");
    assert_has(text, "example     A paid: no answer from b7 for A1\n"
                     "    list        monitor --retrying --summary 'no answer from # for #'\n"
                     "    try now     monitor --retry-now --summary 'no answer from # for #'\n"
                     "    give up     monitor --give-up --summary 'no answer from # for #'\n"
                     "\n1 retrying: " DOWN "\n");
    assert_has(text, "No refusal is open\n3 orders are retrying");
    assert_lacks(text, "--redrive");
    assert_lacks(text, "--dismiss");
}

TEST(the_inbox_says_what_retrying_orders_have_in_common)
{
    for (int i = 0; i < 200; i++) {
        const bool fails = i % 4 == 0;

        EVENT(format_text("A%d", i).text, "paid", .partition = fails, .error = fails ? DOWN : NULL,
              .until_ms = fails ? UNTIL : 0);
    }
    assert_has(inbox_text(), "in common ");
}

TEST(a_list_has_the_orders_of_one_cause_and_its_csv_says_why)
{
    const struct field_list fields = {0};
    const struct list_spec spec = {.retrying = DOWN, .max_rows = 9, .selection.fields = &fields};
    const struct answers *a;
    struct order_list list;

    DEFERRED("A", "paid", .error = DOWN);
    DEFERRED("B", "paid", .error = "no stock");
    DEFERRED(NULL, NULL, .error = DOWN);
    EVENT("C", "paid");
    a = tracked_take();
    a->list(a->self, &spec, &list);
    assert_int_equal(list.rows.count, 2);
    list_report_csv(&list, &spec, &(struct csv){.out = &tracked.answer});
    order_list_release(&list);
    assert_has(tracked.answer.data, "retrying");
    assert_has(tracked.answer.data, DOWN);
    assert_has(tracked.answer.data, "orders/0 @2");
}
