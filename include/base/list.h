#pragma once

#include <stddef.h>

/* Takes the next element of a list as people write it, without the blanks around it: commas, ; and
 * | separate them. `*rest` begins as the list. False at its end. "a,,b" has an empty element. */
bool list_next(const char **rest, const char **item, size_t *len);

bool list_has(const char *list, const char *name);
