#include <inttypes.h>
#include <string.h>

#include "base/strbuf.h"
#include "record/letters/dead_letter.h"
#include "record/letters/dialect.h"
#include "support/test.h"

#define H(name, value)                 \
    {                                  \
        name, value, sizeof(value) - 1 \
    }
#define ORDER        "{\"orderId\":4003,\"status\":\"CREATED\"}"
#define ORDER_QUOTED "\"{\\\"orderId\\\":4003,\\\"status\\\":\\\"CREATED\\\"}\""
#define ORDER_BASE64 "\"eyJvcmRlcklkIjo0MDAzLCJzdGF0dXMiOiJDUkVBVEVEIn0=\""

struct sample {
    const char *expected; /* dialect topic/partition@offset group exception error attempts */
    struct header headers[14];
    const char *value;
};

static struct message message_of(const struct sample *s)
{
    struct message m = {.topic = "copies", .headers = s->headers};

    m.value = s->value ? s->value : ORDER;
    m.value_len = strlen(m.value);
    while (s->headers[m.header_count].name)
        m.header_count++;
    return m;
}

static const char *or_dash(const char *text)
{
    return text ? text : "-";
}

static void assert_reads(const struct message *m, const char *expected)
{
    struct arena arena = {0};
    LOCAL_STRBUF text = {0};
    struct copy_facts f;

    dialect_read(m, &arena, &f);
    strbuf_addf(&text, "%s %s/%" PRId32 "@%" PRId64 " %s %s '%s' %d", or_dash(f.dialect),
                or_dash(f.topic), f.partition, f.offset, or_dash(f.group), or_dash(f.exception),
                or_dash(f.error), f.attempts);
    assert_string_equal(text.data, expected);
    arena_release(&arena);
}

static void assert_samples(const struct sample *samples, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct message m = message_of(&samples[i]);

        assert_reads(&m, samples[i].expected);
    }
}

