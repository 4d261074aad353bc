/* Finds the surges of one status: failures, or stalls. It goes through the slots once, with a score
 * for each group of orders. A status has one surge at a time:
 *
 *   It begins    when a score proves trouble: see group_scores.c.
 *   It belongs   to the group that has had the highest score. But a group is named only while the
 *                orders outside it do better.
 *   It widens    to the whole shop, once, when those orders prove trouble by themselves, or another
 *                group among them does.
 *   It ends      when its own group has recovered, so not merely because a provider has few orders
 *                in the afternoon. A surge that has widened waits for the shop and for its groups.
 *
 * After a week, or when its group gets no orders any more that can be judged, it is no longer
 * reported.
 *
 * The result follows from the orders alone, and later orders do not take a surge back. */

#include "history/incidents/incident.h"

#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#include "history/incidents/group_scores.h"

#define CALM_ORDERS 30

struct surge {
    int began, noticed;
    double highest;       /* score of any group so far */
    struct track *part;   /* the last group that was named; or NULL */
    struct track outside; /* of `part` */
    bool has_widened;
    struct reach reach;
    int64_t delay_ms; /* of the failures after their orders' beginning */
};

struct watch {
    struct group_scores scores;
    const struct traffic_status *status;
    int resumed; /* after the last surge */
    bool has_surge;
    struct surge surge;
};

static struct track *shop_of(const struct watch *w)
{
    return w->scores.tracks;
}

/* The group that the surge belongs to now. */
static struct track *owner_of(const struct watch *w)
{
    return shop_of(w)->is_awaited ? shop_of(w) : w->surge.part;
}

/* ---- whose surge it is ---- */

/* The slot before a run may have the first bad orders after many good ones. */
static int beginning_of(const struct watch *w, struct track *t, const struct run *run)
{
    struct share before = track_share(t, run->from - 1, run->from);
    double least = (usual_of(&w->scores, t)->share + SURGE_LEAD) * (double)before.orders;

    if (run->from > w->resumed && before.bad > 0 && (double)before.bad >= least)
        return run->from - 1;
    return run->from;
}

static void begin_surge(struct watch *w, struct track *t, const struct run *run)
{
    const struct traffic_status *status = w->status;
    struct surge *s = &w->surge;

    *s = (struct surge){.began = beginning_of(w, t, run), .noticed = w->scores.slot};
    w->has_surge = true;
    w->scores.basis.ongoing_from = s->began;
    if (!w->scores.basis.stall_ms)
        s->delay_ms = 1000 * series_between(&status->delays, run->from, s->noticed + 1) /
                      MAX(series_between(&status->orders, run->from, s->noticed + 1), 1);
}

/* The trouble of that group has begun with the run, which may be that of another group. */
static void await(const struct watch *w, struct track *t, const struct run *run)
{
    t->is_awaited = true;
    t->recovery = recovery_begin(track_share(t, run->from, w->scores.slot + 1), w->scores.slot);
}

static void widen(struct watch *w, const struct run *run)
{
    w->surge.has_widened = true;
    await(w, shop_of(w), run);
}

static void give_to_part(struct watch *w, struct track *t, const struct run *run)
{
    struct surge *s = &w->surge;

    shop_of(w)->is_awaited = false;
    if (s->part != t) {
        if (s->part)
            s->part->is_awaited = false;
        s->part = t;
        s->outside = (struct track){.group = t->group, .outside_of = t};
        s->began = MIN(s->began, beginning_of(w, t, run));
    }
    await(w, t, run);
}

/* Six failed orders in a row may all be from one country by chance. */
static bool do_others_better(const struct watch *w, const struct run *run)
{
    struct share shop = track_share(shop_of(w), run->from, w->scores.slot + 1);
    struct share others = {shop.bad - run->share.bad, shop.orders - run->share.orders};

    return others.orders > 0 && 2 * others.bad * run->share.orders < others.orders * run->share.bad;
}

