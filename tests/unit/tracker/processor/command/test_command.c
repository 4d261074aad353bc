#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/utf8.h"
#include "record/record_id.h"
#include "support/fake_log.h"
#include "support/redriven.h"
#include "support/test.h"
#include "tracker/processor/command/command.h"
#include "tracker/processor/command/worker.h"

#define PATIENCE_MS 3600000 /* by the clock of the command; more than any step takes */
#define WAIT_MS     120000  /* limit for a wait, even on the slowest machine */

/* A shell loop over the requests: `line` is a request, `id` its id. */
#define EACH "while read -r line; do id=${line#*\\\"id\\\":\\\"}; id=${id%%\\\"*}; "
#define OK   "echo \"{\\\"id\\\":\\\"$id\\\",\\\"result\\\":\\\"ok\\\"}\"; "
#define DONE "done"

/* The clock of the command is ahead of the system's, by `step_ms` more with each reading. So a test
 * need not wait until a time limit is over. */
static int64_t ahead_ms, step_ms;
static int64_t frozen_ms; /* the time at which the clock is stopped; 0: the clock runs */

struct fixture {
    struct fake_log log;
    struct log log_port;
    struct processor_settings settings;
    struct processor_options options;
    struct command *command;
    struct processor port;
    int64_t timestamp_ms; /* of the records */
    size_t held_before;
    bool is_deferred;
    bool is_redriven; /* each record was at offset 10 less the first time */
};

static int64_t mono_ms(void *)
{
    ahead_ms += step_ms;
    return frozen_ms ? frozen_ms : clock_now_ms() + ahead_ms;
}

static int64_t now(void)
{
    return mono_ms(NULL);
}

static int set_up(void **state)
{
    static const struct clock clock = {.mono_ms = mono_ms};
    struct fixture *f = test_calloc(1, sizeof(*f));

    ahead_ms = step_ms = 0;
    frozen_ms = 0;
    signal(SIGPIPE, SIG_IGN);
    f->log_port = fake_log_port(&f->log);
    f->settings = (struct processor_settings){
        .workers = 1, .timeout_ms = PATIENCE_MS, .max_answer_bytes = 1000};
    f->options = (struct processor_options){
        .settings = &f->settings,
        .clock = &clock,
        .log = &f->log_port,
    };
    *state = f;
    return 0;
}

static void open_command(struct fixture *f, const char *text)
{
    struct err e = {0};

    f->settings.command = (char *)(uintptr_t)text;
    f->command = command_open(&f->options, &f->port, &e);
    assert_non_null(f->command);
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    frozen_ms = 0;
    command_close(f->command, now() + WAIT_MS);
    fake_log_release(&f->log);
    test_free(f);
    return 0;
}

static enum attempt_start start_keyed(struct fixture *f, int64_t offset, const char *key,
                                      struct attempt_result *r)
{
    struct message m = {.topic = "orders",
                        .offset = offset,
                        .timestamp_ms = f->timestamp_ms,
                        .key = key,
                        .key_len = key ? strlen(key) : 0,
                        .value = "{}",
                        .value_len = 2};
    const struct order_facts order = {
        .is_json = true, .is_compact = true, .body = "{}", .body_len = 2};
    struct record_id id;
    const struct attempt a = {.tag = (uint64_t)offset + 1,
                              .message = &m,
                              .order = &order,
                              .id = &id,
                              .number = 1,
                              .held_before = f->held_before,
                              .is_late = f->is_deferred};
    enum attempt_start started;
    char first[64];

    snprintf(first, sizeof(first), "orders/0/%d/5", (int)offset - 10);
    m.headers = redriven_headers(&m, first);
    m.header_count = f->is_redriven ? REDRIVEN_HEADERS : 0;
    id = record_id_of(&m);
    started = f->port.start(f->port.self, &a, now(), r);
    f->port.flush(f->port.self);
    return started;
}

/* Repeats the request until the command accepts it, since the command may be restarting. */
static void ask(struct fixture *f, int64_t offset)
{
    struct attempt_result r;
    int64_t until = clock_now_ms() + WAIT_MS;

    while (start_keyed(f, offset, "key", &r) != ATTEMPT_TAKEN) {
        assert_true(clock_now_ms() < until);
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
        poll(NULL, 0, 5);
    }
}

static void wait_result(struct fixture *f, struct attempt_result *r)
{
    int64_t until = clock_now_ms() + WAIT_MS;
    struct pollfd fd = {.fd = command_wake_fd(f->command), .events = POLLIN};

    while (!f->port.next_result(f->port.self, now(), r)) {
        assert_true(clock_now_ms() < until);
        poll(&fd, 1, 20);
    }
}

static void wait_log(struct fixture *f, enum log_event_id event)
{
    int64_t until = clock_now_ms() + WAIT_MS;
    struct attempt_result r;

    while (fake_log_count(&f->log, event) == 0) {
        assert_true(clock_now_ms() < until);
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
        poll(NULL, 0, 5);
    }
}

static void assert_answer(struct fixture *f, int64_t offset, enum result_kind kind)
{
    struct attempt_result r;

    wait_result(f, &r);
    assert_int_equal(r.tag, offset + 1);
    assert_int_equal(r.kind, kind);
}

/* Waits until the worker that has a request has read it, and the tracker knows it: until then, each
 * turn moves the deadline. */
static void wait_until_read(struct fixture *f)
{
    int64_t until = clock_now_ms() + WAIT_MS;
    struct attempt_result r;
    int64_t before;

    do {
        assert_true(clock_now_ms() < until);
        before = f->port.deadline_ms(f->port.self);
        poll(NULL, 0, 5);
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    } while (f->port.deadline_ms(f->port.self) != before);
}

EACH_TEST(set_up, tear_down)

/* ---- answers ---- */
TEST(each_order_is_answered)
{
    struct fixture *f = *state;

    open_command(f, EACH OK DONE);
    for (int64_t i = 0; i < 100; i++)
        ask(f, i);
    for (int64_t i = 0; i < 100; i++)
        assert_answer(f, i, ATTEMPT_OK);
    assert_int_equal(f->log.count, 0);
}

