#include "tracker/processor/answer/http_secrets.h"

#include <string.h>

#include "support/test.h"

TEST(a_value_is_hidden_however_the_endpoint_repeats_it)
{
    static const char headers[] =
        "x-api-key: k3y/with+signs==, authorization: Bearer t0ken-1, cookie: session=c00kie-1; "
        "theme=dark, x-version: 2, x-old-key: k3y/with, x-long: abcdefghij-0123456789-klmnop";
    static const char *const cases[][2] = {
        {"wrong key k3y/with+signs==.", "wrong key ********."},
        {"{\"key\":\"k3y\\/with+signs==\"}", "{\"key\":\"********\"}"},
        {"/login/k3y%2fwith%2Bsigns%3D%3D/", "/login/********/"},
        {"k3y\\u002fwith\\u002bsigns\\u003d\\u003d!", "********!"},
        {"&lt;k3y&#x2F;with&plus;signs&#61;&#61;&gt;", "&lt;********&gt;"},
        {"k3y\\\\\\/with+signs== k3y%252Fwith%252Bsigns==", "******** ********"},
        {"key k3y/with signs== is wrong", "key ******** is wrong"},
        {"Bearer t0ken-1 has expired", "******** has expired"},
        {"the Bearer token t0ken-1 has expired", "the Bearer token ******** has expired"},
        {"abcdefghij-0123456789... or abcdefghij-01", "********... or ********"},
        {"abcdefghij-01 is bad", "abcdefghij-01 is bad"},
        {"no session c00kie-1", "no session ********"},
        {"the body ends in k3y/wi", "the body ends in ********"},
        {"2 items are dark, k3y", "2 items are dark, k3y"},
        {"", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LOCAL_STRBUF shown = {0};

        http_secrets_mask(&shown, cases[i][0], strlen(cases[i][0]),
                          &(struct http_secrets){headers, "", ""});
        assert_string_equal(strbuf_text(&shown), cases[i][1]);
    }
}

TEST(a_key_in_the_url_is_hidden_whatever_its_query_has)
{
    static const char *const cases[][2] = {
        {"https://h/in?key=ab/cd/ef==", "ab/cd/ef=="},
        {"https://h/in?key=ab:cd@ef", "ab:cd@ef"},
        {"https://h/in?f='a';b&key=hunter2", "hunter2"},
        {"https://h?to=ops@shop.example&key=hunter2", "hunter2"},
        {"https://h/in?color=#fff&key=hunter2", "hunter2"},
        {"https://h/in?key=hunter2#top", "hunter2"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LOCAL_STRBUF shown = {0};

        http_secrets_mask(&shown, cases[i][1], strlen(cases[i][1]),
                          &(struct http_secrets){"", cases[i][0], ""});
        assert_string_equal(strbuf_text(&shown), "********");
    }
}
