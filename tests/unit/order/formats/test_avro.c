#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "order/formats/avro_schema.h"
#include "support/test.h"

/* A schema, then values that Python's fastavro has written, in hexadecimal, each followed by its
 * JSON. */
#define SAMPLES "tests/unit/order/formats/golden/avro.txt"

static struct avro_schema schema_of(const char *json)
{
    struct avro_schema s = {0};
    struct err e = {0};

    if (avro_schema_add(&s, json, strlen(json), &e) < 0)
        fail_msg("%s: %s", json, e.text);
    return s;
}

static size_t from_hex(const char *hex, char *bytes)
{
    size_t len = 0;

    for (; hex[0] && hex[1]; hex += 2) {
        char digits[3] = {hex[0], hex[1]};

        bytes[len++] = (char)strtoul(digits, NULL, 16);
    }
    return len;
}

static bool to_json(const struct avro_schema *s, const char *bytes, size_t len, struct strbuf *json)
{
    struct err why = {0};
    /* A copy of the exact size: a sanitizer notices what reads beyond it. */
    char *copy = malloc(len + !len);
    bool is_good;

    memcpy(copy, bytes, len);
    strbuf_reset(json);
    is_good = avro_value_to_json(s->root, copy, len, json, &why);
    assert_true(is_good || *why.text);
    free(copy);
    return is_good;
}

static void read_line(FILE *f, char line[4000])
{
    assert_non_null(fgets(line, 4000, f));
    line[strcspn(line, "\n")] = '\0';
}

/* Cut anywhere, none of them is a value any more. */
TEST(values_of_another_writer_become_plain_json)
{
    FILE *f = fopen(SAMPLES, "re");
    char line[4000], expected[4000], bytes[2000];
    struct strbuf json = {0};
    struct avro_schema s;

    assert_non_null(f);
    read_line(f, line);
    s = schema_of(line);
    for (int i = 0; i < 2; i++) {
        size_t len;

        read_line(f, line);
        read_line(f, expected);
        len = from_hex(line, bytes);
        assert_true(to_json(&s, bytes, len, &json));
        assert_string_equal(json.data, expected);
        for (size_t cut = 0; cut < len; cut++)
            assert_false(to_json(&s, bytes, cut, &json));
        bytes[len] = 0;
        assert_false(to_json(&s, bytes, len + 1, &json));
    }
    fclose(f);
    strbuf_release(&json);
    avro_schema_release(&s);
}

/* As Python and JavaScript write them. */
TEST(numbers_have_no_more_digits_than_they_need)
{
    static const struct {
        double value;
        const char *text;
    } cases[] = {{0, "0"},
                 {-0.0, "-0"},
                 {0.1, "0.1"},
                 {0.30000000000000004, "0.30000000000000004"},
                 {19.99, "19.99"},
                 {-1234.5, "-1234.5"},
                 {1e6, "1000000"},
                 {999999999.999999, "999999999.999999"},
                 {1234567.12345678, "1234567.12345678"},
                 {0.0001, "0.0001"},
                 {0.00001, "1e-05"},
                 {1e21, "1e+21"},
                 {5e-324, "4.94065645841247e-324"},
                 {1.0 / 3, "0.3333333333333333"}};
    struct avro_schema s = schema_of("\"double\"");
    struct strbuf json = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_true(to_json(&s, (const char *)&cases[i].value, sizeof(double), &json));
        assert_string_equal(json.data, cases[i].text);
        assert_true(strtod(json.data, NULL) == cases[i].value);
    }
    strbuf_release(&json);
    avro_schema_release(&s);
}

TEST(a_float_has_the_digits_that_make_it_this_float)
{
    static const struct {
        float value;
        const char *text;
    } cases[] = {{19.99f, "19.99"},       {0.1f, "0.1"},        {-1234.5f, "-1234.5"},
                 {1e-7f, "1e-07"},        {3.4e38f, "3.4e+38"}, {16777216, "16777216"},
                 {1 / 3.0f, "0.33333334"}};
    struct avro_schema s = schema_of("\"float\"");
    struct strbuf json = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_true(to_json(&s, (const char *)&cases[i].value, sizeof(float), &json));
        assert_string_equal(json.data, cases[i].text);
    }
    strbuf_release(&json);
    avro_schema_release(&s);
}