TEST(a_receipt_an_error_and_a_delay_come_with_the_answer)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, "read -r l; printf '%s\\n' "
                    "'{\"id\":\"orders/0/7\",\"result\":\"retry\",\"error\":\"a\\nb\","
                    "\"retry_after_ms\":70,\"receipt\":\"inv-\\u00e9\"}'; cat >/dev/null");
    ask(f, 7);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    assert_int_equal(r.reason, RECORD_PROCESS);
    assert_string_equal(r.text, "a\nb");
    assert_int_equal(r.retry_after_ms, 70);
    assert_int_equal(r.receipt_len, strlen("inv-\xc3\xa9"));
    assert_memory_equal(r.receipt, "inv-\xc3\xa9", r.receipt_len);
}

TEST(a_receipt_may_be_a_number_and_the_last_line_may_lack_its_end)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, "read -r l; printf '{\"id\":\"orders/0/7\",\"result\":\"ok\",\"receipt\":77}'");
    ask(f, 7);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_OK);
    assert_string_equal(r.receipt, "77");
}

TEST(answers_may_come_in_any_order)
{
    struct fixture *f = *state;

    open_command(f, "read -r a; read -r b; "
                    "echo '{\"id\":\"orders/0/1\",\"result\":\"ok\"}'; "
                    "echo '{\"id\":\"orders/0/0\",\"result\":\"reject\"}'; cat >/dev/null");
    ask(f, 0);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK);
    assert_answer(f, 0, ATTEMPT_REJECT);
}

TEST(the_time_of_the_handler_is_without_that_of_the_orders_before)
{
    struct fixture *f = *state;
    struct attempt_result r[2];
    int64_t begin_ms;

    open_command(f, "read -r a; read -r b; "
                    "echo '{\"id\":\"orders/0/0\",\"result\":\"ok\"}'; "
                    "echo '{\"id\":\"orders/0/1\",\"result\":\"ok\"}'; cat >/dev/null");
    ask(f, 0);
    begin_ms = now();
    ask(f, 1);
    assert_int_equal(f->port.load(f->port.self).busy, 1);
    for (int i = 0; i < 2; i++) {
        ahead_ms += 5000;
        wait_result(f, &r[i]);
        assert_true(r[i].handler_ms >= 5000);
    }
    assert_true(r[0].handler_ms + r[1].handler_ms <= now() - begin_ms + 1000);
    assert_int_equal(f->port.load(f->port.self).busy, 0);
}

/* They build its id from topic, partition and offset, or cut it off the id. */
TEST(commands_that_know_only_short_ids_get_redriven_orders_done)
{
    struct fixture *f = *state;

    f->is_redriven = true;
    open_command(f, "read -r a; read -r b; read -r c; "
                    "echo '{\"id\":\"orders/0/27\",\"result\":\"ok\"}'; "
                    "echo '{\"id\":\"orders/0/18\",\"result\":\"reject\"}'; "
                    "echo '{\"id\":\"orders/0/18\",\"result\":\"ok\"}'; cat >/dev/null");
    ask(f, 28);
    ask(f, 27);
    ask(f, 18);
    assert_answer(f, 27, ATTEMPT_OK);
    assert_answer(f, 18, ATTEMPT_REJECT); /* its own place comes first */
    assert_answer(f, 28, ATTEMPT_OK);
}

/* A topic that was created again has the same offsets. */
TEST(a_late_answer_to_an_order_does_not_count_for_another_at_the_same_place)
{
    struct fixture *f = *state;

    f->timestamp_ms = 1;
    open_command(f,
                 "id() { sed 's/{\"id\":\"\\([^\"]*\\)\".*/\\1/'; }; read -r a; read -r b; "
                 "echo \"{\\\"id\\\":\\\"$(echo \"$b\" | id)\\\",\\\"result\\\":\\\"reject\\\"}\"; "
                 "echo \"{\\\"id\\\":\\\"$(echo \"$a\" | id)\\\",\\\"result\\\":\\\"ok\\\"}\"; "
                 "cat >/dev/null");
    ask(f, 0);
    f->timestamp_ms = 2;
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_REJECT);
    assert_answer(f, 0, ATTEMPT_OK);
}

TEST(what_answers_nothing_does_no_harm_and_is_logged)
{
    struct fixture *f = *state;

    open_command(f, EACH "i=0; while [ $i -lt 50 ]; do echo babble $i; i=$((i+1)); done; "
                         "echo '{\"id\":\"orders/0/99\",\"result\":\"ok\"}'; " OK OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK);
    assert_in_range(fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED), 51, 104);
    assert_true(f->port.load(f->port.self).answers_ignored >= 51);
}

/* Threads that print, pretty printers, and programs that print no line end; each thing in a
 * write of its own, and all at once. */
TEST(answers_need_no_line_of_their_own)
{
    static const char *const commands[] = {
        "read -r a; read -r b; read -r c; printf '%s%s\\n\\n' "
        "'{\"id\":\"orders/0/0\",\"result\":\"ok\"}' '{\"id\":\"orders/0/1\",\"result\":\"ok\"}'; "
        "printf '{\\n  \"id\": \"orders/0/2\",\\n  \"of\": {},\\n  \"result\": \"ok\"\\n}'; read "
        "-r d",
        "jq --unbuffered '{id, result: \"ok\"}'",
        "jq --unbuffered -j '{id, result: \"ok\"}'",
        "jq --unbuffered -j --indent 3 '{id, result: \"ok\"}'",
        EACH "for part in '{' ' \"id\":' \" \\\"$id\\\",\" ' \"result\": \"ok\"' '}'; do "
             "echo \"$part\"; sleep 0.01; done; " DONE,
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        open_command(f, commands[i]);
        for (int64_t k = 0; k < 3; k++)
            ask(f, k);
        for (int64_t k = 0; k < 3; k++)
            assert_answer(f, k, ATTEMPT_OK);
        assert_int_equal(f->port.load(f->port.self).answers_ignored, 0);
        command_close(f->command, now() + WAIT_MS);
    }
    f->command = NULL;
}

