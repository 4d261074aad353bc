#include <string.h>

#include "base/url.h"
#include "support/test.h"

#define M SECRET_MASK

static void assert_masked(void (*mask)(struct strbuf *, const char *), const char *text,
                          const char *expected)
{
    LOCAL_STRBUF shown = {0};

    mask(&shown, text);
    assert_string_equal(strbuf_text(&shown), expected ? expected : text);
}

TEST(no_address_and_no_other_value_lets_a_key_in_the_query_show)
{
    static const char *const addresses[] = {
        "https://h/in",
        "https://h",
        "https://h:8443",
        "https://h:8443/in",
        "http://[::1]/in",
        "http://[::1]:80",
        "https://me:hunter2@h",
        "https://me:hunter2@h/in",
        "https://me:a/hunter2@h/in",
        "https://me:a?hunter2@h/in",
        "https://me:${env:P}@h",
        "https://h/Orders('1');v=2",
        "https://${env:HOST}/in",
        "https://h:${env:PORT}/in",
        "${env:API}",
        "${env:API}/in",
        "${file:/run/api}/in",
        "${env:SCHEME}://me:hunter2@h/in",
        "unix:/run/a.sock:/in",
        "h/in",
        "h:8080/in",
        "me:hunter2@h/in",
        "htps:/h/in",
        "http://a:8081,http://me:hunter2@b:8081",
    };
    static const char *const values[] = {
        "1",
        "https://shop.example/done",
        "ops@shop.example",
        "a:b@c/d",
        "a;b",
        "'a'",
        "a b",
        "\"a\"",
        "a|b",
        "<a>",
        "`a`",
        "#fff",
        "a?b=c",
        "${a",
        "${env:A}",
        "a,b",
        "==",
        "",
    };
    static const char *const forms[] = {"?key=hunter2&v=", "?v="};

    for (size_t a = 0; a < sizeof(addresses) / sizeof(*addresses); a++) {
        for (size_t i = 0; i < 2 * sizeof(values) / sizeof(*values); i++) {
            LOCAL_STRBUF url = {0};
            LOCAL_STRBUF shown = {0};

            strbuf_addf(&url, "%s%s%s&code=hunter2&f={x}", addresses[a], forms[i % 2],
                        values[i / 2]);
            url_mask(&shown, url.data);
            if (strstr(shown.data, "hunter2") ||
                !(strstr(shown.data, "&code=" M) || strcmp(shown.data, M) == 0))
                fail_msg("%s is shown as %s", url.data, shown.data);
        }
    }
}

TEST(a_setting_shows_all_but_its_secrets)
{
    static const char *const cases[][2] = {
        {"${env:API}/in?key=K&back=https://shop.example/done", "${env:API}/in?key=" M "&back=" M},
        {"${env:API}/in?to=ops@shop.example&key=K", "${env:API}/in?to=" M "&key=" M},
        {"https://h?key=ab@cd", "https://h?key=" M},
        {"https://h:8443?key=ab@cd", "https://" M "@" M},
        {"https://h/in?key=ab;cd'ef", "https://h/in?key=" M},
        {"https://h/in?dGhlIGtleQ==&debug=", "https://h/in?" M "&debug="},
        {"https://h/in#token=K", "https://h/in#token=" M},
        {"http://me:pw@a:8081,http://me:pw@b/x", "http://" M "@a:8081,http://" M "@b/x"},
        {"http://a,http://me:pw@b", "http://a,http://" M "@b"},
        {"${env:USER}:pw@proxy:3128", M "@proxy:3128"},
        {"https://h/in?key=ab#cd", "https://h/in?key=" M "#" M},
        {"https://h/in?key=ab#x7Kq92", "https://h/in?key=" M "#" M},
        {"unix:/run/shop@1.sock:/in/x7Kq92LmZ", "unix:/run/shop@1.sock:/in/" M},
        {"${file:/run/secrets/x7Kq92LmZ}", NULL},
        {"${env:API}/in?key=${env:KEY}", NULL},
        {"", NULL},
        /* These are not well formed. */
        {"https:/h/in/x7Kq92LmZ", M},
        {"https;//h/in/x7Kq92LmZ", M},
        {"http//me:pw@h", M},
        {"https://me:12?34@h/in", M},
        {"me:12/34@proxy:3128", M},
        {"proxy:3128:me:pw", M},
        {"https://me:a b@h/in", M},
        {"https://me@shop.example:p/w@h/in", M},
        {"https://to#ken@h/in", M},
        {"https://h/in?http://me:pw@b/?a=1", M},
        {"http://a,http://me:p/w@b", M},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_masked(url_mask, cases[i][0], cases[i][1]);
}

TEST(a_path_keeps_its_placeholders)
{
    static const char *const cases[][2] = {
        {"/orders/{order_id}?status={status}", NULL},
        {"/v2/{order./a1b2c3/d}.json", NULL},
        {"/hooks/x7Kq92LmZ/{order_id}", "/hooks/" M "/{order_id}"},
        {"?id={order_id}&key=hunter2&dGhlIGtleQ==", "?id={order_id}&key=" M "&" M "=" M},
        {"/in?key={key}-hunter2&hunter2", "/in?key={key}" M "&" M},
        {"/in{?key=hunter2", "/in{?key=" M},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_masked(url_mask_path, cases[i][0], cases[i][1]);
}

TEST(a_text_keeps_the_words_around_its_urls)
{
    static const char *const cases[][2] = {
        {"see https://h?to=a@b&key=K now", "see https://h?to=" M "&key=" M " now"},
        {"see /in?f='a';b|c&key=K; sorry", "see /in?f=" M "&key=" M "; sorry"},
        {"<a href=\"/in?a=1&amp;key=K\">b=c</a>", "<a href=\"/in?a=" M "&amp;key=" M "\">b=c</a>"},
        {"{\"at\":\"/in?key=K\",\"why\":\"a=b\"}", "{\"at\":\"/in?key=" M "\",\"why\":\"a=b\"}"},
        {"'https://h/?key=K' is unknown", "'https://h/?key=" M "' is unknown"},
        {"http://h:8080: no route", NULL},
        {"see https://h/errors#E1234", NULL},
        {"sold out? ask bob@shop.example", NULL},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_masked(url_mask_in_text, cases[i][0], cases[i][1]);
}
