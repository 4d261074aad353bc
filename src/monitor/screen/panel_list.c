/* The place of a list: its frame with the names of the lists that share it, and its rows. */

#include "monitor/screen/panel.h"

#include <string.h>
#include <sys/param.h>

#include "monitor/health/health.h"
#include "monitor/screen/panel_tables.h"
#include "text/plural.h"

/* ---- empty lists say why ---- */

static void say_unread(const struct reader *r, const char *what, struct strbuf *out)
{
    if (r->state == READER_WAITING)
        strbuf_addf(out, "%s: not found", r->path);
    else if (r->state == READER_NONE)
        strbuf_adds(out, "the log goes to standard error, so the monitor cannot read it");
    else if (r->state == READER_FAILED)
        strbuf_addf(out, "%s: %s", r->path, strerror(r->error));
    else
        strbuf_addf(out, "%s has no %s yet", r->path, what);
}

static void say_hidden(const struct ui *ui, bool is_log, size_t rows, struct strbuf *out)
{
    const char *name = is_log ? "line" : "event";

    strbuf_addf(out, "no %s",
                !ui->only_failures ? name
                : is_log           ? "WARN or ERROR"
                                   : "refused event");
    if (ui->filter[0])
        strbuf_addf(out, " with \"%s\" among the latest %s%s", ui->filter,
                    format_count((int64_t)rows).text,
                    ui->is_typing && !is_log ? "   [Enter] searches all orders" : "");
    else
        strbuf_addf(out, " among %s %s%s", format_count((int64_t)rows).text, name, PLURAL_S(rows));
    strbuf_adds(out, "   [Esc] shows all");
}

static void say_none_open(const struct view *v, struct strbuf *out)
{
    const struct inbox *inbox = v->figures->inbox;

    if (inbox->is_at_watcher)
        strbuf_adds(out, INBOX_IS_AT_WATCHER);
    else if (inbox->cause_count || inbox->retrying.causes.count)
        strbuf_addf(out, "no cause with \"%s\"   [Esc] shows all", v->ui->filter);
    else if (!inbox->is_complete)
        strbuf_adds(out, "none so far; not all of the journal is counted");
    else if (inbox->cut_ms && health_knows_refusals(&v->figures->health))
        strbuf_adds(out, "no open refusal is known; older files were deleted");
    else if (!health_knows_refusals(&v->figures->health))
        strbuf_adds(out, v->figures->services ? "refusals are unknown without a dead letter topic"
                                              : "refusals may be unknown");
    else
        strbuf_adds(out, "no refusal is open");
}

static void put_empty(struct screen *s, const struct view *v, struct rect r, enum panel panel)
{
    const struct figures *f = v->figures;
    bool is_log = panel == PANEL_LOGS;
    size_t rows = is_log || panel == PANEL_EVENTS ? recent_lines_ring(f->flow, is_log)->count : 0;
    LOCAL_STRBUF text = {0};

    if (panel == PANEL_ORDERS)
        strbuf_adds(&text, "no order has a status");
    else if (panel == PANEL_SERVICES)
        strbuf_adds(&text, "no consumer group reads the topics of the trace");
    else if (panel == PANEL_REFUSED)
        say_none_open(v, &text);
    else if (rows && v->ui->lists[panel].held && !v->ui->lists[panel].held_count)
        strbuf_adds(&text, "frozen before anything came   [Space] unfreezes");
    else if (rows)
        say_hidden(v->ui, is_log, rows, &text);
    else
        say_unread(is_log ? &f->log_reader : &f->events_reader, is_log ? "line" : "event", &text);
    panel_sentences(s, r, STYLE_DIM, strbuf_text(&text));
}

/* ---- rows ---- */

