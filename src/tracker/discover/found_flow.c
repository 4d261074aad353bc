#include "tracker/discover/found_flow.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "order/order_text.h"
#include "tracker/discover/found.h"

#define STEPS_MAX 300 /* with more, a status path leads to free text */

void found_flow_release(struct found_flow *f)
{
    free(f->events.items);
    free(f->orders.items);
    free((void *)f->steps.items);
    hash_table_release(&f->steps_by_name);
    arena_release(&f->texts);
    *f = (struct found_flow){0};
}

/* ---- events ---- */

static const char *keep(struct found_flow *f, const char *text)
{
    return text ? arena_strndup(&f->texts, text, strlen(text)) : NULL;
}

static uint32_t code_of(const char *text)
{
    return text ? sample_code(text, strlen(text)) : 0;
}

/* Returns NULL if there are too many. */
static struct found_step *step_of(struct found_flow *f, struct found_topic *t, const char *status)
{
    char label[STATUS_SIZE];
    LOCAL_STRBUF name = {0};
    struct found_step *s;

    status_label(status, strlen(status), label);
    strbuf_addf(&name, "%s %s", t->name, label);
    s = hash_table_find(&f->steps_by_name, name.data, name.len);
    if (s || f->steps.count == STEPS_MAX)
        return s;
    s = hash_table_get(&f->steps_by_name, name.data, name.len, sizeof(*s));
    *s = (struct found_step){.topic = t,
                             .status = keep(f, status),
                             .label = keep(f, label),
                             .meaning = status_meaning(label)};
    if (status == t->name && *t->paths[ORDER_PATH_STATUS])
        s->meaning = STATUS_WAITING; /* such a record lacks its status */
    *array_add(&f->steps) = s;
    return s;
}

/* As with trace.tolerate_skew, the own time counts only for an event that has come late. */
static int64_t time_of(const struct message *m, const struct order_facts *facts)
{
    if (facts->time_ms <= 0)
        return m->timestamp_ms;
    if (m->timestamp_ms < ORDER_TIMESTAMP_MIN_MS)
        return facts->time_ms;
    return m->timestamp_ms - facts->time_ms > ORDER_TIMES_AGREE_MS ? facts->time_ms
                                                                   : m->timestamp_ms;
}

void found_flow_add(struct found_flow *f, struct found_topic *t, const struct message *m,
                    const struct order_facts *facts, bool is_waiting, const char **kinds)
{
    struct found_step *step;

    if (!m->value || (facts->status && status_is_event(facts->status)) ||
        !(step = step_of(f, t, facts->status ? facts->status : t->name)))
        return;
    *array_add(&f->events) = (struct found_event){
        .order = code_of(facts->id),
        .part = code_of(facts->part),
        .step = step,
        .is_waiting = is_waiting,
        .kinds = kinds,
        .time_ms = time_of(m, facts),
        .partition = m->partition,
        .offset = m->offset,
        .id = keep(f, facts->id),
        .part_id = keep(f, facts->part),
        .customer = keep(f, facts->customer),
        .total = keep(f, facts->total),
        .currency = keep(f, facts->currency),
    };
}

/* ---- orders ---- */

/* Gives the events that only name a part the order of that part. */
static void tie_parts(struct found_flow *f)
{
    struct hash_table owners = {0};

    ARRAY_EACH (e, &f->events)
        if (e->order && e->part)
            *(uint32_t *)hash_table_get(&owners, &e->part, sizeof(e->part), sizeof(e->order)) =
                e->order;
    ARRAY_EACH (e, &f->events) {
        const uint32_t *owner =
            e->order ? NULL : hash_table_find(&owners, &e->part, sizeof(e->part));

        e->order = owner ? *owner : e->order;
    }
    hash_table_release(&owners);
}

/* Kafka Streams gives a result the time of its input. If it writes the result back to a topic on
 * which the order has been, that comes after what it has read. */
static int compare_events(const void *a, const void *b)
{
    const struct found_event *x = a, *y = b;

    if (x->order != y->order)
        return COMPARE(x->order, y->order);
    if (x->time_ms != y->time_ms)
        return COMPARE(x->time_ms, y->time_ms);
    if (x->visit != y->visit)
        return COMPARE(x->visit, y->visit);
    if (x->step->topic->rank != y->step->topic->rank)
        return COMPARE(x->step->topic->rank, y->step->topic->rank);
    return COMPARE(x->offset, y->offset);
}

