/* The chart of the events per second: a line of braille dots, of which a character has two columns
 * and four rows. A line, unlike bars, stays light at a steady rate. The scale is on the left, and
 * the times are in the lower edge of the frame. */

#include "monitor/screen/panel.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define DOT_COLUMNS  2
#define DOT_ROWS     4
#define MINUTE_S     60
#define IDLE_STEP_MS INT64_C(20000)
#define FEW_A_SECOND 5
#define SMOOTH_S     30
#define RECURRING    3 /* a pause that has come so often is no outage, but part of the flow */
#define BRAILLE      0x2800
#define SCALE_WIDTH  6  /* "1.5k ┤" */
#define TICK_ROOM    14 /* columns between two times, at least */

#define EDGE_LABEL_WIDTH 14 /* " rate, 15 min " */

/* The rates of one column of dots; NAN where they are not known. */
struct sample {
    double events, refused;
};

struct chart {
    struct sample *samples; /* the oldest first */
    int count;
    int step_s;   /* the seconds of one sample */
    bool is_slow; /* less than an event a second: the rates are per minute */
    double top;   /* of the scale */
    bool has_refused;
};

/* A round number that is at least `n`, and whose half is round, too. */
static double round_up(double n)
{
    static const double steps[] = {2, 4, 6, 8, 10};
    double unit = pow(10, ceil(log10(fmax(n, 10))) - 1);
    size_t i = 0;

    while (i + 1 < sizeof(steps) / sizeof(*steps) && steps[i] * unit < n)
        i++;
    return steps[i] * unit;
}

static bool is_mostly_backlog(const struct window_second *at)
{
    return at && 2 * at->backlog > at->records.received;
}

/* A trace that starts reads days in seconds, which says nothing about the flow. The second after
 * that has the records that have come meanwhile. */
static bool is_first_reading(const struct window *w, int64_t second)
{
    return is_mostly_backlog(window_at(w, second)) || is_mostly_backlog(window_at(w, second - 1));
}

/* What the seconds from `first` up to before `end` have, without the first reading. */
struct survey {
    int64_t first, end;
    double rate;                 /* of the events */
    int64_t pauses_s[RECURRING]; /* from one event to the next, the longest first; 0: none */
};

static void add_pause(struct survey *all, int64_t pause_s)
{
    for (int i = 0; i < RECURRING; i++) {
        int64_t shorter_s = MIN(all->pauses_s[i], pause_s);

        all->pauses_s[i] = MAX(all->pauses_s[i], pause_s);
        pause_s = shorter_s;
    }
}

static struct survey survey_take(const struct window *w, int64_t now)
{
    struct survey all = {.first = MAX(w->first_second, now - WINDOW_LONGEST), .end = now};
    int64_t last_busy = 0;
    int seconds = 0;

    if (!w->first_second)
        all.first = now;
    for (int64_t second = all.first; second < now; second++) {
        const struct window_second *at = window_at(w, second);

        if (is_first_reading(w, second))
            continue;
        seconds++;
        if (!at || at->records.received == 0)
            continue;
        all.rate += (double)at->records.received;
        if (last_busy)
            add_pause(&all, second - last_busy);
        last_busy = second;
    }
    all.rate /= MAX(seconds, 1);
    return all;
}

/* Over how long a slow flow is averaged. With an even number of its pauses, a flow that comes at
 * fixed times is a straight line. */
static int64_t smoothing_s(const struct survey *all, int step_s)
{
    int64_t min_s = MAX(SMOOTH_S, step_s);
    int64_t pair_s = 2;

    for (int i = 0; i < RECURRING && all->pauses_s[i] > 0; i++)
        pair_s = 2 * all->pauses_s[i];
    return pair_s * MAX((min_s + pair_s - 1) / pair_s, 2);
}

/* With `is_smooth`, the seconds in the middle weigh most. An event then fades in and out, instead
 * of making a step when it comes and another one when it leaves. */
static struct sample mean_of(const struct window *w, int64_t first, int64_t end, bool is_smooth)
{
    struct sample sum = {0, 0};
    double weights = 0;

