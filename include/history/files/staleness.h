#pragma once

#include "base/strbuf.h"
#include "history/files/completeness.h"
#include "history/files/journal_search.h"

/* Do the journals have what has happened lately? If not, a refused record may be outdated or
 * corrected without anybody knowing, and the preview of a redrive warns of that. */

enum stale_cause { STALE_IS_BEHIND, STALE_IS_STOPPED, STALE_IS_SILENT };

struct staleness {
    int64_t since_ms; /* later events may be unknown; 0: the journals are up to date */
    enum stale_cause cause;
};

/* Reads the ends of the journals and their logs once. A tracker that has written nothing for
 * `stale_ms` counts as silent. */
struct staleness staleness_read(const struct found_journals *journals, int64_t stale_ms,
                                int64_t now_ms);

/* The same for one tracker, which never counts as silent here. `log` may be NULL. `known` gets what
 * the end of the log says. */
struct tracker_log;
struct staleness staleness_of_tracker(const char *journal, const char *log, int64_t now_ms,
                                      struct tracker_log *known);

/* Appends a line if the journals are stale, and one if the history has a hole. Returns true if they
 * are stale. */
bool staleness_warn(struct staleness s, const struct completeness *history, bool is_trace,
                    int64_t now_ms, struct strbuf *out);
