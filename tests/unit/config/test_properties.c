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
#include "config/secret.h"
#include "support/no_settings.h"
#include "support/origins.h"
#include "support/test.h"

#define FILE_NAME "client.properties"

static int leave_folder(void **state)
{
    unlink(FILE_NAME);
    return no_settings_leave(state);
}

static int clean(void **)
{
    no_settings();
    return 0;
}

static void write_file(const char *text)
{
    FILE *f = fopen(FILE_NAME, "we");

    assert_non_null(f);
    assert_true(fputs(text, f) >= 0);
    assert_int_equal(fclose(f), 0);
}

static void assert_property(const struct config *cfg, const char *name, const char *value,
                            const char *origin)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];

        if (strcmp(p->name, name) != 0)
            continue;
        assert_string_equal(p->value, value);
        assert_string_equal(setting_origin_words(p->origin).text, origin);
        return;
    }
    fail_msg("no property %s", name);
}

ALL_TESTS(no_settings_enter, leave_folder)

/* ---- a file ---- */

TEST(a_file_of_the_cloud_console_is_taken)
{
    struct config cfg;
    struct err e = {0};

    write_file("# Required connection configs for Kafka producer, consumer, and admin\n"
               "bootstrap.servers=pkc-1.example.cloud:9092\n"
               "security.protocol=SASL_SSL\r\n"
               "sasl.mechanisms=PLAIN\n"
               "\n"
               "  sasl.username = KEY \n"
               "\tsasl.password=a=b#c\\:d\n"
               "client.id=");
    config_init(&cfg);
    assert_int_equal(load_properties(&cfg, FILE_NAME, &e), 0);
    assert_string_equal(cfg.kafka.broker, "pkc-1.example.cloud:9092");
    assert_string_equal(config_origin_words(&cfg, "kafka.broker").text, FILE_NAME ":2");
    assert_int_equal(cfg.kafka.property_count, 5);
    assert_property(&cfg, "security.protocol", "SASL_SSL", FILE_NAME ":3");
    assert_property(&cfg, "sasl.mechanisms", "PLAIN", FILE_NAME ":4");
    assert_property(&cfg, "sasl.username", "KEY", FILE_NAME ":6");
    assert_property(&cfg, "sasl.password", "a=b#c\\:d", FILE_NAME ":7");
    assert_property(&cfg, "client.id", "", FILE_NAME ":8");
    config_release(&cfg);
}

/* As Windows programs save it. Confluent's file for Python is also for the schema registry. */
TEST(a_byte_order_mark_and_keys_of_other_programs_are_skipped)
{
    struct config cfg;
    struct err e = {0};

    write_file("\xef\xbb\xbf"
               "bootstrap.servers=b:9092\r\n"
               "schema.registry.url=https://psrc-1.example.cloud\r\n"
               "schema.registry.basic.auth.user.info=key:hunter2\r\n"
               "basic.auth.credentials.source=USER_INFO\r\n"
               "basic.auth.user.info=key:hunter2\r\n"
               "value.deserializer=org.apache.kafka.common.serialization.StringDeserializer\r\n"
               "client.id=a\r\n");
    config_init(&cfg);
    assert_int_equal(load_properties(&cfg, FILE_NAME, &e), 0);
    assert_string_equal(cfg.kafka.broker, "b:9092");
    assert_int_equal(cfg.kafka.property_count, 1);
    assert_property(&cfg, "client.id", "a", FILE_NAME ":7");
    config_release(&cfg);
}

TEST(a_carriage_return_alone_ends_a_line)
{
    struct config cfg;
    struct err e = {0};

    write_file("# for Kafka\rclient.id=a\r\racks=1\r");
    config_init(&cfg);
    assert_int_equal(load_properties(&cfg, FILE_NAME, &e), 0);
    assert_int_equal(cfg.kafka.property_count, 2);
    assert_property(&cfg, "client.id", "a", FILE_NAME ":2");
    assert_property(&cfg, "acks", "1", FILE_NAME ":4");
    config_release(&cfg);
}

