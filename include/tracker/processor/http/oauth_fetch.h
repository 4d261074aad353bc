#pragma once

#include "base/strbuf.h"
#include "base/web.h"
#include "port/processor.h"
#include "tracker/processor/http/oauth_grant.h"

/* One transfer with the token server. The caller lets libcurl do it, so it may wait for the answer
 * or not. */

/* Begin with `= {0}`. */
struct oauth_fetch {
    CURL *easy;
    struct curl_slist *headers;
    struct strbuf secret, basic; /* of the request */
    struct strbuf body;          /* of the answer */
    bool has_connected;
    char error[CURL_ERROR_SIZE];
};

/* Fills `out`, which begins empty. Returns 0, or -1 with ERR_USAGE, which names the setting. */
int oauth_fetch_read_secret(const struct processor_options *o, struct strbuf *out, struct err *e);

/* Sets up `easy`, and returns true. If the secret cannot be read, it notes that failure in `g` and
 * returns false. */
bool oauth_fetch_begin(struct oauth_fetch *f, const struct processor_options *o,
                       struct oauth_grant *g);

/* The transfer has ended with `code`. Notes the token or the failure in `g`, and releases `f`. */
void oauth_fetch_end(struct oauth_fetch *f, CURLcode code, const struct processor_options *o,
                     struct oauth_grant *g);

void oauth_fetch_release(struct oauth_fetch *f);
