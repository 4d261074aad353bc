#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/mem.h"
#include "support/test.h"

/* Reads the text as a JSON value. Returns the offset of the error, SIZE_MAX if there is none. */
static size_t error_at(const char *text, size_t len)
{
    struct arena arena = {0};
    struct json_tree tree;
    struct err e = {0};
    const char *at;
    size_t offset = SIZE_MAX;

    if (!json_tree_read(&tree, text, len, JSON_ANY, 1, &arena, &e)) {
        at = strstr(e.text, " at byte ");
        assert_non_null(at);
        assert_int_equal(sscanf(at, " at byte %zu", &offset), 1);
    }
    arena_release(&arena);
    return offset;
}

/* Tests every byte at every position of a string, among bytes that differ from a special one by one
 * bit. */
TEST(the_first_byte_that_is_not_plain_is_found_wherever_it_is)
{
    static const char plain[] = "!#[]~\x60\x5d\x21\x23}";
    char text[42];

    for (size_t i = 0; i < sizeof(text); i++)
        text[i] = plain[i % (sizeof(plain) - 1)];
    text[0] = text[sizeof(text) - 1] = '"';
    for (int c = 0; c < 256; c++) {
        for (size_t at = 1; at < sizeof(text) - 2; at++) {
            bool is_plain = c >= 0x20 && c < 0x80 && c != '"' && c != '\\';
            char saved = text[at];

            text[at] = (char)c; /* a quote ends the string, and the next byte is too much */
            assert_int_equal(error_at(text, sizeof(text)), is_plain ? SIZE_MAX : at + (c == '"'));
            text[at] = saved;
        }
    }
}

TEST(of_several_bytes_that_are_not_plain_the_first_is_found)
{
    static const unsigned char first[] = {0, 1, 0x1f, 0x80, 0xff};
    static const unsigned char second[] = {0, 1, 0x1f, '"', '\\', 0x7f, 0x80, 0xff};
    char text[26];

    for (size_t a = 0; a < sizeof(first); a++) {
        for (size_t b = 0; b < sizeof(second); b++) {
            for (size_t at = 1; at + 2 < sizeof(text); at++) {
                memset(text, 'x', sizeof(text));
                text[0] = text[sizeof(text) - 1] = '"';
                text[at] = (char)first[a];
                text[at + 1] = (char)second[b];
                assert_int_equal(error_at(text, sizeof(text)), at);
            }
        }
    }
}

TEST(escapes_are_those_of_json)
{
    static const struct {
        const char *json;
        const char *text; /* NULL: not a valid escape */
    } cases[] = {
        {"\"\\\"\"", "\""},
        {"\"\\\\x\"", "\\x"},
        {"\"\\/\"", "/"},
        {"\"\\b\\f\\n\\r\\t\"", "\b\f\n\r\t"},
        {"\"\\u0041\"", "A"},
        {"\"\\uaBcD\"", "\xea\xaf\x8d"},
        {"\"\\u0000\"", "\xef\xbf\xbd"},
        {"\"\\ud83d\\ude00\"", "\xf0\x9f\x98\x80"},
        {"\"\\uDBFF\\uDFFF\"", "\xf4\x8f\xbf\xbf"},
        {"\"\\ud83d\"", "\xef\xbf\xbd"},
        {"\"\\ud83d\\u0041\"", "\xef\xbf\xbd"
                               "A"},
        {"\"\\ud83d\\ud83d\"", "\xef\xbf\xbd\xef\xbf\xbd"},
        {"\"\\ude00\\ud83d\"", "\xef\xbf\xbd\xef\xbf\xbd"},
        {"\"\\ud83dxude00\"", "\xef\xbf\xbdxude00"},
        {"\"\\ud83d\\ude0\"", NULL},
        {"\"\\\"", NULL},
        {"\"\\x\"", NULL},
        {"\"\\a\"", NULL},
        {"\"\\U0041\"", NULL},
        {"\"\\u\"", NULL},
        {"\"\\u004\"", NULL},
        {"\"\\u004g\"", NULL},
        {"\"\\u-041\"", NULL},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *json = cases[i].json;
        struct arena arena = {0};
        struct json_tree tree;

        if (json_tree_read(&tree, json, strlen(json), JSON_ANY, 1, &arena, NULL) != !!cases[i].text)
            fail_msg("%s", json);
        if (cases[i].text) {
            assert_int_equal(tree.root->text_len, strlen(cases[i].text));
            assert_memory_equal(tree.root->text, cases[i].text, tree.root->text_len);
        }
        arena_release(&arena);
    }
}

/* Returns the length of the string at `text` with its quotes, or 0 if it is none. */
static size_t string_len(const char *text, size_t len)
{
    for (size_t i = 1; i < len && text[i] != '\t'; i++) {
        if (text[i] == '"')
            return i + 1;
        if (text[i] != '\\')
            continue;
        if (++i == len || !strchr("\"\\n", text[i]))
            break;
    }
    return 0;
}

/* The text has exactly its size, so that a sanitizer notices a byte too many. */
static void expect_same_end(const struct strbuf *made)
{
    char *text = memcpy(mem_alloc(made->len), made->data, made->len);
    struct json_reader r = {.start = text, .end = text + made->len, .rules = JSON_LENIENT};
    struct json_node n;
    const char *end = json_read_child(&r, text, &n, false);

    if ((end ? (size_t)(end - text) : 0) != string_len(text, made->len))
        fail_msg("%s", made->data);
    free(text);
}

/* Sixteen bytes are judged at once, and the last ones of a text one by one. So each sequence of
 * five special bytes is tried at each distance from the first escape, and from the end. */
TEST(escaped_quotes_and_backslashes_are_told_apart_wherever_they_are)
{
    static const char bytes[] = "\"\\n\t\xc3";
    static const char *const ends[] = {"", "\"", "................\\\"..\",\"next\""};
    LOCAL_STRBUF text = {0};

    for (int before = 0; before <= 34; before++) {
        for (int sequence = 0; sequence < 5 * 5 * 5 * 5 * 5; sequence++) {
            strbuf_reset(&text);
            strbuf_addf(&text, "\"\\\"%*s", before, "");
            for (int i = 0, rest = sequence; i < 5; i++, rest /= 5)
                strbuf_addc(&text, bytes[rest % 5]);
            for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++) {
                strbuf_adds(&text, ends[i]);
                expect_same_end(&text);
                strbuf_cut(&text, text.len - strlen(ends[i]));
            }
        }
    }
}
