#include "monitor/web/httpd.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define BACKLOG 128

/* ---- where to listen ---- */

int endpoint_parse(struct endpoint *p, const char *text)
{
    char rest;

    if (sscanf(text, "[%255[^]]]:%5[0-9]%c", p->host, p->port, &rest) != 2 &&
        sscanf(text, "%255[^][:]:%5[0-9]%c", p->host, p->port, &rest) != 2) {
        if (sscanf(*text == ':' ? text + 1 : text, "%5[0-9]%c", p->port, &rest) != 1)
            return -1;
        snprintf(p->host, sizeof(p->host), "127.0.0.1");
    }
    return atoi(p->port) >= 1 && atoi(p->port) <= 65535 ? 0 : -1;
}

int endpoint_listen(const struct endpoint *p, struct err *e)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    const int on = 1; /* for an immediate restart */
    struct addrinfo *found = NULL;
    int error = getaddrinfo(p->host, p->port, &hints, &found);
    int fd = -1;

    if (error)
        return err_set(e, ERR_RUNTIME, "%s: %s", p->host, gai_strerror(error));
    for (const struct addrinfo *a = found; a && fd < 0; a = a->ai_next) {
        fd = socket(a->ai_family, a->ai_socktype | SOCK_CLOEXEC | SOCK_NONBLOCK, a->ai_protocol);
        if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
            bind(fd, a->ai_addr, a->ai_addrlen) == 0 && listen(fd, BACKLOG) == 0)
            break;
        err_set(e, ERR_RUNTIME, "%s", strerror(errno));
        if (fd >= 0)
            close(fd);
        fd = -1;
    }
    if (fd >= 0)
        *e = (struct err){0}; /* another address of the host could not be used */
    freeaddrinfo(found);
    return fd;
}

void httpd_refuse(struct httpd_answer *answer, int status, const char *why)
{
    answer->status = status;
    answer->type = NULL;
    strbuf_reset(&answer->body);
    strbuf_addf(&answer->body, "%s\n", why);
}

#ifdef HAVE_MICROHTTPD

#include <microhttpd.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/param.h>

#include "base/list.h"
#include "base/mem.h"

#define MAX_CLIENTS     512
#define MAX_OF_ADDRESS  256   /* so that one machine keeps nobody else out */
#define IDLE_MS         60000 /* without a completed request or a received part of an answer */
#define DEFAULT_CONTENT "text/plain; charset=utf-8"

/* libmicrohttpd reads the address and the headers into one half of this. The other half needs about
 * 64 bytes for each argument and each header. */
#define CLIENT_MEMORY ((size_t)288 * 1024)

struct client {
    int fd;
    int64_t since_ms; /* when it connected or made progress; monotonic; 0: unused */
    int unsent;       /* bytes of the answer in its socket, at the last check */
    bool is_refused;  /* for its address; it has its answer already */
    struct strbuf
        body; /* of a POST; one byte more than HTTPD_BODY_MAX shows that it is too large */
};

struct httpd {
    struct MHD_Daemon *daemon;
    int epoll;
    const struct clock *clock;
    httpd_answer_fn *fn;
    void *self;
    const char *post_prefix; /* NULL: none */
    struct client clients[MAX_CLIENTS];
};

/* ---- clients ---- */

static void on_connection(void *cls, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode code)
{
    struct httpd *h = cls;
    struct client *c = *context;

    if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
        c->since_ms = 0;
        strbuf_release(&c->body);
        return;
    }
    for (c = h->clients; c->since_ms;)
        c++;
    c->fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    c->since_ms = clock_mono_ms(h->clock);
    c->unsent = 0;
    c->is_refused = false;
    *context = c;
}

