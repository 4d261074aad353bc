#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/stop.h"
#include "base/version.h"
#include "base/wake.h"
#include "config/reference.h"
#include "record/record_id.h"
#include "support/fake_log.h"
#include "support/test.h"
#include "tracker/processor/http/http.h"

#define PATIENCE_MS 20000  /* limit for steps that take milliseconds */
#define SHORT_MS    3000   /* a test waits this long, but a busy machine must be able to answer */
#define FILTER_MS   300000 /* a filter's second of CPU time may take long on a busy machine */

/* An endpoint that reads a request from each connection, sends the same answer and closes it. */
struct endpoint {
    int fd;
    const char *request_end;    /* NULL: {} */
    bool drops_next;            /* it reads another request before it closes the connection */
    bool keeps_open;            /* it answers each request of a connection */
    bool skips_bodies;          /* it does not understand the second one of a connection */
    _Atomic bool waits;         /* it answers later */
    _Atomic int connections;    /* that it accepted */
    char request[4096];         /* the last one */
    const char *_Atomic answer; /* NULL: it accepts no connection */
    _Atomic size_t answer_len;
    const char *_Atomic login; /* it refuses requests without this text; NULL: none */
    pthread_t thread;
};

struct fixture {
    struct endpoint endpoint;
    char url[64];
    int port_number;
    struct processor_settings settings;
    struct processor_options options;
    struct fake_log log;
    struct log log_port;
    struct clock clock;
    int64_t flow_ms;              /* the time that the port gets */
    int attempt;                  /* the number of the next ones */
    bool was_refused;             /* likewise */
    struct fixture *token_server; /* or NULL */
    struct http *http;
    struct processor port;
};

static struct header one_header;

/* Also libcurl asks this one, so a test need not wait for a minute. */
static _Atomic time_t ahead_s;

int clock_gettime(clockid_t id, struct timespec *t)
{
    long rc = syscall(SYS_clock_gettime, id, t);

    t->tv_sec += ahead_s;
    return (int)rc;
}

/* Reads a whole request. Returns false if the connection ends. */
static bool read_request(struct endpoint *endpoint, int fd)
{
    char *bytes = endpoint->request;
    const char *end = endpoint->request_end ? endpoint->request_end : "{}";
    size_t len = 0;
    ssize_t n;

    while (len < strlen(end) || strcmp(bytes + len - strlen(end), end) != 0) {
        n = read(fd, bytes + len, sizeof(endpoint->request) - 1 - len);
        if (n <= 0)
            return false;
        len += (size_t)n;
        bytes[len] = '\0';
    }
    return true;
}

static const char refusal[] = "HTTP/1.1 401 No\r\ncontent-length: 0\r\n\r\n";

static void *serve(void *ctx)
{
    static const char misread[] =
        "HTTP/1.1 400 Bad\r\nConnection: close\r\ncontent-length: 0\r\n\r\n";
    struct endpoint *endpoint = ctx;
    int fd;

    while ((fd = accept(endpoint->fd, NULL, NULL)) >= 0) {
        bool is_open = true;

        endpoint->connections++;
        read_request(endpoint, fd);
        while (endpoint->waits)
            usleep(1000);
        do {
            bool is_refused = endpoint->login && !strstr(endpoint->request, endpoint->login);

            if (write(fd, is_refused ? refusal : endpoint->answer,
                      is_refused ? strlen(refusal) : endpoint->answer_len) < 0)
                perror("write");
            if (endpoint->drops_next || endpoint->keeps_open)
                is_open = read_request(endpoint, fd);
            if (endpoint->skips_bodies && is_open) {
                is_open = write(fd, misread, strlen(misread)) < 0;
                break;
            }
        } while (endpoint->keeps_open && is_open);
        close(fd);
    }
    return NULL;
}

static void open_endpoint_with(struct fixture *f, const char *answer, size_t answer_len)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t len = sizeof(address);

    f->endpoint.fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    f->endpoint.answer = answer;
    f->endpoint.answer_len = answer_len;
    assert_int_equal(bind(f->endpoint.fd, (struct sockaddr *)&address, sizeof(address)), 0);
    assert_int_equal(listen(f->endpoint.fd, 64), 0);
    assert_int_equal(getsockname(f->endpoint.fd, (struct sockaddr *)&address, &len), 0);
    f->port_number = ntohs(address.sin_port);
    snprintf(f->url, sizeof(f->url), "http://127.0.0.1:%d/", f->port_number);
    if (answer)
        assert_int_equal(pthread_create(&f->endpoint.thread, NULL, serve, &f->endpoint), 0);
}

static void open_endpoint(struct fixture *f, const char *answer)
{
    open_endpoint_with(f, answer, answer ? strlen(answer) : 0);
}

static void close_endpoint(struct fixture *f)
{
    if (f->endpoint.fd < 0)
        return;
    shutdown(f->endpoint.fd, SHUT_RDWR);
    if (f->endpoint.answer)
        pthread_join(f->endpoint.thread, NULL);
    close(f->endpoint.fd);
    f->endpoint.fd = -1;
}

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));

    signal(SIGPIPE, SIG_IGN);
    f->endpoint.fd = -1;
    one_header = (struct header){0};
    f->settings = (struct processor_settings){
        .url = f->url,
        .headers = "",
        .token_file = "",
        .ca_file = "",
        .cert_file = "",
        .key_file = "",
        .method = "POST",
        .path = "",
        .body = "",
        .result = "",
        .statuses = "",
        .proxy = "",
        .max_rate = "",
        .oauth_token_url = "",
        .oauth_client_id = "",
        .oauth_client_secret = "",
        .oauth_scope = "",
        .oauth_params = "",
        .connect_timeout_ms = PATIENCE_MS,
        .far_connect_ms = PATIENCE_MS,
        .timeout_ms = PATIENCE_MS,
        .max_in_flight = 64,
        .max_answer_bytes = 1000,
    };
    f->attempt = 1;
    f->log_port = fake_log_port(&f->log);
    f->options = (struct processor_options){
        .settings = &f->settings,
        .wake_fd = wake_open(),
        .clock = clock_system(),
        .log = &f->log_port,
    };
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    http_close(f->http);
    close_endpoint(f);
    if (f->token_server) {
        f->token_server->endpoint.waits = false;
        close_endpoint(f->token_server);
        free(f->token_server);
    }
    close(f->options.wake_fd);
    fake_log_release(&f->log);
    test_free(f);
    return 0;
}

