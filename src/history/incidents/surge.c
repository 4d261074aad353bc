/* Finds the surges of one status: failures, or stalls. It goes through the slots once, and keeps a
 * score for each group of orders. A status has one surge at a time:
 *
 *   It begins    when a score passes the bar, and the orders themselves confirm that.
 *   It belongs   to the group that has had the highest score. But a group is named only while the
 *                orders outside it do better.
 *   It widens    to the whole shop, once, when those orders pass the bar by themselves.
 *   It ends      when its own group has recovered, so not merely because a provider has few orders
 *                in the afternoon. A surge that has reached the whole shop waits for both.
 *
 * After a week, or when its group gets no orders any more, it is no longer reported.
 *
 * The result follows from the orders alone, and later orders do not take a surge back. */

#include "history/incidents/incident.h"

#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "history/incidents/score.h"
#include "history/summary/common_values.h"

#define CHANCE_YEARS  30 /* chance passes the bar about once in so many */
#define BAR_MIN       8  /* no shop has a lower one */
#define CALM_ORDERS   30
#define HOLIDAY_SHARE (2.0 / 3)
#define STALL_HISTORY (15 * DAY_SLOTS) /* so that each weekday was seen twice */

/* A group, or the orders outside one. */
struct track {
    struct group_slots *group;
    size_t next; /* of its slots */
    struct usual_share past;
    struct group_slot *now; /* NULL: it has no order in the present slot */
    struct score score;
    bool is_outside;

    /* The last run about which the orders were asked, and their answer. */
    struct run asked;
    bool is_confirmed;
    struct inspection inspection;
};

struct surge {
    int began, noticed;
    double highest;     /* score of any group so far */
    struct track *part; /* the last group that was named; or NULL */
    bool is_of_shop;
    bool has_widened;
    struct recovery of_part, of_shop;
    struct track outside; /* of `part` */
    double usual_of_part, usual_of_shop;
    int64_t delay_ms; /* of the failures after their orders' beginning */
};

struct watch {
    const struct traffic *traffic;
    const struct order_source *source;
    const struct traffic_status *status;
    struct usual_basis basis;
    struct stretch known;
    struct arena *arena;  /* of the incidents */
    struct track *tracks; /* the whole shop comes first */
    size_t track_count;
    int slot;    /* the present one */
    int resumed; /* after the last surge */
    bool has_surge;
    struct surge surge;
};

#define EACH_TRACK(t, w) \
    for (struct track *t = (w)->tracks; t < (w)->tracks + (w)->track_count; t++) // NOLINT

static const struct usual *usual_of(const struct watch *w, struct track *t)
{
    return usual_share_at(t->is_outside ? &w->tracks->past : &t->past, w->slot);
}

/* The orders of a group in [from, to). */
static struct share share_in(const struct track *t, int from, int to)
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

static struct group_slot slot_of(const struct watch *w, const struct track *t, int slot)
{
    struct share own = share_in(t->is_outside ? w->surge.part : t, slot, slot + 1);

    if (t->is_outside) {
        struct share shop = share_in(w->tracks, slot, slot + 1);

        own.bad = MAX(shop.bad - own.bad, 0);
        own.orders = MAX(shop.orders - own.orders, own.bad);
    }
    return (struct group_slot){slot, (int32_t)own.bad, (int32_t)own.orders};
}

/* ---- one slot ---- */

static void move_to(struct watch *w, int slot)
{
    w->slot = slot;
    EACH_TRACK (t, w) {
        struct group_slot *next = t->group->slots + t->next;

        t->now = t->next < t->group->count && next->slot == slot ? next : NULL;
        t->next += t->now != NULL;
    }
}

/* Bank transfers always stall, and must not count for the shop. Two fields may both mark them, so
 * only the field that marks the most is used. */
static void leave_out_slow_groups(struct watch *w)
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

static void add_to_score(const struct watch *w, struct track *t, struct group_slot now)
{
    const struct usual *usual = usual_of(w, t);

    if (!usual->is_judged)
        return;
    score_add(&t->score, now, usual);
    if (traffic_is_holiday(w->traffic, w->slot))
        score_demand(&t->score, HOLIDAY_SHARE);
}

