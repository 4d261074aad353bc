#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#include "monitor/web/httpd.h"
#include "support/fake_clock.h"
#include "support/test.h"

/* The server and its clients share one thread: first the client's bytes go into the socket, then
 * the server runs. */

#define LARGE_BYTES 12000000

struct stage {
    struct httpd *h;
    struct fake_clock time;
    struct clock clock;
    int port;
    int asked;
};

static void answer(void *self, const struct httpd_request *r, struct httpd_answer *answer)
{
    struct stage *s = self;

    s->asked++;
    if (strcmp(r->path, "/count") == 0) {
        struct httpd_arguments arguments;

        httpd_arguments(r, &arguments);
        strbuf_addf(&answer->body, "%zu arguments; ", arguments.count);
    }
    if (strcmp(r->path, "/large") == 0)
        strbuf_addf(&answer->body, "%*s", LARGE_BYTES, "");
    if (strcmp(r->path, "/nothing") == 0)
        answer->status = 404;
    strbuf_addf(&answer->body, "%s for %s", r->path, r->accept ? r->accept : "-");
}

static int set_up(void **state)
{
    struct stage *s = calloc(1, sizeof(*s));
    struct sockaddr_in at;
    socklen_t len = sizeof(at);
    struct err e = {0};
    int fd = endpoint_listen(&(struct endpoint){"127.0.0.1", "0"}, &e);

    assert_int_equal(getsockname(fd, (struct sockaddr *)&at, &len), 0);
    s->port = ntohs(at.sin_port);
    s->time = (struct fake_clock){.mono = 5000};
    s->clock = fake_clock_port(&s->time);
    s->h = httpd_open(fd, &s->clock, answer, s, &e);
    assert_non_null(s->h);
    *state = s;
    return 0;
}

static int tear_down(void **state)
{
    struct stage *s = *state;

    httpd_close(s->h);
    free(s);
    return 0;
}

static int connect_client(const struct stage *s)
{
    const struct sockaddr_in at = {.sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)s->port),
                                   .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    assert_int_equal(connect(fd, (const struct sockaddr *)&at, sizeof(at)), 0);
    return fd;
}

static void say(int fd, const char *text)
{
    assert_int_equal(send(fd, text, strlen(text), MSG_NOSIGNAL), strlen(text));
}

static void serve_turns(struct stage *s)
{
    for (int i = 0; i < 8; i++)
        httpd_wait(s->h, 5);
}

/* Returns what the client received, as text; NULL if the server has closed the connection. */
static const char *hear(int fd)
{
    static char text[4096];
    ssize_t n = recv(fd, text, sizeof(text) - 1, MSG_DONTWAIT);

    if (n == 0 || (n < 0 && errno == ECONNRESET))
        return NULL;
    text[n < 0 ? 0 : n] = '\0';
    return text;
}

static bool begins_with(const char *text, const char *start)
{
    return text && strncmp(text, start, strlen(start)) == 0;
}

EACH_TEST(set_up, tear_down)

TEST(get_and_head_are_answered_other_methods_are_not)
{
    struct stage *s = *state;
    int fd = connect_client(s);
    const char *text;

    say(fd, "GET /metrics?a=b HTTP/1.1\r\nHost: x\r\nAccept: some/thing\r\n\r\n");
    serve_turns(s);
    text = hear(fd);
    assert_true(begins_with(text, "HTTP/1.1 200 OK\r\n"));
    assert_non_null(strstr(text, "\r\nContent-Type: text/plain; charset=utf-8\r\n"));
    assert_string_equal(strstr(text, "\r\n\r\n"), "\r\n\r\n/metrics for some/thing");
    say(fd, "HEAD /metrics HTTP/1.1\r\nHost: x\r\n\r\n");
    serve_turns(s);
    text = hear(fd);
    assert_non_null(strstr(text, "\r\nContent-Length: 14\r\n"));
    assert_string_equal(strstr(text, "\r\n\r\n"), "\r\n\r\n");
    say(fd, "GET /nothing HTTP/1.1\r\nHost: x\r\n\r\n");
    serve_turns(s);
    assert_true(begins_with(hear(fd), "HTTP/1.1 404 "));
    say(fd, "POST /metrics HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\nbegin");
    serve_turns(s);
    text = hear(fd);
    assert_true(begins_with(text, "HTTP/1.1 405 "));
    assert_non_null(strstr(text, "\r\nAllow: GET, HEAD\r\n"));
    assert_int_equal(s->asked, 3);
    close(fd);
}

