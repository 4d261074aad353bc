#include "base/json_writer.h"

#include <ctype.h>
#include <endian.h>
#include <math.h>
#include <string.h>

#include "base/base64.h"
#include "base/list.h"
#include "base/rfc3339.h"
#include "base/utf8.h"

struct json_writer json_writer_on(struct strbuf *out)
{
    return (struct json_writer){.out = out};
}

/* Returns where to write `n` more bytes and a NUL. Usually there is room, and no call is made. */
static char *room(struct strbuf *out, size_t n)
{
    if (out->cap - out->len <= n)
        strbuf_reserve(out, n);
    return out->data + out->len;
}

static void set_end(struct strbuf *out, char *end)
{
    *end = '\0';
    out->len = (size_t)(end - out->data);
}

static void put_one(struct strbuf *out, char c)
{
    char *p = room(out, 1);

    *p = c;
    set_end(out, p + 1);
}

static void begin_value(struct json_writer *w, const char *key)
{
    size_t n = key ? strlen(key) : 0;
    char *p = room(w->out, n + 4);

    if (w->needs_comma)
        *p++ = ',';
    w->needs_comma = true;
    if (key) {
        *p++ = '"';
        p = mempcpy(p, key, n);
        *p++ = '"';
        *p++ = ':';
    }
    set_end(w->out, p);
}

void json_begin(struct json_writer *w, const char *key, char bracket)
{
    begin_value(w, key);
    put_one(w->out, bracket);
    w->needs_comma = false;
}

void json_end(struct json_writer *w, char bracket)
{
    put_one(w->out, bracket);
    w->needs_comma = true;
}

/* How a character is written in a string: `length` bytes of `text`. JSON does not demand an escape
 * for DEL, but people read journals in terminals. */
struct escaped {
    char text[7];
    unsigned char length;
};

/* clang-format off */
#define PLAIN(c)    {{(char)(c)}, 1}
#define PLAIN_4(c)  PLAIN(c), PLAIN((c) + 1), PLAIN((c) + 2), PLAIN((c) + 3)
#define PLAIN_16(c) PLAIN_4(c), PLAIN_4((c) + 4), PLAIN_4((c) + 8), PLAIN_4((c) + 12)
#define PLAIN_64(c) PLAIN_16(c), PLAIN_16((c) + 16), PLAIN_16((c) + 32), PLAIN_16((c) + 48)
#define SHORT(text) {"\\" text, 2}
#define HEX(digits) {"\\u00" digits, 6}

static const struct escaped escaped[256] = {
    HEX("00"), HEX("01"), HEX("02"), HEX("03"), HEX("04"), HEX("05"), HEX("06"), HEX("07"),
    HEX("08"), SHORT("t"), SHORT("n"), HEX("0b"), HEX("0c"), SHORT("r"), HEX("0e"), HEX("0f"),
    HEX("10"), HEX("11"), HEX("12"), HEX("13"), HEX("14"), HEX("15"), HEX("16"), HEX("17"),
    HEX("18"), HEX("19"), HEX("1a"), HEX("1b"), HEX("1c"), HEX("1d"), HEX("1e"), HEX("1f"),
    PLAIN(' '), PLAIN('!'), SHORT("\""), PLAIN('#'), PLAIN_4('$'), PLAIN_4('('), PLAIN_4(','),
    PLAIN_16('0'), PLAIN_16('@'),
    PLAIN_4('P'), PLAIN_4('T'), PLAIN_4('X'), SHORT("\\"), PLAIN(']'), PLAIN('^'), PLAIN('_'),
    PLAIN_16('`'),
    PLAIN_4('p'), PLAIN_4('t'), PLAIN_4('x'), PLAIN('|'), PLAIN('}'), PLAIN('~'), HEX("7f"),
    PLAIN_64(0x80), PLAIN_64(0xc0),
};
/* clang-format on */

#define ESCAPED_MAX 6
#define CHUNK       ((size_t)32)

/* Copies the whole struct, and the next character overwrites the surplus: orders have a quote every
 * few bytes, and a branch for it would often be mispredicted. */
static char *put_char(char *p, char c)
{
    const struct escaped *e = &escaped[(unsigned char)c];

    memcpy(p, e, sizeof(*e));
    return p + e->length;
}

