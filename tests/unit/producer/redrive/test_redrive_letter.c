#include "producer/redrive/redrive_letter.h"

#include <string.h>

#include "record/letters/dead_letter.h"
#include "record/record_id.h"
#include "support/redriven.h"
#include "support/test.h"

#define TEXT(n, v)                                            \
    {                                                         \
        .name = (n), .value = (v), .value_len = sizeof(v) - 1 \
    }

struct fixture {
    struct arena arena;
    struct redrive_letter_policy policy;
    struct message message;
    struct redrive_letter record;
    struct message out;
};

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));

    f->policy = (struct redrive_letter_policy){.dlq_topic = "orders-dlq",
                                               .group = "group",
                                               .max_replays = 3,
                                               .format = order_format_make(ORDER_BYTES, NULL)};
    f->message = (struct message){.topic = "orders-dlq",
                                  .partition = 1,
                                  .offset = 7,
                                  .timestamp_ms = 5,
                                  .key = "k\0y",
                                  .key_len = 3,
                                  .value = "\xff{\0}",
                                  .value_len = 4};
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    arena_release(&f->arena);
    test_free(f);
    return 0;
}

static void judge(struct fixture *f, const struct header *headers, size_t count)
{
    f->message.headers = headers;
    f->message.header_count = count;
    redrive_letter_judge(&f->policy, &f->message, &f->arena, &f->record);
}

static void build(struct fixture *f, const struct header *headers, size_t count)
{
    judge(f, headers, count);
    assert_int_equal(f->record.fate, REDRIVE_SEND);
    redrive_letter_build(&f->record, &f->arena, &f->out);
}

static void assert_header(const struct message *o, size_t i, const char *name, const char *value,
                          size_t len)
{
    assert_true(i < o->header_count);
    assert_string_equal(o->headers[i].name, name);
    assert_int_equal(o->headers[i].value_len, len);
    if (!value)
        assert_null(o->headers[i].value);
    else
        assert_memory_equal(o->headers[i].value, value, len);
}

/* Builds the tracker's dead letter of a record with these headers. */
static void dead_letter_of(struct fixture *f, struct message *m, const struct header *headers,
                           size_t count)
{
    const struct dead_letter_facts facts = {.group = "group",
                                            .error = "no",
                                            .reason = RECORD_PROCESS,
                                            .attempts = 3,
                                            .first_failure_ms = 1000,
                                            .last_failure_ms = 2000};

    m->headers = headers;
    m->header_count = count;
    dead_letter_build(m, &facts, "orders-dlq", &f->arena, &f->out);
}

EACH_TEST(set_up, tear_down)

TEST(a_dead_letter_becomes_what_it_was)
{
    const struct header original[] = {TEXT("trace", "a\0b"),
                                      TEXT("trace", "c"),
                                      {"nothing", NULL, 0},
                                      TEXT("empty", ""),
                                      TEXT("dlq.not-ours", "stays")};
    struct fixture *f = *state;
    struct message m = f->message;

    m.topic = "orders";
    m.partition = 5;
    dead_letter_of(f, &m, original, 5);
    f->message.key = f->out.key;
    build(f, f->out.headers, f->out.header_count);
    assert_int_equal(f->record.traits.reason, RECORD_PROCESS);
    assert_false(f->record.traits.is_other_group);
    assert_string_equal(f->out.topic, "orders");
    assert_int_equal(f->out.partition, 5);
    assert_int_equal(f->out.timestamp_ms, 0);
    assert_int_equal(f->out.key_len, 3);
    assert_memory_equal(f->out.key, "k\0y", 3);
    assert_int_equal(f->out.value_len, 4);
    assert_memory_equal(f->out.value, "\xff{\0}", 4);
    assert_int_equal(f->out.header_count, 9);
    assert_header(&f->out, 0, "trace", "a\0b", 3);
    assert_header(&f->out, 1, "trace", "c", 1);
    assert_header(&f->out, 2, "nothing", NULL, 0);
    assert_header(&f->out, 3, "empty", "", 0);
    assert_header(&f->out, 4, "dlq.not-ours", "stays", 5);
    assert_header(&f->out, 5, "dlq.id", "orders/5/7/group", 16);
    assert_string_equal(f->out.headers[6].name, "dlq.first-id");
    assert_string_equal(f->out.headers[6].value, record_id_of(&m).text);
    assert_header(&f->out, 7, "dlq.first-failure-ms", "1000", 4);
    assert_header(&f->out, 8, "dlq.replay-count", "1", 1);
}

