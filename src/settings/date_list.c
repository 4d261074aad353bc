#include "settings/date_list.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/blank.h"
#include "base/list.h"
#include "base/rfc3339.h"
#include "base/strbuf.h"
#include "base/utf8.h"

#define DAY_SECONDS 86400
#define YEAR        10000 /* a date is a number such as 20261224, or 1224 in every year */
#define LEAP_YEAR   "2024-"

static int number_of(const char *date, size_t len)
{
    int number = 0;

    for (size_t i = 0; i < len; i++)
        if (date[i] != '-')
            number = 10 * number + (date[i] - '0');
    return number;
}

/* The texts of the first and the last day of an element. Those of a single date are the same. */
struct range {
    const char *first, *last;
    size_t first_len, last_len;
};

static struct range split_range(const char *item, size_t len)
{
    const char *dots = memmem(item, len, "..", 2);
    struct range r = {item, item, len, len};

    if (!dots)
        return r;
    r.first_len = (size_t)(dots - item);
    r.last_len = len - r.first_len - 2;
    r.first = blank_trim(item, &r.first_len);
    r.last = blank_trim(dots + 2, &r.last_len);
    return r;
}

/* Returns -1 if the text is no date. */
static int read_date(const char *text, size_t len)
{
    bool has_year = len == strlen("2026-12-24");
    char midnight[40];
    int64_t ms;

    if (!has_year && len != strlen("12-24"))
        return -1;
    snprintf(midnight, sizeof(midnight), "%s%.*sT00:00:00Z", has_year ? "" : LEAP_YEAR, (int)len,
             text);
    return rfc3339_parse(midnight, strlen(midnight), &ms) < 0 ? -1 : number_of(text, len);
}

/* Only a range of every year may end before it begins, as from 12-24 to 01-01. Within one
 * month, its ends are swapped: 12-26..12-24 would leave one working day in a year. */
static bool is_range(struct range r)
{
    int first = read_date(r.first, r.first_len);
    int last = read_date(r.last, r.last_len);

    if (first < 0 || last < 0)
        return false;
    if (first < YEAR)
        return last < YEAR && (first <= last || first / 100 != last / 100);
    return first <= last;
}

int date_list_check(const char *list, struct err *e)
{
    const char *item;
    size_t len, count = 0;

    while (list_next(&list, &item, &len)) {
        LOCAL_STRBUF shown = {0};

        if (len > 0 && ++count > DATE_LIST_MAX)
            return err_set(e, ERR_USAGE, "the list is too long (allowed: up to %d dates or ranges)",
                           DATE_LIST_MAX);
        if (len == 0 || is_range(split_range(item, len)))
            continue;
        printable_add(&shown, item, len, 60);
        return err_set(e, ERR_USAGE,
                       "\"%s\" is not a date (allowed: 2026-04-03, 2026-12-24..2026-12-26, or "
                       "12-25 for every year)",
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
    int date;

    if (!list || !gmtime_r(&midnight, &tm))
        return false;
    date = (tm.tm_year + 1900) * YEAR + (tm.tm_mon + 1) * 100 + tm.tm_mday;
    while (list_next(&list, &item, &len)) {
        struct range r = split_range(item, len);

        if (len > 0 &&
            is_within(date, number_of(r.first, r.first_len), number_of(r.last, r.last_len)))
            return true;
    }
    return false;
}
