#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

/* An OAuth token, read from a file or from the output of a command. */
struct oauth_token {
    char *value;
    char *principal;    /* the claim "sub"; "unknown" without one */
    int64_t expires_ms; /* milliseconds since 1970 */
};

/* Reads "TOKEN" or "TOKEN EXPIRES_MS", with or without white space around. Without EXPIRES_MS the
 * token must be a JWT with the claim "exp". Returns 0, or -1 with `e` if it is not valid or has
 * expired; the error does not reveal the token. Release `t` in either case. Pure. */
int oauth_token_read(struct oauth_token *t, const char *text, size_t len, int64_t now_ms,
                     struct err *e);

void oauth_token_release(struct oauth_token *t);
