/* The score is Page's CUSUM. It compares a suspected share of bad orders with the usual one: a bad
 * order adds ln(suspected / usual), and a good one takes away ln((1 - usual) / (1 - suspected)). It
 * never falls below 0. So it counts orders and not hours, and a small shop needs no more bad orders
 * than a large one. With 4 % as usual:
 *
 *   suspected   a bad order   a good order
 *   19 %        +1.6          -0.2           finds a mild fault after dozens of bad orders
 *   86 %        +3.1          -1.9           finds an outage after five or six
 *
 * The end has the same score with the roles exchanged. */

#include "history/incidents/score.h"

#include <math.h>
#include <sys/param.h>

#define TROUBLED_MAX   0.9
#define END_LEAD       0.05
#define RECOVERED_ODDS 10000
#define MISSED_MAX     20
#define REACH_BAR      7 /* 15 bad orders in a row */
#define REST_MARGIN    1.5

static double evidence(struct weights w, struct group_slot slot)
{
    return slot.bad * w.bad + (slot.orders - slot.bad) * w.good;
}

/* ---- the beginning ---- */

void score_add(struct score *s, struct group_slot slot, const struct usual *usual)
{
    for (int i = 0; i < 2; i++) {
        struct run *run = &s->runs[i];

        if (run->score <= 0 && slot.bad == 0)
            continue;
        if (run->score <= 0)
            *run = (struct run){.from = slot.slot};
        run->score += evidence(usual->weights[i], slot);
        run->share.bad += slot.bad;
        run->share.orders += slot.orders;
    }
}

void score_demand(struct score *s, double share)
{
    for (struct run *run = s->runs; run < s->runs + 2; run++)
        if ((double)run->share.bad < share * (double)run->share.orders)
            run->score = 0;
}

void score_forget_before(struct score *s, int slot)
{
    for (struct run *run = s->runs; run < s->runs + 2; run++)
        if (run->from < slot)
            *run = (struct run){0};
}

/* A run of one slot is taken together with the slot before, so that seconds make no surge. */
static struct share over_ten_minutes(const struct run *run, const struct latest_slots *latest)
{
    struct share share = run->share;

    if (run->from == latest->now.slot) {
        share.bad += latest->before.bad;
        share.orders += latest->before.orders;
    }
    return share;
}

/* The rest of the slot is taken for good orders, a few more than its pace suggests. Otherwise it
 * could take back a surge that was already announced. */
static double orders_to_come(const struct latest_slots *latest)
{
    return REST_MARGIN * latest->rest *
           MAX(latest->before.orders, latest->now.orders - latest->now.bad);
}

const struct run *score_proof(const struct score *s, const struct usual *usual, double bar,
                              const struct latest_slots *latest)
{
    double good = orders_to_come(latest);
    const struct run *best = NULL;

    for (int i = 0; i < 2; i++) {
        const struct run *run = &s->runs[i];
        struct share lately = over_ten_minutes(run, latest);

        if (run->share.bad < SURGE_MIN || run->score + good * usual->weights[i].good < bar)
            continue;
        if ((double)lately.bad < ((double)lately.orders + good) * (usual->cautious + SURGE_LEAD))
            continue;
        if (!best || run->score > best->score)
            best = run;
    }
    return best;
}

bool score_would_pass(struct share share, const struct usual *usual, double bar,
                      const struct latest_slots *latest)
{
    double good = (double)(share.orders - share.bad) + orders_to_come(latest);

    for (const struct weights *w = usual->weights; w < usual->weights + 2; w++)
        if ((double)share.bad * w->bad + good * w->good >= bar)
            return true;
    return false;
}

/* ---- the end ---- */

struct recovery recovery_begin(struct share trouble, int slot)
{
    return (struct recovery){.since = trouble, .troubled_to = slot + 1};
}

void recovery_add(struct recovery *r, struct group_slot slot, double usual)
{
    double so_far = fmin((double)r->since.bad / (double)MAX(r->since.orders, 1), TROUBLED_MAX);
    double troubled = fmax(so_far, usual + SURGE_LEAD * (1 - usual));
    bool goes_on = slot.slot == r->troubled_to && slot.bad >= slot.orders * (usual + SURGE_LEAD);

    r->score = fmax(r->score - evidence(weights_of(usual, troubled), slot), 0);
    r->calm.bad += slot.bad;
    r->calm.orders += slot.orders;
    r->usual = usual;
    if (r->score <= 0 || goes_on) {
        r->troubled_to = slot.slot + 1;
        r->calm = (struct share){0};
    }
    r->since.bad += slot.bad;
    r->since.orders += slot.orders;
    r->missed = 0;
}

/* The score alone would take a mild fault after a severe one for its end. */
bool recovery_is_proved(const struct recovery *r)
{
    return r->score > log(RECOVERED_ODDS) &&
           (double)r->calm.bad < (double)r->calm.orders * (r->usual + END_LEAD);
}

bool recovery_is_hopeless(const struct recovery *r)
{
    return r->missed > MISSED_MAX;
}

/* ---- the reach ---- */

/* Between a half and 81 %, the evidence is even at two thirds. Once the reach is wide, it is even
 * at a half. */
void reach_add(struct reach *r, struct share orders, double usual)
{
    double good = fmax(1 - usual, 0.01);
    struct weights w = r->is_wide ? weights_of(1 - 0.7 * good, 1 - 0.3 * good)
                                  : weights_of(1 - 0.5 * good, 1 - 0.19 * good);

    r->score += (double)orders.bad * w.bad + (double)(orders.orders - orders.bad) * w.good;
    if (r->score >= REACH_BAR) {
        reach_trust(r);
    } else if (r->score <= 0) {
        r->score = 0;
        r->is_wide = false;
    }
}

void reach_trust(struct reach *r)
{
    if (r->score > 0)
        *r = (struct reach){REACH_BAR, .is_wide = true, .was_wide = true};
}
