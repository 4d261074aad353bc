#include "tracker/processor/order_echo.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_embedded.h"
#include "base/utf8.h"
#include "tracker/processor/answer_text.h"

#define ORDER_MAX_DEPTH 200
#define MASKED_MIN      3  /* characters; a shorter string is too often a word of the answer */
#define LOOSE_MIN       10 /* bytes; a shorter string in another case may be the name of a field */

/* ---- the strings of an order ---- */

/* An answer is also searched without its escapes, and a string may only seem to have some. */
static void add_spellings(struct order_echo *e, struct strbuf *line)
{
    *array_add(&e->strings) = arena_strdup(&e->arena, line->data);
    for (int round = 0; round < 2 && strpbrk(line->data, "\\&%"); round++) {
        size_t len = line->len;

        answer_text_unescape(line, ESCAPES_OF_ALL);
        if (line->len < len)
            *array_add(&e->strings) = arena_strdup(&e->arena, line->data);
    }
}

static void add_strings(struct order_echo *e, const struct json_node *n, struct strbuf *line)
{
    for (const struct json_node *child = n->child; child; child = child->next)
        add_strings(e, child, line);
    if (n->kind != JSON_STRING || n->child)
        return;
    strbuf_reset(line);
    answer_text_add_line(line, n->text, n->text_len, false);
    if (line->len > 0 && strcmp(line->data, e->status) != 0)
        add_spellings(e, line);
}

void order_echo_read(struct order_echo *e, const char *order, size_t len)
{
    LOCAL_STRBUF line = {0};
    struct json_tree tree;

    e->strings.count = 0;
    arena_reset(&e->arena);
    if (!json_tree_read(&tree, order, len, JSON_ANY, ORDER_MAX_DEPTH, &e->arena, NULL))
        return;
    json_embedded_open_all(tree.root, &e->arena);
    add_strings(e, tree.root, &line);
}

void order_echo_release(struct order_echo *e)
{
    free(e->strings.items);
    arena_release(&e->arena);
    *e = (struct order_echo){0};
}

bool order_echo_is(const struct order_echo *e, const char *text, size_t len)
{
    LOCAL_STRBUF line = {0};

    answer_text_add_line(&line, text, len, false);
    ARRAY_EACH (string, &e->strings) {
        if (strcmp(*string, strbuf_text(&line)) == 0)
            return true;
    }
    return false;
}

/* ---- masking ---- */

static bool is_masked(const struct order_echo *e, enum echo_mask mask, const char *string)
{
    if (string[utf8_prefix_len(string, MASKED_MIN - 1)] == '\0')
        return false;
    if (mask == MASK_FOR_ANYONE)
        return strcmp(string, e->id) != 0;
    return !strpbrk(string, "0123456789") || strpbrk(string, " @()[]{}<>\"'`=;");
}

/* Only ASCII counts, because other scripts may have no spaces between their words. */
static bool is_within_word(const char *line, const char *at)
{
    return at > line && isalnum((unsigned char)at[-1]) && isalnum((unsigned char)at[0]);
}

/* Sets the bytes of `marks` at which the line has the string. Marks let strings overlap. */
static void mark_each(const char *line, const char *string, struct strbuf *marks)
{
    size_t len = strlen(string);

    for (const char *at = line; (at = strstr(at, string)); at++)
        if (!is_within_word(line, at) && !is_within_word(line, at + len))
            memset(marks->data + (at - line), 1, len);
}

static uint32_t next_lower(const char **text)
{
    uint32_t code = (unsigned char)**text;
    size_t len = code < 0x80 ? 1 : utf8_decode(*text, strnlen(*text, 4), &code);

    *text += len ? len : 1;
    return code < 0x80 ? (uint32_t)tolower((int)code) : utf8_lower(code);
}

/* Returns the end of the string if the text begins with it, apart from case and blanks; or NULL. */
static const char *skip_loosely(const char *text, const char *string)
{
    while (*string) {
        if (*string == ' ')
            string++;
        else if (*text == ' ')
            text++;
        else if (!*text || next_lower(&text) != next_lower(&string))
            return NULL;
    }
    return text;
}

/* An endpoint may tidy a value before it complains: an IBAN without blanks, a name in capitals. */
static void mark_each_loosely(const char *line, const char *string, struct strbuf *marks)
{
    unsigned char first = (unsigned char)*string;
    /* The first byte of a Greek or Cyrillic letter may differ by one between its cases. */
    int other = first < 0x80 ? first ^ 0x20 : first ^ 1;
    const char firsts[] = {(char)first, (char)other, '\0'};

    for (const char *at = line; (at = strpbrk(at, firsts)); at++) {
        const char *end = is_within_word(line, at) ? NULL : skip_loosely(at, string);

        if (end && !is_within_word(line, end))
            memset(marks->data + (at - line), 1, (size_t)(end - at));
    }
}

static void mark_beginning_at_end(const char *line, const char *string, struct strbuf *marks)
{
    for (size_t len = strnlen(string, marks->len); len >= MASKED_MIN; len--) {
        const char *at = line + marks->len - len;

        if (*at == *string && memcmp(at, string, len) == 0 && !is_within_word(line, at)) {
            memset(marks->data + marks->len - len, 1, len);
            return;
        }
    }
}

void order_echo_mask(const struct order_echo *e, enum echo_mask mask, const char *line, bool is_cut,
                     struct strbuf *out)
{
    LOCAL_STRBUF marks = {0};

    if (!*line)
        return;
    strbuf_adds(&marks, line);
    memset(marks.data, 0, marks.len);
    ARRAY_EACH (string, &e->strings) {
        if (!is_masked(e, mask, *string))
            continue;
        if (strlen(*string) >= LOOSE_MIN)
            mark_each_loosely(line, *string, &marks);
        else
            mark_each(line, *string, &marks);
        if (is_cut)
            mark_beginning_at_end(line, *string, &marks);
    }
    answer_text_add_masked(out, line, &marks, "#");
}
