#pragma once

#include <stdint.h>
#include <sys/stat.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "port/processor.h"

/* A processor that posts each order to the user's endpoint. libcurl runs on a thread of its own, so
 * that name resolution and TLS handshakes never block the caller. */

struct http;

/* The version of libcurl. NULL if this build has no libcurl: then http_check and http_open fail. */
const char *http_library_version(void);

/* Checks the URL and reads the files. Returns 0, or -1 with ERR_USAGE, which names the setting. */
int http_check(const struct processor_options *options, struct err *e);

/* Fills `port`, which is valid until http_close. Returns NULL with `e` if the URL is invalid or the
 * thread cannot be started. */
struct http *http_open(const struct processor_options *options, struct processor *port,
                       struct err *e);

/* Cancels the attempts in progress and frees `h`, which may be NULL. */
void http_close(struct http *h);

/* ---- what is sent, and the result that follows from the answer: http_message.c ---- */

#define HTTP_OTHERS            "order-header-" /* begins the names of the record's other headers */
#define HTTP_OTHERS_MAX_BYTES  4096
#define HTTP_REQUEST_MAX_LINES (15 + HTTP_OTHERS_MAX_BYTES / 16)

/* Appends the header lines of an attempt's request, each with a NUL at its end, at most
 * HTTP_REQUEST_MAX_LINES. docs/processing.md lists them. Pure. */
void http_request_headers(const struct attempt *a, struct strbuf *out);

enum http_end {
    HTTP_ANSWERED,
    HTTP_TIMED_OUT,   /* the request was sent, but no answer came in time */
    HTTP_LOST,        /* the request was sent, but the connection closed before the answer ended */
    HTTP_UNREACHABLE, /* no connection, or a TLS error */
};

/* Begin with `= {0}`. */
struct http_answer {
    enum http_end end;
    int status;
    int64_t ms;             /* from the request to the end of the answer */
    int64_t retry_after_ms; /* header retry-after; 0 if missing */
    struct strbuf head;     /* status line and headers, after those of interim responses */
    struct strbuf body;     /* its beginning */
    char why[256];          /* the error, unless HTTP_ANSWERED */
};

/* Fills all of `r` except the tag. r->receipt borrows from `a`. */
void http_answer_judge(const struct http_answer *a, struct attempt_result *r);

/* ---- processor.token_file: http_token.c ---- */

/* A bearer token in a file that may be replaced. Begin with the path, the rest zeroed. */
struct token {
    const char *path;   /* borrowed; without a file, do not refresh */
    struct strbuf text; /* the caller releases it; if it is empty, the file is read again */
    struct stat file;   /* the state of the file when `text` was read */
};

/* Reads the file if it has changed since the last call. Returns 0 with the token in `text`, or -1
 * with ERR_USAGE if the file cannot be read or holds no valid token. */
int token_refresh(struct token *t, struct err *e);
