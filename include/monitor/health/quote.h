#pragma once

#include "base/strbuf.h"

/* Appends an error of the user's handler as alarms and notes quote it, safe to print. Pure. */
void quote_add(struct strbuf *out, const char *error);
