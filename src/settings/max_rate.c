#include "settings/max_rate.h"

#include <stdlib.h>
#include <string.h>

#include "base/time_units.h"

#define GAP_MIN_US 1000 /* the flow sleeps for whole milliseconds */
#define DIGITS_MAX 7

/* Returns 0 for an unknown unit. */
static int64_t period_ms(const char *unit)
{
    if (strcmp(unit, "/s") == 0)
        return 1000;
    if (strcmp(unit, "/m") == 0)
        return MINUTE_MS;
    return strcmp(unit, "/h") == 0 ? HOUR_MS : 0;
}

int max_rate_read(const char *text, int64_t *gap_us, struct err *e)
{
    size_t digits = strspn(text, "0123456789");
    int64_t count = digits <= DIGITS_MAX ? strtoll(text, NULL, 10) : 0;
    int64_t period_us = 1000 * period_ms(text + digits);

    *gap_us = 0;
    if (!*text)
        return 0;
    if (count <= 0 || period_us / count < GAP_MIN_US)
        return err_set(e, ERR_USAGE,
                       "is not a rate (allowed: a whole number with /s, /m or /h, as in 5/s or "
                       "300/m, up to 1000/s)");
    *gap_us = (period_us + count - 1) / count;
    return 0;
}