/* Begins a surge, or gives it to another group. */
static void take_highest_score(struct watch *w)
{
    double highest = w->has_surge ? w->surge.highest : 0;
    const struct run *proof = NULL;
    struct track *leader = NULL;

    EACH_TRACK (t, &w->scores) {
        const struct run *run = NULL;

        if (t->now && t->now->bad > 0)
            run = group_scores_proof(&w->scores, t, highest);
        if (run) {
            leader = t;
            proof = run;
            highest = run->score;
        }
    }
    if (!leader)
        return;
    if (!w->has_surge)
        begin_surge(w, leader, proof);
    w->surge.highest = highest;
    if (leader != shop_of(w) && do_others_better(w, proof))
        give_to_part(w, leader, proof);
    else
        await(w, shop_of(w), proof);
}

/* A country has the failures of a provider, too, and so has the provider with which those orders
 * try again. So a second group counts only by its orders outside the part. */
static void widen_if_others_fail(struct watch *w)
{
    struct surge *s = &w->surge;
    const struct run *run;

    group_scores_add_outside(&w->scores, &s->outside);
    run = group_scores_proof(&w->scores, &s->outside, 0);
    if (run) {
        widen(w, run);
        return;
    }
    EACH_TRACK (t, &w->scores) {
        if (t == shop_of(w) || t == s->part)
            continue;
        run = group_scores_proof(&w->scores, t, 0);
        if (run && group_scores_confirm_without(&w->scores, t, run, s->part)) {
            await(w, t, run);
            widen(w, run);
            return;
        }
    }
}

/* ---- its end ---- */

/* A young order may still fail, so it counts only at twice the failures' usual delay. */
static bool is_old_enough(const struct watch *w)
{
    const struct traffic *t = w->scores.traffic;
    int64_t young_ms = 2 * w->surge.delay_ms;

    return w->scores.slot < t->slots - young_ms / SLOT_MS &&
           traffic_ms(t, w->scores.slot) <= t->until_ms - 2 * (young_ms % SLOT_MS);
}

/* Such a stall cannot prove its end, so it is given up when its orders move. A step that pauses
 * every night is judged again in the morning. */
static bool is_no_longer_judged(const struct watch *w, const struct track *t)
{
    return w->scores.basis.stall_ms && w->scores.slot >= t->recovery.troubled_to + DAY_SLOTS;
}

static void follow_recovery(const struct watch *w, struct track *t)
{
    const struct track *shop = shop_of(w);
    double usual_part;

    if (t->now && t->now->orders > 0) {
        const struct usual *usual = usual_of(&w->scores, t);

        if (usual->is_judged)
            recovery_add(&t->recovery, *t->now, usual->cautious);
        else if (is_no_longer_judged(w, t))
            t->recovery.missed += t->now->orders - t->now->bad;
        return;
    }
    usual_part = (double)usual_share_orders_at(&t->past, w->scores.slot) /
                 (double)MAX(usual_share_orders_at(&shop->past, w->scores.slot), 1);
    t->recovery.missed += usual_part * shop->now->orders;
}

/* A busy shop has a dozen good orders in a row even during a mild fault. It can wait for more. */
static bool has_recovered(const struct watch *w, const struct track *t)
{
    const struct recovery *r = &t->recovery;
    bool is_early = r->calm.orders < CALM_ORDERS && w->scores.slot < r->troubled_to + HOUR_SLOTS;

    return recovery_is_proved(r) && !(t == shop_of(w) && is_early);
}

static enum incident_state state_of(const struct watch *w)
{
    EACH_TRACK (t, &w->scores)
        if (t->is_awaited && !has_recovered(w, t) && !recovery_is_hopeless(&t->recovery))
            return INCIDENT_ONGOING;
    return has_recovered(w, owner_of(w)) ? INCIDENT_OVER : INCIDENT_UNREPORTED;
}

