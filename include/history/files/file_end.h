#pragma once

#include <stdint.h>

/* Finds the newest lines of a large file, without reading the older ones. */

#define FILE_END_SMALL_BYTES ((int64_t)4 << 20) /* a file up to this size is read at once */

/* Returns an offset near the end of a journal or log: all lines since `since_ms`, and at least
 * `rows` lines, follow it. Returns 0 in a file of up to 4 MiB, or if the file cannot be
 * examined. */
int64_t file_end_find(int fd, int64_t since_ms, int rows);

/* The same for the lines that the monitor's rules judge by. */
#define FILE_END_RECENT_MS   INT64_C(905000)
#define FILE_END_RECENT_ROWS 2000
int64_t file_end_find_recent(int fd, int64_t now_ms);
