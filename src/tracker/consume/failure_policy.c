/* fate.c says what an answer means. If the order has failed, as with 500, one of two policies
 * decides. With both, the order first gets the attempts of retry.*, which are three by default.
 *
 *   deferred/by_schedule.c   With retry.keep_trying. The order is then deferred: other keys go on,
 *                            and it is tried again until its time is over.
 *   breaker/by_breaker.c     Without it. The order is then a dead letter if other orders succeed,
 *                            or if it is one of the first ten. Otherwise it is parked until one
 *                            succeeds.
 *
 * A tracker without the setting runs both, because it may take over deferred records. */

#include "tracker/consume/failure_policy.h"

const struct failure_policy *failure_policy_of_lanes(const struct lane_env *env)
{
    return env->policy->keep_trying_ms > 0 ? &by_schedule : &by_breaker;
}

const struct failure_policy *failure_policy_of(const struct slot *slot, const struct lane_env *env)
{
    return slot->schedule.is_inherited ? &by_schedule : failure_policy_of_lanes(env);
}

void failure_policy_note_attempt(struct slot *slot, struct lane_env *env)
{
    by_schedule.note_attempt(slot, env);
    if (failure_policy_of_lanes(env) == &by_breaker)
        by_breaker.note_attempt(slot, env);
}

void failure_policy_note_answer(struct slot *slot, struct lane_env *env,
                                const struct attempt_result *r, bool is_success)
{
    by_schedule.note_answer(slot, env, r, is_success);
    if (failure_policy_of_lanes(env) == &by_breaker)
        by_breaker.note_answer(slot, env, r, is_success);
}
