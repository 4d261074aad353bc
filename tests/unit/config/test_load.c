#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/strbuf.h"
#include "config/config.h"
#include "config/key.h"
#include "config/value.h"
#include "settings/date_list.h"
#include "support/no_settings.h"
#include "support/test.h"
#include "config/patience.h"
#include "base/utf8.h"

#define FILE_NAME "config.yaml"

static int leave_folder(void **state)
{
    unlink(FILE_NAME);
    return no_settings_leave(state);
}

static void write_bytes(const char *bytes, size_t len)
{
    FILE *f = fopen(FILE_NAME, "we");

    assert_non_null(f);
    assert_int_equal(fwrite(bytes, 1, len, f), len);
    assert_int_equal(fclose(f), 0);
}

/* Loads the text into `cfg`, which the caller releases. */
static void load_good(struct config *cfg, const char *text)
{
    struct err e = {0};

    write_bytes(text, strlen(text));
    config_init(cfg);
    if (load_file(cfg, FILE_NAME, &e) < 0)
        fail_msg("%s\nin\n%s", e.text, text);
}

static void assert_refused_bytes(const char *bytes, size_t len, const char *message)
{
    struct config cfg;
    struct err e = {0};

    write_bytes(bytes, len);
    config_init(&cfg);
    if (load_file(&cfg, FILE_NAME, &e) == 0)
        fail_msg("taken without an error: %s", bytes);
    assert_string_equal(e.text, message);
    assert_int_equal(e.kind, ERR_USAGE);
    config_release(&cfg);
}

static void assert_refused(const char *text, const char *message)
{
    assert_refused_bytes(text, strlen(text), message);
}

ALL_TESTS(no_settings_enter, leave_folder)

/* ---- valid files ---- */

TEST(settings_are_taken_with_file_and_line)
{
    struct config cfg;

    load_good(&cfg, "# comment\n"
                    "retry:\n"
                    "  max_attempts: 7  # more\n"
                    "  jitter: none\n"
                    "\n"
                    "kafka: {broker: 'a:1,b:2', create_topics: no}\n");
    assert_int_equal(cfg.retry.max_attempts, 7);
    assert_int_equal(cfg.retry.jitter, RETRY_JITTER_NONE);
    assert_string_equal(cfg.kafka.broker, "a:1,b:2");
    assert_int_equal(cfg.kafka.create_topics, CONFIG_CREATE_NONE);
    assert_string_equal(config_origin_words(&cfg, "retry.max_attempts").text, "config.yaml:3");
    assert_string_equal(config_origin_words(&cfg, "kafka.broker").text, "config.yaml:6");
    assert_string_equal(config_origin_words(&cfg, "kafka.topic").text, "default");
    config_release(&cfg);
}

static const char *valid_text_for(const struct key *key)
{
    static const char *const texts[] = {"word",    "10m",        "paid 10m", "http://localhost/a",
                                        "x-a=one", "2030-01-01", "x-a: one", "localhost:1"};
    const char *found = NULL;
    struct config cfg;

    config_init(&cfg);
    for (size_t i = 0; !found && i < sizeof(texts) / sizeof(*texts); i++)
        if (key_store(key, &cfg, texts[i], &(struct err){0}) == 0)
            found = texts[i];
    config_release(&cfg);
    if (!found)
        fail_msg("add a text that %s accepts", key->name);
    return found;
}

TEST(each_text_may_have_each_form_of_yaml)
{
    static const char *const forms[][2] = {
        {"'", "'\n"},         {"\"", "\"\n"},     {"\n    ", "\n"},     {"!!str '", "'\n"},
        {"|\n    ", "\n"},    {"|-\n    ", "\n"}, {"|+\n    ", "\n\n"}, {"|\n    ", ""},
        {">\n    ", "\n"},    {">-\n    ", "\n"}, {">+\n    ", "\n\n"}, {">2\r\n    ", "\r\n"},
        {"&a >\n    ", "\n"}, {"", " # why\n"},
    };

    for (const struct key *key = key_table; key < key_table + key_count; key++) {
        for (size_t i = 0; key->type == KEY_TEXT && i < sizeof(forms) / sizeof(*forms); i++) {
            const char *text = valid_text_for(key);
            LOCAL_STRBUF file = {0};
            struct config cfg;

            if (!*forms[i][0] && strstr(text, ": ")) /* that would be no YAML */
                continue;
            strbuf_addf(&file, "%.*s:\n  %s: %s%s%s", (int)key_section_len(key), key->name,
                        key_leaf(key), forms[i][0], text, forms[i][1]);
            load_good(&cfg, file.data);
            assert_string_equal(key_text(key, &cfg), text);
            config_release(&cfg);
        }
    }
}

