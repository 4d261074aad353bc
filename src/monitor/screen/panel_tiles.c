#include "monitor/screen/panel.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/health/watch_rules.h"
#include "monitor/report/order_table_text.h"

/* A row of a tile. Its value has parts, the most important first, which ", " separates. Where there
 * is no room, parts are left out from the end on, and rows with the least weight. */
struct field {
    char label[sizeof(struct text_buffer)];
    char value[400];
    enum style style;
    int weight;
};

#define FIELDS_MAX  80
#define LABEL_WIDTH 25

struct tile {
    struct field fields[FIELDS_MAX];
    int count;
};

static struct field *add_field(struct tile *t, int weight, const char *label)
{
    struct field *f = &t->fields[t->count < FIELDS_MAX ? t->count++ : FIELDS_MAX - 1];

    *f = (struct field){.weight = weight};
    snprintf(f->label, sizeof(f->label), "%s", label);
    return f;
}

__attribute__((format(printf, 2, 3))) static void add_part(struct field *f, const char *fmt, ...)
{
    size_t len = strlen(f->value);
    va_list ap;

    if (len > 0)
        len += (size_t)snprintf(f->value + len, sizeof(f->value) - len, ", ");
    va_start(ap, fmt);
    if (len < sizeof(f->value))
        vsnprintf(f->value + len, sizeof(f->value) - len, fmt, ap);
    va_end(ap);
}

/* Removes the field with the least weight; of several, the last one. */
static void drop_field(struct tile *t)
{
    int lightest = 0;

    for (int i = 1; i < t->count; i++) {
        if (t->fields[i].weight <= t->fields[lightest].weight)
            lightest = i;
    }
    t->count--;
    memmove(&t->fields[lightest], &t->fields[lightest + 1],
            (size_t)(t->count - lightest) * sizeof(t->fields[0]));
}

static void put_fields(struct screen *s, struct rect r, struct tile *t)
{
    int label_width = 0;

    while (t->count > 0 && t->count > r.height)
        drop_field(t);
    for (int i = 0; i < t->count; i++) {
        int width = text_width(t->fields[i].label, strlen(t->fields[i].label), s->ascii) + 2;

        label_width = MAX(label_width, MIN(width, LABEL_WIDTH + 2));
    }
    for (int i = 0; i < t->count; i++) {
        const struct field *f = &t->fields[i];
        int room = r.width - label_width;
        size_t len = text_parts(f->value, room, s->ascii);

        screen_put(s, r.x, r.y + i, label_width - 2, STYLE_TEXT, f->label);
        screen_put_bytes(s, r.x + label_width, r.y + i, room, f->style, f->value,
                         len ? len : strlen(f->value));
    }
}

/* The colour of the rule that judges a figure. */
static enum style judged(const struct view *v, int rule)
{
    bool is_alarm = v->figures->health.findings[rule].level >= LEVEL_WARN;

    return is_alarm ? panel_mark_finding(v, rule).style : STYLE_TEXT;
}

/* ---- flow ---- */

static void add_rates(struct tile *t, const struct view *v)
{
    const struct figures *f = v->tiles;
    struct field *row = add_field(t, 9, "events");

    row->style = judged(v, HEALTH_PROGRESS);
    add_part(row, "%s/s", format_rate(f->rate_10s).text);
    if (isfinite(f->rate_before_silence))
        add_part(row, "%s/s before", format_rate(f->rate_before_silence).text);
    if (f->lag.messages >= 0)
        add_part(row, f->services ? "%s unread" : "%s waiting",
                 f->lag.messages ? format_count(f->lag.messages).text : "none");
    if (isfinite(f->arriving))
        add_part(row, "%s/s arriving", format_rate(f->arriving).text);
    add_part(row, "%s/s in 15 min", format_rate(f->rate_15m).text);
}

static void add_handler(struct tile *t, const struct view *v)
{
    const struct figures *f = v->tiles;
    struct field *row = add_field(t, 8, "handler");

    row->style = f->needs_workers ? STYLE_WARN : judged(v, HEALTH_PROCESSOR);
    if (f->processor_down_ms >= 0)
        add_part(row, "unavailable for %s", format_duration(f->processor_down_ms).text);
    if (f->is_simulated)
        add_part(row, "simulated");
    if (isfinite(f->processor.handler_ms))
        add_part(row, "%s each", format_latency((int64_t)ceil(f->processor.handler_ms)).text);
    if (f->needs_workers)
        add_part(row, "all busy");
    else if (f->processor.waiting >= 0)
        add_part(row, "%s wait for it",
                 f->processor.waiting ? format_count(f->processor.waiting).text : "none");
    if (!*row->value)
        t->count--;
}

static void add_latency(struct tile *t, const struct view *v)
{
    const struct figure_latency *l = &v->tiles->latency;
    struct field *row;

    if (l->p50 < 0)
        return;
    row = add_field(t, 7, "done after");
    row->style = judged(v, HEALTH_LATENCY);
    add_part(row, "%s", format_latency(l->p50).text);
    if (l->p99 >= 0)
        add_part(row, "99 %% in %s", format_latency(l->p99).text);
}

