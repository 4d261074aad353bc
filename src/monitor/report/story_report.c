#include "monitor/report/story_report.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "base/rfc3339.h"
#include "base/utf8.h"
#include "monitor/report/journey_report.h"
#include "monitor/text/format.h"
#include "monitor/text/screen.h"

#define CELL_MAX   400 /* bytes of a text from the journal */
#define COLUMN_MAX 60  /* room for a long topic with partition and offset */
#define GAP        "   "
#define DAY_MS     INT64_C(86400000)

/* The member of a journal line that struct journal_line does not have. */
static struct scan_value member(const char *line, size_t len, const char *name)
{
    const struct scan_value whole = {.kind = JSON_OBJECT, .text = line, .len = len};

    return scan_find(&whole, name);
}

/* ---- for people ---- */

static void add_value(struct strbuf *out, const struct scan_value *v)
{
    char text[CELL_MAX];
    size_t len = scan_text(v, text, sizeof(text));

    for (char *p = text; (p = strpbrk(p, "\t\n\r"));)
        *p = ' ';
    printable_add(out, text, len, sizeof(text));
}

static const char *outcome_of(const struct journal_line *line)
{
    static const char *const names[] = {[RECORD_PROCESSED] = "processed",
                                        [RECORD_DEAD_LETTERED] = "refused",
                                        [RECORD_DROPPED] = "refused"};

    if (line->has_outcome && line->outcome == RECORD_PROCESSED && line->processor.kind == JSON_NONE)
        return "simulated"; /* no code of the user's got the order */
    if (line->is_assumed)
        return "assumed";
    if (line->is_taken && !line->is_failed)
        return "taken"; /* by a consumer that only commits */
    return line->has_outcome ? names[line->outcome] : line->is_failed ? "refused" : "processed";
}

static void add_place(struct strbuf *out, const struct scan_value *topic, int64_t partition,
                      int64_t offset)
{
    add_value(out, topic);
    strbuf_addf(out, "/%" PRId64 " @%" PRId64, partition, offset);
}

/* Appends the place of the dead letter in its topic. */
static void add_dead_letter(struct strbuf *out, const struct story_event *event)
{
    struct scan_value dlq = member(event->line, event->len, "dlq");
    struct scan_value topic = scan_find(&dlq, "topic");
    struct scan_value partition = scan_find(&dlq, "partition");
    struct scan_value offset = scan_find(&dlq, "offset");
    int64_t numbers[2];

    if (scan_int(&partition, &numbers[0]) < 0 || scan_int(&offset, &numbers[1]) < 0)
        return;
    add_place(out, &topic, numbers[0], numbers[1]);
    strbuf_adds(out, GAP);
}

static void add_error(struct strbuf *out, const struct journal_line *line)
{
    bool has_reason = line->reason.kind == JSON_STRING;

    if (!line->is_failed)
        return;
    add_value(out, &line->reason);
    if (has_reason && line->error.kind == JSON_STRING)
        strbuf_adds(out, ": ");
    add_value(out, &line->error);
    strbuf_adds(out, GAP);
}

static void add_time(struct strbuf *out, int64_t local_ms, bool has_date)
{
    char text[RFC3339_SIZE];

    rfc3339_format(local_ms, text); /* 2026-12-31T17:04:31.402Z */
    text[10] = ' ';
    strbuf_addf(out, "%.*s%.12s", has_date ? 11 : 0, text, text + 11);
}

static void add_headline(struct strbuf *out, const struct story *s, const struct story_part *p)
{
    LOCAL_STRBUF headline = {0};
    struct journey j;

    journey_take(&j, s, p);
    journey_add_headline(&j, services_last(s->services)->now_ms, &headline);
    printable_add(out, headline.data, headline.len, CELL_MAX);
    journey_release(&j);
}

