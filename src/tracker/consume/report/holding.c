/* Why does the flow hold orders? It reports one reason, which is the first of these that applies:
 *
 *   paused, journal,      These stop all orders. The log gets a line when one begins or ends.
 *   unreachable, failing
 *   memory                Likewise a state, but other partitions may go on.
 *   quota, rate,          These take turns many times a second, so a sample would flap. Each turn
 *   busy, retry           adds its time to one of them (gate.c), and the metrics have the longest.
 *
 * Orders can be retried while others queue. Lasting retries then come before `rate` and `busy`,
 * because somebody has to repair their cause. A wait of a moment is no hold.
 *
 * Two more changes cannot flap, and get a line without waiting for the metrics: a quota has clearly
 * begun, or nothing waits any more. */

#include "tracker/consume/report/holding.h"

#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "base/utf8.h"
#include "record/log/log_event.h"
#include "tracker/consume/consume_internal.h"
#include "tracker/consume/report/gate.h"
#include "tracker/consume/report/unfinished.h"

#define DROPPED_MS       (15 * MINUTE_MS) /* as long as the alarm about a dead letter lasts */
#define WALK_MS          1000
#define QUOTA_BURST_MS   10000 /* for the orders that a quota lets pass after its pause */
#define STALLED_FAILURES 4     /* more than the usual attempts of one poison order */
#define FAILED_MIN       5     /* new orders in a row; fewer may all be poison */
#define MOMENT_MS        1000

/* A hold without its details. */
struct choice {
    enum hold_reason reason;
    int64_t since_ms; /* wall clock */
    bool is_down, may_be_deployment;
};

static int64_t waited_ms(const struct gate_queue *q, const struct lane_env *env)
{
    return q->oldest ? env->now_ms - q->oldest->taken_ms : 0;
}

/* Without the retrying records, and without the finished ones that wait for their lines. */
static int64_t count_backlog(const struct consume *c)
{
    const struct source *s = c->ports.source;
    int64_t count = 0;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct lane *lane = c->lanes[i];
        int64_t next = MAX(lane->position, lane->expected);

        count += (int64_t)(lane->slots.count - lane->slots.counts[SLOT_SETTLED]);
        count += (int64_t)lane->deferred.waitlist->pending;
        if (next >= 0)
            count += MAX(s->high_watermark(s->self, lane->partition) - next, 0);
    }
    return count;
}

/* ---- what stops all orders ---- */

/* One order may fail all night, so it takes as many as make the handler
 * count as down. But a tracker gets only its share of the topic's orders, and it may have started
 * when most of them had already failed. */
static bool have_many_failed(const struct consume *c)
{
    const struct lane_env *env = &c->env;
    int64_t failed = env->schedule.failed_in_a_row;
    int64_t own = (int64_t)c->lane_count;

    if (failed < FAILED_MIN || env->now_ms - env->schedule.failing_ms < RETRY_REPORT_BRIEF_MS)
        return false;
    if (env->deferred.retrying < FAILED_MIN) /* the others were given up, or have moved */
        return false;
    if (env->successes == 0)
        failed = MAX(failed, (int64_t)env->deferred.causes.records);
    return failed * MAX(c->policy.topic_partitions, own) >= SCHEDULE_DOWN_AFTER * own;
}

/* Hardly any order causes such an answer, so a quiet shop need not wait for as many. */
static bool are_many_turned_away(const struct lane_env *env)
{
    const struct turned_away *t = &env->answers.turned_away;

    if (t->count < RECENT_ANSWERS_TURNED_AWAY || env->deferred.retrying == 0)
        return false;
    return env->now_ms - t->first_ms >= RETRY_REPORT_BRIEF_MS;
}

/* That outage is over when its orders are gone, even if older bad ones remain. */
static void forget_turned_away(struct consume *c)
{
    struct turned_away *t = &c->env.answers.turned_away;
    struct hold_evidence e = {0};
    bool are_all_older;

    if (t->count < RECENT_ANSWERS_TURNED_AWAY)
        return;
    unfinished_describe(c, &e);
    are_all_older = e.all_failing_ms && e.all_failing_ms < lane_wall_ms(&c->env, t->first_ms);
    if (e.unfinished == 0 || are_all_older)
        t->count = 0;
}

