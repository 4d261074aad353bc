/* What `monitor failures` counts when the journals have several lines about one record. */

#include <string.h>

#include "history/failure_list.h"
#include "monitor/report/failures_report.h"
#include "record/stored_words.h"
#include "support/test.h"
#include "support/tracked_shop.h"

#define UNTIL    (SHOP_START_MS + MINUTES(360))
#define LOCKED   "the ledger is locked"
#define GIVEN_UP "given up by hand: " LOCKED

EACH_TEST(tracked_begin, tracked_end)

static struct tracked_event defer(const char *id, const char *error)
{
    return EVENT(id, "paid", .error = error, .until_ms = UNTIL);
}

/* Writes an outcome of the record into a journal, a minute later. */
static void end(struct tracked_event e, const char *error, int journal)
{
    tracked.now_ms += MINUTES(1);
    e.error = error;
    e.until_ms = 0;
    e.is_late = true;
    e.journal = journal;
    tracked_write(&e);
}

static const char *failures(const struct selection *selection, int64_t since_ms)
{
    const struct answers *a = tracked_take();
    LOCAL_FAILURE_LIST l = {.selection = selection, .since_ms = since_ms};

    assert_int_equal(store_select_failures(tracked.stored.store, &l, NULL), 0);
    strbuf_reset(&tracked.answer);
    failures_report_text(&l, &a->inbox, &a->services, true, tracked_utc, &tracked.answer);
    return tracked.answer.data;
}

#define ALL (&(struct selection){0})

TEST(a_healed_event_counts_once_for_its_last_error)
{
    struct tracked_event a = defer("A", "bad gateway");

    a.error = LOCKED;
    a.is_late = true;
    tracked.now_ms += MINUTES(1);
    tracked_write(&a);
    EVENT("B", "paid");
    assert_has(failures(ALL, 0), "1 event has failed: 1 still retrying\n");
    end(a, NULL, 0);
    end(a, NULL, 2);
    assert_has(failures(ALL, 0), "1 event: " LOCKED "\n");
    assert_has(failures(ALL, 0), "1 event has failed: 1 healed by a retry\n");
    assert_has(failures(ALL, tracked.now_ms + 1), "No failure is known since");
}

TEST(a_given_up_event_counts_for_its_error_and_its_command_takes_no_other)
{
    const struct selection of_cause = {.values[SELECT_EXACT_CAUSE] = SELECTION_OF(LOCKED)};
    struct tracked_event a = defer("A", LOCKED);

    end(a, GIVEN_UP, 0);
    end(a, GIVEN_UP, 2);
    EVENT("B", "paid", .error = GIVEN_UP); /* its deferred line was deleted */
    assert_has(failures(ALL, 0), "1 event: " LOCKED "\n");
    assert_has(failures(ALL, 0), "1 event: " GIVEN_UP "\n");
    assert_has(failures(&of_cause, 0), "1 event has failed in this selection: 1 open\n");
    assert_has(failures(&of_cause, 0), "--dismiss --refusal");
}

TEST(a_range_has_an_event_that_was_failing_in_it_and_healed_later)
{
    char time[RFC3339_SIZE];
    const struct selection before = {.values[SELECT_BEFORE] = SELECTION_OF(time)};
    const int64_t began_ms = tracked.now_ms;

    end(defer("A", LOCKED), NULL, 0);
    rfc3339_format(began_ms + 30000, time);
    assert_has(failures(&before, 0), "in this selection: 1 healed by a retry\n");
    rfc3339_format(began_ms - MINUTES(10), time);
    assert_has(failures(&before, 0), "No failure is known");
}

TEST(a_command_takes_no_row_with_a_status_and_says_what_it_sends_first)
{
    EVENT("A", "paid", .error = "answered 500: {\"error\": \"no\"}", .summary = "no");
    tracked.now_ms += MINUTES(1);
    EVENT("A", "shipped", .error = "no");
    assert_has(failures(ALL, 0), "--dismiss --summary no --response none\n");
    assert_has(failures(ALL, 0), "this first sends 1 earlier refusal");
}

TEST(a_command_says_that_a_record_is_in_doubt)
{
    EVENT("A", "paid", .error = "no");
    assert_lacks(failures(ALL, 0), "warning");
    EVENT("B", "paid", .error = "no" BOOKED_NO_LAST_ANSWER);
    assert_has(failures(ALL, 0), "warning: 1 record may be booked");
}

TEST(an_outage_has_one_row_however_its_crash_is_worded)
{
    static const struct past_outage outages[] = {
        {OUTAGE_OF_HANDLER, 1001, 1700, "no database (exit status 1); repair the command"},
        {OUTAGE_OF_HANDLER, 1000, 9000, "command ended with exit status 1: no database"},
        {OUTAGE_OF_HANDLER, 20000, 21000, "command ended with exit status 1: the disk is full"},
    };
    static struct tracker_log log;
    const struct selection all = {0};
    LOCAL_FAILURE_LIST list = {.selection = &all};

    for (size_t i = 0; i < 3; i++)
        past_outages_add(&log.past_outages, &outages[i]);
    failure_list_add_outages(&list, &log, 30000);
    assert_int_equal(list.outages.count, 2);
    assert_int_equal(list.outages.items[0].first_ms, 1000);
}
