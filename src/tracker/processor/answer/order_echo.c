#include "tracker/processor/answer/order_echo.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_embedded.h"
#include "base/utf8.h"
#include "tracker/processor/answer/answer_text.h"
#include "tracker/processor/answer/line_search.h"

#define ORDER_MAX_DEPTH 200
#define MASKED_MIN      3  /* characters; a shorter string is too often a word of the answer */
#define BEGINNING_MIN   6  /* bytes; among many orders, some string begins with any shorter word */
#define LOOSE_MIN       10 /* bytes; a shorter string in another case may be the name of a field */

/* ---- the strings of an order ---- */

/* A form has a + for each blank. */
static void replace_pluses(char *text)
{
    while ((text = strchr(text, '+')))
        *text = ' ';
}

static void add_once(struct order_echo *e, const struct strbuf *line)
{
    bool *is_known = hash_table_get(&e->texts, line->data, strlen(line->data), sizeof(bool));
    LOCAL_STRBUF folded = {0};

    if (*is_known)
        return;
    *is_known = true;
    line_search_fold(&folded, line->data);
    *array_add(&e->strings) = (struct echo_string){arena_strdup(&e->arena, line->data),
                                                   arena_strdup(&e->arena, strbuf_text(&folded))};
}

/* An answer is also searched without its escapes, and a string may only seem to have some. */
static void add_spellings(struct order_echo *e, struct strbuf *line)
{
    add_once(e, line);
    for (int round = 0; round < 2 && strpbrk(line->data, "\\&%"); round++) {
        size_t len = line->len;

        answer_text_unescape(line, ESCAPES_OF_ALL);
        if (line->len < len)
            add_once(e, line);
    }
    if (strchr(line->data, '+') && strchr(line->data, ' ')) { /* "+49 30 1234" in a form */
        replace_pluses(line->data);
        add_once(e, line);
    }
}

static void add_string(struct order_echo *e, const char *text, size_t len, struct strbuf *line)
{
    strbuf_reset(line);
    answer_text_add_line(line, text, len, false);
    if (line->len == 0 || (e->is_of_many && strcmp(line->data, e->id) == 0))
        return;
    if (strcmp(line->data, e->status) != 0)
        add_spellings(e, line);
}

/* A command's output is masked line by line, and a dead letter has a ? for each line break. */
static void add_lines(struct order_echo *e, const char *text, size_t len, struct strbuf *line)
{
    LOCAL_STRBUF in_header = {0};

    for (size_t from = 0, i = 0; i <= len; i++) {
        if (i < len && text[i] != '\n')
            continue;
        add_string(e, text + from, i - from, line);
        from = i + 1;
    }
    for (size_t i = 0; i < len; i++)
        strbuf_addc(&in_header, (unsigned char)text[i] < ' ' ? '?' : text[i]);
    add_string(e, strbuf_text(&in_header), in_header.len, line);
}

static void add_strings(struct order_echo *e, const struct json_node *n, struct strbuf *line)
{
    for (const struct json_node *child = n->child; child; child = child->next)
        add_strings(e, child, line);
    if (n->kind != JSON_STRING || n->child)
        return;
    add_string(e, n->text, n->text_len, line);
    if (e->is_of_many && memchr(n->text, '\n', n->text_len))
        add_lines(e, n->text, n->text_len, line);
}

/* Returns false if the text is not JSON. */
static bool add_json(struct order_echo *e, const char *text, size_t len)
{
    LOCAL_STRBUF line = {0};
    struct json_tree tree;

    if (!json_tree_read(&tree, text, len, JSON_ANY, ORDER_MAX_DEPTH, &e->arena, NULL))
        return false;
    json_embedded_open_all(tree.root, &e->arena);
    add_strings(e, tree.root, &line);
    return true;
}

static void add_between(struct order_echo *e, const char *text, char before, const char *after)
{
    LOCAL_STRBUF line = {0};

    while ((text = strchr(text, before))) {
        size_t len = strcspn(++text, after);

        add_string(e, text, len, &line);
        text += len;
    }
}

