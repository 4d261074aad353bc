#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <cjson/cJSON.h>

#include "base/rng.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "record/lines/journal_line_write.h"
#include "support/facts.h"
#include "support/test.h"

static const char value[] = "{ \"order_id\": \"o-1\", \"note\": \"a \\\"b\\\" c\" }";

/* Of the last line that `processed` made. */
static struct order_facts facts;

static struct record_line processed(void)
{
    struct record_line r = {.timestamp_ms = INT64_C(1795367071402),
                            .message.topic = "orders",
                            .message.partition = 3,
                            .message.offset = 42,
                            .message.value = value,
                            .message.value_len = sizeof(value) - 1,
                            .message.timestamp_ms = INT64_C(1795367071390),
                            .message.key = "o-1",
                            .message.key_len = 3,
                            .outcome = RECORD_PROCESSED,
                            .attempts = 1,
                            .latency_ms = 12,
                            .with_raw = true,
                            .with_order = true};

    decode_line(&r, &facts, "o-1");
    return r;
}

static void assert_line(const struct record_line *r, const char *expected)
{
    struct strbuf sb = {0};

    journal_line_write(r, &sb);
    assert_string_equal(strbuf_text(&sb), expected);
    strbuf_release(&sb);
}

TEST(a_processed_order_fills_its_line)
{
    struct record_line r = processed();

    assert_line(&r,
                "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","
                "\"kafka_topic\":\"orders\",\"kafka_partition\":3,\"kafka_offset\":42,"
                "\"message_size\":42,\"deserialized\":true,\"kafka_timestamp_ms\":1795367071390,"
                "\"kafka_key\":\"o-1\",\"outcome\":\"processed\",\"attempts\":1,"
                "\"latency_ms\":12,\"order_id\":\"o-1\","
                "\"raw_message\":\"{ \\\"order_id\\\": \\\"o-1\\\", \\\"note\\\": \\\"a "
                "\\\\\\\"b\\\\\\\" c\\\" }\","
                "\"order_full\":{\"order_id\":\"o-1\",\"note\":\"a \\\"b\\\" c\"}}\n");
}

TEST(a_compact_value_is_its_own_order_full)
{
    static const char compact[] = "{\"order_id\":\"o 1\"}";
    struct record_line r = processed();
    struct strbuf known = {0};
    struct strbuf unknown = {0};

    r.message.value = compact;
    r.message.value_len = sizeof(compact) - 1;
    decode_line(&r, &facts, "o 1");
    journal_line_write(&r, &unknown);
    facts.is_compact = true;
    journal_line_write(&r, &known);
    assert_non_null(strstr(known.data, "\"order_full\":{\"order_id\":\"o 1\"}}"));
    assert_string_equal(known.data, unknown.data);
    strbuf_release(&known);
    strbuf_release(&unknown);
}

TEST(a_dead_letter_says_why_and_where_it_is)
{
    struct record_line r = processed();

    r.outcome = RECORD_DEAD_LETTERED;
    r.reason = RECORD_TIMEOUT;
    r.error = "no answer";
    r.attempts = 3;
    r.dlq_topic = "orders-dlq";
    r.dlq_partition = 1;
    r.dlq_offset = 7;
    r.replay = true;
    r.skipped = 3;
    r.with_raw = r.with_order = false;
    assert_line(&r, "{\"timestamp\":\"2026-11-22T17:04:31.402Z\","
                    "\"event_type\":\"message.received.processing_error\","
                    "\"kafka_topic\":\"orders\",\"kafka_partition\":3,\"kafka_offset\":42,"
                    "\"message_size\":42,\"deserialized\":true,\"error\":\"no answer\","
                    "\"kafka_timestamp_ms\":1795367071390,\"kafka_key\":\"o-1\","
                    "\"outcome\":\"dead_lettered\",\"reason\":\"TIMEOUT\",\"attempts\":3,"
                    "\"latency_ms\":12,\"order_id\":\"o-1\","
                    "\"dlq\":{\"topic\":\"orders-dlq\",\"partition\":1,\"offset\":7},"
                    "\"replay\":true,\"offsets_skipped\":3}\n");
}

TEST(a_null_value_has_no_payload)
{
    struct record_line r = {.timestamp_ms = 0,
                            .message.topic = "orders",
                            .message.timestamp_ms = -1,
                            .outcome = RECORD_DROPPED,
                            .reason = RECORD_NULL_VALUE,
                            .error = "null value",
                            .attempts = 1,
                            .latency_ms = -5,
                            .order = &(struct order_facts){.time_ms = -1},
                            .with_raw = true,
                            .with_order = true};

    assert_line(&r, "{\"timestamp\":\"1970-01-01T00:00:00.000Z\","
                    "\"event_type\":\"message.received.deserialization_error\","
                    "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":0,"
                    "\"message_size\":null,\"deserialized\":false,\"error\":\"null value\","
                    "\"kafka_timestamp_ms\":null,\"kafka_key\":null,\"outcome\":\"dropped\","
                    "\"reason\":\"NULL_VALUE\",\"attempts\":1,\"latency_ms\":-5}\n");
}

