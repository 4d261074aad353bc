#include "monitor/report/csv.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/rfc3339.h"
#include "base/utf8.h"
#include "text/money.h"
#include "text/format.h"

#define DIGITS       "0123456789"
#define SHOWN_DIGITS 11 /* Excel shows a longer number as 1.2E+11, and rounds it after 15 */

struct csv csv_begin(struct strbuf *out, bool has_decimal_comma)
{
    strbuf_adds(out, "\xef\xbb\xbf");
    return (struct csv){.out = out, .has_decimal_comma = has_decimal_comma};
}

static void begin_cell(struct csv *c)
{
    if (c->is_in_row)
        strbuf_addc(c->out, c->has_decimal_comma ? ';' : ',');
    c->is_in_row = true;
}

static bool looks_like_a_formula(const char *text)
{
    text += strspn(text, " ");
    return *text && strchr("=+-@", *text);
}

/* A short whole number is the only kind that a spreadsheet shows as it was written. */
static bool would_be_converted(const char *text)
{
    size_t len = strlen(text);

    if (strspn(text, DIGITS) == len)
        return len > SHOWN_DIGITS || (len > 1 && *text == '0');
    return strpbrk(text, DIGITS) && !strchr("EeT", *text) &&
           strspn(text, DIGITS " .,:/-+%()$€£EeT") == len;
}

void csv_text(struct csv *c, const char *text)
{
    LOCAL_STRBUF clean = {0};

    begin_cell(c);
    if (!*text)
        return;
    for (size_t len = strlen(text), used; len > 0; text += used, len -= used) {
        uint32_t code = 0;

        used = utf8_decode(text, len, &code);
        if (used == 0)
            strbuf_adds(&clean, UTF8_REPLACEMENT);
        else if (code < ' ') /* a row stays one line, and no tab hides a formula */
            strbuf_addc(&clean, ' ');
        else
            strbuf_add(&clean, text, used);
        used += used == 0;
    }
    strbuf_adds(c->out,
                looks_like_a_formula(clean.data) || would_be_converted(clean.data) ? "\"'" : "\"");
    for (const char *p = strbuf_text(&clean); *p; p++) {
        if (*p == '"')
            strbuf_addc(c->out, '"');
        strbuf_addc(c->out, *p);
    }
    strbuf_addc(c->out, '"');
}

void csv_number(struct csv *c, const char *digits)
{
    begin_cell(c);
    strbuf_adds(c->out, digits);
}

void csv_amount(struct csv *c, double amount)
{
    int decimals = money_decimals(amount, 2);

    begin_cell(c);
    if (!isfinite(amount))
        return;
    if (!c->has_decimal_comma) {
        strbuf_addf(c->out, "%.*f", decimals, amount);
        return;
    }
    /* LibreOffice splits at commas and at semicolons. In quotes it is still a number. */
    strbuf_addf(c->out, "\"%.*f\"", decimals, amount);
    c->out->data[c->out->len - (size_t)decimals - 2] = ',';
}

static int offset_at(const struct csv_zone *z, int64_t ms)
{
    int offset_s = z->offset_s;

    if (z->offset_at)
        return z->offset_at(ms);
    for (size_t i = 0; i < z->change_count && ms < z->changes[i].at_ms; i++)
        offset_s = z->changes[i].offset_before_s;
    return offset_s;
}

static struct text_buffer offset_text(int offset_s)
{
    return format_text("%c%02d:%02d", offset_s < 0 ? '-' : '+', abs(offset_s) / 3600,
                       abs(offset_s) / 60 % 60);
}

void csv_time_title(struct csv *c, const char *title)
{
    csv_text(c, format_text("%s (UTC%s)", title, offset_text(c->zone.offset_s).text).text);
    if (c->title_count < CSV_TIME_TITLES)
        c->title_ends[c->title_count++] = c->out->len - strlen(")\"");
}

/* The last title comes first, so that the others stay where they are. */
static void add_to_titles(struct csv *c, int offset_s)
{
    const struct text_buffer name = format_text("/%s", offset_text(offset_s).text);
    const size_t len = strlen(name.text);

    while (c->title_count > 0) {
        const size_t at = c->title_ends[--c->title_count], after = c->out->len - at;

        strbuf_adds(c->out, name.text); /* makes room */
        memmove(c->out->data + at + len, c->out->data + at, after);
        memcpy(c->out->data + at, name.text, len);
    }
}

void csv_time(struct csv *c, int64_t ms)
{
    const int offset_s = offset_at(&c->zone, ms);
    char text[RFC3339_SIZE];

    begin_cell(c);
    if (ms == 0)
        return;
    if (offset_s != c->zone.offset_s)
        add_to_titles(c, offset_s);
    rfc3339_format(ms + offset_s * INT64_C(1000), text); /* 2026-12-31T17:04:31.402Z */
    strbuf_addf(c->out, "%.10s %.8s", text, text + 11);
}

void csv_end_row(struct csv *c)
{
    strbuf_adds(c->out, "\r\n");
    c->is_in_row = false;
}