static void count_visits(const struct found_order *o)
{
    for (struct found_event *e = o->begin; e < o->end; e++) {
        const struct found_event *next = e;

        while (next > o->begin && next[-1].step->topic != e->step->topic)
            next--;
        e->visit = next > o->begin ? next[-1].visit + 1 : 0;
    }
}

void found_flow_gather(struct found_flow *f)
{
    tie_parts(f);
    array_sort(&f->events, compare_events);
    ARRAY_EACH (e, &f->events) {
        if (e->order == 0)
            continue;
        if (e == f->events.items || e[-1].order != e->order)
            array_add(&f->orders)->begin = e;
        f->orders.items[f->orders.count - 1].end = e + 1;
    }
    ARRAY_EACH (o, &f->orders)
        count_visits(o);
}

/* ---- topics ---- */

/* Sorts the durations, of which there is at least one. */
static int64_t percentile(int64_t *ms, size_t count, size_t percent)
{
    array_sort_numbers(ms, count);
    return ms[count * percent / 100];
}

static const struct found_event *first_on(const struct found_order *o, const struct found_topic *t)
{
    for (const struct found_event *e = o->begin; e < o->end; e++)
        if (e->step->topic == t)
            return e;
    return NULL;
}

void found_flow_follow(struct found_flow *f, const struct found_topic *from,
                       const struct found_topic *to)
{
    ARRAY_EACH (o, &f->orders) {
        const struct found_event *cause = first_on(o, from);

        for (struct found_event *e = o->begin; cause && e < cause; e++)
            if (e->step->topic == to && cause->time_ms - e->time_ms <= FOUND_SKEW_MS)
                e->time_ms = cause->time_ms + 1;
        qsort(o->begin, (size_t)(o->end - o->begin), sizeof(*o->begin), compare_events);
    }
}

bool found_flow_always_precedes(const struct found_flow *f, const struct found_topic *from,
                                const struct found_topic *to)
{
    size_t arrived = 0, both = 0, reversed = 0;

    ARRAY_EACH (o, &f->orders) {
        const struct found_event *a = first_on(o, from), *b = first_on(o, to);

        arrived += b != NULL;
        both += a && b;
        reversed += a && b && b->time_ms < a->time_ms;
    }
    return both * 2 > arrived && reversed * 20 <= both;
}

int64_t found_flow_delay_ms(const struct found_flow *f, const struct found_topic *from,
                            const struct found_topic *to)
{
    ARRAY(int64_t) delays = {0};
    int64_t usual_ms;

    ARRAY_EACH (o, &f->orders) {
        const struct found_event *a = first_on(o, from), *b = first_on(o, to);

        if (a && b)
            *array_add(&delays) = b->time_ms - a->time_ms;
    }
    usual_ms = delays.count > 0 ? percentile(delays.items, delays.count, 50) : INT64_MAX;
    free(delays.items);
    return usual_ms;
}

/* Returns the order's first event with that step, or the order's end. */
static const struct found_event *first_with(const struct found_order *o, const struct found_step *s)
{
    const struct found_event *e = o->begin;

    while (e < o->end && e->step != s)
        e++;
    return e;
}

/* Only the last event counts: a parcel may be in transit again and again, but then it arrives. */
static bool has_echo(const struct found_order *o, const struct found_topic *t)
{
    const struct found_event *news = o->begin; /* the latest new step on another topic */
    bool is_echo = false;

    for (const struct found_event *e = o->begin; e < o->end; e++) {
        const struct found_event *first = first_with(o, e->step);

        if (e->step->topic == t)
            is_echo = first < news;
        else if (first == e)
            news = e;
    }
    return is_echo;
}

bool found_flow_is_echo(const struct found_flow *f, const struct found_topic *t)
{
    size_t orders = 0, echoes = 0;

    ARRAY_EACH (o, &f->orders) {
        orders += first_on(o, t) != NULL;
        echoes += has_echo(o, t);
    }
    return echoes * 2 > orders;
}

/* Returns the code of the order's first total on the topic that is not 0, or 0. */
static uint32_t total_on(const struct found_order *o, const struct found_topic *t)
{
    for (const struct found_event *e = o->begin; e < o->end; e++)
        if (e->step->topic == t && e->total && code_of(e->total) != code_of("0"))
            return code_of(e->total);
    return 0;
}

bool found_flow_has_other_totals(const struct found_flow *f, const struct found_topic *start,
                                 const struct found_topic *t)
{
    size_t pairs = 0, others = 0;

    ARRAY_EACH (o, &f->orders) {
        uint32_t a = total_on(o, start), b = total_on(o, t);

        pairs += a && b;
        others += a && b && a != b;
    }
    return others * 2 > pairs;
}