/* As the specification wants it: the writer did not obey it either. */
TEST(a_logical_type_counts_only_if_it_is_valid)
{
#define BYTES(rest) "{\"type\":\"bytes\",\"logicalType\":" rest "}"
#define FIXED(size, rest) \
    "{\"type\":\"fixed\",\"name\":\"F\",\"size\":" size ",\"logicalType\":" rest "}"
    static const struct {
        const char *schema;
        const char *bytes;
        size_t len;
        const char *json;
    } cases[] = {
        {BYTES("\"decimal\",\"precision\":10,\"scale\":2"), "\x04\x04\xd2", 3, "12.34"},
        {BYTES("\"decimal\",\"precision\":10"), "\x04\x04\xd2", 3, "1234"},
        {BYTES("\"decimal\",\"precision\":10,\"scale\":\"2\""), "\x04\x04\xd2", 3, "\"BNI=\""},
        {BYTES("\"decimal\",\"precision\":\"10\",\"scale\":2"), "\x04\x04\xd2", 3, "\"BNI=\""},
        {BYTES("\"decimal\",\"scale\":2"), "\x04\x04\xd2", 3, "\"BNI=\""},
        {BYTES("\"decimal\",\"precision\":1,\"scale\":2"), "\x04\x04\xd2", 3, "\"BNI=\""},
        {FIXED("2", "\"decimal\",\"precision\":4,\"scale\":2"), "\x04\xd2", 2, "12.34"},
        {FIXED("2", "\"decimal\",\"precision\":5,\"scale\":2"), "\x04\xd2", 2, "\"BNI=\""},
        {BYTES("\"big-decimal\""), "\x08\x04\x04\xd2\x04", 5, "12.34"},
        {BYTES("\"big-decimal\""), "\x08\x04\xfb\x2e\x03", 5, "-1234e2"},
        {FIXED("16", "\"uuid\""),
         "\x6f\x1c\x1f\x3e\x8a\x55\x4c\x11\x9d\x0a\x0a\x1b\x2c\x3d\x4e\x5f", 16,
         "\"6f1c1f3e-8a55-4c11-9d0a-0a1b2c3d4e5f\""},
        {FIXED("2", "\"uuid\""), "\x04\xd2", 2, "\"BNI=\""},
    };
    struct strbuf json = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct avro_schema s = schema_of(cases[i].schema);

        assert_true(to_json(&s, cases[i].bytes, cases[i].len, &json));
        assert_string_equal(json.data, cases[i].json);
        avro_schema_release(&s);
    }
    strbuf_release(&json);
}

TEST(what_does_not_fit_the_schema_is_refused_within_bounds)
{
    static const struct {
        const char *schema;
        const char *bytes;
        size_t len;
    } cases[] = {
        {"\"string\"", "\x80\x80\x80\x80\x80\x80\x80\x80\x80\x01", 10},   /* a length of 2^62 */
        {"\"string\"", "\x01", 1},                                        /* -1 */
        {"\"long\"", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 11}, /* too long */
        {"[\"null\"]", "\x02", 1},                                        /* no such branch */
        {"{\"type\":\"array\",\"items\":\"null\"}", "\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01", 10},
        {"{\"type\":\"record\",\"name\":\"A\",\"fields\":[{\"name\":\"a\",\"type\":\"A\"}]}", "",
         0},
    };
    struct strbuf json = {0};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct avro_schema s = schema_of(cases[i].schema);

        assert_false(to_json(&s, cases[i].bytes, cases[i].len, &json));
        assert_true(json.len < (size_t)2 << 20);
        avro_schema_release(&s);
    }
    strbuf_release(&json);
}

