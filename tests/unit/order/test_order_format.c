#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/rfc3339.h"
#include "order/order_format.h"
#include "order/order_text.h"
#include "support/test.h"

struct fixture {
    struct arena arena;
    struct order_facts facts;
    struct err why;
};

static int set_up(void **state)
{
    static struct fixture f;

    f = (struct fixture){0};
    *state = &f;
    return 0;
}

static int tear_down(void **state)
{
    arena_release(&((struct fixture *)*state)->arena);
    return 0;
}

#define PATHS(...) ((const char *const[ORDER_PATH_COUNT]){__VA_ARGS__})

static enum record_reason read_bytes(struct fixture *f, enum order_kind kind,
                                     const char *const paths[ORDER_PATH_COUNT], const char *value,
                                     size_t len)
{
    const struct order_format format = order_format_make(kind, paths);
    const struct message v = {
        .key = "key-1", .key_len = 5, .value = value, .value_len = value ? len : 0};

    arena_reset(&f->arena);
    return format.read(&format, &v, &f->arena, &f->facts, &f->why);
}

static enum record_reason read_json(struct fixture *f, const char *const paths[ORDER_PATH_COUNT],
                                    const char *value)
{
    return read_bytes(f, ORDER_JSON, paths, value, value ? strlen(value) : 0);
}

static void assert_text(const char *text, const char *expected)
{
    if (expected)
        assert_string_equal(text, expected);
    else
        assert_null(text);
}

EACH_TEST(set_up, tear_down)

/* ---- JSON objects ---- */
TEST(an_order_has_what_its_paths_find)
{
    static const struct {
        const char *paths[ORDER_PATH_COUNT]; /* id, time, status, customer, total, currency */
        const char *value;
        const char *id, *time, *status, *customer, *total, *currency;
    } cases[] = {
        {{"orderId", "", "", "userEmail", "totalAmount", ""},
         "{\"orderId\":1001,\"userEmail\":\"b@example.com\",\"totalAmount\":\"59.90\"}",
         "1001",
         NULL,
         NULL,
         "b@example.com",
         "59.90",
         NULL},
        {{"payload.orderId", "timestamp", "eventType", "payload.userId", "payload.totalAmount", ""},
         "{\"eventType\":\"order.created\",\"timestamp\":\"2026-05-04T12:00:00Z\","
         "\"payload\":{\"orderId\":\"55\",\"userId\":\"u\",\"totalAmount\":42.0}}",
         "55",
         "2026-05-04T12:00:00.000Z",
         "order.created",
         "u",
         "42.0",
         NULL},
        {{"id", "created_at", "financial_status", "customer.id", "total_price", "currency"},
         "{\"id\":450789469,\"created_at\":\"2026-01-10T11:00:00-05:00\",\"total_price\":\"598."
         "94\","
         "\"currency\":\"USD\",\"financial_status\":\"paid\",\"customer\":{\"id\":207119551}}",
         "450789469",
         "2026-01-10T16:00:00.000Z",
         "paid",
         "207119551",
         "598.94",
         "USD"},
        {{"orderid", "ordertime", "", "address.city", "orderunits", ""},
         "{\"ordertime\":1497014222380,\"orderid\":18,\"orderunits\":6.5,"
         "\"address\":{\"city\":\"Mountain View\"}}",
         "18",
         "2017-06-09T13:17:02.380Z",
         NULL,
         "Mountain View",
         "6.5",
         NULL},
        {{"after.id", "ts_ms", "after.status", "after.customer_id", "after.amount", ""},
         "{\"before\":null,\"after\":{\"id\":10,\"customer_id\":5,\"amount\":\"012.00\","
         "\"status\":\"NEW\"},\"op\":\"c\",\"ts_ms\":1700000000000}",
         "10",
         "2023-11-14T22:13:20.000Z",
         "NEW",
         "5",
         "12.00",
         NULL},
        /* an element, a name with a dot, a repeated name; null, objects and words are not there */
        {{"ids.1", "/a.b~1c/t", "s", "c", "total", "currency"},
         "{\"ids\":[7,\"x-8\"],\"a.b/c\":{\"t\":\"2026-05-04 12:00:00+0200\"},\"s\":\"old\","
         "\"s\":\"new\",\"c\":{\"id\":1},\"total\":\"12,50\",\"currency\":null}",
         "x-8",
         "2026-05-04T10:00:00.000Z",
         "new",
         NULL,
         NULL,
         NULL},
        {{"i", "", "", "", "", ""},
         "{\"i\":\"\\u00e9\\u0000\\ud800\"}",
         "\xc3\xa9\xef\xbf\xbd\xef\xbf\xbd",
         NULL,
         NULL,
         NULL,
         NULL,
         NULL},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char time[RFC3339_SIZE];

        if (read_json(f, cases[i].paths, cases[i].value) != RECORD_REASON_NONE)
            fail_msg("%s: %s", cases[i].value, f->why.text);
        assert_text(f->facts.id, cases[i].id);
        assert_text(f->facts.status, cases[i].status);
        assert_text(f->facts.customer, cases[i].customer);
        assert_text(f->facts.total, cases[i].total);
        assert_text(f->facts.currency, cases[i].currency);
        rfc3339_format(f->facts.time_ms, time);
        assert_text(f->facts.time_ms < 0 ? NULL : time, cases[i].time);
    }
}