/* Loggers write JSON to standard output, with the id that the program has bound to them. */
TEST(a_line_of_a_logger_is_no_answer)
{
    struct fixture *f = *state;

    open_command(
        f, EACH
        "echo \"{\\\"level\\\":30,\\\"id\\\":\\\"$id\\\"}\"; "
        "echo \"INFO {\\\"id\\\":\\\"$id\\\",\\\"result\\\":\\\"reject\\\"}\"; "
        "printf '{\\n  \"was\": [\\n    {\"id\":\"%s\",\"result\":\"reject\"}\\n  ]\\n}\\n' "
        "\"$id\"; "
        "echo \"{\\\"level\\\":50,\\\"id\\\":\\\"$id\\\",\\\"error\\\":\\\"slow\\\"}\"; " OK DONE);
    for (int64_t i = 0; i < 10; i++)
        ask(f, i);
    for (int64_t i = 0; i < 10; i++)
        assert_answer(f, i, ATTEMPT_OK);
    assert_int_equal(f->port.load(f->port.self).answers_ignored, 40);
}

/* It could be the first line of an answer, until the answer comes. */
TEST(a_line_that_opens_a_bracket_takes_no_answer_with_it)
{
    struct fixture *f = *state;

    open_command(f, EACH "echo '[working on it'; sleep 0.05; " OK DONE);
    for (int64_t i = 0; i < 3; i++)
        ask(f, i);
    for (int64_t i = 0; i < 3; i++)
        assert_answer(f, i, ATTEMPT_OK);
    assert_int_equal(f->port.load(f->port.self).answers_ignored, 3);
}

TEST(an_error_without_a_result_is_a_retry_when_the_time_is_over)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "echo \"{\\\"id\\\":\\\"$id\\\",\\\"error\\\":\\\"slow\\\"}\"; " DONE);
    ask(f, 0);
    ask(f, 1);
    while (f->port.load(f->port.self).answers_ignored < 2)
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    for (uint64_t tag = 1; tag <= 2; tag++) {
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 1);
        assert_int_equal(r.tag, tag);
        assert_int_equal(r.kind, ATTEMPT_RETRY);
        assert_int_equal(r.reason, RECORD_PROCESS);
    }
    ask(f, 2);
    assert_int_equal(fake_log_count(&f->log, EVENT_PROCESSOR_ENDED), 0);
}

/* A shell handler puts a message with quotes into its answer. */
TEST(an_answer_that_is_no_json_ends_no_worker)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(
        f, EACH "echo \"{\\\"id\\\":\\\"$id\\\",\\\"result\\\":\\\"reject\\\",\\\"error\\\":\\\"no "
                "\\\"x\\\"\\\"}\"; " DONE);
    ask(f, 0);
    while (f->port.load(f->port.self).answers_ignored < 1)
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    assert_int_equal(f->port.next_result(f->port.self, now(), &r), 1);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    assert_int_equal(r.reason, RECORD_PROCESS);
    assert_non_null(strstr(r.text, "processor.answer_ignored"));
    assert_int_equal(fake_log_count(&f->log, EVENT_PROCESSOR_ENDED), 0);
}

TEST(a_result_that_is_unknown_is_tried_again)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "echo \"{\\\"id\\\":\\\"$id\\\",\\\"result\\\":\\\"fine\\\"}\"; " DONE);
    ask(f, 0);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    assert_string_equal(r.text, "the answer's result is \"fine\" and not ok, retry or reject");
}

TEST(a_line_that_is_too_long_is_left_out)
{
    struct fixture *f = *state;

    open_command(f, EACH "head -c 300000 /dev/zero | tr '\\0' x; echo; " OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    assert_int_equal(fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED), 1);
    assert_int_equal(f->port.load(f->port.self).answers_ignored, 1);
}

TEST(a_line_that_is_too_long_is_left_out_however_it_is_read)
{
    struct fixture *f = *state;

    f->settings.max_answer_bytes = 100;
    open_command(f, EACH "printf '%0200d\\n' 0; " OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    assert_int_equal(f->port.load(f->port.self).answers_ignored, 1);
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED)->error,
                        "(a line longer than processor.max_answer_bytes)");
}

TEST(each_line_on_standard_error_is_logged)
{
    struct fixture *f = *state;

    open_command(f, EACH "echo 'out of paper' >&2; " OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    wait_log(f, EVENT_PROCESSOR_STDERR);
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_STDERR)->error, "out of paper");
}

TEST(orders_of_one_key_go_to_one_copy)
{
    struct fixture *f = *state;
    struct attempt_result r;
    char first[64] = "";
    int copies = 0;

    f->settings.workers = 4;
    open_command(f, EACH "echo \"{\\\"id\\\":\\\"$id\\\",\\\"result\\\":\\\"ok\\\",\\\"receipt\\\":"
                         "\\\"$$\\\"}\"; " DONE);
    for (int64_t i = 0; i < 10; i++) {
        assert_int_equal(start_keyed(f, i, "same", &r), ATTEMPT_TAKEN);
        wait_result(f, &r);
        if (i == 0)
            memcpy(first, r.receipt, r.receipt_len + 1);
        assert_string_equal(r.receipt, first);
    }
    for (int64_t i = 10; i < 40; i++) {
        assert_int_equal(start_keyed(f, i, NULL, &r), ATTEMPT_TAKEN);
        wait_result(f, &r);
        copies += strcmp(r.receipt, first) != 0;
    }
    assert_in_range(copies, 5, 29);
}

TEST(a_command_that_does_not_read_gets_no_more)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int64_t taken = 0;

    open_command(f, "sleep 1000");
    while (taken < 100000 && start_keyed(f, taken, "key", &r) == ATTEMPT_TAKEN)
        taken++;
    assert_in_range(taken, 1000, 10000); /* requests of about 150 bytes */
    assert_int_equal(start_keyed(f, taken, "key", &r), ATTEMPT_FULL);
    command_close(f->command, now());
    f->command = NULL;
}

TEST(an_order_that_is_sent_twice_has_two_answers)
{
    struct fixture *f = *state;

    open_command(f, "read -r a; read -r b; read -r c; "
                    "echo '{\"id\":\"orders/0/0\",\"result\":\"ok\"}'; "
                    "echo '{\"id\":\"orders/0/0\",\"result\":\"reject\"}'; "
                    "echo '{\"id\":\"orders/0/2\",\"result\":\"ok\"}'; cat >/dev/null");
    ask(f, 0);
    ask(f, 0);
    ask(f, 2);
    assert_answer(f, 0, ATTEMPT_OK);
    assert_answer(f, 0, ATTEMPT_REJECT);
    assert_answer(f, 2, ATTEMPT_OK);
}

