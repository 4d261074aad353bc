#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <cjson/cJSON.h>

#include "base/strbuf.h"
#include "record/log/log_event.h"
#include "record/log/log_line.h"
#include "support/test.h"

/* Tests run in the root of the repository. */
static struct strbuf read_file(const char *path)
{
    struct strbuf text = {0};
    FILE *f = fopen(path, "re");
    char block[4096];
    size_t n;

    assert_non_null(f);
    while ((n = fread(block, 1, sizeof(block), f)) > 0)
        strbuf_add(&text, block, n);
    fclose(f);
    return text;
}

TEST(every_event_has_a_name_of_its_own_and_a_text)
{
    for (int i = EVENT_NONE + 1; i < EVENT_COUNT; i++) {
        const char *name = log_events[i].name;

        if (!name)
            fail_msg("event %d has no row", i);
        assert_int_equal(strspn(name, "abcdefghijklmnopqrstuvwxyz._"), strlen(name));
        assert_non_null(strchr(name, '.'));
        assert_true(*log_events[i].message);
        for (int k = EVENT_NONE + 1; k < i; k++)
            assert_string_not_equal(log_events[k].name, name);
    }
}

TEST(an_event_is_found_by_its_name_and_by_nothing_else)
{
    for (int i = EVENT_NONE + 1; i < EVENT_COUNT; i++)
        assert_int_equal(log_event_find(log_events[i].name, strlen(log_events[i].name)), i);
    assert_int_equal(log_event_find("kafka.availabl", 14), EVENT_NONE);
    assert_int_equal(log_event_find("kafka.available.", 16), EVENT_NONE);
    assert_int_equal(log_event_find("periodic metrics", 16), EVENT_NONE);
    assert_int_equal(log_event_find("", 0), EVENT_NONE);
}

TEST(the_schema_has_the_names_and_no_other)
{
    struct strbuf text = read_file("docs/log.schema.json");
    cJSON *schema = cJSON_ParseWithLength(text.data, text.len);
    const cJSON *properties = cJSON_GetObjectItem(schema, "properties");
    const cJSON *names = cJSON_GetObjectItem(cJSON_GetObjectItem(properties, "event"), "enum");
    int i = EVENT_NONE + 1;

    assert_int_equal(cJSON_GetArraySize(names), EVENT_COUNT - 1);
    for (const cJSON *name = names->child; name; name = name->next)
        assert_string_equal(name->valuestring, log_events[i++].name);
    cJSON_Delete(schema);
    strbuf_release(&text);
}

TEST(a_line_is_known_by_its_event_and_not_by_its_text)
{
    static const struct {
        const char *members;
        enum log_event_id event;
    } cases[] = {
        {"\"event\":\"kafka.unavailable\",\"message\":\"anything\"", EVENT_KAFKA_UNAVAILABLE},
        {"\"message\":\"anything\",\"event\":\"tracker.stopped\"", EVENT_TRACKER_STOPPED},
        {"\"event\":\"tracker.stopped\",\"message\":\"periodic metrics\"", EVENT_TRACKER_STOPPED},
        {"\"message\":\"anything\"", EVENT_NONE},
        {"\"event\":\"not.known\",\"message\":\"tracker stopped\"", EVENT_NONE},
        {"\"event\":17,\"message\":\"tracker stopped\"", EVENT_NONE},
        {"\"event\":null,\"message\":\"tracker stopped\"", EVENT_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char text[256];
        struct log_line line;

        snprintf(text, sizeof(text), "{\"timestamp\":\"2026-11-22T10:52:09.807Z\",%s}",
                 cases[i].members);
        assert_int_equal(log_line_parse(&line, text, strlen(text)), 0);
        assert_int_equal(line.event, cases[i].event);
        log_line_release(&line);
    }
}

/* Commit 493f350. Its log lines had no event, and other names for some fields. */
TEST(a_line_without_an_event_is_known_by_its_message)
{
    static const struct {
        const char *message;
        enum log_event_id event;
    } cases[] = {
        {"periodic metrics", EVENT_TRACKER_METRICS},
        {"tracker started", EVENT_TRACKER_STARTED},
        {"tracker stopped", EVENT_TRACKER_STOPPED},
        {"partition assigned", EVENT_PARTITION_ASSIGNED},
        {"Kafka is away, trying until it is back", EVENT_KAFKA_UNAVAILABLE},
        {"Kafka is back", EVENT_KAFKA_AVAILABLE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char text[256];
        struct log_line line;

        snprintf(text, sizeof(text),
                 "{\"timestamp\":\"2026-11-22T10:52:09.807Z\",\"message\":\"%s\",\"metadata\":{"
                 "\"repeated\":2}}",
                 cases[i].message);
        assert_int_equal(log_line_parse(&line, text, strlen(text)), 0);
        assert_int_equal(line.event, cases[i].event);
        assert_true(log_line_is_count(&line));
        log_line_release(&line);
    }
}