TEST(an_id_is_the_same_however_a_program_writes_the_number)
{
    static const char *const cases[][2] = {{"1001", "1001"},         {"1001.0", "1001"},
                                           {"\"1001\"", "1001"},     {"1001.50", "1001.50"},
                                           {"\"1001.0\"", "1001.0"}, {"-7.000", "-7"}};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char json[32];

        snprintf(json, sizeof(json), "{\"id\":%s}", cases[i][0]);
        assert_int_equal(read_json(f, PATHS("id", "", "", "", "", ""), json), RECORD_REASON_NONE);
        assert_string_equal(f->facts.id, cases[i][1]);
    }
}

TEST(a_total_in_cents_is_shown_in_its_currency)
{
    static const char *const cases[][3] = {
        {"5990", "EUR", "59.90"},    {"5", "usd", "0.05"},        {"-12", "EUR", "-0.12"},
        {"0", "EUR", "0.00"},        {"5990", "JPY", "5990"},     {"5990", "krw", "5990"},
        {"5990", "KWD", "5.990"},    {"7", "TND", "0.007"},       {"5990", "", "59.90"},
        {"5990.5", "EUR", "5990.5"}, {"\"0100\"", "EUR", "1.00"}, {"5990.0", "EUR", "59.90"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct order_format format = order_format_make(ORDER_JSON, PATHS("", "", "", "", "t", "c"));
        char json[64];
        struct message v = {.value = json};

        v.value_len = (size_t)snprintf(json, sizeof(json), "{\"t\":%s,\"c\":\"%s\"}", cases[i][0],
                                       cases[i][1]);
        format.is_in_cents = true;
        format.read(&format, &v, &f->arena, &f->facts, NULL);
        assert_string_equal(f->facts.total, cases[i][2]);
    }
}

/* As CloudEvents and outboxes have them. */
TEST(a_header_may_have_what_the_value_lacks)
{
    static const struct header headers[] = {
        {"ce_type", "order.paid", 10},           {"ce_subject", "A-17", 4}, {"ce_type", NULL, 0},
        {"ce_time", "2026-05-04T12:00:00Z", 20}, {"binary", "\xff", 1},
    };
    static const char *const paths[ORDER_PATH_COUNT] = {
        "header:ce_subject", "header:ce_time", "header:ce_type", "header:binary", "total", ""};
    const struct order_format format = order_format_make(ORDER_JSON, paths);
    const struct message v = {
        .value = "{\"total\":5}", .value_len = 11, .headers = headers, .header_count = 5};
    struct fixture *f = *state;

    assert_true(format.reads_headers);
    assert_int_equal(format.read(&format, &v, &f->arena, &f->facts, &f->why), RECORD_REASON_NONE);
    assert_string_equal(f->facts.id, "A-17");
    assert_string_equal(f->facts.status, "order.paid");
    assert_true(f->facts.time_ms == INT64_C(1777896000000));
    assert_null(f->facts.customer);
    assert_string_equal(f->facts.total, "5");
}

TEST(any_json_object_is_an_order)
{
    static const char *const values[] = {
        "{}", " {\"a\" : 1e999, \"b\":\"\\u0000\\udc00\"}\n", "\xef\xbb\xbf{\"a\":1}",
        "{\"a\":[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]}"};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        if (read_json(f, NULL, values[i]) != RECORD_REASON_NONE)
            fail_msg("%s: %s", values[i], f->why.text);
        assert_true(f->facts.is_decoded && f->facts.is_json);
        assert_string_equal(f->facts.id, "key-1");
        assert_true(strcspn(f->facts.body, "{") <= 1);
    }
}

/* Programs that cut a text leave half an emoji; many readers refuse it. */
TEST(half_a_surrogate_pair_is_replaced_where_an_order_is_written)
{
    static const char *const cases[][2] = {
        {"{\"a\":\"x\\ud83d\"}", "{\"a\":\"x\\ufffd\"}"},
        {"{\"\\ude00\":\"\\\\ud83d\\uD83D\\uDE00\\ud83d\\n\"}",
         "{\"\\ufffd\":\"\\\\ud83d\\uD83D\\uDE00\\ufffd\\n\"}"},
        {"{ \"a\" : \"\\\\\\ud83d\" }", "{\"a\":\"\\\\\\ufffd\"}"},
        {"{\"a\":\"\\u0000\"}", "{\"a\":\"\\u0000\"}"},
    };
    const struct order_format f = order_format_make(ORDER_JSON, NULL);

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct message v = {.value = cases[i][0], .value_len = strlen(cases[i][0])};
        struct order_facts facts;
        struct strbuf out = {0};
        struct arena arena = {0};

        assert_int_equal(f.read(&f, &v, &arena, &facts, NULL), RECORD_REASON_NONE);
        assert_ptr_equal(facts.body, v.value);
        if (facts.is_compact)
            strbuf_adds(&out, cases[i][0]);
        else
            json_minify(facts.body, facts.body_len, &out);
        assert_string_equal(out.data, cases[i][1]);
        strbuf_release(&out);
        arena_release(&arena);
    }
}