static void open_http(struct fixture *f)
{
    struct err e = {0};

    if (!http_library_version())
        skip();
    f->http = http_open(&f->options, &f->port, &e);
    assert_non_null(f->http);
}

static enum attempt_start offer(struct fixture *f, uint64_t tag, struct attempt_result *r)
{
    const struct message m = {.topic = "orders",
                              .offset = (int64_t)tag,
                              .timestamp_ms = -1,
                              .value = "{}",
                              .value_len = 2,
                              .headers = &one_header,
                              .header_count = one_header.name ? 1 : 0};
    const struct order_facts order = {.is_json = true, .body = "{}", .body_len = 2};
    const struct record_id id = record_id_of(&m);
    const struct attempt a = {.tag = tag,
                              .message = &m,
                              .order = &order,
                              .id = &id,
                              .number = f->attempt,
                              .was_refused = f->was_refused};

    return f->port.start(f->port.self, &a, f->flow_ms, r);
}

static void ask(struct fixture *f, uint64_t tag)
{
    struct attempt_result r;

    assert_int_equal(offer(f, tag, &r), ATTEMPT_TAKEN);
}

static void wait_result(struct fixture *f, struct attempt_result *r)
{
    int64_t until =
        clock_now_ms() + (*f->settings.body || *f->settings.result ? FILTER_MS : PATIENCE_MS);

    f->port.flush(f->port.self);
    while (!f->port.next_result(f->port.self, f->flow_ms, r)) {
        assert_true(clock_now_ms() < until);
        stop_wait(f->options.wake_fd, -1, 1000);
    }
}

/* Returns the text of the answer. */
static const char *assert_answer(struct fixture *f, uint64_t tag, enum result_kind kind,
                                 enum record_reason reason)
{
    static struct attempt_result r;

    wait_result(f, &r);
    assert_int_equal(r.tag, tag);
    assert_int_equal(r.kind, kind);
    assert_int_equal(r.reason, reason);
    return r.text;
}

#define OK_ANSWER "HTTP/1.1 200 OK\r\norder-receipt: inv-77\r\ncontent-length: 0\r\n\r\n"

EACH_TEST(set_up, tear_down)

TEST(each_attempt_is_answered)
{
    struct fixture *f = *state;
    struct attempt_result r;
    bool was_answered[65] = {false};

    open_endpoint(f, OK_ANSWER);
    open_http(f);
    for (uint64_t tag = 1; tag <= 64; tag++)
        ask(f, tag);
    for (int i = 0; i < 64; i++) {
        wait_result(f, &r);
        assert_int_equal(r.kind, ATTEMPT_OK);
        assert_int_equal(r.status, 200);
        assert_int_equal(r.receipt_len, 6);
        assert_memory_equal(r.receipt, "inv-77", 6);
        assert_in_range(r.tag, 1, 64);
        assert_false(was_answered[r.tag]);
        was_answered[r.tag] = true;
    }
    assert_int_equal(f->port.next_result(f->port.self, 0, &r), 0);
}

TEST(a_percent_sign_in_a_login_is_a_code)
{
    struct fixture *f = *state;

    f->endpoint.login = "Basic azphL2I="; /* k:a/b */
    open_endpoint(f, OK_ANSWER);
    snprintf(f->url, sizeof(f->url), "http://k:a%%2Fb@127.0.0.1:%d/", f->port_number);
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK, RECORD_REASON_NONE);
}

/* Newer versions of libcurl take six hours for any longer time. */
#define SIX_HOURS_MS 21600000

TEST(retry_after_is_in_seconds_or_a_date)
{
    static const struct {
        const char *value;
        int64_t min_ms, max_ms;
    } cases[] = {
        {"120", 120000, 120000},
        {"0", 0, 0},
        {"soon", 0, 0},
        {"-5", 0, 0},
        {"Sun, 22 Nov 1998 12:49:42 GMT", 0, 0},
        {"Fri, 31 Dec 2100 23:59:59 GMT", SIX_HOURS_MS, INT64_MAX},
        {"Friday, 31-Dec-60 23:59:59 GMT", SIX_HOURS_MS, INT64_MAX},
        {"Fri Dec 31 23:59:59 2100", SIX_HOURS_MS, INT64_MAX},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char answer[200];
        struct attempt_result r;

        snprintf(answer, sizeof(answer),
                 "HTTP/1.1 503 Busy\r\nretry-after: %s\r\ncontent-length: 0\r\n\r\n",
                 cases[i].value);
        open_endpoint(f, answer);
        open_http(f);
        ask(f, i);
        wait_result(f, &r);
        if (r.retry_after_ms < cases[i].min_ms || r.retry_after_ms > cases[i].max_ms)
            fail_msg("%s: %lld ms", cases[i].value, (long long)r.retry_after_ms);
        http_close(f->http);
        f->http = NULL;
        close_endpoint(f);
    }
}

