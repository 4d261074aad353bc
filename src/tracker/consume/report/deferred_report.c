#include "tracker/consume/report/deferred_report.h"

#include "base/utf8.h"
#include "record/log/hold_report.h"
#include "record/log/log_event.h"
#include "tracker/consume/fate.h"
#include "tracker/consume/report/order_set.h"
#include "record/letters/cause.h"
#include "record/letters/fault.h"
#include <sys/param.h>

#define LOOK_MS      1000  /* no line about a handler that is down for a shorter time */
#define NEW_CAUSE_MS 10000 /* between two lines about an outage whose errors keep changing */

/* ---- the metrics ---- */

/* Counts the events with other keys that have waited for a minute behind the failing first event of
 * their order. */
static int64_t count_behind_order(const struct deferral *first, const struct lane_env *env)
{
    const struct waitlist_chain *key = first->in[CHAIN_KEY].chain;
    int64_t count = 0;

    if (first->in[CHAIN_ORDER].previous || !schedule_has_failed(&first->schedule))
        return 0;
    for (const struct deferral *d = first->in[CHAIN_ORDER].next; d; d = d->in[CHAIN_ORDER].next)
        if (!key || d->in[CHAIN_KEY].chain != key)
            count += env->wall_ms - d->schedule.since_ms >= DEFERRED_LASTING_MS;
    return count;
}

static void count_records(struct lane *const *lanes, size_t count, const struct lane_env *env,
                          struct deferred_metrics *m)
{
    LOCAL_ORDER_SET orders = order_set_for(env->deferred.count);
    LOCAL_ORDER_SET lasting = order_set_for(env->deferred.count);

    for (size_t i = 0; i < count; i++) {
        for (const struct deferral *d = lanes[i]->deferred.waitlist->all.first; d;
             d = d->link.next) {
            int64_t since_ms = d->schedule.since_ms;

            if (state_is_pending(d->schedule.state)) /* it counts as lag */
                continue;
            m->records++;
            m->behind_one_id = MAX(m->behind_one_id, count_behind_order(d, env));
            m->failing += schedule_has_failed(&d->schedule);
            m->orders += order_set_add(&orders, d->order_hash);
            if (env->wall_ms - since_ms >= DEFERRED_LASTING_MS)
                m->lasting += order_set_add(&lasting, d->order_hash);
            if (m->since_ms == 0 || since_ms < m->since_ms)
                m->since_ms = since_ms;
        }
    }
}

struct deferred_metrics deferred_report_count(const struct deferred_report *logged,
                                              struct lane *const *lanes, size_t count,
                                              const struct lane_env *env)
{
    const struct lane_policy *policy = env->policy;
    const struct waitlist_sums *sums = &env->deferred;
    const char *error = error_tally_top(&sums->causes);
    struct deferred_metrics m = {
        .is_known = (policy->processor && !policy->watches) || sums->count > 0,
        .is_full = logged->is_full,
        .drops = !policy->dlq_topic,
        .lead = error_tally_top_lead(&sums->causes),
    };

    if (!m.is_known)
        return m;
    count_records(lanes, count, env, &m);
    if (m.since_ms > 0 && !policy->watches && schedule_has_deadline(&env->schedule))
        m.until_ms = m.since_ms + policy->patience.limit_ms;
    utf8_copy(m.error, sizeof(m.error), error ? error : "");
    return m;
}

/* ---- conditions ---- */

static bool is_down(const struct deferred_report *logged, const struct lane_env *env)
{
    int64_t look_ms = env->schedule.last_failure.is_over_quota ? RECENT_ANSWERS_QUOTA_MS : LOOK_MS;

    if (env->schedule.down_ms == 0)
        return false;
    return logged->is_down || env->now_ms - env->schedule.down_ms >= look_ms;
}

