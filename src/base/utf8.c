#include "base/utf8.h"

#include <locale.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <wctype.h>

static bool is_continuation(unsigned char c)
{
    return (c & 0xc0) == 0x80;
}

size_t utf8_decode(const char *bytes, size_t len, uint32_t *code)
{
    static const uint32_t first_mask[] = {0, 0x7f, 0x1f, 0x0f, 0x07};
    static const uint32_t smallest[] = {0, 0, 0x80, 0x800, 0x10000};
    const unsigned char *b = (const unsigned char *)bytes;
    size_t n = b[0] < 0x80 ? 1 : b[0] < 0xc0 ? 0 : b[0] < 0xe0 ? 2 : b[0] < 0xf0 ? 3 : 4;
    uint32_t c;

    if (n == 0 || n > len || b[0] >= 0xf8)
        return 0;
    c = b[0] & first_mask[n];
    for (size_t i = 1; i < n; i++) {
        if (!is_continuation(b[i]))
            return 0;
        c = c << 6 | (b[i] & 0x3fu);
    }
    if (c < smallest[n] || c > 0x10ffff || (c >= 0xd800 && c <= 0xdfff))
        return 0;
    *code = c;
    return n;
}

size_t utf8_encode(uint32_t code, char out[4])
{
    static const uint32_t marks[] = {0, 0, 0xc0, 0xe0, 0xf0};
    size_t n = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;

    for (size_t i = n - 1; i > 0; i--, code >>= 6)
        out[i] = (char)(0x80 | (code & 0x3f));
    out[0] = (char)(marks[n] | code);
    return n;
}

/* The locale of the user does not matter: a Turkish one has another i. */
uint32_t utf8_lower(uint32_t code)
{
    static locale_t utf8;

    if (code < 0x80)
        return code >= 'A' && code <= 'Z' ? code + 'a' - 'A' : code;
    if (!utf8)
        utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL);
    return utf8 ? towlower_l(code, utf8) : code;
}

uint32_t utf8_without_accent(uint32_t code)
{
    static const char letters[] = /* from U+00E0 to U+017F */
        "aaaaaaaceeeeiiiidnooooo/ouuuuypyaaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiiiiijjkkk"
        "llllllllllnnnnnnnnnoooooooorrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs";

    return code < 0xe0 || code >= 0x180 ? code : (unsigned char)letters[code - 0xe0];
}

size_t utf8_copy(char *out, size_t cap, const char *text)
{
    size_t len = strnlen(text, cap);

    if (len == cap)
        while (--len > 0 && is_continuation((unsigned char)text[len]))
            ;
    memcpy(out, text, len);
    out[len] = '\0';
    return len;
}

size_t utf8_prefix_len(const char *text, size_t characters)
{
    size_t len = 0;

    for (; text[len] && characters > 0; characters--) {
        len++;
        while ((text[len] & 0xc0) == 0x80)
            len++;
    }
    return len;
}

void utf8_trim(char *text)
{
    size_t len = strlen(text);
    size_t last = len;
    uint32_t code;

    while (last > 0 && len - last < 3 && is_continuation((unsigned char)text[last - 1]))
        last--;
    if (last > 0 && (unsigned char)text[last - 1] >= 0xc0 &&
        utf8_decode(text + last - 1, len - last + 1, &code) == 0)
        text[last - 1] = '\0';
}

/* Most payloads are ASCII, so eight bytes are checked at a time. Returns the index of the first
 * byte from `i` on that is not ASCII, or `len`. */
static size_t skip_ascii(const char *bytes, size_t i, size_t len)
{
    uint64_t word;

    while (len - i >= sizeof(word)) {
        memcpy(&word, bytes + i, sizeof(word));
        if (word & UINT64_C(0x8080808080808080))
            break;
        i += sizeof(word);
    }
    while (i < len && (unsigned char)bytes[i] < 0x80)
        i++;
    return i;
}

bool utf8_is_ascii(const char *bytes, size_t len)
{
    return skip_ascii(bytes, 0, len) == len;
}

bool utf8_valid(const char *bytes, size_t len, size_t *bad_at)
{
    size_t i = 0;
    uint32_t code;

    while ((i = skip_ascii(bytes, i, len)) < len) {
        size_t n = utf8_decode(bytes + i, len - i, &code);

        if (n == 0) {
            if (bad_at)
                *bad_at = i;
            return false;
        }
        i += n;
    }
    return true;
}

void utf8_add_valid(struct strbuf *out, const char *text, size_t len, const char *instead)
{
    size_t valid;

    while (!utf8_valid(text, len, &valid)) {
        strbuf_add(out, text, valid);
        strbuf_adds(out, instead);
        text += valid + 1;
        len -= valid + 1;
    }
    strbuf_add(out, text, len);
}

