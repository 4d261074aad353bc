#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "history/search/search.h"

/* What a search says if no order has the id: why not, and what may be meant. `offset_at` is
 * clock_utc_offset. Pure. */

/* Both append a text without a newline. The second is for an error message, and `paths` are those
 * of the journals. */
void miss_report_text(const struct search *s, int (*offset_at)(int64_t ms), struct strbuf *out);
void miss_report_error(const struct search *s, const char *paths, int (*offset_at)(int64_t ms),
                       struct strbuf *out);

/* Appends a table of the orders that match, if there are any. */
void miss_report_matches(const struct search *s, int (*offset_at)(int64_t ms), struct strbuf *out);

/* Writes the same as members of an object. */
void miss_report_put_matches(struct json_writer *w, const struct search *s);

/* Writes the members of the page's answer. The text begins with `doubts`, which are whole lines. */
void miss_report_put(struct json_writer *w, const struct search *s, const char *doubts,
                     int (*offset_at)(int64_t ms));

/* Continues a sentence in `out` with the similar ids, and with what the search has left out. */
void miss_report_add_doubts(const struct search *s, struct strbuf *out);
