#include "tracker/processor/http_secrets.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/base64.h"
#include "base/url.h"
#include "settings/header_list.h"
#include "tracker/processor/answer_text.h"

#define SECRET_MIN_BYTES 6
#define BETWEEN_PARTS    " ,;=\"" /* as in Bearer abc, session=abc; and token="abc" */

/* Returns with how many bytes the text spells `c`: as it is, with the backslash of JSON, or with
 * the code of a URL. Returns 0 if it begins with something else. */
static size_t spelling_len(const char *text, size_t len, char c)
{
    char code[sizeof("%2F")];

    if (*text == c)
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

        if (step == 0)
            return 0;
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

static void mark_decoded(const char *text, struct strbuf *marks, const char *part, size_t len)
{
    LOCAL_STRBUF plain = {0};

    strbuf_add(&plain, part, len);
    answer_text_unescape(&plain, ESCAPES_OF_URL);
    mark(text, marks, strbuf_text(&plain), plain.len);
}

/* The login goes to the endpoint in Base64. */
static void mark_login(const char *text, struct strbuf *marks, const char *url)
{
    const char *host = strstr(url, "//");
    const char *end = host ? memrchr(host, '@', 2 + strcspn(host + 2, "/")) : NULL;
    LOCAL_STRBUF login = {0}, encoded = {0};

    if (!end)
        return;
    strbuf_add(&login, host + 2, (size_t)(end - host - 2));
    strbuf_adds(&login, strchr(strbuf_text(&login), ':') ? "" : ":");
    answer_text_unescape(&login, ESCAPES_OF_URL);
    base64_encode(&encoded, login.data, login.len);
    mark(text, marks, encoded.data, encoded.len);
}

/* A part of the URL is a secret if url_mask hides it. */
static void mark_url(const char *text, struct strbuf *marks, const char *url)
{
    LOCAL_STRBUF shown = {0};

    url_mask(&shown, url);
    mark_login(text, marks, url);
    for (size_t len; *url; url += len + (url[len] != '\0')) {
        len = strcspn(url, ":/@?&=");
        if (!memmem(strbuf_text(&shown), shown.len, url, len))
            mark_decoded(text, marks, url, len);
    }
}

void http_secrets_mask(struct strbuf *out, const char *text, size_t len, const char *headers)
{
    http_secrets_mask_all(out, text, len, &(struct http_secrets){headers, "", ""});
}

void http_secrets_mask_all(struct strbuf *out, const char *text, size_t len,
                           const struct http_secrets *secrets)
{
    const char *headers = secrets->headers;
    LOCAL_LISTED_HEADER h = {0};
    LOCAL_STRBUF marks = {0};

    if (len == 0 || (!*headers && !*secrets->url && !*secrets->token)) {
        strbuf_add(out, text, len);
        return;
    }
    strbuf_add(&marks, text, len);
    memset(marks.data, 0, len);
    while (header_list_next(&headers, &h))
        mark_value(text, &marks, strbuf_text(&h.value));
    mark_url(text, &marks, secrets->url);
    if (*secrets->token)
        mark(text, &marks, secrets->token, strlen(secrets->token));
    answer_text_add_masked(out, text, &marks, SECRET_MASK);
}
