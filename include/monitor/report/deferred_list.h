#pragma once

#include "base/strbuf.h"
#include "history/summary/deferred_events.h"
#include "monitor/report/csv.h"

/* The failing events, as --retrying prints them. Pure. */

/* `is_narrowed` says that a filter was given. */
void deferred_list_text(const struct deferred_events *all, bool is_narrowed, int64_t now_ms,
                        int (*offset_at)(int64_t ms), struct strbuf *out);

/* One object on a line for each event. */
void deferred_list_json(const struct deferred_events *all, int64_t now_ms, struct strbuf *out);

void deferred_list_csv(const struct deferred_events *all, int64_t now_ms, struct csv *c);
