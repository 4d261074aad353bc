#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* An endpoint that refuses a key often repeats it, and its answer goes into the log, the journal
 * and the dead letter. This keeps the values of processor.headers out of them. Pure. */

/* Appends `len` bytes of an answer, with SECRET_MASK for each value of `headers`
 * (settings/header_list.h), and for each later part of a value, such as the token after "Bearer".
 * What has fewer than six bytes stays: it is no key, and would match ordinary words and numbers. */
void http_secrets_mask(struct strbuf *out, const char *text, size_t len, const char *headers);

/* All secrets that a request has. Each may be "". */
struct http_secrets {
    const char *headers, *url, *token;
};

/* The same for these. Scripts select by an error, so only the other texts get this mask. */
void http_secrets_mask_all(struct strbuf *out, const char *text, size_t len,
                           const struct http_secrets *secrets);
