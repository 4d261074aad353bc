#pragma once

#include "monitor/follow/trackers.h"

/* The warning of health_warn_if_stale, for a program that does not follow the trackers. */

struct staleness_question {
    const struct tracker_source *sources;
    int source_count;
    int64_t silence_ms, stale_ms; /* monitor.silence_seconds and monitor.stale_seconds */
    struct answers *answers;      /* of a store of these journals, after store_take */
    const struct clock *clock;
};

/* Reads the ends of the journals and the logs once. Appends one line, or nothing. */
void staleness_warn(const struct staleness_question *q, struct strbuf *out);