TEST(an_alias_may_stand_for_a_block)
{
    struct config cfg;

    load_good(&cfg, "kafka:\n  topic: &name >\n    sales\n  consumer_group: *name\n");
    assert_string_equal(cfg.kafka.consumer_group, "sales");
    config_release(&cfg);
}

TEST(a_file_without_settings_changes_nothing)
{
    static const char *const texts[] = {
        "",
        "\n\n",
        "# only a comment\n",
        "---\n",
        "--- \n...\n",
        "{}\n",
        "~\n",
        "null",
        "\xef\xbb\xbf",
        "kafka:\n#  broker: x\n",
        "kafka: ~\n",
        "kafka: {}\n",
        "kafka:\n  properties:\n",
        "%YAML 1.1\n---\n",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct config cfg;

        load_good(&cfg, texts[i]);
        for (size_t k = 0; k < key_count; k++)
            assert_int_equal(cfg.origins[k].kind, ORIGIN_DEFAULT);
        config_release(&cfg);
    }
}

/* As after the README's "cat >>config.yaml" with a copy of config.yaml.example. */
TEST(a_section_may_follow_an_empty_one_of_the_same_name)
{
    struct config cfg;

    load_good(&cfg, "kafka:\n  #topic: orders\nkafka:\n  topic: shop\n");
    assert_string_equal(cfg.kafka.topic, "shop");
    config_release(&cfg);
}

TEST(quotes_do_not_change_what_a_value_means)
{
    struct config cfg;

    load_good(&cfg, "retry: {max_attempts: \"3\", multiplier: '1.5'}\n"
                    "dlq: {enabled: 'false', topic: \"\\u006frders.x\"}\n"
                    "app: {env: no, log_level: \"WARN\"}\n"
                    "kafka: {topic: 123, consumer_group: \"null\"}\n");
    assert_int_equal(cfg.retry.max_attempts, 3);
    assert_true(cfg.retry.multiplier == 1.5);
    assert_false(cfg.dlq.enabled);
    assert_string_equal(cfg.dlq.topic, "orders.x");
    assert_string_equal(cfg.app.env, "no");
    assert_int_equal(cfg.app.log_level, LOG_WARN);
    assert_string_equal(cfg.kafka.topic, "123");
    assert_string_equal(cfg.kafka.consumer_group, "null");
    config_release(&cfg);
}

TEST(an_alias_means_what_its_anchor_marks)
{
    struct config cfg;

    load_good(&cfg, "retry:\n"
                    "  initial_delay_ms: &delay 70\n"
                    "  max_delay_ms: *delay\n"
                    "kafka:\n"
                    "  properties: &p\n"
                    "    a: b\n");
    assert_int_equal(cfg.retry.initial_delay_ms, 70);
    assert_int_equal(cfg.retry.max_delay_ms, 70);
    assert_string_equal(config_origin_words(&cfg, "retry.max_delay_ms").text, "config.yaml:3");
    config_release(&cfg);
}

TEST(properties_are_taken_as_they_are_written)
{
    struct config cfg;
    const struct config_property *p;

    load_good(&cfg, "kafka:\n"
                    "  properties:\n"
                    "    security.protocol: SASL_SSL\n"
                    "    socket.timeout.ms: 0010\n"
                    "    empty: \"\"\n"
                    "    ssl.key.pem: |\n"
                    "      -----BEGIN\n"
                    "      x\n"
                    "    enable: yes\n");
    p = cfg.kafka.properties;
    assert_int_equal(cfg.kafka.property_count, 5);
    assert_string_equal(p[0].name, "security.protocol");
    assert_string_equal(p[0].value, "SASL_SSL");
    assert_string_equal(setting_origin_words(p[0].origin).text, "config.yaml:3");
    assert_string_equal(p[1].value, "0010");
    assert_string_equal(p[2].value, "");
    assert_string_equal(p[3].value, "-----BEGIN\nx\n");
    assert_string_equal(p[4].value, "yes");
    config_release(&cfg);
}

