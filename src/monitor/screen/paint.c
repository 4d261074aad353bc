#include "monitor/screen/paint.h"

#include <sys/param.h>

/* ---- layouts ---- */

#define ROW_PANELS  3
#define LAYOUT_ROWS 5
#define LIST_EDGES  3 /* rows of a list for its frame and titles */
#define LIST_MIN    6 /* rows that tiles and notices leave to the list, with its frame */

struct layout_row {
    int height; /* 0: all that the other rows leave */
    struct {
        void (*paint)(struct screen *s, const struct view *v, struct rect r);
        enum panel list; /* if `paint` is NULL */
        int share;       /* of the width, relative to the other cells of the row; 0: no cell */
    } cells[ROW_PANELS];
    bool yields; /* notices that need its room take its place */
};

#define TILE(name, share)      \
    {                          \
        panel_##name, 0, share \
    }
#define LIST(name, share)         \
    {                             \
        NULL, PANEL_##name, share \
    }
#define ROW(rows, ...)             \
    {                              \
        rows, {__VA_ARGS__}, false \
    }
#define CHART_ROW(rows)              \
    {                                \
        rows, {TILE(chart, 1)}, true \
    }
#define LOG_ROW ROW(6, LIST(LOGS, 1))

struct layout {
    int min_width;
    int min_height;
    struct layout_row rows[LAYOUT_ROWS];
};

/* From the largest to the smallest: the first that fits is used.
 *
 * To add a panel:
 * 1. Write a function that paints frame and content into a rectangle from a struct view, and
 *    declare it in panel.h. fields.h lays out labels with values, as in panel_flow, and table.h
 *    lays out columns.
 * 2. Give the panel a place in a layout. The first row of the largest layout has no room left.
 * 3. A list with keys of its own also needs a member of enum panel in ui.h, a function in
 *    panel_tables.h, and cases in ui.c, panel_list.c and describe.c.
 * 4. Write the screens in tests/unit/monitor/screen/golden again with `UPDATE_GOLDEN=1 make
 *    test-unit T=paint`, and read the difference. */
/* clang-format off */
static const struct layout layouts[] = {
    {180, 50, {ROW(14, TILE(orders, 1), TILE(flow, 1), TILE(health, 1)),
               CHART_ROW(9),
               ROW(0, LIST(EVENTS, 3), LIST(LOGS, 2)),
               ROW(9, LIST(REFUSED, 1), LIST(PARTITIONS, 1))}},
    {110, 40, {ROW(9, TILE(orders, 1), TILE(flow, 1)),
               CHART_ROW(5),
               ROW(0, LIST(EVENTS, 1)),
               ROW(7, LIST(REFUSED, 1), LIST(PARTITIONS, 1)),
               LOG_ROW}},
    {76, 36,  {ROW(9, TILE(orders, 1), TILE(flow, 1)),
               CHART_ROW(7),
               ROW(0, LIST(EVENTS, 1)),
               LOG_ROW}},
    {76, 32,  {ROW(9, TILE(orders, 1), TILE(flow, 1)), CHART_ROW(7), ROW(0, LIST(EVENTS, 1))}},
    {76, 24,  {ROW(7, TILE(orders, 1), TILE(flow, 1)), CHART_ROW(5), ROW(0, LIST(EVENTS, 1))}},
    {76, 20,  {ROW(7, TILE(orders, 1), TILE(flow, 1)), ROW(0, LIST(EVENTS, 1))}},
    {40, 36,  {ROW(7, TILE(orders, 1)), ROW(7, TILE(flow, 1)), ROW(0, LIST(EVENTS, 1)), LOG_ROW}},
    {40, 26,  {ROW(7, TILE(orders, 1)), ROW(7, TILE(flow, 1)), ROW(0, LIST(EVENTS, 1))}},
    {40, 16,  {ROW(7, TILE(flow, 1)), ROW(0, LIST(EVENTS, 1))}},
    {30, 7,   {ROW(2, TILE(flow, 1)), ROW(0, LIST(EVENTS, 1))}},
    {0, 0,    {ROW(0, TILE(flow, 1))}},
};

/* The screen of a trace shows its services at once. If none of these fits, the others are used. */
static const struct layout trace_layouts[] = {
    {180, 50, {ROW(12, TILE(orders, 1), TILE(flow, 1), TILE(health, 1)),
               CHART_ROW(7),
               ROW(13, LIST(SERVICES, 1)),
               ROW(0, LIST(EVENTS, 3), LIST(LOGS, 2))}},
    {76, 40,  {ROW(9, TILE(orders, 1), TILE(flow, 1)),
               CHART_ROW(5),
               ROW(11, LIST(SERVICES, 1)),
               ROW(0, LIST(EVENTS, 1)),
               LOG_ROW}},
    {76, 36,  {ROW(9, TILE(orders, 1), TILE(flow, 1)),
               ROW(9, LIST(SERVICES, 1)),
               ROW(0, LIST(EVENTS, 1)),
               LOG_ROW}},
    {76, 32,  {ROW(9, TILE(orders, 1), TILE(flow, 1)),
               ROW(10, LIST(SERVICES, 1)),
               ROW(0, LIST(EVENTS, 1))}},
    {76, 24,  {{7, {TILE(orders, 1), TILE(flow, 1)}, true},
               ROW(8, LIST(SERVICES, 1)),
               ROW(0, LIST(EVENTS, 1))}},
};
/* clang-format on */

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

static int fixed_height(const struct layout *layout, bool with_yielding)
{
    int sum = 0;

    for (int i = 0; i < LAYOUT_ROWS; i++)
        sum += with_yielding || !layout->rows[i].yields ? layout->rows[i].height : 0;
    return sum;
}

