#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"

/* One POST of JSON to an incoming webhook. Whoever knows the URL can post to the chat, and errors
 * reach /health, which needs no key. So no error has any part of the URL, or of the answer. */

struct webhook_answer {
    long status;        /* 0: there was no answer */
    int64_t wait_ms;    /* what the server asks for in Retry-After, or 0 */
    struct strbuf body; /* its first kilobytes, which may repeat the URL; the caller releases it */
};

/* Returns 0 if the URL can be used, or -1 with ERR_USAGE, also in a build without libcurl. */
int webhook_check(const char *url, struct err *e);

/* Blocks for up to ten seconds, and fills a zeroed `answer`. Returns 0 if its status is 2xx, or -1
 * with `e`. */
int webhook_post(const char *url, const char *json, struct webhook_answer *answer, struct err *e);