/* Without a dead letter topic, an order that has failed leaves nothing that raises an alarm. */
static bool drops_failing_orders(const struct lane_env *env)
{
    const struct recent_answers *a = &env->answers;

    if (env->policy->dlq_topic || !env->policy->patience.counts_attempts)
        return false;
    if (a->failures == 0)
        return false;
    return env->now_ms - a->first_ms >= RETRY_REPORT_BRIEF_MS &&
           env->now_ms - a->last_ms < DROPPED_MS;
}

/* Returns since when orders have only failed, if that is more than a moment, or else 0. */
static int64_t find_failing(const struct consume *c)
{
    const struct lane_env *env = &c->env;

    if (are_many_turned_away(env))
        return lane_wall_ms(env, env->answers.turned_away.first_ms);
    if (have_many_failed(c))
        return lane_wall_ms(env, env->schedule.failing_ms);
    return drops_failing_orders(env) ? lane_wall_ms(env, env->answers.first_ms) : 0;
}

/* Behind a quota, a low rate or a full window, too few orders are tried for the handler to count as
 * down. Returns since when others have waited there without any success, if for long, or else 0. */
static int64_t find_stall(const struct lane_env *env, const struct gate_queue *q)
{
    bool has_queue = q->untried > 0;
    bool is_held_up = has_queue ? env->answers.failures >= STALLED_FAILURES : q->is_blocked;
    int64_t limit_ms = has_queue ? RECENT_ANSWERS_QUOTA_MS : MINUTE_MS;
    int64_t since_ms = MAX(env->answers.success_ms, env->schedule.resumed_ms);

    if (!q->oldest || !is_held_up)
        return 0;
    since_ms = MAX(since_ms, q->oldest->taken_ms);
    return env->now_ms - since_ms >= limit_ms ? lane_wall_ms(env, since_ms) : 0;
}

/* A handler that counts as down, and a full memory, are the better explanations. */
static void look_for_blocked(struct consume *c)
{
    struct holding *h = &c->holding;
    const struct lane_env *env = &c->env;
    bool has_only_failed =
        env->answers.failures > 0 && env->wall_ms - env->success_wall_ms >= MINUTE_MS;

    if (!has_only_failed || c->deferred_report.is_down || c->deferred_report.is_full) {
        h->blocked_wall_ms = 0;
    } else if (env->now_ms >= h->blocked_due_ms) {
        h->blocked_wall_ms = unfinished_find_blocked(c);
        h->blocked_due_ms = env->now_ms + WALK_MS;
    }
}

/* Only a success ends an outage, and a gateway that mixes in a 429 does not. */
static bool is_excused_by_quota(const struct consume *c)
{
    const struct hold *present = &c->holding.report.present;
    const struct lane_env *env = &c->env;

    if (present->reason == HOLD_FAILING && env->success_wall_ms <= present->since_ms)
        return false;
    return recent_answers_excuse_failures(&env->answers, env->now_ms);
}

static struct choice find_failure(const struct consume *c, const struct gate_queue *q)
{
    const struct lane_env *env = &c->env;
    int64_t since_ms;

    if (c->has_logged_unfit)
        return (struct choice){HOLD_FAILING, env->wall_ms, .is_down = true};
    if (is_excused_by_quota(c))
        return (struct choice){0};
    if (c->deferred_report.is_down)
        return (struct choice){HOLD_FAILING, lane_wall_ms(env, env->schedule.failing_ms), true,
                               env->answers.is_absent};
    since_ms = find_failing(c);
    if (since_ms == 0)
        since_ms = find_stall(env, q);
    if (since_ms == 0)
        since_ms = c->holding.blocked_wall_ms;
    return (struct choice){.reason = since_ms ? HOLD_FAILING : HOLD_NONE, .since_ms = since_ms};
}

static const char *find_start_error(const struct consume *c)
{
    const struct processor *p = c->ports.processor;

    return p->load ? p->load(p->self).start_error : NULL;
}

static struct choice find_stop(const struct consume *c, const struct gate_queue *q)
{
    const struct lane_env *env = &c->env;

    if (c->pause.until_ms > 0)
        return (struct choice){.reason = HOLD_PAUSED, .since_ms = c->pause.since_ms};
    if (c->is_journal_blocked)
        return (struct choice){.reason = HOLD_JOURNAL, .since_ms = env->wall_ms};
    /* A new order shows at once whether this is an outage. A deferred one may wait for minutes. */
    if (lane_outage_ms(env) == 0 && find_start_error(c))
        return (struct choice){HOLD_UNREACHABLE, env->wall_ms, .is_down = env->deferred.count > 0};
    if (lane_outage_ms(env) == 0)
        return find_failure(c, q);
    return (struct choice){.reason = HOLD_UNREACHABLE,
                           .since_ms = lane_wall_ms(env, lane_outage_ms(env)),
                           .is_down = true};
}

