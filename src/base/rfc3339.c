#include "base/rfc3339.h"

#include <string.h>

#define MS_PER_DAY INT64_C(86400000)

/* The dates of the proleptic Gregorian calendar repeat after this number of days. */
#define DAYS_IN_400_YEARS 146097

#define YEAR_0    INT64_C(-62167219200000) /* 0000-01-01 in milliseconds since 1970 */
#define YEAR_9999 INT64_C(253402300799999) /* its last millisecond */

/* Days since 1970-01-01 of a date in the years 0 to 9999, and a date by its days since 0000-01-01:
 * Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms". Years begin in March here, and 400
 * are added, so that no division is of a negative number. */
static int64_t days_from_civil(int y, int m, int d)
{
    y += m > 2 ? 400 : 399;
    return y * 365 + y / 4 - y / 100 + y / 400 + (153 * (m + (m > 2 ? -3 : 9)) + 2) / 5 + d - 1 -
           719468 - DAYS_IN_400_YEARS;
}

static void civil_from_days(int64_t days, int *year, int *month, int *day)
{
    int z = (int)days - 60 + DAYS_IN_400_YEARS;
    int doe = z % DAYS_IN_400_YEARS;
    int yoe = (doe - doe / 1460 + doe / 36524 - doe / 146096) / 365;
    int doy = doe - (365 * yoe + yoe / 4 - yoe / 100);
    int mp = (5 * doy + 2) / 153;

    *day = doy - (153 * mp + 2) / 5 + 1;
    *month = mp < 10 ? mp + 3 : mp - 9;
    *year = yoe + z / DAYS_IN_400_YEARS * 400 - 400 + (*month <= 2);
}

static void put_digits(char *p, int value, int width)
{
    for (int i = width - 1; i >= 0; i--) {
        p[i] = (char)('0' + value % 10);
        value /= 10;
    }
}

void rfc3339_format(int64_t wall_ms, char out[RFC3339_SIZE])
{
    int64_t ms = (wall_ms < YEAR_0 ? YEAR_0 : wall_ms > YEAR_9999 ? YEAR_9999 : wall_ms) - YEAR_0;
    int in_day = (int)(ms % MS_PER_DAY);
    int y, m, d;

    civil_from_days(ms / MS_PER_DAY, &y, &m, &d);
    memcpy(out, "yyyy-mm-ddThh:mm:ss.mmmZ", RFC3339_SIZE);
    put_digits(out, y, 4);
    put_digits(out + 5, m, 2);
    put_digits(out + 8, d, 2);
    put_digits(out + 11, in_day / 3600000, 2);
    put_digits(out + 14, in_day / 60000 % 60, 2);
    put_digits(out + 17, in_day / 1000 % 60, 2);
    put_digits(out + 20, in_day % 1000, 3);
}

const char *rfc3339_text(struct rfc3339_text *t, int64_t wall_ms)
{
    if (t->wall_ms != wall_ms || !t->text[0]) {
        rfc3339_format(wall_ms, t->text);
        t->wall_ms = wall_ms;
    }
    return t->text;
}

static bool take_number(const char **p, const char *end, int width, int *value)
{
    *value = 0;
    if (end - *p < width)
        return false;
    for (int i = 0; i < width; i++, (*p)++) {
        if (**p < '0' || **p > '9')
            return false;
        *value = *value * 10 + (**p - '0');
    }
    return true;
}

static bool take_char(const char **p, const char *end, const char *any_of)
{
    if (*p == end || (**p != *any_of && !strchr(any_of, **p)) || **p == '\0')
        return false;
    (*p)++;
    return true;
}

static bool take_fraction(const char **p, const char *end, int *ms)
{
    int scale = 100;
    const char *digits;

    *ms = 0;
    if (!take_char(p, end, "."))
        return true;
    for (digits = *p; *p < end && **p >= '0' && **p <= '9'; (*p)++, scale /= 10)
        *ms += scale * (**p - '0');
    return *p > digits;
}

static bool take_offset(const char **p, const char *end, int *minutes)
{
    int sign, h, m = 0;

    *minutes = 0;
    if (take_char(p, end, "Zz"))
        return true;
    sign = *p < end && **p == '-' ? -1 : 1;
    if (!take_char(p, end, "+-") || !take_number(p, end, 2, &h) ||
        ((take_char(p, end, ":") || (*p < end && **p != '[')) && !take_number(p, end, 2, &m)) ||
        h > 23 || m > 59)
        return false;
    *minutes = sign * (h * 60 + m);
    return true;
}

static int days_in_month(int y, int m)
{
    static const int days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    bool leap = (y % 4 == 0 && y % 100 != 0) || y % 400 == 0;

    return m == 2 && leap ? 29 : days[m - 1];
}

int rfc3339_parse(const char *text, size_t len, int64_t *wall_ms)
{
    const char *p = text;
    const char *end = text + len;
    int y, mon, d, h, min, s = 0, ms = 0, offset;

    if (!take_number(&p, end, 4, &y) || !take_char(&p, end, "-") ||
        !take_number(&p, end, 2, &mon) || !take_char(&p, end, "-") ||
        !take_number(&p, end, 2, &d) || !take_char(&p, end, "Tt ") ||
        !take_number(&p, end, 2, &h) || !take_char(&p, end, ":") ||
        !take_number(&p, end, 2, &min) ||
        (take_char(&p, end, ":") &&
         (!take_number(&p, end, 2, &s) || !take_fraction(&p, end, &ms))) ||
        !take_offset(&p, end, &offset) || (p != end && *p != '['))
        return -1;
    if (mon < 1 || mon > 12 || d < 1 || d > days_in_month(y, mon) || h > 23 || min > 59 || s > 60)
        return -1;
    *wall_ms = days_from_civil(y, mon, d) * MS_PER_DAY + (int64_t)h * 3600000 +
               (int64_t)(min - offset) * 60000 + (int64_t)s * 1000 + ms;
    return 0;
}