/* ---- steps ---- */

static bool is_step(const struct found_event *e)
{
    return e->step->topic->silence == SILENCE_NONE;
}

/* What happens to another parcel says nothing about this one. */
static bool leads_on(const struct found_event *e, const struct found_event *later)
{
    return is_step(later) && later->step != e->step &&
           !(later->step->topic == e->step->topic && later->part != e->part);
}

/* Counts `e`, the last event of the order with its step. */
static void count_event(const struct found_order *o, struct found_event *e, const void *start)
{
    const struct found_event *first = first_with(o, e->step), *next = NULL;
    struct found_step *s = e->step;
    bool comes_home = false;

    for (const struct found_event *later = e + 1; later < o->end; later++) {
        if (!leads_on(e, later))
            continue;
        next = next ? next : later;
        comes_home |= later->step->topic == start;
    }
    s->first_ms = s->orders == 0 ? e->time_ms : MIN(s->first_ms, e->time_ms);
    s->orders++;
    s->begin += first == o->begin;
    s->position += (double)(first - o->begin);
    s->go_on += next != NULL;
    s->come_home += comes_home;
    if (!next)
        return;
    e->goes_on = true;
    e->wait_ms = next->time_ms - e->time_ms;
    *array_add(&s->waits_ms) = e->wait_ms;
}

/* Calls `take` for the last event of each order with each step. */
static void each_last(struct found_flow *f,
                      void (*take)(const struct found_order *o, struct found_event *e,
                                   const void *ctx),
                      const void *ctx)
{
    ARRAY_EACH (s, &f->steps)
        (*s)->counted_in = NULL;
    ARRAY_EACH (o, &f->orders) {
        for (struct found_event *next = o->end; next > o->begin; next--) {
            struct found_event *e = next - 1;

            if (!is_step(e) || e->step->counted_in == o || e->time_ms < f->complete_from_ms)
                continue;
            e->step->counted_in = o;
            take(o, e, ctx);
        }
    }
}

static void count_settled(const struct found_order *o, struct found_event *e, const void *now_ms)
{
    bool goes_on = false;

    for (const struct found_event *later = e + 1; later < o->end && !goes_on; later++)
        goes_on = leads_on(e, later);
    e->step->settled +=
        goes_on || (!e->is_waiting && e->time_ms + e->step->wait_ms <= *(const int64_t *)now_ms);
}

/* Returns the usual time from the first to the last event of an order. */
static int64_t usual_life_ms(struct found_flow *f)
{
    ARRAY(int64_t) lives = {0};
    int64_t usual_ms;

    ARRAY_EACH (o, &f->orders)
        if (o->end - o->begin > 1)
            *array_add(&lives) = o->end[-1].time_ms - o->begin->time_ms;
    usual_ms = lives.count > 0 ? percentile(lives.items, lives.count, 50) : 0;
    free(lives.items);
    return usual_ms;
}

static int compare_positions(const void *a, const void *b)
{
    const struct found_step *x = *(struct found_step *const *)a;
    const struct found_step *y = *(struct found_step *const *)b;

    return x->position != y->position ? COMPARE(x->position, y->position)
                                      : strcmp(x->label, y->label);
}

void found_flow_count(struct found_flow *f, const struct found_topic *start, int64_t now_ms)
{
    int64_t life_ms = usual_life_ms(f);

    array_sort(&f->events, compare_events); /* each order keeps its place */
    ARRAY_EACH (e, &f->events)
        now_ms = MAX(now_ms, e->time_ms);
    each_last(f, count_event, start);
    ARRAY_EACH (item, &f->steps) {
        struct found_step *s = *item;

        s->position /= (double)MAX(s->orders, 1);
        s->wait_ms = s->go_on > 0 ? percentile(s->waits_ms.items, s->go_on, 95) : life_ms;
        s->waits = (struct wait_sample){(int64_t)s->go_on, s->wait_ms, now_ms - s->first_ms};
        free(s->waits_ms.items);
        s->waits_ms.items = NULL;
    }
    each_last(f, count_settled, &now_ms);
    array_sort(&f->steps, compare_positions);
}

size_t found_flow_count_after(const struct found_flow *f, const struct found_step *s,
                              bool (*fits)(const struct found_step *earlier,
                                           const struct found_step *s))
{
    size_t count = 0;

    ARRAY_EACH (o, &f->orders) {
        const struct found_event *reached = first_with(o, s), *e = o->begin;

        while (e < reached && !(is_step(e) && fits(e->step, s)))
            e++;
        count += reached < o->end && e < reached;
    }
    return count;
}
