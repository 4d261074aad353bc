#include "tracker/processor/http/oauth_fetch.h"

#include "base/mem.h"
#include "base/utf8.h"
#include "base/version.h"
#include "tracker/processor/http/http_connection.h"
#include "tracker/processor/http/http_origin.h"
#include "tracker/processor/http/http_proxy.h"
#include "tracker/processor/answer/http_secrets.h"
#include "tracker/processor/http/oauth_message.h"

/* ---- the request ---- */

static size_t on_body(char *bytes, size_t size, size_t count, void *ctx)
{
    struct strbuf *body = ctx;
    size_t len = size * count;

    if (len > OAUTH_ANSWER_MAX - body->len)
        return 0;
    strbuf_add(body, bytes, len);
    return len;
}

static int on_connected(void *ctx, char *, char *, int, int)
{
    struct oauth_fetch *f = ctx;

    f->has_connected = true;
    return CURL_PREREQFUNC_OK;
}

static void add_header(struct oauth_fetch *f, const char *beginning, const char *end)
{
    LOCAL_STRBUF line = {0};

    strbuf_addf(&line, "%s%s", beginning, end);
    if (!(f->headers = curl_slist_append(f->headers, line.data)))
        mem_die();
}

int oauth_fetch_read_secret(const struct processor_options *o, struct strbuf *out, struct err *e)
{
    int rc = o->read_secret(o->settings->oauth_client_secret, out, e);

    if (rc == 0 && out->len == 0)
        rc = err_set(e, ERR_USAGE, "the value of its ${...} reference is empty");
    return rc < 0 ? err_wrap(e, "processor.oauth_client_secret") : 0;
}

/* The system's folder of CAs still counts, because the token server mostly belongs to somebody
 * else. Tokens are rare, so no connection is kept for the next one. */
static void open_easy(struct oauth_fetch *f, const struct processor_settings *s)
{
    LOCAL_STRBUF form = {0};

    oauth_write_request(s, f->secret.data, &form, &f->basic);
    add_header(f, "user-agent: order-tracker/", SUITE_VERSION);
    add_header(f, "accept: ", "application/json");
    if (f->basic.len > 0)
        add_header(f, "authorization: Basic ", f->basic.data);
    f->easy = web_open((long)s->far_connect_ms, (long)s->timeout_ms, s->ca_file);
    http_proxy_use(f->easy, s->proxy, s->ca_file);
    if (http_origin_is_same(s->oauth_token_url, s->url))
        http_connection_use_certificate(f->easy, s);
    curl_easy_setopt(f->easy, CURLOPT_PREREQFUNCTION, on_connected);
    curl_easy_setopt(f->easy, CURLOPT_PREREQDATA, f);
    curl_easy_setopt(f->easy, CURLOPT_URL, s->oauth_token_url);
    curl_easy_setopt(f->easy, CURLOPT_HTTPHEADER, f->headers);
    curl_easy_setopt(f->easy, CURLOPT_COPYPOSTFIELDS, form.data);
    curl_easy_setopt(f->easy, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(f->easy, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(f->easy, CURLOPT_SSL_SESSIONID_CACHE, 0L); /* it may have an old certificate */
    curl_easy_setopt(f->easy, CURLOPT_ERRORBUFFER, f->error);
    curl_easy_setopt(f->easy, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(f->easy, CURLOPT_WRITEDATA, &f->body);
}

bool oauth_fetch_begin(struct oauth_fetch *f, const struct processor_options *o,
                       struct oauth_grant *g)
{
    struct err e;

    if (oauth_fetch_read_secret(o, &f->secret, &e) < 0) {
        oauth_grant_note_failure(g, e.text, clock_mono_ms(o->clock));
        oauth_fetch_release(f);
        return false;
    }
    open_easy(f, o->settings);
    return true;
}

/* ---- the answer ---- */

static void hide(struct strbuf *text, const char *url, const struct strbuf *secret)
{
    const struct http_secrets secrets = {.headers = "", .url = url, .token = strbuf_text(secret)};
    LOCAL_STRBUF masked = {0};

    http_secrets_mask(&masked, text->data, text->len, &secrets);
    strbuf_reset(text);
    strbuf_adds(text, strbuf_text(&masked));
}

static void describe_silence(const struct oauth_fetch *f, CURLcode code,
                             const struct processor_settings *s, struct strbuf *out)
{
    strbuf_adds(out, "gave no answer");
    if (*s->proxy)
        strbuf_adds(out, " through processor.proxy");
    if (code == CURLE_OPERATION_TIMEDOUT)
        strbuf_addf(out, " within %s",
                    f->has_connected ? "processor.timeout_ms"
                                     : http_connection_limit(s, s->far_connect_ms));
    strbuf_addf(out, ": %s", http_connection_error(s, code, f->error));
}

static void read_answer(const struct oauth_fetch *f, CURLcode code,
                        const struct processor_settings *s, struct oauth_answer *a)
{
    long status = 0;

    curl_easy_getinfo(f->easy, CURLINFO_RESPONSE_CODE, &status);
    if (web_result(f->easy, code, f->error) == CURLE_OK)
        oauth_read_answer(a, (int)status, &f->body);
    else if (code == CURLE_WRITE_ERROR)
        strbuf_addf(&a->error, "answered with more than %zu KiB", OAUTH_ANSWER_MAX >> 10);
    else
        describe_silence(f, code, s, &a->error);
}

void oauth_fetch_end(struct oauth_fetch *f, CURLcode code, const struct processor_options *o,
                     struct oauth_grant *g)
{
    const struct processor_settings *s = o->settings;
    struct oauth_answer a = {0};
    LOCAL_STRBUF why = {0};

    read_answer(f, code, s, &a);
    if (a.token.len > 0) {
        oauth_grant_take(g, a.token.data, a.life_ms, clock_mono_ms(o->clock));
    } else {
        hide(&a.error, "", &f->basic);
        hide(&a.error, s->oauth_token_url, &f->secret);
        hide(&a.error, s->proxy, &g->token);
        strbuf_adds(&why, "the token server ");
        printable_adds(&why, a.error.data);
        oauth_grant_note_failure(g, why.data, clock_mono_ms(o->clock));
    }
    oauth_answer_release(&a);
    oauth_fetch_release(f);
}

void oauth_fetch_release(struct oauth_fetch *f)
{
    curl_easy_cleanup(f->easy);
    curl_slist_free_all(f->headers);
    strbuf_release(&f->secret);
    strbuf_release(&f->basic);
    strbuf_release(&f->body);
    *f = (struct oauth_fetch){0};
}