/* ---- other encodings ---- */

struct encoding {
    const char *mark; /* the byte order mark */
    size_t mark_len;
    const char *zeros; /* without a mark: which bytes of an ASCII character at the start are 0 */
    size_t unit;       /* bytes */
    bool is_big_endian;
};

/* The mark of UTF-16 is the start of that of UTF-32. */
static const struct encoding encodings[] = {
    {"\xff\xfe\0\0", 4, "x000", 4, false}, {"\0\0\xfe\xff", 4, "000x", 4, true},
    {"\xff\xfe", 2, "x0", 2, false},       {"\xfe\xff", 2, "0x", 2, true},
    {"\xef\xbb\xbf", 3, "", 1, false},
};
#define ENCODINGS (sizeof(encodings) / sizeof(encodings[0]))

/* Returns NULL for UTF-8 without a mark. */
static const struct encoding *encoding_of(const char *bytes, size_t len, bool begins_ascii,
                                          size_t *mark_len)
{
    char zeros[5] = "";

    for (size_t i = 0; i < 4 && i < len && begins_ascii; i++)
        zeros[i] = bytes[i] ? 'x' : '0';
    for (const struct encoding *c = encodings; c < encodings + ENCODINGS; c++) {
        bool has_mark = len >= c->mark_len && memcmp(bytes, c->mark, c->mark_len) == 0;

        *mark_len = has_mark ? c->mark_len : 0;
        if (has_mark || (*c->zeros && strncmp(zeros, c->zeros, strlen(c->zeros)) == 0))
            return c;
    }
    return NULL;
}