TEST(what_is_no_json_object_says_why)
{
    static const struct {
        const char *value;
        const char *why;
    } cases[] = {
        {"", "empty value"},
        {"[1]", "expected a JSON object, got an array"},
        {"{\"a\":1} {\"a\":2}", "more after the JSON value at byte 8"},
        {"{\"a\":\"caf\xe9\"}", "invalid UTF-8 at byte 9"},
        {"<order/>", "expected a value, got '<' at byte 0"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_int_equal(read_json(f, NULL, cases[i].value), RECORD_DESERIALIZE);
        assert_string_equal(f->why.text, cases[i].why);
        assert_false(f->facts.is_decoded);
    }
}

TEST(what_debezium_reports_as_deleted_has_its_id_before)
{
    struct fixture *f = *state;
    const char *const *paths = PATHS("after.id", "", "", "", "", "");

    assert_int_equal(read_json(f, paths, "{\"before\":{\"id\":10},\"after\":null,\"op\":\"d\"}"),
                     RECORD_REASON_NONE);
    assert_string_equal(f->facts.id, "10");
    assert_int_equal(read_json(f, paths, "{\"before\":null,\"after\":{}}"), RECORD_VALIDATE);
    assert_int_equal(
        read_json(f, PATHS("payload.after.id", "", "", "", "", ""),
                  "{\"schema\":{},\"payload\":{\"before\":{\"id\":11},\"after\":null}}"),
        RECORD_REASON_NONE);
    assert_string_equal(f->facts.id, "11");
}

TEST(an_order_without_its_id_is_not_valid)
{
    static const char *const values[] = {"{}", "{\"o\":{\"id\":null}}", "{\"o\":{\"id\":\"\"}}",
                                         "{\"o\":{\"id\":true}}", "{\"o\":7}"};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        assert_int_equal(read_json(f, PATHS("o.id", "", "", "", "", ""), values[i]),
                         RECORD_VALIDATE);
        assert_string_equal(f->why.text, "no text or number at order.id_path (o.id)");
        assert_true(f->facts.is_decoded);
    }
}

/* Serializers of a schema registry write 0 and the id of the schema first. The last id has the byte
 * of an opening brace. */
TEST(the_five_bytes_before_the_json_are_skipped)
{
    static const char values[][13] = {"\0\0\0\0\7{\"a\":1}", "\0\xff\xfe\0{{\"a\":1}"};
    struct fixture *f = *state;

    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(read_bytes(f, ORDER_JSON, NULL, values[i], 12), RECORD_REASON_NONE);
        assert_int_equal(f->facts.body_len, 7);
        assert_memory_equal(f->facts.body, "{\"a\":1}", 7);
    }
}

TEST(a_null_value_is_an_order_unless_it_must_be_a_built_in_one)
{
    struct fixture *f = *state;

    assert_int_equal(read_json(f, PATHS("id", "", "", "", "", ""), NULL), RECORD_REASON_NONE);
    assert_string_equal(f->facts.id, "key-1");
    assert_string_equal(f->facts.body, "null");
    assert_int_equal(read_bytes(f, ORDER_BYTES, NULL, NULL, 0), RECORD_REASON_NONE);
    assert_null(f->facts.body);
    assert_int_equal(read_bytes(f, ORDER_BUILTIN, NULL, NULL, 0), RECORD_NULL_VALUE);
}

/* A deletion has the id that the order had. */
TEST(a_key_is_the_id_however_it_was_serialized)
{
    static const struct {
        const char *key;
        size_t len;
        const char *id;
    } cases[] = {
        {"A-2", 3, "A-2"},
        {"\"A-2\"", 5, "A-2"},
        {"\0\0\0\0\7\"A-2\"", 10, "A-2"}, /* with the id of a JSON schema */
        {"{\"id\":10}", 9, "10"},
        {"{\"schema\":{\"type\":\"string\"},\"payload\":\"A-2\"}", 44, "A-2"},
        {"{\"schema\":{},\"payload\":{\"id\":10}}", 33, "10"},
        {"{\"shop\":1,\"id\":10}", 18, "{\"shop\":1,\"id\":10}"},
        {"{A}", 3, "{A}"},
        {"\0\0\0\7", 4, "7"},
        {"\1\x31-\0", 4, "20000000"},
        {"\0\0\0\0\xff\"{\0", 8, "4280449792"},
        {"\0\0\0\0\0\"1\"", 8, "2240802"},
        {"\0\0\0\0\7\"1\"", 8, "1"},
        {"\0\1\2", 3, NULL},
        {"\xff", 1, NULL},
        {"", 0, NULL},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct message v = {.key = cases[i].key, .key_len = cases[i].len};

        assert_text(order_key_id(&v, &f->arena), cases[i].id);
    }
}

