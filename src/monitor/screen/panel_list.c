#include "monitor/screen/panel.h"

#include <inttypes.h>
#include <string.h>

#include "monitor/report/order_table_text.h"
#include "monitor/screen/panel_trace.h"

/* ---- empty lists say why ---- */

static void say_unread(const struct reader *r, const char *what, struct strbuf *out)
{
    if (r->state == READER_WAITING)
        strbuf_addf(out, "%s: not found", r->path);
    else if (r->state == READER_NONE)
        strbuf_adds(out, "the log goes to standard error: what only it holds is not known here");
    else if (r->state == READER_FAILED)
        strbuf_addf(out, "%s: %s", r->path, strerror(r->error));
    else
        strbuf_addf(out, "%s has no %s yet", r->path, what);
}

static void say_hidden(const struct ui *ui, bool is_log, size_t rows, struct strbuf *out)
{
    const char *name = is_log ? "line" : "event";

    strbuf_addf(out, "no %s", !ui->only_failures ? name : is_log ? "WARN or ERROR" : "failure");
    if (ui->filter[0])
        strbuf_addf(out, " with \"%s\"   h searches older ones", ui->filter);
    else
        strbuf_addf(out, " among %s %s%s", format_count((int64_t)rows).text, name,
                    rows == 1 ? "" : "s");
    strbuf_adds(out, "   Esc shows all");
}

static void put_empty(struct screen *s, const struct view *v, struct rect r, enum panel panel)
{
    const struct figures *f = v->figures;
    bool is_log = panel == PANEL_LOGS;
    size_t rows = is_log || panel == PANEL_EVENTS ? activity_ring(f->activity, is_log)->count : 0;
    LOCAL_STRBUF text = {0};

    if (panel == PANEL_ORDERS)
        strbuf_adds(&text,
                    v->ui->status < 0 ? "no order has a status" : "no open order has this status");
    else if (panel == PANEL_SERVICES)
        strbuf_adds(&text, "no consumer group reads the topics of the trace");
    else if (panel == PANEL_ERRORS && f->activity->errors.count)
        strbuf_addf(&text, "no cause with \"%s\"   Esc shows all", v->ui->filter);
    else if (panel == PANEL_ERRORS && f->total.received > 0)
        strbuf_addf(&text, "no failure %sin %s events", f->totals_complete ? "" : "so far ",
                    format_count(f->total.received).text);
    else if (rows && v->ui->lists[panel].held && !v->ui->lists[panel].held_count)
        strbuf_adds(&text, "paused before anything came   Space resumes");
    else if (rows)
        say_hidden(v->ui, is_log, rows, &text);
    else
        say_unread(is_log ? &f->log_reader : &f->events_reader, is_log ? "line" : "event", &text);
    panel_text(s, r, STYLE_TEXT, strbuf_text(&text), 0);
}

/* ---- tables ---- */

/* Puts what a row is about into the first row of `r`; NULL: the titles. */
typedef void put_row(struct screen *s, const struct view *v, struct rect r, const void *row);

/* ---- errors ---- */

#define ERROR_COLUMNS "%4s %6s %4s  %s"

static void put_error(struct screen *s, const struct view *v, struct rect r, const void *row)
{
    const struct error_group *g = row;
    int64_t now = v->figures->now_ms;

    if (!g)
        screen_putf(s, r.x, r.y, r.width, STYLE_TITLE, ERROR_COLUMNS, "60 s", "IN ALL", "LAST",
                    "CAUSE");
    else
        screen_putf(s, r.x, r.y, r.width, STYLE_TEXT, ERROR_COLUMNS,
                    format_short(error_group_last_minute(g, now)).text,
                    format_short((int64_t)g->total).text,
                    format_age(figures_age(now, g->last_ms)).text, g->text);
}

/* ---- trackers ---- */

#define TRACKER_COLUMNS "%-9s %-8s %6s %7s %7s %5s  %s"
#define NAME_WIDTH      10

