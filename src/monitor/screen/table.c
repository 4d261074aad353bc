#include "monitor/screen/table.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"

#define GAP      2
#define GAP_MAX  16  /* the eye loses the row in wider ones */
#define WIDE     100 /* from this width on, a table with a stretching column has wider gaps */
#define CELL_MAX 1024

struct table table_on(const struct column *columns, int count)
{
    assert(count <= TABLE_COLUMNS);
    return (struct table){.columns = columns, .column_count = count};
}

void table_release(struct table *t)
{
    free(t->cells);
    strbuf_release(&t->texts);
}

static struct table_cell *cell_at(const struct table *t, int row, int column)
{
    return &t->cells[row * t->column_count + column];
}

void table_add_row(struct table *t)
{
    size_t row_size = (size_t)t->column_count * sizeof(*t->cells);

    t->cells = mem_realloc_array(t->cells, (size_t)t->row_count + 1, row_size);
    memset(cell_at(t, t->row_count++, 0), 0, row_size);
    t->next = 0;
}

void table_add(struct table *t, enum style style, const char *fmt, ...)
{
    char text[CELL_MAX];
    va_list ap;

    assert(t->row_count > 0 && t->next < t->column_count);
    va_start(ap, fmt);
    vsnprintf(text, sizeof(text), fmt, ap);
    va_end(ap);
    utf8_trim(text);
    *cell_at(t, t->row_count - 1, t->next++) = (struct table_cell){
        .at = t->texts.len, .width = text_width(text, strlen(text), false), .style = style};
    strbuf_add(&t->texts, text, strlen(text) + 1);
}

void table_skip(struct table *t, int count)
{
    t->next += count;
}

void table_run_on(struct table *t)
{
    cell_at(t, t->row_count - 1, t->next - 1)->runs_on = true;
}

/* ---- the places of the columns ---- */

static int natural_width(const struct table *t, int column, bool has_titles)
{
    const struct column *c = &t->columns[column];
    int title = has_titles ? (int)strlen(c->title) : 0;
    int widest = 0;

    for (int row = 0; row < t->row_count; row++) {
        const struct table_cell *cell = cell_at(t, row, column);

        widest = MAX(widest, cell->runs_on ? 1 : cell->width);
    }
    if (widest == 0 && c->flags & COLUMN_OPTIONAL)
        return 0;
    if (c->flags & COLUMN_STRETCHES)
        widest = 0;
    else if (c->max_width)
        widest = MIN(widest, c->max_width);
    return MAX(MAX(widest, 1), MAX(title, c->min_width));
}

static int total_width(const struct table *t, int gap)
{
    int sum = -gap;

    for (int i = 0; i < t->column_count; i++)
        sum += t->width[i] ? t->width[i] + gap : 0;
    return sum;
}

/* Leaves out the least important column. If all are needed, narrows the widest one. */
static void make_narrower(struct table *t)
{
    int least = -1;
    int widest = 0;

    for (int i = 0; i < t->column_count; i++) {
        if (t->width[i] && t->columns[i].rank > (least < 0 ? 0 : t->columns[least].rank))
            least = i;
        if (t->width[i] >= t->width[widest])
            widest = i;
    }
    if (least >= 0)
        t->width[least] = 0;
    else
        t->width[widest]--;
}

static void place_columns(struct table *t, struct rect r, bool has_titles)
{
    int stretching = -1;
    int gaps = -1;
    int spare;

    for (int i = 0; i < t->column_count; i++)
        t->width[i] = natural_width(t, i, has_titles);
    while (total_width(t, GAP) > MAX(r.width, 0))
        make_narrower(t);
    for (int i = 0; i < t->column_count; i++) {
        gaps += t->width[i] > 0;
        if (t->width[i] && t->columns[i].flags & COLUMN_STRETCHES)
            stretching = i;
    }

    spare = MIN(r.width - total_width(t, GAP), gaps * MAX(MIN(r.width / 10, GAP_MAX) - GAP, 0));
    if (stretching >= 0) {
        spare = r.width >= WIDE && spare >= gaps ? gaps : 0;
        t->width[stretching] += r.width - total_width(t, GAP) - spare;
    }
    for (int i = 0; i < t->column_count; i++) {
        int more = t->width[i] && gaps > 0 ? spare / gaps-- : 0;

        t->x[i] = r.x;
        r.x += t->width[i] ? t->width[i] + GAP + more : 0;
        spare -= more;
    }
}

/* ---- painting ---- */

/* Returns the column after the text. */
static int put_text(struct screen *s, int x, int y, int room, unsigned flags, enum style style,
                    const char *text)
{
    int width = text_width(text, strlen(text), s->ascii);
    struct cell c;

    if (width <= room) {
        x += flags & COLUMN_RIGHT ? room - width : 0;
        return x + screen_put(s, x, y, room, style, text);
    }
    if (!(flags & COLUMN_KEEPS_END))
        return x + screen_put_cut(s, x, y, room, style, text);
    for (; width >= room; width -= c.width)
        text += text_next(text, strlen(text), s->ascii, &c);
    x += screen_put(s, x, y, 1, style, "…");
    return x + screen_put(s, x, y, room - 1, style, text);
}

static void put_row(const struct table *t, struct screen *s, struct rect r, int row)
{
    int free_x = r.x;

    for (int i = 0; i < t->column_count; i++) {
        const struct table_cell *cell = cell_at(t, row, i);
        int room = cell->runs_on ? r.x + r.width - t->x[i] : t->width[i];
        unsigned flags = cell->runs_on ? 0 : t->columns[i].flags;

        if (t->width[i] && cell->width && t->x[i] >= free_x)
            free_x =
                GAP + put_text(s, t->x[i], r.y, room, flags, cell->style, t->texts.data + cell->at);
    }
}

void table_put(struct table *t, struct screen *s, struct rect r, bool has_titles, int cursor)
{
    int end = r.y + r.height;

    place_columns(t, r, has_titles);
    for (int i = 0; i < t->column_count && has_titles && r.height > 0; i++)
        if (t->width[i])
            put_text(s, t->x[i], r.y, t->width[i], t->columns[i].flags & COLUMN_RIGHT,
                     STYLE_HEADING, t->columns[i].title);
    r.y += has_titles;
    for (int row = 0; row < t->row_count && r.y < end; row++, r.y++) {
        put_row(t, s, r, row);
        if (row == cursor)
            screen_mark_row(s, r, r.y);
    }
}
