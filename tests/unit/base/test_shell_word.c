#include "base/shell_word.h"

#include <string.h>

#include "base/shell_command.h"
#include "support/test.h"

TEST(a_word_for_people_stays_one_word_and_is_printable)
{
    LOCAL_STRBUF command = {0};
    LOCAL_STRBUF out = {0};

    strbuf_adds(&command, "printf '[%s]' ");
    shell_word_add(&command, "it's $HOME; `echo a`\n\033[0m");
    strbuf_addc(&command, ' ');
    shell_word_add(&command, "mail-1");
    assert_int_equal(shell_command_output(command.data, &out, NULL), 0);
    assert_string_equal(out.data, "[it's $HOME; `echo a`??[0m][mail-1]");
    assert_non_null(strstr(command.data, " mail-1"));
}