static int troubled_to(const struct watch *w)
{
    int slot = 0;

    EACH_TRACK (t, &w->scores)
        if (t->is_awaited)
            slot = MAX(slot, t->recovery.troubled_to);
    return slot;
}

/* ---- its reach ---- */

/* A surge that no group explains gets the benefit of the doubt, or a small shop would be paged
 * hours later. */
static void follow_reach(struct watch *w)
{
    struct surge *s = &w->surge;
    int slot = w->scores.slot;
    bool is_new = slot == s->noticed;
    struct share orders = track_share(shop_of(w), is_new ? s->began : slot, slot + 1);
    const struct usual *usual = usual_of(&w->scores, shop_of(w));

    if (is_new || (usual->is_judged && is_old_enough(w)))
        reach_add(&s->reach, orders, usual->share);
    if (is_new && owner_of(w) == shop_of(w))
        reach_trust(&s->reach);
}

/* A stall counts only the orders of its step, and no slow groups. These may be few of the
 * shop's. */
static bool judges_a_third(const struct watch *w, int ended)
{
    int from = shop_of(w)->group->slots[0].slot;

    return 3 * track_share(shop_of(w), from, ended).orders >=
           series_between(&w->scores.traffic->new_orders, from, ended);
}

/* ---- the result ---- */

/* On the first night of the history, nothing shows that the nightly renewals are usual. */
static bool has_turned_out_usual(const struct watch *w)
{
    const struct surge *s = &w->surge;
    const struct track *t = owner_of(w);
    struct share first = track_share(t, s->began, s->noticed + 1);
    double later = usual_share_on_other_days(&t->past, s->noticed, -1);

    return later >= 0 && usual_share_on_other_days(&t->past, s->noticed, 1) < 0 &&
           (double)first.bad < (double)first.orders * (later + SURGE_LEAD);
}

/* The first slots say little about what is usual in the whole period. */
static double usual_in_period(const struct track *t, int from, int to)
{
    double weeks = usual_share_of_weeks(&t->past);
    double bad = 0;
    double orders = 0;

    for (size_t at = t->next; at-- > 0 && t->group->slots[at].slot >= from;) {
        const struct group_slot *s = &t->group->slots[at];

        if (s->slot < to) {
            bad += s->orders * fmax(weeks, usual_share_on_other_days(&t->past, s->slot, 1));
            orders += s->orders;
        }
    }
    return orders > 0 ? bad / orders : weeks;
}

static struct incident_group group_of(const struct watch *w, int ended)
{
    const struct track *t = w->surge.part;
    const struct inspection *named = &t->of_all.inspection;
    struct share share = track_share(t, w->surge.began, ended);

    return (struct incident_group){.field = arena_strdup(w->scores.arena, named->field),
                                   .value = arena_strdup(w->scores.arena, named->value),
                                   .count = share.bad,
                                   .of = share.orders,
                                   .usual = usual_in_period(t, w->surge.began, ended),
                                   .is_impersonal =
                                       !common_value_may_be_personal(named->field, named->value)};
}

static void report(const struct watch *w, enum incident_state state, int ended,
                   struct incidents *out)
{
    const struct surge *s = &w->surge;
    const struct traffic *traffic = w->scores.traffic;
    struct share all = track_share(shop_of(w), s->began, ended);
    bool is_wide = state == INCIDENT_ONGOING ? s->reach.is_wide : s->reach.was_wide;
    struct incident *i = array_add(&out->all);