/* libcurl does it five times for each of its handles. */
TEST(a_request_that_meets_a_closed_connection_is_sent_again_however_often)
{
    struct fixture *f = *state;

    f->endpoint.drops_next = true;
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    for (uint64_t tag = 1; tag <= 20; tag++) {
        ask(f, tag);
        assert_answer(f, tag, ATTEMPT_OK, RECORD_REASON_NONE);
    }
}

/* Behind a load balancer for connections, a new replica would get none. */
TEST(a_connection_is_not_used_for_more_than_a_minute)
{
    struct fixture *f = *state;

    f->endpoint.keeps_open = true;
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    for (uint64_t tag = 1; tag <= 4; tag++) {
        if (tag == 4)
            ahead_s += 61;
        ask(f, tag);
        assert_answer(f, tag, ATTEMPT_OK, RECORD_REASON_NONE);
        assert_int_equal(f->endpoint.connections, tag < 4 ? 1 : 2);
    }
}

TEST(a_request_with_too_many_headers_is_sent_again_without_those_of_the_record)
{
    struct fixture *f = *state;

    one_header = (struct header){"tenant", "eu", 2};
    open_endpoint(f, "HTTP/1.1 431 Too Large\r\ncontent-length: 0\r\n\r\n");
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_REJECT, RECORD_PROCESS);
    assert_int_equal(f->endpoint.connections, 2);
    assert_non_null(strstr(f->endpoint.request, "ce-id: "));
    assert_null(strstr(f->endpoint.request, "order-header-"));
    assert_int_equal(fake_log_count(&f->log, EVENT_RECORD_HEADERS_OMITTED), 1);
}

TEST(no_answer_in_time_is_a_timeout)
{
    struct fixture *f = *state;

    open_endpoint(f, NULL);
    f->settings.timeout_ms = 3000;
    open_http(f);
    ask(f, 1);
    assert_string_equal(assert_answer(f, 1, ATTEMPT_RETRY, RECORD_TIMEOUT), "no answer in 3000 ms");
}

TEST(an_answer_without_an_end_is_its_status)
{
    struct fixture *f = *state;

    f->endpoint.drops_next = true;
    open_endpoint(f, "HTTP/1.1 200 OK\r\n\r\nbooked");
    f->settings.timeout_ms = SHORT_MS;
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK, 0);
}

/* Its status may have been sent before the order was processed. */
TEST(an_answer_whose_end_is_still_to_come_is_none)
{
    static const char *const answers[] = {
        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nbook",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nbook\r\n",
        "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nbook", "HTTP/1.0 200 OK\r\n\r\nbook"};
    struct fixture *f = *state;

    f->endpoint.drops_next = true;
    f->settings.timeout_ms = SHORT_MS / 2;
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        open_endpoint(f, answers[i]);
        open_http(f);
        ask(f, i);
        assert_answer(f, i, ATTEMPT_RETRY, RECORD_TIMEOUT);
        http_close(f->http);
        f->http = NULL;
        close_endpoint(f);
    }
}

TEST(no_answer_after_one_over_the_same_connection_is_a_timeout)
{
    struct fixture *f = *state;

    f->endpoint.keeps_open = true;
    open_endpoint(f, OK_ANSWER);
    f->settings.timeout_ms = SHORT_MS;
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK, RECORD_REASON_NONE);
    f->endpoint.answer_len = 0;
    ask(f, 2);
    assert_answer(f, 2, ATTEMPT_RETRY, RECORD_TIMEOUT);
}

TEST(nobody_there_is_no_fault_of_the_order)
{
    struct fixture *f = *state;

    open_endpoint(f, NULL);
    close_endpoint(f);
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_UNAVAILABLE, RECORD_REASON_NONE);
}

TEST(no_time_to_connect_is_no_fault_of_the_order)
{
    struct fixture *f = *state;

    /* The endpoint never answers the TLS handshake, which is a part of connecting. */
    open_endpoint(f, NULL);
    snprintf(f->url, sizeof(f->url), "https://127.0.0.1:%d/", f->port_number);
    f->settings.connect_timeout_ms = 100;
    open_http(f);
    ask(f, 1);
    assert_non_null(strstr(assert_answer(f, 1, ATTEMPT_UNAVAILABLE, RECORD_REASON_NONE),
                           "no connection within processor.connect_timeout_ms: "));
}

TEST(a_tunnel_has_a_time_limit_of_its_own)
{
    struct fixture *f = *state;

    open_endpoint(f, NULL);
    f->settings.proxy = f->url;
    f->settings.far_connect_ms = 100;
    open_http(f);
    ask(f, 1);
    assert_non_null(strstr(assert_answer(f, 1, ATTEMPT_UNAVAILABLE, RECORD_REASON_NONE),
                           "through processor.proxy within processor.connect_timeout_ms: "));
}

TEST(an_answer_that_is_none_is_tried_again)
{
    static const char *const answers[] = {
        "",
        "HTTP/1.1 200 O",
        "HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\nhalf",
        "220 this is a mail server\r\n",
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        open_endpoint(f, answers[i]);
        open_http(f);
        ask(f, 1);
        assert_true(*assert_answer(f, 1, ATTEMPT_RETRY, RECORD_PROCESS) != '\0');
        http_close(f->http);
        f->http = NULL;
        close_endpoint(f);
    }
}

TEST(too_many_headers_are_named_as_the_reason)
{
    static char answer[400000] = "HTTP/1.1 200 OK\r\n";
    struct fixture *f = *state;
    size_t len = strlen(answer);

    for (; len + 1005 < sizeof(answer); len += 1005)
        snprintf(answer + len, sizeof(answer) - len, "x: %01000d\r\n", 0);
    open_endpoint_with(f, answer, len);
    open_http(f);
    ask(f, 1);
    assert_non_null(
        strstr(assert_answer(f, 1, ATTEMPT_RETRY, RECORD_PROCESS), "Too large response headers"));
}

