#include "tracker/processor/answer/http_statuses.h"

#include <string.h>

#include "support/test.h"
#include "tracker/processor/answer/http_answer.h"
#include "tracker/processor/http/http_silence.h"

TEST(a_meaning_that_could_lose_orders_is_refused)
{
    static const char *const cases[][2] = {
        {"404: ok", "cannot be ok"},
        {"401: reject", "while a login fails"},
        {"503: reject", "during an outage"},
        {"302: reject, no_answer: retry", "together with no_answer: reject"},
        {"no_answer: reject, 502: retry", "allowed: reject"},
        {"no_answer: reject, 303: ok", "allowed: reject"},
        {"no_answer: reject, 307: reject", "from 400 to 599"},
        {"no_answer: reject, 504: reject", "during an outage"},
        {"429: retry", "during an outage"},
        {"200: retry", "from 400 to 599"},
        {"4xx: retry", "from 400 to 599"},
        {"400", "from 400 to 599"},
        {"400: again", "an unknown value"},
        {"400: retry, 400: reject", "twice"},
        {"page: accept", "allowed: retry, reject, ok"},
        {"says_failed: ok, says_failed: retry", "twice"},
        {"no_answer: ok", "allowed: retry, reject"},
        {"no_answer: retry, no_answer: reject", "twice"},
    };
    struct http_statuses s;
    struct err e;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_int_equal(http_statuses_read(&s, cases[i][0], &e), -1);
        assert_non_null(strstr(e.text, cases[i][1]));
    }
}

TEST(a_listed_status_has_its_meaning_unless_the_header_says_otherwise)
{
    static const struct {
        int status;
        bool has_accepted;
        const char *head;
        enum result_kind kind;
        enum result_hint hint;
    } cases[] = {
        {400, false, "", ATTEMPT_RETRY, HINT_NONE},
        {400, true, "order-result: reject\r\n", ATTEMPT_REJECT, HINT_NONE},
        {404, true, "", ATTEMPT_REJECT, HINT_NONE},
        {404, false, "", ATTEMPT_RETRY, HINT_NONE},
        {409, true, "", ATTEMPT_REJECT, HINT_NONE},
        {409, false, "", ATTEMPT_RETRY, HINT_NONE}, /* and no assumed success */
        {412, false, "", ATTEMPT_OK, HINT_ASSUMED},
        {422, true, "", ATTEMPT_REJECT, HINT_FINAL},
        {422, false, "", ATTEMPT_REJECT, HINT_FINAL},
        {422, true, "order-result: retry\r\n", ATTEMPT_RETRY, HINT_NONE},
    };
    struct http_statuses s;

    assert_int_equal(
        http_statuses_read(&s, "400: retry,404:reject, 409: Reject, 412: ok, 422: reject", NULL),
        0);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct http_context context = {.secrets = {"", "", ""},
                                             .has_accepted = cases[i].has_accepted,
                                             .listed = http_statuses_find(&s, cases[i].status)};
        struct http_answer a = {.status = cases[i].status};
        struct attempt_result r = {0};

        strbuf_adds(&a.head, cases[i].head);
        http_answer_judge(&a, &context, &r);
        strbuf_release(&a.head);
        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(r.hint, cases[i].hint);
    }
}

TEST(no_answer_reject_needs_no_evidence_and_changes_no_other_result)
{
    static const struct {
        enum http_end end;
        int status;
        enum result_kind kind;
    } cases[] = {
        {HTTP_TIMED_OUT, 0, ATTEMPT_REJECT},  {HTTP_LOST, 200, ATTEMPT_REJECT},
        {HTTP_ANSWERED, 504, ATTEMPT_REJECT}, {HTTP_ANSWERED, 524, ATTEMPT_REJECT},
        {HTTP_ANSWERED, 500, ATTEMPT_RETRY},  {HTTP_ANSWERED, 502, ATTEMPT_RETRY},
        {HTTP_ANSWERED, 408, ATTEMPT_RETRY},  {HTTP_UNREACHABLE, 0, ATTEMPT_UNAVAILABLE},
    };
    const struct http_context context = {.secrets = {"", "", ""}, .sends_once = true};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct http_answer a = {.end = cases[i].end, .status = cases[i].status};
        struct attempt_result r = {0};

        http_answer_judge(&a, &context, &r);
        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(r.hint == HINT_NO_ANSWER, r.kind == ATTEMPT_REJECT);
    }
}

