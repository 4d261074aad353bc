#include <string.h>

#include "base/strbuf.h"
#include "config/help.h"
#include "config/key.h"
#include "config/trace_section.h"
#include "support/test.h"

#define WORDS "aaaaaaaaa bbbbbbbbb"

TEST(a_text_continues_the_line_and_is_broken_between_words)
{
    LOCAL_STRBUF out = {0}, expected = {0};

    strbuf_adds(&out, "first\n--option");
    help_add_text(WORDS " c\n- " WORDS "\n- d", 61, &out);
    strbuf_addf(&expected, "first\n%-61s" WORDS "\n", "--option");
    strbuf_addf(&expected, "%61sc\n%61s- aaaaaaaaa\n%61s  bbbbbbbbb\n%61s- d\n", "", "", "", "");
    assert_string_equal(out.data, expected.data);
}

TEST(no_line_of_a_text_begins_with_an_option)
{
    LOCAL_STRBUF out = {0}, expected = {0};

    help_add_text("aaaa with --init", 69, &out);
    strbuf_addf(&expected, "%69saaaa\n%69swith --init\n", "", "");
    assert_string_equal(out.data, expected.data);
}

TEST(a_word_that_is_longer_than_a_line_stays_whole)
{
    LOCAL_STRBUF out = {0};

    help_add_text("aaaaaaaaa", 75, &out);
    assert_string_equal(out.data + 75, "aaaaaaaaa\n");
}

TEST(a_setting_has_its_default_its_allowed_values_and_its_variables)
{
    LOCAL_STRBUF out = {0};

    help_add_setting(key_find("app.log_level"), &out);
    assert_string_equal(out.data, "  app.log_level = info\n"
                                  "      The lowest level that is written to the log.\n"
                                  "      Allowed: debug, info, warn, error\n"
                                  "      Variable: APP_LOG_LEVEL or LOG_LEVEL\n"
                                  "      Used by: tracker, producer\n");
}

TEST(the_settings_of_a_trace_have_defaults_and_no_variables)
{
    LOCAL_STRBUF out = {0};

    trace_section_help(&out);
    assert_non_null(strstr(out.data, "\n  trace.topics.NAME.format = json\n"));
    assert_non_null(strstr(out.data, "\n  trace.retry_topics.NAME.source = \"\"\n"));
    assert_non_null(strstr(out.data, "\n  trace.groups = []\n"));
    assert_null(strstr(out.data, "Variable:"));
}
