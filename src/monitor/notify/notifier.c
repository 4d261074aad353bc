/* The way of a message:
 *
 *   herald has news --> waiting --begin_attempt--> on its way --end_attempt--> delivered
 *                          ^                                        |
 *                          +------------ failed: back off ----------+
 *
 * Each attempt has a thread of its own, and there is one at a time, so messages keep their order.
 * Only the newest message waits: after an outage of the chat, people get the present state and not
 * a flood of old ones. A message is tried until it is delivered or replaced. */

#include "monitor/notify/notifier.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/async_call.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "config/reference.h"
#include "monitor/health/hole_rules.h"
#include "monitor/notify/chat_message.h"
#include "monitor/notify/herald.h"
#include "monitor/notify/webhook.h"

#define RETRY_FIRST_MS 1000
#define RETRY_MAX_MS   60000
#define LAST_WAIT_MS   1000

/* While `call` runs, only its thread uses this. */
struct attempt {
    char *url; /* as in the setting */
    struct strbuf message;
    struct err error;
    int64_t wait_ms;
};

struct notifier {
    struct herald herald;
    int reason; /* the rule that explained the last message */
    char host[256];
    struct strbuf waiting; /* the newest message, until it is delivered */
    int missed;            /* messages that were replaced since the last delivery */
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

int notifier_check(const char *url, struct err *e)
{
    LOCAL_STRBUF resolved = {0};

    return resolve(url, &resolved, e);
}

/* References are read for each attempt, so a renewed secret needs no restart. */
static void post(void *arg)
{
    struct attempt *a = arg;
    LOCAL_STRBUF url = {0};

    if (resolve(a->url, &url, &a->error) == 0)
        webhook_post(url.data, a->message.data, &a->wait_ms, &a->error);
}

static void end_attempt(struct notifier *n, int64_t now_ms)
{
    const struct attempt *a = &n->attempt;
    int64_t delay_ms;

    utf8_copy(n->error, sizeof(n->error), a->error.text);
    if (a->error.kind == ERR_NONE) {
        strbuf_reset(&n->waiting);
        n->missed = 0;
        n->backoff.ms = 0;
        return;
    }
    delay_ms = backoff_next(&n->backoff);
    n->due_ms = now_ms + (a->wait_ms > delay_ms ? a->wait_ms : delay_ms);
}

static void begin_attempt(struct notifier *n, int64_t now_ms)
{
    struct attempt *a = &n->attempt;

    strbuf_reset(&a->message);
    strbuf_add(&a->message, n->waiting.data, n->waiting.len);
    a->error = (struct err){0};
    a->wait_ms = 0;
    n->call = async_call_begin(post, a, -1);
    if (n->call)
        return;
    err_set(&a->error, ERR_RUNTIME, "no thread can be created");
    end_attempt(n, now_ms);
}

/* The verdict is not known before the journal is read to its end. */
static void take_news(struct notifier *n, const struct figures *f, int64_t now_ms)
{
    struct announcement news;

    if (f->is_catching_up || hole_rules_only_seems_better(f, n->herald.announced, n->reason))
        return;
    if (!herald_update(&n->herald, f->health.level, now_ms, &news))
        return;
    n->reason = f->health.reason;
    n->missed += n->waiting.len > 0;
    strbuf_reset(&n->waiting);
    chat_message_write(&news, f, n->host, n->missed, &n->waiting);
}

bool notifier_turn(struct notifier *n, const struct figures *f, int64_t now_ms)
{
    char before[sizeof(n->error)];

    memcpy(before, n->error, sizeof(before));
    if (n->call && async_call_is_over(&n->call, 0))
        end_attempt(n, now_ms);
    if (!n->call) /* only the end of an attempt shows whether its message is missed */
        take_news(n, f, now_ms);
    if (!n->call && n->waiting.len && now_ms >= n->due_ms)
        begin_attempt(n, now_ms);
    return strcmp(before, n->error) != 0;
}

const char *notifier_error(const struct notifier *n)
{
    return n->error;
}

struct notifier *notifier_new(const char *url, int64_t hold_ms)
{
    struct notifier *n = mem_alloc_array(1, sizeof(*n));
    struct err e = {0};

    *n = (struct notifier){.herald = {.hold_ms = hold_ms},
                           .attempt = {.url = mem_strdup(url)},
                           .backoff = {.first_ms = RETRY_FIRST_MS, .max_ms = RETRY_MAX_MS}};
    gethostname(n->host, sizeof(n->host) - 1);
    if (notifier_check(url, &e) < 0)
        utf8_copy(n->error, sizeof(n->error), e.text);
    return n;
}

void notifier_free(struct notifier *n)
{
    if (!n || (n->call && !async_call_end(n->call, LAST_WAIT_MS)))
        return;
    strbuf_release(&n->waiting);
    strbuf_release(&n->attempt.message);
    free(n->attempt.url);
    free(n);
}
