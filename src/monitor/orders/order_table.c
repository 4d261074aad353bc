#include "monitor/orders/order_table.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "monitor/orders/life_store.h"
#include "monitor/orders/record_list.h"
#include "monitor/orders/services.h"

#define NOT_TODAY  INT64_MAX /* as midnight: no order came since then */
#define BYTES_EACH 100       /* so many may an order take on average */

struct order_table {
    struct life_store orders;
    size_t max;                  /* of them */
    size_t room;                 /* bytes; beyond them, done orders are forgotten */
    bool is_tight;               /* there is no room for the earlier steps of open orders */
    struct order_summary known;  /* the statuses, all steps, and the orders that were forgotten */
    struct order_summary report; /* the same with all orders */
    struct flow flow;
    int64_t taken_ms;
    const struct services *services; /* may be NULL */
};

struct life_event order_table_event(struct order_table *l, const struct journal_line *line,
                                    const struct journal_order *order)
{
    char topic[STATUS_SIZE];
    uint8_t status;

    topic[0] = '\0';
    if (line->trace)
        scan_text(&line->topic, topic, sizeof(topic));
    status = order_summary_add_status(&l->known, order->status, topic);
    return life_event_of(line, order, status, l->known.statuses[status].is_final);
}

/* ---- sums ---- */

/* The steps of an order are counted again with each of its events. */
struct step_count {
    struct order_summary *report;
    struct flow *flow;
    int before; /* the first one */
    int by;     /* 1, or -1 to take them out */
    bool has_step;
};

static void count_step(void *self, const struct life_stay *from, const struct life_stay *to)
{
    struct step_count *c = self;
    struct status_summary *statuses = c->report->statuses;

    c->has_step = true;
    statuses[to->status].visits += c->by;
    statuses[to->status].steps_before += (int64_t)c->by * (c->before + to->steps);
    if (c->before + to->steps == 0)
        flow_count_arrival(c->flow, to->since_ms, c->by);
    if (!from->is_there)
        return;
    flow_count_step(c->flow, from, to, c->by);
    c->report->steps[from->status][to->status] += c->by;
    histogram_change(&statuses[from->status].stays, to->since_ms - from->since_ms, c->by);
}

/* Counts the steps, or takes them out. Returns where the order is. */
static struct life_stay count_steps(struct order_table *l, const struct life *o,
                                    const struct life_event *events, int by)
{
    struct step_count c = {&l->known, &l->flow, o->steps_gone, by, false};
    struct life_stay stay = life_follow(events, o->count, sizeof(*events), count_step, &c);

    if (stay.is_there && !c.has_step && !c.before) /* all its events were refused */
        flow_count_arrival(&l->flow, stay.since_ms, by);
    return stay;
}

static struct life_stay stay_of(const struct life *o)
{
    return life_follow(o->events, o->count, sizeof(*o->events), NULL, NULL);
}

static bool is_open(const struct order_table *l, const struct life_stay *stay)
{
    return stay->is_there && !l->known.statuses[stay->status].is_final;
}

/* Adds the order to those of its status. */
static void add_order(struct order_summary *r, const struct life *o, const struct life_stay *stay,
                      int64_t midnight_ms)
{
    struct status_summary *s = &r->statuses[stay->status];
    int64_t later_ms = stay->since_ms - s->oldest_since_ms;

    if (!stay->is_there)
        return;
    r->orders++;
    r->done += s->is_final;
    s->today += stay->since_ms >= midnight_ms;
    if (s->orders++ == 0 || later_ms < 0 ||
        (later_ms == 0 && strcmp(life_id(o), s->oldest_id) < 0)) {
        s->oldest_since_ms = stay->since_ms;
        utf8_copy(s->oldest_id, sizeof(s->oldest_id), life_id(o));
    }
    if (!isfinite(o->total))
        return;
    s->value[o->currency] += o->total;
    r->open_value[o->currency] += s->is_final ? 0 : o->total;
    r->in_currency[o->currency]++;
}

/* ---- the events of an order ---- */

/* Leaves and returns the event with which the order came into its status. Steps stay counted. */
static struct life_event shorten(struct life *o, const struct life_event *events)
{
    struct life_details details = life_details(events, o->count, sizeof(*events));
    struct life_stay stay = life_follow(events, o->count, sizeof(*events), NULL, NULL);
    struct life_event kept = events[stay.event];

    kept.had_one_time = life_has_one_time(events, o->count, sizeof(kept));
    kept.has_total = details.total >= 0;
    kept.has_customer = details.customer >= 0;
    o->steps_gone += stay.steps;
    o->count = 1;
    return kept;
}

