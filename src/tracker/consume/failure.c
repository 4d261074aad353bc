/* A failing order gets its quick attempts, and is then deferred: it leaves its window
 * (deferred/eviction.c), so that other orders go on, and only the records behind it wait
 * (deferred/waitlist.c). It is tried again after growing waits (deferred/late.c), and becomes a
 * dead letter when its time is over. This file applies what deferred/schedule.c decides. */

#include "tracker/consume/failure.h"

#include "base/utf8.h"
#include "record/log/log_event.h"
#include "tracker/consume/answer.h"
#include "tracker/consume/dlq_writer.h"
#include "tracker/consume/doubt.h"
#include "tracker/processor/answer/masking.h"

void failure_note(struct slot *slot, const struct lane_env *env, enum record_reason reason,
                  const char *text)
{
    slot->line.reason = reason;
    utf8_copy(slot->error, sizeof(slot->error), text);
    slot->letter.last_failure_ms = env->wall_ms;
    if (slot->letter.first_failure_ms == 0)
        slot->letter.first_failure_ms = env->wall_ms;
    if (slot->failing_mark == 0)
        slot->failing_mark = env->successes + 1;
}

/* A dead letter has the error as the handler has worded it, and only the lane has the order. */
static void mask_watched_error(struct slot *slot, const struct attempt_result *r)
{
    struct explanation *x = &slot->line.explanation;
    const char *masked = masking_of_error(r->text, &slot->order, &slot->arena);

    x->masked = x->summary ? masking_of_error(x->summary, &slot->order, &slot->arena) : masked;
    if (!masked)
        return;
    slot->line.error = arena_strdup(&slot->arena, r->text);
    utf8_copy(slot->error, sizeof(slot->error), masked);
}

void failure_note_answer(struct lane *lane, struct slot *slot, struct lane_env *env,
                         const struct attempt_result *r)
{
    size_t before = arena_size(&slot->arena);

    failure_note(slot, env, r->reason, answer_logged_text(r));
    slot->line.error = r->logged ? arena_strdup(&slot->arena, r->text) : NULL;
    slot->line.explanation = explanation_copy(&r->explanation, &slot->arena);
    if (env->policy->watches)
        mask_watched_error(slot, r);
    slots_count_more(&lane->slots, &env->pool, slot, arena_size(&slot->arena) - before);
}

static void retry_after(struct lane *lane, struct slot *slot, const struct lane_env *env,
                        int64_t delay_ms)
{
    log_with(env->log, EVENT_RECORD_RETRIED, slot->error,
             LOG_TEXT_IF_ANY("order_id", slot->order.id), LOG_INT("partition", lane->partition),
             LOG_INT("offset", slot->message.offset), LOG_INT("attempt", slot->line.attempts),
             LOG_INT("delay_ms", delay_ms));
    slot->previous_delay_ms = delay_ms;
    slots_sleep(&lane->slots, slot, SLOT_WAITING, env->now_ms + delay_ms);
}

/* In hours of attempts, one is likely to time out. So a 409 counts as a success only if no
 * other answer came since that timeout. Of an order that was taken over, the earlier answers are
 * not known. */
static void doubt_conflicts(struct slot *slot, const struct attempt_result *r)
{
    bool is_other_answer = r->hint != HINT_HAS_ORDER && r->hint != HINT_NO_ANSWER;

    if (is_other_answer || slot->schedule.is_inherited)
        slot->unanswered_ms = 0;
}

void failure_note_last(const struct slot *slot, const struct attempt_result *r, const char *error,
                       struct schedule_last_failure *note)
{
    note->partition = slot->message.partition;
    note->offset = slot->message.offset;
    note->reason = r->reason;
    note->is_over_quota = r->is_over_quota;
    note->is_absent = r->hint == HINT_BUSY || r->hint == HINT_NO_SERVICE;
    utf8_copy(note->error, sizeof(note->error), error);
}

/* A command that has crashed is unavailable, too, but its answer has no status. */
static bool refuses_login(const struct attempt_result *r)
{
    return r->kind == ATTEMPT_UNAVAILABLE && r->status != 0;
}

static bool asks_to_come_back(const struct slot *slot, const struct attempt_result *r)
{
    if (r->hint == HINT_BUSY || r->hint == HINT_STILL_RUNNING)
        return true;
    if (r->hint == HINT_CONFLICT && slot->may_be_booked) /* that request may still be running */
        return true;
    return r->retry_after_ms > 0 || doubt_has_order(slot, r);
}

static int64_t next_wait_ms(struct slot *slot, struct lane_env *env, const struct attempt_result *r)
{
    const struct schedule_failure failure = {
        .attempt = slot->line.attempts,
        .previous_ms = slot->previous_delay_ms,
        .asked_ms = doubt_has_order(slot, r) ? env->policy->timeout_ms : r->retry_after_ms,
        .is_timeout = r->reason == RECORD_TIMEOUT,
        .refuses_login = refuses_login(r),
        .asks_to_come_back = asks_to_come_back(slot, r),
        .is_over_quota = r->is_over_quota,
        .may_be_broken = r->may_be_broken,
        .now_ms = env->now_ms,
        .wall_ms = env->wall_ms,
    };

    return schedule_after_failure(&env->schedule, &slot->schedule, &failure, &env->rng);
}

/* Refused credentials, a crash and a doubtful refusal are recorded like any other failure. */
void failure_decide(struct lane *lane, struct slot *slot, struct lane_env *env,
                    const struct attempt_result *r)
{
    struct attempt_result plain = *r;
    int64_t wait_ms;

    if (r->kind != ATTEMPT_RETRY) {
        plain.kind = ATTEMPT_RETRY;
        plain.reason = RECORD_PROCESS;
    }
    if (r->kind == ATTEMPT_UNAVAILABLE) /* fate_answered has kept all other answers */
        answer_keep(slot, env, r);
    answer_count(slot, env, &plain);
    wait_ms = next_wait_ms(slot, env, r);
    state_change(lane, slot, STATE_FAILING);
    failure_note_answer(lane, slot, env, &plain);
    doubt_conflicts(slot, r);
    if (env->schedule.down_ms > 0 || refuses_login(r) || r->hint == HINT_REJECTS_ALL)
        failure_note_last(slot, &plain, slot->error, &env->schedule.last_failure);
    if (wait_ms == SCHEDULE_GIVE_UP)
        dlq_writer_give_up(lane, slot, env);
    else if (wait_ms == SCHEDULE_NEXT_RUN)
        slots_sleep(&lane->slots, slot, SLOT_WAITING, INT64_MAX);
    else
        retry_after(lane, slot, env, wait_ms);
}

bool failure_is_since_success(const struct slot *slot, const struct lane_env *env)
{
    return slot->failing_mark > env->successes;
}