/* True if the row that yields has room beside a useful list. */
static bool has_all_rows(const struct layout *layout, int height)
{
    return height - fixed_height(layout, true) >= LIST_MIN;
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

/* The rows that the list of services does not need. They go to the list of events. */
static int spare_rows(const struct view *v, const struct layout *layout)
{
    const struct layout_row *row = row_of(layout, PANEL_SERVICES);
    const struct service_summary *all = v->figures->services;

    return row && all ? MAX(row->height - LIST_EDGES - MAX((int)all->all.count, 1), 0) : 0;
}

static void paint_layout(struct screen *s, const struct view *v, const struct layout *layout,
                         struct rect area)
{
    int spare = spare_rows(v, layout);
    bool has_all = has_all_rows(layout, area.height + spare);
    int rest = area.height - fixed_height(layout, has_all) + spare;
    unsigned placed = 0;

    for (int list = PANEL_EVENTS + 1; list < PANEL_COUNT; list++)
        placed |= row_of(layout, (enum panel)list) ? 1U << list : 0;
    for (int i = 0; i < LAYOUT_ROWS && layout->rows[i].cells[0].share; i++) {
        struct rect r = area;

        if (layout->rows[i].yields && !has_all)
            continue;
        r.height = layout->rows[i].height ? layout->rows[i].height : rest;
        if (&layout->rows[i] == row_of(layout, PANEL_SERVICES))
            r.height -= spare;
        paint_row(s, v, &layout->rows[i], r, placed);
        area.y += r.height;
    }
}

/* ---- the screen ---- */

#define NOTICES_MAX  8  /* rows */
#define WORK_NOTICES 3  /* above a list in which one works */
#define TILES_MIN    32 /* rows from which such a list shares the screen with the tiles */

/* What header, notices and keys leave. A window of two rows has no keys. */
static struct rect area_of(int width, int height, int notices)
{
    return (struct rect){0, 1 + notices, width, height - (height > 2 ? 2 : 1) - notices};
}

static bool has_page(const struct ui *ui)
{
    return ui->sheet || ui->shows_detail || ui->dialog.step != DIALOG_CLOSED;
}

/* A list in which one works gets the whole screen, unless its place is large enough. */
static bool is_list_alone(int height, const struct ui *ui)
{
    bool leads_to_orders =
        ui->panel == PANEL_ORDERS || ui->panel == PANEL_REFUSED || ui->panel == PANEL_SERVICES;
    bool is_narrowed = ui->is_typing || *ui->filter || ui->only_failures;

    return ui->work || ui->is_zoomed || ((leads_to_orders || is_narrowed) && height < TILES_MIN);
}

/* A page has room for the answer to a key only. */
static int max_notices(int height, const struct ui *ui, const struct layout *layout)
{
    int spare = height - 2 - fixed_height(layout, false);

    if (has_page(ui))
        return 1;
    if (is_list_alone(height, ui))
        return MAX(MIN(height - 2 - LIST_MIN, WORK_NOTICES), height > 4);
    if (spare - LIST_MIN < 2) /* in a tiny window, an alarm is worth more than the list */
        return MIN(spare - 3, 2);
    return MIN(spare - LIST_MIN, NOTICES_MAX);
}

void paint(struct screen *s, const struct view *v)
{
    const struct layout *layout = layout_for(s->width, s->height, v->ui);
    struct rect area;

    panel_header(s, v);
    area = area_of(s->width, s->height,
                   panel_notices(s, v, max_notices(s->height, v->ui, layout), has_page(v->ui)));
    if (v->ui->dialog.step != DIALOG_CLOSED)
        panel_dialog(s, v, area);
    else if (has_page(v->ui))
        panel_page(s, v, area);
    else if (v->figures->state == FLOW_WAITING)
        panel_waiting(s, v, area);
    else if (v->ui->work)
        panel_worklist(s, v, area);
    else if (is_list_alone(s->height, v->ui))
        panel_list(s, v, area, PANEL_EVENTS, 0);
    else
        paint_layout(s, v, layout, area);
    if (v->figures->state != FLOW_WAITING && (has_page(v->ui) || is_list_alone(s->height, v->ui)))
        panel_flow_edge(s, v, area);
    if (s->height > 2)
        panel_key_bar(s, v);
}

int paint_page(int width, int height, const struct ui *ui)
{
    const struct layout *layout = layout_for(width, height, ui);
    const struct layout_row *row = row_of(layout, ui->panel);
    int rows = MAX(height - 2 - fixed_height(layout, true) - NOTICES_MAX / 2, LIST_MIN);

    if (has_page(ui) || (ui->is_zoomed && !ui->work))
        rows = height - 2;
    else if (ui->work) /* its remarks take some rows, too */
        rows = MAX(height - 2 - 3 * WORK_NOTICES, LIST_MIN);
    else if (is_list_alone(height, ui))
        rows = height - 2 - WORK_NOTICES;
    else if (row && row->height)
        rows = row->height;
    rows = MIN(rows, height - 2);
    return rows > 4 ? rows - 3 : 1;
}

int paint_page_width(int width, int height)
{
    struct screen s = {.width = width, .height = height};

    return panel_inside(&s, area_of(width, height, 0)).width;
}

void paint_limit_detail(int width, int height, bool ascii, const struct view *v, struct ui *ui)
{
    struct screen s = {.width = width, .height = height, .ascii = ascii};
    int end =
        panel_page_end(&s, v, area_of(width, height, ui->notice_until_ms || ui->outcome_until_ms));
    int *scroll = ui->sheet ? &ui->sheet_scroll : &ui->detail_scroll;

    if (*scroll > end)
        *scroll = end;
}
