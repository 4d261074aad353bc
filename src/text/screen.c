#include "text/screen.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <wchar.h>

#include "base/mem.h"
#include "base/utf8.h"

static const struct cell blank = {.codes = {' '}, .width = 1};

void screen_init(struct screen *s, int width, int height, bool ascii)
{
    s->width = width < 1 ? 1 : width;
    s->height = height < 1 ? 1 : height;
    s->ascii = ascii;
    s->cells = mem_alloc_array((size_t)s->width * (size_t)s->height, sizeof(*s->cells));
    for (int i = 0; i < s->width * s->height; i++)
        s->cells[i] = blank;
}

void screen_release(struct screen *s)
{
    free(s->cells);
    *s = (struct screen){0};
}

struct cell *screen_at(const struct screen *s, int x, int y)
{
    return &s->cells[(size_t)y * (size_t)s->width + (size_t)x];
}

/* If the cell is one half of a wide character, the other half becomes blank too. */
static void clear_cell(struct screen *s, int x, int y)
{
    struct cell *c = screen_at(s, x, y);

    if (c->width == 0 && x > 0)
        c[-1] = blank;
    if (c->width == 2 && x + 1 < s->width)
        c[1] = blank;
    *c = blank;
}

static void put_cell(struct screen *s, int x, int y, const struct cell *c)
{
    clear_cell(s, x, y);
    if (c->width == 2) {
        clear_cell(s, x + 1, y);
        *screen_at(s, x + 1, y) = (struct cell){.style = c->style};
    }
    *screen_at(s, x, y) = *c;
}

int screen_put_bytes(struct screen *s, int x, int y, int room, enum style style, const char *text,
                     size_t len)
{
    int used = 0;
    struct cell c;

    for (size_t at = 0; at < len && used < room; used += c.width) {
        at += text_next(text + at, len - at, s->ascii, &c);
        c.style = style;
        if (used + c.width > room)
            break;
        if (y >= 0 && y < s->height && x + used >= 0 && x + used + c.width <= s->width)
            put_cell(s, x + used, y, &c);
    }
    return used;
}

int screen_put(struct screen *s, int x, int y, int room, enum style style, const char *text)
{
    return screen_put_bytes(s, x, y, room, style, text, strlen(text));
}

int screen_putf(struct screen *s, int x, int y, int room, enum style style, const char *fmt, ...)
{
    char text[1024];
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(text, sizeof(text), fmt, ap);
    va_end(ap);
    return screen_put(s, x, y, room, style, text);
}

int screen_put_cut(struct screen *s, int x, int y, int room, enum style style, const char *text)
{
    int used;

    if (room < 1 || text_width(text, strlen(text), s->ascii) <= room)
        return screen_put(s, x, y, room, style, text);
    used = screen_put(s, x, y, room - 1, style, text);
    return used + screen_put(s, x + used, y, 1, style, "…");
}

void screen_put_right(struct screen *s, int right, int y, int room, enum style style,
                      const char *text)
{
    int width = text_width(text, strlen(text), s->ascii);

    if (width <= room)
        screen_put(s, right - width, y, width, style, text);
}

void screen_box(struct screen *s, struct rect r, enum style frame, const char *title,
                const char *note)
{
    int right = r.x + r.width - 1;
    int bottom = r.y + r.height - 1;
    int used;
    char text[256];

    if (r.width < 2 || r.height < 2)
        return;
    for (int x = r.x; x < right; x++) {
        screen_put(s, x, r.y, 1, frame, "─");
        screen_put(s, x, bottom, 1, frame, "─");
    }
    for (int y = r.y; y < bottom; y++) {
        screen_put(s, r.x, y, 1, frame, "│");
        screen_put(s, right, y, 1, frame, "│");
    }
    screen_put(s, r.x, r.y, 1, frame, "╭");
    screen_put(s, right, r.y, 1, frame, "╮");
    screen_put(s, r.x, bottom, 1, frame, "╰");
    screen_put(s, right, bottom, 1, frame, "╯");
    used = screen_putf(s, r.x + 2, r.y, r.width - 5, STYLE_TITLE, " %s ", title);
    if (note[0]) {
        snprintf(text, sizeof(text), " %s ", note);
        screen_put_right(s, right - 1, r.y, r.width - 5 - used, STYLE_DIM, text);
    }
}

void screen_mark_row(struct screen *s, struct rect r, int y)
{
    for (int x = r.x; x < r.x + r.width; x++) {
        if (x >= 0 && x < s->width && y >= 0 && y < s->height)
            screen_at(s, x, y)->style = STYLE_CHOSEN;
    }
}

void screen_text(const struct screen *s, struct strbuf *out)
{
    for (int y = 0; y < s->height; y++) {
        size_t start = out->len;

        for (int x = 0; x < s->width; x++) {
            const uint32_t *codes = screen_at(s, x, y)->codes;
            char bytes[4];

            for (int i = 0; i <= TEXT_MARKS && codes[i]; i++)
                strbuf_add(out, bytes, utf8_encode(codes[i], bytes));
        }
        while (out->len > start && out->data[out->len - 1] == ' ')
            strbuf_cut(out, out->len - 1);
        strbuf_addc(out, '\n');
    }
}

