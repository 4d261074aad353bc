#include "text/line_wrap.h"

#include "support/test.h"

TEST(a_line_breaks_between_words_and_never_in_a_command)
{
    static const struct {
        int width;
        const char *line, *rows;
    } cases[] = {
        {0, "a pipe gets any line as it is  \n", "a pipe gets any line as it is  \n"},
        {20, "this line just fits.\n\nso does this", "this line just fits.\n\nso does this"},
        {20, "the address has no postcode\n", "the address has no\n    postcode\n"},
        {30, "  error   the address has no postcode",
         "  error   the address has no\n          postcode"},
        {20, "an undeliverableparcel", "an undeliverableparc\n    el"},
        {20, "it is undeliverables!", "it is\n    undeliverables!"},
        {24, "  record      customer@example.com", "  record\n    customer@example.com"},
        {30, "  send  ./bin/producer --redrive --cause 'no stock' && monitor",
         "  send  ./bin/producer --redrive --cause 'no stock' && monitor"},
        {30, "to end it, run monitor --note 'it'\\''s too late', and wait",
         "to end it, run\n    monitor --note 'it'\\''s too late',\n    and wait"},
        {30, "for more, see ./bin/monitor -c a.yaml order ID",
         "for more, see\n    ./bin/monitor -c a.yaml order ID"},
        {30, "then producer --redrive --cause 'no stock' --with-earlier sends them",
         "then\n    producer --redrive --cause 'no stock' --with-earlier\n    sends them"},
        {20, "tracker has stopped at noon", "tracker has stopped\n    at noon"},
        {1, "ab c", "a\n    b\n    c"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF rows = {0};

        line_wrap_add(&rows, cases[i].line, cases[i].width);
        assert_string_equal(rows.data, cases[i].rows);
    }
}