    for (int64_t second = first; second < end; second++) {
        const struct window_second *at = window_at(w, second);
        double weight = is_smooth ? (double)MIN(second + 1 - first, end - second) : 1;

        if (is_first_reading(w, second))
            continue;
        weights += weight;
        sum.events += at ? weight * (double)at->records.received : 0;
        sum.refused += at ? weight * (double)at->records.failed : 0;
    }
    if (weights == 0)
        return (struct sample){NAN, NAN};
    return (struct sample){sum.events / weights, sum.refused / weights};
}

/* The sample that ends before `end`. With few events in a sample, one more or less would make a
 * steady flow look like a comb, so it is the mean of a longer time. The oldest samples have no such
 * time before them, and share the first one. */
static struct sample sample_take(const struct window *w, const struct survey *all, int64_t end,
                                 int step_s)
{
    struct sample own = mean_of(w, MAX(end - step_s, all->first), end, false);
    int64_t span_s = smoothing_s(all, step_s);
    int64_t first = MAX(end - span_s, all->first);
    struct sample mean;

    if (all->rate >= FEW_A_SECOND || isnan(own.events))
        return own;
    mean = mean_of(w, first, MIN(first + span_s, all->end), true);
    if (own.refused == 0) /* a refusal is shown only at its own time */
        mean.refused = 0;
    return mean;
}

/* The chart shows all that is known, up to WINDOW_LONGEST. Samples begin at multiples of their
 * length, so that the line moves on and keeps its shape. */
static struct chart chart_take(const struct window *w, int64_t now_ms, int count)
{
    const struct survey all = survey_take(w, now_ms / 1000);
    int64_t known = all.end - all.first;
    struct chart c = {.samples = mem_alloc_array((size_t)count, sizeof(*c.samples)),
                      .count = count};
    double peak = 0;
    int64_t end;

    c.step_s = (int)MAX(MIN((known + count - 1) / count, WINDOW_LONGEST / count), 1);
    c.is_slow = known >= INT64_C(2) * MINUTE_S && all.rate < 1;
    end = all.end / c.step_s * c.step_s;
    for (int i = count - 1; i >= 0; i--, end -= c.step_s) {
        struct sample per_second = sample_take(w, &all, end, c.step_s);
        int unit_s = c.is_slow ? MINUTE_S : 1;

        c.samples[i] = (struct sample){per_second.events * unit_s, per_second.refused * unit_s};
        peak = fmax(peak, c.samples[i].events);
        c.has_refused |= c.samples[i].refused > 0;
    }
    c.top = round_up(peak * 1.05);
    return c;
}

/* `y` counts dots from the bottom. A dot replaces those of another style in its character. */
static void put_dot(struct screen *s, struct rect r, enum style style, int x, int y)
{
    static const uint32_t bits[DOT_COLUMNS][DOT_ROWS] = {{0x40, 0x04, 0x02, 0x01},
                                                         {0x80, 0x20, 0x10, 0x08}};
    struct cell *c = screen_at(s, r.x + x / DOT_COLUMNS, r.y + r.height - 1 - y / DOT_ROWS);
    uint32_t dots = c->style == style ? c->codes[0] : BRAILLE;

    *c = (struct cell){
        .codes = {dots | bits[x % DOT_COLUMNS][y % DOT_ROWS]}, .width = 1, .style = style};
    if (s->ascii)
        c->codes[0] = (uint32_t) "_.-'"[y % DOT_ROWS];
}

/* Only 0 is in the lowest row of dots. */
static int height_of(const struct chart *c, struct rect r, double rate)
{
    int y = (int)lround(rate / c->top * (r.height * DOT_ROWS - 1));

    return rate > 0 ? MAX(y, 1) : 0;
}

static void put_events(struct screen *s, struct rect r, const struct chart *c)
{
    for (int x = 0, before = -1; x < c->count; x++) {
        int y;

        if (isnan(c->samples[x].events))
            continue;
        y = height_of(c, r, c->samples[x].events);
        put_dot(s, r, STYLE_CHART, x, y);
        for (int between = MIN(before, y) + 1; before >= 0 && between < MAX(before, y); between++)
            put_dot(s, r, STYLE_CHART, abs(between - y) * 2 > abs(before - y) ? x - 1 : x, between);
        before = y;
    }
}

