#include "monitor/notify/file_names.h"

#include "support/test.h"

static const char *shorten(const char *journal, const char *text)
{
    static struct text_buffer result;
    const struct figures f = {.events_reader.path = journal, .log_reader.path = "logs/shop.log"};
    LOCAL_STRBUF out = {0};

    file_names_shorten(&f, text, &out);
    result = format_text("%s", strbuf_text(&out));
    return result.text;
}

TEST(a_file_of_the_tracker_is_called_by_what_it_is)
{
    static const char *const cases[][2] = {
        {"cannot read /srv/my shop/shop.events: gone", "cannot read the journal: gone"},
        {"shop.events.2.gz is damaged", "the journal is damaged"},
        {"see '../other/shop.events-20261122'.", "see 'the journal'."},
        {"logs/shop.log cannot be read", "the log cannot be read"},
        {"set shop.events_payload", "set shop.events_payload"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(shorten("/srv/my shop/shop.events", cases[i][0]), cases[i][1]);
}

TEST(another_file_keeps_only_its_name)
{
    static const char *const cases[][2] = {
        {"/opt/shop/handler: not found", "handler: not found"},
        {"at (/app/src/pay.py:12), file=./etc/ca.pem.", "at (pay.py:12), file=ca.pem."},
        {"/var/cache/orders/ is full", "orders/ is full"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(shorten("shop.events", cases[i][0]), cases[i][1]);
}

TEST(what_only_looks_like_a_file_stays)
{
    static const char *const cases[] = {"POST /api/orders: 503", "https://pay.example/v1/a.json",
                                        "orders/0 @60 at 1.0/s", "5 orders wait / ... ", ""};

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(shorten("orders", cases[i]), cases[i]);
}
