#include "record/lines/trace_line.h"

#include <string.h>

#include "support/redriven.h"
#include "support/test.h"

#define NOON_MS INT64_C(1798286400000) /* 2026-12-26T12:00:00Z */

static struct strbuf text;
static struct arena arena;
static struct journal_line line;

static int tear_down(void **)
{
    strbuf_release(&text);
    arena_release(&arena);
    return 0;
}

EACH_TEST(NULL, tear_down)

static void parse(void)
{
    assert_int_equal(text.data[text.len - 1], '\n');
    assert_int_equal(journal_line_parse(&line, text.data, text.len - 1), 0);
}

static const struct order_facts order = {.kind = ORDER_JSON, .is_decoded = true, .id = "1001"};

static struct trace_record record_with(const char *value)
{
    return (struct trace_record){
        .timestamp_ms = NOON_MS,
        .message = {.topic = "orders",
                    .partition = 2,
                    .offset = 7,
                    .timestamp_ms = NOON_MS - 5,
                    .value = value,
                    .value_len = value ? strlen(value) : 0},
        .order = &order,
        .step = "placed",
    };
}

/* Journals outlive versions, so the hash of a value must never change. */
TEST(a_record_has_its_place_its_hash_and_no_outcome)
{
    struct trace_record r = record_with("{\"id\":1001}");

    r.epoch = 1;
    trace_line_write_record(&r, &text);
    assert_string_equal(text.data,
                        "{\"timestamp\":\"2026-12-26T12:00:00.000Z\",\"event_type\":"
                        "\"trace.record\",\"kafka_topic\":\"orders\",\"kafka_partition\":2,"
                        "\"kafka_offset\":7,\"message_size\":11,\"deserialized\":true,"
                        "\"kafka_timestamp_ms\":1798286399995,\"kafka_key\":null,"
                        "\"value_hash\":\"892b678a0bfcb17f\",\"epoch\":1,\"order_id\":\"1001\","
                        "\"order_status\":\"placed\",\"end\":\"2/7\"}\n");
    parse();
    assert_int_equal(line.trace, TRACE_RECORD);
    assert_int_equal(line.kind, JOURNAL_MESSAGE);
    assert_int_equal(line.epoch, 1);
    assert_true(line.value_hash == UINT64_C(0x892b678a0bfcb17f));
    assert_false(line.has_outcome);
}

TEST(a_record_that_cannot_be_read_has_not_failed)
{
    struct trace_record r = record_with("<order/>");

    r.order = &(struct order_facts){0};
    r.error = "not JSON";
    trace_line_write_record(&r, &text);
    parse();
    assert_false(line.is_failed);
    assert_false(line.is_deserialized);
}

TEST(a_copy_is_read_as_it_was_written_but_a_long_error_is_cut_between_characters)
{
    struct trace_record r = record_with(NULL);
    LOCAL_STRBUF error = {0};
    struct trace_copy copy = {.role = TOPIC_RETRY, .partition = -1, .offset = 3, .group = "a\"b"};

    while (error.len < 5000)
        strbuf_adds(&error, "\xe2\x82\xac");
    copy.error = error.data;
    trace_line_write_copy(&r, &copy, &text);
    parse();
    assert_int_equal(line.value_hash, 0);
    trace_line_read_copy(&line, &arena, &copy);
    assert_int_equal(copy.role, TOPIC_RETRY);
    assert_int_equal(copy.partition, -1);
    assert_int_equal(copy.offset, 3);
    assert_string_equal(copy.group, "a\"b");
    assert_null(copy.topic);
    assert_int_equal(strlen(copy.error), 999);
}

