/* The tiles about the tracker: its flow, and the rules of its health. */

#include "monitor/screen/panel.h"

#include <inttypes.h>
#include <math.h>

#include "monitor/health/retried.h"
#include "monitor/screen/fields.h"
#include "text/plural.h"

/* The colour of the rule that judges a figure. */
static enum style judged(const struct view *v, int rule)
{
    bool is_alarm = v->figures->health.alarms[rule].problem.level >= LEVEL_WARN;

    return is_alarm ? panel_mark_finding(v, rule).style : STYLE_TEXT;
}

/* ---- flow ---- */

/* The columns that the labels and two large rates need, if the first has its period. */
#define RATES_WIDTH 48

/* In a narrow tile, the period moves into the label, which leaves room for a second rate. */
static void add_rates(struct fields *t, const struct view *v, bool is_narrow)
{
    const struct figures *f = v->tiles;
    struct field *row = fields_add(t, 10, is_narrow ? "events 10 s" : "events");

    row->style = judged(v, HEALTH_PROGRESS);
    if (isfinite(f->rate_10s))
        field_add(row, "%s/s%s", format_rate(f->rate_10s).text, is_narrow ? "" : " in 10 s");
    else
        field_add(row, "no rate yet");
    if (isfinite(f->rate_before_silence))
        field_add(row, "%s/s before", format_rate(f->rate_before_silence).text);
    if (isfinite(f->arriving))
        field_add(row, "%s/s arriving", format_rate(f->arriving).text);
    if (!is_narrow && isfinite(f->rate_15m))
        field_add(row, "%s/s in 15 min", format_rate(f->rate_15m).text);
}

static struct text_buffer success_rate(const struct figures *f, bool with_period)
{
    const struct figure_success *s = &f->success_rate;
    struct text_buffer share =
        format_text("%s%s", s->is_minimum ? ">= " : "", format_percent(s->percent / 100).text);

    if (isnan(s->percent))
        return format_text("%s", with_period ? format_percent(NAN).text : "unknown");
    if (!with_period)
        return share;
    if (s->seconds < 0)
        return format_text("%s of last %s", share.text,
                           format_count(s->processed + s->refused).text);
    return format_text("%s in %s", share.text, format_duration(s->seconds * 1000).text);
}

/* A narrow tile leaves the period out, to have room for the retrying orders. */
static void add_success(struct fields *t, const struct view *v, bool is_narrow)
{
    struct field *row = fields_add(t, 10, "success rate");
    int64_t retrying = retried_count(v->figures);
    int64_t retries = v->tiles->quarter.retried;

    row->style = judged(v, HEALTH_SUCCESS);
    if (retrying > 0 && row->style == STYLE_TEXT)
        row->style = STYLE_WARN;
    field_add(row, "%s", success_rate(v->tiles, !is_narrow || retrying == 0).text);
    if (retrying > 0)
        field_add(row, "%s retrying", format_count(retrying).text);
    if (figures_only_takes(v->tiles))
        field_add(row, "as far as is known");
    if (retries > 0 && retrying == 0) /* "1 retrying, 45 retries" would read as one order */
        field_add(row, "%s %s in 15 min", format_count(retries).text,
                  ONE_OR_MANY(retries, "retry", "retries"));
}

void panel_flow_edge(struct screen *s, const struct view *v, struct rect r)
{
    LOCAL_STRBUF text = {0};

    if (panel_inside(s, r).x == r.x + 1) /* it has no frame */
        return;
    strbuf_addf(&text, " %s events/s in 10 s", format_rate(v->figures->rate_10s).text);
    if (!v->figures->services)
        strbuf_addf(&text, ", success rate %s", success_rate(v->figures, true).text);
    else if (v->figures->order_summary)
        strbuf_addf(&text, ", %s open order%s", format_count(v->figures->order_summary->open).text,
                    PLURAL_S(v->figures->order_summary->open));
    if (retried_count(v->figures) > 0)
        strbuf_addf(&text, ", %s retrying", format_count(retried_count(v->figures)).text);
    strbuf_addc(&text, ' ');
    screen_put_right(s, r.x + r.width - 2, r.y + r.height - 1, r.width - 4, STYLE_DIM, text.data);
}