/* ---- Avro ---- */

static struct order_schema schema_of(const char *json, size_t head)
{
    struct order_schema s = {.is_known = true, .kind = ORDER_AVRO};

    assert_int_equal(avro_schema_add(&s.avro, json, strlen(json), NULL), 0);
    s.head = head;
    return s;
}

TEST(a_key_in_avro_is_the_id_too)
{
    static const struct {
        const char *schema;
        const char *key;
        size_t len;
        const char *id;
    } cases[] = {
        {"\"string\"", "\0\0\0\0\7\6A-2", 9, "A-2"},
        {"\"long\"", "\0\0\0\0\7\16", 6, "7"},
        {"{\"type\":\"record\",\"name\":\"K\",\"fields\":[{\"name\":\"id\",\"type\":\"int\"}]}",
         "\0\0\0\0\7\16", 6, "7"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct order_schema s = schema_of(cases[i].schema, 5);
        const struct message v = {.key = cases[i].key, .key_len = cases[i].len, .key_schema = &s};

        assert_text(order_key_id(&v, &f->arena), cases[i].id);
        order_schema_release(&s);
    }
}

TEST(a_time_whose_schema_has_no_zone_is_none)
{
    static const struct {
        const char *logical;
        int64_t time_ms;
    } cases[] = {{"timestamp-millis", 1497014222380},
                 {"local-timestamp-millis", -1},
                 {"time-micros", -1},
                 {"none", 1497014222380}};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char json[300];
        struct order_schema s;
        struct message v = {.value = "\0\2\xd8\xf8\x81\xd0\x91\x57", .value_len = 8};
        const struct order_format format =
            order_format_make(ORDER_AVRO, PATHS("", "o.at", "", "", "", ""));

        snprintf(
            json, sizeof(json),
            "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"},"
            "{\"name\":\"o\",\"type\":[\"null\",{\"type\":\"record\",\"name\":\"O\",\"fields\":"
            "[{\"name\":\"at\",\"type\":{\"type\":\"long\",\"logicalType\":\"%s\"}}]}]}]}",
            cases[i].logical);
        s = schema_of(json, 0);
        v.schema = &s;
        if (format.read(&format, &v, &f->arena, &f->facts, &f->why) != RECORD_REASON_NONE)
            fail_msg("%s", f->why.text);
        assert_int_equal(f->facts.time_ms, cases[i].time_ms);
        order_schema_release(&s);
    }
}

/* ---- the other formats ---- */

TEST(any_bytes_are_an_order)
{
    struct fixture *f = *state;

    assert_int_equal(read_bytes(f, ORDER_BYTES, NULL, "\0\xff{", 3), RECORD_REASON_NONE);
    assert_true(f->facts.is_decoded);
    assert_false(f->facts.is_json);
    assert_int_equal(f->facts.body_len, 3);
    assert_string_equal(f->facts.id, "key-1");
}

TEST(a_record_tells_whether_its_topic_has_orders_of_the_format)
{
    static const struct {
        const char *value;
        enum order_fit ours, json;
    } cases[] = {
        {"", ORDER_TELLS_NOTHING, ORDER_TELLS_NOTHING},
        {"{\"order_id\":\"1\",\"sequence\":0}", ORDER_FITS, ORDER_FITS},
        {"{\"customer_info\":", ORDER_FITS, ORDER_IS_FOREIGN},
        {"{\"order_id\":\"1\",\"status\":\"new\",\"total\":5}", ORDER_IS_FOREIGN, ORDER_FITS},
        {"{\"orderId\":1001}", ORDER_IS_FOREIGN, ORDER_IS_FOREIGN},
        {"{\"order_id\":1,\"customer_info\":{\"id\":5},\"total\":5}", ORDER_IS_FOREIGN, ORDER_FITS},
        {"{\"before\":null,\"after\":{\"order_id\":10},\"source\":{\"sequence\":null}}",
         ORDER_IS_FOREIGN, ORDER_IS_FOREIGN},
        {"\n<order/>", ORDER_IS_FOREIGN, ORDER_IS_FOREIGN},
        {"this is not an order", ORDER_TELLS_NOTHING, ORDER_TELLS_NOTHING},
    };
    const char *const *paths = PATHS("order_id", "", "", "", "", "");
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct message v = {.value = cases[i].value, .value_len = strlen(cases[i].value)};
        const struct order_format ours = order_format_make(ORDER_BUILTIN, NULL);
        const struct order_format json = order_format_make(ORDER_JSON, paths);

        assert_int_equal(
            order_format_fit(&ours, &v, read_bytes(f, ORDER_BUILTIN, NULL, v.value, v.value_len)),
            cases[i].ours);
        assert_int_equal(order_format_fit(&json, &v, read_json(f, paths, v.value)), cases[i].json);
    }
}