TEST(each_framework_is_read_in_its_dialect)
{
    static const struct sample samples[] = {
        {"spring orders/1@32 mail a.Cause 'no address' 0", /* it failed twice */
         {H("kafka_dlt-original-topic", "orders"), H("kafka_dlt-original-partition", "\0\0\0\1"),
          H("kafka_dlt-original-offset", "\0\0\0\0\0\0\0\1"),
          H("kafka_dlt-exception-fqcn", "a.Wrapper"),
          H("kafka_dlt-exception-cause-fqcn", "a.Cause"),
          H("kafka_dlt-exception-message", "no address"), H("kafka_dlt-original-topic", "orders"),
          H("kafka_dlt-original-partition", "\0\0\0\1"),
          H("kafka_dlt-original-offset", "\0\0\0\0\0\0\0 "),
          H("kafka_dlt-original-consumer-group", "mail")},
         NULL},
        {"spring-retry orders/2@1 stock a.Gone 'Listener failed; gone' 2",
         {H("kafka_original-topic", "orders"), H("kafka_original-partition", "\0\0\0\2"),
          H("kafka_original-offset", "\0\0\0\0\0\0\0\1"),
          H("kafka_dlt-original-consumer-group", "stock"), H("retry_topic-attempts", "\0\0\0\2"),
          H("kafka_exception-cause-fqcn", "a.Gone"),
          H("kafka_exception-message", "Listener failed; gone"),
          H("retry_topic-attempts", "\0\0\0\3")},
         NULL},
        {"spring-cloud-stream orders/0@7 - a.B 'no' 0",
         {H("x-original-topic", "orders"), H("x-original-partition", "\0\0\0\0"),
          H("x-original-offset", "\0\0\0\0\0\0\0\7"), H("x-exception-fqcn", "a.B"),
          H("x-exception-message", "no")},
         NULL},
        {"connect orders/1@13 connect-ctx a.DataException '-' 0",
         {H("__connect.errors.topic", "orders"),
          H("__connect.errors.partition", "1"),
          H("__connect.errors.offset", "13"),
          H("__connect.errors.connector.name", "ctx"),
          H("__connect.errors.class.name", "a.JsonConverter"),
          H("__connect.errors.exception.class.name", "a.DataException"),
          {"__connect.errors.exception.message", NULL, 0}},
         NULL},
        {"streams orders/0@1234 - a.B 'no' 0",
         {H("__streams.errors.exception", "a.B"), H("__streams.errors.message", "no"),
          H("__streams.errors.topic", "orders"), H("__streams.errors.partition", "0"),
          H("__streams.errors.offset", "1234")},
         NULL},
        {"smallrye orders/0@9 - - 'new' 0",
         {H("dead-letter-reason", "new"), H("dead-letter-topic", "orders"),
          H("dead-letter-partition", "0"), H("dead-letter-offset", "9"),
          H("dead-letter-reason", "old"), H("dead-letter-topic", "orders"),
          H("dead-letter-partition", "0"), H("dead-letter-offset", "2")},
         NULL},
        {"smallrye-retry orders/1@2 - - 'new' 0",
         {H("delayed-retry-reason", "new"), H("delayed-retry-topic", "in_retry_2000"),
          H("delayed-retry-partition", "0"), H("delayed-retry-offset", "9"),
          H("delayed-retry-reason", "old"), H("delayed-retry-topic", "orders"),
          H("delayed-retry-partition", "1"), H("delayed-retry-offset", "2")},
         NULL},
        {"karafka orders/3@4 app - '-' 0",
         {H("source_topic", "orders"), H("source_partition", "3"), H("source_offset", "4"),
          H("source_consumer_group", "app")},
         NULL},
        {"karafka orders/3@4 app KeyError '-' 0",
         {H("original_topic", "orders"), H("original_partition", "3"), H("original_offset", "4"),
          H("original_consumer_group", "app"), H("error_class", "KeyError")},
         NULL},
        {"benthos orders/3@4 - - 'refused' 0",
         {H("kafka_topic", "orders"), H("kafka_partition", "3"), H("kafka_offset", "4"),
          H("fallback_error", "refused")},
         NULL},
        {"watermill orders/-1@-1 - - 'no stock' 0",
         {H("reason_poisoned", "no stock"), H("topic_poisoned", "orders"),
          H("handler_poisoned", "reserve")},
         NULL},
        {"connect paid/1@2 - - '-' 0", /* it had been a dead letter of Spring before */
         {H("kafka_dlt-original-topic", "orders"), H("kafka_dlt-exception-message", "old"),
          H("__connect.errors.topic", "paid"), H("__connect.errors.partition", "1"),
          H("__connect.errors.offset", "2")},
         NULL},
    };

    assert_samples(samples, sizeof(samples) / sizeof(samples[0]));
}

TEST(our_own_dead_letters_are_read)
{
    struct message m = {.topic = "orders", .partition = 3, .offset = 17}, letter;
    struct dead_letter_facts facts = {.group = "trackers", .error = "no", .attempts = 3};
    struct arena arena = {0};

    dead_letter_build(&m, &facts, "orders-dlq", &arena, &letter);
    assert_reads(&letter, "kip-1191 orders/3@17 trackers - 'no' 3");
    for (size_t i = 0; i < letter.header_count; i++)
        assert_true(dialect_is_failure_header(letter.headers[i].name));
    arena_release(&arena);
}

