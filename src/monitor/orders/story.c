#include "monitor/orders/story.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "base/rfc3339.h"
#include "base/utf8.h"
#include "monitor/screen/screen.h"
#include "monitor/text/format.h"

#define CELL_MAX   400 /* bytes of a text from the journal */
#define COLUMN_MAX 60  /* room for a long topic with partition and offset */
#define GAP        "   "
#define DAY_MS     INT64_C(86400000)

void story_init(struct story *s, const char *id, struct order_table *order_table)
{
    char copy[ORDER_ID_SIZE];

    order_id_copy(copy, id);
    *s = (struct story){.id = mem_strdup(copy), .order_table = order_table};
}

static void drop_first(struct story *s, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(s->events[i].line);
        free(s->events[i].order);
    }
    s->count -= count;
    if (s->count)
        memmove(s->events, s->events + count, s->count * sizeof(*s->events));
}

void story_release(struct story *s)
{
    drop_first(s, s->count);
    free(s->events);
    free(s->id);
    *s = (struct story){0};
}

/* The member of a journal line that struct journal_line does not have. */
static struct scan_value member(const char *line, size_t len, const char *name)
{
    const struct scan_value whole = {.kind = JSON_OBJECT, .text = line, .len = len};

    return scan_find(&whole, name);
}

/* ---- which lines are about the order ---- */

/* Writes the letters and digits of an id. */
static void simplify(const char *id, size_t len, char out[ORDER_ID_SIZE])
{
    char *end = out;
    bool is_first = true; /* of a number */

    for (size_t used; len > 0 && end < out + ORDER_ID_SIZE - 4; id += used, len -= used) {
        uint32_t code = ' ';

        used = utf8_decode(id, len, &code);
        used += !used;
        /* Japanese keyboards write wide letters and digits, which begin with \xef. */
        code = utf8_lower(code > 0xff00 && code < 0xff5f ? code - 0xfee0 : code);
        if ((code >= '1' && code <= '9') || (code >= 'a' && code <= 'z') ||
            (code == '0' && !(is_first && id[used] && strchr("0123456789\xef", id[used]))) ||
            (code >= 0xc0 && code >> 8 != 0x20 && printable_is(code))) { /* U+20..: dashes */
            end += utf8_encode(code, end);
            is_first = code < '0' || code > '9';
        }
    }
    *end = '\0';
}

/* People leave out the letters of CUST-11579, and the year of 2026-0118. */
static bool is_rest(const char *number, const char *id)
{
    static const char digits[] = "0123456789";
    char rest[ORDER_ID_SIZE];

    for (; (id = strpbrk(id, digits)); id += strspn(id, digits)) {
        simplify(id, strlen(id), rest);
        if (strcmp(number, rest) == 0)
            return true;
    }
    return false;
}

int story_means(const char *typed, const char *id)
{
    char wanted[ORDER_ID_SIZE];
    char whole[ORDER_ID_SIZE];
    bool found;

    simplify(typed, strlen(typed), wanted);
    simplify(id, strlen(id), whole);
    if (!*wanted || !*whole)
        return 0;
    found = strcmp(wanted, whole) == 0 || (strstr(whole, wanted) && is_rest(wanted, id));
    if (!found && strncmp(wanted, whole, strlen(wanted)) == 0)
        return 1;
    for (const char *word = typed, *end; *word && !found; word = end + !!*end) {
        end = word + strcspn(word, " #:/=&"); /* of a sentence or an address */
        if (*end && strcspn(word, "0123456789") >= (size_t)(end - word))
            continue; /* only the last word may be an id without a number */
        simplify(word, (size_t)(end - word), wanted);
        found = strcmp(wanted, whole) == 0 ||
                (word > typed && word[-1] == '#' && strstr(whole, wanted) && is_rest(wanted, id));
    }
    return found ? 2 : 0;
}

