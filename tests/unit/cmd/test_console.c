#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/outlet.h"
#include "support/test.h"
#include "tracker/console.h"

#define WALL_MS INT64_C(1795367071402)

/* A console whose output goes to a pipe that the test reads. */
struct fixture {
    int ends[2];
    struct console console;
    char text[65536];
};

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));

    assert_int_equal(pipe(f->ends), 0);
    fcntl(f->ends[0], F_SETFL, O_NONBLOCK);
    f->console.fd = f->ends[1];
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    close(f->ends[0]);
    close(f->ends[1]);
    free(f);
    return 0;
}

/* Returns the output since the last call. */
static const char *shown(struct fixture *f)
{
    ssize_t n;

    outlet_await(f->ends[1]);
    n = read(f->ends[0], f->text, sizeof(f->text) - 1);
    f->text[n > 0 ? n : 0] = '\0';
    return f->text;
}

static struct record_line processed(int64_t wall_ms)
{
    static const struct order_facts no_facts;

    return (struct record_line){.timestamp_ms = wall_ms,
                                .order = &no_facts,
                                .message.topic = "orders",
                                .message.partition = 3,
                                .message.offset = 42,
                                .outcome = RECORD_PROCESSED,
                                .attempts = 1,
                                .latency_ms = 12};
}

static struct order order(struct order_item *items, size_t count)
{
    return (struct order){.order_id = "o-1",
                          .sequence = 7,
                          .customer = {.name = "Ann", .email = "ann@example.org"},
                          .items = items,
                          .item_count = count,
                          .total = 1999,
                          .currency = "EUR"};
}

EACH_TEST(set_up, tear_down)

TEST(a_processed_order_is_shown_as_a_block)
{
    struct order_item item = {.item_name = "Nut", .quantity = 2, .total_price = 1999};
    struct order o = order(&item, 1);
    struct record_line r = processed(WALL_MS);
    struct fixture *f = *state;

    r.order = &(struct order_facts){.order = &o};
    console_settled(&f->console, &r);
    assert_string_equal(shown(f), "17:04:31.402  partition 3 offset 42  processed, latency 12 ms\n"
                                  "  order o-1 #7  Ann <ann@example.org>\n"
                                  "    2 x Nut  19.99 EUR\n"
                                  "  total 19.99 EUR\n");
}

TEST(the_latency_is_without_the_wait_behind_a_hanging_order)
{
    struct record_line r = processed(WALL_MS);
    struct fixture *f = *state;

    r.latency_ms = 4012;
    r.line_wait_ms = 4000;
    console_settled(&f->console, &r);
    assert_non_null(strstr(shown(f), "latency 12 ms"));
}

TEST(a_dead_letter_says_why_and_where_it_is)
{
    struct record_line r = processed(WALL_MS);
    struct fixture *f = *state;

    r.outcome = RECORD_DEAD_LETTERED;
    r.reason = RECORD_PROCESS;
    r.error = "no\nanswer \x1b[2J";
    r.attempts = 3;
    r.dlq_topic = "orders-dlq";
    r.dlq_partition = 1;
    r.dlq_offset = 7;
    console_settled(&f->console, &r);
    assert_string_equal(
        shown(f),
        "17:04:31.402  partition 3 offset 42  dead-lettered after 3 attempts, latency 12 ms\n"
        "  PROCESS: no answer ?[2J -> orders-dlq/1 offset 7\n");
}

TEST(a_pipe_on_standard_error_gets_the_kind_of_a_commands_failure_and_none_of_its_words)
{
    static const struct {
        struct attempt_result result;
        const char *said;
    } cases[] = {
        {{.kind = ATTEMPT_RETRY, .text = "Ann's card"}, "answered that it has failed"},
        {{.kind = ATTEMPT_UNAVAILABLE, .hint = HINT_NO_ANSWER, .text = "ValueError: Ann"},
         "ended without an answer"},
        {{.kind = ATTEMPT_RETRY, .hint = HINT_NO_ANSWER, .reason = RECORD_TIMEOUT, .text = "Ann"},
         "did not answer in time"},
        {{.kind = ATTEMPT_RETRY, .hint = HINT_NO_ANSWER, .text = "no result for Ann"},
         "printed no valid answer"},
    };
    const struct message m = {.partition = 3, .offset = 42};
    struct fixture *f = *state;
    int own = dup(STDERR_FILENO);

    f->console.command_log = "shop.log";
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF line = {0};

        dup2(f->ends[1], STDERR_FILENO);
        console_failed(&f->console,
                       &(struct seen_attempt){.message = &m, .result = &cases[i].result});
        dup2(own, STDERR_FILENO);
        strbuf_addf(&line,
                    "tracker: an order has failed and is tried again: the handler %s; see the log "
                    "shop.log (partition=3, offset=42)\n",
                    cases[i].said);
        assert_string_equal(shown(f), line.data);
    }
    close(own);
}

