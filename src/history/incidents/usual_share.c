/* The usual share is the largest of these, and at least 1 %:
 *
 *   - the share of the four weeks that ended six hours ago;
 *   - the median of the same three hours on the last seven days, for nightly renewals;
 *   - for stalls, the share of the same hours one and two weeks ago, for a step that is slow on
 *     Sundays.
 *
 * Holidays and the times that the journals do not cover count for none of them. Nor does a surge
 * that has recovered, or it would hide the next one. But what comes back every night or every week
 * must become usual in the end. So the median keeps the surges of less than a day, and the third
 * surge in a row on one weekday counts. */

#include "history/incidents/usual_share.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"

#define EARLIER_MIN    50 /* orders, to know the usual share */
#define FRESH_HOURS    6
#define LEARNED_HOURS  (4 * 7 * 24)
#define DAYS           7
#define SHARE_MIN      0.01
#define FAILED_MAX     0.8 /* with more, the group is one of failures, such as a Reason */
#define STALLED_MAX    0.5
#define SEVERE_SHARE   0.85 /* of the orders that are usually good */
#define SUSPECTED_MAX  0.995
#define FEW_ORDERS     5
#define WIDENING_HOURS 12

/* The first hour may have begun before the first slot. */
static int slot_of(const struct traffic *t, int hour)
{
    return hour * HOUR_SLOTS - (int)(t->first_slot % HOUR_SLOTS);
}

static int hour_of(const struct traffic *t, int slot)
{
    return (slot - slot_of(t, 0)) / HOUR_SLOTS;
}

static bool is_left_out(const struct traffic *t, int slot)
{
    return series_between(&t->left_out, slot, slot + 1) > 0;
}

static void add_to(struct share *sum, int64_t bad, int64_t orders)
{
    sum->bad += bad;
    sum->orders += orders;
}

void usual_share_init(struct usual_share *u, const struct usual_basis *basis,
                      const struct group_slots *group)
{
    const struct traffic *t = basis->traffic;
    int hour_count = hour_of(t, t->slots) + 1;
    struct share *hours = mem_alloc_array((size_t)hour_count, sizeof(*hours));
    int begin = slot_of(t, 0);

    for (const struct group_slot *s = group->slots; s < group->slots + group->count; s++)
        if (!is_left_out(t, s->slot))
            add_to(&hours[(s->slot - begin) / HOUR_SLOTS], s->bad, s->orders);
    *u = (struct usual_share){basis, group, .hours = hours, .hour_count = hour_count};
}

void usual_share_release(struct usual_share *u)
{
    free(u->hours);
}

void usual_share_take_out(struct usual_share *u, struct group_slot *slot, struct share part)
{
    int32_t bad = (int32_t)MIN(part.bad, slot->bad);
    int32_t good = (int32_t)MIN(part.orders - part.bad, slot->orders - slot->bad);

    slot->bad -= bad;
    slot->orders -= bad + good;
    add_to(&u->hours[hour_of(u->basis->traffic, slot->slot)], -bad, -bad - good);
}

/* ---- the four weeks ---- */

static void count_hour(struct usual_share *u, int hour, int by)
{
    int from = slot_of(u->basis->traffic, hour);

    if (!stretches_overlap(&u->basis->over, from, from + HOUR_SLOTS))
        add_to(&u->learned, by * u->hours[hour].bad, by * u->hours[hour].orders);
}

/* A young group takes its orders at once, until it has enough. */
static void add_fresh_orders(struct usual_share *u, int now)
{
    const struct group_slots *g = u->group;
    int from = slot_of(u->basis->traffic, u->next);

    for (const struct group_slot *s = g->slots; s < g->slots + g->count && s->slot < now; s++) {
        if (u->weeks.orders >= EARLIER_MIN)
            return;
        if (s->slot < from || is_left_out(u->basis->traffic, s->slot))
            continue;
        if (!stretches_overlap(&u->basis->over, s->slot, s->slot + 1))
            add_to(&u->weeks, s->bad, s->orders);
    }
}

static void learn(struct usual_share *u, int now)
{
    int hour = hour_of(u->basis->traffic, now);

    for (; u->next < hour - FRESH_HOURS; u->next++)
        count_hour(u, u->next, 1);
    /* Hours without orders at the beginning would make the shop look smaller. */
    for (; u->oldest < u->next; u->oldest++) {
        if (u->oldest >= u->next - LEARNED_HOURS && u->hours[u->oldest].orders > 0)
            break;
        count_hour(u, u->oldest, -1);
    }
    u->weeks = u->learned;
    add_fresh_orders(u, now);
}

void usual_share_refresh(struct usual_share *u)
{
    u->learned = (struct share){0};
    for (int hour = u->oldest; hour < u->next; hour++)
        count_hour(u, hour, 1);
    u->usual_to = 0;
}

double usual_share_of_weeks(const struct usual_share *u)
{
    return (double)(u->weeks.bad + 1) / (double)(u->weeks.orders + 2);
}

double usual_share_orders_a_year(const struct usual_share *u)
{
    double days = fmax((u->next - u->oldest) / 24.0, 1);

    return 365 * (double)MAX(u->weeks.orders, EARLIER_MIN) / days;
}

/* ---- the same hours on other days ---- */

static struct share in_hour(const struct usual_share *u, int hour)
{
    return hour >= 0 && hour < u->hour_count ? u->hours[hour] : (struct share){0};
}

