#include "consume/fate.h"

#include <math.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "consume/retry.h"
#include "record/log_event.h"

#define RETRY_AFTER_MAX_TIMES 10  /* longest retry_after_ms, in multiples of max_delay_ms */
#define RESEND_FIRST_MS       500 /* dead letters */
#define RESEND_MAX_MS         10000
#define UNREAD_MS             100   /* until a record is compared with the settings again */
#define FREE_MS               60000 /* then each attempt counts */
#define BUSY_MS               100   /* the pause if a busy processor names none */

/* ---- states of a record ---- */

static void wait_for(struct lane *lane, struct slot *slot, const struct lane_env *env,
                     enum slot_state state, int64_t delay_ms)
{
    slots_set(&lane->slots, slot, state);
    slot->deadline_ms = env->now_ms + delay_ms;
}

/* Returns the next record with the same key, which is held until this one is settled, or NULL. */
static struct slot *follower_of(const struct lane *lane, const struct slot *slot)
{
    return slot->has_follower ? slots_find(&lane->slots, slot->follower) : NULL;
}

static void settle(struct lane *lane, struct slot *slot, enum record_outcome outcome)
{
    struct slot *next = follower_of(lane, slot);

    slot->line.outcome = outcome;
    slots_set(&lane->slots, slot, SLOT_SETTLED);
    if (next && next->state == SLOT_HELD)
        slots_set(&lane->slots, next, SLOT_READY);
}

/* ---- the circuit breaker ---- */

static int64_t up_ms(const struct lane_env *env)
{
    return pace_clock(&env->pace, env->now_ms);
}

/* The lane can read no further, so it gets no better proof. It can if its oldest record is settled:
 * the line follows in this turn. */
static bool is_full(const struct lane *lane, const struct lane_env *env)
{
    return env->window_bytes > 0 && lane->slots.held_bytes >= env->window_bytes &&
           slots_at(&lane->slots, 0)->state != SLOT_SETTLED;
}

static bool must_park(const struct lane *lane, const struct slot *slot, struct lane_env *env)
{
    /* Simulated failures are the order's own. */
    if (env->policy->halts || !env->policy->processor || env->policy->is_drain || lane->is_ending)
        return false;
    return breaker_decide(&env->breaker, &slot->evidence, is_full(lane, env), up_ms(env)) ==
           BREAKER_PARK;
}

static void park(struct lane *lane, struct slot *slot, struct lane_env *env, int64_t pause_ms)
{
    breaker_park(&env->breaker, &slot->evidence);
    wait_for(lane, slot, env, SLOT_PARKED, pause_ms);
    slots_forget_order(&lane->slots, &env->pool, slot);
}

bool fate_begins_again(const struct lane *lane, struct slot *slot, const struct lane_env *env)
{
    if (breaker_releases(&env->breaker, &slot->evidence)) {
        slot->line.attempts = 0; /* it has all its attempts again */
        slot->evidence.failing_since_up_ms = up_ms(env);
        return true;
    }
    if (env->now_ms < slot->deadline_ms && !lane->is_ending)
        return false;
    slot->line.attempts--; /* it has one more */
    return true;
}

/* ---- dead letters ---- */

/* The dead letter was not delivered. It is sent again without a limit, until the topic takes it. */
static void block(struct lane *lane, struct slot *slot, struct lane_env *env, const char *why)
{
    log_with(env->log, EVENT_DEAD_LETTER_REFUSED, why, LOG_INT("partition", lane->partition),
             LOG_INT("offset", slot->message.offset), LOG_TEXT("topic", env->policy->dlq_topic),
             LOG_INT("sends", slot->sends));
    wait_for(lane, slot, env, SLOT_BLOCKED,
             (int64_t)fmin(RESEND_FIRST_MS * pow(2, slot->sends - 1), RESEND_MAX_MS));
}

/* Sends a dead letter that is too large in the next smaller form. If even the smallest is refused,
 * it waits until somebody raises the limit, and starts again with the whole record. */
