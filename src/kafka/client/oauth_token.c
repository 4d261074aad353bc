#include "kafka/client/oauth_token.h"

#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/json_doc.h"
#include "base/mem.h"
#include "base/regex.h"
#include "base/strbuf.h"

#define SECONDS_MAX 1e11 /* about the year 5000: a larger "exp" is not in seconds, and is ignored */

/* Reads the second of a JWT's three parts, if it is one. */
static void take_claims(struct oauth_token *t)
{
    const char *first = strchr(t->value, '.');
    const char *second = first ? strchr(first + 1, '.') : NULL;
    LOCAL_STRBUF text = {0};
    cJSON *claims = NULL;
    const cJSON *exp;
    const char *sub;

    if (second && base64_decode_url(&text, first + 1, (size_t)(second - first - 1)) == 0)
        claims = json_doc_read(strbuf_text(&text), text.len);
    exp = json_doc_get(claims, "exp");
    sub = json_doc_text(claims, "sub");
    if (cJSON_IsNumber(exp) && exp->valuedouble > 0 && exp->valuedouble < SECONDS_MAX)
        t->expires_ms = (int64_t)(exp->valuedouble * 1000);
    t->principal = mem_strdup(sub && *sub ? sub : "unknown");
    cJSON_Delete(claims);
}

int oauth_token_read(struct oauth_token *t, const char *text, size_t len, int64_t now_ms,
                     struct err *e)
{
    static const char form[] =
        "^[[:space:]]*([[:alnum:]._~+/=-]+)([[:space:]]+([0-9]{1,18}))?[[:space:]]*$";
    LOCAL_STRBUF all = {0};
    regmatch_t part[4]; /* all, the token, the rest, the expiry */

    *t = (struct oauth_token){0};
    strbuf_add(&all, text, len);
    if (strlen(all.data) != len || !regex_matches(all.data, form, part, 4))
        return err_set(e, ERR_RUNTIME,
                       "expected a token, and optionally its expiry in milliseconds since 1970");
    t->value = mem_strndup(all.data + part[1].rm_so, (size_t)(part[1].rm_eo - part[1].rm_so));
    take_claims(t);
    if (part[3].rm_so >= 0)
        t->expires_ms = strtoll(all.data + part[3].rm_so, NULL, 10);
    if (t->expires_ms == 0)
        return err_set(e, ERR_RUNTIME,
                       "the token is not a JWT with an exp claim, so its expiry (milliseconds "
                       "since 1970) must follow it");
    return t->expires_ms <= now_ms ? err_set(e, ERR_RUNTIME, "the token has expired") : 0;
}

void oauth_token_release(struct oauth_token *t)
{
    free(t->value);
    free(t->principal);
    *t = (struct oauth_token){0};
}
