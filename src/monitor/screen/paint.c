#include "monitor/screen/paint.h"

#include <sys/param.h>

/* ---- layouts ---- */

#define ROW_PANELS  3
#define LAYOUT_ROWS 5
#define FRAME_ROWS  2
#define LIST_MIN    6 /* rows that the other panels leave to the events, with the frame */
#define EVENTS_GOOD 9 /* the events get so many before the chart gets any */
#define ROW_MIN     4 /* down to this, a row of panels gives way to the events */

struct layout_cell {
    void (*paint)(struct screen *s, const struct view *v, struct rect r);
    int (*rows)(const struct view *v); /* that it has content for; NULL: any number */
    enum panel list;                   /* if `paint` is NULL */
    int share; /* of the width, relative to the other cells of the row; 0: no cell */
};

struct layout_row {
    int max_height; /* 0: the row of the events, which gets all that the other rows leave */
    struct layout_cell cells[ROW_PANELS];
    bool yields; /* it is left out if the events need its room */
};

/* clang-format off */
#define TILE(name, share) {panel_##name, panel_##name##_rows, 0, share}
#define LIST(name, share) {NULL, NULL, PANEL_##name, share}
#define ROW(rows, ...)    {rows, {__VA_ARGS__}, false}
#define TILES_ROW(rows)   ROW(rows, TILE(orders, 15), TILE(flow, 17))
#define CHART_ROW(rows)   {rows, {{panel_chart, NULL, 0, 1}}, true}
#define EVENTS_ROW        ROW(0, LIST(EVENTS, 1))
#define LOG_ROW(rows)     ROW(rows, LIST(LOGS, 1))
/* clang-format on */

struct layout {
    int min_width;
    int min_height;
    struct layout_row rows[LAYOUT_ROWS];
};

