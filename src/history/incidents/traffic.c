#include "history/incidents/traffic.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "settings/date_list.h"

struct series traffic_new_series(struct traffic *t)
{
    size_t size = ((size_t)t->slots + 1) * sizeof(int64_t);

    return (struct series){memset(arena_alloc(&t->arena, size), 0, size), 0, t->slots};
}

static void take_calendar(struct traffic *t, const struct calendar *calendar)
{
    int64_t day = -1;
    bool is_holiday = false;
    int offset = 0;

    for (int slot = 0; slot <= t->slots; slot++) {
        int64_t local_day;

        if (calendar->offset_at && slot % HOUR_SLOTS == 0)
            offset = calendar->offset_at(traffic_ms(t, slot)) / (int)(SLOT_MS / 1000);
        t->offsets[slot] = (int16_t)offset;
        local_day = (t->first_slot + slot + offset) / DAY_SLOTS;
        if (local_day != day)
            is_holiday = date_list_has(calendar->holidays, local_day);
        day = local_day;
        if (is_holiday && slot < t->slots)
            t->left_out.sums[slot + 1] = 1;
    }
}

void traffic_init(struct traffic *t, const struct order_summary *summary, int64_t from_ms,
                  int64_t until_ms, const struct calendar *calendar)
{
    *t =
        (struct traffic){.summary = summary, .first_slot = from_ms / SLOT_MS, .until_ms = until_ms};
    t->slots = (int)MAX(until_ms / SLOT_MS + 1 - t->first_slot, 0);
    t->new_orders = traffic_new_series(t);
    t->uncovered = traffic_new_series(t);
    t->left_out = traffic_new_series(t);
    t->offsets = arena_alloc(&t->arena, ((size_t)t->slots + 1) * sizeof(*t->offsets));
    take_calendar(t, calendar);
}

void traffic_release(struct traffic *t)
{
    free(t->steps.items);
    free(t->failures.items);
    arena_release(&t->arena);
}

int traffic_slot(const struct traffic *t, int64_t ms)
{
    return (int)MAX(MIN(ms / SLOT_MS - t->first_slot, t->slots), 0);
}

void traffic_add(const struct traffic *t, struct series *s, int64_t slot, int64_t count)
{
    if (slot >= t->first_slot && slot < t->first_slot + t->slots)
        s->sums[slot - t->first_slot + 1] += count;
}

void traffic_leave_out(struct traffic *t, int64_t from_ms, int64_t to_ms)
{
    if (to_ms < traffic_ms(t, 0))
        return;
    for (int slot = traffic_slot(t, from_ms); slot <= traffic_slot(t, to_ms) && slot < t->slots;
         slot++) {
        t->uncovered.sums[slot + 1] = 1;
        t->left_out.sums[slot + 1] = 1;
    }
}

/* Only before traffic_finish. */
static bool has_new_orders(const struct traffic *t, int slot)
{
    return t->new_orders.sums[slot + 1] > 0;
}

void traffic_leave_out_pause(struct traffic *t, int64_t until_ms)
{
    int until = traffic_slot(t, until_ms);
    int before = until - HOUR_SLOTS; /* an order may be a little older than its record */

    while (before >= 0 && !has_new_orders(t, before))
        before--;
    if (before >= 0 && until - before > DAY_SLOTS)
        traffic_leave_out(t, traffic_ms(t, before + 1), traffic_ms(t, until - 1));
}

static void sum_up(const struct traffic *t, struct series *s)
{
    for (int slot = 0; slot < t->slots; slot++)
        s->sums[slot + 1] += s->sums[slot];
}

static void begin_at_first(struct series *s)
{
    while (s->from < s->to && series_between(s, s->from, s->from + 1) == 0)
        s->from++;
}

void series_end_at_last(struct series *s)
{
    while (s->from < s->to && series_between(s, s->to - 1, s->to) == 0)
        s->to--;
}

void traffic_finish(struct traffic *t)
{
    sum_up(t, &t->uncovered);
    sum_up(t, &t->left_out);
    sum_up(t, &t->new_orders);
    begin_at_first(&t->new_orders);
    ARRAY_EACH (step, &t->steps) {
        sum_up(t, &step->orders);
        begin_at_first(&step->orders);
    }
    ARRAY_EACH (failure, &t->failures) {
        sum_up(t, &failure->orders);
        sum_up(t, &failure->delays);
    }
}

int traffic_days_before(const struct traffic *t, int slot, int days)
{
    int then = slot - days * DAY_SLOTS;

    if (then < 0 || then > t->slots)
        return then;
    return then + t->offsets[slot] - t->offsets[then];
}

bool stretches_span_days(const struct stretches *all, int from, int to)
{
    ARRAY_EACH (s, all)
        if (s->to - s->from > DAY_SLOTS && from < s->to && to > s->from)
            return true;
    return false;
}

double traffic_median(double *values, int count)
{
    for (int i = 1; i < count; i++) {
        double value = values[i];
        int at = i;

        for (; at > 0 && values[at - 1] > value; at--)
            values[at] = values[at - 1];
        values[at] = value;
    }
    return count > 0 ? values[(count - 1) / 2] : 0;
}
