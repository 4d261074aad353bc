#include "tracker/processor/http/oauth_message.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/base64.h"
#include "base/json_doc.h"
#include "base/list.h"
#include "base/regex.h"
#include "base/url.h"
#include "record/stored_words.h"
#include "settings/header_list.h"

#define TOKEN_MAX  65536 /* bytes */
#define LIFE_MAX_S 1e9

/* ---- the settings ---- */

static bool sends_secret_in(const struct processor_settings *s, const char *place)
{
    return strcasecmp(s->oauth_send_secret, place) == 0;
}

static int check_params(const struct processor_settings *s, struct err *e)
{
    LOCAL_LISTED_HEADER pair = {0};

    for (const char *rest = s->oauth_params; header_list_next(&rest, &pair);) {
        const char *name = strbuf_text(&pair.name);

        if (!*name || pair.value.len == 0)
            return err_set(e, ERR_USAGE,
                           "each parameter needs a name and a value, as in \"audience: erp\"");
        if (list_has("grant_type, client_id, client_secret, scope", name))
            return err_set(e, ERR_USAGE,
                           "%s: cannot be set here, because the tracker derives it from the other "
                           "processor.oauth_* settings",
                           name);
    }
    return 0;
}

static int check_without_url(const struct processor_settings *s, struct err *e)
{
    if (*s->oauth_client_id || *s->oauth_client_secret || *s->oauth_scope || *s->oauth_params)
        return err_set(e, ERR_USAGE,
                       "processor.oauth_token_url: is not set, but the other settings of OAuth "
                       "need it");
    return 0;
}

int oauth_check_settings(const struct processor_settings *s, struct err *e)
{
    if (!*s->oauth_token_url)
        return check_without_url(s, e);
    if (!regex_matches(s->oauth_token_url, "^https?://[^/?#: ][^ ]*$", NULL, 0))
        return err_set(e, ERR_USAGE,
                       "processor.oauth_token_url: is not a URL (allowed: https://host/path, "
                       "http://host/path)");
    if (!*s->oauth_client_id || !*s->oauth_client_secret)
        return err_set(e, ERR_USAGE,
                       "processor.oauth_token_url: needs processor.oauth_client_%s, which is not "
                       "set",
                       *s->oauth_client_id ? "secret" : "id");
    if (*s->token_file || header_list_has(s->headers, "authorization"))
        return err_set(e, ERR_USAGE,
                       "processor.oauth_token_url and processor.%s: only one of them can set the "
                       "header authorization",
                       *s->token_file ? "token_file" : "headers");
    if (!sends_secret_in(s, "header") && !sends_secret_in(s, "body"))
        return err_set(e, ERR_USAGE,
                       "processor.oauth_send_secret: is not known (allowed: header, body)");
    return check_params(s, e) < 0 ? err_wrap(e, "processor.oauth_params") : 0;
}

/* ---- the request ---- */

static void add_param(struct strbuf *form, const char *name, const char *value)
{
    strbuf_addc(form, '&');
    url_add_encoded(form, name);
    strbuf_addc(form, '=');
    url_add_encoded(form, value);
}

/* Id and secret are encoded before they are joined (RFC 6749, section 2.3.1). The login of libcurl
 * does not do that. */
static void write_basic(const char *id, const char *secret, struct strbuf *out)
{
    LOCAL_STRBUF login = {0};

    url_add_encoded(&login, id);
    strbuf_addc(&login, ':');
    url_add_encoded(&login, secret);
    base64_encode(out, login.data, login.len);
}

void oauth_write_request(const struct processor_settings *s, const char *secret,
                         struct strbuf *form, struct strbuf *basic)
{
    LOCAL_LISTED_HEADER pair = {0};

    strbuf_adds(form, "grant_type=client_credentials");
    if (*s->oauth_scope)
        add_param(form, "scope", s->oauth_scope);
    for (const char *rest = s->oauth_params; header_list_next(&rest, &pair);)
        add_param(form, strbuf_text(&pair.name), strbuf_text(&pair.value));
    if (sends_secret_in(s, "body")) {
        add_param(form, "client_id", s->oauth_client_id);
        add_param(form, "client_secret", secret);
    } else {
        write_basic(s->oauth_client_id, secret, basic);
    }
}

/* ---- the answer ---- */

/* It goes into a header, so it must not be able to begin another one. */
static bool is_token(const char *text)
{
    for (const char *p = text; *p; p++)
        if (!isgraph((unsigned char)*p))
            return false;
    return *text && strlen(text) <= TOKEN_MAX;
}

/* Some servers write the number as a string. */
static int64_t life_ms_of(const cJSON *item)
{
    double seconds =
        cJSON_IsString(item) ? strtod(item->valuestring, NULL) : cJSON_GetNumberValue(item);

    return seconds >= 1 && seconds <= LIFE_MAX_S ? llround(seconds * 1000) : 0;
}

/* The body is never quoted, because it may have a token in a form that is not understood. */
static void explain(const cJSON *doc, int status, struct strbuf *out)
{
    static const char *const members[] = {
        "error",     "error_description", /* RFC 6749 */
        "errorCode", "errorSummary",      /* Okta */
        "ErrorCode", "Error",             /* Apigee */
    };
    bool has_reason = false;

    strbuf_addf(out, BEFORE_HTTP_STATUS "%d", status);
    for (size_t i = 0; i < sizeof(members) / sizeof(*members); i++) {
        const char *text = json_doc_text(doc, members[i]);

        if (text)
            strbuf_addf(out, ": %s", text);
        has_reason |= text != NULL;
    }
    if (status / 100 == 3)
        strbuf_adds(out, ", a redirect, which the tracker does not follow");
    if (!has_reason && status / 100 == 2)
        strbuf_adds(out, ", but not with JSON that has a usable access_token");
}

void oauth_read_answer(struct oauth_answer *a, int status, const struct strbuf *body)
{
    cJSON *doc = json_doc_read(strbuf_text(body), body->len);
    const char *token = json_doc_text(doc, "access_token");

    if (status / 100 == 2 && token && is_token(token)) {
        strbuf_adds(&a->token, token);
        a->life_ms = life_ms_of(json_doc_get(doc, "expires_in"));
    } else {
        explain(doc, status, &a->error);
    }
    cJSON_Delete(doc);
}

void oauth_answer_release(struct oauth_answer *a)
{
    strbuf_release(&a->token);
    strbuf_release(&a->error);
}