TEST(a_group_is_read_as_it_was_written)
{
    const struct trace_position partitions[] = {{5, 0, 9, .epoch = 0}, {-1, 2, 4, .epoch = 3}};
    const struct trace_group_topic topic = {"orders", NOON_MS - 1, partitions, 2, false, {0}};
    struct trace_group group = {
        .timestamp_ms = NOON_MS, .name = "mail", .members = -1, .topics = &topic, .topic_count = 1};

    trace_line_write_group(&group, &text);
    assert_non_null(strstr(text.data, "\"commits\":[5,null],\"first\":[0,2],\"end\":[9,4]"));
    parse();
    assert_int_equal(line.kind, JOURNAL_STATE);
    assert_int_equal(trace_line_read_group(&line, &arena, &group), 0);
    assert_string_equal(group.name, "mail");
    assert_int_equal(group.members, -1);
    assert_int_equal(group.topic_count, 1);
    assert_int_equal(group.topics[0].first_seen_ms, NOON_MS - 1);
    assert_int_equal(group.topics[0].partition_count, 2);
    assert_int_equal(group.topics[0].partitions[0].commit, 5);
    assert_int_equal(group.topics[0].partitions[1].commit, -1);
    assert_int_equal(group.topics[0].partitions[1].first, 2);
    assert_int_equal(group.topics[0].partitions[1].end, 4);
    assert_int_equal(group.topics[0].partitions[1].epoch, 3);
}

TEST(topics_are_read_as_they_were_written)
{
    const struct trace_line_topic list[] = {
        {.name = "orders"},
        {"orders-dlt", TOPIC_DEAD_LETTER, "orders", .problem = "it does not exist"},
    };
    struct trace_line_topics topics = {NOON_MS, list, 2};

    trace_line_write_topics(&topics, &text);
    parse();
    trace_line_read_topics(&line, &arena, &topics);
    assert_int_equal(topics.count, 2);
    assert_int_equal(topics.topics[0].role, TOPIC_ORDERS);
    assert_int_equal(topics.topics[1].role, TOPIC_DEAD_LETTER);
    assert_string_equal(topics.topics[1].source, "orders");
    assert_null(topics.topics[1].service);
    assert_string_equal(topics.topics[1].problem, "it does not exist");
}

TEST(the_key_of_a_record_about_a_part_is_no_order)
{
    struct trace_record r = record_with("{}");
    char id[ORDER_ID_SIZE];

    r.message.key = "pay-1";
    r.message.key_len = 5;
    r.order = &(struct order_facts){.part = "pay-1", .number = "N7", .count = 3, .time_ms = 5};
    trace_line_write_record(&r, &text);
    parse();
    assert_false(journal_line_id(&line, id));
    assert_true(scan_is(&line.order_part, "pay-1"));
    assert_true(scan_is(&line.order_number, "N7"));
    assert_int_equal(line.order_count, 3);
    assert_int_equal(line.order_time_ms, 5);
}

TEST(a_redriven_dead_letter_of_a_tracker_names_its_first_place)
{
    struct trace_record r = record_with("{}");

    r.message.headers = redriven_headers(&r.message, "orders/1/3/1000");
    r.message.header_count = REDRIVEN_HEADERS;
    trace_line_write_record(&r, &text);
    parse();
    assert_int_equal(line.first_partition, 1);
    assert_int_equal(line.first_offset, 3);
    assert_int_equal(line.first_timestamp_ms, 1000);
}

TEST(an_empty_list_of_final_statuses_differs_from_none)
{
    const struct trace_line_topic written[] = {
        {.name = "orders"},
        {.name = "mails", .has_final = true, .sets_no_status = true},
        {.name = "parcels", .has_final = true, .final = (const char *[]){"DONE"}, .final_count = 1},
    };
    struct trace_line_topics read;

    trace_line_write_topics(&(struct trace_line_topics){NOON_MS, written, 3}, &text);
    parse();
    trace_line_read_topics(&line, &arena, &read);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(read.topics[i].has_final, written[i].has_final);
        assert_int_equal(read.topics[i].final_count, written[i].final_count);
        assert_int_equal(read.topics[i].sets_no_status, written[i].sets_no_status);
    }
    assert_string_equal(read.topics[2].final[0], "DONE");
}
