#include "tracker/processor/answer/failure_words.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/list.h"
#include "base/scan.h"
#include "tracker/processor/answer/answer_text.h"

#define MAX_DEPTH 200

/* ---- the words ---- */

static bool is_word(const struct scan_value *v, const char *word)
{
    return v->kind == JSON_STRING && v->len == strlen(word) &&
           strncasecmp(v->text, word, v->len) == 0;
}

/* Like scan_next, but a text that is cut off also gives the beginning of its last value. An error
 * with a stack trace may be longer than processor.max_answer_bytes. */
static bool next_member(struct scan *s, struct scan_value *name, struct scan_value *value)
{
    struct json_reader reader = s->reader;
    struct json_node key = {0};
    const char *p = s->p;
    int rc = p ? scan_next(s, name, value) : 0;

    if (rc >= 0 || s->reader.failed_at != reader.end)
        return rc == 1;
    s->p = NULL;
    p += strspn(p, ", \t\r\n");
    if (s->close == '}' && !(p = json_read_child(&reader, p, &key, false)))
        return false;
    p += strspn(p, ": \t\r\n");
    *name = (struct scan_value){key.kind, key.text, key.text_len};
    *value = (struct scan_value){*p == '{' ? JSON_OBJECT : JSON_ARRAY, p, strlen(p)};
    if (*p == '"')
        *value = (struct scan_value){JSON_STRING, p + 1, strlen(p + 1)};
    return *p && strchr("{[\"", *p);
}

/* True for 0 and 0.0, and for strings such as "0" and "0000". */
static bool is_zero(const struct scan_value *v)
{
    double number;

    if (v->kind == JSON_STRING)
        return v->len > 0 && strspn(v->text, "0") == v->len;
    return scan_number(v, &number) == 0 && number == 0;
}

/* False for null, false, "", 0 and "0", and for a list or an object that has only those. */
static bool has_content(const struct scan_value *v)
{
    struct scan s;
    struct scan_value name, member;

    if (v->kind != JSON_ARRAY && v->kind != JSON_OBJECT)
        return v->kind > JSON_FALSE && strspn(v->text, " ") < v->len && !is_zero(v);
    scan_begin(&s, v->text, v->len);
    while (next_member(&s, &name, &member))
        if (has_content(&member))
            return true;
    return false;
}

/* ---- the error code ---- */

/* Compares in any letter case and without _ and -, so that Error_Code is errorcode. */
static bool has_name(const struct scan_value *name, const char *names)
{
    char letters[16];
    size_t len = 0;

    for (size_t i = 0; i < name->len; i++) {
        if (name->text[i] == '_' || name->text[i] == '-')
            continue;
        if (len == sizeof(letters) - 1)
            return false;
        letters[len++] = (char)tolower((unsigned char)name->text[i]);
    }
    letters[len] = '\0';
    return list_has(names, letters);
}

enum code { CODE_ABSENT, CODE_ZERO, CODE_OTHER };

/* Of several members with these names, each must be 0. */
static enum code find_code(const char *body, const char *names)
{
    enum code code = CODE_ABSENT;
    struct scan s;
    struct scan_value name, value;

    if (scan_begin(&s, body, strlen(body)) < 0)
        return CODE_ABSENT;
    while (scan_next(&s, &name, &value) == 1) {
        if (!has_name(&name, names) || value.kind == JSON_NULL)
            continue;
        if (!is_zero(&value))
            return CODE_OTHER;
        code = CODE_ZERO;
    }
    return code;
}

/* The vaguer names count only if there is no other. Beside an errorCode, `code` is often the HTTP
 * status. */
static bool has_error_code_zero(const char *body)
{
    enum code code = find_code(body, "errorcode, errcode, errorno, errno, errornumber");

    if (code == CODE_ABSENT)
        code = find_code(body, "code, error");
    return code == CODE_ZERO;
}

/* ---- a member ---- */

static bool denies_success(const struct scan_value *name, const struct scan_value *v)
{
    return (is_word(name, "success") || is_word(name, "ok")) && v->kind == JSON_FALSE;
}

/* Shopify also has names such as orderCancelUserErrors. */
static bool is_user_error(const struct scan_value *name, const struct scan_value *v)
{
    size_t len = strlen("userErrors");

    if (name->len < len || strncasecmp(name->text + name->len - len, "userErrors", len) != 0)
        return false;
    return has_content(v);
}

typedef bool member_test(const struct scan_value *name, const struct scan_value *v);

static bool has_member(const struct scan_value *object, member_test *test)
{
    struct scan s;
    struct scan_value name, value;

    if (object->kind != JSON_OBJECT)
        return false;
    scan_begin(&s, object->text, object->len);
    while (next_member(&s, &name, &value))
        if (test(&name, &value))
            return true;
    return false;
}

/* GraphQL has the result of each mutation under its name. */
static bool is_failed_mutation(const struct scan_value *, const struct scan_value *v)
{
    return has_member(v, is_user_error);
}

static bool tells_failure(const struct scan_value *name, const struct scan_value *v,
                          const char *body)
{
    if (is_word(name, "status") || is_word(name, "result"))
        return is_word(v, "error") || is_word(v, "fail") || is_word(v, "failed");
    /* AWS Lambda has it only in a failure. Other APIs have it in each answer, with a code. */
    if (is_word(name, "errorMessage"))
        return v->kind == JSON_STRING && has_content(v) && !has_error_code_zero(body);
    if (is_word(name, "error") || is_word(name, "errors"))
        return has_content(v);
    if (is_word(name, "data"))
        return has_member(v, is_failed_mutation);
    return denies_success(name, v);
}

