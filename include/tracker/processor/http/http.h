#pragma once

#include <strings.h>

#include "base/err.h"
#include "port/processor.h"

/* A processor that posts each order to the user's endpoint. libcurl runs on a thread of its own, so
 * that name resolution and TLS handshakes never block the caller. */

struct http;

/* The version of libcurl. NULL if this build has no libcurl: then http_check and http_open fail. */
const char *http_library_version(void);

/* True if the method is PUT or PATCH, so that a request replaces what an earlier one has stored. */
static inline bool http_overwrites(const struct processor_settings *s)
{
    return strcasecmp(s->method, "PUT") == 0 || strcasecmp(s->method, "PATCH") == 0;
}

/* Checks the settings and reads the files. Returns 0, or -1 with ERR_USAGE, which names the
 * setting. */
int http_check(const struct processor_options *options, struct err *e);

/* Waits for one token of processor.oauth_token_url, and drops it. Returns 0, or -1 with `e`. */
int http_try_token(const struct processor_options *options, struct err *e);

/* Fills `port`, which is valid until http_close. Returns NULL with `e` if the URL is invalid or the
 * thread cannot be started. */
struct http *http_open(const struct processor_options *options, struct processor *port,
                       struct err *e);

/* Cancels the attempts in progress and frees `h`, which may be NULL. */
void http_close(struct http *h);
