#pragma once

#include "base/strbuf.h"
#include "monitor/health/figures.h"

/* Alarms name files, and quote errors that do. Nobody can open a file from a chat. Pure. */

/* Appends the text with "the journal" or "the log" for a file of a tracker, and with only the name
 * for the path of any other file. */
void file_names_shorten(const struct figures *f, const char *text, struct strbuf *out);