static void add_remarks(struct strbuf *out, const struct story_event *event)
{
    const struct journal_line *line = &event->parsed;
    struct scan_value processor = member(event->line, event->len, "processor");
    struct scan_value receipt = scan_find(&processor, "receipt");

    if (line->attempts > 1)
        strbuf_addf(out, "%" PRId64 " attempts" GAP, line->attempts);
    if (line->is_assumed) {
        strbuf_adds(out, "the success is assumed: ");
        add_value(out, &line->assumed);
        strbuf_adds(out, GAP);
    }
    add_error(out, line);
    add_dead_letter(out, event);
    if (line->has_outcome && line->outcome == RECORD_DROPPED)
        strbuf_adds(out, "dropped" GAP);
    if (receipt.kind == JSON_STRING) {
        strbuf_adds(out, "receipt ");
        add_value(out, &receipt);
        strbuf_adds(out, GAP);
    }
    if (line->is_replay)
        strbuf_adds(out, "reprocessed");
}

/* Appends two cells: the time since the event before, or a customer's order; and the status. */
static void add_step(struct strbuf *out, const struct story *s, const struct story_part *p,
                     size_t i)
{
    const struct story_event *event = &p->events[i];
    int64_t wait_ms = i > 0 ? life_time(&event->life) - life_time(&event[-1].life) : 0;
    struct journal_order order;
    const char *status = event->parsed.has_null_value ? "deleted" : order.status;

    journal_line_order(&event->parsed, &order);
    if (s->is_customer && p->stay.is_there)
        status = order_table_status(s->order_table, &p->stay)->name;
    if (s->is_customer)
        printable_add(out, event->order, strlen(event->order), CELL_MAX);
    else if (wait_ms > 0)
        strbuf_addf(out, "+%s", format_latency(wait_ms).text);
    strbuf_addc(out, '\t');
    printable_add(out, status, strlen(status), CELL_MAX);
    strbuf_addc(out, '\t');
}

/* Appends the cells of the event for text_align. */
static void add_event(struct strbuf *out, const struct story *s, const struct story_part *p,
                      size_t i, int (*offset_at)(int64_t ms))
{
    const struct story_event *event = &p->events[i];
    const struct journal_line *line = &event->parsed;
    int64_t at_ms = s->is_customer ? p->at_ms : life_time(&event->life);
    int64_t read_ms = line->timestamp_ms + offset_at(line->timestamp_ms) * INT64_C(1000);

    at_ms += offset_at(at_ms) * INT64_C(1000);
    add_time(out, at_ms, true); /* an order may take weeks */
    strbuf_addc(out, '\t');
    add_step(out, s, p, i);
    if (line->trace && s->services) { /* of a customer: an order's story is a journey */
        add_headline(out, s, p);
        return;
    }
    if (!s->is_customer) {
        strbuf_adds(out, "read ");
        add_time(out, read_ms, read_ms / DAY_MS != at_ms / DAY_MS);
    }
    strbuf_addf(out, "\t%s\t", outcome_of(line));
    add_place(out, &line->topic, line->partition, line->offset);
    strbuf_adds(out, "\t ");
    if (line->watched_group.kind == JSON_STRING) {
        strbuf_adds(out, "group ");
        add_value(out, &line->watched_group);
        strbuf_adds(out, GAP);
    }
    add_remarks(out, event);
}

/* The same in a short row, which is followed by one for each remark. `day` is the local day of the
 * event before. */