static void add_outcomes(struct field *row, const struct figures *f, const struct figure_window *w)
{
    add_part(row, "%s failed", w->failed > 0 ? format_count(w->failed).text : "none");
    if (w->failed > 0)
        add_part(row, "%s %s", format_percent(w->success).text,
                 watch_rules_only_takes(f) ? "taken" : "fine");
    if (w->retried > 0)
        add_part(row, "%s retried", format_count(w->retried).text);
    if (w->dlq > 0)
        add_part(row, "%s dead letter%s", format_count(w->dlq).text, w->dlq == 1 ? "" : "s");
}

static void add_lag(struct tile *t, const struct view *v)
{
    const struct figure_lag *lag = &v->tiles->lag;
    struct field *row;

    if (lag->messages <= 0)
        return;
    row = add_field(t, 4, "waiting");
    add_part(row, "%s", trend_texts[lag->trend]);
    if (isfinite(lag->clear_seconds))
        add_part(row, "gone in %s", format_duration((int64_t)(lag->clear_seconds * 1000)).text);
    if (lag->max_partition >= 0)
        add_part(row, "%s in partition %" PRId64, format_count(lag->max_messages).text,
                 lag->max_partition);
}

static void add_totals(struct tile *t, const struct view *v)
{
    const struct figures *f = v->figures;
    const struct error_group *failed = error_groups_latest(&f->activity->errors);
    int64_t refused_ms = f->activity->refused.last_ms;
    struct field *row = add_field(t, 9, "in all");

    add_part(row, "%s%6s events",
             f->totals_complete ? "" : ">= ", format_count(f->total.received).text);
    if (!f->services)
        add_outcomes(row, v->tiles, &f->total);
    add_part(row, f->services ? "read in %s" : "in %s", format_duration(f->span_ms).text);
    if (!failed)
        return;
    row = add_field(t, 5, "failed");
    add_part(row, "%s ago", format_age(figures_age(f->now_ms, failed->last_ms)).text);
    add_part(row, "p%d@%" PRId64, failed->partition, failed->offset);
    if (refused_ms)
        add_part(row, "last dead letter %s ago",
                 format_age(figures_age(f->now_ms, refused_ms)).text);
}

static void add_journal(struct tile *t, const struct view *v)
{
    const struct figures *f = v->figures;
    const struct reader *e = &f->events_reader;
    uint64_t bad = e->malformed + e->torn + e->oversized + f->log_reader.malformed +
                   f->log_reader.torn + f->log_reader.oversized;
    struct field *row = add_field(t, bad ? 5 : 1, "journal");

    if (bad)
        add_part(row, "%" PRIu64 " bad line%s", bad, bad == 1 ? "" : "s");
    add_part(row, "%s", format_bytes((double)f->journal_bytes).text);
    if (f->disk_free >= 0)
        add_part(row, "%s free", format_bytes((double)f->disk_free).text);
}

