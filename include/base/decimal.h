#pragma once

#include <stdint.h>

/* Reads a decimal number as an integer without converting it to a double: `value` is the number
 * times 10^scale, rounded half away from zero. `text` must begin with a valid JSON number (RFC
 * 8259), followed by a byte that cannot continue it. `exact` is false if digits were rounded off.
 * Returns false if the result does not fit into 64 bits. */
bool decimal_read(const char *text, int scale, int64_t *value, bool *exact);