static struct client *client_of(struct MHD_Connection *connection)
{
    return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

/* libmicrohttpd's own timeout restarts with each byte received, so it never ends a slow request. It
 * also misses the progress of a slow download, since a socket takes megabytes at a time. It closes
 * the sockets that are shut down here. */
static void close_if_idle(struct client *c, int64_t now_ms)
{
    int unsent;

    if (ioctl(c->fd, TIOCOUTQ, &unsent) == 0 && unsent != c->unsent) {
        c->unsent = unsent;
        c->since_ms = now_ms;
    }
    if (now_ms - c->since_ms >= IDLE_MS)
        shutdown(c->fd, SHUT_RDWR);
}

/* ---- addresses beyond the limits ---- */

static size_t count_arguments(const char *address)
{
    size_t count = 0;

    for (const char *at = strchr(address, '?'); at && at[1]; at = strchr(at + 1, '&'))
        count++;
    return count;
}

/* Returns NULL if the address is fine. Otherwise it returns the status, and fills `why`. */
static const char *judge_address(const char *address, struct strbuf *why)
{
    if (count_arguments(address) > HTTPD_ARGUMENTS_MAX) {
        strbuf_addf(why, "the URL may have at most %d query parameters\n", HTTPD_ARGUMENTS_MAX);
        return "400 Bad Request";
    }
    if (strlen(address) > HTTPD_ADDRESS_MAX) {
        strbuf_addf(why, "the address may have at most %d bytes\n", HTTPD_ADDRESS_MAX);
        return "414 URI Too Long";
    }
    if (strstr(address, "%00")) { /* it would cut a value short */
        strbuf_adds(why, "the address must not have the character %00\n");
        return "400 Bad Request";
    }
    return NULL;
}

/* libmicrohttpd calls this before it splits the query. If it then runs out of memory for the
 * arguments, it closes the connection without an answer. It takes no response so early, so a
 * refusal goes straight to the socket. */
static void *on_address(void *, const char *address, struct MHD_Connection *connection)
{
    struct client *c = client_of(connection);
    LOCAL_STRBUF why = {0}, response = {0};
    const char *status = judge_address(address ? address : "", &why);

    if (!status)
        return NULL;
    strbuf_addf(&response,
                "HTTP/1.1 %s\r\nConnection: close\r\nContent-Type: " DEFAULT_CONTENT "\r\n"
                "Content-Length: %zu\r\n\r\n%s",
                status, why.len, why.data);
    /* If the client is gone, there is nobody to tell. */
    (void)send(c->fd, response.data, response.len, MSG_NOSIGNAL);
    shutdown(c->fd, SHUT_WR);
    c->is_refused = true;
    return NULL;
}

/* ---- requests ---- */

const char *httpd_header(const struct httpd_request *r, const char *name)
{
    return MHD_lookup_connection_value(r->connection, MHD_HEADER_KIND, name);
}

const char *httpd_argument(const struct httpd_request *r, const char *name)
{
    const char *value = NULL;
    enum MHD_Result is_there = MHD_lookup_connection_value_n(r->connection, MHD_GET_ARGUMENT_KIND,
                                                             name, strlen(name), &value, NULL);

    return value || !is_there ? value : "";
}

static enum MHD_Result add_argument(void *cls, enum MHD_ValueKind, const char *name,
                                    const char *value)
{
    struct httpd_arguments *all = cls;

    all->items[all->count++] = (struct httpd_pair){name, value ? value : ""};
    return all->count < HTTPD_ARGUMENTS_MAX ? MHD_YES : MHD_NO;
}

void httpd_arguments(const struct httpd_request *r, struct httpd_arguments *out)
{
    out->count = 0;
    MHD_get_connection_values(r->connection, MHD_GET_ARGUMENT_KIND, add_argument, out);
}

static enum MHD_Result send_answer(struct MHD_Connection *connection,
                                   const struct httpd_answer *answer, const char *methods)
{
    bool is_refused = answer->status == MHD_HTTP_METHOD_NOT_ALLOWED;
    const char *const headers[][2] = {
        {MHD_HTTP_HEADER_CONTENT_TYPE, answer->type ? answer->type : DEFAULT_CONTENT},
        {is_refused ? MHD_HTTP_HEADER_ALLOW : MHD_HTTP_HEADER_VARY,
         is_refused ? methods : MHD_HTTP_HEADER_ACCEPT},
        {"Content-Disposition", answer->disposition},
        {"History-Coverage", answer->completeness},
        {"Ignored-Arguments", answer->ignored.data},
        {MHD_HTTP_HEADER_LOCATION, answer->location.data},
        {MHD_HTTP_HEADER_SET_COOKIE, answer->cookie.data},
        /* A browser stores no answer, and loads nothing from elsewhere. */
        {"Cache-Control", "no-store"},
        {"Content-Security-Policy",
         "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
         "img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"},
        {"Referrer-Policy", "no-referrer"},
        {"X-Content-Type-Options", "nosniff"},
    };
    struct MHD_Response *response =
        MHD_create_response_from_buffer(answer->body.len, answer->body.data, MHD_RESPMEM_MUST_COPY);
    enum MHD_Result result;

    if (!response)
        return MHD_NO;
    for (size_t i = 0; i < sizeof(headers) / sizeof(headers[0]); i++)
        if (headers[i][1])
            MHD_add_response_header(response, headers[i][0], headers[i][1]);
    result = MHD_queue_response(connection, (unsigned)answer->status, response);
    MHD_destroy_response(response);
    return result;
}

static struct in6_addr peer_of(struct MHD_Connection *connection)
{
    const struct sockaddr *from =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
    struct in6_addr peer = {0};

