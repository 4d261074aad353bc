/* How long after they were made are the orders handled? The wait of a finished order's line behind
 * earlier records does not count. A delay is over when later orders were in time, or when the
 * outage that caused it has ended. A note then names it for 15 minutes.
 *
 * An event does not count if it was never answered, was created before the tracker started, was
 * sent again, or was over 10 seconds old when it reached Kafka. With little traffic, the last 100
 * events count, and five of them may be slow. */

#include "monitor/health/rules/shared.h"

#include <math.h>
#include <sys/param.h>

#include "monitor/health/hold_advice.h"
#include "text/plural.h"

#define LATENCY_MS ((FIGURES_MINUTE + 1) * INT64_C(1000)) /* so old is the oldest latency in p99 */

enum kind {
    IN_TIME,
    IN_TIME_AGAIN,
    COMMITTED_WITHIN,
    BACKLOG_OF_THE_START,
    TOO_FEW,
    DELAYED,
    WERE_DELAYED,
    WAS_OUTAGE,
};

/* Of the last minute, or in a slow flow of the last orders; -1 if there are too few. */
static int64_t latency_of(const struct figures *f)
{
    return f->latency.p99 >= 0 ? f->latency.p99 : f->latency_last;
}

/* Orders that are older than the tracker's run waited for its start. Their latency says nothing
 * about the tracker, for instance at its first contact with a topic. */
static bool is_backlog_of_start(const struct figures *f)
{
    if (f->latency.p99 < 0 || f->start_age_ms < 0)
        return false;
    return f->is_backlog || f->start_age_ms < LATENCY_MS;
}

/* All late orders were made before the end of an outage. */
static bool is_due_to_outage(const struct figures *f)
{
    return f->flow->late.last_ms > 0 && f->flow->late.last_ms <= figures_resumed_ms(f);
}

static bool are_too_many_late(const struct figures *f)
{
    return latency_of(f) > f->settings->latency_warn_ms;
}

/* Late orders stay in the percentiles for a while. Where they come again and again, it takes so
 * many orders in a row that it is no chance. */
static bool are_later_orders_in_time(const struct figures *f)
{
    double expected_late = (double)f->flow->in_time * f->late_share;

    if (f->latency.p99 >= 0)
        return !are_too_many_late(f) || expected_late >= 3;
    if (are_too_many_late(f) && f->are_late_apart)
        return expected_late >= 5; /* a wrong end would last long enough to reach the chat */
    return f->flow->in_time >= FLOW_SUMMARY_IN_TIME;
}

/* One slow order does not bring back a delay that was over. */
static bool is_latest_run_brief(const struct figures *f)
{
    if (are_too_many_late(f) || is_due_to_outage(f))
        return false;
    return f->flow->late.last_ms - f->flow->late_run_ms < TRACKER_LOG_OUTAGE_MS;
}

static bool is_delay_over(const struct figures *f)
{
    bool has_caught_up = f->lag.messages <= 0 || f->flow->log.caught_up_ms > f->flow->late.last_ms;

    return are_later_orders_in_time(f) || (is_due_to_outage(f) && has_caught_up);
}

static bool is_idle(const struct figures *f)
{
    return f->lag.messages == 0 && f->lag.age_ms < f->event_age_ms;
}

/* New orders wait behind the backlog of an outage, so they are late, too. */
static bool is_catching_up(const struct figures *f)
{
    int64_t first_ms = delays_latest(&f->flow->delays, f->now_ms, 0).first_ms;

    if (first_ms == 0 || first_ms > figures_resumed_ms(f))
        return false;
    return f->lag.trend == TREND_DRAINING || f->now_ms - figures_resumed_ms(f) < MINUTE_MS;
}

/* The delay began before a pause was over, and no minute has been in time since. */
static bool is_backlog_of_pause(const struct figures *f)
{
    int64_t first_ms = delays_latest(&f->flow->delays, f->now_ms, 0).first_ms;
    const struct figures *t;

    for (int i = 0; first_ms > 0 && (t = figures_tracker(f, i)); i++)
        if (first_ms <= t->flow->log.pause_ended_ms)
            return true;
    return false;
}

/* The tracker is catching up, is meant to let orders wait, or the rule `processor` says how bad
 * things are. */
static bool has_known_cause(const struct figures *f)
{
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        if (t->retries && retry_report_holds_up(t->retries, t->flow->log.metrics_ms))
            return true;
        if (t->flow->log.metrics.max_rate > 0 || t->liveness.hold.reason == HOLD_QUOTA)
            return true;
        if (t->liveness.hold.is_down && hold_is_in_grace(&t->liveness.hold, f->now_ms))
            return true;
    }
    if (f->is_excused || is_backlog_of_pause(f))
        return true;
    return is_due_to_outage(f) || is_catching_up(f);
}

/* A watcher sees only commits, which other programs make every few seconds. The percentiles of
 * several trackers then say nothing either, and each tracker is judged by its own. */
static bool has_watcher(const struct figures *f)
{
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++)
        if (t->flow->is_watched)
            return true;
    return false;
}

static struct problem judge_present(const struct figures *f)
{
    int64_t latency_ms = latency_of(f);
    enum level level = LEVEL_OK;
    struct delay delay;

