/* The records of a trace have no index by order. So one pass over all of them collects the events
 * of the refused orders, and each dead letter is then compared with the events of its order. */

#include "monitor/orders/trace_refusals.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))
#define FILTER_BITS   (UINT64_C(1) << 23)
#define EVENTS_MAX    200 /* the latest events of an order that one dead letter is compared with */

struct event {
    uint64_t subject;
    const struct known_log *log;
    struct listed_record record;
    int64_t first_ms; /* when this value came first: a record that is sent again is no new event */
};

struct events {
    uint8_t *filter; /* a bit for each subject of a dead letter */
    struct event *items;
    size_t count, capacity;
    const struct known_log *log; /* that is being read */
};

/* What a record is about: its order, or without an id its value. */
static uint64_t subject_of(const struct listed_record *r)
{
    return r->order ? r->order : r->value;
}

/* The original, or the dead letter if that is not known. */
static const struct listed_record *record_of(const struct known_copy *letter)
{
    return letter->original_log ? &letter->original : &letter->self;
}

/* ---- the events of the refused orders ---- */

static void collect(void *self, const struct listed_record *r)
{
    struct events *e = self;
    uint64_t subject = subject_of(r);

    if (!subject || !(e->filter[subject % FILTER_BITS / 8] >> subject % 8 & 1))
        return;
    if (e->count == e->capacity) {
        e->capacity = 2 * e->capacity + 64;
        e->items = mem_realloc_array(e->items, e->capacity, sizeof(*e->items));
    }
    e->items[e->count++] = (struct event){subject, e->log, *r, r->time_ms};
}

static int by_time(const void *left, const void *right)
{
    const struct event *a = left;
    const struct event *b = right;

    return a->subject != b->subject ? COMPARE(a->subject, b->subject)
                                    : COMPARE(a->record.time_ms, b->record.time_ms);
}

static int by_value(const void *left, const void *right)
{
    const struct event *a = left;
    const struct event *b = right;

    if (a->log->topic != b->log->topic)
        return strcmp(a->log->topic->name, b->log->topic->name);
    return a->record.value != b->record.value ? COMPARE(a->record.value, b->record.value)
                                              : by_time(a, b);
}

static void find_events(struct events *e, const struct service_summary *s)
{
    e->filter = mem_alloc(FILTER_BITS / 8);
    for (size_t i = 0; i < s->refusal_count; i++) {
        uint64_t subject = subject_of(record_of(s->refusals[i]->dead_letter));

        e->filter[subject % FILTER_BITS / 8] |= (uint8_t)(1 << subject % 8);
    }
    for (size_t i = 0; i < s->topics->count; i++) {
        const struct known_topic *topic = s->topics->items[i];

        for (size_t k = 0; topic->has_orders && k < topic->log_count; k++) {
            e->log = topic->logs[k];
            record_list_each(&e->log->records, 0, collect, e);
        }
    }
    if (e->count == 0)
        return;
    qsort(e->items, e->count, sizeof(*e->items), by_value);
    for (struct event *at = e->items + 1; at < e->items + e->count; at++)
        if (at->subject == at[-1].subject && at->log->topic == at[-1].log->topic &&
            at->record.value == at[-1].record.value)
            at->first_ms = at[-1].first_ms;
    qsort(e->items, e->count, sizeof(*e->items), by_time);
}

/* Returns the latest events about a subject, the oldest of them first. */
static const struct event *events_of(const struct events *e, uint64_t subject, size_t *count)
{
    size_t end = 0;
    size_t high = e->count;

    while (end < high) {
        size_t middle = (end + high) / 2;

        if (e->items[middle].subject <= subject)
            end = middle + 1;
        else
            high = middle;
    }
    for (*count = 0;
         *count < MIN(end, EVENTS_MAX) && e->items[end - *count - 1].subject == subject;)
        ++*count;
    return *count ? &e->items[end - *count] : NULL;
}

/* ---- what became of a dead letter ---- */