/* ---- times and amounts ---- */

TEST(times_are_read_as_orders_have_them)
{
    static const struct {
        const char *text;
        const char *expected; /* NULL: no time */
    } cases[] = {
        {"2026-05-04T12:00:00Z", "2026-05-04T12:00:00.000Z"},
        {"2026-05-04T12:00:00.123456+02:00", "2026-05-04T10:00:00.123Z"},
        {"2026-05-04T12:00:00.123+0000", "2026-05-04T12:00:00.123Z"},
        {"2026-05-04 12:00:00-05", "2026-05-04T17:00:00.000Z"},
        {"2026-05-04T12:00Z", "2026-05-04T12:00:00.000Z"},
        {"2026-05-04T12:00+02:00[Europe/Berlin]", "2026-05-04T10:00:00.000Z"},
        {"2027-01-02 09:55:16 -0400", "2027-01-02T13:55:16.000Z"},             /* Shopify, Ruby */
        {"2027-01-02 09:55:16.1234567 +05:30", "2027-01-02T04:25:16.123Z"},    /* SQL Server */
        {"2027-01-02 09:55:16.5 UTC", "2027-01-02T09:55:16.500Z"},             /* BigQuery */
        {"2027-01-02 09:55:16 -0600 CST m=+0.01", "2027-01-02T15:55:16.000Z"}, /* Go */
        {"2027-01-02 09:55:16 -0300 -03", "2027-01-02T12:55:16.000Z"},
        {"2027-01-02T09:55:16 -04:00", "2027-01-02T13:55:16.000Z"},
        {"2027-01-02 09:55 Z", "2027-01-02T09:55:00.000Z"},
        {"2027/01/02 09:55:16 +0900", "2027-01-02T00:55:16.000Z"},
        {"Thu, 27 Aug 2020 01:58:28 +0000", "2020-08-27T01:58:28.000Z"}, /* BigCommerce */
        {"Thu, 27 Aug 2020 01:58:28 GMT", "2020-08-27T01:58:28.000Z"},
        {"7 aug 2020 01:58 -0700 (PDT)", "2020-08-07T08:58:00.000Z"},
        {"Thu, 27 Aug 2020 01:58:28.25 EDT -04:00", "2020-08-27T05:58:28.250Z"}, /* Rails */
        {"Thu Aug 27 2020 01:58:28 GMT+0200 (Central European Summer Time)",
         "2020-08-26T23:58:28.000Z"},
        {"Thu Aug 27 01:58:28 UTC 2020", "2020-08-27T01:58:28.000Z"}, /* Java */
        {"Thu Aug 27 01:58:28 +0100 2020", "2020-08-27T00:58:28.000Z"},
        {"Thu, 27 Aug 2020 01:58:28", NULL},
        {"Thu, 27 Aug 2020 01:58:28 CST", NULL}, /* Chicago or China */
        {"Thu, 27 Aug 20 01:58:28 +0000", NULL},
        {"Sun, 30 Feb 2020 01:58:28 +0000", NULL},
        {"Thu Aug 27 01:58:28 UTC", NULL},
        {"01/02/2027 09:55:16 -0400", NULL}, /* January or February */
        {"01/02/27 09:55:16 -0400", NULL},
        {"2027-01-02 09:55:16 PM -04:00", NULL},
        {"2027-01-02 09:55:16 -04:00 PM", NULL},
        {"2027-01-02 09:55:16 GMT+2", NULL},
        {"2027-01-02 09:55:16 GMT Daylight Time", NULL},
        {"2027-01-02 09:55:16 -04000", NULL},
        {"2027-01-02 09:00 - 12:00", NULL},
        {"2027-01-02 09:55:16 ", NULL},
        {"1497014222", "2017-06-09T13:17:02.000Z"},
        {"1497014222.380", "2017-06-09T13:17:02.380Z"},
        {"1497014222380", "2017-06-09T13:17:02.380Z"},
        {"1497014222380123", "2017-06-09T13:17:02.380Z"},
        {"1497014222380123456", "2017-06-09T13:17:02.380Z"},
        {"2026-05-04T12:00:00", NULL}, /* nobody knows its zone */
        {"2026-05-04 12:00", NULL},
        {"2026-05-04", NULL},
        {"2026-05-04T12:00:00+2", NULL},
        {"2026-13-04T12:00:00+0200", NULL},
        {"20260504", NULL},
        {"202605041200", NULL},
        {"20260504120000", NULL},
        {"20260504120000123", NULL},
        {"0", NULL},
        {"-1497014222", NULL},
        {"99999999999999999999999999", NULL},
        {"yesterday", NULL},
        {"", NULL},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        int64_t ms = order_time_read(cases[i].text, strlen(cases[i].text));
        char time[RFC3339_SIZE] = "none";

        if (ms >= 0)
            rfc3339_format(ms, time);
        if (strcmp(time, cases[i].expected ? cases[i].expected : "none") != 0)
            fail_msg("%s: %s", cases[i].text, time);
    }
}

