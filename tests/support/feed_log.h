#pragma once

#include "monitor/counts/flow_summary.h"

/* Feeds one line of the tracker's log to the activity. The line has the event with this message, if
 * there is one. `metadata` is JSON. */
void feed_log(struct flow_summary *d, int64_t at_ms, const char *level, const char *message,
              const char *metadata);

/* The same with an error. */
void feed_log_error(struct flow_summary *d, int64_t at_ms, const char *level, const char *message,
                    const char *error, const char *metadata);
