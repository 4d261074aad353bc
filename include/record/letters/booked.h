#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "record/stored_words.h"

/* The remark of a refusal whose record the handler may have stored nevertheless. Pure. */

/* For people; no program reads it. */
#define BOOKED_ADVICE "look the order up first: the event may be stored"

/* True if an error or a summary has the remark. Accepts NULL. */
bool booked_is_in(const char *text);

/* True if the `len` bytes are a remark, and nothing else. */
bool booked_is_remark(const char *text, size_t len);

/* Like utf8_copy, but an error that is too long keeps its remark. `size` is at least 100. */
void booked_copy_error(char *out, size_t size, const char *error);
