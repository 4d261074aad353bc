#include "monitor/orders/story.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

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
    if (event.parsed.trace == TRACE_COPY) /* it is no step of the order */
        order.status[0] = '\0';
    event.life = order_table_event(s->order_table, &event.parsed, &order);
    event.life.is_deletion &= event.parsed.trace != TRACE_COPY;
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

bool story_is_traced(const struct story *s)
{
    for (size_t i = 0; s->services && i < s->count; i++)
        if (s->events[i].parsed.trace != TRACE_NONE)
            return true;
    return false;
}
