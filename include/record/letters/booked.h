#pragma once

#include <stdbool.h>
#include <stddef.h>

/* The remark of a refusal whose record the handler may have stored nevertheless. Journals and dead
 * letters have that fact only as these words, so the words must never change. Pure. */

/* One of these ends the error. */
#define BOOKED_NO_ANSWER      "; an earlier attempt had no answer, so the order may be booked"
#define BOOKED_NO_LAST_ANSWER "; the order may be booked"
#define BOOKED_STILL_RUNNING \
    "; the handler said that it was working on the order, so it may be booked"

/* This begins the summary, if there is one. */
#define BOOKED_SUMMARY "(may be booked) "

/* For people; no program reads it. */
#define BOOKED_ADVICE "look the order up first: the event may be stored"

/* True if an error or a summary has the remark. Accepts NULL. */
bool booked_is_in(const char *text);

/* Like utf8_copy, but an error that is too long keeps its remark. `size` is at least 100. */
void booked_copy_error(char *out, size_t size, const char *error);
