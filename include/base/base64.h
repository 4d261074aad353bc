#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* Appends the bytes as base64 (RFC 4648 section 4, with padding). */
void base64_encode(struct strbuf *out, const char *bytes, size_t len);

/* Decodes base64url without padding (section 5) and appends the bytes. Returns 0, or -1 when the
 * text is not valid; some bytes may have been appended then. */
int base64_decode_url(struct strbuf *out, const char *text, size_t len);
