#include "tracker/processor/http/http_origin.h"

#include "support/test.h"

TEST(only_scheme_host_and_port_make_an_origin)
{
    static const struct {
        const char *url;
        int port;
        bool is_same;
    } cases[] = {
        {"https://erp.example", 443, true},
        {"HTTPS://shop:pass@ERP.example:443/token?a=b@c:1", 443, true},
        {"https://erp.example:8443/", 8443, false},
        {"http://erp.example:443/", 443, false},
        {"http://erp.example?a", 80, false},
        {"https://erp.example.test/", 443, false},
        {"https://erp.example@login.example/", 443, false},
        {"https://[::1]:81/", 81, false},
        {"unix:/run/erp:/orders", 0, false},
        {"", 0, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_int_equal(http_origin_port(cases[i].url), cases[i].port);
        assert_int_equal(http_origin_is_same(cases[i].url, "https://erp.example/orders"),
                         cases[i].is_same);
    }
}