/* ---- characters ---- */

/* Returns what replaces a character in ASCII. */
static uint32_t ascii_twin(uint32_t code)
{
    static const wchar_t ours[] = L"…─│╭╮╰╯┤■▲·"; /* what the screen is made of */
    static const char twins[] = ".-|+++++=!.";
    const wchar_t *found = wmemchr(ours, (wchar_t)code, sizeof(twins) - 1);

    return found ? (unsigned char)twins[found - ours] : '?';
}

/* Replaces an unsafe or unknown character. Returns the width, which is 0 for a combining mark. */
static int make_safe(uint32_t *code, bool ascii)
{
    int width;

    if (printable_is_spacing(*code))
        *code = ' ';
    if (*code >= 0x20 && *code < 0x7f)
        return 1;
    width = printable_is(*code) ? wcwidth((wchar_t)*code) : -1;
    if (width == 0 || (!ascii && (width == 1 || width == 2)))
        return width;
    *code = ascii ? ascii_twin(*code) : TEXT_REPLACEMENT;
    return 1;
}

static size_t take_marks(const char *bytes, size_t len, size_t used, bool ascii, struct cell *c)
{
    int count = 0;

    while (used < len && (unsigned char)bytes[used] >= 0x80) {
        uint32_t code;
        size_t n = utf8_decode(bytes + used, len - used, &code);

        if (n == 0 || make_safe(&code, ascii) != 0)
            break;
        if (!ascii && count < TEXT_MARKS)
            c->codes[++count] = code;
        used += n;
    }
    return used;
}

size_t text_next(const char *bytes, size_t len, bool ascii, struct cell *c)
{
    uint32_t code;
    size_t used = utf8_decode(bytes, len, &code);

    if (used == 0) {
        used = 1;
        code = TEXT_REPLACEMENT;
    }
    *c = (struct cell){.width = make_safe(&code, ascii)};
    if (c->width == 0) { /* a combining mark without a character before it */
        code = ascii ? '?' : TEXT_REPLACEMENT;
        c->width = 1;
    }
    c->codes[0] = code;
    return take_marks(bytes, len, used, ascii, c);
}

int text_width(const char *bytes, size_t len, bool ascii)
{
    struct cell c;
    int width = 0;

    for (size_t at = 0; at < len;) {
        at += text_next(bytes + at, len - at, ascii, &c);
        width += c.width;
    }
    return width;
}

size_t text_parts(const char *text, int room, bool ascii)
{
    size_t len = strlen(text);

    while (len > 0 && text_width(text, len, ascii) > room) {
        do
            len--;
        while (len > 0 && strncmp(text + len, ", ", 2) != 0 && strncmp(text + len, "  ", 2) != 0);
    }
    return len;
}

#define CELLS_MAX 8

/* Makes `widths` as large as the cells of the row. */
static void measure_row(const char *row, int max, int widths[CELLS_MAX])
{
    const char *tab;

    for (int i = 0; i < CELLS_MAX && (tab = strchr(row, '\t')); i++) {
        int width = text_width(row, (size_t)(tab - row), false);

        if (width > widths[i] && width <= max)
            widths[i] = width;
        row = tab + 1;
    }
}

static void align_row(const char *row, const int widths[CELLS_MAX], struct strbuf *out)
{
    const char *tab;

    for (int i = 0; i < CELLS_MAX && (tab = strchr(row, '\t')); i++) {
        size_t len = (size_t)(tab - row);
        int room = MAX(widths[i] - text_width(row, len, false), 0);

        strbuf_add(out, row, len);
        if (widths[i] > 0 || len > 0) /* an empty column takes no room */
            strbuf_addf(out, "%*s", room + 2, "");
        row = tab + 1;
    }
    strbuf_adds(out, row);
}

int text_align_rows(struct strbuf *rows, int max, struct strbuf *out)
{
    const char *end = strbuf_text(rows) + rows->len;
    int widths[CELLS_MAX] = {0};
    int widest = 0;

    for (size_t i = 0; i < rows->len; i++)
        rows->data[i] = rows->data[i] == '\n' ? '\0' : rows->data[i];
    for (const char *row = strbuf_text(rows); row < end; row += strlen(row) + 1)
        measure_row(row, max, widths);
    for (const char *row = strbuf_text(rows); row < end; row += strlen(row) + 1) {
        size_t from = out->len;

        align_row(row, widths, out);
        while (out->len > from && out->data[out->len - 1] == ' ')
            strbuf_cut(out, out->len - 1);
        widest = MAX(widest, text_width(out->data + from, out->len - from, false));
        strbuf_addc(out, '\n');
    }
    return widest;
}
