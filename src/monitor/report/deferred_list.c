#include "monitor/report/deferred_list.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "monitor/report/money_report.h"
#include "monitor/report/report.h"
#include "monitor/report/retrying_report.h"
#include "text/plural.h"

#define BEHIND_SHOWN 3 /* in a text; the JSON has all */

/* Appends "SO-7 paid". */
static void add_name(const struct deferred_event *d, struct strbuf *out)
{
    printable_adds(out, deferred_event_name(d));
    strbuf_adds(out, *d->status ? " " : "");
    printable_adds(out, d->status);
}

static void add_behind(const struct deferred_event *d, struct strbuf *out)
{
    int shown = 0;

    for (const struct deferred_event *b = d->behind; b && shown < BEHIND_SHOWN; b = b->next) {
        strbuf_adds(out, shown++ > 0 ? ", " : "");
        add_name(b, out);
    }
    if (d->behind_count > shown)
        strbuf_addf(out, ", and %" PRId64 " more", d->behind_count - shown);
}

/* ---- text ---- */

static void add_times(const struct deferred_event *d, int64_t failing, int64_t now_ms,
                      int (*offset_at)(int64_t ms), struct strbuf *out)
{
    int64_t next_ms = retrying_next_attempt_ms(d->next_attempt_ms, now_ms);
    bool is_expired = retrying_is_expired(d->until_ms, now_ms);

    strbuf_addf(out, "    since %s", format_minute(d->since_ms, offset_at(d->since_ms)).text);
    if (d->copy) {
        strbuf_adds(out, ", waits at ");
        printable_adds(out, d->copy);
    }
    if (d->why_untried)
        strbuf_addf(out, ", not tried while %s", d->why_untried);
    else if (!d->is_traced && !next_ms && !is_expired)
        strbuf_addf(out, ", tried %s",
                    retrying_report_how_often(d->since_ms, failing, now_ms).text);
    if (d->until_ms)
        strbuf_addf(out, ", %s %s",
                    is_expired ? "no outcome, although its retries should have ended at"
                               : "gives up at",
                    format_minute(d->until_ms, offset_at(d->until_ms)).text);
    if (next_ms)
        strbuf_addf(out, ", %s",
                    retrying_report_next_attempt(next_ms, now_ms, offset_at(next_ms)).text);
    strbuf_addc(out, '\n');
}

static void add_head(const struct deferred_event *d, bool names_group, struct strbuf *out)
{
    LOCAL_STRBUF line = {0};

    if (d->id)
        strbuf_addf(&line, "%s  ", d->id);
    if (*d->status)
        strbuf_addf(&line, "%s  ", d->status);
    strbuf_adds(&line, d->place);
    if (names_group && d->group)
        strbuf_addf(&line, " at %s", d->group);
    strbuf_adds(&line, ": ");
    if (d->error)
        culprit_unmask(d->summary, d->error, &line);
    else
        strbuf_adds(&line, "no error is known");
    printable_adds(out, line.data);
    strbuf_addc(out, '\n');
}

static bool has_several_groups(const struct deferred_events *all)
{
    const char *first = NULL;

    ARRAY_EACH (d, &all->all) {
        if (first && (*d)->group && strcmp(first, (*d)->group) != 0)
            return true;
        first = first ? first : (*d)->group;
    }
    return false;
}

static bool is_behind_listed(const struct deferred_event *d)
{
    return d->waits_for && d->waits_for->is_selected && deferred_event_fails(d->waits_for);
}

/* Somebody who asks for such an order must not think that all is well. */
static void add_other_waiting(const struct deferred_events *all, struct strbuf *out)
{
    const struct deferred_event *example = NULL;
    int64_t count = 0;

    ARRAY_EACH (d, &all->waiting) {
        if (!is_behind_listed(*d) && count++ == 0)
            example = *d;
    }
    if (!example)
        return;
    strbuf_addf(out, "%" PRId64 " event%s without an error: ", count,
                ONE_OR_MANY(count, " waits", "s wait"));
    add_name(example, out);
    strbuf_adds(out, count > 1 ? ", for example, waits for " : " waits for ");
    if (example->waits_for)
        add_name(example->waits_for, out);
    else
        strbuf_adds(out, pending_words(example->pending));
    strbuf_addc(out, '\n');
}

