#pragma once

#include <stdint.h>

/* Numbers for people. An unknown one (negative, or NAN) gives "-". The functions return a struct,
 * so that one printf can use several results. */

struct text_buffer {
    char text[100];
};

/* Like printf; cut to 99 bytes. */
[[gnu::format(printf, 1, 2)]] struct text_buffer format_text(const char *fmt, ...);

struct text_buffer format_count(int64_t n);       /* "1 204"; "13.48 M" from ten million on */
struct text_buffer format_short(int64_t n);       /* "942", "1.4k", "13M": at most 5 columns */
struct text_buffer format_count_or_na(int64_t n); /* the same; "n/a" if unknown */
struct text_buffer format_short_or_na(int64_t n);
struct text_buffer format_rate(double per_second); /* "1 204"; "3.4" below ten */
struct text_buffer format_bytes(double bytes);     /* "812 B", "29.3 GB" */
struct text_buffer format_percent(double share);   /* "99.82 %"; rounded down: 100.00 % is all */
struct text_buffer format_percent_number(double share); /* "99.82" */
struct text_buffer format_duration(int64_t ms);         /* "0.4 s", "95 s", "3h12m04s" */
struct text_buffer format_latency(int64_t ms);          /* the same, but "34 ms" below a second */
struct text_buffer format_age(int64_t ms);  /* "0s", "11m", "3h", "2d": at most 4 columns */
struct text_buffer format_wait(int64_t ms); /* of an order: "41 min", "5 h 12 min" */

/* The same for a limit, which would be false without its hours: "2 days 21 h". */
struct text_buffer format_bound(int64_t ms);

/* The time of day "17:04:31" in a time zone `offset_s` seconds ahead of UTC. */
struct text_buffer format_time(int64_t ms, int offset_s);

/* "2026-11-22 17:04". */
struct text_buffer format_minute(int64_t ms, int offset_s);

/* The time of day, or "Nov 20 17:04" for a time half a day or more from `now_ms`. */
enum precision { TO_MINUTES = 5, TO_SECONDS = 8, TO_MILLISECONDS = 12 }; /* columns */
struct text_buffer format_moment(int64_t ms, enum precision to, int64_t now_ms, int offset_s);