/* Returns the setback that the service of `refused` may have had with an event, or NULL. */
static const struct setback *setback_at(const struct service_summary *s,
                                        const struct setback *refused, const struct event *e)
{
    size_t count;
    const struct setback *all = setbacks_of(s->setbacks, e->log, e->record.offset, &count);

    for (size_t i = 0; i < count; i++)
        if (all[i].state != SERVICE_TAKEN &&
            (!all[i].owner || !refused->owner || all[i].owner == refused->owner))
            return &all[i];
    return NULL;
}

/* If the service is not known, all that may be meant must have taken the event. */
static bool is_taken(const struct service_summary *s, const struct setback *refused,
                     const struct event *e)
{
    bool is_read = false;

    for (size_t i = 0; i < s->count; i++) {
        const struct known_group *g = s->services[i].group;

        if ((g != refused->owner && !setback_suspects(refused, g, s->groups)) ||
            !known_group_reads(g, e->log->topic))
            continue;
        if (known_group_state(g, e->log, &e->record) != SERVICE_TAKEN)
            return false;
        is_read = true;
    }
    return is_read && !setback_at(s, refused, e);
}

/* True if the commits of the service are known. Those of a share group are not. */
static bool is_followed(const struct service_summary *s, const struct setback *refused)
{
    const struct known_topic *topic = refused->dead_letter->topic;

    for (size_t i = 0; i < s->count && topic; i++)
        if ((!refused->owner || s->services[i].group == refused->owner) &&
            known_group_reads(s->services[i].group, topic))
            return true;
    return false;
}

static bool is_after(const struct event *e, const struct known_copy *letter)
{
    if (e->log == letter->original_log)
        return e->record.offset > letter->original.offset;
    return e->record.time_ms > record_of(letter)->time_ms;
}

static bool has_same_value(const struct event *e, const struct known_copy *letter)
{
    return e->log->topic == letter->topic &&
           (e->record.value == letter->self.value || e->record.value == record_of(letter)->value);
}

static bool has_same_status(const struct event *e, const struct known_copy *letter)
{
    uint8_t status = letter->original_log ? letter->original.status
                                          : known_topic_find_status(e->log->topic, letter->status);

    return e->log->topic == letter->topic && status && e->record.status == status;
}

/* True if the dead letter was sent again, and has become another one. */
static bool has_failed_again(const struct service_summary *s, const struct setback *refused,
                             const struct event *e)
{
    int64_t resent_ms = refused->dead_letter->resent_ms;
    const struct setback *again =
        resent_ms && e->record.time_ms >= resent_ms ? setback_at(s, refused, e) : NULL;

    return again && again != refused && again->dead_letter;
}

/* Fills in the times. Returns false if a later dead letter stands for this refusal. */
static bool follow(struct refusal *r, const struct service_summary *s,
                   const struct setback *refused, const struct events *all)
{
    const struct known_copy *letter = refused->dead_letter;
    int64_t first_ms = record_of(letter)->time_ms;
    size_t count;
    const struct event *events = events_of(all, subject_of(record_of(letter)), &count);

    for (size_t i = 0; i < count; i++) {
        const struct event *e = &events[i];
        const struct setback *earlier;

        if (!has_same_value(e, letter))
            continue;
        if (is_after(e, letter) && has_failed_again(s, refused, e))
            return false;
        first_ms = MIN(first_ms, e->first_ms);
        earlier = is_after(e, letter) ? NULL : setback_at(s, refused, e);
        if (earlier && earlier->state == SERVICE_RESENT)
            r->first_ms = MIN(r->first_ms, earlier->dead_letter->self.time_ms);
    }
    for (size_t i = 0; i < count; i++) {
        const struct event *e = &events[i];
        bool is_again = has_same_value(e, letter);
        bool is_repeat = e->first_ms < e->record.time_ms;
        bool is_newer = e->first_ms > first_ms || (!is_repeat && is_after(e, letter));
        bool closes = is_after(e, letter) && (is_again || (is_newer && has_same_status(e, letter)));

        if ((!closes && !is_newer) || !is_taken(s, refused, e))
            continue;
        if (closes && !r->processed_ms)
            r->processed_ms = MAX(e->record.time_ms, r->refused_ms + 1);
        if (is_newer && !is_again && !r->outdated_ms)
            r->outdated_ms = e->record.time_ms;
    }
    /* Without commits, or after the trace has forgotten the records, no more will become known. */
    if (r->resent_ms && (refused->state == SERVICE_TAKEN || !count || !is_followed(s, refused)))
        r->processed_ms = MAX(r->resent_ms, r->refused_ms + 1);
    return true;
}

