/* Gives each call its bearer token, from processor.token_file or from OAuth. With OAuth, a call may
 * have to wait for the token server, while the thread goes on with the others:
 *
 *   asked    --no valid token-->  unsent   --the fetch ends--> asked again
 *   refused  --401 or 403----->   refused  --the fetch ends--> answered
 *
 * If a refused call then has an outdated token, the flow repeats the order once without counting
 * the attempt. It is not repeated here, since that would bypass processor.max_rate. */

#include "tracker/processor/http/http_internal.h"

#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "base/wake.h"

static bool has_oauth(const struct http *h)
{
    return *h->o.settings->oauth_token_url;
}

static void begin_fetch(struct http *h)
{
    struct http_login *l = &h->login;

    if (!oauth_fetch_begin(&l->fetch, &h->o, &l->grant))
        return;
    if (curl_multi_add_handle(h->multi, l->fetch.easy) != CURLM_OK)
        mem_die();
}

/* ---- before a request ---- */

static enum http_login_state state_of_grant(struct http *h, const char **text)
{
    struct oauth_grant *g = &h->login.grant;
    int64_t now_ms = clock_mono_ms(h->o.clock);

    if (oauth_grant_note_request(g, now_ms))
        begin_fetch(h);
    if (oauth_grant_is_valid(g, now_ms)) {
        *text = g->token.data;
        return LOGIN_READY;
    }
    *text = g->why;
    return g->is_fetching ? LOGIN_PENDING : LOGIN_FAILED;
}

enum http_login_state http_login_find(struct http *h, const char **text)
{
    struct http_login *l = &h->login;

    if (has_oauth(h))
        return state_of_grant(h, text);
    if (token_refresh(&l->file, &l->file_error) < 0) {
        *text = l->file_error.text;
        return LOGIN_FAILED;
    }
    *text = strbuf_text(&l->file.text);
    return LOGIN_READY;
}

void http_login_return(struct http *h, struct http_call *c, const char *why)
{
    c->answer.end = HTTP_UNREACHABLE;
    c->answer.lacked_others = false;
    c->answer.status = c->answer.requests = c->answer.answers = 0;
    utf8_copy(c->answer.why, sizeof(c->answer.why), why);
    http_answer_call(h, c);
}

/* The calls that have waited for a token would leave in a burst. So with a limit of the rate, only
 * the first is sent, and the flow begins the others again. */
static void release_unsent(struct http *h)
{
    bool is_spaced = *h->o.settings->max_rate && h->login.grant.retry_ms == 0;
    struct http_call *c;

    for (int count = 0; (c = http_take(&h->login.unsent)); count++) {
        c->answer.has_new_token = is_spaced && count > 0;
        if (c->answer.has_new_token)
            http_login_return(h, c, "");
        else
            http_put(&h->asked, c);
    }
    wake_up(h->asked_fd);
}

/* ---- after its answer ---- */

static bool has_newest_token(const struct http *h, const struct http_call *c)
{
    return strcmp(strbuf_text(&c->token), strbuf_text(&h->login.grant.token)) == 0;
}

/* If no other token is available, a 401 is the fault of the token server, and not of the order. */
static void judge_refusal(const struct http *h, struct http_call *c)
{
    const struct oauth_grant *g = &h->login.grant;

    c->answer.has_new_token = !has_newest_token(h, c) && !c->was_refused;
    if (c->answer.has_new_token || c->answer.status != 401 || g->retry_ms == 0)
        return;
    c->answer.end = HTTP_UNREACHABLE;
    c->answer.answers++; /* so no request of it counts as lost */
    utf8_copy(c->answer.why, sizeof(c->answer.why), g->why);
}

static void note_refusal(struct http *h, const struct http_call *c)
{
    struct http_login *l = &h->login;

    if (!oauth_grant_note_refusal(&l->grant, c->answer.status, clock_mono_ms(h->o.clock)))
        return;
    if (c->answer.status == 401) {
        l->refused_partition = c->partition;
        l->refused_offset = c->offset;
    }
    begin_fetch(h);
}

/* The success of another order proves nothing, since an API may refuse each token for one tenant
 * only. A 429 or 5xx may come before the check of the token. */
static bool shows_that_token_helped(const struct http_login *l, const struct http_call *c,
                                    int status)
{
    if (c->partition != l->refused_partition || c->offset != l->refused_offset)
        return false;
    return status > 0 && status < 500 && status != 401 && status != 429;
}

bool http_login_keeps(struct http *h, struct http_call *c)
{
    struct http_login *l = &h->login;
    int status = c->answer.end == HTTP_ANSWERED ? c->answer.status : 0;

    if (status == 401 || status == 403 || status == 407)
        strbuf_reset(&l->file.text); /* the file may have a new one */
    if (shows_that_token_helped(l, c, status))
        oauth_grant_note_help(&l->grant);
    if (!has_oauth(h) || (status != 401 && status != 403))
        return false;
    if (has_newest_token(h, c)) {
        note_refusal(h, c);
        if (l->grant.is_fetching) {
            http_put(&l->refused, c);
            return true;
        }
    }
    judge_refusal(h, c);
    return false;
}

void http_login_end_fetch(struct http *h, CURLcode code)
{
    struct http_login *l = &h->login;
    struct http_call *c;

    curl_multi_remove_handle(h->multi, l->fetch.easy);
    oauth_fetch_end(&l->fetch, code, &h->o, &l->grant);
    while ((c = http_take(&l->refused))) {
        judge_refusal(h, c);
        http_answer_call(h, c);
    }
    release_unsent(h);
}

/* ---- life ---- */

void http_login_init(struct http *h)
{
    h->login.file.path = h->o.settings->token_file;
    pthread_mutex_init(&h->login.unsent.lock, NULL);
    pthread_mutex_init(&h->login.refused.lock, NULL);
}

void http_login_release(struct http *h)
{
    struct http_login *l = &h->login;

    curl_multi_remove_handle(h->multi, l->fetch.easy);
    oauth_fetch_release(&l->fetch);
    strbuf_release(&l->grant.token);
    strbuf_release(&l->file.text);
    pthread_mutex_destroy(&l->unsent.lock);
    pthread_mutex_destroy(&l->refused.lock);
}

int http_try_token(const struct processor_options *o, struct err *e)
{
    struct oauth_fetch fetch = {0};
    struct oauth_grant g = {0};

    if (oauth_fetch_begin(&fetch, o, &g))
        oauth_fetch_end(&fetch, curl_easy_perform(fetch.easy), o, &g);
    strbuf_release(&g.token);
    return g.retry_ms > 0 ? err_set(e, ERR_RUNTIME, "%s", g.why) : 0;
}
