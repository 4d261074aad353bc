/* The failure policy without retry.keep_trying. A failing order stays in its window, and gets the
 * attempts of retry.*, which are three by default. Then it is a dead letter if other orders succeed
 * meanwhile, or if it is one of the first ten. Otherwise the handler is probably down, and the
 * order is parked until another one succeeds. The top of breaker.c has the whole rule. */

#include "tracker/consume/failure_policy.h"

#include "tracker/consume/answer.h"
#include "tracker/consume/breaker/last_chance.h"
#include "tracker/consume/breaker/parking.h"
#include "tracker/consume/dlq_writer.h"
#include "tracker/consume/doubt.h"
#include "tracker/consume/failure.h"
#include "tracker/consume/retry.h"
#include "tracker/consume/wind_down.h"

/* ---- the evidence ---- */

static void note_attempt(struct slot *slot, struct lane_env *env)
{
    breaker_note_attempt(&env->breaker, &slot->breaker);
}

static void note_answer(struct slot *slot, struct lane_env *env, const struct attempt_result *r,
                        bool is_success)
{
    struct breaker_order *o = &slot->breaker;

    /* An order that gets an answer is not shut out, so the next outage is not its fault. */
    if (r->kind == ATTEMPT_RETRY && r->hint != HINT_NO_ANSWER)
        o->was_shut_out = false;
    o->met_absence = r->hint == HINT_BUSY || r->hint == HINT_NO_SERVICE;
    if (r->hint == HINT_NO_ANSWER)
        breaker_note_running(o, false, env->now_ms);
    if (is_success)
        breaker_note_success(&env->breaker, o, slot->started_ms, lane_up_ms(env));
    if (r->kind == ATTEMPT_REJECT && r->hint != HINT_DOUBTFUL_REFUSAL)
        breaker_forget(&env->breaker, o);
    if (r->kind == ATTEMPT_UNAVAILABLE && !r->is_alone)
        breaker_note_unavailable(&env->breaker, o, false, env->now_ms);
}

static void note_failure(struct slot *slot, const struct lane_env *env,
                         const struct attempt_result *r)
{
    failure_note(slot, env, r->reason, answer_logged_text(r));
    breaker_note_failure(&env->breaker, &slot->breaker, env->now_ms, lane_up_ms(env));
}

/* ---- the order has no attempt left ---- */

/* Simulated failures are the order's own, and the other cases cannot wait for evidence. */
static bool may_park(const struct lane *lane, const struct lane_policy *policy)
{
    return policy->processor && !policy->halts && !policy->is_drain && !lane->is_ending;
}

static void end_attempts(struct lane *lane, struct slot *slot, struct lane_env *env,
                         const struct attempt_result *r)
{
    struct slot *next = slots_follower(&lane->slots, slot);
    struct breaker_failure failure = {.is_doubtful_refusal = r->kind == ATTEMPT_REJECT,
                                      .is_stuck = parking_is_stuck(lane, slot, env),
                                      .up_ms = lane_up_ms(env)};

    if (may_park(lane, env->policy) &&
        breaker_decide(&env->breaker, &slot->breaker, &failure) == BREAKER_PARK) {
        parking_add(lane, slot, env);
        return;
    }
    if (next)
        breaker_pass_on(&slot->breaker, &next->breaker);
    failure_keep_texts(lane, slot, env, r);
    dlq_writer_give_up(lane, slot, env);
}

/* ---- the order may have another attempt ---- */

/* Does the answer come from a limit on the rate, or is it only about this order? A busy processor
 * that names a time says the former. Otherwise other orders have to get such an answer, too. If we
 * will come again sooner than we were asked to, the order is not to blame for that either. */
static bool is_rate_limit(const struct lane *lane, const struct slot *slot,
                          const struct lane_env *env, const struct attempt_result *r)
{
    bool is_alone = env->breaker.last_busy == lane_tag(lane, slot);

    if (r->hint == HINT_BUSY)
        return r->retry_after_ms > 0 || (!is_alone && !env->policy->is_drain);
    return (env->breaker.last_busy != 0 && !is_alone) ||
           answer_asked_ms(env, r) < r->retry_after_ms;
}

