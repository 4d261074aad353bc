#pragma once

#include <stdbool.h>

#include "base/strbuf.h"

/* In the user and the password of a URL, %2F is a slash. But a password may really have the three
 * characters %2F, and somebody may have written it as it is. Changes the URL so that each % there
 * means itself. Returns false if there is none. */
bool url_read_login_literally(struct strbuf *url);

/* Appends a name or a value of a query, with %XX for all but letters, digits and - . _ ~ */
void url_add_encoded(struct strbuf *out, const char *text);

#define SECRET_MASK "********"

/* Appends `text` with SECRET_MASK instead of the secrets of each URL in it: user and password, the
 * values of its query, and parts of its path that may be keys. References stay. `text` is the value
 * of a setting: a command, a list of URLs, or one URL, whose query may have any characters and
 * whose scheme may be missing. */
void url_mask(struct strbuf *out, const char *text);

/* The same for a text of somebody else, in which a URL may lack all before its path. */
void url_mask_in_text(struct strbuf *out, const char *text);

/* Calls `take` for each value of the query, and for each word that url_mask hides. They are as the
 * URL has them, and may be empty or overlap. */
void url_each_secret(const char *url, void (*take)(void *ctx, const char *secret, size_t len),
                     void *ctx);