/* From the largest to the smallest: the first that fits is used.
 *
 * To add a panel:
 * 1. Write a function that paints frame and content into a rectangle from a struct view, and one
 *    that counts its rows. Declare both in panel.h. fields.h lays out labels with values, as in
 *    panel_flow, and table.h lays out columns.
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
    {110, 40, {TILES_ROW(9),
               CHART_ROW(5),
               EVENTS_ROW,
               ROW(7, LIST(REFUSED, 1), LIST(PARTITIONS, 1)),
               LOG_ROW(6)}},
    {76, 36,  {TILES_ROW(9), CHART_ROW(7), EVENTS_ROW, LOG_ROW(6)}},
    {76, 30,  {TILES_ROW(8), CHART_ROW(5), EVENTS_ROW, LOG_ROW(5)}},
    {76, 22,  {TILES_ROW(7), EVENTS_ROW, LOG_ROW(5)}},
    {76, 20,  {TILES_ROW(7), EVENTS_ROW}},
    {40, 36,  {ROW(7, TILE(orders, 1)), ROW(7, TILE(flow, 1)), EVENTS_ROW, LOG_ROW(6)}},
    {40, 30,  {ROW(7, TILE(orders, 1)), ROW(7, TILE(flow, 1)), EVENTS_ROW, LOG_ROW(4)}},
    {40, 22,  {ROW(7, TILE(flow, 1)), EVENTS_ROW, LOG_ROW(5)}},
    {40, 16,  {ROW(7, TILE(flow, 1)), EVENTS_ROW}},
    {30, 7,   {ROW(2, TILE(flow, 1)), EVENTS_ROW}},
    {0, 0,    {ROW(0, TILE(flow, 1))}},
};

/* The screen of a trace shows its services at once. If none of these fits, the others are used. */
static const struct layout trace_layouts[] = {
    {180, 50, {ROW(12, TILE(orders, 1), TILE(flow, 1), TILE(health, 1)),
               CHART_ROW(7),
               ROW(13, LIST(SERVICES, 1)),
               ROW(0, LIST(EVENTS, 3), LIST(LOGS, 2))}},
    {76, 36,  {TILES_ROW(9), CHART_ROW(5), ROW(11, LIST(SERVICES, 1)), EVENTS_ROW, LOG_ROW(6)}},
    {76, 30,  {TILES_ROW(7), ROW(8, LIST(SERVICES, 1)), EVENTS_ROW, LOG_ROW(4)}},
    {76, 24,  {ROW(8, LIST(SERVICES, 1)), EVENTS_ROW, LOG_ROW(4)}},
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

/* What the rows around the events take at most. */
static int max_height(const struct layout *layout)
{
    int sum = 0;

    for (int i = 0; i < LAYOUT_ROWS; i++)
        sum += layout->rows[i].max_height;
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

/* ---- the heights of the rows ---- */

/* The rows that the fullest panel of a row has content for, with its frame. */
static int content_height(const struct view *v, const struct layout_row *row)
{
    int rows = 0;

    for (const struct layout_cell *c = row->cells; c < row->cells + ROW_PANELS && c->share; c++) {
        int own = c->rows ? c->rows(v) : c->paint ? row->max_height : panel_list_rows(v, c->list);

        rows = MAX(rows, own);
    }
    return rows + FRAME_ROWS;
}

/* Returns the last row that can give one of its rows to the events, or -1. */
static int find_giver(const int heights[LAYOUT_ROWS])
{
    int at = LAYOUT_ROWS - 1;

    while (at >= 0 && heights[at] <= ROW_MIN)
        at--;
    return at;
}

/* Each row takes what it has content for, up to its limit, and the events get the rest. If that is
 * too little, the chart goes, and then the other rows shrink, from the last one up. The active list
 * may go beyond its limit. */
static void share_height(const struct view *v, const struct layout *layout, int rest,
                         int heights[LAYOUT_ROWS])
{
    const struct layout_row *active = row_of(layout, v->ui->panel);
    int events = 0;

    for (int i = 0; i < LAYOUT_ROWS; i++) {
        const struct layout_row *row = &layout->rows[i];
        int content = content_height(v, row);

        heights[i] = MIN(content, row->max_height);
        rest -= heights[i];
        if (row->max_height == 0 && row->cells[0].share)
            events = i;
    }
    for (int i = 0; i < LAYOUT_ROWS && rest < EVENTS_GOOD; i++) {
        if (layout->rows[i].yields) {
            rest += heights[i];
            heights[i] = 0;
        }
    }
    for (int at; rest < LIST_MIN && (at = find_giver(heights)) >= 0; rest++)
        heights[at]--;
    if (active && active->max_height && rest > LIST_MIN) {
        int wanted = content_height(v, active) - heights[active - layout->rows];
        int more = MIN(wanted, rest - LIST_MIN);

        heights[active - layout->rows] += more;
        rest -= more;
    }
    heights[events] = rest;
}

/* ---- the rows ---- */

static bool is_narrowed(const struct ui *ui)
{
    return ui->is_typing || *ui->filter || ui->only_failures;
}

/* The place of the events, and of all lists without one of their own. A table that does not fill it
 * leaves the rest to the events. */
static void paint_shared_place(struct screen *s, const struct view *v, struct rect r,
                               unsigned placed)
{
    enum panel active = v->ui->panel;
    bool shows_table = active > PANEL_LOGS && !(placed >> active & 1);
    unsigned for_table = placed | 1U << PANEL_EVENTS; /* see panel_list */
    unsigned for_events = ~(1U << PANEL_EVENTS);
    int height = shows_table ? panel_list_rows(v, active) + FRAME_ROWS : r.height;

    if (r.height - height < LIST_MIN || v->ui->is_zoomed || is_narrowed(v->ui)) {
        panel_list(s, v, r, PANEL_EVENTS, placed);
        return;
    }
    panel_list(s, v, (struct rect){r.x, r.y, r.width, height}, PANEL_EVENTS, for_table);
    panel_list(s, v, (struct rect){r.x, r.y + height, r.width, r.height - height}, PANEL_EVENTS,
               for_events);
}

static void paint_row(struct screen *s, const struct view *v, const struct layout_row *row,
                      struct rect area, unsigned placed, bool has_chart)
{
    int shares = 0;
    int before = 0;

    for (int i = 0; i < ROW_PANELS; i++)
        shares += row->cells[i].share;
    for (const struct layout_cell *c = row->cells; c < row->cells + ROW_PANELS && c->share; c++) {
        int after = before + c->share;
        struct rect r = area;

        r.x = area.x + area.width * before / shares;
        r.width = area.x + area.width * after / shares - r.x;
        if (c->paint)
            c->paint(s, v, r);
        else if (c->list == PANEL_EVENTS)
            paint_shared_place(s, v, r, placed);
        else
            panel_list(s, v, r, c->list, placed);
        if (c->paint == panel_flow && !has_chart)
            panel_chart_edge(s, v, r);
        before = after;
    }
}

static void paint_layout(struct screen *s, const struct view *v, const struct layout *layout,
                         struct rect area)
{
    int heights[LAYOUT_ROWS];
    struct rect r = area;
    unsigned placed = 0;
    bool has_chart = false;

    share_height(v, layout, area.height, heights);
    for (int list = PANEL_EVENTS + 1; list < PANEL_COUNT; list++)
        placed |= row_of(layout, (enum panel)list) ? 1U << list : 0;
    for (int i = 0; i < LAYOUT_ROWS; i++)
        has_chart |= layout->rows[i].yields && heights[i] > 0;
    for (int i = 0; i < LAYOUT_ROWS; i++) {
        r.height = heights[i];
        if (r.height > 0)
            paint_row(s, v, &layout->rows[i], r, placed, has_chart);
        r.y += r.height;
    }
    if (!layout->rows[0].cells[0].paint) /* it has no tiles */
        panel_flow_edge(s, v, area);
}

/* ---- the screen ---- */

#define NOTICES_MAX 3  /* rows of alarms and notes */
#define TILES_MIN   32 /* rows from which a list in which one works shares the screen with tiles */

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
    bool is_worked_in = ui->panel != PANEL_EVENTS || is_narrowed(ui);

    return ui->work || ui->is_zoomed || (is_worked_in && height < TILES_MIN);
}

/* A page has room for the answer to a key only. */
static int max_notices(int height, const struct ui *ui, const struct layout *layout)
{
    int spare = height - 2 - MIN(max_height(layout), 2 * ROW_MIN);

    if (has_page(ui))
        return 1;
    if (is_list_alone(height, ui))
        return MAX(MIN(height - 2 - LIST_MIN, NOTICES_MAX), height > 4);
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
        paint_shared_place(s, v, area, 0);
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
    int rows = MAX(height - 2 - max_height(layout) - NOTICES_MAX, LIST_MIN);

    if (has_page(ui) || (ui->is_zoomed && !ui->work))
        rows = height - 2;
    else if (ui->work) /* its remarks take some rows, too */
        rows = MAX(height - 2 - 3 * NOTICES_MAX, LIST_MIN);
    else if (is_list_alone(height, ui))
        rows = height - 2 - NOTICES_MAX;
    else if (row && row->max_height)
        rows = row->max_height;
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
