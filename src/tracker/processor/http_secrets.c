#include "tracker/processor/http_secrets.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/url.h"
#include "settings/header_list.h"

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
    for (size_t at = 0; at < marks->len; at++)
        memset(marks->data + at, 1, match_len(text + at, marks->len - at, secret, secret_len));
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

void http_secrets_mask(struct strbuf *out, const char *text, size_t len, const char *headers)
{
    LOCAL_LISTED_HEADER h = {0};
    LOCAL_STRBUF marks = {0};

    if (!*headers || len == 0) {
        strbuf_add(out, text, len);
        return;
    }
    strbuf_add(&marks, text, len);
    memset(marks.data, 0, len);
    while (header_list_next(&headers, &h))
        mark_value(text, &marks, strbuf_text(&h.value));
    for (size_t at = 0; at < len; at++) {
        if (!marks.data[at])
            strbuf_addc(out, text[at]);
        else if (at == 0 || !marks.data[at - 1])
            strbuf_adds(out, SECRET_MASK);
    }
}