static struct share around(const struct usual_share *u, int slot)
{
    int middle = hour_of(u->basis->traffic, slot);
    struct share sum = {0};

    for (int hour = MAX(middle - 1, 0); hour <= MIN(middle + 1, u->hour_count - 1); hour++)
        add_to(&sum, u->hours[hour].bad, u->hours[hour].orders);
    return sum;
}

/* A few orders say little, so two ordinary ones are added. */
static double smoothed(struct share s, double ordinary)
{
    return ((double)s.bad + 2 * ordinary) / (double)(s.orders + 2);
}

/* During a surge, the last seven days are those before it. */
static int days_of_surge(const struct usual_share *u, int slot)
{
    int from = u->basis->ongoing_from;

    return slot > from ? (slot - from + 2 * HOUR_SLOTS) / DAY_SLOTS : 0;
}

double usual_share_on_other_days(const struct usual_share *u, int slot, int way)
{
    int skipped = days_of_surge(u, slot);
    double weeks = usual_share_of_weeks(u);
    double shares[DAYS];
    int known = 0;

    for (int days = skipped + 1; days <= skipped + DAYS; days++) {
        int then = traffic_days_before(u->basis->traffic, slot, way * days);
        struct share s = around(u, then);

        if (s.orders > 0 && !stretches_span_days(&u->basis->over, then, then + 1))
            shares[known++] = smoothed(s, weeks);
    }
    return known > 0 ? traffic_median(shares, known) : -1;
}

int64_t usual_share_orders_at(const struct usual_share *u, int slot)
{
    int skipped = days_of_surge(u, slot);
    int64_t orders = 0;

    for (int days = skipped + 1; days <= skipped + DAYS; days++)
        orders += around(u, traffic_days_before(u->basis->traffic, slot, days)).orders;
    return orders;
}

/* ---- the same hours in other weeks ---- */

/* Early on a Sunday, the same hours may have had no order at all. Then the next few orders show
 * that the day was slow, and late on that day the last few. One bad order is chance. */
static double share_of_nearest(const struct usual_share *u, int slot, int way)
{
    int hour = hour_of(u->basis->traffic, slot);
    struct share s = {0};

    for (int i = 0; i < WIDENING_HOURS && s.orders < FEW_ORDERS; i++, hour += way)
        add_to(&s, in_hour(u, hour).bad, in_hour(u, hour).orders);
    return s.bad > 1 ? smoothed(s, usual_share_of_weeks(u)) : 0;
}

static bool had_surge(const struct usual_share *u, int slot, int weeks)
{
    int then = traffic_days_before(u->basis->traffic, slot, 7 * weeks);

    return stretches_overlap(&u->basis->over, then - WIDENING_HOURS * HOUR_SLOTS,
                             then + WIDENING_HOURS * HOUR_SLOTS);
}

static double share_in_other_weeks(const struct usual_share *u, int slot)
{
    bool had[3] = {had_surge(u, slot, 1), had_surge(u, slot, 2), had_surge(u, slot, 3)};
    bool is_habit = had[0] && had[1] && had[2];
    double highest = 0;

    for (int weeks = 1; weeks <= 2; weeks++) {
        int then = traffic_days_before(u->basis->traffic, slot, 7 * weeks);

        if (had[weeks - 1] && !is_habit)
            continue;
        highest = fmax(highest, smoothed(around(u, then), usual_share_of_weeks(u)));
        highest = fmax(highest, share_of_nearest(u, then, 1));
        highest = fmax(highest, share_of_nearest(u, then, -1));
    }
    return highest;
}

/* ---- all together ---- */

struct weights weights_of(double usual, double suspected)
{
    return (struct weights){log(suspected / usual), log((1 - suspected) / (1 - usual))};
}

static struct usual find_usual(const struct usual_share *u, int slot)
{
    bool is_about_stalls = u->basis->stall_ms > 0;
    double weeks = usual_share_of_weeks(u);
    double chance = sqrt(weeks * (1 - weeks) / (double)(u->weeks.orders + 2));
    struct usual usual = {.is_slow = is_about_stalls && weeks > STALLED_MAX};

    usual.share = fmax(weeks, usual_share_on_other_days(u, slot, 1));
    if (is_about_stalls)
        usual.share = fmax(usual.share, share_in_other_weeks(u, slot));
    usual.cautious = fmax(fmax(usual.share, weeks + chance), SHARE_MIN);
    usual.is_judged = usual.share <= (is_about_stalls ? STALLED_MAX : FAILED_MAX);
    usual.weights[0] = weights_of(usual.cautious, fmin(usual.cautious + SURGE_LEAD, SUSPECTED_MAX));
    usual.weights[1] = weights_of(usual.cautious, 1 - (1 - SEVERE_SHARE) * (1 - usual.cautious));
    return usual;
}

const struct usual *usual_share_at(struct usual_share *u, int slot)
{
    const struct traffic *t = u->basis->traffic;

    if (slot < u->usual_to)
        return &u->usual;
    learn(u, MIN(slot, u->basis->ongoing_from));
    if (u->weeks.orders < EARLIER_MIN) {
        u->usual = (struct usual){0};
        u->usual_to = slot + 1;
    } else {
        u->usual = find_usual(u, slot);
        u->usual_to = slot_of(t, hour_of(t, slot) + 1);
    }
    return &u->usual;
}
