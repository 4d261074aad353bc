#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/uuid.h"
#include "order/formats/avro_schema.h"
#include "base/varint.h"

#define DEPTH_MAX         200 /* as order_format.c accepts */
#define DECIMAL_MAX_BYTES 64

/* Values can be much longer as JSON: 40 times for real ones, without a limit for arrays of null. */
#define JSON_MAX_TIMES 100
#define JSON_MIN_LIMIT ((size_t)1 << 20)

struct reader {
    const char *p;
    const char *end;
    struct strbuf *out;
    size_t out_max;
    bool names_records;
    struct err *e;
};

static bool read_value(struct reader *r, const struct avro_node *n, int depth);

static bool refuse(const struct reader *r, const char *what)
{
    err_set(r->e, ERR_RUNTIME, "the value does not fit its Avro schema: %s", what);
    return false;
}

/* ---- bytes ---- */

static bool read_long(struct reader *r, int64_t *out)
{
    bool is_near_end = r->end - r->p < VARINT_MAX_BYTES;
    uint64_t bits;

    if (!varint_read(&r->p, r->end, &bits))
        return refuse(r, is_near_end ? "it ends too early" : "a number is too long");
    *out = varint_signed(bits);
    return true;
}

static bool read_bytes(struct reader *r, size_t len, const char **bytes)
{
    if ((size_t)(r->end - r->p) < len)
        return refuse(r, "it ends too early");
    *bytes = r->p;
    r->p += len;
    return true;
}

static bool read_sized(struct reader *r, const char **bytes, size_t *len)
{
    int64_t n;

    if (!read_long(r, &n))
        return false;
    if (n < 0 || n > r->end - r->p)
        return refuse(r, "a length is wrong");
    *len = (size_t)n;
    return read_bytes(r, *len, bytes);
}

/* ---- numbers ---- */

static bool read_float(struct reader *r, size_t size)
{
    bool is_float = size == sizeof(float);
    const char *bytes;
    double number;
    float narrow;

    if (!read_bytes(r, size, &bytes))
        return false;
    memcpy(is_float ? (void *)&narrow : (void *)&number, bytes, size);
    number = is_float ? (double)narrow : number;
    if (!isfinite(number)) /* JSON has none */
        strbuf_adds(r->out, "null");
    else
        json_add_real(r->out, number, is_float);
    return true;
}

/* The bytes are a two's complement, the highest first. */
static bool add_decimal(struct reader *r, const char *bytes, size_t len, int scale)
{
    unsigned char digits[DECIMAL_MAX_BYTES * 3 + AVRO_MAX_SCALE] = {0}; /* the last one first */
    unsigned char sign = len > 0 && (signed char)bytes[0] < 0 ? 0xff : 0;
    int count = scale + 1;

    if (len > DECIMAL_MAX_BYTES)
        return refuse(r, "a decimal is too long");
    for (size_t i = 0; i <= len; i++) { /* the inverted bytes of a negative number lack 1 */
        int carry = i < len ? (unsigned char)bytes[i] ^ sign : sign & 1;

        for (int k = 0; k < count || carry > 0; k++) {
            carry += digits[k] * (i < len ? 256 : 1);
            digits[k] = (unsigned char)(carry % 10);
            carry /= 10;
            count = k < count ? count : k + 1;
        }
    }
    if (sign)
        strbuf_addc(r->out, '-');
    while (count-- > 0) {
        strbuf_addc(r->out, (char)('0' + digits[count]));
        if (count == scale && scale > 0)
            strbuf_addc(r->out, '.');
    }
    return true;
}

/* The bytes of a number, then its scale, which may be negative. */
static bool add_big_decimal(const struct reader *r, const char *bytes, size_t len)
{
    struct reader inner = *r;
    const char *number;
    int64_t scale;
    bool is_common;

    inner.p = bytes;
    inner.end = bytes + len;
    if (!read_sized(&inner, &number, &len) || !read_long(&inner, &scale))
        return false;
    is_common = scale >= 0 && scale <= AVRO_MAX_SCALE;
    if (!add_decimal(&inner, number, len, is_common ? (int)scale : 0))
        return false;
    if (!is_common)
        strbuf_addf(r->out, "e%" PRId32, (int32_t)-scale);
    return true;
}

/* ---- texts ---- */

static bool read_text(struct reader *r)
{
    struct json_writer w = json_writer_on(r->out);
    const char *bytes;
    size_t len;

    if (!read_sized(r, &bytes, &len))
        return false;
    json_text_n(&w, NULL, bytes, len);
    return true;
}

static bool read_binary(struct reader *r, const struct avro_node *n)
{
    const char *bytes;
    size_t len = n->size;
    struct json_writer w = json_writer_on(r->out);
    char uuid[UUID_SIZE];

    if (n->type == AVRO_FIXED ? !read_bytes(r, len, &bytes) : !read_sized(r, &bytes, &len))
        return false;
    if (n->logical == AVRO_DECIMAL)
        return add_decimal(r, bytes, len, n->scale);
    if (n->logical == AVRO_BIG_DECIMAL)
        return add_big_decimal(r, bytes, len);
    if (n->logical == AVRO_UUID) {
        uuid_text(bytes, uuid);
        json_string(&w, NULL, uuid);
    } else {
        json_base64(&w, NULL, NULL, bytes, len);
    }
    return true;
}