static void add_hold(struct field *row, const struct figures *holder)
{
    static const char *const words[HOLD_REASONS] = {
        [HOLD_PAUSED] = "paused",           [HOLD_JOURNAL] = "journal blocked",
        [HOLD_UNREACHABLE] = "unreachable", [HOLD_FAILING] = "failing",
        [HOLD_MEMORY] = "memory full",      [HOLD_QUOTA] = "over quota",
        [HOLD_RATE] = "at max_rate",        [HOLD_BUSY] = "busy",
        [HOLD_RETRY] = "retrying"};
    const struct hold *hold = &holder->liveness.hold;
    const struct tracker_log *log = &holder->flow->log;

    if (hold->is_down && (log->is_unfit || log->is_registry_down)) /* the handler is not at fault */
        return;
    if (holder->liveness.is_hold_guessed)
        field_add(row, "probably %s", words[hold->reason]);
    else
        field_add(row, "%s for %s", words[hold->reason],
                  format_duration(figures_age(holder->now_ms, hold->since_ms)).text);
}

/* The count of the metrics lacks the orders of an outage, and is outdated right after one. */
static bool knows_waiting(const struct figures *f, const struct figures *holder)
{
    if (holder && hold_stops_all(holder->liveness.hold.reason))
        return false;
    return f->processor.waiting >= 0 && !f->liveness.are_metrics_past;
}

static void add_handler(struct fields *t, const struct view *v)
{
    const struct figures *f = v->tiles;
    const struct figures *holder = figures_holder(v->figures);
    double answer_ms = processor_metrics_answer_ms(&f->processor);
    /* The header says that the processing is simulated. */
    struct field *row = fields_add(t, f->is_simulated ? 5 : 8, "handler");

    row->style = f->needs_workers ? STYLE_WARN : judged(v, HEALTH_PROCESSOR);
    if (holder)
        add_hold(row, holder);
    if (f->is_simulated)
        field_add(row, "simulated");
    if (isfinite(answer_ms))
        field_add(row, "%s each", format_latency((int64_t)ceil(answer_ms)).text);
    if (f->processor.unanswered > 0)
        field_add(row, "%s unanswered", format_count(f->processor.unanswered).text);
    if (f->needs_workers)
        field_add(row, "all busy");
    else if (knows_waiting(f, holder))
        field_add(row, "%s wait for it",
                  f->processor.waiting ? format_count(f->processor.waiting).text : "none");
    if (!*row->value)
        t->count--;
}

static void add_latency(struct fields *t, const struct view *v)
{
    const struct figure_latency *l = &v->tiles->latency;
    const char *label = v->tiles->flow->is_watched ? "commit after" : "done after";
    struct field *row = fields_add(t, l->p50 < 0 ? 2 : 7, label);

    row->style = judged(v, HEALTH_LATENCY);
    field_add(row, "%s", l->p50 < 0 ? "-" : format_latency(l->p50).text);
    if (l->p99 >= 0)
        field_add(row, "99 %% in %s", format_latency(l->p99).text);
    if (l->p50 >= 0)
        field_add(row, "last 60 s");
}

static void add_outcomes(struct field *row, const struct figures *f, const struct figure_window *w)
{
    field_add(row, "%s refused", w->failed > 0 ? format_count(w->failed).text : "none");
    if (w->failed > 0)
        field_add(row, "%s %s", format_percent(w->success).text,
                  figures_only_takes(f) ? "taken" : "fine");
    if (w->retried > 0)
        field_add(row, "%s %s", format_count(w->retried).text,
                  ONE_OR_MANY(w->retried, "retry", "retries"));
}

