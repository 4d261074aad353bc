#pragma once

#include <stddef.h>

/* As memmem, but ASCII letters match in either case. It is also several times as fast for a short
 * needle in a text of a few kilobytes, because it prepares no table. The needle has no NUL. Pure.
 */
const char *text_find(const char *text, size_t len, const char *needle, size_t needle_len);
