#pragma once

#include <stdint.h>

#include "base/err.h"

/* One POST of JSON to an incoming webhook. Whoever knows the URL can post to the chat, and errors
 * reach /health, which needs no key. So no error has any part of the URL, or of the answer. */

/* Returns 0 if the URL can be used, or -1 with ERR_USAGE, also in a build without libcurl. */
int webhook_check(const char *url, struct err *e);

/* Blocks for up to ten seconds. Returns 0 if the answer is 2xx, or -1 with `e`; then `wait_ms` is
 * the time that the server asks for in Retry-After, or 0. */
int webhook_post(const char *url, const char *json, int64_t *wait_ms, struct err *e);
