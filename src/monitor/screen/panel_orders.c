/* The orders: their tile, and the table of statuses. */

#include "monitor/screen/panel_tables.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/report/orders_text.h"
#include "monitor/screen/fields.h"
#include "text/money.h"
#include "text/plural.h"

#define BAR_MAX 40

enum { STATUS_BAR = 2 };

static const struct column status_columns[] = {
    {"STATUS", 0, 30, 0, 0},
    {"OPEN", 5, 0, COLUMN_RIGHT, 0},
    {"", 6, 0, COLUMN_STRETCHES, 2}, /* the bar */
    {"OVERDUE", 0, 0, COLUMN_RIGHT, 0},
    {"OLDEST", 6, 0, COLUMN_RIGHT, 1},
    {"USUAL WAIT", 0, 0, COLUMN_RIGHT | COLUMN_OPTIONAL, 4},
    {"VALUE", 10, 0, COLUMN_RIGHT | COLUMN_OPTIONAL, 3},
};

/* Returns -1 while lines that are not read may say that the orders have moved on. */
static int64_t count_overdue(const struct order_summary *all, const struct status_summary *of)
{
    return of->overdue > 0 && *all->lacks ? -1 : of->overdue;
}

static void add_status(struct table *t, const struct view *v, const struct status_summary *of,
                       bool has_usual_wait)
{
    const struct figures *f = v->figures;
    struct text_buffer value = orders_text_money(f->order_summary, &of->value);
    int64_t overdue = count_overdue(f->order_summary, of);
    bool has_value = value.text[0] != '-' || value.text[1] != '\0';

    table_add_row(t);
    table_add(t, of->is_final ? STYLE_DIM : STYLE_TEXT, "%s", of->label);
    table_add(t, of->is_final ? STYLE_DIM : STYLE_STRONG, "%s", format_count(of->orders).text);
    table_skip(t, 1);
    if (of->is_final) {
        /* Next to refusals, "failed" would sound like an error of the handler. */
        table_add(t, STYLE_DIM, "%s",
                  of->ending == ENDING_FAILED ? "ended" : ending_name(of->ending));
        table_skip(t, 2);
    } else {
        table_add(t, overdue > 0 ? STYLE_WARN : STYLE_DIM, "%s",
                  overdue < 0 ? "?" : format_count(overdue).text);
        table_add(t, STYLE_TEXT, "%s",
                  format_wait(of->oldest_since_ms ? f->now_ms - of->oldest_since_ms : -1).text);
        table_add(t, STYLE_TEXT, "%s", has_usual_wait ? usual_wait_text(&of->usual).text : "");
    }
    table_add(t, of->is_final ? STYLE_DIM : STYLE_TEXT, "%s", has_value ? value.text : "");
}

/* How many columns a count takes; one that is not 0 can be seen. */
static int bar_length(int64_t count, int64_t max, int room)
{
    return count > 0 ? MAX((int)lround((double)count * room / (double)max), 1) : 0;
}

/* The overdue orders are the end of the bar, and have another character as well as colour. */
static void put_bar(struct screen *s, const struct table *t, int y, const struct order_summary *all,
                    const struct status_summary *of)
{
    int room = MIN(t->width[STATUS_BAR], BAR_MAX);
    int64_t max = 1;
    int length;
    int overdue;

    if (of->is_final || room == 0)
        return;
    for (int i = 0; i < all->status_count; i++)
        if (!all->statuses[i].is_final)
            max = MAX(max, all->statuses[i].orders);
    length = bar_length(of->orders, max, room);
    overdue = bar_length(count_overdue(all, of), max, room);
    for (int i = 0; i < length; i++) {
        bool is_overdue = i >= length - overdue;

        screen_put(s, t->x[STATUS_BAR] + i, y, 1, is_overdue ? STYLE_WARN : STYLE_CHART,
                   is_overdue ? "▲" : "■");
    }
}

