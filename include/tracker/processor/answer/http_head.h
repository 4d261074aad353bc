#pragma once

#include <stddef.h>

#include "base/strbuf.h"
#include "record/message.h"

/* Reads the headers of a response from its lines. Those of interim responses (1xx), which come
 * first, do not count. Pure. */

/* Returns the last header of that name, with an empty value if there is none. */
struct header http_head_find(const struct strbuf *lines, const char *name);

/* Returns the first `rest` for http_head_next. */
const char *http_head_begin(const struct strbuf *lines);

/* Reads the next header, whose name has `name_len` bytes and no NUL. Returns false at the end. */
bool http_head_next(const char **rest, struct header *h, size_t *name_len);
