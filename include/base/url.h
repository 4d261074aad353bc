#pragma once

#include "base/strbuf.h"

/* Appends a name or a value of a query, with %XX for all but letters, digits and - . _ ~ */
void url_add_encoded(struct strbuf *out, const char *text);

#define SECRET_MASK "********"

/* Appends the URL of a setting, or a list of URLs, with SECRET_MASK instead of its secrets: user
 * and password, the values of its query, and parts of its path that may be keys. References stay.
 * Of a URL that is not well formed, nobody can tell where the secrets are, so it is masked as a
 * whole. */
void url_mask(struct strbuf *out, const char *url);

/* The same for processor.path. Its placeholders stay. */
void url_mask_path(struct strbuf *out, const char *path);

/* The same for each URL and each query in any other value, and for the login in a single word. */
void url_mask_in_words(struct strbuf *out, const char *text);

/* The same for an answer, which may also begin with the path of a URL. Errors are stored with these
 * masks, so a change gives old and new refusals different causes. */
void url_mask_in_text(struct strbuf *out, const char *text);

/* Calls `take` for each value of the query, and for each word that url_mask hides. They are as the
 * URL has them, and may be empty or overlap. */
void url_each_secret(const char *url, void (*take)(void *ctx, const char *secret, size_t len),
                     void *ctx);
