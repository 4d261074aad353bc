#include "text/format.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/rfc3339.h"
#include "base/utf8.h"

static const struct text_buffer unknown = {"-"};
static const struct text_buffer not_available = {"n/a"};

struct text_buffer format_text(const char *fmt, ...)
{
    struct text_buffer b;
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(b.text, sizeof(b.text), fmt, ap);
    va_end(ap);
    utf8_trim(b.text);
    return b;
}

struct text_buffer format_count(int64_t n)
{
    if (n < 0)
        return unknown;
    if (n < 1000)
        return format_text("%" PRId64, n);
    if (n < 10000000)
        return format_text("%s %03" PRId64, format_count(n / 1000).text, n % 1000);
    if (n < INT64_C(10000000000))
        return format_text("%.2f M", (double)n / 1e6);
    return format_text("%.2f G", (double)n / 1e9);
}

struct text_buffer format_short(int64_t n)
{
    const char *letter = "kMG";
    double scaled = (double)n / 1000;

    if (n < 1000)
        return format_count(n);
    for (; scaled >= 1000 && letter[1]; letter++)
        scaled /= 1000;
    return format_text("%.*f%c", scaled < 9.95 ? 1 : 0, scaled, *letter);
}

struct text_buffer format_count_or_na(int64_t n)
{
    return n < 0 ? not_available : format_count(n);
}

struct text_buffer format_short_or_na(int64_t n)
{
    return n < 0 ? not_available : format_short(n);
}

struct text_buffer format_rate(double per_second)
{
    if (!isfinite(per_second))
        return unknown;
    if (per_second > 0 && per_second < 9.95)
        return format_text("%.1f", per_second);
    return format_count((int64_t)llround(per_second));
}

struct text_buffer format_bytes(double bytes)
{
    static const char *const units[] = {"B", "kB", "MB", "GB", "TB", "PB"};
    size_t unit = 0;
    int decimals;

    if (!isfinite(bytes) || bytes < 0)
        return unknown;
    while (bytes >= 999.5 && unit + 1 < sizeof(units) / sizeof(units[0])) {
        bytes /= 1000;
        unit++;
    }
    decimals = unit == 0 || bytes >= 99.95 ? 0 : bytes >= 9.995 ? 1 : 2;
    return format_text("%.*f %s", decimals, bytes, units[unit]);
}

struct text_buffer format_percent_number(double share)
{
    int64_t hundredths;

    if (!isfinite(share))
        return unknown;
    hundredths = (int64_t)floor(share * 10000.0 + 1e-8);
    return format_text("%" PRId64 ".%02" PRId64, hundredths / 100, hundredths % 100);
}

struct text_buffer format_percent(double share)
{
    return isfinite(share) ? format_text("%s %%", format_percent_number(share).text) : unknown;
}

struct text_buffer format_duration(int64_t ms)
{
    int64_t s = ms / 1000;

    if (ms < 0)
        return unknown;
    if (ms < 10000)
        return format_text("%" PRId64 ".%" PRId64 " s", s, ms / 100 % 10);
    if (s < 120)
        return format_text("%" PRId64 " s", s);
    if (s < 3600)
        return format_text("%" PRId64 "m%02" PRId64 "s", s / 60, s % 60);
    if (s < INT64_C(360000))
        return format_text("%" PRId64 "h%02" PRId64 "m%02" PRId64 "s", s / 3600, s / 60 % 60,
                           s % 60);
    return format_text("%" PRId64 "d%02" PRId64 "h", s / 86400, s / 3600 % 24);
}

struct text_buffer format_latency(int64_t ms)
{
    return ms > -1000 && ms < 1000 ? format_text("%" PRId64 " ms", ms) : format_duration(ms);
}

struct text_buffer format_age(int64_t ms)
{
    int64_t s = ms / 1000;

    if (ms < 0)
        return unknown;
    if (s < 100)
        return format_text("%" PRId64 "s", s);
    if (s < 6000)
        return format_text("%" PRId64 "m", s / 60);
    if (s < INT64_C(360000))
        return format_text("%" PRId64 "h", s / 3600);
    return format_text("%" PRId64 "d", s / 86400);
}

struct text_buffer format_wait(int64_t ms)
{
    int minutes = (int)((ms + 30000) / 60000);

    if (ms < 0)
        return unknown;
    if (ms < 60000)
        return format_text("%d s", (int)(ms / 1000));
    if (minutes < 60)
        return format_text("%d min", minutes);
    if (minutes < 48 * 60)
        return format_text("%d h %d min", minutes / 60, minutes % 60);
    return format_text("%d days", minutes / 1440);
}

struct text_buffer format_bound(int64_t ms)
{
    int hours = (int)((ms + 1800000) / 3600000);

    if (hours <= 48)
        return format_wait(ms);
    if (hours % 24 == 0)
        return format_text("%d days", hours / 24);
    return format_text("%d days %d h", hours / 24, hours % 24);
}

struct text_buffer format_time(int64_t ms, int offset_s)
{
    return format_moment(ms, TO_SECONDS, ms, offset_s);
}

struct text_buffer format_minute(int64_t ms, int offset_s)
{
    char date[RFC3339_SIZE];

    rfc3339_format(ms + INT64_C(1000) * offset_s, date);
    return format_text("%.10s %.5s", date, date + 11);
}

#define HALF_A_DAY_MS INT64_C(43200000)

struct text_buffer format_moment(int64_t ms, enum precision to, int64_t now_ms, int offset_s)
{
    time_t seconds = (time_t)(ms / 1000 + offset_s);
    char date[RFC3339_SIZE];
    struct text_buffer b;
    struct tm utc;

    if (llabs(ms - now_ms) >= HALF_A_DAY_MS && gmtime_r(&seconds, &utc)) {
        strftime(b.text, sizeof(b.text), "%b %d %H:%M", &utc);
        return b;
    }
    rfc3339_format(ms + INT64_C(1000) * offset_s, date); /* 2026-11-22T17:04:31.402Z */
    return format_text("%.*s", (int)to, date + 11);
}