TEST(a_text_after_a_sign_for_long_texts_has_no_line_end)
{
    struct config cfg;

    load_good(&cfg, "processor:\n"
                    "  command: >\n"
                    "    python3 handler.py\n"
                    "    --warehouse north\n"
                    "\n"
                    "kafka:\n"
                    "  properties:\n"
                    "    sasl.password: |+\n"
                    "      secret\n"
                    "\n"
                    "    ssl.ca.pem: |\n"
                    "      BEGIN\n"
                    "      END\n");
    assert_string_equal(cfg.processor.command, "python3 handler.py --warehouse north");
    assert_string_equal(cfg.kafka.properties[0].value, "secret");
    assert_string_equal(cfg.kafka.properties[1].value, "BEGIN\nEND\n");
    config_release(&cfg);
}

TEST(a_byte_order_mark_and_windows_line_ends_are_taken)
{
    struct config cfg;

    load_good(&cfg, "\xef\xbb\xbfretry:\r\n  max_attempts: 5\r\n");
    assert_int_equal(cfg.retry.max_attempts, 5);
    assert_string_equal(config_origin_words(&cfg, "retry.max_attempts").text, "config.yaml:2");
    config_release(&cfg);
}

/* PowerShell's > writes UTF-16. */
TEST(utf16_is_taken)
{
    static const char text[] = "app:\n  env: caf\xe9\n";
    char bytes[2 * sizeof(text)];

    for (size_t low = 0; low < 2; low++) {
        struct config cfg;
        struct err e = {0};

        memcpy(bytes, low ? "\xfe\xff" : "\xff\xfe", 2);
        for (size_t i = 0; i + 1 < sizeof(text); i++) {
            bytes[2 + 2 * i + low] = text[i];
            bytes[2 + 2 * i + 1 - low] = 0;
        }
        write_bytes(bytes, sizeof(bytes));
        config_init(&cfg);
        assert_int_equal(load_file(&cfg, FILE_NAME, &e), 0);
        assert_string_equal(cfg.app.env, "caf\xc3\xa9");
        assert_string_equal(config_origin_words(&cfg, "app.env").text, "config.yaml:2");
        config_release(&cfg);
    }
}

TEST(standard_tags_are_taken)
{
    struct config cfg;

    load_good(&cfg, "retry: !!map {max_attempts: !!int 4}\napp: {env: !!str 5}\n");
    assert_int_equal(cfg.retry.max_attempts, 4);
    assert_string_equal(cfg.app.env, "5");
    config_release(&cfg);
}

/* ---- invalid files ---- */

