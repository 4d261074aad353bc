/* The way of a message:
 *
 *   announcer has news --> waiting --begin_attempt--> on its way --end_attempt--> delivered
 *                          ^                                        |
 *                          +------------ failed: back off ----------+
 *
 * Each attempt has a thread of its own, and there is one at a time, so messages keep their order.
 * Each attempt writes its message from all news that is not delivered. So after an outage of the
 * chat, people get one message with the present figures, and not a flood of old ones. */

#include "monitor/notify/delivery.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/async_call.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/url.h"
#include "base/utf8.h"
#include "config/reference.h"
#include "monitor/notify/announcer.h"
#include "monitor/notify/chat_body.h"
#include "monitor/notify/webhook.h"

#define RETRY_FIRST_MS 1000
#define RETRY_MAX_MS   60000
#define LAST_WAIT_MS   1000

#define HOST_SIZE          256
#define SECRET_MIN_BYTES   6
#define ANSWER_SHOWN_BYTES 2000

/* While `call` runs, only its thread uses this. */
struct attempt {
    char *url; /* as in the setting */
    enum chat_format format;
    struct chat_message message;
    struct err error;
    int64_t wait_ms;
};

struct delivery {
    struct announcer announcer;
    struct problems problems;
    char host[HOST_SIZE];
    const char *page_url;
    struct async_call *call;
    struct attempt attempt;
    struct backoff backoff;
    int64_t due_ms; /* of the next attempt */
    char error[400];
};

static int resolve(const char *setting, struct strbuf *url, struct err *e)
{
    if (reference_expand(setting, true, url, e) < 0)
        return -1;
    return webhook_check(strbuf_text(url), e);
}

int delivery_check(const char *url, struct err *e)
{
    LOCAL_STRBUF resolved = {0};

    return resolve(url, &resolved, e);
}

static int deliver(const struct chat_message *m, enum chat_format setting, const char *url,
                   struct webhook_answer *answer, struct err *e)
{
    enum chat_format format = chat_body_format(setting, url);
    LOCAL_STRBUF address = {0};
    LOCAL_STRBUF body = {0};

    strbuf_adds(&address, url);
    /* Otherwise Discord reports no error for a message that it does not save. */
    if (format == CHAT_DISCORD && !strstr(url, "wait="))
        strbuf_addf(&address, "%cwait=true", strchr(url, '?') ? '&' : '?');
    chat_body_write(m, format, url, &body);
    return webhook_post(address.data, body.data, answer, e);
}

/* ---- the news ---- */

/* References are read for each attempt, so a renewed secret needs no restart. */
static void post(void *arg)
{
    struct attempt *a = arg;
    struct webhook_answer answer = {0};
    LOCAL_STRBUF url = {0};

    if (resolve(a->url, &url, &a->error) == 0)
        deliver(&a->message, a->format, url.data, &answer, &a->error);
    a->wait_ms = answer.wait_ms;
    strbuf_release(&answer.body);
}

static void end_attempt(struct delivery *n, int64_t now_ms)
{
    const struct attempt *a = &n->attempt;
    int64_t delay_ms;

    utf8_copy(n->error, sizeof(n->error), a->error.text);
    if (a->error.kind == ERR_NONE) {
        announcer_delivered(&n->announcer);
        n->backoff.ms = 0;
        return;
    }
    delay_ms = backoff_next(&n->backoff);
    n->due_ms = now_ms + MAX(a->wait_ms, delay_ms);
}

static void begin_attempt(struct delivery *n, const struct figures *f, int64_t now_ms)
{
    struct attempt *a = &n->attempt;

    chat_message_of_news(&a->message, &n->announcer, f, (struct chat_sender){n->host, n->page_url});
    a->error = (struct err){0};
    a->wait_ms = 0;
    n->call = async_call_begin(post, a, -1);
    if (n->call)
        return;
    err_set(&a->error, ERR_RUNTIME, "no thread can be created");
    end_attempt(n, now_ms);
}

