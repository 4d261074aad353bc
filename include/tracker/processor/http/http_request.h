#pragma once

#include "base/strbuf.h"
#include "port/processor.h"
#include "settings/header_list.h"

/* The headers that the tracker sends to an endpoint with each order. Needs no libcurl. */

#define HTTP_OTHERS            "order-header-" /* begins the names of the record's other headers */
#define HTTP_OTHERS_MAX_BYTES  4096
#define HTTP_REQUEST_MAX_LINES (16 + HEADER_LIST_MAX + HTTP_OTHERS_MAX_BYTES / 16)

/* What processor.headers changes about the lines of the protocol. */
struct http_overrides {
    bool has_content_type;
    bool omits_idempotency_key;
};

/* A request has the lines of both functions, at most HTTP_REQUEST_MAX_LINES. Each line has a NUL at
 * its end. docs/reference/protocol.md lists them. Pure. */

/* Appends the lines of `headers`, which is processor.headers, and those that it could replace. */
struct http_overrides http_request_common_headers(const char *headers, struct strbuf *out);

/* Appends the lines that belong to the protocol. `left_out` begins empty, and gets the first names
 * of the record's headers that are too large, with commas between them. */
void http_request_headers(const struct attempt *a, struct http_overrides overrides,
                          struct strbuf *out, struct strbuf *left_out);

/* Returns the name of a header of the record that no request has because it is a login, or NULL. */
const char *http_request_find_login(const struct message *m);
