/* A list of orders, refusals or incidents that covers the screen, with its remarks below it. */

#include "monitor/screen/panel.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "history/incidents/incident_words.h"
#include "monitor/report/failure_text.h"
#include "monitor/report/orders_text.h"
#include "monitor/screen/table.h"
#include "order/status/status_words.h"
#include "record/filters/order_names.h"
#include "text/money.h"
#include "text/plural.h"

#define ROWS_MIN     13 /* that the remarks leave to the rows and their titles */
#define FILTER_SHOWN 14 /* columns, so that the marks have room in the frame */

static void add_total(struct table *t, const struct list_row *row)
{
    table_add(t, STYLE_TEXT, "%s",
              isfinite(row->total) ? money_text(row->total, row->currency).text : "");
}

static void add_fields(struct table *t, const struct list_row *row)
{
    const char *rest = row->names;
    LOCAL_STRBUF text = {0};

    for (struct order_name name; order_names_next(&rest, &name);)
        if (name.kind != NAME_ID && name.kind != NAME_CUSTOMER)
            strbuf_addf(&text, "%s%.*s", text.len ? ", " : "", (int)name.len, name.text);
    table_add(t, STYLE_TEXT, "%s", strbuf_text(&text));
}

static void add_trouble(struct table *t, const struct list_row *row)
{
    LOCAL_STRBUF text = {0};

    failure_text_add_row(row, &text);
    if (text.len == 0 && row->is_overdue)
        strbuf_adds(&text, "overdue");
    table_add(t, row->refusal ? STYLE_ERROR : STYLE_WARN, "%s", strbuf_text(&text));
}

static void add_order(struct table *t, const struct figures *f, const struct list_row *row)
{
    table_add_row(t);
    table_add(t, STYLE_TEXT, "%s", row->id);
    table_add(t, STYLE_CHART, "%s", row->label);
    table_add(t, row->is_overdue ? STYLE_WARN : STYLE_TEXT, "%s",
              row->is_open ? format_wait(f->now_ms - row->since_ms).text : "");
    table_add(t, STYLE_DIM, "%s", figures_moment(f, row->since_ms, TO_SECONDS).text);
    add_total(t, row);
    table_add(t, STYLE_TEXT, "%s", row->customer);
    add_trouble(t, row);
    table_add(t, STYLE_NOTE, "%s", row->note ? "note" : "");
    add_fields(t, row);
}

static void add_refusal(struct table *t, const struct view *v, const struct list_row *row)
{
    const struct figures *f = v->figures;
    const struct refusal *r = row->refusal;
    char label[STATUS_SIZE];

    status_label(r->status, strlen(r->status), label);
    table_add_row(t);
    if (v->ui->can_act && row->is_open)
        table_add(t, STYLE_KEY, "[%c]", worklist_is_marked(v->ui->work, row) ? 'x' : ' ');
    else
        table_skip(t, 1);
    table_add(t, STYLE_TEXT, "%s", *row->id ? row->id : r->place);
    table_add(t, r->state == REFUSAL_REFUSED ? STYLE_ERROR : STYLE_NOTE, "%s",
              worklist_state(r).text);
    table_add(t, STYLE_NOTE, "%s", row->note ? "note" : "");
    table_add(t, STYLE_DIM, "%s ago", format_age(figures_age(f->now_ms, r->refused_ms)).text);
    table_add(t, STYLE_CHART, "%s", label);
    add_total(t, row);
    table_add(t, STYLE_TEXT, "%s", refusal_refuser(r));
    table_add(t, STYLE_DIM, "%s", r->place);
    table_add(t, STYLE_TEXT, "%s", refusal_summary(r));
}

static void add_incident(struct table *t, const struct figures *f, const struct incident *i)
{
    bool is_ongoing = i->state == INCIDENT_ONGOING;
    LOCAL_STRBUF what = {0};

    incident_add_title(i, &what);
    table_add_row(t);
    table_add(t, STYLE_DIM, "%s", format_minute(i->began_ms, figures_offset(f, i->began_ms)).text);
    if (is_ongoing)
        table_add(t, STYLE_WARN, "ongoing");
    else if (i->state == INCIDENT_UNREPORTED)
        table_add(t, STYLE_DIM, "unknown");
    else
        table_add(t, STYLE_TEXT, "%s", format_wait(i->ended_ms - i->began_ms).text);
    table_add(t, STYLE_STRONG, "%s", incident_has_orders(i) ? format_count(i->orders).text : "");
    table_add(t, is_ongoing ? STYLE_WARN : STYLE_TEXT, "%s", what.data);
}