static void put_statuses(struct screen *s, const struct view *v, struct rect r,
                         const struct table_rows *rows, bool has_usual_wait)
{
    struct table t = TABLE_ON(status_columns);
    int y = r.y + rows->has_titles;

    for (int i = 0; i < rows->count; i++)
        add_status(&t, v, rows->items[i], has_usual_wait);
    table_put(&t, s, r, rows->has_titles, -1);
    for (int i = 0; i < rows->count; i++)
        put_bar(s, &t, y + i, v->figures->order_summary, rows->items[i]);
    if (rows->cursor >= 0)
        screen_mark_row(s, r, y + rows->cursor);
    table_release(&t);
}

void panel_orders_put(struct screen *s, const struct view *v, struct rect r,
                      const struct table_rows *rows)
{
    put_statuses(s, v, r, rows, true);
}

/* ---- the tile ---- */

/* If there is room, an empty status keeps its row, so that the rows below it do not jump. */
static bool shows_empty(const struct order_summary *all, int room)
{
    for (int i = 0; i < all->shown_count; i++)
        room -= !all->statuses[all->shown[i]].is_final;
    return room >= 0 && all->open > 0;
}

/* Fills `chosen` with up to `room` statuses that are not final, in their order. Those with
 * overdue orders get a row first. Returns how many are left out. */
static int choose_statuses(const struct order_summary *all, int room, struct table_rows *rows,
                           const void *chosen[STATUS_ROWS])
{
    bool with_empty = shows_empty(all, room);
    int for_others = room;
    int left_out = 0;

    for (int i = 0; i < all->shown_count; i++)
        for_others -= all->statuses[all->shown[i]].overdue > 0;
    for (int i = 0; i < all->shown_count; i++) {
        const struct status_summary *of = &all->statuses[all->shown[i]];

        if (of->is_final || (of->orders == 0 && !with_empty))
            continue;
        if (rows->count < room && (of->overdue > 0 || for_others > 0)) {
            chosen[rows->count++] = of;
            for_others -= of->overdue == 0;
        } else {
            left_out++;
        }
    }
    return left_out;
}

/* Appends "today 2 140 delivered, 31 cancelled", the most frequent status first. */
static void add_done_today(const struct order_summary *all, struct strbuf *out)
{
    bool is_added[STATUS_ROWS] = {false};

    for (;;) {
        int max = -1;

        for (int i = 0; i < all->status_count; i++) {
            const struct status_summary *of = &all->statuses[i];

            if (of->is_final && !is_added[i] &&
                of->today > (max < 0 ? 0 : all->statuses[max].today))
                max = i;
        }
        if (max < 0)
            break;
        is_added[max] = true;
        strbuf_addf(out, "%s%s %s", out->len ? ", " : "today ",
                    format_count(all->statuses[max].today).text, all->statuses[max].label);
    }
    if (out->len == 0)
        strbuf_adds(out, "none finished today");
}

static bool has_failed_today(const struct order_summary *all)
{
    for (int i = 0; i < all->status_count; i++)
        if (all->statuses[i].ending == ENDING_FAILED && all->statuses[i].today > 0)
            return true;
    return false;
}

/* The lower edge of the frame says what has no row. */
static void put_footer(struct screen *s, struct rect r, const struct order_summary *all,
                       int left_out)
{
    struct text_buffer more =
        left_out ? format_text(" %d more: [v] ", left_out) : format_text("%s", "");
    int room = r.width - 6 - (int)strlen(more.text);
    int y = r.y + r.height - 1;
    LOCAL_STRBUF done = {0};

    add_done_today(all, &done);
    strbuf_cut(&done, text_parts(done.data, room - 1, s->ascii));
    if (done.len)
        screen_putf(s, r.x + 2, y, room + 1, has_failed_today(all) ? STYLE_TEXT : STYLE_OK, " %s ",
                    done.data);
    screen_put_right(s, r.x + r.width - 2, y, r.width - 4, STYLE_DIM, more.text);
    panel_mark_keys(s, r.x, y, r.width);
}

