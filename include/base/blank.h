#pragma once

#include <stddef.h>
#include <stdint.h>

/* Blanks as people paste them: the space, its relatives such as the no-break space, and characters
 * without a width. A wiki or a chat puts these into a text, and nobody sees the difference. Tabs
 * and line ends are no blanks. Pure. */

bool blank_is(uint32_t code);

/* Return how many bytes the blanks have with which a text begins, or ends. */
size_t blank_at_start(const char *text, size_t len);
size_t blank_at_end(const char *text, size_t len);

/* Returns the start of the text without the blanks around it, and reduces `*len` to match. */
const char *blank_trim(const char *text, size_t *len);