static enum body_word word_of_member(const struct scan_value *name, const struct scan_value *v,
                                     const char *body)
{
    if (is_word(name, "result") && is_word(v, "retry"))
        return WORD_RETRY;
    if (is_word(name, "result") && is_word(v, "reject"))
        return WORD_REJECT;
    return tells_failure(name, v, body) ? WORD_FAILED : WORD_NONE;
}

/* ---- what comes from the order ---- */

static bool is_same_text(const char *a, size_t a_len, const char *b, size_t b_len)
{
    return a_len == b_len && (a_len == 0 || strncasecmp(a, b, a_len) == 0);
}

static bool is_same_member(const struct json_node *a, const struct json_node *b)
{
    if (a->kind != b->kind || !is_same_text(a->name, a->name_len, b->name, b->name_len))
        return false;
    if (a->kind != JSON_ARRAY && a->kind != JSON_OBJECT)
        return is_same_text(a->text, a->text_len, b->text, b->text_len);
    for (a = a->child, b = b->child; a && b; a = a->next, b = b->next)
        if (!is_same_member(a, b))
            return false;
    return !a && !b;
}

/* The text of a string is without its quotes. */
static bool read_value(const struct scan_value *v, struct json_tree *tree, struct arena *arena)
{
    size_t quote = v->kind == JSON_STRING;

    if (quote && v->text[v->len] != '"') /* it is cut off */
        return false;
    return json_tree_read(tree, v->text - quote, v->len + 2 * quote, JSON_ANY, MAX_DEPTH, arena,
                          NULL);
}

/* Only the top level counts. A paid order may well have a failed payment in its list. */
static bool is_echo(const struct scan_value *name, const struct scan_value *v, const char *order,
                    size_t order_len)
{
    struct arena arena = {.block_bytes = 4096};
    struct json_tree value, sent;
    bool is_so = false;

    if (order && read_value(v, &value, &arena) &&
        json_tree_read(&sent, order, order_len, JSON_ANY, MAX_DEPTH, &arena, NULL)) {
        struct json_node member = *value.root;

        member.name = name->text;
        member.name_len = name->len;
        for (const struct json_node *own = sent.root->child; own && !is_so; own = own->next)
            is_so = is_same_member(own, &member);
    }
    arena_release(&arena);
    return is_so;
}

/* ---- a body ---- */

/* Nearly all answers have no such word, so they are only scanned. */
static enum body_word word_of_object(struct scan *s, const char *order, size_t order_len)
{
    enum body_word found = WORD_NONE;
    struct scan_value name, value;

    while (found <= WORD_FAILED && next_member(s, &name, &value)) {
        enum body_word word = word_of_member(&name, &value, s->reader.start);

        if (word > found && !is_echo(&name, &value, order, order_len))
            found = word;
    }
    return found;
}

/* Salesforce answers with a result for each record, and n8n with the order in a list. */
static bool has_failed_item(struct scan *list, const char *order, size_t order_len)
{
    struct scan item;
    struct scan_value name, value;

    while (next_member(list, &name, &value)) {
        if (value.kind != JSON_OBJECT)
            continue;
        scan_begin(&item, value.text, value.len);
        while (next_member(&item, &name, &value))
            if (denies_success(&name, &value) && !is_echo(&name, &value, order, order_len))
                return true;
    }
    return false;
}

/* True for the tag <Fault> or <soap:Fault xmlns="...">, if the name is "Fault". */
static bool is_tag(const char *tag, const char *name)
{
    const char *end = tag + 1 + strcspn(tag + 1, " \t\r\n/<>");
    size_t len = strlen(name);

    if ((size_t)(end - tag) <= len || strncmp(end - len, name, len) != 0)
        return false;
    return end - len == tag + 1 || *(end - len - 1) == ':';
}

/* SOAP has its fault as the first element of the body. */
static bool is_soap_fault(const char *text)
{
    const char *tag = *text == '<' ? text : NULL;

    while (tag && !is_tag(tag, "Body"))
        tag = strchr(tag + 1, '<');
    tag = tag ? strchr(tag + 1, '<') : NULL;
    return tag && is_tag(tag, "Fault");
}

/* For what follows "error" in a form: as in JSON, "error=0&id=5" and "error=&id=5" have none. */
static bool is_blank_value(const char *rest)
{
    const char *value = rest + strspn(rest, " :=");
    size_t len = strcspn(value, *rest == '=' ? "&,;\"\r\n " : "&,;\"\r\n");
    char word[sizeof("false")];

    if (len == 0 || len >= sizeof(word))
        return len == 0 && *rest == '=';
    snprintf(word, sizeof(word), "%.*s", (int)len, value);
    return list_has("0, false, null", word);
}

/* Some frameworks put each text into quotes. */
static bool begins_with_error(const char *text)
{
    static const char *const words[] = {"error", "fatal", "exception"};

    text += *text == '"';
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
        const char *rest;

        if (strncasecmp(text, words[i], strlen(words[i])) != 0)
            continue;
        rest = text + strlen(words[i]);
        return !isalpha((unsigned char)*rest) && *rest != '_' && !is_blank_value(rest);
    }
    return false;
}

enum body_word failure_words_find(const struct strbuf *body, const char *order, size_t order_len)
{
    const char *text = answer_text_begin(strbuf_text(body));
    struct scan s;

    if (scan_begin(&s, text, strlen(text)) < 0)
        return begins_with_error(text) || is_soap_fault(text) ? WORD_FAILED : WORD_NONE;
    if (*text == '{')
        return word_of_object(&s, order, order_len);
    return has_failed_item(&s, order, order_len) ? WORD_FAILED : WORD_NONE;
}
