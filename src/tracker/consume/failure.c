#include "tracker/consume/failure.h"

#include "base/utf8.h"
#include "record/log/log_event.h"

void failure_note(struct slot *slot, const struct lane_env *env, enum record_reason reason,
                  const char *text)
{
    slot->failures++;
    slot->line.reason = reason;
    utf8_copy(slot->error, sizeof(slot->error), text);
    slot->letter.last_failure_ms = env->wall_ms;
    if (slot->letter.first_failure_ms == 0)
        slot->letter.first_failure_ms = env->wall_ms;
    if (slot->failing_mark == 0)
        slot->failing_mark = env->successes + 1;
}

void failure_keep_texts(struct lane *lane, struct slot *slot, struct lane_env *env,
                        const struct attempt_result *r)
{
    size_t before = arena_size(&slot->arena);

    slot->line.error = r->logged ? arena_strdup(&slot->arena, r->text) : NULL;
    slot->line.explanation = explanation_copy(&r->explanation, &slot->arena);
    slots_count_more(&lane->slots, &env->pool, slot, arena_size(&slot->arena) - before);
}

void failure_retry_after(struct lane *lane, struct slot *slot, const struct lane_env *env,
                         int64_t delay_ms)
{
    log_with(env->log, EVENT_RECORD_RETRIED, slot->error,
             LOG_TEXT_IF_ANY("order_id", slot->order.id), LOG_INT("partition", lane->partition),
             LOG_INT("offset", slot->message.offset), LOG_INT("attempt", slot->line.attempts),
             LOG_INT("delay_ms", delay_ms));
    slots_sleep(&lane->slots, slot, SLOT_WAITING, env->now_ms + delay_ms);
}

void failure_repeat_after(struct lane *lane, struct slot *slot, const struct lane_env *env,
                          int64_t delay_ms)
{
    slot->line.attempts--;
    slots_sleep(&lane->slots, slot, SLOT_WAITING, env->now_ms + delay_ms);
}

bool failure_is_since_success(const struct slot *slot, const struct lane_env *env)
{
    return slot->failing_mark > env->successes;
}