/* ---- the process ---- */

TEST(the_end_of_a_command_is_no_fault_of_its_orders)
{
    struct fixture *f = *state;
    struct attempt_result r;
    siginfo_t ended;

    open_command(f, EACH "case $id in orders/0/1/*) echo 'no disk' >&2; exit 3;; esac; " OK DONE);
    ask(f, 0);
    ask(f, 1);
    ask(f, 2);
    assert_int_equal(waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT), 0);
    /* A second later: so that one turn reads the answer and notices the end. */
    ahead_ms += 1000;
    assert_int_equal(f->port.next_result(f->port.self, now(), &r), 1);
    assert_int_equal(r.kind, ATTEMPT_OK);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_string_equal(r.text, "command ended with exit status 3: no disk");
    assert_answer(f, 2, ATTEMPT_UNAVAILABLE);
    assert_non_null(strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->fields,
                           "oldest=partition 0 offset 1"));
    ask(f, 4);
    assert_answer(f, 4, ATTEMPT_OK);
    assert_int_equal(f->port.load(f->port.self).answers_ignored, 0);
}

/* As the languages print them; the rest are details. */
TEST(the_log_names_the_line_with_the_error)
{
    static const char *const cases[][2] = {
        {"Error: connect ECONNREFUSED db1:5432", /* Node */
         "node:events:502\n      throw er; // Unhandled 'error' event\n      ^\n\n"
         "Error: connect ECONNREFUSED db1:5432\n    at TCPConnectWrap.afterConnect "
         "(node:net:1611)\n"
         "Emitted 'error' event on Socket instance at:\n    at emitErrorNT (node:internal:169) {\n"
         "  errno: -111,\n  port: 1\n}\n\nNode.js v20.20.2"},
        {"app.Closed: db1 refused", /* Python */
         "Traceback (most recent call last):\n  File \"x.py\", line 3, in f\n    f()\n"
         "app.Closed: db1 refused\n\tIs the server running on that host?"},
        {"Caused by: java.net.ConnectException: db1 refused",
         "Exception in thread \"main\" java.lang.IllegalStateException: cannot start\n"
         "\tat E.main(E.java:2)\nCaused by: java.net.ConnectException: db1 refused\n"
         "\tat ErrorHandler.run(E.java:1)\n\t... 1 more"},
        {"panic: start: db1 refused", /* Go */
         "panic: start: db1 refused\n\ngoroutine 1 [running]:\nmain.(*handler).onError(0x57c578?)\n"
         "\t/src/g.go:4 +0x73\nmain.main()\n\t/src/g.go:5 +0x1d\nexit status 2"},
        {"2026/12/22 16:46:31 db1 refused", "2026/12/22 16:46:31 db1 refused\nexit status 1"},
        {"PHP Fatal error:  Uncaught RuntimeException: db1 refused in /src/p.php:1",
         "PHP Fatal error:  Uncaught RuntimeException: db1 refused in /src/p.php:1\nStack trace:\n"
         "#0 /src/p.php(1): f()\n#1 {main}\n  thrown in /src/p.php on line 1"},
        {"called `Result::unwrap()` on an `Err` value: \"db1 refused\"", /* Rust */
         "\nthread 'main' panicked at r.rs:1:71:\ncalled `Result::unwrap()` on an `Err` value: "
         "\"db1 refused\"\nnote: run with `RUST_BACKTRACE=1`"},
#define LONG_ERROR                                                                            \
    "error: connection to orders-primary.eu-central-1.example.com (10.20.30.40), port 5432, " \
    "as user tracker failed: the certificate of the server has expired on 2026-12-01: renew it"
        {LONG_ERROR, LONG_ERROR},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
        char expected[300];
        struct attempt_result r;

        /* PHP without its php.ini writes errors to standard output. */
        if (i % 2 && !strstr(cases[i / 2][0], "Fatal"))
            continue;
        setenv("OUTPUT", cases[i / 2][1], 1);
        open_command(f, i % 2 ? "read -r a; echo \"$OUTPUT\"; exit 1"
                              : "read -r a; echo \"$OUTPUT\" >&2; exit 1");
        ask(f, 0);
        wait_result(f, &r);
        snprintf(expected, sizeof(expected), "command ended with exit status 1: %s",
                 cases[i / 2][0]);
        assert_string_equal(r.text, expected);
        command_close(f->command, now() + WAIT_MS);
    }
    f->command = NULL;
}

TEST(a_command_that_cannot_run_is_started_again_with_backoff)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int64_t until = clock_now_ms() + WAIT_MS;

    open_command(f, "exit 1");
    while (fake_log_count(&f->log, EVENT_PROCESSOR_ENDED) < 3) {
        assert_true(clock_now_ms() < until);
        if (start_keyed(f, 0, "key", &r) == ATTEMPT_ANSWERED)
            assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
        while (f->port.next_result(f->port.self, now(), &r))
            assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
        poll(NULL, 0, 5);
    }
    assert_non_null(strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->fields, "delay_ms=400"));
}

TEST(one_that_takes_only_so_many_orders_is_started_again_at_once)
{
    struct fixture *f = *state;

    open_command(f, EACH OK "exit 0; " DONE);
    for (int64_t i = 0; i < 3; i++)
        ask(f, i);
    assert_answer(f, 0, ATTEMPT_OK);
    assert_answer(f, 1, ATTEMPT_AGAIN);
    assert_answer(f, 2, ATTEMPT_AGAIN);
    assert_non_null(strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->fields, "delay_ms=0"));
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK);
}

TEST(an_order_that_ends_a_command_that_had_answered_may_be_at_fault)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "n=x$n; [ $n = xx ] && exit 1; " OK DONE);
    for (int64_t i = 0; i < 3; i++)
        ask(f, i);
    assert_answer(f, 0, ATTEMPT_OK);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_true(r.is_alone);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_false(r.is_alone);
}

/* The tracker pauses between the orders. With delays of its own, a command that several orders end
 * would keep the others waiting for minutes. */
