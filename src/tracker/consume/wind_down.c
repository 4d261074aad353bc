/* Offsets are committed in order. So a finished order comes again if an earlier one is left
 * unfinished, and a lane that has to end first completes what it has begun:
 *
 *   offset    17          18        19      20          21      22
 *   state     attempting  settled   held    attempting  ready   ready
 *             \------------- begun -----------------/   \- abandoned -/
 *
 * A stop works through the backlog for as long as it can. When the remaining time is only just
 * enough for the records that are begun, the lane abandons the others and reads no more.
 *
 * With retry.keep_trying, no finished order comes again. The records before it are deferred. */

#include "tracker/consume/wind_down.h"

#include <sys/param.h>

#include "tracker/consume/deferring.h"
#include "tracker/consume/late.h"

#define SLOWEST_KEPT_MS 60000
#define MARGIN_MS       1000 /* for an answer that is slower than all before it */
#define CLEAR_MS        1000 /* of the time for a revocation; the rest is for the journal */

/* ---- what is begun ---- */

/* An invalid record needs no handler, so it can be settled far ahead of the orders. */
static bool is_begun(const struct slot *slot)
{
    return slot->state == SLOT_ATTEMPTING || slot->line.attempts_total > 0;
}

/* Returns the number of slots up to the newest one whose order the handler has got. */
static size_t count_begun(const struct slots *s)
{
    size_t count = s->count;

    while (count > 0 && !is_begun(slots_at(s, count - 1)))
        count--;
    return count;
}

/* Returns the index of the first slot from `i` on that is neither settled nor in progress. */
static size_t first_waiting(const struct slots *s, size_t i)
{
    for (; i < s->count; i++) {
        enum slot_state state = slots_at(s, i)->state;

        if (state != SLOT_ATTEMPTING && state != SLOT_SENDING && state != SLOT_SETTLED)
            break;
    }
    return i;
}

static void stop_at(struct lane *lane, struct lane_env *env, size_t i)
{
    lane_abandon_from(lane, env, i);
    lane->has_stopped = true;
}

static void keep_only_begun(struct lane *lane, struct lane_env *env)
{
    stop_at(lane, env, first_waiting(&lane->slots, count_begun(&lane->slots)));
}

/* deferring.c empties the window by that time, as far as something would be lost otherwise. */
static void clear_window(struct lane *lane, struct lane_env *env, int64_t by_ms)
{
    lane->clear_by_ms = by_ms;
    keep_only_begun(lane, env);
}

/* ---- how long that takes ---- */

void wind_down_note_answer(struct lane_env *env, int64_t took_ms)
{
    bool is_outdated = env->stop_at_ms == 0 && env->now_ms - env->slowest_at_ms > SLOWEST_KEPT_MS;

    if (took_ms < env->slowest_ms && !is_outdated)
        return;
    env->slowest_ms = took_ms;
    env->slowest_at_ms = env->now_ms;
}

/* Records with the same key take their turns. Counts the slot and its followers before `end`. */
static int64_t count_turns(const struct slots *s, const struct slot *slot, size_t end)
{
    int64_t turns = 0;

    for (; slot && slot->serial - s->first_serial < end; slot = slots_follower(s, slot))
        turns++;
    return turns;
}

/* Estimates how long the handler needs for the records that are begun, and for one more. */
static int64_t reserve_ms(const struct slots *s, const struct lane_env *env)
{
    size_t begun = count_begun(s);
    int64_t answer_ms = env->slowest_ms;
    int64_t turns = 0;

    for (size_t i = 0; i < begun; i++) {
        const struct slot *slot = slots_at(s, i);

        if (slot->state == SLOT_ATTEMPTING)
            answer_ms = MAX(answer_ms, env->now_ms - slot->started_ms);
        if (slot->state == SLOT_ATTEMPTING || slot->state == SLOT_READY)
            turns = MAX(turns, count_turns(s, slot, begun));
    }
    return (turns + 1) * answer_ms;
}

/* ---- a stop ---- */