bool delivery_turn(struct delivery *n, const struct figures *f, int64_t now_ms)
{
    char before[sizeof(n->error)];

    memcpy(before, n->error, sizeof(before));
    if (n->call && async_call_is_over(&n->call, 0))
        end_attempt(n, now_ms);
    if (!f->is_catching_up) { /* until then, the rules judge the past */
        problems_take(&n->problems, f);
        announcer_observe(&n->announcer, &n->problems, f, now_ms);
        if (!n->call) /* a delivery must not count for news that its message lacks */
            announcer_announce(&n->announcer);
    }
    if (!n->call && n->announcer.is_waiting && now_ms >= n->due_ms)
        begin_attempt(n, f, now_ms);
    return strcmp(before, n->error) != 0;
}

const char *delivery_error(const struct delivery *n)
{
    return n->error;
}

struct delivery *delivery_new(const struct config *cfg)
{
    struct delivery *n = mem_alloc_array(1, sizeof(*n));
    const char *url = cfg->monitor.notify_url;
    struct err e = {0};

    *n =
        (struct delivery){.announcer = {.hold_ms = cfg->monitor.notify_after_seconds * 1000},
                          .page_url = cfg->monitor.page_url,
                          .attempt = {.url = mem_strdup(url), .format = cfg->monitor.notify_format},
                          .backoff = {.first_ms = RETRY_FIRST_MS, .max_ms = RETRY_MAX_MS}};
    gethostname(n->host, sizeof(n->host) - 1);
    if (delivery_check(url, &e) < 0)
        utf8_copy(n->error, sizeof(n->error), e.text);
    return n;
}

void delivery_free(struct delivery *n)
{
    if (!n || (n->call && !async_call_end(n->call, LAST_WAIT_MS)))
        return;
    announcer_release(&n->announcer);
    problems_release(&n->problems);
    chat_message_release(&n->attempt.message);
    free(n->attempt.url);
    free(n);
}

/* ---- the test ---- */

static void hide_secret(void *text, const char *secret, size_t len)
{
    const char *rest = strbuf_text(text);
    LOCAL_STRBUF masked = {0};

    if (len < SECRET_MIN_BYTES)
        return;
    for (const char *at; (at = memmem(rest, strlen(rest), secret, len)); rest = at + len)
        strbuf_addf(&masked, "%.*s" SECRET_MASK, (int)(at - rest), rest);
    strbuf_adds(&masked, rest);
    strbuf_reset(text);
    strbuf_adds(text, strbuf_text(&masked));
}

/* A chat's error may repeat a secret of the URL. The end of its path is one, even as a word. */
static void add_masked(struct strbuf *out, const char *text, const char *url)
{
    const char *slash = memrchr(url, '/', strcspn(url, "?") - 1);
    const char *end = slash ? slash + 1 : url;
    LOCAL_STRBUF masked = {0};
    LOCAL_STRBUF safe = {0};

    for (const char *p = text; *p; p++)
        strbuf_addc(&masked, strchr("\t\r\n", *p) ? ' ' : *p);
    url_each_secret(url, hide_secret, &masked);
    hide_secret(&masked, end, strcspn(end, "/?"));
    url_mask_in_text(&safe, strbuf_text(&masked));
    printable_add(out, strbuf_text(&safe), safe.len, ANSWER_SHOWN_BYTES);
}

int delivery_test(const struct config *cfg, const struct figures *f, struct strbuf *out,
                  struct err *e)
{
    struct chat_message message = {0};
    struct webhook_answer answer = {0};
    char host[HOST_SIZE] = "";
    LOCAL_STRBUF url = {0};
    int rc;

    if (resolve(cfg->monitor.notify_url, &url, e) < 0)
        return -1;
    gethostname(host, sizeof(host) - 1);
    chat_message_of_test(&message, f, (struct chat_sender){host, cfg->monitor.page_url});
    rc = deliver(&message, cfg->monitor.notify_format, url.data, &answer, e);
    if (answer.status) {
        strbuf_addf(out, "The chat answers %ld%s", answer.status, answer.body.len ? ": " : "");
        add_masked(out, strbuf_text(&answer.body), url.data);
        strbuf_addc(out, '\n');
    }
    chat_message_release(&message);
    strbuf_release(&answer.body);
    return rc;
}
