/* The tracker's terminal at 80 columns. Each test is compared with a file in golden/, which
 * UPDATE_GOLDEN=1 writes again. e2e/processor/view.bats has real handlers. */

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/disk.h"
#include "record/log/log_event.h"
#include "support/fake_clock.h"
#include "support/test.h"
#include "text/format.h"
#include "tracker/console.h"
#include "record/log/crash_cause.h"

#define EXIT(code) ((struct command_end){.kind = COMMAND_EXITED, .status = (code)})
#define TOO_SLOW(why) \
    ((struct command_end){.kind = COMMAND_TOO_SLOW, .timeout_ms = 5000, .silence = (why)})

static struct fake_clock now;
static struct clock port;
static struct view view;
static struct console console;
static const struct log entries = {view_log, &view};
static FILE *terminal;

static int set_up(void **state)
{
    (void)state;
    setenv("TZ", "UTC", 1);
    tzset();
    now = (struct fake_clock){.wall = INT64_C(1798924033000), .mono = 1000000};
    port = fake_clock_port(&now);
    terminal = tmpfile();
    view = (struct view){.fd = fileno(terminal),
                         .clock = &port,
                         .handler = PROCESSOR_COMMAND,
                         .stop_ms = 10000,
                         .waiting = 3,
                         .lock = PTHREAD_MUTEX_INITIALIZER};
    console = (struct console){.view = &view, .fd = view.fd, .is_terminal = true};
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    return fclose(terminal);
}
EACH_TEST(set_up, tear_down)

static void expect_golden(const char *name)
{
    const struct text_buffer path = format_text("tests/unit/tracker/view/golden/%s.txt", name);
    bool updates = getenv("UPDATE_GOLDEN") != NULL;
    int fd = open(path.text, updates ? O_RDWR | O_CREAT | O_TRUNC : O_RDONLY, 0644);
    LOCAL_STRBUF shown = {0}, golden = {0};

    assert_true(disk_read(view.fd, 0, 65536, &shown) > 0);
    if (updates)
        assert_int_equal(disk_write(fd, shown.data, shown.len), shown.len);
    assert_true(disk_read(fd, 0, 65536, &golden) > 0);
    close(fd);
    assert_string_equal(shown.data, golden.data);
}

static void pass(int seconds)
{
    for (int i = 0; i < seconds; i++) {
        fake_clock_advance(&now, 1000);
        view_tick(&view, false);
        console_tick(&console, now.wall);
    }
}

static void crash(struct command_end end, const char *errors)
{
    struct crash_cause cause = {0};
    LOCAL_STRBUF lines = {0};

    for (; *errors; errors = strchr(errors, '\n') + 1)
        crash_cause_note(&cause, errors, strcspn(errors, "\n"), false, now.mono);
    crash_cause_add_lines(&cause, &lines);
    end.cause = cause.text;
    end.lines = strbuf_text(&lines);
    view_observer(&view).end(&view, &end);
}

static void attempt(int order, enum seen_kind kind, bool is_first, struct attempt_result r)
{
    const struct text_buffer id = format_text("A-%d", order);
    const struct order_facts facts = {.id = id.text, .status = "paid"};

    view_attempt(&view, &(struct seen_attempt){&(struct message){0}, &facts, &r, is_first, kind});
}

static void succeed(bool is_first)
{
    attempt(1, SEEN_SUCCESS, is_first, (struct attempt_result){0});
}

static void settle(int order, const char *error)
{
    const struct text_buffer id = format_text("A-%d", order);
    const struct record_line line = {.timestamp_ms = now.wall,
                                     .order = &(struct order_facts){.id = id.text},
                                     .outcome = error ? RECORD_DEAD_LETTERED : RECORD_PROCESSED,
                                     .error = error};

    console_settled(&console, &line);
}

static void answer_wrongly(const char *line)
{
    for (int i = 0; i < 8; i++) {
        log_plain(&entries, EVENT_PROCESSOR_ANSWER_IGNORED, line);
        pass(5);
        crash(TOO_SLOW(SILENCE_NO_ANSWERS), "");
        log_with(&entries, EVENT_PROCESSOR_ENDED, "killed", LOG_TEXT("remedy", "not shown"));
    }
    succeed(true);
}

TEST(python_has_a_syntax_error_forgets_dumps_and_lacks_a_key)
{
    for (int i = 0; i < 9; i++) {
        crash(EXIT(1), "  File \"handler.py\", line 3\n    for l in sys.stdin\n"
                       "                      ^\nSyntaxError: expected ':'\n");
        pass(4);
    }
    answer_wrongly("{'id': 'orders/0/0/1798924027348/eb87bde4', 'result': 'ok'}");
    for (int i = 0; i < 2; i++) {
        crash(EXIT(1),
              "Traceback (most recent call last):\n  File \"handler.py\", line 4, in <module>\n"
              "KeyError: 'customer'\n");
        attempt(2, SEEN_FAILURE, true,
                (struct attempt_result){.kind = ATTEMPT_UNAVAILABLE, .hint = HINT_NO_ANSWER});
        succeed(true);
    }
    expect_golden("python");
}

