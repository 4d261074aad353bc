#include "monitor/report/overview_report.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/retrying_report.h"
#include "record/letters/cause_response.h"

#define CAUSES_MAX   100
#define COMPARED_MAX 10 /* causes; the page asks every few seconds */

/* ---- the flow ---- */

/* The summary counts from the monitor's own midnight. The page shows only the final statuses so. */
static int64_t count_today(const struct answers *a, const struct status_summary *s,
                           int64_t midnight_ms)
{
    char midnight[RFC3339_SIZE];
    struct order_list list;
    int64_t count;

    if (midnight_ms == a->orders.midnight_ms || !s->is_final)
        return s->today;
    rfc3339_format(midnight_ms, midnight);
    a->list(a->self,
            &(struct list_spec){LIST_WHERE(SELECT_STATUS, s->name),
                                LIST_WHERE(SELECT_AFTER, midnight), .needs_sums = true},
            &list);
    count = (int64_t)list.count;
    order_list_release(&list);
    return count;
}

static void put_statuses(struct json_writer *w, const struct answers *a, int64_t midnight_ms)
{
    const struct order_summary *r = &a->orders;

    json_begin_array(w, "statuses");
    for (int i = 0; i < r->shown_count; i++) {
        int status = r->shown[i];

        json_begin_object(w, NULL);
        json_text(w, "status", r->statuses[status].name);
        json_text(w, "label", r->statuses[status].label);
        json_text(w, "topic", r->statuses[status].topic);
        json_text(w, "stage", r->statuses[r->statuses[status].stage].name);
        json_int(w, "today", count_today(a, &r->statuses[status], midnight_ms));
        json_end_object(w);
    }
    json_end_array(w);
}

static void put_arrivals(struct json_writer *w, const struct order_summary *r,
                         const struct inbox *inbox)
{
    int64_t first = r->first_period;
    int64_t refused[ARRIVAL_PERIODS] = {0};

    for (size_t i = 0; i < inbox->refusals.count; i++) {
        int64_t at = inbox->refusals.items[i]->first_ms / ARRIVAL_PERIOD_MS - first;

        if (at >= 0 && at < ARRIVAL_PERIODS)
            refused[at]++;
    }
    json_begin_object(w, "arrivals");
    json_time(w, "from", first * ARRIVAL_PERIOD_MS);
    json_int(w, "period_ms", ARRIVAL_PERIOD_MS);
    json_begin_array(w, "orders");
    for (int i = 0; i < ARRIVAL_PERIODS; i++)
        json_int(w, NULL, r->arrivals[i]);
    json_end_array(w);
    json_begin_array(w, "refused");
    for (int i = 0; i < ARRIVAL_PERIODS; i++)
        json_int(w, NULL, refused[i]);
    json_end_array(w);
    json_end_object(w);
}

static void put_incidents(struct json_writer *w, const struct incidents *all)
{
    json_begin_object(w, "incidents");
    json_begin_array(w, "ongoing");
    ARRAY_EACH (i, &all->all)
        if (i->state == INCIDENT_ONGOING)
            json_string(w, NULL, incident_id_write(incident_id(i)).text);
    json_end_array(w);
    json_text(w, "blind", *all->blind ? all->blind : NULL);
    json_end_object(w);
}

static void put_unconfirmed(struct json_writer *w, const struct inbox *inbox)
{
    int shown = 0;

    json_begin_object(w, "unconfirmed");
    json_int(w, "open", inbox->unconfirmed);
    json_begin_array(w, "latest");
    ARRAY_EACH (a, &inbox->assumptions) {
        char place[DISMISSAL_PLACE_SIZE];

        if (!a->is_open || shown++ >= INBOX_LATEST_ASSUMPTIONS)
            continue;
        json_begin_object(w, NULL);
        json_text(w, "id", a->id);
        json_text(w, "status", a->status);
        json_text(w, "record", record_place_text(place, a->record));
        json_time(w, "time", a->assumed_ms);
        json_text(w, "why", a->why);
        json_end_object(w);
    }
    json_end_array(w);
    json_end_object(w);
}

/* The other notes are among the concerns. */
static void put_notes(struct json_writer *w, const struct notes *notes)
{
    json_begin_array(w, "notes");
    for (const struct alarm *n = notes->items; n < notes->items + notes->count; n++) {
        if (note_rules[n->problem.kind].is_doubt)
            continue;
        json_begin_object(w, NULL);
        json_text(w, "text", n->what);
        json_text(w, "list", n->list);
        json_end_object(w);
    }
    json_end_array(w);
}

/* ---- causes ---- */

/* A cause that has open refusals, or had refusals today. One that was repaired at noon may still be
 * the most frequent one of the day. */
struct cause_tally {
    const struct inbox_cause *open; /* NULL if all its refusals are closed */
    const struct refusal *latest;
    int64_t today;
    bool has_other_wordings; /* than that of `latest` */
};

static int compare_names(const struct refusal *x, const struct refusal *y)
{
    int order = refusal_compare_entries(x, y);

    return order ? order : strcmp(x->service ? x->service : "", y->service ? y->service : "");
}

static int by_name(const void *a, const void *b)
{
    return compare_names(((const struct cause_tally *)a)->latest,
                         ((const struct cause_tally *)b)->latest);
}

static int64_t count_open(const struct cause_tally *t)
{
    return t->open ? (int64_t)t->open->open : 0;
}

static int by_rank(const void *a, const void *b)
{
    const struct cause_tally *x = a;
    const struct cause_tally *y = b;

    if (x->today != y->today)
        return x->today > y->today ? -1 : 1;
    if (count_open(x) != count_open(y))
        return count_open(x) > count_open(y) ? -1 : 1;
    if (x->latest->refused_ms != y->latest->refused_ms)
        return x->latest->refused_ms > y->latest->refused_ms ? -1 : 1;
    return by_name(a, b);
}

