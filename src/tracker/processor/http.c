#include "tracker/processor/http.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/url.h"
#include "base/utf8.h"
#include "base/wake.h"
#include "record/log_event.h"
#include "tracker/processor/http_answer.h"
#include "tracker/processor/http_explain.h"
#include "tracker/processor/http_internal.h"
#include "tracker/processor/http_request.h"

#define SPARE_BYTES ((size_t)64 << 10) /* a larger body buffer is not kept for later calls */

/* ---- the port ---- */

static struct http_call *take_spare(struct http *h)
{
    struct http_call *c = h->spare;

    if (c) {
        h->spare = c->next;
        return c;
    }
    c = mem_alloc(sizeof(*c));
    c->older = h->newest;
    h->newest = c;
    return c;
}

static void put_spare(struct http *h, struct http_call *c)
{
    if (c->body.cap > SPARE_BYTES)
        strbuf_release(&c->body);
    c->next = h->spare;
    h->spare = c;
}

static void keep_text(struct strbuf *copy, const char *text)
{
    strbuf_reset(copy);
    strbuf_adds(copy, text ? text : "");
}

static void log_omitted(const struct http *h, const struct http_call *c, const char *which)
{
    log_with(h->o.log, EVENT_RECORD_HEADERS_OMITTED, which, LOG_INT("partition", c->partition),
             LOG_INT("offset", c->offset));
}

static enum attempt_start start(void *self, const struct attempt *a, int64_t now_ms,
                                struct attempt_result *r)
{
    struct http *h = self;
    struct http_call *c = take_spare(h);
    LOCAL_STRBUF left_out = {0};

    (void)now_ms;
    (void)r;
    c->tag = a->tag;
    c->partition = a->message->partition;
    c->offset = a->message->offset;
    c->is_retry = a->number > 1;
    c->is_cancelled = false;
    strbuf_reset(&c->headers);
    strbuf_add(&c->headers, h->common_headers.data, h->common_headers.len);
    http_request_headers(a, &c->headers, &left_out);
    if (left_out.len > 0)
        log_omitted(h, c, left_out.data);
    strbuf_reset(&c->body);
    strbuf_add(&c->body, a->order->body, a->order->body_len);
    keep_text(&c->id, a->order->id);
    keep_text(&c->status, a->order->status);
    http_put(&h->asked, c);
    h->has_asked = true;
    return ATTEMPT_TAKEN;
}

static void flush(void *self)
{
    struct http *h = self;

    if (h->has_asked)
        wake_up(h->asked_fd);
    h->has_asked = false;
}

static void explain(struct http *h, const struct http_call *c, const struct http_secrets *secrets,
                    struct attempt_result *r)
{
    h->echo.id = strbuf_text(&c->id);
    h->echo.status = strbuf_text(&c->status);
    order_echo_read(&h->echo, strbuf_text(&c->body), c->body.len);
    http_explain(&c->answer, secrets, &h->echo, r);
}

/* A service behind Caddy may give the same answer to each order, so one warning must do. */
static void doubt_route(struct http *h, const struct http_call *c, struct attempt_result *r)
{
    const char *warning = h->has_doubted_route ? NULL : http_answer_doubt_route(&c->answer);

    if (!warning)
        return;
    utf8_copy(r->text, sizeof(r->text), warning);
    h->has_doubted_route = true;
}

static void judge(struct http *h, const struct http_call *c, struct attempt_result *r)
{
    const struct http_context context = {
        .assume = h->o.settings->assume_success,
        .secrets.headers = h->o.settings->headers,
        .secrets.url = h->has_secret_url ? h->o.settings->url : "",
        .secrets.token = strbuf_text(&c->token),
        .order = strbuf_text(&c->body),
        .order_len = c->body.len,
        .has_accepted = h->has_accepted,
    };

    r->tag = c->tag;
    http_answer_judge(&c->answer, &context, r);
    h->has_accepted |= r->kind == ATTEMPT_OK;
    if (c->answer.end == HTTP_ANSWERED && *r->text)
        explain(h, c, &context.secrets, r);
    else
        doubt_route(h, c, r);
    if (c->answer.lacked_others)
        log_omitted(h, c,
                    "the endpoint has answered 431, so the request has none of " HTTP_OTHERS "*");
}

static int next_result(void *self, int64_t now_ms, struct attempt_result *r)
{
    struct http *h = self;
    struct http_call *c;

    (void)now_ms;
    if (h->judged)
        put_spare(h, h->judged);
    while ((c = http_take(&h->answered)) && c->is_cancelled)
        put_spare(h, c);
    h->judged = c;
    if (!c)
        return 0;
    judge(h, c, r);
    return 1;
}

static void cancel(void *self, uint64_t tag)
{
    const struct http *h = self;

    for (struct http_call *c = h->newest; c; c = c->older)
        if (c->tag == tag)
            c->is_cancelled = true;
}

