#include "config/setting_origin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/config.h"
#include "support/no_settings.h"
#include "support/origins.h"
#include "support/test.h"

/* Loads the text from a file of that name into `cfg`, which the caller releases. */
static void load_as(struct config *cfg, const char *name, const char *text)
{
    FILE *f = fopen(name, "we");

    assert_non_null(f);
    assert_true(fputs(text, f) >= 0);
    assert_int_equal(fclose(f), 0);
    config_init(cfg);
    assert_int_equal(load_file(cfg, name, NULL), 0);
    unlink(name);
}

ALL_TESTS(no_settings_enter, no_settings_leave)

TEST(each_kind_of_origin_has_its_words)
{
    const struct {
        struct setting_origin origin;
        const char *source, *place, *text;
    } cases[] = {
        {{.kind = ORIGIN_DEFAULT}, "default", "-", "default"},
        {FROM_FILE("a.yaml", 3), "file", "a.yaml:3", "a.yaml:3"},
        {FROM_FILE("caf\xe9\n.yaml", 0), "file", "caf? .yaml", "caf? .yaml"},
        {FROM_ENV("KAFKA_TOPIC"), "env", "KAFKA_TOPIC", "env KAFKA_TOPIC"},
        {FROM_FLAG("-s"), "flag", "-s", "flag -s"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct setting_origin_words w = setting_origin_words(cases[i].origin);

        assert_string_equal(w.source, cases[i].source);
        assert_string_equal(w.place, cases[i].place);
        assert_string_equal(w.text, cases[i].text);
    }
}

TEST(a_file_with_a_name_like_an_option_is_checked_as_any_file)
{
    struct config cfg;
    struct err e = {0};

    load_as(&cfg, "flag y", "order:\n  format: builtin\n  id_path: id\n");
    assert_int_equal(config_check(&cfg, &e), -1);
    assert_non_null(strstr(e.text, "(from flag y:3) needs order.format: json"));
    config_release(&cfg);
}

TEST(a_file_with_a_name_like_a_variable_is_checked_as_any_file)
{
    struct config cfg;
    struct err e = {0};

    load_as(&cfg, "env x", "order.format: json\ntrace:\n  topics:\n    a:\n      id_path: id\n");
    assert_int_equal(config_check(&cfg, &e), -1);
    assert_non_null(strstr(e.text, "(from env x:1): in a trace each topic has its own"));
    config_release(&cfg);
}

TEST(a_variable_with_a_colon_in_its_name_is_no_file)
{
    LOCAL_STRBUF out = {0};
    struct config cfg;

    setenv("KAFKA_PROPERTIES_A:1", "x", 1);
    config_init(&cfg);
    assert_int_equal(config_load_environment(&cfg, NULL), 0);
    unsetenv("KAFKA_PROPERTIES_A:1");
    config_print_porcelain(&cfg, &out);
    assert_non_null(strstr(out.data, "\tenv\t\"KAFKA_PROPERTIES_A:1\"\t"));
    config_release(&cfg);
}