/* ---- what delays orders ---- */

static void count_time(struct holding *h, const struct gate_queue *q, const struct lane_env *env)
{
    struct holding_time *time = &h->times[h->gate];
    int64_t from_ms = MAX(h->looked_ms, env->metrics.started_ms);
    bool was_quota = h->report.present.reason == HOLD_QUOTA;

    if (time->total_ms == 0)
        time->first_ms = from_ms;
    time->total_ms += env->now_ms - from_ms;
    h->looked_ms = env->now_ms;
    h->gate = gate_find(q, env);
    if (h->gate == HOLD_QUOTA)
        h->quota_ms = env->now_ms;
    else if (was_quota && h->gate != HOLD_NONE && env->now_ms - h->quota_ms < QUOTA_BURST_MS)
        h->gate = HOLD_QUOTA;
}

static enum hold_reason longest_gate(const struct holding *h)
{
    enum hold_reason longest = h->gate;

    for (int reason = HOLD_NONE; reason < HOLD_REASONS; reason++)
        if (h->times[reason].total_ms > h->times[longest].total_ms)
            longest = (enum hold_reason)reason;
    return longest;
}

static struct choice choose_gate(const struct consume *c, enum hold_reason reason)
{
    const struct holding_time *time = &c->holding.times[reason];
    int64_t since_ms = time->total_ms > 0 ? time->first_ms : c->env.now_ms;

    return (struct choice){.reason = reason, .since_ms = lane_wall_ms(&c->env, since_ms)};
}

static struct choice choose_retry(const struct consume *c, const struct retry_report *r,
                                  const struct deferred_metrics *deferred)
{
    int64_t since_ms = r->listed > 0 ? r->orders[0].since_ms : c->env.wall_ms;

    if (deferred->since_ms > 0)
        since_ms = MIN(since_ms, deferred->since_ms);
    return (struct choice){.reason = HOLD_RETRY, .since_ms = since_ms};
}

/* True if more orders wait than the rate allows in a second. */
static bool exceeds_rate(const struct consume *c, const struct gate_queue *q)
{
    const struct waitlist_sums *deferred = &c->env.deferred;
    int64_t waiting = count_backlog(c);

    if (q->has_due_deferred)
        waiting += (int64_t)(deferred->retrying - deferred->causes.records);
    return (double)waiting * (double)c->env.pace.rate.gap_us > 1e6;
}

/* The log may already have an error about these orders, which needs its reason. */
static bool has_quota_begun(const struct consume *c)
{
    const struct holding *h = &c->holding;

    if (h->gate != HOLD_QUOTA || c->deferred_report.is_full)
        return false;
    if (c->deferred_report.is_down)
        return true;
    return h->times[HOLD_QUOTA].total_ms >= RETRY_REPORT_BRIEF_MS;
}

/* In a healthy flow, some orders are always on their way. */
static bool is_nothing_held(const struct consume *c, const struct gate_queue *q)
{
    if (q->untried + q->repeats + q->sleeping + c->env.deferred.retrying > 0)
        return false;
    if (c->deferred_report.is_full || waited_ms(q, &c->env) >= MOMENT_MS)
        return false;
    return count_backlog(c) <= (int64_t)c->env.in_flight;
}

static struct choice find_delay(const struct consume *c, const struct gate_queue *q)
{
    const struct lane_env *env = &c->env;
    bool has_waited = waited_ms(q, env) >= RETRY_REPORT_BRIEF_MS;
    enum hold_reason gate = longest_gate(&c->holding);
    struct deferred_metrics deferred;
    struct retry_report r;
    bool is_rate;

    if (c->deferred_report.is_full)
        return choose_gate(c, HOLD_MEMORY);
    if (c->holding.gate == HOLD_NONE || is_nothing_held(c, q))
        return (struct choice){0};
    if (gate == HOLD_NONE && has_waited)
        gate = c->holding.gate;
    if (gate == HOLD_QUOTA || has_quota_begun(c))
        return choose_gate(c, HOLD_QUOTA);

