#include "monitor/screen/panel.h"

#include <string.h>
#include <sys/param.h>

#include "text/line_wrap.h"

struct text_buffer panel_name(const char *name, int columns)
{
    size_t len = strlen(name);
    size_t at = 0;
    struct cell c;

    if (text_width(name, len, false) <= columns)
        return format_text("%s", name);
    while (text_width(name + at, len - at, false) >= columns)
        at += text_next(name + at, len - at, false, &c);
    return format_text("…%s", name + at);
}

static bool has_frames(const struct screen *s)
{
    return s->width >= 40 && s->height >= 16;
}

struct rect panel_inside(const struct screen *s, struct rect r)
{
    int title = r.height > 2;

    if (has_frames(s))
        return (struct rect){r.x + 2, r.y + 1, r.width - 4, r.height - 2};
    return (struct rect){r.x + 1, r.y + title, r.width - 1, r.height - title};
}

struct rect panel_frame(struct screen *s, struct rect r, enum style frame, const char *title,
                        const char *note)
{
    if (has_frames(s)) {
        screen_box(s, r, frame, title, note);
    } else if (r.height > 2) {
        int used = 2 + screen_put(s, r.x + 1, r.y, r.width - 1, STYLE_TITLE, title);

        screen_put_right(s, r.x + r.width, r.y, r.width - used, STYLE_DIM, note);
    }
    return panel_inside(s, r);
}

/* ---- keys in sentences ---- */

static bool has_text(const struct cell *cells, int count, const char *text)
{
    for (int i = 0; text[i]; i++) {
        if (i == count || cells[i].codes[0] != (uint32_t)text[i])
            return false;
    }
    return true;
}

/* Returns the width of the key with which the cells begin, or 0. "[3]" is an index in an error. */
static int key_width(const struct cell *cells, int count)
{
    static const char *const names[] = {"[Enter]",  "[Esc]", "[Tab]", "[Space]",
                                        "[Ctrl+E]", "[/]",   "[*]"};

    if (count < 3 || cells[0].codes[0] != '[')
        return 0;
    if (cells[1].codes[0] >= 'A' && cells[1].codes[0] <= 'z' && cells[2].codes[0] == ']')
        return 3;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (has_text(cells, count, names[i]))
            return (int)strlen(names[i]);
    }
    return 0;
}

void panel_mark_keys(struct screen *s, int x, int y, int width)
{
    int end = MIN(x + width, s->width);
    bool begins_word = true;

    if (x < 0 || y < 0 || y >= s->height)
        return;
    for (; x < end; x++) {
        struct cell *cells = screen_at(s, x, y);
        int marked = begins_word ? key_width(cells, end - x) : 0;

        for (int i = 0; i < marked; i++)
            cells[i].style = STYLE_KEY;
        begins_word = cells->codes[0] == ' ' || cells->codes[0] == '(';
    }
}

/* ---- long text ---- */

/* Puts one line from row `row` of the area on, which may be above it. Returns its rows. */
static int put_line(struct screen *s, struct rect r, int row, int indent, enum style style,
                    const char *line, size_t len)
{
    size_t at = 0;
    int rows = 0;

    do {
        int x = at ? indent : 0;
        int room = r.width > x ? r.width - x : 1;
        size_t end = line_wrap_end(line, len, at, room, s->ascii);
        int y = row + rows++;

        if (y >= 0 && y < r.height) {
            screen_put_bytes(s, r.x + x, r.y + y, room, style, line + at, end - at);
            panel_mark_keys(s, r.x + x, r.y + y, room);
        }
        for (at = end; at < len && line[at] == ' ';)
            at++;
    } while (at < len);
    return rows;
}

size_t panel_first_column(const char *line, size_t len)
{
    const char *gap = memmem(line, len, "  ", 2);

    return gap ? (size_t)(gap - line) : len;
}

int panel_sentences(struct screen *s, struct rect r, enum style style, const char *text)
{
    return put_line(s, r, 0, 0, style, text, strlen(text));
}

int panel_text(struct screen *s, struct rect r, const char *lines, int skip, panel_look *look_of)
{
    int row = 0;

    for (const char *line = lines; *line; line += line[0] == '\n') {
        size_t len = strcspn(line, "\n");
        struct line_look look = look_of ? look_of(line, len) : (struct line_look){0};
        int y = row - skip;

        row += put_line(s, r, y, line_wrap_indent(line, len, r.width, s->ascii), look.style, line,
                        len);
        if (y >= 0 && y < r.height &&
            look.lead_len <= line_wrap_end(line, len, 0, r.width, s->ascii))
            screen_put_bytes(s, r.x, r.y + y, r.width, look.lead_style, line, look.lead_len);
        line += len;
    }
    return row;
}
