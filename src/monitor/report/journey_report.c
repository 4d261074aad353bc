#include "monitor/report/journey_report.h"

#include <inttypes.h>
#include <string.h>

#include "base/utf8.h"
#include "monitor/report/services_report.h"
#include "monitor/text/format.h"
#include "monitor/text/screen.h"

#define CELL_MAX   400 /* bytes of a text from the journal */
#define COLUMN_MAX 40
#define DAY_MS     INT64_C(86400000)

/* ---- for people ---- */

/* Appends a text of strangers and the end of its cell. */
static void add_cell(struct strbuf *out, const char *text, char end)
{
    size_t from = out->len;

    printable_add(out, text, strlen(text), CELL_MAX);
    for (size_t i = from; i < out->len; i++)
        out->data[i] = out->data[i] == '\t' || out->data[i] == '\n' ? ' ' : out->data[i];
    strbuf_addc(out, end);
}

struct table {
    struct strbuf rows; /* cells for text_align */
    int64_t day;        /* of the last row with a time, in local time */
    int (*offset_at)(int64_t ms);
};

/* A date is a row of its own, so that the table fits a narrow terminal. */
static void add_event_cells(struct table *t, const struct story_event *event)
{
    const struct journal_line *line = &event->parsed;
    int64_t at_ms = life_time(&event->life);
    int offset_s = t->offset_at(at_ms);
    int64_t day = (at_ms + offset_s * INT64_C(1000)) / DAY_MS;
    LOCAL_STRBUF place = {0};
    struct journal_order order;
    char topic[CELL_MAX];

    if (day != t->day)
        strbuf_addf(&t->rows, "%.10s\n", format_minute(at_ms, offset_s).text);
    t->day = day;
    journal_line_order(line, &order);
    scan_text(&line->topic, topic, sizeof(topic));
    strbuf_addf(&place, "%s/%" PRId32 " @%" PRId64, topic, line->partition, line->offset);
    add_cell(&t->rows, format_time(at_ms, offset_s).text, '\t');
    add_cell(&t->rows, line->has_null_value && line->trace != TRACE_COPY ? "deleted" : order.status,
             '\t');
    add_cell(&t->rows, place.data, '\t');
}

/* The error and the place of the copy are a row of their own, under the state. */
static void add_copy_row(struct table *t, const struct setback *setback, bool has_place)
{
    const struct known_copy *copy = setback->copy;
    LOCAL_STRBUF text = {0};

    if (has_place)
        services_report_add_place(copy->log, copy->self.offset, &text);
    if (*copy->error)
        strbuf_addf(&text, "%s%s", has_place ? ": " : "", copy->error);
    if (text.len == 0)
        return;
    strbuf_adds(&t->rows, "\t");
    add_cell(&t->rows, text.data, '\n');
}

static void add_stray(struct table *t, const struct journey *j, const struct setback *stray)
{
    LOCAL_STRBUF text = {0};

    strbuf_adds(&text, "refused by ");
    services_add_owner(j->services, stray, &text);
    if (stray->state != SERVICE_REFUSED)
        strbuf_adds(&text, ", and sent again");
    if (!stray->copy->original_log)
        strbuf_adds(&text, "; the original is in no journal");
    add_cell(&t->rows, text.data, '\n');
    add_copy_row(t, stray, false);
}

/* What follows a semicolon gets a row of its own, so that the table fits 80 columns. */
static void add_state(struct table *t, char *state)
{
    char *why = strstr(state, "; ");

    if (why)
        *why = '\0';
    add_cell(&t->rows, state, '\n');
    if (!why)
        return;
    strbuf_adds(&t->rows, "\t");
    add_cell(&t->rows, why + 2, '\n');
}