static void put_tracker(struct screen *s, const struct view *v, struct rect r, const void *row)
{
    const struct figures *f = row ? row : v->figures;
    const enum level level = f->health.level;
    struct panel_mark mark = panel_mark(f, level);
    struct text_buffer health = format_text("%s %s", mark.symbol, mark.name);
    struct text_buffer passed = health_passed(&f->health);

    if (!row) {
        screen_putf(s, r.x, r.y, r.width, STYLE_TITLE, "%-*s " TRACKER_COLUMNS, NAME_WIDTH,
                    "TRACKER", "HEALTH", "STATE", "PER S", "OK %", "WAITING", "LAST", "WHY");
        return;
    }
    screen_put(s, r.x, r.y, NAME_WIDTH, STYLE_TEXT, panel_name(f->name, NAME_WIDTH).text);
    screen_putf(s, r.x + NAME_WIDTH + 1, r.y, r.width - NAME_WIDTH - 1,
                level > LEVEL_OK ? mark.style : STYLE_TEXT, TRACKER_COLUMNS, health.text,
                flow_state_names[f->state], format_rate(f->rate_10s).text,
                format_percent_number(f->minute.success).text,
                format_short_or_na(f->lag.messages).text, format_age(f->event_age_ms).text,
                level == LEVEL_OK ? passed.text : f->health.findings[f->health.reason].text);
}

/* ---- partitions ---- */

static struct text_buffer plain(int64_t n)
{
    return n < 0 ? format_text("n/a") : format_text("%" PRId64, n);
}

/* The most important ones first: those that do not fit are left out. */
static const struct {
    const char *title;
    int width;
    bool is_error; /* a value other than 0 is marked */
} columns[] = {
    {"P", 3, false},       {"TRACKER", NAME_WIDTH + 2, false},
    {"PER S", 7, false},   {"WAITING", 9, false},
    {"BEHIND", 8, false},  {"OK %", 8, false},
    {"FAILED", 8, true},   {"LAST", 6, false},
    {"OFFSET", 12, false},
};

enum { COLUMN_PARTITION, COLUMN_TRACKER, COLUMNS = sizeof(columns) / sizeof(columns[0]) };

#define TOPIC_WIDTH 16

static bool has_topics(const struct figures *f)
{
    for (int i = 1; i < f->partition_count; i++) {
        if (strcmp(f->partitions[i].topic, f->partitions[0].topic) != 0)
            return true;
    }
    return false;
}

/* Puts a row of the table, or without `texts` the titles. */
static void put_cells(struct screen *s, const struct view *v, struct rect r,
                      const struct text_buffer *texts)
{
    int end = r.x + r.width;

    for (int i = 0; i < COLUMNS; i++) {
        int width = i == COLUMN_TRACKER && v->figures->tracker_count < 2 ? 0
                    : i == COLUMN_PARTITION && has_topics(v->figures)    ? TOPIC_WIDTH + 4
                                                                         : columns[i].width;
        bool is_marked = texts && columns[i].is_error && strcmp(texts[i].text, "0") != 0;

        r.x += width;
        if (r.x > end)
            break;
        screen_put_right(s, r.x, r.y, width,
                         !texts      ? STYLE_TITLE
                         : is_marked ? STYLE_NOTE
                                     : STYLE_TEXT,
                         texts ? texts[i].text : columns[i].title);
    }
}

static void put_partition(struct screen *s, const struct view *v, struct rect r, const void *row)
{
    const struct figure_partition *p = row;

    if (!p) {
        put_cells(s, v, r, NULL);
        return;
    }
    put_cells(
        s, v, r,
        (const struct text_buffer[COLUMNS]){
            has_topics(v->figures)
                ? format_text("%s/%" PRId64, panel_name(p->topic, TOPIC_WIDTH).text, p->number)
                : plain(p->number),
            panel_name(p->tracker ? p->tracker : "", NAME_WIDTH),
            format_rate(p->per_second),
            format_short_or_na(p->lag),
            p->lag == 0 ? plain(0) : format_age(p->behind_ms),
            format_percent_number(p->success),
            format_short(p->failed),
            format_age(p->age_ms),
            plain(p->offset),
        });
}

/* ---- orders ---- */

static void put_order(struct screen *s, const struct view *v, struct rect r, const void *row)
{
    const struct listed_order *order = row;

    if (v->ui->status >= 0)
        order_table_put_order(s, r.x, r.y, r.width, order, v->figures->now_ms,
                              order ? figures_offset(v->figures, order->since_ms) : 0);
    else
        order_table_put_status(s, r.x, r.y, v->figures->order_table, row, v->figures->now_ms);
}

/* ---- a table ---- */

/* Puts the rows below the titles, from the first one that keeps the cursor in sight. */
static void put_table(struct screen *s, const struct view *v, struct rect r, enum panel panel)
{
    static put_row *const puts[] = {[PANEL_ERRORS] = put_error,
                                    [PANEL_PARTITIONS] = put_partition,
                                    [PANEL_TRACKERS] = put_tracker,
                                    [PANEL_ORDERS] = put_order,
                                    [PANEL_SERVICES] = panel_trace_put_service};
    struct ui_table t = ui_table(v->ui, v->figures, panel);
    int cursor = v->ui->lists[panel].cursor;
    int first = cursor + 2 > r.height ? cursor + 2 - r.height : 0; /* the titles take a row */

    puts[panel](s, v, r, NULL);
    r.y++;
    r.height--;
    if (!t.count)
        put_empty(s, v, r, panel);
    for (int i = first; i < t.count && r.height > 0; i++, r.y++, r.height--) {
        puts[panel](s, v, r, t.rows[i]);
        if (i == cursor)
            screen_mark_row(s, r, r.y);
    }
    ui_table_release(&t);
}