static void add_refused(struct fields *t, const struct view *v)
{
    const struct figure_window *w = &v->tiles->quarter;
    bool are_all_in_dlq = w->failed <= 0 || w->failed == w->dlq;
    struct field *row = fields_add(t, 9, are_all_in_dlq ? "refused (DLQ)" : "refused");

    row->style = w->failed > 0 ? STYLE_WARN : STYLE_TEXT;
    if (w->failed < 0)
        field_add(row, "-");
    else
        field_add(row, "%s in 15 min", format_count(w->failed).text);
    if (!are_all_in_dlq && w->dlq >= 0)
        field_add(row, "%s dropped", format_count(w->failed - w->dlq).text);
}

/* The row stays while nothing waits, or the rows below it would jump. */
static void add_lag(struct fields *t, const struct view *v)
{
    const struct figure_lag *lag = &v->tiles->lag;
    bool is_backlog = !((double)lag->messages < v->tiles->rate_10s); /* a few orders always wait */
    bool has_end = is_backlog && isfinite(lag->clear_seconds);
    struct field *row = fields_add(t, 9, v->figures->services ? "unread (lag)" : "waiting (lag)");

    row->style = judged(v, HEALTH_PROGRESS);
    if (lag->messages <= 0) {
        field_add(row, "%s", lag->messages == 0 ? "none" : "unknown");
        return;
    }
    field_add(row, "%s", format_count(lag->messages).text);
    if (has_end)
        field_add(row, "gone in %s", format_duration((int64_t)(lag->clear_seconds * 1000)).text);
    if (lag->trend != TREND_UNKNOWN)
        field_add(row, "%s", trend_texts[lag->trend]);
    if (lag->max_partition >= 0)
        field_add(row, "%s in partition %" PRId64, format_count(lag->max_messages).text,
                  lag->max_partition);
}

static struct text_buffer all_events(const struct figures *f)
{
    if (f->total.received < 0)
        return format_text("no event yet");
    return format_text("%s%s event%s",
                       f->totals_complete ? "" : ">= ", format_count(f->total.received).text,
                       PLURAL_S(f->total.received));
}

static void add_totals(struct fields *t, const struct view *v)
{
    const struct figures *f = v->figures;
    struct field *row = fields_add(t, 4, "in all");

    field_add(row, "%s", all_events(f).text);
    if (f->total.received < 0)
        return;
    if (!f->services)
        add_outcomes(row, v->tiles, &f->total);
    field_add(row, f->services ? "read in %s" : "in %s", format_duration(f->span_ms).text);
}

static void add_journal(struct fields *t, const struct view *v)
{
    const struct figures *f = v->figures;
    const struct reader *e = &f->events_reader;
    uint64_t bad = e->malformed + e->torn + e->oversized + f->log_reader.malformed +
                   f->log_reader.torn + f->log_reader.oversized;
    struct field *row = fields_add(t, bad ? 6 : 1, "journal");

    if (bad)
        field_add(row, "%" PRIu64 " bad line%s", bad, PLURAL_S(bad));
    field_add(row, "%s", format_bytes((double)f->journal_bytes).text);
    if (f->disk_free >= 0)
        field_add(row, "%s free", format_bytes((double)f->disk_free).text);
}