    metrics_find_retries(c, &r);
    deferred = deferred_report_count(&c->deferred_report, c->lanes, c->lane_count, env);
    is_rate = gate == HOLD_RATE && exceeds_rate(c, q);
    if (is_rate) /* a stop also defers orders that have only waited */
        deferred.lasting = MIN(deferred.lasting, (int64_t)env->deferred.causes.records);
    if (deferred_metrics_need_person(&deferred, env->wall_ms) ||
        retry_report_is_lasting(&r, env->wall_ms))
        return choose_retry(c, &r, &deferred);
    if (is_rate)
        return choose_gate(c, HOLD_RATE);
    if (gate == HOLD_RETRY && retry_report_holds_up(&r, env->wall_ms))
        return choose_retry(c, &r, &deferred);
    /* Right after a pause or an outage, the handler is not why the orders have waited. */
    if (has_waited && !hold_stops_all(c->holding.report.present.reason))
        return choose_gate(c, HOLD_BUSY);
    return deferred.records > 0 ? choose_retry(c, &r, &deferred) : (struct choice){0};
}

/* True if a new order has waited for more than a moment, and not for a rate or a quota. */
static bool lacks_places(const struct consume *c)
{
    if (c->holding.gate == HOLD_RATE || c->holding.gate == HOLD_QUOTA)
        return false;
    for (size_t i = 0; i < c->lane_count; i++) {
        const struct slot *ready = slots_first(&c->lanes[i]->slots, SLOT_READY);

        if (ready && c->env.now_ms - ready->taken_ms >= MOMENT_MS)
            return true;
    }
    return false;
}

/* Hanging requests time out together, and those that follow count as hanging only after a while.
 * So a finding lasts for one more timeout. Only the policy of an endpoint has that time. */
static void look_for_hanging(struct consume *c)
{
    struct holding *h = &c->holding;
    const struct lane_env *env = &c->env;

    if (env->policy->timeout_ms == 0 || env->now_ms < h->hanging_due_ms)
        return;
    h->hanging_due_ms = env->now_ms + WALK_MS;
    if (lacks_places(c) && 2 * lane_count_hanging(c->lanes, c->lane_count, env) > env->in_flight)
        h->hanging_to_ms = env->now_ms + env->policy->timeout_ms + WALK_MS;
}

/* ---- the evidence ---- */

void holding_write_evidence(const struct consume *c, struct json_writer *w)
{
    struct hold_evidence e = {.worked_ms = c->env.success_wall_ms, .unfinished = -1};

    if (c->phase == CONSUME_RUNNING || c->policy.lane.is_drain) /* a stop drops what waits */
        unfinished_describe(c, &e);
    hold_evidence_write(&e, w);
}

/* ---- the report ---- */

static void name_error(struct hold *hold, int status, const char *text)
{
    hold->status = status;
    utf8_copy(hold->error, sizeof(hold->error), text);
}

static void add_details(struct hold *hold, const struct consume *c, const struct gate_queue *q)
{
    const struct lane_env *env = &c->env;
    const struct recent_answers *a = &env->answers;
    int64_t quota_ms = quota_due_ms(&env->pace.quota, true);

    hold->records = count_backlog(c) + (int64_t)env->deferred.retrying;
    hold->waited_ms = waited_ms(q, env);
    hold->is_hanging = !hold_stops_all(hold->reason) && env->now_ms < c->holding.hanging_to_ms;
    if (q->oldest && q->oldest->state == SLOT_ATTEMPTING)
        hold->is_unanswered = env->now_ms - q->oldest->started_ms >= MINUTE_MS;
    if (hold->reason == HOLD_FAILING && c->holding.blocked_wall_ms)
        hold->shared =
            env->policy->ordering == LANE_ORDER_PARTITION ? SHARED_BY_PARTITION : SHARED_BY_KEY;
    switch (hold->reason) {
    case HOLD_PAUSED:
        hold->until_ms = c->pause.until_ms;
        break;
    case HOLD_UNREACHABLE:
        name_error(hold, 0, find_start_error(c) ? find_start_error(c) : env->unavailable_why);
        break;
    case HOLD_QUOTA:
        name_error(hold, a->quota_error.status, a->quota_error.text);
        hold->until_ms = quota_ms > env->now_ms ? lane_wall_ms(env, quota_ms) : 0;
        break;
    case HOLD_FAILING:
    case HOLD_MEMORY:
    case HOLD_RETRY:
        name_error(hold, a->error.status, a->error.text);
        hold->lead = a->error.lead;
        break;
    case HOLD_NONE:
    case HOLD_JOURNAL:
    case HOLD_RATE:
    case HOLD_BUSY:
        break;
    }
}

