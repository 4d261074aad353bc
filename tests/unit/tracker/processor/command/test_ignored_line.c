#include <string.h>

#include "support/test.h"
#include "tracker/processor/command/exchange.h"
#include "tracker/processor/command/ignored_line.h"

TEST(each_line_gets_the_verdict_of_the_reader_of_answers)
{
    static const struct {
        const char *text;
        enum ignored_kind kind;
        bool has_id;
        const char *fault;
    } cases[] = {
        {"sending mail... {\"id\":\"a\",\"result\":\"ok\"}", IGNORED_TEXT_FIRST, true, ""},
        {"{x} {\"id\":\"a\",\"result\":\"ok\"}", IGNORED_TEXT_FIRST, true, ""},
        {"got {\"id\":\"a\"}", IGNORED_TEXT, false, ""},
        {"[INFO] ready", IGNORED_TEXT, false, ""},
        {"ok", IGNORED_TEXT, false, ""},
        {"{\"id\":\"a\",\"result\":\"reject\",\"error\":\"no\tstock\"}", IGNORED_BROKEN, true,
         "control character in a string"},
        {"{\"id\":\"a\",\"result\":\"ok\"} done", IGNORED_BROKEN, true,
         "expected ',' or a last '}'"},
        {"{\"id\":\"a\",\"result\":\"ok\",\"n\":007}", IGNORED_BROKEN, true,
         "number with a leading zero"},
        {"{\"level\":\"info\"}", IGNORED_NO_RESULT, false, ""},
        {"{\n\"id\":\"a\",\n\"result\":\"pending\"\n}", IGNORED_NO_RESULT, true, ""},
        {"{\"id\":7,\"result\":\"ok\"}", IGNORED_NO_ID, false, ""},
        {"{\"id\":\"a\",\"result\":\"ok\"}", IGNORED_UNKNOWN_ID, true, ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct ignored_line line = ignored_line_judge(cases[i].text, strlen(cases[i].text));

        assert_int_equal(line.kind, cases[i].kind);
        assert_int_equal(line.id, cases[i].has_id ? exchange_id_hash("a", 1) : 0);
        assert_string_equal(line.fault, cases[i].fault);
    }
    assert_int_equal(ignored_line_judge(NULL, 0).kind, IGNORED_TOO_LONG);
}