TEST(null_stays_null_and_empty_stays_empty)
{
    struct fixture *f = *state;

    f->message.key = f->message.value = NULL;
    f->message.key_len = f->message.value_len = 0;
    dead_letter_of(f, &(struct message){.topic = "orders"}, NULL, 0);
    build(f, f->out.headers, f->out.header_count);
    assert_null(f->out.key);
    assert_null(f->out.value);
    f->message.key = f->message.value = "";
    dead_letter_of(f, &(struct message){.topic = "orders"}, NULL, 0);
    build(f, f->out.headers, f->out.header_count);
    assert_non_null(f->out.key);
    assert_non_null(f->out.value);
}

/* Each redrive increases the count up to its limit. The time of the first failure stays. */
TEST(every_round_counts_and_the_first_failure_stays)
{
    struct fixture *f = *state;
    struct message m = {.topic = "orders", .value = "v", .value_len = 1};
    const struct header *redriven = redriven_headers(&m, "orders/0/9/8");
    const struct header first[] = {TEXT("content-type", "x"), TEXT("dlq.first-failure-ms", "11"),
                                   redriven[0], redriven[1]};

    f->out = (struct message){.headers = first, .header_count = 4};
    for (int round = 2; round <= 3; round++) {
        dead_letter_of(f, &m, f->out.headers, f->out.header_count);
        build(f, f->out.headers, f->out.header_count);
        assert_int_equal(f->out.header_count, 5);
        assert_header(&f->out, 0, "content-type", "x", 1);
        assert_header(&f->out, 2, "dlq.first-id", redriven[1].value, redriven[1].value_len);
        assert_header(&f->out, 3, "dlq.first-failure-ms", "11", 2);
        assert_header(&f->out, 4, "dlq.replay-count", round == 2 ? "2" : "3", 1);
    }
    dead_letter_of(f, &m, f->out.headers, f->out.header_count);
    judge(f, f->out.headers, f->out.header_count);
    assert_int_equal(f->record.fate, REDRIVE_OVER_LIMIT);
    f->policy.max_replays = 4;
    judge(f, f->out.headers, f->out.header_count);
    assert_int_equal(f->record.fate, REDRIVE_SEND);
}

TEST(a_count_that_is_no_number_is_none)
{
    static const struct {
        const char *text;
        int64_t replays;
    } cases[] = {{"", 0}, {"x", 0}, {"-1", 0}, {"2x", 0}, {"02", 2}};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct header headers[] = {TEXT("__dlq.errors.topic", "orders"),
                                         TEXT("dlq.id", "i"),
                                         {.name = "dlq.replay-count",
                                          .value = cases[i].text,
                                          .value_len = strlen(cases[i].text)}};

        judge(f, headers, 3);
        assert_int_equal(f->record.traits.replays, cases[i].replays);
        assert_int_equal(f->record.fate, cases[i].replays < 3 ? REDRIVE_SEND : REDRIVE_OVER_LIMIT);
    }
}

