/* A silence begins when at most a tenth of the usual orders have reached a step in one of the
 * windows. It ends when a later window has half of the usual. Both need some orders, so the night
 * neither begins nor ends a silence.
 *
 * For a beginning, the usual is cautious in three ways. It is the smaller of two medians, that of
 * this weekday and that of the last week. Each day gives only three quarters of the window. And it
 * gives its emptiest such stretch nearby, because a warehouse does not ship at the same minute
 * every day. So there is no silence if new orders merely come up to an hour later in the day than
 * usual. For the later steps, such as shipping, the margin is three hours.
 *
 * For an end, a low usual would be careless, since a trickle of orders would reach half of it. So
 * each day gives the whole window, and the days of the silence itself do not count. And if
 * orders have trickled, the window needs more of them than that trickle brings by chance.
 *
 * A window is judged at the moment when its last slot begins, and the orders of that slot do not
 * count. So they cannot take back a silence that was announced.
 *
 * After a silence of days, the last week is made up of the days before it. The weekdays leave out
 * their silences, too, unless three of them had one: then the shop has begun to close on that
 * day. */

#include "history/incidents/incident.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#define USUAL_MIN       12
#define SILENT_SHARE    10 /* a tenth */
#define END_MIN         6
#define TRICKLE_MAX     0.25 /* of the usual; more would ask too much of a small shop */
#define CHANCE_MAX      1e-6
#define WEEKS           4
#define FIRST_MARGIN    HOUR_SLOTS
#define LATER_MARGIN    (3 * HOUR_SLOTS)
#define HISTORY_DAYS    8
#define DAILY_ORDERS    20
#define UNKNOWN_STRETCH (-1)
#define HABIT_WEEKS     3

/* A window is the last 10, 20, 40 minutes and so on, up to about 21 hours. A large shop is judged
 * by the short windows and a small one by the long ones, so nobody sets a threshold. */
#define WINDOW_MAX_SLOTS 256
#define EACH_WINDOW(w) \
    for (int w = 2; w <= WINDOW_MAX_SLOTS; w *= 2) // NOLINT(bugprone-macro-parentheses)

struct watch {
    const struct traffic *traffic;
    const struct series *orders;
    struct causes causes;
    struct stretches over; /* the silences so far that have ended */
    int margin;
    int shortest;                          /* stretch that can be silent, in slots */
    int64_t busiest[WINDOW_MAX_SLOTS + 1]; /* by the length of a window: the most orders in one */
    int now;                               /* the slot in which the monitor is imagined to be */
};

static bool is_judged(const struct watch *w, int from, int to)
{
    ARRAY_EACH (c, &w->causes)
        if (from < c->to && to > c->from && c->known_from <= w->now)
            return false;
    return traffic_knows(w->traffic, w->orders, from, to);
}

/* ---- what is usual ---- */

/* What an earlier day gives: its emptiest stretch of this length within the margin. */
struct comparison {
    int end, length, margin;
    int latest; /* a day counts only if the window ends by this slot there */
};

static int64_t emptiest_stretch(const struct watch *w, struct comparison c, int end)
{
    int64_t least = INT64_MAX;

    if (!traffic_knows(w->traffic, w->orders, end - w->margin - c.length, end + w->margin))
        return UNKNOWN_STRETCH;
    for (int to = end - c.margin; to <= end + c.margin && least > 0; to++)
        least = MIN(least, series_between(w->orders, to - c.length, to));
    return least;
}

static bool was_silent(const struct watch *w, struct comparison c, int days)
{
    int end = traffic_days_before(w->traffic, c.end, days);

    return stretches_overlap(&w->over, end - c.length - w->margin, end + w->margin);
}

static bool is_habit(const struct watch *w, struct comparison c, int first_week)
{
    int weeks = 0;

    for (int week = first_week; week < first_week + WEEKS; week++)
        weeks += was_silent(w, c, 7 * week);
    return weeks >= HABIT_WEEKS;
}

static double median_of_days(const struct watch *w, struct comparison c, int every, int count)
{
    double days[7];
    int known = 0;
    int first = 1;

    while (c.end - first * every * DAY_SLOTS > c.latest)
        first++;
    for (int i = first; count > 0; i++) {
        int end = traffic_days_before(w->traffic, c.end, i * every);
        int64_t orders;

        if (every == 1 && stretches_span_days(&w->over, end - c.length, end))
            continue;
        count--;
        if (every == 7 && was_silent(w, c, i * every) && !is_habit(w, c, first))
            continue;
        orders = emptiest_stretch(w, c, end);
        if (orders != UNKNOWN_STRETCH)
            days[known++] = (double)orders;
    }
    return traffic_median(days, known);
}