/* Puts the rows from the first one that keeps the cursor in sight. Returns how many there are. */
static int put_table(struct screen *s, const struct view *v, struct rect r, enum panel panel,
                     bool has_titles)
{
    static void (*const puts[])(struct screen *, const struct view *, struct rect,
                                const struct table_rows *) = {
        [PANEL_REFUSED] = panel_refused_put,   [PANEL_PARTITIONS] = panel_partitions_put,
        [PANEL_TRACKERS] = panel_trackers_put, [PANEL_ORDERS] = panel_orders_put,
        [PANEL_SERVICES] = panel_services_put,
    };
    struct ui_table t = ui_table(v->ui, v->figures, panel);
    int room = r.height - has_titles;
    int cursor = MIN(v->ui->lists[panel].cursor, t.count - 1);
    int first = MAX(cursor + 1 - room, 0);
    int count = MIN(t.count - first, room);

    if (count > 0)
        puts[panel](s, v, r,
                    &(struct table_rows){t.rows + first, count, cursor - first, has_titles});
    ui_table_release(&t);
    return count;
}

#define LOG_UNTITLED 4 /* so few lines of the log need no titles: its columns explain themselves */

int panel_list_rows(const struct view *v, enum panel panel)
{
    struct ui_table t;
    int count;

    if (panel <= PANEL_LOGS) { /* a filter does not count, or each letter would move the rows */
        count = (int)recent_lines_ring(v->figures->flow, panel == PANEL_LOGS)->count;
        return MAX(count + (panel == PANEL_EVENTS || count > LOG_UNTITLED), 1);
    }
    t = ui_table(v->ui, v->figures, panel);
    count = t.count;
    ui_table_release(&t);
    return count + 1;
}

/* Of two rows, the titles get one only if the list does not need it. */
static bool shows_titles(const struct view *v, enum panel panel, int rows)
{
    if (panel == PANEL_LOGS)
        return rows > LOG_UNTITLED;
    return rows > 2 || (rows == 2 && panel_list_rows(v, panel) == 2);
}

static void put_rows(struct screen *s, const struct view *v, struct rect r, enum panel panel)
{
    bool has_titles = shows_titles(v, panel, r.height);
    int count = panel <= PANEL_LOGS ? panel_lines_put(s, v, r, panel == PANEL_LOGS, has_titles)
                                    : put_table(s, v, r, panel, has_titles);

    if (count == 0)
        put_empty(s, v, r, panel);
}

/* ---- frames ---- */

#define TITLE_MARGIN 7 /* corners, lines and blanks around a title */

static struct text_buffer position(const struct view *v, bool is_log)
{
    const struct ui_list *list = &v->ui->lists[is_log];
    uint64_t fresh = recent_lines_ring(v->figures->flow, is_log)->total - list->total;

    if (!list->held)
        return format_text("following");
    return format_text("%s %s new", v->ui->is_frozen ? "FROZEN" : "held,",
                       format_count((int64_t)fresh).text);
}

static void add_inbox_note(const struct inbox *inbox, struct strbuf *out)
{
    if (inbox->open)
        strbuf_addf(out, "%s open", format_count(inbox->open).text);
    if (inbox->retrying.sum.orders)
        strbuf_addf(out, "%s%s retrying", inbox->open ? ", " : "",
                    format_count(inbox->retrying.sum.orders).text);
}

static void add_note(const struct view *v, enum panel panel, struct strbuf *out)
{
    static const char *const sorts[] = {"partition", "waiting", "rate", "refused"};
    const struct ui *ui = v->ui;
    const struct order_summary *l = v->figures->order_summary;
    bool has_filter = panel <= PANEL_REFUSED && (ui->is_typing || ui->filter[0]);

    if (has_filter)
        strbuf_addf(out, "/%s%s  ", ui->filter, ui->is_typing ? "_" : "");
    if (panel == PANEL_PARTITIONS)
        strbuf_addf(out, "last 60 s, by %s", sorts[ui->sort]);
    else if (panel == PANEL_TRACKERS)
        strbuf_adds(out, "events/s in 10 s");
    else if (panel == PANEL_REFUSED)
        add_inbox_note(v->figures->inbox, out);
    else if (panel == PANEL_SERVICES && v->figures->services)
        strbuf_addf(out, "%zu in all", v->figures->services->all.count);
    else if (panel == PANEL_ORDERS && l && *l->lacks)
        strbuf_addf(out, "lacks %s", l->lacks);
    else if (panel == PANEL_ORDERS && l)
        strbuf_addf(out, "since %s", figures_moment(v->figures, l->since_ms, TO_SECONDS).text);
    else if (panel <= PANEL_LOGS)
        strbuf_addf(out, "%s%s",
                    !ui->only_failures ? ""
                    : panel            ? ">= WARN  "
                                       : "refused only  ",
                    position(v, panel == PANEL_LOGS).text);
}