TEST(a_command_that_orders_end_is_started_again_at_once)
{
    struct fixture *f = *state;

    open_command(f, EACH "case $id in orders/0/0/*) ;; *) exit 1;; esac; " OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    for (int64_t i = 1; i < 4; i++) {
        ask(f, i);
        assert_answer(f, i, ATTEMPT_UNAVAILABLE);
        assert_non_null(
            strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->fields, "delay_ms=0"));
    }
}

TEST(a_deferred_order_may_be_at_fault_once_the_command_has_read_it)
{
    static const struct {
        const char *command;
        bool is_deferred, may_be_at_fault;
    } cases[] = {
        {"read -r line; exit 1", true, true},
        {"read -r line; exit 1", false, false},
        {"kill -STOP $$; exit 1", true, false},
    };
    struct fixture *f = *state;
    struct attempt_result r;
    siginfo_t stopped;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        bool stops = strstr(cases[i].command, "STOP") != NULL;

        f->is_deferred = cases[i].is_deferred;
        open_command(f, cases[i].command);
        ask(f, 0);
        if (stops && waitid(P_ALL, 0, &stopped, WSTOPPED) == 0)
            kill(stopped.si_pid, SIGCONT);
        wait_result(f, &r);
        assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
        assert_int_equal(r.is_alone, cases[i].may_be_at_fault);
        assert_int_equal(r.may_be_broken, cases[i].may_be_at_fault);
        command_close(f->command, now());
        f->command = NULL;
    }
}

TEST(a_command_that_has_answered_is_not_broken)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->is_deferred = true;
    open_command(f, EACH "case $id in orders/0/1/*) exit 1;; esac; " OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    ask(f, 1);
    wait_result(f, &r);
    assert_true(r.is_alone);
    assert_false(r.may_be_broken);
}

TEST(a_deferred_order_loses_the_time_of_a_slow_start_when_a_new_one_waits)
{
    struct fixture *f = *state;

    f->is_deferred = true;
    open_command(f, "while read -r line; do :; done");
    for (int64_t limit = PATIENCE_MS; limit <= 2 * PATIENCE_MS; limit *= 2) {
        ask(f, 0);
        wait_until_read(f);
        ahead_ms += limit;
        assert_answer(f, 0, ATTEMPT_RETRY);
    }
    ask(f, 0);
    wait_until_read(f);
    assert_true(f->port.deadline_ms(f->port.self) > now() + 3 * PATIENCE_MS);
    f->is_deferred = false;
    ask(f, 1);
    assert_in_range(f->port.deadline_ms(f->port.self) - now(), PATIENCE_MS - WAIT_MS, PATIENCE_MS);
}

TEST(the_time_limit_begins_when_a_new_process_reads)
{
    struct fixture *f = *state;
    struct attempt_result r;
    siginfo_t stopped;

    open_command(f, "kill -STOP $$; read -r a; read -r b");
    assert_int_equal(waitid(P_ALL, 0, &stopped, WSTOPPED), 0);
    ask(f, 0);
    for (int i = 0; i < 15; i++) {
        ahead_ms += PATIENCE_MS;
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    }
    ahead_ms += PATIENCE_MS / 2;
    kill(stopped.si_pid, SIGCONT);
    wait_until_read(f);
    assert_in_range(f->port.deadline_ms(f->port.self) - now(), PATIENCE_MS - WAIT_MS, PATIENCE_MS);
    ahead_ms += PATIENCE_MS;
    assert_answer(f, 0, ATTEMPT_RETRY);
}

/* Returns a letter for each result: I if it was interrupted, and otherwise a dot. */
static const char *interruptions(struct fixture *f, size_t count)
{
    static char letters[8];
    struct attempt_result r;

    for (size_t i = 0; i < count; i++) {
        wait_result(f, &r);
        letters[i] = r.was_interrupted ? 'I' : '.';
    }
    letters[count] = '\0';
    return letters;
}

/* The shell reads byte by byte. These commands go on once the pipe has all requests. */
#define AWAIT_SIGNAL "trap 'go=1' USR1; echo $$ >&2; until [ $go ]; do sleep 0.01; done; "

static void ask_four_at_once(struct fixture *f, const char *command)
{
    fake_log_release(&f->log);
    f->log = (struct fake_log){0};
    open_command(f, command);
    wait_log(f, EVENT_PROCESSOR_STDERR);
    for (int offset = 0; offset < 4; offset++)
        ask(f, offset);
    kill((pid_t)strtol(fake_log_last(&f->log, EVENT_PROCESSOR_STDERR)->error, NULL, 10), SIGUSR1);
}

TEST(a_crash_interrupts_the_requests_that_the_process_has_read)
{
    static const char *const cases[][2] = {
        {AWAIT_SIGNAL "exit 1", "...."},
        {AWAIT_SIGNAL "read -r a; read -r b; kill -9 $$", "II.."},
        {AWAIT_SIGNAL "read -r a; read -r b; exit 0", "II.."},
        {AWAIT_SIGNAL EACH OK "read -r b; read -r c; exit 1; " DONE, ".II."},
        {AWAIT_SIGNAL EACH OK "read -r b; read -r c; exit 0; " DONE, "...."},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        ask_four_at_once(f, cases[i][0]);
        assert_string_equal(interruptions(f, 4), cases[i][1]);
        command_close(f->command, now());
        f->command = NULL;
    }
}

TEST(a_kill_interrupts_the_requests_that_the_process_has_read)
{
    struct fixture *f = *state;

    ask_four_at_once(f, AWAIT_SIGNAL "read -r a; read -r b; read -r c; echo read; sleep 1000");
    wait_log(f, EVENT_PROCESSOR_ANSWER_IGNORED);
    ahead_ms += 17 * PATIENCE_MS;
    assert_string_equal(interruptions(f, 4), "III.");
    command_close(f->command, now());
    f->command = NULL;
}

TEST(a_process_that_never_reads_is_killed_in_the_end)
{
    struct fixture *f = *state;

    open_command(f, "exec sleep 1000");
    ask(f, 0);
    ahead_ms += 17 * PATIENCE_MS;
    assert_answer(f, 0, ATTEMPT_RETRY);
    assert_non_null(strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->error,
                           "it has not read its standard input"));
    command_close(f->command, now());
    f->command = NULL;
}