TEST(a_wrong_file_is_refused_with_line_and_key)
{
    static const struct {
        const char *text, *message;
    } cases[] = {
        /* keys */
        {"retry:\n  max_atempts: 3\n",
         "config.yaml:2: retry.max_atempts: unknown key (did you mean retry.max_attempts?)"},
        {"kafka:\n  max_attempts: 3\n",
         "config.yaml:2: kafka.max_attempts: unknown key (did you mean retry.max_attempts?)"},
        {"retries:\n  max_attempts: 3\n",
         "config.yaml:1: retries: unknown section (did you mean retry?)"},
        {"handler:\n  kind: http\n",
         "config.yaml:1: handler: unknown section (did you mean processor?)"},
        {"Handlers: ./run\n", "config.yaml:1: Handlers: unknown section (did you mean processor?)"},
        {"\nfoobar:\n  x: 3\n", "config.yaml:2: foobar: unknown section"},
        {"max_attempts: 3\n",
         "config.yaml:1: max_attempts: unknown key (did you mean retry.max_attempts?)"},
        {"app: {env: a, env: b}\n", "config.yaml:1: app.env: given twice, first in line 1"},
        {"app:\n  env: a\n\n  env: b\n", "config.yaml:4: app.env: given twice, first in line 2"},
        {"app:\n  env: a\nkafka:\napp:\n  log_level: info\n",
         "config.yaml:4: app: given twice, first in line 1"},
        {"kafka:\n  properties:\n    a: 1\n    b: 1\n    a: 2\n",
         "config.yaml:5: kafka.properties.a: given twice, first in line 3"},
        {"kafka:\n  properties: {\"\": x}\n",
         "config.yaml:2: kafka.properties: a property needs a name"},
        {"? [a, b]\n: c\n", "config.yaml:1: a single value is expected here, not a list"},
        {"kafka:\n  ? {a: b}\n  : c\n",
         "config.yaml:2: kafka: a single value is expected here, not a mapping"},
        {"app: &a {env: x}\nkafka:\n  <<: *a\n",
         "config.yaml:3: kafka: merge keys (<<) are not supported"},
        {"a\tb: {}\n", "config.yaml:1: \"a\\tb\": unknown section"},

        /* values */
        {"retry:\n  max_attempts: three\n", "config.yaml:2: retry.max_attempts: \"three\" is not a "
                                            "whole number (allowed: 1 to 100)"},
        {"retry:\n  max_attempts: 101\n",
         "config.yaml:2: retry.max_attempts: \"101\" is out of range (allowed: 1 to 100)"},
        {"retry:\n  max_attempts:\n", "config.yaml:2: retry.max_attempts: no value is given (leave "
                                      "the key out for its default)"},
        {"retry:\n  max_attempts: null\n", "config.yaml:2: retry.max_attempts: no value is given "
                                           "(leave the key out for its default)"},
        {"order:\n  holidays: [12-24, 12-25]\n",
         "config.yaml:2: order.holidays: write the elements on one line, with commas between them "
         "and no [ ]"},
        {"retry:\n  max_attempts: [1, 2]\n",
         "config.yaml:2: retry.max_attempts: a single value is expected here, not a list"},
        {"retry:\n  max_attempts:\n    most: 3\n",
         "config.yaml:3: retry.max_attempts: a single value is expected here, not a mapping"},
        {"app:\n  env: \"a\\0b\"\n", "config.yaml:2: app.env: the value has a NUL character in it"},
        {"app:\n  env: !vault x\n", "config.yaml:2: app.env: the tag \"!vault\" is not supported"},
        {"processor:\n  oauth_client_secret: !Xy7\n",
         "config.yaml:2: processor.oauth_client_secret: a value that begins with ! needs quotes"},
        {"processor:\n  statuses: [404]\n",
         "config.yaml:2: processor.statuses: a mapping such as {name: value} is expected here, "
         "not a list"},
        {"app: !include x.yaml\n", "config.yaml:1: app: the tag \"!include\" is not supported"},
        {"retry: 3\n",
         "config.yaml:1: retry: a mapping of keys is expected here, not a single value"},
        {"retry: [max_attempts]\n",
         "config.yaml:1: retry: a mapping of keys is expected here, not a list"},
        {"kafka:\n  properties: [a]\n",
         "config.yaml:2: kafka.properties: a mapping of keys is expected here, not a list"},
        {"kafka:\n  properties:\n    a: [b]\n",
         "config.yaml:3: kafka.properties: a: a single value is expected here, not a list"},
        {"kafka:\n  properties:\n    a:\n",
         "config.yaml:3: kafka.properties: a: no value is given"},

        /* the document */
        {"- retry\n", "config.yaml:1: a mapping of keys is expected here, not a list"},
        {"just text\n", "config.yaml:1: a mapping of keys is expected here, not a single value"},
        {"app:\n  env: a\n---\napp:\n  env: b\n",
         "config.yaml:3: only one YAML document is allowed"},
        {"app:\n  env: a\n---\n", "config.yaml:3: only one YAML document is allowed"},
        {"app:\n  env: *nowhere\n", "config.yaml:2: not valid YAML: found undefined alias"},

        /* syntax */
        {"processor:\n  command: python3 handler.py --note \"shop: berlin\"\n",
         "config.yaml:2: a value with a colon and a space needs quotes around all of it; or this "
         "line has too many spaces before it"},
        {"retry:\n\tmax_attempts: 3\n",
         "config.yaml:2: a tab indents this line, YAML wants spaces"},
        {"retry:\n  max_attempts: 3\n\tjitter: none\n",
         "config.yaml:3: a tab indents this line, YAML wants spaces"},
        {"retry:\n  max_attempts: 3\n  \tjitter: none\n",
         "config.yaml:3: a tab indents this line, YAML wants spaces"},
        {"retry: {max_attempts: 3\n",
         "config.yaml:2: not valid YAML: did not find expected ',' or '}', "
         "while parsing a flow mapping"},
        {"app:\n  env: \"open\n", "config.yaml:3: not valid YAML: found unexpected end of stream, "
                                  "while scanning a quoted scalar"},
        {"app:\n  env: a\n log_level: info\n",
         "config.yaml:3: not valid YAML: did not find expected key, "
         "while parsing a block mapping"},

        /* bytes */
        {"app:\n  env: caf\xe9\n", "config.yaml:2: not valid UTF-8; " UTF8_ADVICE},
        {"app:\n  env: \"\x01\"\n",
         "config.yaml:2: a control character (byte 0x01) is not allowed here"},
        {"app:\n  env: \"\xc2\x80\"\n",
         "config.yaml:2: not valid YAML: control characters are not allowed"},
        {"\xff\xfe:", "config.yaml: it is UTF-16, but damaged at byte 3; save it as UTF-8"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_refused(cases[i].text, cases[i].message);
}

TEST(a_nul_byte_does_not_end_the_file_silently)
{
    assert_refused_bytes("app:\n\0\nfoo: bar\n", 15,
                         "config.yaml:2: a control character (byte 0x00) is not allowed here");
}

TEST(aliases_that_multiply_cost_nothing)
{
    assert_refused("a: &a [x, x, x, x, x, x, x, x, x]\n"
                   "b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a]\n"
                   "c: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b]\n"
                   "d: &d [*c, *c, *c, *c, *c, *c, *c, *c, *c]\n"
                   "e: &e [*d, *d, *d, *d, *d, *d, *d, *d, *d]\n",
                   "config.yaml:1: a: unknown section");
    assert_refused("app: &a\n  env: *a\n",
                   "config.yaml:1: app.env: a single value is expected here, not a mapping");
}

TEST(a_file_beyond_one_mebibyte_is_refused)
{
    struct strbuf text = {0};
    struct config cfg;

    while (text.len < 1024 * 1024)
        strbuf_adds(&text, "#comment line 3\n");
    load_good(&cfg, strbuf_text(&text));
    config_release(&cfg);
    strbuf_addc(&text, '#');
    assert_refused(strbuf_text(&text),
                   "config.yaml: larger than 1048576 bytes, too large for settings");
    strbuf_release(&text);
}

TEST(a_file_that_cannot_be_read_is_an_error)
{
    static const struct {
        const char *path, *message;
    } cases[] = {
        {"missing.yaml", "missing.yaml: No such file or directory"},
        {".", ".: Is a directory"},
        {"", ": No such file or directory"},
        {"a\nb\x1b", "a b?: No such file or directory"},
    };
    char path[3000];

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct config cfg;
        struct err e = {0};

        config_init(&cfg);
        assert_int_equal(load_file(&cfg, cases[i].path, &e), -1);
        assert_string_equal(e.text, cases[i].message);
        assert_int_equal(e.kind, ERR_USAGE);
        config_release(&cfg);
    }
    memset(path, 'x', sizeof(path));
    path[sizeof(path) - 1] = '\0';
    {
        struct config cfg;
        struct err e = {0};

        config_init(&cfg);
        assert_int_equal(load_file(&cfg, path, &e), -1);
        assert_memory_equal(e.text, "...xxx", 6);
        assert_non_null(strstr(e.text, ": File name too long"));
        config_release(&cfg);
    }
}

/* Each of them took minutes, or gigabytes. */
TEST(a_file_beyond_the_limits_is_refused_before_it_is_parsed)
{
    static const struct {
        const char *begin, *before_number, *after_number, *message;
    } cases[] = {
        {"app: ", "[", ",", FILE_NAME ":1: nested too deeply (allowed: up to 16 levels)"},
        {"app: ", "{a", ": ", FILE_NAME ":1: nested too deeply (allowed: up to 16 levels)"},
        {"kafka:\n properties:\n", "  p", ": 1\n",
         FILE_NAME ":10001: too many settings (allowed: up to 10000)"},
        {"app: [", "&a", " x,", FILE_NAME ":1: too many settings (allowed: up to 10000)"},
        {"", "%TAG !a", "! b\n", FILE_NAME ":10001: too many settings (allowed: up to 10000)"},
    };
    struct strbuf text = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        strbuf_adds(&text, cases[i].begin);
        for (int n = 0; n < 50000; n++)
            strbuf_addf(&text, "%s%d%s", cases[i].before_number, n, cases[i].after_number);
        assert_refused(text.data, cases[i].message);
        strbuf_reset(&text);
    }
    strbuf_addf(&text, "kafka: {properties: {a: &long %0500000d", 0);
    for (int n = 0; n < 100; n++)
        strbuf_addf(&text, ", p%d: *long", n);
    strbuf_adds(&text, "}}");
    assert_refused(text.data, FILE_NAME
                   ":1: too many YAML aliases: they could expand to more text than is allowed");
    strbuf_release(&text);
}

