#pragma once

#include <stdint.h>

#include "base/strbuf.h"
#include "history/search/search.h"

/* The result of a search in its three forms, also if it has found nothing. `offset_at` is
 * clock_utc_offset, and `retried` has the lines of retried_add_found. Pure. */

/* For people; see story_report_text. */
void search_report_text(const struct search *s, const char *retried, int width, int64_t now_ms,
                        int (*offset_at)(int64_t ms), struct strbuf *out);

/* One JSON object for the page: the order, or else the related orders, or else the similar ids.
 * `doubts` are whole lines about what the journals may lack. It has the messages themselves only
 * with `shows_messages`. */
void search_report_object(const struct search *s, const char *retried, const char *doubts,
                          bool shows_messages, int64_t now_ms, int (*offset_at)(int64_t ms),
                          struct strbuf *out);

/* The journal lines of the order. */
void search_report_lines(const struct search *s, struct strbuf *out);
