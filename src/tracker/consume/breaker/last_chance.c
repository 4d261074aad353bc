#include "tracker/consume/breaker/last_chance.h"

#include "tracker/consume/wind_down.h"
#include "tracker/consume/window.h"

#define SHORT_WAIT_MS 1000 /* the longest backoff for which a handover waits */

/* Each waiting order gets one attempt at once, unless the handler has asked for the wait. */
static void end_backoffs(struct slots *s, const struct lane_env *env, int64_t end_ms)
{
    for (size_t i = 0; s->counts[SLOT_WAITING] > 0 && i < s->count; i++) {
        struct slot *slot = slots_at(s, i);

        if (slot->state != SLOT_WAITING || slot->breaker.had_last_chance)
            continue;
        if (slot->breaker.must_wait && slot->deadline_ms < end_ms)
            continue;
        slot->breaker.had_last_chance = true;
        if (!slot->breaker.must_wait)
            slots_sleep(s, slot, slot->state, env->now_ms);
    }
}

/* True if the record cannot have its next attempt before `end_ms`. */
static bool is_too_late(const struct lane_env *env, const struct slot *slot, int64_t end_ms)
{
    if (slot->state == SLOT_READY)
        return wind_down_is_handler_paused(env) ||
               !pace_has_credit(&env->pace, slot->line.attempts > 0, end_ms);
    if (slot->state == SLOT_WAITING && slot->breaker.had_last_chance)
        return slot->deadline_ms >= end_ms;
    return slot->state == SLOT_PARKED;
}

/* Runs the lane, and abandons its records from the first one on that would wait beyond `end_ms`. */
static void run_until(struct lane *lane, struct lane_env *env, int64_t end_ms)
{
    struct slots *s = &lane->slots;
    size_t first = 0;

    end_backoffs(s, env, end_ms);
    window_run(lane, env);
    while (first < s->count && !is_too_late(env, slots_at(s, first), end_ms))
        first++;
    if (first < s->count)
        wind_down_stop_at(lane, env, first);
}

/* True if an order has failed again after its attempt at once. */
static bool keeps_failing(const struct slots *s)
{
    for (size_t i = 0; s->counts[SLOT_WAITING] > 0 && i < s->count; i++)
        if (slots_at(s, i)->state == SLOT_WAITING && slots_at(s, i)->breaker.had_last_chance)
            return true;
    return false;
}

void last_chance_stop(struct lane *lane, struct lane_env *env)
{
    if (env->pace.is_held || wind_down_is_time_short(lane, env))
        wind_down_keep_only_begun(lane, env);
    if (quota_is_used_up(&env->pace.quota)) /* an accepted trial would come again */
        wind_down_abandon_failing_end(lane, env);
    run_until(lane, env, env->stop_at_ms);
    if (keeps_failing(&lane->slots)) /* each order that began now might come again */
        wind_down_keep_only_begun(lane, env);
}

void last_chance_catch_up(struct lane *lane, struct lane_env *env)
{
    bool waits_for_deferred =
        lane->slots.count > 0 && slots_at(&lane->slots, 0)->state == SLOT_HELD;

    if (waits_for_deferred)
        wind_down_stop_at(lane, env, 0);
    wind_down_abandon_from_stuck(lane, env);
    wind_down_abandon_failing_end(lane, env);
    run_until(lane, env, env->now_ms + SHORT_WAIT_MS + 1);
}
