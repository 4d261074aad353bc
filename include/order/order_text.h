#pragma once

#include <stddef.h>
#include <stdint.h>

#include "settings/settings.h"

/* Reads times and amounts, given the text of a JSON string or number. Pure. */

/* Returns a time in milliseconds since 1970, or -1 if the text is none. It is one that
 * rfc3339_parse or written_time_parse reads, or a count of seconds, milliseconds, microseconds or
 * nanoseconds since 1970, from 1979 on. A time without a zone is none: nobody knows its zone. */
int64_t order_time_read(const char *text, size_t len);

/* Like currency_decimals, but as a payment provider counts them. */
int currency_decimals_of(enum minor_units units, const char *currency);

/* Returns true for a decimal number: an optional minus, digits, and a point with digits. */
bool order_amount_is(const char *text, size_t len);

/* An old client writes -1 as the timestamp of a record, and others write 0 or seconds. */
#define ORDER_TIMESTAMP_MIN_MS INT64_C(978307200000) /* 2001-01-01 */

/* An event's own time agrees with the timestamp of its record if they are at most so far apart. */
#define ORDER_TIMES_AGREE_MS 60000
