#pragma once

/* The row with the counters, on the terminal of standard error. Sending never waits for it. */

/* Replaces the row, unless the terminal has not even taken the last one. */
void progress_show(const char *row);

/* Makes room for a message, which would otherwise continue the row. */
void progress_clear(void);

/* Clears the row, and lets all that was said meanwhile precede the result. */
void progress_end(bool prints_result);