/* A value above 0 fills at least an eighth of a row, so that it can be seen. */
static void put_column(struct screen *s, int x, struct rect r, double height)
{
    static const char *const blocks[] = {"", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
    int eighths = (int)lround(height * r.height * 8);

    if (height > 0 && eighths == 0)
        eighths = 1;
    for (int y = r.y + r.height - 1; y >= r.y && eighths > 0; y--, eighths -= 8)
        screen_put(s, x, y, 1, STYLE_CHART, blocks[MIN(eighths, 8)]);
}

/* Charts the throughput of the last seconds, one per column, without a scale. */
static void put_chart(struct screen *s, const struct view *v, struct rect r)
{
    const struct window *w = &v->figures->activity->window;
    double peak = (double)window_sum(w, v->tiles->now_ms, r.width).peak;

    for (int i = 1; i <= r.width; i++) {
        const struct window_second *at = window_at(w, v->tiles->now_ms / 1000 - i);

        if (at)
            put_column(s, r.x + r.width - i, r, (double)at->records.received / peak);
    }
}

static void add_processing(struct tile *t, const struct view *v)
{
    struct field *row;

    add_handler(t, v);
    add_latency(t, v);
    row = add_field(t, 6, "15 min");
    row->style = v->tiles->quarter.failed > 0 ? STYLE_WARN : STYLE_TEXT;
    add_outcomes(row, v->tiles, &v->tiles->quarter);
    add_lag(t, v);
}

static void add_services(struct tile *t, const struct view *v)
{
    const struct service_summary *s = v->figures->services;
    struct field *row = add_field(t, 8, "services");
    int64_t stuck = 0;

    for (size_t i = 0; i < s->count; i++)
        stuck += s->services[i].state != GROUP_KEEPS_UP || s->services[i].beyond_log;
    row->style = judged(v, HEALTH_SERVICES);
    add_part(row, "%zu", s->count);
    add_part(row, "%s stuck", stuck ? format_count(stuck).text : "none");
    row = add_field(t, 7, "refused");
    row->style = s->refused ? STYLE_WARN : STYLE_TEXT;
    add_part(row, "%s",
             v->figures->health.findings[HEALTH_DLQ].is_unjudged ? "unknown"
                                                                 : format_count(s->refused).text);
    if (s->refused_by_nobody)
        add_part(row, "%s by no known service", format_count(s->refused_by_nobody).text);
}

void panel_flow(struct screen *s, const struct view *v, struct rect r)
{
    struct tile t = {.count = 0};

    r = panel_frame(s, r, STYLE_FRAME, v->tiles == v->figures ? "Flow" : "Flow at stop",
                    v->tiles == v->figures ? "" : "frozen");
    add_rates(&t, v);
    if (v->figures->services)
        add_services(&t, v);
    else
        add_processing(&t, v);
    add_journal(&t, v);
    if (r.height > 3) { /* the chart has what the fields leave, and at least a row */
        int rows = t.count < r.height ? t.count : r.height - 1;

        put_chart(s, v, (struct rect){r.x, r.y + rows, r.width, r.height - rows});
        r.height = rows;
    }
    put_fields(s, r, &t);
}

/* ---- orders ---- */

/* The statuses in which orders are, and how many were done today. */
static void add_statuses(struct tile *t, const struct order_summary *l, int64_t now_ms)
{
    struct field *done;

    for (int i = 0; i < l->shown_count; i++) {
        const struct status_summary *of = &l->statuses[l->shown[i]];
        struct field *row;

        if (of->is_final || !of->orders)
            continue;
        row = add_field(t, of->overdue ? 11 : 10, of->label);
        add_part(row, "%6s", format_count(of->orders).text);
        if (of->overdue) {
            row->style = STYLE_WARN;
            add_part(row, "%s overdue", format_count(of->overdue).text);
        }
        add_part(row, "oldest %s", format_wait(now_ms - of->oldest_since_ms).text);
    }
    done = add_field(t, 11, "today");
    for (int i = 0; i < l->shown_count; i++) {
        const struct status_summary *of = &l->statuses[l->shown[i]];

        if (of->is_final && of->today)
            add_part(done, "%s %s", format_count(of->today).text, of->label);
    }
    if (!*done->value)
        add_part(done, "none done");
}

/* What was sold in the last minute. */
static void add_sales(struct tile *t, const struct order_report *o)
{
    struct field *row = add_field(t, 8, "orders");

    add_part(row, "%6s in 60 s", format_count(o->orders).text);
    for (int i = 0; i < o->currency_count; i++) {
        double value = (double)o->currencies[i].cents / 100;

        row = add_field(t, i ? 1 : 7, i ? "" : "value");
        add_part(row, "%6s %.7s", format_count((int64_t)value).text, o->currencies[i].name);
    }
}

void panel_orders(struct screen *s, const struct view *v, struct rect r)
{
    const struct order_summary *l = v->figures->order_table;
    struct tile t = {.count = 0};
    struct text_buffer note = {""};

    if (l && l->shown_count > 1) {
        note = format_text("%s open, %s", format_count(l->open).text,
                           order_table_money(l, l->open_value).text);
        add_statuses(&t, l, v->figures->now_ms);
    } else if (v->tiles->orders.orders) {
        add_sales(&t, &v->tiles->orders);
    }
    add_totals(&t, v);
    put_fields(s, panel_frame(s, r, STYLE_FRAME, "Orders", note.text), &t);
}

/* ---- health ---- */

static struct field *add_marked(struct tile *t, enum level level, struct panel_mark mark,
                                const char *name)
{
    struct field *row = add_field(t, (int)level, format_text("%s %s", mark.symbol, name).text);

    row->style = level > LEVEL_OK ? mark.style : STYLE_TEXT;
    return row;
}

void panel_health(struct screen *s, const struct view *v, struct rect r)
{
    const struct figures *f = v->figures;
    struct tile t = {.count = 0};
    struct text_buffer note = format_text(
        "%s, %s since %s", health_passed(&f->health).text, panel_mark_verdict(v).name,
        format_time(v->verdict->shown_ms, figures_offset(v->figures, v->verdict->shown_ms)).text);
    for (int i = 0; i < f->tracker_count; i++) {
        const struct figures *of = &f->trackers[i];
        struct field *row = add_marked(&t, of->health.level, panel_mark(of, of->health.level),
                                       panel_name(of->name, 14).text);

        add_part(row, "%s", flow_state_names[of->state]);
        add_part(row, "%s/s", format_rate(of->rate_10s).text);
        add_part(row, "%s waiting", format_count_or_na(of->lag.messages).text);
    }
    for (int i = 0; i < HEALTH_RULES; i++) {
        int rule = f->health.ranking[i];
        const struct health_finding *found = &f->health.findings[rule];

        if (!found->is_repeat)
            add_part(
                add_marked(&t, found->level, panel_mark_finding(v, rule), health_rules[rule].name),
                "%s", found->text);
    }
    put_fields(s, panel_frame(s, r, STYLE_FRAME, "Health", note.text), &t);
}
