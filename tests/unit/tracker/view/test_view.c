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
#include "tracker/view/view.h"

#define EXIT(code) \
    ((struct command_end){.kind = COMMAND_EXITED, .status = (code), .has_read = true})
#define NO_START(code) ((struct command_end){.kind = COMMAND_EXITED, .status = (code)})
#define TOO_SLOW(why)      \
    ((struct command_end){ \
        .kind = COMMAND_TOO_SLOW, .timeout_ms = 5000, .silence = (why), .has_read = true})

static struct fake_clock now;
static struct clock port;
static struct view view;
static struct console console;
static const struct log entries = {view_log, &view};
static FILE *terminal;

static int set_up(void **)
{
    setenv("TZ", "UTC", 1);
    tzset();
    now = (struct fake_clock){.wall = INT64_C(1798924033000), .mono = 1000000};
    port = fake_clock_port(&now);
    terminal = tmpfile();
    view = (struct view){.fd = fileno(terminal),
                         .clock = &port,
                         .handler = PROCESSOR_COMMAND,
                         .url = "https://shop:s3cr3t@api.example/order?key=s3cr3t",
                         .stop_ms = 10000,
                         .waiting = 3,
                         .lock = PTHREAD_MUTEX_INITIALIZER};
    console = (struct console){.view = &view, .fd = view.fd, .is_terminal = true};
    return 0;
}

