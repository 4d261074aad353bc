#pragma once

#include <stdbool.h>

/* The row with the counters, on the terminal of standard error. Sending never waits for it. */

/* Replaces the row, unless the terminal has not even taken the last one. */
void progress_show(const char *row);

/* Clears the row if `is_shown`, and lets all that was said meanwhile precede the result. */
void progress_end(bool is_shown, bool prints_result);
