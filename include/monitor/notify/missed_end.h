#pragma once

#include "monitor/health/problems.h"

/* New settings may repair an outage, and also replace the monitor that has announced it. The new
 * monitor then owes the chat the end. It cannot know what was sent, but a duplicate does no harm.
 * Pure. */

/* Looks for an outage that began before the monitor's start, lasted for `hold_ms`, and ended at
 * most five minutes before that start. Returns true with its problem once it has been over for
 * `hold_ms`. The texts are constants. `start_ms` is wall clock. */
bool missed_end_find(const struct figures *f, int64_t start_ms, int64_t hold_ms, struct alarm *out);
