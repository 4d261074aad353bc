#include "record/letters/shown_error.h"

#include "support/test.h"

#define KILLED "command did not answer an order within 5000 ms, so the tracker killed it"

TEST(the_cause_comes_first_and_other_errors_stay)
{
    static const char *const cases[][2] = {
        {"command ended with exit status 1: KeyError: 'customer'",
         "KeyError: 'customer' (exit status 1)"},
        {"command ended by signal 6 (Aborted): double free", "double free (by signal 6 (Aborted))"},
        {"command ended with exit status 1: down; try later", "down; try later (exit status 1)"},
        {"command ended with exit status 0; see this: that"},
        {"the command answered reject",
         "the handler answered reject, and gave no reason in \"error\""},
        {KILLED "; what it writes is no answer: {'id': 'a'}",
         "the handler's answer is not JSON: {'id': 'a'}"},
        {KILLED "; what it writes is no answer: { id: 'a' }",
         "the handler's answer is not JSON: { id: 'a' }"},
        {"ignored; " STORED_ANSWER_RULE,
         "ignored; an answer is JSON, with \"result\" and the \"id\" of the request"},
        {"command ended with exit status 1"},
        {KILLED "; what it writes is no answer: { \"id\": \"A-1\"}"},
        {KILLED "; what it writes is no answer: {"},
        {"the command answered nothing useful"},
        {"answered 500: command ended with: this"},
        {""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF shown = {0};

        shown_error_add(&shown, cases[i][0]);
        assert_string_equal(strbuf_text(&shown), cases[i][1] ? cases[i][1] : cases[i][0]);
    }
}