TEST(blocks_of_an_array_may_have_a_size)
{
    struct avro_schema s = schema_of("{\"type\":\"array\",\"items\":\"int\"}");
    struct strbuf json = {0};

    assert_true(to_json(&s, "\x02\x02\x03\x04\x04\x06\x00", 7, &json));
    assert_string_equal(json.data, "[1,2,3]");
    strbuf_release(&json);
    avro_schema_release(&s);
}

TEST(names_are_found_in_their_namespaces_and_in_earlier_schemas)
{
    static const char symbols[] = "{\"type\":\"enum\",\"name\":\"other.E\",\"symbols\":[\"Q\"]}";
    static const char later[] =
        "{\"type\":\"record\",\"name\":\"shop.B\",\"fields\":["
        "{\"name\":\"x\",\"type\":\"A\"},{\"name\":\"y\",\"type\":\"other.E\"}]}";
    struct avro_schema s =
        schema_of("{\"type\":\"fixed\",\"name\":\"A\",\"namespace\":\"shop\",\"size\":1}");
    struct strbuf json = {0};
    struct err e = {0};

    assert_int_equal(avro_schema_add(&s, later, sizeof(later) - 1, &e), -1);
    assert_string_equal(e.text, "Avro schema: unknown type: other.E");
    assert_int_equal(avro_schema_add(&s, symbols, sizeof(symbols) - 1, &e), 0);
    assert_int_equal(avro_schema_add(&s, later, sizeof(later) - 1, &e), 0);
    assert_true(to_json(&s, "a\0", 2, &json));
    assert_string_equal(json.data, "{\"x\":\"YQ==\",\"y\":\"Q\"}");
    strbuf_release(&json);
    avro_schema_release(&s);
}

/* Python's old library writes the dot. The other Order is in the namespace. */
TEST(a_dot_before_a_name_means_that_it_has_no_namespace)
{
    struct avro_schema s = schema_of(
        "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"next\",\"type\":[\"null\","
        "\".Order\"]},{\"name\":\"part\",\"type\":{\"type\":\"record\",\"name\":\"a.Part\","
        "\"fields\":["
        "{\"name\":\"of\",\"type\":[\"null\",\".Order\"]},{\"name\":\"id\",\"type\":{\"type\":"
        "\"fixed\",\"name\":\".Id\",\"size\":1}}]}}]}");
    struct strbuf json = {0};

    assert_true(to_json(&s, "\0\0a", 3, &json));
    assert_string_equal(json.data, "{\"next\":null,\"part\":{\"of\":null,\"id\":\"YQ==\"}}");
    strbuf_release(&json);
    avro_schema_release(&s);
}

TEST(names_are_as_java_allows_them)
{
    struct avro_schema s = schema_of("{\"type\":\"fixed\",\"name\":\"Money\",\"size\":1}");
    struct strbuf json = {0};
    struct err e = {0};
    /* The first type has no namespace, unlike the one that refers to it. */
    static const char order[] = "{\"type\":\"record\",\"name\":\"Order\",\"namespace\":\"shop\","
                                "\"fields\":[{\"name\":\"num\xc3\xa9ro\",\"type\":\"Money\"}]}";

    assert_int_equal(avro_schema_add(&s, order, sizeof(order) - 1, &e), 0);
    assert_true(to_json(&s, "a", 1, &json));
    assert_string_equal(json.data, "{\"num\xc3\xa9ro\":\"YQ==\"}");
    strbuf_release(&json);
    avro_schema_release(&s);
}

TEST(what_is_no_schema_is_refused)
{
    static const char *const bad[] = {"",
                                      "{",
                                      "{}",
                                      "\"int32\"",
                                      "{\"type\":\"record\",\"name\":\"A\"}",
                                      "{\"type\":\"record\",\"name\":\"a b\",\"fields\":[]}",
                                      "{\"type\":\"array\"}",
                                      "{\"type\":\"fixed\",\"name\":\"F\"}",
                                      "[\"null\",5]"};

    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        struct avro_schema s = {0};
        struct err e = {0};

        assert_int_equal(avro_schema_add(&s, bad[i], strlen(bad[i]), &e), -1);
        assert_true(strlen(e.text) > 0);
        avro_schema_release(&s);
    }
}