TEST(fates_by_headers)
{
    static const struct header topic = TEXT("__dlq.errors.topic", "orders");
    static const struct header id = TEXT("dlq.id", "i");
    const struct {
        const char *what;
        struct header headers[4];
        size_t count;
        enum redrive_fate fate;
        enum record_reason reason;
    } cases[] = {
        {"no headers", {{0}}, 0, REDRIVE_FOREIGN, RECORD_REASON_NONE},
        {"topic alone", {topic}, 1, REDRIVE_OTHER_PROGRAM, RECORD_REASON_NONE},
        {"id alone", {id}, 1, REDRIVE_FOREIGN, RECORD_REASON_NONE},
        {"both", {topic, id}, 2, REDRIVE_SEND, RECORD_REASON_NONE},
        {"unknown reason",
         {topic, id, TEXT("dlq.reason", "MOON")},
         3,
         REDRIVE_SEND,
         RECORD_REASON_NONE},
        {"known reason",
         {topic, id, TEXT("dlq.reason", "TIMEOUT")},
         3,
         REDRIVE_SEND,
         RECORD_TIMEOUT},
        {"the last reason counts",
         {topic, id, TEXT("dlq.reason", "MOON"), TEXT("dlq.reason", "VALIDATE")},
         4,
         REDRIVE_SEND,
         RECORD_VALIDATE},
        {"reason, but not ours",
         {id, TEXT("dlq.reason", "PROCESS")},
         2,
         REDRIVE_OTHER_PROGRAM,
         RECORD_PROCESS},
        {"null topic",
         {{.name = "__dlq.errors.topic"}, id},
         2,
         REDRIVE_FOREIGN,
         RECORD_REASON_NONE},
        {"empty topic",
         {TEXT("__dlq.errors.topic", ""), id},
         2,
         REDRIVE_FOREIGN,
         RECORD_REASON_NONE},
        {"no topic's name",
         {TEXT("__dlq.errors.topic", "or\0ders"), id},
         2,
         REDRIVE_FOREIGN,
         RECORD_REASON_NONE},
        {"the dead letter topic itself",
         {TEXT("__dlq.errors.topic", "orders-dlq"), id},
         2,
         REDRIVE_FOREIGN,
         RECORD_REASON_NONE},
        {"value left out",
         {topic, id, TEXT("dlq.value-omitted", "true")},
         3,
         REDRIVE_NO_VALUE,
         RECORD_REASON_NONE},
        {"headers left out",
         {topic, id, TEXT("dlq.headers-omitted", "true")},
         3,
         REDRIVE_NO_VALUE,
         RECORD_REASON_NONE},
        {"key left out",
         {topic, id, TEXT("dlq.key-omitted", "true")},
         3,
         REDRIVE_NO_VALUE,
         RECORD_REASON_NONE},
        {"value not left out",
         {topic, id, TEXT("dlq.value-omitted", "false")},
         3,
         REDRIVE_SEND,
         RECORD_REASON_NONE},
        {"left out, and often moved",
         {topic, id, TEXT("dlq.value-omitted", "true"), TEXT("dlq.replay-count", "9")},
         4,
         REDRIVE_NO_VALUE,
         RECORD_REASON_NONE},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        judge(f, cases[i].headers, cases[i].count);
        if (f->record.fate != cases[i].fate || f->record.traits.reason != cases[i].reason)
            fail_msg("%s: fate %d, reason %d", cases[i].what, (int)f->record.fate,
                     (int)f->record.traits.reason);
        if (cases[i].fate != REDRIVE_OTHER_PROGRAM)
            assert_int_equal(f->record.traits.topic == NULL, cases[i].fate == REDRIVE_FOREIGN);
    }
}

TEST(without_a_partition_the_key_decides)
{
    const struct header headers[] = {TEXT("__dlq.errors.topic", "orders"), TEXT("dlq.id", "i"),
                                     TEXT("__dlq.errors.partition", "4294967296")};
    struct fixture *f = *state;

    build(f, headers, 2);
    assert_int_equal(f->out.partition, -1);
    build(f, headers, 3);
    assert_int_equal(f->out.partition, -1);
}

/* ---- the dead letters of other programs ---- */

static void set_value(struct fixture *f, const char *value)
{
    f->message.value = value;
    f->message.value_len = value ? strlen(value) : 0;
}

TEST(each_dialect_goes_back_without_its_own_headers_but_only_if_that_is_asked_for)
{
    static const struct header letters[][3] = {
        {TEXT("kafka_dlt-original-topic", "orders"), TEXT("kafka_dlt-exception-message", "no")},
        {TEXT("kafka_original-topic", "orders"), TEXT("retry_topic-attempts", "\0\0\0\3")},
        {TEXT("x-original-topic", "orders"), TEXT("x-exception-message", "no")},
        {TEXT("__connect.errors.topic", "orders"), TEXT("__connect.errors.stage", "TASK_PUT")},
        {TEXT("__streams.errors.topic", "orders"), TEXT("__streams.errors.message", "no")},
        {TEXT("__dlq.errors.topic", "orders"), TEXT("__dlq.errors.group", "share")},
        {TEXT("dead-letter-topic", "orders"), TEXT("dead-letter-reason", "no")},
        {TEXT("source_topic", "orders"), TEXT("source_consumer_group", "mail")},
        {TEXT("topic_poisoned", "orders"), TEXT("reason_poisoned", "no")},
        {TEXT("originalTopic", "orders"), TEXT("errorMessage", "no")},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(letters) / sizeof(letters[0]); i++) {
        const struct header headers[] = {TEXT("traceparent", "00-ab"), letters[i][0],
                                         letters[i][1]};

        f->policy.takes_foreign = false;
        judge(f, headers, 3);
        assert_int_equal(f->record.fate, REDRIVE_OTHER_PROGRAM);
        f->policy.takes_foreign = true;
        build(f, headers, 3);
        assert_string_equal(f->out.topic, "orders");
        assert_ptr_equal(f->out.key, f->message.key);
        assert_ptr_equal(f->out.value, f->message.value);
        assert_int_equal(f->out.header_count, 1);
        assert_header(&f->out, 0, "traceparent", "00-ab", 5);
    }
}