/* Events of one order are next to each other. Returns the number after its last one, or 0. */
static size_t end_of(const struct story *s, const char *order)
{
    size_t i = s->count;

    while (i > 0 && strcmp(s->events[i - 1].order, order) != 0)
        i--;
    return i;
}

static bool has_line(const struct story *s, const char *line, size_t len)
{
    for (size_t i = s->count; i-- > 0;)
        if (s->events[i].len == len && memcmp(s->events[i].line, line, len) == 0)
            return true;
    return false;
}

/* Later events of an order often leave out the customer. */
static bool is_about(const struct story *s, const char *order, const char *customer)
{
    if (!s->is_customer)
        return strcmp(order, s->id) == 0;
    return *customer ? strcmp(customer, s->id) == 0 : end_of(s, order) > 0;
}

void story_add(struct story *s, const char *line, size_t len)
{
    struct story_event event = {.len = len};
    struct journal_order order;
    char id[ORDER_ID_SIZE];
    size_t at;

    if (journal_line_parse(&event.parsed, line, len) < 0 || event.parsed.kind != JOURNAL_MESSAGE ||
        !journal_line_id(&event.parsed, id))
        return;
    journal_line_order(&event.parsed, &order);
    event.life =
        life_event_of(&event.parsed, &order, order_table_add_status(s->order_table, order.status));
    if (!is_about(s, id, order.customer) || event.life.at_ms < s->since_ms ||
        has_line(s, line, len))
        return;
    if (s->count == STORY_MAX_EVENTS) { /* the newest events tell where an order is */
        s->is_full = true;
        drop_first(s, STORY_MAX_EVENTS / 10);
    }
    event.line = mem_strndup(line, len);
    event.order = mem_strdup(id);
    journal_line_parse(&event.parsed, event.line, len);
    at = end_of(s, id) ? end_of(s, id) : s->count;
    s->events = mem_realloc_array(s->events, s->count + 1, sizeof(*s->events));
    memmove(&s->events[at + 1], &s->events[at], (s->count - at) * sizeof(*s->events));
    s->events[at] = event;
    s->count++;
    s->is_sorted = false;
}

/* ---- where an order is ---- */

/* One order. */
struct part {
    const struct story_event *events; /* to show: of a customer's order only the latest one */
    size_t count;
    struct journal_order with_total, with_customer; /* the events that say them; or empty */
    struct life_stay stay;
    int64_t at_ms; /* since when it is there */
};

static int by_time(const void *a, const void *b)
{
    const struct part *x = a;
    const struct part *y = b;

    return (x->at_ms > y->at_ms) - (x->at_ms < y->at_ms);
}

/* Sorts the events. Returns the orders, several only of a customer, which the caller frees. */
static struct part *sort(struct story *s, size_t *count)
{
    struct part *parts = mem_alloc_array(s->count + 1, sizeof(*parts));

    *count = 0;
    for (size_t from = 0, end = 0; from < s->count; from = end) {
        struct story_event *events = &s->events[from];
        struct part *p = &parts[(*count)++];
        struct life_details at;

        while (end < s->count && strcmp(s->events[end].order, events->order) == 0)
            end++;
        if (!s->is_sorted)
            life_sort(events, end - from, sizeof(*events));
        p->events = events;
        p->count = end - from;
        p->stay = life_follow(events, p->count, sizeof(*events), NULL, NULL);
        p->at_ms = p->stay.is_there ? p->stay.since_ms : life_time(&events[p->count - 1].life);
        at = life_details(events, p->count, sizeof(*events));
        if (at.total >= 0)
            journal_line_order(&events[at.total].parsed, &p->with_total);
        if (at.customer >= 0)
            journal_line_order(&events[at.customer].parsed, &p->with_customer);
        if (!s->is_customer)
            continue;
        p->events += p->count - 1;
        p->count = 1;
        while (p->events > events && !life_is_step(&p->events->life))
            p->events--;
    }
    qsort(parts, *count, sizeof(*parts), by_time);
    s->is_sorted = true;
    return parts;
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
                                        [RECORD_DEAD_LETTERED] = "dead letter",
                                        [RECORD_DROPPED] = "dropped"};

    if (line->has_outcome && line->outcome == RECORD_PROCESSED && line->processor.kind == JSON_NONE)
        return "simulated"; /* no code of the user's got the order */
    if (line->is_taken && !line->is_failed)
        return "taken"; /* by a consumer that only commits */
    return line->has_outcome ? names[line->outcome] : line->is_failed ? "failed" : "processed";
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