typedef unsigned char sixteen [[gnu::vector_size(16)]];

/* Returns a bit for each of sixteen bytes, which is set if the byte needs an escape. */
static uint32_t mark_escapes(const char *text)
{
    const uint64_t high_bits = UINT64_C(0x8080808080808080);
    const uint64_t gather = UINT64_C(0x0002040810204081); /* moves them into the highest byte */
    uint64_t halves[2];
    sixteen c;

    memcpy(&c, text, sizeof(c));
    c = (sixteen)((c < 0x20) | (c == '"') | (c == '\\') | (c == 0x7f));
    memcpy(halves, &c, sizeof(c));
    return (uint32_t)((le64toh(halves[0]) & high_bits) * gather >> 56 |
                      (le64toh(halves[1]) & high_bits) * gather >> 56 << 8);
}

/* Writes CHUNK bytes of a text that has at least twice as many. As in put_char, it copies too much
 * after each escape, because a copy of a fixed size takes two instructions. */
static char *put_chunk(char *p, const char *text)
{
    uint32_t marks = mark_escapes(text) | mark_escapes(text + 16) << 16;
    size_t from = 0;

    for (; marks; marks &= marks - 1) {
        size_t at = (size_t)__builtin_ctz(marks);

        memcpy(p, text + from, CHUNK);
        p = put_char(p + at - from, text[at]);
        from = at + 1;
    }
    memcpy(p, text + from, CHUNK);
    return p + CHUNK - from;
}

/* Works in chunks, so that the room for the worst case stays small. */
static void add_quoted(struct strbuf *out, const char *text, size_t len)
{
    char *p;

    put_one(out, '"');
    for (; len >= 2 * CHUNK; text += CHUNK, len -= CHUNK) {
        p = put_chunk(room(out, CHUNK * ESCAPED_MAX + CHUNK), text);
        set_end(out, p);
    }
    p = room(out, len * ESCAPED_MAX + sizeof(*escaped));
#pragma GCC unroll 4
    for (size_t i = 0; i < len; i++)
        p = put_char(p, text[i]);
    *p++ = '"';
    set_end(out, p);
}

void json_string_n(struct json_writer *w, const char *key, const char *text, size_t len)
{
    begin_value(w, key);
    add_quoted(w->out, text, len);
}

void json_string(struct json_writer *w, const char *key, const char *text)
{
    json_string_n(w, key, text, strlen(text));
}

const char *json_name(const char *text, struct strbuf *out)
{
    strbuf_reset(out);
    add_quoted(out, text, strlen(text));
    strbuf_cut(out, out->len - 1);
    return out->data + 1;
}

/* JSON may contain characters that YAML forbids (U+0080, U+FFFE) or takes for a line end (U+0085,
 * U+2028). All of them are below U+10000, and both languages have the same escape for these. */
static void add_yaml_quoted(struct strbuf *out, const char *text, size_t len)
{
    LOCAL_STRBUF json = {0};

    add_quoted(&json, text, len);
    for (size_t at = 0, used; at < json.len; at += used ? used : 1) {
        uint32_t code = 0;

        used = utf8_decode(json.data + at, json.len - at, &code);
        if (used && code < 0x10000 && !printable_is(code))
            strbuf_addf(out, "\\u%04x", code);
        else
            strbuf_add(out, json.data + at, used ? used : 1);
    }
}

void yaml_string(struct strbuf *out, const char *text)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/:- ";
    static const char words[] =
        "null, Null, NULL, true, True, TRUE, false, False, FALSE, yes, Yes, "
        "YES, no, No, NO, on, On, ON, off, Off, OFF, y, Y, n, N";
    size_t len = strlen(text);
    size_t dots = strspn(text, ".");
    bool is_name_or_path = text[dots] == '/' || (dots == 0 && isalpha((unsigned char)*text));

    if (is_name_or_path && strspn(text, plain) == len && !strchr(": ", text[len - 1]) &&
        !strstr(text, ": ") && !list_has(words, text))
        strbuf_add(out, text, len);
    else
        add_yaml_quoted(out, text, len);
}

