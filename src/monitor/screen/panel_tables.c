/* The tables of the refusals, of the partitions and of the trackers. */

#include "monitor/screen/panel_tables.h"

#include <inttypes.h>
#include <string.h>

#include "monitor/report/orders_text.h"
#include "text/money.h"

/* A count that is worth a look unless it is 0. */
static void add_count(struct table *t, enum style style, int64_t count)
{
    table_add(t, count > 0 ? style : STYLE_DIM, "%s", format_short_or_na(count).text);
}

/* The first currency, and how many others there are. */
static struct text_buffer value_of(const struct money_sum *value)
{
    const struct money *first = money_sum_first(value);

    if (!first)
        return (struct text_buffer){""};
    return orders_text_and_currencies(money_text(money_total(first), first->currency),
                                      (int)value->count - 1);
}

static void add_ages(struct table *t, int64_t now_ms, int64_t first_ms, int64_t latest_ms)
{
    table_add(t, STYLE_DIM, "%s ago", format_age(figures_age(now_ms, first_ms)).text);
    table_add(t, STYLE_DIM, "%s ago", format_age(figures_age(now_ms, latest_ms)).text);
}

/* A row has no room to repeat the words around the #: "no zone # (such as Bern)". */
static void add_example(const char *title, const char *summary, const char *error,
                        struct strbuf *out)
{
    LOCAL_STRBUF whole = {0};
    size_t before = strcspn(title, "#");
    const char *end;
    size_t len;

    culprit_explain(title, "", summary, error, &whole);
    if (whole.len == 0)
        return;
    if (strncmp(whole.data, title, before) != 0)
        before = 0;
    end = strrchr(title, '#') + 1;
    len = whole.len - before;
    if (len > strlen(end) && strcmp(whole.data + whole.len - strlen(end), end) == 0)
        len -= strlen(end);
    strbuf_addf(out, " (such as %.*s)", (int)len, whole.data + before);
}

static void add_retrying(struct table *t, const struct retrying_cause *c, int64_t now_ms)
{
    LOCAL_STRBUF example = {0};

    add_example(inbox_title(&c->shown), c->example->wording, c->example->answer, &example);
    table_add_row(t);
    table_add(t, STYLE_WARN, "%s", format_count(c->sum.orders).text);
    table_add(t, STYLE_WARN, "retrying: %s%s", inbox_title(&c->shown), strbuf_text(&example));
    table_add(t, STYLE_TEXT, "%s", "");
    table_add(t, STYLE_TEXT, "%s", value_of(&c->sum.value).text);
    add_ages(t, now_ms, c->sum.first_ms, c->sum.latest_ms);
}

static void add_refused(struct table *t, const struct inbox *inbox, const struct inbox_cause *c,
                        int64_t now_ms)
{
    bool names_service = c->service && (inbox->is_trace || inbox->has_several_services);
    const struct refusal *r = c->refusals[0];
    LOCAL_STRBUF example = {0};

    add_example(inbox_title(c), refusal_summary_wording(r), refusal_answer(r), &example);
    table_add_row(t);
    table_add(t, STYLE_ERROR, "%s", format_count((int64_t)c->open).text);
    table_add(t, STYLE_TEXT, "%s%s", inbox_title(c), strbuf_text(&example));
    table_add(t, STYLE_TEXT, "%s", names_service ? c->service : "");
    table_add(t, STYLE_TEXT, "%s", value_of(&c->value).text);
    add_ages(t, now_ms, c->first_ms, c->latest_ms);
}

void panel_refused_put(struct screen *s, const struct view *v, struct rect r,
                       const struct table_rows *rows)
{
    static const struct column columns[] = {
        {"OPEN", 0, 0, COLUMN_RIGHT, 0},
        {"CAUSE", 54, 0, COLUMN_STRETCHES, 0},
        {"SERVICE", 0, 18, COLUMN_OPTIONAL | COLUMN_KEEPS_END, 0},
        {"VALUE", 0, 0, COLUMN_RIGHT | COLUMN_OPTIONAL, 3},
        {"FIRST", 0, 0, COLUMN_RIGHT, 4},
        {"LATEST", 0, 0, COLUMN_RIGHT, 2},
    };
    const struct inbox *inbox = v->figures->inbox;
    struct table t = TABLE_ON(columns);
    int64_t now = v->figures->now_ms;

    for (int i = 0; i < rows->count; i++) {
        if (retrying_cause_at(&inbox->retrying, rows->items[i]))
            add_retrying(&t, rows->items[i], now);
        else
            add_refused(&t, inbox, rows->items[i], now);
    }
    table_put(&t, s, r, rows->has_titles, rows->cursor);
    table_release(&t);
}