/* ---- events and log lines ---- */

#define ROWS_MAX          512
#define COLUMN_MAX(width) ((width) < 100 ? 20 : 40) /* in a list of this width */

static const struct {
    const char *remark;
    enum style style;
} kinds[] = {
    [ROW_OK] = {"", STYLE_TEXT},
    [ROW_FAILED] = {"", STYLE_ERROR},
    [ROW_DUP] = {"redelivered  ", STYLE_NOTE},
    [ROW_GAP] = {"", STYLE_NOTE},
    [ROW_REPLAY] = {"reprocessed  ", STYLE_NOTE},
    [ROW_RETRY] = {"", STYLE_NOTE},
    [ROW_DEAD_LETTER] = {"", STYLE_ERROR},
    [ROW_BAD] = {"", STYLE_WARN},
};

static const enum style level_styles[] = {
    [LOG_DEBUG] = STYLE_TEXT,
    [LOG_INFO] = STYLE_TEXT,
    [LOG_WARN] = STYLE_WARN,
    [LOG_ERROR] = STYLE_ERROR,
};

/* "8f3a…c1" is enough of a UUID to distinguish it from its neighbours. */
static struct text_buffer short_id(const char *id)
{
    size_t len = strlen(id);
    size_t head = 0;
    struct cell c;

    for (int used = 0; used < 4; used += c.width)
        head += text_next(id + head, len - head, false, &c);
    return format_text("%.*s%s", (int)head, id, panel_name(id, 3).text);
}

/* Appends the first cells of a row for text_align. Narrow lists have no times. */
static void add_cells(const struct view *v, const struct row *row, bool is_log, int width,
                      struct strbuf *out)
{
    const char *id = row->order_id;
    char text[ROW_TEXT_SIZE];

    if (width >= 50) {
        strbuf_addf(out, "%s\t", figures_moment(v->figures, row->at_ms, TO_SECONDS).text);
        if (v->figures->tracker_count > 1)
            strbuf_addf(out, "%s\t",
                        panel_name(v->figures->trackers[row->place.tracker].name, NAME_WIDTH).text);
    }
    if (is_log) {
        strbuf_addf(out, "%s\t%s", log_level_names[row->level], row->text);
        return;
    }
    if (text_width(id, strlen(id), false) > COLUMN_MAX(width))
        strbuf_adds(out, short_id(id).text);
    else /* whole, since that is what one searches for */
        strbuf_adds(out, id);
    if (row->kind == ROW_RETRY || row->kind == ROW_DEAD_LETTER)
        strbuf_addf(out, "\t%s  ", row->text);
    else
        strbuf_addf(out, row->kind == ROW_FAILED ? "\tFAILED: %s  " : "\t%s\t",
                    row_text(row, text));
}

/* Puts the rest of an event's row, as far as there is room. */
static void put_remarks(struct screen *s, struct rect r, enum style style, const struct row *row)
{
    LOCAL_STRBUF text = {0};

    if (row->attempts > 1)
        strbuf_addf(&text, "%d attempts  ", row->attempts);
    if (row->has_latency)
        strbuf_addf(&text, "%s  ", format_latency(row->latency_ms).text);
    strbuf_adds(&text, kinds[row->kind].remark);
    if (row->partition >= 0)
        strbuf_addf(&text, "p%d@%" PRId64, row->partition, row->offset);
    screen_put_bytes(s, r.x, r.y, r.width, style, text.data,
                     text_parts(text.data, r.width, s->ascii));
}