TEST(a_request_line_of_100_kb_is_refused_and_the_next_client_served)
{
    struct stage *s = *state;
    int fd = connect_client(s);
    char *line = malloc(100001);

    memset(line, 'a', 100000);
    memcpy(line, "GET /", 5);
    line[100000] = '\0';
    say(fd, line);
    serve_turns(s);
    assert_int_equal(s->asked, 0);
    close(fd);
    free(line);
    fd = connect_client(s);
    say(fd, "GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    serve_turns(s);
    assert_true(begins_with(hear(fd), "HTTP/1.1 200 "));
    close(fd);
}

/* Returns the answer to an address with `count` arguments of `len` bytes each. */
static const char *ask_with_arguments(struct stage *s, int count, int len)
{
    int fd = connect_client(s);
    LOCAL_STRBUF request = {0};
    const char *text;

    strbuf_adds(&request, "GET /count");
    for (int i = 0; i < count; i++)
        strbuf_addf(&request, "%ca=%0*d", i ? '&' : '?', len - 2, 7);
    strbuf_addf(&request, " HTTP/1.1\r\nHost: x\r\nCookie: a=%032000d\r\n\r\n", 7);
    for (size_t at = 0; at < request.len; httpd_wait(s->h, 0)) {
        ssize_t n = send(fd, request.data + at, request.len - at, MSG_NOSIGNAL | MSG_DONTWAIT);

        if (n < 0 && errno != EAGAIN)
            break; /* the server has refused the address, and reads no headers */
        at += n > 0 ? (size_t)n : 0;
    }
    while ((text = hear(fd)) && !*text)
        httpd_wait(s->h, 5);
    close(fd);
    assert_non_null(text);
    return text;
}

TEST(an_address_arrives_whole_or_is_refused_with_its_limit)
{
    const struct {
        int count, len;
        const char *status, *text;
    } cases[] = {
        {2000, 48, "HTTP/1.1 200 ", "2000 arguments; "},
        {1, 90000, "HTTP/1.1 200 ", "1 arguments; "},
        {2001, 3, "HTTP/1.1 400 ", "at most 2000 query parameters"},
        {20000, 9, "HTTP/1.1 400 ", "at most 2000 query parameters"},
        {1, 200000, "HTTP/1.1 414 ", "at most 98304 bytes"},
    };
    struct stage *s = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const char *text = ask_with_arguments(s, cases[i].count, cases[i].len);

        if (!begins_with(text, cases[i].status) || !strstr(text, cases[i].text))
            fail_msg("case %zu: %s", i, text);
    }
    assert_int_equal(s->asked, 2);
}

/* Receives up to `max` bytes while the server runs. Returns fewer if the connection is closed. */
static size_t download(struct stage *s, int fd, size_t max)
{
    static char block[65536];
    size_t got = 0;

    while (got < max) {
        ssize_t n = recv(fd, block, MIN(sizeof(block), max - got), MSG_DONTWAIT);

        if (n == 0 || (n < 0 && errno != EAGAIN))
            break;
        got += n > 0 ? (size_t)n : 0;
        httpd_wait(s->h, n > 0 ? 0 : 5);
    }
    return got;
}

TEST(a_slow_download_arrives_whole_but_one_that_stands_still_is_closed)
{
    struct stage *s = *state;
    int slow = connect_client(s);
    int stalled = connect_client(s);

    say(slow, "GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
    say(stalled, "GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
    for (int i = 0; i < 20; i++) {
        assert_int_equal(download(s, slow, LARGE_BYTES / 20), LARGE_BYTES / 20);
        serve_turns(s);
        fake_clock_advance(&s->time, 15000);
    }
    assert_true(download(s, stalled, LARGE_BYTES) < LARGE_BYTES);
    close(slow);
    close(stalled);
}

/* Each byte restarts libmicrohttpd's timeout, but not this one. */
TEST(a_client_that_completes_no_request_for_a_minute_is_closed)
{
    struct stage *s = *state;
    int slow = connect_client(s);
    int quick = connect_client(s);

    say(slow, "GET / HTTP/1.1\r\nHost: ");
    serve_turns(s);
    for (int i = 0; i < 59; i++) {
        fake_clock_advance(&s->time, 1000);
        say(slow, "x");
        httpd_wait(s->h, 5);
        if (i == 30) {
            say(quick, "GET / HTTP/1.1\r\nHost: x\r\n\r\n");
            serve_turns(s);
            assert_true(begins_with(hear(quick), "HTTP/1.1 200 "));
        }
    }
    assert_string_equal(hear(slow), "");
    fake_clock_advance(&s->time, 1000);
    serve_turns(s);
    assert_null(hear(slow));
    assert_string_equal(hear(quick), "");
    close(slow);
    close(quick);
}

TEST(two_hundred_idle_clients_keep_nobody_away)
{
    struct stage *s = *state;
    int idle[200];
    int fd;

    for (int i = 0; i < 200; i++) {
        idle[i] = connect_client(s);
        httpd_wait(s->h, 0);
    }
    fd = connect_client(s);
    say(fd, "GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    serve_turns(s);
    assert_true(begins_with(hear(fd), "HTTP/1.1 200 "));
    for (int i = 0; i < 200; i++) {
        assert_string_equal(hear(idle[i]), "");
        close(idle[i]);
    }
    close(fd);
    serve_turns(s);
}

TEST(one_address_has_at_most_half_of_the_connections)
{
    struct stage *s = *state;
    int fds[257];

    for (int i = 0; i < 257; i++) {
        fds[i] = connect_client(s);
        httpd_wait(s->h, 0);
    }
    serve_turns(s);
    assert_string_equal(hear(fds[255]), "");
    assert_null(hear(fds[256]));
    for (int i = 0; i < 257; i++)
        close(fds[i]);
    serve_turns(s);
}

int main(void)
{
    return httpd_open ? run_all_tests() : 0;
}
