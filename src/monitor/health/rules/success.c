/* Do enough orders succeed? The last minute counts, or in a slow flow the last orders. A burst of
 * failures counts at once. The alarm ends when nothing is left to do about the failures. */

#include "monitor/health/rules/shared.h"

#include <inttypes.h>

#include "monitor/health/real_failures.h"
#include "monitor/health/retried.h"

/* For the first three, `value` is the share that has succeeded, and `limit` the percentage that it
 * is compared with. */
enum kind {
    OF_BURST,
    OF_MINUTE,
    OF_LAST_ORDERS,
    TOO_FEW,
    NO_OUTCOME,
    ALL_CLOSED,
    AT_WATCHER,
    REFUSALS_UNKNOWN
};

static struct problem rate(const struct figures *f, enum kind kind, enum level level, double share)
{
    struct problem p = problem_alarm((int)kind, level, 0);

    p.value = share;
    p.limit = level == LEVEL_CRIT ? f->settings->success_crit : f->settings->success_warn;
    return p;
}

static struct problem steady_rate(const struct figures *f)
{
    const struct figure_window minute = real_failures_in_minute(f);
    bool has_minute = minute.received >= RULE_SAMPLE_MIN;
    double percent = 100.0 * (has_minute ? minute : real_failures_of_last(f)).success;
    enum level level = LEVEL_OK;

    if (percent < f->settings->success_warn)
        level = LEVEL_WARN;
    if (percent < f->settings->success_crit)
        level = LEVEL_CRIT;
    return rate(f, has_minute ? OF_MINUTE : OF_LAST_ORDERS, level, percent / 100.0);
}

static struct problem burst_rate(const struct figures *f)
{
    const struct figure_window ten = real_failures_in_10s(f);
    enum level level = LEVEL_OK;

    if (rule_is_burst(ten.failed, ten.received, 1 - f->settings->success_warn / 100))
        level = LEVEL_WARN;
    if (rule_is_burst(ten.failed, ten.received, 1 - f->settings->success_crit / 100))
        level = LEVEL_CRIT;
    return rate(f, OF_BURST, level, ten.success);
}

/* A job may dismiss refusals as fast as they come, so a minute must have passed without one. */
static bool are_last_failures_closed(const struct figures *f)
{
    if (!f->flow->answers || !completeness_can_judge(&f->completeness) ||
        f->completeness.is_recent_only)
        return false;
    if (f->has_dropped || f->now_ms - f->last_failed_ms < MINUTE_MS)
        return false;
    return !figures_have_open_refusal(f, f->first_failed_ms);
}

/* Such a tracker never learns that they are closed. In a pause, no new order displaces them either,
 * so its pod would stay unready. The watcher knows nothing of dropped orders. */
static bool are_last_failures_at_watcher(const struct figures *f)
{
    return f->inbox->is_at_watcher && !f->has_dropped;
}

/* A refund does not make a good share unknown. */
static bool are_last_too_few(const struct figures *f, enum level level)
{
    int64_t judged = real_failures_of_last(f).received;

    return (level == LEVEL_OK && judged > 0 ? f->last_count : judged) < RULE_SAMPLE_MIN;
}

static struct problem choose(const struct figures *f, struct problem steady, struct problem burst)
{
    if (burst.level > steady.level)
        return burst;
    if (steady.kind == OF_LAST_ORDERS && are_last_too_few(f, steady.level))
        return problem_unknown(TOO_FEW);
    if (steady.kind == OF_LAST_ORDERS && steady.level > LEVEL_OK && are_last_failures_at_watcher(f))
        return problem_unjudged(AT_WATCHER);
    if (steady.kind == OF_LAST_ORDERS && steady.level > LEVEL_OK && are_last_failures_closed(f))
        return problem_none(ALL_CLOSED);
    if (steady.level == LEVEL_OK && figures_lack_outcomes(f))
        return problem_none(NO_OUTCOME);
    return steady;
}

static struct problem judge(const struct figures *f)
{
    struct problem burst;
    struct problem p;

    if (f->services)
        return PROBLEM_ABSENT;
    burst = burst_rate(f);
    p = choose(f, steady_rate(f), burst);
    if (p.level == LEVEL_OK && figures_may_lack_refusals(f))
        return problem_unjudged(REFUSALS_UNKNOWN);
    p.at_once = burst.level;
    return p;
}

/* ---- in words ---- */

/* The figures beside the rule then have another share. */
static bool lacks_some(const struct figures *f, const struct problem *p)
{
    if (p->kind == OF_BURST)
        return real_failures_in_10s(f).received < f->last_10s.received;
    if (p->kind == OF_MINUTE)
        return real_failures_in_minute(f).received < f->minute.received;
    return p->kind <= TOO_FEW && real_failures_of_last(f).received < f->last_count;
}

/* The rule judges only outcomes, so "100 % have succeeded" would contradict the success rate. */
static bool hides_failing(const struct figures *f, const struct problem *p)
{
    return p->level == LEVEL_OK && p->kind <= OF_LAST_ORDERS && f->success_rate.failing > 0;
}

static void word_outcomes(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    const char *only = p->level > LEVEL_OK ? "Only " : "";
    const char *went_well =
        figures_only_takes(f) ? "were taken without a known refusal" : "have succeeded";
    struct text_buffer share = format_percent(p->value);

    switch ((enum kind)p->kind) {
    case OF_BURST:
    case OF_MINUTE:
        strbuf_addf(&w->what, "%s%s of the records %s in %d s (minimum %g %%)", only, share.text,
                    went_well, p->kind == OF_BURST ? 10 : 60, p->limit);
        break;
    case OF_LAST_ORDERS:
        strbuf_addf(&w->what, "%s%s of the last %" PRId64 " records %s (minimum %g %%)", only,
                    share.text, real_failures_of_last(f).received, went_well, p->limit);
        break;
    case TOO_FEW:
        strbuf_addf(&w->what, "too few records so far: %" PRId64,
                    real_failures_of_last(f).received);
        break;
    case NO_OUTCOME:
        strbuf_adds(&w->what, "the journal has no new outcome in 60 s");
        break;
    case ALL_CLOSED:
        strbuf_adds(&w->what, "all refused orders have been dealt with");
        break;
    case AT_WATCHER:
        strbuf_adds(&w->what, "the watcher's monitor reports the earlier refusals");
        break;
    case REFUSALS_UNKNOWN:
        strbuf_adds(&w->what, "refusals may be unknown");
        break;
    }
    if (lacks_some(f, p))
        strbuf_adds(&w->what, ", not counting give-ups and repaired refusals");
}

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    if (p->level >= LEVEL_WARN)
        w->keys = KEYS_OF_LATEST_REFUSED;
    if (hides_failing(f, p))
        strbuf_adds(&w->what, "refusals are within the limit");
    else
        word_outcomes(f, p, w);
    if (p->level < LEVEL_WARN && retried_count(f) > 0) /* they are in no share of this rule */
        strbuf_addf(&w->what, "; %s retrying", format_count(retried_count(f)).text);
}

const struct health_rule rule_success = {.name = "success",
                                         .subject = "too few orders succeed",
                                         .end = "Enough orders succeed again",
                                         .judge = judge,
                                         .word = word};
