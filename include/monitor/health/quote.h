#pragma once

#include <stdint.h>

#include "base/strbuf.h"

/* Alarms and notes reach people without a key: the chat, and /health. So they quote only the first
 * line of a handler's error, and hide its words with an @. The lists have all of it. Pure. */

/* Appends an error in that form, safe to print. */
void quote_add(struct strbuf *out, const char *error);

/* Returns the fault of that quote: see fault.h. */
uint64_t quote_fault(const char *error);
