#pragma once

#include <stdint.h>

#include "base/strbuf.h"

/* Writes a table that Excel and LibreOffice open without questions: RFC 4180, in UTF-8 with a byte
 * order mark. Pure. */

#define CSV_ZONE_CHANGES 16
#define CSV_TIME_TITLES  4

/* The reader's time zone. Offsets are seconds ahead of UTC. Zeroed, it is UTC. */
struct csv_zone {
    int offset_s;                 /* now */
    int (*offset_at)(int64_t ms); /* clock_utc_offset, for a reader on this machine */

    /* A browser sends the earlier offsets instead, the newest first. */
    struct csv_zone_change {
        int64_t at_ms;
        int offset_before_s;
    } changes[CSV_ZONE_CHANGES];
    size_t change_count;
};

struct csv {
    struct strbuf *out;
    bool has_decimal_comma; /* as in most of Europe, where spreadsheets expect ";" between cells */
    bool is_in_row;
    struct csv_zone zone;

    size_t title_ends[CSV_TIME_TITLES], title_count; /* the titles that name only one offset */
};

struct csv csv_begin(struct strbuf *out, bool has_decimal_comma);

/* A text that a spreadsheet would run (=1+1) or change (007, 3-4) begins with an apostrophe. */
void csv_text(struct csv *c, const char *text);

/* A number that is written already, with a decimal point. */
void csv_number(struct csv *c, const char *digits);

/* With two decimals; an empty cell for NAN. */
void csv_amount(struct csv *c, double amount);

/* "2026-11-22 17:04:31", as the reader's clock showed it. An empty cell for 0. */
void csv_time(struct csv *c, int64_t ms);

/* "Since (UTC+01:00)". It becomes "Since (UTC+01:00/+02:00)" when a time has another offset than
 * the present one. */
void csv_time_title(struct csv *c, const char *title);

void csv_end_row(struct csv *c);