/* Appends the cells of the event for text_align. */
static void add_event(struct strbuf *out, const struct story *s, const struct part *p, size_t i,
                      int (*offset_at)(int64_t ms))
{
    const struct story_event *event = &p->events[i];
    const struct journal_line *line = &event->parsed;
    struct scan_value processor = member(event->line, event->len, "processor");
    struct scan_value receipt = scan_find(&processor, "receipt");
    int64_t at_ms = s->is_customer ? p->at_ms : life_time(&event->life);
    int64_t wait_ms = i > 0 ? at_ms - life_time(&event[-1].life) : 0;
    int64_t read_ms = line->timestamp_ms + offset_at(line->timestamp_ms) * INT64_C(1000);
    struct journal_order order;
    const char *status = line->has_null_value ? "deleted" : order.status;

    at_ms += offset_at(at_ms) * INT64_C(1000);
    journal_line_order(line, &order);
    if (s->is_customer && p->stay.is_there)
        status = order_table_status(s->order_table, &p->stay)->name;
    add_time(out, at_ms, true); /* an order may take weeks */
    strbuf_addc(out, '\t');
    if (s->is_customer)
        printable_add(out, event->order, strlen(event->order), CELL_MAX);
    else if (wait_ms > 0)
        strbuf_addf(out, "+%s", format_latency(wait_ms).text);
    strbuf_addc(out, '\t');
    printable_add(out, status, strlen(status), CELL_MAX);
    strbuf_addc(out, '\t');
    if (!s->is_customer) {
        strbuf_adds(out, "read ");
        add_time(out, read_ms, read_ms / DAY_MS != at_ms / DAY_MS);
    }
    strbuf_addf(out, "\t%s\t", outcome_of(line));
    add_place(out, &line->topic, line->partition, line->offset);
    strbuf_adds(out, "\t ");
    if (line->attempts > 1)
        strbuf_addf(out, "%" PRId64 " attempts" GAP, line->attempts);
    add_error(out, line);
    add_dead_letter(out, event);
    if (receipt.kind == JSON_STRING) {
        strbuf_adds(out, "receipt ");
        add_value(out, &receipt);
        strbuf_adds(out, GAP);
    }
    if (line->is_replay)
        strbuf_adds(out, "reprocessed");
}

