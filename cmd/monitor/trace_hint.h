#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "options.h"

/* A hint for a user who has forgotten -c in a folder with a trace: without it, the monitor reports
 * on the default journal, and an empty list looks like good news. */

/* True if trace_hint_print has something to say. */
bool trace_hint_applies(const struct config *cfg, const struct options *o);

/* Prints a line to standard error for each trace that the user may have meant. */
void trace_hint_print(const struct config *cfg, const struct options *o);
