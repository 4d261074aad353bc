#pragma once

#include <stddef.h>

/* The words of a name such as order-events, shipping_address or customerId. A word ends at a byte
 * that cannot be in one, and between a small letter and a capital. Pure. */

/* What can be in a word besides the letters of ASCII. `allowed` is a set of these. */
enum {
    WORDS_DIGITS = 1,
    WORDS_NON_ASCII = 2,
};

/* True unless the byte at `at` continues a word. `at` may be the name's length. */
bool words_is_boundary(const char *name, size_t at, unsigned allowed);

/* Takes the next word, which lies in the name. `*rest` begins as the name. False at its end. */
bool words_next(const char **rest, unsigned allowed, const char **word, size_t *len);