static void add_step(struct table *t, const struct journey *j, const struct journey_step *step,
                     int64_t now_ms)
{
    const struct setback *shown = NULL;

    add_event_cells(t, step->event);
    if (step->stray)
        add_stray(t, j, step->stray);
    else if (step->visit_count == 0)
        strbuf_adds(&t->rows, "no service reads it\n");
    for (size_t i = 0; i < step->visit_count; i++) {
        const struct service_visit *v = &step->visits[i];
        LOCAL_STRBUF state = {0};

        journey_add_visit(j, step, v, now_ms, &state);
        strbuf_adds(&t->rows, i ? "\t\t\t" : "");
        add_cell(&t->rows, v->service->name, '\t');
        add_state(t, state.data);
        if (v->setback && v->setback != shown && v->state != SERVICE_TAKEN)
            add_copy_row(t, shown = v->setback, true);
    }
}

void journey_text(const struct journey *j, int64_t now_ms, int (*offset_at)(int64_t ms),
                  struct strbuf *out)
{
    struct table t = {.day = -1, .offset_at = offset_at};
    int widths[TEXT_CELLS] = {0};
    LOCAL_STRBUF headline = {0};

    journey_add_headline(j, now_ms, &headline);
    printable_add(out, headline.data, headline.len, SIZE_MAX);
    strbuf_adds(out, "\n\n");
    for (size_t i = 0; i < j->count; i++)
        add_step(&t, j, &j->steps[i], now_ms);
    for (size_t i = 0; i < t.rows.len; i++)
        t.rows.data[i] = t.rows.data[i] == '\n' ? '\0' : t.rows.data[i];
    for (size_t at = 0; at < t.rows.len; at += strlen(t.rows.data + at) + 1)
        text_measure(t.rows.data + at, COLUMN_MAX, widths);
    for (size_t at = 0; at < t.rows.len; at += strlen(t.rows.data + at) + 1) {
        text_align(t.rows.data + at, widths, out);
        strbuf_addc(out, '\n');
    }
    strbuf_release(&t.rows);
}

/* ---- for programs ---- */

static void put_setback(struct json_writer *w, const struct setback *setback)
{
    const struct known_copy *copy = setback ? setback->copy : NULL;

    json_text(w, "error", copy && *copy->error ? copy->error : NULL);
    if (!copy)
        return;
    json_text(w, "cause", copy->cause);
    json_int(w, "retries", setback->retries);
    services_report_put_copy(w, "copy", copy);
}

void journey_put_order(struct json_writer *w, const struct journey *j, int64_t now_ms)
{
    const struct setback *setback = j->visit ? j->visit->setback : j->at ? j->at->stray : NULL;
    const char *service = j->visit ? j->visit->service->name : NULL;
    LOCAL_STRBUF headline = {0};

    if (setback && (j->holdup == HOLDUP_REFUSED || j->holdup == HOLDUP_RETRYING))
        service = setback->owner ? setback->owner->name : NULL;
    journey_add_headline(j, now_ms, &headline);
    json_text(w, "headline", headline.data);
    json_text(w, "holdup", holdup_name(j->holdup));
    json_text(w, "service", service);
    json_begin_array(w, "dead_letters");
    for (size_t i = 0; i < j->count; i++) {
        const struct setback *stray = j->steps[i].stray;

        if (!stray)
            continue;
        json_begin_object(w, NULL);
        json_text(w, "name", stray->owner ? stray->owner->name : NULL);
        json_string(w, "state", service_state_name(stray->state));
        put_setback(w, stray);
        json_end_object(w);
    }
    json_end_array(w);
}

void journey_put_event(struct json_writer *w, const struct journey *j,
                       const struct story_event *event, int64_t now_ms)
{
    const struct journey_step *step = j->steps;

    while (step < j->steps + j->count && step->event != event)
        step++;
    json_begin_array(w, "services");
    for (size_t i = 0; step < j->steps + j->count && i < step->visit_count; i++) {
        const struct service_visit *v = &step->visits[i];
        LOCAL_STRBUF text = {0};

        journey_add_visit(j, step, v, now_ms, &text);
        json_begin_object(w, NULL);
        json_text(w, "name", v->service->name);
        json_string(w, "state", service_state_name(v->state));
        json_text(w, "text", text.data);
        json_bool(w, "is_stuck", v->is_stuck);
        put_setback(w, v->setback);
        json_end_object(w);
    }
    json_end_array(w);
}
