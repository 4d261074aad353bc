/* A tracker masks a summary before it writes it, so the values are only in the error:
 *
 *   text    sku: currency # is not configured
 *   error   answered 422: {"errors":[{"field":"sku","message":"currency CHF is not configured"}]}
 *
 * The text is laid over each string of the body, or over the body itself if that is no JSON. A
 * summary may begin with a label from another member, so the text is also tried without that. If it
 * fits nowhere, as when the error is cut, or in two ways, each # stays. */

#include "history/summary/culprit.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/json_reader.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "record/actions/action.h"
#include "record/letters/explanation.h"

#define MAYBE_CUT_BYTES 170 /* texts and bodies are cut at several lengths, none below this one */

struct span {
    const char *at, *end;
};

/* The text of a cause, or its end. */
struct pattern {
    struct span text;
    int first_value; /* the number of its first # */
    bool is_cut;
};

static struct span span_of(const char *text)
{
    return (struct span){text, text + strlen(text)};
}

static size_t span_len(struct span s)
{
    return (size_t)(s.end - s.at);
}

/* ---- laying a pattern over a text ---- */

/* Returns the length of what a summary leaves out at this place: a blank, "[3]" or ".3". */
static size_t dropped_len(struct span s)
{
    const char *at = s.at + 1;

    if (*s.at == ' ' || *s.at == '\n' || *s.at == '\r' || *s.at == '\t')
        return 1;
    if (*s.at != '[' && *s.at != '.' && *s.at != '/')
        return 0;
    while (at < s.end && isdigit((unsigned char)*at))
        at++;
    if (at == s.at + 1)
        return 0;
    return (size_t)(at - s.at) + (at < s.end && *at == ']');
}

/* Returns the end of the words if `s` begins with them, and otherwise NULL. */
static const char *skip_words(struct span s, struct span words)
{
    if (span_len(s) >= span_len(words) && memcmp(s.at, words.at, span_len(words)) == 0)
        return s.at + span_len(words);
    for (const char *word = words.at; word < words.end;) {
        size_t dropped;

        if (s.at == s.end)
            return NULL;
        if (*s.at == *word || (*word == ' ' && isspace((unsigned char)*s.at))) {
            s.at++;
            word++;
            continue;
        }
        dropped = word > words.at ? dropped_len(s) : 0;
        if (dropped == 0)
            return NULL;
        s.at += dropped;
    }
    return s.at;
}

/* A closing tag ends the message in a body of XML. */
static bool is_end(struct span rest)
{
    return rest.at == rest.end || (span_len(rest) >= 2 && memcmp(rest.at, "</", 2) == 0);
}

/* Returns the first place of the words in `s`; its `at` is NULL if there is none. */
static struct span find_words(struct span s, struct span words, bool must_end)
{
    bool can_jump = span_len(words) > 0 && *words.at != ' ';

    for (; s.at <= s.end; s.at++) {
        const char *end;

        if (can_jump && !(s.at = memchr(s.at, *words.at, span_len(s))))
            break;
        end = skip_words(s, words);
        if (end && (!must_end || is_end((struct span){end, s.end})))
            return (struct span){s.at, end};
    }
    return (struct span){0};
}

/* Returns the beginning of the text, up to its first #. */
static struct span first_words(struct span text)
{
    const char *sign = memchr(text.at, '#', span_len(text));

    return (struct span){text.at, sign ? sign : text.end};
}

static void keep_value(struct culprit_values *out, int number, struct span value)
{
    if (number >= CULPRIT_VALUES_MAX || span_len(value) >= CULPRIT_VALUE_SIZE)
        return;
    memcpy(out->of[number], value.at, span_len(value));
    out->of[number][span_len(value)] = '\0';
}

static void forget_values(struct culprit_values *values)
{
    for (int i = 0; i < CULPRIT_VALUES_MAX; i++)
        values->of[i][0] = '\0';
}