TEST(a_wrong_line_is_named_without_what_it_says)
{
    static const struct {
        const char *text, *message;
    } cases[] = {
        {"client.id=a\nhunter2\n", FILE_NAME ":2: expected name=value"},
        {"=hunter2", FILE_NAME ":1: expected name=value"},
        {"\nbootstrap.servers=\n", FILE_NAME ":2: kafka.broker: \"\" is too short"},
        {"a=\xff", FILE_NAME ":1: not valid UTF-8"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct config cfg;
        struct err e = {0};

        write_file(cases[i].text);
        config_init(&cfg);
        assert_int_equal(load_properties(&cfg, FILE_NAME, &e), -1);
        assert_int_equal(e.kind, ERR_USAGE);
        if (strncmp(e.text, cases[i].message, strlen(cases[i].message)) != 0)
            assert_string_equal(e.text, cases[i].message);
        config_release(&cfg);
    }
}

EACH_TEST(NULL, clean)

/* ---- the environment ---- */
TEST(variables_are_properties)
{
    struct config cfg;
    struct err e = {0};

    setenv("KAFKA_PROPERTIES_SASL_PASSWORD", "a=b", 1);
    setenv("KAFKA_PROPERTIES_LOG_LEVEL", "7", 1);
    setenv("KAFKA_PROPERTIES_SASL_USERNAME", "", 1);
    config_init(&cfg);
    config_set_property(&cfg, "sasl.password", "older", FROM_FILE("config.yaml", 1));
    assert_int_equal(config_load_environment(&cfg, &e), 0);
    assert_int_equal(cfg.kafka.property_count, 2);
    assert_property(&cfg, "sasl.password", "a=b", "env KAFKA_PROPERTIES_SASL_PASSWORD");
    assert_property(&cfg, "log_level", "7", "env KAFKA_PROPERTIES_LOG_LEVEL");
    config_release(&cfg);
}

EACH_TEST(NULL, NULL)

TEST(a_variable_that_is_not_in_capitals_sets_no_property_of_ours)
{
    struct config cfg;
    struct err e = {0};

    setenv("KAFKA_PROPERTIES_", "hunter2", 1);
    setenv("KAFKA_PROPERTIES_acks", "hunter2", 1);
    config_init(&cfg);
    assert_int_equal(config_load_environment(&cfg, &e), 0);
    assert_int_equal(cfg.kafka.property_count, 1);
    assert_property(&cfg, "KAFKA_PROPERTIES_acks", "hunter2", "env KAFKA_PROPERTIES_acks");
    config_release(&cfg);
    unsetenv("KAFKA_PROPERTIES_");
    unsetenv("KAFKA_PROPERTIES_acks");
}

/* ---- references ---- */

static void assert_value(const struct config *cfg, const char *name, const char *value)
{
    struct strbuf out = {0};
    struct err e = {0};

    assert_int_equal(config_named_property(cfg, name, &out, &e), 0);
    assert_string_equal(strbuf_text(&out), value);
    strbuf_release(&out);
}

TEST(references_are_read_again_all_or_none)
{
    struct config cfg;
    struct err e = {0};

    write_file("first\n");
    setenv("TEST_USER", "me", 1);
    config_init(&cfg);
    config_set_property(&cfg, "sasl.username", "${env:TEST_USER}", FROM_FLAG("-X"));
    config_set_property(&cfg, "sasl.password", "<${file:" FILE_NAME "}>",
                        FROM_FILE("config.yaml", 7));
    assert_value(&cfg, "sasl.password", "<first>");
    assert_int_equal(config_resolve_properties(&cfg, &e), 1);
    assert_int_equal(config_resolve_properties(&cfg, &e), 0);
    write_file("second");
    assert_value(&cfg, "sasl.password", "<first>");
    assert_int_equal(config_resolve_properties(&cfg, &e), 1);
    assert_value(&cfg, "sasl.password", "<second>");
    setenv("TEST_USER", "you", 1);
    unlink(FILE_NAME);
    assert_int_equal(config_resolve_properties(&cfg, &e), -1);
    assert_int_equal(e.kind, ERR_USAGE);
    assert_string_equal(e.text, "config.yaml:7: librdkafka property sasl.password: " FILE_NAME
                                ": No such file or directory");
    assert_value(&cfg, "sasl.username", "me");
    assert_value(&cfg, "sasl.password", "<second>");
    assert_value(&cfg, "not.set", "");
    config_set_property(&cfg, "sasl.password", "third", FROM_FLAG("-X"));
    assert_value(&cfg, "sasl.password", "third");
    unsetenv("TEST_USER");
    config_release(&cfg);
}

/* ---- secrets ---- */

static bool is_exposed(const char *file, const char *name, const char *value)
{
    struct config cfg;
    bool is;

    config_init(&cfg);
    config_set_property(&cfg, name, value, FROM_FILE(file, 1));
    secret_note_exposed(&cfg, file);
    is = cfg.exposed_file != NULL;
    config_release(&cfg);
    return is;
}

TEST(what_may_be_a_secret_is_known)
{
    static const struct {
        const char *name, *value;
        bool is_secret;
    } cases[] = {
        {"sasl.password", "x", true},
        {"sasl.pasword", "x", true},
        {"sasl.password", "${file:x}", false},
        {"sasl.password", "a${file:x}", true},
        {"sasl.password", "", false},
        {"sasl.username", "x", false},
        {"https.proxy", "http://proxy:80", false},
        {"https.proxy", "http://me:x@proxy:80", true},
    };

    write_file("");
    chmod(FILE_NAME, 0644);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_int_equal(is_exposed(FILE_NAME, cases[i].name, cases[i].value), cases[i].is_secret);
}

TEST(a_login_in_a_setting_is_a_secret_too)
{
    static const char name[] = "caf\xe9.yaml"; /* invalid UTF-8, so messages show another name */
    struct config cfg;
    struct err e = {0};

    write_file("processor:\n  url: https://me:hunter2@host/x\n");
    assert_int_equal(rename(FILE_NAME, name), 0);
    chmod(name, 0644);
    config_init(&cfg);
    assert_int_equal(load_file(&cfg, name, &e), 0);
    unlink(name);
    assert_string_equal(cfg.exposed_file, name);
    config_release(&cfg);
}

TEST(only_a_file_that_everybody_may_read_is_shared)
{
    write_file("");
    chmod(FILE_NAME, 0640);
    assert_false(is_exposed(FILE_NAME, "sasl.password", "x"));
    chmod(FILE_NAME, 0644);
    assert_true(is_exposed(FILE_NAME, "sasl.password", "x"));
    assert_false(is_exposed("missing", "sasl.password", "x"));
    assert_false(is_exposed("/dev/null", "sasl.password", "x"));
}
