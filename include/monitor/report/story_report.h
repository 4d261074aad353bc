#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "history/search/search.h"

/* The stories that a search has found, for people. `offset_at` is clock_utc_offset. Pure. */

/* Appends each order with its events, and then the related orders with one row each. If an event is
 * wider than `width` columns, each gets a short row with its remarks below it; 0: any width. */
void story_report_text(const struct search *s, int width, int64_t now_ms,
                       int (*offset_at)(int64_t ms), struct strbuf *out);

/* What became of a tracker's record: "processed", "simulated", "refused", and so on. */
const char *story_report_outcome(const struct journal_line *line);

/* Appends a line that begins with `prefix` if the search has left something out. */
void story_report_cut(const struct search *s, const char *prefix, struct strbuf *out);