/* Returns true if the pattern fits. Only then are the values of any use. */
static bool lay_over(const struct pattern *p, struct span s, struct culprit_values *out)
{
    struct span words = first_words(p->text);
    struct span found = find_words(s, words, false);
    bool may_be_cut = p->is_cut || span_len(s) >= MAYBE_CUT_BYTES;

    forget_values(out);
    for (int number = p->first_value; found.at && words.end < p->text.end; number++) {
        const char *value = found.end;
        bool is_last;

        words = first_words((struct span){words.end + 1, p->text.end});
        is_last = words.end == p->text.end;
        if (value == s.end)
            return false;
        if (is_last && span_len(words) == 0 && may_be_cut) /* nothing shows where the value ends */
            break;
        found = find_words((struct span){value + 1, s.end}, words, is_last && !p->is_cut);
        if (found.at)
            keep_value(out, number, (struct span){value, found.at});
    }
    return found.at != NULL;
}

/* Returns true if any value is left. */
static bool keep_shared(struct culprit_values *shared, const struct culprit_values *other)
{
    bool has_any = false;

    for (int i = 0; i < CULPRIT_VALUES_MAX; i++) {
        if (*shared->of[i] && strcmp(shared->of[i], other->of[i]) != 0)
            shared->of[i][0] = '\0';
        has_any |= *shared->of[i] != '\0';
    }
    return has_any;
}

/* ---- the body of an answer ---- */

/* The quote is within a string, whose opening quote ends the search. */
static bool is_escaped(const char *quote)
{
    const char *at = quote;

    while (at[-1] == '\\')
        at--;
    return (quote - at) % 2 == 1;
}

/* Finds the next whole string of JSON that may be cut off, and moves `*rest` past it. */
static bool next_string(const char **rest, struct arena *arena, struct span *out)
{
    const char *open = strchr(*rest, '"');
    const char *close = open ? strchr(open + 1, '"') : NULL;
    bool has_escape;
    struct json_tree tree;

    while (close && is_escaped(close))
        close = strchr(close + 1, '"');
    if (!close)
        return false;
    *rest = close + 1;
    *out = (struct span){open + 1, close};
    has_escape = memchr(out->at, '\\', span_len(*out)) != NULL;
    if (has_escape &&
        json_tree_read(&tree, open, (size_t)(*rest - open), JSON_STRICT, 1, arena, NULL))
        *out = (struct span){tree.root->text, tree.root->text + tree.root->text_len};
    return true;
}

static bool lay_over_body(const struct pattern *p, const char *body, struct arena *arena,
                          struct culprit_values *out)
{
    bool may_be_json = *body == '{' || *body == '[' || *body == '"';
    const char *rest = body;
    struct culprit_values other;
    bool fits = false;

    for (struct span string; may_be_json && next_string(&rest, arena, &string);) {
        if (span_len(string) < span_len(p->text)) /* most are, and 100,000 errors have many */
            continue;
        if (!fits)
            fits = lay_over(p, string, out);
        else if (lay_over(p, string, &other))
            keep_shared(out, &other);
    }
    return fits || (*body != '{' && lay_over(p, span_of(body), out));
}

/* Without a word of its own, a pattern would fit any string. */
static bool has_word(struct span text)
{
    for (const char *at = text.at; at < text.end; at++)
        if (isalpha((unsigned char)*at) || (unsigned char)*at >= 0x80)
            return true;
    return false;
}

static bool drop_label(struct pattern *p)
{
    const char *colon = memmem(p->text.at, span_len(p->text), ": ", 2);

    if (!colon)
        return false;
    for (; p->text.at < colon + 2; p->text.at++)
        p->first_value += *p->text.at == '#';
    return has_word(p->text);
}

/* An error begins with "answered 422: " or "answered 200 (header order-result: reject): ". */
static const char *body_of(const char *error)
{
    const char *colon = strchr(error, ':');

    if (colon && memchr(error, '(', (size_t)(colon - error)))
        colon = strchr(colon + 1, ':');
    return colon && colon[1] == ' ' ? colon + 2 : NULL;
}

static bool lay_over_answer(struct pattern p, const char *error, struct arena *arena,
                            struct culprit_values *out)
{
    const char *given_up = action_given_up_cause(error);
    const char *body = body_of(given_up ? given_up : error);

    if (given_up) { /* its summary begins with "given up by hand: answered 500: ", too */
        drop_label(&p);
        drop_label(&p);
    }
    if (!body || !has_word(p.text))
        return false;
    if (lay_over_body(&p, body, arena, out))
        return true;
    return drop_label(&p) && lay_over_body(&p, body, arena, out);
}

