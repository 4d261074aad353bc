#include "monitor/report/orders_text.h"

#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "history/summary/overdue.h"
#include "monitor/report/failure_text.h"
#include "monitor/report/retrying_report.h"
#include "text/format.h"
#include "text/money.h"
#include "text/plural.h"
#include "text/screen.h"

#define TABLE_WIDTH 75
#define COUNT_END   27
#define VALUE_END   41
#define WIDER_VALUE 15 /* room for " + 2 currencies" */

/* "18.2 k EUR". */
static struct text_buffer short_amount(double n, const char *currency)
{
    double shown = n / (fabs(n) < 1e6 ? 1e3 : 1e6);

    return format_text("%.*f %c%s%.8s", fabs(shown) < 100 ? 1 : 0, shown, fabs(n) < 1e6 ? 'k' : 'M',
                       *currency ? " " : "", currency);
}

struct text_buffer orders_text_and_currencies(struct text_buffer amount, int others)
{
    if (others <= 0)
        return amount;
    return format_text("%s + %d %s", amount.text, others,
                       ONE_OR_MANY(others, "currency", "currencies"));
}

struct text_buffer orders_text_money(const struct order_summary *r, const struct money_sum *value)
{
    const struct money *usual = money_sum_usual(&r->value);
    const struct money *shown = NULL;
    int others = -1;
    struct text_buffer text;
    double total;

    MONEY_EACH (each, &r->value) {
        const struct money *m = money_sum_find(value, each->currency);

        if (!m || m->units == 0)
            continue;
        others++;
        if (!shown || each == usual)
            shown = m;
    }
    if (!shown)
        return format_text("-");
    total = money_total(shown);
    if (fabs(total) >= 1000)
        text = short_amount(total, shown->currency);
    else if (others > 0)
        text = format_text("%.0f %.8s", total, shown->currency);
    else
        text = money_text(total, shown->currency);
    return orders_text_and_currencies(text, others);
}

/* How many columns more than usual the statuses need. People paste them into --status. */
static int longer_labels(const struct order_summary *r)
{
    int longest = 0;

    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *of = &r->statuses[r->shown[i]];
        int width = text_width(of->label, strlen(of->label), false);

        if (!of->is_final)
            longest = MAX(longest, width + (int)strlen(format_count(of->orders).text));
    }
    return MAX(longest - (COUNT_END - 1), 0);
}

static void put_status(struct screen *s, int y, const struct order_summary *r,
                       const struct status_summary *of, int64_t now_ms)
{
    enum style style = of && of->overdue ? STYLE_WARN : STYLE_TEXT;
    struct text_buffer count = format_count(of ? of->orders : 0);
    int wider = s->width - TABLE_WIDTH;
    int count_end = COUNT_END + longer_labels(r);

    if (!of) {
        screen_put(s, 0, y, count_end, STYLE_TITLE, "status");
        screen_put_right(s, count_end, y, 9, STYLE_TITLE, "open");
        screen_put_right(s, s->width, y, TABLE_WIDTH - VALUE_END + 5, STYLE_TITLE,
                         "value  usual wait       oldest  overdue");
        return;
    }
    screen_put(s, 0, y, count_end - 1 - (int)strlen(count.text), style, of->label);
    screen_put_right(s, count_end, y, 9, style, count.text);
    screen_put_right(s, VALUE_END + wider, y, VALUE_END + wider - count_end, STYLE_TEXT,
                     orders_text_money(r, &of->value).text);
    if (of->is_final)
        return;
    screen_put_right(s, 53 + wider, y, 12, STYLE_TEXT, usual_wait_text(&of->usual).text);
    screen_put_right(s, 66 + wider, y, 13, style,
                     format_wait(of->oldest_since_ms ? now_ms - of->oldest_since_ms : -1).text);
    screen_put_right(s, s->width, y, 9, style, format_count(of->overdue).text);
}

/* The setting replaces the usual words, so the hint names them, too. A trace has a setting for each
 * topic instead. */
static void add_never_left(const struct order_summary *r, int64_t now_ms, struct strbuf *out)
{
    const char *list = *r->final_statuses ? r->final_statuses : status_final_words;
    LOCAL_STRBUF last = {0};
    LOCAL_STRBUF final = {0};
    bool are_most = true;

    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *s = &r->statuses[r->shown[i]];

        if (!*s->topic && order_summary_is_never_left(r, s, now_ms)) {
            strbuf_addf(&last, "%s, ", s->label);
            are_most &= s->usual.is_last;
        }
        if (s->is_final && s->ending != ENDING_CLOSED && !status_is_listed(list, s->label))
            strbuf_addf(&final, "%s, ", s->label);
    }
    if (last.len)
        strbuf_addf(out,
                    "%s orders never left these statuses: %.*s; if orders end there, set "
                    "order.final_statuses to: %s%s%s\n",
                    are_most ? "most" : "many", (int)last.len - 2, last.data, last.data,
                    strbuf_text(&final), list);
}

static void add_short_history(const struct order_summary *r, struct strbuf *out)
{
    LOCAL_STRBUF labels = {0};

    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *s = &r->statuses[r->shown[i]];

        if (!s->is_final && wait_history_is_short(s->usual.sample))
            strbuf_addf(&labels, "%s%s", labels.len ? ", " : "", s->label);
    }
    if (labels.len)
        strbuf_addf(out, "> the history is too short to know the usual wait in: %s\n", labels.data);
}

/* Next to refusals, "failed" would sound like an error of the handler, so the shop's own word is
 * used: "cancelled", or with several statuses "declined etc.". */
