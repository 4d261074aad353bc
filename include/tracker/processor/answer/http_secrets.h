#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* An endpoint that refuses a key often repeats it, and its answer goes into the log, the journal
 * and the dead letter. This keeps the secrets of a request out of them. Pure. */

/* Each may be "". */
struct http_secrets {
    const char *headers; /* processor.headers: see settings/header_list.h */
    const char *url;     /* the parts that url_mask hides are secret */
    const char *token;
};

/* Appends `len` bytes of an answer, with SECRET_MASK for each secret, also behind escapes. Each
 * later part of a header's value counts, too, such as the token after "Bearer". What has fewer than
 * six bytes stays: it is no key, and would match ordinary words and numbers. */
void http_secrets_mask(struct strbuf *out, const char *text, size_t len,
                       const struct http_secrets *secrets);