    if (from->sa_family == AF_INET6)
        return ((const struct sockaddr_in6 *)(const void *)from)->sin6_addr;
    peer.s6_addr[10] = peer.s6_addr[11] = 0xff;
    memcpy(&peer.s6_addr[12], &((const struct sockaddr_in *)(const void *)from)->sin_addr, 4);
    return peer;
}

/* libmicrohttpd calls this with the headers, with each part of the body, and at the end. An answer
 * to the first call closes the connection: right for refused methods. */
static enum MHD_Result on_request(void *cls, struct MHD_Connection *connection, const char *url,
                                  const char *method, const char *, const char *upload,
                                  size_t *upload_len, void **request)
{
    struct httpd *h = cls;
    struct client *c = client_of(connection);
    bool takes_post = h->post_prefix && strncmp(url, h->post_prefix, strlen(h->post_prefix)) == 0;
    const char *methods = takes_post ? "POST" : "GET, HEAD";
    struct httpd_answer answer = {.status = MHD_HTTP_OK};
    enum MHD_Result result;

    if (c->is_refused)
        return MHD_NO;
    if (!list_has(methods, method)) {
        answer.status = MHD_HTTP_METHOD_NOT_ALLOWED;
        strbuf_addf(&answer.body, "only %s\n", methods);
    } else if (!*request || *upload_len) {
        if (takes_post && *upload_len)
            strbuf_add(&c->body, upload, MIN(*upload_len, HTTPD_BODY_MAX + 1 - c->body.len));
        *request = h;
        *upload_len = 0;
        return MHD_YES;
    } else if (c->body.len > HTTPD_BODY_MAX) {
        answer.status = 413;
        strbuf_addf(&answer.body, "a request may have at most %d bytes\n", HTTPD_BODY_MAX);
    } else {
        const struct httpd_request r = {
            .path = url,
            .accept = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Accept"),
            .cookie = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Cookie"),
            .body = takes_post ? &c->body : NULL,
            .peer = peer_of(connection),
            .connection = connection};

        c->since_ms = clock_mono_ms(h->clock);
        h->fn(h->self, &r, &answer);
    }
    result = send_answer(connection, &answer, methods);
    strbuf_release(&c->body);
    strbuf_release(&answer.body);
    strbuf_release(&answer.location);
    strbuf_release(&answer.ignored);
    strbuf_release(&answer.cookie);
    return result;
}

/* ---- the server ---- */

struct httpd *httpd_open(int listening, const struct clock *clock, httpd_answer_fn *fn, void *self,
                         struct err *e)
{
    struct httpd *h = mem_alloc(sizeof(*h));

    *h = (struct httpd){.clock = clock, .fn = fn, .self = self};
    h->daemon = MHD_start_daemon(
        MHD_USE_EPOLL, 0, NULL, NULL, on_request, h, MHD_OPTION_LISTEN_SOCKET, listening,
        MHD_OPTION_CONNECTION_LIMIT, (unsigned)MAX_CLIENTS, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        CLIENT_MEMORY, MHD_OPTION_PER_IP_CONNECTION_LIMIT, (unsigned)MAX_OF_ADDRESS,
        MHD_OPTION_NOTIFY_CONNECTION, on_connection, h, MHD_OPTION_URI_LOG_CALLBACK, on_address, h,
        MHD_OPTION_END);
    if (!h->daemon) {
        err_set(e, ERR_RUNTIME, "the HTTP server cannot be started");
        close(listening);
        free(h);
        return NULL;
    }
    h->epoll = MHD_get_daemon_info(h->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
    return h;
}

void httpd_take_posts(struct httpd *h, const char *prefix)
{
    h->post_prefix = prefix;
}

void httpd_close(struct httpd *h)
{
    if (!h)
        return;
    MHD_stop_daemon(h->daemon);
    free(h);
}

void httpd_wait(struct httpd *h, int timeout_ms)
{
    struct pollfd ready = {.fd = h->epoll, .events = POLLIN};
    MHD_UNSIGNED_LONG_LONG own;
    int64_t now;

    if (MHD_get_timeout(h->daemon, &own) == MHD_YES && own < (unsigned)timeout_ms)
        timeout_ms = (int)own;
    poll(&ready, 1, timeout_ms);
    MHD_run(h->daemon);
    now = clock_mono_ms(h->clock);
    for (int i = 0; i < MAX_CLIENTS; i++)
        if (h->clients[i].since_ms)
            close_if_idle(&h->clients[i], now);
}

#endif