TEST(hand_made_headers_and_wrappers_are_read_by_their_names)
{
    static const struct sample samples[] = {
        {"hand-made orders/1@0 - - 'gone' 0",
         {H("x-original-topic", "orders"), H("x-original-partition", "1"),
          H("x-original-offset", "0"), H("x-error-message", "gone"), H("x-failed-at", "12:25")},
         NULL},
        {"hand-made -/-1@-1 - - 'gone' 0", {H("error", "gone")}, NULL},
        {"hand-made -/-1@-1 billing Timeout 'late' 4",
         {H("Failure-Reason", "late"), H("error.stack", "at a"), H("errorType", "Timeout"),
          H("error-time", "12:25"), H("consumer_group", "billing"), H("x-retry-count", "4")},
         NULL},
        {"hand-made orders/1@0 - - 'gone' 0",
         {{0}},
         "{\"originalTopic\":\"orders\",\"partition\":1,\"offset\":\"0\","
         "\"originalMessage\":" ORDER_QUOTED ",\"error\":\"gone\",\"failedAt\":\"12:25\"}"},
        {"hand-made orders/2@5 - TypeError 'gone' 0",
         {{0}},
         "{\"error\":{\"name\":\"TypeError\",\"message\":\"gone\",\"stack\":\"at a\"},"
         "\"meta\":{\"topic\":\"orders\",\"partition\":2,\"offset\":5},\"payload\":" ORDER "}"},
        {"hand-made -/-1@-1 - - 'a\xef\xbf\xbd' 0", {H("error", "a\xff\0b")}, NULL},
    };

    assert_samples(samples, sizeof(samples) / sizeof(samples[0]));
}

TEST(the_error_of_knative_is_the_decoded_answer_or_else_its_status)
{
    static const struct sample samples[] = {
        {"hand-made -/-1@-1 - - 'card declined' 0",
         {H("ce_knativeerrordata", "Y2FyZCBkZWNsaW5lZA=="), H("ce_knativeerrorcode", "500"),
          H("ce_knativeerrordest", "http://payment")},
         NULL},
        {"hand-made -/-1@-1 - - 'card declined' 0",
         {{0}},
         "{\"knativeerrordata\":\"Y2FyZCBkZWNsaW5lZA==\",\"knativeerrordest\":\"http://payment\","
         "\"data\":" ORDER "}"},
        {"hand-made -/-1@-1 - - 'declined' 0", {H("ce_knativeerrordata", "declined")}, NULL},
        {"hand-made -/-1@-1 - - 'the service answered with HTTP status 503' 0",
         {H("ce_knativeerrordata", ""), H("ce_knativeerrorcode", "503")},
         NULL},
    };

    assert_samples(samples, sizeof(samples) / sizeof(samples[0]));
}

TEST(only_a_framework_a_place_or_the_word_original_makes_a_topic_certain)
{
    static const struct sample samples[] = {
        {"pay", {H("topic_poisoned", "pay")}, NULL},
        {"pay", {H("x-original-topic", "pay")}, NULL},
        {"pay", {H("topic", "pay"), H("partition", "0"), H("offset", "7")}, NULL},
        {"-", {H("topic", "pay")}, NULL},
        {"-", {H("dlq-topic", "pay")}, NULL},
        {"-",
         {H("kafka_topic", "pay"), H("kafka_partition", "0"), H("kafka_offset", "7"),
          H("fallback_error", "no")},
         NULL},
    };

    for (size_t i = 0; i < sizeof(samples) / sizeof(samples[0]); i++) {
        struct message m = message_of(&samples[i]);
        struct arena arena = {0};
        struct copy_facts f;

        dialect_read(&m, &arena, &f);
        assert_int_equal(dialect_settle_other_topic(&f), *samples[i].expected != '-');
        assert_string_equal(or_dash(f.topic), samples[i].expected);
        arena_release(&arena);
    }
}

TEST(what_belongs_to_the_order_says_nothing_about_a_failure)
{
    static const struct sample samples[] = {
        {"- -/-1@-1 - - '-' 0",
         {H("kafka_replyTopic", "answers"), H("customer-group", "gold"), H("utc-offset", "2")},
         NULL},
        {"- -/-1@-1 - - '-' 0", {{0}}, "{\"topic\":\"orders\",\"data\":" ORDER "}"},
        {"- -/-1@-1 - - '-' 0", {H("partition", "none"), H("offset", "1")}, "upstream error"},
    };

    assert_samples(samples, sizeof(samples) / sizeof(samples[0]));
    assert_false(dialect_is_failure_header("__TypeId__"));
    assert_false(dialect_is_failure_header("traceparent"));
    assert_true(dialect_is_failure_header("retry_topic-backoff-timestamp"));
}