size_t utf8_mark_len(const char *bytes, size_t len)
{
    return len >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

size_t utf8_unit(const char *bytes, size_t len, bool begins_ascii)
{
    size_t mark_len;
    const struct encoding *c = encoding_of(bytes, len, begins_ascii, &mark_len);

    return c ? c->unit : 1;
}

static uint32_t unit_at(const struct encoding *c, const char *p)
{
    uint32_t code = 0;

    for (size_t i = 0; i < c->unit; i++)
        code |= (uint32_t)(unsigned char)p[i] << 8 * (c->is_big_endian ? c->unit - 1 - i : i);
    return code;
}

static void convert(const struct encoding *c, const char *p, const char *end, struct strbuf *out)
{
    while ((size_t)(end - p) >= c->unit) {
        uint32_t code = unit_at(c, p);
        bool is_half = c->unit == 2 && code >> 10 == 0xd800 >> 10 && end - p >= 4;
        uint32_t next = is_half ? unit_at(c, p + 2) : 0;
        char character[4];

        p += c->unit;
        if (next >> 10 == 0xdc00 >> 10) {
            code = 0x10000 + ((code - 0xd800) << 10) + (next - 0xdc00);
            p += 2;
        }
        if (code > 0x10ffff || code >> 11 == 0xd800 >> 11)
            strbuf_addc(out, '\xff'); /* no character, or half of one */
        else
            strbuf_add(out, character, utf8_encode(code, character));
    }
    if (p < end && *p != '\n') /* a shell may have added that */
        strbuf_addc(out, '\xff');
}

void utf8_from_marked(struct strbuf *text, bool begins_ascii)
{
    struct strbuf old = *text;
    size_t mark_len;
    const struct encoding *c = encoding_of(old.data, old.len, begins_ascii, &mark_len);

    if (!c)
        return;
    *text = (struct strbuf){0};
    if (c->unit > 1)
        convert(c, old.data + mark_len, old.data + old.len, text);
    else
        strbuf_add(text, old.data + mark_len, old.len - mark_len);
    strbuf_release(&old);
}

static void add_from_windows(struct strbuf *out, const char *text, size_t len)
{
    static const uint16_t from_0x80[32] = {
        0x20ac, 0x0081, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
        0x2039, 0x0152, 0x008d, 0x017d, 0x008f, 0x0090, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
        0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0x009d, 0x017e, 0x0178};

    for (size_t i = 0; i < len; i++) {
        uint32_t code = (unsigned char)text[i];
        char character[4];

        if (code >= 0x80 && code < 0xa0)
            code = from_0x80[code - 0x80];
        strbuf_add(out, character, utf8_encode(code, character));
    }
}

void utf8_from_windows(struct strbuf *text)
{
    struct strbuf old = *text;

    if (utf8_valid(strbuf_text(text), text->len, NULL))
        return;
    *text = (struct strbuf){0};
    for (size_t at = 0, len; at < old.len; at += len) {
        const char *end = memchr(old.data + at, '\n', old.len - at);

        len = end ? (size_t)(end - old.data) + 1 - at : old.len - at;
        if (utf8_valid(old.data + at, len, NULL))
            strbuf_add(text, old.data + at, len);
        else
            add_from_windows(text, old.data + at, len);
    }
    strbuf_release(&old);
}

static void add_unit(struct strbuf *out, const struct encoding *c, uint32_t unit)
{
    for (size_t i = 0; i < c->unit; i++)
        strbuf_addc(out, (char)(unit >> 8 * (c->is_big_endian ? c->unit - 1 - i : i)));
}

void utf8_add_marked(struct strbuf *out, const struct strbuf *text, const struct strbuf *file)
{
    size_t mark_len;
    const struct encoding *c = encoding_of(file->data, file->len, true, &mark_len);

    strbuf_add(out, strbuf_text(file), mark_len);
    if (!c || c->unit == 1) {
        strbuf_add(out, strbuf_text(text), text->len);
        return;
    }
    for (size_t at = 0, used; at < text->len; at += used ? used : 1) {
        uint32_t code = 0xfffd;

        used = utf8_decode(text->data + at, text->len - at, &code);
        if (c->unit == 2 && code > 0xffff) {
            add_unit(out, c, 0xd800 + ((code - 0x10000) >> 10));
            code = 0xdc00 + (code & 0x3ff);
        }
        add_unit(out, c, code);
    }
}

/* ---- showing untrusted text ---- */

struct range {
    uint32_t first;
    uint32_t last;
};

/* C0, DEL, C1, soft hyphen, bidi controls, zero-width and joining characters, separators,
 * surrogates, private use, variation selectors, fillers, interlinear annotations, tags and the rest
 * of Unicode's Default_Ignorable_Code_Point; U+FFFE and U+FFFF, which YAML forbids. Sorted. */
static const struct range unsafe[] = {
    {0x0000, 0x001f},   {0x007f, 0x009f},   {0x00ad, 0x00ad},    {0x034f, 0x034f},
    {0x061c, 0x061c},   {0x115f, 0x1160},   {0x17b4, 0x17b5},    {0x180b, 0x180f},
    {0x200b, 0x200f},   {0x2028, 0x202e},   {0x2060, 0x206f},    {0x3164, 0x3164},
    {0xd800, 0xdfff},   {0xe000, 0xf8ff},   {0xfe00, 0xfe0f},    {0xfeff, 0xfeff},
    {0xffa0, 0xffa0},   {0xfff0, 0xfffb},   {0xfffe, 0xffff},    {0x1bca0, 0x1bca3},
    {0x1d173, 0x1d17a}, {0xe0000, 0xe0fff}, {0xf0000, 0x10ffff},
};

bool printable_is(uint32_t code)
{
    if (code >= 0x20 && code < 0x7f)
        return true;
    for (size_t i = 0; i < sizeof(unsafe) / sizeof(unsafe[0]) && code >= unsafe[i].first; i++) {
        if (code <= unsafe[i].last)
            return false;
    }
    return true;
}

bool printable_is_spacing(uint32_t code)
{
    return (code >= '\t' && code <= '\r') || code == 0x85 || code == 0x2028 || code == 0x2029;
}

static size_t add_replacing(struct strbuf *out, const char *text, size_t len, size_t max,
                            bool has_blanks)
{
    size_t copied = 0; /* what is printable is copied in one piece */
    size_t i = 0;
    bool was_blank = false;

    while (i < len) {
        uint32_t code = (unsigned char)text[i];
        size_t n = code < 0x80 ? 1 : utf8_decode(text + i, len - i, &code);
        bool shown = n > 0 && printable_is(code);
        bool is_blank = !shown && has_blanks && n > 0 && printable_is_spacing(code);
        size_t next = i + (n ? n : 1);
        size_t needed = shown ? n : !(is_blank && was_blank);

        if (needed > max)
            break;
        max -= needed;
        if (!shown) {
            strbuf_add(out, text + copied, i - copied);
            strbuf_add(out, is_blank ? " " : "?", needed);
            copied = next;
        }
        was_blank = is_blank;
        i = next;
    }
    if (i > copied)
        strbuf_add(out, text + copied, i - copied);
    return i;
}

size_t printable_add(struct strbuf *out, const char *text, size_t len, size_t max)
{
    return add_replacing(out, text, len, max, true);
}

size_t printable_add_marked(struct strbuf *out, const char *text, size_t len, size_t max)
{
    return add_replacing(out, text, len, max, false);
}

void printable_adds(struct strbuf *out, const char *text)
{
    printable_add(out, text, strlen(text), SIZE_MAX);
}

void printable_add_line(struct strbuf *out, const char *fmt, ...)
{
    char line[1024];
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(line, sizeof(line), fmt, ap);
    va_end(ap);
    printable_adds(out, line);
    strbuf_addc(out, '\n');
}
