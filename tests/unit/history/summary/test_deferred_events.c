#include "history/summary/deferred_events.h"

#include <string.h>

#include "actions/still_retrying.h"
#include "support/test.h"
#include "support/tracked_shop.h"

#define UNTIL (SHOP_START_MS + MINUTES(360))
#define DOWN  "provider b is down"

#define DEFERRED(...) EVENT(__VA_ARGS__, .until_ms = UNTIL)

static struct deferred_events found;

static int end(void **state)
{
    deferred_events_release(&found);
    return tracked_end(state);
}

EACH_TEST(tracked_begin, end)

/* Returns the ids of the failing events. */
static const char *select_by(const struct selection *selection)
{
    struct err e = {0};

    tracked_take();
    deferred_events_release(&found);
    assert_int_equal(store_select_deferred(tracked.stored.store, selection, &found, &e), 0);
    ARRAY_EACH (d, &found.failing)
        strbuf_adds(&tracked.answer, (*d)->id);
    return strbuf_text(&tracked.answer);
}

static const char *select_all(void)
{
    return select_by(&(struct selection){0});
}

static void again(struct tracked_event e, const char *error, int journal)
{
    tracked.now_ms += MINUTES(1);
    e.error = error;
    e.journal = journal;
    e.is_late = true;
    tracked_write(&e);
}

TEST(a_pending_event_does_not_fail_but_a_refund_finds_it)
{
    EVENT("A", "paid", .until_ms = SHOP_START_MS + HOURS(1), .pending = PENDING_UNKNOWN);
    assert_string_equal(select_all(), "");
    assert_int_equal(found.waiting.count, 1);
}

TEST(an_action_that_finds_nothing_calls_a_pending_order_retrying_only_behind_a_failing_one)
{
    static const struct selection everything;
    const struct still_retrying action = {.selection = &everything, .prefix = ""};
    LOCAL_STRBUF text = {0};

    DEFERRED("A", "paid", .key = "anna", .pending = PENDING_UNKNOWN);
    tracked_take();
    still_retrying_write(tracked.stored.store, &action, &text);
    assert_string_equal(strbuf_text(&text), "");
    DEFERRED("B", "paid", .key = "bert", .error = DOWN);
    DEFERRED("C", "paid", .key = "bert", .pending = PENDING_UNKNOWN);
    tracked_take();
    still_retrying_write(tracked.stored.store, &action, &text);
    assert_non_null(strstr(text.data, "orders B, C are retrying"));
}

TEST(an_event_waits_behind_the_failing_one_of_its_key_or_its_order)
{
    DEFERRED("A", "paid", .key = "e1", .error = DOWN);
    DEFERRED("A", "shipped", .key = "e2");
    DEFERRED("B", "paid", .key = "e2");
    DEFERRED("C", "paid", .key = "e3", .pending = PENDING_LETTER);
    assert_string_equal(select_all(), "A");
    assert_int_equal(found.failing.items[0]->behind_count, 2);
    assert_int_equal(found.waiting.items[2]->pending, PENDING_LETTER);
}

TEST(an_event_waits_for_no_other_order_whose_key_is_different_or_empty)
{
    static const struct {
        const char *id, *key;
    } pairs[][2] = {
        {{"2001", "2001"}, {"3001", "3001"}},
        {{"SO-10", "SO-10"}, {"RO-10", "RO-10"}},
        {{"17", "anna"}, {"18", "17"}}, /* the number of a customer is also that of an order */
        {{"A", ""}, {"B", ""}},
    };

    for (size_t i = 0; i < sizeof(pairs) / sizeof(*pairs); i++) {
        tracked_begin(NULL);
        for (int n = 0; n < 2; n++) {
            DEFERRED(pairs[i][n].id, "paid", .key = pairs[i][n].key, .error = DOWN);
            DEFERRED(pairs[i][n].id, "shipped", .key = pairs[i][n].key);
        }
        select_all();
        assert_int_equal(found.failing.count, 2);
        ARRAY_EACH (d, &found.failing) {
            assert_int_equal((*d)->behind_count, 1);
            assert_string_equal((*d)->behind->id, (*d)->id);
        }
    }
}

TEST(a_watcher_does_not_count_a_pending_event_among_the_retrying_ones_that_it_leaves_out)
{
    DEFERRED("A", "paid", .watched_group = "mail", .pending = PENDING_UNKNOWN);
    select_all();
    assert_int_equal(found.watched, 0);
}

TEST(an_event_has_its_latest_error_its_exact_timestamp_and_the_journal_that_has_it_now)
{
    const int64_t future_ms = SHOP_START_MS + MINUTES(90);
    const struct tracked_event e =
        DEFERRED("A", "paid", .error = "bad gateway", .record_ms = future_ms);
    const struct deferred_event *d;

    again(e, DOWN, 0);
    again(e, NULL, 2);
    assert_string_equal(select_all(), "A");
    d = found.failing.items[0];
    assert_string_equal(d->error, DOWN);
    assert_string_equal(d->place, "orders/0 @0");
    assert_string_equal(d->group, "billing");
    assert_int_equal(d->record_ms, future_ms);
    assert_string_equal(store_journal_path(tracked.stored.store, (size_t)d->journal),
                        tracked.others[1].path);
}

