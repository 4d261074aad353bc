/* The thread that waits for jq. With processor.body, each call passes it on its way to libcurl:
 *
 *   flow thread --waiting--> this thread --asked--> libcurl --answered--> flow thread
 *                                 \------ no body ----------answered-->
 *
 * So a filter that loops delays the calls behind it by a second, but neither the answers of the
 * endpoint, nor the journal and the commits.
 *
 * For the flow, a call that waits here has begun. So a pause does not hold it back, and with
 * no_answer: reject it can count as unanswered at the end of a stop. */

#include "tracker/processor/http/http_internal.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/utf8.h"
#include "base/wake.h"
#include "record/log/log_event.h"
#include "settings/max_rate.h"

#define AHEAD_BYTES 65536 /* of records that jq gets before it has replied */

/* A body can be far larger than its record, which is all that the flow counts. */
#define HELD_MAX_BYTES ((size_t)32 << 20)

/* ---- its thread ---- */

static void wait_for_wake(const struct http_bodies *b, int timeout_ms)
{
    struct pollfd wake = {.fd = b->wake_fd, .events = POLLIN};

    if (poll(&wake, 1, timeout_ms) > 0)
        wake_drain(b->wake_fd);
}

/* The flow spaces the calls before they come here. A quick one must not catch up with a slow one by
 * more than the flow itself would: see consume/pace/rate.c. */
static void keep_distance(struct http *h)
{
    struct http_bodies *b = &h->bodies;
    int64_t left_ms;

    while (!h->is_closing && (left_ms = b->next_ms - clock_mono_ms(h->o.clock)) > 0)
        wait_for_wake(b, (int)left_ms);
    b->next_ms = clock_mono_ms(h->o.clock) + b->gap_us * 9 / 10 / 1000;
}

static bool make_body(struct http *h, struct http_call *c)
{
    struct err why;

    c->body_result = body_filter_take(&h->bodies.filter, &c->body, &why);
    if (c->body_result == BODY_MADE)
        return true;
    err_wrap(&why, "processor.body");
    utf8_copy(c->answer.why, sizeof(c->answer.why), why.text);
    return false;
}

static void pass_on(struct http *h, struct http_call *c)
{
    if (!make_body(h, c)) {
        http_put(&h->answered, c);
        wake_up(h->o.wake_fd);
        return;
    }
    c->held_bytes = c->body.len;
    h->bodies.held_bytes += c->held_bytes;
    if (h->bodies.gap_us > 0) {
        keep_distance(h);
        h->bodies.only_call = NULL;
        wake_up(h->o.wake_fd);
    }
    http_put(&h->asked, c);
    wake_up(h->asked_fd);
}

static void feed_filter(struct http_bodies *b, struct http_queue *fed)
{
    struct http_call *c;

    while (b->filter.lines.len < AHEAD_BYTES && (c = http_take(&b->waiting))) {
        body_filter_add(&b->filter, strbuf_text(&c->record), c->record.len);
        http_put(fed, c);
    }
}

static void *run(void *http)
{
    struct http *h = http;
    struct http_queue fed = {.lock = PTHREAD_MUTEX_INITIALIZER};

    while (!h->is_closing) {
        struct http_call *c;

        feed_filter(&h->bodies, &fed);
        if (h->bodies.held_bytes < HELD_MAX_BYTES && (c = http_take(&fed)))
            pass_on(h, c);
        else
            wait_for_wake(&h->bodies, -1);
    }
    return NULL;
}

/* ---- the flow thread ---- */

void http_body_ask(struct http *h, struct http_call *c)
{
    if (h->bodies.gap_us > 0)
        h->bodies.only_call = c;
    http_put(&h->bodies.waiting, c);
}

void http_body_end(struct http_bodies *b, struct http_call *c)
{
    bool was_full = atomic_fetch_sub(&b->held_bytes, c->held_bytes) >= HELD_MAX_BYTES;

    c->held_bytes = 0;
    if (c == b->only_call)
        b->only_call = NULL;
    if (was_full)
        wake_up(b->wake_fd);
}

static int start_thread(struct http *h, struct err *e)
{
    struct http_bodies *b = &h->bodies;
    int rc;

    pthread_mutex_init(&b->waiting.lock, NULL);
    b->wake_fd = wake_open();
    rc = b->wake_fd < 0 ? errno : pthread_create(&b->thread, NULL, run, h);
    b->is_running = rc == 0;
    if (b->is_running)
        return 0;
    close(b->wake_fd);
    pthread_mutex_destroy(&b->waiting.lock);
    return err_set(e, ERR_RUNTIME, "the thread of processor.body: %s", strerror(rc));
}

int http_body_open(struct http *h, struct err *e)
{
    const struct processor_settings *s = h->o.settings;
    struct http_bodies *b = &h->bodies;

    if (!*s->body)
        return 0;
    if (max_rate_read(s->max_rate, &b->gap_us, e) < 0)
        return err_wrap(e, "processor.max_rate");
    if (body_filter_init(&b->filter, s->body, e) < 0)
        return err_wrap(e, "processor.body");
    b->filter.process.is_cancelled = &h->is_closing;
    log_with(h->o.log, EVENT_PROCESSOR_FILTER, NULL, LOG_TEXT("program", b->filter.program.data));
    return start_thread(h, e);
}

void http_body_close(struct http *h)
{
    struct http_bodies *b = &h->bodies;

    if (b->is_running) {
        h->is_closing = true;
        wake_up(b->wake_fd);
        pthread_join(b->thread, NULL);
        close(b->wake_fd);
        pthread_mutex_destroy(&b->waiting.lock);
    }
    body_filter_release(&b->filter);
}
