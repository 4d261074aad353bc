#pragma once

#include <stddef.h>
#include <stdint.h>

/* The names that HTML has for the characters of names and addresses. Pure. */

/* Returns the character of a name such as "uuml", or 0. A no-break space is a plain one. */
uint32_t html_entity_find(const char *name, size_t len);