static void take_refusal(struct lane *lane, struct slot *slot, struct lane_env *env,
                         const struct sink_report *report)
{
    char why[512];

    if (report->status != SINK_TOO_LARGE) {
        block(lane, slot, env, report->text);
    } else if (slot->letter.form == DEAD_LETTER_WITHOUT_KEY) {
        snprintf(why, sizeof(why),
                 "too large even without value, headers and key: raise max.message.bytes of the "
                 "topic %s, or the property message.max.bytes if it is set",
                 env->policy->dlq_topic);
        slot->letter.form = DEAD_LETTER_WHOLE;
        block(lane, slot, env, why);
    } else {
        slot->letter.form++;
        fate_send(lane, slot, env);
    }
}

void fate_send(struct lane *lane, struct slot *slot, struct lane_env *env)
{
    struct message original = slot->message;
    struct message out;
    struct arena arena = {0};
    struct sink_report report;

    /* A simulation has not read them. */
    env->source->read_headers(env->source->self, &original, &arena);
    slot->letter.group = env->policy->group;
    slot->letter.error = slot->error;
    slot->letter.reason = slot->line.reason;
    slot->letter.attempts = slot->line.attempts;
    dead_letter_build(&original, &slot->letter, env->policy->dlq_topic, &arena, &out);
    if (slot->sends++ == 0)
        slot->sending_since_ms = env->now_ms;
    switch (env->sink->send(env->sink->self, &out, lane_tag(lane, slot), &report)) {
    case SEND_TAKEN:
        slots_set(&lane->slots, slot, SLOT_SENDING);
        break;
    case SEND_FULL:
        wait_for(lane, slot, env, SLOT_BLOCKED, RESEND_FIRST_MS);
        break;
    case SEND_FAILED:
        take_refusal(lane, slot, env, &report);
        break;
    }
    arena_release(&arena);
}

/* In one partition of the dead letter topic each dead letter has a larger offset than the one
 * before, unless somebody has deleted the topic: it is created again. */
static void check_dlq(struct lane_env *env, const struct sink_report *r)
{
    struct dlq_end *end = &env->dlq_ends[(uint32_t)r->partition % DLQ_ENDS];

    if (end->partition == r->partition && r->offset >= 0 && r->offset < end->next)
        log_with(env->log, EVENT_DEAD_LETTER_TOPIC_RECREATED, NULL,
                 LOG_INT("partition", r->partition), LOG_INT("from", 0), LOG_INT("to", end->next),
                 LOG_TEXT("remedy", "the journal has the orders, unless tracker.events_payload is "
                                    "none: docs/operations.md"));
    *end = (struct dlq_end){r->partition, r->offset + 1};
}

void fate_reported(struct lane *lane, struct lane_env *env, const struct sink_report *r)
{
    struct slot *slot = slots_find(&lane->slots, (uint32_t)r->tag);

    if (!slot || slot->state != SLOT_SENDING)
        return;
    if (r->status != SINK_OK) {
        take_refusal(lane, slot, env, r);
        return;
    }
    check_dlq(env, r);
    slot->line.dlq_partition = r->partition;
    slot->line.dlq_offset = r->offset;
    settle(lane, slot, RECORD_DEAD_LETTERED);
}

/* ---- failures ---- */

static void note_failure(struct slot *slot, const struct lane_env *env, enum record_reason reason,
                         const char *text)
{
    slot->line.reason = reason;
    utf8_copy(slot->error, sizeof(slot->error), text);
    slot->letter.last_failure_ms = env->wall_ms;
    if (slot->letter.first_failure_ms == 0)
        slot->letter.first_failure_ms = env->wall_ms;
    breaker_note_failure(&env->breaker, &slot->evidence, env->now_ms, up_ms(env));
}

/* Invariant 4 of docs/delivery.md: each of these ends with a dead letter that Kafka acknowledges,
 * with the record's bytes in the journal, or with the tracker. */
void fate_give_up(struct lane *lane, struct slot *slot, struct lane_env *env,
                  enum record_reason reason, const char *why)
{
    note_failure(slot, env, reason, why);
    if (env->policy->halts)
        slots_set(&lane->slots, slot, SLOT_HALTED);
    else if (env->policy->dlq_topic)
        fate_send(lane, slot, env);
    else
        settle(lane, slot, RECORD_DROPPED);
}

void fate_park_unfit(struct lane *lane, struct slot *slot, struct lane_env *env,
                     enum record_reason reason, const char *why)
{
    note_failure(slot, env, reason, why);
    park(lane, slot, env, UNREAD_MS);
}

