#pragma once

#include <stddef.h>

/* The cause of a refusal: a text that is the same for failures which differ only in ids and
 * numbers. Alarms, screen, page and redrive group refusals by it. All functions here are pure. */

#define CAUSE_SIZE 256

/* Makes the cause from the class of the exception and the error, which may both be NULL:
 *
 *     AddressException: no postcode in the address of order #
 *
 * Each word with a digit or an @ becomes #. The result is printable, and never empty. */
void cause_make(char out[CAUSE_SIZE], const char *exception, const char *error);

/* Returns the part of an error that people want to read, and its length: the first line, without
 * what a framework has put in front. `error` may be NULL. */
const char *cause_message(const char *error, size_t *len);
