#include "monitor/orders/story.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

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
    unconfirmed_release(&s->unconfirmed);
    free(s->events);
    free(s->id);
    *s = (struct story){0};
}

/* ---- which lines are about the order ---- */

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

/* Later events of an order often leave out the customer. Those that name another one are about
 * another shop's order with the same id. Sets `event->has_field`, and `*field` if it has one. */
static bool is_about(const struct story *s, struct story_event *event, const char *order,
                     const char *customer, const char **field)
{
    size_t end;

    if (!s->is_customer)
        return strcmp(order, s->id) == 0;
    if (strcmp(customer, s->id) == 0 && *customer)
        return true;
    if (*customer && !(s->fields && s->fields->count))
        return false;
    end = end_of(s, order);
    *field = line_fields_find(s->fields, &event->parsed, s->id);
    event->has_field = *field;
    for (size_t i = end; i > 0 && strcmp(s->events[i - 1].order, order) == 0; i--)
        event->has_field |= s->events[i - 1].has_field;
    return event->has_field || (!*customer && end > 0);
}

const char *story_add(struct story *s, const char *line, size_t len)
{
    struct story_event event = {.len = len};
    struct journal_order order;
    char id[ORDER_ID_SIZE];
    const char *field = NULL;
    size_t end;
    size_t at;

    if (journal_line_parse(&event.parsed, line, len) < 0 || event.parsed.kind != JOURNAL_MESSAGE ||
        !journal_line_id(&event.parsed, id))
        return NULL;
    journal_line_order(&event.parsed, &order);
    if (!is_about(s, &event, id, order.customer, &field))
        return NULL;
    if (event.parsed.trace == TRACE_COPY) /* it is no step of the order */
        order.status[0] = '\0';
    event.life = order_table_event(s->order_table, &event.parsed, &order);
    event.life.is_deletion &= event.parsed.trace != TRACE_COPY;
    if (event.life.at_ms < s->since_ms || has_line(s, line, len))
        return NULL;
    s->field = s->field ? s->field : field;
    if (s->count == STORY_MAX_EVENTS) { /* the newest events tell where an order is */
        s->is_full = true;
        drop_first(s, STORY_MAX_EVENTS / 10);
    }
    event.line = mem_strndup(line, len);
    event.order = mem_strdup(id);
    journal_line_parse(&event.parsed, event.line, len);
    end = end_of(s, id);
    at = end ? end : s->count;
    s->events = mem_realloc_array(s->events, s->count + 1, sizeof(*s->events));
    memmove(&s->events[at + 1], &s->events[at], (s->count - at) * sizeof(*s->events));
    s->events[at] = event;
    s->count++;
    s->is_sorted = false;
    return end ? NULL : event.order;
}

/* ---- where an order is ---- */

static int by_time(const void *a, const void *b)
{
    const struct story_part *x = a;
    const struct story_part *y = b;

    return (x->at_ms > y->at_ms) - (x->at_ms < y->at_ms);
}

struct story_part *story_parts(struct story *s, size_t *count)
{
    struct story_part *parts = mem_alloc_array(s->count + 1, sizeof(*parts));

    *count = 0;
    for (size_t from = 0, end = 0; from < s->count; from = end) {
        struct story_event *events = &s->events[from];
        struct story_part *p = &parts[(*count)++];
        struct life_details at;

        while (end < s->count && strcmp(s->events[end].order, events->order) == 0)
            end++;
        if (!s->is_sorted)
            life_sort(events, end - from, sizeof(*events));
        p->events = p->all = events;
        p->count = p->all_count = end - from;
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
    for (size_t i = 0; !s->is_sorted && i < 2 * s->count; i++)
        unconfirmed_add(&s->unconfirmed, &s->events[i % s->count].parsed);
    s->is_sorted = true;
    return parts;
}

void story_fields(const struct story *s, const struct story_part *part, struct line_fields *out)
{
    struct line_fields found;

    *out = (struct line_fields){0};
    for (size_t i = 0; i < part->all_count; i++) {
        line_fields_read(&found, s->fields, &part->all[i].parsed);
        for (size_t k = 0; k < s->fields->count; k++)
            if (*found.values[k])
                memcpy(out->values[k], found.values[k], sizeof(found.values[k]));
    }
}

bool story_add_field_json(const struct story *s, const struct story_part *part, size_t field,
                          struct strbuf *out)
{
    for (size_t i = part->all_count; i-- > 0;)
        if (line_fields_add_json(&s->fields->items[field].path, &part->all[i].parsed, out))
            return true;
    return false;
}

bool story_is_traced(const struct story *s)
{
    for (size_t i = 0; s->services && i < s->count; i++)
        if (s->events[i].parsed.trace != TRACE_NONE)
            return true;
    return false;
}