/* The shortest delay that the processor accepts, within a limit. */
static int64_t asked_ms(const struct lane_env *env, const struct attempt_result *r)
{
    return MIN(r->retry_after_ms, RETRY_AFTER_MAX_TIMES * env->policy->retry.max_delay_ms);
}

/* If the processor has too much to do, returns how long it wants no orders, else 0. */
static int64_t busy_ms(const struct lane_env *env, const struct attempt_result *r)
{
    if (r->status != 429 && r->status != 503)
        return 0;
    return r->retry_after_ms > 0 ? asked_ms(env, r) : BUSY_MS;
}

/* The attempts are used up. */
static void end_attempts(struct lane *lane, struct slot *slot, struct lane_env *env,
                         const struct attempt_result *r)
{
    struct slot *next = follower_of(lane, slot);

    if (must_park(lane, slot, env)) {
        park(lane, slot, env, env->policy->breaker.pause_ms);
        return;
    }
    if (next)
        breaker_pass_on(&slot->evidence, &next->evidence);
    fate_give_up(lane, slot, env, r->reason, r->text);
}

/* Waits for the backoff, or longer if the processor asks for it. `is_free`: it does not count. */
static void retry_later(struct lane *lane, struct slot *slot, struct lane_env *env,
                        const struct attempt_result *r, int64_t asked, bool is_free)
{
    struct retry_policy p = env->policy->retry;
    int64_t elapsed;
    int64_t delay;

    note_failure(slot, env, r->reason, r->text);
    elapsed = pace_clock(&env->pace, env->now_ms) - slot->evidence.failing_since_up_ms;
    slot->free_attempts += is_free && elapsed < FREE_MS;
    p.max_attempts += slot->free_attempts;
    delay = retry_delay_ms(&p, slot->line.attempts, elapsed, slot->previous_delay_ms, &env->rng);
    if (p.max_elapsed_ms > 0 && asked > p.max_elapsed_ms - elapsed)
        delay = -1;
    /* Invariant 5: the attempt came early because of a stop, so it must not make a dead letter. */
    if (delay < 0 && slot->had_last_chance)
        delay = 1; /* it is abandoned while it waits */
    if (delay < 0) {
        end_attempts(lane, slot, env, r);
        return;
    }
    slot->previous_delay_ms = delay;
    slot->must_wait = delay < asked;
    if (slot->must_wait)
        delay = asked;
    log_with(env->log, EVENT_RECORD_RETRIED, slot->error, LOG_INT("partition", lane->partition),
             LOG_INT("offset", slot->message.offset), LOG_INT("attempt", slot->line.attempts),
             LOG_INT("delay_ms", delay));
    wait_for(lane, slot, env, SLOT_WAITING, delay);
}

/* ---- answers ---- */

/* An attempt had no answer (504: a proxy got none), and now the endpoint has the order (409). */
static bool is_known(struct slot *slot, const struct lane_env *env, const struct attempt_result *r)
{
    if (r->kind == ATTEMPT_RETRY && (r->status == 0 || r->status == 504))
        slot->unanswered_ms = env->now_ms;
    return r->kind == ATTEMPT_RETRY && r->status == 409 && slot->unanswered_ms > 0;
}

/* The processor has too much to do, and that is no matter of this one order. */
static bool is_overrun(const struct lane *lane, const struct slot *slot, struct lane_env *env,
                       const struct attempt_result *r)
{
    uint64_t last = env->last_busy;

    if (busy_ms(env, r) == 0)
        return false;
    env->last_busy = lane_tag(lane, slot);
    return r->retry_after_ms > 0 || (last != env->last_busy && !env->policy->is_drain);
}

/* If the endpoint still has the order after a while, it was not refused, but processed. If one is
 * refused like a wrong login, while others are processed, it is a matter of that order. */
static enum result_kind kind_of(const struct slot *slot, const struct lane_env *env,
                                const struct attempt_result *r, bool is_known)
{
    if (is_known && env->now_ms - slot->unanswered_ms >= env->policy->timeout_ms)
        return ATTEMPT_OK;
    if (r->kind == ATTEMPT_UNAVAILABLE && r->is_alone &&
        breaker_is_singled_out(&env->breaker, &slot->evidence))
        return ATTEMPT_RETRY;
    return r->kind;
}

/* The processor was unavailable. If it was so again for one order only, and no other one was
 * processed meanwhile, the lane reads on to find one. */