TEST(an_empty_value_and_an_empty_key_are_not_null)
{
    struct record_line r = processed();
    struct strbuf sb = {0};

    r.message.value = "";
    r.message.value_len = 0;
    facts.is_decoded = false;
    r.message.key = "";
    r.message.key_len = 0;
    journal_line_write(&r, &sb);
    assert_non_null(strstr(sb.data, "\"message_size\":0,"));
    assert_non_null(strstr(sb.data, "\"kafka_key\":\"\","));
    assert_non_null(strstr(sb.data, "\"raw_message\":\"\"}"));
    strbuf_release(&sb);
}

TEST(bytes_that_are_no_text_are_written_as_base64)
{
    struct record_line r = processed();
    struct strbuf sb = {0};

    r.message.value = "\x00\xff\xfe";
    r.message.value_len = 3;
    facts.is_decoded = false;
    r.message.key = "\xff";
    r.message.key_len = 1;
    journal_line_write(&r, &sb);
    assert_non_null(strstr(sb.data, "\"kafka_key\":\"/w==\",\"kafka_key_encoding\":\"base64\","));
    assert_non_null(strstr(sb.data, "\"raw_message\":\"AP/+\",\"raw_encoding\":\"base64\"}"));
    assert_null(strstr(sb.data, "order_full"));
    strbuf_release(&sb);
}

TEST(texts_that_are_not_utf8_are_cleaned)
{
    struct record_line r = processed();
    struct strbuf sb = {0};

    r.error = "bad \xc3 byte \x1b[31m";
    r.message.topic = "o\xff";
    facts.id = "\xed\xa0\x80";
    r.dlq_topic = "\x80";
    journal_line_write(&r, &sb);
    assert_true(utf8_valid(sb.data, sb.len, NULL));
    assert_non_null(strstr(sb.data, "\"error\":\"bad \xef\xbf\xbd byte \\u001b[31m\""));
    assert_non_null(strstr(sb.data, "\"kafka_topic\":\"o\xef\xbf\xbd\""));
    strbuf_release(&sb);
}

TEST(each_reason_has_its_event_type)
{
    static const char *const types[RECORD_REASON_COUNT] = {
        [RECORD_REASON_NONE] = "\"event_type\":\"message.received\",",
        [RECORD_DESERIALIZE] = "\"event_type\":\"message.received.deserialization_error\",",
        [RECORD_NULL_VALUE] = "\"event_type\":\"message.received.deserialization_error\",",
        [RECORD_TOO_LARGE] = "\"event_type\":\"message.received.deserialization_error\",",
        [RECORD_VALIDATE] = "\"event_type\":\"message.received.validation_error\",",
        [RECORD_PROCESS] = "\"event_type\":\"message.received.processing_error\",",
        [RECORD_TIMEOUT] = "\"event_type\":\"message.received.processing_error\",",
    };

    for (int i = 0; i < RECORD_REASON_COUNT; i++) {
        struct record_line r = processed();
        struct strbuf sb = {0};

        r.reason = (enum record_reason)i;
        journal_line_write(&r, &sb);
        assert_non_null(strstr(strbuf_text(&sb), types[i]));
        strbuf_release(&sb);
    }
}

TEST(each_name_is_that_of_the_format)
{
    assert_string_equal(record_outcome_name(RECORD_PROCESSED), "processed");
    assert_string_equal(record_outcome_name(RECORD_DEAD_LETTERED), "dead_lettered");
    assert_string_equal(record_outcome_name(RECORD_DROPPED), "dropped");
    assert_string_equal(record_reason_name(RECORD_DESERIALIZE), "DESERIALIZE");
    assert_string_equal(record_reason_name(RECORD_VALIDATE), "VALIDATE");
    assert_string_equal(record_reason_name(RECORD_NULL_VALUE), "NULL_VALUE");
    assert_string_equal(record_reason_name(RECORD_TOO_LARGE), "TOO_LARGE");
    assert_string_equal(record_reason_name(RECORD_PROCESS), "PROCESS");
    assert_string_equal(record_reason_name(RECORD_TIMEOUT), "TIMEOUT");
}

TEST(reasons_are_found_by_their_whole_name)
{
    for (int i = RECORD_REASON_NONE + 1; i < RECORD_REASON_COUNT; i++) {
        const char *name = record_reason_name((enum record_reason)i);

        assert_int_equal(record_reason_find(name, strlen(name)), i);
        assert_int_equal(record_reason_find(name, strlen(name) - 1), RECORD_REASON_NONE);
    }
    assert_int_equal(record_reason_find("PROCESSED", 9), RECORD_REASON_NONE);
    assert_int_equal(record_reason_find("process", 7), RECORD_REASON_NONE);
    assert_int_equal(record_reason_find("NONE", 4), RECORD_REASON_NONE);
    assert_int_equal(record_reason_find("", 0), RECORD_REASON_NONE);
}