static bool is_same(const struct life_event *a, const struct life_event *b)
{
    return a->offset == b->offset && a->partition_hash == b->partition_hash &&
           a->status == b->status && a->at_ms + a->delay_ms == b->at_ms + b->delay_ms;
}

/* Removes events that change nothing, except the last one. If there are too many, also the second
 * one: the first says when the order began. Returns the new number. */
static size_t drop_idle(struct life_event *all, size_t count, struct life_details details)
{
    bool is_full = count > LIFE_EVENTS_MAX;
    size_t kept = 0;

    for (int i = 0; i < (int)count; i++) {
        bool is_idle = !life_is_step(&all[i]) && i != details.total && i != details.customer;

        if (i == (int)count - 1 || !(is_idle || (is_full && i == 1)))
            all[kept++] = all[i];
    }
    return kept;
}

/* What an event changes in its order. */
struct change {
    size_t count; /* of events */
    bool total, customer;
};

/* Adds the event to a list with room for it, unless it is there. */
static struct change insert(struct life_event *all, size_t count, const struct life_event *e)
{
    struct life_details details;
    int at = 0;

    while (at < (int)count && !is_same(&all[at], e))
        at++;
    if (at < (int)count) {
        if (all[at].is_watched && e->is_watched) /* by another group */
            all[at].is_refused |= e->is_refused;
        else /* it was reprocessed */
            all[at].is_refused &= e->is_refused;
        return (struct change){.count = count};
    }
    all[count++] = *e;
    life_sort(all, count, sizeof(*all));
    details = life_details(all, count, sizeof(*all));
    for (at = 0; !is_same(&all[at], e);)
        at++;
    return (struct change){drop_idle(all, count, details), details.total == at,
                           details.customer == at};
}

/* ---- room ---- */

#define OPEN_RANK  (UINT64_C(1) << 63)
#define DIGIT_BITS 16

/* Done orders come first, and those that have been in their status for longest. */
static uint64_t rank_of(const struct order_table *l, const struct life_stay *stay)
{
    return (is_open(l, stay) ? OPEN_RANK : 0) | ((uint64_t)stay->since_ms & INT64_MAX >> 1);
}

/* Returns the rank of the n-th order, counted from 1, and leaves in `n` which of the orders with
 * that rank it is. The rank is found digit by digit: to sort the orders would take a quarter more
 * memory, just when the table is full. */
static uint64_t find_rank(const struct order_table *l, size_t *n)
{
    uint64_t found = 0;

    for (int shift = 64 - DIGIT_BITS; shift >= 0; shift -= DIGIT_BITS) {
        size_t *counts = mem_alloc_array((size_t)1 << DIGIT_BITS, sizeof(*counts));
        uint64_t digit = 0;

        for (const struct life *o = NULL; (o = life_next(&l->orders, o));) {
            struct life_stay stay = stay_of(o);
            uint64_t rest = (rank_of(l, &stay) ^ found) >> shift;

            if (rest >> DIGIT_BITS == 0) /* it begins with the digits that were found */
                counts[rest]++;
        }
        while (*n > counts[digit])
            *n -= counts[digit++];
        found |= digit << shift;
        free(counts);
    }
    return found;
}

static void shorten_in_place(struct order_table *l, struct life *o)
{
    struct life shorter = *o;
    struct life_event kept = shorten(&shorter, o->events);
    char id[ORDER_ID_SIZE];
    char customer[ORDER_ID_SIZE];

    utf8_copy(id, sizeof(id), life_id(o));
    utf8_copy(customer, sizeof(customer), life_customer(o));
    life_put(&l->orders, o, &shorter, &kept, id, customer);
}

static size_t bytes_of(const struct order_table *l)
{
    return (l->orders.used - l->orders.left) * sizeof(*l->orders.words);
}

/* Forgets an eighth of the orders. Open ones only go when there are too many; if they take too much
 * memory, their earlier steps go. "Done today" stays right, and if older lines are still to be
 * read, they are hardly about these orders. */
