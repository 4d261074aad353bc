#pragma once

#include <stdint.h>

/* How tracker.drain_timeout_ms follows processor.timeout_ms. Pure. */

/* After its orders, a tracker may need 2 s for the journal, 5 s to leave the group, and 2 s for
 * workers that ignore SIGTERM. So whatever runs it should wait this much longer before SIGKILL. */
constexpr int64_t STOP_TIME_CLOSING_MS = 10000;

/* Returns the time in which an attempt that has just begun ends, and gets its line or its dead
 * letter. */
int64_t stop_time_needed_ms(int64_t timeout_ms);

/* Returns the default of tracker.drain_timeout_ms. */
int64_t stop_time_default_ms(int64_t timeout_ms);
