#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_doc.h"
#include "order/formats/order_schema.h"
#include "order/order_format.h"
#include "order/status/status_words.h"
#include "support/test.h"

/* Protobuf as JSON. tests/e2e/order/protobuf/messages.py has written the samples with Google's
 * library: a line with the descriptors of order.proto in that folder, and then for each order its
 * bytes and its JSON. */
#define SAMPLES "tests/unit/order/formats/golden/protobuf.txt"

struct fixture {
    struct strbuf samples;
    char *rest; /* of their lines */
    struct order_schema schema;
    struct strbuf json;
    struct err error;
};

static void add_hex(struct strbuf *out, const char *hex)
{
    unsigned byte;
    int len;

    for (; sscanf(hex, "%2x%n", &byte, &len) == 1; hex += len)
        strbuf_addc(out, (char)byte);
}

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));
    LOCAL_STRBUF file = {0};

    assert_int_equal(strbuf_add_file(&f->samples, SAMPLES, 1 << 20, "samples", NULL), 0);
    f->rest = f->samples.data;
    add_hex(&file, strsep(&f->rest, "\n"));
    assert_int_equal(order_schema_from_descriptors(&f->schema, &file, "", NULL), 0);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    order_schema_release(&f->schema);
    strbuf_release(&f->samples);
    strbuf_release(&f->json);
    test_free(f);
    return 0;
}

/* Returns the JSON, or the error. */
static const char *read_bytes(struct fixture *f, const char *type, const struct strbuf *bytes)
{
    strbuf_reset(&f->json);
    return order_schema_to_json(&f->schema, type, strbuf_text(bytes), bytes->len, &f->json,
                                &f->error)
               ? f->json.data
               : f->error.text;
}

static const char *read_hex(struct fixture *f, const char *type, const char *hex)
{
    LOCAL_STRBUF bytes = {0};

    add_hex(&bytes, hex);
    return read_bytes(f, type, &bytes);
}

/* Appends a field of at most 2 MB that holds bytes. */
static void add_field(struct strbuf *out, int number, const char *bytes, size_t len)
{
    const char head[] = {(char)(number << 3 | WIRE_BYTES), (char)(len | 0x80),
                         (char)(len >> 7 | 0x80), (char)(len >> 14)};

    strbuf_add(out, head, sizeof(head));
    strbuf_add(out, bytes, len);
}

EACH_TEST(set_up, tear_down)

TEST(each_sample_gives_the_json_of_googles_library)
{
    struct fixture *f = *state;
    int count = 0;

    for (; *f->rest; count++) {
        const char *text = read_hex(f, "shop.Order", strsep(&f->rest, "\n"));
        const char *expected = strsep(&f->rest, "\n");
        struct cJSON *ours = json_doc_read(text, strlen(text));
        struct cJSON *theirs = json_doc_read(expected, strlen(expected));

        if (!cJSON_Compare(ours, theirs, true))
            fail_msg("%s is not %s", text, expected);
        cJSON_Delete(ours);
        cJSON_Delete(theirs);
    }
    assert_int_equal(count, 24);
}