TEST(a_properties_file_has_the_same_limit)
{
    struct strbuf text = {0};
    struct config cfg;
    struct err e = {0};

    for (int n = 0; n <= 10000; n++)
        strbuf_adds(&text, "a=1\n");
    write_bytes(text.data, text.len);
    config_init(&cfg);
    assert_int_equal(load_properties(&cfg, FILE_NAME, &e), -1);
    assert_string_equal(e.text, FILE_NAME ":10001: too many settings (allowed: up to 10000)");
    config_release(&cfg);
    strbuf_release(&text);
}

/* ---- environment ---- */

TEST(a_variable_overrides_the_file)
{
    struct config cfg;

    load_good(&cfg, "retry:\n  max_attempts: 5\n  multiplier: 3\n");
    setenv("RETRY_MAX_ATTEMPTS", "9", 1);
    setenv("RETRY_MULTIPLIER", "", 1);
    setenv("RETRY_MAX_ATEMPTS", "other people's", 1);
    assert_int_equal(config_load_environment(&cfg, NULL), 0);
    assert_int_equal(cfg.retry.max_attempts, 9);
    assert_string_equal(config_origin_words(&cfg, "retry.max_attempts").text,
                        "env RETRY_MAX_ATTEMPTS");
    assert_true(cfg.retry.multiplier == 3);
    assert_string_equal(config_origin_words(&cfg, "retry.multiplier").text, "config.yaml:3");
    config_release(&cfg);
    no_settings();
}

