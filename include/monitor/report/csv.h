#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/strbuf.h"

/* Writes a table that Excel and LibreOffice open without questions: RFC 4180, in UTF-8 with a byte
 * order mark. Pure. */

struct csv {
    struct strbuf *out;
    bool has_decimal_comma; /* as in most of Europe, where spreadsheets expect ";" between cells */
    bool is_in_row;
};

struct csv csv_begin(struct strbuf *out, bool has_decimal_comma);

/* A text that a spreadsheet would run (=1+1) or change (007, 3-4) begins with an apostrophe. */
void csv_text(struct csv *c, const char *text);

/* A number that is written already, with a decimal point. */
void csv_number(struct csv *c, const char *digits);

/* With two decimals; an empty cell for NAN. */
void csv_amount(struct csv *c, double amount);

/* "2026-11-22 17:04:31", `offset_s` seconds ahead of UTC. */
void csv_time(struct csv *c, int64_t ms, int offset_s);

void csv_end_row(struct csv *c);
