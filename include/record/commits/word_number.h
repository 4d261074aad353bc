#pragma once

#include <stdint.h>

#include "base/strbuf.h"

/* The numbers of the lists in the commit metadata. They need no separator, and one below 32 takes
 * one character. docs/reference/internals.md#commit-metadata has the encoding. Pure. */

void word_number_add(struct strbuf *out, uint64_t n);

/* Moves `*at` past a number. Returns false if there is no whole one before `end`. */
bool word_number_read(const char **at, const char *end, uint64_t *n);
