/* The words of the status area. unit/base/test_status_area.c has its drawing. */

#include <string.h>

#include "support/fake_clock.h"
#include "support/test.h"
#include "text/format.h"
#include "tracker/view/view.h"

static struct fake_clock now;
static struct clock port;
static struct view view;

static int set_up(void **)
{
    now = (struct fake_clock){.wall = INT64_C(1798924033000), .mono = 1000000};
    port = fake_clock_port(&now);
    view = (struct view){
        .fd = -1, .clock = &port, .handler = PROCESSOR_HTTP, .lock = PTHREAD_MUTEX_INITIALIZER};
    return 0;
}

static int tear_down(void **)
{
    view_close(&view);
    return 0;
}
EACH_TEST(set_up, tear_down)

static void expect_rows(int width, const char *expected)
{
    LOCAL_STRBUF rows = {0};

    view_status_add_rows(&view, width, &rows);
    assert_string_equal(rows.data, expected);
}

static void expect_cause(int width, const char *expected)
{
    LOCAL_STRBUF rows = {0};

    view_status_add_rows(&view, width, &rows);
    assert_string_equal(strchr(rows.data, '\n') + 1, expected);
}

/* Returns the number of its cause in the flow's tally. */
static int fail_with(struct attempt_result r)
{
    view_attempt(&view,
                 &(struct seen_attempt){&(struct message){0}, &(struct order_facts){.id = "A"}, &r,
                                        true, SEEN_FAILURE});
    return error_tally_add(&view.open.errors, r.text);
}

static void repair(int cause)
{
    error_tally_remove(&view.open.errors, cause);
    view.open.retrying--;
}

static void settle(const char *status, struct record_line line)
{
    const struct order_facts order = {.id = "A", .status = status};

    line.order = &order;
    line.outcome = line.error ? RECORD_DEAD_LETTERED : RECORD_PROCESSED;
    view_outcome(&view, &line);
}

TEST(a_healthy_tracker_has_one_row_and_its_backlog_is_no_failure)
{
    settle("paid", (struct record_line){0});
    view.open.processed = 2;
    view.open.waiting = 50;
    expect_rows(80, "processed 3  retrying 0  refused 0  unconfirmed 0\n");
}

TEST(the_numbers_keep_their_places_while_healthy_orders_pass_a_retrying_one)
{
    view.open.retrying = 1;
    expect_rows(80, "processed 0  retrying 1  waiting 0  refused 0  unconfirmed 0\n");
    view.open.waiting = 1;
    expect_rows(80, "processed 0  retrying 1  waiting 1  refused 0  unconfirmed 0\n");
}

TEST(the_latest_cause_gives_way_to_an_earlier_one_when_its_orders_are_repaired)
{
    int first, second;

    settle("paid", (struct record_line){.error = "answered 422: no postcode"});
    first = fail_with((struct attempt_result){.status = 500, .text = "answered 500: no table"});
    second = fail_with((struct attempt_result){.status = 503, .text = "answered 503: later"});
    view.open.waiting = 5;
    expect_rows(80, "processed 0  retrying 2  waiting 5  refused 1  unconfirmed 0\n"
                    "retrying: answered 503: later\n");
    repair(second);
    expect_cause(80, "retrying: answered 500: no table\n");
    repair(first);
    expect_cause(80, "refused: answered 422: no postcode\n");
}

TEST(the_cause_of_an_outcome_holds_until_that_event_is_processed)
{
    settle(NULL, (struct record_line){.message.offset = 1, .error = "no stock"});
    settle("paid", (struct record_line){.message.offset = 2, .assumed = "answered 200: false"});
    for (int i = 3; i < 1000; i++)
        settle(i % 2 ? "shipped" : NULL, (struct record_line){.message.offset = i});
    expect_cause(80, "unconfirmed: answered 200: false\n");
    settle("paid", (struct record_line){.message.offset = 1000});
    expect_cause(80, "refused: no stock\n");
    settle(NULL, (struct record_line){
                     .message.offset = 1001, .first_timestamp_ms = 5, .first_offset = 1});
    expect_rows(80, "processed 999  retrying 0  refused 1  unconfirmed 1\n");
}

TEST(an_error_that_the_view_has_not_seen_is_shown_as_it_is_stored)
{
    view.open.retrying = 1;
    error_tally_add(&view.open.errors, "command ended with exit status 1: KeyError");
    expect_cause(80, "retrying: KeyError (exit status 1)\n");
}

TEST(a_command_that_gives_no_reason_is_explained_by_its_standard_error)
{
    view.handler = PROCESSOR_COMMAND;
    view_stderr_take(&view, 0, "failed: no 'vat'", 16);
    fail_with((struct attempt_result){.kind = ATTEMPT_RETRY, .text = "the command answered retry"});
    expect_cause(80, "retrying: on standard error: failed: no 'vat'\n");
}

TEST(a_hint_stays_when_the_error_is_cut)
{
    fail_with((struct attempt_result){
        .reason = RECORD_TIMEOUT, .hint = HINT_NO_ANSWER, .text = "no answer in 30000 ms"});
    expect_cause(
        80, "retrying: no answer in 30000 ms (processor.timeout_ms); the order may be stored\n");
    fail_with((struct attempt_result){
        .status = 500, .text = "answered 500: Internal Server Error The server has encountered"});
    expect_cause(
        80, "retrying: answered 500: Internal Server Error The s…; see the endpoint's own log\n");
}

TEST(a_narrow_terminal_loses_zeros_first_and_a_cause_stays_one_row_of_text)
{
    settle("paid", (struct record_line){.error = "\033[2J\n住所がありません、もう一度どうぞ"});
    expect_rows(25, "processed 0  refused 1\nrefused: ?[2J 住所があり…\n");
    expect_rows(1, "…\n…\n");
}