static const char *remedy_for_down(const struct lane_env *env)
{
    if (env->schedule.last_failure.is_over_quota)
        return "wait until the endpoint's quota resets, and set processor.max_rate below it";
    if (env->schedule.locked_out_ms > 0)
        return "check the credentials in processor.token_file, processor.headers or "
               "processor.oauth_*; the orders wait without a limit";
    if (env->answers.error.lead)
        return lead_advice(env->answers.error.lead);
    return "repair the handler";
}

static void log_down(struct deferred_report *logged, const struct lane_env *env)
{
    const struct schedule_last_failure *last = &env->schedule.last_failure;
    int64_t failing_ms = env->now_ms - env->schedule.failing_ms;
    bool may_be_deployment = last->is_absent && failing_ms < HOLD_GRACE_MS;
    LOCAL_STRBUF remedy = {0}, line = {0};

    strbuf_adds(&remedy, remedy_for_down(env));
    if (schedule_has_deadline(&env->schedule) && !schedule_is_braked(&env->schedule))
        strbuf_adds(&remedy, "; the orders are tried again until retry.keep_trying is over, and "
                             "once one succeeds, all the others are retried");
    logged->down_partition = last->partition;
    logged->down_cause = fault_of_error(last->error);
    logged->down_said_ms = env->now_ms;
    log_with(env->log, EVENT_CIRCUIT_BREAKER_OPENED, cause_first_line(&line, last->error),
             LOG_INT("partition", last->partition), LOG_INT("offset", last->offset),
             LOG_TEXT("reason", record_reason_name(last->reason)),
             LOG_INT("pause_ms", SCHEDULE_REQUEST_MS),
             LOG_INT("waiting", (int64_t)env->deferred.count), LOG_INT("failing_ms", failing_ms),
             LOG_JSON("may_be_deployment", may_be_deployment ? "true" : "false"),
             LOG_TEXT("remedy", remedy.data));
}

/* Whoever has repaired the first cause of an outage needs to hear of the next. */
static bool has_new_cause(const struct deferred_report *logged, const struct lane_env *env)
{
    if (env->now_ms - logged->down_said_ms < NEW_CAUSE_MS)
        return false;
    return fault_of_error(env->schedule.last_failure.error) != logged->down_cause;
}

static void warn_of_down(struct deferred_report *logged, const struct lane_env *env)
{
    bool was_down = logged->is_down;

    logged->is_down = is_down(logged, env);
    if (logged->is_down && (!was_down || has_new_cause(logged, env)))
        log_down(logged, env);
    if (was_down && !logged->is_down)
        log_with(env->log, EVENT_CIRCUIT_BREAKER_CLOSED, NULL,
                 LOG_INT("partition", logged->down_partition));
}

static const char *remedy_for_full(const struct lane_env *env)
{
    if (fate_rejects_all(env))
        return "each order that is rejected again now becomes a dead letter; unless the orders are "
               "invalid, run monitor --pause until the handler is repaired";
    return "repair the cause, or raise tracker.max_buffered_bytes; a lower retry.keep_trying makes "
           "dead letters of the orders instead";
}

/* Each record that ends makes room for one more, so the condition ends only well below the
 * limit. */
static void warn_of_full(struct deferred_report *logged, const struct lane_env *env)
{
    const struct waitlist_sums *sums = &env->deferred;

    if (!logged->is_full && sums->count > 0 && sums->bytes >= sums->max_bytes) {
        LOCAL_STRBUF line = {0};

        logged->is_full = true;
        log_with(env->log, EVENT_DEFERRED_FULL,
                 cause_first_line(&line, error_tally_top(&sums->causes)),
                 LOG_INT("records", (int64_t)sums->count), LOG_INT("bytes", (int64_t)sums->bytes),
                 LOG_TEXT("remedy", remedy_for_full(env)));
    } else if (logged->is_full && sums->bytes <= sums->max_bytes / 10 * 9) {
        logged->is_full = false;
        log_plain(env->log, EVENT_DEFERRED_NOT_FULL, NULL);
    }
}

void deferred_report_log(struct deferred_report *logged, const struct lane_env *env)
{
    warn_of_down(logged, env);
    warn_of_full(logged, env);
}