static void add_form(struct order_echo *e, const char *form)
{
    char *spaced = arena_strdup(&e->arena, form);

    replace_pluses(spaced);
    add_between(e, form, '=', "&");
    add_between(e, spaced, '=', "&");
}

void order_echo_read(struct order_echo *e, const char *order, size_t len)
{
    e->strings.count = 0;
    hash_table_release(&e->texts);
    arena_reset(&e->arena);
    add_json(e, order, len);
}

void order_echo_add_order(struct order_echo *e, const struct order_facts *order)
{
    e->id = order->id ? order->id : "";
    e->status = order->status ? order->status : "";
    e->is_of_many = true;
    if (order->is_json)
        add_json(e, order->body, order->body_len);
    e->id = e->status = "";
}

void order_echo_add_body(struct order_echo *e, const char *body, size_t len)
{
    if (add_json(e, body, len))
        return;
    if (*body == '<')
        add_between(e, body, '>', "<");
    else
        add_form(e, body);
}

void order_echo_release(struct order_echo *e)
{
    free(e->strings.items);
    hash_table_release(&e->texts);
    arena_release(&e->arena);
    *e = (struct order_echo){0};
}

bool order_echo_is(const struct order_echo *e, const char *text, size_t len)
{
    LOCAL_STRBUF line = {0};

    answer_text_add_line(&line, text, len, false);
    return hash_table_find(&e->texts, strbuf_text(&line), strlen(strbuf_text(&line))) != NULL;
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

/* Sets the bytes of `marks` at which the line has the string. Marks let strings overlap. An
 * endpoint may tidy a value before it complains: an IBAN without blanks, a name in capitals. */
static void mark_each(struct line_search *search, const struct echo_string *string,
                      struct strbuf *marks)
{
    bool is_loose = strlen(string->text) >= LOOSE_MIN;
    struct line_span match;

    line_search_find(search, string->folded);
    while (line_search_next(search, &match))
        if (is_loose || line_search_is_exact(search, match, string->text))
            memset(marks->data + match.from, 1, match.to - match.from);
}

static void mark_beginning_at_end(const char *line, const char *string, size_t min_len,
                                  struct strbuf *marks)
{
    for (size_t len = strnlen(string, marks->len); len >= min_len; len--) {
        const char *at = line + marks->len - len;

        if (*at == *string && memcmp(at, string, len) == 0 &&
            !line_search_is_within_word(line, at)) {
            memset(marks->data + marks->len - len, 1, len);
            return;
        }
    }
}

static void mark_all(const struct order_echo *e, enum echo_mask mask, const char *line, bool is_cut,
                     struct strbuf *marks)
{
    struct line_search search = {0};

    line_search_open(&search, line);
    ARRAY_EACH (string, &e->strings) {
        if (!is_masked(e, mask, string->text))
            continue;
        mark_each(&search, string, marks);
        if (is_cut)
            mark_beginning_at_end(line, string->text, e->is_of_many ? BEGINNING_MIN : MASKED_MIN,
                                  marks);
    }
    line_search_release(&search);
}

static void mark_as_form(const struct order_echo *e, enum echo_mask mask, const char *line,
                         bool is_cut, struct strbuf *marks)
{
    LOCAL_STRBUF plain = {0};

    strbuf_adds(&plain, line);
    replace_pluses(plain.data);
    mark_all(e, mask, plain.data, is_cut, marks);
}

void order_echo_mask(const struct order_echo *e, enum echo_mask mask, const char *line, bool is_cut,
                     struct strbuf *out)
{
    LOCAL_STRBUF marks = {0};

    if (!*line)
        return;
    strbuf_adds(&marks, line);
    memset(marks.data, 0, marks.len);
    mark_all(e, mask, line, is_cut, &marks);
    if (strchr(line, '+'))
        mark_as_form(e, mask, line, is_cut, &marks);
    answer_text_add_masked(out, line, &marks, "#");
}
