#include "monitor/screen/paint.h"

/* ---- layouts ---- */

#define ROW_PANELS  3
#define LAYOUT_ROWS 3

struct layout_row {
    int height; /* 0: all that the other rows leave */
    struct {
        void (*paint)(struct screen *s, const struct view *v, struct rect r);
        enum panel list; /* if `paint` is NULL */
        int share;       /* of the width, relative to the other cells of the row; 0: no cell */
    } cells[ROW_PANELS];
};

/* A tile is as wide as the others of its row. */
#define TILE(name)        panel_##name, 0, 1
#define LIST(name, share) NULL, PANEL_##name, share

/* From the largest to the smallest: the first that fits is used. Larger ones only add to it. */
static const struct layout {
    int min_width;
    int min_height;
    struct layout_row rows[LAYOUT_ROWS];
} layouts[] = {
    {180,
     50,
     {{13, {{TILE(orders)}, {TILE(flow)}, {TILE(health)}}},
      {0, {{LIST(EVENTS, 3)}, {LIST(LOGS, 2)}}},
      {9, {{LIST(PARTITIONS, 1)}, {LIST(ERRORS, 1)}}}}},
    {110,
     32,
     {{9, {{TILE(orders)}, {TILE(flow)}}},
      {0, {{LIST(EVENTS, 1)}}},
      {9, {{LIST(PARTITIONS, 1)}, {LIST(ERRORS, 1)}}}}},
    {76, 20, {{7, {{TILE(orders)}, {TILE(flow)}}}, {0, {{LIST(EVENTS, 1)}}}}},
    {40, 26, {{7, {{TILE(orders)}}}, {7, {{TILE(flow)}}}, {0, {{LIST(EVENTS, 1)}}}}},
    {40, 16, {{7, {{TILE(flow)}}}, {0, {{LIST(EVENTS, 1)}}}}},
    {30, 7, {{2, {{TILE(flow)}}}, {0, {{LIST(EVENTS, 1)}}}}},
    {0, 0, {{0, {{TILE(flow)}}}}},
};

/* The screen of a trace shows its services at once. If none of these fits, the others are used. */
static const struct layout trace_layouts[] = {
    {180,
     50,
     {{13, {{TILE(orders)}, {TILE(flow)}, {TILE(health)}}},
      {15, {{LIST(SERVICES, 1)}}},
      {0, {{LIST(EVENTS, 3)}, {LIST(LOGS, 2)}}}}},
    {76,
     36,
     {{9, {{TILE(orders)}, {TILE(flow)}}}, {13, {{LIST(SERVICES, 1)}}}, {0, {{LIST(EVENTS, 1)}}}}},
    {76,
     22,
     {{6, {{TILE(orders)}, {TILE(flow)}}}, {8, {{LIST(SERVICES, 1)}}}, {0, {{LIST(EVENTS, 1)}}}}},
};

static const struct layout *layout_for(int width, int height, const struct ui *ui)
{
    const struct layout *l = layouts;

    for (size_t i = 0; ui->is_trace && i < sizeof(trace_layouts) / sizeof(*trace_layouts); i++)
        if (width >= trace_layouts[i].min_width && height >= trace_layouts[i].min_height)
            return &trace_layouts[i];
    while (width < l->min_width || height < l->min_height)
        l++;
    return l;
}

static int fixed_height(const struct layout *layout)
{
    int sum = 0;

    for (int i = 0; i < LAYOUT_ROWS; i++)
        sum += layout->rows[i].height;
    return sum;
}

/* The row where a list has a place of its own, or NULL. */
static const struct layout_row *row_of(const struct layout *layout, enum panel list)
{
    for (int i = 0; i < LAYOUT_ROWS; i++) {
        const struct layout_row *row = &layout->rows[i];

        for (int k = 0; k < ROW_PANELS; k++)
            if (row->cells[k].share && !row->cells[k].paint && row->cells[k].list == list)
                return row;
    }
    return NULL;
}

static void paint_row(struct screen *s, const struct view *v, const struct layout_row *row,
                      struct rect area, unsigned placed)
{
    int shares = 0;
    int before = 0;

    for (int i = 0; i < ROW_PANELS; i++)
        shares += row->cells[i].share;
    for (int i = 0; i < ROW_PANELS && row->cells[i].share; i++) {
        int after = before + row->cells[i].share;
        struct rect r = area;

        r.x = area.x + area.width * before / shares;
        r.width = area.x + area.width * after / shares - r.x;
        if (row->cells[i].paint)
            row->cells[i].paint(s, v, r);
        else
            panel_list(s, v, r, row->cells[i].list, placed);
        before = after;
    }
}

static void paint_layout(struct screen *s, const struct view *v, const struct layout *layout,
                         struct rect area)
{
    int rest = area.height - fixed_height(layout);
    unsigned placed = 0;

    for (int list = PANEL_EVENTS + 1; list < PANEL_COUNT; list++)
        placed |= row_of(layout, (enum panel)list) ? 1U << list : 0;
    for (int i = 0; i < LAYOUT_ROWS && layout->rows[i].cells[0].share; i++) {
        struct rect r = area;

        r.height = layout->rows[i].height ? layout->rows[i].height : rest;
        paint_row(s, v, &layout->rows[i], r, placed);
        area.y += r.height;
    }
}

/* ---- the screen ---- */

#define NOTICES_MAX 3 /* rows */
#define LIST_MIN    3 /* rows that notices leave to the list */

/* What header, notices and keys leave. A window of two rows has no keys. */
static struct rect area_of(int width, int height, int notices)
{
    return (struct rect){0, 1 + notices, width, height - (height > 2 ? 2 : 1) - notices};
}

static bool has_page(const struct ui *ui)
{
    return ui->shows_help || ui->shows_detail;
}

/* A page has room for the answer to a key only. */
static int max_notices(const struct screen *s, const struct view *v, const struct layout *layout)
{
    int spare = s->height - 2 - fixed_height(layout) - LIST_MIN;

    if (has_page(v->ui))
        return v->ui->notice_until_ms > v->figures->now_ms;
    return spare < NOTICES_MAX ? spare : NOTICES_MAX;
}

void paint(struct screen *s, const struct view *v)
{
    const struct layout *layout = layout_for(s->width, s->height, v->ui);
    struct rect area;

    panel_header(s, v);
    area = area_of(s->width, s->height, panel_notices(s, v, max_notices(s, v, layout)));
    if (has_page(v->ui))
        panel_page(s, v, area);
    else if (v->figures->state == FLOW_WAITING)
        panel_waiting(s, v, area);
    else if (v->ui->is_zoomed)
        panel_list(s, v, area, PANEL_EVENTS, 0);
    else
        paint_layout(s, v, layout, area);
    if (s->height > 2)
        panel_keys(s, v);
}

int paint_page(int width, int height, const struct ui *ui)
{
    const struct layout *layout = layout_for(width, height, ui);
    const struct layout_row *row = row_of(layout, ui->panel);
    int rows = ui->is_zoomed || has_page(ui) ? height - 2
               : row && row->height          ? row->height
                                             : height - 2 - fixed_height(layout) - NOTICES_MAX;

    return rows > 4 ? rows - 3 : 1;
}

void paint_limit_detail(int width, int height, bool ascii, struct ui *ui)
{
    struct screen s = {.width = width, .height = height, .ascii = ascii};
    int end = panel_page_end(&s, ui, area_of(width, height, ui->notice_until_ms != 0));
    int *scroll = ui->shows_help ? &ui->help_scroll : &ui->detail_scroll;

    if (*scroll > end)
        *scroll = end;
}