static void add_title(struct strbuf *out, const struct story *s, const struct part *p,
                      int (*offset_at)(int64_t ms))
{
    LOCAL_STRBUF title = {0};

    strbuf_addf(&title, "%s %s", s->is_customer ? "customer" : "order", s->id);
    if (!s->is_customer && p->with_customer.customer[0])
        strbuf_addf(&title, GAP "customer %s", p->with_customer.customer);
    if (!s->is_customer && p->with_total.has_total)
        strbuf_addf(&title, GAP "%s",
                    format_amount(p->with_total.total, p->with_total.currency).text);
    if (!s->is_customer && p->stay.is_there)
        strbuf_addf(&title, GAP "%s since %s", order_table_status(s->order_table, &p->stay)->name,
                    format_minute(p->stay.since_ms, offset_at(p->stay.since_ms)).text);
    printable_add(out, title.data, title.len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

void story_text(struct story *s, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    int widths[TEXT_CELLS] = {0};
    LOCAL_STRBUF cells = {0};
    size_t count;
    struct part *parts = sort(s, &count);

    add_title(out, s, parts, offset_at);
    for (const struct part *p = parts; p < parts + count; p++)
        for (size_t i = 0; i < p->count; i++) {
            strbuf_reset(&cells);
            add_event(&cells, s, p, i, offset_at);
            text_measure(strbuf_text(&cells), COLUMN_MAX, widths);
        }
    for (const struct part *p = parts; p < parts + count; p++)
        for (size_t i = 0; i < p->count; i++) {
            strbuf_reset(&cells);
            add_event(&cells, s, p, i, offset_at);
            text_align(strbuf_text(&cells), widths, out);
            while (out->data[out->len - 1] == ' ')
                strbuf_cut(out, out->len - 1);
            strbuf_addc(out, '\n');
        }
    free(parts);
    if (s->is_full)
        strbuf_addf(out, "There are more than %d events; the oldest ones are left out.\n",
                    STORY_MAX_EVENTS);
}

void story_json(struct story *s, struct strbuf *out)
{
    size_t count;

    free(sort(s, &count));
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
                     int64_t now_ms)
{
    const struct status_summary *status = order_table_status(s->order_table, stay);
    bool waits = stay->is_there && !status->is_final;

    json_text(w, "status", stay->is_there ? status->name : NULL);
    json_known(w, "waits_ms", waits ? now_ms - stay->since_ms : -1);
    json_known(w, "usual_ms", waits && !status->is_last ? status->median_ms : -1);
    json_bool(w, "is_final", stay->is_there && status->is_final);
    json_bool(w, "is_overdue", waits && order_table_is_too_long(status, now_ms - stay->since_ms));
    json_bool(w, "refused", stay->is_refused);
    json_known_time(w, "since", stay->is_there ? stay->since_ms : 0);
}

static void put_total(struct json_writer *w, const struct journal_order *order)
{
    json_number(w, "total", order->has_total ? order->total : (double)NAN, 2);
    json_string(w, "currency", order->currency);
}

static void put_event(struct json_writer *w, const struct story *s, const struct part *p, size_t i,
                      int64_t now_ms)
{
    const struct story_event *event = &p->events[i];
    const struct journal_line *line = &event->parsed;
    struct journal_order order;

    journal_line_order(line, &order);
    json_begin_object(w, NULL);
    if (s->is_customer) {
        json_string(w, "id", event->order);
        json_begin_object(w, "now");
        put_stay(w, s, &p->stay, now_ms);
        json_end_object(w);
        put_total(w, &p->with_total);
    }
    json_time(w, "time", life_time(&event->life));
    json_string(w, "status", order.status);
    json_string(w, "outcome",
                line->has_outcome ? record_outcome_name(line->outcome) : outcome_of(line));
    if (line->is_taken)
        json_bool(w, "taken", true);
    put_value(w, "reason", &line->reason);
    put_value(w, "error", &line->error);
    json_int(w, "attempts", line->attempts);
    json_time(w, "read", line->timestamp_ms);
    put_value(w, "topic", &line->topic);
    json_int(w, "partition", line->partition);
    json_int(w, "offset", line->offset);
    json_end_object(w);
}

void story_object(struct story *s, struct story *customer, int64_t now_ms, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);
    LOCAL_STRBUF orders = {0};
    size_t count;
    struct part *parts = sort(s, &count);

    json_begin_object(&w, NULL);
    json_string(&w, "id", s->id);
    if (!s->is_customer) {
        put_stay(&w, s, &parts->stay, now_ms);
        json_string(&w, "customer", parts->with_customer.customer);
        put_total(&w, &parts->with_total);
    }
    json_bool(&w, "is_whole", !s->is_full);
    json_begin_array(&w, "events");
    for (size_t k = 0; k < count; k++)
        for (size_t i = 0; i < parts[k].count; i++)
            put_event(&w, s, &parts[k], i, now_ms);
    json_end_array(&w);
    if (s != customer && customer->count) {
        story_object(customer, customer, now_ms, &orders);
        json_raw(&w, "same_customer", orders.data, orders.len - 1);
    }
    json_end_object(&w);
    strbuf_addc(out, '\n');
    free(parts);
}
