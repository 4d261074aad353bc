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
 * values of its query, and parts of its path that may be keys. References stay. A text that is one
 * URL without its scheme is masked too. */
void url_mask(struct strbuf *out, const char *text);

/* The same for a text of somebody else, in which a URL may lack all before its path. */
void url_mask_in_text(struct strbuf *out, const char *text);
