#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/strbuf.h"
#include "kafka/client/oauth_token.h"
#include "support/test.h"

#define NOW_MS INT64_C(1700000000000)

/* Returns a token in the form of a JWT with these claims. The caller frees it. */
static char *jwt(const char *claims)
{
    struct strbuf text = {0};

    strbuf_adds(&text, "eyJhbGciOiJub25lIn0.");
    base64_encode(&text, claims, strlen(claims));
    for (size_t i = 0; i < text.len; i++)
        text.data[i] = text.data[i] == '+' ? '-' : text.data[i] == '/' ? '_' : text.data[i];
    while (text.data[text.len - 1] == '=')
        strbuf_cut(&text, text.len - 1);
    strbuf_adds(&text, ".sig");
    return strbuf_take(&text);
}

static int read_text(struct oauth_token *t, const char *text, struct err *e)
{
    return oauth_token_read(t, text, strlen(text), NOW_MS, e);
}

TEST(the_claims_of_a_jwt_say_who_and_how_long)
{
    static const struct {
        const char *claims;
        const char *principal;
        int64_t expires_ms;
    } cases[] = {
        {"{\"sub\":\"tracker\",\"exp\":1700000600}", "tracker", 1700000600000},
        {"{\"exp\":1700000600.5,\"sub\":\"J\xc3\xbcrgen ~~~?\"}", "J\xc3\xbcrgen ~~~?",
         1700000600500},
        {"{\"exp\":1700000600}", "unknown", 1700000600000},
        {"{\"exp\":1700000600,\"sub\":7}", "unknown", 1700000600000},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char *value = jwt(cases[i].claims);
        struct strbuf text = {0};
        struct oauth_token t;
        struct err e = {0};

        strbuf_addf(&text, " %s\r\n", value);
        if (read_text(&t, strbuf_text(&text), &e) < 0)
            fail_msg("%s", e.text);
        assert_string_equal(t.value, value);
        assert_string_equal(t.principal, cases[i].principal);
        assert_int_equal(t.expires_ms, cases[i].expires_ms);
        oauth_token_release(&t);
        strbuf_release(&text);
        free(value);
    }
}

TEST(what_is_no_jwt_needs_its_expiry_time_after_it)
{
    struct oauth_token t;
    struct err e = {0};

    assert_int_equal(read_text(&t, "aHR0cHM6Ly9rYWZrYQ\n1700000600000\n", &e), 0);
    assert_string_equal(t.value, "aHR0cHM6Ly9rYWZrYQ");
    assert_string_equal(t.principal, "unknown");
    assert_int_equal(t.expires_ms, 1700000600000);
    oauth_token_release(&t);
}

TEST(a_wrong_token_is_refused_and_not_shown)
{
    static const struct {
        const char *claims; /* NULL: `text` is the whole token */
        const char *text;
        const char *message;
    } cases[] = {
        {NULL, "", "expected a token, and optionally its expiry"},
        {NULL, " \n", "expected a token, and optionally its expiry"},
        {NULL, "hunter2", "the token is not a JWT with an exp claim, "},
        {NULL, "a.hunter2~.c", "the token is not a JWT with an exp claim, "},
        {NULL, "a.WyJodW50ZXIyIl0.c", "the token is not a JWT with an exp claim, "},
        {"{\"exp\":\"hunter2\"}", "", "the token is not a JWT with an exp claim, "},
        {"{\"exp\":1700000600000}", "", "the token is not a JWT with an exp claim, "},
        {"{\"exp\":-1}", "", "the token is not a JWT with an exp claim, "},
        {"{\"exp\":1700000000}", "", "the token has expired"},
        {NULL, "hunter2 1699999999999", "the token has expired"},
        {NULL, "\"hunter2.a.b\"",
         "expected a token, and optionally its expiry"}, /* as jq writes it */
        {NULL, "hunter2 soon", "expected a token, and optionally its expiry"},
        {NULL, "hunter2 -5", "expected a token, and optionally its expiry"},
        {NULL, "hunter2 99999999999999999999", "expected a token, and optionally its expiry"},
        {NULL, "hunter2 1700000600000 more", "expected a token, and optionally its expiry"},
        {NULL, "hunter2\x01", "expected a token, and optionally its expiry"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char *value = cases[i].claims ? jwt(cases[i].claims) : NULL;
        struct oauth_token t;
        struct err e = {0};

        assert_int_equal(read_text(&t, value ? value : cases[i].text, &e), -1);
        if (strncmp(e.text, cases[i].message, strlen(cases[i].message)) != 0)
            assert_string_equal(e.text, cases[i].message);
        assert_null(strstr(e.text, "hunter2"));
        oauth_token_release(&t);
        free(value);
    }
}
