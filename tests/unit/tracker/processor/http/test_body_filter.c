/* Each test runs with the program that the tracker would choose, and with gojq. */

#include "tracker/processor/http/body_filter.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/shell_command.h"
#include "support/test.h"

#define ORDER                                                                                    \
    "{\"id\": 820982911946154508,\n \"name\": \"Tür & Tor\", \"cut\": \"\\ud83d\", \"total\": " \
    "69.70}"

static char *usual_path;
static char folder[PATH_MAX]; /* it has only gojq */
static char gojq[PATH_MAX + 8];

static int set_up(void **)
{
    LOCAL_STRBUF made = {0};

    usual_path = mem_strdup(getenv("PATH"));
    assert_int_equal(
        shell_command_output("cd \"$(mktemp -d)\" && ln -s \"$(command -v gojq)\" . && pwd", &made,
                             NULL),
        0);
    snprintf(folder, sizeof(folder), "%.*s", (int)made.len - 1, made.data);
    snprintf(gojq, sizeof(gojq), "%s/gojq", folder);
    return 0;
}

static int tear_down(void **)
{
    setenv("PATH", usual_path, 1);
    free(usual_path);
    unlink(gojq);
    return rmdir(folder);
}

static bool choose_program(int round)
{
    setenv("PATH", round == 0 ? usual_path : folder, 1);
    return round < 2;
}

/* `text` is the whole body, or a part of the error. */
static void assert_next(struct body_filter *f, enum body_result wanted, const char *text)
{
    LOCAL_STRBUF body = {0};
    struct err e = {0};
    enum body_result result = body_filter_take(f, &body, &e);

    if (result != wanted || (result != BODY_MADE && !strstr(e.text, text)))
        fail_msg("%s: result %d with \"%s\" instead of \"%.80s\"", f->program.data, result, e.text,
                 text);
    if (result == BODY_MADE)
        assert_string_equal(body.data, text);
}

static void assert_gives(struct body_filter *f, const char *record, enum body_result wanted,
                         const char *text)
{
    body_filter_add(f, record, strlen(record));
    assert_next(f, wanted, text);
}

EACH_TEST(set_up, tear_down)

TEST(a_filter_gives_one_body_or_costs_only_its_own_order)
{
    static const struct {
        const char *filter;
        enum body_result result;
        const char *text;
    } cases[] = {
        {"{id}", BODY_MADE, "{\"id\":820982911946154508}"},
        {"[.id | tostring]", BODY_MADE, "[\"820982911946154508\"]"},
        {"@uri \"n=\\(.name[:3])&c=\\(.total * 100 | round)\"", BODY_MADE, "n=T%C3%BCr&c=6970"},
        {"def f: .name; f + \"\\n2\\n\"", BODY_MADE, "Tür & Tor\n2\n"},
        {".cut", BODY_MADE, "\xef\xbf\xbd"},
        {"[$ENV, env]", BODY_MADE, "[{},{}]"},
        {"[\"x\" * 100000 | debug | length]", BODY_MADE, "[100000]"},
        {".afer", BODY_UNUSABLE, "gives null"},
        {".total", BODY_UNUSABLE, "gives a number"},
        {"false", BODY_UNUSABLE, "gives a boolean"},
        {"\"\"", BODY_UNUSABLE, "gives an empty text"},
        {"halt", BODY_UNUSABLE, "ended twice"},
        {"empty", BODY_UNUSABLE, "gives no value"},
        {"repeat(.)", BODY_UNUSABLE, "gives several values"},
        {"until(false; .)", BODY_UNUSABLE, "the filter "},
        {"until(false; debug)", BODY_UNUSABLE, "the filter "},
        {"\"x\" * 1000 * 17000", BODY_UNUSABLE, "more than"},
        {"[range(60) | \"x\" * 1000 * (10000 + .)] | [length]", BODY_UNUSABLE, "more than"},
        {".x // error(\"no x\")", BODY_FAILED, "no x"},
        {"., error({a: 1})", BODY_FAILED, "{\"a\":1}"},
        {"[now]", BODY_FAILED, "now cannot be used"},
        {"input", BODY_FAILED, "input cannot be used"},
        {"[inputs]", BODY_FAILED, "inputs cannot be used"},
    };

    for (int round = 0; choose_program(round); round++) {
        for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
            struct body_filter f = {0};
            LOCAL_STRBUF filter = {0};

            strbuf_addf(&filter, "if . == 5 then [.] else (%s) end # a comment", cases[i].filter);
            assert_int_equal(body_filter_init(&f, filter.data, NULL), 0);
            body_filter_add(&f, "5", 1);
            body_filter_add(&f, ORDER, strlen(ORDER));
            body_filter_add(&f, "5", 1);
            assert_next(&f, BODY_MADE, "[5]");
            assert_next(&f, cases[i].result, cases[i].text);
            assert_next(&f, BODY_MADE, "[5]");
            body_filter_release(&f);
        }
    }
}

TEST(a_record_that_is_larger_than_a_socket_arrives_whole)
{
    LOCAL_STRBUF record = {0};

    strbuf_adds(&record, "[\"");
    while (record.len < 900000)
        strbuf_adds(&record, "Größe");
    strbuf_adds(&record, "\"]");
    for (int round = 0; choose_program(round); round++) {
        struct body_filter f = {0};

        assert_int_equal(body_filter_init(&f, ".", NULL), 0);
        assert_gives(&f, record.data, BODY_MADE, record.data);
        body_filter_release(&f);
    }
}

TEST(a_filter_that_does_not_compile_is_refused_without_our_script)
{
    static const char *const filters[] = {"{id", ".) | (.",   "tonumbr",
                                          "$x",  "# nothing", "import \"a\" as a; ."};

    for (int round = 0; choose_program(round); round++) {
        assert_int_equal(body_filter_check("-.total | [.]", NULL), 0);
        for (size_t i = 0; i < sizeof(filters) / sizeof(*filters); i++) {
            struct err e;

            assert_int_equal(body_filter_check(filters[i], &e), -1);
            assert_int_equal(e.kind, ERR_USAGE);
            assert_null(strstr(e.text, "_body"));
        }
    }
}

TEST(a_process_that_is_killed_or_frozen_or_missing_is_not_the_fault_of_the_order)
{
    struct body_filter f = {0};
    struct err e;

    choose_program(1);
    assert_int_equal(body_filter_init(&f, "[.]", NULL), 0);
    assert_gives(&f, "1", BODY_MADE, "[1]");
    kill(f.process.pid, SIGKILL);
    assert_gives(&f, "2", BODY_MADE, "[2]");
    kill(f.process.pid, SIGSTOP);
    assert_gives(&f, "3", BODY_MADE, "[3]");
    unlink(gojq);
    kill(f.process.pid, SIGKILL);
    assert_gives(&f, "4", BODY_NO_PROGRAM, "gojq does not start");
    body_filter_release(&f);
    assert_int_equal(body_filter_check(".", &e), -1);
    assert_non_null(strstr(e.text, "apt-get install gojq"));
}
