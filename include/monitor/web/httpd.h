#pragma once

#include <netinet/in.h>

#include "base/clock.h"
#include "base/err.h"
#include "base/strbuf.h"

/* Where to listen for TCP connections. */
struct endpoint {
    char host[256]; /* name or address, without the brackets of an IPv6 address */
    char port[6];
};

/* Reads HOST:PORT, [ADDRESS]:PORT, :PORT or PORT (on 127.0.0.1). Returns 0, or -1. */
int endpoint_parse(struct endpoint *p, const char *text);

/* Listens on the first usable address of the host. Returns the socket, or -1 with `e`. */
int endpoint_listen(const struct endpoint *p, struct err *e);

/* A small HTTP server, which runs in the thread of its caller. The only module
 * that uses libmicrohttpd. It closes a client that for a minute neither completes a request nor
 * receives a part of an answer. In a build without that library, these functions are NULL. */
#define HTTPD_FUNCTION [[gnu::weak]]

struct httpd_request {
    const char *path;          /* without the query */
    const char *accept;        /* the Accept header, or NULL */
    const char *cookie;        /* the Cookie header, or NULL */
    const struct strbuf *body; /* NULL unless it is a POST */
    struct in6_addr peer;      /* IPv4 as ::ffff:127.0.0.1 */
    void *connection;
};

/* The server itself refuses a request beyond these limits. */
#define HTTPD_BODY_MAX      262144
#define HTTPD_ADDRESS_MAX   98304 /* bytes of the path and the query */
#define HTTPD_ARGUMENTS_MAX 2000

/* A header, or NULL. */
HTTPD_FUNCTION const char *httpd_header(const struct httpd_request *r, const char *name);

/* An argument of the query, decoded; "" if it has no value, NULL if there is none of that name. */
HTTPD_FUNCTION const char *httpd_argument(const struct httpd_request *r, const char *name);

/* All arguments, in the order of the query; a name may come several times. */
struct httpd_arguments {
    struct httpd_pair {
        const char *name, *value; /* as above, and valid until the request is answered */
    } items[HTTPD_ARGUMENTS_MAX];
    size_t count;
};
HTTPD_FUNCTION void httpd_arguments(const struct httpd_request *r, struct httpd_arguments *out);

struct httpd_answer {
    int status;               /* default 200 */
    const char *type;         /* Content-Type; default text/plain */
    const char *disposition;  /* Content-Disposition, or NULL */
    const char *completeness; /* History-Coverage, or NULL */
    struct strbuf body;
    struct strbuf location; /* the headers Location and Set-Cookie; none if empty */
    struct strbuf cookie;
    struct strbuf ignored; /* Ignored-Arguments; none if empty */
};

/* Answers with a line of plain text, in place of what the answer has. */
void httpd_refuse(struct httpd_answer *answer, int status, const char *why);

typedef void httpd_answer_fn(void *self, const struct httpd_request *r,
                             struct httpd_answer *answer);

/* Serves on the socket `listening`, which the server owns from now on, even if this call fails.
 * httpd_wait calls `fn` with `self` for each request. Returns NULL with `e` on failure. */
HTTPD_FUNCTION struct httpd *httpd_open(int listening, const struct clock *clock,
                                        httpd_answer_fn *fn, void *self, struct err *e);

/* From now on, paths that begin with `prefix` take only POST. All others take only GET and HEAD. */
HTTPD_FUNCTION void httpd_take_posts(struct httpd *h, const char *prefix);

/* Closes the listening socket and all connections immediately. Accepts NULL. */
HTTPD_FUNCTION void httpd_close(struct httpd *h);

/* Waits for a client, a signal, or until `timeout_ms` has passed. Then answers all requests. */
HTTPD_FUNCTION void httpd_wait(struct httpd *h, int timeout_ms);
