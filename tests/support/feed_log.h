#pragma once

#include "monitor/health/dash.h"

/* Feeds one line of the tracker's log to the dash. The line has the event with this message, if
 * there is one. `metadata` is JSON. */
void feed_log(struct dash *d, int64_t at_ms, const char *level, const char *message,
              const char *metadata);

/* The same with an error. */
void feed_log_error(struct dash *d, int64_t at_ms, const char *level, const char *message,
                    const char *error, const char *metadata);
