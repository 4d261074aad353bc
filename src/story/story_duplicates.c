/* An outbox that starts again publishes events a second time, and each of them would move its order
 * back. Such a duplicate stays a record, which a service can take or refuse, but it is no step. */

#include "story/story_steps.h"

#include "order/event_marks.h"

static bool moves_order(const struct fact *f)
{
    if (!f->is_step || fact_is(f, FACT_IS_NOT_TAKEN))
        return false;
    return fact_step(f) || fact_is(f, FACT_IS_TOMBSTONE);
}

/* `latest` is the last event that has moved the order. If the first record came after that, it was
 * refused, and this one takes its place. */
static bool is_duplicate(const struct story *s, size_t at, size_t latest)
{
    const struct fact *f = s->facts.items[at];
    uint64_t latest_event = s->facts.items[latest]->event;
    bool is_on_same_topic = s->facts.items[latest]->log->topic == f->log->topic;

    for (size_t i = latest - MIN(latest, STORY_NEAR); i < latest; i++) {
        const struct fact *first = s->facts.items[i];

        if (first->log->topic != f->log->topic || first->key != f->key)
            continue;
        if (event_hash_repeats(f->event, first->event, latest_event, is_on_same_topic))
            return true;
    }
    return false;
}

void story_drop_duplicates(struct story *s)
{
    size_t latest = 0;

    for (size_t i = 0; i < s->facts.count; i++) {
        struct fact *f = s->facts.items[i];

        f->is_duplicate = f->event && moves_order(f) && is_duplicate(s, i, latest);
        if (f->is_duplicate)
            f->is_step = false;
        else if (moves_order(f))
            latest = i;
    }
}
