#pragma once

#include "base/strbuf.h"
#include "port/processor.h"

/* The headers that the tracker sends to an endpoint with each order. Needs no libcurl. */

#define HTTP_OTHERS            "order-header-" /* begins the names of the record's other headers */
#define HTTP_OTHERS_MAX_BYTES  4096
#define HTTP_REQUEST_MAX_LINES (15 + HTTP_OTHERS_MAX_BYTES / 16)

/* Appends the header lines of an attempt's request, each with a NUL at its end, at most
 * HTTP_REQUEST_MAX_LINES. docs/protocol.md lists them. Pure. */
void http_request_headers(const struct attempt *a, struct strbuf *out);
