/* A surge begins when far more of the new orders of a window have failed than usually do. It ends
 * when later orders are near the usual share again. Chance must explain neither. An order counts in
 * the slot in which it began, so a nightly job that cancels old orders makes no surge. The
 * surges that have ended are no part of what is usual, or one would hide the next for a week. */

#include "history/incidents/incident.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#define FAILED_MIN  5
#define EARLIER_MIN 50 /* orders, to know the usual share */
#define BEGIN_LEAD  0.15
#define END_LEAD    0.05
#define CHANCE_MAX  1e-6
#define DAYS        7

struct watch {
    const struct traffic *traffic;
    const struct traffic_status *failure;
    int from;
    const struct earlier_windows *earlier;
    struct stretches over; /* the surges so far that have ended, the oldest first */
};

struct sample {
    int64_t failed, orders;
};

/* ---- samples ---- */

static struct sample whole_sample(const struct watch *w, int from, int to)
{
    return (struct sample){series_between(&w->failure->orders, from, to),
                           series_between(&w->traffic->new_orders, from, to)};
}

static struct sample sum_of(struct sample a, struct sample b)
{
    return (struct sample){a.failed + b.failed, a.orders + b.orders};
}

/* Only the slots that are known count. */
static struct sample sample_of(const struct watch *w, int from, int to)
{
    const struct traffic *t = w->traffic;

    from = MAX(from, w->from);
    to = MIN(to, t->slots);
    if (from >= to || series_between(&t->left_out, from, to) == to - from)
        return (struct sample){0};
    if (series_between(&t->left_out, from, to) == 0)
        return whole_sample(w, from, to);
    return sum_of(sample_of(w, from, (from + to) / 2), sample_of(w, (from + to) / 2, to));
}

/* Never 0 or 1, since no sample proves that. */
static double share_of(struct sample s)
{
    return (double)(s.failed + 1) / (double)(s.orders + 2);
}

/* A small sample may have had far fewer failures than are usual. */
static double highest_likely_share(struct sample s)
{
    double share = share_of(s);

    return share + 2 * sqrt(share * (1 - share) / (double)(s.orders + 2));
}

/* True if `count` or more of `of` are too many for chance, where each has the probability `p`. */
static bool is_beyond_chance(int64_t count, int64_t of, double p)
{
    double n = (double)of;
    double k = (double)count;
    double log_first =
        lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1) + k * log(p) + (n - k) * log1p(-p);
    double term = 1;
    double sum = 1;

    if (k <= n * p)
        return false;
    for (int64_t i = count; i < of && term > 1e-9; i++) {
        term *= (double)(of - i) / (double)(i + 1) * p / (1 - p);
        sum += term;
    }
    return log_first + log(sum) < log(CHANCE_MAX);
}

static bool is_above(struct sample s, double share)
{
    return (double)s.failed >= (double)s.orders * share;
}

static bool is_far_above(struct sample s, double usual)
{
    return s.failed >= FAILED_MIN && is_above(s, usual + BEGIN_LEAD) &&
           is_beyond_chance(s.failed, s.orders, usual);
}

/* ---- what is usual ---- */

/* The last seven days before a slot that lie in no surge. */
static struct sample week_before(const struct watch *w, int to)
{
    struct sample week = {0};
    int left = WEEK_SLOTS;

    for (size_t n = w->over.count; n > 0 && to - w->over.items[n - 1].to < left; n--) {
        const struct stretch *surge = &w->over.items[n - 1];

        week = sum_of(week, sample_of(w, surge->to, to));
        left -= to - surge->to;
        to = surge->from;
    }
    return sum_of(week, sample_of(w, to - left, to));
}

/* A nightly job may go by another clock than ours, so it moves by an hour twice a year. Returns a
 * negative share if there was no order. */
