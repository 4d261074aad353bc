#include "text/plain_line.h"

#include <string.h>

#include "support/test.h"

TEST(a_line_has_what_a_terminal_would_show_in_the_end)
{
    static const char *const cases[][2] = {
        {"\tat Handler.book\tx", "    at Handler.book x"},
        {"\033[1;32mINFO\033[0m booked", "INFO booked"},
        {"\033]8;;http://x\033\\link\033]8;;\a, \033(Bdone", "link, done"},
        {"\r 10%\r\033[K 50%\r100%\r\033[0m", "100%"},
        {"from Windows\r", "from Windows"},
        {"bell\a, bad \xff, größe", "bell?, bad ?, größe"},
        {"cut off \033[3", "cut off "},
        {"cut off \033", "cut off "},
        {"\033\033[2Jno clear", "no clear"},
        {"a line of more than thirty bytes", "a line of more than thirty byt..."},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF out = {0};

        plain_line_add(&out, cases[i][0], strlen(cases[i][0]), 30);
        assert_string_equal(strbuf_text(&out), cases[i][1]);
    }
}