TEST(an_endpoint_that_did_not_read_the_last_order_gets_the_next_one_again)
{
    struct fixture *f = *state;

    f->endpoint.keeps_open = f->endpoint.skips_bodies = true;
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    for (uint64_t tag = 1; tag <= 3; tag++) {
        ask(f, tag);
        assert_answer(f, tag, ATTEMPT_OK, RECORD_REASON_NONE);
    }
    assert_int_equal(f->endpoint.connections, 3);
}

TEST(a_long_body_is_cut_off_and_the_status_counts)
{
    struct fixture *f = *state;
    static char answer[10000] = "HTTP/1.1 422 No\r\n\r\n";
    const char *text;

    memset(answer + strlen(answer), 'x', sizeof(answer) - strlen(answer) - 1);
    open_endpoint(f, answer);
    open_http(f);
    ask(f, 1);
    text = assert_answer(f, 1, ATTEMPT_REJECT, RECORD_PROCESS);
    assert_int_equal(strlen(text), strlen("answered 422: ") + 256);
}

#define DEFLATED "\xcb\xcb\x57\x28\x2e\x4d\xce\x50\x48\x2e\x2d\x2e\xc9\xcf\x4d\x2d\x02\x00"
#define GZIPPED  "\x1f\x8b\x08\0\0\0\0\0\x02\x03" DEFLATED "\x0f\x4f\x91\xf8\x10\0\0\0"

/* Some servers compress their error pages without being asked to. */
TEST(a_compressed_body_is_decoded)
{
    static const struct {
        const char *encoding, *body;
        size_t len;
        const char *text;
    } cases[] = {
        {"gzip", GZIPPED, sizeof(GZIPPED) - 1, "no such customer"},
        {"deflate", DEFLATED, sizeof(DEFLATED) - 1, "no such customer"},
        {"utf-8", "no", 2, "(a body whose content-encoding cannot be decoded)"},
        {"gzip", "no", 2, "(a body whose content-encoding cannot be decoded)"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
        size_t at = i / 2;
        bool is_chunked = i % 2;
        char answer[256], expected[256];
        int len = snprintf(answer, sizeof(answer), "HTTP/1.1 422 No\r\ncontent-encoding: %s\r\n",
                           cases[at].encoding);

        len += snprintf(answer + len, sizeof(answer) - (size_t)len,
                        is_chunked ? "transfer-encoding: chunked\r\n\r\n%zx\r\n"
                                   : "content-length: %zu\r\n\r\n",
                        cases[at].len);
        memcpy(answer + len, cases[at].body, cases[at].len);
        memcpy(answer + len + cases[at].len, "\r\n0\r\n\r\n", 8);
        open_endpoint_with(f, answer, (size_t)len + cases[at].len + (is_chunked ? 7 : 0));
        open_http(f);
        ask(f, 1);
        snprintf(expected, sizeof(expected), "answered 422: %s", cases[at].text);
        assert_string_equal(assert_answer(f, 1, ATTEMPT_REJECT, RECORD_PROCESS), expected);
        http_close(f->http);
        f->http = NULL;
        close_endpoint(f);
    }
}

TEST(a_cancelled_attempt_has_no_answer)
{
    struct fixture *f = *state;

    open_endpoint(f, OK_ANSWER);
    open_http(f);
    ask(f, 1);
    f->port.cancel(f->port.self, 1);
    f->port.flush(f->port.self);
    ask(f, 2);
    f->port.flush(f->port.self);
    f->port.cancel(f->port.self, 3);
    assert_answer(f, 2, ATTEMPT_OK, RECORD_REASON_NONE);
}

/* Another tracker may have its partition, and send it, too. */
TEST(a_cancelled_attempt_is_not_sent_again)
{
    struct fixture *f = *state;

    f->endpoint.waits = true;
    open_endpoint(f, "HTTP/1.1 431 Too large\r\ncontent-length: 0\r\n\r\n");
    open_http(f);
    ask(f, 1);
    f->port.flush(f->port.self);
    while (f->endpoint.connections == 0)
        usleep(1000);
    f->port.cancel(f->port.self, 1);
    f->endpoint.waits = false;
    ask(f, 2);
    assert_answer(f, 2, ATTEMPT_REJECT, RECORD_PROCESS);
    assert_int_equal(f->endpoint.connections, 3); /* the second one was sent again with less */
}

TEST(a_close_does_not_wait_for_answers)
{
    struct fixture *f = *state;
    int64_t began_ms;

    open_endpoint(f, NULL);
    open_http(f);
    for (uint64_t tag = 1; tag <= 64; tag++)
        ask(f, tag);
    f->port.flush(f->port.self);
    ask(f, 65);
    stop_wait(f->options.wake_fd, -1, 100);
    began_ms = clock_now_ms();
    http_close(f->http);
    f->http = NULL;
    assert_true(clock_now_ms() - began_ms < PATIENCE_MS / 2);
}

TEST(a_request_asks_for_json)
{
    struct fixture *f = *state;

    open_endpoint(f, OK_ANSWER);
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK, RECORD_REASON_NONE);
    assert_non_null(strstr(f->endpoint.request, "\nAccept: */*;q=0.1,application/json\r"));
    assert_non_null(strstr(f->endpoint.request, "\nUser-Agent: order-tracker/" SUITE_VERSION "\r"));
    assert_null(strstr(f->endpoint.request, "Accept: */*\r"));
}