TEST(node_throws_prints_an_object_and_answers_with_the_id_of_the_order)
{
    crash(EXIT(1),
          "one\ntwo\nthree\n/shop/handler.js:2\n  order.customer.name\n                 ^\n\n"
          "TypeError: Cannot read properties of undefined (reading 'name')\n"
          "    at a (/shop/handler.js:2:18)\n    at b\n    at c\n    at d\n\nNode.js v20.20.2\n");
    answer_wrongly("{ id: 'orders/0/0/1798924027348/eb87bde4', result: 'ok' }");
    answer_wrongly("{\"id\":\"A-1\",\"result\":\"ok\"}");
    expect_golden("node");
}

TEST(a_script_is_not_executable_has_no_loop_and_does_not_flush)
{
    crash(EXIT(126), "sh: 1: ./handler.sh: \033[2JPermission denied\n");
    log_plain(&entries, EVENT_PROCESSOR_ANSWER_IGNORED, "ok");
    crash(EXIT(0), "");
    crash(TOO_SLOW(SILENCE_UNFLUSHED), "");
    view_tick(&view, true);
    expect_golden("shell");
}

TEST(an_endpoint_is_down_and_then_fails_until_a_failed_order_succeeds)
{
    const struct attempt_result broken = {.text = "answered 500: no such table: orders"};

    view.handler = PROCESSOR_HTTP;
    attempt(1, SEEN_OUTAGE, true, (struct attempt_result){.text = "Couldn't connect to server"});
    log_with(&entries, EVENT_PROCESSOR_UNAVAILABLE, "the same", LOG_TEXT("remedy", "not shown"));
    succeed(true);
    for (int i = 1; i <= 100; i++)
        attempt(i, SEEN_FAILURE, true, broken);
    succeed(true);
    pass(40);
    succeed(false);
    attempt(2, SEEN_FAILURE, false, broken);
    expect_golden("endpoint");
}

TEST(a_busy_tracker_shows_refusals_and_a_minute_of_them_fits_the_terminal)
{
    for (int i = 1; i <= 30; i++)
        settle(i, i == 20 ? "lamps are sold out" : NULL);
    for (int i = 100; i < 700; i++) {
        pass(i % 10 == 0);
        settle(i, "the command answered reject");
    }
    expect_golden("refusals");
}

TEST(kafka_is_down_until_the_log_says_otherwise_and_a_command_stays_on_one_row)
{
    log_with(&entries, EVENT_KAFKA_UNAVAILABLE, "localhost:9092: the connection is refused",
             LOG_TEXT("reason", "refused"), LOG_TEXT("remedy", "check that Kafka runs"));
    pass(60);
    log_plain(&entries, EVENT_KAFKA_AVAILABLE, NULL);
    pass(60);
    log_with(&entries, EVENT_DEFERRED_LOST, NULL, LOG_INT("partition", 3), LOG_INT("offset", 17),
             LOG_TEXT("remedy", "the journal names the order; send it again with producer "
                                "--redrive --from-journal --cause 'Kafka has deleted'"));
    expect_golden("kafka");
}

TEST(a_handler_that_fails_now_and_then_does_not_flood_the_terminal)
{
    for (int i = 0; i < 500; i++) {
        crash((struct command_end){.kind = COMMAND_SIGNALED, .signal = 11}, "");
        succeed(true);
    }
    pass(60);
    expect_golden("flapping");
}

TEST(a_give_up_gets_no_advice_and_one_wrong_answer_is_not_called_slow)
{
    const struct order_facts order = {.id = "A-1", .status = "paid"};

    view_refusal(&view, &(struct record_line){.order = &order,
                                              .outcome = RECORD_DEAD_LETTERED,
                                              .error = "given up by hand: answered 500"});
    view_refusal(&view, &(struct record_line){
                            .order = &order, .outcome = RECORD_DROPPED, .error = "no stock"});
    view_ignored_line(&view, "{'id': 'a', 'result': 'ok'}");
    crash(TOO_SLOW(SILENCE_UNEXPLAINED), "");
    crash(TOO_SLOW(SILENCE_UNEXPLAINED), "");
    expect_golden("advice");
}

TEST(a_handler_that_hangs_shows_what_it_has_written_last)
{
    crash(TOO_SLOW(SILENCE_UNEXPLAINED), "./handler.sh: 3: jqq: not found\n");
    expect_golden("hanging");
}