static void put_lines(struct screen *s, const struct view *v, struct rect r, bool is_log)
{
    const struct row *rows[ROWS_MAX];
    int widths[TEXT_CELLS] = {0};
    LOCAL_STRBUF cells = {0};
    LOCAL_STRBUF line = {0};
    int chosen;
    int count = ui_rows(v->ui, v->figures->activity, is_log, rows,
                        r.height < ROWS_MAX ? r.height : ROWS_MAX, &chosen);

    if (!count)
        put_empty(s, v, r, is_log ? PANEL_LOGS : PANEL_EVENTS);
    for (int i = 0; i < count; i++) {
        strbuf_reset(&cells);
        add_cells(v, rows[i], is_log, r.width, &cells);
        text_measure(strbuf_text(&cells), COLUMN_MAX(r.width), widths);
    }
    for (int i = 0; i < count; i++, r.y++) {
        enum style style = is_log ? level_styles[rows[i]->level] : kinds[rows[i]->kind].style;
        int used;

        strbuf_reset(&cells);
        strbuf_reset(&line);
        add_cells(v, rows[i], is_log, r.width, &cells);
        text_align(strbuf_text(&cells), widths, &line);
        used = screen_put(s, r.x, r.y, r.width, style, line.data);
        if (!is_log)
            put_remarks(s, (struct rect){r.x + used, r.y, r.width - used, 1}, style, rows[i]);
        if (i == chosen)
            screen_mark_row(s, r, r.y);
    }
}

/* ---- frames ---- */

static struct text_buffer position(const struct view *v, bool is_log)
{
    const struct ui_list *list = &v->ui->lists[is_log];
    uint64_t fresh = activity_ring(v->figures->activity, is_log)->total - list->total;

    if (!list->held)
        return format_text("following");
    return format_text("%s %s new", v->ui->is_paused ? "PAUSED" : "held,",
                       format_count((int64_t)fresh).text);
}

static void add_note(const struct view *v, enum panel panel, struct strbuf *out)
{
    static const char *const sorts[] = {"partition", "waiting", "rate", "failed"};
    const struct ui *ui = v->ui;
    const struct order_summary *l = v->figures->order_table;
    bool has_filter = panel <= PANEL_ERRORS && (ui->is_typing || ui->filter[0]);

    if (has_filter)
        strbuf_addf(out, "/%s%s  ", ui->filter, ui->is_typing ? "_" : "");
    if (panel == PANEL_PARTITIONS)
        strbuf_addf(out, "by %s", sorts[ui->sort]);
    else if (panel == PANEL_SERVICES && v->figures->services)
        strbuf_addf(out, "%zu in all", v->figures->services->count);
    else if (panel == PANEL_ORDERS && l && ui->status >= 0)
        strbuf_adds(out, l->statuses[ui->status].label);
    else if (panel == PANEL_ORDERS && l && *l->lacks)
        strbuf_addf(out, "lacks %s", l->lacks);
    else if (panel == PANEL_ORDERS && l && l->not_followed)
        strbuf_addf(out, "%s more not followed", format_count(l->not_followed).text);
    else if (panel == PANEL_ORDERS && l)
        strbuf_addf(out, "since %s", figures_moment(v->figures, l->since_ms, TO_SECONDS).text);
    else if (panel <= PANEL_LOGS)
        strbuf_addf(out, "%s%s",
                    !ui->only_failures ? ""
                    : panel            ? ">= WARN  "
                                       : "failures only  ",
                    position(v, panel == PANEL_LOGS).text);
}

/* The lists in this place, each with its key; brackets mark the active one. */
static void add_title(const struct view *v, enum panel panel, unsigned placed, struct strbuf *out)
{
    static const char *const names[] = {"e Events",   "l Log",    "x Errors",  "p Partitions",
                                        "t Trackers", "v Orders", "s Services"};

    for (int i = 0; i < PANEL_COUNT; i++) {
        bool is_here = panel == PANEL_EVENTS ? !(placed >> i & 1) : i == (int)panel;

        if (is_here && ui_has_list(v->figures->activity, (enum panel)i))
            strbuf_addf(out, i == (int)v->ui->panel ? "%s[%s]" : "%s%s", out->len ? "  " : "",
                        names[i] + (i == (int)v->ui->panel ? 2 : 0));
    }
}

void panel_list(struct screen *s, const struct view *v, struct rect r, enum panel panel,
                unsigned placed)
{
    LOCAL_STRBUF title = {0};
    LOCAL_STRBUF note = {0};
    enum panel shown =
        panel == PANEL_EVENTS && !(placed >> v->ui->panel & 1) ? v->ui->panel : panel;
    struct rect inside = panel_inside(s, r);

    if (inside.width > 0 && inside.height > 0) {
        if (shown <= PANEL_LOGS)
            put_lines(s, v, inside, shown == PANEL_LOGS);
        else
            put_table(s, v, inside, shown);
    }
    add_title(v, panel, placed, &title);
    add_note(v, shown, &note);
    panel_frame(s, r, shown == v->ui->panel ? STYLE_TITLE : STYLE_FRAME, strbuf_text(&title),
                strbuf_text(&note)); /* last: a narrow window cuts rows off */
}