static int tear_down(void **)
{
    view_close(&view);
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

static void write_errors(size_t worker, const char *lines)
{
    for (; *lines; lines = strchr(lines, '\n') + 1)
        view_command_observer(&view).error_line(&view, worker, lines, strcspn(lines, "\n"));
}

static void print(const char *line)
{
    const struct ignored_line judged = ignored_line_judge(line, strlen(line));

    view_command_observer(&view).ignored_line(&view, 0, &judged);
}

static void crash(struct command_end end, const char *errors)
{
    write_errors(0, errors);
    view_command_observer(&view).end(&view, 0, &end, NULL);
}

/* Returns how often the terminal has had these words. */
static int times_shown(const char *words)
{
    LOCAL_STRBUF shown = {0};
    int count = 0;

    assert_true(disk_read(view.fd, 0, 1 << 20, &shown) >= 0);
    for (const char *at = strbuf_text(&shown); (at = strstr(at, words)); at++)
        count++;
    return count;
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

/* The last order that had failed succeeds. */
static void recover(void)
{
    succeed(false);
    view.open.retrying = 0;
    view_tick(&view, false);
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
        print(line);
        pass(5);
        crash(TOO_SLOW(SILENCE_NO_ANSWERS), "");
        log_with(&entries, EVENT_PROCESSOR_ENDED, "killed", LOG_TEXT("remedy", "not shown"));
    }
    recover();
}

TEST(python_has_a_syntax_error_forgets_dumps_and_lacks_a_key)
{
    for (int i = 0; i < 9; i++) {
        crash(NO_START(1), "  File \"handler.py\", line 3\n    for l in sys.stdin\n"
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
    crash(NO_START(126), "sh: 1: ./handler.sh: \033[2JPermission denied\n");
    print("ok");
    crash(EXIT(0), "");
    crash(TOO_SLOW(SILENCE_UNFLUSHED), "");
    view_tick(&view, true);
    expect_golden("shell");
}

TEST(an_endpoint_is_down_and_then_fails_until_a_failed_order_succeeds)
{
    const struct attempt_result broken = {.text = "answered 500: no such table: orders"};

    view.handler = PROCESSOR_HTTP;
    attempt(
        1, SEEN_OUTAGE, true,
        (struct attempt_result){.kind = ATTEMPT_UNAVAILABLE, .text = "Couldn't connect to server"});
    log_with(&entries, EVENT_PROCESSOR_UNAVAILABLE, "the same", LOG_TEXT("remedy", "not shown"));
    recover();
    for (int i = 1; i <= 100; i++)
        attempt(i, SEEN_FAILURE, true, broken);
    succeed(true);
    pass(40);
    recover();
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
        recover();
    }
    pass(60);
    expect_golden("flapping");
}

TEST(a_give_up_gets_no_advice_and_one_wrong_answer_is_not_called_slow)
{
    const struct order_facts order = {.id = "A-1", .status = "paid"};

    view_outcome(&view, &(struct record_line){.order = &order,
                                              .outcome = RECORD_DEAD_LETTERED,
                                              .error = "given up by hand: answered 500"});
    view_outcome(&view, &(struct record_line){
                            .order = &order, .outcome = RECORD_DROPPED, .error = "no stock"});
    print("{'id': 'a', 'result': 'ok'}");
    crash((struct command_end){.kind = COMMAND_TOO_SLOW,
                               .timeout_ms = 5000,
                               .ignored = IGNORED_BROKEN},
          "");
    crash(TOO_SLOW(SILENCE_UNEXPLAINED), "");
    expect_golden("advice");
}

TEST(a_handler_that_hangs_shows_what_it_has_written_last)
{
    crash(TOO_SLOW(SILENCE_UNEXPLAINED), "./handler.sh: 3: jqq: not found\n");
    expect_golden("hanging");
}

/* ---- standard error ---- */

#define TRACE                                                                          \
    "\033[31mERROR\033[0m booking failed\njava.lang.IllegalStateException: no stock\n" \
    "\tat Handler.book(Handler.java:3)\n\n\tat Handler.main(Handler.java:9)\n"

TEST(standard_error_is_shown_as_it_comes_and_a_known_block_is_counted)
{
    const struct attempt_result no_reason = {.kind = ATTEMPT_RETRY,
                                             .text = "the command answered retry"};

    write_errors(0, "starting\n\r  0%\r 50%\r100%\n");
    pass(1);
    write_errors(0, TRACE TRACE TRACE);
    attempt(1, SEEN_FAILURE, true, no_reason);
    write_errors(0, "one\n");
    write_errors(1, "of another worker\n");
    write_errors(0, "two\n");
    pass(598);
    write_errors(1, TRACE);
    pass(40);
    write_errors(0, TRACE);
    pass(3);
    crash((struct command_end){.kind = COMMAND_EXITED, .status = 142, .is_idle = true}, "");
    expect_golden("stderr");
}

TEST(a_flood_is_cut_and_counted_and_a_crash_in_it_still_has_its_cause)
{
    for (int i = 0; i < 5000; i++)
        write_errors(0, format_text("line %d\n", i).text);
    crash(EXIT(1), "\033[31mKeyError: 'vat'\033[0m\n");
    pass(10);
    assert_int_equal(times_shown("| line"), 200);
    assert_int_equal(times_shown("crashed (exit status 1):\n    KeyError: 'vat';"), 1);
    assert_int_equal(times_shown(format_text("%s lines of the", format_count(4801).text).text), 1);
    write_errors(0, "calm again\n");
    view_close(&view);
    assert_int_equal(times_shown("| calm again"), 1);
}

TEST(an_old_line_is_not_the_cause_of_a_crash)
{
    write_errors(0, "listening\n");
    pass(5);
    crash(EXIT(3), "");
    assert_int_equal(times_shown("listening"), 1);
}

TEST(an_error_is_the_cause_of_a_crash_although_the_program_ends_slowly)
{
    write_errors(0, "FATAL no db\n");
    pass(5);
    crash(EXIT(3), "");
    assert_int_equal(times_shown("FATAL no db"), 2);
}

TEST(a_count_of_repeats_names_the_repeated_block)
{
    write_errors(0, "got order 1\n");
    pass(1);
    write_errors(0, "got order 2\n");
    pass(1);
    write_errors(0, "ValueError: x\n");
    view_stderr_flush(&view);
    write_errors(0, "got order 1\n");
    view_stderr_flush(&view);
    write_errors(0, "got order 2\n");
    view_close(&view);
    assert_int_equal(times_shown("2 more repeats on standard error, such as: got order 2"), 1);
}

TEST(a_reminder_marks_a_cause_that_it_cuts)
{
    LOCAL_STRBUF error = {0};

    for (int i = 0; i < 60; i++)
        strbuf_adds(&error, i % 2 ? "no " : "stock ");
    for (int i = 0; i < 6; i++)
        settle(i, error.data);
    assert_int_equal(times_shown(CUT_MARK), 0);
    pass(30);
    assert_int_equal(times_shown(CUT_MARK), 1);
}

TEST(a_crash_marks_a_cause_that_it_cuts)
{
    LOCAL_STRBUF error = {0};

    strbuf_adds(&error, "TypeError:");
    while (error.len < CRASH_LINE_SIZE)
        strbuf_adds(&error, " no address");
    strbuf_addc(&error, '\n');
    crash(EXIT(1), error.data);
    assert_int_equal(times_shown(CUT_MARK), 1);
}

/* ---- what the terminal claims ---- */

/* c: an order crashes the command  f: it cannot start  u: the endpoint is unavailable
 * e: an order fails  n: a new order succeeds  s: one succeeds that had failed  r: one is refused
 * A digit: the flow counts so many failing orders. */
static void play(const char *steps)
{
    for (; *steps; steps++) {
        if (*steps == 'c' || *steps == 'f')
            crash(*steps == 'c' ? EXIT(1) : NO_START(1), "KeyError: 'vat'\n");
        else if (*steps == 'e' || *steps == 'u')
            attempt(1, *steps == 'e' ? SEEN_FAILURE : SEEN_OUTAGE, true,
                    (struct attempt_result){.kind = ATTEMPT_RETRY, .text = "no database"});
        else if (*steps == 'n' || *steps == 's')
            succeed(*steps == 'n');
        else if (*steps == 'r')
            settle(1, "no database");
        else
            view.open.retrying = *steps - '0';
        pass(1);
    }
}

TEST(the_handler_works_again_only_when_its_failed_orders_have_succeeded)
{
    static const struct {
        const char *steps;
        int claims;
    } cases[] = {
        {"c1nnc1nn", 0}, {"cc2s1nn", 0}, {"ee2s1r0nn", 0}, {"c1r0nn", 0},   {"fc1n", 0},
        {"ue1n", 0},     {"nns0", 0},    {"c1ns0nn", 1},   {"ee2s1s0", 1},  {"ff0n", 1},
        {"ff3n", 1},     {"eu3ns1n", 0}, {"u3ss0", 1},     {"e1s0e1s0", 2},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        tear_down(NULL);
        set_up(NULL);
        play(cases[i].steps);
        if (times_shown("works again") != cases[i].claims)
            fail_msg("%s: %d claims", cases[i].steps, times_shown("works again"));
    }
}

TEST(a_failure_of_an_endpoint_has_the_remedy_that_fits_it)
{
    static const struct {
        struct attempt_result result;
        const char *remedy; /* NULL: none of the two */
    } cases[] = {
        {{.reason = RECORD_TIMEOUT, .hint = HINT_NO_ANSWER, .text = "no answer in 5000 ms"},
         "processor.timeout_ms"},
        {{.hint = HINT_NO_ANSWER, .text = "Empty reply from server"}, "own log"},
        {{.status = 500, .text = "answered 500"}, "own log"},
        {{.status = 500, .text = "answered 500: 500 Internal Server Error The server"}, "own log"},
        {{.status = 500, .text = "answered 500: no such table"}, NULL},
        {{.status = 429, .text = "answered 429"}, NULL},
        {{.kind = ATTEMPT_UNAVAILABLE, .text = "no connection within 5000 ms"}, NULL},
    };

    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(*cases); i++) {
        const struct attempt_result *r = &cases[i / 2].result;
        const char *remedy = cases[i / 2].remedy ? cases[i / 2].remedy : "";
        bool is_slow = strcmp(remedy, "processor.timeout_ms") == 0;

        tear_down(NULL);
        set_up(NULL);
        view.handler = PROCESSOR_HTTP;
        if (i % 2 == 0 || r->kind == ATTEMPT_UNAVAILABLE)
            attempt(1, SEEN_FAILURE, true, *r);
        else
            view_outcome(&view, &(struct record_line){.order = &(struct order_facts){.id = "A-1"},
                                                      .outcome = RECORD_DEAD_LETTERED,
                                                      .processor = "http",
                                                      .processor_status = r->status,
                                                      .reason = r->reason,
                                                      .error = r->text});
        assert_int_equal(times_shown("processor.timeout_ms"), is_slow);
        assert_int_equal(times_shown("may have stored"), is_slow);
        assert_int_equal(times_shown("own log"), strcmp(remedy, "own log") == 0);
    }
}

TEST(an_unconfirmed_order_says_so_in_its_row_and_is_news_even_among_many_orders)
{
    struct record_line line = {.timestamp_ms = now.wall,
                               .order = &(struct order_facts){.id = "A-1"},
                               .assumed = "answered 200: {\"success\": false}"};

    console_settled(&console, &line);
    console_settled(&console, &line);
    for (int i = 2; i < 10; i++)
        settle(i, NULL);
    line.assumed = "answered 200: {\"error\": \"no address\"}";
    console_settled(&console, &line);
    pass(1);
    expect_golden("unconfirmed");
}

TEST(a_status_that_waiting_cannot_cure_names_its_setting_and_a_refusal_has_its_summary)
{
    static const int statuses[] = {401, 404, 405, 307};
    const struct explanation summary = {.summary = "postcode: Field required"};

    view.handler = PROCESSOR_HTTP;
    for (size_t i = 0; i < sizeof(statuses) / sizeof(*statuses); i++) {
        struct attempt_result r = {.kind = ATTEMPT_RETRY, .status = statuses[i]};

        snprintf(r.text, sizeof(r.text), "answered %d", statuses[i]);
        attempt(1, SEEN_FAILURE, true, r);
    }
    log_with(&entries, EVENT_CIRCUIT_BREAKER_OPENED, "answered 307",
             LOG_TEXT("remedy", "repair the handler"));
    view_outcome(&view, &(struct record_line){.order = &(struct order_facts){.id = "A-2"},
                                              .outcome = RECORD_DEAD_LETTERED,
                                              .error = "answered 422: {\"detail\":[{\"loc\":[]}]}",
                                              .explanation = summary});
    expect_golden("settings");
}

TEST(a_url_that_begins_with_a_reference_is_shown_without_its_secrets)
{
    view.handler = PROCESSOR_HTTP;
    view.url = "${file:/run/api}/hook/s3cr3tK9x?key=s3cr3t";
    attempt(1, SEEN_FAILURE, true, (struct attempt_result){.status = 404, .text = "answered 404"});
    assert_int_equal(times_shown("${file:/run/api}/hook/********?key=********"), 1);
}

TEST(an_unserved_partition_is_shown_until_it_is_served)
{
    log_with(&entries, EVENT_PARTITION_UNSERVED, "rdkafka on 10.0.0.5 holds partition 3",
             LOG_TEXT("remedy", "stop it"));
    pass(31);
    log_plain(&entries, EVENT_PARTITION_SERVED, NULL);
    pass(60);
    assert_int_equal(times_shown("holds partition 3"), 2);
    assert_int_equal(times_shown("served again"), 1);
}
