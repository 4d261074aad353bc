#include "story/story_route.h"

#include <string.h>

#include "base/stable_hash.h"

/* A refused or deferred event does not advance an order, which shows it only if it has no other. */
bool story_route_has(const struct story *s, const struct fact *f)
{
    if (!f->is_step || !f->status || !status_is_on_routes(f->status))
        return false;
    return f == s->event || !fact_is(f, FACT_IS_NOT_TAKEN | FACT_IS_TOMBSTONE);
}

size_t story_route_steps(const struct story *s, const struct status *steps[ROUTE_STEPS_MAX])
{
    size_t count = 0;

    ARRAY_EACH (f, &s->facts) {
        size_t at = 0;

        if (!story_route_has(s, *f))
            continue;
        while (at < count && steps[at]->route_key != (*f)->status->route_key)
            at++;
        if (at < count)
            continue;
        count += count < ROUTE_STEPS_MAX; /* a route that is too long keeps its last step */
        steps[count - 1] = (*f)->status;
    }
    return count;
}

uint64_t story_route_key(const struct story *s)
{
    const struct status *steps[ROUTE_STEPS_MAX];
    size_t count = story_route_steps(s, steps);
    uint64_t key = s->now.step ? s->now.step->key : 0;

    if (s->event && s->event->status)
        key += s->event->status->route_key;
    for (size_t i = 0; i < count; i++)
        key = stable_hash_number(key + steps[i]->route_key);
    for (size_t i = s->facts.count; i-- > 0;)
        if (story_route_has(s, s->facts.items[i]))
            return stable_hash_number(key + s->facts.items[i]->status->route_key);
    return key;
}

static bool is_step_of_part(const struct story *s, const struct fact *f, const char *part)
{
    return f->part && strcmp(f->part, part) == 0 && story_route_has(s, f) && fact_step(f);
}

const struct fact *story_route_straggler(const struct story *s, const struct fact *ahead)
{
    ARRAY_EACH (part, &s->parts) {
        uint64_t step = part->latest->status->route_key;
        const struct fact *latest = NULL; /* on any topic */
        bool is_passed = false;

        if (step == ahead->status->route_key)
            continue;
        ARRAY_EACH (f, &s->facts) {
            if (is_step_of_part(s, *f, part->id))
                latest = *f;
            else if (is_step_of_part(s, *f, ahead->part) && (*f)->at_ms <= ahead->at_ms)
                is_passed |= (*f)->status->route_key == step;
        }
        if (is_passed && latest == part->latest)
            return latest;
    }
    return NULL;
}

struct route *story_route_add(const struct story *s, int64_t orders, struct route_table *table)
{
    const struct status *statuses[ROUTE_STEPS_MAX];
    struct route_step steps[ROUTE_STEPS_MAX] = {0};
    size_t count = story_route_steps(s, statuses);
    struct route *sequence;

    for (size_t i = 0; i < count; i++) {
        steps[i].topic = statuses[i]->topic ? statuses[i]->topic->facts.name : NULL;
        steps[i].status = statuses[i]->name;
        steps[i].is_silent = statuses[i]->kind == STATUS_IS_SILENT;
        steps[i].is_new = statuses_is_new(&s->catalog->statuses, statuses[i]);
    }
    sequence = route_table_add(table, steps, count, story_ending(s), orders);
    route_table_add_example(table, sequence, s->id, s->now.since_ms);
    return sequence;
}
