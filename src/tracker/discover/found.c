#include "tracker/discover/found.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

const char *const discovery_ignored_groups[] = {"console-consumer-*", "*-watch-tracker-*", NULL};

void discovery_release(struct discovery *d)
{
    for (size_t i = 0; i < d->topic_count; i++) {
        sample_release(&d->topics[i].sample);
        order_detect_free(d->topics[i].detect);
    }
    order_ids_release(&d->ids);
    field_proposal_release(&d->fields);
    found_flow_release(&d->flow);
    free(d->kind_waits.items);
    free((void *)d->twins.items);
    free((void *)d->ranked.items);
    arena_release(&d->arena);
    *d = (struct discovery){0};
}

void *discovery_make_array(struct discovery *d, size_t count, size_t size)
{
    return memset(arena_alloc(&d->arena, count * size + 1), 0, count * size);
}

struct found_topic *discovery_find_topic(const struct discovery *d, const char *name)
{
    for (size_t i = 0; i < d->topic_count; i++)
        if (strcmp(d->topics[i].name, name) == 0)
            return &d->topics[i];
    return NULL;
}

bool discovery_has_orders(const struct found_topic *t)
{
    return t && t->is_traced && t->role == TOPIC_ORDERS;
}

/* ---- groups ---- */

bool discovery_group_reads(const struct cluster_group *g, const char *topic)
{
    for (size_t i = 0; i < g->commit_count; i++)
        if (strcmp(g->commits[i].topic, topic) == 0)
            return true;
    for (size_t i = 0; i < g->assigned_count; i++)
        if (strcmp(g->assigned[i].topic, topic) == 0)
            return true;
    return false;
}

bool discovery_is_service(const struct discovery *d, const struct found_group *g)
{
    for (const char *const *pattern = discovery_ignored_groups; *pattern; pattern++)
        if (fnmatch(*pattern, g->group->name, 0) == 0)
            return false;
    for (size_t i = 0; i < d->topic_count && g->behind_ms == 0; i++)
        if (discovery_has_orders(&d->topics[i]) &&
            discovery_group_reads(g->group, d->topics[i].name))
            return true;
    return false;
}