static void assert_order(const struct sample *s, const char *id_path, const char *original_value)
{
    const char *const paths[ORDER_PATH_COUNT] = {id_path, "", "", "", "", ""};
    struct order_format format = order_format_make(ORDER_JSON, paths);
    struct message m = message_of(s), original;
    struct arena arena = {0};
    struct order_facts order;
    struct copy_facts facts;

    dialect_read(&m, &arena, &facts);
    assert_int_equal(dialect_read_order(&m, &facts, &format, &arena, &original, &order),
                     s->expected != NULL);
    assert_string_equal(or_dash(order.id), or_dash(s->expected));
    assert_int_equal(original.value_len, strlen(original_value));
    assert_memory_equal(original.value, original_value, original.value_len);
    arena_release(&arena);
}

TEST(the_original_is_found_in_any_wrapper)
{
    static const char *const values[] = {
        ORDER,
        ORDER_QUOTED,
        "{\"error\":\"no\",\"original\":" ORDER_QUOTED "}",
        "{\"orderId\":\"of the letter\",\"reason\":\"no\",\"payload\":" ORDER "}",
        "{\"error\":\"no\",\"bytes\":" ORDER_BASE64 "}",
        "{\"error\":\"no\",\"message\":{\"offset\":\"3\",\"value\":" ORDER "}}",
        "{\"fehler\":\"nein\",\"inhalt\":{\"satz\":" ORDER "}}",
    };

    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++)
        assert_order(&(struct sample){.expected = "4003", .value = values[i]}, "orderId", ORDER);
}

TEST(an_order_that_looks_like_a_wrapper_stays_whole)
{
    const char *value = "{\"reason\":\"gift\",\"data\":" ORDER "}";

    assert_order(&(struct sample){.expected = "4003", .value = value}, "data.orderId", value);
}

TEST(a_report_without_the_original_may_still_name_the_order)
{
    const char *value = "{\"errors\":[\"no\"],\"order_id\":7}";
    struct sample s = {.expected = "7", .value = value};
    struct message m = message_of(&s);

    assert_order(&s, "data.id", value);
    assert_reads(&m, "hand-made -/-1@-1 - - 'no' 0");
}

TEST(the_key_in_a_wrapper_is_the_id_if_the_topic_has_it_there)
{
    const char *value = "{\"error\":\"no\",\"key\":\"A-7\",\"value\":" ORDER_QUOTED "}";

    assert_order(&(struct sample){.expected = "A-7", .value = value}, "", ORDER);
}

TEST(bytes_that_spring_could_not_read_are_restored)
{
    struct sample s = {NULL,
                       {H("kafka_dlt-original-topic", "orders"), H("__TypeId__", "[B")},
                       "\"PG9yZGVyIGlkPScxMDQ5Jy8+\""};

    assert_order(&s, "orderId", "<order id='1049'/>");
}

TEST(the_error_of_masstransit_is_its_fault_message)
{
    const struct header headers[] = {{"MT-Fault-Message", "blocked", 7},
                                     {"MT-Fault-MessageType", "Shop.Order", 10},
                                     {"MT-Fault-ExceptionType", "System.Exception", 16},
                                     {"MT-Reason", "fault", 5}};
    struct arena own = {0};
    struct copy_facts read;

    dialect_read(&(struct message){.headers = headers, .header_count = 4}, &own, &read);
    assert_string_equal(read.error, "blocked");
    assert_string_equal(read.exception, "System.Exception");
    arena_release(&own);
}