TEST(a_process_that_reads_and_needs_long_to_start_gets_more_time_for_its_first_answer)
{
    struct fixture *f = *state;

    open_command(f, "while read -r line; do :; done");
    for (int64_t limit = PATIENCE_MS; limit <= 4 * PATIENCE_MS; limit *= 2) {
        ask(f, 0);
        wait_until_read(f);
        assert_in_range(f->port.deadline_ms(f->port.self) - now(), limit - WAIT_MS, limit);
        ahead_ms += limit;
        assert_answer(f, 0, ATTEMPT_RETRY);
    }
}

/* The first one may have started before there was an order: nobody knows how long it took. */
TEST(one_that_has_answered_before_gets_more_time_after_several_did_not)
{
    struct fixture *f = *state;

    open_command(f, EACH "case $id in orders/0/1/*) sleep 1000;; esac; " OK DONE);
    ask(f, 0);
    assert_answer(f, 0, ATTEMPT_OK);
    for (int i = 0; i < 3; i++) {
        ask(f, 1);
        wait_until_read(f);
        ahead_ms += PATIENCE_MS + 60000;
        assert_answer(f, 1, ATTEMPT_RETRY);
    }
    ask(f, 1);
    wait_until_read(f);
    assert_true(f->port.deadline_ms(f->port.self) > now() + PATIENCE_MS);
    ahead_ms += 2 * PATIENCE_MS + 60000;
    assert_answer(f, 1, ATTEMPT_RETRY); /* or the end of the test would wait for it */
}

TEST(for_a_command_that_writes_no_answer_the_log_has_its_lines)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "echo \". $id\"; " DONE);
    ask(f, 0);
    while (fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED) == 0)
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    assert_answer(f, 0, ATTEMPT_RETRY);
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->error,
                        "did not answer an order within 3600000 ms, so the tracker killed it; what "
                        "it writes is no answer: . orders/0/0/0/b45140a4");
}

TEST(a_timeout_after_a_malformed_answer_says_what_an_answer_needs)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "echo \"{\\\"id\\\":\\\"$id\\\",\\\"status\\\":\\\"ok\\\"}\"; " DONE);
    ask(f, 0);
    while (fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED) == 0)
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    wait_result(f, &r);
    assert_int_equal(r.reason, RECORD_TIMEOUT);
    assert_string_equal(r.text,
                        "no answer in 3600000 ms: the command's output was ignored; an answer "
                        "needs \"result\" and the \"id\" of the request, not of the order");
    /* An entry with a remedy also goes to the terminal. */
    assert_non_null(strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->fields, "remedy"));
}

TEST(a_timeout_after_a_greeting_does_not_blame_the_greeting)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "echo connecting; " DONE);
    ask(f, 0);
    while (fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED) == 0)
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    wait_result(f, &r);
    assert_string_equal(r.text, "no answer in 3600000 ms");
}

TEST(what_it_writes_instead_is_cut_between_two_characters)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "printf 'xx%0100d\\n' 0 | sed 's/0/\u00fc/g'; " DONE);
    ask(f, 0);
    ask(f, 1);
    while (fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED) == 0)
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    assert_answer(f, 0, ATTEMPT_RETRY);
    wait_result(f, &r);
    assert_non_null(strstr(r.text, "is no answer: xx\u00fc"));
    assert_true(utf8_valid(r.text, strlen(r.text), NULL));
}

TEST(a_command_that_closes_its_output_is_killed)
{
    struct fixture *f = *state;
    struct attempt_result r;

    step_ms = 100;
    open_command(f, "exec >&-; exec sleep 1000");
    ask(f, 0);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_string_equal(r.text, "command closed its standard output, so the tracker killed it");
}

/* The kernel kills a process in this way when memory runs out. */
TEST(one_that_another_program_kills_is_not_blamed_and_its_last_words_are_logged)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, "read -r a; printf 'no memory' >&2; kill -9 $$");
    ask(f, 0);
    wait_result(f, &r);
    assert_string_equal(r.text, "command ended by signal 9 (Killed): no memory");
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_STDERR)->error, "no memory");
}

TEST(a_command_that_closes_its_input_is_killed)
{
    struct fixture *f = *state;
    struct attempt_result r = {0};
    int64_t until = clock_now_ms() + WAIT_MS;

    step_ms = 100;
    open_command(f, "exec <&-; exec sleep 1000");
    for (int64_t i = 0; f->port.next_result(f->port.self, now(), &r) == 0; i++) {
        struct attempt_result none;

        assert_true(clock_now_ms() < until);
        start_keyed(f, i, "key", &none);
        f->port.flush(f->port.self);
        poll(NULL, 0, 5);
    }
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_string_equal(r.text, "command closed its standard input, so the tracker killed it");
}

/* Memory is released as the command reads, although the buffer is never empty. */
TEST(what_a_process_has_taken_is_not_kept)
{
    const size_t size = (size_t)4 << 20;
    const size_t taken = (size_t)2 << 20;
    const struct processor_settings settings = {
        .command = (char *)"head -c 2097152 >/dev/null; exec sleep 1000", .max_answer_bytes = 1000};
    int epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    struct worker w;
    struct err e = {0};
    int64_t until = clock_now_ms() + WAIT_MS;

    worker_init(&w, &settings, epoll_fd);
    assert_int_equal(worker_start(&w, now(), &e), 0);
    strbuf_reserve(&w.out, size);
    memset(w.out.data, 'x', size);
    w.out.len = size;
    while (w.out.len > size - taken) {
        assert_true(clock_now_ms() < until);
        worker_flush(&w);
        poll(NULL, 0, 1);
    }
    assert_true(w.out.len <= size - taken + ((size_t)1 << 19));
    worker_kill(&w);
    while (!worker_has_ended(&w, now()))
        poll(NULL, 0, 5);
    worker_release(&w);
    close(epoll_fd);
}

/* The advice to flush each answer is for a command that never answered. One order may be at fault,
 * but not always the worker's first one. */
