#include "tracker/processor/answer/failure_words.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/json_embedded.h"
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

/* False for "", [], {} and 0. */
static bool has_content(const struct scan_value *v)
{
    return v->kind > JSON_FALSE && strspn(v->text, "[{ \r\n\t}]0") < v->len;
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

/* True for 0 and 0.0, and for strings such as "0" and "0000". */
static bool is_zero(const struct scan_value *v)
{
    double number;

    if (v->kind == JSON_STRING)
        return v->len > 0 && strspn(v->text, "0") == v->len;
    return scan_number(v, &number) == 0 && number == 0;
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

static bool tells_failure(const struct scan_value *name, const struct scan_value *v,
                          const char *body)
{
    if (is_word(name, "success") || is_word(name, "ok"))
        return v->kind == JSON_FALSE;
    if (is_word(name, "status"))
        return is_word(v, "error") || is_word(v, "fail") || is_word(v, "failed");
    /* AWS Lambda has it only in a failure. Other APIs have it in each answer, with a code. */
    if (is_word(name, "errorMessage"))
        return v->kind == JSON_STRING && has_content(v) && !has_error_code_zero(body);
    return (is_word(name, "error") || is_word(name, "errors")) && has_content(v);
}

/* ---- what comes from the order ---- */

static bool is_same_text(const char *a, size_t a_len, const char *b, size_t b_len)
{
    return a_len == b_len && (a_len == 0 || strncasecmp(a, b, a_len) == 0);
}

static bool has_string(const struct json_node *n, const struct json_node *string)
{
    for (const struct json_node *child = n->child; child; child = child->next)
        if (has_string(child, string))
            return true;
    return n->kind == JSON_STRING &&
           is_same_text(n->text, n->text_len, string->text, string->text_len);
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

/* A string may come from any place of the order. But most orders have a false somewhere, so other
 * values count only under the same name. */
static bool is_from_order(const struct json_node *member, const struct json_node *order)
{
    if (member->kind == JSON_STRING)
        return has_string(order, member);
    for (const struct json_node *own = order->child; own; own = own->next)
        if (is_same_member(own, member))
            return true;
    return false;
}

/* Compares the member of the body that has this position. */
static bool repeats_order(const char *body, size_t position, const char *order, size_t order_len)
{
    struct arena arena = {.block_bytes = 4096};
    struct json_tree answer, sent;
    bool repeats = false;

    if (json_tree_read(&answer, body, strlen(body), JSON_ANY, MAX_DEPTH, &arena, NULL) &&
        json_tree_read(&sent, order, order_len, JSON_ANY, MAX_DEPTH, &arena, NULL)) {
        const struct json_node *member = answer.root->child;

        while (position-- > 0)
            member = member->next;
        json_embedded_open_all(sent.root, &arena);
        repeats = is_from_order(member, sent.root);
    }
    arena_release(&arena);
    return repeats;
}

/* Nearly all answers have no such word, so they are only scanned. */
bool failure_words_found(const struct strbuf *body, const char *order, size_t order_len)
{
    const char *text = answer_text_begin(strbuf_text(body));
    struct scan s;
    struct scan_value name, value;

    if (scan_begin(&s, text, strlen(text)) < 0)
        return false;
    for (size_t position = 0; scan_next(&s, &name, &value) == 1; position++) {
        if (!tells_failure(&name, &value, text))
            continue;
        if (!order || !repeats_order(text, position, order, order_len))
            return true;
    }
    return false;
}