/* ---- what proves trouble ---- */

static struct bad_orders bad_orders_of(const struct watch *w, const struct track *t, int from,
                                       int to)
{
    struct bad_orders which = {
        .are_stalled = w->basis.is_about_stalls,
        .step = w->traffic->summary->statuses[w->status->row].number,
        .from_ms = traffic_ms(w->traffic, from),
        .to_ms = traffic_ms(w->traffic, to),
        .group = t->group->key,
        .are_outside = t->is_outside,
        .at_most = share_in(t->is_outside ? w->tracks : t, from, to).bad,
    };
    struct group_keys *slow = &which.slow_groups;

    slow->items = arena_alloc(w->arena, w->track_count * sizeof(*slow->items));
    for (size_t i = 1; which.are_stalled && i < w->track_count; i++)
        if (usual_of(w, &w->tracks[i])->is_slow)
            slow->items[slow->count++] = w->tracks[i].group->key;
    return which;
}

/* The tallies cannot show that one person with a bad card has made the orders, or that the stalled
 * orders of a country are bank transfers. And a field may reach the good orders later than the
 * failed ones, so some of those that lack it are good orders of the group. */
static bool ask_orders(const struct watch *w, struct track *t, const struct run *run)
{
    struct bad_orders which = bad_orders_of(w, t, run->from, w->slot + 1);
    const struct inspection *found = &t->inspection;
    double part_of_shop =
        (double)t->past.weeks.orders / (double)MAX(w->tracks->past.weeks.orders, 1);
    double good = (double)(run->share.orders - run->share.bad);
    double bad;

    w->source->inspect(w->source->self, &which, &t->inspection);
    bad = (double)(found->bad - found->of_one_customer + 1);
    good += (double)found->undecided * fmin(part_of_shop, 1);
    return found->customers >= SURGE_MIN &&
           bad >= (bad + good) * (usual_of(w, t)->share + SURGE_LEAD);
}

/* The question reads all orders of the run, so it is repeated only when that has grown. */
static bool is_confirmed(const struct watch *w, struct track *t, const struct run *run)
{
    bool is_same_run = t->asked.share.bad > 0 && t->asked.from == run->from;

    if (is_same_run && (t->is_confirmed || 4 * run->share.bad < 5 * t->asked.share.bad))
        return t->is_confirmed;
    t->asked = *run;
    t->is_confirmed = ask_orders(w, t, run);
    return t->is_confirmed;
}

/* Returns the run that proves trouble with a score above `least`, or NULL. */
static const struct run *find_proof(const struct watch *w, struct track *t, double least)
{
    const struct traffic *traffic = w->traffic;
    double rest = (double)(traffic_ms(traffic, w->slot + 1) - traffic->until_ms) / SLOT_MS;
    struct latest_slots latest;
    const struct run *run;
    double bar;

    if (score_highest(&t->score) <= fmax(least, BAR_MIN))
        return NULL;
    if (!usual_of(w, t)->is_judged)
        return NULL;
    usual_of(w, w->tracks); /* the bar needs the shop's past up to now */
    bar = log(CHANCE_YEARS * usual_share_orders_a_year(&w->tracks->past));
    latest =
        (struct latest_slots){slot_of(w, t, w->slot - 1), slot_of(w, t, w->slot), fmax(rest, 0)};
    run = score_proof(&t->score, usual_of(w, t), bar, &latest);
    return run && run->score > least && is_confirmed(w, t, run) ? run : NULL;
}

/* ---- the life of a surge ---- */

/* The slot before a run may have the first bad orders after many good ones. */
static int beginning_of(const struct watch *w, struct track *t, const struct run *run)
{
    struct share before = share_in(t, run->from - 1, run->from);
    double least = (usual_of(w, t)->share + SURGE_LEAD) * (double)before.orders;

    if (run->from > w->resumed && before.bad > 0 && (double)before.bad >= least)
        return run->from - 1;
    return run->from;
}

