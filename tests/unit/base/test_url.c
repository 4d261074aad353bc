#include <string.h>

#include "base/url.h"
#include "support/test.h"

TEST(each_percent_sign_in_the_login_of_a_url_gets_its_other_meaning)
{
    static const struct {
        const char *url;
        const char *other; /* NULL: there is none */
    } cases[] = {
        {"https://key:a%2Fb%41@host/x%20y", "https://key:a%252Fb%2541@host/x%20y"},
        {"https://k%40:b@host", "https://k%2540:b@host"},
        {"https://key:ab@host/x%20y", NULL},
        {"https://host/x%20y@z", NULL},
        {"http://localhost/", NULL},
        {"", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LOCAL_STRBUF url = {0};

        strbuf_adds(&url, cases[i].url);
        assert_int_equal(url_read_login_literally(&url), cases[i].other != NULL);
        assert_string_equal(strbuf_text(&url), cases[i].other ? cases[i].other : cases[i].url);
    }
}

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

    (void)state;
    for (size_t a = 0; a < sizeof(addresses) / sizeof(*addresses); a++) {
        for (size_t i = 0; i < 2 * sizeof(values) / sizeof(*values); i++) {
            LOCAL_STRBUF url = {0};
            LOCAL_STRBUF shown = {0};

            strbuf_addf(&url, "%s%s%s&code=hunter2&f={x}", addresses[a], forms[i % 2],
                        values[i / 2]);
            url_mask(&shown, url.data);
            if (strstr(shown.data, "hunter2") || !strstr(shown.data, "&code=" M))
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
        {"https://me:12?34@h/in", "https://" M "@" M},
        {"https://h/in?key=ab;cd'ef", "https://h/in?key=" M},
        {"https://h/in?dGhlIGtleQ==&debug=", "https://h/in?" M "&debug="},
        {"https://h/in#token=K", "https://h/in#token=" M},
        {"http://me:pw@a:8081,http://me:pw@b/x", "http://" M "@a:8081,http://" M "@b/x"},
        {"http://a,http://me:pw@b", "http://a,http://" M "@b"},
        {"${env:USER}:pw@proxy:3128", M "@proxy:3128"},
        {"me:12/34@proxy:3128", M "@proxy:3128"},
        {"${HOME}/bin/handler-x7Kq92LmZ", NULL},
        {"me:p/w@proxy:3128", M "@proxy:3128"},
        {"curl 'https://h/?q=a b;c&key=K' | tee a=b",
         "curl 'https://h/?q=" M "&key=" M "' | tee a=b"},
        {"curl \"$API/in?q=\\\"a\\\"&key=K\" -s", "curl \"$API/in?q=" M "&key=" M "\" -s"},
        {"URL=https://h/?key=K ./handler", "URL=https://h/?key=" M " ./handler"},
        {"curl http://me:a\\;b@h/in;date", "curl http://" M "@h/in;date"},
        {"curl http://me:\"a b\"@h/in -s", "curl http://" M "@h/in -s"},
        {"curl 'http://me:a<b>c@h/in?key=a b' -s", "curl 'http://" M "@h/in?key=" M "' -s"},
        {"curl http://me:$(cat pw)42@h/in -s", "curl http://" M "@h/in -s"},
        {"curl -x http://h:80:me:a\\;b -s", "curl -x http://h:80:" M " -s"},
        {"${env:SCHEME}://me:a b@h/in", "${env:SCHEME}://" M "@h/in"},
        {"https://me@shop.example:p/w@h/in", "https://" M "@h/in"},
        {"https://to#ken@h/in", "https://" M "@h/in"},
        {"https://to?ken@h/in", "https://" M "@" M},
        {"https://h/in?http://me:pw@b/?a=1", "https://h/in?" M},
        {"https://h/in#http://me:pw@b/?a=1", "https://h/in#" M},
        {"https://h/in?key=ab#cd", "https://h/in?key=" M "#" M},
        {"https://h/in?key=ab#x7Kq92", "https://h/in?key=" M "#" M},
        {"sh -c 'curl http://h/in -o a1b2c3'", NULL},
        {"jq 'select(.a?==1)'", NULL},
        {"/orders/{id}?status={status}", NULL},
        {"?status={status}", NULL},
        {"${file:/run/secrets/x7Kq92LmZ}", NULL},
        {"${env:API}/in?key=${env:KEY}", NULL},
        {"a:9092,b:9092", NULL},
        {"ops@shop.example", NULL},
        {"", NULL},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_masked(url_mask, cases[i][0], cases[i][1]);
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

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_masked(url_mask_in_text, cases[i][0], cases[i][1]);
}
