/* The lists of lines: the events of the journal, and the log. */

#include "monitor/screen/panel_tables.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "order/status/status_words.h"
#include "text/money.h"

#define ROWS_MAX 512
#define WIDE     130 /* from this width on, the remarks have a column */

/* The widest id, status or customer in a list of this width. A UUID has 36 characters. */
#define TEXT_MAX(width) ((width) < 100 ? 20 : 40)

static const struct {
    const char *remark;
    enum style style;
} kinds[] = {
    [ROW_OK] = {"", STYLE_TEXT},
    [ROW_FAILED] = {"", STYLE_ERROR},
    [ROW_DUP] = {"redelivered", STYLE_NOTE},
    [ROW_GAP] = {"", STYLE_NOTE},
    [ROW_SKIPPED] = {"skipped", STYLE_DIM},
    [ROW_REPLAY] = {"reprocessed", STYLE_NOTE},
    [ROW_RETRY] = {"", STYLE_NOTE},
    [ROW_DEAD_LETTER] = {"", STYLE_ERROR},
    [ROW_BAD] = {"", STYLE_WARN},
};

static const enum style level_styles[] = {
    [LOG_DEBUG] = STYLE_DIM,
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

/* Begins a row with the time and, of several trackers, the name. */
static void add_origin(struct table *t, const struct view *v, const struct row *row)
{
    const struct figures *f = v->figures;

    table_add_row(t);
    table_add(t, STYLE_DIM, "%s", figures_moment(f, row->at_ms, TO_SECONDS).text);
    table_add(t, STYLE_DIM, "%s", f->tracker_count > 1 ? f->trackers[row->place.tracker].name : "");
}

/* Fills the cells of status, value and customer. What is no order runs on over them, and may cover
 * the remark, so it ends with that. */
static void add_order(struct table *t, const struct row *row, const char *remark)
{
    const struct journal_order *o = &row->order;
    enum style style = kinds[row->kind].style;
    char label[STATUS_SIZE];

    if (!row->has_order) {
        table_add(t, style, "%s%s%s%s", row->kind == ROW_FAILED ? "REFUSED: " : "", row->text,
                  *remark ? "  " : "", remark);
        table_run_on(t);
        table_skip(t, 2);
        return;
    }
    status_label(o->status, strlen(o->status), label);
    table_add(t, style == STYLE_TEXT ? STYLE_CHART : style, "%s", label);
    table_add(t, style, "%s", o->has_total ? money_text(o->total, o->currency).text : "");
    table_add(t, style, "%s", o->customer);
}

static struct text_buffer remark_of(const struct row *row)
{
    const char *remark = kinds[row->kind].remark;

    if (row->attempts <= 1)
        return format_text("%s", remark);
    return format_text("%s%s%d attempts", remark, *remark ? ", " : "", row->attempts);
}

/* Remarks are rare, and a column that comes and goes would move the others. So a narrow list has
 * none, and a remark covers the last cells of its row. */
static void add_event(struct table *t, const struct view *v, const struct row *row, int width)
{
    const char *id = row->order_id;
    struct text_buffer remark = remark_of(row);
    bool is_long = text_width(id, strlen(id), false) > TEXT_MAX(width);
    bool is_wide = width >= WIDE;

    add_origin(t, v, row);
    /* An id is whole if it fits, since that is what one searches for. */
    table_add(t, kinds[row->kind].style, "%s", is_long ? short_id(id).text : id);
    add_order(t, row, remark.text);
    if (!row->has_order)
        remark.text[0] = '\0';
    table_add(t, STYLE_NOTE, "%s", is_wide ? remark.text : "");
    if (!is_wide && *remark.text) {
        table_add(t, STYLE_NOTE, "%s", remark.text);
        table_run_on(t);
    } else {
        table_add(t, STYLE_TEXT, "%s",
                  row->has_latency ? format_latency(row->latency_ms).text : "");
    }
    if (row->partition >= 0)
        table_add(t, STYLE_DIM, "%s/%d @%" PRId64, row->topic, row->partition, row->offset);
}

int panel_lines_put(struct screen *s, const struct view *v, struct rect r, bool is_log,
                    bool has_titles)
{
    int text_max = TEXT_MAX(r.width);
    const struct column event_columns[] = {
        {"TIME", 0, 0, 0, 1},
        {"TRACKER", 0, TRACKER_NAME_WIDTH, COLUMN_OPTIONAL | COLUMN_KEEPS_END, 3},
        {"ORDER", 0, 0, 0, 0},
        {"STATUS", 9, text_max, 0, 0},
        {"VALUE", 11, 20, COLUMN_RIGHT | COLUMN_OPTIONAL, 2},
        {"CUSTOMER", 0, text_max, COLUMN_OPTIONAL, 4},
        {"REMARK", 11, 0, r.width >= WIDE ? 0 : COLUMN_OPTIONAL, 5},
        {"DONE AFTER", 0, 0, COLUMN_RIGHT | COLUMN_OPTIONAL, 6},
        {"RECORD", 0, 40, COLUMN_KEEPS_END, 7},
    };
    static const struct column log_columns[] = {
        {"TIME", 0, 0, 0, 1},
        {"TRACKER", 0, TRACKER_NAME_WIDTH, COLUMN_OPTIONAL | COLUMN_KEEPS_END, 2},
        {"LEVEL", 0, 0, 0, 0},
        {"MESSAGE", 30, 0, COLUMN_STRETCHES, 0},
    };
    struct table t = is_log ? TABLE_ON(log_columns) : TABLE_ON(event_columns);
    const struct row *rows[ROWS_MAX];
    char text[ROW_TEXT_SIZE];
    int chosen;
    int count = ui_rows(v->ui, v->figures->flow, is_log, rows, MIN(r.height - has_titles, ROWS_MAX),
                        &chosen);

    for (int i = 0; i < count && !is_log; i++)
        add_event(&t, v, rows[i], r.width);
    for (int i = 0; i < count && is_log; i++) {
        add_origin(&t, v, rows[i]);
        table_add(&t, level_styles[rows[i]->level], "%s", log_level_names[rows[i]->level]);
        table_add(&t, level_styles[rows[i]->level], "%s", row_text(rows[i], text));
    }
    if (count > 0)
        table_put(&t, s, r, has_titles, chosen);
    table_release(&t);
    return count;
}
