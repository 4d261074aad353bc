#include "settings/date_list.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/list.h"
#include "base/rfc3339.h"
#include "base/strbuf.h"
#include "base/utf8.h"

#define DAY_SECONDS 86400
#define YEAR        10000 /* a date is a number such as 20261224, or 1224 in every year */
#define LEAP_YEAR   "2024-"

/* Returns -1 if the text is no date. */
static int read_date(const char *text, size_t len)
{
    bool has_year = len == strlen("2026-12-24");
    char midnight[40];
    int date = 0;
    int64_t ms;

    if (!has_year && len != strlen("12-24"))
        return -1;
    snprintf(midnight, sizeof(midnight), "%s%.*sT00:00:00Z", has_year ? "" : LEAP_YEAR, (int)len,
             text);
    if (rfc3339_parse(midnight, strlen(midnight), &ms) < 0)
        return -1;
    for (size_t i = 0; i < len; i++)
        if (text[i] != '-')
            date = 10 * date + (text[i] - '0');
    return date;
}

/* Only a range of every year may end before it begins, as from 12-24 to 01-01. Within one
 * month, its ends are swapped: 12-26..12-24 would leave one working day in a year. */
static bool read_range(const char *item, size_t len, int *first, int *last)
{
    const char *dots = memmem(item, len, "..", 2);
    size_t first_len = dots ? (size_t)(dots - item) : len;

    *first = *last = read_date(item, first_len);
    if (dots)
        *last = read_date(dots + 2, len - first_len - 2);
    if (*first < 0 || *last < 0)
        return false;
    if (*first < YEAR)
        return *last < YEAR && (*first <= *last || *first / 100 != *last / 100);
    return *first <= *last;
}

int date_list_check(const char *list, struct err *e)
{
    const char *item;
    size_t len;
    int first, last;

    while (list_next(&list, &item, &len)) {
        LOCAL_STRBUF shown = {0};

        if (len == 0 || read_range(item, len, &first, &last))
            continue;
        printable_add(&shown, item, len, 60);
        return err_set(e, ERR_USAGE,
                       "\"%s\" is no date (allowed: 2026-04-03, 2026-12-24..2026-12-26, or 12-25 "
                       "for every year)",
                       shown.data);
    }
    return 0;
}

static bool is_within(int date, int first, int last)
{
    if (first < YEAR)
        date %= YEAR;
    if (first > last)
        return date >= first || date <= last;
    return date >= first && date <= last;
}

bool date_list_has(const char *list, int64_t day)
{
    time_t midnight = (time_t)(day * DAY_SECONDS);
    const char *item;
    size_t len;
    struct tm tm;
    int date, first, last;

    if (!list || !gmtime_r(&midnight, &tm))
        return false;
    date = (tm.tm_year + 1900) * YEAR + (tm.tm_mon + 1) * 100 + tm.tm_mday;
    while (list_next(&list, &item, &len))
        if (read_range(item, len, &first, &last) && is_within(date, first, last))
            return true;
    return false;
}