TEST(the_headers_of_the_settings_are_sent_and_replace_the_defaults)
{
    struct fixture *f = *state;

    f->settings.headers = "x-api-key: s3cret, accept: a/b, c/d, user-agent: shop, host: shop.test";
    open_endpoint(f, "HTTP/1.1 422 No\r\ncontent-length: 9\r\n\r\nno s3cret");
    open_http(f);
    ask(f, 1);
    assert_string_equal(assert_answer(f, 1, ATTEMPT_REJECT, RECORD_PROCESS),
                        "answered 422: no ********");
    assert_non_null(strstr(f->endpoint.request,
                           "\nx-api-key: s3cret\r\naccept: a/b, c/d\r\nuser-agent: shop\r"));
    assert_non_null(strcasestr(f->endpoint.request, "\nhost: shop.test\r"));
    assert_null(strstr(f->endpoint.request, "Accept:"));
    assert_null(strstr(f->endpoint.request, "User-Agent:"));
    assert_null(strstr(f->endpoint.request, "127.0.0.1"));
}

TEST(the_settings_can_set_the_content_type_and_drop_the_idempotency_key)
{
    struct fixture *f = *state;

    f->settings.headers = "Idempotency-Key: , Content-Type: application/merge-patch+json";
    open_endpoint(f, "HTTP/1.1 415 No\r\n\r\nnot application/merge-patch+json");
    open_http(f);
    ask(f, 1);
    assert_string_equal(assert_answer(f, 1, ATTEMPT_REJECT, RECORD_PROCESS),
                        "answered 415: not application/merge-patch+json");
    assert_non_null(strstr(f->endpoint.request, "Content-Type: application/merge-patch+json\r\n"));
    assert_null(strstr(f->endpoint.request, "content-type"));
    assert_null(strcasestr(f->endpoint.request, "idempotency-key"));
}

TEST(only_an_accepted_order_ends_the_doubt_about_a_400_with_a_web_page)
{
    static const char page[] = "HTTP/1.1 400 Bad\r\ncontent-length: 6\r\n\r\n<html>";
    static const struct {
        const char *answer;
        enum result_hint hint;
    } steps[] = {{"HTTP/1.1 422 No\r\ncontent-length: 0\r\n\r\n", HINT_NONE},
                 {page, HINT_DOUBTFUL_REFUSAL},
                 {OK_ANSWER, HINT_NONE},
                 {page, HINT_NONE},
                 {page, HINT_NONE}};
    struct fixture *f = *state;
    struct attempt_result r;

    open_endpoint(f, page);
    open_http(f);
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
        f->endpoint.answer = steps[i].answer;
        f->endpoint.answer_len = strlen(steps[i].answer);
        ask(f, i + 1);
        wait_result(f, &r);
        assert_int_equal(r.hint, steps[i].hint);
    }
}

TEST(the_log_names_a_header_that_does_not_fit)
{
    static const char value[5000] = "a";
    struct fixture *f = *state;

    one_header = (struct header){"on-behalf-of", value, sizeof(value)};
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    ask(f, 7);
    assert_answer(f, 7, ATTEMPT_OK, RECORD_REASON_NONE);
    assert_string_equal(fake_log_last(&f->log, EVENT_RECORD_HEADERS_OMITTED)->error,
                        "on-behalf-of");
}

static void answer_with(struct fixture *f, const char *answer)
{
    f->endpoint.answer = answer;
    f->endpoint.answer_len = strlen(answer);
}

static _Atomic int64_t own_ms;

static int64_t read_own_clock(void *)
{
    return own_ms;
}

TEST(a_5xx_retires_its_connection_but_at_most_ten_in_a_second)
{
    struct fixture *f = *state;
    uint64_t tag = 0;

    own_ms = 5000;
    f->clock = *clock_system();
    f->clock.mono_ms = read_own_clock;
    f->options.clock = &f->clock;
    f->endpoint.keeps_open = true;
    open_endpoint(f, "HTTP/1.1 404 No\r\ncontent-length: 0\r\n\r\n");
    open_http(f);
    for (int i = 0; i < 2; i++) {
        ask(f, ++tag);
        assert_answer(f, tag, ATTEMPT_RETRY, RECORD_PROCESS);
    }
    assert_int_equal(f->endpoint.connections, 1);
    answer_with(f, "HTTP/1.1 500 No\r\ncontent-length: 2\r\n\r\nno");
    for (int i = 0; i < 30; i++) {
        own_ms += i == 15 ? 1000 : 0;
        ask(f, ++tag);
        assert_string_equal(assert_answer(f, tag, ATTEMPT_RETRY, RECORD_PROCESS),
                            "answered 500: no");
    }
    assert_int_equal(f->endpoint.connections, 21);
}

TEST(the_first_empty_200_of_caddy_itself_is_a_warning)
{
    static const char own[] = "HTTP/1.1 200 OK\r\nServer: Caddy\r\ncontent-length: 0\r\n\r\n";
    static const struct {
        const char *answer;
        bool warns;
    } steps[] = {
        {"HTTP/1.1 200 OK\r\nServer: Caddy\r\nVia: 1.1 Caddy\r\ncontent-length: 0\r\n\r\n", false},
        {"HTTP/1.1 200 OK\r\nServer: Caddy\r\nServer: puma\r\ncontent-length: 0\r\n\r\n", false},
        {"HTTP/1.1 200 OK\r\nServer: Caddy\r\norder-result: ok\r\ncontent-length: 0\r\n\r\n",
         false},
        {"HTTP/1.1 200 OK\r\nServer: Caddy\r\ncontent-length: 2\r\n\r\nok", false},
        {"HTTP/1.1 204 OK\r\nServer: Caddy\r\n\r\n", false},
        {own, true},
        {own, false},
    };
    struct fixture *f = *state;

    open_endpoint(f, own);
    open_http(f);
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
        answer_with(f, steps[i].answer);
        ask(f, i + 1);
        assert_int_equal(*assert_answer(f, i + 1, ATTEMPT_OK, RECORD_REASON_NONE) != '\0',
                         steps[i].warns);
    }
}

