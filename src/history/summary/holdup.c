#include "history/summary/holdup.h"

#include <stdlib.h>

#include "story/story_actions.h"

const char *holdup_name(enum holdup_kind kind)
{
    static const char *const names[] = {
        [HOLDUP_NONE] = NULL,     [HOLDUP_WAITING] = "waiting", [HOLDUP_RETRYING] = "retrying",
        [HOLDUP_STUCK] = "stuck", [HOLDUP_MISSED] = "missed",   [HOLDUP_REFUSED] = "refused",
    };

    return names[kind];
}

bool holdup_overlooks(const struct story *s, const struct service_view *v)
{
    return story_is_final(s) && v->group && !group_has_committed(v->group);
}

bool holdup_is_deferred(const struct service_view *v)
{
    bool has_retry_copy = v->copy && v->copy->owner && v->copy->state == SERVICE_RETRYING;

    return v->state == SERVICE_RETRYING && !has_retry_copy;
}

static enum holdup_kind kind_of(const struct story *s, const struct service_view *v,
                                const struct fact *record, const struct service_summary *services)
{
    struct service_wait wait;

    if (holdup_is_deferred(v))
        return HOLDUP_RETRYING;
    /* The service may only be suspected of the copy, and then has another state. */
    if (v->copy && v->copy->state == SERVICE_RETRYING)
        return HOLDUP_RETRYING;
    if (holdup_overlooks(s, v))
        return HOLDUP_NONE;
    if (v->state != SERVICE_WAITING)
        return v->state == SERVICE_MISSED ? HOLDUP_MISSED : HOLDUP_NONE;
    wait = service_summary_wait(services, v->name, record);
    if (wait.is_stuck)
        return HOLDUP_STUCK;
    return wait.is_excused ? HOLDUP_NONE : HOLDUP_WAITING;
}

struct holdup holdup_find(const struct story *s, const struct service_summary *services)
{
    struct holdup found = {.refusal = story_open_refusal(s)};
    struct service_views views = {0};

    if (story_closing(s))
        return found;
    if (found.refusal)
        return (struct holdup){HOLDUP_REFUSED, found.refusal->service, .refusal = found.refusal};
    for (size_t i = s->facts.count; i-- > 0;) {
        views.count = 0;
        if (s->facts.items[i]->kind == FACT_RECORD)
            story_services(s, i, &views);
        ARRAY_EACH (v, &views) {
            enum holdup_kind kind = kind_of(s, v, s->facts.items[i], services);
            bool is_by_copy = kind == HOLDUP_RETRYING && !holdup_is_deferred(v);
            bool is_earlier_deferred = holdup_is_deferred(v) && i < found.record;

            if (kind > found.kind || (kind == found.kind && is_earlier_deferred))
                found = (struct holdup){kind, is_by_copy ? v->copy->owner : v->name, .record = i,
                                        .view = *v};
        }
    }
    free(views.items);
    return found;
}
