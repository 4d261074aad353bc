/* The thread of processor.result. With that setting, a 2xx or 3xx passes it on its way back:
 *
 *   libcurl --waiting--> this thread --answered--> flow thread
 *
 * So a filter that loops delays neither the requests, nor the journal and the commits. */

#include "tracker/processor/http/http_internal.h"

#include "base/utf8.h"
#include "base/wake.h"
#include "tracker/processor/answer/verdict.h"

static void feed_filter(struct filter_thread *t, struct http_queue *fed)
{
    LOCAL_STRBUF response = {0};
    struct http_call *c;

    while (jq_filter_has_room(&t->filter) && (c = http_take(&t->waiting))) {
        strbuf_reset(&response);
        verdict_add_input(&c->answer, &response);
        jq_filter_add(&t->filter, response.data, response.len);
        http_put(fed, c);
    }
}

static void pass_on(struct http *h, struct http_call *c)
{
    struct http_answer *a = &c->answer;
    struct err why;

    a->has_filter_failed = jq_filter_take(&h->results.filter, &a->verdict, &why) != FILTER_DONE;
    if (a->has_filter_failed) {
        strbuf_reset(&a->verdict);
        err_wrap(&why, "processor.result");
        utf8_copy(a->why, sizeof(a->why), why.text);
    }
    http_put(&h->answered, c);
    wake_up(h->o.wake_fd);
}

static void *run(void *http)
{
    struct http *h = http;
    struct http_queue fed = {.lock = PTHREAD_MUTEX_INITIALIZER};

    while (!h->is_closing) {
        struct http_call *c;

        feed_filter(&h->results, &fed);
        if ((c = http_take(&fed)))
            pass_on(h, c);
        else
            filter_thread_wait(&h->results, -1);
    }
    return NULL;
}

bool http_result_keeps(struct http *h, struct http_call *c)
{
    if (!h->results.is_running || c->is_cancelled || !verdict_is_needed(&c->answer))
        return false;
    http_put(&h->results.waiting, c);
    wake_up(h->results.wake_fd);
    return true;
}

int http_result_open(struct http *h, struct err *e)
{
    const char *filter = h->o.settings->result;

    if (!*filter)
        return 0;
    if (jq_filter_init(&h->results.filter, FILTER_OF_RESULT, filter, e) < 0 ||
        filter_thread_start(&h->results, h, run, e) < 0)
        return err_wrap(e, "processor.result");
    return 0;
}
