#pragma once

#include <string.h>

/* Comparisons of texts that may be NULL. */

/* NULL means "unknown" here, so it matches nothing. */
static inline bool same_known_text(const char *a, const char *b)
{
    return a && b && strcmp(a, b) == 0;
}

/* NULL means "none" here, so it matches another NULL. */
static inline bool same_text_or_none(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}
