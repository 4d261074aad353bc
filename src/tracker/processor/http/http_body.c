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

#include "base/utf8.h"
#include "base/wake.h"
#include "settings/max_rate.h"

/* A body can be far larger than its record, which is all that the flow counts. */
#define HELD_MAX_BYTES ((size_t)32 << 20)

/* ---- its thread ---- */

/* The flow spaces the calls before they come here. A quick one must not catch up with a slow one by
 * more than the flow itself would: see consume/pace/rate.c. */
static void keep_distance(struct http *h)
{
    struct http_bodies *b = &h->bodies;
    int64_t left_ms;

    while (!h->is_closing && (left_ms = b->next_ms - clock_mono_ms(h->o.clock)) > 0)
        filter_thread_wait(&b->jq, (int)left_ms);
    b->next_ms = clock_mono_ms(h->o.clock) + b->gap_us * 9 / 10 / 1000;
}

static bool make_body(struct http *h, struct http_call *c)
{
    struct err why;

    c->body_end = jq_filter_take(&h->bodies.jq.filter, &c->body, &why);
    if (c->body_end == FILTER_DONE)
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

    while (jq_filter_has_room(&b->jq.filter) && (c = http_take(&b->jq.waiting))) {
        jq_filter_add(&b->jq.filter, strbuf_text(&c->record), c->record.len);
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
            filter_thread_wait(&h->bodies.jq, -1);
    }
    return NULL;
}

/* ---- the flow thread ---- */

void http_body_ask(struct http *h, struct http_call *c)
{
    if (h->bodies.gap_us > 0)
        h->bodies.only_call = c;
    http_put(&h->bodies.jq.waiting, c);
}

void http_body_end(struct http_bodies *b, struct http_call *c)
{
    bool was_full = atomic_fetch_sub(&b->held_bytes, c->held_bytes) >= HELD_MAX_BYTES;

    c->held_bytes = 0;
    if (c == b->only_call)
        b->only_call = NULL;
    if (was_full)
        wake_up(b->jq.wake_fd);
}

int http_body_open(struct http *h, struct err *e)
{
    const struct processor_settings *s = h->o.settings;
    struct http_bodies *b = &h->bodies;

    if (!*s->body)
        return 0;
    if (max_rate_read(s->max_rate, &b->gap_us, e) < 0)
        return err_wrap(e, "processor.max_rate");
    if (jq_filter_init(&b->jq.filter, FILTER_OF_BODY, s->body, e) < 0 ||
        filter_thread_start(&b->jq, h, run, e) < 0)
        return err_wrap(e, "processor.body");
    return 0;
}