/* If all rows say "refused", a narrow screen has better use for that column. */
static bool has_other_state(const struct worklist *w)
{
    for (size_t i = 0; w->kind == WORKLIST_REFUSALS && i < w->orders.rows.count; i++) {
        const struct refusal *r = w->orders.rows.items[i].refusal;

        if (r->state != REFUSAL_REFUSED || refusal_is_outdated(r) || refusal_is_refused_again(r))
            return true;
    }
    return false;
}

static void put_rows(struct screen *s, const struct view *v, struct rect r)
{
    const struct worklist *w = v->ui->work;
    int text_max = r.width < 100 ? 20 : 40;
    const struct column order_columns[] = {
        {"ORDER", 0, text_max, 0, 0},
        {"STATUS", 0, text_max, 0, 1},
        {"WAITING", 0, 0, COLUMN_RIGHT | COLUMN_OPTIONAL, 3},
        {"SINCE", 0, 0, 0, 7},
        {"VALUE", 0, 20, COLUMN_RIGHT | COLUMN_OPTIONAL, 5},
        {"CUSTOMER", 0, text_max, COLUMN_OPTIONAL, 6},
        {"", 0, text_max + 12, COLUMN_OPTIONAL | COLUMN_KEEPS_END, 1},
        {"", 0, 0, COLUMN_OPTIONAL, 4},
        {"KNOWN AS", 18, 0, COLUMN_OPTIONAL | COLUMN_STRETCHES, w->kind == WORKLIST_SEARCH ? 2 : 8},
    };
    const struct column refusal_columns[] = {
        {"", 0, 0, COLUMN_OPTIONAL, 0},
        {"ORDER", 0, text_max, 0, 0},
        {"STATE", 10, 0, 0, has_other_state(w) ? 0 : 5},
        {"", 0, 0, COLUMN_OPTIONAL, 2},
        {"WHEN", 7, 0, COLUMN_RIGHT, 3},
        {"EVENT", 0, text_max, COLUMN_OPTIONAL, 2},
        {"VALUE", 0, 20, COLUMN_RIGHT | COLUMN_OPTIONAL, 3},
        {"SERVICE", 0, text_max, COLUMN_OPTIONAL | COLUMN_KEEPS_END, 4},
        {"RECORD", 0, 40, COLUMN_KEEPS_END, 6},
        {"ERROR", 26, 0, COLUMN_STRETCHES, 1},
    };
    static const struct column incident_columns[] = {
        {"BEGAN", 0, 0, 0, 1},
        {"LASTED", 0, 0, COLUMN_RIGHT, 3},
        {"ORDERS", 0, 0, COLUMN_RIGHT, 2},
        {"WHAT", 20, 0, COLUMN_STRETCHES, 0},
    };
    struct table t = TABLE_ON(order_columns);
    bool has_titles = r.height > 2;
    int room = r.height - has_titles;
    int first = MAX(w->cursor + 1 - room, 0);

    if (w->kind == WORKLIST_REFUSALS)
        t = TABLE_ON(refusal_columns);
    else if (w->kind == WORKLIST_INCIDENTS)
        t = TABLE_ON(incident_columns);
    for (int i = first; i < MIN(first + room, worklist_count(w)); i++) {
        if (w->kind == WORKLIST_INCIDENTS)
            add_incident(&t, v->figures, &w->incidents.all.items[i]);
        else if (w->kind == WORKLIST_REFUSALS)
            add_refusal(&t, v, &w->orders.rows.items[i]);
        else
            add_order(&t, v->figures, &w->orders.rows.items[i]);
    }
    table_put(&t, s, r, has_titles, w->cursor - first);
    table_release(&t);
}

