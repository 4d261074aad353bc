/* Which incidents are worth waking somebody? A severe one stops most of the shop, and a day off
 * cannot explain it:
 *
 *   a silence    unless it is that of a later step which rests on a day of the week
 *   failures     if they hit two thirds of the shop's orders that usually go well (struct reach)
 *   a stall      likewise, unless the next step rests on a day on which orders still come
 *
 * A warehouse that rests on Sundays also rests on a holiday that nobody has put into the
 * settings. */

#include "history/incidents/incident.h"

#define WEEKDAYS 7

/* Returns a bit for each weekday with less than a third of an average day's orders. Only the time
 * before the incident counts, or a long outage would look like a day of rest. */
static unsigned days_of_rest(const struct traffic *t, const struct series *s,
                             const struct incident *i)
{
    int64_t orders[WEEKDAYS] = {0}, slots[WEEKDAYS] = {0};
    int64_t all_orders = 0, all_slots = 0;
    unsigned days = 0;

    for (int slot = s->from, end = traffic_slot(t, i->began_ms); slot < end; slot++) {
        int64_t day = (t->first_slot + slot + t->offsets[slot]) / DAY_SLOTS % WEEKDAYS;

        if (!traffic_knows(t, s, slot, slot + 1))
            continue;
        orders[day] += series_between(s, slot, slot + 1);
        slots[day]++;
        all_orders += series_between(s, slot, slot + 1);
        all_slots++;
    }
    for (int day = 0; day < WEEKDAYS; day++)
        if (slots[day] >= DAY_SLOTS - HOUR_SLOTS &&
            3 * orders[day] * all_slots < all_orders * slots[day])
            days |= 1U << day;
    return days;
}

static unsigned days_of_rest_in(const struct traffic *t, int row, const struct incident *i)
{
    ARRAY_EACH (step, &t->steps)
        if (step->row == row)
            return days_of_rest(t, &step->orders, i);
    return 0;
}

static bool waits_for_resting_step(const struct traffic *t, const struct incident *stall)
{
    unsigned without_orders = days_of_rest_in(t, stall->row, stall);
    const struct order_step *ways = t->summary->steps[stall->row];
    const struct traffic_status *next = NULL;

    ARRAY_EACH (step, &t->steps)
        if (!next || ways[step->row].count > ways[next->row].count)
            next = step;
    return next && (days_of_rest(t, &next->orders, stall) & ~without_orders) != 0;
}

bool severity_is_high(const struct traffic *t, const struct incident *i)
{
    if (i->kind == INCIDENT_SILENCE)
        return i->row == INCIDENT_NEW_ORDERS || days_of_rest_in(t, i->row, i) == 0;
    if (!i->hits_most_orders)
        return false;
    return i->kind == INCIDENT_FAILURES || !waits_for_resting_step(t, i);
}