/* Answers the request of the next new connection, and returns that connection. */
static int answer_new_connection(struct fixture *f, const char *answer)
{
    int fd;

    f->port.flush(f->port.self);
    assert_int_equal(poll(&(struct pollfd){.fd = f->endpoint.fd, .events = POLLIN}, 1, PATIENCE_MS),
                     1);
    fd = accept(f->endpoint.fd, NULL, NULL);
    assert_true(read_request(&f->endpoint, fd));
    assert_int_equal(write(fd, answer, strlen(answer)), strlen(answer));
    return fd;
}

TEST(a_retry_after_a_5xx_takes_none_of_the_other_open_connections)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int fds[3];

    open_endpoint(f, NULL);
    open_http(f);
    ask(f, 1);
    ask(f, 2);
    f->port.flush(f->port.self);
    fds[0] = accept(f->endpoint.fd, NULL, NULL); /* it is busy, so the other call cannot use it */
    fds[1] = answer_new_connection(f, "HTTP/1.1 500 No\r\ncontent-length: 0\r\n\r\n");
    assert_true(read_request(&f->endpoint, fds[0]));
    assert_int_equal(write(fds[0], OK_ANSWER, strlen(OK_ANSWER)), strlen(OK_ANSWER));
    wait_result(f, &r);
    wait_result(f, &r);
    f->attempt = 2;
    ask(f, 3);
    fds[2] = answer_new_connection(f, OK_ANSWER);
    assert_answer(f, 3, ATTEMPT_OK, RECORD_REASON_NONE);
    for (int i = 0; i < 3; i++)
        close(fds[i]);
}

/* ---- an API that was not written for us ---- */

static struct attempt_result start_unsent(struct fixture *f, const char *value)
{
    const struct message m = {.topic = "orders", .value = value, .value_len = value ? 2 : 0};
    const struct order_facts order = {
        .is_json = true, .body = value ? value : "null", .body_len = value ? 2 : 4};
    const struct attempt a = {.message = &m, .order = &order, .number = 1};
    struct attempt_result r;

    assert_int_equal(f->port.start(f->port.self, &a, 0, &r), ATTEMPT_ANSWERED);
    assert_int_equal(r.kind, ATTEMPT_REJECT);
    assert_true(r.is_unsent);
    return r;
}

TEST(a_tombstone_overwrites_no_stored_order)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->settings.method = "put";
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    r = start_unsent(f, NULL);
    assert_int_equal(r.hint, HINT_NONE);
    assert_non_null(strstr(r.text, "order.skip_statuses: (tombstone)"));
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_OK, RECORD_REASON_NONE);
    assert_memory_equal(f->endpoint.request, "PUT / ", 6);
}

TEST(before_an_order_is_accepted_a_missing_value_may_be_a_misspelt_placeholder)
{
    struct fixture *f = *state;

    f->settings.path = "/orders/{order.nmber}";
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    assert_int_equal(start_unsent(f, "{}").hint, HINT_DOUBTFUL_REFUSAL);
}

TEST(a_failure_at_the_end_of_a_long_body_is_seen)
{
    struct fixture *f = *state;
    LOCAL_STRBUF answer = {0};

    f->settings.max_answer_bytes = 200000;
    strbuf_addf(&answer,
                "HTTP/1.1 200 OK\r\ncontent-length: 100027\r\n\r\n"
                "{\"note\":\"%100000s\",\"success\":false}",
                "");
    open_endpoint(f, answer.data);
    open_http(f);
    ask(f, 1);
    assert_answer(f, 1, ATTEMPT_REJECT, RECORD_PROCESS);
}

static struct attempt_result respond(struct fixture *f, const char *head, const char *body)
{
    static char answer[400];
    struct attempt_result r;

    snprintf(answer, sizeof(answer), "HTTP/1.1 %s\r\ncontent-length: %zu\r\n\r\n%s", head,
             strlen(body), body);
    f->endpoint.answer = answer;
    f->endpoint.answer_len = strlen(answer);
    ask(f, 1);
    wait_result(f, &r);
    return r;
}

TEST(the_filter_of_results_decides_about_a_2xx_or_3xx_without_the_header)
{
    static const struct {
        const char *head, *body;
        enum result_kind kind;
        enum result_hint hint;
        const char *text;
    } cases[] = {
        {"302 Found\r\nLocation: /stored", "", ATTEMPT_OK, HINT_NONE, ""},
        {"302 Found\r\nLocation: /login", "", ATTEMPT_RETRY, HINT_NONE, "/login"},
        {"200 OK", "{\"code\":0,\"error\":\"none\"}", ATTEMPT_OK, HINT_NONE, ""},
        {"200 OK", "\xef\xbb\xbf{\"code\":7,\"why\":\"Gr\xf6sse\"}", ATTEMPT_REJECT, HINT_NONE,
         "answered 200: Gr\uFFFDsse"},
        {"200 OK", "{\"code\":9}", ATTEMPT_RETRY, HINT_BUSY, "answered 200: {\"code\":9}"},
        {"200 OK", "{\"success\":false}", ATTEMPT_REJECT, HINT_UNCONFIRMED, "success"},
        {"204 No Content", "", ATTEMPT_OK, HINT_NONE, ""},
        {"200 OK", "back soon", ATTEMPT_REJECT, HINT_UNCONFIRMED, "200: processor.result: "},
        {"200 OK\r\norder-result: ok", "{\"code\":7}", ATTEMPT_OK, HINT_NONE, ""},
        {"500 Error", "{\"code\":0}", ATTEMPT_RETRY, HINT_NONE, "answered 500"},
    };
    struct fixture *f = *state;

    f->settings.result = "if .headers.location == \"/stored\" or .body.code == 0 then \"ok\""
                         " elif .body.code == 7 then {result: \"reject\", error: .body.why}"
                         " elif .body.code == 9 then {result: \"retry\", retry_after_ms: 1500}"
                         " else null end";
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct attempt_result r = respond(f, cases[i].head, cases[i].body);

        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(r.hint, cases[i].hint);
        assert_non_null(strstr(r.text, cases[i].text));
        assert_int_equal(*r.text == '\0', r.kind == ATTEMPT_OK);
        assert_int_equal(r.retry_after_ms, r.hint == HINT_BUSY ? 1500 : 0);
    }
}

