#pragma once

#include <stdint.h>

/* Removes what a crash or a power failure has left near the end of a log: NUL bytes, and the parts
 * of lines next to them or at the very end. Every whole line stays. `path` must be a regular file
 * that nobody writes to meanwhile. Returns the number of damaged bytes, or -1 with errno. */
int64_t log_repair(const char *path);
