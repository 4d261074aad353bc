#pragma once

#include "record/letters/cause.h"

/* STORED BY 0.4.0: the condition `not-cause` in the progress of a redrive. Pure. */

/* Makes the wording that the condition is about: that of cause_word, from nothing but the first
 * line of the error. Its result must never change. */
void earlier_redrive_wording(char out[CAUSE_WORDING_SIZE], const char *exception,
                             const char *error);
