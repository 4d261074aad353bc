#pragma once

#include "config/config.h"
#include "options.h"

/* Hints for a user who has forgotten -c or --events in a folder with other journals. The monitor
 * then reports on the default journal, and an empty list looks like good news. */

/* Returns the settings file of the first trace that the user may have meant, or NULL. */
const char *journal_hint_settings(const struct config *cfg, const struct options *o);

/* If the default journal is missing, returns a pattern that matches other journals, or NULL. */
const char *journal_hint_pattern(const struct config *cfg, const struct options *o);

/* Prints each hint as a line on standard error. */
void journal_hint_print(const struct config *cfg, const struct options *o);
