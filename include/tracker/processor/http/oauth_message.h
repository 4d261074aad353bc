#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "settings/settings.h"

/* The request for a token with the client credentials of OAuth 2.0 (RFC 6749, section 4.4), and
 * its answer. Needs no libcurl. Pure. */

#define OAUTH_ANSWER_MAX ((size_t)256 << 10) /* bytes */

/* Checks processor.oauth_*. Returns 0, or -1 with ERR_USAGE, which names the setting. */
int oauth_check_settings(const struct processor_settings *s, struct err *e);

/* Appends the body of the request. Unless that has the secret, `basic` gets what follows "Basic" in
 * the header authorization. */
void oauth_write_request(const struct processor_settings *s, const char *secret,
                         struct strbuf *form, struct strbuf *basic);

/* Begin with `= {0}`. It has either a token or an error. */
struct oauth_answer {
    struct strbuf token;
    int64_t life_ms;     /* 0: the server does not say */
    struct strbuf error; /* it may quote a secret, and is not safe to print */
};

void oauth_read_answer(struct oauth_answer *a, int status, const struct strbuf *body);
void oauth_answer_release(struct oauth_answer *a);
