#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "base/web.h"
#include "port/processor.h"
#include "tracker/processor/http/jq_filter.h"
#include "tracker/processor/http/http.h"
#include "tracker/processor/answer/http_answer.h"
#include "tracker/processor/http/http_path.h"
#include "tracker/processor/http/http_request.h"
#include "tracker/processor/http/http_silence.h"
#include "tracker/processor/http/http_token.h"
#include "tracker/processor/http/oauth_fetch.h"
#include "tracker/processor/http/http_trust.h"
#include "tracker/processor/answer/order_echo.h"

/* Shared by http.c (the flow thread), http_body.c and http_result.c (threads that wait for jq), and
 * http_client.c and http_login.c (the thread of libcurl). */

#define HTTP_RETIRED_PER_S 10 /* connections; opening one costs a busy endpoint much time */

/* The user's endpoint, and what earlier calls have shown about it. */
struct http_endpoint {
    const struct processor_options *o;
    struct http_trust trust;
    CURLU *url;
    char *url_text;          /* the same, for processor.path */
    char *socket;            /* path of a Unix domain socket, or NULL */
    bool sends_once;         /* no_answer: reject */
    bool without_http2;      /* HTTP/2 failed and HTTP/1.1 worked */
    int64_t answered_ms;     /* when a call was answered last; monotonic, 0: never */
    int64_t timed_out_ms;    /* when one timed out last, and no other was answered meanwhile */
    struct stat certificate; /* processor.cert_file, as it was seen last */
    int64_t renewed_ms;      /* when that file was found to differ; 0: never */
    int connecting;          /* calls without a connection yet */
    size_t free; /* connections over which a call was answered, and no other began since */
    int64_t retired_ms[HTTP_RETIRED_PER_S]; /* a ring: when the last connections were retired */
    size_t retired;                         /* all of them so far */
    int unreplaced; /* of the last ones, those for which no retry has opened a new connection */
};

/* One attempt. A call can be used for one after another. */
struct http_call {
    struct http_call *next;  /* in the same queue */
    struct http_call *older; /* allocated before this one */
    uint64_t tag;
    int32_t partition; /* of its record */
    int64_t offset;
    bool is_retry;
    bool was_refused;         /* as in struct attempt */
    atomic_bool is_cancelled; /* it is not sent any more, and an answer is dropped */
    struct strbuf headers;    /* of the request; as http_request.h writes them */
    struct strbuf path;       /* of the request, by processor.path */
    struct strbuf body;       /* of the request */
    struct strbuf id, status; /* of its order */
    struct strbuf token;      /* that was sent with it */
    struct http_answer answer;
    CURLcode http2_error; /* after which the request was repeated with HTTP/1.1, or CURLE_OK */

    /* With processor.body. */
    struct strbuf record;     /* its JSON */
    enum filter_end body_end; /* if there is no body, `answer` has only `why` */
    size_t held_bytes;        /* its part of those in struct http_bodies */

    /* Used by the libcurl thread only. */
    struct http_endpoint *endpoint;
    CURL *easy;
    CURLSH *tickets;    /* of TLS, with a client certificate or a connection for each request */
    int64_t renewed_ms; /* of the endpoint, when these tickets began */
    struct curl_slist lines[HTTP_REQUEST_MAX_LINES + 1]; /* `headers` as libcurl's list */
    int64_t begun_ms;
    bool without_http2;
    bool is_connecting;
    bool has_connected; /* since it began last; with a proxy, it has got its tunnel */
    bool is_retired;    /* its connection is closed after the answer */
    int alert;          /* the fatal TLS alert that the endpoint sent, 0 if none */
    char error[CURL_ERROR_SIZE];
};

/* Calls that one thread hands to the other. */
struct http_queue {
    pthread_mutex_t lock;
    struct http_call *first; /* NULL if it is empty */
    struct http_call *last;  /* valid unless it is empty */
};

static inline void http_put(struct http_queue *q, struct http_call *c)
{
    c->next = NULL;
    pthread_mutex_lock(&q->lock);
    if (q->first)
        q->last->next = c;
    else
        q->first = c;
    q->last = c;
    pthread_mutex_unlock(&q->lock);
}

/* Returns the oldest call, or NULL. */
static inline struct http_call *http_take(struct http_queue *q)
{
    struct http_call *c;

    pthread_mutex_lock(&q->lock);
    c = q->first;
    if (c)
        q->first = c->next;
    pthread_mutex_unlock(&q->lock);
    return c;
}

struct http_login {
    struct token file; /* processor.token_file */
    struct err file_error;
    struct oauth_grant grant;
    struct oauth_fetch fetch;
    struct http_queue unsent, refused; /* these wait until the fetch ends */
    int32_t refused_partition;         /* of the last record whose 401 has caused a fetch */
    int64_t refused_offset;
};

