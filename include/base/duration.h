#pragma once

#include <stddef.h>
#include <stdint.h>

/* Durations as people write them. Pure. */

/* Reads 90s, 15m or 1d12h. Returns 0, or -1 if it is not a duration, is 0 or is over 100 years;
 * then `*ms` is unchanged. */
int duration_read(const char *text, size_t len, int64_t *ms);

/* Reads a text such as "payment received 2h": a name, and a duration after its last blank. The
 * name is the first `*name_len` bytes; 0 if there is only a duration. Returns as duration_read. */
int duration_read_named(const char *item, size_t len, size_t *name_len, int64_t *ms);