TEST(a_worker_that_is_always_silent_while_another_answers_may_wait_for_that)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->settings.workers = 2;
    open_command(f, EACH "case $id in orders/0/[12]/*) sleep 1000;; esac; " OK DONE);
    assert_int_equal(start_keyed(f, 0, "b", &r), ATTEMPT_TAKEN);
    ask(f, 1); /* its key belongs to the other worker */
    assert_answer(f, 0, ATTEMPT_OK);
    wait_until_read(f);
    ahead_ms += PATIENCE_MS;
    wait_result(f, &r);
    assert_int_equal(r.reason, RECORD_TIMEOUT);
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->error,
                        "did not answer an order within 3600000 ms, so the tracker killed it");
    ask(f, 2);
    wait_until_read(f);
    ahead_ms += 2 * PATIENCE_MS; /* as at each start after a silent one */
    wait_result(f, &r);
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->error,
                        "did not answer an order within 3600000 ms, so the tracker killed it; it "
                        "has never answered, others have: does it wait for them?");
}

/* Without a flush, a block of many answers ends within one of them. */
TEST(a_worker_that_wrote_half_an_answer_is_advised_to_flush)
{
    struct fixture *f = *state;

    open_command(
        f,
        EACH "printf '{\"id\":\"%s\",\"result\":\"ok\"}\\n{\"id\":\"ord' $id; sleep 1000; " DONE);
    ask(f, 0);
    ask(f, 1);
    assert_answer(f, 0, ATTEMPT_OK);
    ahead_ms += PATIENCE_MS;
    assert_answer(f, 1, ATTEMPT_RETRY);
    assert_non_null(strstr(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->error, "flush each"));
}

TEST(no_answer_in_time_ends_the_command_and_only_the_first_is_at_fault)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_command(f, EACH "case $id in orders/0/1/*) sleep 1000;; esac; " OK DONE);
    for (int64_t i = 0; i < 3; i++)
        ask(f, i);
    assert_answer(f, 0, ATTEMPT_OK);
    assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    ahead_ms += PATIENCE_MS;
    wait_result(f, &r);
    assert_int_equal(r.tag, 2);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    assert_int_equal(r.reason, RECORD_TIMEOUT);
    assert_string_equal(r.text, "no answer in 3600000 ms");
    assert_answer(f, 2, ATTEMPT_UNAVAILABLE);
    assert_string_equal(fake_log_last(&f->log, EVENT_PROCESSOR_ENDED)->error,
                        "did not answer an order within 3600000 ms, so the tracker killed it");
    ask(f, 4);
    assert_answer(f, 4, ATTEMPT_OK);
}

/* As if this program was stopped for a while: the answers were in time, only the reader is late. */
TEST(answers_that_wait_to_be_read_are_in_time)
{
    struct fixture *f = *state;
    struct attempt_result r;
    struct pollfd fd;
    int64_t late;

    f->settings.timeout_ms = PATIENCE_MS;
    open_command(f, "read -r a; read -r b; read -r c; printf '%s\\n%s\\n' "
                    "'{\"id\":\"orders/0/0\",\"result\":\"ok\"}' "
                    "'{\"id\":\"orders/0/1\",\"result\":\"ok\"}'; "
                    "read -r d; echo '{\"id\":\"orders/0/2\",\"result\":\"ok\"}'; read -r e");
    for (int64_t i = 0; i < 3; i++)
        ask(f, i);
    fd = (struct pollfd){.fd = command_wake_fd(f->command), .events = POLLIN};
    assert_int_equal(poll(&fd, 1, WAIT_MS), 1);
    late = now() + 2 * PATIENCE_MS;
    for (uint64_t tag = 1; tag <= 2; tag++) {
        assert_int_equal(f->port.next_result(f->port.self, late, &r), 1);
        assert_int_equal(r.tag, tag);
        assert_int_equal(r.kind, ATTEMPT_OK);
    }
    /* The time limit of the third order starts now, when it is the oldest. */
    assert_int_equal(f->port.next_result(f->port.self, late + PATIENCE_MS - 1, &r), 0);
    ask(f, 3);
    assert_answer(f, 2, ATTEMPT_OK);
}

TEST(a_command_that_babbles_without_end_holds_no_turn_up_and_has_no_more_time)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int64_t until = clock_now_ms() + WAIT_MS;

    open_command(f, "read -r a; exec yes");
    ask(f, 0);
    while (f->port.load(f->port.self).answers_ignored < 100000) {
        assert_true(clock_now_ms() < until);
        assert_int_equal(f->port.next_result(f->port.self, now(), &r), 0);
    }
    ahead_ms += PATIENCE_MS;
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    assert_int_equal(r.reason, RECORD_TIMEOUT);
    assert_true((int64_t)fake_log_count(&f->log, EVENT_PROCESSOR_ANSWER_IGNORED) <
                f->port.load(f->port.self).answers_ignored / 10);
}

TEST(nothing_that_is_open_here_is_open_there)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int leak = open("/dev/null", O_RDONLY); /* without O_CLOEXEC */

    assert_true(leak > 2);
    f->settings.max_answer_bytes = 100000;
    open_command(f, EACH
                 "n=$(ls /proc/self/fd | wc -l); echo \"{\\\"id\\\":\\\"$id\\\",\\\"result\\\":"
                 "\\\"ok\\\",\\\"receipt\\\":\\\"$n\\\"}\"; " DONE);
    ask(f, 0);
    wait_result(f, &r);
    assert_string_equal(r.receipt, "4"); /* the standard streams and ls's folder */
    close(leak);
}

/* ---- the stop ---- */

/* Runs `loop` and, after the end of its input, a command that ends in order, seconds later by the
 * clock of the tracker. Asks for one order, awaits its answer if there is one, and closes. */
static void close_in_order(struct fixture *f, const char *loop, bool is_answered)
{
    char path[] = "/tmp/test_command.XXXXXX";
    char text[256];
    int fd = mkstemp(path);

    assert_true(fd >= 0);
    snprintf(text, sizeof(text), "%s; sleep 0.2; echo end >%s", loop, path);
    open_command(f, text);
    ask(f, 0);
    if (is_answered)
        assert_answer(f, 0, ATTEMPT_OK);
    step_ms = 500;
    command_close(f->command, now() + PATIENCE_MS);
    f->command = NULL;
    assert_int_equal(read(fd, text, sizeof(text)), 4);
    close(fd);
    unlink(path);
}