static struct attempt_result judge(const char *statuses, int status, const char *head)
{
    struct http_context context = {.secrets = {"", "", ""}};
    struct http_answer a = {.status = status};
    struct attempt_result r = {0};
    struct http_statuses s;

    assert_int_equal(http_statuses_read(&s, statuses, NULL), 0);
    context.listed = http_statuses_find(&s, status);
    context.sends_once = s.no_answer == MEANING_REJECT;
    strbuf_adds(&a.head, head);
    http_answer_judge(&a, &context, &r);
    strbuf_release(&a.head);
    return r;
}

TEST(a_status_that_may_hide_a_success_is_no_answer_only_if_it_is_listed)
{
    static const struct {
        const char *statuses, *head;
        int status;
        bool is_unanswered;
    } cases[] = {
        {"302: reject, no_answer: reject", "", 302, true},
        {"no_answer: reject, 303: reject", "", 303, true},
        {"no_answer: reject, 502: reject", "", 502, true},
        {"no_answer: reject, 503: reject", "", 503, true},
        {"no_answer: reject, 503: reject", "order-result: retry\r\n", 503, false},
        {"no_answer: reject, 503: reject", "", 502, false},
        {"no_answer: reject", "", 303, false},
        {"no_answer: reject", "", 503, false},
        {"no_answer: reject", "", 520, true},
        {"no_answer: reject", "", 521, false},
        {"no_answer: reject, 520: retry", "", 520, false},
        {"", "", 520, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct attempt_result r = judge(cases[i].statuses, cases[i].status, cases[i].head);

        assert_int_equal(r.kind, cases[i].is_unanswered ? ATTEMPT_REJECT : ATTEMPT_RETRY);
        assert_int_equal(r.hint == HINT_NO_ANSWER, cases[i].is_unanswered);
    }
    assert_true(judge("", 520, "").has_lost_request);
}

TEST(ten_listed_redirects_in_a_row_are_an_outage)
{
    const struct attempt_result r = judge("no_answer: reject, 302: reject", 302, "");
    struct http_silence silence = {0};

    for (int i = 0; i < 10; i++) {
        assert_false(http_silence_is_outage(&silence));
        http_silence_note(&silence, &r, 0);
    }
    assert_true(http_silence_is_outage(&silence));
}

TEST(a_2xx_that_confirms_nothing_has_the_meaning_that_is_listed_for_its_body)
{
    static const char page[] = "<html>An error has occurred", failed[] = "{\"success\": false}";
    static const struct {
        const char *listed, *body;
        enum result_kind kind;
        enum result_hint hint;
    } cases[] = {
        {"", page, ATTEMPT_REJECT, HINT_UNCONFIRMED},
        {"", failed, ATTEMPT_REJECT, HINT_UNCONFIRMED},
        {"says_failed: reject", failed, ATTEMPT_REJECT, HINT_NONE},
        {"says_failed: reject", page, ATTEMPT_REJECT, HINT_UNCONFIRMED},
        {"says_failed: ok", failed, ATTEMPT_OK, HINT_NONE},
        {"page: retry", page, ATTEMPT_RETRY, HINT_NONE},
        {"page: ok", "<html>Order booked", ATTEMPT_OK, HINT_NONE},
        {"page: ok", failed, ATTEMPT_REJECT, HINT_UNCONFIRMED},
        {"page: ok", "<html><input type=password>", ATTEMPT_UNAVAILABLE, HINT_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct http_answer a = {.status = 200};
        struct attempt_result r = {0};
        struct http_statuses s;

        assert_int_equal(http_statuses_read(&s, cases[i].listed, NULL), 0);
        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a,
                          &(struct http_context){.says_failed = s.says_failed,
                                                 .page = s.page,
                                                 .secrets = {"", "", ""}},
                          &r);
        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(r.hint, cases[i].hint);
        strbuf_release(&a.body);
    }
}
