#include "tracker/processor/answer/http_secrets.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/base64.h"
#include "base/mem.h"
#include "base/url.h"
#include "settings/header_list.h"
#include "tracker/processor/answer/answer_text.h"

#define SECRET_MIN_BYTES 6
#define SHORTENED_BYTES  20       /* a shorter beginning may be harmless, as "application/" is */
#define ESCAPED_TIMES    2        /* as JSON in a string of JSON is */
#define BETWEEN_PARTS    " ,;=\"" /* as in Bearer abc, session=abc; and token="abc" */

/* Returns with how many bytes the text spells `c`: as it is, with the backslash of JSON, or with
 * the code of a URL. Returns 0 if it begins with something else. A + and a blank count as the
 * same, because queries and forms write a blank as +. */
static size_t spelling_len(const char *text, size_t len, char c)
{
    char code[sizeof("%2F")];

    if (*text == c || (*text == ' ' && c == '+') || (*text == '+' && c == ' '))
        return 1;
    if (*text == '\\' && len >= 2 && text[1] == c)
        return 2;
    if (*text != '%' || len < 3)
        return 0;
    snprintf(code, sizeof(code), "%%%02X", (unsigned)(unsigned char)c);
    return strncasecmp(text, code, 3) == 0 ? 3 : 0;
}

/* Returns the length of the secret with which the text begins, or 0. Only the beginning of a body
 * is kept, so the text may end within the secret. */
static size_t match_len(const char *text, size_t len, const char *secret, size_t secret_len)
{
    size_t at = 0, matched = 0;

    for (; matched < secret_len && at < len; matched++) {
        size_t step = spelling_len(text + at, len - at, secret[matched]);

        if (step == 0) /* an endpoint may quote only the beginning of a token */
            return matched >= SHORTENED_BYTES ? at : 0;
        at += step;
    }
    return matched >= SECRET_MIN_BYTES ? at : 0;
}

/* Sets the bytes of `marks` at which the text has the secret. Marks let secrets overlap. */
static void mark(const char *text, struct strbuf *marks, const char *secret, size_t secret_len)
{
    for (size_t at = 0; at < marks->len; at++) {
        size_t len = match_len(text + at, marks->len - at, secret, secret_len);

        if (len > 0)
            memset(marks->data + at, 1, len);
    }
}

static void mark_value(const char *text, struct strbuf *marks, const char *value)
{
    const char *part = value + strcspn(value, BETWEEN_PARTS);

    mark(text, marks, value, strlen(value));
    while (*part) {
        size_t len = strcspn(++part, BETWEEN_PARTS);

        mark(text, marks, part, len);
        part += len;
    }
}

struct marking {
    const char *text;
    struct strbuf *marks;
};

static void mark_decoded(void *marking, const char *part, size_t len)
{
    const struct marking *m = marking;
    LOCAL_STRBUF plain = {0};

    strbuf_add(&plain, part, len);
    answer_text_unescape(&plain, ESCAPES_OF_URL);
    mark(m->text, m->marks, strbuf_text(&plain), plain.len);
}

/* The login goes to the endpoint in Base64. */
static void mark_login(const char *text, struct strbuf *marks, const char *url)
{
    const char *host = strstr(url, "//");
    const char *end = host ? memrchr(host, '@', 2 + strcspn(host + 2, "/?")) : NULL;
    LOCAL_STRBUF login = {0}, encoded = {0};

    if (!end)
        return;
    strbuf_add(&login, host + 2, (size_t)(end - host - 2));
    strbuf_adds(&login, strchr(strbuf_text(&login), ':') ? "" : ":");
    answer_text_unescape(&login, ESCAPES_OF_URL);
    base64_encode(&encoded, login.data, login.len);
    mark(text, marks, encoded.data, encoded.len);
}

/* Begins `marks` with a byte for each byte of the text. */
static void mark_all(const struct strbuf *text, const struct http_secrets *secrets,
                     struct strbuf *marks)
{
    const char *headers = secrets->headers;
    LOCAL_LISTED_HEADER h = {0};

    strbuf_add(marks, text->data, text->len);
    memset(marks->data, 0, text->len);
    while (header_list_next(&headers, &h))
        if (!header_list_is_public(strbuf_text(&h.name)))
            mark_value(text->data, marks, strbuf_text(&h.value));
    mark_login(text->data, marks, secrets->url);
    url_each_secret(secrets->url, mark_decoded, &(struct marking){text->data, marks});
    if (*secrets->token)
        mark(text->data, marks, secrets->token, strlen(secrets->token));
}

/* Adds the marks of the secrets that show only when the escapes of the text are replaced. */
static void mark_escaped(struct strbuf *text, const struct http_secrets *secrets,
                         struct strbuf *marks)
{
    size_t *places = mem_alloc_array(text->len + 1, sizeof(*places));

    for (size_t i = 0; i <= text->len; i++)
        places[i] = i;
    for (int round = 0; round < ESCAPED_TIMES; round++) {
        LOCAL_STRBUF found = {0};
        size_t len = text->len;

        answer_text_unescape_with(text, ESCAPES_OF_ALL, places);
        if (text->len == len)
            break;
        mark_all(text, secrets, &found);
        for (size_t i = 0; i < found.len; i++)
            if (found.data[i])
                memset(marks->data + places[i], 1, places[i + 1] - places[i]);
    }
    free(places);
}

void http_secrets_mask(struct strbuf *out, const char *text, size_t len,
                       const struct http_secrets *secrets)
{
    LOCAL_STRBUF copy = {0}, marks = {0};

    if (len == 0 || (!*secrets->headers && !*secrets->url && !*secrets->token)) {
        strbuf_add(out, text, len);
        return;
    }
    strbuf_add(&copy, text, len);
    mark_all(&copy, secrets, &marks);
    mark_escaped(&copy, secrets, &marks);
    answer_text_add_masked(out, text, &marks, SECRET_MASK);
}
