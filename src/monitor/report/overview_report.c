#include "monitor/report/overview_report.h"

#include <stdlib.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "monitor/orders/flow.h"
#include "monitor/report/refused_list.h"

#define CAUSES_MAX 100
#define PERIODS    (8 * 96 + 8) /* the last day, the week before it, and a change of the clocks */

/* ---- the flow ---- */

static void put_statuses(struct json_writer *w, const struct order_summary *r)
{
    json_begin_array(w, "statuses");
    for (int i = 0; i < r->shown_count; i++) {
        int status = r->shown[i];

        json_begin_object(w, NULL);
        json_text(w, "status", r->statuses[status].name);
        json_text(w, "label", r->statuses[status].label);
        json_text(w, "topic", r->statuses[status].topic);
        json_end_object(w);
    }
    json_end_array(w);
}

static void put_steps(struct json_writer *w, const struct order_summary *r, const struct flow *flow)
{
    json_begin_array(w, "steps");
    for (int i = 0; i < r->shown_count * r->shown_count; i++) {
        int from = r->shown[i / r->shown_count];
        int to = r->shown[i % r->shown_count];

        if (!r->steps[from][to])
            continue;
        json_begin_object(w, NULL);
        json_text(w, "from", r->statuses[from].name);
        json_text(w, "to", r->statuses[to].name);
        json_int(w, "count", r->steps[from][to]);
        json_known(w, "usual_ms", flow_usual_ms(flow, from, to));
        json_end_object(w);
    }
    json_end_array(w);
}

static void put_arrivals(struct json_writer *w, const struct flow *flow,
                         const struct inbox_summary *inbox, int64_t now_ms)
{
    int64_t first = now_ms / FLOW_PERIOD_MS - PERIODS + 1;
    int64_t refused[PERIODS] = {0};

    for (size_t i = 0; i < inbox->refusal_count; i++) {
        int64_t at = inbox->refusals[i]->first_ms / FLOW_PERIOD_MS - first;

        if (at >= 0 && at < PERIODS)
            refused[at]++;
    }
    json_begin_object(w, "arrivals");
    json_time(w, "from", first * FLOW_PERIOD_MS);
    json_int(w, "period_ms", FLOW_PERIOD_MS);
    json_begin_array(w, "orders");
    for (int i = 0; i < PERIODS; i++)
        json_int(w, NULL, flow_arrivals(flow, first + i));
    json_end_array(w);
    json_begin_array(w, "refused");
    for (int i = 0; i < PERIODS; i++)
        json_int(w, NULL, refused[i]);
    json_end_array(w);
    json_end_object(w);
}

/* ---- causes ---- */

struct ranked_cause {
    const struct inbox_cause *cause;
    size_t today;
};

static int compare_causes(const void *a, const void *b)
{
    const struct ranked_cause *x = a;
    const struct ranked_cause *y = b;

    if (x->today != y->today)
        return x->today > y->today ? -1 : 1;
    if (x->cause->open != y->cause->open)
        return x->cause->open > y->cause->open ? -1 : 1;
    return (x->cause > y->cause) - (x->cause < y->cause); /* the newest first, as in the inbox */
}

static void put_causes(struct json_writer *w, const struct inbox_summary *inbox,
                       int64_t midnight_ms)
{
    struct ranked_cause *ranked = mem_alloc_array(inbox->cause_count + 1, sizeof(*ranked));

    for (size_t i = 0; i < inbox->cause_count; i++) {
        const struct inbox_cause *c = ranked[i].cause = &inbox->causes[i];

        while (ranked[i].today < c->open && c->refusals[ranked[i].today]->refused_ms >= midnight_ms)
            ranked[i].today++;
    }
    qsort(ranked, inbox->cause_count, sizeof(*ranked), compare_causes);
    json_int(w, "cause_count", (int64_t)inbox->cause_count);
    json_begin_array(w, "causes");
    for (size_t i = 0; i < inbox->cause_count && i < CAUSES_MAX; i++) {
        json_begin_object(w, NULL);
        refused_list_put_cause(w, inbox, ranked[i].cause);
        json_int(w, "today", (int64_t)ranked[i].today);
        json_end_object(w);
    }
    json_end_array(w);
    free(ranked);
}

void overview_report(const struct order_table *orders, const struct inbox_summary *inbox,
                     const struct field_list *fields, int64_t now_ms, struct strbuf *out)
{
    const struct order_summary *r = order_table_last(orders);
    const struct flow *flow = order_table_flow(orders);
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_time(&w, "midnight", r->midnight_ms);
    json_begin_array(&w, "fields");
    for (size_t i = 0; i < fields->count; i++)
        json_text(&w, NULL, fields->items[i].name);
    json_end_array(&w);
    put_statuses(&w, r);
    put_steps(&w, r, flow);
    put_arrivals(&w, flow, inbox, now_ms);
    put_causes(&w, inbox, r->midnight_ms);
    json_end_object(&w);
    strbuf_addc(out, '\n');
}