const char *json_decimal(int64_t n, int decimals, char out[JSON_DECIMAL_SIZE])
{
    char *p = out + JSON_DECIMAL_SIZE - 1;
    uint64_t rest = n < 0 ? 0 - (uint64_t)n : (uint64_t)n;

    *p = '\0';
    for (int i = 0; i < decimals; i++, rest /= 10)
        *--p = (char)('0' + rest % 10);
    if (decimals > 0)
        *--p = '.';
    do
        *--p = (char)('0' + rest % 10);
    while (rest /= 10);
    if (n < 0)
        *--p = '-';
    return p;
}

void json_int(struct json_writer *w, const char *key, int64_t value)
{
    char digits[JSON_DECIMAL_SIZE];
    const char *p = json_decimal(value, 0, digits);

    json_raw(w, key, p, (size_t)(digits + sizeof(digits) - 1 - p));
}

void json_bool(struct json_writer *w, const char *key, bool value)
{
    begin_value(w, key);
    strbuf_adds(w->out, value ? "true" : "false");
}

void json_null(struct json_writer *w, const char *key)
{
    json_raw(w, key, "null", 4);
}

void json_number(struct json_writer *w, const char *key, double value, int decimals)
{
    if (!isfinite(value)) {
        json_null(w, key);
        return;
    }
    begin_value(w, key);
    strbuf_addf(w->out, "%.*f", decimals, value);
}

void json_text_n(struct json_writer *w, const char *key, const char *text, size_t len)
{
    LOCAL_STRBUF valid = {0};

    if (utf8_valid(text, len, NULL)) {
        json_string_n(w, key, text, len);
        return;
    }
    utf8_add_valid(&valid, text, len, UTF8_REPLACEMENT);
    json_string_n(w, key, strbuf_text(&valid), valid.len);
}

void json_text(struct json_writer *w, const char *key, const char *text)
{
    if (text)
        json_text_n(w, key, text, strlen(text));
    else
        json_null(w, key);
}

void json_known(struct json_writer *w, const char *key, int64_t value)
{
    if (value >= 0)
        json_int(w, key, value);
    else
        json_null(w, key);
}

void json_time(struct json_writer *w, const char *key, int64_t wall_ms)
{
    char text[RFC3339_SIZE];

    rfc3339_format(wall_ms, text);
    json_string_n(w, key, text, RFC3339_SIZE - 1);
}

void json_known_time(struct json_writer *w, const char *key, int64_t wall_ms)
{
    if (wall_ms)
        json_time(w, key, wall_ms);
    else
        json_null(w, key);
}

void json_raw(struct json_writer *w, const char *key, const char *json, size_t len)
{
    begin_value(w, key);
    if (len)
        set_end(w->out, mempcpy(room(w->out, len), json, len));
}

void json_bytes(struct json_writer *w, const char *key, const char *encoding_key, const char *bytes,
                size_t len)
{
    if (utf8_valid(bytes, len, NULL))
        json_string_n(w, key, bytes, len);
    else
        json_base64(w, key, encoding_key, bytes, len);
}

void json_base64(struct json_writer *w, const char *key, const char *encoding_key,
                 const char *bytes, size_t len)
{
    begin_value(w, key);
    strbuf_addc(w->out, '"');
    base64_encode(w->out, bytes, len);
    strbuf_addc(w->out, '"');
    if (encoding_key)
        json_string(w, encoding_key, "base64");
}

/* Adds a number with few decimals, as most are. Both n and the power of ten are exact, so their
 * quotient is what a reader of the text gets. */
static bool add_short_number(struct strbuf *out, double v, bool is_float)
{
    static const int64_t powers[] = {1, 10, 100, 1000, 10000, 100000, 1000000};
    double size = fabs(v), shown;
    char text[JSON_DECIMAL_SIZE];
    int places = -1;
    int64_t n;

    if (!(size < 1e9) || (size > 0 && size < 1e-4))
        return false;
    do {
        if (++places == sizeof(powers) / sizeof(powers[0]))
            return false;
        n = llround(size * (double)powers[places]);
        shown = (double)n / (double)powers[places];
    } while (is_float ? (float)shown != (float)size : shown != size);
    strbuf_adds(out, signbit(v) ? "-" : "");
    strbuf_adds(out, json_decimal(n, places, text));
    return true;
}

void json_add_real(struct strbuf *out, double number, bool is_float)
{
    if (!add_short_number(out, number, is_float))
        strbuf_add_number(out, number, is_float);
}