TEST(every_key_with_a_variable_takes_it)
{
    struct config cfg;

    for (size_t i = 0; i < key_count; i++) {
        const char *some = key_table[i].check == value_check_durations ||
                                   key_table[i].check == value_check_duration ||
                                   key_table[i].check == patience_check_value
                               ? "2h"
                           : key_table[i].check == value_check_fields         ? "A=a"
                           : key_table[i].check == date_list_check            ? "12-25"
                           : key_is_headers(&key_table[i])                    ? "a: b"
                           : key_table[i].check == value_check_optional_topic ? "a"
                           : key_table[i].check                               ? "http://a"
                                                                              : "a";

        if (key_table[i].type != KEY_MAP)
            setenv(key_variable(&key_table[i]).name,
                   *key_table[i].value ? key_table[i].value : some, 1);
    }
    config_init(&cfg);
    assert_int_equal(config_load_environment(&cfg, NULL), 0);
    for (size_t i = 0; i < key_count; i++)
        assert_true(key_table[i].type == KEY_MAP || cfg.origins[i].kind == ORIGIN_ENV);
    config_release(&cfg);
    no_settings();
}

TEST(app_log_level_overrides_log_level)
{
    struct config cfg;

    config_init(&cfg);
    setenv("LOG_LEVEL", "warn", 1);
    assert_int_equal(config_load_environment(&cfg, NULL), 0);
    assert_int_equal(cfg.app.log_level, LOG_WARN);
    assert_string_equal(config_origin_words(&cfg, "app.log_level").text, "env LOG_LEVEL");
    setenv("APP_LOG_LEVEL", "debug", 1);
    setenv("LOG_LEVEL", "trace", 1);
    assert_int_equal(config_load_environment(&cfg, NULL), 0);
    assert_int_equal(cfg.app.log_level, LOG_DEBUG);
    config_release(&cfg);
    no_settings();
}