TEST(bytes_that_other_writers_make_are_read_as_googles_library_reads_them)
{
    static const struct {
        const char *type, *hex, *part;
    } cases[] = {
        {"Order", "", "{\"orderId\":\"\",\"status\":\"CREATED\",\"total\":0,\"items\":[],"},
        {"Item", "0a0161 f80107 0a0162", "{\"sku\":\"b\",\"parts\":[]}"}, /* an unknown field */
        {"Item", "0807", "{\"sku\":\"\",\"parts\":[]}"},                  /* another type */
        {"Item", "1000", "{\"sku\":\"\",\"quantity\":0,\"parts\":[]}"},
        {"Order", "7001 72020005 7009", "\"history\":[\"PAID\",\"CREATED\",\"SHIPPED\",9]"},
        {"Order", "3203120178 32050a00120179", "\"labels\":{\"\":\"y\"}"},
        {"Order", "52030a0161 4a0176 5200", "\"barter\":{\"sku\":\"\",\"parts\":[]}"},
        {"Address", "1009 22020309", "{\"zones\":[],\"others\":[\"POST\"]}"}, /* a closed enum */
        {"Order", "aa01080a03612f62120101", "\"detail\":{\"@type\":\"a/b\",\"value\":\"AQ==\"}"},
        {"Numbers", "15 541c95c8", "\"f\":-305378.62,"},
        {"Item", "0a05 61", "it is no Protobuf, or it ends too early"},
        {"Item", "0a01ff", "a string is not UTF-8"},
        {"Numbers", "a201 03 000000", "a list of numbers ends too early"},
        {"Address", "2b 3001", "it is no Protobuf, or it ends too early"},
        {"Order", "2206 10ffffffff07", "a Timestamp is out of range"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        if (!strstr(read_hex(f, cases[i].type, cases[i].hex), cases[i].part))
            fail_msg("%s: %s", cases[i].hex, read_hex(f, cases[i].type, cases[i].hex));
}

TEST(the_message_indexes_choose_the_type_unless_the_settings_do)
{
    struct fixture *f = *state;

    assert_non_null(strstr(read_hex(f, "", "0000000007 00 1805"), "\"i32\":5"));
    assert_non_null(strstr(read_hex(f, "", "0000000007 0202 0a0161"), "\"orderId\":\"a\""));
    assert_non_null(strstr(read_hex(f, "", "0000000007 040200 0a0161"), "\"sku\":\"a\""));
    assert_non_null(strstr(read_hex(f, "Item", "0000000007 0202 0a0161"), "\"sku\":\"a\""));
    assert_non_null(strstr(read_hex(f, "", "0000000007 0212"), "no message at the value's"));
    assert_non_null(strstr(read_hex(f, "", "0000000007 08"), "no message indexes follow"));
    assert_non_null(strstr(read_hex(f, "", "0a0161"), "(shop.Numbers, shop.Order)"));
}

TEST(the_depth_has_a_limit)
{
    struct fixture *f = *state;
    LOCAL_STRBUF bytes = {0};

    for (int depth = 2; depth <= 100; depth++) {
        LOCAL_STRBUF inner = bytes;

        bytes = (struct strbuf){0};
        add_field(&bytes, 3, strbuf_text(&inner), inner.len);
        assert_int_equal(strstr(read_bytes(f, "Item", &bytes), "nested too deeply") != NULL,
                         depth == 100);
    }
}

struct named_field {
    const char *name, *type;
    const char *hex; /* the rest of its descriptor */
};

/* Replaces the schema by a proto3 file with the message a.b.O, whose fields are numbered from 1,
 * and the enums State {NEW} and Step {STEP_UNKNOWN, LOST_UNKNOWN}. */
static void use_fields(struct fixture *f, const struct named_field *fields)
{
    LOCAL_STRBUF message = {0}, file = {0}, set = {0}, step = {0};

    add_field(&message, 1, "O", 1);
    for (const struct named_field *n = fields; n->name; n++) {
        LOCAL_STRBUF field = {0};

        add_field(&field, 1, n->name, strlen(n->name));
        strbuf_add(&field, (char[]){0x18, (char)(n - fields + 1)}, 2);
        add_field(&field, 6, n->type, strlen(n->type));
        add_hex(&field, n->hex);
        add_field(&message, 2, field.data, field.len);
    }
    add_field(&step, 1, "Step", 4);
    add_field(&step, 2, "\x0a\x0cSTEP_UNKNOWN", 14);
    add_field(&step, 2, "\x0a\x0cLOST_UNKNOWN\x10\x01", 16);
    add_field(&file, 2, "a.b", 3);
    add_field(&file, 4, message.data, message.len);
    add_field(&file, 5, "\x0a\x05State\x12\x05\x0a\x03NEW", 14);
    add_field(&file, 5, step.data, step.len);
    add_field(&file, 12, "proto3", 6);
    add_field(&set, 1, file.data, file.len);
    order_schema_release(&f->schema);
    assert_int_equal(order_schema_from_descriptors(&f->schema, &set, "", NULL), 0);
}

#define USE_FIELDS(f, ...) use_fields(f, (const struct named_field[]){__VA_ARGS__, {0}})

/* Confluent's registry gives neither the kind of a named type, nor its package, nor names for JSON,
 * and none of Google's files. */
TEST(what_a_registry_leaves_out_of_a_descriptor_is_derived)
{
    struct fixture *f = *state;

    USE_FIELDS(f, {"order_state", "State", ""}, {"paid_at", "google.protobuf.Timestamp", ""},
               {"ship_to", ".google.type.PostalAddress", ""}, {"day", "google.type.DayOfWeek", ""},
               {"phone", "google.type.PhoneNumber", ""});
    assert_string_equal(read_hex(f, "", "12020801 2007 2a021200"),
                        "{\"orderState\":\"NEW\",\"paidAt\":\"1970-01-01T00:00:01Z\","
                        "\"day\":\"SUNDAY\",\"phone\":{\"shortCode\":{\"regionCode\":\"\","
                        "\"number\":\"\"},\"extension\":\"\"}}");
    assert_non_null(strstr(read_hex(f, "", "1a03 4a0161"), "\"addressLines\":[\"a\"]"));
}

TEST(karapaces_maps_and_optional_fields_are_read)
{
    struct fixture *f = *state;

    USE_FIELDS(f, {"labels", "map<string, string>", "2001"}, {"by", "map<sint32, State>", "2001"},
               {"discount", "", "2805 880101"});
    assert_string_equal(read_hex(f, "", ""), "{\"labels\":{},\"by\":{}}");
    assert_string_equal(read_hex(f, "", "0a06 0a0161 120162 1202 0801 1800"),
                        "{\"labels\":{\"a\":\"b\"},\"by\":{\"-1\":\"NEW\"},\"discount\":0}");
}

TEST(apicurios_name_of_the_message_is_read)
{
    static const char *const heads[] = {
        "0000000007 07 0a054f72646572",         /* "Order" */
        "0000000007 07 0a054f72646572 0202",    /* and the indexes */
        "000000000000000007 07 0a054f72646572", /* after an id of eight bytes */
    };
    struct fixture *f = *state;
    char hex[100];

    for (size_t i = 0; i < sizeof(heads) / sizeof(heads[0]); i++) {
        snprintf(hex, sizeof(hex), "%s 0a0161", heads[i]);
        assert_non_null(strstr(read_hex(f, "", hex), "{\"orderId\":\"a\""));
        assert_non_null(strstr(read_hex(f, "shop.Order", hex), "{\"orderId\":\"a\""));
    }
    /* "Item" has an even length, with which the name also looks like three indexes. */
    assert_non_null(strstr(read_hex(f, "", "0000000007 06 0a044974656d 0a0161"), "\"sku\":\"a\""));
}

TEST(a_gap_in_the_schema_names_its_remedy)
{
    static const struct {
        const char *hex, *part;
        enum err_kind kind;
    } cases[] = {
        {"0a00", "lacks the type other.Missing; compile", ERR_USAGE},
        {"0000000007 0202 0801", "lacks the record's message; compile", ERR_RUNTIME},
        {"0000000007 03 0a0158 0801", "lacks the record's message; compile", ERR_RUNTIME},
        {"0000000007 0202 ff", "no message at the value's indexes", ERR_RUNTIME},
        {"0a05", "it is no Protobuf", ERR_RUNTIME},
    };
    struct fixture *f = *state;

    USE_FIELDS(f, {"lost", "other.Missing", ""});
    assert_string_equal(read_hex(f, "", ""), "{}");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_non_null(strstr(read_hex(f, "", cases[i].hex), cases[i].part));
        assert_int_equal(f->error.kind, cases[i].kind);
    }
}

TEST(the_unset_value_of_an_enum_is_no_status)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"", "", "step", "", "", ""};
    const struct order_format format = order_format_make(ORDER_PROTOBUF, paths);
    struct fixture *f = *state;
    struct message m = {.value = "\x08\x01", .schema = &f->schema};
    struct order_facts facts;
    struct arena arena = {0};

    USE_FIELDS(f, {"step", "Step", ""});
    assert_int_equal(format.read(&format, &m, &arena, &facts, NULL), RECORD_REASON_NONE);
    assert_null(facts.status);
    m.value_len = 2;
    format.read(&format, &m, &arena, &facts, NULL);
    assert_string_equal(facts.status, "LOST_UNKNOWN");
    assert_false(protobuf_schema_is_unset(&f->schema.protobuf, "NEW"));
    arena_release(&arena);
}