static void add_services(struct fields *t, const struct view *v)
{
    const struct service_summary *s = v->figures->services;
    struct field *row = fields_add(t, 8, "services");
    int64_t stuck = 0;
    int64_t behind = 0;
    int64_t unknown = 0;

    for (size_t i = 0; i < s->all.count; i++) {
        stuck += s->all.items[i].state != GROUP_KEEPS_UP || s->all.items[i].beyond;
        behind += s->all.items[i].is_behind;
        unknown += service_lag_doubt(&s->all.items[i]) != NULL;
    }
    row->style = judged(v, HEALTH_SERVICES);
    field_add(row, "%zu", s->all.count);
    if (stuck || !unknown)
        field_add(row, "%s stuck", stuck ? format_count(stuck).text : "none");
    if (unknown)
        field_add(row, "%s with unknown lag", format_count(unknown).text);
    if (behind)
        field_add(row, "%s behind", format_count(behind).text);
    row = fields_add(t, 7, "refused (DLQ)");
    row->style = s->refused ? STYLE_WARN : STYLE_TEXT;
    if (v->figures->health.alarms[HEALTH_DLQ].problem.is_unjudged)
        field_add(row, "unknown");
    else
        field_add(row, "%s open", format_count(s->refused).text);
    if (s->refused_by_nobody)
        field_add(row, "%s by no known service", format_count(s->refused_by_nobody).text);
}

static void take_flow(struct fields *t, const struct view *v, bool is_narrow)
{
    add_rates(t, v, is_narrow);
    if (v->figures->services) {
        add_lag(t, v);
        add_services(t, v);
    } else {
        add_success(t, v, is_narrow);
        add_lag(t, v);
        add_refused(t, v);
        add_handler(t, v);
        add_latency(t, v);
    }
    add_totals(t, v);
    add_journal(t, v);
}

int panel_flow_rows(const struct view *v)
{
    struct fields t = {.count = 0};

    take_flow(&t, v, false);
    return t.count;
}

void panel_flow(struct screen *s, const struct view *v, struct rect r)
{
    bool is_frozen = v->tiles != v->figures;
    struct fields t = {.count = 0};

    r = panel_frame(
        s, r, STYLE_FRAME, is_frozen ? "Flow at stop" : "Flow",
        format_text("%s%s", is_frozen ? "frozen, " : "", all_events(v->figures).text).text);
    take_flow(&t, v, r.width < RATES_WIDTH);
    fields_put(&t, s, r);
}

/* ---- health ---- */

static struct field *add_marked(struct fields *t, enum level level, struct panel_mark mark,
                                const char *name)
{
    struct field *row = fields_add(t, (int)level, format_text("%s %s", mark.symbol, name).text);

    row->label_style = mark.style;
    row->style = level > LEVEL_OK ? mark.style : STYLE_TEXT;
    return row;
}

static void take_health(struct fields *t, const struct view *v)
{
    const struct figures *f = v->figures;

    for (int i = 0; i < f->tracker_count; i++) {
        const struct figures *of = &f->trackers[i];
        struct field *row = add_marked(t, of->health.level, panel_mark(of, of->health.level),
                                       panel_name(of->name, 14).text);

        field_add(row, "%s", figures_state_word(of));
        if (isfinite(of->rate_10s))
            field_add(row, "%s/s", format_rate(of->rate_10s).text);
        field_add(row, "%s waiting", format_count_or_na(of->lag.messages).text);
    }
    for (int i = 0; i < HEALTH_RULES; i++) {
        int rule = f->health.ranking[i];
        const struct alarm *found = &f->health.alarms[rule];

        if (!found->problem.is_repeat)
            field_add(add_marked(t, found->problem.level, panel_mark_finding(v, rule),
                                 health_rules[rule]->name),
                      "%s", found->screen_text);
    }
}

int panel_health_rows(const struct view *v)
{
    struct fields t = {.count = 0};

    take_health(&t, v);
    return t.count;
}

void panel_health(struct screen *s, const struct view *v, struct rect r)
{
    const struct figures *f = v->figures;
    struct fields t = {.count = 0};
    struct text_buffer note =
        format_text("%s, %s since %s", health_passed(&f->health).text, panel_mark_verdict(v).name,
                    figures_moment(f, panel_verdict_since_ms(v), TO_SECONDS).text);

    take_health(&t, v);
    fields_put(&t, s, panel_frame(s, r, STYLE_FRAME, "Verdict", note.text));
}