TEST(at_a_stop_the_command_sees_the_end_of_its_input_and_has_its_time)
{
    close_in_order(*state, EACH OK DONE, true);
}

/* Its answer is not wanted any more, so processor.timeout_ms does not apply. */
TEST(at_a_stop_no_answer_is_late)
{
    struct fixture *f = *state;

    f->settings.timeout_ms = 100;
    close_in_order(f, "while read -r line; do :; done", false);
}

/* Lets the present process end by itself, and says that it has run for so long. */
static void end_after(struct fixture *f, int64_t *now_ms, int64_t lived_ms)
{
    size_t ends = fake_log_count(&f->log, EVENT_PROCESSOR_ENDED);
    struct attempt_result r;
    siginfo_t info;

    assert_int_equal(waitid(P_ALL, 0, &info, WEXITED | WNOWAIT), 0);
    *now_ms += lived_ms;
    assert_int_equal(f->port.next_result(f->port.self, *now_ms, &r), 0);
    assert_int_equal(fake_log_count(&f->log, EVENT_PROCESSOR_ENDED), ends + 1);
}

TEST(a_command_that_ends_when_idle_has_started_and_the_next_order_starts_it_again)
{
    static const struct {
        const char *command;
        int64_t lived_ms;
        bool can_start;
    } cases[] = {
        {"exit 142", 12000, true},
        {"exit 1", 2000, true},
        {"kill -ALRM $$", 30000, true},
        {"exit 1", 200, false},
        {"echo 'FATAL no database' >&2; exit 1", 12000, false},
        {"echo 'no database' >&2; exit 1", 12000, false},
        {"echo 'java.sql.SQLException: refused'; exit 1", 12000, false},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct attempt_result r;
        int64_t now_ms = frozen_ms = now(); /* a slow machine must not use up the waits */

        open_command(f, cases[i].command);
        for (int process = 0; process < 4; process++) {
            end_after(f, &now_ms, cases[i].lived_ms);
            if (process == 3)
                break;
            now_ms = f->port.deadline_ms(f->port.self);
            assert_int_equal(f->port.next_result(f->port.self, now_ms, &r), 0);
        }
        assert_int_equal(f->port.load(f->port.self).start_error == NULL, cases[i].can_start);
        assert_int_equal(start_keyed(f, 0, "key", &r),
                         cases[i].can_start ? ATTEMPT_FULL : ATTEMPT_ANSWERED);
        assert_int_equal(f->port.deadline_ms(f->port.self) <= now(), cases[i].can_start);
        frozen_ms = 0;
        command_close(f->command, now());
        f->command = NULL;
    }
}

TEST(one_that_ignores_it_is_ended_with_all_that_it_started)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int64_t until = clock_now_ms() + WAIT_MS;
    pid_t child;

    prctl(PR_SET_CHILD_SUBREAPER, 1); /* so that this process can wait for the command's child */
    open_command(
        f,
        "trap '' TERM; sleep 1000 & " EACH
        "echo \"{\\\"id\\\":\\\"$id\\\",\\\"result\\\":\\\"ok\\\",\\\"receipt\\\":\\\"$!\\\"}\"; "
        "done; sleep 1000");
    ask(f, 0);
    wait_result(f, &r);
    child = (pid_t)atoi(r.receipt);
    assert_true(child > 0 && kill(child, 0) == 0);
    step_ms = 500;
    command_close(f->command, now());
    f->command = NULL;
    /* It is our child once its parent has ended, unless that one has seen its end. */
    while (kill(child, 0) == 0) {
        assert_true(clock_now_ms() < until);
        waitpid(child, NULL, WNOHANG);
        poll(NULL, 0, 5);
    }
}

/* ---- the length of a queue ---- */

/* Returns how many more requests the worker gets. */
static int fill_queue(struct fixture *f, int64_t offset)
{
    struct attempt_result r;
    int count = 0;

    while (count < 64 && start_keyed(f, offset + count, "key", &r) == ATTEMPT_TAKEN)
        count++;
    return count;
}

TEST(a_worker_gets_no_more_requests_than_it_can_finish_during_a_stop)
{
    struct fixture *f = *state;

    f->options.queue_ms = 3500000;
    open_command(f, EACH OK DONE);
    for (int offset = 0; offset < 2; offset++) {
        ask(f, offset);
        ahead_ms += 1000000;
        assert_answer(f, offset, ATTEMPT_OK);
    }
    f->held_before = 100;
    assert_int_equal(fill_queue(f, 2), 1);
    f->held_before = 0;
    assert_int_equal(fill_queue(f, 3), 3);
}

TEST(a_new_worker_gets_a_few_requests_and_more_if_it_waits_for_a_batch)
{
    struct fixture *f = *state;

    f->options.queue_ms = 5000;
    open_command(f, "cat >/dev/null");
    assert_int_equal(fill_queue(f, 0), 8);
    ahead_ms += PATIENCE_MS / 2;
    assert_int_equal(fill_queue(f, 8), 64);
}

TEST(the_time_in_which_a_new_worker_has_waited_for_its_batch_does_not_count)
{
    struct fixture *f = *state;
    int64_t due_ms;

    f->options.queue_ms = 5000;
    open_command(f, "cat >/dev/null");
    ask(f, 0);
    due_ms = f->port.deadline_ms(f->port.self);
    assert_int_equal(fill_queue(f, 1), 7);
    assert_int_equal(f->port.deadline_ms(f->port.self), due_ms + PATIENCE_MS / 2);
}

TEST(each_of_several_steady_workers_gets_a_longer_queue)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->options.queue_ms = 3500000;
    f->settings.workers = 2;
    open_command(f, EACH OK DONE);
    for (int offset = 0; offset < 4; offset++) {
        assert_int_equal(start_keyed(f, offset, "key", &r), ATTEMPT_TAKEN);
        ahead_ms += 1000000;
        assert_answer(f, offset, ATTEMPT_OK);
    }
    f->held_before = 1;
    assert_int_equal(fill_queue(f, 4), 4);
    f->held_before = 0;
    assert_int_equal(fill_queue(f, 8), 2);
}
