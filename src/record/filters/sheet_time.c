#include "record/filters/sheet_time.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/blank.h"
#include "base/rfc3339.h"
#include "base/time_units.h"

#define DIGITS "0123456789"

static void add_reading(struct sheet_time *t, int64_t start_ms)
{
    for (int i = 0; i < t->count; i++)
        if (t->starts_ms[i] == start_ms)
            return;
    t->starts_ms[t->count++] = start_ms;
}

/* ---- a number of days ---- */

#define EXACT_DECIMALS 5 /* these tell one second from the next */

/* A cell that has lost its format shows the days since December 30, 1899. */
static bool read_days(const char *text, const char *zone, struct sheet_time *out)
{
    char days[6], decimals[21], rest, origin[40];
    int64_t origin_ms, seconds, half_digit = 0;
    double scale;

    if (sscanf(text, "%5[0-9]%*1[.,]%20[0-9]%c", days, decimals, &rest) != 2 || strlen(days) != 5)
        return false;
    snprintf(origin, sizeof(origin), "1899-12-30T00:00:00%s", zone);
    if (rfc3339_parse(origin, strlen(origin), &origin_ms) < 0)
        return false;
    scale = pow(10, (double)strlen(decimals));
    seconds = llround((strtod(days, NULL) + strtod(decimals, NULL) / scale) * 86400);
    if (strlen(decimals) < EXACT_DECIMALS)
        half_digit = (int64_t)ceil(86400 / scale / 2);
    add_reading(out, origin_ms + (seconds - half_digit) * 1000);
    out->span_ms = (2 * half_digit + 1) * 1000;
    return true;
}

/* ---- a date and a time ---- */

enum { DATE_PARTS = 3, HOUR = DATE_PARTS, MINUTE, SECOND, FRACTION, PARTS_MAX };

struct parts {
    struct part {
        int number;
        size_t digits; /* 0: the name of a month */
    } items[PARTS_MAX];
    int count;
    char half_day; /* 'a', 'p', or 0 */
};

static bool add_part(struct parts *p, int number, size_t digits)
{
    if (p->count == PARTS_MAX)
        return false;
    p->items[p->count++] = (struct part){number, digits};
    return true;
}

static bool is_word(const char *word, size_t len, const char *known)
{
    return len == strlen(known) && strncasecmp(word, known, len) == 0;
}

/* An unknown word may change the meaning, as one for the afternoon does. */
static bool take_word(struct parts *p, const char *word, size_t len)
{
    static const char *const months[] = {"january",   "february", "march",    "april",
                                         "may",       "june",     "july",     "august",
                                         "september", "october",  "november", "december"};

    if (is_word(word, len, "t") || is_word(word, len, "at"))
        return p->count == DATE_PARTS;
    if (is_word(word, len, "am") || is_word(word, len, "pm")) {
        p->half_day = (char)tolower((unsigned char)*word);
        return true;
    }
    for (int i = 0; i < 12 && len >= 3 && p->count < DATE_PARTS; i++)
        if (strncasecmp(word, months[i], len) == 0)
            return add_part(p, i + 1, 0);
    return false;
}

static size_t count_letters(const char *text)
{
    size_t len = 0;

    while ((text[len] | 0x20) >= 'a' && (text[len] | 0x20) <= 'z')
        len++;
    return len;
}

/* A dash after the date would begin a time zone. */
static size_t count_separators(const struct parts *p, const char *text, size_t len)
{
    size_t marks = strspn(text, p->count < DATE_PARTS ? "-/.," : ":.,");

    return marks > 0 ? marks : blank_at_start(text, len);
}

static bool split(const char *text, struct parts *p)
{
    const char *end = text + strlen(text);

    while (text < end) {
        size_t digits = strspn(text, DIGITS);
        size_t letters = count_letters(text);
        size_t separators = count_separators(p, text, (size_t)(end - text));

        if (digits > 0 && (digits > 6 || !add_part(p, atoi(text), digits)))
            return false;
        if (letters > 0 && !take_word(p, text, letters))
            return false;
        if (digits + letters + separators == 0)
            return false;
        text += digits + letters + separators;
    }
    return p->count > MINUTE;
}

/* Returns -1 for an hour such as 14 PM. */
static int hour_of(const struct parts *p)
{
    int hour = p->items[HOUR].number;

    if (!p->half_day)
        return hour;
    return hour > 12 ? -1 : hour % 12 + (p->half_day == 'p' ? 12 : 0);
}

/* Where the year, the month and the day are among the parts. */
struct sequence {
    int year, month, day;
};

static void try_sequence(const struct parts *p, struct sequence s, const char *zone,
                         struct sheet_time *out)
{
    struct part year = p->items[s.year], day = p->items[s.day];
    char text[100];
    int64_t ms;

    if ((year.digits != 2 && year.digits != 4) || day.digits == 0)
        return;
    snprintf(text, sizeof(text), "%04d-%02d-%02dT%02d:%02d:%02d%s",
             year.number + (year.digits == 2 ? 2000 : 0), p->items[s.month].number, day.number,
             hour_of(p), p->items[MINUTE].number, p->items[SECOND].number, zone);
    if (rfc3339_parse(text, strlen(text), &ms) == 0)
        add_reading(out, ms);
}

static bool read_date(const char *text, const char *zone, struct sheet_time *out)
{
    static const struct sequence sequences[] = {{0, 1, 2}, {2, 1, 0}, {2, 0, 1}};
    struct parts p = {0};

    if (!split(text, &p))
        return false;
    for (size_t i = 0; i < sizeof(sequences) / sizeof(*sequences); i++)
        try_sequence(&p, sequences[i], zone, out);
    out->span_ms = p.count > SECOND ? 1000 : MINUTE_MS;
    return out->count > 0;
}

static bool read_in_zone(const char *text, const char *zone, struct sheet_time *out)
{
    return read_days(text, zone, out) || read_date(text, zone, out);
}

bool sheet_time_read(const char *text, const struct sheet_zones *zones, struct sheet_time *out)
{
    size_t len = strlen(text);
    int64_t ms;

    *out = (struct sheet_time){0};
    if (len <= strlen("2026-11-02T14:05:07") || text[16] != ':' ||
        rfc3339_parse(text, len, &ms) < 0)
        return read_in_zone(text, zones->first, out) &&
               (!*zones->second || read_in_zone(text, zones->second, out));
    add_reading(out, ms - ms % 1000);
    out->span_ms = 1000;
    return true;
}

bool sheet_time_meets(const struct sheet_time *t, int64_t first_ms, int64_t last_ms)
{
    for (int i = 0; i < t->count; i++)
        if (first_ms < t->starts_ms[i] + t->span_ms && last_ms >= t->starts_ms[i])
            return true;
    return false;
}