TEST(the_log_does_not_get_what_a_failing_filter_of_results_quotes)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->settings.result = "error(.body)";
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    r = respond(f, "200 OK", "Mrs Exampleton");
    assert_non_null(strstr(r.explanation.summary, "Exampleton"));
    assert_null(strstr(r.explanation.masked, "Exampleton"));
    assert_string_equal(r.logged,
                        "answered 200: processor.result: the filter fails for this response");
}

TEST(a_refused_tunnel_is_an_outage_and_no_lost_request)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_endpoint(f, "HTTP/1.1 500 No\r\ncontent-length: 0\r\n\r\n");
    f->settings.proxy = f->url;
    f->endpoint.request_end = "\r\n\r\n";
    open_http(f);
    ask(f, 1);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_false(r.is_alone || r.has_lost_request);
    assert_non_null(strstr(r.text, "processor.proxy"));
    assert_memory_equal(f->endpoint.request, "CONNECT ", 8);
}

/* ---- processor.body ---- */

TEST(the_flow_does_not_wait_for_a_filter_and_with_a_rate_no_calls_pile_up_behind_it)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->settings.body = "until(false; .)";
    f->settings.max_rate = "5/s";
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    ask(f, 1);
    assert_int_equal(offer(f, 2, &r), ATTEMPT_FULL);
    wait_result(f, &r);
    assert_true(r.is_unsent);
    assert_int_equal(r.hint, HINT_DOUBTFUL_REFUSAL);
    assert_int_equal(f->port.next_result(f->port.self, 0, &r), 0);
    assert_non_null(strstr(start_unsent(f, NULL).text, "not sent with processor.body"));
    ask(f, 2);
    f->port.flush(f->port.self);
    assert_int_equal(f->endpoint.connections, 0);
}

TEST(huge_bodies_are_not_all_held_at_once)
{
    struct fixture *f = *state;
    struct attempt_result r;
    int64_t first_ms;

    f->settings.body = "\"x\" * 1000 * 12000";
    f->settings.timeout_ms = SHORT_MS;
    open_endpoint(f, NULL);
    open_http(f);
    for (uint64_t tag = 1; tag <= 4; tag++)
        ask(f, tag);
    wait_result(f, &r);
    first_ms = clock_now_ms();
    while (r.tag != 4)
        wait_result(f, &r);
    assert_false(r.is_unsent);
    /* The fourth request has begun only when the first had ended. */
    assert_true(clock_now_ms() - first_ms >= SHORT_MS * 9 / 10);
}

TEST(the_log_does_not_get_a_text_that_only_the_body_has)
{
    static char *const filters[] = {"{to: \"ANN LEE\"}", "\"to=ANN%20LEE&b=}\"",
                                    "\"to=ANN+LEE&b=}\"", "\"<to>ANN LEE</to>}\""};
    struct fixture *f = *state;
    struct attempt_result r;

    f->endpoint.request_end = "}";
    f->settings.max_rate = "1000/s";
    open_endpoint(f, "HTTP/1.1 422 No\r\n\r\nwe do not know ANN LEE");
    for (size_t i = 0; i < sizeof(filters) / sizeof(*filters); i++) {
        http_close(f->http);
        f->settings.body = filters[i];
        open_http(f);
        ask(f, 1);
        wait_result(f, &r);
        assert_string_equal(r.logged, "answered 422: we do not know #");
    }
}

/* ---- no_answer: reject ---- */

TEST(a_request_that_must_not_be_repeated_never_meets_a_used_connection)
{
    struct fixture *f = *state;
    struct attempt_result r;

    f->settings.statuses = "no_answer: reject";
    f->endpoint.drops_next = true;
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    for (uint64_t tag = 1; tag <= 3; tag++) {
        ask(f, tag);
        wait_result(f, &r);
        assert_int_equal(r.kind, ATTEMPT_OK);
        assert_int_equal(r.repeats, 0);
    }
}

TEST(after_ten_requests_without_an_answer_only_one_in_30_seconds_is_sent)
{
    static const char *const trials[] = {"", "HTTP/1.1 504 No\r\n\r\n", "HTTP/1.1 503 No\r\n\r\n",
                                         "HTTP/1.1 422 No\r\n\r\n"};
    struct fixture *f = *state;
    struct attempt_result r;

    f->settings.statuses = "no_answer: reject";
    open_endpoint(f, "");
    open_http(f);
    for (uint64_t tag = 1; tag <= 10; tag++) {
        ask(f, tag);
        assert_answer(f, tag, ATTEMPT_REJECT, RECORD_PROCESS);
    }
    for (size_t i = 0; i < sizeof(trials) / sizeof(*trials); i++) {
        f->endpoint.answer = trials[i];
        f->endpoint.answer_len = strlen(trials[i]);
        f->flow_ms += 29999;
        assert_int_equal(offer(f, 11, &r), ATTEMPT_ANSWERED);
        assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
        f->flow_ms++;
        ask(f, 11);
        assert_int_equal(offer(f, 12, &r), ATTEMPT_FULL);
        wait_result(f, &r);
        assert_int_equal(f->port.next_result(f->port.self, f->flow_ms, &r), 0);
    }
    ask(f, 12);
    ask(f, 13);
}

