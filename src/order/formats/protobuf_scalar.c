#include "order/formats/protobuf_scalar.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/rfc3339.h"
#include "base/utf8.h"
#include "base/varint.h"

#define NANOS_MAX     999999999
#define TIMESTAMP_MIN INT64_C(-62135596800) /* 0001-01-01 */
#define TIMESTAMP_MAX INT64_C(253402300799) /* the end of 9999 */
#define DURATION_MAX  INT64_C(315576000000) /* 10,000 years */

static const struct {
    enum wire_type wire;
    bool is_signed;
    bool is_long; /* 64 bits: JSON has them as strings, since many readers would round them */
} kinds[PROTOBUF_SINT64 + 1] = {
    [PROTOBUF_UNRESOLVED] = {.wire = WIRE_BYTES},
    [PROTOBUF_DOUBLE] = {.wire = WIRE_FIXED64},
    [PROTOBUF_FLOAT] = {.wire = WIRE_FIXED32},
    [PROTOBUF_INT64] = {WIRE_VARINT, true, true},
    [PROTOBUF_UINT64] = {WIRE_VARINT, false, true},
    [PROTOBUF_INT32] = {WIRE_VARINT, true, false},
    [PROTOBUF_FIXED64] = {WIRE_FIXED64, false, true},
    [PROTOBUF_FIXED32] = {.wire = WIRE_FIXED32},
    [PROTOBUF_BOOL] = {.wire = WIRE_VARINT},
    [PROTOBUF_STRING] = {.wire = WIRE_BYTES},
    [PROTOBUF_GROUP] = {.wire = WIRE_GROUP},
    [PROTOBUF_MESSAGE] = {.wire = WIRE_BYTES},
    [PROTOBUF_BYTES] = {.wire = WIRE_BYTES},
    [PROTOBUF_UINT32] = {.wire = WIRE_VARINT},
    [PROTOBUF_ENUM] = {WIRE_VARINT, true, false},
    [PROTOBUF_SFIXED32] = {WIRE_FIXED32, true, false},
    [PROTOBUF_SFIXED64] = {WIRE_FIXED64, true, true},
    [PROTOBUF_SINT32] = {WIRE_VARINT, true, false},
    [PROTOBUF_SINT64] = {WIRE_VARINT, true, true},
};

enum wire_type protobuf_wire_type(enum protobuf_kind kind)
{
    return kinds[kind].wire;
}

uint64_t protobuf_integer(enum protobuf_kind kind, uint64_t bits)
{
    if (kind == PROTOBUF_BOOL)
        return bits != 0;
    if (!kinds[kind].is_long)
        bits = (uint32_t)bits;
    if (kind == PROTOBUF_SINT32 || kind == PROTOBUF_SINT64)
        return (uint64_t)varint_signed(bits);
    return kinds[kind].is_signed && !kinds[kind].is_long ? (uint64_t)(int64_t)(int32_t)bits : bits;
}

static void add_integer(struct strbuf *out, enum protobuf_kind kind, uint64_t bits, bool is_name)
{
    uint64_t n = protobuf_integer(kind, bits);
    bool is_quoted = is_name || kinds[kind].is_long;
    char digits[JSON_DECIMAL_SIZE];

    if (is_quoted)
        strbuf_addc(out, '"');
    if (kind == PROTOBUF_BOOL)
        strbuf_adds(out, n ? "true" : "false");
    else if (kinds[kind].is_signed || n <= INT64_MAX)
        strbuf_adds(out, json_decimal((int64_t)n, 0, digits));
    else
        strbuf_addf(out, "%" PRIu64, n);
    if (is_quoted)
        strbuf_addc(out, '"');
}

static void add_real(struct strbuf *out, uint64_t bits, bool is_float)
{
    uint32_t narrow_bits = (uint32_t)bits;
    double number;
    float narrow;

    memcpy(&number, &bits, sizeof(number));
    memcpy(&narrow, &narrow_bits, sizeof(narrow));
    number = is_float ? (double)narrow : number;
    if (isnan(number))
        strbuf_adds(out, "\"NaN\"");
    else if (isinf(number))
        strbuf_adds(out, number > 0 ? "\"Infinity\"" : "\"-Infinity\"");
    else if (is_float) /* of two decimal forms for one float, this is the one that Google writes */
        strbuf_add_number(out, number, true);
    else
        json_add_real(out, number, false);
}

/* A newer writer may use a number that this schema has no name for. */
static void add_enum(struct strbuf *out, const struct protobuf_type *t, uint64_t bits)
{
    const struct protobuf_field *value = protobuf_type_field(t, (int32_t)bits);

    if (t->form == PROTOBUF_AS_NULL)
        strbuf_adds(out, "null");
    else if (value)
        strbuf_add(out, value->json, value->json_len);
    else
        add_integer(out, PROTOBUF_ENUM, bits, false);
}

const char *protobuf_add_scalar(struct strbuf *out, const struct protobuf_field *f,
                                const struct wire_field *value, bool is_name)
{
    struct json_writer w = json_writer_on(out);
    const char *bytes = value->content.p ? value->content.p : "";
    size_t len = wire_len(&value->content);

    if (f->kind == PROTOBUF_STRING && !utf8_valid(bytes, len, NULL))
        return "a string is not UTF-8";
    if (f->kind == PROTOBUF_STRING)
        json_string_n(&w, NULL, bytes, len);
    else if (f->kind == PROTOBUF_BYTES)
        json_base64(&w, NULL, NULL, bytes, len);
    else if (f->kind == PROTOBUF_DOUBLE || f->kind == PROTOBUF_FLOAT)
        add_real(out, value->bits, f->kind == PROTOBUF_FLOAT);
    else if (f->kind == PROTOBUF_ENUM)
        add_enum(out, f->type, value->bits);
    else
        add_integer(out, f->kind, value->bits, is_name);
    return NULL;
}

/* A fraction has 3, 6 or 9 digits. */
static void add_fraction(struct strbuf *out, int32_t nanos)
{
    int digits = 9;

    if (nanos == 0)
        return;
    for (; nanos % 1000 == 0; digits -= 3)
        nanos /= 1000;
    strbuf_addf(out, ".%0*" PRId32, digits, nanos);
}

const char *protobuf_add_timestamp(struct strbuf *out, int64_t seconds, int32_t nanos)
{
    char text[RFC3339_SIZE];

    if (seconds < TIMESTAMP_MIN || seconds > TIMESTAMP_MAX || nanos < 0 || nanos > NANOS_MAX)
        return "a Timestamp is out of range";
    rfc3339_format(seconds * 1000, text);
    strbuf_addc(out, '"');
    strbuf_add(out, text, strlen("2026-11-22T17:04:31"));
    add_fraction(out, nanos);
    strbuf_adds(out, "Z\"");
    return NULL;
}

const char *protobuf_add_duration(struct strbuf *out, int64_t seconds, int32_t nanos)
{
    if (seconds < -DURATION_MAX || seconds > DURATION_MAX || nanos < -NANOS_MAX ||
        nanos > NANOS_MAX || (seconds < 0 && nanos > 0) || (seconds > 0 && nanos < 0))
        return "a Duration is out of range";
    strbuf_addf(out, "\"%s%lld", seconds < 0 || nanos < 0 ? "-" : "", llabs(seconds));
    add_fraction(out, abs(nanos));
    strbuf_adds(out, "s\"");
    return NULL;
}