static void add_failed_ending(const struct order_summary *r, struct strbuf *out)
{
    const struct status_summary *most = NULL;
    int count = 0;

    for (const struct status_summary *s = r->statuses; s < r->statuses + r->status_count; s++) {
        if (s->ending != ENDING_FAILED || s->orders == 0)
            continue;
        count++;
        if (!most || s->orders > most->orders)
            most = s;
    }
    strbuf_addf(out, "%s%s", most ? most->label : "ended otherwise", count > 1 ? " etc." : "");
}

static void add_endings(const struct order_summary *r, struct strbuf *out)
{
    strbuf_addf(out, "finished in all: %s done", format_count(r->endings[ENDING_DONE]).text);
    for (enum ending e = ENDING_FAILED; e < ENDING_COUNT; e++) {
        if (r->endings[e] == 0)
            continue;
        strbuf_addf(out, ", %s ", format_count(r->endings[e]).text);
        if (e == ENDING_FAILED)
            add_failed_ending(r, out);
        else
            strbuf_adds(out, ending_name(e));
    }
    strbuf_addc(out, '\n');
}

/* Where orders have one status at most, there is no life cycle. */
static void add_summary(const struct order_summary *r, int64_t now_ms, struct strbuf *out)
{
    const struct status_summary *most = NULL; /* of those with done orders */
    int64_t orders = r->orders;
    LOCAL_STRBUF others = {0};

    if (r->shown_count < 2) {
        strbuf_addf(out, "%s order%s%s\n", format_count(orders).text, PLURAL_S(orders),
                    r->shown_count ? "; all have the same status, so there is no life cycle to show"
                    : r->orders    ? "; none has a status (the setting order.status_path names it)"
                                   : "");
        return;
    }
    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *s = &r->statuses[r->shown[i]];

        if (s->is_final && (!most || s->today > most->today))
            most = s;
    }
    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *s = &r->statuses[r->shown[i]];

        if (s->is_final && s != most)
            strbuf_addf(&others, ", %s %s", format_count(s->today).text, s->label);
    }
    if (most)
        strbuf_addf(out, "today %s %s%s%s", format_count(most->today).text, most->label,
                    strbuf_text(&others), *r->lacks ? "; " : "\n");
    if (*r->lacks)
        strbuf_addf(out, "lacks %s\n", r->lacks);
    if (r->done > 0)
        add_endings(r, out);
    add_short_history(r, out);
    overdue_add_without_beginning(r, "", out);
    add_never_left(r, now_ms, out);
    if (*r->goes_on)
        strbuf_addf(out, "%s with monitor routes%s\n", r->goes_on, r->goes_on_rest);
    if (*r->never_left)
        strbuf_addf(out, "%s with monitor routes\n", r->never_left);
}

void orders_text(const struct order_summary *r, int64_t now_ms, struct strbuf *out)
{
    struct status_summary open = {.orders = r->open, .overdue = r->overdue, .usual.median_ms = -1};
    LOCAL_STRBUF summary = {0};
    struct screen s = {0};
    int row = 1;

    screen_init(&s, TABLE_WIDTH + longer_labels(r) + (r->value.count > 1 ? WIDER_VALUE : 0),
                r->shown_count + 2, false);
    put_status(&s, 0, r, NULL, now_ms);
    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *of = &r->statuses[r->shown[i]];

        if (of->is_final)
            continue;
        put_status(&s, row++, r, of, now_ms);
        if (of->orders && (open.oldest_since_ms == 0 || of->oldest_since_ms < open.oldest_since_ms))
            open.oldest_since_ms = of->oldest_since_ms;
    }
    strcpy(open.label, "open");
    open.value = r->open_value;
    put_status(&s, row++, r, &open, now_ms);
    s.height = row;
    if (r->shown_count > 1)
        screen_text(&s, out);
    screen_release(&s);
    add_summary(r, now_ms, &summary);
    if (r->has_guessed_endings)
        strbuf_adds(&summary, GUESSED_ENDINGS "\n");
    for (char *line = summary.data, *end; line && *line; line = end + 1) {
        end = strchr(line, '\n');
        printable_add(out, line, (size_t)(end - line), SIZE_MAX);
        strbuf_addc(out, '\n');
    }
}

void orders_text_add_order(const struct list_row *order, int64_t now_ms, int utc_offset_s,
                           struct strbuf *out)
{
    LOCAL_STRBUF line = {0};

    strbuf_addf(&line, "%s  %s  since %s (%s", order->id, order->label,
                format_minute(order->since_ms, utc_offset_s).text,
                format_wait(now_ms - order->since_ms).text);
    if (order->is_open && order->usual_ms >= 0)
        strbuf_addf(&line, ", usual %s%s", order->is_history_short ? "over " : "",
                    format_wait(order->usual_ms).text);
    if (order->lacks_beginning)
        strbuf_adds(&line, ", its beginning is no longer known");
    if (order->working_days > 0)
        strbuf_addf(&line, ", limit %d working day%s", order->working_days,
                    PLURAL_S(order->working_days));
    else if (order->limit_ms > 0)
        strbuf_addf(&line, ", limit %s", format_wait(order->limit_ms).text);
    strbuf_addc(&line, ')');
    if (isfinite(order->total))
        strbuf_addf(&line, "   %s", money_text(order->total, order->currency).text);
    if (*order->customer)
        strbuf_addf(&line, "   %s", order->customer);
    if (order->refusal || order->retrying)
        strbuf_adds(&line, "   ");
    failure_text_add_row(order, &line);
    if (order->retrying && order->retrying->may_be_booked)
        strbuf_adds(&line, ", may be booked");
    if (order->retrying && order->retrying->next_attempt_ms)
        strbuf_addf(
            &line, ", %s",
            retrying_report_next_attempt(order->retrying->next_attempt_ms, now_ms, utc_offset_s)
                .text);
    printable_add(out, line.data, line.len, SIZE_MAX);
}
