#pragma once

#include <stdint.h>

#include "base/err.h"

/* A list of dates as people write it: "2026-04-03, 2026-12-24..2026-12-26, 01-01". A date without a
 * year is that of every year. Pure. */

#define DATE_LIST_MAX 100000 /* dates or ranges */

/* Returns 0, or -1 with ERR_USAGE. */
int date_list_check(const char *list, struct err *e);

/* `day` counts from January 1, 1970. The list has passed date_list_check, or is NULL. */
bool date_list_has(const char *list, int64_t day);
