#pragma once

#include <stddef.h>

#include "base/strbuf.h"

/* JSON for people: one member on a line, as jq prints it. Pure. */

/* Appends an object or array, without a line break at its end. Its further lines begin with
 * `indent` blanks. Strings and numbers stay as they are written, so the result is not safe to
 * print. Returns false, and appends nothing, for any other text. */
bool json_layout_add(struct strbuf *out, const char *json, size_t len, int indent);