/* Other programs read LOG_LEVEL, too. */
TEST(the_words_of_other_programs_for_a_log_level_are_known)
{
    static const struct {
        const char *word;
        enum log_level level;
    } cases[] = {{"WARNING", LOG_WARN},         {"trace", LOG_DEBUG}, {"Notice", LOG_INFO},
                 {"fatal", LOG_ERROR},          {"off", LOG_ERROR},   {"30", LOG_INFO},
                 {"info,kafka=debug", LOG_INFO}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct config cfg;
        struct err e = {0};

        config_init(&cfg);
        setenv("LOG_LEVEL", cases[i].word, 1);
        assert_int_equal(config_load_environment(&cfg, &e), 0);
        assert_int_equal(e.kind, ERR_NONE);
        assert_int_equal(cfg.app.log_level, cases[i].level);
        config_release(&cfg);
        no_settings();
    }
}

TEST(a_wrong_variable_is_refused_by_its_name)
{
    struct config cfg;
    struct err e = {0};

    config_init(&cfg);
    setenv("DLQ_TOPIC", "a b", 1);
    assert_int_equal(config_load_environment(&cfg, &e), -1);
    assert_string_equal(e.text,
                        "environment variable DLQ_TOPIC: dlq.topic: \"a b\" is not a topic name "
                        "(allowed: 1 to 249 of a-z A-Z 0-9 . _ - but not . or ..)");
    assert_int_equal(e.kind, ERR_USAGE);
    config_release(&cfg);
    no_settings();
}

TEST(a_setting_may_have_its_whole_name_but_its_section_counts_more)
{
    struct config cfg;

    load_good(&cfg, "retry: {jitter: none}\nretry.max_attempts: 7\nretry.jitter: full\n");
    assert_int_equal(cfg.retry.max_attempts, 7);
    assert_int_equal(cfg.retry.jitter, RETRY_JITTER_NONE);
    config_release(&cfg);
}

TEST(headers_are_a_mapping_a_list_or_one_line)
{
    static const char *const files[] = {
        "processor:\n  headers:\n    a: ${env:A}\n    b: c,d:e\n",
        "processor:\n  headers:\n    - a: ${env:A}\n    - b: c,d:e\n",
        "processor:\n  headers: ['a: ${env:A}', 'b:c,d:e']\n",
        "processor.headers: {a: '${env:A}', b: 'c,d:e'}\n",
        "processor.headers: 'a: ${env:A}, b: c\\,d:e'\n",
    };
    struct config cfg;

    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        load_good(&cfg, files[i]);
        assert_string_equal(cfg.processor.headers, "a: ${env:A}, b: c\\,d:e");
        config_release(&cfg);
    }
    load_good(&cfg, "processor:\n  headers:\n    # a: b\n");
    assert_string_equal(cfg.processor.headers, "");
    config_release(&cfg);
}

TEST(a_wrong_header_is_refused_with_its_line_and_without_its_value)
{
#define AT(line) FILE_NAME ":" #line ": processor.headers: "
    assert_refused("processor.headers:\n  a: b\n  c: \"s3cret\\nd: e\"\n",
                   AT(3) "c: the value has a line break or another control character in it");
    assert_refused("processor.headers:\n  - a: b\n  - 'Content-Length: s3cret'\n",
                   AT(3) "Content-Length: belongs to the protocol, and cannot be set");
    assert_refused("processor.headers: {a: b,s3cret}\n", AT(1) "header 2 has no value");
    assert_refused("processor.headers:\n  a: !s3cret\n",
                   AT(2) "a value that begins with ! needs quotes");
    assert_refused("processor.headers:\n  - name: a\n    value: s3cret\n",
                   AT(2) "write each element of the list as \"- Name: value\"");
#undef AT
}

TEST(a_file_is_exposed_by_the_value_of_a_header_but_not_by_a_reference)
{
    static const char *const files[] = {
        "processor.headers: 'a:${env:A},authorization: Bearer ${file:b}'\n",
        "processor.headers: 'a: ${env:A}, b: s3cret'\n"};
    struct config cfg;

    for (size_t i = 0; i < 2; i++) {
        write_bytes("", 0);
        assert_int_equal(chmod(FILE_NAME, 0644), 0);
        load_good(&cfg, files[i]);
        assert_int_equal(cfg.exposed_file != NULL, i);
        config_release(&cfg);
    }
}
