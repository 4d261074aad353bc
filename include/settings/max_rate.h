#pragma once

#include <stdint.h>

#include "base/err.h"

/* Reads processor.max_rate: "5/s", "300/m" or "10000/h". Sets the time between two attempts, which
 * is 0 for "". Returns 0, or -1 with ERR_USAGE. Pure. */
int max_rate_read(const char *text, int64_t *gap_us, struct err *e);
