#include "tracker/preflight/body_sample.h"

#include <ctype.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/json_writer.h"
#include "tracker/processor/answer/order_echo.h"

struct sample {
    const char *filter;
    struct order_echo echo;
    struct strbuf *out;
};

static struct sample begin_sample(struct strbuf *out, struct body_source source)
{
    const struct order_facts *o = source.order;
    struct sample s = {.filter = source.filter,
                       .echo.id = o->id ? o->id : "",
                       .echo.status = o->status ? o->status : "",
                       .out = out};

    order_echo_read(&s.echo, o->body, o->body_len);
    return s;
}

/* ---- texts ---- */

/* An e-mail address is one word, and so is the encoded value of a form. */
static bool is_in_word(char c)
{
    return isalnum((unsigned char)c) || !isascii((unsigned char)c) || (c && strchr("%_-.@+", c));
}

static bool has_word(const char *text, const char *word, size_t len)
{
    for (const char *at = text; (at = memmem(at, strlen(at), word, len)); at++) {
        bool begins_word = at == text || !is_in_word(at[-1]);

        if (begins_word && !is_in_word(at[len]))
            return true;
    }
    return false;
}

static bool is_shown(const struct sample *s, const char *word, size_t len)
{
    const char *const known[] = {s->echo.id, s->echo.status, s->filter, "null"};

    for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++)
        if (has_word(known[i], word, len))
            return true;
    return false;
}

static void add_words(const struct sample *s, const char *text, size_t len, struct strbuf *out)
{
    const char *end = text + len;

    while (text < end && out->len <= BODY_SAMPLE_MAX) {
        const char *word = text;

        while (text < end && is_in_word(*text))
            text++;
        if (text == word)
            strbuf_addc(out, *text++);
        else if (is_shown(s, word, (size_t)(text - word)))
            strbuf_add(out, word, (size_t)(text - word));
        else
            strbuf_addc(out, '#');
    }
}

/* ---- JSON ---- */

static void add_quoted(const char *text, size_t len, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_string_n(&w, NULL, text, len);
}

static void add_string(const struct sample *s, const char *text, size_t len)
{
    LOCAL_STRBUF words = {0};
    bool has_shown_word = false;

    add_words(s, text, len, &words);
    for (size_t i = 0; i < words.len; i++)
        has_shown_word |= is_in_word(words.data[i]);
    if (has_shown_word || len == 0)
        add_quoted(strbuf_text(&words), words.len, s->out);
    else
        strbuf_adds(s->out, "\"#\"");
}

/* A filter can make a name of a value, as in {(.email): .total}. */
static void add_name(const struct sample *s, const struct json_node *n)
{
    if (order_echo_is(&s->echo, n->name, n->name_len))
        add_string(s, n->name, n->name_len);
    else
        add_quoted(n->name, n->name_len, s->out);
    strbuf_addc(s->out, ':');
}

static void add_node(const struct sample *s, const struct json_node *n)
{
    if (n->name)
        add_name(s, n);
    if (n->kind == JSON_STRING) {
        add_string(s, n->text, n->text_len);
        return;
    }
    if (n->kind != JSON_ARRAY && n->kind != JSON_OBJECT) {
        strbuf_add(s->out, n->text, n->text_len);
        return;
    }
    strbuf_addc(s->out, n->kind == JSON_ARRAY ? '[' : '{');
    for (const struct json_node *c = n->child; c && s->out->len <= BODY_SAMPLE_MAX; c = c->next) {
        add_node(s, c);
        strbuf_adds(s->out, c->next ? "," : "");
    }
    strbuf_addc(s->out, n->kind == JSON_ARRAY ? ']' : '}');
}

void body_sample_add(struct strbuf *out, const struct strbuf *body, struct body_source source)
{
    struct sample s = begin_sample(out, source);
    struct arena arena = {0};
    struct json_tree tree;

    if (json_tree_read(&tree, body->data, body->len, JSON_ANY, BODY_MAX_DEPTH, &arena, NULL))
        add_node(&s, tree.root);
    else
        add_words(&s, body->data, body->len, out);
    arena_release(&arena);
    order_echo_release(&s.echo);
}

/* The filter's own error("...") may have a value without quotes. */
void body_sample_add_error(struct strbuf *out, const char *error, struct body_source source)
{
    struct sample s = begin_sample(out, source);
    size_t len = strcspn(error, "(\"'{[");
    LOCAL_STRBUF head = {0};

    strbuf_add(&head, error, len);
    order_echo_mask(&s.echo, MASK_FOR_ANYONE, strbuf_text(&head), true, out);
    strbuf_adds(out, error[len] ? "#" : "");
    order_echo_release(&s.echo);
}
