#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "port/processor.h"

/* What the tracker sends to an endpoint, and which result follows from the answer. This part needs
 * no libcurl. */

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