static void put_life_cycle(struct screen *s, const struct view *v, struct rect r)
{
    const struct order_summary *all = v->figures->order_summary;
    const void *chosen[STATUS_ROWS];
    struct table_rows rows = {.items = chosen, .cursor = -1, .has_titles = true};
    struct text_buffer value = orders_text_money(all, &all->open_value);
    struct text_buffer note = format_text("%s open", format_count(all->open).text);
    struct rect inside;
    int left_out;

    if (value.text[0] != '-')
        note = format_text("%s, %s", note.text, value.text);
    inside = panel_frame(s, r, STYLE_FRAME, "Orders", note.text);
    if (all->has_guessed_endings && inside.height > 2) {
        inside.height--;
        screen_put(s, inside.x, inside.y + inside.height, inside.width, STYLE_DIM,
                   "endings are guesses: run monitor routes");
    }
    left_out = choose_statuses(all, inside.height - 1, &rows, chosen);
    put_statuses(s, v, inside, &rows, false);
    if (rows.count == 0)
        screen_put(s, inside.x, inside.y + 1, inside.width, STYLE_DIM, "no order is open");
    put_footer(s, r, all, left_out);
}

static struct text_buffer average_of(const struct money *m)
{
    return format_text("%.*f %s", currency_decimals(m->currency),
                       money_total(m) / (double)m->orders, m->currency);
}

/* Without a life cycle, the tile says what was sold in the last minute. */
static void take_sales(struct fields *t, const struct view *v)
{
    const struct order_report *o = &v->tiles->orders;
    const struct order_summary *all = v->figures->order_summary;
    bool lacks_totals = o->orders == 0 && o->sampled > 0; /* `orders` counts totals */
    int64_t count = (int64_t)(lacks_totals ? v->tiles->minute.received : o->orders);

    field_add(fields_add(t, 9, "last 60 s"), "%s %s%s", count ? format_count(count).text : "no",
              lacks_totals ? "event" : "order", PLURAL_S(count));
    for (int i = 0; i < o->currency_count; i++)
        field_add(fields_add(t, i ? 1 : 8, i ? "" : "value"), "%s %.7s",
                  format_count((int64_t)money_total(&o->currencies[i])).text,
                  o->currencies[i].currency);
    if (o->orders && o->currency_count == 1)
        field_add(fields_add(t, 3, "average"), "%s", average_of(&o->currencies[0]).text);
    if (o->top_item)
        field_add(fields_add(t, 2, "best seller"), "%s", o->top_item);
    if (all && all->orders)
        field_add(fields_add(t, 7, "known"), "%s order%s", format_count(all->orders).text,
                  PLURAL_S(all->orders));
}

static void put_sales(struct screen *s, const struct view *v, struct rect r)
{
    bool is_frozen = v->tiles != v->figures && v->tiles->orders.orders > 0;
    struct fields t = {.count = 0};

    take_sales(&t, v);
    fields_put(&t, s, panel_frame(s, r, STYLE_FRAME, is_frozen ? "Orders at stop" : "Orders", ""));
}

static bool has_life_cycle(const struct order_summary *all)
{
    return all && all->shown_count > 1;
}

int panel_orders_rows(const struct view *v)
{
    const struct order_summary *all = v->figures->order_summary;
    struct fields t = {.count = 0};
    int statuses = 0;

    if (!has_life_cycle(all)) {
        take_sales(&t, v);
        return t.count;
    }
    for (int i = 0; i < all->shown_count; i++)
        statuses += !all->statuses[all->shown[i]].is_final;
    return 1 + MAX(statuses, 1) + all->has_guessed_endings;
}

void panel_orders(struct screen *s, const struct view *v, struct rect r)
{
    if (has_life_cycle(v->figures->order_summary))
        put_life_cycle(s, v, r);
    else
        put_sales(s, v, r);
}
