/* Each test runs with the program that the tracker would choose, and with gojq. */

#include "tracker/processor/http/jq_filter.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/shell_command.h"
#include "support/test.h"

#define ORDER                                                                                   \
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
static void assert_next(struct jq_filter *f, enum filter_end wanted, const char *text)
{
    LOCAL_STRBUF body = {0};
    struct err e = {0};
    enum filter_end result = jq_filter_take(f, &body, &e);

    if (result != wanted || (result != FILTER_DONE && !strstr(e.text, text)))
        fail_msg("%s: result %d with \"%s\" instead of \"%.80s\"", f->program.data, result, e.text,
                 text);
    if (result == FILTER_DONE)
        assert_string_equal(body.data, text);
}

static void assert_gives(struct jq_filter *f, const char *record, enum filter_end wanted,
                         const char *text)
{
    jq_filter_add(f, record, strlen(record));
    assert_next(f, wanted, text);
}

EACH_TEST(set_up, tear_down)

TEST(a_filter_gives_one_body_or_costs_only_its_own_order)
{
    static const struct {
        const char *filter;
        enum filter_end result;
        const char *text;
    } cases[] = {
        {"{id}", FILTER_DONE, "{\"id\":820982911946154508}"},
        {"[.id | tostring]", FILTER_DONE, "[\"820982911946154508\"]"},
        {"@uri \"n=\\(.name[:3])&c=\\(.total * 100 | round)\"", FILTER_DONE, "n=T%C3%BCr&c=6970"},
        {"def f: .name; f + \"\\n2\\n\"", FILTER_DONE, "Tür & Tor\n2\n"},
        {".cut", FILTER_DONE, "\xef\xbf\xbd"},
        {"[$ENV, env]", FILTER_DONE, "[{},{}]"},
        {"[\"x\" * 100000 | debug | length]", FILTER_DONE, "[100000]"},
        {".afer", FILTER_UNUSABLE, "gives null"},
        {".total", FILTER_UNUSABLE, "gives a number"},
        {"false", FILTER_UNUSABLE, "gives a boolean"},
        {"\"\"", FILTER_UNUSABLE, "gives an empty text"},
        {"halt", FILTER_UNUSABLE, "ended twice"},
        {"empty", FILTER_UNUSABLE, "gives no value"},
        {"repeat(.)", FILTER_UNUSABLE, "gives several values"},
        {"until(false; .)", FILTER_UNUSABLE, "the filter "},
        {"until(false; debug)", FILTER_UNUSABLE, "the filter "},
        {"\"x\" * 1000 * 17000", FILTER_UNUSABLE, "more than"},
        {"[range(60) | \"x\" * 1000 * (10000 + .)] | [length]", FILTER_UNUSABLE, "more than"},
        {".x // error(\"no x\")", FILTER_FAILED, "no x"},
        {"., error({a: 1})", FILTER_FAILED, "{\"a\":1}"},
        {"[now]", FILTER_FAILED, "now cannot be used"},
        {"input", FILTER_FAILED, "input cannot be used"},
        {"[inputs]", FILTER_FAILED, "inputs cannot be used"},
    };

    for (int round = 0; choose_program(round); round++) {
        for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
            struct jq_filter f = {0};
            LOCAL_STRBUF filter = {0};

            strbuf_addf(&filter, "if . == 5 then [.] else (%s) end # a comment", cases[i].filter);
            assert_int_equal(jq_filter_init(&f, FILTER_OF_BODY, filter.data, NULL), 0);
            jq_filter_add(&f, "5", 1);
            jq_filter_add(&f, ORDER, strlen(ORDER));
            jq_filter_add(&f, "5", 1);
            assert_next(&f, FILTER_DONE, "[5]");
            assert_next(&f, cases[i].result, cases[i].text);
            assert_next(&f, FILTER_DONE, "[5]");
            jq_filter_release(&f);
        }
    }
}

TEST(a_filter_of_results_gives_an_answer_like_that_of_a_command_or_nothing)
{
    static const struct {
        const char *filter;
        enum filter_end end;
        const char *text;
    } cases[] = {
        {"null", FILTER_DONE, ""},
        {"select(.status == 302) | \"ok\"", FILTER_DONE, ""},
        {"\"OK\"", FILTER_UNUSABLE, "gives no result (allowed"},
        {".status == 200", FILTER_UNUSABLE, "gives no result"},
        {".", FILTER_UNUSABLE, "gives no result"},
        {"\"ok\", \"retry\"", FILTER_UNUSABLE, "gives several values"},
        {".status.code", FILTER_FAILED, "number"},
    };

    for (int round = 0; choose_program(round); round++) {
        for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
            struct jq_filter f = {0};

            assert_int_equal(jq_filter_init(&f, FILTER_OF_RESULT, cases[i].filter, NULL), 0);
            assert_gives(&f, "{\"status\":200}", cases[i].end, cases[i].text);
            jq_filter_release(&f);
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
        struct jq_filter f = {0};

        assert_int_equal(jq_filter_init(&f, FILTER_OF_BODY, ".", NULL), 0);
        assert_gives(&f, record.data, FILTER_DONE, record.data);
        jq_filter_release(&f);
    }
}

TEST(a_filter_that_does_not_compile_is_refused_without_our_script)
{
    static const char *const filters[] = {"{id", ".) | (.",   "tonumbr",
                                          "$x",  "# nothing", "import \"a\" as a; ."};

    for (int round = 0; choose_program(round); round++) {
        assert_int_equal(jq_filter_check(FILTER_OF_BODY, "-.total | [.]", NULL), 0);
        for (size_t i = 0; i < sizeof(filters) / sizeof(*filters); i++) {
            struct err e;

            assert_int_equal(jq_filter_check(FILTER_OF_BODY, filters[i], &e), -1);
            assert_int_equal(e.kind, ERR_USAGE);
            assert_null(strstr(e.text, "_filter"));
        }
    }
}

TEST(a_process_that_is_killed_or_frozen_or_missing_is_not_the_fault_of_the_order)
{
    struct jq_filter f = {0};
    struct err e;

    choose_program(1);
    assert_int_equal(jq_filter_init(&f, FILTER_OF_BODY, "[.]", NULL), 0);
    assert_gives(&f, "1", FILTER_DONE, "[1]");
    kill(f.process.pid, SIGKILL);
    assert_gives(&f, "2", FILTER_DONE, "[2]");
    kill(f.process.pid, SIGSTOP);
    assert_gives(&f, "3", FILTER_DONE, "[3]");
    unlink(gojq);
    kill(f.process.pid, SIGKILL);
    assert_gives(&f, "4", FILTER_NO_PROGRAM, "gojq does not start");
    jq_filter_release(&f);
    assert_int_equal(jq_filter_check(FILTER_OF_BODY, ".", &e), -1);
    assert_non_null(strstr(e.text, "apt-get install gojq"));
}