/* ---- types that contain others ---- */

/* Reads the index of a branch or symbol. */
static bool read_choice(struct reader *r, const struct avro_node *n, size_t *choice)
{
    int64_t i;

    if (!read_long(r, &i))
        return false;
    if (i < 0 || (uint64_t)i >= n->count)
        return refuse(r, "it has a type or symbol that the schema lacks");
    *choice = (size_t)i;
    return true;
}

static bool read_record(struct reader *r, const struct avro_node *n, int depth)
{
    for (size_t i = 0; i < n->count; i++) {
        strbuf_adds(r->out, n->texts[i]);
        if (!read_value(r, n->children[i], depth))
            return false;
    }
    strbuf_adds(r->out, n->count ? "}" : "{}");
    return true;
}

/* Items come in blocks with a count; a negative one precedes the size. The last block is empty. */
static bool read_items(struct reader *r, const struct avro_node *n, int depth)
{
    bool is_first = true;
    int64_t count, size;

    strbuf_addc(r->out, n->type == AVRO_MAP ? '{' : '[');
    for (;;) {
        if (!read_long(r, &count) || (count < 0 && !read_long(r, &size)))
            return false;
        if (count == 0)
            break;
        for (uint64_t i = 0, all = count < 0 ? 0 - (uint64_t)count : (uint64_t)count; i < all;
             i++) {
            if (!is_first)
                strbuf_addc(r->out, ',');
            is_first = false;
            if (n->type == AVRO_MAP) {
                if (!read_text(r))
                    return false;
                strbuf_addc(r->out, ':');
            }
            if (!read_value(r, n->children[0], depth))
                return false;
        }
    }
    strbuf_addc(r->out, n->type == AVRO_MAP ? '}' : ']');
    return true;
}

/* Reads the branch `n` of a union, or the whole value if `of_union` is NULL. */
static bool read_branch(struct reader *r, const struct avro_node *of_union,
                        const struct avro_node *n, int depth)
{
    size_t brace;

    if (!r->names_records || n->type != AVRO_RECORD)
        return read_value(r, n, depth);
    strbuf_addc(r->out, '{');
    for (size_t i = 0; of_union && i < of_union->count; i++)
        if (of_union->children[i]->type == AVRO_RECORD)
            strbuf_addf(r->out, "\"%s\":null,", of_union->children[i]->name);
    strbuf_addf(r->out, "\"%s\":{}", n->name);
    brace = r->out->len;
    if (!read_value(r, n, depth))
        return false;
    r->out->data[brace] = n->count > 0 ? ',' : ' ';
    return true;
}

/* Recursive, at most DEPTH_MAX deep. */
static bool read_value(struct reader *r, const struct avro_node *n, int depth)
{
    struct json_writer w;
    int64_t number;
    const char *byte;
    size_t choice;

    if (depth == DEPTH_MAX)
        return refuse(r, "it is nested too deep");
    if (r->out->len > r->out_max)
        return refuse(r, "it is too large as JSON");
    switch (n->type) {
    case AVRO_NULL:
        strbuf_adds(r->out, "null");
        return true;
    case AVRO_BOOLEAN:
        if (!read_bytes(r, 1, &byte))
            return false;
        strbuf_adds(r->out, *byte ? "true" : "false");
        return true;
    case AVRO_INT:
    case AVRO_LONG:
        if (!read_long(r, &number))
            return false;
        w = json_writer_on(r->out);
        json_int(&w, NULL, number);
        return true;
    case AVRO_FLOAT:
        return read_float(r, sizeof(float));
    case AVRO_DOUBLE:
        return read_float(r, sizeof(double));
    case AVRO_STRING:
        return read_text(r);
    case AVRO_BYTES:
    case AVRO_FIXED:
        return read_binary(r, n);
    case AVRO_ENUM:
        if (!read_choice(r, n, &choice))
            return false;
        strbuf_adds(r->out, n->texts[choice]);
        return true;
    case AVRO_UNION:
        return read_choice(r, n, &choice) && read_branch(r, n, n->children[choice], depth + 1);
    case AVRO_ARRAY:
    case AVRO_MAP:
        return read_items(r, n, depth + 1);
    case AVRO_RECORD:
        return read_record(r, n, depth + 1);
    }
    return false;
}

static bool to_json(const struct avro_node *root, bool names_records, const char *bytes, size_t len,
                    struct strbuf *json, struct err *e)
{
    struct reader r = {.p = bytes,
                       .end = bytes + len,
                       .out = json,
                       .out_max = json->len + JSON_MIN_LIMIT + JSON_MAX_TIMES * len,
                       .names_records = names_records,
                       .e = e};

    if (!read_branch(&r, NULL, root, 0))
        return false;
    return r.p == r.end || refuse(&r, "something follows it");
}

bool avro_value_to_json(const struct avro_node *root, const char *bytes, size_t len,
                        struct strbuf *json, struct err *e)
{
    return to_json(root, false, bytes, len, json, e);
}

bool avro_value_to_named_json(const struct avro_node *root, const char *bytes, size_t len,
                              struct strbuf *json, struct err *e)
{
    return to_json(root, true, bytes, len, json, e);
}