/* Raises the number of the order's attempts by one, if this answer costs none. */
static void refund_attempt(const struct lane *lane, struct slot *slot, struct lane_env *env,
                           const struct attempt_result *r)
{
    struct breaker_order *o = &slot->breaker;

    if (r->hint == HINT_STILL_RUNNING || r->hint == HINT_CONFLICT || doubt_has_order(slot, r)) {
        breaker_note_running(o, true, env->now_ms);
        slot->breaker.free_attempts += breaker_works_for_free(o, env->now_ms);
    } else if (r->hint == HINT_BUSY || r->retry_after_ms > 0) {
        /* --drain has to end, also if the processor asks for hours. */
        breaker_note_wait(o, env->policy->is_drain ? answer_asked_ms(env, r) : r->retry_after_ms);
        slot->breaker.free_attempts += is_rate_limit(lane, slot, env, r) &&
                                       breaker_waits_for_free(&env->breaker, o, lane_up_ms(env));
        env->breaker.last_busy = lane_tag(lane, slot);
    }
}

/* Waits for the backoff, or longer if the processor asks for it. */
static void retry_later(struct lane *lane, struct slot *slot, struct lane_env *env,
                        const struct attempt_result *r)
{
    struct retry_policy p = env->policy->retry;
    int64_t asked = doubt_has_order(slot, r) ? env->policy->timeout_ms : answer_asked_ms(env, r);
    int64_t elapsed;
    int64_t delay;

    refund_attempt(lane, slot, env, r);
    elapsed = lane_up_ms(env) - slot->breaker.failing_since_up_ms;
    p.max_attempts += slot->breaker.free_attempts;
    delay = retry_delay_ms(&p, slot->line.attempts, elapsed, slot->previous_delay_ms, &env->rng);
    if (p.max_elapsed_ms > 0 && asked > p.max_elapsed_ms - elapsed)
        delay = -1;
    /* Invariant 5: an attempt came early because of a stop, so there must be no dead letter. */
    if (delay < 0 && slot->breaker.had_last_chance && !lane->is_ending) {
        failure_retry_after(lane, slot, env, 0);
        slot->deadline_ms = INT64_MAX; /* it is abandoned while it waits */
        return;
    }
    if (delay < 0) {
        end_attempts(lane, slot, env, r);
        return;
    }
    /* Orders that wait for long all reach the longest delay, and would come again together. */
    if (slot->breaker.free_attempts > 0 && delay == p.max_delay_ms && p.jitter != RETRY_JITTER_NONE)
        delay = rng_range(&env->rng, delay / 2, delay);
    slot->previous_delay_ms = delay;
    slot->breaker.must_wait = delay < asked;
    if (slot->breaker.must_wait)
        delay = asked;
    failure_retry_after(lane, slot, env, delay);
}

/* The handler has crashed, or has refused our credentials. If it does so again for the same order,
 * and no other one was processed meanwhile, the lane reads on to find one. */
static void wait_shut_out(struct lane *lane, struct slot *slot, struct lane_env *env,
                          const struct attempt_result *r)
{
    int64_t pause_ms = answer_count_outage(slot, env, r);

    note_failure(slot, env, r);
    if (slot->breaker.was_shut_out) {
        parking_add(lane, slot, env);
        return;
    }
    breaker_note_unavailable(&env->breaker, &slot->breaker, true, env->now_ms);
    failure_repeat_after(lane, slot, env, pause_ms);
}

/* An order that is shut out although others are served is failing like any other. */
static void fail(struct lane *lane, struct slot *slot, struct lane_env *env,
                 const struct attempt_result *r)
{
    if (r->kind == ATTEMPT_UNAVAILABLE && !breaker_is_singled_out(&env->breaker, &slot->breaker)) {
        wait_shut_out(lane, slot, env, r);
        return;
    }
    answer_count(slot, env, r);
    note_failure(slot, env, r);
    if (r->kind == ATTEMPT_REJECT) /* a doubtful refusal gets no retry */
        end_attempts(lane, slot, env, r);
    else
        retry_later(lane, slot, env, r);
}

/* ---- the end of a lane ---- */

static void catch_up(struct lane *lane, struct lane_env *env, int64_t end_ms)
{
    (void)end_ms;
    lane->breaker.is_catching_up = wind_down_would_repeat_work(lane, env);
}

/* An unfinished record has no line, so nothing behind it can get one. */
static void end(struct lane *lane, struct lane_env *env)
{
    (void)lane;
    (void)env;
}

const struct failure_policy by_breaker = {
    .note_attempt = note_attempt,
    .note_answer = note_answer,
    .fail = fail,
    .stop = last_chance_stop,
    .revoke = catch_up,
    .end = end,
    .may_trust_any_conflict = true,
};