/* What a hold keeps while it lasts, so that its level does not come and go. */
static void carry_over(struct hold *next, const struct hold *before)
{
    if (hold_is_only_bad_start(before) && next->is_down) /* until now, no order has waited */
        return;
    if (next->reason != HOLD_RETRY) /* that is as old as its oldest order */
        next->since_ms = before->since_ms;
    if (before->reason == HOLD_FAILING && before->is_down)
        next->may_be_deployment &= before->may_be_deployment;
    if (next->reason == HOLD_QUOTA && next->waited_ms >= RETRY_REPORT_BRIEF_MS)
        next->waited_ms = MAX(next->waited_ms, before->waited_ms);
}

static bool is_same_hold(const struct hold *a, const struct hold *b)
{
    if (a->reason == HOLD_PAUSED && a->since_ms != b->since_ms) /* one pause may replace another */
        return false;
    return a->reason == b->reason || (hold_is_outage(a->reason) && hold_is_outage(b->reason));
}

static void update_report(struct consume *c, const struct gate_queue *q, struct choice choice)
{
    struct hold_report *report = &c->holding.report;
    struct hold next;

    /* The times of the gates then say nothing about the next hold. */
    if (hold_stops_all(report->present.reason) || is_nothing_held(c, q))
        memset(c->holding.times, 0, sizeof(c->holding.times));
    if (choice.reason == HOLD_NONE)
        choice = find_delay(c, q);
    next = (struct hold){.reason = choice.reason,
                         .since_ms = choice.since_ms,
                         .is_down = choice.is_down,
                         .may_be_deployment = choice.may_be_deployment};
    if (next.reason != HOLD_NONE)
        add_details(&next, c, q);
    if (is_same_hold(&next, &report->present)) {
        carry_over(&next, &report->present);
    } else if (report->present.reason != HOLD_NONE) {
        report->ended = report->present;
        report->ended.until_ms = c->env.wall_ms;
    }
    report->present = next;
    if (c->env.wall_ms - report->ended.until_ms > MINUTE_MS + c->policy.metrics_interval_ms)
        report->ended = (struct hold){0};
}

static bool is_news(const struct consume *c, const struct gate_queue *q, struct choice stop)
{
    const struct hold *reported = &c->holding.report.present;

    if (reported->is_down && reported->records == 0 && q->oldest) /* an outage has orders again */
        return true;
    if (stop.reason != HOLD_NONE)
        return stop.reason != reported->reason || stop.is_down != reported->is_down;
    if (hold_stops_all(reported->reason))
        return true;
    if (reported->reason != HOLD_QUOTA && has_quota_begun(c))
        return !is_nothing_held(c, q);
    return reported->reason != HOLD_NONE && is_nothing_held(c, q);
}

static void log_report(const struct consume *c)
{
    LOCAL_STRBUF text = {0};
    struct json_writer w = json_writer_on(&text);

    json_begin_object(&w, NULL);
    hold_report_write(&c->holding.report, &w);
    holding_write_evidence(c, &w);
    json_end_object(&w);
    log_with(c->ports.log, EVENT_TRACKER_HOLD, NULL, LOG_JSON(NULL, text.data));
}

/* A watcher holds no order: its records wait for another group. */
static void look(struct consume *c, bool is_report_due)
{
    struct gate_queue q;
    struct choice stop;
    bool has_news;

    if (c->policy.lane.watches)
        return;
    q = gate_survey(c->lanes, c->lane_count, &c->env);
    count_time(&c->holding, &q, &c->env);
    if (is_report_due || (!q.oldest && c->env.deferred.count == 0))
        forget_turned_away(c);
    look_for_blocked(c);
    look_for_hanging(c);
    stop = find_stop(c, &q);
    has_news = is_news(c, &q, stop);
    if (has_news || is_report_due)
        update_report(c, &q, stop);
    if (has_news)
        log_report(c);
}

/* A stop drops the records that wait, which must not look like the end of an outage. */
void holding_observe(struct consume *c)
{
    if (c->phase == CONSUME_RUNNING || c->policy.lane.is_drain)
        look(c, false);
}

void holding_end_interval(struct consume *c)
{
    look(c, true);
    memset(c->holding.times, 0, sizeof(c->holding.times));
}