static void add_short_event(struct strbuf *out, const struct story *s, const struct story_part *p,
                            size_t i, int (*offset_at)(int64_t ms), int64_t *day)
{
    const struct story_event *event = &p->events[i];
    const struct journal_line *line = &event->parsed;
    int64_t at_ms = s->is_customer ? p->at_ms : life_time(&event->life);
    int offset_s = offset_at(at_ms);
    int64_t local_day = (at_ms + offset_s * INT64_C(1000)) / DAY_MS;
    LOCAL_STRBUF remarks = {0};

    if (local_day != *day)
        strbuf_addf(out, "%.10s\n", format_minute(at_ms, offset_s).text);
    *day = local_day;
    strbuf_addf(out, "%s\t", format_time(at_ms, offset_s).text);
    add_step(out, s, p, i);
    if (line->trace && s->services) {
        add_headline(out, s, p);
        return;
    }
    strbuf_addf(out, "%s\t", outcome_of(line));
    if (!s->is_customer)
        add_place(out, &line->topic, line->partition, line->offset);
    add_remarks(&remarks, event);
    for (const char *at = strbuf_text(&remarks); *(at += strspn(at, " "));) {
        const char *gap = strstr(at, GAP);
        size_t len = gap ? (size_t)(gap - at) : strlen(at);

        strbuf_addf(out, "\n\t%.*s", (int)len, at);
        at += len;
    }
}

static bool has_unconfirmed(const struct story *s)
{
    for (size_t i = 0; i < s->count; i++)
        if (unconfirmed_has(&s->unconfirmed, &s->events[i].parsed))
            return true;
    return false;
}

static bool shows_fields(const struct story *s)
{
    return !s->is_customer && s->fields && s->fields->count > 0;
}

