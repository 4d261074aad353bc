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
