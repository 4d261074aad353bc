#pragma once

#include <stddef.h>

/* Allocation for sizes that the program chooses: without memory for them nothing sensible can be
 * done, so the program ends with a message. A size that comes from a payload must be checked
 * against a limit first. All results are freed with free() and are never NULL. */

/* Returns `size` zeroed bytes. */
void *mem_alloc(size_t size);

/* Returns `count` zeroed elements of `size` bytes; the product is checked for overflow. */
void *mem_alloc_array(size_t count, size_t size);

/* Like realloc, checked for overflow. New bytes are not zeroed. */
void *mem_realloc_array(void *ptr, size_t count, size_t size);

/* Ends the program with a message; for callers of a library that ran out of memory. */
[[noreturn]] void mem_die(void);

/* Returns a copy of a text, or of `len` bytes with a NUL after them. */
char *mem_strdup(const char *text);
char *mem_strndup(const char *bytes, size_t len);

/* Frees the text at `place` and puts a copy of `text` there. */
void mem_replace(char **place, const char *text);
