/* A score proves trouble when it passes a bar. A shop with more orders has a higher bar.
 * The scores come from the tallies of the store. The orders themselves are read only after a score
 * has passed the bar. */

#include "history/incidents/group_scores.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"

#define CHANCE_YEARS  30 /* chance passes the bar about once in so many */
#define BAR_MIN       8  /* no shop has a lower one */
#define HOLIDAY_SHARE (2.0 / 3)
#define READ_AHEAD    16

void group_scores_begin(struct group_scores *w, struct slots_by_group *groups)
{
    w->track_count = groups->count;
    w->tracks = mem_alloc_array(groups->count, sizeof(*w->tracks));
    for (size_t i = 0; i < groups->count; i++) {
        w->tracks[i].group = &groups->items[i];
        usual_share_init(&w->tracks[i].past, &w->basis, &groups->items[i]);
    }
}

void group_scores_end(struct group_scores *w)
{
    EACH_TRACK (t, w)
        usual_share_release(&t->past);
    free(w->tracks);
    free(w->basis.over.items);
}

void group_scores_reset(struct group_scores *w, int slot)
{
    EACH_TRACK (t, w) {
        score_forget_before(&t->score, slot);
        usual_share_refresh(&t->past);
    }
}

struct share track_share(const struct track *t, int from, int to)
{
    struct share sum = {0};

    for (size_t at = t->next; at-- > 0 && t->group->slots[at].slot >= from;) {
        const struct group_slot *s = &t->group->slots[at];

        if (s->slot < to) {
            sum.bad += s->bad;
            sum.orders += s->orders;
        }
    }
    return sum;
}

static struct group_slot slot_of(const struct group_scores *w, const struct track *t, int slot)
{
    struct share own = track_share(t->outside_of ? t->outside_of : t, slot, slot + 1);

    if (t->outside_of) {
        struct share shop = track_share(w->tracks, slot, slot + 1);

        own.bad = MAX(shop.bad - own.bad, 0);
        own.orders = MAX(shop.orders - own.orders, own.bad);
    }
    return (struct group_slot){slot, (int32_t)own.bad, (int32_t)own.orders};
}

/* ---- one slot ---- */

static void move_to(struct group_scores *w, int slot)
{
    w->slot = slot;
    EACH_TRACK (t, w) {
        struct group_slot *next = t->group->slots + t->next;

        t->now = t->next < t->group->count && next->slot == slot ? next : NULL;
        t->next += t->now != NULL;
        /* The processor does not read ahead in so many arrays by itself. */
        __builtin_prefetch(t->group->slots + MIN(t->next + READ_AHEAD, t->group->count));
    }
}

/* Bank transfers always stall, and must not count for the shop. Two fields may mark the same
 * transfers, so only the field that marks the most stalled orders is used. */
static void leave_out_slow_groups(struct group_scores *w)
{
    struct share by_field[FIELD_LIST_MAX] = {0};
    struct share most = {0};

    if (w->tracks->now->bad == 0)
        return;
    for (struct track *t = w->tracks + 1; t < w->tracks + w->track_count; t++) {
        struct share *sum = &by_field[order_group_field(t->group->key)];

        if (!t->now || t->now->bad == 0 || !usual_of(w, t)->is_slow)
            continue;
        sum->bad += t->now->bad;
        sum->orders += t->now->orders;
        if (sum->bad > most.bad)
            most = *sum;
    }
    usual_share_take_out(&w->tracks->past, w->tracks->now, most);
}

static void add_to_score(const struct group_scores *w, struct track *t, struct group_slot now)
{
    const struct usual *usual = usual_of(w, t);

    if (!usual->is_judged)
        return;
    score_add(&t->score, now, usual);
    if (traffic_is_holiday(w->traffic, w->slot))
        score_demand(&t->score, HOLIDAY_SHARE);
}

static bool is_judged(const struct group_scores *w)
{
    const struct traffic *t = w->traffic;
    int stall_slots = (int)(w->basis.stall_ms / SLOT_MS);

    if (!w->basis.stall_ms)
        return series_between(&t->uncovered, w->slot, w->slot + 1) == 0;
    if (w->slot < w->tracks->group->slots[0].slot + STALL_HISTORY)
        return false;
    return series_between(&t->left_out, w->slot, MIN(w->slot + stall_slots + 1, t->slots)) == 0;
}

bool group_scores_take_slot(struct group_scores *w, int slot)
{
    move_to(w, slot);
    if (w->basis.stall_ms && series_between(&w->traffic->left_out, slot, slot + 1) == 0)
        leave_out_slow_groups(w);
    if (!is_judged(w))
        return false;
    EACH_TRACK (t, w)
        if (t->now && (t->now->bad > 0 || score_highest(&t->score) > 0))
            add_to_score(w, t, *t->now);
    return true;
}

