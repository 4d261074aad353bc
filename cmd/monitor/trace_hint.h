#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "options.h"

/* A hint for a user who has forgotten -c in a folder with a trace: without it, the monitor reports
 * on the default journal, and an empty list looks like good news. */

/* Returns the settings file of the first trace that the user may have meant, or NULL. */
const char *trace_hint_settings(const struct config *cfg, const struct options *o);

/* Prints a line to standard error for each trace that the user may have meant. */
void trace_hint_print(const struct config *cfg, const struct options *o);