TEST(a_text_of_digits_is_an_amount)
{
    static const char *const amounts[] = {"0", "59.90", "-12", "1234567890123456789012.5"};
    static const char *const others[] = {"",   "-",    ".5",       "5.",  "1,50", "1 000.00",
                                         "$5", "5EUR", "1.000.00", "1e3", "+5",   "NaN"};

    for (size_t i = 0; i < sizeof(amounts) / sizeof(amounts[0]); i++)
        assert_true(order_amount_is(amounts[i], strlen(amounts[i])));
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
        assert_false(order_amount_is(others[i], strlen(others[i])));
}

TEST(a_path_may_be_written_as_jsonpath)
{
    static const char *const same[][2] = {
        {"$.id", "id"},        {"$['id']", "id"},   {"items[0].sku", "items.0.sku"},
        {"$[\"a\"].b", "a.b"}, {" id ", "id"},      {"$.a['x.y'][2][3]", "/a/x.y/2/3"},
        {"$id", "/$id"},       {"/a[0]", "/a[0] "}, {"a[0]['b']", "a.0.b"}};

    for (size_t i = 0; i < sizeof(same) / sizeof(same[0]); i++) {
        struct json_path a, b;

        if (!json_path_parse(&a, same[i][0]) || !json_path_parse(&b, same[i][1]))
            fail_msg("%s is refused", same[i][0]);
        assert_memory_equal(&a, &b, sizeof(a));
    }
}

TEST(a_path_that_is_none_is_refused)
{
    static const char *const bad[] = {"$.",
                                      "$..id",
                                      "items[*].id",
                                      "items[]",
                                      "items[0",
                                      "items[a]",
                                      "a[0]b",
                                      "a['b",
                                      " ",
                                      "",
                                      ".",
                                      "a..b",
                                      ".a",
                                      "a.",
                                      "/a~2",
                                      "/a~",
                                      "a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a"};
    struct json_path path;

    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_false(json_path_parse(&path, bad[i]));
    assert_true(json_path_parse(&path, "/"));
    assert_int_equal(path.count, 1);
    assert_int_equal(path.steps[0].len, 0);
    assert_true(json_path_parse(&path, "a.10.01"));
    assert_int_equal(path.steps[1].index, 10);
    assert_int_equal(path.steps[2].index, -1);
}