/* Refusals are mostly few, and rise from the floor. */
static void put_refused(struct screen *s, struct rect r, const struct chart *c)
{
    for (int x = 0; x < c->count; x++)
        if (c->samples[x].refused > 0)
            put_dot(s, r, STYLE_ERROR, x, height_of(c, r, c->samples[x].refused));
}

static void put_scale(struct screen *s, struct rect plot, const struct chart *c)
{
    for (int row = 0; row < plot.height; row++) {
        bool is_middle = plot.height >= 5 && row * 2 == plot.height - 1;
        double value = row == 0 ? c->top : is_middle ? c->top / 2 : 0;
        bool has_label = row == 0 || is_middle || row == plot.height - 1;

        screen_put(s, plot.x - 1, plot.y + row, 1, STYLE_FRAME, has_label ? "┤" : "│");
        if (has_label)
            screen_put_right(s, plot.x - 2, plot.y + row, SCALE_WIDTH - 1, STYLE_DIM,
                             format_short((int64_t)value).text);
    }
}

static void put_times(struct screen *s, struct rect plot, const struct chart *c, const char *end)
{
    static const int ticks_s[] = {60, 120, 300};
    int column_s = c->step_s * DOT_COLUMNS;
    int right = plot.x + plot.width;
    int y = plot.y + plot.height;
    size_t i = 0;

    while (i + 1 < sizeof(ticks_s) / sizeof(*ticks_s) && ticks_s[i] < TICK_ROOM * column_s)
        i++;
    screen_put_right(s, right, y, plot.width, STYLE_DIM, format_text(" %s ", end).text);
    for (int ago_s = ticks_s[i];; ago_s += ticks_s[i]) {
        struct text_buffer label = format_text(" -%d min ", ago_s / MINUTE_S);
        int x = right - ago_s / column_s - (int)strlen(label.text) / 2;

        if (x < plot.x - SCALE_WIDTH)
            break;
        screen_put(s, x, y, right - x, STYLE_DIM, label.text);
    }
}

/* While no events come, the line only moves to the left. It then does so in larger steps, so that
 * an idle screen sends little to a remote terminal. */
static int64_t chart_time(const struct figures *f)
{
    return f->event_age_ms > 2 * IDLE_STEP_MS ? f->now_ms - f->now_ms % IDLE_STEP_MS : f->now_ms;
}

void panel_chart(struct screen *s, const struct view *v, struct rect r)
{
    bool is_frozen = v->tiles != v->figures;
    struct rect plot = panel_inside(s, r);
    struct chart c;

    plot.x += SCALE_WIDTH;
    plot.width -= SCALE_WIDTH;
    if (plot.width < 1 || plot.height < 1)
        return;
    c = chart_take(&v->figures->flow->window, chart_time(v->tiles), plot.width * DOT_COLUMNS);
    panel_frame(s, r, STYLE_FRAME, c.is_slow ? "Events per minute" : "Events per second", "");
    if (c.has_refused)
        screen_put_right(s, r.x + r.width - 2, r.y, r.width / 2, STYLE_ERROR, " · refused ");
    put_scale(s, plot, &c);
    put_times(s, plot, &c, is_frozen ? "stop" : "now");
    put_events(s, plot, &c);
    put_refused(s, plot, &c);
    free(c.samples);
}

void panel_chart_edge(struct screen *s, const struct view *v, struct rect r)
{
    const struct rect plot = {r.x + 2 + EDGE_LABEL_WIDTH, r.y + r.height - 1,
                              r.width - 4 - EDGE_LABEL_WIDTH, 1};
    struct chart c;

    if (panel_inside(s, r).x == r.x + 1 || plot.width < 1) /* it has no frame, or no room */
        return;
    c = chart_take(&v->figures->flow->window, chart_time(v->tiles), plot.width * DOT_COLUMNS);
    screen_putf(s, r.x + 2, plot.y, EDGE_LABEL_WIDTH, STYLE_DIM, " rate, %d min ",
                (c.count * c.step_s + MINUTE_S / 2) / MINUTE_S);
    put_events(s, plot, &c);
    free(c.samples);
}