/* ---- the refusal of a dead letter ---- */

static const char *copy(struct arena *arena, const char *text)
{
    return text ? arena_strndup(arena, text, strlen(text)) : NULL;
}

static const char *copy_place(struct arena *arena, const struct known_log *log, int64_t offset)
{
    char place[DISMISSAL_PLACE_SIZE];

    if (!log)
        return NULL;
    dismissal_place(place, log->topic->name, log->partition, offset);
    return copy(arena, place);
}

/* The original has the last word, since a dead letter may have no value, or another key. */
static const char *order_of(const struct known_copy *letter, const struct order_table *orders)
{
    const char *id = NULL;

    if (orders && letter->original_log && letter->original.order != letter->self.order)
        id = order_table_id_of(orders, letter->original.order);
    return id ? id : *letter->id ? letter->id : NULL;
}

static void describe(struct refusal *r, const struct services *s, const struct setback *refused,
                     const struct order_table *orders, struct arena *arena)
{
    const struct known_copy *letter = refused->dead_letter;
    struct failed_record *failure = arena_alloc(arena, sizeof(*failure));
    LOCAL_STRBUF owner = {0};
    struct listed_order order;

    *failure = (struct failed_record){
        .record = copy_place(arena, letter->original_log, letter->original.offset),
        .dead_letter = copy_place(arena, letter->log, letter->self.offset),
        .failed_ms = letter->self.time_ms};
    services_add_owner(s, refused, &owner);
    r->latest = r->records = failure;
    r->id = copy(arena, order_of(letter, orders));
    r->place = failure->record ? failure->record : failure->dead_letter;
    r->status = copy(arena, letter->status);
    r->refused_by = copy(arena, owner.data);
    r->service = refused->owner ? r->refused_by : NULL;
    r->error = copy(arena, letter->error);
    r->wording = copy(arena, letter->wording);
    r->cause = copy(arena, letter->cause);
    if (r->id && orders && order_table_find(orders, r->id, &order)) {
        r->total = order.total;
        r->currency = copy(arena, order.currency ? order.currency : "");
    }
}

struct refusal *trace_refusals(const struct services *s, const struct order_table *orders,
                               struct arena *arena, size_t *count)
{
    const struct service_summary *summary = services_last(s);
    struct refusal *all = arena_alloc(arena, (summary->refusal_count + 1) * sizeof(*all));
    struct events events = {0};

    *count = 0;
    if (summary->refusal_count > 0)
        find_events(&events, summary);
    for (size_t i = 0; i < summary->refusal_count; i++) {
        const struct setback *refused = summary->refusals[i];
        const struct known_copy *letter = refused->dead_letter;
        struct refusal *r = &all[*count];

        /* A dead letter may also have been sent to a retry topic. */
        *r = (struct refusal){.total = NAN,
                              .currency = "",
                              .first_ms = letter->self.time_ms,
                              .refused_ms = letter->self.time_ms,
                              .resent_ms = refused->copy == letter ? letter->resent_ms
                                                                   : refused->copy->self.time_ms,
                              .is_foreign = true};
        if (!follow(r, summary, refused, &events))
            continue;
        describe(r, s, refused, orders, arena);
        ++*count;
    }
    free(events.filter);
    free(events.items);
    return all;
}
