#pragma once

#include "record/letters/cause.h"

/* A cause hides all numbers, so "answered 422" and "answered 500" have the same cause,
 * "answered #". But one order is invalid, and the other only needs to be sent again. Scripts rely
 * on that cause, so it stays. People get an entry for each *response*, which is the text
 * "answered 422". Its commands select by the cause, and by --cause with the response. Pure. */

#define CAUSE_RESPONSE_SIZE sizeof("answered 422")

/* Returns the HTTP status with which a stored error begins, or 0. */
int cause_response_status(const char *error);

/* Writes the response of a failure with this key and error, and returns `out`. The key is its
 * cause, or that of its summary. Returns NULL unless the key hides an HTTP status. */
const char *cause_response(char out[CAUSE_RESPONSE_SIZE], const char *key, const char *error);

/* Writes the key with the status in the place of its #, and returns `out`. Returns the key itself
 * if `response` is NULL. */
const char *cause_response_fill(char out[CAUSE_WORDING_SIZE], const char *key,
                                const char *response);