static void make_room(struct order_table *l, bool is_full)
{
    size_t ties = l->orders.count / 8 + 1;
    uint64_t last = find_rank(l, &ties);

    l->is_tight = !is_full && last >= OPEN_RANK;
    for (struct life *o = NULL; (o = life_next(&l->orders, o));) {
        struct life_stay stay = stay_of(o);
        uint64_t rank = rank_of(l, &stay);
        bool is_tie = rank == last && ties > 0;

        ties -= is_tie;
        if (!(rank < last || is_tie) || (rank >= OPEN_RANK && !is_full)) {
            if (l->is_tight && rank >= OPEN_RANK && o->count > 1)
                shorten_in_place(l, o);
            continue;
        }
        if (rank >= OPEN_RANK)
            l->known.not_followed++;
        else
            add_order(&l->known, o, &stay, NOT_TODAY);
        o->count = 0;
    }
    life_store_tidy(&l->orders);
    l->room = MAX(l->room, bytes_of(l) / 15 * 16); /* long ids: then only the number is limited */
}

/* Finds the order. It is one order, wherever its events come from. But if two topics name two
 * customers, two shops use the same id. */
static struct life *find(const struct order_table *l, const char *id, const char *customer,
                         uint16_t topic_hash, bool *is_second)
{
    struct life *o = life_find(&l->orders, id, NULL);

    *is_second = o && o->topic_hash != topic_hash && *customer && *life_customer(o) &&
                 strcasecmp(customer, life_customer(o)) != 0; /* e-mail addresses */
    return *is_second ? life_find(&l->orders, id, customer) : o;
}

void order_table_add(struct order_table *l, const struct journal_line *line,
                     const struct journal_order *order)
{
    uint16_t topic_hash = (uint16_t)stable_hash(0, line->topic.text, line->topic.len);
    struct life_event events[LIFE_EVENTS_MAX + 1];
    struct life changed = {.total = NAN};
    char customer[sizeof(order->customer)] = "";
    char id[ORDER_ID_SIZE];
    struct life_event e;
    struct change change;
    struct life_stay stay;
    struct life *o;
    bool is_second;

    if (!l->known.since_ms || line->timestamp_ms < l->known.since_ms)
        l->known.since_ms = line->timestamp_ms;
    l->known.had_others |= line->elsewhere > 0;
    if (line->kind != JOURNAL_MESSAGE || line->trace == TRACE_COPY || !journal_line_id(line, id))
        return;
    if (bytes_of(l) > l->room)
        make_room(l, false);
    e = order_table_event(l, line, order);
    /* The topics of a trace belong to one shop, which may write its customers in several ways. */
    o = find(l, id, line->trace ? "" : order->customer, topic_hash, &is_second);
    if (o) {
        changed = *o;
        memcpy(events, o->events, o->count * sizeof(e));
        utf8_copy(customer, sizeof(customer), life_customer(o));
    } else if (l->orders.count >= l->max) {
        make_room(l, true);
    }
    count_steps(l, &changed, events, -1);
    change = insert(events, changed.count, &e);
    changed.count = (uint8_t)change.count;
    changed.is_second = is_second;
    if (change.total) {
        int currency = order_summary_add_currency(&l->known, order->currency);

        /* An amount without its currency would be taken for one in another. */
        changed.total = currency < 0 ? NAN : order->total;
        changed.currency = (uint8_t)MAX(currency, 0);
    }
    if (change.customer) {
        changed.topic_hash = topic_hash;
        utf8_copy(customer, sizeof(customer), order->customer);
    }
    stay = count_steps(l, &changed, events, 1);
    if (l->is_tight && is_open(l, &stay) && change.count > 1 &&
        is_same(&events[change.count - 1], &e))
        events[0] = shorten(&changed, events);
    life_put(&l->orders, o, &changed, events, id, customer);
}

/* ---- the table ---- */

struct order_table *order_table_new(const char *final_statuses, const char *overdue_after,
                                    int64_t max_orders)
{
    struct order_table *l = mem_alloc(sizeof(*l));

    order_summary_init(&l->known, final_statuses, overdue_after);
    l->max = (size_t)max_orders;
    l->room = (l->max + 1024) * BYTES_EACH;
    return l;
}

void order_table_use_services(struct order_table *l, const struct services *services)
{
    l->services = services;
}

void order_table_free(struct order_table *l)
{
    if (!l)
        return;
    life_store_release(&l->orders);
    flow_release(&l->flow);
    free(l);
}

bool order_table_is_too_long(const struct status_summary *s, int64_t waits_ms)
{
    return s->limit_ms > 0 && waits_ms > s->limit_ms;
}

static bool is_overdue(const struct order_table *l, const struct life_stay *stay)
{
    return is_open(l, stay) &&
           order_table_is_too_long(&l->report.statuses[stay->status], l->taken_ms - stay->since_ms);
}

void order_table_set_lacks(struct order_table *l, const char *lacks)
{
    utf8_copy(l->known.lacks, sizeof(l->known.lacks), lacks);
}

