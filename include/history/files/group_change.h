#pragma once

#include <stdint.h>

/* A tracker that moves to a consumer group which is further ahead leaves out offsets, and its
 * journal does not say so. Between two journal files, that looks like a missing file. Only the log
 * can tell the two apart. */

/* Returns when a tracker started with another group than before, between these two times, by the
 * log at `path` and its rotated files. Returns 0 if they show no such start. */
int64_t group_change_find(const char *path, int64_t from_ms, int64_t to_ms);