TEST(the_base64_of_spring_is_restored_and_a_wrapper_is_no_original)
{
    const struct header spring[] = {TEXT("kafka_dlt-original-topic", "orders"),
                                    TEXT("__TypeId__", "[B")};
    struct fixture *f = *state;

    f->policy.takes_foreign = true;
    f->policy.source = "orders";
    set_value(f, "\"PG9yZGVyIGlkPScxMDQ5Jy8+\"");
    build(f, spring, 2);
    assert_int_equal(f->out.value_len, 18);
    assert_memory_equal(f->out.value, "<order id='1049'/>", 18);
    assert_int_equal(f->out.header_count, 0);
    set_value(f, "{\"error\":\"no stock\",\"payload\":{\"id\":1}}");
    judge(f, NULL, 0);
    assert_int_equal(f->record.fate, REDRIVE_ALTERED);
}

TEST(the_empty_dead_letter_of_a_share_group_is_not_sent_as_a_tombstone)
{
    const struct header headers[] = {TEXT("__dlq.errors.topic", "orders")};
    struct fixture *f = *state;

    f->policy.takes_foreign = true;
    f->message.key = NULL;
    set_value(f, NULL);
    judge(f, headers, 1);
    assert_int_equal(f->record.fate, REDRIVE_NO_VALUE);
}

TEST(share_groups_and_hand_made_dead_letters_may_lack_the_headers_of_the_original)
{
    const struct header share[] = {TEXT("__dlq.errors.topic", "orders")};
    const struct header spring[] = {TEXT("kafka_dlt-original-topic", "orders")};
    struct fixture *f = *state;

    f->policy.takes_foreign = true;
    f->policy.source = "orders";
    build(f, share, 1);
    assert_true(f->record.may_lack_headers);
    build(f, NULL, 0);
    assert_true(f->record.may_lack_headers);
    build(f, spring, 1);
    assert_false(f->record.may_lack_headers);
}

/* Otherwise the progress of an earlier version would count other dead letters as sent. */
TEST(a_stored_text_of_an_earlier_version_is_found_in_the_same_dead_letters_as_then)
{
    static const char error[] = "Async Fail\nEndpoint handler details:\nMethod [a]\nBean [b]; late";
    static const struct header spring[] = {
        {"kafka_dlt-original-topic", "orders", 6},
        {"kafka_dlt-exception-cause-fqcn", "a.Slow", 6},
        {"kafka_dlt-exception-message", error, sizeof(error) - 1}};
    static const struct header knative[] = {{"ce_knativeerrordata", "bGF0ZQ==", 8}};
    struct fixture *f = *state;
    const struct redrive_traits *traits = &f->record.traits;

    judge(f, spring, 3);
    assert_int_equal(redrive_conditions_hold("not-cause:Slow:+Async", traits), REDRIVE_FALSE);
    assert_int_equal(redrive_conditions_hold("not-cause:Slow:+late", traits), REDRIVE_TRUE);
    assert_int_equal(redrive_conditions_hold("not-text:Slow:+late", traits), REDRIVE_FALSE);
    judge(f, knative, 1);
    assert_int_equal(redrive_conditions_hold("not-cause:late", traits), REDRIVE_TRUE);
    assert_int_equal(redrive_conditions_hold("not-text:late", traits), REDRIVE_FALSE);
}