static bool is_time_short(const struct lane *lane, const struct lane_env *env)
{
    int64_t margin_ms = MIN(MARGIN_MS, env->policy->drain_timeout_ms / 10);

    /* A simulation and a watcher repeat no work, and the records of a lost log cannot return. */
    if (!env->policy->processor || env->policy->watches || lane->is_ending)
        return false;
    return env->now_ms + reserve_ms(&lane->slots, env) + margin_ms >= env->stop_at_ms;
}

static void end_backoffs(struct slots *s, const struct lane_env *env)
{
    for (size_t i = 0; s->counts[SLOT_WAITING] > 0 && i < s->count; i++) {
        struct slot *slot = slots_at(s, i);

        if (slot->state != SLOT_WAITING || slot->had_last_chance)
            continue;
        if (slot->must_wait && slot->deadline_ms < env->stop_at_ms)
            continue;
        slot->had_last_chance = true;
        if (!slot->must_wait)
            slot->deadline_ms = env->now_ms;
    }
}

/* True if the record cannot be settled before the stop. */
static bool is_too_late(const struct lane_env *env, const struct slot *slot)
{
    if (slot->state == SLOT_READY)
        return env->pace.down_ms > 0 && env->now_ms < env->pace.paused_to_ms;
    return (slot->state == SLOT_WAITING && slot->had_last_chance) || slot->state == SLOT_PARKED;
}

static bool is_handler_away(const struct lane_env *env)
{
    if (env->pace.down_ms > 0 && env->now_ms < env->pace.paused_to_ms)
        return true;
    return schedule_holds_new_orders(&env->schedule, env->deferred.count);
}

/* A failing order needs no last attempt, because it keeps its place. */
static void stop_deferring(struct lane *lane, struct lane_env *env)
{
    if (lane->clear_by_ms > 0 || is_handler_away(env))
        clear_window(lane, env, env->stop_at_ms);
    else if (is_time_short(lane, env) || deferring_is_full(lane, env))
        keep_only_begun(lane, env);
}

void wind_down_stop(struct lane *lane, struct lane_env *env)
{
    struct slots *s = &lane->slots;
    size_t first = 0;

    if (env->policy->keep_trying_ms > 0) {
        stop_deferring(lane, env);
        return;
    }
    if (is_time_short(lane, env))
        keep_only_begun(lane, env);
    end_backoffs(s, env);
    lane_run(lane, env);
    while (first < s->count && !is_too_late(env, slots_at(s, first)))
        first++;
    if (first < s->count)
        stop_at(lane, env, first);
}

/* ---- a revoked partition ---- */

/* Usually a revoked lane begins no attempt, so that the group does not wait for it. But behind a
 * slow answer, more than a window of finished orders would then come again. */
void wind_down_revoke(struct lane *lane, struct lane_env *env, bool is_lost)
{
    const size_t *counts = lane->slots.counts;
    bool has_read_on = env->policy->reads_on && counts[SLOT_SETTLED] > env->policy->window;

    lane->is_revoked = true;
    late_end_if_in_doubt(lane, env);
    if (env->policy->keep_trying_ms > 0) {
        if (!is_lost && !lane->is_ending)
            clear_window(lane, env, env->now_ms + CLEAR_MS);
        return;
    }
    lane->is_catching_up = has_read_on && counts[SLOT_PARKED] == 0 && !is_lost && !lane->is_ending;
    if (lane->is_catching_up)
        keep_only_begun(lane, env);
}

/* No record behind one that waits can have its line, unless that one is deferred. */
void wind_down_leave(struct lane *lane, struct lane_env *env)
{
    if (lane->clear_by_ms > 0)
        keep_only_begun(lane, env);
    else
        lane_abandon_from(lane, env, first_waiting(&lane->slots, 0));
}

/* ---- the end of the flow ---- */

void wind_down_end(struct lane *lane, struct lane_env *env)
{
    if (env->policy->keep_trying_ms > 0) {
        clear_window(lane, env, env->now_ms);
        lane_write_lines(lane, env);
    }
    late_collect(lane, env);
    lane_abandon(lane, env);
}