/* ---- all failures ---- */

static struct pattern pattern_of(const char *text)
{
    struct pattern p = {.text = span_of(text)};
    size_t mark_len = strlen(CUT_MARK);

    p.is_cut = span_len(p.text) >= MAYBE_CUT_BYTES;
    if (p.is_cut && strcmp(p.text.end - mark_len, CUT_MARK) == 0)
        p.text.end -= mark_len;
    return p;
}

static bool find_values(struct culprit *c, struct culprit_sample sample, struct culprit_values *out)
{
    const struct pattern p = pattern_of(c->text);

    if (!strchr(c->text, '#'))
        return false;
    if (sample.is_answer)
        return lay_over_answer(p, sample.quote, &c->arena, out);
    return lay_over(&p, span_of(sample.quote), out);
}

bool culprit_add(struct culprit *c, struct culprit_sample sample)
{
    struct culprit_values own;

    if (c->last_quote && strcmp(c->last_quote, sample.quote) == 0)
        return true;
    if (!find_values(c, sample, &own))
        forget_values(&own);
    if (!c->last_quote)
        for (int i = 0; i < CULPRIT_VALUES_MAX; i++)
            memcpy(c->shared.of[i], own.of[i], strlen(own.of[i]) + 1);
    c->last_quote = sample.quote;
    arena_reset(&c->arena);
    return keep_shared(&c->shared, &own);
}

void culprit_add_customer(struct culprit *c, const char *customer)
{
    char *own;

    if (!customer || !*customer || !culprit_needs_customers(c))
        return;
    own = c->customers[c->customer_count];
    utf8_copy(own, ORDER_ID_SIZE, customer);
    for (int i = 0; i < c->customer_count; i++)
        if (strcasecmp(c->customers[i], own) == 0)
            return;
    c->customer_count++;
}

static void add_filled(const char *text, const struct culprit_values *values, struct strbuf *out)
{
    int number = 0;

    for (const char *at = text; *at; at++) {
        if (*at == '#' && number < CULPRIT_VALUES_MAX && *values->of[number])
            printable_adds(out, values->of[number]);
        else
            strbuf_addc(out, *at);
        number += *at == '#';
    }
}

const char *culprit_finish(struct culprit *c, struct arena *arena)
{
    LOCAL_STRBUF title = {0};

    arena_release(&c->arena);
    if (culprit_needs_customers(c))
        return NULL;
    add_filled(c->text, &c->shared, &title);
    return strcmp(strbuf_text(&title), c->text) == 0 ? NULL : arena_strdup(arena, title.data);
}

/* ---- one failure ---- */

void culprit_unmask(const char *summary, const char *error, struct strbuf *out)
{
    struct culprit c = {.text = summary};

    if (error && strcmp(error, summary) != 0)
        culprit_add(&c, (struct culprit_sample){.quote = error, .is_answer = true});
    add_filled(summary, &c.shared, out);
    arena_release(&c.arena);
}

void culprit_add_example(const char *summary, const char *error, struct strbuf *out)
{
    LOCAL_STRBUF filled = {0};

    culprit_unmask(summary, error, &filled);
    if (error && strchr(strbuf_text(&filled), '#') && !strstr(error, filled.data))
        explanation_add_once(out, error);
    else
        strbuf_adds(out, strbuf_text(&filled));
}

void culprit_add_other_example(const char *title, const char *summary, const char *error,
                               struct strbuf *out)
{
    LOCAL_STRBUF example = {0};

    culprit_add_example(summary, error, &example);
    if (strcmp(strbuf_text(&example), title) != 0)
        strbuf_addf(out, ": %s", strbuf_text(&example));
}

void culprit_explain(const char *title, const char *lead, const char *summary, const char *error,
                     struct strbuf *out)
{
    LOCAL_STRBUF example = {0};

    if (!strchr(title, '#'))
        return;
    culprit_add_example(summary, error, &example);
    if (strcmp(strbuf_text(&example), title) == 0)
        return;
    strbuf_adds(out, lead);
    printable_add(out, strbuf_text(&example), strcspn(strbuf_text(&example), "\r\n"), SIZE_MAX);
}