TEST(the_masked_error_is_that_of_the_log)
{
    static const struct {
        const char *error, *summary, *masked, *logged;
    } cases[] = {
        {DOWN, NULL, NULL, DOWN},
        {"answered 500: no Anna", NULL, "answered 500: no #", "answered 500: no #"},
        {"answered 500: {\"error\":\"no Anna\"}", "no #", NULL, "answered 500: no #"},
        {"answered 500: {\"error\":\"no B12\"}", "no B12", "no #", "answered 500: no #"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        tracked_begin(NULL);
        DEFERRED("A", "paid", .error = cases[i].error, .summary = cases[i].summary,
                 .masked = cases[i].masked);
        select_all();
        assert_string_equal(found.failing.items[0]->error, cases[i].error);
        assert_string_equal(found.failing.items[0]->masked, cases[i].logged);
    }
}

TEST(the_later_events_of_a_key_wait_behind_the_first_also_in_other_orders)
{
    const struct deferred_event *a;

    DEFERRED("A", "paid", .key = "anna", .error = DOWN);
    DEFERRED("B", "paid", .key = "anna");
    DEFERRED("A", "cancelled", .key = "anna");
    DEFERRED("C", "paid", .key = "carl");
    DEFERRED("D", "paid", .key = "anna", .partition = 1);
    DEFERRED("E", "paid", .key = "anna", .journal = 1);
    assert_string_equal(select_all(), "A");
    a = found.failing.items[0];
    assert_int_equal(a->behind_count, 2);
    assert_string_equal(a->behind->id, "B");
    assert_string_equal(a->behind->next->status, "cancelled");
    assert_ptr_equal(a->behind->waits_for, a);
    assert_int_equal(found.waiting.count, 5);
}

TEST(a_redriven_record_has_the_turn_of_its_original)
{
    const struct tracked_event paid = EVENT("A", "paid", .key = "A", .error = "no stock");

    DEFERRED("A", "shipped", .key = "A");
    DEFERRED("A", "paid", .key = "A", .error = DOWN, .first = &paid);
    select_all();
    assert_int_equal(found.failing.items[0]->behind_count, 1);
}

TEST(a_corrected_record_has_the_turn_of_its_original)
{
    EVENT("A", "paid", .key = "A", .error = "no stock");
    DEFERRED("A", "shipped", .key = "A", .error = DOWN);
    DEFERRED("A", "delivered", .key = "A");
    stored_journal_act(&tracked.stored,
                       (struct action){ACTION_SENT, tracked.now_ms, .id = "A",
                                       .record = "orders/0 @0", .sent_to = "orders/0 @3",
                                       .is_edited = true});
    DEFERRED("A", "paid", .key = "A", .error = DOWN);
    select_all();
    assert_int_equal(found.waiting.count, 1);
    assert_string_equal(found.waiting.items[0]->waits_for->status, "paid");
}

TEST(finished_records_and_those_of_a_watcher_are_left_out)
{
    struct tracked_event e = DEFERRED("A", "paid", .error = DOWN);

    e.until_ms = 0;
    again(e, NULL, 0);
    DEFERRED("B", "paid", .watched_group = "mail");
    assert_string_equal(select_all(), "");
    assert_int_equal(found.waiting.count, 0);
    assert_int_equal(found.watched, 1);
}

TEST(each_filter_selects_by_the_event_and_its_latest_error)
{
    static const struct {
        enum selection_key key;
        const char *value, *ids;
    } cases[] = {
        {SELECT_ORDER, "B", "B"},
        {SELECT_SERVICE, "mail", "C"},
        {SELECT_CAUSE, "provider", "A"},
        {SELECT_CAUSE, "gateway", ""},
        {SELECT_EXACT_CAUSE, "answered #: body", "BC"},
        {SELECT_SUMMARY, "no tax code #", "B"},
        {SELECT_SUMMARY, DOWN, "A"},
        {SELECT_STATUS, "shipped", "C"},
        {SELECT_CUSTOMER, "anna", "A"},
        {SELECT_MIN_TOTAL, "20", "B"},
        {SELECT_MAX_TOTAL, "20", "A"},
        {SELECT_AFTER, "2026-11-22T10:01:00.000Z", "BC"},
        {SELECT_BEFORE, "2026-11-22T10:01:00.000Z", "A"},
    };

    again(DEFERRED("A", "paid", .error = "bad gateway", .customer = "anna", .total = "5"), DOWN, 0);
    DEFERRED("B", "paid", .error = "answered 500: body", .summary = "no tax code X1",
             .total = "50");
    DEFERRED("C", "shipped", .error = "answered 500: body", .summary = "no stock", .journal = 1);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct selection selection = {0};

        selection.values[cases[i].key] = (struct selection_values){&cases[i].value, 1};
        assert_string_equal(select_by(&selection), cases[i].ids);
    }
}