static double usual_orders(const struct watch *w, struct comparison c)
{
    return fmin(median_of_days(w, c, 7, WEEKS), median_of_days(w, c, 1, 7));
}

static struct comparison cautious(const struct watch *w, int from, int to)
{
    return (struct comparison){
        .end = to, .length = (to - from) * 3 / 4, .margin = w->margin, .latest = from};
}

static struct comparison whole(const struct watch *, int from, int to)
{
    return (struct comparison){.end = to, .length = to - from, .latest = from};
}

static double usual_in_period(const struct watch *w, int from, int to,
                              struct comparison (*compare)(const struct watch *, int from, int to))
{
    double sum = 0;

    for (int end = to; end > from; end -= WINDOW_MAX_SLOTS) {
        struct comparison part = compare(w, MAX(from, end - WINDOW_MAX_SLOTS), end);

        part.latest = from;
        sum += usual_orders(w, part);
    }
    return sum;
}

/* Nearly all windows are ordinary. The busiest one shows that at once, and otherwise the weekdays
 * without the margin show it quickly. */
static bool is_silent(const struct watch *w, int from, int to)
{
    struct comparison quick = cautious(w, from, to);
    int first = MIN(from, to - 1 - w->shortest);
    double needed;

    if (!is_judged(w, first, to))
        return false;
    quick.margin = 0;
    needed = (double)MAX(SILENT_SHARE * series_between(w->orders, first, to - 1), USUAL_MIN);
    if (needed > (double)w->busiest[to - from])
        return false;
    return median_of_days(w, quick, 7, WEEKS) >= needed &&
           usual_orders(w, cautious(w, from, to)) >= needed;
}

/* The share of the usual orders that has come in this part of a silence. */
static double trickle_of(const struct watch *w, int from, int to)
{
    double count = (double)series_between(w->orders, from, to);

    return fmin(count / fmax(usual_in_period(w, from, to, cautious), 1), TRICKLE_MAX);
}

/* True if chance hardly brings `count` orders where `mean` are expected, by Chernoff's bound. */
static bool is_beyond_chance(double count, double mean)
{
    return mean <= 0 ||
           (count > mean && count - mean - count * log(count / mean) < log(CHANCE_MAX));
}

static bool has_recovered(const struct watch *w, int began, int from, int to)
{
    struct comparison same = whole(w, from, to);
    double count = (double)series_between(w->orders, from, to);
    double usual;

    if (count < END_MIN)
        return false;
    same.latest = began;
    usual = usual_orders(w, same);
    return 2 * count >= usual &&
           is_beyond_chance(count, trickle_of(w, began, from) * fmax(usual, count));
}

/* ---- the period that is shown ---- */

static bool is_empty(const struct watch *w, int slot)
{
    return is_judged(w, slot, slot + 1) && series_between(w->orders, slot, slot + 1) == 0;
}

/* The window may begin with the last ordinary orders, or long after them. If orders only trickle,
 * it has no long pause, and its own beginning is the best that is known. */
static int find_beginning(const struct watch *w, int from, int to, int earliest)
{
    int longest = 0;
    int began = from;

    for (int slot = from, pause = 0; slot < to; slot++) {
        pause = is_empty(w, slot) ? pause + 1 : 0;
        if (pause > longest && 2 * pause >= to - from) {
            longest = pause;
            began = slot + 1 - pause;
        }
    }
    while (longest > 0 && began > earliest && is_empty(w, began - 1))
        began--;
    return began;
}

/* A trickle may have gone on for hours before a window had only a tenth. It has begun in the slot
 * from which the orders are furthest below half of the usual. */
static int find_trickle(const struct watch *w, int began, int earliest)
{
    double best = END_MIN;
    int first = began;

    for (int from = began - 1;
         from >= MAX(earliest, began - WINDOW_MAX_SLOTS) && is_judged(w, from, began); from--) {
        double lack = usual_orders(w, cautious(w, from, began)) / 2 -
                      (double)series_between(w->orders, from, began);

        if (lack > best) {
            best = lack;
            first = from;
        }
    }
    return first;
}

/* The window may begin with some orders of the trickle. The flow is back from the slot on which
 * the rest of the window is furthest above half of its average. */