/* As in "/SO-12  3 of 30 refusals, 2 marked (1 hidden)". */
static void add_narrowed_note(const struct ui *ui, struct strbuf *out)
{
    const struct worklist *w = ui->work;
    size_t all = *w->filter ? w->unfiltered.count : w->orders.count;
    size_t hidden = worklist_count_hidden_marks(w);

    strbuf_addf(out, "/%s%s  %s of %s refusal%s", panel_name(w->filter, FILTER_SHOWN).text,
                ui->is_typing ? "_" : "", format_count((int64_t)w->orders.count).text,
                format_count((int64_t)all).text, PLURAL_S(all));
    if (w->mark_count > 0)
        strbuf_addf(out, ", %s marked", format_count((int64_t)w->mark_count).text);
    if (hidden > 0)
        strbuf_addf(out, " (%s hidden)", format_count((int64_t)hidden).text);
}

/* As in "3 orders, 12.50 EUR, oldest first". */
static void add_note(const struct view *v, struct strbuf *out)
{
    const struct worklist *w = v->ui->work;
    const struct order_summary *all = v->figures->order_summary;

    if (*w->filter || v->ui->is_typing) {
        add_narrowed_note(v->ui, out);
        return;
    }
    if (w->kind == WORKLIST_INCIDENTS || w->orders.count == 0)
        return;
    if (w->mark_count > 0)
        strbuf_addf(out, "%s marked of ", format_count((int64_t)w->mark_count).text);
    strbuf_addf(out, "%s %s%s", format_count((int64_t)w->orders.count).text,
                w->kind == WORKLIST_REFUSALS ? "refusal" : "order", PLURAL_S(w->orders.count));
    if (all && w->orders.value.count > 0)
        strbuf_addf(out, ", %s", orders_text_money(all, &w->orders.value).text);
    strbuf_addf(out, ", %s", worklist_sort_name(w));
}

/* A long subject is cut, so that the note has room. */
static struct rect put_frame(struct screen *s, const struct view *v, struct rect r)
{
    static const char *const names[] = {[WORKLIST_ORDERS] = "Orders: ",
                                        [WORKLIST_REFUSALS] = "Refused: ",
                                        [WORKLIST_SEARCH] = "Search: ",
                                        [WORKLIST_INCIDENTS] = "Incidents"};
    const char *subject = v->ui->work->subject;
    LOCAL_STRBUF title = {0};
    LOCAL_STRBUF note = {0};
    size_t len = 0;
    struct cell c;

    add_note(v, &note);
    for (int room = MAX(r.width - (int)note.len - 22, *v->ui->work->filter ? 0 : 12);
         subject[len] && room > 0;) {
        len += text_next(subject + len, strlen(subject + len), s->ascii, &c);
        room -= c.width;
    }
    strbuf_addf(&title, "%s%.*s%s", names[v->ui->work->kind], (int)len, subject,
                subject[len] ? "…" : "");
    if (*subject && len == 0) /* the note has taken all the room */
        strbuf_cut(&title, strcspn(title.data, ":"));
    return panel_frame(s, r, STYLE_TITLE, title.data, strbuf_text(&note));
}

static struct line_look remark_look(const char *, size_t)
{
    return (struct line_look){.style = STYLE_NOTE};
}

void panel_worklist(struct screen *s, const struct view *v, struct rect r)
{
    const struct worklist *w = v->ui->work;
    LOCAL_STRBUF remarks = {0};
    int rows;

    r = put_frame(s, v, r);
    if (r.width <= 0 || r.height <= 0)
        return;
    worklist_describe(w, v->figures, &remarks);
    if (worklist_count(w) == 0) {
        if (*w->filter)
            strbuf_addf(&remarks, "no refusal with \"%s\"%s   [Esc] shows all", w->filter,
                        v->ui->is_typing ? "   [Enter] searches all orders" : "");
        else if (remarks.len == 0)
            strbuf_addf(&remarks, "no %s is in this list now",
                        w->kind == WORKLIST_REFUSALS ? "refusal" : "order");
        panel_text(s, r, remarks.data, 0, NULL);
        return;
    }
    rows = panel_text(s, (struct rect){.width = r.width}, strbuf_text(&remarks), 0, NULL);
    rows = MAX(MIN(rows, r.height - MIN(ROWS_MIN, worklist_count(w) + 2)), 0);
    r.height -= rows;
    put_rows(s, v, r);
    panel_text(s, (struct rect){r.x, r.y + r.height, r.width, rows}, strbuf_text(&remarks), 0,
               remark_look);
}
