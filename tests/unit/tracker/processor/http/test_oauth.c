#include <string.h>

#include "support/test.h"
#include "tracker/processor/http/oauth_grant.h"
#include "tracker/processor/http/oauth_message.h"

#define NOW 1000000

static const struct processor_settings usual = {.headers = "",
                                                .token_file = "",
                                                .oauth_token_url = "https://login.example.com/t",
                                                .oauth_client_id = "a b",
                                                .oauth_client_secret = "${file:secret}",
                                                .oauth_scope = "read write",
                                                .oauth_params = "audience: https://e/?a=b&c",
                                                .oauth_send_secret = "header"};

/* ---- the messages ---- */

#define FORM \
    "grant_type=client_credentials&scope=read%20write&audience=https%3A%2F%2Fe%2F%3Fa%3Db%26c"

TEST(the_secret_is_encoded_and_sent_in_one_place)
{
    struct processor_settings s = usual;
    LOCAL_STRBUF form = {0}, basic = {0}, other_form = {0}, no_basic = {0};

    oauth_write_request(&s, "c:+", &form, &basic);
    assert_string_equal(form.data, FORM);
    assert_string_equal(basic.data, "YSUyMGI6YyUzQSUyQg=="); /* a%20b:c%3A%2B */
    s.oauth_send_secret = "body";
    oauth_write_request(&s, "c:+", &other_form, &no_basic);
    assert_string_equal(other_form.data, FORM "&client_id=a%20b&client_secret=c%3A%2B");
    assert_int_equal(no_basic.len, 0);
}

TEST(incomplete_or_conflicting_settings_are_refused)
{
    struct processor_settings s;
    const struct {
        char **member;
        char *value;
        const char *error;
    } cases[] = {
        {&s.oauth_token_url, "", "oauth_token_url: is not set"},
        {&s.oauth_token_url, "login.example.com", "is not a URL"},
        {&s.oauth_client_id, "", "needs processor.oauth_client_id"},
        {&s.oauth_client_secret, "", "needs processor.oauth_client_secret"},
        {&s.token_file, "token", "processor.token_file: only one"},
        {&s.headers, "Authorization: x", "processor.headers: only one"},
        {&s.oauth_send_secret, "both", "allowed: header, body"},
        {&s.oauth_params, "audience=erp", "a name and a value"},
        {&s.oauth_params, "client_secret: x", "derives it from the other"},
    };
    struct err e;

    assert_int_equal(oauth_check_settings(&usual, &e), 0);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        s = usual;
        *cases[i].member = cases[i].value;
        assert_int_equal(oauth_check_settings(&s, &e), -1);
        assert_non_null(strstr(e.text, cases[i].error));
    }
}

#define UNUSABLE "answered 200, but not with JSON that has a usable access_token"

TEST(an_answer_has_a_token_or_an_error_that_quotes_no_body)
{
    static const struct {
        int status;
        const char *body, *token;
        int64_t life_ms;
        const char *error;
    } cases[] = {
        {200, "{\"access_token\":\"t\",\"expires_in\":60}", "t", 60000, ""},
        {200, "{\"access_token\":\"t\",\"expires_in\":\"60\"}", "t", 60000, ""},
        {200, "{\"access_token\":\"t\",\"expires_in\":1e300}", "t", 0, ""},
        {201, "\xef\xbb\xbf{\"access_token\":\"t\"}", "t", 0, ""},
        {200, "{\"error\":\"no\",\"error_description\":\"why\"}", "", 0, "answered 200: no: why"},
        {200, "{\"access_token\":\"t\\r\\nhost: x\"}", "", 0, UNUSABLE},
        {400, "{\"errorCode\":\"no\",\"errorSummary\":\"why\"}", "", 0, "answered 400: no: why"},
        {401, "{\"ErrorCode\":\"no\",\"Error\":\"why\"}", "", 0, "answered 401: no: why"},
        {200, "access_token=t", "", 0, UNUSABLE},
        {500, "{\"access_token\":\"t\"}", "", 0, "answered 500"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct oauth_answer a = {0};
        LOCAL_STRBUF body = {0};

        strbuf_adds(&body, cases[i].body);
        oauth_read_answer(&a, cases[i].status, &body);
        assert_string_equal(strbuf_text(&a.token), cases[i].token);
        assert_int_equal(a.life_ms, cases[i].life_ms);
        assert_string_equal(strbuf_text(&a.error), cases[i].error);
        oauth_answer_release(&a);
    }
}

/* ---- when a token is fetched ---- */

TEST(a_token_is_renewed_once_after_three_quarters_and_used_until_its_end)
{
    struct oauth_grant g = {0};

    assert_true(oauth_grant_note_request(&g, NOW));
    assert_false(oauth_grant_note_request(&g, NOW));
    oauth_grant_take(&g, "t", 100000, NOW);
    assert_false(oauth_grant_note_request(&g, NOW + 74999));
    assert_true(oauth_grant_note_request(&g, NOW + 75000));
    oauth_grant_note_failure(&g, "down", NOW + 76000);
    assert_false(oauth_grant_note_request(&g, NOW + 85999));
    assert_true(oauth_grant_note_request(&g, NOW + 86000));
    assert_true(oauth_grant_is_valid(&g, NOW + 99999));
    assert_false(oauth_grant_is_valid(&g, NOW + 100000));
    strbuf_release(&g.token);
}

TEST(refusals_cost_few_tokens)
{
    static const int cases[][2] = {{401, 6}, {403, 2}};

    for (size_t i = 0; i < 2; i++) {
        struct oauth_grant g = {0};
        int fetches = 0;

        for (int64_t ms = NOW; ms < NOW + 600000; ms += 1000) {
            if (!oauth_grant_note_refusal(&g, cases[i][0], ms))
                continue;
            fetches++;
            oauth_grant_take(&g, "t", 0, ms);
        }
        assert_int_equal(fetches, cases[i][1]);
        strbuf_release(&g.token);
    }
}

TEST(the_wait_after_a_401_doubles_with_each_token_that_does_not_help)
{
    enum outcome { USELESS, NO_TOKEN, HELPS };
    static const struct {
        enum outcome outcome;
        int64_t wait_s;
    } fetches[] = {{USELESS, 10}, {USELESS, 20},  {NO_TOKEN, 10}, {USELESS, 40},
                   {USELESS, 80}, {USELESS, 160}, {USELESS, 300}, {USELESS, 300},
                   {HELPS, 10},   {USELESS, 10},  {USELESS, 20}};
    struct oauth_grant g = {0};
    int64_t ms = NOW;

    for (size_t i = 0; i < sizeof(fetches) / sizeof(*fetches); i++) {
        assert_true(oauth_grant_note_refusal(&g, 401, ms));
        if (fetches[i].outcome == NO_TOKEN)
            oauth_grant_note_failure(&g, "down", ms);
        else
            oauth_grant_take(&g, "t", 0, ms);
        if (fetches[i].outcome == HELPS)
            oauth_grant_note_help(&g);
        ms += fetches[i].wait_s * 1000;
        assert_false(oauth_grant_note_refusal(&g, 401, ms - 1));
    }
    strbuf_release(&g.token);
}