/* Six failed orders in a row may all be from one country by chance. */
static bool do_others_better(const struct watch *w, const struct run *run)
{
    struct share shop = share_in(w->tracks, run->from, w->slot + 1);
    struct share others = {shop.bad - run->share.bad, shop.orders - run->share.orders};

    return others.orders > 0 && 2 * others.bad * run->share.orders < others.orders * run->share.bad;
}

static void give_to_shop(struct watch *w, const struct run *run)
{
    struct run of_shop = {run->from, share_in(w->tracks, run->from, w->slot + 1), 0};

    w->surge.is_of_shop = true;
    w->surge.of_shop = recovery_begin(of_shop.share.orders > 0 ? &of_shop : run, w->slot);
    w->surge.usual_of_shop = usual_of(w, w->tracks)->share;
}

static void give_to_part(struct watch *w, struct track *t, const struct run *run)
{
    struct surge *s = &w->surge;

    s->is_of_shop = false;
    s->of_part = recovery_begin(run, w->slot);
    s->usual_of_part = usual_of(w, t)->share;
    if (s->part != t) {
        s->part = t;
        s->outside = (struct track){.group = t->group, .is_outside = true};
        s->began = beginning_of(w, t, run);
    }
}

static void begin_surge(struct watch *w, struct track *t, const struct run *run)
{
    const struct traffic_status *status = w->status;
    struct surge *s = &w->surge;

    *s = (struct surge){.began = beginning_of(w, t, run), .noticed = w->slot};
    w->has_surge = true;
    w->basis.ongoing_from = s->began;
    if (!w->basis.is_about_stalls)
        s->delay_ms = 1000 * series_between(&status->delays, run->from, w->slot + 1) /
                      MAX(series_between(&status->orders, run->from, w->slot + 1), 1);
}

