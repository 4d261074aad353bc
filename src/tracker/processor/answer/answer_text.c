#include "tracker/processor/answer/answer_text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/utf8.h"
#include "tracker/processor/answer/html_entity.h"

#define ENTITY_MAX 10 /* bytes after the & */

const char *answer_text_begin(const char *text)
{
    text += utf8_mark_len(text, strnlen(text, 3));
    return text + strspn(text, " \t\r\n");
}

bool answer_text_is_page(const char *text)
{
    text += strspn(text, "\xef\xbb\xbf \t\r\n"); /* each file of a PHP script may add a mark */
    return strncasecmp(text, "<!doctype html", 14) == 0 || strncasecmp(text, "<html", 5) == 0;
}

static bool is_space(char c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static void add_words(struct strbuf *line, const char *text, size_t len, bool is_after_gap)
{
    char *out;
    size_t to = line->len;

    strbuf_reserve(line, len + 1);
    out = line->data;
    for (size_t at = 0; at < len; at++) {
        if (is_space(text[at])) {
            is_after_gap = true;
            continue;
        }
        if (is_after_gap && to > 0)
            out[to++] = ' ';
        is_after_gap = false;
        out[to++] = text[at];
    }
    out[to] = '\0';
    line->len = to;
}

/* Returns what follows a tag. The code in a style or a script counts as a part of its tag. */
static const char *skip_tag(const char *tag, const char *end)
{
    bool is_code = false;

    for (const char *at = tag; at < end; at++) {
        if (*at == '<' && (!is_code || at[1] == '/'))
            is_code = strncasecmp(at, "<style", 6) == 0 || strncasecmp(at, "<script", 7) == 0;
        if (*at == '>' && !is_code)
            return at + 1;
    }
    return end;
}

void answer_text_add_line(struct strbuf *line, const char *text, size_t len, bool without_tags)
{
    const char *at = text, *end = text + len, *tag;

    while (without_tags && (tag = memchr(at, '<', (size_t)(end - at)))) {
        add_words(line, at, (size_t)(tag - at), at > text);
        at = skip_tag(tag, end);
    }
    add_words(line, at, (size_t)(end - at), at > text);
}

void answer_text_add_masked(struct strbuf *out, const char *text, const struct strbuf *marks,
                            const char *mask)
{
    const char *marked;
    size_t at = 0;

    while ((marked = memchr(marks->data + at, 1, marks->len - at))) {
        size_t from = (size_t)(marked - marks->data);

        strbuf_add(out, text + at, from - at);
        strbuf_adds(out, mask);
        at = from + strlen(marked); /* a run ends at the next 0, as a string does */
    }
    strbuf_add(out, text + at, marks->len - at);
}

/* ---- escapes. Each reader returns the length of the escape at `text`, or 0. ---- */

static bool read_hex(const char *text, size_t digits, uint32_t *code)
{
    char copy[5] = "";

    for (size_t i = 0; i < digits; i++) {
        if (!isxdigit((unsigned char)text[i]))
            return false;
        copy[i] = text[i];
    }
    *code = (uint32_t)strtoul(copy, NULL, 16);
    return true;
}

static size_t read_json_escape(const char *text, uint32_t *code)
{
    uint32_t low;

    if (text[1] && strchr("\"'\\/nrt", text[1])) {
        *code = isalpha((unsigned char)text[1]) ? ' ' : (uint32_t)text[1];
        return 2;
    }
    if (text[1] != 'u' || !read_hex(text + 2, 4, code))
        return 0;
    if ((*code & 0xfc00) != 0xd800 || strncmp(text + 6, "\\u", 2) != 0 ||
        !read_hex(text + 8, 4, &low))
        return 6;
    *code = 0x10000 + ((*code & 0x3ff) << 10) + (low & 0x3ff);
    return 12;
}

static size_t read_entity(const char *text, uint32_t *code)
{
    const char *name = text + 1;
    const char *end = memchr(name, ';', strnlen(name, ENTITY_MAX));
    size_t len = end ? (size_t)(end - name) : 0;

    if (len == 0)
        return 0;
    if (name[0] != '#')
        *code = html_entity_find(name, len);
    else if (tolower((unsigned char)name[1]) == 'x')
        *code = (uint32_t)strtoul(name + 2, NULL, 16);
    else
        *code = (uint32_t)strtoul(name + 1, NULL, 10);
    return len + 2;
}

static bool is_character(uint32_t code)
{
    return code > 0 && code <= 0x10ffff && (code & ~0x7ffU) != 0xd800;
}

/* Decodes the first escape or byte of the text into `out`. Returns the number of bytes read. */
static size_t read_piece(const char *text, unsigned kinds, char out[4], size_t *out_len)
{
    uint32_t code = 0;
    size_t len = 0;

    if (*text == '&' && (kinds & ESCAPES_OF_HTML))
        len = read_entity(text, &code);
    if (*text == '\\' && (kinds & ESCAPES_OF_JSON))
        len = read_json_escape(text, &code);
    if (*text == '%' && (kinds & ESCAPES_OF_URL) && read_hex(text + 1, 2, &code))
        len = 3;
    *out_len = 1;
    if (len == 0 || !is_character(code)) {
        *out = *text;
        return 1;
    }
    if (*text == '%') /* a byte of a character */
        *out = (char)code;
    else
        *out_len = utf8_encode(code, out);
    return len;
}

/* No character is longer than its escape, so the text is changed in place. */
void answer_text_unescape_with(struct strbuf *text, unsigned kinds, size_t *places)
{
    size_t to = 0;

    for (size_t from = 0; from < text->len;) {
        char bytes[4];
        size_t count;
        size_t len = read_piece(text->data + from, kinds, bytes, &count);
        size_t place = places ? places[from] : 0;

        for (size_t i = 0; i < count; i++, to++) {
            text->data[to] = bytes[i];
            if (places)
                places[to] = place;
        }
        from += len;
    }
    if (places)
        places[to] = places[text->len];
    strbuf_cut(text, to);
}

void answer_text_unescape(struct strbuf *text, unsigned kinds)
{
    answer_text_unescape_with(text, kinds, NULL);
}