static bool has_topics(const struct figures *f)
{
    for (int i = 1; i < f->partition_count; i++) {
        if (strcmp(f->partitions[i].topic, f->partitions[0].topic) != 0)
            return true;
    }
    return false;
}

void panel_partitions_put(struct screen *s, const struct view *v, struct rect r,
                          const struct table_rows *rows)
{
    static const struct column columns[] = {
        {"PARTITION", 0, 20, COLUMN_KEEPS_END, 0},
        {"TRACKER", 0, TRACKER_NAME_WIDTH, COLUMN_OPTIONAL | COLUMN_KEEPS_END, 2},
        {"EVENTS/S", 0, 0, COLUMN_RIGHT, 1},
        {"WAITING (LAG)", 0, 0, COLUMN_RIGHT, 0},
        {"BEHIND", 0, 0, COLUMN_RIGHT, 4},
        {"REFUSED 60 s", 0, 0, COLUMN_RIGHT, 3},
        {"LATEST", 0, 0, COLUMN_RIGHT, 5},
        {"OFFSET", 0, 0, COLUMN_RIGHT, 6},
    };
    struct table t = TABLE_ON(columns);
    bool names_topics = has_topics(v->figures);

    for (int i = 0; i < rows->count; i++) {
        const struct figure_partition *p = rows->items[i];

        table_add_row(&t);
        table_add(&t, STYLE_TEXT, "%s%s%" PRId64, names_topics ? p->topic : "",
                  names_topics ? "/" : "", p->number);
        table_add(&t, STYLE_DIM, "%s",
                  p->tracker && v->figures->tracker_count > 1 ? p->tracker : "");
        table_add(&t, STYLE_TEXT, "%s", format_rate(p->per_second).text);
        add_count(&t, STYLE_STRONG, p->lag);
        table_add(&t, p->lag > 0 ? STYLE_TEXT : STYLE_DIM, "%s",
                  p->lag == 0 ? "0" : format_age(p->behind_ms).text);
        add_count(&t, STYLE_ERROR, p->failed);
        table_add(&t, STYLE_DIM, "%s%s", format_age(p->age_ms).text, p->age_ms < 0 ? "" : " ago");
        if (p->offset >= 0)
            table_add(&t, STYLE_DIM, "%" PRId64, p->offset);
    }
    table_put(&t, s, r, rows->has_titles, rows->cursor);
    table_release(&t);
}

void panel_trackers_put(struct screen *s, const struct view *, struct rect r,
                        const struct table_rows *rows)
{
    static const struct column columns[] = {
        {"TRACKER", 0, 20, COLUMN_KEEPS_END, 0},
        {"VERDICT", 0, 0, 0, 0},
        {"STATE", 0, 0, 0, 2},
        {"EVENTS/S", 0, 0, COLUMN_RIGHT, 3},
        {"WAITING", 0, 0, COLUMN_RIGHT, 1},
        {"REFUSED 60 s", 0, 0, COLUMN_RIGHT, 5},
        {"LATEST", 0, 0, COLUMN_RIGHT, 6},
        {"WHY", 16, 0, COLUMN_STRETCHES, 4},
    };
    struct table t = TABLE_ON(columns);

    for (int i = 0; i < rows->count; i++) {
        const struct figures *f = rows->items[i];
        const struct health *h = &f->health;
        struct panel_mark mark = panel_mark(f, h->level);

        table_add_row(&t);
        table_add(&t, STYLE_TEXT, "%s", f->name);
        table_add(&t, mark.style, "%s %s", mark.symbol, mark.name);
        table_add(&t, STYLE_TEXT, "%s", figures_state_word(f));
        table_add(&t, STYLE_TEXT, "%s", format_rate(f->rate_10s).text);
        add_count(&t, STYLE_STRONG, f->lag.messages);
        add_count(&t, STYLE_ERROR, f->minute.failed);
        table_add(&t, STYLE_DIM, "%s%s", format_age(f->event_age_ms).text,
                  f->event_age_ms < 0 ? "" : " ago");
        if (h->level == LEVEL_OK)
            table_add(&t, STYLE_DIM, "%s", health_passed(h).text);
        else
            table_add(&t, mark.style, "%s", h->alarms[h->reason].screen_text);
    }
    table_put(&t, s, r, rows->has_titles, rows->cursor);
    table_release(&t);
}