TEST(gaps_and_replays_have_lines_of_their_own)
{
    static const struct range_line lines[] = {
        {JOURNAL_GAP, INT64_C(1795367071402), "orders", 2, 100, 250, NULL, 0, false, false},
        {JOURNAL_SKIP, INT64_C(1795367071402), "orders", 2, 250, 252, NULL, 7, false, false},
        {JOURNAL_REPLAY, INT64_C(1795367071402), "orders", 0, INT64_MAX - 1, INT64_MAX, NULL, 0,
         false, false},
        {JOURNAL_REPLAY, INT64_C(1795367071402), "orders", 1, 0, 7, NULL, 0, true, false},
    };
    struct strbuf sb = {0};

    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
        journal_line_write_range(&lines[i], &sb);
    assert_string_equal(
        sb.data,
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"journal.gap\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":2,\"kafka_offset\":100,"
        "\"from\":100,\"to\":250}\n"
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"journal.skip\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":2,\"kafka_offset\":250,"
        "\"from\":250,\"to\":252,\"offsets_elsewhere\":7}\n"
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"journal.replay\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":9223372036854775806,"
        "\"from\":9223372036854775806,\"to\":9223372036854775807}\n"
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"journal.replay\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":1,\"kafka_offset\":0,"
        "\"from\":0,\"to\":7,\"recreated\":true}\n");
    strbuf_release(&sb);
}

static const char *text_at(const cJSON *line, const char *key)
{
    const cJSON *v = cJSON_GetObjectItemCaseSensitive(line, key);

    return cJSON_IsString(v) ? v->valuestring : NULL;
}

/* Checks that the line holds `bytes`: as text, or in base64 if they are not valid UTF-8. Only then
 * the line has `encoding_key`. */
static void assert_bytes(const cJSON *line, const char *key, const char *encoding_key,
                         const char *bytes, size_t len)
{
    bool is_text = utf8_valid(bytes, len, NULL);

    assert_non_null(text_at(line, key));
    assert_int_equal(is_text, text_at(line, encoding_key) == NULL);
    if (is_text && !memchr(bytes, 0, len))
        assert_memory_equal(text_at(line, key), bytes, len);
    if (!is_text)
        assert_int_equal(strlen(text_at(line, key)), (len + 2) / 3 * 4);
}

static size_t fill(struct rng *rng, char *bytes, size_t room)
{
    size_t len = (size_t)rng_range(rng, 0, (int64_t)room - 1);
    int64_t highest = rng_range(rng, 0, 1) ? 0x7f : 0xff;

    for (size_t i = 0; i < len; i++)
        bytes[i] = (char)rng_range(rng, 0, highest);
    bytes[len] = '\0';
    return len;
}

TEST(every_line_is_json_whatever_the_message_held)
{
    struct strbuf sb = {0};
    struct rng rng;

    rng_seed(&rng, 1);
    for (int i = 0; i < 20000; i++) {
        char bytes[1200];
        char key[40];
        char error[40];
        struct record_line r = processed();
        cJSON *line;

        fill(&rng, error, sizeof(error));
        r.error = error;
        facts.id = error;
        r.message.key = key;
        r.message.key_len = fill(&rng, key, sizeof(key));
        r.message.value = bytes;
        r.message.value_len = fill(&rng, bytes, sizeof(bytes));
        facts.is_decoded = false;
        strbuf_reset(&sb);
        journal_line_write(&r, &sb);
        assert_true(utf8_valid(sb.data, sb.len, NULL));
        assert_ptr_equal(strchr(sb.data, '\n'), sb.data + sb.len - 1);
        for (size_t k = 0; k < sb.len - 1; k++)
            assert_in_range((unsigned char)sb.data[k], 0x20, 0xff);
        line = cJSON_ParseWithLength(sb.data, sb.len);
        assert_non_null(line);
        assert_bytes(line, "raw_message", "raw_encoding", bytes, r.message.value_len);
        assert_bytes(line, "kafka_key", "kafka_key_encoding", key, r.message.key_len);
        cJSON_Delete(line);
    }
    strbuf_release(&sb);
}

TEST(a_value_may_grow_sixfold_by_escapes)
{
    static char controls[10000];
    struct record_line r = processed();
    struct strbuf sb = {0};

    memset(controls, 1, sizeof(controls));
    r.message.value = controls;
    facts.is_decoded = false;
    for (size_t len = 0; len <= sizeof(controls); len += 125) {
        r.message.value_len = len;
        strbuf_release(&sb);
        journal_line_write(&r, &sb);
        assert_true(sb.len > 6 * len);
        assert_int_equal(strlen(sb.data), sb.len);
    }
    strbuf_release(&sb);
}

TEST(lines_are_appended)
{
    struct record_line r = processed();
    struct strbuf sb = {0};
    size_t one;

    journal_line_write(&r, &sb);
    one = sb.len;
    journal_line_write(&r, &sb);
    assert_int_equal(sb.len, 2 * one);
    assert_memory_equal(sb.data, sb.data + one, one);
    strbuf_release(&sb);
}