/* Begins a surge, or gives it to another group. */
static void take_highest_score(struct watch *w)
{
    double highest = w->has_surge ? w->surge.highest : 0;
    const struct run *proof = NULL;
    struct track *leader = NULL;

    EACH_TRACK (t, w) {
        const struct run *run = t->now && t->now->bad > 0 ? find_proof(w, t, highest) : NULL;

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
    if (leader != w->tracks && do_others_better(w, proof))
        give_to_part(w, leader, proof);
    else
        give_to_shop(w, proof);
}

static void widen_if_others_fail(struct watch *w)
{
    struct surge *s = &w->surge;
    struct group_slot others = slot_of(w, &s->outside, w->slot);
    const struct run *proof;

    add_to_score(w, &s->outside, others);
    proof = others.bad > 0 ? find_proof(w, &s->outside, 0) : NULL;
    if (!proof)
        return;
    s->has_widened = true;
    give_to_shop(w, proof);
}

/* A young order may still fail, so it counts only at twice the failures' usual delay. */
static bool is_old_enough(const struct watch *w)
{
    const struct traffic *t = w->traffic;
    int64_t young_ms = 2 * w->surge.delay_ms;

    return w->slot < t->slots - young_ms / SLOT_MS &&
           traffic_ms(t, w->slot) <= t->until_ms - 2 * (young_ms % SLOT_MS);
}

static void follow_recovery(struct watch *w, struct track *t, struct recovery *r)
{
    int64_t usual_of_shop;

    if (t->now && t->now->orders > 0) {
        if (usual_of(w, t)->is_judged)
            recovery_add(r, *t->now, usual_of(w, t)->cautious);
        return;
    }
    usual_of_shop = MAX(usual_share_orders_at(&w->tracks->past, w->slot), 1);
    r->missed += (double)(w->tracks->now->orders * usual_share_orders_at(&t->past, w->slot)) /
                 (double)usual_of_shop;
}

/* A busy shop has a dozen good orders in a row even during a mild fault. It can wait for more. */
static bool has_shop_recovered(const struct watch *w)
{
    const struct recovery *r = &w->surge.of_shop;

    if (r->calm.orders < CALM_ORDERS && w->slot < r->troubled_to + HOUR_SLOTS)
        return false;
    return recovery_is_proved(r);
}

static enum incident_state state_of(const struct watch *w)
{
    const struct surge *s = &w->surge;

    if (s->is_of_shop && !has_shop_recovered(w))
        return INCIDENT_ONGOING;
    if (!s->part || recovery_is_proved(&s->of_part))
        return INCIDENT_OVER;
    if (!recovery_is_hopeless(&s->of_part))
        return INCIDENT_ONGOING;
    return s->is_of_shop ? INCIDENT_OVER : INCIDENT_UNREPORTED;
}

/* ---- the result ---- */

/* On the first night of the history, nothing shows that the nightly renewals are usual. */
static bool has_turned_out_usual(const struct watch *w, const struct track *t)
{
    const struct surge *s = &w->surge;
    struct share first = share_in(t, s->began, s->noticed + 1);
    double later = usual_share_on_other_days(&t->past, s->noticed, -1);

    return later >= 0 && usual_share_on_other_days(&t->past, s->noticed, 1) < 0 &&
           (double)first.bad < (double)first.orders * (later + SURGE_LEAD);
}

/* The first slots say little about what is usual in the whole period. */
static double usual_in_period(const struct track *t, double at_first, int from, int to)
{
    double weeks = (double)t->past.weeks.bad / (double)MAX(t->past.weeks.orders, 1);
    double bad = 0;
    double orders = 0;

    for (size_t at = t->next; at-- > 0 && t->group->slots[at].slot >= from;) {
        const struct group_slot *s = &t->group->slots[at];

        if (s->slot < to) {
            bad += s->orders * fmax(weeks, usual_share_on_other_days(&t->past, s->slot, 1));
            orders += s->orders;
        }
    }
    return orders > 0 ? bad / orders : at_first;
}

static void name_group(const struct watch *w, int ended, struct incident *i)
{
    const struct track *t = w->surge.part;
    struct share share = share_in(t, w->surge.began, ended);

    i->group = (struct incident_group){
        .field = arena_strdup(w->arena, t->inspection.field),
        .value = arena_strdup(w->arena, t->inspection.value),
        .count = share.bad,
        .of = share.orders,
        .usual = usual_in_period(t, w->surge.usual_of_part, w->surge.began, ended),
        .is_impersonal = !common_value_may_be_personal(t->inspection.field, t->inspection.value)};
}

static void report(const struct watch *w, enum incident_state state, int ended,
                   struct incidents *out)
{
    const struct surge *s = &w->surge;
    const struct traffic *traffic = w->traffic;
    struct share all = share_in(w->tracks, s->began, ended);
    struct incident *i = array_add(&out->all);

    *i = (struct incident){
        .kind = w->basis.is_about_stalls ? INCIDENT_STALL : INCIDENT_FAILURES,
        .state = state,
        .began_ms = traffic_ms(traffic, s->began),
        .noticed_ms = traffic_ms(traffic, s->noticed) + s->delay_ms,
        .ended_ms = MIN(traffic_ms(traffic, ended), traffic->until_ms),
        .troubled_to_ms = traffic_ms(traffic, MAX(s->of_part.troubled_to, s->of_shop.troubled_to)),
        .has_widened = s->has_widened,
        .count = all.bad,
        .of = all.orders,
        .usual = usual_in_period(w->tracks, s->usual_of_shop, s->began, ended),
        .lead_ms = s->delay_ms,
        .bad_orders = bad_orders_of(w, s->is_of_shop ? w->tracks : s->part, s->began, ended),
    };
    if (state == INCIDENT_ONGOING)
        i->ended_ms = traffic->until_ms;
    if (i->kind == INCIDENT_STALL)
        i->noticed_ms += STALL_MS + SLOT_MS;
    if (!s->is_of_shop)
        name_group(w, ended, i);
}

static void end_surge(struct watch *w, enum incident_state state, int slot, struct incidents *out)
{
    const struct surge *s = &w->surge;

    if (state != INCIDENT_OVER) {
        report(w, state, slot, out);
    } else if (!has_turned_out_usual(w, s->is_of_shop ? w->tracks : s->part)) {
        int ended = MAX(s->of_part.troubled_to, s->of_shop.troubled_to);

        report(w, state, ended, out);
        *array_add(&w->basis.over) = (struct stretch){s->began, ended};
    }
    w->has_surge = false;
    w->resumed = slot;
    w->basis.ongoing_from = INT_MAX;
    EACH_TRACK (t, w) {
        t->score = (struct score){0};
        usual_share_refresh(&t->past);
    }
}

/* ---- all slots ---- */

static void follow_surge(struct watch *w, struct incidents *out)
{
    struct surge *s = &w->surge;

    if (is_old_enough(w) && s->part)
        follow_recovery(w, s->part, &s->of_part);
    if (is_old_enough(w) && s->is_of_shop)
        follow_recovery(w, w->tracks, &s->of_shop);
    if (s->part && !s->has_widened)
        widen_if_others_fail(w);
    if (state_of(w) != INCIDENT_ONGOING)
        end_surge(w, state_of(w), w->slot + 1, out);
}

static bool is_judged(const struct watch *w)
{
    const struct traffic *t = w->traffic;

    if (!w->basis.is_about_stalls)
        return series_between(&t->uncovered, w->slot, w->slot + 1) == 0;
    if (w->slot < w->tracks->group->slots[0].slot + STALL_HISTORY)
        return false;
    return series_between(&t->left_out, w->slot, MIN(w->slot + STALL_SLOTS + 1, t->slots)) == 0;
}

static void end_if_a_week_old(struct watch *w, int slot, struct incidents *out)
{
    if (w->has_surge && slot > w->surge.noticed + WEEK_SLOTS)
        end_surge(w, INCIDENT_UNREPORTED, w->surge.noticed + WEEK_SLOTS + 1, out);
}

static void take_slot(struct watch *w, int slot, struct incidents *out)
{
    bool has_high_score = false;

    end_if_a_week_old(w, slot, out);
    move_to(w, slot);
    if (w->basis.is_about_stalls && series_between(&w->traffic->left_out, slot, slot + 1) == 0)
        leave_out_slow_groups(w);
    if (!is_judged(w))
        return;
    EACH_TRACK (t, w) {
        if (t->now && (t->now->bad > 0 || score_highest(&t->score) > 0)) {
            add_to_score(w, t, *t->now);
            has_high_score |= score_highest(&t->score) > BAR_MIN;
        }
    }
    if (w->has_surge)
        follow_surge(w, out);
    if (has_high_score && !(w->has_surge && w->surge.has_widened))
        take_highest_score(w);
}

static void walk(struct watch *w, struct slots_by_group *groups, struct incidents *out)
{
    w->track_count = groups->count;
    w->tracks = mem_alloc_array(groups->count, sizeof(*w->tracks));
    for (size_t i = 0; i < groups->count; i++) {
        w->tracks[i].group = &groups->items[i];
        usual_share_init(&w->tracks[i].past, &w->basis, &groups->items[i]);
    }
    for (size_t i = 0; i < groups->items[0].count; i++)
        take_slot(w, groups->items[0].slots[i].slot, out);
    end_if_a_week_old(w, w->traffic->slots - 1, out);
    if (w->has_surge)
        report(w, INCIDENT_ONGOING, w->known.to, out);
    EACH_TRACK (t, w)
        usual_share_release(&t->past);
    free(w->tracks);
}

void surge_find(const struct traffic *t, const struct order_source *source,
                const struct traffic_status *status, struct stretch known, struct incidents *out)
{
    bool are_stalled = t->summary->statuses[status->row].ending != ENDING_FAILED;
    struct watch w = {t,
                      source,
                      status,
                      {t, are_stalled, .ongoing_from = INT_MAX},
                      .known = known,
                      .arena = &out->arena};
    struct slots_by_group groups = {0};

    if (are_stalled && known.to - known.from <= STALL_HISTORY)
        return;
    source->load(source->self, are_stalled, status->row, known, &groups);
    if (groups.count > 0)
        walk(&w, &groups, out);
    ARRAY_EACH (group, &groups)
        free(group->slots);
    free(groups.items);
    free(w.basis.over.items);
}