    if (latency_ms < 0)
        return problem_unknown(TOO_FEW);
    if (latency_ms > f->settings->latency_warn_ms)
        level = LEVEL_WARN;
    if (latency_ms > f->settings->latency_crit_ms)
        level = LEVEL_CRIT;
    if (level > LEVEL_OK && is_backlog_of_start(f))
        return problem_none(BACKLOG_OF_THE_START);
    if (has_watcher(f))
        return problem_none(COMMITTED_WITHIN);
    if (level == LEVEL_OK)
        return problem_none(IN_TIME);
    if (is_delay_over(f) || is_idle(f))
        return problem_none(IN_TIME_AGAIN);
    if (has_known_cause(f))
        level = LEVEL_WARN;
    delay = delays_latest(&f->flow->delays, f->now_ms, 0);
    if (!delay.first_ms)
        return problem_halt(f, DELAYED, level, latency_ms);
    return problem_halt(f, DELAYED, level, f->now_ms - MAX(delay.first_ms, f->flow->relapse_ms));
}

/* True if the period is recent, was no mere moment, and has made orders late. */
static bool has_delayed(const struct figures *f, const struct period *p)
{
    if (!period_is_recent(p, f->now_ms) || p->last_ms - p->first_ms < TRACKER_LOG_OUTAGE_MS)
        return false;
    return f->flow->late.last_ms >= p->first_ms;
}

static struct problem past_delay(const struct figures *f, enum kind kind, int64_t first_ms,
                                 int64_t last_ms)
{
    struct problem p = problem_alarm((int)kind, LEVEL_WARN, first_ms);

    if (is_delay_over(f) || is_latest_run_brief(f))
        return problem_over((int)kind, first_ms, last_ms);
    p.until_ms = last_ms;
    p.is_symptom = true;
    return p;
}

/* Returns `present` if nothing has delayed the orders lately. */
static struct problem judge_past(const struct figures *f, struct problem present)
{
    const struct period *outage = &f->flow->log.outage;
    const struct period *late = &f->flow->late;
    struct delay when;

    if (period_is_recent(outage, f->now_ms)) {
        if (!*outage->why || !has_delayed(f, outage))
            return present;
        return past_delay(f, WAS_OUTAGE, outage->first_ms, outage->last_ms);
    }
    if (late->count * 100 <= f->quarter.received) /* a few slow orders are no delay */
        return present;
    if (!has_delayed(f, late))
        return present;
    when = delays_latest(&f->flow->delays, f->now_ms, TRACKER_LOG_OUTAGE_MS);
    if (when.last_ms < late->first_ms) /* the late orders are spread evenly */
        return past_delay(f, WERE_DELAYED, late->first_ms, late->last_ms);
    return past_delay(f, WERE_DELAYED, when.first_ms, when.last_ms);
}

static struct problem judge(const struct figures *f)
{
    struct problem present;

    if (f->services)
        return PROBLEM_ABSENT;
    present = judge_present(f);
    if (present.level >= LEVEL_WARN || f->tracker_count || f->flow->is_watched)
        return present;
    return judge_past(f, present);
}

/* ---- in words ---- */

#define CAUGHT_UP "the tracker has caught up"

static void add_handler(const struct processor_metrics *m, struct strbuf *out)
{
    double answer_ms = processor_metrics_answer_ms(m);

    if (isfinite(answer_ms))
        strbuf_addf(out, ", the handler takes %s", format_latency(llround(answer_ms)).text);
    if (m->unanswered > 0)
        strbuf_addf(out, ", and %s recent attempt%s got no answer",
                    format_count(m->unanswered).text, PLURAL_S(m->unanswered));
}

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    struct text_buffer latency = format_latency(latency_of(f));
    bool has_caught_up = p->is_over && f->liveness.hold.reason == HOLD_NONE;

    switch ((enum kind)p->kind) {
    case IN_TIME:
        strbuf_addf(&w->what, "orders are handled within %s", latency.text);
        break;
    case IN_TIME_AGAIN:
        strbuf_adds(&w->what, "no order is delayed now");
        break;
    case COMMITTED_WITHIN:
        strbuf_addf(&w->what, "orders are committed within %s", latency.text);
        break;
    case BACKLOG_OF_THE_START:
        if (f->is_backlog)
            strbuf_adds(&w->what, "the backlog from before the start is being processed");
        else
            strbuf_adds(&w->what, "orders are late, but may only have waited for the start");
        break;
    case TOO_FEW:
        strbuf_adds(&w->what, "too few orders so far");
        break;
    case DELAYED:
        strbuf_adds(&w->what, "Orders are delayed");
        if (hold_advice_add_hanging(f, &w->cause)) {
            strbuf_addf(&w->cause, ", so those are %s late", latency.text);
            strbuf_adds(&w->remedy, "give the endpoint's own calls a short timeout");
            break;
        }
        strbuf_addf(&w->cause, "they are handled %s after they were made", latency.text);
        add_handler(&f->processor, &w->cause);
        rule_add_workers_remedy(f, &w->remedy);
        break;
    case WERE_DELAYED:
        strbuf_adds(&w->what, "Orders were delayed");
        if (has_caught_up)
            strbuf_adds(&w->cause, CAUGHT_UP);
        else if (!p->is_over)
            strbuf_adds(&w->cause, "the warning ends when new orders are in time");
        break;
    case WAS_OUTAGE:
        strbuf_adds(&w->what, f->flow->log.outage.why);
        if (f->flow->log.outage.count > 1)
            strbuf_adds(&w->what, " at times");
        strbuf_adds(&w->cause, "orders were delayed afterwards");
        if (has_caught_up)
            strbuf_adds(&w->cause, ", but " CAUGHT_UP);
        break;
    }
}

const struct health_rule rule_latency = {.name = "latency",
                                         .subject = "orders are delayed",
                                         .end = "Orders are handled in time again",
                                         .judge = judge,
                                         .word = word};