static double share_on_day(const struct watch *w, int from, int to, int days)
{
    int end = traffic_days_before(w->traffic, to, days);
    double highest = -1;

    if (stretches_span_days(&w->over, end - (to - from), end))
        return -1;
    for (int shift = -HOUR_SLOTS; shift <= HOUR_SLOTS; shift += HOUR_SLOTS) {
        struct sample s = sample_of(w, end + shift - (to - from), end + shift);

        if (s.orders > 0 && (shift == 0 || s.failed >= FAILED_MIN))
            highest = fmax(highest, (double)s.failed / (double)s.orders);
    }
    return highest;
}

/* The median of the same window on the days before, or with `way` -1 on the days after. Returns a
 * negative share if none of them has had an order then. */
static double share_on_other_days(const struct watch *w, int from, int to, int way)
{
    double shares[DAYS];
    int known = 0;

    for (int days = 1; days <= DAYS; days++) {
        shares[known] = share_on_day(w, from, to, way * days);
        known += shares[known] >= 0;
    }
    return known > 0 ? traffic_median(shares, known) : -1;
}

/* Returns the usual share if the window is far above it, and otherwise 0. */
static double exceeded_share(const struct watch *w, int from, int to)
{
    struct sample window = sample_of(w, from, to);
    bool was_raised = stretches_have(&w->earlier->raised, from, to);
    double lead = was_raised ? END_LEAD : BEGIN_LEAD;
    struct sample week;
    double usual;

    if (window.failed < FAILED_MIN || (double)window.failed < (double)window.orders * lead)
        return 0;
    week = week_before(w, from);
    usual = share_of(week);
    if (week.orders < EARLIER_MIN || !is_above(window, usual + lead))
        return 0;
    usual = fmax(usual, share_on_other_days(w, from, to, 1));
    if (was_raised)
        return is_above(window, usual + lead) ? usual : 0;
    if (!is_beyond_chance(window.failed, window.orders, highest_likely_share(week)))
        return 0;
    return is_far_above(window, usual) ? usual : 0;
}

/* ---- one surge after the other ---- */

struct surge {
    int from, noticed; /* the window that has raised it */
    int ended;
    struct incident_window ended_by;
    int resumes; /* only the windows from here on count for the next one */
    double usual, share;
    int64_t delay_ms;
    enum incident_state state;
};

static bool find_next(const struct watch *w, int resumes, struct surge *next)
{
    for (int now = resumes + 1; now <= w->traffic->slots; now++) {
        EACH_WINDOW (window) {
            int from = now - window;
            double usual = from >= resumes ? exceeded_share(w, from, now) : 0;

            if (usual <= 0)
                continue;
            *next =
                (struct surge){.from = from,
                               .noticed = now,
                               .usual = usual,
                               .share = share_of(sample_of(w, from, now)),
                               .delay_ms = 1000 * series_between(&w->failure->delays, from, now) /
                                           whole_sample(w, from, now).failed};
            return true;
        }
    }
    return false;
}

/* The window that raises a surge tends to be its worst one. Measured against that, an ordinary hour
 * of the same fault could pass for its end. */
static double share_until(const struct watch *w, const struct surge *s, int to)
{
    return fmin(s->share, fmax(share_of(sample_of(w, s->from, to)), s->usual + BEGIN_LEAD));
}

/* An order says nothing before its failure could have come. The last slot may have such orders, so
 * at least half of a window must be older. */
static bool has_recovered(const struct watch *w, const struct surge *s, int from, int to)
{
    const struct traffic *t = w->traffic;
    int64_t young_ms = 2 * s->delay_ms;
    struct sample later = sample_of(w, from, to);

    if (to > t->slots - young_ms / SLOT_MS || traffic_ms(t, from) > t->until_ms - 2 * young_ms)
        return false;
    if (stretches_have(&w->earlier->ended, from, to))
        return !is_far_above(later, s->usual);
    return !is_above(later, s->usual + END_LEAD) &&
           is_beyond_chance(later.orders - later.failed, later.orders, 1 - share_until(w, s, from));
}

/* Returns the beginning of a window that ends the surge at `now`, or -1. The last one that is tried
 * has all later orders. */