/* A thread that waits for jq. */
struct filter_thread {
    bool is_running; /* its setting has a filter */
    pthread_t thread;
    struct http_queue waiting;
    int wake_fd;
    struct jq_filter filter; /* used by that thread only */
};

struct http_bodies {
    struct filter_thread jq;
    int64_t gap_us;           /* of processor.max_rate; 0: no limit */
    atomic_size_t held_bytes; /* of the bodies of all calls in progress */

    /* With a rate, the flow begins no other call until this one is passed on, or has come back
     * without a body. So none pile up here, and one without a body can give its turn back. */
    const struct http_call *_Atomic only_call;

    int64_t next_ms; /* no call is passed on before; used by its thread only */
};

struct http {
    struct processor_options o;
    pthread_t thread;
    atomic_bool is_closing;
    struct http_queue asked;    /* to the libcurl thread */
    struct http_queue answered; /* to the flow thread */
    int asked_fd;               /* an eventfd that wakes the libcurl thread */
    struct http_bodies bodies;
    struct filter_thread results; /* of processor.result */

    /* Used by the libcurl thread only. */
    struct http_endpoint endpoint;
    struct http_login login;
    CURLM *multi;
    int epoll_fd;     /* watches asked_fd and the sockets of libcurl */
    bool has_answers; /* in this turn; the flow thread is not woken yet */

    /* Used by the flow thread only. */
    struct strbuf common_headers; /* the lines with which each request begins */
    struct http_overrides overrides;
    struct http_path path;
    struct http_statuses statuses;
    struct http_silence silence;
    const struct http_call *trial; /* in progress during such a silence, or NULL */
    struct strbuf secret_url;      /* as in struct http_secrets */
    bool has_withheld_login;       /* the log has said so */
    struct order_echo echo;        /* of the last failure; it has the texts of that result */
    bool has_accepted;             /* the endpoint has accepted an order */
    bool has_doubted_route;        /* see http_answer_doubt_route */
    bool has_asked;                /* a call was queued since the last flush */
    struct http_call *judged;      /* has the receipt of the last result */
    struct http_call *newest;      /* start of the list of all calls */
    struct http_call *spare;       /* calls that can be used again */
};

/* ---- http_result.c ---- */

/* Starts the thread if processor.result is set. Returns 0, or -1 with `e`. */
int http_result_open(struct http *h, struct err *e);

/* Returns true if the filter takes the call, which then reaches the flow thread later. */
bool http_result_keeps(struct http *h, struct http_call *c);

/* Hands a call that has ended to the flow thread. */
static inline void http_answer_call(struct http *h, struct http_call *c)
{
    if (http_result_keeps(h, c))
        return;
    http_put(&h->answered, c);
    h->has_answers = true;
}

/* ---- filter_thread.c ---- */

/* Call it after jq_filter_init. Returns 0, or -1 with `e`. */
int filter_thread_start(struct filter_thread *t, struct http *h, void *(*run)(void *http),
                        struct err *e);

/* Call it also if the thread has not started, and before http_client_close. */
void filter_thread_close(struct filter_thread *t, struct http *h);

/* The thread sleeps until it is woken. -1: no limit. */
void filter_thread_wait(const struct filter_thread *t, int timeout_ms);

/* ---- http_body.c ---- */

/* Starts the thread if processor.body is set. Returns 0, or -1 with `e`. */
int http_body_open(struct http *h, struct err *e);

/* Queues a call that has its `record`. The caller wakes the thread. */
void http_body_ask(struct http *h, struct http_call *c);

/* The call has ended, which makes room for others. */
void http_body_end(struct http_bodies *b, struct http_call *c);

/* ---- http_client.c ---- */

/* Returns 0, or -1 with errno. Close in both cases, when the thread has ended. */
int http_client_open(struct http *h);
void http_client_close(struct http *h);

/* The thread of libcurl: sends the calls that are asked, until `is_closing`. */
void *http_client_run(void *http);

/* ---- http_login.c ---- */

void http_login_init(struct http *h);
void http_login_release(struct http *h);

enum http_login_state {
    LOGIN_READY,   /* `text` is the token, or "" if the endpoint needs none */
    LOGIN_PENDING, /* put the calls into `unsent` */
    LOGIN_FAILED,  /* `text` says why */
};

/* Call it before requests are sent. `text` is valid until the next call of these functions. */
enum http_login_state http_login_find(struct http *h, const char **text);

/* Answers a call without sending it. */
void http_login_return(struct http *h, struct http_call *c, const char *why);

/* Call it for each call that has ended. Returns true if it keeps the call, to answer it later. */
bool http_login_keeps(struct http *h, struct http_call *c);

/* The transfer of `fetch` has ended. */
void http_login_end_fetch(struct http *h, CURLcode code);
