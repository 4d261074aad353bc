#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "history/search/search.h"

/* The stories that a search has found, for people. `offset_at` is clock_utc_offset. Pure. */

/* Appends each order with its events, and then the related orders with one row each. If an event is
 * wider than `width` columns, each gets a short row with its remarks below it. 0 is for a
 * pipe: any width, and no amounts among the events, since scripts may cut these rows. */
void story_report_text(const struct search *s, int width, int64_t now_ms,
                       int (*offset_at)(int64_t ms), struct strbuf *out);

/* Appends the amount of an event after a comma, as the page has it: not if the event has none, or
 * is one of the order itself and only repeats its value. */
void story_report_add_amount(const struct story *s, const struct fact *f, struct strbuf *out);

/* What became of a tracker's record: "processed", "simulated", "refused", and so on. */
const char *story_report_outcome(const struct fact *f);

/* Appends a line that begins with `prefix` if the search has left something out. */
void story_report_cut(const struct search *s, const char *prefix, struct strbuf *out);
