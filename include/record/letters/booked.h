#pragma once

#include <stddef.h>

#include "record/stored_words.h"

/* The remark of a refusal whose record the handler may have stored nevertheless. Pure.
 *
 * Its absence proves nothing. A crash can lose it, and so can a redrive: the second refusal of the
 * record says only what its own attempts have shown. */

/* For people; no program reads it. */
#define BOOKED_ADVICE "look the order up first: the event may be stored"

#define UNCONFIRMED_ADVICE                                                                   \
    "if the endpoint reports a quota like this, set processor.max_rate, and if it normally " \
    "responds like this, say what that means with processor.result"

/* True if an error or a summary has the remark. Accepts NULL. */
bool booked_is_in(const char *text);

/* True if the `len` bytes are a remark, and nothing else. */
bool booked_is_remark(const char *text, size_t len);

/* Like utf8_copy, but an error that is too long keeps its remark. `size` is at least 100. */
void booked_copy_error(char *out, size_t size, const char *error);
