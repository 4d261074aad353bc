#include "tracker/trace/internal_lag.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

static void add(struct internal_lag *lag, struct trace_internal_place place)
{
    place.topic = mem_strdup(place.topic);
    *array_add(&lag->places) = place;
}

static bool is_same(const struct trace_internal_place *a, const struct trace_internal_place *b)
{
    return a->partition == b->partition && a->commit == b->commit &&
           (a->topic && b->topic ? strcmp(a->topic, b->topic) == 0 : a->topic == b->topic);
}

struct trace_internal_place internal_lag_oldest(const struct internal_lag *lag)
{
    struct trace_internal_place oldest = {0};

    for (size_t i = 0; i < lag->places.count; i++)
        if (!oldest.topic || lag->places.items[i].since_ms < oldest.since_ms)
            oldest = lag->places.items[i];
    return oldest;
}

bool internal_lag_take(struct internal_lag *lag, const struct survey_group *found, int64_t wall_ms)
{
    struct trace_internal_place before = internal_lag_oldest(lag), after;
    struct internal_lag now = {0};
    bool has_changed;

    for (size_t i = 0; i < found->asked.commit_count; i++)
        if (found->internal[i] && found->internal[i]->answer == CLUSTER_NO_ANSWER)
            return false;
    for (size_t i = 0; i < found->asked.commit_count; i++) {
        const struct cluster_place *c = &found->asked.commits[i];
        const struct cluster_range *range = found->internal[i];
        struct trace_internal_place place = {c->topic, c->partition, c->offset, wall_ms};
        int64_t waiting = range ? range->high - MAX(c->offset, range->low) : 0;

        if (waiting <= 1) /* the marker that ends a transaction is never committed */
            continue;
        ARRAY_EACH (earlier, &lag->places)
            if (is_same(earlier, &place))
                place.since_ms = earlier->since_ms;
        add(&now, place);
        now.waiting += waiting;
    }
    after = internal_lag_oldest(&now);
    has_changed = !is_same(&before, &after);
    internal_lag_release(lag);
    *lag = now;
    return has_changed;
}

void internal_lag_restore(struct internal_lag *lag, const struct trace_group *noted)
{
    lag->waiting = noted->internal_waiting;
    if (noted->internal_waiting > 0)
        add(lag, noted->internal_oldest);
}

void internal_lag_release(struct internal_lag *lag)
{
    ARRAY_EACH (place, &lag->places)
        free((char *)place->topic);
    free(lag->places.items);
    *lag = (struct internal_lag){0};
}