static bool has_dropped(const struct inbox *inbox)
{
    for (size_t i = 0; i < inbox->cause_count; i++) {
        const struct inbox_cause *cause = &inbox->causes[i];

        for (size_t k = 0; k < cause->open; k++) {
            if (!cause->refusals[k]->dead_letter.topic)
                return true;
        }
    }
    return false;
}

/* Returns the key and the name of a list. Retrying and dropped orders are not in the DLQ. */
static const char *name_of(const struct view *v, int panel)
{
    static const char *const names[] = {"e Events",   "l Log",    "x Refused (DLQ)", "p Partitions",
                                        "t Trackers", "v Orders", "s Services"};
    const struct inbox *inbox = v->figures->inbox;

    if (panel != PANEL_REFUSED || !inbox)
        return names[panel];
    if (inbox->retrying.causes.count == 0)
        return has_dropped(inbox) ? "x Refused" : names[panel];
    return inbox->cause_count > 0 ? "x Retrying, refused" : "x Retrying";
}

/* The lists in this place, each with its key; brackets mark the active one. */
static void add_title(const struct view *v, enum panel panel, unsigned placed, struct strbuf *out)
{
    for (int i = 0; i < PANEL_COUNT; i++) {
        bool is_here = panel == PANEL_EVENTS ? !(placed >> i & 1) : i == (int)panel;

        if (is_here && ui_has_list(v->figures->flow, (enum panel)i))
            strbuf_addf(out, i == (int)v->ui->panel ? "%s[%s]" : "%s%s", out->len ? "  " : "",
                        name_of(v, i) + (i == (int)v->ui->panel ? 2 : 0));
    }
}

/* The frame has put the title in one style. This marks the keys, and dims the hidden lists. */
static void mark_keys(struct screen *s, const struct view *v, int x, int y, const char *title,
                      enum panel shown)
{
    for (int i = 0; i < PANEL_COUNT && y < s->height; i++) {
        const char *name = name_of(v, i);
        const char *at = strstr(title, name);
        int from = at ? x + (int)(at - title) : s->width;

        for (int k = 0; name[k] && from + k < s->width; k++) {
            struct cell *c = screen_at(s, from + k, y);

            if (c->codes[0] == (uint32_t)name[k])
                c->style = k == 0 ? STYLE_KEY : i == (int)shown ? STYLE_TITLE : STYLE_DIM;
        }
    }
}

/* The names of the hidden lists give way to that of the shown one, and to a filter or FROZEN. */
static bool fits_all_names(const struct view *v, const struct strbuf *title,
                           const struct strbuf *note, int width)
{
    bool needs_note = v->ui->is_typing || v->ui->filter[0] || v->ui->is_frozen;

    return (int)(title->len + (needs_note ? note->len + 2 : 0)) + TITLE_MARGIN <= width;
}

void panel_list(struct screen *s, const struct view *v, struct rect r, enum panel panel,
                unsigned placed)
{
    LOCAL_STRBUF title = {0};
    LOCAL_STRBUF note = {0};
    enum panel shown =
        panel == PANEL_EVENTS && !(placed >> v->ui->panel & 1) ? v->ui->panel : panel;
    struct rect inside;

    add_title(v, panel, placed, &title);
    add_note(v, shown, &note);
    if (!fits_all_names(v, &title, &note, r.width)) {
        strbuf_reset(&title);
        add_title(v, PANEL_EVENTS, ~(1U << shown), &title);
    }
    inside = panel_frame(s, r, shown == v->ui->panel ? STYLE_TITLE : STYLE_FRAME,
                         strbuf_text(&title), strbuf_text(&note));
    if (inside.y > r.y)
        mark_keys(s, v, inside.x == r.x + 1 ? r.x + 1 : r.x + 3, r.y, strbuf_text(&title), shown);
    if (inside.width > 0 && inside.height > 0)
        put_rows(s, v, inside, shown);
}