const struct order_summary *order_table_take(struct order_table *l, int64_t now_ms,
                                             int64_t midnight_ms)
{
    struct order_summary *r = &l->report;
    bool has_late = false; /* only then are the orders read again, when the limits are known */

    if (now_ms >= l->taken_ms && now_ms - l->taken_ms < (int64_t)l->orders.count / 500)
        return r; /* so that many orders take only a few percent of the time */
    l->taken_ms = now_ms;
    *r = l->known;
    r->forgotten = r->orders;
    r->midnight_ms = midnight_ms;
    for (const struct life *o = NULL; (o = life_next(&l->orders, o));) {
        struct life_stay stay = stay_of(o);

        add_order(r, o, &stay, midnight_ms);
        if (is_open(l, &stay))
            histogram_add(&r->statuses[stay.status].waits, now_ms - stay.since_ms);
    }
    order_summary_finish(r);
    for (const struct status_summary *s = r->statuses; s < r->statuses + ORDER_TABLE_STATUSES; s++)
        has_late |=
            s->orders && !s->is_final && order_table_is_too_long(s, now_ms - s->oldest_since_ms);
    for (const struct life *o = NULL; has_late && (o = life_next(&l->orders, o));) {
        struct life_stay stay = stay_of(o);
        bool is_late = is_overdue(l, &stay);

        r->statuses[stay.status].overdue += is_late;
        r->overdue += is_late;
    }
    return r;
}

const struct status_summary *order_table_status(const struct order_table *l,
                                                const struct life_stay *stay)
{
    const struct status_summary *s = &l->report.statuses[stay->status];

    return *s->name ? s : &l->known.statuses[stay->status]; /* it is new */
}

const struct order_summary *order_table_last(const struct order_table *l)
{
    return &l->report;
}

const struct flow *order_table_flow(const struct order_table *l)
{
    return &l->flow;
}

static int compare_orders(const void *a, const void *b)
{
    const struct listed_order *x = a;
    const struct listed_order *y = b;

    return x->since_ms != y->since_ms ? (x->since_ms > y->since_ms ? 1 : -1) : strcmp(x->id, y->id);
}

static struct listed_order order_for(const struct order_table *l, const struct life *o,
                                     const struct life_stay *stay)
{
    return (struct listed_order){.status = order_table_status(l, stay),
                                 .since_ms = stay->since_ms,
                                 .is_refused = stay->is_refused ||
                                               services_have_refused(l->services, life_id(o)),
                                 .is_overdue = is_overdue(l, stay),
                                 .total = o->total,
                                 .currency = l->known.currencies[o->currency],
                                 .id = life_id(o),
                                 .customer = life_customer(o)};
}

void order_table_each(const struct order_table *l,
                      void (*visit)(void *self, const struct listed_order *order, int status),
                      void *self)
{
    for (const struct life *o = NULL; (o = life_next(&l->orders, o));) {
        struct life_stay stay = stay_of(o);
        struct listed_order order = order_for(l, o, &stay);

        if (stay.is_there)
            visit(self, &order, stay.status);
    }
}

bool order_table_find(const struct order_table *l, const char *id, struct listed_order *order)
{
    const struct life *o = life_find(&l->orders, id, NULL);
    struct life_stay stay;

    if (!o || !(stay = stay_of(o)).is_there)
        return false;
    *order = order_for(l, o, &stay);
    return true;
}

const char *order_table_id_of(const struct order_table *l, uint64_t hash)
{
    const struct life *o = life_find_hash(&l->orders, hash, RECORD_ORDER_BITS);

    return o ? life_id(o) : NULL;
}

size_t order_table_list(const struct order_table *l, int status, size_t max,
                        struct listed_order **orders)
{
    int64_t until_ms = INT64_MAX; /* so old are the first `max` at least */
    size_t count = 0;

    max = MIN(max, l->orders.count);
    *orders = mem_alloc_array(2 * max + 1, sizeof(**orders));
    for (const struct life *o = NULL; max > 0 && (o = life_next(&l->orders, o));) {
        struct life_stay stay = stay_of(o);

        if (!is_open(l, &stay) || stay.since_ms > until_ms ||
            (status < 0 ? !is_overdue(l, &stay) : stay.status != status))
            continue;
        (*orders)[count++] = order_for(l, o, &stay);
        if (count < 2 * max)
            continue;
        qsort(*orders, count, sizeof(**orders), compare_orders);
        count = max;
        until_ms = (*orders)[max - 1].since_ms;
    }
    qsort(*orders, count, sizeof(**orders), compare_orders);
    return MIN(count, max);
}