TEST(a_provider_has_minor_units_of_its_own)
{
    static const struct {
        enum minor_units units;
        const char *currency, *total;
    } cases[] = {
        {MINOR_UNITS_STRIPE, "isk", "5.00"}, {MINOR_UNITS_STRIPE, "mga", "500"},
        {MINOR_UNITS_STRIPE, "clp", "500"},  {MINOR_UNITS_ADYEN, "CLP", "5.00"},
        {MINOR_UNITS_ADYEN, "ISK", "5.00"},  {MINOR_UNITS_ADYEN, "IDR", "500"},
        {MINOR_UNITS_ADYEN, "CVE", "500"},   {MINOR_UNITS_ADYEN, "EUR", "5.00"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct order_format format = order_format_make(ORDER_JSON, PATHS("", "", "", "", "t", "c"));
        char json[64];
        struct message v = {.value = json};

        v.value_len =
            (size_t)snprintf(json, sizeof(json), "{\"t\":500,\"c\":\"%s\"}", cases[i].currency);
        format.minor_units = cases[i].units;
        format.read(&format, &v, &f->arena, &f->facts, NULL);
        assert_string_equal(f->facts.total, cases[i].total);
    }
}

TEST(of_several_status_paths_the_first_with_a_status_counts)
{
    static const char *const cases[][2] = {
        {"{\"a\":\"shipped\",\"b\":\"paid\"}", "shipped"},
        {"{\"a\":null,\"b\":\"paid\"}", "paid"},
        {"{\"a\":\"not_fulfilled\",\"b\":\"paid\"}", "paid"},
        {"{\"a\":\"UNSHIPPED\"}", "UNSHIPPED"},
        {"{\"a, b\":\"one name\",\"a\":\"shipped\"}", "one name"},
        {"{}", NULL},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_json(f, PATHS("", "", "a, b", "", "", ""), cases[i][0]);
        assert_text(f->facts.status, cases[i][1]);
    }
}

TEST(a_path_leads_into_a_string_and_into_an_array_of_one)
{
    static const char *const cases[][3] = {
        {"p.id", "{\"p\":\"{\\\"id\\\":7}\"}", "7"},
        {"p.0.id", "{\"p\":\" [{\\\"id\\\":7}]\"}", "7"},
        {"p", "{\"p\":\"{}\"}", "{}"},
        {"p.id", "{\"p\":\"{\\\"id\\\":7\"}", NULL},
        {"0.id", "[{\"id\":7}]", "7"},
        {"$[0].id", "[{\"id\":7}]", "7"},
        {"0.id", "[{\"id\":7},{\"id\":8}]", NULL}, /* the second order would be lost */
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        enum record_reason reason =
            read_json(f, PATHS(cases[i][0], "", "", "", "", ""), cases[i][1]);

        assert_int_equal(reason == RECORD_REASON_NONE, cases[i][2] != NULL);
        assert_text(f->facts.id, cases[i][2]);
    }
}

TEST(an_array_is_no_order_unless_a_path_leads_into_it)
{
    struct fixture *f = *state;

    assert_int_equal(read_json(f, PATHS("id", "", "", "", "", ""), "[{}]"), RECORD_DESERIALIZE);
    assert_int_equal(read_json(f, PATHS("", "", "", "", "", ""), "[{}]"), RECORD_DESERIALIZE);
}

/* ---- Parts, and records with several orders ---- */

TEST(a_record_about_a_part_needs_one_of_the_two_ids_and_its_key_is_no_order)
{
    static const struct {
        const char *id_path, *part_path, *value;
        enum record_reason reason;
        const char *id, *part;
    } cases[] = {
        {"o", "p", "{\"o\":1,\"p\":2}", RECORD_REASON_NONE, "1", "2"},
        {"o", "p", "{\"p\":2}", RECORD_REASON_NONE, NULL, "2"},
        {"o", "p", "{\"o\":1}", RECORD_REASON_NONE, "1", NULL},
        {"o", "p", "{}", RECORD_VALIDATE, NULL, "key-1"},
        {"o", "p", "{", RECORD_DESERIALIZE, NULL, "key-1"},
        {"o", "p", NULL, RECORD_REASON_NONE, NULL, "key-1"},
        {"", "key", "{}", RECORD_REASON_NONE, NULL, "key-1"},
        {"key", "p", "{\"p\":2}", RECORD_REASON_NONE, "key-1", "2"},
        {"key", "", "{\"key\":3}", RECORD_REASON_NONE, "3", NULL},
        {"after.o", "after.p", "{\"before\":{\"o\":1,\"p\":2}}", RECORD_REASON_NONE, "1", "2"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *const *paths = PATHS(cases[i].id_path, [ORDER_PATH_PART] = cases[i].part_path);

        assert_int_equal(read_json(f, paths, cases[i].value), cases[i].reason);
        assert_text(f->facts.id, cases[i].id);
        assert_text(f->facts.part, cases[i].part);
    }
}

TEST(the_different_orders_of_a_list_are_counted)
{
    struct fixture *f = *state;

    read_json(f, PATHS("data.0.id"), "{\"data\":[{\"id\":1},{\"id\":2},{\"id\":1},{\"id\":3}]}");
    assert_text(f->facts.id, "1");
    assert_int_equal(f->facts.count, 3);
    read_json(f, PATHS("ids.0"), "{\"ids\":[\"a\",\"b\"]}");
    assert_int_equal(f->facts.count, 2);
    read_json(f, PATHS("items.0.order"), "{\"items\":[{\"order\":1},{\"order\":1}]}");
    assert_int_equal(f->facts.count, 0);
}

TEST(an_id_without_its_leading_zeros_keeps_them_as_its_number)
{
    struct fixture *f = *state;
    struct order_format format = order_format_make(ORDER_JSON, PATHS(""));

    format.ignores_leading_zeros = true;
    format.read(&format, &(struct message){.key = "00107", .key_len = 5}, &f->arena, &f->facts,
                NULL);
    assert_text(f->facts.id, "107");
    assert_text(f->facts.number, "00107");
    format.read(&format, &(struct message){.key = "00a7", .key_len = 4}, &f->arena, &f->facts,
                NULL);
    assert_text(f->facts.id, "00a7");
}

/* ---- other places ---- */

TEST(a_status_may_be_the_key_a_flag_or_the_name_of_a_member)
{
    static const char *const cases[][3] = {
        {"kafka:key", "{}", "key-1"},
        {"kafka:key", "{\"kafka:key\":\"own\"}", "own"},
        {"state, kafka:key", "{}", "key-1"},
        {"flag:reply.authorized", "{\"reply\":{\"authorized\":true}}", "authorized"},
        {"flag:ok", "{\"ok\":false}", "not ok"},
        {"flag:ok", "{\"ok\":0}", "not ok"},
        {"flag:ok", "{\"ok\":\"true\"}", "ok"},
        {"flag:ok", "{\"ok\":null}", NULL},
        {"flag:ok", "{\"ok\":\"\"}", NULL},
        {"flag:ok", "{\"ok\":{}}", NULL},
        {"flag:ok", "{\"ok\":true,\"flag:ok\":\"own\"}", "own"},
        {"flag:shipped, flag:paid", "{\"paid\":true,\"shipped\":false}", "paid"},
        {"which:a.made | a.paid", "{\"a\":{\"made\":null,\"paid\":{}}}", "paid"},
        {"which:made|paid", "{\"lost\":{}}", NULL},
        {"a.state", "\"{\\\"a\\\":{\\\"state\\\":\\\"new\\\"}}\"", "new"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_int_equal(read_json(f, PATHS("", "", cases[i][0]), cases[i][1]), RECORD_REASON_NONE);
        assert_text(f->facts.status, cases[i][2]);
    }
}

TEST(a_path_leads_into_a_key_that_is_json_also_that_of_a_tombstone)
{
    static const char key[] = "{\"shop\":\"de\",\"orderId\":7}";
    const struct order_format format = order_format_make(ORDER_JSON, PATHS("kafka:key.orderId"));
    struct fixture *f = *state;

    for (size_t len = 0; len <= 2; len += 2) {
        const struct message m = {
            .key = key, .key_len = strlen(key), .value = len ? "{}" : NULL, .value_len = len};

        assert_int_equal(format.read(&format, &m, &f->arena, &f->facts, NULL), RECORD_REASON_NONE);
        assert_string_equal(f->facts.id, "7");
    }
}

TEST(the_branch_of_an_avro_union_is_a_status_and_no_part_of_the_order)
{
    static const char text[] =
        "{\"type\":\"record\",\"name\":\"shop.Event\",\"fields\":[{\"name\":\"what\",\"type\":["
        "{\"type\":\"record\",\"name\":\"Paid\",\"fields\":[]},"
        "{\"type\":\"record\",\"name\":\"Failed\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}]}]}"
        "]}";
    const struct order_format format =
        order_format_make(ORDER_AVRO, PATHS("", "", "which:what.Paid|what.Failed"));
    struct order_schema schema = {.is_known = true, .kind = ORDER_AVRO};
    struct message m = {.value = "\0", .value_len = 1, .schema = &schema};
    struct fixture *f = *state;

    assert_int_equal(avro_schema_add(&schema.avro, text, strlen(text), NULL), 0);
    format.read(&format, &m, &f->arena, &f->facts, NULL);
    assert_string_equal(f->facts.status, "Paid");
    m.value = "\2\2";
    m.value_len = 2;
    format.read(&format, &m, &f->arena, &f->facts, NULL);
    assert_string_equal(f->facts.status, "Failed");
    assert_string_equal(f->facts.body, "{\"what\":{\"n\":1}}");
    order_schema_release(&schema);
}

/* ---- alternatives ---- */

TEST(the_first_alternative_with_a_value_counts)
{
    static const struct {
        const char *path, *value, *id;
    } cases[] = {
        {"order.id, orderId", "{\"order\":{\"id\":1},\"orderId\":2}", "1"},
        {"order.id, orderId", "{\"order\":{\"id\":null},\"orderId\":2}", "2"},
        {"order.id, orderId", "{\"order\":null}", NULL},
        {"order,/a/b.c,items[0].id", "{\"order\":{},\"items\":[{\"id\":3}]}", "3"},
        {"id, 0.id", "[{\"id\":4}]", "4"},
        {"id, kafka:key", "{}", "key-1"},
        {"after.id, after.no", "{\"after\":null,\"before\":{\"no\":5}}", "5"},
        {"a,b", "{\"a\":1,\"a,b\":6}", "6"},
        {"x, ['a,b']", "{\"a,b\":7}", "7"},
        {"a.a.a.a.a.a.a.a.a.a, b.b.b.b.b.b.b.b.b.b, c", "{\"c\":8}", "8"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_json(f, PATHS(cases[i].path), cases[i].value);
        assert_text(f->facts.id, cases[i].id);
    }
}

TEST(each_path_takes_alternatives)
{
    struct fixture *f = *state;

    read_json(f, PATHS("x, i", "x, t", "x, s", "x, c", "x, m", "x, u", "x, key", "x, n"),
              "{\"i\":1,\"t\":1700000000,\"s\":\"new\",\"c\":2,\"m\":3.5,\"u\":\"EUR\",\"n\":4}");
    assert_int_equal(f->facts.time_ms, INT64_C(1700000000000));
    assert_text(f->facts.status, "new");
    assert_text(f->facts.customer, "2");
    assert_text(f->facts.total, "3.5");
    assert_text(f->facts.currency, "EUR");
    assert_text(f->facts.part, "key-1");
    assert_text(f->facts.number, "4");
}
