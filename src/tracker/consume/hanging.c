#include "tracker/consume/hanging.h"

#define PATIENCE_MS 1000

bool hanging_is_overdue(int64_t since_ms, const struct lane_env *env)
{
    return env->now_ms - since_ms > PATIENCE_MS + env->slowest_ms;
}

static size_t count_in(const struct slots *s, const struct lane_env *env)
{
    size_t unseen = s->counts[SLOT_ATTEMPTING];
    size_t count = 0;

    for (size_t i = 0; unseen > 0; i++) {
        const struct slot *slot = slots_at(s, i);

        if (slot->state != SLOT_ATTEMPTING)
            continue;
        unseen--;
        count += hanging_is_overdue(slot->started_ms, env);
    }
    ARRAY_EACH (slot, &s->late)
        count += (*slot)->state == SLOT_ATTEMPTING && hanging_is_overdue((*slot)->started_ms, env);
    return count;
}

size_t hanging_count(struct lane *const *lanes, size_t count, const struct lane_env *env)
{
    size_t sum = 0;

    for (size_t i = 0; i < count; i++)
        sum += count_in(&lanes[i]->slots, env);
    return sum;
}
