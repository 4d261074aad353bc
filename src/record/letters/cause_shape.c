#include "record/letters/cause_shape.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/list.h"
#include "base/strbuf.h"
#include "base/utf8.h"

/* Long causes are cut, each at another word. So much of their shapes is compared. */
#define SHAPE_SIZE 180

#define REASON_WORDS "error, errors, message, reason, detail, cause"
#define NAMING_WORDS                                                                            \
    REASON_WORDS ", field, property, attribute, parameter, argument, column, table, relation, " \
                 "constraint, key, KeyError, header, class, method, type, status, state, "      \
                 "topic, service, missing, reading"

static const char *const quotes[][2] = {{"'", "'"}, {"\"", "\""}, {"`", "`"}, {"“", "”"},
                                        {"‘", "’"}, {"„", "“"},   {"«", "»"}};

static bool is_letter(char c)
{
    return isalnum((unsigned char)c) || (unsigned char)c >= 0x80;
}

/* True if the last word before `at` is in the list. */
static bool follows(const char *text, const char *at, const char *words)
{
    const char *word, *listed;
    size_t len;

    while (at > text && strchr(" :=\"'[", at[-1]))
        at--;
    for (word = at; word > text && is_letter(word[-1]);)
        word--;
    while (list_next(&words, &listed, &len))
        if (len == (size_t)(at - word) && strncasecmp(word, listed, len) == 0)
            return true;
    return false;
}

/* "card was declined", OUT_OF_STOCK, shipTo, order.total and getZip(), but not "Rio de Janeiro". */
static bool names_fault(const char *from, const char *to)
{
    const char *blank = memrchr(from, ' ', (size_t)(to - from));

    if (blank)
        return islower((unsigned char)blank[1]);
    for (const char *c = from; c < to; c++)
        if (strchr("_.(/", *c) || (isupper((unsigned char)*c) && islower((unsigned char)*from)))
            return true;
    return false;
}

/* The next two functions append what begins at `at`, and return its end; NULL if it is not
 * there. */

static const char *add_quoted(const char *cause, const char *at, struct strbuf *out)
{
    for (size_t i = 0; i < sizeof(quotes) / sizeof(*quotes); i++) {
        const char *open = quotes[i][0], *close = quotes[i][1];
        const char *from, *to;

        if (strncmp(at, open, strlen(open)) != 0 || (at > cause && is_letter(at[-1])))
            continue;
        from = at + strlen(open);
        for (to = strstr(from, close); to && is_letter(to[strlen(close)]);) /* O'Neill */
            to = strstr(to + 1, close);
        if (!to || *from == '{')
            return NULL;
        if (follows(cause, at, NAMING_WORDS) || names_fault(from, to))
            strbuf_addf(out, "%.*s%s", (int)(to - at), at, close);
        else
            strbuf_addf(out, "%s#%s", open, close);
        return to + strlen(close);
    }
    return NULL;
}

/* An object has members, as in {"a": 1} or Order(a=1). One with a reason in it is an answer of
 * another service, and stays. */
static const char *add_object(const char *cause, const char *at, struct strbuf *out)
{
    bool has_members = false, has_reason = false;
    const char *end = at;
    int depth = 0;

    if (*at != '{' && !(strchr("([", *at) && at > cause && is_letter(at[-1])))
        return NULL;
    do {
        bool is_member = *end == '=' || (*end == ':' && *at == '{');

        has_members |= is_member;
        has_reason |=
            is_member && follows(cause, end, REASON_WORDS ", code, errorCode, errorMessage, msg");
        depth += (strchr("{([", *end) != NULL) - (strchr("})]", *end) != NULL);
    } while (*++end && depth > 0);
    if (!has_members)
        return NULL;
    if (has_reason)
        strbuf_add(out, at, (size_t)(end - at));
    else
        strbuf_adds(out, *at == '{' ? "{#}" : *at == '(' ? "(#)" : "[#]");
    return end;
}

void cause_shape(char out[CAUSE_SIZE], const char *cause)
{
    bool is_cut = strlen(cause) + 4 >= CAUSE_SIZE;
    LOCAL_STRBUF shape = {0};

    for (const char *at = cause, *end; *at; at = end) {
        if ((end = add_object(cause, at, &shape)) || (end = add_quoted(cause, at, &shape)))
            continue;
        strbuf_addc(&shape, *at);
        end = at + 1;
    }
    utf8_copy(out,
              is_cut && strncmp(strbuf_text(&shape), cause, SHAPE_SIZE) != 0 ? SHAPE_SIZE
                                                                             : CAUSE_SIZE,
              strbuf_text(&shape));
}