static void add_sum(const struct deferred_events *all, bool is_narrowed, struct strbuf *out)
{
    size_t count = all->failing.count;
    int64_t behind = 0;

    ARRAY_EACH (d, &all->failing)
        behind += (*d)->behind_count;
    if (count > 0)
        strbuf_addf(out, "%zu event%s retrying", count, ONE_OR_MANY(count, " is", "s are"));
    else
        strbuf_addf(out, "%s%s",
                    all->with_trace ? "No event is known to be retrying" : "No order is retrying",
                    is_narrowed ? " in this selection" : "");
    if (behind > 0)
        strbuf_addf(out, ", and %" PRId64 " %s behind %s", behind,
                    ONE_OR_MANY(behind, "waits", "wait"), ONE_OR_MANY(count, "it", "them"));
    strbuf_addc(out, '\n');
}

void deferred_list_text(const struct deferred_events *all, bool is_narrowed, int64_t now_ms,
                        int (*offset_at)(int64_t ms), struct strbuf *out)
{
    bool names_groups = all->with_trace || has_several_groups(all);
    int64_t failing = 0;

    ARRAY_EACH (d, &all->all)
        failing += deferred_event_fails(*d);
    ARRAY_EACH (d, &all->failing) {
        add_head(*d, names_groups, out);
        if ((*d)->may_be_booked)
            strbuf_adds(out, "    " RETRYING_MAY_BE_BOOKED "\n");
        add_times(*d, failing, now_ms, offset_at, out);
        if (!(*d)->behind)
            continue;
        strbuf_adds(out, "    behind it: ");
        add_behind(*d, out);
        strbuf_addc(out, '\n');
    }
    add_sum(all, is_narrowed, out);
    add_other_waiting(all, out);
}

/* ---- JSON ---- */

static void put_record(struct json_writer *w, const struct deferred_event *d)
{
    json_text(w, "id", d->id);
    json_text(w, "status", d->status);
    json_text(w, "record", d->place);
}

static void put_event(struct json_writer *w, const struct deferred_event *d, int64_t now_ms)
{
    json_begin_object(w, NULL);
    put_record(w, d);
    json_text(w, "service", d->group);
    if (d->copy)
        json_text(w, "retry_record", d->copy);
    json_text(w, "error", d->error);
    json_text(w, "summary", d->summary);
    json_text(w, "summary_key", d->cause);
    json_known_time(w, "since", d->since_ms);
    json_known_time(w, "until", d->until_ms);
    json_known_time(w, "next_attempt", retrying_next_attempt_ms(d->next_attempt_ms, now_ms));
    if (d->may_be_booked)
        json_bool(w, "may_be_booked", true);
    json_text(w, "customer", d->customer);
    money_report_put_in(w, "total", d->total, d->currency);
    json_text(w, "currency", *d->currency ? d->currency : NULL);
    json_begin_array(w, "behind");
    for (const struct deferred_event *b = d->behind; b; b = b->next) {
        json_begin_object(w, NULL);
        put_record(w, b);
        json_end_object(w);
    }
    json_end_array(w);
    json_end_object(w);
}

void deferred_list_json(const struct deferred_events *all, int64_t now_ms, struct strbuf *out)
{
    ARRAY_EACH (d, &all->failing) {
        LOCAL_STRBUF text = {0};
        struct json_writer w = json_writer_on(&text);

        put_event(&w, *d, now_ms);
        report_add_line(out, &text);
    }
}

/* ---- CSV ---- */

static void add_titles(struct csv *c)
{
    static const char *const times[] = {"Since", "Limit", "Next attempt"};
    static const char *const others[] = {"Customer", "Value",   "Currency", "Service",  "Record",
                                         "Error",    "Summary", "Waiting",  "Behind it"};

    csv_text(c, "Order");
    csv_text(c, "Status");
    for (size_t i = 0; i < sizeof(times) / sizeof(*times); i++)
        csv_time_title(c, times[i]);
    for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++)
        csv_text(c, others[i]);
    csv_end_row(c);
}

void deferred_list_csv(const struct deferred_events *all, int64_t now_ms, struct csv *c)
{
    add_titles(c);
    ARRAY_EACH (each, &all->failing) {
        const struct deferred_event *d = *each;
        LOCAL_STRBUF behind = {0};

        add_behind(d, &behind);
        csv_text(c, deferred_event_name(d));
        csv_text(c, d->status);
        csv_time(c, d->since_ms);
        csv_time(c, d->until_ms);
        csv_time(c, retrying_next_attempt_ms(d->next_attempt_ms, now_ms));
        csv_text(c, d->customer ? d->customer : "");
        csv_amount(c, d->total);
        csv_text(c, isfinite(d->total) ? d->currency : "");
        csv_text(c, d->group ? d->group : "");
        csv_text(c, d->place);
        csv_text(c, d->error ? d->error : "");
        csv_text(c, d->summary ? d->summary : "");
        csv_number(c, format_text("%" PRId64, d->behind_count).text);
        csv_text(c, strbuf_text(&behind));
        csv_end_row(c);
    }
}