/* ---- OAuth ---- */

#define TOKEN(text) "HTTP/1.1 200 OK\r\n\r\n{\"access_token\":\"" text "\"}"

static struct endpoint *open_with_oauth(struct fixture *f, const char *answer)
{
    f->token_server = calloc(1, sizeof(*f->token_server));
    f->token_server->endpoint.request_end = "client_credentials";
    open_endpoint(f->token_server, answer);
    f->settings.oauth_token_url = f->token_server->url;
    f->settings.oauth_client_id = "tracker";
    f->settings.oauth_client_secret = "the-secret-phrase";
    f->settings.oauth_send_secret = "header";
    f->options.read_secret = reference_read_secret;
    open_endpoint(f, OK_ANSWER);
    open_http(f);
    return &f->token_server->endpoint;
}

static enum result_kind next_kind(struct fixture *f)
{
    struct attempt_result r;

    wait_result(f, &r);
    return r.kind;
}

/* With a slow rate, each refusal comes late enough for another token. */
TEST(a_refused_order_goes_again_with_a_new_token_but_only_once)
{
    struct fixture *f = *state;
    struct endpoint *server = open_with_oauth(f, TOKEN("first-token"));

    ask(f, 1);
    assert_int_equal(next_kind(f), ATTEMPT_OK);
    f->endpoint.login = "another audience";
    server->answer = TOKEN("second-token");
    server->answer_len = strlen(TOKEN("second-token"));
    ask(f, 2);
    assert_int_equal(next_kind(f), ATTEMPT_AGAIN);
    ahead_s += 11;
    server->answer = TOKEN("third-token");
    server->answer_len = strlen(TOKEN("third-token"));
    f->was_refused = true;
    ask(f, 2);
    assert_int_equal(next_kind(f), ATTEMPT_UNAVAILABLE);
    assert_non_null(strstr(f->endpoint.request, "Bearer second-token"));
}

static void send_with_login(struct fixture *f, uint64_t tag, const char *login)
{
    f->endpoint.login = login;
    ask(f, tag);
    next_kind(f);
}

TEST(only_the_success_of_the_refused_order_shows_that_a_new_token_has_helped)
{
    struct fixture *f = *state;
    const struct endpoint *server = open_with_oauth(f, TOKEN("the-token"));

    for (int i = 0; i < 6; i++) {
        ahead_s += 300;
        send_with_login(f, 1, "another audience");
        send_with_login(f, 2, NULL);
    }
    ahead_s += 11;
    send_with_login(f, 1, "another audience");
    assert_int_equal(server->connections, 7);
    send_with_login(f, 1, NULL);
    send_with_login(f, 3, "a token that is not revoked");
    assert_int_equal(server->connections, 8);
}

TEST(a_token_server_that_repeats_the_secret_does_not_give_it_away)
{
    struct fixture *f = *state;
    struct attempt_result r;

    open_with_oauth(f, "HTTP/1.1 401 No\r\n\r\n{\"error\":\"invalid_client\",\"error_description\":"
                       "\"the-secret-phrase in dHJhY2tlcjp0aGUtc2VjcmV0LXBocmFzZQ== is old\"}");
    ask(f, 1);
    wait_result(f, &r);
    assert_int_equal(r.kind, ATTEMPT_UNAVAILABLE);
    assert_non_null(strstr(r.text, "invalid_client"));
    assert_null(strstr(r.text, "secret-phrase"));
    assert_null(strstr(r.text, "dHJhY2tlcjp0"));
}

static void ask_while_the_server_waits(struct fixture *f, struct endpoint *server, uint64_t count)
{
    server->waits = true;
    for (uint64_t tag = 1; tag <= count; tag++)
        ask(f, tag);
    f->port.flush(f->port.self);
    while (server->connections == 0)
        usleep(1000);
}

TEST(with_a_rate_the_calls_that_have_waited_for_a_token_do_not_leave_in_a_burst)
{
    struct fixture *f = *state;
    struct endpoint *server;
    int again = 0;

    f->settings.max_rate = "5/s";
    server = open_with_oauth(f, TOKEN("first-token"));
    ask_while_the_server_waits(f, server, 3);
    server->waits = false;
    for (int i = 0; i < 3; i++)
        again += next_kind(f) == ATTEMPT_AGAIN;
    assert_int_equal(again, 2);
    assert_int_equal(f->endpoint.connections, 1);
}

TEST(a_call_that_is_cancelled_while_it_waits_for_a_token_is_not_sent)
{
    struct fixture *f = *state;
    struct endpoint *server = open_with_oauth(f, TOKEN("first-token"));

    ask_while_the_server_waits(f, server, 2);
    f->port.cancel(f->port.self, 1);
    server->waits = false;
    assert_answer(f, 2, ATTEMPT_OK, RECORD_REASON_NONE);
    assert_int_equal(f->endpoint.connections, 1);
}

TEST(closing_does_not_wait_for_the_token_server)
{
    struct fixture *f = *state;

    ask_while_the_server_waits(f, open_with_oauth(f, TOKEN("first-token")), 2);
    http_close(f->http);
    f->http = NULL;
    assert_int_equal(f->endpoint.connections, 0);
}
