#include "history/endings/route_samples.h"

#include <stdlib.h>

#include "base/mem.h"

struct route_sample *route_samples_add(struct route_samples *s, struct story *story, int64_t orders)
{
    struct route_sample *sample = mem_alloc(sizeof(*sample));

    *sample = (struct route_sample){.story = *story,
                                    .key = story_route_key(story),
                                    .orders = orders,
                                    .sequence = story_route_add(story, orders, &s->table),
                                    .wanted = story_ending(story)};
    *story = (struct story){.catalog = story->catalog};
    *array_add(&s->all) = sample;
    return sample;
}

void route_samples_release(struct route_samples *s)
{
    ARRAY_EACH (sample, &s->all) {
        story_release(&(*sample)->story);
        free(*sample);
    }
    free(s->all.items);
    route_table_release(&s->table);
    *s = (struct route_samples){0};
}

bool route_sample_try(const struct route_sample *sample, struct story *trial)
{
    story_reset(trial);
    trial->catalog = sample->story.catalog;
    trial->key = sample->story.key;
    ARRAY_EACH (decided, &sample->story.facts) {
        struct fact *f = arena_alloc(&trial->arena, sizeof(*f));

        *f = **decided;
        f->is_step = false;
        f->original = NULL;
        f->owner = NULL;
        f->refusal = NULL;
        *array_add(&trial->facts) = f;
    }
    story_decide(trial);
    return trial->exists && story_ending(trial) == sample->wanted;
}