/* Appends a line with the fields of monitor.fields, if any of them has a value. */
static void add_fields(struct strbuf *out, const struct story *s, const struct story_part *p)
{
    LOCAL_STRBUF line = {0};
    struct line_fields found;

    story_fields(s, p, &found);
    for (size_t i = 0; i < s->fields->count; i++)
        if (*found.values[i])
            strbuf_addf(&line, "%s%s %s", line.len ? GAP : "", s->fields->items[i].name,
                        found.values[i]);
    if (line.len == 0)
        return;
    printable_add(out, line.data, line.len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

static void add_title(struct strbuf *out, const struct story *s, const struct story_part *p,
                      int (*offset_at)(int64_t ms))
{
    LOCAL_STRBUF title = {0};

    strbuf_addf(&title, "%s %s",
                s->field         ? s->field
                : s->is_customer ? "customer"
                                 : "order",
                s->id);
    if (!s->is_customer && p->with_customer.customer[0])
        strbuf_addf(&title, GAP "customer %s", p->with_customer.customer);
    if (!s->is_customer && p->with_total.has_total)
        strbuf_addf(&title, GAP "%s",
                    format_amount(p->with_total.total, p->with_total.currency).text);
    if (!s->is_customer && p->stay.is_there && !story_is_traced(s))
        strbuf_addf(&title, GAP "%s since %s", order_table_status(s->order_table, &p->stay)->name,
                    format_minute(p->stay.since_ms, offset_at(p->stay.since_ms)).text);
    if (!s->is_customer && has_unconfirmed(s))
        strbuf_adds(&title, GAP "UNCONFIRMED");
    printable_add(out, title.data, title.len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

/* Appends rows of cells, lined up, and returns the width of the widest. Changes `rows`. */
static int add_aligned(struct strbuf *out, struct strbuf *rows)
{
    const char *end = strbuf_text(rows) + rows->len;
    int widths[TEXT_CELLS] = {0};
    int widest = 0;

    for (size_t i = 0; i < rows->len; i++)
        rows->data[i] = rows->data[i] == '\n' ? '\0' : rows->data[i];
    for (const char *row = strbuf_text(rows); row < end; row += strlen(row) + 1)
        text_measure(row, COLUMN_MAX, widths);
    for (const char *row = strbuf_text(rows); row < end; row += strlen(row) + 1) {
        size_t from = out->len;

        text_align(row, widths, out);
        while (out->data[out->len - 1] == ' ')
            strbuf_cut(out, out->len - 1);
        widest = MAX(widest, text_width(out->data + from, out->len - from, false));
        strbuf_addc(out, '\n');
    }
    return widest;
}

static int add_events(struct strbuf *out, const struct story *s, const struct story_part *parts,
                      size_t count, int (*offset_at)(int64_t ms), bool is_short)
{
    LOCAL_STRBUF rows = {0};
    int64_t day = INT64_MIN;

    for (const struct story_part *p = parts; p < parts + count; p++)
        for (size_t i = 0; i < p->count; i++) {
            if (is_short)
                add_short_event(&rows, s, p, i, offset_at, &day);
            else
                add_event(&rows, s, p, i, offset_at);
            strbuf_addc(&rows, '\n');
        }
    return add_aligned(out, &rows);
}

void story_text_within(struct story *s, int width, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    size_t count;
    struct story_part *parts = story_parts(s, &count);
    struct journey j;

    add_title(out, s, parts, offset_at);
    if (shows_fields(s))
        add_fields(out, s, parts);
    if (!s->is_customer && story_is_traced(s)) {
        journey_take(&j, s, parts);
        journey_text(&j, services_last(s->services)->now_ms, offset_at, out);
        journey_release(&j);
    } else {
        size_t from = out->len;

        if (add_events(out, s, parts, count, offset_at, false) > width && width > 0) {
            strbuf_cut(out, from);
            add_events(out, s, parts, count, offset_at, true);
        }
    }
    free(parts);
    if (s->is_full)
        strbuf_addf(out, "There are more than %d events; the oldest ones are left out.\n",
                    STORY_MAX_EVENTS);
}

void story_text(struct story *s, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    story_text_within(s, 0, offset_at, out);
}

void story_json(struct story *s, struct strbuf *out)
{
    size_t count;

    free(story_parts(s, &count));
    for (size_t i = 0; i < s->count; i++) {
        strbuf_add(out, s->events[i].line, s->events[i].len);
        strbuf_addc(out, '\n');
    }
}

/* ---- for the page of the monitor ---- */

/* A text of the journal line, with its quotes, or null. */
static void put_value(struct json_writer *w, const char *key, const struct scan_value *v)
{
    if (v->kind == JSON_STRING)
        json_raw(w, key, v->text - 1, v->len + 2);
    else
        json_null(w, key);
}

/* Where the order is, and how long orders usually are there. */
static void put_stay(struct json_writer *w, const struct story *s, const struct life_stay *stay,
                     const struct journey *j, int64_t now_ms)
{
    const struct status_summary *status = order_table_status(s->order_table, stay);
    bool waits = stay->is_there && !status->is_final;

    json_text(w, "status", stay->is_there ? status->name : NULL);
    json_known(w, "waits_ms", waits ? now_ms - stay->since_ms : -1);
    json_known(w, "usual_ms", waits && !status->is_last ? status->median_ms : -1);
    json_bool(w, "is_final", stay->is_there && status->is_final);
    json_bool(w, "is_overdue", waits && order_table_is_too_long(status, now_ms - stay->since_ms));
    json_bool(w, "refused", j ? j->holdup == HOLDUP_REFUSED : stay->is_refused);
    json_known_time(w, "since", stay->is_there ? stay->since_ms : 0);
    if (j)
        journey_put_order(w, j, now_ms);
}

static void put_total(struct json_writer *w, const struct journal_order *order)
{
    json_number(w, "total", order->has_total ? order->total : (double)NAN, 2);
    json_string(w, "currency", order->currency);
}

static void put_fields(struct json_writer *w, const struct story *s, const struct story_part *p)
{
    struct line_fields found;

    story_fields(s, p, &found);
    json_begin_array(w, "fields");
    for (size_t i = 0; i < s->fields->count; i++) {
        LOCAL_STRBUF json = {0};

        if (!*found.values[i] && !story_add_field_json(s, p, i, &json))
            continue;
        json_begin_object(w, NULL);
        json_string(w, "name", s->fields->items[i].name);
        json_text(w, "value", json.len ? json.data : found.values[i]);
        if (json.len)
            json_bool(w, "is_json", true);
        json_end_object(w);
    }
    json_end_array(w);
}

/* As a text, so that the reader sees long numbers as they were sent. */
static void put_message(struct json_writer *w, const struct journal_line *line)
{
    if (line->order.kind != JSON_NONE)
        json_text_n(w, "message", line->order.text, line->order.len);
    else if (line->raw.kind == JSON_STRING)
        put_value(w, "message", &line->raw);
}

static void put_event(struct json_writer *w, const struct story *s, const struct story_part *p,
                      size_t i, const struct journey *j, int64_t now_ms)
{
    const struct story_event *event = &p->events[i];
    const struct journal_line *line = &event->parsed;
    struct journal_order order;

    journal_line_order(line, &order);
    json_begin_object(w, NULL);
    if (s->is_customer) {
        json_string(w, "id", event->order);
        json_begin_object(w, "now");
        put_stay(w, s, &p->stay, j, now_ms);
        json_end_object(w);
        put_total(w, &p->with_total);
        if (s->fields && s->fields->count > 0)
            put_fields(w, s, p);
    } else if (s->shows_messages) {
        put_message(w, line);
    }
    json_time(w, "time", life_time(&event->life));
    json_string(w, "status", order.status);
    if (line->trace)
        json_null(w, "outcome");
    else
        json_string(w, "outcome",
                    line->has_outcome ? record_outcome_name(line->outcome) : outcome_of(line));
    if (line->is_taken)
        json_bool(w, "taken", true);
    if (line->watched_group.kind == JSON_STRING)
        put_value(w, "group", &line->watched_group);
    if (unconfirmed_has(&s->unconfirmed, line))
        put_value(w, "assumed", &line->assumed);
    put_value(w, "reason", &line->reason);
    put_value(w, "error", &line->error);
    json_int(w, "attempts", line->attempts);
    json_time(w, "read", line->timestamp_ms);
    put_value(w, "topic", &line->topic);
    json_int(w, "partition", line->partition);
    json_int(w, "offset", line->offset);
    if (j)
        journey_put_event(w, j, event, now_ms);
    json_end_object(w);
}

/* `j` is NULL unless the story is traced. Copies are no events, but may stand for a customer's
 * order. */
static void put_events(struct json_writer *w, const struct story *s, const struct story_part *p,
                       const struct journey *j, int64_t now_ms)
{
    for (size_t i = 0; i < p->count; i++)
        if (s->is_customer || p->events[i].parsed.trace != TRACE_COPY)
            put_event(w, s, p, i, j, now_ms);
}

void story_object(struct story *s, struct story *customer, int64_t now_ms, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);
    LOCAL_STRBUF orders = {0};
    size_t count;
    struct story_part *parts = story_parts(s, &count);
    struct journey *journeys =
        story_is_traced(s) ? mem_alloc_array(count, sizeof(*journeys)) : NULL;

    for (size_t k = 0; journeys && k < count; k++)
        journey_take(&journeys[k], s, &parts[k]);
    json_begin_object(&w, NULL);
    json_string(&w, "id", s->id);
    if (!s->is_customer) {
        put_stay(&w, s, &parts->stay, journeys, now_ms);
        json_string(&w, "customer", parts->with_customer.customer);
        put_total(&w, &parts->with_total);
    }
    if (shows_fields(s))
        put_fields(&w, s, parts);
    if (s->field)
        json_string(&w, "field", s->field);
    json_bool(&w, "is_whole", !s->is_full);
    json_begin_array(&w, "events");
    for (size_t k = 0; k < count; k++)
        put_events(&w, s, &parts[k], journeys ? &journeys[k] : NULL, now_ms);
    json_end_array(&w);
    if (s != customer && customer->count) {
        story_object(customer, customer, now_ms, &orders);
        json_raw(&w, "same_customer", orders.data, orders.len - 1);
    }
    json_end_object(&w);
    strbuf_addc(out, '\n');
    for (size_t k = 0; journeys && k < count; k++)
        journey_release(&journeys[k]);
    free(journeys);
    free(parts);
}