/* ---- the endpoint ---- */

/* libcurl has no unix: URLs. unix:/socket:/url/path becomes http://localhost/url/path over it. */
static int open_endpoint(struct http_endpoint *ep, const struct processor_options *o, struct err *e)
{
    static const char scheme[] = "unix:";
    const char *rest = o->settings->url;
    LOCAL_STRBUF url = {0};
    CURLUcode code;

    *ep =
        (struct http_endpoint){.o = o, .urls = {curl_url()}, .token.path = o->settings->token_file};
    if (!ep->urls[0])
        mem_die();
    if (strncasecmp(rest, scheme, strlen(scheme)) == 0) {
        const char *path = rest + strlen(scheme);
        size_t len = strcspn(path, ":");

        ep->socket = mem_strndup(path, len);
        rest = path[len] ? path + len + 1 : "/";
        strbuf_adds(&url, "http://localhost");
    }
    strbuf_adds(&url, rest);
    code = curl_url_set(ep->urls[0], CURLUPART_URL, strbuf_text(&url), 0);
    if (code == CURLUE_OK && url_read_login_literally(&url)) {
        ep->urls[1] = curl_url();
        code = curl_url_set(ep->urls[1], CURLUPART_URL, url.data, 0);
    }
    if (code == CURLUE_OK)
        return 0;
    return err_set(e, ERR_USAGE, "processor.url: not a URL: %s", curl_url_strerror(code));
}

static bool has_secret(const char *url)
{
    LOCAL_STRBUF shown = {0};

    url_mask(&shown, url);
    return strcmp(strbuf_text(&shown), url) != 0;
}

static void release_endpoint(struct http_endpoint *ep)
{
    curl_url_cleanup(ep->urls[0]);
    curl_url_cleanup(ep->urls[1]);
    free(ep->socket);
    strbuf_release(&ep->token.text);
}

static int check_file(const char *setting, const char *path, struct err *e)
{
    if (*path && access(path, R_OK) < 0)
        return err_set(e, ERR_USAGE, "%s: %s: %s", setting, path, strerror(errno));
    return 0;
}

int http_check(const struct processor_options *o, struct err *e)
{
    const struct processor_settings *s = o->settings;
    struct http_endpoint endpoint;
    int rc = open_endpoint(&endpoint, o, e);

    if (rc == 0 && (check_file("processor.ca_file", s->ca_file, e) < 0 ||
                    check_file("processor.cert_file", s->cert_file, e) < 0 ||
                    check_file("processor.key_file", s->key_file, e) < 0 ||
                    token_refresh(&endpoint.token, e) < 0))
        rc = -1;
    release_endpoint(&endpoint);
    return rc;
}

/* ---- life ---- */

const char *http_library_version(void)
{
    return curl_version_info(CURLVERSION_NOW)->version;
}

static void release(struct http *h)
{
    http_client_close(h);
    while (h->newest) {
        struct http_call *c = h->newest;

        h->newest = c->older;
        strbuf_release(&c->headers);
        strbuf_release(&c->body);
        strbuf_release(&c->answer.head);
        strbuf_release(&c->answer.body);
        strbuf_release(&c->answer.more);
        strbuf_release(&c->id);
        strbuf_release(&c->status);
        strbuf_release(&c->token);
        free(c);
    }
    order_echo_release(&h->echo);
    release_endpoint(&h->endpoint);
    strbuf_release(&h->common_headers);
    pthread_mutex_destroy(&h->asked.lock);
    pthread_mutex_destroy(&h->answered.lock);
    free(h);
}

struct http *http_open(const struct processor_options *options, struct processor *port,
                       struct err *e)
{
    struct http *h = mem_alloc(sizeof(*h));
    int rc = 0;

    *port = (struct processor){
        .self = h,
        .start = start,
        .flush = flush,
        .next_result = next_result,
        .cancel = cancel,
    };
    h->o = *options;
    h->has_secret_url = has_secret(options->settings->url);
    http_request_common_headers(options->settings->headers, &h->common_headers);
    pthread_mutex_init(&h->asked.lock, NULL);
    pthread_mutex_init(&h->answered.lock, NULL);
    if (http_client_open(h) < 0)
        rc = errno;
    if (open_endpoint(&h->endpoint, &h->o, e) == 0) {
        if (rc == 0)
            rc = pthread_create(&h->thread, NULL, http_client_run, h);
        if (rc == 0)
            return h;
        err_set(e, ERR_RUNTIME, "the thread of processor.url: %s", strerror(rc));
    }
    release(h);
    return NULL;
}

void http_close(struct http *h)
{
    if (!h)
        return;
    h->is_closing = true;
    wake_up(h->asked_fd);
    pthread_join(h->thread, NULL);
    release(h);
}