void group_scores_add_outside(const struct group_scores *w, struct track *outside)
{
    add_to_score(w, outside, slot_of(w, outside, w->slot));
}

/* ---- what proves trouble ---- */

struct bad_orders group_scores_bad_orders(const struct group_scores *w, const struct track *t,
                                          int from, int to)
{
    struct bad_orders which = {
        .stall_ms = w->basis.stall_ms,
        .step = w->step,
        .from_ms = traffic_ms(w->traffic, from),
        .to_ms = traffic_ms(w->traffic, to),
        .group = t->group->key,
        .are_outside = t->outside_of != NULL,
        .at_most = track_share(t->outside_of ? w->tracks : t, from, to).bad,
    };
    struct group_keys *slow = &which.left_out;

    slow->items = arena_alloc(w->arena, w->track_count * sizeof(*slow->items));
    for (size_t i = 1; which.stall_ms && i < w->track_count; i++)
        if (usual_of(w, &w->tracks[i])->is_slow)
            slow->items[slow->count++] = w->tracks[i].group->key;
    return which;
}

static struct latest_slots latest_of(const struct group_scores *w, const struct track *t)
{
    double rest = (double)(traffic_ms(w->traffic, w->slot + 1) - w->traffic->until_ms) / SLOT_MS;

    return (struct latest_slots){slot_of(w, t, w->slot - 1), slot_of(w, t, w->slot), fmax(rest, 0)};
}

static double bar_of(const struct group_scores *w)
{
    usual_of(w, w->tracks); /* the bar needs the shop's past up to now */
    return log(CHANCE_YEARS * usual_share_orders_a_year(&w->tracks->past));
}

/* The tallies cannot show that one person with a bad card has made the orders, or that the stalled
 * orders of a country are bank transfers. Also, a good order may get a field later than a failed
 * order does. So some open orders without the field are good orders of the group. */
static void ask_orders(const struct group_scores *w, struct track *t, const struct track *without,
                       struct confirmation *c)
{
    struct bad_orders which = group_scores_bad_orders(w, t, c->run.from, w->slot + 1);
    const struct inspection *found = &c->inspection;
    double part_of_shop =
        (double)t->past.weeks.orders / (double)MAX(w->tracks->past.weeks.orders, 1);
    double good = (double)(c->run.share.orders - c->run.share.bad);
    double bad;

    if (without) /* there is room, since the whole shop is never left out */
        which.left_out.items[which.left_out.count++] = without->group->key;
    w->source->inspect(w->source->self, &which, &c->inspection);
    bad = (double)(found->bad - found->of_one_customer + 1);
    good += (double)found->undecided * fmin(part_of_shop, 1);
    c->is_given =
        found->customers >= SURGE_MIN && bad >= (bad + good) * (usual_of(w, t)->share + SURGE_LEAD);
    if (without && c->is_given) { /* the score may have come from the orders that are left out */
        struct share own = {found->bad, found->bad + llround(good)};
        struct latest_slots latest = latest_of(w, t);

        c->is_given = score_would_pass(own, usual_of(w, t), bar_of(w), &latest);
    }
}

/* ask_orders reads all orders of the run, so a run is checked again only when it has grown. */
static bool is_confirmed(const struct group_scores *w, struct track *t, const struct run *run,
                         const struct track *without)
{
    struct confirmation *c = without ? &t->without_part : &t->of_all;
    bool is_same_run = c->run.share.bad > 0 && c->run.from == run->from;

    if (is_same_run && (c->is_given || 4 * run->share.bad < 5 * c->run.share.bad))
        return c->is_given;
    c->run = *run;
    ask_orders(w, t, without, c);
    return c->is_given;
}

bool group_scores_confirm_without(const struct group_scores *w, struct track *t,
                                  const struct run *run, const struct track *part)
{
    return is_confirmed(w, t, run, part);
}

const struct run *group_scores_proof(const struct group_scores *w, struct track *t, double least)
{
    struct latest_slots latest;
    const struct run *run;

    if (score_highest(&t->score) <= MAX(least, BAR_MIN))
        return NULL;
    latest = latest_of(w, t);
    if (latest.now.bad == 0 || !usual_of(w, t)->is_judged)
        return NULL;
    run = score_proof(&t->score, usual_of(w, t), bar_of(w), &latest);
    return run && run->score > least && is_confirmed(w, t, run, NULL) ? run : NULL;
}