static int find_recovery(const struct watch *w, const struct surge *s, int now)
{
    for (int window = 2; now - window > s->noticed; window *= 2)
        if (has_recovered(w, s, now - window, now))
            return now - window;
    return has_recovered(w, s, s->noticed, now) ? s->noticed : -1;
}

static void follow(const struct watch *w, struct surge *s)
{
    s->resumes = MIN(s->noticed + WEEK_SLOTS, w->traffic->slots);
    s->state = s->resumes == w->traffic->slots ? INCIDENT_ONGOING : INCIDENT_UNREPORTED;
    for (int now = s->noticed + 1; now <= s->resumes; now++) {
        int from = find_recovery(w, s, now);

        if (from >= 0) {
            s->ended_by =
                (struct incident_window){traffic_ms(w->traffic, from), traffic_ms(w->traffic, now)};
            s->resumes = now;
            s->state = INCIDENT_OVER;
            s->share = share_until(w, s, from);
        }
    }
    s->ended = s->resumes;
}

/* On the first night of the history, nothing shows that the nightly renewals are usual. */
static bool has_turned_out_usual(const struct watch *w, const struct surge *s)
{
    double later = share_on_other_days(w, s->from, s->noticed, -1);

    return s->state == INCIDENT_OVER && later >= 0 &&
           share_on_other_days(w, s->from, s->noticed, 1) < 0 &&
           !is_far_above(sample_of(w, s->from, s->noticed), fmax(s->usual, later));
}

/* How much better the share of the surge explains a stretch than the usual one. */
static double evidence(const struct watch *w, const struct surge *s, int from, int to)
{
    struct sample x = sample_of(w, from, to);

    return (double)x.failed * log(s->share / s->usual) +
           (double)(x.orders - x.failed) * log((1 - s->share) / (1 - s->usual));
}

/* Narrows the period to the first and the last order that was hit, and returns its beginning. */
static int narrow(const struct watch *w, struct surge *s, int earliest)
{
    int began = s->noticed - 1;

    for (int from = began; from >= MAX(earliest, s->noticed - WINDOW_MAX_SLOTS); from--)
        if (evidence(w, s, from, s->noticed) > evidence(w, s, began, s->noticed))
            began = from;
    for (int to = s->ended; s->state == INCIDENT_OVER && to >= s->noticed; to--)
        if (evidence(w, s, began, to) >= evidence(w, s, began, s->ended))
            s->ended = to;
    return began;
}

/* The few orders of the first window say little about what is usual in the whole period. */
static double usual_in_period(const struct watch *w, int from, int to)
{
    return fmax(share_of(week_before(w, from)),
                share_on_other_days(w, from, MIN(to, from + WINDOW_MAX_SLOTS), 1));
}

void failure_surge_find(const struct traffic *t, const struct traffic_status *failure,
                        const struct earlier_windows *earlier, struct incidents *out)
{
    struct watch w = {.traffic = t,
                      .failure = failure,
                      .from = MAX(t->new_orders.from, failure->orders.from),
                      .earlier = earlier};
    struct surge s;

    for (int resumes = w.from; find_next(&w, resumes, &s); resumes = s.resumes) {
        struct sample all;
        int began;

        follow(&w, &s);
        if (has_turned_out_usual(&w, &s))
            continue;
        began = narrow(&w, &s, resumes);
        all = whole_sample(&w, began, s.ended);
        *array_add(&out->all) =
            (struct incident){.kind = INCIDENT_FAILURES,
                              .state = s.state,
                              .began_ms = traffic_ms(t, began),
                              .ended_ms = MIN(traffic_ms(t, s.ended), t->until_ms),
                              .raised_by = {traffic_ms(t, s.from), traffic_ms(t, s.noticed)},
                              .ended_by = s.ended_by,
                              .count = all.failed,
                              .of = all.orders,
                              .usual = fmin(s.usual, usual_in_period(&w, began, s.ended)),
                              .lead_ms = s.delay_ms};
        if (s.state == INCIDENT_OVER)
            *array_add(&w.over) = (struct stretch){began, s.ended};
    }
    free(w.over.items);
}