static void wait_for_processor(struct lane *lane, struct slot *slot, struct lane_env *env,
                               const struct attempt_result *r)
{
    int64_t pause_ms = pace_unavailable(&env->pace, slot->started_ms, env->now_ms, r->is_alone);

    utf8_copy(env->unavailable_why, sizeof(env->unavailable_why), r->text);
    if (r->is_alone)
        note_failure(slot, env, r->reason, r->text);
    if (r->is_alone && slot->evidence.was_shut_out) {
        park(lane, slot, env, env->policy->breaker.pause_ms);
        return;
    }
    breaker_note_unavailable(&env->breaker, &slot->evidence, r->is_alone, env->now_ms);
    slot->line.attempts--;
    wait_for(lane, slot, env, SLOT_WAITING, pause_ms);
}

void fate_decide(struct lane *lane, struct slot *slot, struct lane_env *env,
                 const struct attempt_result *r)
{
    bool has_it = is_known(slot, env, r);
    bool is_busy = is_overrun(lane, slot, env, r);
    enum result_kind kind = kind_of(slot, env, r, has_it);

    if (kind < ATTEMPT_UNAVAILABLE) {
        pace_answered(&env->pace, slot->in_flight, slot->started_ms, env->now_ms,
                      r->reason == RECORD_TIMEOUT, busy_ms(env, r));
        env->metrics.retried += slot->line.attempts > 1;
    }
    slot->line.is_taken = r->is_taken;
    if (env->policy->watches) {
        slot->line.processor = env->policy->processor;
        slot->line.processor_ms = -1;
    }
    switch (kind) {
    case ATTEMPT_OK:
        if (*r->text)
            log_with(env->log, EVENT_RECORD_ASSUMED, r->text, LOG_INT("partition", lane->partition),
                     LOG_INT("offset", slot->message.offset));
        slot->line.reason = RECORD_REASON_NONE;
        slot->error[0] = '\0';
        if (slot->message.value) /* a tombstone fits each format, so it shows nothing */
            breaker_note_success(&env->breaker, &slot->evidence, slot->started_ms, up_ms(env));
        settle(lane, slot, RECORD_PROCESSED);
        return;
    case ATTEMPT_RETRY:
        retry_later(lane, slot, env, r, has_it ? env->policy->timeout_ms : asked_ms(env, r),
                    has_it || is_busy);
        return;
    case ATTEMPT_REJECT:
        if (!env->policy->watches) {
            fate_give_up(lane, slot, env, r->reason, r->text);
            return;
        }
        note_failure(slot, env, r->reason, r->text);
        slot->line.dlq_partition = r->dlq_partition;
        slot->line.dlq_offset = r->dlq_offset;
        settle(lane, slot, r->dlq_offset < 0 ? RECORD_DROPPED : RECORD_DEAD_LETTERED);
        return;
    case ATTEMPT_UNAVAILABLE:
        wait_for_processor(lane, slot, env, r);
        return;
    case ATTEMPT_AGAIN:
        slot->line.attempts--;
        slots_set(&lane->slots, slot, SLOT_READY);
        return;
    }
}

/* Notes what the user's code has answered, for the metrics and the journal line. */
static void keep_answer(struct slot *slot, struct lane_env *env, const struct attempt_result *r)
{
    env->metrics.handled++;
    env->metrics.handler_ms += r->handler_ms;
    strbuf_reset(&slot->receipt);
    strbuf_add(&slot->receipt, r->receipt, r->receipt_len);
    slot->line.processor = env->policy->processor;
    slot->line.processor_status = r->status;
    slot->line.processor_ms = env->now_ms - slot->started_ms;
    slot->line.handler_ms = r->handler_ms;
    slot->line.receipt = r->receipt ? strbuf_text(&slot->receipt) : NULL;
    slot->line.receipt_len = r->receipt_len;
}

void fate_answered(struct lane *lane, struct lane_env *env, const struct attempt_result *r)
{
    struct slot *slot = slots_find(&lane->slots, (uint32_t)r->tag);

    if (!slot || slot->state != SLOT_ATTEMPTING)
        return;
    env->in_flight--;
    if (!env->policy->watches) {
        histogram_add(&env->metrics.processor, env->now_ms - slot->started_ms);
        if (r->kind < ATTEMPT_UNAVAILABLE)
            keep_answer(slot, env, r);
    }
    fate_decide(lane, slot, env, r);
}