    *i = (struct incident){
        .kind = w->scores.basis.stall_ms ? INCIDENT_STALL : INCIDENT_FAILURES,
        .state = state,
        .began_ms = traffic_ms(traffic, s->began),
        .noticed_ms = traffic_ms(traffic, s->noticed) + s->delay_ms,
        .ended_ms = MIN(traffic_ms(traffic, ended), traffic->until_ms),
        .troubled_to_ms = traffic_ms(traffic, troubled_to(w)),
        .has_widened = s->has_widened,
        .hits_most_orders = is_wide && judges_a_third(w, ended),
        .count = all.bad,
        .of = all.orders,
        .usual = usual_in_period(shop_of(w), s->began, ended),
        .lead_ms = s->delay_ms,
        .bad_orders = group_scores_bad_orders(&w->scores, owner_of(w), s->began, ended),
    };
    if (state == INCIDENT_ONGOING)
        i->ended_ms = traffic->until_ms;
    if (i->kind == INCIDENT_STALL)
        i->noticed_ms += w->scores.basis.stall_ms + SLOT_MS;
    if (owner_of(w) != shop_of(w))
        i->group = group_of(w, ended);
}

static void end_surge(struct watch *w, enum incident_state state, int slot, struct incidents *out)
{
    struct usual_basis *basis = &w->scores.basis;

    /* Another group may have begun to fail while the orders were still proving this end. A group
     * that has failed since before the end starts from 0. */
    w->resumed = state == INCIDENT_OVER ? troubled_to(w) : slot;
    if (state != INCIDENT_OVER) {
        report(w, state, slot, out);
    } else if (!has_turned_out_usual(w)) {
        report(w, state, troubled_to(w), out);
        *array_add(&basis->over) = (struct stretch){w->surge.began, troubled_to(w)};
    }
    w->has_surge = false;
    basis->ongoing_from = INT_MAX;
    EACH_TRACK (t, &w->scores)
        t->is_awaited = false;
    group_scores_reset(&w->scores, w->resumed);
}

/* ---- all slots ---- */

static void follow_surge(struct watch *w, struct incidents *out)
{
    EACH_TRACK (t, &w->scores)
        if (t->is_awaited && is_old_enough(w))
            follow_recovery(w, t);
    if (w->surge.part && !w->surge.has_widened)
        widen_if_others_fail(w);
    if (state_of(w) != INCIDENT_ONGOING)
        end_surge(w, state_of(w), w->scores.slot + 1, out);
}

static void end_if_a_week_old(struct watch *w, int slot, struct incidents *out)
{
    if (w->has_surge && slot > w->surge.noticed + WEEK_SLOTS)
        end_surge(w, INCIDENT_UNREPORTED, w->surge.noticed + WEEK_SLOTS + 1, out);
}

static void take_slot(struct watch *w, int slot, struct incidents *out)
{
    end_if_a_week_old(w, slot, out);
    if (!group_scores_take_slot(&w->scores, slot))
        return;
    if (w->has_surge) {
        follow_surge(w, out);
        /* The rest of the slot could take back an end. A new surge would then vanish again. */
        if (!w->has_surge)
            return;
    }
    if (!w->has_surge || !w->surge.has_widened)
        take_highest_score(w);
    if (w->has_surge)
        follow_reach(w);
}

static void walk(struct watch *w, struct slots_by_group *groups, int end, struct incidents *out)
{
    const struct group_slots *shop = &groups->items[0];

    group_scores_begin(&w->scores, groups);
    for (size_t i = 0; i < shop->count; i++)
        take_slot(w, shop->slots[i].slot, out);
    end_if_a_week_old(w, w->scores.traffic->slots - 1, out);
    if (w->has_surge)
        report(w, INCIDENT_ONGOING, end, out);
    group_scores_end(&w->scores);
}

void surge_find(const struct traffic *t, const struct order_source *source,
                const struct traffic_status *status, int64_t stall_ms, struct stretch known,
                struct incidents *out)
{
    const struct status_summary *row = &t->summary->statuses[status->row];
    const struct usual_basis basis = {t, stall_ms, .ongoing_from = INT_MAX};
    struct watch w = {.scores = {t, source, row->number, basis, .arena = &out->arena},
                      .status = status};
    struct slots_by_group groups = {0};

    source->load(source->self, stall_ms, status->row, known, &groups);
    if (groups.count > 0)
        walk(&w, &groups, known.to, out);
    ARRAY_EACH (group, &groups)
        free(group->slots);
    free(groups.items);
}
