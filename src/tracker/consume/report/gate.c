#include "tracker/consume/report/gate.h"

#include "tracker/consume/failure.h"

static bool needs_handler(const struct slot *slot)
{
    return slot->state <= SLOT_PARKED && slot->state != SLOT_HELD;
}

static bool is_full_with_backlog(const struct lane *lane, const struct lane_env *env)
{
    if (lane_window_has_room(lane, env))
        return false;
    return env->source->high_watermark(env->source->self, lane->partition) > lane->position;
}

/* Its new orders are no backlog of the handler. */
static bool waits_only_for_letter(const struct lane *lane, const struct slot *first,
                                  const struct lane_env *env)
{
    bool is_with_handler = first && needs_handler(first) && first->line.attempts > 0;

    return !is_with_handler && lane_waits_for_letter(lane, env);
}

static void note_oldest(struct gate_queue *q, const struct slot *slot)
{
    if (!q->oldest || slot->taken_ms < q->oldest->taken_ms)
        q->oldest = slot;
}

struct gate_queue gate_survey(struct lane *const *lanes, size_t count, const struct lane_env *env)
{
    struct gate_queue q = {0};

    for (size_t i = 0; i < count; i++) {
        const struct slots *s = &lanes[i]->slots;
        const struct slot *first = s->count > 0 ? slots_at(s, 0) : NULL;

        ARRAY_EACH (late, &s->late)
            if (state_is_pending((*late)->schedule.state) && needs_handler(*late))
                note_oldest(&q, *late);
        if (waits_only_for_letter(lanes[i], first, env))
            continue;
        q.untried += s->counts[SLOT_READY] - s->ready_repeats;
        q.repeats += s->ready_repeats;
        q.sleeping += s->counts[SLOT_WAITING] + s->counts[SLOT_PARKED];
        if (env->deferred.count > 0)
            q.has_due_deferred |= waitlist_due_ms(lanes[i]->deferred.waitlist) <= env->now_ms;
        if (!first || !needs_handler(first))
            continue;
        note_oldest(&q, first);
        if (slot_has_failed(first) && !q.is_blocked)
            q.is_blocked = is_full_with_backlog(lanes[i], env);
    }
    return q;
}

/* True if the tracker holds back because attempts have failed. */
static bool is_throttled(const struct gate_queue *q, const struct lane_env *env)
{
    if (env->now_ms < env->pace.spaced_to_ms || env->schedule.down_ms > 0)
        return true;
    return !pace_has_credit(&env->pace, q->untried == 0, env->now_ms);
}

static bool waits_for_rate(const struct lane_env *env)
{
    return env->now_ms < rate_due_ms(&env->pace.rate) && !quota_is_used_up(&env->pace.quota);
}

static enum hold_reason gate_of_ready(const struct gate_queue *q, const struct lane_env *env)
{
    size_t limit = pace_limit(&env->pace);

    if (waits_for_rate(env))
        return HOLD_RATE;
    if (limit > 0 && env->in_flight >= limit)
        return HOLD_BUSY;
    if (!is_throttled(q, env))
        return HOLD_BUSY;
    return recent_answers_show_quota(&env->answers, env->now_ms) ? HOLD_QUOTA : HOLD_RETRY;
}

/* A few orders that are always refused while the others pass are only retried. */
static bool sleeps_for_quota(const struct gate_queue *q, const struct lane_env *env)
{
    bool has_waiting_helped = env->pace.loaded_to_ms > 0 &&
                              pace_is_loaded(&env->pace, env->now_ms - RECENT_ANSWERS_QUOTA_MS);

    if (!recent_answers_show_quota(&env->answers, env->now_ms))
        return false;
    if (quota_is_used_up(&env->pace.quota) || env->schedule.down_ms > 0)
        return true;
    if (!q->oldest || q->oldest->line.processor_status != env->answers.quota_error.status)
        return false;
    return q->is_blocked || has_waiting_helped || failure_is_since_success(q->oldest, env);
}

enum hold_reason gate_find(const struct gate_queue *q, const struct lane_env *env)
{
    bool has_oldest_failed = q->oldest && slot_has_failed(q->oldest);

    if (q->untried + q->repeats > 0)
        return gate_of_ready(q, env);
    if (q->has_due_deferred && waits_for_rate(env))
        return HOLD_RATE;
    if (has_oldest_failed || q->sleeping + env->deferred.retrying > 0)
        return sleeps_for_quota(q, env) ? HOLD_QUOTA : HOLD_RETRY;
    return q->oldest || q->has_due_deferred ? HOLD_BUSY : HOLD_NONE;
}
