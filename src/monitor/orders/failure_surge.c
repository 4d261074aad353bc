/* A surge begins when far more of the new orders of a window have failed than usually do. It ends
 * when later orders are near the usual share again. Chance must explain neither. An order counts in
 * the slot in which it began, so a nightly job that cancels old orders makes no surge. */

#include "monitor/orders/incident.h"

#include <math.h>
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

/* Only the slots that are known count. */
static struct sample sample_of(const struct watch *w, int from, int to)
{
    const struct traffic *t = w->traffic;
    struct sample first, second;

    from = MAX(from, w->from);
    to = MIN(to, t->slots);
    if (from >= to || series_between(&t->left_out, from, to) == to - from)
        return (struct sample){0};
    if (series_between(&t->left_out, from, to) == 0)
        return whole_sample(w, from, to);
    first = sample_of(w, from, (from + to) / 2);
    second = sample_of(w, (from + to) / 2, to);
    return (struct sample){first.failed + second.failed, first.orders + second.orders};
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

static bool is_far_above(struct sample s, double usual)
{
    return s.failed >= FAILED_MIN && (double)s.failed >= (double)s.orders * (usual + BEGIN_LEAD) &&
           is_beyond_chance(s.failed, s.orders, usual);
}

/* ---- what is usual ---- */

/* A nightly job may go by another clock than ours, so it moves by an hour twice a year. Returns a
 * negative share if there was no order. */
static double share_on_day(const struct watch *w, int from, int to, int days)
{
    int end = traffic_days_before(w->traffic, to, days);
    double highest = -1;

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
    struct sample week;
    double usual;

    if (window.failed < FAILED_MIN || (double)window.failed < (double)window.orders * BEGIN_LEAD)
        return 0;
    week = sample_of(w, from - WEEK_SLOTS, from);
    usual = share_of(week);
    if (week.orders < EARLIER_MIN || !is_far_above(window, usual))
        return 0;
    if (!is_beyond_chance(window.failed, window.orders, highest_likely_share(week)))
        return 0;
    usual = fmax(usual, share_on_other_days(w, from, to, 1));
    return is_far_above(window, usual) ? usual : 0;
}

/* ---- one surge after the other ---- */

struct surge {
    int from, noticed; /* the window that has raised it */
    int ended;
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

/* An order says nothing before its failure could have come. The last slot may have such orders, so
 * at least half of a window must be older. */
static bool has_recovered(const struct watch *w, const struct surge *s, int from, int to)
{
    const struct traffic *t = w->traffic;
    int64_t young_ms = 2 * s->delay_ms;
    struct sample later = sample_of(w, from, to);

    if (to > t->slots - young_ms / SLOT_MS || traffic_ms(t, from) > t->until_ms - 2 * young_ms)
        return false;
    return (double)later.failed < (double)later.orders * (s->usual + END_LEAD) &&
           is_beyond_chance(later.orders - later.failed, later.orders, 1 - s->share);
}

static bool is_over_at(const struct watch *w, const struct surge *s, int now)
{
    EACH_WINDOW (window)
        if (now - window >= s->noticed && has_recovered(w, s, now - window, now))
            return true;
    return has_recovered(w, s, s->noticed, now);
}

static void follow(const struct watch *w, struct surge *s)
{
    s->resumes = MIN(s->noticed + WEEK_SLOTS, w->traffic->slots);
    s->state = s->resumes == w->traffic->slots ? INCIDENT_ONGOING : INCIDENT_UNREPORTED;
    for (int now = s->noticed + 1; now <= s->resumes; now++) {
        if (is_over_at(w, s, now)) {
            s->resumes = now;
            s->state = INCIDENT_OVER;
        }
    }
    s->ended = s->resumes;
}

/* On the first night of the history, nothing shows that the nightly renewals are usual. */
static bool has_turned_out_usual(const struct watch *w, const struct surge *s)
{
    return s->state == INCIDENT_OVER && share_on_other_days(w, s->from, s->noticed, 1) < 0 &&
           !is_far_above(sample_of(w, s->from, s->noticed),
                         fmax(s->usual, share_on_other_days(w, s->from, s->noticed, -1)));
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

void failure_surge_find(const struct traffic *t, const struct traffic_status *failure,
                        struct incidents *out)
{
    const struct watch w = {t, failure, MAX(t->new_orders.from, failure->orders.from)};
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
                              .count = all.failed,
                              .of = all.orders,
                              .usual = s.usual,
                              .lead_ms = s.delay_ms};
    }
}