TEST(the_name_of_an_enum_about_orders_hides_no_final_word)
{
    static const struct {
        const char *name;
        bool is_final;
    } cases[] = {
        {"ORDER_STATE_DELIVERED", true},         {"STATE_CANCELLED", true},
        {"FULFILLMENT_STATUS_DELIVERED", false}, {"ORDER_EVENT_TYPE_COMPLETED", true},
        {"BOOKING_STATE_PAID", false},           {"PAYMENT_STATUS_COMPLETED", false},
        {"STATE_PAYMENT_COMPLETED", false},      {"ORDER_STATE_NOT_DELIVERED", false},
    };
    char label[STATUS_SIZE];

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        status_label(cases[i].name, strlen(cases[i].name), label);
        if (status_is_final(label) != cases[i].is_final)
            fail_msg("%s", cases[i].name);
    }
    status_label("ORDER_STATE_UNSPECIFIED", strlen("ORDER_STATE_UNSPECIFIED"), label);
    assert_string_equal(label, "");
}

/* Each element has two bytes, and the long name of its field makes 1,000 of them. */
TEST(a_value_cannot_grow_without_a_limit)
{
    struct fixture *f = *state;
    LOCAL_STRBUF name = {0}, field = {0}, message = {0}, file = {0}, set = {0}, bytes = {0};

    strbuf_addf(&name, "%01000d", 0);
    add_field(&field, 1, name.data, name.len);
    add_hex(&field, "1801 2003 32014f"); /* number 1, repeated, of the type O */
    add_field(&message, 1, "O", 1);
    add_field(&message, 2, field.data, field.len);
    add_field(&file, 4, message.data, message.len);
    add_field(&set, 1, file.data, file.len);
    order_schema_release(&f->schema);
    assert_int_equal(order_schema_from_descriptors(&f->schema, &set, "", NULL), 0);
    for (int i = 0; i < 2000; i++)
        add_hex(&bytes, "0a00");
    assert_non_null(strstr(read_bytes(f, "", &bytes), "its JSON would be too long"));
}