TEST(many_orders_become_one_line_a_second)
{
    struct order o = order(NULL, 0);
    struct fixture *f = *state;
    int blocks = 0;

    for (int second = 0; second < 3; second++) {
        for (int i = 0; i < 100; i++) {
            struct record_line r = processed(WALL_MS - 402 + second * 1000 + i);

            r.order = &(struct order_facts){.order = &o};
            console_settled(&f->console, &r);
        }
        if (second == 0)
            for (const char *at = shown(f); (at = strstr(at, "order o-1")); at++)
                blocks++;
    }
    console_tick(&f->console, WALL_MS + 3000);
    assert_int_equal(blocks, 5);
    assert_string_equal(shown(f), "100 orders/s   processed 100  dead-lettered 0  dropped 0\n"
                                  "100 orders/s   processed 200  dead-lettered 0  dropped 0\n"
                                  "100 orders/s   processed 300  dead-lettered 0  dropped 0\n");
    console_tick(&f->console, WALL_MS + 4000);
    assert_string_equal(shown(f), "");
}

TEST(on_no_descriptor_it_only_counts)
{
    struct fixture *f = *state;
    struct record_line r = processed(WALL_MS);

    f->console.fd = -1;
    console_settled(&f->console, &r);
    console_say(&f->console, "nobody reads this");
    assert_int_equal(f->console.outcomes[RECORD_PROCESSED], 1);
    assert_string_equal(shown(f), "");
}

TEST(what_is_said_is_printable)
{
    struct fixture *f = *state;

    console_say(&f->console, "waiting for %s", "a\nb\x1b[0m");
    assert_string_equal(shown(f), "waiting for a b?[0m\n");
}

/* The pipe has room for a little, but not for the whole text, so a plain write would block. If it
 * does, the alarm ends the test. */
TEST(a_long_path_is_whole)
{
    struct fixture *f = *state;
    char path[3000] = "";

    memset(path, 'a', sizeof(path) - 1);
    console_say(&f->console, "journal %s, log b", path);
    assert_non_null(strstr(shown(f), "a, log b\n"));
}

TEST(a_reader_that_sleeps_is_never_waited_for)
{
    struct fixture *f = *state;
    struct order_item items[10];
    struct order o = order(items, 10);
    char *name = mem_alloc(301);
    char *filler = mem_alloc(65536);

    memset(name, 'x', 300);
    for (size_t i = 0; i < 10; i++)
        items[i] = (struct order_item){.item_name = name, .quantity = 1, .total_price = 1};
    o.currency = o.order_id = o.customer.name = o.customer.email = name;
    alarm(30);
    assert_int_equal(write(f->ends[1], filler, 65536 - 4096), 65536 - 4096);
    for (int second = 0; second < 20; second++) {
        struct record_line r = processed(WALL_MS + second * 1000);

        r.order = &(struct order_facts){.order = &o};
        console_settled(&f->console, &r);
        console_say(&f->console, "still here");
    }
    alarm(0);
    assert_int_equal(f->console.outcomes[RECORD_PROCESSED], 20);
    free(name);
    free(filler);
}

TEST(a_reader_that_has_gone_is_no_error)
{
    struct fixture *f = *state;
    struct record_line r = processed(WALL_MS);

    signal(SIGPIPE, SIG_IGN);
    close(f->ends[0]);
    f->ends[0] = dup(f->ends[1]);
    console_settled(&f->console, &r);
    assert_int_equal(f->console.outcomes[RECORD_PROCESSED], 1);
}