static int find_end(const struct watch *w, int from, int to)
{
    double half = (double)series_between(w->orders, from, to) / (to - from) / 2;
    double best = 0;
    int ended = from;

    for (int slot = from; slot < to; slot++) {
        double lead = (double)series_between(w->orders, slot, to) - half * (to - slot);

        if (lead > best) {
            best = lead;
            ended = slot;
        }
    }
    return ended;
}

/* ---- one silence after the other ---- */

struct silence {
    int noticed; /* the last slot of the window that has raised it */
    int began, ended;
    int resumes; /* only the windows from here on count for the next one */
    double usual;
    enum incident_state state;
};

static bool find_next(struct watch *w, const struct silence *last, struct silence *next)
{
    for (int now = last->resumes + 1; now <= w->orders->to; now++) {
        w->now = now - 1;
        EACH_WINDOW (window) {
            if (now - window < last->resumes || !is_silent(w, now - window, now))
                continue;
            *next = (struct silence){
                .began = find_trickle(w, find_beginning(w, now - window, now - 1, last->resumes),
                                      last->resumes),
                .noticed = now - 1,
                .usual = usual_orders(w, cautious(w, now - window, now))};
            return true;
        }
    }
    return false;
}

static void follow(const struct watch *w, struct silence *s)
{
    s->ended = s->resumes = MIN(s->noticed + 1 + WEEK_SLOTS, w->orders->to);
    s->state = s->ended == w->traffic->slots ? INCIDENT_ONGOING : INCIDENT_UNREPORTED;
    for (int now = s->noticed + 1; now <= s->ended; now++) {
        EACH_WINDOW (window) {
            if (now - window < s->noticed || !has_recovered(w, s->began, now - window, now))
                continue;
            s->ended = find_end(w, now - window, now);
            s->resumes = now;
            s->state = INCIDENT_OVER;
            return;
        }
    }
}

static void find_busiest(struct watch *w)
{
    EACH_WINDOW (window) {
        for (int to = 1; to <= w->traffic->slots; to++)
            w->busiest[window] =
                MAX(w->busiest[window], series_between(w->orders, to - window, to));
    }
}

void silence_find(const struct traffic *t, const struct series *orders, const struct causes *causes,
                  struct incidents *out)
{
    struct watch w = {.traffic = t, .orders = orders, .margin = FIRST_MARGIN, .shortest = 1};
    struct silence s = {.resumes = orders->from};

    if (causes) {
        w.causes = *causes;
        w.margin = LATER_MARGIN;
        w.shortest = 2; /* a deployment may stop a service for five minutes */
    }
    find_busiest(&w);
    while (find_next(&w, &s, &s)) {
        double usual;

        follow(&w, &s);
        usual = fmax(s.usual, usual_in_period(&w, s.began, s.ended, cautious));
        *array_add(&out->all) = (struct incident){
            .kind = INCIDENT_SILENCE,
            .state = s.state,
            .began_ms = traffic_ms(t, s.began),
            .ended_ms = MIN(traffic_ms(t, s.ended), t->until_ms),
            .noticed_ms = traffic_ms(t, s.noticed),
            .count = series_between(orders, s.began, s.ended),
            .usual = usual,
            .expected = fmax(usual, usual_in_period(&w, s.began, s.ended, whole))};
        if (s.state == INCIDENT_OVER)
            *array_add(&w.over) = (struct stretch){s.began, s.ended};
    }
    free(w.over.items);
}

void silence_explain(const struct traffic *t, struct incidents *out)
{
    const struct series *orders = &t->new_orders;
    int slots = t->slots - orders->from - (int)series_between(&t->left_out, orders->from, t->slots);
    int from = MAX(orders->from, t->slots - WEEKS * WEEK_SLOTS);
    int64_t count = series_between(orders, from, t->slots);

    if (slots < HISTORY_DAYS * DAY_SLOTS)
        snprintf(out->blind, sizeof(out->blind),
                 "To notice that orders have stopped coming, the monitor needs %d days of history. "
                 "The journals have %d.",
                 HISTORY_DAYS, slots / DAY_SLOTS);
    else if (count * DAY_SLOTS < (int64_t)DAILY_ORDERS * (t->slots - from))
        snprintf(out->blind, sizeof(out->blind),
                 "A silence cannot be seen with fewer than about %d new orders a day.",
                 DAILY_ORDERS);
}