/* Joins the tallies that have the same cause, and returns how many remain. */
static size_t join_tallies(struct cause_tally *all, size_t count)
{
    size_t kept = 0;

    qsort(all, count, sizeof(*all), by_name);
    for (size_t i = 0; i < count; i++) {
        struct cause_tally *sum;

        if (kept == 0 || by_name(&all[kept - 1], &all[i]) != 0) {
            all[kept++] = all[i];
            continue;
        }
        sum = &all[kept - 1];
        sum->today += all[i].today;
        sum->has_other_wordings |= strcmp(refusal_summary_wording(all[i].latest),
                                          refusal_summary_wording(sum->latest)) != 0;
        if (all[i].open)
            sum->open = all[i].open;
        if (all[i].latest->refused_ms > sum->latest->refused_ms)
            sum->latest = all[i].latest;
    }
    return kept;
}

static void put_example(struct json_writer *w, const char *title, const struct refusal *r)
{
    LOCAL_STRBUF text = {0};

    culprit_explain(title, "", refusal_summary_wording(r), refusal_answer(r), &text);
    if (text.len > 0)
        json_text(w, "example_text", text.data);
}

static void put_cause(struct json_writer *w, const struct cause_tally *t)
{
    const struct response response = refusal_response(t->latest);
    char filled[CAUSE_WORDING_SIZE];
    const char *pattern = cause_response_fill(filled, refusal_entry(t->latest), response.text);

    if (t->open) {
        struct inbox_cause shown = *t->open;

        /* The row also counts closed refusals, which need not share a word of the open ones. */
        if (t->has_other_wordings && !inbox_cause_varies(&shown))
            shown.text = pattern;
        refused_list_put_cause(w, &shown);
        if (shown.title)
            json_text(w, "title", shown.title);
        json_bool(w, "varies", inbox_title_varies(&shown));
        put_example(w, inbox_title(&shown), shown.refusals[0]);
    } else {
        const char *wording = refusal_summary_wording(t->latest);
        const char *title = t->today > 1 ? pattern : wording;

        json_text(w, "cause", title);
        put_example(w, title, t->latest);
        json_bool(w, "varies", t->today > 1 && strcmp(pattern, wording) != 0);
        json_text(w, "key", refusal_entry(t->latest));
        cause_response_put(w, response.text);
        json_text(w, "service", t->latest->service);
        json_int(w, "open", 0);
        json_time(w, "latest", t->latest->refused_ms);
    }
    json_bool(w, "is_shape", t->latest->shape != NULL);
    json_int(w, "today", t->today);
}

static void put_causes(struct json_writer *w, const struct inbox *inbox, int64_t midnight_ms)
{
    struct cause_tally *all =
        mem_alloc_array(inbox->entry_count + inbox->refusals.count + 1, sizeof(*all));
    size_t count = 0;

    for (const struct inbox_cause *c = inbox->entries; count < inbox->entry_count; c++)
        all[count++] = (struct cause_tally){.open = c, .latest = c->refusals[0]};
    for (size_t i = 0; i < inbox->refusals.count; i++)
        if (inbox->refusals.items[i]->refused_ms >= midnight_ms)
            all[count++] = (struct cause_tally){.latest = inbox->refusals.items[i], .today = 1};
    count = join_tallies(all, count);
    qsort(all, count, sizeof(*all), by_rank);
    json_int(w, "cause_count", (int64_t)count);
    json_begin_array(w, "causes");
    for (size_t i = 0; i < count && i < CAUSES_MAX; i++) {
        json_begin_object(w, NULL);
        put_cause(w, &all[i]);
        json_string(w, "filter",
                    filter_table[all[i].latest->shape ? SELECT_SHAPE : SELECT_SUMMARY].argument);
        if (i < COMPARED_MAX && all[i].open)
            refused_list_put_common(w, inbox, all[i].open);
        json_end_object(w);
    }
    json_end_array(w);
    free(all);
}

/* What the page needs to word the services of /json. */
static void put_services(struct json_writer *w, const struct service_summary *services)
{
    json_begin_array(w, "services");
    ARRAY_EACH (v, &services->all) {
        json_begin_object(w, NULL);
        json_text(w, "name", v->name);
        json_bool(w, "lacks_commit", v->may_owe_more);
        json_bool(w, "is_commit_late", v->is_commit_late);
        json_begin_array(w, "inferred_topics");
        ARRAY_EACH (topic, &v->inferred)
            json_text(w, NULL, *topic);
        json_end_array(w);
        json_end_object(w);
    }
    json_end_array(w);
}

void overview_report(const struct answers *a, const struct figures *f,
                     const struct field_list *fields, int64_t midnight_ms, struct strbuf *out)
{
    const struct order_summary *r = &a->orders;
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_time(&w, "midnight", midnight_ms);
    json_begin_array(&w, "fields");
    for (size_t i = 0; i < fields->count; i++)
        json_text(&w, NULL, fields->items[i].name);
    json_end_array(&w);
    put_statuses(&w, a, midnight_ms);
    report_put_steps(&w, r, true);
    put_arrivals(&w, r, &a->inbox);
    put_incidents(&w, &a->incidents);
    put_unconfirmed(&w, &a->inbox);
    put_services(&w, &a->services);
    report_put_problems(&w, f);
    put_notes(&w, &f->health.notes);
    put_causes(&w, &a->inbox, midnight_ms);
    json_end_object(&w);
    strbuf_addc(out, '\n');
}

void overview_report_causes(const struct inbox *inbox, int64_t midnight_ms, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    put_causes(&w, inbox, midnight_ms);
    json_end_object(&w);
    strbuf_addc(out, '\n');
}
